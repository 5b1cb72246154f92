name: Nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  all:
    uses: ./.github/workflows/build.yml
    with:
      all: true
  new-seeds:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - { module: lock-core, test: SimulationTests }
          - { module: lock-backends/redis, test: 'RedisSimulationTests#oneServer' }
          - { module: lock-backends/redis, test: 'RedisSimulationTests#quorum' }
          - { module: lock-spring-boot-autoconfigure, test: JobSimulationTests }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # Each run has its own range of seeds. A failure prints the command that replays its seed.
      - run: >
          ./mvnw -B -ntp test -am -pl '${{ matrix.module }}' '-Dtest=${{ matrix.test }}'
          "-Dsimulation.first=$((100000000 + GITHUB_RUN_NUMBER * 20000))" -Dsimulation.seeds=20000
  other-systems:
    name: ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # The README's command. With CI=true, a test without its server would fail instead of being skipped.
      - shell: pwsh
        run: |
          $env:CI = $null
          $env:LOCK_TEST_HIDE_SERVERS = 'true'
          ./mvnw -B -ntp verify
  newest-jdk:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - id: newest
        run: echo "version=$(curl -fsS https://api.adoptium.net/v3/info/available_releases | jq .most_recent_feature_release)" >> "$GITHUB_OUTPUT"
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: ${{ steps.newest.outputs.version }}
          cache: maven
      # Without the profile lint: Error Prone uses the compiler's internals, which a new JDK may change.
      - run: LOCK_TEST_HIDE_SERVERS=true CI='' ./mvnw -B -ntp verify
  pauses:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: LOCK_TEST_HIDE_SERVERS=true CI='' .ci/with-pauses ./mvnw -B -ntp verify
  databases:
    name: ${{ matrix.dialect }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - dialect: oracle
            container: -p 127.0.0.1:1521:1521 -e ORACLE_PWD=Locks_test1 container-registry.oracle.com/database/free:latest
            ready: DATABASE IS READY TO USE
            url: jdbc:oracle:thin:system/Locks_test1@//127.0.0.1:1521/FREEPDB1
            driver: com.oracle.database.jdbc:ojdbc17:23.26.4.0.0
          - dialect: sqlserver
            container: -p 127.0.0.1:1433:1433 -e ACCEPT_EULA=Y -e MSSQL_SA_PASSWORD=Locks_test1 mcr.microsoft.com/mssql/server:2022-latest
            ready: Recovery is complete
            url: jdbc:sqlserver://127.0.0.1:1433;user=sa;password=Locks_test1;trustServerCertificate=true
            driver: com.microsoft.sqlserver:mssql-jdbc:13.6.2.jre11
          - dialect: db2
            container: -p 127.0.0.1:50000:50000 --privileged -e LICENSE=accept -e DB2INST1_PASSWORD=Locks_test1 -e DBNAME=locks icr.io/db2_community/db2
            ready: Setup has completed
            url: jdbc:db2://127.0.0.1:50000/locks:user=db2inst1;password=Locks_test1;
            driver: com.ibm.db2:jcc:12.1.5.0
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: docker run --detach --name database ${{ matrix.container }}
      - run: ./mvnw -B -ntp -N dependency:copy '-Dartifact=${{ matrix.driver }}' "-DoutputDirectory=$RUNNER_TEMP/driver"
      - run: until docker logs database 2>&1 | grep -F '${{ matrix.ready }}'; do sleep 5; done
        timeout-minutes: 20
      # The command of docs/operations/other-databases.md.
      - run: >
          ./mvnw -B -ntp test -pl lock-spring-boot-autoconfigure -am '-Dtest=YourDatabase*Tests'
          '-Djdbc.dialect=${{ matrix.dialect }}' '-Djdbc.url=${{ matrix.url }}' "-Dmaven.test.additionalClasspath=$(ls "$RUNNER_TEMP"/driver/*.jar)"
  etcd:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: |
          curl -fsSL https://github.com/etcd-io/etcd/releases/download/v3.6.13/etcd-v3.6.13-linux-amd64.tar.gz | tar -xz -C "$RUNNER_TEMP"
          echo "$RUNNER_TEMP/etcd-v3.6.13-linux-amd64" >> "$GITHUB_PATH"
      - run: ./mvnw -B -ntp test -pl lock-backends/etcd -am '-Dtest=Etcd*ContractTests'
