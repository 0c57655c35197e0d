apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: broker
spec:
  replicas: 1
  updateStrategy: {type: RollingUpdate} # The cluster has no other node that a restart could disrupt.
  template:
    spec:
      affinity: null
      containers:
        - name: broker
          env:
            - {name: OTTLA_PROCESS_ROLES, value: "controller,broker"}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
      spec:
        accessModes: [ReadWriteOnce]
        volumeMode: Filesystem
        resources: {requests: {storage: 5Gi}}
