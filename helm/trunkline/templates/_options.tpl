{{/* The options of a pod: those of `pod`, and over them its own: (list $ VALUES). Lists are joined. */}}
{{- define "trunkline.options" -}}
{{- $all := deepCopy ((index . 0).Values.pod | default dict) }}
{{- $own := deepCopy (index . 1 | default dict) }}
{{- range $key := list "tolerations" "extraEnv" "extraVolumes" "extraVolumeMounts" }}
{{- $_ := set $own $key (concat (index $all $key | default list) (index $own $key | default list)) }}
{{- end }}
{{- toJson (merge $own $all) }}
{{- end }}

{{/* Labels and annotations of a pod: (list $ "media" OPTIONS OWN_ANNOTATIONS). The labels of its selector cannot be replaced. */}}
{{- define "trunkline.podMetadata" -}}
{{- $options := index . 2 -}}
labels: {{- merge (include "trunkline.selector" (slice . 0 2) | fromYaml) ($options.podLabels | default dict) | toYaml | nindent 2 }}
{{- with merge (index . 3) ($options.podAnnotations | default dict) }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* What the specification of every pod begins with: (list $ OPTIONS). */}}
{{- define "trunkline.podBasics" -}}
{{- $root := index . 0 }}
{{- $options := index . 1 -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{- include "trunkline.podSecurity" . | nindent 2 }}
{{- with $root.Values.image.pullSecrets }}
imagePullSecrets: {{- range . }}{{ printf "\n- name: %s" . }}{{ end }}
{{- end }}
{{- with $options.serviceAccountName | default (include "trunkline.serviceAccount" $root) }}
serviceAccountName: {{ . }}
{{- end }}
{{- range $key := list "priorityClassName" "nodeSelector" "tolerations" "affinity" }}
{{- with index $options $key }}
{{ toYaml (dict $key .) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Adds a term to the pod anti-affinity of some options: (list OPTIONS "required" TERM). */}}
{{- define "trunkline.avoid" -}}
{{- $options := index . 0 }}
{{- $key := printf "%sDuringSchedulingIgnoredDuringExecution" (index . 1) }}
{{- $terms := append (dig "affinity" "podAntiAffinity" $key list $options) (index . 2) }}
{{- $_ := mergeOverwrite $options (dict "affinity" (dict "podAntiAffinity" (dict $key $terms))) }}
{{- end }}

{{/* Limits the node affinity of some options to these machines: (list OPTIONS NAMES). A node must match one term, so each term gets each name. */}}
{{- define "trunkline.onlyOn" -}}
{{- $options := index . 0 }}
{{- $key := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $terms := list }}
{{- range $term := dig "affinity" "nodeAffinity" $key "nodeSelectorTerms" (list dict) $options }}
{{- range $node := index $ 1 }}
{{- $fields := append ($term.matchFields | default list) (dict "key" "metadata.name" "operator" "In" "values" (list $node)) }}
{{- $terms = append $terms (set (deepCopy $term) "matchFields" $fields) }}
{{- end }}
{{- end }}
{{- $_ := mergeOverwrite $options (dict "affinity" (dict "nodeAffinity" (dict $key (dict "nodeSelectorTerms" $terms)))) }}
{{- end }}

{{/* The items of a list, each on a line that continues another list; nothing when it is empty: (list ITEMS INDENT). */}}
{{- define "trunkline.more" -}}
{{- with index . 0 }}{{ toYaml . | nindent (index $ 1) }}{{ end }}
{{- end }}
