#!/bin/bash
# Starts a one-node Kubernetes in private namespaces, with the TiKV cluster tikv/testbed on it.
#
#   testbed.sh [OPTIONS] DIR TIKV_SERVER PD_SERVER JEPSEN_TIKV
#   testbed.sh --tester DIR JEPSEN_TIKV     replaces the image jepsen-tikv:test of a running bed
#
#   --pds N, --stores N    3 each by default; --pds 0 deploys no cluster
#   --tls                  corresponds to tidb-operator's tlsCluster
#   --set [N:]KEY=VALUE    a TiKV setting for all stores, or for the pod testbed-tikv-N (from 0)
#   --operator DIR         tidb-operator v1: tidb-controller-manager, tidb-discovery and crd.yaml;
#                          without it, StatefulSets imitate the operator's layout
#
# Not tested: machines with only cgroup v2.
#
# The script prints "ready", and removes its processes, mounts and cgroups when its standard input
# ends. DIR/bin/kubectl is the administrator's kubectl, DIR/net the node's network namespace, and
# DIR/log holds the logs. It needs root on Debian, and these programs on PATH:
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
# shellcheck source=testbed/node.sh
. "$parts/node.sh"
# shellcheck source=testbed/images.sh
. "$parts/images.sh"
# shellcheck source=testbed/cluster.sh
. "$parts/cluster.sh"

WAIT_S_MAX=300

fail() { echo "testbed.sh: $1" >&2 && exit "${2:-1}"; }
usage() { sed -n '4,11s/^#//p' "$self" >&2 && exit 64; }
kubectl() { "$dir/bin/kubectl" "$@"; }

# await WHAT COMMAND...
await() {
  local deadline=$((SECONDS + WAIT_S_MAX))
  until "${@:2}" >"$dir/log/await.log" 2>&1; do
    kill -0 "$holder" 2>/dev/null || fail "the node exited; see $dir/log"
    ((SECONDS < deadline)) || fail "timed out waiting for $1; see $dir/log"
    sleep 1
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

case ${1:-} in
--join) dir=$2 && join_groups "${@:3}" ;;
--boot) dir=$2 && boot ;;
--tester)
  [ $# = 3 ] || usage
  dir=$(realpath "$2")
  [ -e "$dir/net" ] || fail "no test bed is running in $dir"
  tester_image "$3"
  exit
  ;;
esac

pds=3 stores=3 has_tls=false operator='' settings=()
while [ $# -gt 4 ]; do
  case $1 in
  --tls) has_tls=true ;;
  --pds) pds=$2 && shift ;;
  --stores) stores=$2 && shift ;;
  --set) settings+=("$2") && shift ;;
  --operator) operator=$2 && shift ;;
  *) usage ;;
  esac
  shift
done
[[ $# = 4 && $1 != -* && $pds,$stores =~ ^[0-9]+,[0-9]+$ ]] || usage
for setting in "${settings[@]}"; do
  [[ $setting =~ ^(([0-9]+):)?[a-z0-9.-]+=. && ${BASH_REMATCH[2]:-0} -lt $stores ]] || usage
done
[ "$EUID" = 0 ] || fail "run it as root"
for program in kube-{apiserver,controller-manager,scheduler,proxy} kubelet kubectl etcd coredns \
  cnitool containerd ctr runc nft ip openssl curl wget jq "${@:2}"; do
  type -P "$program" >/dev/null || fail "$program is missing; see the top of $self"
done
# Another kubectl on PATH may be too old, or a wrapper that cannot be copied into an image.
PATH=$(dirname "$(type -P kubelet)"):$PATH

mkdir -m 700 "$1"
dir=$(realpath "$1")
mkdir "$dir"/{bin,conf,layers,lib,log,tls,volumes}
groups=()
trap remove_node EXIT
start_node
base_images
tester_image "$4"
await 'the node' kubectl wait --for=condition=Ready node/testbed --timeout=0
create_namespace
[ "$pds" = 0 ] || deploy "$2" "$3"
echo ready
# Not `read -t`: after a signal, its timeout would abort the EXIT trap.
setpriv --pdeathsig KILL cat <&0 >/dev/null &
wait -n "$holder" $! || fail "the node exited; see $dir/log"
