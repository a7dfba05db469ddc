# As the round kill-agent-state-leader or kill-agent-state-follower: Chaos Mesh picks the voter by chance.
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: trunkline-kill-agent-state}
spec:
  action: container-kill
  containerNames: [agent-state]
  mode: one
  selector:
    labelSelectors: {app.kubernetes.io/name: trunkline, app.kubernetes.io/component: agent-state}
