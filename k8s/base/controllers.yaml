apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: controller
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
spec:
  replicas: 3
  serviceName: controller-internal
  # Controllers need each other to become ready, so a sequential start would never complete.
  podManagementPolicy: Parallel
  # A rolling update by Kubernetes would count only pods with a higher ordinal as unavailable, so it could restart a pod
  # while another pod is down. k8s/rollout restarts the pods instead.
  updateStrategy: {type: OnDelete}
  minReadySeconds: 10
  revisionHistoryLimit: 5
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  # Pod controller-1 has node.id 1.
  ordinals: {start: 1}
  selector:
    matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
  template:
    metadata:
      labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9091", prometheus.io/path: /actuator/prometheus}
    spec:
      serviceAccountName: ottla-controller
      automountServiceAccountToken: false
      # A node would mistake injected variables such as BROKER_PORT=tcp://... for settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
      containers:
        - name: controller
          image: ottla:0.5.0-SNAPSHOT
          imagePullPolicy: IfNotPresent
          env:
            - {name: OTTLA_PROCESS_ROLES, value: controller}
            - name: OTTLA_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: OTTLA_ADVERTISED_LISTENERS, value: "INTERNAL://$(POD_NAME).controller-internal:9090"}
          envFrom:
            - configMapRef: {name: ottla-settings}
          ports:
            - {name: internal, containerPort: 9090}
            - {name: management, containerPort: 9091}
          # This probe checks only that the JVM has started. Recovery of a large log may take longer, and the node
          # counts as live during recovery.
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: management}
            periodSeconds: 1
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: management}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: management}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            # There is no CPU limit, because a throttled node looks like a stalled process.
            # The CPU request is small so that all six pods fit on one node with 2 CPUs. The production overlay raises
            # it.
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/ottla}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
      spec:
        accessModes: [ReadWriteOnce]
        volumeMode: Filesystem
        resources: {requests: {storage: 10Gi}}
