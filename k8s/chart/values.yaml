# The defaults create the same cluster as `kubectl apply -k k8s`. values-dev.yaml and values-production.yaml correspond
# to the two overlays. Install only one release per namespace: the node names are fixed, because each volume belongs to
# a node name.
image:
  repository: ottla
  tag: 0.5.0-SNAPSHOT
  # An image digest (sha256:...). If set, it is used instead of the tag.
  digest: ""
  pullPolicy: IfNotPresent
# Secrets for a private registry, e.g. [{name: my-registry}]
imagePullSecrets: []

# The number of controllers must be 3 or 5, or 0 for a single node that is both controller and broker. After scaling to
# 5, run `ottla quorum add-voter 4` and then `ottla quorum add-voter 5`.
controllers:
  replicas: 3
  cpu: 100m
  memory: 512Mi
  storage: 10Gi

# Run `ottla brokers decommission` before you reduce the number of brokers.
brokers:
  replicas: 3
  cpu: 200m
  memory: 1Gi
  storage: 50Gi

# Whether the brokers serve the Kafka protocol, at ottla-kafka:9092: true, false or auto. With auto, a new installation
# serves it unless closedNetwork is true, and `helm upgrade` keeps the state of the installed release.
kafka: auto

# Access for Kafka clients outside Kubernetes. See "Kafka clients outside Kubernetes" in docs/guides/kubernetes.md.
kafkaExternal:
  # nodeport, loadbalancer or tlsroute. If empty, external access is disabled and the values below have no effect.
  type: ""
  # The name that a broker advertises, where {id} stands for its ID, e.g. broker-{id}.kafka.example.com. It is optional
  # for nodeport, where the default is the IP address of the broker's Kubernetes node.
  host: ""
  # The name at which clients bootstrap. The type tlsroute requires it.
  bootstrapHost: ""
  # For nodeport: the bootstrap port. A broker's port is basePort plus its ID.
  basePort: 30000
  # Annotations of the Services and TLSRoutes. An annotation whose value contains {id} is added only to the objects of
  # the brokers.
  annotations: {}
  # For nodeport and loadbalancer: the CIDR ranges from which clients may connect. If empty, all addresses may connect.
  sourceRanges: []
  # For nodeport and loadbalancer: Local preserves the addresses of clients. Cluster lets every Kubernetes node forward
  # connections to a broker.
  externalTrafficPolicy: Local
  # For tlsroute: the Gateways, e.g. [{name: my-gateway, namespace: gateways, sectionName: kafka}]
  parentRefs: []
  # If true, the chart allows external access without TLS or without authentication.
  insecure: false

# Tiered storage. See "Tiered storage" in docs/guides/kubernetes.md.
remoteStorage:
  # s3://BUCKET/PREFIX. If empty, tiered storage is disabled and the values below have no effect.
  url: ""
  # The URL of an S3-compatible server. If empty, the brokers use Amazon's server in the region.
  endpoint: ""
  region: us-east-1
  # If true, the brokers verify the server with the key `ca.crt` of the Secret ottla-remote-storage.
  privateCa: false
  # The source of the bucket's credentials.
  #   file  The key `credentials` of the Secret ottla-remote-storage, in AWS's format.
  #   sdk   The AWS SDK's default chain, for example with a web identity.
  credentials: file
  # Annotations of the brokers' ServiceAccount, e.g. {eks.amazonaws.com/role-arn: ...}
  serviceAccountAnnotations: {}
  # If true, checkpoints include users and API keys, encrypted with the key `secret` of the Secret ottla-remote-storage.
  encryptUsers: true
  # The NetworkPolicy rules that let the brokers reach the bucket. If empty, they may connect to the endpoint's port at
  # any address.
  egress: []

# The clusters from which mirrors copy topics. See "Mirror sources" in docs/guides/kubernetes.md.
mirrorSources:
  # An existing Secret with a key NAME.properties for each source, and the certificates that those files refer to. The
  # brokers mount it at /run/secrets/mirror-sources. If empty, the brokers have no sources and egress has no effect.
  secretName: ""
  # The NetworkPolicy rules that let the brokers reach the sources. If empty, they may connect to the ports 9092 to 9094
  # at any address.
  egress: []

# If empty, the volumes use the cluster's default StorageClass.
storageClass: ""

# Settings for all nodes, with the names listed under "Nodes" in docs/reference/settings.md. Example:
# http.max.poll.wait.ms: 30000
settings: {}

# The next four values apply to all pods. Each can also be set under `controllers` or `brokers`, which adds to the value
# here.
# Environment variables in Kubernetes' format, e.g. [{name: JAVA_GC, value: G1}]. They replace variables of the chart
# with the same name.
extraEnv: []
nodeSelector: {}
tolerations: []
podAnnotations: {}

# Creates a PodMonitor for the Prometheus Operator. The pods always have prometheus.io annotations.
podMonitor:
  enabled: false
  # Labels that the podMonitorSelector of your Prometheus requires.
  labels: {}

# If true, two nodes with the same role never run on the same host.
oneNodePerHost: false
# Controls how pods are placed across zones.
#   ""      No constraint applies.
#   spread  Pods are spread evenly over the available zones.
#   strict  Pods must be spread over three zones, or they are not scheduled.
zones: ""
priorityClassName: ""

# If true, nodes accept internal requests only from peers that hold the shared secrets in ottla-broker-secret and
# ottla-controller-secret.
nodeSecrets: false
# Enables TLS between nodes with the certificates in the Secrets ottla-controller-internal-tls and
# ottla-broker-internal-tls. Requires nodeSecrets.
nodeTls: false
# Enables TLS for clients with the certificate in the Secret ottla-tls.
tls: false
# Enables client authentication and ACLs. Requires tls, nodeSecrets, and the password of the user admin in the Secret
# ottla-admin. A new cluster creates that user. In a running cluster, create it before you enable this value.
login: false

# Selects the pods that the network policies admit.
#   false  Clients must be in the release's namespace. That namespace and `monitoring` can scrape metrics.
#   true   Clients must have the label ottla-client: "true", in any namespace. Only `monitoring` can scrape metrics.
closedNetwork: false
