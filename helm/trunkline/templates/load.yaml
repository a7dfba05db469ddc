{{- define "trunkline.loadJob" -}}
{{- $name := include "trunkline.name" . }}
{{- $of := .Values.load }}
{{- $options := include "trunkline.options" (list . $of) | fromJson }}
{{- /* It needs no bucket, and so not the role of the services. */}}
{{- $_ := merge $options (dict "serviceAccountName" "default") }}
{{- /* Beside a media node the generator would take processor time from what it measures. */}}
{{- $media := dict "matchLabels" (include "trunkline.selector" (list . "media") | fromYaml) }}
{{- include "trunkline.avoid" (list $options "preferred" (dict "weight" 100 "podAffinityTerm" (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $media))) -}}
# A missed threshold is a result; trying again would hide it.
backoffLimit: 0
template:
  metadata: {{- include "trunkline.podMetadata" (list . "load" $options (dict "checksum/scenario" (toJson $of.scenario | sha256sum))) | nindent 4 }}
  spec:
    restartPolicy: Never
    {{- include "trunkline.podBasics" (list . $options) | nindent 4 }}
    # Time to hang up and to sign the agents out.
    terminationGracePeriodSeconds: 90
    containers:
    - name: load
      image: {{ include "trunkline.image" (dict "root" . "tag" "") }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [load, /scenario/scenario.json, --json{{ if $of.setup }}, --setup{{ end }}]
      env:
      - {name: TRUNKLINE_LOAD_GATEWAY, value: "http://{{ $name }}-gateway"}
      - {name: TRUNKLINE_LOAD_SIP, value: "{{ $name }}-media:{{ .Values.media.ports.sip }}"}
      {{- $metrics := list }}
      {{- range include "trunkline.components" . | splitList " " }}
      {{- if dig "replicas" 1 (index $.Values . | default dict) }}
      {{- $metrics = append $metrics (printf "%s-%s-pods:%v" $name . (ternary $.Values.media.ports.ops 7590 (eq . "media"))) }}
      {{- end }}
      {{- end }}
      - {name: TRUNKLINE_LOAD_METRICS, value: {{ join "," $metrics | quote }}}
      - {name: TRUNKLINE_KEY_FILE, value: /key/key}
      {{- include "trunkline.more" (list $options.extraEnv 6) }}
      resources: {{- toYaml $of.resources | nindent 8 }}
      securityContext: {{- include "trunkline.security" . | nindent 8 }}
      volumeMounts:
      - {name: scenario, mountPath: /scenario, readOnly: true}
      - {name: key, mountPath: /key, readOnly: true}
      {{- if $of.logsClaim }}
      - {name: logs, mountPath: /logs, readOnly: true}
      {{- end }}
      {{- include "trunkline.more" (list $options.extraVolumeMounts 6) }}
    volumes:
    - {name: scenario, configMap: {name: {{ $name }}-load}}
    - {name: key, secret: {secretName: {{ $of.keySecret }}, defaultMode: 0440}}
    {{- with $of.logsClaim }}
    - {name: logs, persistentVolumeClaim: {claimName: {{ . }}, readOnly: true}}
    {{- end }}
    {{- include "trunkline.more" (list $options.extraVolumes 4) }}
{{- end }}

{{- if .Values.load.enabled }}
{{- $job := include "trunkline.loadJob" . }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "trunkline.metadata" (list . "load" "-load") | nindent 2 }}
data:
  scenario.json: {{ toJson .Values.load.scenario | quote }}
{{- /* Names for all pods of a component, ready or not: the generator scrapes each, and a campaign's trunk finds the generator. */}}
{{- range append (include "trunkline.components" . | splitList " ") "load" }}
---
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list $ "load" (printf "-%s-pods" .)) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "trunkline.selector" (list $ .) }}
{{- end }}
---
# The template of a run: kubectl create job NAME --from=cronjob/THIS. The chaos rounds take their callers' pod from it too.
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "trunkline.metadata" (list . "load" "-load") | nindent 2 }}
spec:
  schedule: {{ .Values.load.schedule | default "@yearly" | quote }}
  suspend: {{ not .Values.load.schedule }}
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 600
  jobTemplate:
    spec: {{- $job | nindent 6 }}
{{- with .Values.load.run }}
---
# A Job's pod cannot be changed, so every change of it gives the Job another name, and is another run.
apiVersion: batch/v1
kind: Job
metadata: {{- include "trunkline.metadata" (list $ "load" (printf "-load-%s" (print . $job | sha256sum | trunc 8))) | nindent 2 }}
spec: {{- $job | nindent 2 }}
{{- end }}
{{- end }}
