# A volume for any claim without a storage class. On one node, many pods can share it.
apiVersion: v1
kind: PersistentVolume
metadata:
  name: volume-${NUMBER}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce, ReadWriteMany]
  local:
    path: ${DIR}/volumes/${NUMBER}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [testbed]}]
