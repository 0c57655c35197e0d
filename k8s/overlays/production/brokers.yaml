apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: broker
spec:
  template:
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution: null
          # Two pods of this role never share a host, because the loss of that host would take down a majority of the
          # controllers or all replicas of a partition.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
      # Pods are spread evenly over the available zones. With three zones, components/zones makes this a hard
      # requirement.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
      containers:
        - name: broker
          resources:
            # The heap takes 45% of the memory and holds in-flight requests. The rest keeps the newest records in the
            # page cache for followers and consumers.
            requests: {cpu: "2", memory: 4Gi}
            limits: {memory: 4Gi}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
      spec:
        accessModes: [ReadWriteOnce]
        volumeMode: Filesystem
        # You must provide this StorageClass. Use block storage close to the node, with allowVolumeExpansion and
        # volumeBindingMode WaitForFirstConsumer.
        storageClassName: ottla
        resources: {requests: {storage: 500Gi}}
