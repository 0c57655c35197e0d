apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: broker
spec:
  template:
    spec:
      containers:
        - name: broker
          env:
            - {name: OTTLA_SSL_BUNDLE_CLIENT, value: web}
            - {name: SPRING_SSL_BUNDLE_PEM_WEB_KEYSTORE_CERTIFICATE, value: /run/secrets/tls/tls.crt}
            - {name: SPRING_SSL_BUNDLE_PEM_WEB_KEYSTORE_PRIVATEKEY, value: /run/secrets/tls/tls.key}
            - {name: SPRING_SSL_BUNDLE_PEM_WEB_RELOADONUPDATE, value: "true"}
            # The plaintext loopback listener is for the `ottla` commands that k8s/rollout runs inside the pod. Their
            # traffic does not leave the pod.
            - {name: OTTLA_LISTENERS, value: "CLIENT://0.0.0.0:8082,CONFLUENT://127.0.0.1:8083,INTERNAL://0.0.0.0:9090"}
            - {name: OTTLA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CONFLUENT:PLAINTEXT"}
            - {name: OTTLA_SERVER, value: "http://127.0.0.1:8083"}
          volumeMounts:
            - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: ottla-tls, defaultMode: 0440}
