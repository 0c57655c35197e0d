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
