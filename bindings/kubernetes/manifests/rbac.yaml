apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: dwcp-controller}
rules:
  - {apiGroups: [dwcp.internal], resources: [migrations, evacuations], verbs: [list, watch, patch]}
  - {apiGroups: [dwcp.internal], resources: [migrations/status, evacuations/status], verbs: [patch]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: dwcp-controller}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: dwcp-controller}
subjects: [{kind: ServiceAccount, name: dwcp-controller, namespace: dwcp}]
---
# Bind this role to the users who may move any guest.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: dwcp-operator}
rules:
  - {apiGroups: [dwcp.internal], resources: [migrations, evacuations], verbs: [get, list, watch, create, patch, delete]}
