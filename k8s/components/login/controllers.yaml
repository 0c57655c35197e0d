apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: controller
spec:
  template:
    spec:
      containers:
        - name: controller
          env:
            # Controllers also authorize the requests that brokers forward on behalf of clients.
            - {name: OTTLA_AUTHORIZER, value: acl}
            - {name: OTTLA_SUPER_USERS, value: "User:admin"}
            - {name: OTTLA_BOOTSTRAP_ADMIN_PASSWORD_FILE, value: /run/secrets/ottla-admin/password}
          volumeMounts:
            - {name: admin, mountPath: /run/secrets/ottla-admin, readOnly: true}
      volumes:
        - name: admin
          secret: {secretName: ottla-admin, defaultMode: 0440}
