{{- if (.Values.speech).enabled }}
{{- include "trunkline.checkSpeech" . }}
{{- $of := .Values.speech }}
{{- $options := include "trunkline.options" (list . $of) | fromJson }}
{{- $selector := include "trunkline.selector" (list . "speech") }}
{{- $downloads := include "trunkline.speechDownloads" . | fromJson }}
{{- /* Whole cores, rounded down: the threads wait for each other, so one that is throttled stalls all. */}}
{{- $cpu := ($of.resources.limits).cpu | default ($of.resources.requests).cpu | toString }}
{{- $threads := divf (trimSuffix "m" $cpu) (ternary 1000 1 (hasSuffix "m" $cpu)) | floor | int | max 1 }}
apiVersion: v1
kind: Service
metadata: {{- include "trunkline.metadata" (list . "speech" "-speech") | nindent 2 }}
spec:
  selector: {{ $selector }}
  ports:
  - {name: http, port: 8178, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "trunkline.metadata" (list . "speech" "-speech") | nindent 2 }}
spec:
  replicas: {{ include "trunkline.replicas" (list . $of.replicas) }}
  # The old pod ends first, which frees its cores and its claim. Transcripts wait meanwhile.
  strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
  selector: {matchLabels: {{ $selector }}}
  template:
    metadata: {{- include "trunkline.podMetadata" (list . "speech" $options dict) | nindent 6 }}
    spec:
      {{- /* The pod gets no role of the release's ServiceAccount, which may reach the buckets. */}}
      {{- $_ := set $options "serviceAccountName" ($options.serviceAccountName | default "default") }}
      {{- include "trunkline.podBasics" (list . $options) | nindent 6 }}
      terminationGracePeriodSeconds: 30
      {{- if $downloads }}
      initContainers:
      - name: download
        image: {{ quote $of.image }}
        workingDir: /downloads
        command:
        - sh
        - -ec
        - |
          while [ $# -gt 0 ]; do
            curl --fail --silent --show-error --location --retry 5 --speed-limit 1000 --speed-time 60 --output "$1" "$2"
            echo "$3  $1" | sha256sum --check
            shift 3
          done
          if [ -f release ]; then
            mkdir -p bin
            tar --extract --gzip --file release --directory bin --strip-components 1
          fi
        - download
        args:
        {{- range $name, $download := $downloads }}
        {{- toYaml (list $name $download.url $download.sha256) | nindent 8 }}
        {{- end }}
        {{- with $options.extraEnv }}
        env: {{- toYaml . | nindent 8 }}
        {{- end }}
        resources: {{- toYaml $of.resources | nindent 10 }}
        securityContext: {{- include "trunkline.security" . | nindent 10 }}
        volumeMounts:
        - {name: downloads, mountPath: /downloads}
        {{- include "trunkline.more" (list $options.extraVolumeMounts 8) }}
      {{- end }}
      containers:
      - name: speech
        image: {{ quote $of.image }}
        workingDir: /downloads
        command: [{{ if $downloads.release }}/downloads/bin/{{ end }}whisper-server]
        args:
        {{- $model := ternary "/downloads/model" (printf "/models/%s" $of.model.file) (hasKey $downloads "model") }}
        {{- $args := list "--model" $model "--threads" (toString $threads) "--no-language-probabilities" }}
        {{- $args = concat $args (list "--host" "0.0.0.0" "--port" "8178" "--inference-path" "/v1/audio/transcriptions") }}
        {{- concat $args ($of.extraArgs | default list) | toYaml | nindent 8 }}
        {{- with $options.extraEnv }}
        env: {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - {name: http, containerPort: 8178}
        # It listens once the model is loaded. Waiting requests can take all its HTTP threads, so later probes only connect.
        startupProbe: {httpGet: {path: /health, port: http}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150}
        readinessProbe: {tcpSocket: {port: http}, periodSeconds: 5}
        livenessProbe: {tcpSocket: {port: http}, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 60}
        resources: {{- toYaml $of.resources | nindent 10 }}
        securityContext: {{- include "trunkline.security" . | nindent 10 }}
        volumeMounts:
        - {name: downloads, mountPath: /downloads, readOnly: true}
        {{- if $of.model.claim }}
        - {name: models, mountPath: /models, readOnly: true}
        {{- end }}
        {{- include "trunkline.more" (list $options.extraVolumeMounts 8) }}
      volumes:
      - {name: downloads, emptyDir: {}}
      {{- with $of.model.claim }}
      - {name: models, persistentVolumeClaim: {claimName: {{ quote . }}, readOnly: true}}
      {{- end }}
      {{- include "trunkline.more" (list $options.extraVolumes 6) }}
---
# The server has no authentication, and its route /load replaces the model. So this does not depend on networkPolicy.enabled.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "trunkline.metadata" (list . "speech" "-speech") | nindent 2 }}
spec:
  podSelector: {matchLabels: {{ $selector }}}
  # It hears unmasked audio, so it may connect nowhere unless it has to download.
  policyTypes: [Ingress{{ if not $downloads }}, Egress{{ end }}]
  ingress:
  - from:
    - podSelector: {matchLabels: {{ include "trunkline.selector" (list . (ternary "back-office" "quality" (not (empty (.Values.backOffice).enabled)))) }}}
    ports: [{port: http}]
{{- end }}
