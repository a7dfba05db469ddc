{{- if (.Values.turn).host }}
{{- $of := .Values.turn }}
{{- $options := include "trunkline.options" (list . $of) | fromJson }}
{{- $selector := include "trunkline.selector" (list . "turn") }}
{{- $peers := $of.mediaNetworks | default list }}
{{- range .Values.media.advertised }}{{ $peers = append $peers (printf "%s/32" .) }}{{ end }}
{{- /* A pod does not relay to its own machine. */}}
{{- if .Values.media.hostNetwork }}
{{- $media := dict "matchLabels" (include "trunkline.selector" (list . "media") | fromYaml) }}
{{- include "trunkline.avoid" (list $options "required" (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $media)) }}
{{- end }}
{{- $settings := (.Files.Glob "files/{turnserver.conf,allowed-peers.sh}").AsConfig }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "trunkline.metadata" (list . "turn" "-turn") | nindent 2 }}
data: {{- $settings | nindent 2 }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "trunkline.metadata" (list . "turn" "-turn") | nindent 2 }}
  {{- with $of.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $of.service.type }}
  selector: {{ $selector }}
  ports:
  - {name: turns, port: 443, targetPort: turns}
---
# A media node answers the address from which a check came. So a relayed address need not be public, and any pod serves any browser.
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "trunkline.metadata" (list . "turn" "-turn") | nindent 2 }}
spec:
  replicas: {{ include "trunkline.replicas" (list . $of.replicas) }}
  selector: {matchLabels: {{ $selector }}}
  template:
    metadata: {{- include "trunkline.podMetadata" (list . "turn" $options (dict "checksum/settings" (sha256sum $settings))) | nindent 6 }}
    spec:
      {{- include "trunkline.podBasics" (list . $options) | nindent 6 }}
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
      - {topologyKey: {{ . }}, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {{ $selector }}}}
      {{- end }}
      containers:
      - name: turn
        image: {{ include "trunkline.image" (dict "root" .) }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command:
        - sh
        - -ec
        - |
          {
            cat /settings/turnserver.conf
            bash /settings/allowed-peers.sh "$HOST_IP" $MEDIA_NETWORKS
            # In a file, because every user of the machine can read arguments.
            for file in /secret/*; do printf 'static-auth-secret=%s\n' "`cat "$file"`"; done
          } >/run/turn/turnserver.conf
          turnserver -c /run/turn/turnserver.conf "$@" &
          server=$!
          trap 'kill $server' TERM
          # SIGUSR2 makes coturn read a renewed certificate.
          while sleep 3600; do kill -USR2 $server; done &
          wait $server
        - turnserver
        args:
        - --realm={{ $of.host }}
        - --listening-ip=$(POD_IP)
        - --relay-ip=$(POD_IP)
        - --tls-listening-port=5349
        - --cert=/tls/tls.crt
        - --pkey=/tls/tls.key
        - --pidfile=/run/turn/pid
        - --db=/run/turn/db
        # By default it starts one for each processor of the machine.
        - --relay-threads=2
        - --user-quota={{ $of.userQuota }}
        - --total-quota={{ $of.totalQuota }}
        env:
        - {name: MEDIA_NETWORKS, value: {{ join " " $peers | quote }}}
        - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        {{- include "trunkline.more" (list $options.extraEnv 8) }}
        ports:
        - {name: turns, containerPort: 5349}
        readinessProbe: {tcpSocket: {port: turns}, periodSeconds: 5}
        livenessProbe: {tcpSocket: {port: turns}, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 12}
        resources: {{- toYaml $of.resources | nindent 10 }}
        securityContext: {{- include "trunkline.security" . | nindent 10 }}
        volumeMounts:
        - {name: settings, mountPath: /settings, readOnly: true}
        - {name: secret, mountPath: /secret, readOnly: true}
        - {name: tls, mountPath: /tls, readOnly: true}
        - {name: run, mountPath: /run/turn}
        {{- include "trunkline.more" (list $options.extraVolumeMounts 8) }}
      volumes:
      - {name: settings, configMap: {name: {{ include "trunkline.name" . }}-turn}}
      - {name: secret, secret: {secretName: {{ $of.secret }}, defaultMode: 0440}}
      - {name: tls, secret: {secretName: {{ $of.tlsSecret }}, defaultMode: 0440}}
      - {name: run, emptyDir: {medium: Memory}}
      {{- include "trunkline.more" (list $options.extraVolumes 6) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "trunkline.metadata" (list . "turn" "-turn") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ $selector }}}
---
# coturn's rules know no ports: without this policy a visitor could send SIP to a media node from inside media.trunks.
# So it does not depend on networkPolicy.enabled.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "trunkline.metadata" (list . "turn" "-turn") | nindent 2 }}
spec:
  podSelector: {matchLabels: {{ $selector }}}
  policyTypes: [Ingress, Egress]
  ingress:
  - ports: [{port: turns}]
  egress:
  - ports: [{port: {{ include "trunkline.webrtcPort" . }}, protocol: UDP}]
{{- end }}
