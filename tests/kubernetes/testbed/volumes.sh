# The volumes of testbed.sh, which also decide where the servers run. The stores take the nodes in
# turn, and the PD members continue with the next node.
# shellcheck shell=bash disable=SC2154 # testbed.sh sets the shared variables.

# For the operator's failover, and for the claims of tests. All nodes can use them.
SPARE_VOLUMES=4

# server_node ROLE ORDINAL: prints the node's number.
server_node() {
  local before=0
  [ "$1" = tikv ] || before=$stores
  echo $(((before + $2) % nodes + 1))
}

# volume NAME NODES RESERVATION
volume() {
  mkdir "$dir/volumes/$1"
  render volume.yaml "NAME=$1" "NODES=$2" "RESERVATION=$3" "DIR=$dir"
}

# server_volumes ROLE COUNT
server_volumes() {
  local ordinal reservation
  for ordinal in $(seq 0 $(($2 - 1))); do
    reservation="claimRef: {namespace: tikv, name: $1-testbed-$1-$ordinal}"
    # The names of its claims are random.
    [ "$layout" != v2 ] || reservation="storageClassName: $1"
    volume "$1-$ordinal" "node-$(server_node "$1" "$ordinal")" "$reservation"
  done
}

create_volumes() {
  local number
  {
    server_volumes tikv "$stores"
    server_volumes pd "$pds"
    for number in $(seq 0 $((SPARE_VOLUMES - 1))); do
      volume "spare-$number" "$(seq -s, -f node-%g "$nodes")" ''
    done
  } | create -f -
}
