#!/bin/bash
# Deploys a cluster on four hosts on this machine, laid out as `tiup cluster` does it.
#
#   testbed.sh [--tls] DIR TIKV_SERVER PD_SERVER
#
# A host is a set of namespaces with its own systemd, sshd and disk. Hosts 1 to 3 run PD and a
# store, host 4 runs two stores. The hosts are reachable only from a further network namespace:
#
#   nsenter --net=DIR/net env TIUP_HOME=DIR/tiup jepsen-tikv target-check --target attach \
#     --tiup-cluster testbed --ssh-command 'ssh -F DIR/ssh_config'
#
# The script prints "ready", and removes the hosts when its standard input ends. It needs root.
# --tls corresponds to tiup's enable_tls, and needs OpenSSL 3 and real servers.
set -euo pipefail
shopt -s nullglob

HOSTS=(1 2 3 4)
NET=198.18.50
ZONES=(- a b c c)
self=$(realpath "$0")

stores_of() { if [ "$1" = 4 ]; then echo 20160 20161; else echo 20160; fi; }
mount_of() { findmnt -n -f -o TARGET "$@" || true; }

# unit HOST NAME COMMAND...
unit() {
  local units=$dir/host$1/units name=$2
  shift 2
  printf '%s\n' '[Unit]' DefaultDependencies=no '[Service]' "ExecStart=$*" Restart=always \
    RestartSec=15s IOAccounting=yes StandardOutput=null Environment=TMPDIR=/run \
    >"$units/$name.service"
  echo "Wants=$name.service" >>"$units/default.target"
}

# certificate PATH SUBJECT FLAGS...: writes PATH.crt and, like tiup, a PKCS #1 key to PATH.pem.
certificate() {
  openssl genrsa -traditional -out "$1.pem" 2048
  openssl req -x509 -config /dev/null -days 3650 -key "$1.pem" -out "$1.crt" \
    -subj "/O=PingCAP/OU=TiUP$2" -addext extendedKeyUsage=clientAuth,serverAuth "${@:3}"
}

signed_certificate() {
  certificate "$@" -CA "$cluster/tls/ca.crt" -CAkey "$cluster/tls/ca.pem" \
    -addext keyUsage=critical,digitalSignature,keyEncipherment
}

# secure HOST ROLE DEPLOY_DIR
secure() {
  local role=$2 tls=$3/tls authority=ca-path
  [ "$role" = tikv ] || authority=cacert-path
  mkdir "$tls"
  cp "$cluster/tls/ca.crt" "$tls"
  signed_certificate "$tls/$role" "/OU=$role/CN=$role" \
    -addext "subjectAltName=DNS:localhost,IP:127.0.0.1,IP:$NET.$1"
  printf '%s\n' '[security]' "$authority = '$tls/ca.crt'" "cert-path = '$tls/$role.crt'" \
    "key-path = '$tls/$role.pem'" >>"$3/conf/$role.toml"
}

# server HOST NAME ROLE FLAGS...
server() {
  local host=$1 name=$2 role=$3 deploy=$dir/host$1/$2
  shift 3
  mkdir -p "$deploy/log" "$deploy/conf"
  cp "$dir/$role.toml" "$deploy/conf"
  ! $has_tls || secure "$host" "$role" "$deploy"
  printf '%s\n' '#!/bin/bash' "cd $deploy" "exec $dir/$role-server $* --data-dir /mnt/$name \
    --config conf/$role.toml \
    --log-file $deploy/log/$role.log 2>>$deploy/log/${role}_stderr.log" >"$deploy/run.sh"
  chmod +x "$deploy/run.sh"
  unit "$host" "$name" /bin/bash -c "$deploy/run.sh"
}

deploy() {
  local cluster=$dir/tiup/storage/cluster/clusters/testbed host port pds='' peers='' scheme=http
  mkdir -p "$cluster/ssh"
  if $has_tls; then
    scheme=https
    mkdir "$cluster/tls"
    certificate "$cluster/tls/ca" '' -addext basicConstraints=critical,CA:true \
      -addext keyUsage=critical,keyCertSign,digitalSignature
    signed_certificate "$cluster/tls/client" /OU=tiup-cluster-client/CN=testbed-client
  fi
  ssh-keygen -q -t ed25519 -N '' -f "$cluster/ssh/id_rsa"
  ssh-keygen -q -t ed25519 -N '' -f "$dir/host_key"
  echo "$NET.* $(cat "$dir/host_key.pub")" >"$dir/known_hosts"
  echo "UserKnownHostsFile $dir/known_hosts" >"$dir/ssh_config"
  printf '%s\n' "HostKey $dir/host_key" "AuthorizedKeysFile $cluster/ssh/id_rsa.pub" \
    'StrictModes no' 'UsePAM no' 'PasswordAuthentication no' 'PidFile none' \
    'SetEnv HOME=/nonexistent' >"$dir/sshd_config"
  printf '%s\n' '[replication]' 'max-replicas = 3' >"$dir/pd.toml"
  cat >"$dir/tikv.toml" <<-END
	memory-usage-limit = "1GB"
	storage = { reserve-space = "0KB", reserve-raft-space = "0KB", block-cache.capacity = "64MB" }
	rocksdb.max-open-files = 256
	raftdb.max-open-files = 256
	[raftstore]
	raft-base-tick-interval = "100ms"
	raft-store-max-leader-lease = "900ms"
	hibernate-regions = false
	pd-heartbeat-tick-interval = "2s"
	pd-store-heartbeat-tick-interval = "1s"
	END
  for host in 1 2 3; do
    pds+=${pds:+,}$NET.$host:2379
    peers+=${peers:+,}pd-$host=$scheme://$NET.$host:2380
  done
  local pd_servers='' tikv_servers=''
  for host in "${HOSTS[@]}"; do
    mkdir -p "$dir/host$host/units"
    printf '[Unit]\n' >"$dir/host$host/units/default.target"
    truncate -s 8G "$dir/host$host/disk"
    mkfs.ext4 -q -J size=8 -N 20000 "$dir/host$host/disk"
    unit "$host" sshd /usr/sbin/sshd -D -f "$dir/sshd_config"
    if [ "$host" != 4 ]; then
      server "$host" pd-2379 pd --name "pd-$host" --client-urls "$scheme://$NET.$host:2379" \
        --peer-urls "$scheme://$NET.$host:2380" --initial-cluster "$peers"
      pd_servers+="    - host: $NET.$host"$'\n'"      name: pd-$host"$'\n'
    fi
    for port in $(stores_of "$host"); do
      server "$host" "tikv-$port" tikv --pd "$pds" \
        --addr "$NET.$host:$port" --status-addr "$NET.$host:$((port + 20))"
      tikv_servers+="    - host: $NET.$host"$'\n'"      port: $port"$'\n'
      tikv_servers+="      config: { server.labels: { zone: ${ZONES[host]} } }"$'\n'
    done
  done
  printf 'user: root\ntopology:\n  global: { enable_tls: %s }\n  pd_servers:\n%s  tikv_servers:\n%s' \
    "$has_tls" "$pd_servers" "$tikv_servers" >"$cluster/meta.yaml"
}

# Becomes the init process of a host, which can write only to DIR and to its own mounts.
boot() {
  local host=$1 has_blkio
  has_blkio=$(mount_of -t cgroup -O blkio)
  mount --bind "$dir" "$dir"
  mount -o loop "$dir/host$host/disk" /mnt
  mount -t tmpfs -o mode=755 tmpfs /run
  mkdir /run/sshd /run/blkio
  mount --bind -o ro /proc/sys /proc/sys
  umount -R /sys/fs/cgroup
  mount -o remount,bind,ro /sys
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  [ -z "$has_blkio" ] || mount -t cgroup -o blkio cgroup /run/blkio
  mount --bind /dev/null /dev/kmsg
  [ ! -e /dev/console ] || mount --bind /dev/null /dev/console
  mount -o remount,bind,ro /
  until ip link show eth0 >/dev/null 2>&1; do sleep 0.05; done
  ip address add "$NET.$host/24" dev eth0
  ip link set eth0 up
  ip link set lo up
  exec env -i container=testbed SYSTEMD_UNIT_PATH="$dir/host$host/units" \
    SYSTEMD_GENERATOR_PATH=/nonexistent /lib/systemd/systemd --system --log-target=null
}

# Is the init process of the namespaces that hold the hosts, so that they end with it.
connect() {
  ip link set lo up
  ip link add switch type bridge
  ip address add "$NET.254/24" dev switch
  ip link set switch up
  local host group pid
  for host in "${HOSTS[@]}"; do
    (
      for group in "$@"; do
        mkdir "$group/host$host"
        echo 0 >"$group/host$host/cgroup.procs"
      done
      exec unshare --net --mount --pid --uts --ipc --cgroup --fork --mount-proc \
        "$self" --boot "$dir" "$host"
    ) </dev/null >&2 &
    pid=$!
    while [ "/proc/$pid/ns/net" -ef /proc/self/ns/net ]; do sleep 0.05; done
    ip link add "host$host" type veth peer name eth0 netns "$pid"
    ip link set "host$host" master switch up
  done
  for host in "${HOSTS[@]}"; do
    timeout 60 bash -c "until (: </dev/tcp/$NET.$host/22) 2>/dev/null; do sleep 0.1; done"
  done
  echo ready
  wait
}

remove() {
  local group file device
  # A process cannot exit while its I/O is throttled.
  for group in "${groups[@]}"; do
    find "$group" -name 'blkio.throttle.*_device' | while read -r file; do
      for device in $(cut -d' ' -f1 "$file"); do echo "$device 0" >"$file"; done
    done
  done
  [ -z "${holder:-}" ] || { kill -KILL "$holder" && wait "$holder"; } 2>/dev/null || true
  for group in "${groups[@]}"; do
    for _ in $(seq 300); do
      find "$group" -depth -type d -delete 2>/dev/null && break
      sleep 0.1
    done
  done
  rm -f "$dir/net"
}

case ${1:-} in
--boot) dir=$2 && boot "$3" ;;
--connect) dir=$2 && shift 2 && connect "$@" ;;
*)
  has_tls=false
  [ "${1:-}" != --tls ] || { has_tls=true && shift; }
  [ $# = 3 ] || { echo "usage: $0 [--tls] DIR TIKV_SERVER PD_SERVER" >&2 && exit 64; }
  mkdir "$1"
  dir=$(realpath "$1")
  ln -s "$(realpath "$2")" "$dir/tikv-server"
  ln -s "$(realpath "$3")" "$dir/pd-server"
  deploy
  groups=()
  trap remove EXIT
  for root in $(mount_of -t cgroup2) $(mount_of -t cgroup -O blkio); do
    mkdir "$root/jepsen-tikv-testbed-$$"
    groups+=("$root/jepsen-tikv-testbed-$$")
  done
  if grep -qw io "${groups[0]}/cgroup.controllers"; then
    echo +io >"${groups[0]}/cgroup.subtree_control"
  fi
  setpriv --pdeathsig KILL unshare --net --pid --kill-child --mount-proc \
    "$self" --connect "$dir" "${groups[@]}" &
  holder=$!
  ln -s "/proc/$holder/ns/net" "$dir/net"
  while kill -0 "$holder" 2>/dev/null; do
    read -r -t 1 _ || [ $? -gt 128 ] || break
  done
  ;;
esac
