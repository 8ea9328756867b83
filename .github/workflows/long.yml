# Runs the long steps of .ci/run on main, each as its own job.
name: Long checks
on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        step:
          - long-simulations
          - long-tests
          - mutants
          - shrinker
          - sanitizers
          - deep-tidy
          - toolchains
          - playground
          - upgrade
          - installs
          - artifacts
    runs-on: ubuntu-24.04
    # Some tests create network namespaces and mount file systems.
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 360
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # The upgrade step builds earlier releases.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: git config --global --add safe.directory "$PWD" && .ci/run set-up ${{ matrix.step }}
