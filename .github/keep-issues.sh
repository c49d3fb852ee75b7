#!/bin/bash
# Keeps one GitHub issue for each bug of a nightly run, and one while its job has no verdict.
#
# It reads nights/latest, and these variables:
#   TARGET  the name of the job's target, which has its own issues
#   CODE    the exit code of the nightly run, if it has one
#   RUN     the address of the job's artifacts
# gh takes the repository and the token from GH_REPO and GH_TOKEN.
#
# An issue's title ends with [TARGET KEY]. If a call of gh fails, the script goes on with the other
# bugs and then fails. It never repeats a call, because a failed one may have taken effect.
set -euo pipefail
: "${TARGET:?}" "${RUN:?}"
night=nights/latest
body=$(mktemp)
trap 'rm -f "$body"' EXIT

# Prints the number, state and key of each issue of the target, oldest first. A search would lag
# behind new issues, and would end after 1,000 results.
list_issues() {
  gh issue list --state all --limit 100000000 --json number,state,title |
    jq --raw-output 'sort_by(.number)[]
      | . + (.title | capture("\\[(?<target>[^][]+) (?<key>[^][ ]+)\\]\\s*$"))
      | select(.target == env.TARGET) | "\(.number) \(.state) \(.key)"'
}

# Prints the key, the wanted state of the issue and the title of each bug. Fixed and closed bugs come
# last, so that they take no issue of a bug that still shows. A known bug only keeps an issue that it has.
list_bugs() {
  [ ! -e "$night/summary.json" ] || jq --raw-output '
    def is_resolved: .state == "fixed" or .state == "closed";
    def wanted:
      if is_resolved then "closed"
      elif .state == "not-seen" then "untouched"
      elif .known and .state != "back" then "updated"
      else "open" end;
    .bugs // [] | sort_by(is_resolved)[]
    | "\(.key) \(wanted) \(.title[:120] | gsub("[[:cntrl:]]"; " "))"' "$night/summary.json"
}

# Prints the key of each record that was merged into another, and the key of that one.
list_duplicates() {
  [ ! -e "$night/summary.json" ] || jq --raw-output '
    .bugs // [] | .[] | .key as $key | .duplicates // {} | keys[] | "\(.) \($key)"' "$night/summary.json"
}

# Sets $stem to the hash in a key. Only the cache remembers the name before it and the suffix.
set_stem() {
  stem=$1
  if [[ $1 =~ -([0-9a-f]{8})(-|$) ]]; then stem=${BASH_REMATCH[1]}; fi
}

# Sets $orphan to the key of an open issue that has this key's stem, and belongs to no bug.
set_orphan() {
  local own_stem other
  set_stem "$1"
  own_stem=$stem orphan=''
  for other in "${open_keys[@]}"; do
    set_stem "$other"
    if [ "$stem" = "$own_stem" ] && [ -z "${owned[$other]:-}" ]; then
      orphan=$other
      return
    fi
  done
}

# keep KEY open|updated|closed TITLE FILE: gives the key's issue this state and text. Bash ignores
# -e in a function whose status is tested, so each call is checked.
keep() {
  local key=$1 wanted=$2 title="$3 [$TARGET $1]" numbers=${open[$1]:-} retitle=() number
  { head -c 62000 "$4" && printf '\nArtifacts: %s\n' "$RUN"; } >"$body" || return
  if [ -z "$numbers" ]; then
    [ "$wanted" != closed ] || [ -z "${closed[$key]:-}" ] || return 0
    set_orphan "$key"
    if [ -n "$orphan" ]; then
      owned[$orphan]=yes numbers=${open[$orphan]} retitle=(--title "$title")
    fi
  fi
  if [ -n "$numbers" ]; then
    for number in $numbers; do
      gh issue edit "$number" "${retitle[@]}" --body-file "$body" || return
      [ "$wanted" != closed ] || gh issue close "$number" || return
    done
  elif [ "$wanted" = open ] && [ -n "${closed[$key]:-}" ]; then
    gh issue edit "${closed[$key]}" --body-file "$body" && gh issue reopen "${closed[$key]}"
  elif [ "$wanted" = open ]; then
    gh issue create --title "$title" --body-file "$body"
  fi
}

# close_duplicate KEY KEEPER: closes the open issues of a key that was merged into another.
close_duplicate() {
  local original="the issue [$TARGET $2]" number
  if read -r number _ <<<"${open[$2]:-}" && [ -n "$number" ]; then original="#$number"; fi
  for number in ${open[$1]:-}; do
    gh issue close "$number" --reason 'not planned' --comment "Duplicate of $original" || return
  done
}

# For each key: the numbers of its open issues, that of its last closed one, and whether a bug has it.
declare -A open=() closed=() owned=() failed=()
open_keys=()
issues=$(list_issues)
while read -r number state key; do
  case $state in
  OPEN) open[$key]+=" $number" open_keys+=("$key") ;;
  CLOSED) closed[$key]=$number ;;
  esac
done <<<"$issues"

status=0 explained=''
bugs=$(list_bugs) || status=1
duplicates=$(list_duplicates) || status=1
while read -r key _; do
  [ -z "$key" ] || owned[$key]=yes
done <<<"$bugs"$'\n'"$duplicates"
while read -r key wanted title; do
  if [ "$wanted" = untouched ] || [ ! -e "$night/issues/$key.md" ]; then continue; fi
  [ "$wanted" != open ] || explained=yes
  keep "$key" "$wanted" "$title" "$night/issues/$key.md" </dev/null || status=1 failed[$key]=yes
done <<<"$bugs"
# A duplicate stays open until the bug has an issue of its own.
while read -r key keeper; do
  if [ -z "$key" ] || [ -n "${failed[$keeper]:-}" ]; then continue; fi
  close_duplicate "$key" "$keeper" </dev/null || status=1
done <<<"$duplicates"

# One more issue is for a job whose exit code those bugs do not explain.
case ${CODE:-}$explained in 0 | 0yes | 1yes | 3yes) wanted=closed ;; *) wanted=open ;; esac
summary() { cat "$night/summary.md" 2>/dev/null || echo "The run wrote no summary; see the job's log."; }
keep job "$wanted" "The nightly job has no verdict" <(summary) || status=1
exit "$status"
