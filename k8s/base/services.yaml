# A headless Service provides the DNS names that nodes use to reach each other. It also publishes pods that are not
# ready, because nodes must reach their peers before they can become ready.
apiVersion: v1
kind: Service
metadata:
  name: controller-internal
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: controller}
  ports:
    - {name: internal, port: 9090, targetPort: internal}
---
apiVersion: v1
kind: Service
metadata:
  name: broker-internal
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
  ports:
    - {name: internal, port: 9090, targetPort: internal}
---
# The Service for clients. Any broker can serve any request, so no session affinity is needed.
apiVersion: v1
kind: Service
metadata:
  name: ottla
  labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
spec:
  type: ClusterIP
  selector: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
  ports:
    - {name: client, port: 8082, targetPort: client}
