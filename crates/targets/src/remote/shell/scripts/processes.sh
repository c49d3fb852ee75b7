# Finds, pauses, kills and starts servers. A process is a PID and a START: the host's boot ID and
# the process's start time. A unit is its name and its OWNER: "system", or the ID of a user.

sockets() { ss -ltnp "sport = :$1"; }

listeners() { sockets "$1" | grep -o 'pid=[0-9]*' | cut -d= -f2 | sort -u; }

listeners_in_proc() {
  cat /proc/net/tcp /proc/net/tcp6 | grep ":$(printf %04X "$1") [0:]* 0A " |
    while read -r _ _ _ _ _ _ _ _ _ inode _; do
      ls -l /proc/[0-9]*/fd | sed -n -e '/^\/proc/h' -e "/socket:\[$inode\]/{g;s/[^0-9]//gp;}"
    done
}

# Prints a process for each socket that listens on a port, with whichever tool the host has.
find_by_port() {
  pids=$(sockets "$1" | sed -n 's/.*pid=\([0-9]*\).*/\1/p' | grep . ||
    lsof -nP -t -iTCP:"$1" -sTCP:LISTEN | grep . || listeners_in_proc "$1")
  for pid in $(printf '%s\n' $pids | sort -un); do
    identify "$pid" || continue
    printf '%s\n' "process $pid $start" "command $(tr '\0\n' '  ' <"/proc/$pid/cmdline")"
  done
}

# Sets $start and $letter, the state of the main thread.
identify() {
  { read -r line <"/proc/$1/stat"; } 2>/dev/null || return 1
  read -r boot </proc/sys/kernel/random/boot_id
  set -- ${line##*)}
  letter=$1 start=$boot/${20}
  [ "$letter" != Z ] && [ "$letter" != X ]
}

# exists PID START
exists() { identify "$1" && [ "$start" = "$2" ]; }

thread_states() { cat /proc/"$1"/task/*/stat 2>/dev/null | sed 's/.*) \(.\).*/\1/'; }

is_still() { ! thread_states "$1" | grep -qv '[TtZX]'; }

# state PID START
state() {
  if ! exists "$1" "$2"; then
    echo gone
  elif [ -z "${letter#[Tt]}" ] && is_still "$1"; then
    echo stopped
  else
    echo running
  fi
}

# look [PID START]...
look() {
  renew
  while [ $# != 0 ]; do
    state "$1" "$2"
    shift 2
  done
}

# signal NAME PID START
signal() { ! exists "$2" "$3" || kill -s "$1" "$2"; }

# send NAME PID START
send() { ! exists "$2" "$3" || { signal "$@" && echo sent; }; }

# each FUNCTION [SERVER PID START]...: goes on after a failure, and fails at the end.
each() {
  step=$1 failed=0
  shift
  while [ $# != 0 ]; do
    "$step" "$1" "$2" "$3" || failed=1
    shift 3
  done
  return $failed
}

arm_pause() { arm "pause-$1" signal CONT "$2" "$3"; }
send_stop() { signal STOP "$2" "$3"; }
await_stop() { within 50 is_still "$2" || :; }
send_cont() { signal CONT "$2" "$3"; }
undo_pause() { undo "pause-$1"; }
check() { state "$2" "$3"; }

# pause [SERVER PID START]...
pause() { each arm_pause "$@" && each send_stop "$@" && each await_stop "$@" && each check "$@"; }

# The tester signals the stores on its own machine itself, and only leaves these to the timer.
arm_resume() { arm "resume-$1" signal CONT "$2" "$3"; }
disarm_resume() { rm -f "$dir/resume-$1.fault"; }

# resume [SERVER PID START]...: works even if the faults' files are lost.
resume() { each send_cont "$@" && each undo_pause "$@" && each check "$@"; }

# manage OWNER ARGUMENT...
manage() (
  owner=$1
  shift
  [ "$owner" != system ] || exec systemctl --no-ask-password "$@"
  export XDG_RUNTIME_DIR="/run/user/$owner"
  [ "$owner" != "$uid" ] || exec systemctl --user "$@"
  exec setpriv --reuid "$owner" systemctl --user "$@"
)

# property UNIT OWNER NAME
property() { manage "$2" show -p "$3" -- "$1" | cut -d= -f2-; }

is_inactive() { property "$1" "$2" ActiveState | grep -qx -e inactive -e failed; }

# Without reset-failed, frequent kills would reach the unit's start limit.
start_unit() {
  manage "$2" reset-failed -- "$1" 2>/dev/null
  manage "$2" start --no-block -- "$1"
}

# crash SERVER PID START UNIT OWNER
crash() {
  exists "$2" "$3" || fail "$1 is not running"
  arm "kill-$1" start_unit "$4" "$5"
  signal KILL "$2" "$3" || exit 1
  # Stopping cancels the automatic restart. If that came first, the new process is killed too.
  manage "$5" stop --no-block -- "$4" || exit 1
  manage "$5" kill -s KILL -- "$4" 2>/dev/null
  within 300 is_inactive "$4" "$5" || fail "$4 is still active 30 s after SIGKILL"
  state "$2" "$3"
}

# restart SERVER UNIT OWNER
restart() { start_unit "$2" "$3" && rm -f "$dir/kill-$1.fault"; }

# Prints the process that listens on a port, if there is one.
serving() {
  set -- $(listeners "$1")
  [ $# != 1 ] || ! identify "$1" || echo "process $1 $start"
}

# Prints how the main process of a unit ended, unless the unit runs again.
ended() {
  case $(property "$1" "$2" SubState) in auto-restart* | failed)
    echo "code $(property "$1" "$2" ExecMainCode)"
    echo "status $(property "$1" "$2" ExecMainStatus)"
    ;;
  esac
}

# successor PORT UNIT OWNER
successor() { serving "$1" | grep . || ended "$2" "$3"; }
