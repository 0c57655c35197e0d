# What `kubectl apply -k k8s` makes. values-dev.yaml and values-production.yaml are the two overlays. One release a namespace: node names
# are fixed, as volumes belong to them.
image:
  repository: ottla
  tag: 0.2.0
  # sha256:...; used instead of the tag
  digest: ""
  pullPolicy: IfNotPresent
# Secrets for a private registry, e.g. [{name: my-registry}]
imagePullSecrets: []

# 3 or 5; 0 makes a single node that is controller and broker. When it grows to 5: `ottla quorum add-voter 4`, then 5.
controllers:
  replicas: 3
  cpu: 100m
  memory: 512Mi
  storage: 10Gi

# Before there are fewer: `ottla brokers decommission`.
brokers:
  replicas: 3
  cpu: 200m
  memory: 1Gi
  storage: 50Gi

# Empty: the cluster's default.
storageClass: ""

# Settings of all nodes as "Nodes" in docs/reference/settings.md names them, e.g. http.max.poll.wait.ms: 30000
settings: {}

# The next four values apply to all pods. Each can also be set under `controllers` or `brokers`, which adds to the value here.
# Environment variables in Kubernetes' format, e.g. [{name: JAVA_GC, value: G1}]. They replace variables of the chart with the same name.
extraEnv: []
nodeSelector: {}
tolerations: []
podAnnotations: {}

# Creates a PodMonitor for the Prometheus Operator. The pods always have prometheus.io annotations.
podMonitor:
  enabled: false
  # Labels that the podMonitorSelector of your Prometheus requires.
  labels: {}

# Never two nodes of a role on a host.
oneNodePerHost: false
# "": wherever; spread: evenly over the zones there are; strict: over three zones, or not at all.
zones: ""
priorityClassName: ""

# Nodes answer only holders of the secrets ottla-broker-secret and ottla-controller-secret.
nodeSecrets: false
# Nodes talk TLS to each other with the certificates in the secrets ottla-controller-internal-tls and ottla-broker-internal-tls. Needs nodeSecrets.
nodeTls: false
# Clients talk TLS with the certificate in the secret ottla-tls.
tls: false
# Clients log in, and may do what access control lists allow. Needs tls, and first the user admin with the password in the secret ottla-admin.
login: false

# Only pods with the label ottla-client: "true" reach the brokers, and only the namespace `monitoring` metrics.
closedNetwork: false
