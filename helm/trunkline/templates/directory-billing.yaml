{{- if not (.Values.backOffice).enabled }}
{{- /* Directory and billing. Clients begin at the Service, and find the owner among several pods by its lease. */}}
{{- range $service := list "directory" "billing" }}
{{- $of := index $.Values $service }}
{{- $single := eq (int $of.replicas) 1 }}
---
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list $ $service (printf "-%s" $service)) | nindent 2 }}
spec:
  selector: {{ include "trunkline.selector" (list $ $service) }}
  ports:
  - {name: grpc, port: 7500}
  - {name: ops, port: 7590}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "trunkline.metadata" (list $ $service (printf "-%s" $service)) | nindent 2 }}
spec:
  replicas: {{ include "trunkline.replicas" (list $ $of.replicas) }}
  strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
  selector: {matchLabels: {{ include "trunkline.selector" (list $ $service) }}}
  template: {{- include "trunkline.pod" (dict "root" $ "service" $service "of" $of "single" $single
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
