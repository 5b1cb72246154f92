# Functions for the scripts in this folder. Most check the journal that tests write (see verification/test-report), so that
# no test or server drops out unnoticed. A journal line has four tab-separated fields: event, module, subject, detail.

step() {
  echo "== $(date +%T) $*"
}

fail() {
  echo "!! $*" >&2
  return 1
}

does_without() { # NAME
  [[ ,${LOCK_TEST_WITHOUT:-}, == *,$1,* ]]
}

events() { # EVENT JOURNAL
  awk -F'\t' -v event="$1" '$1 == event' "$2"
}

expect_tests_of_each_store() { # JOURNAL
  local store
  for store in lock-backends/*; do
    grep -q "^PASSED.lock-${store#*/}"$'\t' "$1" || fail "No test of $store ran."
  done
}

expect_tests() { # JOURNAL PATTERN,...
  local pattern patterns
  IFS=, read -r -a patterns <<< "$2"
  for pattern in "${patterns[@]}"; do
    grep -q $'^PASSED\t[^\t]*\t'"$(sed 's/\*/[^.]*/g; s/\$/[$]/g' <<< "$pattern")[\$.]" "$1" ||
      fail "No test of $pattern ran. If it was renamed, rename it in .ci/lanes.sh, too."
  done
}

# For tests that may be in lock-core, which writes no journal.
expect_report() { # MODULE CLASS
  grep -q -s -E '<testsuite .* tests="[1-9]' "$1"/target/surefire-reports/TEST-*."$2".xml ||
    fail "No test of $2 ran. If it was renamed, rename it in .ci/lanes.sh, too."
}

# The applications in verification/smoke have only the published jars, so they write no journal.
expect_smoke_tests() { # BOOT-VERSION CLASS,...
  local class classes cases
  IFS=, read -r -a classes <<< "$2"
  does_without MongoDB || [[ ,$2, != *,StoreTests,* ]] || classes+=('StoreTests$MongoDb')
  for class in "${classes[@]}"; do
    cases=$(find verification/smoke -path "*/target/$1/surefire-reports/TEST-*.xml" -exec cat {} + |
      grep -A 1 -F ".$class\" time=") &&
      [[ $cases != *'<skipped'* ]] ||
      fail "$class did not run with Spring Boot $1. If it was renamed, rename it in .ci/lanes.sh, too." || return
  done
}

expect_no_installed_server() { # JOURNAL
  if events SERVER "$1" | grep -v -E 'embedded|in this JVM' || events MISSING "$1" | grep .; then
    fail "The fast tests above need an installed server. Tag them 'stores'."
  fi
}

# Prints "product version" for each version that the table in docs/backends.md calls tested. TestedVersionsTests checks the two that
# run inside the JVM.
documented_versions() {
  sed -n '/^## Supported versions/,/^## /p' docs/backends.md |
    awk -F' *[|] *' '$4 ~ /^[0-9]/ && $2 != "ZooKeeper" && $2 != "H2" { n = split($4, all, ", "); for (i = 1; i <= n; i++) print $2, all[i] }'
}

expect_documented_versions() { # JOURNAL
  local product version missing= versions
  local -A program=([Redis]='Redis server v=' [Valkey]='Valkey server v=' [etcd]='etcd ' [MongoDB]='mongod '
    [PostgreSQL]='postgres ' [MySQL]='mysqld ' [MariaDB]='mariadbd ')
  versions=$(documented_versions)
  [ -n "$versions" ] || fail "docs/backends.md has no table of tested versions."
  while read -r product version; do
    does_without "$product" || does_without "$product-${version%%.*}" || does_without "$product-$version" ||
      grep -q $'^SERVER\t.*'"${program[$product]}${version//./[.]}[^0-9]" "$1" || missing+=" $product $version;"
  done <<< "$versions"
  if [ -z "$missing" ]; then
    return
  elif grep -q '^VERSION_CODENAME=bookworm' /etc/os-release; then
    fail "docs/backends.md calls these versions tested, but no test ran on them:$missing"
  else
    echo "This is not Debian 12, whose packages docs/backends.md lists. Not tested here:$missing"
  fi
}
