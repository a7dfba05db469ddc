# promtool test rules: for each alert, series that must raise it, and the moment before it must.
rule_files: [alerts.yaml]
evaluation_interval: 15s
tests:
- name: all is well
  interval: 15s
  input_series:
  - {series: 'trunkline_agent_state_raft_leads{namespace="t", pod="a-0"}', values: '1x80'}
  - {series: 'trunkline_agent_state_raft_leads{namespace="t", pod="a-1"}', values: '0x80'}
  - {series: 'up{job="agent-state", namespace="t", pod="a-0"}', values: '1x80'}
  - {series: 'up{job="media", namespace="t", pod="m-0"}', values: '1x80'}
  - {series: 'trunkline_media_contacts_ended_total{cause="completed", namespace="t"}', values: '0+9x80'}
  - {series: 'trunkline_media_contacts_ended_total{cause="media_lost", namespace="t"}', values: '3x80'}   # long ago
  - {series: 'trunkline_log_spool_bytes{namespace="t", pod="m-0"}', values: '0x80'}
  - {series: 'trunkline_log_append_duration_seconds_bucket{namespace="t", le="0.01"}', values: '0+100x80'}
  - {series: 'trunkline_log_append_duration_seconds_bucket{namespace="t", le="+Inf"}', values: '0+100x80'}
  - {series: 'trunkline_gateway_requests_total{namespace="t", status="200"}', values: '0+100x80'}
  - {series: 'trunkline_gateway_requests_total{namespace="t", status="503"}', values: '0+4x80'}
  - {series: 'trunkline_agent_state_outbox_lag{namespace="t", pod="a-0"}', values: '9999x80'}
  - {series: 'trunkline_host_owner_restarts_total{namespace="t", job="billing"}', values: '0x20 3x60'}
  alert_rule_test:
  - {eval_time: 15m, alertname: TrunklineNoLeader}
  - {eval_time: 15m, alertname: TrunklineVoterDown}
  - {eval_time: 15m, alertname: TrunklineMediaDown}
  - {eval_time: 15m, alertname: TrunklineCallsLost}
  - {eval_time: 15m, alertname: TrunklineLogAway}
  - {eval_time: 15m, alertname: TrunklineLogSlow}
  - {eval_time: 15m, alertname: TrunklineOutboxBehind}
  - {eval_time: 6m, alertname: TrunklineOwnerRestarts}
  - {eval_time: 15m, alertname: TrunklineGatewayFails}

- name: voters without a leader, and voters that are all gone
  interval: 15s
  input_series:
  - {series: 'trunkline_agent_state_raft_leads{namespace="t", pod="a-0"}', values: '1x8 0x20'}
  - {series: 'trunkline_agent_state_raft_leads{namespace="t", pod="a-1"}', values: '0x28'}
  - {series: 'up{job="agent-state", namespace="t", pod="a-0"}', values: '1x28'}
  - {series: 'up{job="agent-state", namespace="gone", pod="a-0"}', values: '0x28'}
  alert_rule_test:
  - eval_time: 2m
    alertname: TrunklineNoLeader
    exp_alerts:
    - exp_labels: {severity: critical, namespace: gone}
      exp_annotations: {summary: "No voter leads agent-state in gone: callers wait and no agent is reserved"}
  - eval_time: 3m
    alertname: TrunklineNoLeader
    exp_alerts:
    - exp_labels: {severity: critical, namespace: gone}
      exp_annotations: {summary: "No voter leads agent-state in gone: callers wait and no agent is reserved"}
    - exp_labels: {severity: critical, namespace: t}
      exp_annotations: {summary: "No voter leads agent-state in t: callers wait and no agent is reserved"}
  - {eval_time: 45s, alertname: TrunklineVoterDown}
  - eval_time: 1m
    alertname: TrunklineVoterDown
    exp_alerts:
    - exp_labels: {severity: warning, job: agent-state, namespace: gone, pod: a-0}
      exp_annotations: {summary: "Voter a-0 does not answer; of three voters one may be away, of five two"}

- name: a media node dies with its calls
  interval: 15s
  input_series:
  - {series: 'up{job="media", namespace="t", pod="m-0"}', values: '1x4 0x40'}
  - {series: 'trunkline_media_contacts_ended_total{cause="media_lost", namespace="t", pod="m-1"}', values: '_x8 4x40'}
  - {series: 'trunkline_media_contacts_ended_total{cause="overloaded", namespace="t", pod="m-1"}', values: '0+1x48'}
  alert_rule_test:
  - {eval_time: 1m, alertname: TrunklineMediaDown}
  - {eval_time: 1m45s, alertname: TrunklineCallsLost}
  - eval_time: 2m
    alertname: TrunklineMediaDown
    exp_alerts:
    - exp_labels: {severity: critical, job: media, namespace: t, pod: m-0}
      exp_annotations: {summary: "Media node m-0 does not answer: other nodes take over its calls, and new ones go to them"}
  - eval_time: 5m
    alertname: TrunklineCallsLost
    exp_alerts:
    - exp_labels: {severity: critical, namespace: t}
      exp_annotations: {summary: "4 calls in t ended in the last 5 minutes because their media node was lost"}
  - eval_time: 6m
    alertname: TrunklineCallsRefused
    exp_alerts:
    - exp_labels: {severity: warning, namespace: t}
      exp_annotations: {summary: "Media in t has no room for 20 calls of the last 5 minutes"}

- name: an agent reaches its daily limit of calls
  interval: 1m
  input_series:
  - {series: 'trunkline_media_call_limits_reached_total{limit="calls_per_agent", namespace="t", pod="m-0"}', values: '_x4 1x80'}
  alert_rule_test:
  - {eval_time: 3m, alertname: TrunklineCallLimitReached}
  - eval_time: 6m
    alertname: TrunklineCallLimitReached
    exp_alerts:
    - exp_labels: {severity: warning, namespace: t, limit: calls_per_agent}
      exp_annotations: {summary: "Outbound calls in t have reached the limit calls_per_agent: this may be toll fraud"}
  - {eval_time: 70m, alertname: TrunklineCallLimitReached}

- name: Personal data is written in the clear
  interval: 15s
  input_series:
  - {series: 'trunkline_log_appends_unsealed_total{namespace="t", log="agents", field="agents.ContactNoted.note", pod="a-0"}', values: '_x4 1x10'}
  alert_rule_test:
  - {eval_time: 30s, alertname: TrunklinePersonalDataUnsealed}
  - eval_time: 2m
    alertname: TrunklinePersonalDataUnsealed
    exp_alerts:
    - exp_labels: {severity: warning, namespace: t, log: agents, field: agents.ContactNoted.note}
      exp_annotations: {summary: "agents.ContactNoted.note was sent to the log agents in the clear, where no erasure reaches it"}
- name: Kafka is away, then slow
  interval: 15s
  input_series:
  - {series: 'trunkline_log_spool_bytes{namespace="t", pod="m-0"}', values: '0x4 4096x40'}
  - {series: 'trunkline_log_appends_failed_total{namespace="t", log="routing", pod="r-0"}', values: '0x4 0+2x40'}
  - {series: 'trunkline_log_append_duration_seconds_bucket{namespace="t", le="0.25"}', values: '0+98x60'}
  - {series: 'trunkline_log_append_duration_seconds_bucket{namespace="t", le="1"}', values: '0+100x60'}
  - {series: 'trunkline_log_append_duration_seconds_bucket{namespace="t", le="+Inf"}', values: '0+100x60'}
  - {series: 'trunkline_agent_state_outbox_lag{namespace="t", pod="a-0"}', values: '0x4 20000x40'}
  alert_rule_test:
  - {eval_time: 2m, alertname: TrunklineLogAway}
  - eval_time: 3m
    alertname: TrunklineLogAway
    exp_alerts:
    - exp_labels: {severity: critical, namespace: t, pod: m-0}
      exp_annotations: {summary: "Kafka takes nothing from m-0: facts wait on its disk; when that is full, new calls are refused"}
  - eval_time: 4m
    alertname: TrunklineLogFails
    exp_alerts:
    - exp_labels: {severity: warning, namespace: t, log: routing}
      exp_annotations: {summary: "Kafka refuses records of the log routing"}
  - eval_time: 10m
    alertname: TrunklineLogSlow
    exp_alerts:
    - exp_labels: {severity: warning, namespace: t}
      exp_annotations: {summary: "One record in a hundred takes 625ms to be written: callers wait as long for their answer"}
  - eval_time: 5m
    alertname: TrunklineOutboxBehind
    exp_alerts:
    - exp_labels: {severity: warning, namespace: t}
      exp_annotations: {summary: "20000 decisions of agent-state are not in Kafka yet: reports and invoices lack them"}

- name: an owner that begins again and again, work without a price, a gateway that fails
  interval: 1m
  input_series:
  - {series: 'trunkline_host_owner_restarts_total{namespace="t", job="billing"}', values: '0+1x60'}
  - {series: 'trunkline_billing_items_unrated_total{namespace="t", reason="no contract"}', values: '_x30 1x40'}
  - {series: 'trunkline_gateway_requests_total{namespace="t", status="200"}', values: '0+90x60'}
  - {series: 'trunkline_gateway_requests_total{namespace="t", status="503"}', values: '0+10x60'}
  alert_rule_test:
  - eval_time: 20m
    alertname: TrunklineOwnerRestarts
    exp_alerts:
    - exp_labels: {severity: warning, namespace: t, job: billing}
      exp_annotations: {summary: "billing began again 10 times in 10 minutes"}
  - {eval_time: 29m, alertname: TrunklineWorkUnpriced}
  - eval_time: 40m
    alertname: TrunklineWorkUnpriced
    exp_alerts:
    - exp_labels: {severity: warning, namespace: t, reason: no contract}
      exp_annotations: {summary: "1 pieces of work have no price (no contract): they are on no invoice"}
  - eval_time: 20m
    alertname: TrunklineGatewayFails
    exp_alerts:
    - exp_labels: {severity: warning, namespace: t}
      exp_annotations: {summary: "More than one request in twenty to the gateway fails"}

# The tests below list every alert that fires, so each also shows that the others stay quiet.
- name: nothing is scraped
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x4 stale'}
  promql_expr_test:
  - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 5m
    exp_samples: []
  - expr: *firing
    eval_time: 7m
    exp_samples:
    - {labels: '{alertname="TrunklineNoMetrics"}', value: 1}

- name: the pods of one service vanish, and those of another do not answer
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'up{namespace="t", job="routing", pod="r-0"}', values: '1x4 stale'}
  - {series: 'up{namespace="t", job="billing", pod="b-0"}', values: '1x4 0x80'}
  - {series: 'up{namespace="t", job="gateway", pod="g-0"}', values: '0x84'}
  - {series: 'up{namespace="t", job="gateway", pod="g-1"}', values: '1x84'}
  promql_expr_test:
  - expr: *firing
    eval_time: 2m
    exp_samples: []
  - expr: *firing
    eval_time: 20m
    exp_samples:
    - {labels: '{alertname="TrunklineServiceAbsent"}', value: 1}
    - {labels: '{alertname="TrunklineServiceDown"}', value: 1}

- name: the last media node is not ready
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x8 0x20'}
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-1"}', values: '0x28'}
  promql_expr_test:
  - expr: *firing
    eval_time: 2m
    exp_samples: []
  - expr: *firing
    eval_time: 3m
    exp_samples:
    - {labels: '{alertname="TrunklineNoMediaNode"}', value: 1}

- name: no media node exists
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="routing", pod="r-0"}', values: '1x8'}
  promql_expr_test:
  - expr: *firing
    eval_time: 1m
    exp_samples:
    - {labels: '{alertname="TrunklineNoMediaNode"}', value: 1}

- name: leases are vacant; a follower's view does not count
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_agent_state_raft_leads{namespace="t", pod="a-0"}', values: '1x160'}
  - {series: 'trunkline_agent_state_raft_leads{namespace="t", pod="a-1"}', values: '0x60'}
  - {series: 'trunkline_agent_state_leases_vacant{namespace="t", pod="a-1", kind="routing"}', values: '1x60'}
  - {series: 'trunkline_agent_state_leases_vacant{namespace="t", pod="a-0", kind="routing"}', values: '0 1 0x6 1x52'}
  - {series: 'trunkline_agent_state_leases_vacant{namespace="t", pod="a-0", kind="billing"}', values: '1x60'}
  promql_expr_test:
  - expr: *firing
    eval_time: 2m
    exp_samples: []
  - expr: *firing
    eval_time: 3m
    exp_samples:
    - {labels: '{alertname="TrunklineNoRoutingOwner"}', value: 1}
  - expr: *firing
    eval_time: 6m
    exp_samples:
    - {labels: '{alertname="TrunklineNoRoutingOwner"}', value: 1}
    - {labels: '{alertname="TrunklineNoOwner"}', value: 1}

- name: callers wait beside free agents once the offers stop
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_routing_contacts_unoffered{namespace="t", pod="r-0"}', values: '7x60'}
  - {series: 'trunkline_routing_offers_made_total{namespace="t", pod="r-0"}', values: '0+3x20 60x40'}
  promql_expr_test:
  - expr: *firing
    eval_time: 6m
    exp_samples: []
  - expr: *firing
    eval_time: 9m
    exp_samples:
    - {labels: '{alertname="TrunklineCallersWaitBesideFreeAgents"}', value: 1}

- name: a component stays unready, and audio is lost
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_component_ready{namespace="t", pod="p-0", component="reporting/fold"}', values: '0x60'}
  - {series: 'trunkline_media_rtp_packets_lost_total{namespace="t", pod="m-0"}', values: '0+30x60'}
  - {series: 'trunkline_media_rtp_packets_received_total{namespace="t", pod="m-0"}', values: '0+1000x60'}
  - {series: 'trunkline_media_rtp_packets_lost_total{namespace="t", pod="m-1"}', values: '0+10x60'}
  - {series: 'trunkline_media_rtp_packets_received_total{namespace="t", pod="m-1"}', values: '0+1000x60'}
  promql_expr_test:
  - expr: *firing
    eval_time: 9m
    exp_samples: []
  - expr: *firing
    eval_time: 12m
    exp_samples:
    - {labels: '{alertname="TrunklineNotReady"}', value: 1}
    - {labels: '{alertname="TrunklineAudioLoss"}', value: 1}

- name: the archive fails and falls behind
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_log_archive_failures_total{namespace="t", pod="d-0"}', values: '0+1x80'}
  - {series: 'trunkline_log_archive_lag_seconds{namespace="t", pod="d-0"}', values: '0+15x80'}
  - {series: 'trunkline_log_archive_recovery_point_seconds{namespace="t", pod="d-0"}', values: '60x80'}
  promql_expr_test:
  - expr: *firing
    eval_time: 7m
    exp_samples: []
  - expr: *firing
    eval_time: 12m
    exp_samples:
    - {labels: '{alertname="TrunklineArchiveFails"}', value: 1}
    - {labels: '{alertname="TrunklineArchiveBehind"}', value: 1}

- name: the histories differ
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_history_mismatch{namespace="t", pod="a-0"}', values: '0x4 1x8'}
  promql_expr_test:
  - expr: *firing
    eval_time: 1m
    exp_samples: []
  - expr: *firing
    eval_time: 2m
    exp_samples:
    - {labels: '{alertname="TrunklineHistoryMismatch"}', value: 1}

- name: one disk is low and then full, one fills fast, and one is only well used
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_process_disk_state{namespace="t", pod="m-0"}', values: '1x60 2x20'}
  - {series: 'trunkline_process_disk_free_bytes{namespace="t", pod="m-1"}', values: '250-1x80'}
  - {series: 'trunkline_process_disk_size_bytes{namespace="t", pod="m-1"}', values: '1000x80'}
  - {series: 'trunkline_process_disk_free_bytes{namespace="t", pod="m-2"}', values: '250x80'}
  - {series: 'trunkline_process_disk_size_bytes{namespace="t", pod="m-2"}', values: '1000x80'}
  promql_expr_test:
  - expr: *firing
    eval_time: 9m
    exp_samples: []
  - expr: *firing
    eval_time: 12m
    exp_samples:
    - {labels: '{alertname="TrunklineDiskLow"}', value: 2}
  - expr: *firing
    eval_time: 16m
    exp_samples:
    - {labels: '{alertname="TrunklineDiskLow"}', value: 1}
    - {labels: '{alertname="TrunklineDiskFull"}', value: 1}

- name: one clock is ahead, one behind and one nearly right, and then the time jumps
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x80'}
  - {series: 'trunkline_process_clock_offset_seconds{namespace="t", pod="m-0"}', values: '0x20 3600x20 0x40'}
  - {series: 'trunkline_process_clock_offset_seconds{namespace="t", pod="m-1"}', values: '0x20 -7x20 0x40'}
  - {series: 'trunkline_process_clock_offset_seconds{namespace="t", pod="m-2"}', values: '2x80'}
  - {series: 'trunkline_process_clock_jump_seconds{namespace="t", pod="m-0"}', values: '0x50 31536000x30'}
  promql_expr_test:
  - expr: *firing
    eval_time: 4m
    exp_samples: []
  - expr: *firing
    eval_time: 8m
    exp_samples:
    - {labels: '{alertname="TrunklineClockWrong"}', value: 2}
  - expr: *firing
    eval_time: 15m
    exp_samples:
    - {labels: '{alertname="TrunklineClockJumped"}', value: 1}

- name: a certificate has 30 days left, then 10, then 1
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_tls_certificate_expiry_timestamp_seconds{namespace="t", job="media", certificate="sip"}', values: '2592000x60 864000x60 86400x20'}
  promql_expr_test:
  - expr: *firing
    eval_time: 15m
    exp_samples: []
  - expr: *firing
    eval_time: 29m
    exp_samples:
    - {labels: '{alertname="TrunklineCertificateExpiring"}', value: 1}
  - expr: *firing
    eval_time: 32m
    exp_samples:
    - {labels: '{alertname="TrunklineCertificateExpiring"}', value: 1}
    - {labels: '{alertname="TrunklineCertificateAboutToExpire"}', value: 1}

- name: file descriptors run out; another program's do not count
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'process_open_fds{namespace="t", pod="m-0"}', values: '900x40'}
  - {series: 'process_max_fds{namespace="t", pod="m-0"}', values: '1024x40'}
  - {series: 'process_open_fds{namespace="t", pod="other"}', values: '900x40'}
  - {series: 'process_max_fds{namespace="t", pod="other"}', values: '1024x40'}
  promql_expr_test:
  - expr: *firing
    eval_time: 4m
    exp_samples: []
  - expr: *firing
    eval_time: 6m
    exp_samples:
    - {labels: '{alertname="TrunklineFileDescriptorsLow"}', value: 1}

- name: an inbox fails, and one cell's replies stay queued
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_channels_inbox_failing{namespace="t", inbox="inb_mail"}', values: '1x80'}
  - {series: 'trunkline_channels_messages_queued{namespace="t", pod="c-0"}', values: '4x80'}
  - {series: 'trunkline_channels_messages_queued{namespace="t", pod="c-1"}', values: '4x80'}
  - {series: 'trunkline_channels_messages_statuses_total{namespace="t", pod="c-1"}', values: '0+1x80'}
  promql_expr_test:
  - expr: *firing
    eval_time: 9m
    exp_samples: []
  - expr: *firing
    eval_time: 17m
    exp_samples:
    - {labels: '{alertname="TrunklineInboxFails"}', value: 1}
    - {labels: '{alertname="TrunklineRepliesNotSent"}', value: 1}

- name: a campaign is paused, one is over its limit, and transcripts fall behind
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_host_companies_awaited{namespace="t", resource="dialler", cell="1"}', values: '0x8 1x32'}
  - {series: 'trunkline_dialler_alarms{namespace="t", cell="0"}', values: '0x16 1x24'}
  - {series: 'trunkline_dialler_over_limit{namespace="t", cell="0"}', values: '0x16 1x24'}
  - {series: 'trunkline_quality_speech_delay{namespace="t", cell="0", stage="transcript"}', values: '3500+15x40'}
  promql_expr_test:
  - expr: *firing
    eval_time: 4m
    exp_samples: []
  - expr: *firing
    eval_time: 8m
    exp_samples:
    - {labels: '{alertname="TrunklineCompanyMoveUnfinished"}', value: 1}
    - {labels: '{alertname="TrunklineCampaignPausedByAlarm"}', value: 1}
    - {labels: '{alertname="TrunklineCampaignOverAbandonLimit"}', value: 1}
    - {labels: '{alertname="TrunklineSpeechAnalysisBehind"}', value: 1}

- name: one webhook is behind and one is disabled
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_webhooks_delay_seconds{namespace="t", webhook="crm"}', values: '3500+15x40'}
  - {series: 'trunkline_webhooks_disabled{namespace="t", webhook="old"}', values: '1x40'}
  promql_expr_test:
  - expr: *firing
    eval_time: 4m
    exp_samples: []
  - expr: *firing
    eval_time: 8m
    exp_samples:
    - {labels: '{alertname="TrunklineWebhookBehind"}', value: 1}
    - {labels: '{alertname="TrunklineWebhookDisabled"}', value: 1}

- name: text-to-speech fails for minutes
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_media_tts_texts_total{namespace="t", engine="piper", outcome="failed"}', values: '0+1x40'}
  promql_expr_test:
  - expr: *firing
    eval_time: 4m
    exp_samples: []
  - expr: *firing
    eval_time: 8m
    exp_samples:
    - {labels: '{alertname="TrunklineTextToSpeechFails"}', value: 1}

- name: voice bots fail now and then, and later often
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x160'}
  - {series: 'trunkline_media_bot_conversations_total{namespace="t", outcome="resolved"}', values: '0+9x160'}
  - {series: 'trunkline_media_bot_conversations_total{namespace="t", outcome="failed"}', values: '0+1x80 89+9x79'}
  promql_expr_test:
  - expr: *firing
    eval_time: 20m
    exp_samples: []
  - expr: *firing
    eval_time: 35m
    exp_samples:
    - {labels: '{alertname="TrunklineBotsFailing"}', value: 1}

- name: calls are refused before they have a contact
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x40'}
  - {series: 'trunkline_media_sip_messages_refused_total{namespace="t", pod="m-0", reason="malformed"}', values: '0+5x40'}
  - {series: 'trunkline_media_sip_messages_refused_total{namespace="t", pod="m-0", reason="overloaded"}', values: '_x16 1+9x24'}
  promql_expr_test:
  - expr: *firing
    eval_time: 3m
    exp_samples: []
  - expr: *firing
    eval_time: 7m
    exp_samples:
    - {labels: '{alertname="TrunklineCallsRefused"}', value: 1}

- name: one pod refuses the key store, and the store of messages is away for a moment and then for long
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x80'}
  - {series: 'trunkline_store_refused{namespace="t", pod="m-0", store="keys"}', values: '0x80'}
  - {series: 'trunkline_store_refused{namespace="t", pod="m-1", store="keys"}', values: '0x28 1x52'}
  - {series: 'trunkline_store_away{namespace="t", pod="c-0", store="messages"}', values: '1x12 0x12 1x55'}
  promql_expr_test:
  - expr: *firing
    eval_time: 6m
    exp_samples: []
  - expr: *firing
    eval_time: 8m
    exp_samples:
    - {labels: '{alertname="TrunklineStoreRefused"}', value: 1}
  - expr: *firing
    eval_time: 12m
    exp_samples:
    - {labels: '{alertname="TrunklineStoreAway"}', value: 1}
    - {labels: '{alertname="TrunklineStoreRefused"}', value: 1}

- name: backups and their trial restores stop succeeding
  interval: 15s
  input_series:
  - {series: 'trunkline_process_ready{namespace="t", job="media", pod="m-0"}', values: '1x80'}
  - {series: 'trunkline_backup_age_seconds{namespace="t", pod="d-0"}', values: '93480+15x80'}
  - {series: 'trunkline_backup_verified_age_seconds{namespace="t", pod="d-0"}', values: '690840+15x80'}
  promql_expr_test:
  - expr: *firing
    eval_time: 7m
    exp_samples: []
  - expr: *firing
    eval_time: 8m
    exp_samples:
    - {labels: '{alertname="TrunklineBackupOld"}', value: 1}
  - expr: *firing
    eval_time: 12m
    exp_samples:
    - {labels: '{alertname="TrunklineBackupOld"}', value: 1}
    - {labels: '{alertname="TrunklineBackupUnverified"}', value: 1}
