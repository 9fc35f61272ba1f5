on: push
jobs:
  build:
    needs: tests
    uses: ./.github/workflows/build.yml
  test:
    uses: ./.github/workflows/test.yml
