name: Test and release
on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "30 4 * * MON"
  release:
    types: [published]
  workflow_dispatch:
    inputs:
      channel: { type: choice, options: [stable, beta], default: beta }
permissions:
  contents: read
concurrency:
  group: ${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  test:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
        node: [18, 22]
        exclude:
          - { os: macos-latest, node: 18 }
    services:
      db:
        image: postgres:17
        ports: [5432]
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - id: test
        run: |
          npm ci
          npm test
        env: { CI: true }
  release:
    needs: test
    if: startsWith(github.ref, 'refs/tags/')
    uses: ./.github/workflows/publish.yml
    secrets: inherit
