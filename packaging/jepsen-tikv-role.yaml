# The permissions of whoever runs `jepsen-tikv ... --kubernetes NAMESPACE/CLUSTER`:
#   kubectl -n NAMESPACE apply -f packaging/jepsen-tikv-role.yaml
#   kubectl -n NAMESPACE create rolebinding jepsen-tikv --role jepsen-tikv --user USER
# Kills and deletions also need to see that no server's node is cordoned:
#   kubectl create clusterrole jepsen-tikv --verb list --resource nodes
#   kubectl create clusterrolebinding jepsen-tikv --clusterrole jepsen-tikv --user USER
# Whoever can create pods can read the namespace's secrets and, if it admits privileged pods, become
# root on a node.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: jepsen-tikv
rules:
  # Find and delete the servers' pods, and create the agents.
  - {apiGroups: [""], resources: [pods], verbs: [get, list, create, patch, delete]}
  - {apiGroups: [""], resources: [pods/exec], verbs: [get, create]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  # The copy of the undo record.
  - {apiGroups: [""], resources: [configmaps], verbs: [get, create, patch, delete]}
  # The tester's Job and its account, which gets a part of this role.
  - {apiGroups: [""], resources: [serviceaccounts], verbs: [get, list, create, patch]}
  - {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, delete]}
  - {apiGroups: [rbac.authorization.k8s.io], resources: [roles], verbs: [get, list, create, patch]}
  - {apiGroups: [rbac.authorization.k8s.io], resources: [rolebindings], verbs: [get, list, create, patch]}
  # Whether a fault could start the operator's failover.
  - {apiGroups: [pingcap.com], resources: [tidbclusters], verbs: [get]}
  # Whether the operator's v2 would recreate a pod. Only kills and deletions need it.
  - {apiGroups: [core.pingcap.com], resources: [clusters], verbs: [get]}
