# A PodMonitor with which the Prometheus Operator scrapes every node. Requires the operator's custom resource
# definitions.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - pod-monitor.yaml
