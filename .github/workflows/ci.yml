name: CI

on:
  push:
  pull_request:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * 0"

permissions:
  contents: read

# './dev test --part workflow' runs these steps in a container of its own (dev.d/workflow.sh).
jobs:
  ci:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:13
      # A macvtap's device file appears only in the machine's own /dev.
      options: --privileged --init --volume /dev:/dev
    steps:
      # Ubuntu 24.04 lets no process without privileges use a user namespace, and some tests drop theirs.
      - if: runner.environment == 'github-hosted'
        run: echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - run: apt-get update && apt-get install -y ca-certificates git && git config --system safe.directory '*'
      - uses: actions/checkout@v4
      - run: .ci/run

  # The long parts, each on a machine of its own. TestPartsTest compares this list with dev.d/parts.txt.
  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      image: debian:13
      options: --privileged --init --volume /dev:/dev
    strategy:
      fail-fast: false
      matrix:
        part: [modules, library, guests, clusters, package, front-end, transparent, attach, hypervisor, kvm, fuzz, maven, bare, rootless]
    steps:
      - if: runner.environment == 'github-hosted'
        run: echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - run: apt-get update && apt-get install -y ca-certificates git && git config --system safe.directory '*'
      # Some parts build the release from the history.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: ./dev test --part ${{ matrix.part }}
