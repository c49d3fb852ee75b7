# Finds, pauses, kills and starts servers. A process is a PID and a START: the host's boot ID and
# the process's start time. A unit is its name and its OWNER: "system", or the ID of a user.

listeners() { ss -ltnp "sport = :$1" | grep -o 'pid=[0-9]*' | cut -d= -f2 | sort -u; }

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
  elif [ "$letter" = T ] && is_still "$1"; then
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

# pause SERVER PID START
pause() {
  arm "pause-$1" signal CONT "$2" "$3"
  signal STOP "$2" "$3" || exit 1
  within 50 is_still "$2"
  state "$2" "$3"
}

# check SERVER PID START
check() { state "$2" "$3"; }

# resume SERVER PID START
resume() { undo "pause-$1" && state "$2" "$3"; }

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
