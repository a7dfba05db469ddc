{{/* One section of TOML. A number stays as it was typed; a map becomes a section below. */}}
{{- define "trunkline.section" -}}
[{{ .name }}]
{{- range $key, $value := .keys }}
{{- $file := and (kindIs "map" $value) (hasKey (default dict (ternary $value dict (kindIs "map" $value))) "file") }}
{{- if or $file (not (kindIs "map" $value)) }}
{{ ternary $key (quote $key) (regexMatch "^[a-z0-9_]+$" $key) }} = {{ include "trunkline.value" $value }}
{{- end }}
{{- end }}
{{- $name := .name }}
{{- range $key, $value := .keys }}
{{- if and (kindIs "map" $value) (not (hasKey $value "file")) }}

{{ include "trunkline.section" (dict "name" (printf "%s.%s" $name $key) "keys" $value) }}
{{- end }}
{{- end }}
{{- end }}

{{/* A value on one line of TOML, whatever is in it. */}}
{{- define "trunkline.value" -}}
{{- if kindIs "map" . -}}
{ {{- range $nth, $key := keys . | sortAlpha }}{{ if $nth }}, {{ end }}{{ quote $key }} = {{ include "trunkline.value" (index $ $key) }}{{ end -}} }
{{- else if kindIs "slice" . -}}
[{{- range $nth, $item := . }}{{ if $nth }}, {{ end }}{{ include "trunkline.value" $item }}{{ end -}}]
{{- else -}}
{{ toJson . }}
{{- end -}}
{{- end }}

{{/* How the brokers are reached: as the values say, and with the certificate that Strimzi issues. */}}
{{- define "trunkline.client" -}}
{{- $client := deepCopy .Values.kafka.client }}
{{- if and (eq .Values.kafka.mode "strimzi") .Values.kafka.strimzi.secure }}
{{- $client = merge $client (dict "security.protocol" "SSL" "ssl.ca.location" "/kafka/ca.crt" "ssl.certificate.location" "/kafka/user.crt" "ssl.key.location" "/kafka/user.key") }}
{{- end }}
{{- toYaml $client }}
{{- end }}

{{/* The settings of the archive, but for its keys. */}}
{{- define "trunkline.archive" -}}
{{- with .Values.archive }}
{{- if .bucket -}}
archive: {{ .bucket | quote }}
s3_region: {{ .region | quote }}
{{- with .endpoint }}
s3_endpoint: {{ . | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/*
trunkline.toml, the same for every process: (list $ "the address that media tells its peers, or nothing"). What differs from pod
to pod is an argument of its command.
*/}}
{{- define "trunkline.toml" -}}
{{- $advertised := index . 1 }}
{{- with index . 0 }}
{{- $name := include "trunkline.name" . }}
{{- $at := printf "%s-%%s:7500" $name }}
{{- $media := .Values.media }}
{{- $log := dict "kind" "kafka" "brokers" (include "trunkline.brokers" .) "cluster" .Values.cluster "cells" .Values.cells "topic_prefix" .Values.kafka.topicPrefix }}
{{- with include "trunkline.client" . | fromYaml }}{{ $_ := set $log "client" . }}{{ end }}
{{- $log = merge $log (include "trunkline.archive" . | fromYaml) }}
{{- $reporting := list }}
{{- range $number := until (int .Values.reporting.replicas) }}{{ $reporting = append $reporting (printf $at (printf "reporting-%d" $number)) }}{{ end }}
{{- $given := dict
  "log" $log
  "agent_state" (dict "cluster" .Values.cluster)
  "endpoints" (dict
    "agent_state" (splitList "," (include "trunkline.pods" (list . "agent-state" .Values.agentState.replicas)))
    "routing" (splitList "," (include "trunkline.pods" (list . "routing" .Values.routing.replicas)))
    "directory" (printf $at "directory")
    "billing" (printf $at "billing")
    "reporting" (ternary (printf $at "reporting") (join "," $reporting) (eq (len $reporting) 1)))
  "gateway" (dict "http_listen" "0.0.0.0:7400")
  "media" (dict
    "trunks" $media.trunks
    "drain_ms" (mul 1000 (int64 $media.drainSeconds))
    "plane" (dict "port_min" $media.ports.rtpMin "port_max" $media.ports.rtpMax))
}}
{{- if $media.soundsClaim }}
{{- $_ := set $given.media.plane "prompt_dir" "/sounds/prompts" }}
{{- $_ := set $given.media.plane "music_dir" "/sounds/music" }}
{{- end }}
{{- with .Values.keyStore }}
{{- if .bucket }}
{{- $_ := set $given "key_store" (dict
  "place" .bucket "s3_endpoint" .endpoint "s3_region" .region "master_key_file" "/files/key-store/master_keys"
  "s3_access_key_id" (dict "file" "/files/key-store/access_key_id")
  "s3_secret_access_key" (dict "file" "/files/key-store/secret_access_key")) }}
{{- end }}
{{- end }}
{{- with .Values.channels }}
{{- if .bucket }}
{{- $_ := set $given "channels" (dict
  "place" .bucket "s3_endpoint" .endpoint "s3_region" .region
  "s3_access_key_id" (dict "file" "/files/messages/access_key_id")
  "s3_secret_access_key" (dict "file" "/files/messages/secret_access_key")) }}
{{- end }}
{{- end }}
{{- if .Values.tls.enabled }}
{{- $_ := set $given "tls" (dict "files" "/tls" "domain" (include "trunkline.domain" .) "mode" .Values.tls.mode) }}
{{- end }}
{{- with $advertised }}{{ $_ := set $given.media "advertised_ip" . }}{{ end }}
{{- range $section, $keys := mergeOverwrite (deepCopy .Values.settings) $given }}
{{- if $keys }}
{{ include "trunkline.section" (dict "name" $section "keys" $keys) }}
{{ end }}
{{- end }}
{{- end }}
{{- end }}
