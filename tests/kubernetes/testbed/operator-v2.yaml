# tidb-operator v2, and the cluster that it deploys. The servers request no resources, because the
# operator would also make them limits. It rejects volumes without a storage class.
apiVersion: apps/v1
kind: Deployment
metadata:
  namespace: tidb-admin
  name: tidb-operator
  labels: &labels
    app.kubernetes.io/name: tidb-operator
    app.kubernetes.io/component: tidb-operator
spec:
  selector: {matchLabels: *labels}
  template:
    metadata: {labels: *labels}
    spec:
      containers:
        - name: tidb-operator
          image: tidb-operator:test
          command:
            - /tidb-operator
            - --default-prestop-checker-image=tidb-operator:test
            - --leader-elect=false
          resources: {requests: {cpu: 50m}}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: pd}
provisioner: kubernetes.io/no-provisioner
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: tikv}
provisioner: kubernetes.io/no-provisioner
---
apiVersion: core.pingcap.com/v1alpha1
kind: Cluster
metadata: {namespace: tikv, name: testbed}
spec: ${CLUSTER_SPEC}
---
apiVersion: core.pingcap.com/v1alpha1
kind: PDGroup
metadata: {namespace: tikv, name: "${PREFIX}"}
spec:
  cluster: {name: testbed}
  replicas: ${PDS}
  template:
    spec:
      # Required, although the image's tag takes precedence.
      version: v8.5.0
      image: servers:test
      volumes: [{name: data, mounts: [{type: data}], storage: 100Gi, storageClassName: pd}]
      config: |
        ${PD_CONFIG}
---
apiVersion: core.pingcap.com/v1alpha1
kind: TiKVGroup
metadata: {namespace: tikv, name: "${PREFIX}"}
spec:
  cluster: {name: testbed}
  replicas: ${STORES}
  template:
    spec:
      version: v8.5.0
      image: servers:test
      volumes: [{name: data, mounts: [{type: data}], storage: 100Gi, storageClassName: tikv}]
      config: |
        ${TIKV_CONFIG}
