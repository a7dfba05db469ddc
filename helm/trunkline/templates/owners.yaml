{{- /* The services that keep an index of their log on a volume. Only channels runs by default. */}}
{{- range $service := list "channels" "dialler" "quality" "workforce" }}
{{- $of := index $.Values $service | default dict }}
{{- if and $of.replicas (not ($.Values.backOffice).enabled) }}
{{- $single := eq (int $of.replicas) 1 }}
---
# Clients find the owner of a cell by its lease; the Service names the pods, and serves monitoring.
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list $ $service (printf "-%s" $service)) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "trunkline.selector" (list $ $service) }}
  ports:
  - {name: grpc, port: 7500}
  - {name: ops, port: 7590}
---
# Its index is on its volume, so that it need not fold the logs again.
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "trunkline.metadata" (list $ $service (printf "-%s" $service)) | nindent 2 }}
spec:
  serviceName: {{ include "trunkline.name" $ }}-{{ $service }}
  replicas: {{ include "trunkline.replicas" (list $ $of.replicas) }}
  podManagementPolicy: Parallel
  selector: {matchLabels: {{ include "trunkline.selector" (list $ $service) }}}
  {{- include "trunkline.claims" $of | nindent 2 }}
  template: {{- include "trunkline.pod" (dict "root" $ "service" $service "of" $of "claimed" true "single" $single
      "args" (list "process.ops_listen=0.0.0.0:7590" (printf "listen.%s=$(POD_IP):7500" $service))
      "ports" (dict "grpc" 7500 "ops" 7590)) | nindent 4 }}
{{- if not $single }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "trunkline.metadata" (list $ $service (printf "-%s" $service)) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ include "trunkline.selector" (list $ $service) }}}
{{- end }}
{{- end }}
{{- end }}
