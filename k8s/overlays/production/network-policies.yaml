# Clients carry the label ottla-client, in whatever namespace; metrics are fetched from the namespace monitoring. The kubelet always may.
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
    - from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
      ports: [{port: management}]
