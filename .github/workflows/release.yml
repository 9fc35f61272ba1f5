name: Build the release, and try it on each platform

on:
  push:
    tags: ['v*']
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    container: debian:12
    steps:
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: bash .ci/release
        env:
          RELEASE_URL: ${{ github.ref_type == 'tag' && format('{0}/{1}/releases/download/{2}', github.server_url, github.repository, github.ref_name) || '' }}
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: build-release/release

  smoke:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: ubuntu-24.04, steps: archive wheel npm tutorial service}
          - {runner: ubuntu-24.04-arm, steps: archive wheel npm tutorial service}
          - {runner: macos-14, steps: archive wheel npm tutorial service}
          - {runner: windows-2022, steps: archive wheel npm}
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: '3.12'
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - run: python tests/release/smoke.py release ${{ matrix.steps }}
