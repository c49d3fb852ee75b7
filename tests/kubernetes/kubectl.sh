#!/bin/sh
# A mock of kubectl. Its cluster is the files in $MOCK, and commands in the tester's pod run there.
cd "$MOCK" || exit 1
while [ "${1#--}" != "$1" ]; do shift; done

own_pod() {
  echo '{"metadata": {"name": "'"$1"'"}, "spec": {"nodeName": "node", "containers": [{"name": "'"$1"'"}]},
    "status": {"phase": "Running", '"$2"' "containerStatuses": [{"name": "'"$1"'", '"$(cat container)"'}]}}'
}

agent() {
  grep -q hostPID applied || return
  if [ -e full ] && grep -q '"cpu":"50m"' applied; then
    echo ", $(own_pod agent '"reason": "OutOfcpu",' | sed 's/"ready": true/"ready": false/')"
  else
    echo ", $(own_pod agent)"
  fi
}

# While the file "outage" has lines, each call fails and removes one.
if [ -s outage ]; then sed -i 1d outage && echo 'connection refused' >&2 && exit 1; fi

case "$*" in
exec*)
  until [ "$1" = -- ]; do shift; done
  shift
  # With the file "breaks", a stream ends early and silently, and an outage follows.
  if [ -e breaks ] && [ "$5" = follow ]; then
    XDG_STATE_HOME=$MOCK/state timeout 1 "$@" | head -c "$(cat breaks)"
    seq 2 >outage
    exit
  fi
  cd work && XDG_STATE_HOME=$MOCK/state exec "$@"
  ;;
config*) echo mock ;;
*status.allowed*) cat allowed ;;
*dry-run*) ! grep -qsf rejected ;;
create*) rm -rf state/* && tee job >>created && echo uid ;;
'delete jobs,pods --selector jepsen-tikv/cluster=basic'*) rm job ;;
apply*)
  tee applied >>created
  ! grep -q '"ConfigMap"' applied || sed 's/^.*"items":\[//; s/]}$//' applied >configmap
  ;;
'delete pod agent'*) : >applied ;;
logs*) cat log ;;
'delete configmap'*) rm -f configmap ;;
'get clusters.core.pingcap.com basic'*) cat cluster ;;
'get nodes --field-selector=spec.unschedulable=true'*) cat cordoned ;;
'get configmap'*) [ ! -e configmap ] || cat configmap ;;
get*jepsen-tikv/cluster=basic*)
  [ ! -e job ] || echo '{"items": ['"$(own_pod tester)$(agent)]}"
  ;;
get*'instance in (basic),'* | 'get pods --selector app.kubernetes.io/component'*) cat servers ;;
esac
