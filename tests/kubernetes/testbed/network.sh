# The network of testbed.sh. The control plane's namespace has a bridge, to which each node is
# connected. Each node has a subnet for its pods, and all machines have a route to each subnet.
# shellcheck shell=bash disable=SC2154,SC2034 # The parts of testbed.sh share their variables.

CONTROL=198.18.60.1
SERVICES=198.18.61.0/24
API_SERVICE=198.18.61.1
PODS=198.19.0.0/16

node_address() { echo "198.18.60.$((100 + $1))"; }
pod_subnet() { echo "198.19.$1.0/24"; }

# configure_links HOME <COMMANDS
configure_links() { nsenter --net="$1/net" ip -batch -; }

# pod_routes [OWN_NUMBER]
pod_routes() {
  local other
  for other in $(seq "$nodes"); do
    [ "$other" = "${1:-}" ] || echo "route add $(pod_subnet "$other") via $(node_address "$other")"
  done
}

# The control plane has no kube-proxy, so it reaches Services through the first node. Without a
# fixed address, a bridge changes its own as ports come and go.
connect_control_plane() {
  configure_links "$dir/control" <<END
link add switch address 02:00:00:00:00:01 type bridge
address add $CONTROL/24 dev switch
link set switch up
route add $SERVICES via $(node_address 1)
$(pod_routes)
END
}

# connect_node NUMBER
connect_node() {
  local home=$dir/nodes/node-$1
  configure_links "$dir/control" <<END
link add node-$1 type veth peer name eth0 netns ${holders[$home]}
link set node-$1 master switch up
END
  nsenter --net="$home/net" sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
  configure_links "$home" <<END
link add pods address 02:00:00:00:00:02 type bridge
address add $(node_address "$1")/24 dev eth0
link set eth0 up
route add $SERVICES dev eth0
$(pod_routes "$1")
END
}
