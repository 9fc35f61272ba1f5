on:
  push:
    branches: [main]
    branches-ignore: [draft]
  pull_requests:
  schedule:
    - cron: "0 24 * * *"
permissions:
  contents: readonly
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: thirty
    steps:
      - uses: actions/checkout
      - run: make
        working_directory: src
      - uses: actions/cache@v4
        run: make check
  2nd:
    name: Without a runner
    steps:
      - run: make dist
