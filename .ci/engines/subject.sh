# shellcheck shell=bash disable=SC2154
# What the templates test in place of TiKV, and the assertions on their results.

# A matrix of two short runs. In a faulty build, both fail.
cat_settings() {
  cat <<END
sweep = false
self-test = "short"
must-reach = []
time = "4"
workloads = ["register --stores 3 --concurrency 4 --rate 60", "register --stores 3 --concurrency 4 --rate 60 --keys 5"]
nemeses = ["none"]
profiles = ["fast"]
clients = ["direct"]
END
}

# build_servers DIRECTORY correct|faulty|repaired: writes a tikv-server and a pd-server that run the embedded
# cluster. A repaired build differs from the correct one, because a build from before a bug proves no fix.
build_servers() {
  local defect=''
  [ "$2" != faulty ] || defect=--defect=failed-cas-writes
  mkdir -p "$1"
  rm -f "$1"/{tikv,pd}-server
  for name in tikv-server pd-server; do
    printf '#!/bin/bash\ntester=%q build=%q defect=%q\n' "$tester" "$2" "$defect" | cat - "$here/server.sh" >"$1/$name"
    chmod +x "$1/$name"
    defect=''
  done
}

# replace FILE OLD NEW: adapts a copy of a template, and fails if the template no longer has OLD.
replace() {
  local text
  text=$(<"$1")
  [[ $text = *"$2"* ]] || wrong "$1 does not contain: $2"
  printf '%s\n' "${text//"$2"/"$3"}" >"$1"
}

# Begins a night. Its engine writes to $log.
night() {
  printf '%4d s  %s, night %s: %s\n' "$SECONDS" "$check" "$1" "$2"
  log=$PWD/night-$1.log
}

wrong() {
  [ ! -e "${log:-}" ] || tail -n 60 "$log"
  echo "$check: $1" >&2
  exit 1
}

# exits CODE COMMAND...
exits() {
  local code=0
  "${@:2}" >>"$log" 2>&1 || code=$?
  [ "$code" = "$1" ] || wrong "$2 exited with $code, not $1"
}

# summary_has FOLDER FILTER: the jq filter must be true of the folder's summary.json.
summary_has() {
  jq --exit-status "$2" "$1/summary.json" >/dev/null || wrong "$1/summary.json is missing, or fails: $2"
}

# has_failure FOLDER NEW|ongoing: the folder has the summaries, JUnit and readable archives of a failure.
has_failure() {
  local archive
  summary_has "$1" '.["exit-code"] == 1 and (.findings | length) > 0'
  summary_has "$1" "any(.findings[]; .[\"last-seen\"] != null) == (\"$2\" == \"ongoing\")"
  grep -qF 'failed CAS applied' "$1/index.html" || [[ $1 = */shard-* ]] || wrong "$1/index.html has no failure"
  grep -qE "(^|\| )$2 +failed CAS applied" "$log" || wrong "the output has no row $2"
  grep -q 'failed CAS applied' "$1/summary.md" || wrong "$1/summary.md has no failure"
  grep -q '<failure' "$1/junit.xml" || wrong "$1/junit.xml has no failure"
  summary_has "$1" '[.rows[] | select(.outcome == "invalid") | .archive] | length > 0 and all'
  for archive in $(jq --raw-output '.rows[] | select(.outcome == "invalid") | .archive' "$1/summary.json"); do
    exits 1 "$tester" check "$1/$archive"
  done
}

# has_passed_again FOLDER: a plan of the earlier failure has passed, as a test or as its reproducer.
has_passed_again() {
  summary_has "$1" 'any(.rows[]; .kind == "earlier-failure" and .outcome == "valid") or any(.triage[]?; .passed.valid > 0)'
}

# has_both_shards FOLDER: each run of the matrix is in the merged result once.
has_both_shards() {
  summary_has "$1" '[.rows[] | select(.kind == "matrix") | .label] | length == 2 and .[0] != .[1]'
  summary_has "$1" 'all(.rows[]; .kind != "shard")'
}

# lacks_second_shard FOLDER: the merged result is unknown, although the first shard's runs are valid.
lacks_second_shard() {
  summary_has "$1" '.["exit-code"] == 2 and [.rows[] | select(.kind == "shard") | .label] == ["shard-2-of-2"]'
  summary_has "$1" 'all(.rows[] | select(.kind == "matrix"); .outcome == "valid")'
  summary_has "$1" '[.rows[] | select(.kind == "matrix") | .label | select(startswith("again.") | not)] | length == 1'
}
