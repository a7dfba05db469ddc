{{/*
A pod that works on all stores and runs no service. Of the dictionary:
  root, component  the chart's context; backup or maintenance
  of               its values
  command          of the container, as YAML
  scratch          the volume of /scratch, as YAML; one on the machine's disk without it
*/}}
{{- define "trunkline.storesPod" -}}
{{- $root := .root }}
{{- $job := eq .component "backup" }}
{{- $options := include "trunkline.options" (list $root .of) | fromJson }}
{{- $settings := include "trunkline.settings" (list $root .component) | fromJson }}
{{- $secrets := include "trunkline.namedSecrets" (list $root $settings) | fromJson }}
{{- /* The gateway's certificate reaches every service. A backup calls none. */}}
{{- $certificate := ternary "" "gateway" $job -}}
metadata: {{- include "trunkline.podMetadata" (list $root .component $options (dict "checksum/settings" (toJson $settings | sha256sum))) | nindent 2 }}
spec:
  {{- include "trunkline.podBasics" (list $root $options) | nindent 2 }}
  {{- if $job }}
  restartPolicy: Never
  {{- else }}
  terminationGracePeriodSeconds: 1
  {{- end }}
  containers:
  - name: {{ .component }}
    image: {{ include "trunkline.image" (dict "root" $root "tag" "") }}
    imagePullPolicy: {{ $root.Values.image.pullPolicy }}
    {{ .command }}
    env:
    - {name: TRUNKLINE_DATA_DIR, value: /data}
    - {name: TMPDIR, value: /scratch}
    {{- if not $job }}
    # For `trunkline topics create` on a new Kafka.
    - {name: KAFKA_REPLICAS, value: {{ quote $root.Values.kafka.replicas }}}
    - {name: KAFKA_MIN_IN_SYNC, value: {{ quote $root.Values.kafka.minInSync }}}
    {{- end }}
    {{- range $name, $value := $root.Values.env }}
    - {name: {{ $name }}, value: {{ quote $value }}}
    {{- end }}
    {{- include "trunkline.more" (list $options.extraEnv 4) }}
    {{- with include "trunkline.secret" $root }}
    {{- . | nindent 4 }}
    {{- end }}
    resources: {{ .of.resources | default (dict "limits" (dict "memory" "1Gi") "requests" (dict "cpu" "100m" "memory" "256Mi")) | toJson }}
    securityContext: {{- include "trunkline.security" . | nindent 6 }}
    volumeMounts:
    - {name: data, mountPath: /data}
    - {name: settings, mountPath: /data/trunkline.toml, subPath: of_{{ .component }}.toml, readOnly: true}
    - {name: scratch, mountPath: /scratch}
    {{- range $nth, $folder := keys $secrets | sortAlpha }}
    - {name: files-{{ $nth }}, mountPath: /files/{{ $folder }}, readOnly: true}
    {{- end }}
    {{- with include "trunkline.mounts" (list $root $certificate) }}
    {{- trim . | nindent 4 }}
    {{- end }}
    {{- include "trunkline.more" (list $options.extraVolumeMounts 4) }}
  volumes:
  - {name: data, emptyDir: {}}
  - {name: settings, configMap: {name: {{ include "trunkline.name" $root }}}}
  - {name: scratch, {{ .scratch | default "emptyDir: {}" }}}
  {{- range $nth, $folder := keys $secrets | sortAlpha }}
  - {name: files-{{ $nth }}, {{ include "trunkline.filesSource" (list $root $folder (index $secrets $folder)) }}}
  {{- end }}
  {{- with include "trunkline.volumes" (list $root $certificate) }}
  {{- trim . | nindent 2 }}
  {{- end }}
  {{- include "trunkline.more" (list $options.extraVolumes 2) }}
{{- end }}

{{- $maintenance := .Values.maintenance | default dict }}
{{- /* While the services are stopped the stores may be half restored: no backup is made of them. */}}
{{- if and (.Values.backup).bucket (not $maintenance.stopServices) }}
{{- $of := .Values.backup }}
{{- $verify := $of.verify | default dict }}
{{- $scratch := "" }}
{{- with $verify.storage }}
{{- $claim := dict "accessModes" (list "ReadWriteOnce") "resources" (dict "requests" (dict "storage" .)) }}
{{- with $verify.storageClass }}{{ $_ := set $claim "storageClassName" . }}{{ end }}
{{- $scratch = printf "ephemeral: {volumeClaimTemplate: {spec: %s}}" (toJson $claim) }}
{{- end }}
{{- $seconds := mul 3600 (int64 ($of.deadlineHours | default 12)) }}
{{- range $job := list
  (dict "name" "backup" "schedule" ($of.schedule | default "17 */6 * * *") "command" (printf "args: [backup, --timeout=%d]" $seconds))
  (dict "name" "backup-verify" "schedule" ($verify.schedule | default "47 3 * * 0") "command" (printf "args: [backup, verify, --scratch, /scratch/restore, --timeout=%d]" $seconds) "scratch" $scratch) }}
---
# One run by hand: kubectl create job NAME --from=cronjob/THIS.
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "trunkline.metadata" (list $ "backup" (printf "-%s" $job.name)) | nindent 2 }}
spec:
  schedule: {{ quote $job.schedule }}
  {{- with $of.timeZone }}
  timeZone: {{ . }}
  {{- end }}
  suspend: {{ not (empty $of.suspend) }}
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 1
  jobTemplate:
    metadata: {labels: {{ include "trunkline.selector" (list $ "backup") }}}
    spec:
      backoffLimit: 2
      # A run that hangs would keep every later one from starting.
      activeDeadlineSeconds: {{ $seconds }}
      template: {{- include "trunkline.storesPod" (merge (dict "root" $ "component" "backup" "of" $of) $job) | nindent 8 }}
{{- end }}
{{- end }}
{{- if or $maintenance.enabled $maintenance.stopServices }}
---
# For the commands that need several stores: `recover`, `backup` and `rotate-key`. It holds all their credentials.
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "trunkline.metadata" (list . "maintenance" "-maintenance") | nindent 2 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {{ include "trunkline.selector" (list . "maintenance") }}}
  template: {{- include "trunkline.storesPod" (dict "root" . "component" "maintenance" "of" $maintenance "command" "command: [sleep, infinity]") | nindent 4 }}
{{- end }}
