# shellcheck shell=bash disable=SC2034,SC2154
# The stages of .ci/run, which provides $scratch and $target. A stage names in $left_out what it
# could not check.

# Rejects a stage that cannot pass, before the earlier ones have taken their time.
check_requirements() {
  case $1 in
  long | nightly | real-tikv | kubernetes | engines)
    [ "$EUID" = 0 ] || fail "the stage $1 needs root; name other stages, as in: .ci/run lints quick"
    ;;&
  real-tikv | kubernetes)
    [[ -x ${TIKV_SERVER:-} && -x ${PD_SERVER:-} ]] ||
      fail "the stage $1 needs the paths of both binaries in TIKV_SERVER and PD_SERVER"
    ;;&
  go | long | nightly | real-tikv) require_go ;;&
  javascript | long | nightly) require_node ;;&
  long | nightly)
    require Python 3.15 python3.15 --version
    require Java 25 javac --version
    require Maven 3.10 mvn --batch-mode --version
    require "in JAVA_HOME a JDK" 25 java_of_maven
    ;;
  esac
}

# Runs the ignored tests that match a filter, and $TESTS if that is set, on all cores or on $2.
ignored_tests() {
  cargo_tool cargo-nextest
  [ -z "${TESTS:-}" ] || left_out="${left_out:+$left_out and }the tests that TESTS excludes"
  cargo nextest run --workspace --locked --run-ignored only --test-threads $((${2:-$(nproc)} * 4)) \
    -E "($1) & (${TESTS:-all()})" 2>&1 | tee -a "$scratch/tests.txt"
}

# The tests' own build of the program, so that it is not compiled a second time.
tester() {
  cargo test --locked --test program --no-run --quiet
  "$target/debug/jepsen-tikv" "$@" --runs-dir "$scratch/$stage"
}

# Prints the files that match these pathspecs, apart from those of unlinted.txt.
to_lint() { git ls-files --cached --others --exclude-standard -- "$@" | grep -vxFf .ci/unlinted.txt; }

stage_format() { cargo fmt --all --check -- --color never; }

stage_scripts() {
  from_apt shellcheck:shellcheck pyflakes3:pyflakes3 mypy:mypy
  shellcheck -ax .ci/run .ci/manual-workflow.sh .ci/engines/{run,server.sh} .github/keep-issues.sh tests/stand_ins/gh \
    .cargo/runner bench/{background-checks,nights,ycsb} packaging/*.{sh,sbatch} tests/drivers/*.sh tests/kubernetes/*.sh
  shellcheck -s dash crates/targets/src/remote/kubernetes/launcher/tester.sh crates/targets/src/remote/shell/scripts/pods.sh

  to_lint '*.py' | xargs pyflakes3
  to_lint '*.py' | xargs mypy --cache-dir "$target/mypy"
  if to_lint '*.java' '*.go' | grep -v '^clients/go/'; then
    echo "no stage lints these files: add their linter to .ci/stages.sh" && exit 1
  fi

  from_conda actionlint actionlint || from_go github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
  .ci/manual-workflow.sh >"$scratch/workflow-of-ci.md.yml"
  actionlint .github/workflows/*.yml "$scratch/workflow-of-ci.md.yml"

  # The clock library has no warnings, and no import that could allocate.
  local clocks=crates/targets/src/faults/clocks
  # gnu2x is C23, as in the build scripts.
  local warnings=(-std=gnu2x -O2 -Wall -Wextra -Wconversion -Wshadow -Werror)
  cc "${warnings[@]}" -fsyntax-only $clocks/library/reader.c
  cc "${warnings[@]}" -shared -fPIC -nostdlib -fno-stack-protector $clocks/preload.c -o "$scratch/clocks.so"
  nm --dynamic --undefined-only "$scratch/clocks.so" >"$scratch/imports.txt"
  if grep -vE ' (dlsym|dlvsym|getenv|__errno_location|__aarch64_.*)$' "$scratch/imports.txt"; then
    echo "the clock library must not import these symbols" && exit 1
  fi

  cc "${warnings[@]}" -fno-builtin src/musl/strings_test.c -o "$scratch/strings"
  "$scratch/strings"
}

# The tools are installed next to a copy of the scripts, so that the sources get no node_modules.
# Each directory is checked on its own, because each page has its own globals.
stage_javascript() {
  local copy=$scratch/javascript directory
  cp -r crates/report/src/html/explorer/lint "$copy"
  npm ci --prefix "$copy" --ignore-scripts --no-audit --no-fund
  for directory in $(to_lint '*.js' | xargs dirname | sort -u); do
    echo "$directory"
    rm -rf "$copy/scripts" && mkdir "$copy/scripts"
    to_lint ":(glob)$directory/*.js" ":(glob)$directory/*.d.ts" | xargs cp -t "$copy/scripts"
    env -C "$copy" node_modules/.bin/tsc --checkJs
    env -C "$copy" node_modules/.bin/eslint --max-warnings 0 scripts
    env -C "$copy" node_modules/.bin/prettier --check scripts
  done
}

stage_dependencies() {
  cargo_tool cargo-deny
  cargo deny --locked check licenses sources bans
  # The database of advisories is on GitHub, which only the workflow is sure to reach.
  if [ -n "${ADVISORIES:-}" ]; then
    cargo deny --locked check advisories
  else
    left_out="advisories (set ADVISORIES=1)"
  fi
}

# Only src/main.rs has Rust code for musl alone. A stand-in for our library spares checking every
# dependency again, which the nightly workflow does.
stage_static() {
  local musl libraries allocator folders
  musl=$(uname -m)-unknown-linux-musl
  if git grep -l target_env -- '*.rs' ':!src/main.rs'; then
    echo "keep code for musl in src/main.rs, where this stage checks it" && exit 1
  fi
  if [ ! -d "$(rustc --print target-libdir --target "$musl")" ] && ! timeout 30 rustup target add "$musl"; then
    left_out="any check (run: rustup target add $musl)"
    return
  fi
  # The setting replaces the allocator's build script, which would need a C compiler for musl.
  libraries=$(cargo check -p mimalloc --target "$musl" --config "target.$musl.mimalloc.rustc-cfg=[]" \
    --locked --quiet --message-format json-render-diagnostics | grep -o '[^"]*\.rmeta')
  allocator=$(grep '/libmimalloc-[0-9a-f]*\.rmeta' <<<"$libraries")
  # Cargo gives each library a folder of its own.
  mapfile -t folders < <(sed 's|/[^/]*$||; s|^|-Ldependency=|' <<<"$libraries")
  local flags=(--edition 2024 --target "$musl" --emit metadata --out-dir "$scratch" -D warnings)
  rustc "${flags[@]}" --crate-type lib --crate-name jepsen_tikv - <<<'pub fn main() -> std::process::ExitCode { 0.into() }'
  rustc "${flags[@]}" "${folders[@]}" \
    --extern "mimalloc=$allocator" --extern "jepsen_tikv=$scratch/libjepsen_tikv.rmeta" src/main.rs
}

stage_go() (
  cd clients/go || exit
  export GOFLAGS="-mod=readonly -buildvcs=false"
  unformatted=$("$(go env GOROOT)/bin/gofmt" -l .)
  [ -z "$unformatted" ] || { echo "gofmt would change: $unformatted" && exit 1; }
  # With the flags of the long tier, client-go is compiled only once.
  unoptimised='-gcflags=all=-N -l -dwarf=false'
  go vet "$unoptimised" ./...
  go test "$unoptimised" .
)

stage_lints() {
  stage_clippy
  stage_api
}

stage_clippy() { cargo clippy --workspace --all-targets --all-features --locked --quiet -- -D warnings; }

stage_api() {
  RUSTDOCFLAGS="-D warnings" \
    cargo doc --workspace --all-features --no-deps --document-private-items --locked --quiet
  # This sees what users build, without the features that only tests need.
  cargo check --locked --quiet
  # With the workspace's versions and profiles, the fuzz targets share its build.
  cp Cargo.lock fuzz/Cargo.lock
  sed -n '/^\[profile\./,$p' Cargo.toml >"$scratch/profiles.toml"
  cargo check --manifest-path fuzz/Cargo.toml --target-dir "$target" --config "$scratch/profiles.toml" --quiet
}

stage_build() { cargo test --workspace --locked --no-run --quiet; }

stage_histories() (
  export CHECKER_HISTORIES=${CHECKER_HISTORIES:-100000}
  echo "$CHECKER_HISTORIES random histories"
  timeout --foreground 30m cargo test -p checker --locked --quiet --lib -- --include-ignored engine:: counterexample::tests near_linear::tests
  timeout --foreground 30m cargo test -p checker --locked --quiet --test library -- --include-ignored exhaustive:: transactions::
)

stage_end-to-end() {
  tester test --nemesis pause-two --time 15 --seed 1
  tester test --nemesis mix --time 20 --keys 1000 --seed $((RANDOM * 32768 + RANDOM))
}

stage_quick() { cargo test --workspace; }

stage_parquet() { cargo test --locked --features parquet --lib --test program parquet; }

stage_self-test() { tester self-test --quick --jobs $(($(nproc) * 2)) --seed 1; }

# Prints the filter for the tests of nightly-tests.txt.
nightly_tests() { sed -E '/^(#|$)/d; s|.*|test(/^&/)|' .ci/nightly-tests.txt | paste -sd '|'; }

stage_long() { long_tier "not ($(nightly_tests))"; }

stage_nightly() { long_tier "$(nightly_tests)"; }

# Runs the tests of the long tier that match a filter.
long_tier() {
  from_apt nft:nftables tc:iproute2 lsof:lsof ssh:openssh-client /usr/sbin/sshd:openssh-server \
    /lib/systemd/systemd:systemd mkfs.ext4:e2fsprogs script:bsdutils
  command -v chromium chromium-browser google-chrome >/dev/null || apt_install chromium
  # PyPI's tikv-client is published only for this version.
  python3.11 -c 'import ensurepip' 2>/dev/null || apt_install python3.11-venv

  local others='test(real_tikv::) | test(kubernetes::testbed::)' suites=$PWD/../shared/data/histories
  if [ -n "${JEPSEN_TIKV_HISTORY_SUITES:-}" ] || [ -d "$suites" ]; then
    export JEPSEN_TIKV_HISTORY_SUITES=${JEPSEN_TIKV_HISTORY_SUITES:-$suites}
  else
    left_out="external suites (set JEPSEN_TIKV_HISTORY_SUITES)"
    others+=' | test(external_suites::)'
  fi
  # The stage `histories` runs these, with more cases.
  others+=' | (package(checker) & test(/^exhaustive::/))'
  ignored_tests "($1) & not ($others)"
}

stage_real-tikv() {
  from_apt nft:nftables tc:iproute2
  # Each core gets one cluster. Stores with debug information are large, so each also gets 10 GiB.
  local clusters
  clusters=$(awk '/^MemTotal:/ { print int($2 / 2^20 / 10) }' /proc/meminfo)
  ignored_tests 'test(real_tikv::)' $((clusters < 1 ? 1 : clusters < $(nproc) ? clusters : $(nproc)))
}

stage_kubernetes() {
  from_apt containerd:containerd runc:runc nft:nftables ip:iproute2 openssl:openssl curl:curl wget:wget jq:jq
  from_conda cnitool kubernetes-{server,node,client} etcd coredns cni-plugins ||
    fail "install the programs that tests/kubernetes/testbed.sh lists, or micromamba"
  ignored_tests 'test(kubernetes::testbed::)'
}

# TESTER names another build of the program, and CHECKS some of the checks of .ci/engines/run.
stage_engines() {
  from_apt ip:iproute2 jq:jq unshare:util-linux
  from_conda act act || fail "install act, or micromamba"
  unpack_from_apt slurm slurmctld slurmd slurm-client slurm-wlm-basic-plugins munge
  [ -n "${TESTER:-}" ] || cargo test --locked --test program --no-run --quiet
  [ -z "${CHECKS:-}" ] || left_out="the checks that CHECKS excludes"
  # shellcheck disable=SC2086
  .ci/engines/run "${TESTER:-$target/debug/jepsen-tikv}" "$scratch/$stage" ${CHECKS:-}
}
