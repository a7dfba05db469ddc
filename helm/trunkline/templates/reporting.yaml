{{- if not (.Values.backOffice).enabled }}
{{- $of := .Values.reporting }}
{{- $single := eq (int $of.replicas) 1 }}
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list . "reporting" "-reporting") | nindent 2 }}
spec:
  selector: {{ include "trunkline.selector" (list . "reporting") }}
  ports:
  - {name: grpc, port: 7500}
  - {name: ops, port: 7590}
---
# What it folded is on its volume, so that it need not fold every log again.
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "trunkline.metadata" (list . "reporting" "-reporting") | nindent 2 }}
spec:
  serviceName: {{ include "trunkline.name" . }}-reporting
  replicas: {{ include "trunkline.replicas" (list . $of.replicas) }}
  selector: {matchLabels: {{ include "trunkline.selector" (list . "reporting") }}}
  {{- include "trunkline.claims" $of | nindent 2 }}
  template: {{- include "trunkline.pod" (dict "root" . "service" "reporting" "of" $of "claimed" true "single" $single
      "args" (list "process.ops_listen=0.0.0.0:7590" "listen.reporting=$(POD_IP):7500")
      "ports" (dict "grpc" 7500 "ops" 7590)) | nindent 4 }}
{{- if not $single }}
{{- range $number := until (int $of.replicas) }}
---
# An export or a schedule is on the volume of one pod, so the gateway must reach each of them.
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list $ "reporting" (printf "-reporting-%d" $number)) | nindent 2 }}
spec:
  selector: {statefulset.kubernetes.io/pod-name: {{ include "trunkline.name" $ }}-reporting-{{ $number }}}
  ports:
  - {name: grpc, port: 7500}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "trunkline.metadata" (list . "reporting" "-reporting") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ include "trunkline.selector" (list . "reporting") }}}
{{- end }}
{{- end }}
