# The agent: a privileged pod in a node's PID namespace, from which servers in pods are reached.
# shellcheck disable=SC2154 # The other scripts set $dir, $run and $start.

# The agent's main process. It undoes the faults of a killed predecessor, and its own on SIGTERM.
agent() {
  trap retire TERM
  within 50 undo_all
  : >"$AGENT_READY"
  while :; do
    sleep 1 &
    wait $!
  done
}

# The second pass undoes a fault that was recorded, but not yet injected, during the first.
retire() {
  rm -f "$AGENT_READY"
  for fault in "$dir"/pause-*.fault "$dir"/*.fault; do revert "$fault"; done
  sleep 1
  within 100 undo_all
  exit
}

# Prints the container runtime's file for the network namespace of $pid. It outlives the process.
netns_file() {
  for file in /proc/1/root/run/netns/* /proc/1/root/run/docker/netns/*; do
    [ ! "$file" -ef "/proc/$pid/ns/net" ] || [ "$file" -ef /proc/1/ns/net ] || echo "$file"
  done | grep -m 1 .
}

# container_listeners PORT PIDS
# Prints those of the processes that listen on the port. Each is asked in its own network namespace,
# because CRI-O's monitor has the container's ID in its cgroup, and the node's network.
container_listeners() {
  for member in $2; do
    nsenter -t "$member" -n ss -ltnp "sport = :$1" 2>/dev/null | grep -q "pid=$member," && echo "$member"
  done
}

# inspect_container CONTAINER_ID PORT
inspect_container() {
  for program in ss nsenter nft setsid; do has $program || fail "the image lacks $program"; done
  members=$(grep -lF -e "$1" /proc/[0-9]*/cgroup 2>/dev/null | cut -d/ -f3)
  pid=$(container_listeners "$2" "$members")
  identify "${pid:-none}" || fail "no single process of the container listens on port $2"
  echo "process $pid $start"
  inspect_timer
  if ! netns=$(netns_file); then
    why="its pod uses hostNetwork, or its namespace is not in the node's /run/netns"
  elif ! why=$(accepts 'reject with tcp reset'); then
    why=$(echo "nft failed: $why" | head -n 1)
  else
    echo "netns $netns"
    return
  fi
  printf '%s\n' "no-network $why" "no-kill $why"
}

is_gone() { ! exists "$@"; }

# crash_container SERVER PID START NETNS PORTS
# The kubelet restarts the container at once. New connections from and to the servers' ports are
# therefore refused, as if it were still down.
crash_container() {
  exists "$2" "$3" || fail "$1 is not running"
  table=jepsen_tikv_${run}_down
  refuse="!= lo tcp dport { $5 } tcp flags & (syn|ack) == syn reject with tcp reset"
  arm "kill-$1" drop_table "$table" "$4"
  echo "table inet $table {
    chain input { type filter hook input priority -5; iifname $refuse; }
    chain output { type filter hook output priority -5; oifname $refuse; }
  }" | nft_in "$4" -f - || exit 1
  signal KILL "$2" "$3" || exit 1
  within 300 is_gone "$2" "$3"
  state "$2" "$3"
}
