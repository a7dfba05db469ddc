{{/* The stores that have a bucket, each with its bucket, endpoint, region and secret: archive, keys, messages, recordings, backup. */}}
{{- define "trunkline.stores" -}}
{{- $shared := .Values.sharedBucket | default dict }}
{{- $stores := dict }}
{{- range $name, $of := dict "archive" .Values.archive "keys" .Values.keyStore "messages" .Values.channels "recordings" .Values.recordings "backup" .Values.backup }}
{{- $of = $of | default dict }}
{{- if $of.bucket }}
{{- $_ := set $stores $name (pick $of "bucket" "endpoint" "region" "secret") }}
{{- else if and $shared.bucket (ne $name "backup") (or (ne $name "recordings") $of.keySecret) }}
{{- $_ := set $stores $name (merge (dict "bucket" (printf "%s/%s" (trimSuffix "/" $shared.bucket) $name)) $shared) }}
{{- end }}
{{- end }}
{{- toJson $stores }}
{{- end }}

{{/* The settings that name a store: (list STORE "the folder below /files with its Secret"). */}}
{{- define "trunkline.place" -}}
{{- $store := index . 0 }}
{{- $keys := dict "place" $store.bucket "s3_endpoint" ($store.endpoint | default "") "s3_region" ($store.region | default "us-east-1") }}
{{- if $store.secret }}
{{- range $key := list "access_key_id" "secret_access_key" }}
{{- $_ := set $keys (printf "s3_%s" $key) (dict "file" (printf "/files/%s/%s" (index $ 1) $key)) }}
{{- end }}
{{- end }}
{{- toJson $keys }}
{{- end }}

{{/* The sections key_store, channels, media.recordings and backup, as far as the values name their stores. */}}
{{- define "trunkline.storeSettings" -}}
{{- $stores := include "trunkline.stores" . | fromJson }}
{{- $sections := dict }}
{{- with index $stores "keys" }}
{{- $keys := include "trunkline.place" (list . "key-store") | fromJson }}
{{- $of := $.Values.keyStore | default dict }}
{{- $transit := $of.transit | default dict }}
{{- if $of.masterKeySecret }}
{{- $_ := set $keys "master_key_file" "/files/master_key/master_keys" }}
{{- else if not $transit.address }}
{{- $_ := set $keys "master_key_file" "/files/key-store/master_keys" }}
{{- end }}
{{- if $transit.address }}
{{- $_ := merge $keys (dict "transit_address" $transit.address "transit_key" ($transit.key | default "trunkline")
  "transit_mount" ($transit.mount | default "transit") "transit_token_file" "/files/transit_token/token") }}
{{- with $transit.role }}{{ $_ := merge $keys (dict "transit_role" . "transit_auth_mount" ($transit.authMount | default "kubernetes")) }}{{ end }}
{{- with $transit.namespace }}{{ $_ := set $keys "transit_namespace" . }}{{ end }}
{{- if $transit.caSecret }}{{ $_ := set $keys "transit_ca_file" "/files/transit_ca/ca.crt" }}{{ end }}
{{- end }}
{{- $_ := set $sections "key_store" $keys }}
{{- end }}
{{- with $stores.messages }}
{{- $_ := set $sections "channels" (include "trunkline.place" (list . "messages") | fromJson) }}
{{- end }}
{{- with $stores.recordings }}
{{- $keys := include "trunkline.place" (list . "recordings_bucket") | fromJson }}
{{- $_ := set $sections "media" (dict "recordings" (set $keys "key_file" "/files/recordings_key/key")) }}
{{- end }}
{{- with $stores.backup }}
{{- $keys := include "trunkline.place" (list . "backup_bucket") | fromJson }}
{{- $_ := set $sections "backup" (set $keys "keep_days" ($.Values.backup.keepDays | default 30)) }}
{{- end }}
{{- toJson $sections }}
{{- end }}

{{/*
The Secrets whose files some settings name, by their folders below /files: (list $ SETTINGS). No Secret has an underscore in its
name, so these folders cannot be those of a service's `files`.
*/}}
{{- define "trunkline.namedSecrets" -}}
{{- $root := index . 0 }}
{{- $text := toJson (index . 1) }}
{{- $stores := include "trunkline.stores" $root | fromJson }}
{{- $keyStore := $root.Values.keyStore | default dict }}
{{- $all := dict
  "key-store" (dig "keys" "secret" "" $stores)
  "master_key" $keyStore.masterKeySecret
  "transit_token" (or ($keyStore.transit).tokenSecret ($keyStore.transit).role)
  "transit_ca" ($keyStore.transit).caSecret
  "messages" ($stores.messages).secret
  "recordings_bucket" ($stores.recordings).secret
  "recordings_key" ($root.Values.recordings).keySecret
  "turn_secret" ($root.Values.turn).secret
  "backup_bucket" ($stores.backup).secret }}
{{- /* The commands that work on all stores need those of media's files that settings.media.recordings names. */}}
{{- if hasKey (index . 1) "media" }}
{{- range $root.Values.media.files }}{{ $_ := set $all . . }}{{ end }}
{{- end }}
{{- $named := dict }}
{{- range $folder, $secret := $all }}
{{- if and $secret (contains (printf "\"/files/%s/" $folder) $text) }}{{ $_ := set $named $folder $secret }}{{ end }}
{{- end }}
{{- toJson $named }}
{{- end }}

{{/* The source of a volume below /files: (list $ FOLDER SECRET). To sign in to Vault, a pod gets a token that only Vault accepts. */}}
{{- define "trunkline.filesSource" -}}
{{- $transit := ((index . 0).Values.keyStore).transit | default dict }}
{{- if and (eq (index . 1) "transit_token") $transit.role -}}
projected: {defaultMode: 0440, sources: [{serviceAccountToken: {audience: {{ $transit.audience | default "vault" | quote }}, path: token}}]}
{{- else -}}
secret: {secretName: {{ index . 2 }}, defaultMode: 0440}
{{- end }}
{{- end }}
