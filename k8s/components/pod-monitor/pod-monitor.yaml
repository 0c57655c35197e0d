apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: ottla
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/part-of: ottla, app.kubernetes.io/managed-by: kustomize}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: ottla}
  podMetricsEndpoints:
    - port: management
      path: /actuator/prometheus
      # The alerts and the dashboard in monitoring/ use the labels job and cluster.
      relabelings:
        - {action: replace, targetLabel: job, replacement: ottla}
        - {action: replace, targetLabel: cluster, sourceLabels: [__meta_kubernetes_namespace]}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
