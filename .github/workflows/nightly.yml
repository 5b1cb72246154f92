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
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      # Each run has its own range of seeds. A failure prints the command that replays its seed.
      - run: >
          ./mvnw -B -ntp test -P-build-server -am -pl '${{ matrix.module }}' '-Dtest=${{ matrix.test }}'
          "-Dsimulation.first=$((100000000 + GITHUB_RUN_NUMBER * 20000))" -Dsimulation.seeds=20000
