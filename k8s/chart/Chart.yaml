apiVersion: v2
name: ottla
description: A log cluster with a REST API - controllers, brokers, and what Kubernetes must know to keep them safe.
type: application
version: 0.2.0
appVersion: 0.2.0
# preStop.sleep of the brokers; the other fields are older.
kubeVersion: ">=1.30.0-0"
