# tidb-operator v1 with its default failover, and the cluster that it deploys.
apiVersion: apps/v1
kind: Deployment
metadata:
  namespace: tidb-admin
  name: tidb-controller-manager
  labels: &labels
    app.kubernetes.io/name: tidb-operator
    app.kubernetes.io/component: controller-manager
spec:
  selector: {matchLabels: *labels}
  template:
    metadata: {labels: *labels}
    spec:
      containers:
        - name: tidb-operator
          image: tidb-operator:test
          command:
            - /usr/local/bin/tidb-controller-manager
            - -tidb-discovery-image=tidb-operator:test
            - -auto-failover=true
            - -pd-failover-period=5m
            - -tikv-failover-period=5m
          env: [{name: NAMESPACE, value: tidb-admin}]
          resources: {requests: {cpu: 50m}}
---
apiVersion: pingcap.com/v1alpha1
kind: TidbCluster
metadata: {namespace: tikv, name: testbed}
spec:
  version: test
  imagePullPolicy: IfNotPresent
  tlsCluster:
    enabled: ${HAS_TLS}
  pd:
    baseImage: servers
    replicas: ${PDS}
    requests: {cpu: 50m, memory: 128Mi, storage: 1Gi}
    config: |
      ${PD_CONFIG}
  tikv:
    baseImage: servers
    replicas: ${STORES}
    requests: {cpu: 50m, memory: 128Mi, storage: 1Gi}
    limits: {storage: 10Gi}
    config: |
      ${TIKV_CONFIG}
