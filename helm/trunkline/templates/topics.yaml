{{- define "trunkline.topicsPod" -}}
{{- $command := printf "topics create --replicas %v --min-in-sync %v" .Values.kafka.replicas .Values.kafka.minInSync -}}
{{- /* A hook runs before the objects of the release exist, so it gets no further volumes or variables. */}}
{{- $options := include "trunkline.options" (list . dict) | fromJson }}
{{- if and (.Values.serviceAccount).create (ne .Values.kafka.mode "strimzi") }}
{{- $_ := set $options "serviceAccountName" (printf "%s-topics" (include "trunkline.serviceAccount" .)) }}
{{- end -}}
metadata: {{- include "trunkline.podMetadata" (list . "topics" $options dict) | nindent 2 }}
spec:
  restartPolicy: Never
  {{- include "trunkline.podBasics" (list . $options) | nindent 2 }}
  containers:
  - name: topics
    image: {{ include "trunkline.image" (dict "root" . "tag" "") }}
    imagePullPolicy: {{ .Values.image.pullPolicy }}
    args: {{ splitList " " $command | toJson }}
    # The chart's ConfigMap is not there yet when this runs.
    env:
    {{- $log := dict "KIND" "kafka" "BROKERS" (include "trunkline.brokers" .) "CLUSTER" .Values.cluster "CELLS" .Values.cells "TOPIC_PREFIX" .Values.kafka.topicPrefix }}
    {{- range $key, $value := include "trunkline.client" . | fromYaml }}
    {{- if kindIs "map" $value }}{{ $_ := set $log (printf "CLIENT__%s__FILE" $key) $value.file }}{{ else }}{{ $_ := set $log (printf "CLIENT__%s" $key) $value }}{{ end }}
    {{- end }}
    {{- range $key, $value := include "trunkline.archive" . | fromYaml }}{{ $_ := set $log (upper $key) $value }}{{ end }}
    {{- range $key, $value := $log }}
    - {name: TRUNKLINE_LOG__{{ $key }}, value: {{ toString $value | quote }}}
    {{- end }}
    {{- with include "trunkline.secret" . }}
    {{- . | nindent 4 }}
    {{- end }}
    resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 256Mi}}
    securityContext: {{- include "trunkline.security" . | nindent 6 }}
    {{- with include "trunkline.mounts" (list . "") }}
    volumeMounts: {{- trim . | nindent 4 }}
    {{- end }}
  {{- with include "trunkline.volumes" (list . "") }}
  volumes: {{- trim . | nindent 2 }}
  {{- end }}
{{- end }}

{{- /* On a new Kafka, a process that has not stopped yet would begin to write into the empty topics. */}}
{{- if not (.Values.maintenance).stopServices }}
{{- $strimzi := eq .Values.kafka.mode "strimzi" }}
{{- $pod := include "trunkline.topicsPod" . }}
# Creates the missing topics for this cluster, and adds partitions when `cells` has grown.
apiVersion: batch/v1
kind: Job
metadata:
  {{- if $strimzi }}
  # A Job's pod cannot be changed, so every change of it gives the Job another name.
  {{- include "trunkline.metadata" (list . "topics" (printf "-topics-%s" ($pod | sha256sum | trunc 8))) | nindent 2 }}
  {{- else }}
  {{- include "trunkline.metadata" (list . "topics" "-topics") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  {{- end }}
spec:
  backoffLimit: {{ ternary 30 2 $strimzi }}
  activeDeadlineSeconds: {{ ternary 1800 300 $strimzi }}
  template: {{- $pod | nindent 4 }}
{{- end }}
