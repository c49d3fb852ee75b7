# Records how to undo each fault, and undoes all of them when the tester's lease expires.
#
# A fault is a file in $dir with one word per line: the function that undoes it, and its arguments.
# One timer runs while $dir exists. A lease that is about to expire cannot be renewed, so the timer
# never undoes a fault that is still being injected.

PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
export LC_ALL=C

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

# main RUN LEASE_SECONDS FUNCTION ARGUMENT...
main() {
  run=$1 lease=$2 uid=$(id -u) is_here= is_timer=
  shift 2
  # /run is in memory, so a hung disk cannot block the timer.
  if [ "$uid" = 0 ]; then dir=/run/jepsen-tikv-$run; else dir=/tmp/jepsen-tikv-$run; fi
  [ -e "$dir" ] || [ -w "${dir%/*}" ] || dir=/dev/shm/jepsen-tikv-$run
  # An agent keeps its records on the node, where its successor finds them.
  [ -z "$AGENT_RECORDS" ] || dir=$AGENT_RECORDS/jepsen-tikv-$run
  if [ -L "$dir" ] || { [ -e "$dir" ] && [ ! -O "$dir" ]; }; then
    fail "$dir belongs to another user"
  fi
  "$@"
}

# within TENTHS_OF_SECONDS COMMAND...
within() {
  tenths=$1
  shift
  until "$@"; do
    [ $((tenths -= 1)) -gt 0 ] || return 1
    sleep 0.1
  done
}

# Sets $now, and succeeds if the lease is younger than $1 seconds.
is_leased() {
  IFS=. read -r now _ </proc/uptime
  { read -r renewed <"$dir/lease"; } 2>/dev/null && [ $((now - renewed)) -lt "$1" ]
}

write_lease() { echo "$now" >"$dir/lease.$$" && mv "$dir/lease.$$" "$dir/lease"; }

renew() { is_leased $((lease - 3)) && write_lease; }

timer() {
  is_timer=1
  echo $$ >"$dir/timer"
  while is_leased "$lease"; do sleep 1; done
  within 600 undo_all >/dev/null
}

has_timer() { { read -r timer <"$dir/timer" && kill -0 "$timer"; } 2>/dev/null; }

start_timer() {
  is_leased 0
  write_lease && printf '%s\n' "$library" 'main "$@"' >"$dir/timer.sh" || exit 1
  set -- /bin/sh "$dir/timer.sh" "$run" "$lease" timer
  # A unit outlives the login even with KillUserProcesses=yes. A scope also keeps the environment
  # that the user's commands need, and does not kill a store that they start.
  if [ "$uid" = 0 ] && [ -z "$is_here" ]; then
    systemd-run --quiet -p DefaultDependencies=no "$@" 2>/dev/null && return
  elif [ "$uid" = 0 ] && systemd-run --quiet --scope true 2>/dev/null; then
    set -- systemd-run --quiet --scope "$@"
  fi
  (cd / && exec $(command -v setsid || command -v nohup) "$@") </dev/null >/dev/null 2>&1 &
}

# here FUNCTION ARGUMENT...: a call on the tester's own machine.
here() {
  is_here=1
  "$@"
}

logind() { busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager "$1" 2>/dev/null; }

# Succeeds if systemd kills this user's processes when the login ends.
dies_with_login() {
  [ "$uid" != 0 ] && grep -q '/session-[^/]*\.scope' /proc/self/cgroup &&
    [ "$(logind KillUserProcesses)" = 'b true' ] &&
    ! logind KillExcludeUsers | grep -qF "\"$(id -un)\""
}

# Prints why no timer could undo a fault here, and fails if one could.
why_no_timer() {
  if dies_with_login; then
    echo "a logout would kill the undo timer: log in as root, or set KillExcludeUsers in logind.conf"
    return
  fi
  trial=$dir.$$
  why=$({ mkdir -m 700 "$trial" && printf '%s\n' "$library" | cat >"$trial/timer.sh"; } 2>&1) ||
    why="the undo timer needs a writable ${dir%/*} (${why##*: })"
  rm -rf "$trial" 2>/dev/null
  [ -n "$why" ] && printf '%s\n' "$why"
}

# Rules out every fault that needs the timer, if there can be none.
inspect_timer() {
  why=$(why_no_timer) || return 0
  for fault in pause kill network disk; do printf '%s\n' "no-$fault $why"; done
}

# arm FAULT FUNCTION ARGUMENT...
arm() {
  file=$dir/$1
  shift
  # The end of a login may have killed the timer.
  if mkdir -m 700 "$dir" 2>/dev/null || { [ -s "$dir/timer" ] && ! has_timer && renew; }; then
    start_timer
  fi
  within 100 has_timer || fail "cannot start the undo timer in $dir"
  renew || fail "the host's timer is undoing all faults, because the connection was lost"
  printf '%s\n' "$@" >"$file.new" && mv "$file.new" "$file.fault" || exit 1
  [ -z "$AGENT_READY" ] || [ -e "$AGENT_READY" ] || fail "the agent is starting or stopping"
}

# arm_heal DIRECTORY TESTER RUN_DIRECTORY: it sorts last, so that paused stores resume first.
arm_heal() { arm tester run_heal "$@"; }

# Only the timer acts: any other caller is the tester, or `heal` itself. So `heal` disarms the timer,
# and a failure (exit code 74) must be retried here.
run_heal() {
  [ -n "$is_timer" ] || return 0
  cd "$1" || :
  log=$3/logs/heal.log tries=30
  mkdir "$3/logs" 2>/dev/null
  touch "$log" 2>/dev/null || log=/dev/null
  until
    "$2" heal "$3" >>"$log" 2>&1
    [ $? != 74 ] || [ $((tries -= 1)) = 0 ]
  do
    sleep 10
    [ -d "$3" ] || break
  done
}

# Runs the function in a fault's file.
revert() (
  file=$1
  set --
  { while IFS= read -r word; do set -- "$@" "$word"; done <"$file"; } 2>/dev/null
  [ $# = 0 ] || "$@"
)

# undo FAULT
undo() { revert "$dir/$1.fault" && rm -f "$dir/$1.fault"; }

# Prints the faults that it undid. Disks sort first, which lets their processes exit and start.
undo_all() {
  left=0
  for fault in "$dir"/*.fault; do
    [ -e "$fault" ] || continue
    fault=${fault##*/}
    if undo "${fault%.fault}"; then echo "${fault%.fault}"; else left=1; fi
  done
  [ $left = 0 ] && rm -rf "$dir"
}
