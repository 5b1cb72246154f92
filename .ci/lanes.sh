# The lanes of .ci/run. The steps of the lane NAME are in the function lane_NAME, and the workflow has a job for each.

lanes_with_servers=(redis-zookeeper etcd mongodb databases faults applications server-versions spring-boot)
lanes=(verify lint site simulations starvation "${lanes_with_servers[@]}" release)

on() { # NAME DIRECTORY TESTS ARGUMENT...
  if ! does_without "$1"; then
    step "The same tests on $1"
    PATH=$2:$PATH build "${slow[@]}" test -am -pl lock-spring-boot-autoconfigure -Dtest="$3" "${@:4}"
    expect_tests $journal "$3"
  fi
}

with_boot() { # VERSION TESTS ARGUMENT...
  step "The installed jars in applications with Spring Boot $1"
  build -T1 -f verification/smoke/pom.xml clean test -Dspring-boot.version="$1" -Dtest="${2//,/*,}*" -Dsurefire.failIfNoSpecifiedTests=false \
    -Dlock.released="$(cat "$work/released")" "${@:3}"
  expect_smoke_tests "$1" "$2"
}

# The slow tests are divided by package. `applications` runs all packages that no other lane names.
core_packages=(election engine spi testkit testserver redis zookeeper)
other_packages=(etcd mongodb jdbc fencing/jdbc faults)

slow_tests_in() { # PACKAGE...
  step "Slow tests in: $*"
  build "${slow[@]}" test "${slow_tests[@]}" -am -pl verification/integration-tests \
    -Dsurefire.includes="$(printf 'io/distributedlock/%s/**/*Test*.java,' "$@")"
}

lane_verify() {
  step "./mvnw verify as a new contributor runs it: no installed server, no retries"
  launcher='java .ci/DefaultPorts.java'
  if $install && [ ${#chosen[@]} -eq 0 ] && [ ! -x /usr/sbin/policy-rc.d ]; then
    launcher= # Debian is starting the services that it installs on these ports
  fi
  (unset CI; LOCK_TEST_HIDE_SERVERS=true build verify)
  launcher=
  expect_no_installed_server $journal
  expect_tests_of_each_store $journal

  step "A misspelled test name fails the build"
  for module in lock-core lock-testkit; do
    if build test -Pcompiled -am -pl $module -Dtest=Misspelled > "$work/misspelled.log"; then
      fail "-Dtest=Misspelled has passed in $module."
    fi
    grep -q 'test.*Misspelled' "$work/misspelled.log"
  done

  step "A group of lanes keeps its result after Bash has forgotten its exit status"
  (
    work=$(mktemp -d -p "$work")
    cd "$(mktemp -d -p "$work")"
    failed_groups=()
    lane_passing() { true; }
    lane_failing() { false; }
    start_group normal passing
    start_group normal failing passing
    wait # without an argument, it discards the statuses
    finish_group passing 2> /dev/null
    finish_group failing 2> /dev/null
    [ "${failed_groups[*]}" = failing ] || fail "The failed groups are '${failed_groups[*]}', but should be 'failing'."
  ) > /dev/null
}

lane_lint() {
  step "Static checks"
  build -T1 -Plint,model,released clean verify -DskipTests
  $all || return 0

  # A later JDK may remove any of them. Tests run in other JVMs, which never have this access.
  step "The README's build, in a copy that has no access to the compiler's internals"
  mkdir "$work/plain"
  git ls-files -z -co --exclude-standard | tar -c --null -T - --ignore-failed-read | tar -x -C "$work/plain"
  cd "$work/plain"
  sed -i /jdk.compiler/d .mvn/jvm.config
  build -T1 install -DskipTests -Dmaven.install.skip
}

lane_site() {
  step "The manual and the Javadoc, without broken links"
  PATH=$PATH:$servers/mkdocs-material/bin .ci/site
}

lane_simulations() {
  step "The simulations, with more seeds"
  simulate() { # MODULE CLASS SEEDS
    rm -rf "$1/target/surefire-reports"
    build test -Pcompiled -am -pl "$1" -Dtest="$2" -Dsimulation.seeds="$3" -Dtests.jvm=-XX:+UseSerialGC
    expect_report "$1" "$2"
  }
  if $all; then seeds=3000; else seeds=1000; fi
  simulate lock-core SimulationTests $seeds
  simulate lock-backends/redis RedisSimulationTests 150
  simulate lock-spring-boot-autoconfigure JobSimulationTests 200

  step "Interleavings of the engine's threads (Lincheck)"
  build test -Pcompiled,interleavings -pl lock-core "${nightly[@]}"
}

lane_starvation() {
  step "An instance that is short of CPU time"
  build "${slow[@]}" test -am -pl verification/integration-tests -Dtest=StarvedInstanceTests
  expect_tests $journal StarvedInstanceTests
}

lane_redis-zookeeper() {
  slow_tests_in "${core_packages[@]}"
  expect_tests $journal "$(echo {Redis,ZooKeeper}{MixedVersion,Storm}Tests | tr ' ' ,)"
  expect_tests $journal RedisClusterStormTests,RedisSentinelStormTests,RedisQuorumStormTests,RedisStormControlTests
}

lane_etcd() {
  slow_tests_in etcd
  expect_tests $journal EtcdMixedVersionTests,EtcdStormTests
  if ! does_without etcd-3.5 && [ -x /usr/bin/etcd ]; then
    step "Health's warning about the etcd of Debian 12"
    PATH=/usr/bin:$PATH build "${slow[@]}" test -am -pl lock-backends/etcd -Dtest='EtcdClusterTests#versionIsChecked'
    expect_tests $journal EtcdClusterTests
  fi
}

lane_mongodb() {
  slow_tests_in mongodb
  does_without MongoDB || expect_tests $journal MongoMixedVersionTests,MongoStormTests
}

lane_databases() {
  slow_tests_in jdbc fencing/jdbc
  expect_tests $journal DatabaseMixedVersionTests,DatabaseStormTests,AgedTableTests,AgedFenceTests
}

lane_faults() {
  slow_tests_in faults
  expect_tests $journal RolledOutJobTests,RolledOutJobRecordTests,PgpoolTests,GaleraTests,LocaleTests
}

lane_applications() {
  step "Slow tests of applications, and the released version's API and settings"
  build "${slow[@]}" verify "${slow_tests[@]}" -Pintegrations \
    -Dsurefire.excludes="$(printf 'io/distributedlock/%s/**,' "${core_packages[@]}" "${other_packages[@]}")"'**/*$*'
  expect_tests $journal ReleasedApiTests,CorrectnessWithJpaTests,CoroutineTests,OverlapTests,AloneTests,CoroutineAloneTests
  expect_tests $journal AlwaysLockedTests,CoroutineAlwaysLockedTests,OpenTelemetryAgentTests
  expect_tests $journal ShopOnH2Tests,ShopOnServerTests,OtherSetupTests,EnhancedEntityTests
  expect_tests $journal GeneratedOnH2Tests,GeneratedOnServerTests,PlacesOnServerTests,PrivateFieldsTests

  step "The released version's recipes, with this version"
  rm -f $journal
  .ci/released-recipes -Pcompiled
  cat $journal >> "$all_journals"
  expect_tests $journal RecipesTests,KotlinGuideTests,MapLockBackendTests,ShedLockMigrationTests
}

lane_server-versions() {
  redis='RedisLockBackendContractTests,RedisLockManagerContractTests,RedisErrorTests,RedisHealthCheckTests,RedisFenceTests'
  on Redis-7 /usr/bin "$redis"
  on Redis-8 $servers/redis-server/bin "$redis,RedisStormTests,RedisRestartTests,RedisReclaimTests"
  on Valkey $servers/valkey-server/bin "$redis,RedisStormTests,RedisRestartTests,RedisReclaimTests"
  if $all; then
    topologies='RedisReplicaContractTests,RedisSentinel*ContractTests,RedisClusterContractTests'
    topologies+=,RedisQuorumContractTests,RedisQuorumLockManagerContractTests
    on Redis-6.0 $servers/redis-6.0/bin "$redis,$topologies,EmulationTests,RedisExpiryTests,RedisStormTests,RedisRestartTests,RedisReclaimTests"
  fi
  on PostgreSQL-18 $servers/postgresql/bin \
    'Server*ContractTests$OnPostgres,DatabaseStormTests$OnPostgres,RestartTests$OnPostgres,JdbcFenceOnPostgresTests,Aged*Tests'
}

lane_spring-boot() {
  published=(-Dmaven.test.skip -pl '!sample-app,!verification/benchmarks,!verification/integration-tests,!verification/project-checks')
  if $all; then
    step "Jars, sources, Javadoc and SBOM as for a release; two builds give the same jars"
    release=("${published[@]}" -Prelease)
    build clean install "${release[@]}"
    jars() {
      find . -path '*/target/lock-*.jar' -not -path './verification/benchmarks/*' -exec sha256sum {} + | sort -k 2
    }
    first=$(jars)
    build clean package "${release[@]}"
    diff <(echo "$first") <(jars)
  else
    step "Installing the jars and their SBOMs"
    build install -Pcompiled,release -Dmaven.javadoc.skip -Dmaven.source.skip "${published[@]}"
  fi

  small=LinkTests,SmokeApplicationTests
  if $short; then # mostly 3.5, because all other lanes use 4.2
    with_boot 3.5.16 $small,StoreTests,FeatureTests,AloneTests,AlwaysLockedTests,DestroyedJobTests,HibernateLinksTests,ShopOnH2Tests \
      -pl links,minimal,full,alone,jpa
    with_boot 4.2.1 $small,ReadmeTests -pl links,minimal,readme
    return
  fi

  full=$small,StarterTests,StoreTests,FeatureTests,TwoInstancesTests,JdbcSliceTests,WebMvcSliceTests,TestLocksTests
  full+=,RollingMigrationTests,FromRedissonTests,MovedShopTests,UnusualBeansTests,MqttListenerTests
  full+=,ForeignPropertyTests,NextRequestTests,TomcatHolderTests,JettyHolderTests,DoubleClickTests,ParallelCallsTests,ReadmeTests
  full+=,UnlockedRequestTests,ZooKeeperTlsTests
  boot3=$full,AloneTests,CoroutineAloneTests,AlwaysLockedTests,CoroutineAlwaysLockedTests,DestroyedJobTests
  boot3+=,ShopOnH2Tests,OtherSetupTests,TenantTests,EnhancedEntityTests,HibernateLinksTests,GeneratedOnH2Tests,PlacesOnH2Tests
  long=DifferentialTests,RedissonSettingsTests,KafkaRecipeTests,JmsRecipeTests
  if $all; then aot=(-Paot); boot3+=,$long; else aot=(); fi
  with_boot 3.5.16 $boot3 "${aot[@]}"
  with_boot 4.2.1 $full,$long,SbomTests -Dsmoke.peer=3.5.16 "${aot[@]}"
  if $all; then
    with_boot 3.4.13 UnsupportedVersionTests -pl minimal -Pboot3 -Dspring-boot.aot.skip
    with_boot 4.0.10 $small -pl links,minimal
    with_boot 4.1.3 $small -pl links,minimal
  fi
}

lane_release() {
  if $all; then
    step "Model checks of the protocols"
    build verify -Pmodel -pl docs/model

    step "A dry run of a release"
    .ci/release "$(sed -n 's/^## \([0-9][^ ]*\).*/\1/p' CHANGELOG.md | sed -n 1p)" --dry-run
  else
    step "The lane 'release' has steps only with --all"
  fi
}
