# Runs three controllers and three brokers for production data in the namespace ottla. The namespace, Secrets,
# certificates and StorageClass must exist first. See "Production" in docs/guides/kubernetes.md. The overlay does not
# contain the namespace, because `kubectl delete -k` would delete all volumes with it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ottla
resources:
  - ../../base
components:
  - ../../components/node-secrets
  - ../../components/node-tls
  - ../../components/tls
  - ../../components/login
# Prefer to pin the image by digest: kustomize edit set image ottla=registry.example.com/ottla@sha256:...
images:
  - name: ottla
    newTag: 0.5.0-SNAPSHOT
patches:
  - path: controllers.yaml
  - path: brokers.yaml
  - path: network-policies.yaml
