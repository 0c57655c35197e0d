# The bootstrap Service for Kafka clients, which afterwards connect to each broker under the name that it advertises.
apiVersion: v1
kind: Service
metadata:
  name: ottla-kafka
  labels:
    app.kubernetes.io/name: ottla
    app.kubernetes.io/component: broker
    app.kubernetes.io/part-of: ottla
    app.kubernetes.io/managed-by: kustomize
spec:
  type: ClusterIP
  selector: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: broker}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
