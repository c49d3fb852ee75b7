# The TiKV cluster of testbed.sh: settings, secrets, and the operator's resources or an imitation.
# shellcheck shell=bash disable=SC2154 # testbed.sh sets the shared variables.

TIKV_SETTINGS=(memory-usage-limit=1GB storage.reserve-{,raft-}space=0KB
  storage.block-cache.capacity=64MB raftstore.capacity=10GB {rocksdb,raftdb}.max-open-files=256
  raftstore.{raft-base-tick-interval=100ms,raft-store-max-leader-lease=900ms}
  raftstore.{hibernate-regions=false,pd-heartbeat-tick-interval=2s}
  raftstore.pd-store-heartbeat-tick-interval=1s)

create() { kubectl --namespace tikv create "$@" >/dev/null; }

# render FILE NAME=VALUE...: prints a manifest with each ${NAME} replaced.
render() {
  local text pair
  text=$(cat "$parts/$1")
  for pair in "${@:2}"; do text=${text//"\${${pair%%=*}}"/"${pair#*=}"}; done
  printf '%s\n' --- "$text"
}

create_namespace() {
  create namespace tikv
  create_volumes
  await 'the service account' kubectl --namespace tikv get serviceaccount default
}

# toml KEY=VALUE...: the last value of a key counts. It prints tables, as PD rejects dotted keys.
toml() {
  local -A values
  local pair key
  for pair in "$@"; do values[${pair%%=*}]=${pair#*=}; done
  for key in "${!values[@]}"; do
    [[ ${values[$key]} =~ ^(true|false|-?[0-9.]+|[[\"\'].*)$ ]] || values[$key]=\"${values[$key]}\"
    printf '%s\t%s\n' "${key%"${key##*.}"}" "${key##*.} = ${values[$key]}"
  done | LC_ALL=C sort |
    awk -F'\t' '$1 != table { table = $1; sub(/.$/, "]", $1); print "[" $1 } { print $2 }'
}

# tls_config ROLE AUTHORITY_KEY
tls_config() {
  local tls=/var/lib/$1-tls
  # Version 2 of the operator rejects these settings, and adds them itself.
  [ "$layout" != v2 ] || return 0
  ! $has_tls || toml security.{"$2=$tls/ca.crt","cert-path=$tls/tls.crt","key-path=$tls/tls.key"}
}

pd_config() {
  toml "replication.max-replicas=$replicas" 'replication.location-labels=["zone"]'
  tls_config pd cacert-path
}

# tikv_config ORDINAL|all
tikv_config() {
  local setting shared=() own=()
  for setting in "${settings[@]}"; do
    case $setting in
    "$1":*) own+=("${setting#*:}") ;;
    [a-z]*) shared+=("$setting") ;;
    esac
  done
  toml "${TIKV_SETTINGS[@]}" "${shared[@]}" "${own[@]}"
  tls_config tikv ca-path
}

# secret PREFIX NAME ALTERNATIVE_NAMES
secret() {
  signed_certificate cluster "$2" /O=PingCAP/CN=TiDB "$3"
  create secret generic "$1-$2-secret" --type kubernetes.io/tls \
    --from-file={"ca.crt=$dir/tls/cluster.crt","tls.crt=$dir/tls/$2.crt","tls.key=$dir/tls/$2.key"}
}

create_secrets() {
  local role names
  authority cluster
  secret testbed cluster-client DNS:client
  for role in pd tikv; do
    names=$(printf 'DNS:%s,' {"$prefix-$role",{,'*.'}"$prefix-$role-peer"}{,.tikv,.tikv.svc})
    secret "$prefix" "$role-cluster" "${names}DNS:localhost,IP:127.0.0.1"
  done
}

# stateful_set ROLE REPLICAS PORTS FLAGS...
stateful_set() {
  local role=$1 unwanted='# TLS$'
  ! $has_tls || unwanted='^$'
  create configmap "testbed-$role" --from-literal "config-file=$("${role}_config" all)" \
    --from-literal "startup-script=until nslookup \$HOSTNAME.testbed-$role-peer.tikv.svc; do sleep 1; done
exec /$role-server ${*:4} --data-dir=/var/lib/$role --config=/etc/$role/$role.toml"
  render stateful-set.yaml "ROLE=$role" "REPLICAS=$2" "PORTS=$3" | grep -v "$unwanted" | create -f -
}

deploy_without_operator() {
  local number peers='' host=\$HOSTNAME.testbed-pd-peer.tikv.svc
  for number in $(seq 0 $((pds - 1))); do
    peers+=${peers:+,}testbed-pd-$number=$scheme://testbed-pd-$number.${host#*.}:2380
  done
  stateful_set pd "$pds" '{name: server, containerPort: 2380}, {name: client, containerPort: 2379}' \
    "--name=\$HOSTNAME" "--initial-cluster=$peers" \
    "--peer-urls=$scheme://0.0.0.0:2380" "--advertise-peer-urls=$scheme://$host:2380" \
    "--client-urls=$scheme://0.0.0.0:2379" "--advertise-client-urls=$scheme://$host:2379"
  kubectl --namespace tikv expose service testbed-pd-peer --name testbed-pd --port 2379 >/dev/null
  await PD pd_api leader
  stateful_set tikv "$stores" '{name: server, containerPort: 20160}' \
    "--pd=$scheme://testbed-pd:2379" "--advertise-addr=${host/-pd-/-tikv-}:20160" \
    --addr=0.0.0.0:20160 --status-addr=0.0.0.0:20180 --capacity=10GB
  await 'the stores' pd_reports stores ".count == $stores"
  label_stores
}

# Gives each store the zone of its node, as the operator does.
label_stores() {
  local id ordinal
  pd_api stores | jq -r '.stores[].store | "\(.id) \(.address | scan("^testbed-tikv-([0-9]+)")[0])"' |
    while read -r id ordinal; do
      await 'the labels' pd_api "store/$id/label" \
        --data "{\"zone\": \"$(node_zone "$(server_node tikv "$ordinal")")\"}"
    done
}

# pd_api PATH CURL_FLAGS...
pd_api() {
  local tls=$dir/tls/cluster flags=() address
  ! $has_tls || flags=(--cacert "$tls.crt" --cert "$tls-client.crt" --key "$tls-client.key")
  address=$(kubectl --namespace tikv get service "$prefix-pd" -o 'jsonpath={.spec.clusterIP}') || return
  nsenter --net="$dir/net" curl -fsS --max-time 5 --noproxy '*' "${flags[@]}" "${@:2}" \
    --resolve "$prefix-pd:2379:$address" "$scheme://$prefix-pd:2379/pd/api/v1/$1"
}

# pd_reports PATH JQ_CONDITION
pd_reports() { pd_api "$1" | jq -e "$2"; }

deploy() {
  local scheme=http replicas=$((stores < 3 ? 1 : 3))
  if $has_tls; then
    scheme=https
    create_secrets
  fi
  if [ -n "$operator" ]; then deploy_with_operator; else deploy_without_operator; fi
  await PD pd_reports health "map(select(.health)) | length == $pds"
  await 'the stores' pd_reports stores ".count == $stores and all(.stores[]?; .store.labels)"
  await replication pd_reports regions '.count > 0 and
    all(.regions[]; .peers | map(select(.role_name == "Voter")) | length == '"$replicas)"
}
