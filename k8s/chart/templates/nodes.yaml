{{- $values := .Values }}
{{- $combined := eq (int .Values.controllers.replicas) 0 }}
{{- if and $combined (ne (int .Values.brokers.replicas) 1) }}
{{- fail "controllers.replicas: 0 is for a single node: set brokers.replicas to 1" }}
{{- end }}
{{- if and .Values.login (not .Values.tls) }}
{{- fail "login: passwords would go over the network in plain text; set tls as well" }}
{{- end }}
{{- if and .Values.nodeTls (not .Values.nodeSecrets) }}
{{- fail "nodeTls: certificates do not tell controllers from brokers; set nodeSecrets as well, or nodeTls: false" }}
{{- end }}
{{- range $role := $combined | ternary (list "broker") (list "controller" "broker") }}
{{- $broker := eq $role "broker" }}
{{- $nodes := $broker | ternary $values.brokers $values.controllers }}
---
# No rights at all: nodes never talk to the Kubernetes API.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ottla-{{ $role }}
  labels: {{- include "ottla.labels" $role | nindent 4 }}
automountServiceAccountToken: false
---
# Names of the nodes among each other. Not-ready pods are published: peers must find each other before anybody can become ready.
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
# One at a time. A pod that is broken anyway must not block the draining of its node.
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
{{- end }}
    - from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
      ports: [{port: management}]
{{- else if $broker }}
    - ports: [{port: client}, {port: management}]
{{- else }}
    - ports: [{port: management}]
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
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $role }}
  labels: {{- include "ottla.labels" $role | nindent 4 }}
spec:
  replicas: {{ $nodes.replicas }}
  serviceName: {{ $role }}-internal
  # Controllers need each other to become ready: one after the other they would never start.
  podManagementPolicy: Parallel
  # Kubernetes would count only pods with a higher number as missing, and could restart a second one: k8s/rollout restarts them.
  updateStrategy: {type: {{ $combined | ternary "RollingUpdate" "OnDelete" }}}
  minReadySeconds: 10
  revisionHistoryLimit: 5
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  # Pod broker-101 has node.id 101, pod controller-1 has 1.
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
      # Injected variables like BROKER_PORT=tcp://... would look like settings.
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
          env: {{- include "ottla.env" (dict "values" $values "role" $role "nodes" $nodes "combined" $combined) | nindent 12 }}
          ports:
            {{- if $broker }}
            - {name: client, containerPort: 8082}
            {{- end }}
            - {name: internal, containerPort: 9090}
            - {name: management, containerPort: 9091}
          # Only "has the JVM come up": recovery of a large log is a state of a live node and may take longer.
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
          # Endpoints are removed asynchronously: requests still come for a moment after the pod was told to stop.
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          {{- end }}
          resources:
            # No CPU limit: throttling looks like a stalled process.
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
            {{- if and $broker $values.login }}
            # `ottla` in the pods, which k8s/rollout runs, logs in with it.
            - {name: admin, mountPath: /run/secrets/ottla-admin, readOnly: true}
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
        {{- if and $broker $values.login }}
        - name: admin
          secret: {secretName: ottla-admin, defaultMode: 0440}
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
# What clients use. Any broker answers any request, so no affinity.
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
