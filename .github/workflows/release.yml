# Builds the artifacts of a tagged commit, and attaches them to the run. It publishes nothing.
name: Release
on:
  push:
    tags: ['v*']
  workflow_dispatch:
permissions:
  contents: read
jobs:
  artifacts:
    runs-on: ubuntu-24.04
    # The test of the artifacts runs in a chroot with its own mounts.
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: git config --global --add safe.directory "$PWD" && .ci/run artifacts
      - uses: actions/upload-artifact@v4
        with:
          name: snowflk
          path: build/dist
