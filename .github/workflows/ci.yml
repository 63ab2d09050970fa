# Runs the two tiers of .ci/run side by side, and the tests of durable state on Windows and macOS.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    name: npm run ${{ matrix.script }}
    runs-on: ubuntu-latest
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        script: ["test", "test:full"]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: npm run ${{ matrix.script }}

  portable:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    steps:
      # Stored data and fixtures must keep their bytes.
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      # These files need no POSIX signals or permissions.
      - run: >-
          node scripts/test.mjs full
          test/runtime/parts/durable/storage/closedLog.test.ts
          test/runtime/parts/durable/storage/directoryLock.test.ts
          test/runtime/parts/durable/storage/fileLog.test.ts
          test/runtime/parts/durable/storage/fileOperations.test.ts
          test/runtime/parts/durable/storage/journalHistory.test.ts
          test/runtime/parts/durable/storage/logMark.test.ts
          test/runtime/parts/durable/storage/storedLog.test.ts
          test/runtime/parts/durable/durability/dataDirectory.test.ts
          test/runtime/threads/restart.full.test.ts
          test/runtime/threads/service.full.test.ts
          test/tools/cli/migratePartitions.full.test.ts
