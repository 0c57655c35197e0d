# Nodes accept internal requests only from peers that hold the cluster's shared secrets. All nodes need the Secret
# ottla-broker-secret with the key broker.secret. Controllers also need ottla-controller-secret with the key
# controller.secret. Brokers must not have the controller secret, because it allows its holder to vote in the quorum.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: brokers.yaml
  - path: controllers.yaml
