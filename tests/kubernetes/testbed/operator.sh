# tidb-operator in testbed.sh: its image, and the resources from which it deploys the cluster.
# shellcheck shell=bash disable=SC2154 # testbed.sh sets the shared variables.

# Sets the layout and the names' prefix from the files of --operator.
choose_operator() {
  local file files=(tidb-controller-manager tidb-discovery)
  layout=v1
  if [ -e "$operator/tidb-operator" ]; then
    # Version 2 names pods, Services and secrets after their group, not after the cluster.
    layout=v2 prefix=main files=(tidb-operator prestop-checker)
    [[ ! " ${settings[*]}" =~ \ [0-9]+: ]] || fail "--set N: needs numbered pods, which v2 lacks" 64
  fi
  for file in "${files[@]}" crd.yaml; do
    [ -f "$operator/$file" ] || fail "$operator/$file is missing"
  done
}

operator_image() {
  local program
  if [ "$layout" = v1 ]; then
    for program in tidb-controller-manager tidb-discovery; do
      add_program operator "$operator/$program" "/usr/local/bin/$program"
    done
  else
    for program in tidb-operator prestop-checker; do
      add_program operator "$operator/$program" "/$program"
    done
  fi
  image tidb-operator '"Env":["PATH=/usr/bin"]' base operator
}

deploy_with_operator() {
  local indent='      ' cluster_spec='{}'
  # Version 2 drops `enabled: false` when it updates a Cluster, which its own validation rejects.
  ! $has_tls || cluster_spec='{tlsCluster: {enabled: true}}'
  [ "$layout" = v1 ] || indent+='  '
  create --validate=false -f "$operator/crd.yaml"
  await 'the resource definitions' kubectl wait --for=condition=Established crd --all --timeout=0
  create namespace tidb-admin
  create clusterrolebinding tidb-operator --clusterrole cluster-admin \
    --serviceaccount tidb-admin:default
  render "operator-$layout.yaml" "PREFIX=$prefix" "PDS=$pds" "STORES=$stores" "HAS_TLS=$has_tls" \
    "CLUSTER_SPEC=$cluster_spec" "PD_CONFIG=$(pd_config | sed "2,\$s/^/$indent/")" \
    "TIKV_CONFIG=$(tikv_config all | sed "2,\$s/^/$indent/")" | kubectl create -f - >/dev/null
}
