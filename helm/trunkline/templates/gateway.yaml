{{- $of := .Values.gateway }}
{{- $scaled := and $of.autoscaling.enabled (not (.Values.maintenance).stopServices) }}
{{- $service := $of.service | default dict }}
{{- $public := ne ($service.type | default "ClusterIP") "ClusterIP" }}
{{- $name := printf "%s-gateway" (include "trunkline.name" .) }}
apiVersion: v1
kind: Service
metadata:
  {{- include "trunkline.metadata" (list . "gateway" "-gateway") | nindent 2 }}
  {{- if and $service.annotations (not $public) }}
  annotations: {{- toYaml $service.annotations | nindent 4 }}
  {{- end }}
spec:
  selector: {{ include "trunkline.selector" (list . "gateway") }}
  ports:
  - {name: http, port: 80, targetPort: http}
  - {name: ops, port: 7590}
{{- if $public }}
---
# A Service of its own, so that metrics and health stay inside the cluster.
apiVersion: v1
kind: Service
metadata:
  {{- include "trunkline.metadata" (list . "gateway" "-gateway-public") | nindent 2 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  {{- with $service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector: {{ include "trunkline.selector" (list . "gateway") }}
  ports:
  - {name: http, port: {{ $service.port | default 80 }}, targetPort: http{{ with $service.nodePort }}, nodePort: {{ . }}{{ end }}}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "trunkline.metadata" (list . "gateway" "-gateway") | nindent 2 }}
spec:
  {{- if not $scaled }}
  replicas: {{ include "trunkline.replicas" (list . $of.replicas) }}
  {{- end }}
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {{ include "trunkline.selector" (list . "gateway") }}}
  template: {{- include "trunkline.pod" (dict "root" . "service" "gateway" "of" $of
      "args" (list "process.ops_listen=0.0.0.0:7590")
      "lifecycle" "# New requests still come until every machine has heard that the pod ends.\npreStop: {sleep: {seconds: 5}}"
      "ports" (dict "http" 7400 "ops" 7590)) | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "trunkline.metadata" (list . "gateway" "-gateway") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ include "trunkline.selector" (list . "gateway") }}}
{{- if $scaled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{- include "trunkline.metadata" (list . "gateway" "-gateway") | nindent 2 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}}
  minReplicas: {{ $of.autoscaling.min }}
  maxReplicas: {{ $of.autoscaling.max }}
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: Utilization, averageUtilization: {{ $of.autoscaling.cpuPercent }}}}
{{- end }}
{{- with $of.ingress }}
{{- if .enabled }}
---
apiVersion: networking.k8s.io/v1
{{- with include "trunkline.proxiesWarning" $ }}
# WARNING: {{ . }}
{{- end }}
kind: Ingress
metadata:
  {{- include "trunkline.metadata" (list $ "gateway" "-gateway") | nindent 2 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .tlsSecret }}
  tls: [{hosts: [{{ $of.ingress.host }}], secretName: {{ . }}}]
  {{- end }}
  rules:
  - host: {{ .host }}
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: {{ $name }}, port: {name: http}}}}]}
{{- end }}
{{- end }}
