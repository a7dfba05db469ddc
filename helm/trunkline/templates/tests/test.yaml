{{- $name := include "trunkline.name" . }}
{{- $options := include "trunkline.options" (list . dict) | fromJson }}
# `helm test`: a majority of voters, topics as they must be, a gateway that is ready, and every media node answers SIP.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  {{- include "trunkline.podMetadata" (list . "test" $options (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) | nindent 2 }}
spec:
  restartPolicy: Never
  {{- include "trunkline.podBasics" (list . $options) | nindent 2 }}
  containers:
  - name: test
    image: {{ include "trunkline.image" (dict "root" . "tag" "") }}
    imagePullPolicy: {{ .Values.image.pullPolicy }}
    command: [bash, -euc]
    args:
    - |
      say() { printf '\n== %s\n' "$1"; }
      say "voters"; trunkline raft status
      say "topics"; trunkline topics check --replicas {{ .Values.kafka.replicas }} --min-in-sync {{ .Values.kafka.minInSync }}
      say "gateway"
      exec 3<>/dev/tcp/{{ $name }}-gateway/7590
      printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3
      read -r status <&3; echo "$status"; [[ $status == *" 200 "* ]]
      for node in $(getent ahostsv4 {{ $name }}-media | awk '{ print $1 }' | sort -u); do
        say "SIP at $node"
        exec 4<>"/dev/udp/$node/{{ .Values.media.ports.sip }}"
        via="SIP/2.0/UDP $(hostname -i);rport;branch=z9hG4bK$RANDOM$RANDOM"
        # One write is one packet, and so is one read.
        printf '%s\r\n' "OPTIONS sip:$node SIP/2.0" "Via: $via" 'Max-Forwards: 1' 'From: <sip:test@test.invalid>;tag=1' \
          "To: <sip:$node>" "Call-ID: $RANDOM$RANDOM" 'CSeq: 1 OPTIONS' 'Content-Length: 0' '' |
          dd bs=4096 iflag=fullblock status=none >&4
        status=$(timeout 5 dd bs=4096 count=1 status=none <&4 | head -n 1); echo "$status"; [[ $status == 'SIP/2.0 200'* ]]
      done
    env: [{name: TRUNKLINE_DATA_DIR, value: /settings}]
    {{- with include "trunkline.secret" . }}
    {{- . | nindent 4 }}
    {{- end }}
    resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 256Mi}}
    securityContext: {{- include "trunkline.security" . | nindent 6 }}
    volumeMounts:
    - {name: settings, mountPath: /settings}
    {{- with include "trunkline.mounts" (list . "gateway") }}
    {{- trim . | nindent 4 }}
    {{- end }}
  volumes:
  - {name: settings, configMap: {name: {{ $name }}, items: [{key: of_gateway.toml, path: trunkline.toml}]}}
  {{- with include "trunkline.volumes" (list . "gateway") }}
  {{- trim . | nindent 2 }}
  {{- end }}
