apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: controller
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
                matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
      # Pods are spread evenly over the available zones. With three zones, components/zones makes this a hard
      # requirement.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
      containers:
        - name: controller
          resources:
            # A controller keeps all metadata in memory, and its heap is 60% of this amount. The CPU request keeps
            # elections from waiting for CPU time.
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
      spec:
        accessModes: [ReadWriteOnce]
        volumeMode: Filesystem
        # You must provide this StorageClass. Use block storage close to the node, with allowVolumeExpansion and
        # volumeBindingMode WaitForFirstConsumer.
        storageClassName: ottla
        resources: {requests: {storage: 20Gi}}
