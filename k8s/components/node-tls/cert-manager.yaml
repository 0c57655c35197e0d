# Node certificates for clusters that run cert-manager:
#   kubectl -n ottla apply -f k8s/components/node-tls/cert-manager.yaml
# A dedicated certificate authority (CA) signs the certificates. The CA keeps its private key on renewal, so that nodes
# with old and new certificates trust each other.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: ottla-self}
spec: {selfSigned: {}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: ottla-internal-ca}
spec:
  secretName: ottla-internal-ca
  commonName: ottla nodes
  isCA: true
  duration: 87600h
  privateKey: {algorithm: ECDSA, rotationPolicy: Never}
  issuerRef: {name: ottla-self}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: ottla-internal}
spec: {ca: {secretName: ottla-internal-ca}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: ottla-controller-internal}
spec:
  secretName: ottla-controller-internal-tls
  dnsNames: ["*.controller-internal"]
  usages: [digital signature, server auth, client auth]
  # The `ottla` CLI reads only the PKCS8 encoding.
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Always}
  issuerRef: {name: ottla-internal}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: ottla-broker-internal}
spec:
  secretName: ottla-broker-internal-tls
  dnsNames: ["*.broker-internal"]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Always}
  issuerRef: {name: ottla-internal}
