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

# run COMMAND...
# kubectl exits with 1 for its own errors, so the exit code goes to a file.
run() {
  trap : HUP INT TERM
  sh -c 'echo $$ >"$0" && exec "$@"' "$state/pid" "$@"
  echo $? >"$state/exit.new" && mv "$state/exit.new" "$state/exit"
}

is_running() { [ -e "$state/pid" ] && [ ! -e "$state/exit" ] && kill -0 "$(cat "$state/pid")"; }

status() { if is_running; then echo running; else sleep 0.2 && cat "$state/exit"; fi; }

interrupt() { ! is_running || kill -s TERM "$(cat "$state/pid")"; }

# Like interrupt, where the user did not ask for it.
cut_short() { ! is_running || { : >"$state/cut-short" && interrupt; }; }

was_whole() { [ ! -e "$state/cut-short" ]; }

# The launcher has all results.
release() { : >"$state/released"; }

is_awaited() { [ ! -e "$state/released" ] && [ "$(lease_age)" -lt "$1" ]; }

# wait_while SECONDS COMMAND...
wait_while() {
  end=$(($(now) + $1))
  shift
  while [ "$(now)" -lt $end ] && "$@"; do sleep 1; done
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
