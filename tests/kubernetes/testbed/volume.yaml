# A directory that pods on the given nodes can use.
apiVersion: v1
kind: PersistentVolume
metadata:
  name: ${NAME}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce, ReadWriteMany]
  ${RESERVATION}
  local:
    path: ${DIR}/volumes/${NAME}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [${NODES}]}]
