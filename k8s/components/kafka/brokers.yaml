# This is a JSON patch because a variable must follow the variables that it refers to, and a merge patch would put it
# first.
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
# KAFKA_HOST is for `kubectl port-forward`: broker 101 listens on port 19101 of its pod's loopback interface. The EXTRA_
# variables add to OTTLA_LISTENERS and OTTLA_ADVERTISED_LISTENERS, so TLS and the user's settings can change those.
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: EXTRA_LISTENERS, value: "KAFKA://0.0.0.0:9092,KAFKA_HOST://127.0.0.1:19$(OTTLA_NODE_ID)"}
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: EXTRA_ADVERTISED_LISTENERS, value: "KAFKA://$(POD_NAME).broker-internal.$(POD_NAMESPACE).svc:9092"}
- op: add
  path: /spec/template/spec/containers/0/ports/-
  value: {name: kafka, containerPort: 9092}
