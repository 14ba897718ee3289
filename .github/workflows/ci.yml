# Runs the project's own commands on GitHub. docs/server/installation.md has the state of each platform.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/run

  desktop:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: macos-latest, launcher: ./jangada}
          - {os: windows-latest, launcher: .\jangada.cmd}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # The launcher builds the program first.
      - run: ${{ matrix.launcher }} --version
      # The tests of jangada-verify need the tools of Linux. On Windows, many other tests need WSL too.
      - if: runner.os != 'Windows'
        run: mvn -B -pl '!:jangada-verify' verify
