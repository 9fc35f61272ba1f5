# The operator's namespace and all of its rights. It cannot change a spec, and cannot list or delete
# Secrets.
---
apiVersion: v1
kind: Namespace
metadata:
  name: enr
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: enr-operator
  namespace: enr
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: enr-operator
  namespace: enr
rules:
  - apiGroups: [enr.internal]
    resources: [models, keys, partners]
    verbs: [list, watch]
  - apiGroups: [enr.internal]
    resources: [models/status, keys/status, partners/status]
    verbs: [patch]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: enr-operator
  namespace: enr
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: enr-operator}
subjects:
  - {kind: ServiceAccount, name: enr-operator, namespace: enr}
