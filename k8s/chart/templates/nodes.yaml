{{- $values := .Values }}
{{- $kafka := include "ottla.kafka" . }}
{{- $external := include "ottla.external" . | fromJson }}
{{- $combined := eq (int .Values.controllers.replicas) 0 }}
{{- if and $combined (ne (int .Values.brokers.replicas) 1) }}
{{- fail "controllers.replicas: 0 is valid only for a single-node cluster; set brokers.replicas to 1" }}
{{- end }}
{{- if and .Values.login (not .Values.tls) }}
{{- fail "login: without TLS, clients would send passwords in plain text; set tls as well" }}
{{- end }}
{{- if and .Values.login (not .Values.nodeSecrets) }}
{{- fail "login: without node secrets, any caller of an internal listener could read the password hashes and reset any password; set nodeSecrets as well" }}
{{- end }}
{{- if and .Values.nodeTls (not .Values.nodeSecrets) }}
{{- fail "nodeTls: certificates do not distinguish controllers from brokers; set nodeSecrets as well, or set nodeTls to false" }}
{{- end }}
{{- range $role := $combined | ternary (list "broker") (list "controller" "broker") }}
{{- $broker := eq $role "broker" }}
{{- $nodes := $broker | ternary $values.brokers $values.controllers }}
{{- $storage := $broker | ternary (include "ottla.remoteStorage" $values | fromJson) dict }}
{{- $mirrorSecret := $broker | ternary (include "ottla.mirrorSecret" $values) "" }}
---
# The nodes never call the Kubernetes API, so they have no permissions.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ottla-{{ $role }}
  labels: {{- include "ottla.labels" $role | nindent 4 }}
  {{- with $storage.serviceAccountAnnotations }}
  annotations: {{ include "ottla.textMap" (list .) }}
  {{- end }}
automountServiceAccountToken: false
---
# A headless Service provides the DNS names that nodes use to reach each other. It also publishes pods that are not
# ready, because nodes must reach their peers before they can become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $role }}-internal
  labels: {{- include "ottla.labels" $role | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "ottla.selector" $role }}
  ports:
    - {name: internal, port: 9090, targetPort: internal}
{{- if not $combined }}
---
# Only one pod of each role may be evicted at a time. A pod that is already unhealthy must not block a node drain.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $role }}
  labels: {{- include "ottla.labels" $role | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{ include "ottla.selector" $role }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $role }}
  labels: {{- include "ottla.labels" $role | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{ include "ottla.selector" $role }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla}}
      ports: [{port: internal}]
{{- if $values.closedNetwork }}
{{- if $broker }}
    - from:
        - namespaceSelector: {}
          podSelector: {matchLabels: {ottla-client: "true"}}
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}}
      ports: [{port: client}]
    - from:
        - namespaceSelector: {}
          podSelector: {matchLabels: {ottla-client: "true"}}
      ports: [{port: kafka}]
{{- end }}
    - from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
      ports: [{port: management}]
{{- else }}
{{- if $broker }}
    - from:
        - podSelector: {}
      ports: [{port: client}, {port: kafka}]
{{- end }}
    - from:
        - podSelector: {}
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
      ports: [{port: management}]
{{- end }}
  egress:
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla}}
      ports: [{port: 9090}]
{{- if not $broker }}
    # `ottla restore` runs in a controller's container to restore users, and also sends requests to a broker.
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}}
      ports: [{port: 8082}]
{{- end }}
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
{{- range $storage.egress }}
    - {{ toJson . }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $role }}
  labels: {{- include "ottla.labels" $role | nindent 4 }}
  {{- if and $broker $external }}
  # k8s/scale creates the objects of a new broker from this template.
  annotations:
    ottla/external-base-port: "{{ int $external.basePort }}"
    ottla/external-template: {{ include "ottla.externalTemplate" $ | toJson }}
  {{- end }}
spec:
  replicas: {{ $nodes.replicas }}
  serviceName: {{ $role }}-internal
  # Controllers need each other to become ready, so a sequential start would never complete.
  podManagementPolicy: Parallel
  # A rolling update by Kubernetes would count only pods with a higher ordinal as unavailable, so it could restart a pod
  # while another pod is down. k8s/rollout restarts the pods instead.
  updateStrategy: {type: {{ $combined | ternary "RollingUpdate" "OnDelete" }}}
  minReadySeconds: 10
  revisionHistoryLimit: 5
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  # The pod ordinal is the node ID: broker-101 has node.id 101, and controller-1 has node.id 1.
  ordinals: {start: {{ $broker | ternary 101 1 }}}
  selector:
    matchLabels: {{ include "ottla.selector" $role }}
  template:
    metadata:
      labels: {{ include "ottla.selector" $role }}
      {{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "9091" "prometheus.io/path" "/actuator/prometheus" }}
      annotations: {{ include "ottla.textMap" (list $scrape $values.podAnnotations $nodes.podAnnotations) }}
    spec:
      {{- with $values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - {{ kindIs "string" . | ternary (dict "name" .) . | toJson }}
        {{- end }}
      {{- end }}
      {{- if or $values.nodeSelector $nodes.nodeSelector }}
      nodeSelector: {{ include "ottla.textMap" (list $values.nodeSelector $nodes.nodeSelector) }}
      {{- end }}
      {{- with concat ($values.tolerations | default list) ($nodes.tolerations | default list) }}
      tolerations: {{ toJson . }}
      {{- end }}
      serviceAccountName: ottla-{{ $role }}
      automountServiceAccountToken: false
      # A node would mistake injected variables such as BROKER_PORT=tcp://... for settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ $broker | ternary 180 60 }}
      {{- with $values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- if not $combined }}
      affinity:
        podAntiAffinity:
          {{- if $values.oneNodePerHost }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ include "ottla.selector" $role }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{ include "ottla.selector" $role }}
          {{- end }}
      {{- end }}
      {{- if $values.zones }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          {{- if eq $values.zones "strict" }}
          whenUnsatisfiable: DoNotSchedule
          minDomains: 3
          {{- else }}
          whenUnsatisfiable: ScheduleAnyway
          {{- end }}
          labelSelector:
            matchLabels: {{ include "ottla.selector" $role }}
      {{- end }}
      containers:
        - name: {{ $role }}
          image: {{ $values.image.repository }}{{ with $values.image.digest }}@{{ . }}{{ else }}:{{ include "ottla.text" $values.image.tag }}{{ end }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          {{- with and $broker (include "ottla.externalCommand" $external) }}
          command: {{- . | trim | nindent 12 }}
          {{- end }}
          env: {{- include "ottla.env" (dict "values" $values "role" $role "nodes" $nodes "combined" $combined "kafka" $kafka "external" $external) | nindent 12 }}
          ports:
            {{- if $broker }}
            - {name: client, containerPort: 8082}
            {{- end }}
            {{- if and $broker $kafka }}
            - {name: kafka, containerPort: 9092}
            {{- end }}
            {{- if and $broker $external }}
            - {name: kafka-external, containerPort: 9094}
            {{- end }}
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
          {{- if $broker }}
          # Kubernetes removes endpoints asynchronously, so requests still arrive for a short time after pod termination
          # begins.
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          {{- end }}
          resources:
            # There is no CPU limit, because a throttled node looks like a stalled process.
            requests: {cpu: {{ $nodes.cpu | quote }}, memory: {{ $nodes.memory }}}
            limits: {memory: {{ $nodes.memory }}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/ottla}
            - {name: tmp, mountPath: /tmp}
            {{- if $values.nodeSecrets }}
            - {name: node-secrets, mountPath: /run/secrets/ottla, readOnly: true}
            {{- end }}
            {{- if $values.nodeTls }}
            - {name: node-tls, mountPath: /run/secrets/node-tls, readOnly: true}
            {{- end }}
            {{- if and $broker $values.tls }}
            - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
            {{- end }}
            {{- if $values.login }}
            # A new cluster creates the user admin with this password, and k8s/rollout runs `ottla` with it.
            - {name: admin, mountPath: /run/secrets/ottla-admin, readOnly: true}
            {{- end }}
            {{- if $mirrorSecret }}
            - {name: mirror-sources, mountPath: /run/secrets/mirror-sources, readOnly: true}
            {{- end }}
            {{- if $storage.secretKeys }}
            - {name: remote-storage, mountPath: /run/secrets/remote-storage, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        {{- if $values.nodeSecrets }}
        - name: node-secrets
          projected:
            defaultMode: 0440
            sources:
              - secret: {name: ottla-broker-secret}
              {{- if or $combined (not $broker) }}
              - secret: {name: ottla-controller-secret}
              {{- end }}
        {{- end }}
        {{- if $values.nodeTls }}
        - name: node-tls
          secret: {secretName: ottla-{{ $role }}-internal-tls, defaultMode: 0440}
        {{- end }}
        {{- if and $broker $values.tls }}
        - name: tls
          secret: {secretName: ottla-tls, defaultMode: 0440}
        {{- end }}
        {{- if $values.login }}
        - name: admin
          secret: {secretName: ottla-admin, defaultMode: 0440}
        {{- end }}
        {{- with $mirrorSecret }}
        - name: mirror-sources
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
        {{- with $storage.secretKeys }}
        - name: remote-storage
          secret:
            secretName: ottla-remote-storage
            defaultMode: 0440
            items:
              {{- range . }}
              - {key: {{ . }}, path: {{ . }}}
              {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {{ include "ottla.selector" $role }}
      spec:
        accessModes: [ReadWriteOnce]
        volumeMode: Filesystem
        {{- with $values.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ $nodes.storage }}}}
{{- end }}
---
# The Service for clients. Any broker can serve any request, so no session affinity is needed.
apiVersion: v1
kind: Service
metadata:
  name: ottla
  labels: {{- include "ottla.labels" "broker" | nindent 4 }}
spec:
  type: ClusterIP
  selector: {{ include "ottla.selector" "broker" }}
  ports:
    - {name: client, port: 8082, targetPort: client}
