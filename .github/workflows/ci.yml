# docs/contributing/tests.md#github-actions describes this workflow.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  verify:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: ubuntu-latest, maven: ./mvnw}
          - {os: macos-latest, maven: ./mvnw}
          - {os: windows-latest, maven: .\mvnw.cmd}
    name: verify (${{ matrix.os }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - name: Allow paths of more than 260 characters
        if: runner.os == 'Windows'
        run: git config --global core.longpaths true
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      # Without the quotes, PowerShell would split the last argument at its first dot.
      - name: Build and run the default tests
        run: ${{ matrix.maven }} -B -ntp --fail-at-end verify "-Dpleach.test.seed=1"
      - if: failure()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: reports-verify-${{ matrix.os }}
          path: '**/target/surefire-reports'
          retention-days: 14

  ci-run:
    name: .ci/run
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # The script fails if a test is skipped. The tests need Debian's package of Chromium, and the network
    # tests need root with the right to create namespaces. The image is Debian 12 with Git and Node.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # The compatibility tests build the last release.
          persist-credentials: false
      - name: Let root use the runner's checkout
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      # Maven's cache is omitted, because the action and Maven use different home directories in a container.
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: '25'
      # .ci/interop-setup builds the peer of go-libp2p with Go.
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version-file: adapters-libp2p/src/test/go/go.mod
          cache-dependency-path: adapters-libp2p/src/test/go/go.sum
      # .ci/interop-setup installs MongoDB, Kubo, Python and JDK 8 with micromamba.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - name: Run all checks
        run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: reports-ci-run
          path: target/ci-reports
          retention-days: 14
