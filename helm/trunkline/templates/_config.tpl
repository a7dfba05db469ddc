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
{{- with (include "trunkline.stores" . | fromJson).archive -}}
archive: {{ .bucket | quote }}
s3_region: {{ .region | default "us-east-1" | quote }}
{{- with .endpoint }}
s3_endpoint: {{ . | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* Every section of the settings, as JSON. What differs from pod to pod is an argument of its command. */}}
{{- define "trunkline.allSettings" -}}
{{- $name := include "trunkline.name" . }}
{{- $at := printf "%s-%%s:7500" $name }}
{{- $media := .Values.media }}
{{- $log := dict "kind" "kafka" "brokers" (include "trunkline.brokers" .) "cluster" .Values.cluster "cells" .Values.cells "topic_prefix" .Values.kafka.topicPrefix }}
{{- with include "trunkline.client" . | fromYaml }}{{ $_ := set $log "client" . }}{{ end }}
{{- $log = merge $log (include "trunkline.archive" . | fromYaml) }}
{{- $reporting := list }}
{{- range $number := until (ternary 1 (int .Values.reporting.replicas) (not (empty (.Values.backOffice).enabled))) }}{{ $reporting = append $reporting (printf $at (printf "reporting-%d" $number)) }}{{ end }}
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
{{- with (.Values.turn).host }}
{{- $urls := list (printf "turns:%s:443?transport=tcp" .) }}
{{- $_ := set $given.media "webrtc" (dict "turn_urls" $urls "turn_secret" (dict "file" "/files/turn_secret/secret")) }}
{{- end }}
{{- if and (.Values.speech).enabled (not ((.Values.settings.quality).speech).url) }}
{{- $_ := set $given "quality" (dict "speech" (dict "url" (printf "http://%s-speech:8178/v1/audio/transcriptions" $name))) }}
{{- end }}
{{- $given = mergeOverwrite $given (include "trunkline.storeSettings" . | fromJson) }}
{{- if .Values.tls.enabled }}
{{- $_ := set $given "tls" (dict "files" "/tls" "domain" (include "trunkline.domain" .) "mode" .Values.tls.mode) }}
{{- end }}
{{- toJson (mergeOverwrite (deepCopy .Values.settings) $given) }}
{{- end }}

{{/* The sections that one kind of pod reads, as JSON: (list $ "media"). The pod gets the Secrets that they name, and no others. */}}
{{- define "trunkline.settings" -}}
{{- $component := index . 1 }}
{{- $all := include "trunkline.allSettings" (index . 0) | fromJson }}
{{- $settings := pick $all "log" "process" "telemetry" "tls" "endpoints" }}
{{- /* Beside its own section: key_store for personal data, backup for the journal and the age of the backups. */}}
{{- $further := dict
  "agent-state" (list "key_store")
  "channels" (list "key_store" "backup")
  "dialler" (list "key_store" "backup")
  "directory" (list "backup")
  "media" (list "key_store")
  "quality" (list "key_store")
  "reporting" (list "key_store" "backup")
  "backup" (list "key_store" "channels")
  "maintenance" (list "key_store" "channels" "backup") }}
{{- range $service := include "trunkline.services" . | splitList " " }}
{{- $section := replace "-" "_" $service }}
{{- range $name := append (index $further $service | default list) $section }}
{{- with index $all $name }}{{ $_ := set $settings $name . }}{{ end }}
{{- end }}
{{- /* A service in the same process is found without an address. */}}
{{- if eq $component "back-office" }}{{ $_ := unset $settings.endpoints $section }}{{ end }}
{{- end }}
{{- if has $component (list "backup" "maintenance") }}
{{- with $all.media.recordings }}{{ $_ := set $settings "media" (dict "recordings" .) }}{{ end }}
{{- end }}
{{- if eq $component "backup" }}{{ $settings = omit $settings "tls" "endpoints" }}{{ end }}
{{- /* For `trunkline raft`. */}}
{{- if has $component (list "gateway" "maintenance") }}{{ $_ := set $settings "agent_state" (pick $all.agent_state "cluster") }}{{ end }}
{{- toJson $settings }}
{{- end }}

{{/*
The checksum of the settings for whose change a pod must restart: (list "media" SETTINGS). A running process takes up new cells, and
finds new processes of routing and reporting by their leases. Only the gateway must also know those that hold none.
*/}}
{{- define "trunkline.checksum" -}}
{{- $settings := deepCopy (index . 1) }}
{{- $_ := unset $settings.log "cells" }}
{{- if ne (index . 0) "gateway" }}{{ $_ := set $settings "endpoints" (omit $settings.endpoints "routing" "reporting") }}{{ end }}
{{- toJson $settings | sha256sum }}
{{- end }}

{{/* Settings as TOML. */}}
{{- define "trunkline.toml" -}}
{{- range $section, $keys := . }}
{{- if $keys }}
{{ include "trunkline.section" (dict "name" $section "keys" $keys) }}
{{ end }}
{{- end }}
{{- end }}
