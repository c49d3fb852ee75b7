# Every night: the default search on the embedded cluster, and on real TiKV through tiup, stable and nightly;
# the optional stages of .ci/run; and the fuzz targets.
# docs/ci.md explains it.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      budget:
        description: How long each night may take
        default: 3h
      seed:
        description: Seed of the night (empty = drawn)
        default: ""

permissions:
  contents: read
  issues: write

env:
  BUDGET: ${{ github.event.inputs.budget || '3h' }}
  SEED: ${{ github.event.inputs.seed }}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry
            ~/.cargo/git
            target
          key: nightly-${{ runner.os }}-${{ hashFiles('Cargo.lock') }}
          restore-keys: nightly-${{ runner.os }}-
      - name: Build
        run: cargo build --release --locked
      - uses: actions/upload-artifact@v7
        with:
          name: jepsen-tikv
          path: target/release/jepsen-tikv
          retention-days: 7

  night:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    # Two jobs at once would lose each other's results, and could both open a bug's issue.
    concurrency: night-${{ matrix.target }}-${{ github.ref }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - target: embedded
            settings: .github/nightly/embedded.toml
          - target: tikv-stable
            settings: .github/nightly/tikv-stable.toml
          - target: tikv-nightly
            settings: .github/nightly/tikv-nightly.toml
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: jepsen-tikv
          path: bin
      - name: The tester on the path
        run: |
          chmod +x bin/jepsen-tikv
          echo "$PWD/bin" >> "$GITHUB_PATH"
      - name: tiup
        if: matrix.target != 'embedded'
        run: |
          curl --proto '=https' --tlsv1.2 -sSf https://tiup-mirrors.pingcap.com/install.sh | sh
          echo "$HOME/.tiup/bin" >> "$GITHUB_PATH"
      - name: Prerequisites of disk faults
        if: matrix.target != 'embedded'
        run: |
          # Disk faults mount FUSE in a user namespace, which Ubuntu restricts by default.
          sudo sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0
      - name: What this machine can do
        run: |
          jepsen-tikv --version
          jepsen-tikv doctor --runs-dir nights
      # Plans that failed in earlier nights, and their summaries, which the trend is made from.
      - uses: actions/cache/restore@v6
        with:
          path: nights
          key: nights-${{ matrix.target }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: nights-${{ matrix.target }}-
      - name: The night
        id: night
        run: |
          # A run that does not start must not show the cached results.
          rm -f nights/latest
          # A cancellation or timeout signals only this shell, which also ends `wait`.
          trap 'signalled=1; kill $! || true' INT TERM
          jepsen-tikv nightly --config ${{ matrix.settings }} --time-limit "$BUDGET" --out nights --fresh --github-annotations ${SEED:+--seed "$SEED"} &
          while signalled='' code=0; wait $! || code=$?; [ -n "$signalled" ]; do :; done
          echo "code=$code" >> "$GITHUB_OUTPUT"
          exit "$code"
      - name: Summary
        if: always() && steps.night.outcome != 'skipped'
        run: test ! -e nights/latest/summary.md || cat nights/latest/summary.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always() && steps.night.outcome != 'skipped'
        with:
          name: night-${{ matrix.target }}
          path: |
            nights/latest/index.html
            nights/latest/summary.json
            nights/latest/summary.md
            nights/latest/junit.xml
            nights/latest/journal.jsonl
            nights/latest/issues
            nights/latest/failing
          retention-days: 90
      # Histories of failing runs are in the artifact; the cache carries what the next night needs.
      - name: What the next night needs
        if: always()
        run: rm -rf nights/*/runs nights/*/failing
      # A job that failed before the restore must not save an empty cache.
      - uses: actions/cache/save@v6
        if: always() && steps.night.outcome != 'skipped'
        with:
          path: nights
          key: nights-${{ matrix.target }}-${{ github.run_id }}-${{ github.run_attempt }}
      - name: Issues
        if: always() && (github.event_name == 'schedule' || github.ref_name == github.event.repository.default_branch)
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          TARGET: ${{ matrix.target }}
          CODE: ${{ steps.night.outputs.code }}
          RUN: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}
        run: .github/keep-issues.sh

  # Every fault, workload and read mode on the stable release (docs/real-tikv.md).
  real-binaries:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-nextest@0.9.155
      - uses: ./.github/toolchains
      - name: TiKV and PD
        run: |
          curl --proto '=https' --tlsv1.2 -sSf https://tiup-mirrors.pingcap.com/install.sh | sh
          "$HOME/.tiup/bin/tiup" install tikv pd
      - name: The suite
        run: |
          TIKV_SERVER=$(find "$HOME/.tiup/components/tikv" -name tikv-server)
          PD_SERVER=$(find "$HOME/.tiup/components/pd" -name pd-server)
          # A release has no failpoints. Variables go through env, because sudo-rs ignores --preserve-env.
          sudo env "PATH=$PATH" "HOME=$HOME" "TIKV_SERVER=$TIKV_SERVER" "PD_SERVER=$PD_SERVER" \
            TESTS='not test(failpoints::)' .ci/run real-tikv

  # The rest of that suite, on a release that is built with failpoints.
  failpoints:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    env:
      VERSION: v8.5.7
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-nextest@0.9.155
      - uses: ./.github/toolchains
      - name: TiKV and PD
        env:
          # TiKV's gRPC does not compile with GCC 13.
          CC: gcc-12
          CXX: g++-12
        run: |
          sudo apt-get update && sudo apt-get install -y cmake protobuf-compiler
          git clone --depth 1 --branch "$VERSION" https://github.com/tikv/tikv "$HOME/tikv"
          FAIL_POINT=1 make -C "$HOME/tikv" release
          mv "$HOME/tikv/target/release/tikv-server" "$HOME" && rm -rf "$HOME/tikv"
          curl --proto '=https' --tlsv1.2 -sSf https://tiup-mirrors.pingcap.com/install.sh | sh
          "$HOME/.tiup/bin/tiup" install "pd:$VERSION"
      - name: The suite
        run: |
          PD_SERVER=$(find "$HOME/.tiup/components/pd" -name pd-server)
          sudo env "PATH=$PATH" "HOME=$HOME" "TIKV_SERVER=$HOME/tikv-server" "PD_SERVER=$PD_SERVER" \
            TESTS='test(failpoints::)' .ci/run real-tikv

  # Faults on the stable release in pods (docs/testing.md).
  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-nextest@0.9.155
      - name: micromamba
        run: curl -fsSL https://micro.mamba.pm/api/micromamba/linux-64/latest | sudo tar -xj -C /usr/local bin/micromamba
      - name: TiKV and PD
        run: |
          curl --proto '=https' --tlsv1.2 -sSf https://tiup-mirrors.pingcap.com/install.sh | sh
          "$HOME/.tiup/bin/tiup" install tikv pd
      - name: The test bed
        run: |
          TIKV_SERVER=$(find "$HOME/.tiup/components/tikv" -name tikv-server)
          PD_SERVER=$(find "$HOME/.tiup/components/pd" -name pd-server)
          sudo env "PATH=$PATH" "HOME=$HOME" "TIKV_SERVER=$TIKV_SERVER" "PD_SERVER=$PD_SERVER" .ci/run kubernetes

  # The templates under act and Slurm (docs/testing.md).
  engines:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - name: micromamba
        run: curl -fsSL https://micro.mamba.pm/api/micromamba/linux-64/latest | sudo tar -xj -C /usr/local bin/micromamba
      - name: The templates
        run: sudo env "PATH=$PATH" "HOME=$HOME" .ci/run engines

  # The feature that release archives have, and other builds lack.
  parquet:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - run: .ci/run parquet

  # The part of the long tier that a change need not wait for (.ci/nightly-tests.txt).
  slow-tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-nextest@0.9.155
      - uses: ./.github/toolchains
      - name: The slowest tests
        run: sudo env "PATH=$PATH" "HOME=$HOME" "JAVA_HOME=$JAVA_HOME" .ci/run nightly

  arm:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - name: The quick tests
        run: .ci/run quick
      - name: Stalls, which depend on the architecture but are in the long tier
        run: "cargo test --workspace --locked --tests -- --ignored stopped_threads:: a_stall_stops_one_thread"

  # The stage `static` checks only src/main.rs, but musl also changes some types of libc.
  static:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - name: Type-check the whole static binary
        run: |
          target=$(uname -m)-unknown-linux-musl
          rustup toolchain install 1.100 --profile minimal --target "$target"
          sudo apt-get update && sudo apt-get install -y --no-install-recommends musl-tools
          TARGET_CC=musl-gcc cargo +1.100 check --locked --features parquet --target "$target"

  # Property tests have a fixed seed everywhere else (tests/README.md).
  properties:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - name: Seed
        id: seed
        run: |
          seed=${SEED:-$SRANDOM}
          echo "seed=$seed" >> "$GITHUB_OUTPUT"
          echo "To repeat the property tests: PROPTEST_RNG_SEED=$seed CHECKER_HISTORIES=1000000 .ci/run histories" \
            "&& PROPTEST_RNG_SEED=$seed .ci/run quick" | tee -a "$GITHUB_STEP_SUMMARY"
      - name: A million random histories against the exhaustive oracles
        run: PROPTEST_RNG_SEED=${{ steps.seed.outputs.seed }} CHECKER_HISTORIES=1000000 .ci/run histories
      - name: All other property tests
        run: PROPTEST_RNG_SEED=${{ steps.seed.outputs.seed }} .ci/run quick

  # Everything that reads what others wrote, a minute each (fuzz/Cargo.toml).
  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install nightly --profile minimal
      - name: cargo-fuzz
        run: cargo install cargo-fuzz --locked
      - name: A minute for each target
        env:
          # What a jepsen-tikv.toml sets lives as long as the process, on purpose.
          ASAN_OPTIONS: detect_leaks=0
          TARGETS: change_feed export imports journal jsonl nightly pd_answers pd_requests plan settings store_requests topology
        run: |
          failed=
          for target in $TARGETS; do
            mkdir -p "fuzz/corpus/$target" "fuzz/seeds/$target"
            cargo +nightly fuzz run "$target" "fuzz/corpus/$target" "fuzz/seeds/$target" histories/corpus \
              -- -max_total_time=60 || failed="$failed $target"
          done
          test -z "$failed" || { echo "::error::failed:$failed"; exit 1; }
      - uses: actions/upload-artifact@v7
        if: failure() || cancelled()
        with:
          name: fuzz
          path: fuzz/artifacts
          retention-days: 90
