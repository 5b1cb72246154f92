# Lanes are sequences of steps that run concurrently, each in its own copy of the checkout under $work. The steps of the
# lane NAME are in the function lane_NAME.

declare -A running_lanes=()
failed_lanes=()

start_lane() { # NAME
  step "Starting the lane '$1'. Its output is in $work/$1.log, and follows when it has finished"
  cp -a . "$work/$1"
  (cd "$work/$1"; "lane_$1"; step "The lane '$1' has passed") > "$work/$1.log" 2>&1 &
  running_lanes[$1]=$!
}

finish_lane() { # NAME
  wait "${running_lanes[$1]}" || failed_lanes+=("$1")
  unset "running_lanes[$1]"
  cat "$work/$1.log"
}

# Only for lanes without timeouts: a busy machine may not run them for minutes.
use_idle_time_only() {
  chrt --idle --pid 0 $BASHPID || renice -n 19 -p $BASHPID
}

stop_lanes() {
  local pid
  for pid in "${running_lanes[@]}"; do
    stop_with_descendants "$pid"
  done
}

stop_with_descendants() { # PID
  local child children
  children=$(pgrep -P "$1") || true
  kill "$1" 2> /dev/null || true # it may have ended
  for child in $children; do
    stop_with_descendants "$child"
  done
}

expect_no_failed_lane() {
  local lane
  for lane in "${failed_lanes[@]}"; do
    echo "The lane '$lane' failed in this step, and ended with these lines:"
    grep '^== ' "$work/$lane.log" | tail -n 1
    tail -n 20 "$work/$lane.log"
    echo "Its test reports are in $work/$lane."
  done
  [ ${#failed_lanes[@]} -eq 0 ]
}
