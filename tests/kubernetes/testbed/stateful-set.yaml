# PD or TiKV with the names, labels and paths that tidb-operator v1 gives them. The labels with
# cluster, member and store IDs are missing, because the operator adds them to running pods.
apiVersion: v1
kind: Service
metadata:
  name: testbed-${ROLE}-peer
  labels: &labels
    app.kubernetes.io/name: tidb-cluster
    app.kubernetes.io/managed-by: tidb-operator
    app.kubernetes.io/instance: testbed
    app.kubernetes.io/component: ${ROLE}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: *labels
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: testbed-${ROLE}
  labels: &labels
    app.kubernetes.io/name: tidb-cluster
    app.kubernetes.io/managed-by: tidb-operator
    app.kubernetes.io/instance: testbed
    app.kubernetes.io/component: ${ROLE}
spec:
  replicas: ${REPLICAS}
  serviceName: testbed-${ROLE}-peer
  podManagementPolicy: Parallel
  selector: {matchLabels: *labels}
  template:
    metadata: {labels: *labels}
    spec:
      containers:
        - name: ${ROLE}
          image: servers:test
          command: [/bin/sh, "/usr/local/bin/${ROLE}_start_script.sh"]
          ports: [${PORTS}]
          resources: {requests: {cpu: 50m, memory: 128Mi}}
          volumeMounts:
            - {name: "${ROLE}", mountPath: "/var/lib/${ROLE}"}
            - {name: config, mountPath: "/etc/${ROLE}", readOnly: true}
            - {name: startup-script, mountPath: /usr/local/bin, readOnly: true}
            - {name: "${ROLE}-tls", mountPath: "/var/lib/${ROLE}-tls", readOnly: true} # TLS
      volumes:
        - name: config
          configMap:
            name: testbed-${ROLE}
            items: [{key: config-file, path: "${ROLE}.toml"}]
        - name: startup-script
          configMap:
            name: testbed-${ROLE}
            items: [{key: startup-script, path: "${ROLE}_start_script.sh"}]
        - {name: "${ROLE}-tls", secret: {secretName: "testbed-${ROLE}-cluster-secret"}} # TLS
  volumeClaimTemplates:
    - metadata: {name: "${ROLE}"}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
