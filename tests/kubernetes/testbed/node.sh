# The node of testbed.sh: its namespaces, its cgroups and the programs of Kubernetes.
# shellcheck shell=bash disable=SC2154 # testbed.sh sets the shared variables.

NODE=198.18.60.1
PODS=198.18.60.0/24
SERVICES=198.18.61.0/24
API_SERVICE=198.18.61.1

# Kubelet insists on these machine-wide settings, so it is shown private files instead.
KERNEL_SETTINGS=(vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000)

start_node() {
  configure_node
  create_groups
  env -i PATH="$PATH" setpriv --pdeathsig KILL unshare --net --mount --pid --uts --ipc \
    --kill-child --mount-proc "$self" --join "$dir" "${groups[@]}" \
    </dev/null >"$dir/log/boot.log" 2>&1 &
  holder=$!
  ln -s "/proc/$holder/ns/net" "$dir/net"
  ln -s "/proc/$holder/ns/mnt" "$dir/mnt"
  # Until the node has booted, these links may still lead to the machine's own namespaces.
  await containerd test -e "$dir/log/containerd.log"
  await containerd ctr version
}

remove_node() {
  local group
  rm -f "$dir/net" "$dir/mnt"
  [ -z "${holder:-}" ] || { kill -KILL "$holder" && wait "$holder"; } 2>/dev/null || true
  for group in "${groups[@]}"; do
    # A frozen process cannot exit under cgroup v1.
    find "$group" -name freezer.state -exec sh -c 'echo THAWED >"$1"' sh {} \; || true
  done
  for group in "${groups[@]}"; do
    for _ in $(seq 300); do
      find "$group" -depth -type d -delete 2>/dev/null && continue 2
      sleep 0.1
    done
    echo "testbed.sh: cannot remove $group" >&2
  done
}

hierarchies() { findmnt -rn -t cgroup,cgroup2 -o TARGET,FSTYPE,FS-OPTIONS; }

create_groups() {
  local root type options own group file
  while read -r root type options; do
    # The caller's limits stay in force, but cgroup v2 has no controllers below a populated group.
    own=$(awk -F: -v all=",$options," 'index(all, "," $2 ",") { print $3 }' /proc/self/cgroup)
    [[ $type = cgroup && -d $root$own ]] || own=''
    group=$root${own%/}/jepsen-tikv-testbed-$$
    mkdir "$group"
    groups+=("$group")
    if [[ $options = *cpuset* ]]; then
      for file in cpuset.cpus cpuset.mems; do cat "$group/../$file" >"$group/$file"; done
    fi
    # Niceness has no effect between cgroups.
    [ ! -e "$group/cpu.shares" ] || nice | awk '{ print int(1024 / 1.25 ^ $1) }' >"$group/cpu.shares"
    [ ! -e "$group/cpu.weight.nice" ] || nice >"$group/cpu.weight.nice"
  done < <(hierarchies)
}

join_groups() {
  local group
  for group in "$@"; do echo 0 >"$group/cgroup.procs"; done
  exec unshare --cgroup "$self" --boot "$dir"
}

configure_node() {
  authority kubernetes
  signed_certificate kubernetes admin /O=system:masters/CN=admin \
    "IP:$NODE,IP:$API_SERVICE,DNS:kubernetes.default.svc"
  cat >"$dir/kubeconfig" <<END
apiVersion: v1
kind: Config
current-context: testbed
contexts: [{name: testbed, context: {cluster: testbed, user: admin}}]
clusters:
  - name: testbed
    cluster: {server: "https://$NODE:6443", certificate-authority: $dir/tls/kubernetes.crt}
users:
  - name: admin
    user: {client-certificate: $dir/tls/admin.crt, client-key: $dir/tls/admin.key}
END
  cat >"$dir/bin/kubectl" <<END
#!/bin/sh
export KUBECONFIG='$dir/kubeconfig' KUBECACHEDIR='$dir/cache' NO_PROXY=$NODE
exec nsenter --net='$dir/net' '$(type -P kubectl)' "\$@"
END
  chmod +x "$dir/bin/kubectl"
  cat >"$dir/conf/containerd.toml" <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:test"
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "$(dirname "$(type -P cnitool)")/../lib/cni", conf_dir = "$dir/conf" }
END
  cat >"$dir/conf/pods.conflist" <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "switch", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "$PODS"}}]}
END
  cat >"$dir/conf/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: $dir/tls/kubernetes.crt}}
clusterDNS: [$NODE]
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
  cat >"$dir/conf/Corefile" <<END
cluster.local {
  bind $NODE
  kubernetes {
    kubeconfig $dir/kubeconfig testbed
  }
}
. {
  bind $NODE
  template ANY ANY {
    rcode NXDOMAIN
  }
}
END
}

# Leaves only DIR, the node's own cgroups and its network settings writable.
isolate() {
  local setting file mounted root type options
  mount --bind "$dir" "$dir"
  mount --bind "$dir/lib" /var/lib
  mount --bind "$dir/log" /var/log
  mount -t tmpfs -o mode=755 tmpfs /run
  mount --bind /proc/sys/net /proc/sys/net
  mount --rbind /proc/sys /proc/sys
  mount -o remount,bind,ro /proc/sys
  for setting in "${KERNEL_SETTINGS[@]}"; do
    file=$(mktemp -p /run)
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
  mounted=$(hierarchies)
  umount -R /sys/fs/cgroup
  mount -t sysfs sysfs /sys
  mount -o remount,bind,ro /sys
  mount -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup
  while read -r root type options; do
    mkdir -p "$root"
    mount -t "$type" -o "$options" "$type" "$root"
  done <<<"$mounted"
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    mkdir /sys/fs/cgroup/node
    echo 0 >/sys/fs/cgroup/node/cgroup.procs
  fi
  mount -o remount,bind,ro /
  # unshare made all mounts private, so they are now shared only with containers.
  mount --make-rshared /
}

daemon() { TMPDIR=/run "$@" >"$dir/log/$1.log" 2>&1 & }

# Is the init process of the node, and exits when any of its programs does.
boot() {
  local tls=$dir/tls as_admin=--kubeconfig=$dir/kubeconfig
  [ $$ = 1 ] || usage
  isolate
  hostname testbed
  ip link set lo up
  # Without a fixed address, a bridge changes its own as pods come and go.
  ip link add switch address 02:00:00:00:00:01 type bridge
  ip address add "$NODE/24" dev switch
  ip link set switch up
  ip route add "$SERVICES" dev switch
  daemon containerd --config "$dir/conf/containerd.toml"
  daemon etcd --data-dir /run/etcd
  daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address "$NODE" \
    --service-cluster-ip-range "$SERVICES" --authorization-mode RBAC --allow-privileged \
    --client-ca-file "$tls/kubernetes.crt" --kubelet-preferred-address-types InternalIP \
    --{tls-cert-file,kubelet-client-certificate}="$tls/admin.crt" \
    --{tls-private-key-file,kubelet-client-key}="$tls/admin.key" \
    --service-account-{key,signing-key}-file="$tls/admin.key" \
    --service-account-issuer https://kubernetes.default.svc
  holder=$!
  await 'the API server' command kubectl "$as_admin" get --raw /readyz
  daemon kube-controller-manager "$as_admin" --leader-elect=false --secure-port 0 \
    --root-ca-file "$tls/kubernetes.crt" --service-account-private-key-file "$tls/admin.key" \
    --flex-volume-plugin-dir /run/volume-plugins
  daemon kube-scheduler "$as_admin" --leader-elect=false --secure-port 0
  daemon kubelet "$as_admin" --config "$dir/conf/kubelet.yaml" --node-ip "$NODE" \
    --volume-plugin-dir /run/volume-plugins
  daemon kube-proxy "$as_admin" --proxy-mode nftables --cluster-cidr "$PODS" --oom-score-adj 0 \
    --conntrack-max-per-core 0
  daemon coredns -conf "$dir/conf/Corefile"
  wait -n
  exit 1
}
