# Runs the tests on Debian, where ./verify installs the programs that they need and starts its own Docker engine.
# Only a pull request omits the exhaustive tests.
name: verify
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
  # For the tag of a release.
  workflow_call:
permissions:
  contents: read
concurrency:
  group: verify-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  verify:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    timeout-minutes: ${{ github.event_name != 'pull_request' && 150 || 45 }}
    container:
      image: debian:12
      # The tests create containers and network namespaces.
      options: --privileged --cgroupns=host --init
      volumes:
        - /var/lib/docker
    steps:
      - name: Install Git and curl
        run: apt-get -qq update && apt-get -qq -y install git curl ca-certificates
      - uses: actions/checkout@v7
        with:
          # The version number is the number of commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - name: Verify
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ./verify ${ALL:+"$ALL"} --part ${{ matrix.part }}/4
        env:
          ALL: ${{ github.event_name != 'pull_request' && '--all' || '' }}
