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
            - {name: OTTLA_AUTHENTICATION_MECHANISMS, value: basic}
            - {name: OTTLA_AUTHORIZER, value: acl}
            - {name: OTTLA_SUPER_USERS, value: "User:admin"}
          volumeMounts:
            # k8s/rollout runs `ottla` in the pods, and the CLI authenticates with this password.
            - {name: admin, mountPath: /run/secrets/ottla-admin, readOnly: true}
      volumes:
        - name: admin
          secret: {secretName: ottla-admin, defaultMode: 0440}
