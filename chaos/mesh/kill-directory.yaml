# As the round kill-directory.
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: trunkline-kill-directory}
spec:
  action: container-kill
  containerNames: [directory]
  mode: one
  selector:
    labelSelectors: {app.kubernetes.io/name: trunkline, app.kubernetes.io/component: directory}
