#!/bin/bash
# Starts Kubernetes in private namespaces, with the TiKV cluster tikv/testbed on it.
#
#   testbed.sh [OPTIONS] DIR TIKV_SERVER PD_SERVER JEPSEN_TIKV
#
#   --nodes N              3 by default, named node-1 to node-N, in the zones a, b, c, a, ...
#   --pds N, --stores N    3 each by default; --pds 0 deploys no cluster. The stores take the nodes
#                          in turn, and PD continues with the next node
#   --tls                  corresponds to tidb-operator's tlsCluster
#   --set [N:]KEY=VALUE    a TiKV setting for all stores, or for the pod testbed-tikv-N (from 0)
#   --image FILE           imports a docker-archive or an OCI archive on all nodes; repeatable
#   --operator DIR         tidb-operator v1: tidb-controller-manager, tidb-discovery and crd.yaml;
#                          or v2: tidb-operator, prestop-checker and crd.yaml, with groups named
#                          main. Without it, StatefulSets imitate the layout of v1
#
# For a running bed:
#
#   testbed.sh --tester DIR JEPSEN_TIKV      replaces the image jepsen-tikv:test
#   testbed.sh --image DIR FILE              imports an archive, and prints its images' names
#   testbed.sh --restart-api DIR [SECONDS]   kills the API server, starts it after 5 s or SECONDS,
#                                            and waits until it is ready
#
# The script prints "ready", and removes its processes, mounts and cgroups when its standard input
# ends. Not tested: machines with only cgroup v2.
#
#   DIR/bin/kubectl               the administrator's kubectl
#   DIR/net                       the control plane's network namespace; reaches pods and Services
#   DIR/nodes/NAME/{mnt,net,pid}  a node's namespaces
#   DIR/volumes/{tikv,pd}-N       the data of the pod testbed-tikv-N or testbed-pd-N. TiKV does not
#                                 start while its directory has a file named panic_mark_file. Under
#                                 v2, the directory has the name of the volume of the pod's claim
#   DIR/log/{control,NAME}        the logs
#
# It needs root on Debian, and these programs on PATH:
#
#   apt-get install containerd runc nftables iproute2 openssl curl wget jq
#   micromamba create -p PREFIX -c conda-forge kubernetes-server kubernetes-node \
#     kubernetes-client etcd coredns cni-plugins
#
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
shopt -s nullglob inherit_errexit

self=$(realpath "$0")
parts=${self%.sh}
# shellcheck source=testbed/machine.sh
. "$parts/machine.sh"
# shellcheck source=testbed/network.sh
. "$parts/network.sh"
# shellcheck source=testbed/control.sh
. "$parts/control.sh"
# shellcheck source=testbed/node.sh
. "$parts/node.sh"
# shellcheck source=testbed/import.sh
. "$parts/import.sh"
# shellcheck source=testbed/images.sh
. "$parts/images.sh"
# shellcheck source=testbed/volumes.sh
. "$parts/volumes.sh"
# shellcheck source=testbed/cluster.sh
. "$parts/cluster.sh"
# shellcheck source=testbed/operator.sh
. "$parts/operator.sh"

WAIT_S_MAX=300
POLL_S=1

fail() { echo "testbed.sh: $1" >&2 && exit "${2:-1}"; }
usage() { sed -n '/^# The script prints/q; 4,$s/^#//p' "$self" >&2 && exit 64; }
kubectl() { "$dir/bin/kubectl" "$@"; }

# await WHAT COMMAND...
await() {
  local deadline=$((SECONDS + WAIT_S_MAX))
  until "${@:2}" >"${log:-$dir/log}/await.log" 2>&1; do
    check_machines
    ((SECONDS < deadline)) || fail "timed out waiting for $1; see $dir/log"
    sleep "$POLL_S"
  done
}

# certificate NAME SUBJECT FLAGS...: writes NAME.crt and NAME.key to DIR/tls.
certificate() {
  openssl genrsa -traditional -out "$dir/tls/$1.key" 2048
  openssl req -x509 -config /dev/null -days 3650 -key "$dir/tls/$1.key" -out "$dir/tls/$1.crt" \
    -subj "$2" "${@:3}"
}

authority() { certificate "$1" "/CN=$1" -addext basicConstraints=critical,CA:true; }

# signed_certificate AUTHORITY NAME SUBJECT ALTERNATIVE_NAMES
signed_certificate() {
  certificate "$2" "$3" -CA "$dir/tls/$1.crt" -CAkey "$dir/tls/$1.key" \
    -addext extendedKeyUsage=clientAuth,serverAuth -addext "subjectAltName=$4"
}

# use_running_bed DIR
use_running_bed() {
  dir=$(realpath -m "$1")
  [ -e "$dir/net" ] || fail "no test bed is running in $dir"
  runtimes=("$dir"/nodes/*)
}

case $#,${1:-} in
*,--join | *,--boot)
  [ $$ = 1 ] || usage
  dir=$2
  if [ "$1" = --join ]; then join_groups "${@:3}"; else boot "${@:3}"; fi
  ;;
3,--tester)
  use_running_bed "$2"
  tester_image "$3"
  exit
  ;;
3,--image)
  use_running_bed "$2"
  import_archive "$3"
  exit
  ;;
[23],--restart-api)
  [[ ${3:-5} =~ ^[0-9]+(\.[0-9]+)?$ ]] || usage
  use_running_bed "$2"
  restart_api "${3:-5}"
  exit
  ;;
esac

nodes=3 pds=3 stores=3 has_tls=false operator='' settings=() archives=()
while [ $# -gt 4 ]; do
  case $1 in
  --tls) has_tls=true ;;
  --nodes) nodes=$2 && shift ;;
  --pds) pds=$2 && shift ;;
  --stores) stores=$2 && shift ;;
  --set) settings+=("$2") && shift ;;
  --image) archives+=("$2") && shift ;;
  --operator) operator=$2 && shift ;;
  *) usage ;;
  esac
  shift
done
[[ $# = 4 && $1 != -* && $nodes,$pds,$stores =~ ^[1-9][0-9]?,[0-9]+,[0-9]+$ ]] || usage
for setting in "${settings[@]}"; do
  [[ $setting =~ ^(([0-9]+):)?[a-z0-9.-]+=. && ${BASH_REMATCH[2]:-0} -lt $stores ]] || usage
done
for file in "${archives[@]}"; do [ -f "$file" ] || fail "$file is not a file"; done
layout=imitation prefix=testbed
[ -z "$operator" ] || choose_operator
[ "$EUID" = 0 ] || fail "run it as root"
for program in kube-{apiserver,controller-manager,scheduler,proxy} kubelet kubectl etcd coredns \
  cnitool containerd ctr runc nft ip openssl curl wget jq "${@:2}"; do
  type -P "$program" >/dev/null || fail "$program is missing; see the top of $self"
done
# Another kubectl on PATH may be too old, or a wrapper that cannot be copied into an image.
PATH=$(dirname "$(type -P kubelet)"):$PATH

mkdir -m 700 "$1"
dir=$(realpath "$1")
mkdir "$dir"/{bin,conf,layers,log,nodes,tls,volumes}
trap remove_machines EXIT
create_groups
start_control_plane

start_importer
base_images
tester_image "$4"
[ "$pds" = 0 ] || server_image "$2" "$3"
[[ $pds = 0 || -z $operator ]] || operator_image
for file in "${archives[@]}"; do import_archive "$file" >/dev/null; done
stop_machine "$dir/importer"

await_api
start_nodes
rm -r "$dir/importer"
await 'the nodes' are_nodes_ready
create_namespace
[ "$pds" = 0 ] || deploy
echo ready
# Not `read -t`: after a signal, its timeout would abort the EXIT trap.
setpriv --pdeathsig KILL cat <&0 >/dev/null &
wait -n "${holders[@]}" $! || true
check_machines
