name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      matrix:
        # Each commit gets the check that decides. The release check runs every night, and on request.
        command:
          - ${{ contains(fromJSON('["schedule", "workflow_dispatch"]'), github.event_name) && './dev test --extended' || './dev test' }}
    name: ${{ matrix.command }}
    runs-on: ubuntu-latest
    # ./dev installs Debian's packages.
    container: rust:1.100-bookworm
    timeout-minutes: 90
    env:
      CARGO_INCREMENTAL: 0
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # For Apache Kafka and the invoice validators.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: rustup component add clippy rustfmt
      - uses: taiki-e/install-action@v2
        with:
          tool: nextest,cargo-deny
      # For Mailpit and whisper.cpp, which Debian does not package.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The builds of actions/setup-python need a newer C library than the container has.
      - name: Install Python
        run: |
          micromamba create --quiet --yes --prefix /opt/python --channel conda-forge "python=$(cat .python-version)"
          ln -s /opt/python/bin/python3 /usr/local/bin/python3
      - uses: Swatinem/rust-cache@v2
      # The outside data is absent here, so the tests that need it are listed as skipped.
      - run: ${{ matrix.command }}

  # `./dev test` has cargo-deny's other checks.
  advisories:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          command: check advisories
