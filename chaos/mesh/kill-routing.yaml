# As the round kill-routing-owner or kill-routing-standby: Chaos Mesh picks the pod by chance.
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: trunkline-kill-routing}
spec:
  action: container-kill
  containerNames: [routing]
  mode: one
  selector:
    labelSelectors: {app.kubernetes.io/name: trunkline, app.kubernetes.io/component: routing}
