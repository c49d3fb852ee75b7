name: jepsen-tikv night
description: Tests TiKV under faults for a while, shows the summary, and keeps what failed. docs/ci.md explains it.

inputs:
  budget:
    description: How long the night may take, self-test included (seconds, or with a unit such as 30m). Empty = the `time-limit` of `config`, or 1h
    default: ""
  targets:
    description: >-
      What is tested, one target a line, as after `--target` of `jepsen-tikv test`: `embedded`,
      `binaries --version nightly` or `binaries --tikv-server PATH --pd-server PATH`. Required, unless `config` names the targets.
      tiup is installed if a target needs it.
    default: ""
  baseline:
    description: >-
      A build that is thought good, on which each new failure's reproducer also runs: a release such as
      `v8.5.7`, a directory with tikv-server and pd-server, or a target
    default: ""
  time:
    description: How long each run of a matrix lasts. Setting it replaces the default search with the matrix
    default: ""
  config:
    description: A settings file (docs/nightly-reference.md) instead of `targets` and `time`
    default: ""
  seed:
    description: Seed of the night. Empty = drawn
    default: ""
  flags:
    description: Further flags of `jepsen-tikv nightly`, separated by blanks
    default: ""
  out:
    description: The folder of the nights. Cache it as docs/ci.md shows, and the next nightly run continues from it
    default: nights
  artifact:
    description: The name of the artifact with results and failing runs
    default: night
  binary:
    description: A jepsen-tikv to use. Empty = that of `release`
    default: ""
  release:
    description: The tag of a published release, or latest, for an x86-64 or Arm runner. Empty = built from this action's sources
    default: ""

outputs:
  code:
    description: The exit code of the night (docs/exit-codes.md)
    value: ${{ steps.night.outputs.code }}

runs:
  using: composite
  steps:
    - id: tester
      shell: bash
      env:
        BINARY: ${{ inputs.binary }}
        RELEASE: ${{ inputs.release }}
        SOURCE: ${{ github.action_path }}
        RELEASES: ${{ github.server_url }}/${{ github.action_repository }}/releases
      run: |
        touch "$RUNNER_TEMP/begun"
        if [ -n "$BINARY" ] && [ -n "$RELEASE" ]; then
          echo "::error::give either binary or release"
          exit 64
        fi
        folder="$RUNNER_TEMP/jepsen-tikv"
        mkdir -p "$folder"
        if [ -n "$BINARY" ]; then
          install "$BINARY" "$folder/jepsen-tikv"
        elif [ -n "$RELEASE" ]; then
          archive="jepsen-tikv-$(uname -m)-unknown-linux-musl.tar.gz"
          if [ "$RELEASE" = latest ]; then place=latest/download; else place="download/$RELEASE"; fi
          cd "$folder"
          for file in "$archive" "$archive.sha256"; do
            curl --proto '=https' --tlsv1.2 --fail --silent --show-error --location --retry 3 --remote-name "$RELEASES/$place/$file"
          done
          sha256sum --check "$archive.sha256"
          tar xzf "$archive" --strip-components=1
        else
          cd "$SOURCE"
          # The runner's own Rust may be too old. Its default stays as it is.
          if command -v rustup >/dev/null; then
            RUSTUP_TOOLCHAIN=$(sed -n 's/^rust-version = "\(.*\)"$/\1/p' Cargo.toml)
            export RUSTUP_TOOLCHAIN
            rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update ||
              unset RUSTUP_TOOLCHAIN
          fi
          cargo build --release --locked
          install target/release/jepsen-tikv "$folder/jepsen-tikv"
        fi
        echo "$folder" >> "$GITHUB_PATH"

    - id: settings
      shell: bash
      env:
        CONFIG: ${{ inputs.config }}
        TARGETS: ${{ inputs.targets }}
        TIME: ${{ inputs.time }}
        FLAGS: ${{ inputs.flags }}
      run: |
        if [ -n "$CONFIG" ] && [ -n "$TARGETS$TIME" ]; then
          echo "::error::give either config, or targets and time"
          exit 64
        fi
        if [[ " $FLAGS " =~ [[:space:]]--target[[:space:]=] ]]; then
          echo "::error::name the target in targets or config, and not in flags"
          exit 64
        fi
        if [ -z "$TARGETS" ] && ! grep -sqE "^[^#=[:alnum:]]*targets[\"']?[[:space:]]*=" "$CONFIG"; then
          echo "::error::nothing to test: give targets, or a config file that has them (embedded is the built-in cluster, which is not TiKV)"
          exit 64
        fi
        if [ -z "$CONFIG" ]; then
          CONFIG="$RUNNER_TEMP/nightly.toml"
          quoted() { sed -e '/^[[:space:]]*$/d' -e 's/[\\"]/\\&/g' -e 's/.*/"&"/'; }
          {
            if [ -n "$TIME" ]; then echo "time = $(quoted <<< "$TIME")"; fi
            if [ -n "$TARGETS" ]; then echo "targets = [$(quoted <<< "$TARGETS" | paste -sd,)]"; fi
          } > "$CONFIG"
        fi
        echo "config=$CONFIG" >> "$GITHUB_OUTPUT"

    - id: tiup
      shell: bash
      env:
        CONFIG: ${{ steps.settings.outputs.config }}
        BASELINE: ${{ inputs.baseline }}
        FLAGS: ${{ inputs.flags }}
      run: |
        needs_tiup="^[^#]*(--version|[\"'] *playground|baseline *= *[\"']v[0-9])"
        if grep -sqE "$needs_tiup" "$CONFIG" - <<< "baseline = '$BASELINE' $FLAGS" && ! command -v tiup; then
          folder="${TIUP_HOME:-$HOME/.tiup}/bin"
          [ -x "$folder/tiup" ] || curl --proto '=https' --tlsv1.2 -sSf --retry 3 https://tiup-mirrors.pingcap.com/install.sh | sh
          echo "$folder" >> "$GITHUB_PATH"
        fi

    - id: disk-faults
      shell: bash
      run: |
        # Disk faults mount FUSE in a user namespace, which Ubuntu restricts by default. A self-hosted
        # runner outlives the job, so its settings are left alone.
        if [ "${RUNNER_ENVIRONMENT:-}" = github-hosted ]; then
          sudo sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0 ||
            echo "::warning::user namespaces may be restricted, in which case disk faults are skipped"
        fi

    - id: night
      name: Test
      shell: bash
      env:
        CONFIG: ${{ steps.settings.outputs.config }}
        BUDGET: ${{ inputs.budget }}
        BASELINE: ${{ inputs.baseline }}
        SEED: ${{ inputs.seed }}
        FLAGS: ${{ inputs.flags }}
        OUT: ${{ inputs.out }}
        # A cache lacks the archives of a cancelled run, so that run must not resume.
        JEPSEN_TIKV_FRESH: "true"
      run: |
        set -f
        # A cancellation or timeout signals only this shell: SIGINT, SIGTERM 7.5 s later, and then SIGKILL.
        trap 'signalled=1; kill $! || true' INT TERM
        jepsen-tikv nightly --config "$CONFIG" ${BUDGET:+--budget "$BUDGET"} --out "$OUT" --github-annotations ${SEED:+--seed "$SEED"} ${BASELINE:+--baseline "$BASELINE"} $FLAGS &
        # A signal also ends `wait`.
        while signalled='' code=0; wait $! || code=$?; [ -n "$signalled" ]; do :; done
        echo "code=$code" >> "$GITHUB_OUTPUT"

    # This is a step of its own, because the previous one may have been killed.
    - id: results
      name: Find the results
      if: always()
      shell: bash
      env:
        OUT: ${{ inputs.out }}
      run: |
        latest=$OUT/latest
        # Without symbolic links, it is a file that names the directory.
        if [ -f "$latest" ]; then latest=$OUT/$(cat "$latest"); fi
        # If the tester never started, the newest results are those of an earlier night.
        is_new() { [ "$latest/$1" -nt "$RUNNER_TEMP/begun" ]; }
        if is_new summary.md || is_new journal.jsonl; then echo "folder=$latest" >> "$GITHUB_OUTPUT"; fi
        if is_new summary.md; then cat "$latest/summary.md" >> "$GITHUB_STEP_SUMMARY"; fi

    - if: always() && steps.results.outputs.folder != ''
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact }}
        path: |
          ${{ steps.results.outputs.folder }}/index.html
          ${{ steps.results.outputs.folder }}/junit.xml
          ${{ steps.results.outputs.folder }}/summary.json
          ${{ steps.results.outputs.folder }}/summary.md
          ${{ steps.results.outputs.folder }}/journal.jsonl
          ${{ steps.results.outputs.folder }}/issues
          ${{ steps.results.outputs.folder }}/failing
        retention-days: 90

    - id: verdict
      shell: bash
      env:
        CODE: ${{ steps.night.outputs.code }}
      run: exit "$CODE"
