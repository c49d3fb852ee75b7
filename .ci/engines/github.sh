# shellcheck shell=bash disable=SC2154
# The manual's workflow and shards.yml under act. Their steps run on this machine, so every program
# that would install, download or compile is a mock. The directory `actions` stands in for GitHub's
# cache and artifacts, which it keeps in $STORE.

check_manual_workflow() {
  prepare_runner
  local target
  "$repository/.ci/manual-workflow.sh" >workflow.yml
  # The settings file takes the place of the input `targets`.
  target=$(sed -n '/targets: |/ { n; s/^ *//p }' workflow.yml)
  echo "targets = [\"$target\"]" >>settings.toml
  replace workflow.yml $'targets: |\n            '"$target" "config: $PWD/settings.toml"

  night 1 "a correct build passes"
  build_servers servers correct
  exits 0 run_workflow 1
  summary_has store/artifacts/1/night '.bugs == []'

  night 2 "a failure is uploaded with its reproducer"
  build_servers servers faulty
  exits 1 run_workflow 2
  has_failure store/artifacts/2/night NEW
  summary_has store/artifacts/2/night 'all(.bugs[]; .state == "new") and any(.triage[]; .reproducer != null)'

  night 3 "the cache tells that it failed before"
  exits 1 run_workflow 3
  has_failure store/artifacts/3/night ongoing
  summary_has store/artifacts/3/night 'any(.rows[]; .kind == "earlier-failure" and .outcome == "invalid")'

  night 4 "a fixed build passes the saved plans and the reproducer"
  build_servers servers repaired
  exits 0 run_workflow 4
  summary_has store/artifacts/4/night 'any(.triage[]; .passed.valid > 0)'
  summary_has store/artifacts/4/night 'any(.bugs[]; .title == "failed CAS applied" and .state == "fixed")'
  summary_has store/artifacts/4/night '[.trend[].outcome] == ["valid", "invalid", "invalid", "valid"]'
}

check_github_shards() {
  prepare_runner
  cp "$repository/.github/workflows/shards.yml" workflow.yml
  replace workflow.yml '[1, 2, 3, 4, 5, 6, 7, 8, 9, 10]' '[1, 2]'
  # An hour has room for the reproducers of known bugs, which take minutes.
  replace workflow.yml "--time-limit \"\$BUDGET\"" '--time-limit 30m'
  replace workflow.yml '}}/10 ' "}}/2 --config $PWD/settings.toml "

  night 1 "the failures of both shards are merged"
  build_servers servers faulty
  exits 1 run_workflow 1
  has_both_shards store/artifacts/1/night
  has_failure store/artifacts/1/night NEW
  has_failure store/artifacts/1/shard-2 NEW

  night 2 "a fixed build passes the saved plans"
  build_servers servers correct
  exits 0 run_workflow 2
  has_both_shards store/artifacts/2/night
  has_passed_again store/artifacts/2/night
  summary_has store/artifacts/2/night '[.trend[].outcome] == ["invalid", "valid"]'

  night 3 "a lost shard fails the merge"
  exits 1 run_workflow 3 --matrix shard:1
  lacks_second_shard store/artifacts/3/night
}

prepare_runner() {
  mkdir bin checkout action store
  cat_settings >settings.toml
  cp "$repository"/{action.yml,Cargo.toml} action
  install "$repository/tests/stand_ins/tiup" bin
  git init --quiet --initial-branch main checkout
  git -C checkout remote add origin https://localhost/owner/tikv
  git -C checkout -c user.name=test -c user.email=test@localhost commit --quiet --allow-empty --message test
  mock sudo true
  mock rustup true
  mock curl true
  mock cargo "install -D '$tester' target/release/jepsen-tikv"
  mock make "install -D '$PWD/servers/tikv-server' target/release/tikv-server"
}

mock() { printf '#!/bin/sh\n%s\n' "$2" >"bin/$1" && chmod +x "bin/$1"; }

# run_workflow RUN-ID [FLAG...]
run_workflow() {
  local action directory flags=()
  while read -r action; do
    directory=$here/${action%@*}
    case $action in
    actions/checkout@*) continue ;;
    actions/cache@*) directory=${CACHE_ACTION:-$directory} ;;
    OWNER/jepsen-tikv@*) directory=$PWD/action ;;
    esac
    flags+=(--local-repository "$action=$directory")
  done < <(sed -nE 's|.*uses: ([^/]+/[^/@]+)[^@]*(@[^ ]+).*|\1\2|p' workflow.yml action/action.yml | sort -u)
  # Only the cache and the artifacts outlive a run.
  rm -rf "$HOME" && mkdir "$HOME"
  env --ignore-environment "PATH=$PWD/bin:$PATH" "HOME=$HOME" ACT_DISABLE_VERSION_CHECK=1 \
    timeout --foreground 20m act workflow_dispatch --directory checkout --workflows "$PWD/workflow.yml" \
    --platform ubuntu-24.04=-self-hosted --artifact-server-addr 127.0.0.1 \
    --cache-server-addr 127.0.0.1 --cache-server-path "$PWD/store/cache-server" \
    --env "GITHUB_RUN_ID=$1" --env "STORE=$PWD/store" --env "BIN=$PWD/servers" "${flags[@]}" "${@:2}" </dev/null
}
