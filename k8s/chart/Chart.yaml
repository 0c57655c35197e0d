apiVersion: v2
name: ottla
description: A log cluster with a REST API. Deploys controllers, brokers and the Kubernetes policies that protect them.
type: application
version: 0.5.0-SNAPSHOT
appVersion: 0.5.0-SNAPSHOT
# The brokers' preStop.sleep hook requires Kubernetes 1.30. All other fields are available in earlier versions.
kubeVersion: ">=1.30.0-0"
