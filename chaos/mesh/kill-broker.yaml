# As the round kill-broker-leader, for any broker of Strimzi. Change the label for another Kafka.
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: {name: trunkline-kill-broker}
spec:
  action: container-kill
  containerNames: [kafka]
  mode: one
  selector:
    labelSelectors: {strimzi.io/broker-role: "true"}
