name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        command: ['./dev test', './dev test --extended']
    name: ${{ matrix.command }}
    runs-on: ubuntu-latest
    # ./dev installs Debian's packages.
    container: rust:bookworm
    timeout-minutes: 90
    env:
      CARGO_INCREMENTAL: 0
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: rustup component add clippy rustfmt
      - uses: taiki-e/install-action@v2
        with:
          tool: nextest,cargo-deny
      # For Mailpit and whisper.cpp, which Debian does not package.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: Swatinem/rust-cache@v2
      # The outside data is absent here, so the tests that need it are listed as skipped.
      - run: ${{ matrix.command }}

  # `./dev test` has cargo-deny's other checks.
  advisories:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          command: check advisories
