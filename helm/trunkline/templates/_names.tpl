{{/* What everything is called: the release, with the chart's name in it. */}}
{{- define "trunkline.name" -}}
{{- $name := ternary .Release.Name (printf "%s-trunkline" .Release.Name) (contains "trunkline" .Release.Name) -}}
{{- if gt (len $name) 36 }}{{ fail (printf "the release name %s is too long: with `-trunkline` behind it, it may have 36 characters" .Release.Name) }}{{ end -}}
{{- $name -}}
{{- end }}

{{/* Labels that never change, of one service or of all: (list $ "media"), (list $ ""). */}}
{{- define "trunkline.selector" -}}
{app.kubernetes.io/name: trunkline, app.kubernetes.io/instance: {{ (index . 0).Release.Name }}
{{- with index . 1 }}, app.kubernetes.io/component: {{ . }}{{ end }}}
{{- end }}

{{- define "trunkline.labels" -}}
app.kubernetes.io/name: trunkline
app.kubernetes.io/instance: {{ (index . 0).Release.Name }}
{{- with index . 1 }}
app.kubernetes.io/component: {{ . }}
{{- end }}
app.kubernetes.io/version: {{ (index . 0).Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ (index . 0).Release.Service }}
helm.sh/chart: {{ printf "%s-%s" (index . 0).Chart.Name (index . 0).Chart.Version }}
{{- end }}

{{/* The beginning of every object: (list $ "media" "-suffix of the name"). */}}
{{- define "trunkline.metadata" -}}
name: {{ include "trunkline.name" (index . 0) }}{{ index . 2 }}
labels: {{- include "trunkline.labels" . | nindent 2 }}
{{- end }}

{{/* Where the pods of a StatefulSet answer gRPC, as a list: (list $ "routing" 2). */}}
{{- define "trunkline.pods" -}}
{{- $name := printf "%s-%s" (include "trunkline.name" (index . 0)) (index . 1) -}}
{{- range $number := until (int (index . 2)) }}{{ if $number }},{{ end }}{{ printf "%s-%d.%s:7500" $name $number $name }}{{ end -}}
{{- end }}

{{/* What the names of services in their certificates end with. */}}
{{- define "trunkline.domain" -}}
{{ include "trunkline.name" . }}.{{ .Release.Namespace }}
{{- end }}

{{- define "trunkline.image" -}}
{{ .root.Values.image.repository }}:{{ .tag | default (include "trunkline.earlierTag" .) | default .root.Values.image.tag | default .root.Chart.AppVersion }}
{{- end }}

{{/* The tag of a service that an upgrade has not reached. The readers of a log come before its writers, and tools with the first. */}}
{{- define "trunkline.earlierTag" -}}
{{- $steps := dict "gateway" 1 "routing" 2 "reporting" 2 "billing" 3 "dialler" 4 "quality" 4 "workforce" 4 "media" 5
  "channels" 6 "directory" 6 "back-office" 6 "agent-state" 7 }}
{{- $upgrade := .root.Values.upgrade | default dict }}
{{- if and $upgrade.from .service }}{{ if lt (int $upgrade.step) (index $steps .service) }}{{ $upgrade.from }}{{ end }}{{ end }}
{{- end }}

{{- define "trunkline.brokers" -}}
{{- if eq .Values.kafka.mode "strimzi" -}}
{{ include "trunkline.name" . }}-kafka-bootstrap:{{ ternary 9093 9092 .Values.kafka.strimzi.secure }}
{{- else -}}
{{ .Values.kafka.brokers }}
{{- end -}}
{{- end }}

{{/* The services that share the pod of the back office, with spaces between them; none unless it is enabled. */}}
{{- define "trunkline.backOffice" -}}
{{- if (.Values.backOffice).enabled -}}
directory billing reporting channels
{{- range $service := list "dialler" "quality" "workforce" }}{{ if (index $.Values $service).replicas }} {{ $service }}{{ end }}{{ end }}
{{- end }}
{{- end }}

{{/* The kinds of pod that run services, with spaces between them. */}}
{{- define "trunkline.components" -}}
agent-state gateway media routing {{ ternary "back-office" "billing channels dialler directory quality reporting workforce" (not (empty (.Values.backOffice).enabled)) }}
{{- end }}

{{/* The services of one kind of pod, likewise: (list $ "back-office"). */}}
{{- define "trunkline.services" -}}
{{ ternary (include "trunkline.backOffice" (index . 0)) (index . 1) (eq (index . 1) "back-office") }}
{{- end }}

{{/* How many pods a workload has: (list $ 2). */}}
{{- define "trunkline.replicas" -}}
{{ if ((index . 0).Values.maintenance).stopServices }}0{{ else }}{{ index . 1 }}{{ end }}
{{- end }}

{{/* The ServiceAccount of the pods, if they have one. */}}
{{- define "trunkline.serviceAccount" -}}
{{- if (.Values.serviceAccount).create }}{{ .Values.serviceAccountName | default (include "trunkline.name" .) }}{{ else }}{{ .Values.serviceAccountName }}{{ end }}
{{- end }}

{{/* The port for browsers. It is empty when the values name none and give 7600 another use; a node then takes a free port. */}}
{{- define "trunkline.webrtcPort" -}}
{{- with .Values.media.ports }}
{{- $taken := or (has 7600 (list (int .sip) (int .sipTls) (int .grpc) (int .ops))) (and (le (int .rtpMin) 7600) (ge (int .rtpMax) 7600)) }}
{{- .webrtc | default (ternary "" 7600 $taken) }}
{{- end }}
{{- end }}

{{/* What a pod of the speech server downloads, as JSON: `release` and `model`, each with its url and sha256. */}}
{{- define "trunkline.speechDownloads" -}}
{{- $downloads := dict }}
{{- if (.Values.speech.release).url }}{{ $_ := set $downloads "release" .Values.speech.release }}{{ end }}
{{- if not .Values.speech.model.claim }}{{ $_ := set $downloads "model" .Values.speech.model }}{{ end }}
{{- toJson $downloads }}
{{- end }}
