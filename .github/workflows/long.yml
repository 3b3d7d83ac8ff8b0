name: long

# Each night: the tests that are too long for every commit, and the usual ones with a new seed.
# To repeat a failure, set TEST_SEED to the number of the run.
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        suite: [all, peers]
    env:
      TEST_SEED: ${{ github.run_number }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
          cache: npm
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - uses: actions/setup-java@de7274f081f381c8f8158605e0321c36c376e2e6 # v6.0.1
        with:
          distribution: temurin
          java-version: 25
      - run: .github/prepare-runner.sh ${{ matrix.suite }}
      - run: npm run --silent test:all
        if: matrix.suite == 'all'
      # The journey of three members needs root for its network namespaces.
      - run: sudo --preserve-env env "PATH=$PATH" npm run --silent test:peers
        if: matrix.suite == 'peers'
