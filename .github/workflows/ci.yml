# This workflow is checked with actionlint, but has not run yet. It only calls the targets that a developer calls.
# It takes the newest patch of Go, because go.mod names the oldest one that works, which lacks security fixes.
name: ci

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    # Some tests expect the file modes and signals of Unix.
    continue-on-error: ${{ matrix.system == 'windows-latest' }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
          cache-dependency-path: "**/go.sum"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - if: runner.os == 'Windows'
        run: choco install make --no-progress
      - run: make test form

  # The further tests install packages of Debian, and capture and trace as root.
  ci:
    runs-on: ubuntu-latest
    container:
      image: golang:1.27-trixie
      options: --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "26"
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - run: git config --global --add safe.directory "$PWD"
      - run: bash .ci/run

  archives:
    if: github.ref_type == 'tag'
    needs: [test, ci]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - run: make dist VERSION="$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with:
          name: kscope-${{ github.ref_name }}
          path: dist
