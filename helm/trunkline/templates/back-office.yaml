{{- if (.Values.backOffice).enabled }}
{{- $of := deepCopy .Values.backOffice }}
{{- $ports := dict "ops" 7590 }}
{{- $args := list "process.ops_listen=0.0.0.0:7590" }}
{{- $files := list }}
{{- $numbers := dict "directory" 7501 "billing" 7502 "reporting" 7503 "channels" 7504 "dialler" 7505 "quality" 7506 "workforce" 7507 }}
{{- range $service := include "trunkline.backOffice" . | splitList " " }}
{{- $_ := set $ports $service (index $numbers $service) }}
{{- $args = append $args (printf "listen.%s=$(POD_IP):%d" $service (index $numbers $service)) }}
{{- $files = concat $files ((index $.Values $service).files | default list) }}
{{- end }}
{{- $_ := set $of "files" (uniq $files) }}
{{- $_ := merge $of (dict "storage" "40Gi") }}
{{- range $service := list "directory" "billing" "reporting" }}
---
# The same address as with a pod of its own, so that the other services need no other settings.
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list $ $service (printf "-%s" $service)) | nindent 2 }}
spec:
  selector: {{ include "trunkline.selector" (list $ "back-office") }}
  ports:
  - {name: grpc, port: 7500, targetPort: {{ $service }}}
{{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list . "back-office" "-back-office") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "trunkline.selector" (list . "back-office") }}
  ports:
  - {name: ops, port: 7590}
---
# The services that no waiting caller waits for, in one process.
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "trunkline.metadata" (list . "back-office" "-back-office") | nindent 2 }}
spec:
  serviceName: {{ include "trunkline.name" . }}-back-office
  replicas: {{ include "trunkline.replicas" (list . 1) }}
  podManagementPolicy: Parallel
  selector: {matchLabels: {{ include "trunkline.selector" (list . "back-office") }}}
  {{- include "trunkline.claims" $of | nindent 2 }}
  template: {{- include "trunkline.pod" (dict "root" . "service" "back-office" "of" $of "claimed" true "single" true
      "args" $args "ports" $ports) | nindent 4 }}
{{- end }}
