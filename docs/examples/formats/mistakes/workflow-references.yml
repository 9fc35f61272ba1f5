on: push
jobs:
  test:
    uses: ./.github/workflows/test.yml
  build:
    uses: ./.github/workflows/build.yml
    needs: [test]
  deploy:
    uses: ./.github/workflows/deploy.yml
    needs: [test, built]
