#!/bin/sh
# A mock of kubectl. Its cluster is the files in $MOCK, and commands in the tester's pod run there.
cd "$MOCK" || exit 1
while [ "${1#--}" != "$1" ]; do shift; done

own_pod() {
  echo '{"metadata": {"name": "'"$1"'"}, "spec": {"nodeName": "node", "containers": [{"name": "'"$1"'"}]},
    "status": {"phase": "Running", "containerStatuses": ['"$(cat container)"']}}'
}

case "$*" in
exec*)
  until [ "$1" = -- ]; do shift; done
  shift
  cd work && XDG_STATE_HOME=$MOCK/state exec "$@"
  ;;
config*) echo mock ;;
*status.allowed*) cat allowed ;;
*dry-run*) ! grep -qsf rejected ;;
create*) rm -f state/* && tee job >>created && echo uid ;;
'delete jobs,pods --selector jepsen-tikv/cluster=basic'*) rm job ;;
apply*)
  tee applied >>created
  ! grep -q '"ConfigMap"' applied || sed 's/^.*"items":\[//; s/]}$//' applied >configmap
  ;;
'delete configmap'*) rm -f configmap ;;
'get clusters.core.pingcap.com basic'*) cat cluster ;;
'get configmap'*) [ ! -e configmap ] || cat configmap ;;
get*jepsen-tikv/cluster=basic*)
  [ ! -e job ] || echo '{"items": ['"$(own_pod tester)$(! grep -q hostPID created || echo ", $(own_pod agent)")]}"
  ;;
get*instance=basic,* | 'get pods --selector app.kubernetes.io/component'*) cat servers ;;
esac
