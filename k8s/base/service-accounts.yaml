# The nodes never call the Kubernetes API, so they have no permissions.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ottla-controller
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
automountServiceAccountToken: false
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ottla-broker
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
automountServiceAccountToken: false
