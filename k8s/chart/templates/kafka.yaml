{{- if include "ottla.kafka" . }}
# The bootstrap Service for Kafka clients, which afterwards connect to each broker under the name that it advertises.
apiVersion: v1
kind: Service
metadata:
  name: ottla-kafka
  labels: {{- include "ottla.labels" "broker" | nindent 4 }}
spec:
  type: ClusterIP
  selector: {{ include "ottla.selector" "broker" }}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
{{- end }}
