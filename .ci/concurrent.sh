# Runs groups of lanes concurrently, each in its own copy of the checkout under $work. The lanes of a group run one
# after another, and the first gives the group its name.

declare -A group_pids=()
failed_groups=()

start_group() { # PRIORITY LANE...
  step "Starting the lanes: ${*:2}. Their output is in $work/$2.log, and follows when they have finished"
  cp -a . "$work/$2"
  (
    cd "$work/$2"
    if [ "$1" = idle ]; then # only for lanes without timeouts: it may stall them for minutes
      chrt --idle --pid 0 $BASHPID || renice -n 19 -p $BASHPID
    fi
    for lane in "${@:2}"; do
      ("lane_$lane")
      step "The lane '$lane' has passed"
    done
    touch "$work/$2.passed"
  ) > "$work/$2.log" 2>&1 &
  group_pids[$2]=$!
}

finish_group() { # NAME
  # A file records the result, because Bash forgets an exit status when the system reuses the process ID.
  wait "${group_pids[$1]}" || true
  [ -f "$work/$1.passed" ] || failed_groups+=("$1")
  cat "$work/$1.log"
}

stop_groups() {
  local pid
  for pid in $(jobs -pr); do # the ID of a group that has ended may belong to another process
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

expect_no_failed_group() {
  local group
  for group in "${failed_groups[@]}"; do
    echo "A lane of the group '$group' failed in this step, and ended with these lines:"
    grep '^== ' "$work/$group.log" | tail -n 1
    tail -n 20 "$work/$group.log"
    echo "Its test reports are in $work/$group."
  done
  [ ${#failed_groups[@]} -eq 0 ]
}
