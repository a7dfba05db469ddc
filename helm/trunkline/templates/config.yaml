{{- include "trunkline.check" . }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "trunkline.metadata" (list . "" "") | nindent 2 }}
data:
  # No pod of this chart reads it, but those of the earlier one do until an upgrade has replaced them.
  trunkline.toml: |
    {{- include "trunkline.toml" (omit (include "trunkline.allSettings" . | fromJson) "backup") | nindent 4 }}
  {{- /* No machine has an underscore in its name. */}}
  {{- range $component := concat (include "trunkline.components" . | splitList " ") (list "backup" "maintenance") }}
  of_{{ $component }}.toml: |
    {{- include "trunkline.toml" (include "trunkline.settings" (list $ $component) | fromJson) | nindent 4 }}
  {{- end }}
  {{- $media := include "trunkline.settings" (list . "media") | fromJson }}
  {{- range $node, $address := .Values.media.advertised }}
  {{- $_ := set $media.media "advertised_ip" $address }}
  # For media on this machine, which its peers know by another address.
  {{ $node }}.toml: |
    {{- include "trunkline.toml" $media | nindent 4 }}
  {{- end }}
