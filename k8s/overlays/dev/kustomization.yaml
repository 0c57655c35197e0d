# Runs a single node that is both controller and broker: kubectl apply -k k8s/overlays/dev
# This overlay is for experiments, because a restart interrupts clients.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/kafka
configMapGenerator:
  - name: ottla-settings
    behavior: merge
    literals:
      - OTTLA_CONTROLLER_QUORUM_INITIAL_VOTERS=101@broker-101.broker-internal:9090
patches:
  - target: {kind: StatefulSet, name: broker}
    path: combined-node.yaml
  # Delete the resources of the dedicated controllers. Also delete the disruption budgets, because a drain has to stop
  # the only node.
  - target: {name: controller|controller-internal|ottla-controller}
    patch: |
      $patch: delete
      apiVersion: v1
      kind: Any
      metadata: {name: any}
  - target: {kind: PodDisruptionBudget}
    patch: |
      $patch: delete
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: any}
