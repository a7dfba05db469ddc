# Every option of a pod, laid over ci/one-site-values.yaml.
maintenance: {enabled: true}
speech: {enabled: true}
pod:
  priorityClassName: office
  podLabels: {team: voice, app.kubernetes.io/component: other}
  podAnnotations: {linkerd.io/inject: disabled}
  tolerations: [{key: dedicated, operator: Exists}]
  extraEnv: [{name: SSL_CERT_DIR, value: /authorities}]
  extraVolumes: [{name: authorities, configMap: {name: authorities}}]
  extraVolumeMounts: [{name: authorities, mountPath: /authorities}]
media:
  priorityClassName: calls
  serviceAccountName: media
  extraVolumes: [{name: spare, emptyDir: {}}]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/arch, operator: In, values: [amd64]}]}]
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: kafka}}}
gateway:
  service: {type: NodePort, nodePort: 30080, externalTrafficPolicy: Local, annotations: {example.com/internal: "true"}}
