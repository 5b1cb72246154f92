name: Build
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      all:
        description: Adds the checks that only a release needs
        type: boolean
        default: false
permissions:
  contents: read
concurrency:
  group: build-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  lane:
    name: ${{ matrix.lane }}
    strategy:
      fail-fast: false
      matrix:
        # The lanes of .ci/lanes.sh.
        lane: [verify, lint, site, simulations, starvation, redis-zookeeper, etcd, mongodb, databases, faults, applications, server-versions, spring-boot, release]
        exclude:
          - lane: ${{ inputs.all && 'none' || 'release' }}
    runs-on: ubuntu-latest
    # Debian 12's packages are the tested versions in docs/backends.md.
    container:
      image: debian:12
      options: --init --shm-size=8g
    timeout-minutes: 60
    steps:
      - run: apt-get -q update && apt-get -q install -y --no-install-recommends bzip2 ca-certificates curl git gpg gpg-agent procps unzip zip
      - uses: actions/checkout@v7
        with:
          # The full history, which includes the commit of the released version.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # The action caches the repository under HOME, but in a container Java would use root's home.
      - run: echo "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository" >> "$GITHUB_ENV"
      # For MongoDB, MySQL, Valkey, and the latest Redis and PostgreSQL, and MkDocs.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run ${{ inputs.all && '--all' || '' }} ${{ matrix.lane }}
      - name: Keep the test reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ matrix.lane }}
          path: |
            **/surefire-reports/
            target/test-journal.tsv
            target/tested-servers.tsv
          if-no-files-found: ignore
          retention-days: 14
  tested-versions:
    needs: lane
    runs-on: ubuntu-latest
    # On other systems, the check only prints what is missing.
    container: debian:12
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: test-reports-*
          path: reports
      - name: Tests have run on each version that docs/backends.md calls tested
        shell: bash
        run: |
          find reports -name tested-servers.tsv -exec cat {} + > servers.tsv
          . .ci/checks.sh
          expect_documented_versions servers.tsv
