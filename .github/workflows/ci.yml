name: Build and test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged --init # the tests create namespaces
    steps:
      # Without git, the next step would download an archive instead of making a checkout.
      - run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # The sanitizers of clang 14 crash at random with the runner's default of 32.
      - run: echo 28 >/proc/sys/vm/mmap_rnd_bits
      - run: bash .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: |
            build-ci/*.log
            build-ci/*/*.log
            build-ci/*/test-logs/
