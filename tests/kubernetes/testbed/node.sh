# The nodes of testbed.sh, node-1 to node-N: containerd, the kubelet and kube-proxy.
# shellcheck shell=bash disable=SC2154 # testbed.sh sets the shared variables.

ZONES=(a b c)

node_zone() { echo "${ZONES[($1 - 1) % ${#ZONES[@]}]}"; }

start_nodes() {
  local number home
  configure_nodes
  for number in $(seq "$nodes"); do
    home=$dir/nodes/node-$number
    create_machine "$home" node "$number"
    copy_images "$home"
    connect_node "$number"
    start_machine "$home"
  done
}

are_nodes_ready() {
  kubectl get nodes -o json | jq -e '[.items[] | select((.spec.taints | length) == 0)
    | .status.conditions[] | select(.type == "Ready" and .status == "True")] | length == '"$nodes"
}

configure_nodes() {
  cat >"$dir/conf/containerd.toml" <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:test"
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "$(dirname "$(type -P cnitool)")/../lib/cni", conf_dir = "/run/cni" }
END
  cat >"$dir/conf/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: $dir/tls/kubernetes.crt}}
clusterDNS: [$CONTROL]
clusterDomain: cluster.local
resolvConf: ""
protectKernelDefaults: true
oomScoreAdj: 0
failSwapOn: false
failCgroupV1: false
makeIPTablesUtilChains: false
# The machine's disk may be nearly full, and a deleted image cannot be pulled again.
evictionHard: {nodefs.available: 0%}
imageGCHighThresholdPercent: 100
END
}

# node NUMBER: runs inside the node.
node() {
  local as_admin=--kubeconfig=$dir/kubeconfig
  mkdir /run/cni
  cat >/run/cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "$(pod_subnet "$1")"}}]}
END
  daemon containerd --config "$dir/conf/containerd.toml"
  holders["$home"]=$!
  # The kubelet exits if it connects before containerd has loaded its images.
  POLL_S=0.2 await containerd grep 'Start streaming server' "$log/containerd.log"
  daemon kubelet "$as_admin" --config "$dir/conf/kubelet.yaml" --node-ip "$(node_address "$1")" \
    --node-labels "topology.kubernetes.io/zone=$(node_zone "$1")" \
    --volume-plugin-dir /run/volume-plugins
  daemon kube-proxy "$as_admin" --proxy-mode nftables --cluster-cidr "$PODS" --oom-score-adj 0 \
    --conntrack-max-per-core 0
}
