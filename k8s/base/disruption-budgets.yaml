# Only one pod of each role may be evicted at a time. A pod that is already unhealthy must not block a node drain.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: controller
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: broker
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
