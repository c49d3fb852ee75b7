# The control plane of testbed.sh: etcd, the API server, the controllers, the scheduler and DNS.
# shellcheck shell=bash disable=SC2154 # testbed.sh sets the shared variables.

start_control_plane() {
  configure_control_plane
  create_machine "$dir/control" control_plane
  ln -s control/net "$dir/net"
  connect_control_plane
  start_machine "$dir/control"
}

# is_api_ready [COMMAND_PREFIX...]
is_api_ready() {
  "$@" curl -fsS --max-time 5 --noproxy '*' --cacert "$dir/tls/kubernetes.crt" \
    --cert "$dir/tls/admin.crt" --key "$dir/tls/admin.key" "https://$CONTROL:6443/readyz"
}

await_api() { await 'the API server' is_api_ready nsenter --net="$dir/net"; }

# restart_api SECONDS: the server stays down while the lock is held, so it returns even if this
# command is killed.
restart_api() {
  holders["$dir/control"]=$(readlink "$dir/control/net" | cut -d/ -f3)
  {
    flock 3
    # A concurrent restart may have killed it already.
    nsenter --mount="$dir/control/mnt" --pid="$dir/control/pid" \
      sh -c "kill -KILL $(<"$dir/control/api.pid") 2>/dev/null || true"
    sleep "$1" 3>&-
  } 3>"$dir/control/api.lock"
  await_api
}

configure_control_plane() {
  authority kubernetes
  signed_certificate kubernetes admin /O=system:masters/CN=admin \
    "IP:$CONTROL,IP:$API_SERVICE,DNS:kubernetes.default.svc"
  cat >"$dir/kubeconfig" <<END
apiVersion: v1
kind: Config
current-context: testbed
contexts: [{name: testbed, context: {cluster: testbed, user: admin}}]
clusters:
  - name: testbed
    cluster: {server: "https://$CONTROL:6443", certificate-authority: $dir/tls/kubernetes.crt}
users:
  - name: admin
    user: {client-certificate: $dir/tls/admin.crt, client-key: $dir/tls/admin.key}
END
  cat >"$dir/bin/kubectl" <<END
#!/bin/sh
export KUBECONFIG='$dir/kubeconfig' KUBECACHEDIR='$dir/cache' NO_PROXY=$CONTROL
exec nsenter --net='$dir/net' '$(type -P kubectl)' "\$@"
END
  chmod +x "$dir/bin/kubectl"
  cat >"$dir/conf/Corefile" <<END
cluster.local {
  bind $CONTROL
  kubernetes {
    kubeconfig $dir/kubeconfig testbed
  }
}
. {
  bind $CONTROL
  template ANY ANY {
    rcode NXDOMAIN
  }
}
END
}

# The remaining functions run inside the control plane.

control_plane() {
  local tls=$dir/tls as_admin=--kubeconfig=$dir/kubeconfig
  daemon etcd --data-dir /run/etcd
  supervise_api &
  holders["$home"]=$!
  await 'the API server' is_api_ready
  daemon kube-controller-manager "$as_admin" --leader-elect=false --secure-port 0 \
    --root-ca-file "$tls/kubernetes.crt" --service-account-private-key-file "$tls/admin.key" \
    --flex-volume-plugin-dir /run/volume-plugins
  daemon kube-scheduler "$as_admin" --leader-elect=false --secure-port 0
  daemon coredns -conf "$dir/conf/Corefile"
}

# Starts the API server again after each SIGKILL, and returns if it exits in any other way.
supervise_api() {
  local status=137
  while [ "$status" = 137 ]; do
    {
      flock 3
      daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address "$CONTROL" \
        --service-cluster-ip-range "$SERVICES" --authorization-mode RBAC --allow-privileged \
        --client-ca-file "$tls/kubernetes.crt" --kubelet-preferred-address-types InternalIP \
        --{tls-cert-file,kubelet-client-certificate}="$tls/admin.crt" \
        --{tls-private-key-file,kubelet-client-key}="$tls/admin.key" \
        --service-account-{key,signing-key}-file="$tls/admin.key" \
        --service-account-issuer https://kubernetes.default.svc
      echo $! >"$home/api.pid"
      # Closing the file would not release the lock, since the server has inherited it.
      flock --unlock 3
    } 3>"$home/api.lock"
    wait $! && status=0 || status=$?
  done
}
