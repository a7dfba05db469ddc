# Runbook: docs/runbooks/alerts.md. A series begins with the first thing that it counts, which `increase` does not see:
# what was not there five minutes ago counts whole.
groups:
- name: trunkline
  rules:
  - alert: TrunklineNoLeader
    expr: (sum by (namespace) (trunkline_agent_state_raft_leads) or 0 * count by (namespace) (up{job="agent-state"})) < 1
    for: 15s
    labels: {severity: critical}
    annotations: {summary: "No voter leads agent-state in {{ $labels.namespace }}: callers wait and no agent is reserved"}
  - alert: TrunklineVoterDown
    expr: up{job="agent-state"} == 0
    for: 1m
    labels: {severity: warning}
    annotations: {summary: "Voter {{ $labels.pod }} does not answer; of three voters one may be away, of five two"}
  - alert: TrunklineMediaDown
    expr: up{job="media"} == 0
    for: 30s
    labels: {severity: critical}
    annotations: {summary: "Media node {{ $labels.pod }} does not answer: other nodes take over its calls, and new ones go to them"}
  - alert: TrunklineCallsLost
    expr: |
      sum by (namespace) (
        (trunkline_media_contacts_ended_total{cause="media_lost"} unless trunkline_media_contacts_ended_total{cause="media_lost"} offset 5m)
        or increase(trunkline_media_contacts_ended_total{cause="media_lost"}[5m])
      ) > 0
    labels: {severity: critical}
    annotations: {summary: "{{ $value | printf \"%.0f\" }} calls in {{ $labels.namespace }} ended in the last 5 minutes because their media node was lost"}
  - alert: TrunklineCallsRefused
    # A call is refused before it has a contact, or its contact ends at once.
    expr: |
      sum by (namespace) (
        increase(trunkline_media_sip_messages_refused_total{reason="overloaded"}[5m])
        or increase(trunkline_media_contacts_ended_total{cause="overloaded"}[5m])
      ) > 0
    for: 1m
    labels: {severity: warning}
    annotations: {summary: "Media in {{ $labels.namespace }} has no room for {{ $value | printf \"%.0f\" }} calls of the last 5 minutes"}
  - alert: TrunklineCallLimitReached
    expr: |
      sum by (namespace, limit) (
        (trunkline_media_call_limits_reached_total unless trunkline_media_call_limits_reached_total offset 1h)
        or increase(trunkline_media_call_limits_reached_total[1h])
      ) > 0
    labels: {severity: warning}
    annotations: {summary: "Outbound calls in {{ $labels.namespace }} have reached the limit {{ $labels.limit }}: this may be toll fraud"}
  - alert: TrunklineLogAway
    expr: sum by (namespace, pod) (trunkline_log_spool_bytes) > 0
    for: 1m
    labels: {severity: critical}
    annotations: {summary: "Kafka takes nothing from {{ $labels.pod }}: facts wait on its disk; when that is full, new calls are refused"}
  - alert: TrunklineLogFails
    expr: sum by (namespace, log) (increase(trunkline_log_appends_failed_total[5m])) > 0
    for: 1m
    labels: {severity: warning}
    annotations: {summary: "Kafka refuses records of the log {{ $labels.log }}"}
  - alert: TrunklinePersonalDataUnsealed
    expr: sum by (namespace, log, field) (trunkline_log_appends_unsealed_total) > 0
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.field }} was sent to the log {{ $labels.log }} in the clear, where no erasure reaches it"}
  - alert: TrunklineLogSlow
    expr: histogram_quantile(0.99, sum by (namespace, le) (rate(trunkline_log_append_duration_seconds_bucket[5m]))) > 0.25
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "One record in a hundred takes {{ $value | humanizeDuration }} to be written: callers wait as long for their answer"}
  - alert: TrunklineOutboxBehind
    expr: max by (namespace) (trunkline_agent_state_outbox_lag) > 10000
    for: 2m
    labels: {severity: warning}
    annotations: {summary: "{{ $value | printf \"%.0f\" }} decisions of agent-state are not in Kafka yet: reports and invoices lack them"}
  - alert: TrunklineOwnerRestarts
    expr: sum by (namespace, job) (increase(trunkline_host_owner_restarts_total[10m])) > 3
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.job }} began again {{ $value | printf \"%.0f\" }} times in 10 minutes"}
  - alert: TrunklineWorkUnpriced
    expr: |
      sum by (namespace, reason) (
        (trunkline_billing_items_unrated_total unless trunkline_billing_items_unrated_total offset 1h)
        or increase(trunkline_billing_items_unrated_total[1h])
      ) > 0
    labels: {severity: warning}
    annotations: {summary: "{{ $value | printf \"%.0f\" }} pieces of work have no price ({{ $labels.reason }}): they are on no invoice"}
  - alert: TrunklineGatewayFails
    expr: sum by (namespace) (rate(trunkline_gateway_requests_total{status=~"5.."}[5m])) > 0.05 * sum by (namespace) (rate(trunkline_gateway_requests_total[5m]))
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "More than one request in twenty to the gateway fails"}
  - alert: TrunklineNoMetrics
    expr: absent(trunkline_process_ready)
    for: 5m
    labels: {severity: critical}
    annotations: {summary: "Prometheus has no metrics of any Trunkline process: the cluster is gone, or it is not scraped"}
  - alert: TrunklineServiceAbsent
    expr: |
      max by (namespace, job) (last_over_time(up{job=~"agent-state|back-office|billing|channels|dialler|directory|gateway|media|quality|reporting|routing|workforce"}[6h]))
      unless max by (namespace, job) (up{job=~"agent-state|back-office|billing|channels|dialler|directory|gateway|media|quality|reporting|routing|workforce"})
    for: 2m
    labels: {severity: critical}
    annotations: {summary: "{{ $labels.job }} in {{ $labels.namespace }} has no pod with an address: all are pending or deleted"}
  - alert: TrunklineServiceDown
    expr: max by (namespace, job) (up{job=~"back-office|billing|channels|dialler|directory|gateway|quality|reporting|routing|workforce"}) == 0
    for: 1m
    labels: {severity: critical}
    annotations: {summary: "No pod of {{ $labels.job }} in {{ $labels.namespace }} answers"}
  - alert: TrunklineNoMediaNode
    expr: count by (namespace) (trunkline_process_ready) unless sum by (namespace) (trunkline_process_ready{job="media"}) > 0
    for: 30s
    labels: {severity: critical}
    annotations: {summary: "No media node in {{ $labels.namespace }} is ready: callers get no answer"}
  - alert: TrunklineNoRoutingOwner
    expr: max by (namespace) (trunkline_agent_state_leases_vacant{kind="routing"} and on (namespace, pod) trunkline_agent_state_raft_leads == 1) > 0
    for: 30s
    labels: {severity: critical}
    annotations: {summary: "{{ $value }} cells in {{ $labels.namespace }} have no routing owner: their callers wait and no phone rings"}
  - alert: TrunklineNoOwner
    expr: |
      max by (namespace, kind) (
        trunkline_agent_state_leases_vacant{kind=~"billing|channels|dialler|directory|quality|reports|workforce"} and on (namespace, pod) trunkline_agent_state_raft_leads == 1
      ) > 0
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "{{ $value }} leases of {{ $labels.kind }} in {{ $labels.namespace }} have no holder"}
  - alert: TrunklineCallersWaitBesideFreeAgents
    expr: |
      sum by (namespace, pod) (trunkline_routing_contacts_unoffered) > 0
      unless sum by (namespace, pod) (increase(trunkline_routing_offers_made_total[1m])) > 0
    for: 2m
    labels: {severity: critical}
    annotations: {summary: "{{ $value }} contacts at {{ $labels.pod }} wait in queues with available agents, and no offer is made"}
  - alert: TrunklineNotReady
    expr: trunkline_component_ready == 0
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.component }} of {{ $labels.pod }} is not ready; its /readyz says why"}
  - alert: TrunklineAudioLoss
    expr: |
      sum by (namespace, pod) (rate(trunkline_media_rtp_packets_lost_total[5m]))
      > 0.02 * sum by (namespace, pod) (rate(trunkline_media_rtp_packets_received_total[5m]))
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "More than 2 % of the audio packets to {{ $labels.pod }} are lost: conversations break up"}
  - alert: TrunklineHistoryMismatch
    expr: max by (namespace) (trunkline_history_mismatch) == 1
    labels: {severity: critical}
    annotations: {summary: "Voters, log and archive in {{ $labels.namespace }} are not of one history: nothing is served"}
  - alert: TrunklineArchiveFails
    expr: sum by (namespace) (increase(trunkline_log_archive_failures_total[5m])) > 0
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "The archive in {{ $labels.namespace }} fails: Kafka has the only copy of new records"}
  - alert: TrunklineArchiveBehind
    expr: trunkline_log_archive_lag_seconds > 3 * trunkline_log_archive_recovery_point_seconds
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "The archive's recovery point is {{ $value | humanizeDuration }} old: a loss of Kafka would lose that much"}
  - alert: TrunklineStoreRefused
    expr: max by (namespace, store) (trunkline_store_refused) == 1
    labels: {severity: critical}
    annotations: {summary: "The store of {{ $labels.store }} in {{ $labels.namespace }} is refused: it is empty, foreign or unfit, or the master key is wrong"}
  - alert: TrunklineStoreAway
    expr: max by (namespace, store) (trunkline_store_away) == 1
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "The store of {{ $labels.store }} in {{ $labels.namespace }} cannot be reached or written"}
  - alert: TrunklineBackupOld
    expr: max by (namespace) (trunkline_backup_age_seconds) > 26 * 3600
    for: 5m
    labels: {severity: critical}
    annotations: {summary: "No backup in {{ $labels.namespace }} has succeeded for {{ $value | humanizeDuration }}"}
  - alert: TrunklineBackupUnverified
    expr: max by (namespace) (trunkline_backup_verified_age_seconds) > 192 * 3600
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "No backup in {{ $labels.namespace }} has passed a trial restore for {{ $value | humanizeDuration }}"}
  - alert: TrunklineDiskLow
    expr: |
      trunkline_process_disk_state == 1
      or predict_linear(trunkline_process_disk_free_bytes[1h], 4 * 3600) < 0 and trunkline_process_disk_free_bytes < 0.3 * trunkline_process_disk_size_bytes
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "The disk of {{ $labels.pod }} is low on space, or will be full within four hours"}
  - alert: TrunklineDiskFull
    expr: trunkline_process_disk_state == 2
    labels: {severity: critical}
    annotations: {summary: "The disk of {{ $labels.pod }} is full: a media node refuses new calls"}
  - alert: TrunklineClockWrong
    expr: abs(trunkline_process_clock_offset_seconds) > 5
    for: 1m
    labels: {severity: critical}
    annotations: {summary: "The clock of {{ $labels.pod }} differs from the cluster's time by {{ $value | humanizeDuration }}"}
  - alert: TrunklineClockJumped
    expr: max by (namespace) (trunkline_process_clock_jump_seconds) > 0
    labels: {severity: critical}
    annotations: {summary: "The time in {{ $labels.namespace }} has jumped ahead by {{ $value | humanizeDuration }}: check it before retention follows"}
  - alert: TrunklineCertificateExpiring
    expr: min by (namespace, job, certificate) (trunkline_tls_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "The {{ $labels.certificate }} certificate of {{ $labels.job }} expires in {{ $value | humanizeDuration }}"}
  - alert: TrunklineCertificateAboutToExpire
    expr: min by (namespace, job, certificate) (trunkline_tls_certificate_expiry_timestamp_seconds) - time() < 2 * 86400
    labels: {severity: critical}
    annotations: {summary: "The {{ $labels.certificate }} certificate of {{ $labels.job }} expires within two days, or has expired"}
  - alert: TrunklineFileDescriptorsLow
    expr: process_open_fds > 0.8 * process_max_fds and on (namespace, pod) trunkline_process_ready
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.pod }} uses more than 80 % of its file descriptors: at the limit, calls and connections fail"}
  - alert: TrunklineInboxFails
    expr: max by (namespace, inbox) (trunkline_channels_inbox_failing) == 1
    for: 10m
    labels: {severity: critical}
    annotations: {summary: "Inbox {{ $labels.inbox }} cannot receive or send: customers' messages go unanswered"}
  - alert: TrunklineRepliesNotSent
    expr: |
      min_over_time(trunkline_channels_messages_queued[15m]) > 0
      unless on (namespace, pod) sum by (namespace, pod) (increase(trunkline_channels_messages_statuses_total[15m])) > 0
    for: 15m
    labels: {severity: warning}
    annotations: {summary: "{{ $value }} replies at {{ $labels.pod }} wait to be sent, and none has left"}
  - alert: TrunklineCompanyMoveUnfinished
    expr: sum by (namespace, resource, cell) (trunkline_host_companies_awaited) > 0
    for: 3m
    labels: {severity: warning}
    annotations: {summary: "{{ $value }} companies have moved to cell {{ $labels.cell }}, and {{ $labels.resource }} does not serve them yet"}
  - alert: TrunklineCampaignPausedByAlarm
    expr: sum by (namespace) (trunkline_dialler_alarms) > 0
    for: 1m
    labels: {severity: warning}
    annotations: {summary: "The dialler in {{ $labels.namespace }} has paused {{ $value }} campaigns"}
  - alert: TrunklineCampaignOverAbandonLimit
    expr: sum by (namespace) (trunkline_dialler_over_limit) > 0
    for: 1m
    labels: {severity: critical}
    annotations: {summary: "{{ $value }} campaigns in {{ $labels.namespace }} are over their abandon limit"}
  - alert: TrunklineSpeechAnalysisBehind
    expr: max by (namespace, stage) (trunkline_quality_speech_delay) > 3600
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "A recording in {{ $labels.namespace }} has waited {{ $value | humanizeDuration }} at the stage {{ $labels.stage }}"}
  - alert: TrunklineTextToSpeechFails
    expr: sum by (namespace, engine) (increase(trunkline_media_tts_texts_total{outcome="failed"}[2m])) > 0
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.engine }} fails to speak prompts in {{ $labels.namespace }}"}
  - alert: TrunklineBotsFailing
    expr: sum by (namespace) (increase(trunkline_media_bot_conversations_total{outcome="failed"}[5m])) > 0.2 * sum by (namespace) (increase(trunkline_media_bot_conversations_total[5m]))
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "More than a fifth of the conversations with voice bots in {{ $labels.namespace }} fail"}
  - alert: TrunklineWebhookBehind
    expr: max by (namespace, webhook) (trunkline_webhooks_delay_seconds) > 3600
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "Webhook {{ $labels.webhook }} is {{ $value | humanizeDuration }} behind"}
  - alert: TrunklineWebhookDisabled
    expr: max by (namespace, webhook) (trunkline_webhooks_disabled) == 1
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "Webhook {{ $labels.webhook }} is disabled: its client gets no events"}
