# As the round kill-back-office, but for every replica.
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: trunkline-kill-back-office}
spec:
  action: pod-kill
  gracePeriod: 0
  mode: all
  selector:
    labelSelectors: {app.kubernetes.io/name: trunkline}
    expressionSelectors:
    - {key: app.kubernetes.io/component, operator: In, values: [directory, billing, reporting, gateway]}
