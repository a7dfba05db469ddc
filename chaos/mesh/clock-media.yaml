# As the round clock-media: the wall clock is an hour ahead for 30 s.
apiVersion: chaos-mesh.org/v1alpha1
kind: TimeChaos
metadata: {name: trunkline-clock-media}
spec:
  timeOffset: 1h
  clockIds: [CLOCK_REALTIME]
  duration: 30s
  mode: one
  selector:
    labelSelectors: {app.kubernetes.io/name: trunkline, app.kubernetes.io/component: media}
