# Runs the parts of `npm run test:nightly`, divided among jobs.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    name: ${{ matrix.parts }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        parts:
          - tests
          - integrations vscode
          - fuzz fuzz-order fuzz-rules fuzz-restarts fuzz-aliases fuzz-keys fuzz-loading fuzz-plans grammar causes
          - crashes
          - faults
    steps:
      - uses: actions/checkout@v4
      # The tests install the other versions of Node, and code-server, from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - if: matrix.parts != 'faults'
        run: npm run test:nightly -- ${{ matrix.parts }}
      # Network namespaces need root.
      - if: matrix.parts == 'faults'
        run: |
          sudo apt-get update -qq && sudo apt-get install -qq iproute2 nftables
          sudo env "PATH=$PATH" npm run test:nightly -- faults
      # The protocol fuzzer saves each failure as a fixture. Once it is committed, every push replays it.
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: failures-${{ strategy.job-index }}
          path: test/fixtures/fuzz
