# Client pods must have the label ottla-client and can be in any namespace. Metrics can be scraped from the namespace
# monitoring. The kubelet always has access.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: controller
spec:
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla}}
      ports: [{port: internal}]
    - from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
      ports: [{port: management}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: broker
spec:
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla}}
      ports: [{port: internal}]
    - from:
        - namespaceSelector: {}
          podSelector: {matchLabels: {ottla-client: "true"}}
        - podSelector: {matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}}
      ports: [{port: client}]
    # The pods have a port named kafka only with components/kafka.
    - from:
        - namespaceSelector: {}
          podSelector: {matchLabels: {ottla-client: "true"}}
      ports: [{port: kafka}]
    - from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
      ports: [{port: management}]
