# A nightly run of real TiKV on ten machines, a shard each, and their results as one. docs/many-machines.md explains it.
name: shards

on:
  workflow_dispatch:
    inputs:
      budget:
        description: How long each machine may take
        default: 1h
      version:
        description: The release of TiKV and PD. Give its number, so that all machines install the same one
        default: v8.5.7

permissions:
  contents: read

env:
  BUDGET: ${{ github.event.inputs.budget || '1h' }}
  TIKV_VERSION: ${{ inputs.version }}
  # All shards draw from the same seed.
  SEED: ${{ github.run_id }}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - name: Rust
        run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - name: Build
        run: cargo build --release --locked
      - uses: actions/upload-artifact@v7
        with:
          name: jepsen-tikv
          path: target/release/jepsen-tikv
          retention-days: 7

  shard:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: jepsen-tikv
          path: bin
      - name: tiup
        run: |
          curl --proto '=https' --tlsv1.2 -sSf https://tiup-mirrors.pingcap.com/install.sh | sh
          echo "$HOME/.tiup/bin" >> "$GITHUB_PATH"
      - name: Allow the user namespaces that disk faults need
        run: sudo sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0
      # The whole nights: the plans that failed in them are shared among the machines, too.
      - uses: actions/cache/restore@v6
        with:
          path: nights
          key: shards-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: shards-
      - name: The shard
        id: night
        run: |
          chmod +x bin/jepsen-tikv
          PATH="$PWD/bin:$PATH"
          # If this machine fails early, it must not hand in the last night.
          rm -f nights/latest
          # A cancellation or timeout signals only this process.
          exec jepsen-tikv nightly --target binaries --version "$TIKV_VERSION" --time-limit "$BUDGET" --seed "$SEED" --shard ${{ matrix.shard }}/10 --out nights --runs-dir nights --fresh
      - uses: actions/upload-artifact@v7
        if: always() && steps.night.outcome != 'skipped'
        with:
          name: shard-${{ matrix.shard }}
          path: |
            nights/latest/journal.jsonl
            nights/latest/summary.json
            nights/latest/summary.md
            nights/latest/junit.xml
            nights/latest/coverage.json
            nights/latest/failing
            nights/latest/runs/**/plan.json

  merge:
    needs: [build, shard]
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: jepsen-tikv
          path: bin
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
      - name: tiup, because the merge plans the run again
        run: |
          curl --proto '=https' --tlsv1.2 -sSf https://tiup-mirrors.pingcap.com/install.sh | sh
          echo "$HOME/.tiup/bin" >> "$GITHUB_PATH"
      - uses: actions/cache/restore@v6
        with:
          path: nights
          key: shards-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: shards-
      - name: The whole night
        id: night
        run: |
          chmod +x bin/jepsen-tikv
          PATH="$PWD/bin:$PATH"
          # A merge that fails must not show the cached results.
          rm -f nights/latest
          # The download gives a sole artifact no folder of its own.
          if [ -e shards/journal.jsonl ]; then mv shards sole && mkdir shards && mv sole shards; fi
          exec jepsen-tikv nightly merge shards/* --out nights --github-annotations
      - name: Summary
        if: always() && steps.night.outcome != 'skipped'
        run: test ! -e nights/latest/summary.md || cat nights/latest/summary.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always() && steps.night.outcome != 'skipped'
        with:
          name: night
          path: nights/latest
          retention-days: 90
      - name: What the next night needs
        if: always()
        run: rm -rf nights/*/runs nights/*/failing
      - uses: actions/cache/save@v6
        if: always() && steps.night.outcome != 'skipped'
        with:
          path: nights
          key: shards-${{ github.run_id }}-${{ github.run_attempt }}
