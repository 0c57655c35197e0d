# Enables the Kafka protocol. Clients in the cluster connect to ottla-kafka:9092, and clients on your machine connect
# through `kubectl port-forward`. See "Kafka clients" in docs/guides/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service.yaml
patches:
  - target: {kind: StatefulSet, name: broker}
    path: brokers.yaml
