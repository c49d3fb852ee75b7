# Runs in the tester's pod. The first argument names the function.

state=$XDG_STATE_HOME

now() { cut -d. -f1 /proc/uptime; }

# The launcher calls this every few seconds.
renew() { now >"$state/lease.$$" && mv "$state/lease.$$" "$state/lease"; }

lease_age() { echo $(($(now) - $(cat "$state/lease"))); }

# receive FILE
receive() { mkdir -p -- "$(dirname -- "$1")" && cat >"$1"; }

# send DIRECTORY
send() { mkdir -p -- "$1" && tar -czf - -C "./$1" .; }

# Prints the programs that the image lacks.
lacking() { for it in jepsen-tikv kubectl tar gzip; do command -v $it >/dev/null || echo $it; done; }

has_script() { command -v script; }

# prepare <QUOTED_ARGUMENTS_OF_ENV
# A command that is started in the background would ignore SIGINT, and so the user's Ctrl-C.
prepare() {
  # shellcheck disable=SC2016 # The command's own shell expands it.
  { printf %s 'echo $$ >"$XDG_STATE_HOME/pid" && exec env --default-signal=INT ' && cat; } \
    >"$state/command"
}

# start separate | joined | terminal ROWS COLUMNS
# Starts the prepared command once, however often it is called, and detached from this connection.
start() {
  if mkdir "$state/started" 2>/dev/null; then
    mkfifo "$state/input"
    # Without exec, the shell would keep copies of this connection's pipes, and the call would hang.
    { exec <>"$state/input" >"$state/out" 2>"$state/err" && run "$@"; } &
  fi
  wait_while 20 test ! -s "$state/pid"
}

run() {
  trap : HUP TERM
  case $1 in
  separate) sh "$state/command" </dev/null ;;
  joined) sh "$state/command" </dev/null 2>&1 ;;
  terminal)
    SHELL=/bin/sh TERM=xterm script -qefc \
      "stty rows $2 cols $3; tty >'$state/tty'; . '$state/command'" /dev/null 2>&1
    ;;
  esac
  echo $? >"$state/exit.new" && mv "$state/exit.new" "$state/exit"
}

# follow out|err OFFSET
follow() {
  while is_running; do sleep 0.3; done >/dev/null 2>&1 &
  tail -c "+$(($2 + 1))" -f -s 0.3 --pid=$! "$state/$1" 2>/dev/null
  kill $! 2>/dev/null
}

# attach OFFSET
# Like follow, and passes the user's keys on. The command's own terminal interprets them.
attach() {
  stty raw -echo
  exec 3<&0 2>/dev/null
  cat <&3 1<>"$state/input" &
  keys=$!
  follow out "$1"
  kill $keys
}

# resize ROWS COLUMNS
resize() { stty -F "$(cat "$state/tty")" rows "$1" cols "$2"; }

is_running() { [ -e "$state/pid" ] && [ ! -e "$state/exit" ] && kill -0 "$(cat "$state/pid")"; }

# status out|err
# Once the command has ended, prints its exit code, the size of this output, and any cut-short.
status() {
  ! is_running || { echo running && return; }
  wait_while 10 test ! -e "$state/exit"
  code=$(cat "$state/exit") || return
  echo "$code $(wc -c <"$state/$1") $([ ! -e "$state/cut-short" ] || echo cut-short)"
}

interrupt() { ! is_running || kill -s TERM "$(cat "$state/pid")"; }

# Like interrupt, where the user did not ask for it.
cut_short() { ! is_running || { : >"$state/cut-short" && interrupt; }; }

# The launcher has all results.
release() { : >"$state/released"; }

is_awaited() { [ ! -e "$state/released" ] && [ "$(lease_age)" -lt "$1" ]; }

# wait_while SECONDS COMMAND...
wait_while() {
  end=$(($(now) + $1))
  shift
  while [ "$(now)" -lt $end ] && "$@"; do sleep 0.5; done
}

finish() {
  trap '' TERM
  for _ in 1 2; do
    cut_short
    wait_while 90 is_running
  done
  [ -e "$state/released" ] || [ ! -e "$state/pid" ] || jepsen-tikv heal
}

# The main process. If the pod is deleted or the launcher is lost, it ends the run in order. In the
# second case the results stay for ten minutes.
supervise() {
  renew
  trap 'finish; wait_while 60 is_awaited 20; exit 0' TERM
  while is_awaited 60; do sleep 1; done
  finish
  trap 'exit 0' TERM
  wait_while 600 test ! -e "$state/released"
}

"$@"
