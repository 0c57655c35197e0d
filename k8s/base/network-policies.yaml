# Clients cannot reach the controllers. The internal port of every node accepts connections only from other nodes. The
# brokers admit clients only from their own namespace. The management port also admits the namespace monitoring. The
# kubelet always has access.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: controller
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla}}
      ports: [{port: internal}]
    - from:
        - podSelector: {}
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
      ports: [{port: management}]
  egress:
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla}}
      ports: [{port: 9090}]
    # `ottla restore` runs in a controller's container to restore users, and also sends requests to a broker.
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}}
      ports: [{port: 8082}]
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: broker
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla}}
      ports: [{port: internal}]
    # The pods have a port named kafka only with components/kafka.
    - from:
        - podSelector: {}
      ports: [{port: client}, {port: kafka}]
    - from:
        - podSelector: {}
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
      ports: [{port: management}]
  egress:
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla}}
      ports: [{port: 9090}]
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
