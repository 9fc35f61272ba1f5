# The operator beside a node of its own, which joins the network as an admin with the Secret
# enr-join. See docs/enr/how-to/automation.md.
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: enr-operator
  namespace: enr
spec:
  accessModes: [ReadWriteOnce]
  # The node keeps a copy of each model file that the operator adds.
  resources: {requests: {storage: 50Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: enr-operator
  namespace: enr
spec:
  # Two pods would run one node twice.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: enr-operator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: enr-operator}
    spec:
      serviceAccountName: enr-operator
      # The other nodes must be able to reach this one.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 7946
        runAsGroup: 7946
        fsGroup: 7946
        # By default, each mount would let the group read the node's key, which enr then refuses.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: join
          image: enr
          command:
            - sh
            - -c
            - >-
              test -e /data/enr/enr.toml ||
              exec enr join "$(cat /join/address)" --token-file /join/token
              --data-dir /data/enr --name operator --no-start
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: join, mountPath: /join, readOnly: true}
      containers:
        - name: node
          image: enr
          command: [enr, node, --config, /data/enr/enr.toml]
          resources: {requests: {cpu: 100m, memory: 128Mi}}
          securityContext: *restricted
          volumeMounts:
            - {name: data, mountPath: /data}
        - name: operator
          image: enr
          command: [enr, admin, operator, --config, /data/enr/enr.toml]
          resources: {requests: {cpu: 10m, memory: 32Mi}}
          securityContext: *restricted
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: enr-operator}
        - name: join
          secret: {secretName: enr-join, optional: true}
        # Only the operator's container gets the credentials of the service account.
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
              - downwardAPI:
                  items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]
