# Runs three controllers and three brokers for production data in the namespace ottla. The Secrets, certificates and
# StorageClass must exist first. See "Production" in docs/guides/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ottla
resources:
  - ../../base
  - namespace.yaml
components:
  - ../../components/node-secrets
  - ../../components/node-tls
  - ../../components/tls
# Prefer to pin the image by digest: kustomize edit set image ottla=registry.example.com/ottla@sha256:...
images:
  - name: ottla
    newTag: 0.5.0-SNAPSHOT
patches:
  - path: controllers.yaml
  - path: brokers.yaml
  - path: network-policies.yaml
