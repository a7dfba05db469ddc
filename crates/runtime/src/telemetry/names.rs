//! The names of all spans, metrics and attributes, with unit and meaning.
//!
//! Metric names contain dots. Prometheus shows `_` for `.`, and adds `_total` to counters and `_seconds` to durations.

/// Upper bounds of the buckets of every duration, in seconds.
pub const SECONDS: &[f64] = &[
    0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 20.0, 30.0, 60.0, 120.0,
    300.0, 900.0, 3600.0,
];

macro_rules! metrics {
    ($($name:ident $text:literal $meaning:literal;)*) => {
        $(#[doc = $meaning] pub const $name: &str = $text;)*
        const METRICS: &[(&str, &str)] = &[$(($text, $meaning)),*];
    };
}

/// What a metric means, as one sentence; `None` for a name that is not in this file.
pub fn meaning(metric: &str) -> Option<&'static str> {
    METRICS.iter().find(|(name, _)| *name == metric).map(|(_, meaning)| *meaning)
}

metrics! {
    // media
    CONTACTS_ARRIVED "trunkline.media.contacts.arrived" "Contacts that arrived.";
    CONTACTS_ENDED "trunkline.media.contacts.ended" "Contacts that ended, by cause.";
    CALL_CHECKS "trunkline.media.call_checks" "Questions to the dialler's gate about calls, by result: allowed, refused, unavailable or unchecked.";
    DIALS_REFUSED "trunkline.media.dials.refused" "Calls to a carrier that the outbound policy refused when they were to be dialled, by reason.";
    CALL_LIMITS_REACHED "trunkline.media.call_limits.reached" "Limits of calls that were reached, by limit: calls_per_agent, calls_per_number or external_call_max.";
    SIP_AUTHENTICATIONS_FAILED "trunkline.media.sip.authentications.failed" "SIP requests whose password was not accepted, by reason: wrong_password, unknown_user, short_password or throttled.";
    CONTACTS_LIVE "trunkline.media.contacts.live" "Contacts that have not ended.";
    SIP_MESSAGES_REFUSED "trunkline.media.sip.messages.refused" "SIP messages that could not be taken, by reason.";
    CALLS_LEFT "trunkline.media.calls.left" "Calls left to another site.";
    OTHER_POOL_REQUESTS "trunkline.media.other_pool.requests" "Calls and registrations left to another media pool, by cell and method.";
    RTP_PACKETS_RECEIVED "trunkline.media.rtp.packets.received" "RTP packets taken in by legs that are over.";
    RTP_PACKETS_SENT "trunkline.media.rtp.packets.sent" "RTP packets sent by legs that are over.";
    RTP_PACKETS_LOST "trunkline.media.rtp.packets.lost" "RTP packets that legs that are over expected and never got.";
    RTP_PACKETS_DROPPED "trunkline.media.rtp.packets.dropped" "RTP packets dropped by legs that are over, by reason.";
    WEBRTC_CONNECTIONS "trunkline.media.webrtc.connections" "WebRTC connections of browsers, set up or being set up.";
    WEBRTC_OFFERS_REFUSED "trunkline.media.webrtc.offers.refused" "Offers of browsers that were refused, by reason.";
    WEBRTC_PACKETS_DROPPED "trunkline.media.webrtc.packets.dropped" "Packets and TCP connections dropped at the WebRTC port, by reason.";
    // channels
    DIGITAL_CONTACTS_LIVE "trunkline.channels.contacts.live" "Digital contacts that have not ended, by cell; 0 on a standby.";
    MESSAGES_ADDED "trunkline.channels.messages.added" "Messages and notes added to threads, by kind.";
    MESSAGE_STATUSES "trunkline.channels.messages.statuses" "Delivery statuses of outgoing messages, by status.";
    MESSAGES_QUEUED "trunkline.channels.messages.queued" "Outgoing messages that wait to be sent, by cell; counted up to 10,000.";
    THREADS_ERASED "trunkline.channels.threads.erased" "Threads whose keys and objects were deleted.";
    INBOX_FAILING "trunkline.channels.inbox.failing" "1 while an inbox cannot receive or send, by inbox; 0 on a standby.";
    MAILS_FETCHED "trunkline.channels.mails.fetched" "E-mails fetched from mailboxes, by kind; unreadable ones have the kind unreadable.";
    // routing
    QUEUE_WAITING "trunkline.routing.contacts.waiting" "Contacts waiting now.";
    CONTACTS_UNOFFERED "trunkline.routing.contacts.unoffered" "Contacts that wait without an offer in an open queue with available agents.";
    CONTACTS_TURNED_AWAY "trunkline.routing.contacts.turned_away" "Contacts that found their queue full.";
    ROUTING_WAIT "trunkline.routing.wait.duration" "How long contacts waited for an agent.";
    OFFERS_MADE "trunkline.routing.offers.made" "Offers made.";
    OFFERS_CLOSED "trunkline.routing.offers.closed" "Offers closed, by outcome.";
    // agent-state
    RAFT_APPLIED_INDEX "trunkline.agent_state.raft.applied_index" "The last Raft index applied.";
    RAFT_LEADS "trunkline.agent_state.raft.leads" "1 while this replica leads, else 0.";
    RAFT_TERM "trunkline.agent_state.raft.term" "The current Raft term.";
    COMMANDS_APPLIED "trunkline.agent_state.commands.applied" "Commands applied, by command and outcome.";
    COMMAND_DURATION "trunkline.agent_state.command.duration" "How long commands took from their proposal to their answer.";
    OUTBOX_LAG "trunkline.agent_state.outbox.lag" "Raft indexes applied and not yet published.";
    LEASES_HELD "trunkline.agent_state.leases.held" "Leases held now.";
    LEASES_VACANT "trunkline.agent_state.leases.vacant" "Leases that had a holder and have none now, by kind; not those of media nodes.";
    // the event log
    LOG_RECORDS_APPENDED "trunkline.log.records.appended" "Records made durable, by log.";
    LOG_BYTES_APPENDED "trunkline.log.bytes.appended" "Bytes made durable, by log.";
    LOG_APPEND "trunkline.log.append.duration" "How long a record took to be durable, by log.";
    LOG_APPENDS_UNSEALED "trunkline.log.appends.unsealed" "Records with personal data in the clear, by log and field.";
    LOG_APPENDS_FAILED "trunkline.log.appends.failed" "Appends that failed, by log and reason.";
    SPOOL_RECORDS "trunkline.log.spool.records" "Records that wait in the spool for the log.";
    SPOOL_BYTES "trunkline.log.spool.bytes" "Bytes that wait in the spool for the log.";
    SPOOL_EPISODES "trunkline.log.spool.episodes" "Times the facts of a partition went to the spool because the log did not take them.";
    AUDIT_WAITING "trunkline.audit.waiting" "Audited actions that wait on this node's disk for directory.";
    ARCHIVE_FAILURES "trunkline.log.archive.failures" "Rounds of the archive after which a log was not archived.";
    ARCHIVE_LAG "trunkline.log.archive.lag_seconds" "The age of the archive's recovery point; 0 on a process that does not archive.";
    ARCHIVE_RECOVERY_POINT "trunkline.log.archive.recovery_point_seconds" "The age that the recovery point should not exceed.";
    HISTORY_MISMATCH "trunkline.history.mismatch" "1 while this process finds that voters, log and archive are not of one history.";
    STORE_REFUSED "trunkline.store.refused" "1 while this process refuses a store that is empty or foreign or fails its probe, or a wrong master key; by store: keys, messages, recordings, archive or journal.";
    STORE_AWAY "trunkline.store.away" "1 while this process cannot reach or write a store, by store.";
    BACKUP_AGE "trunkline.backup.age_seconds" "The age of the last good backup; before the first one, how long this process has known of none.";
    BACKUP_VERIFIED_AGE "trunkline.backup.verified_age_seconds" "The time since a backup last passed `trunkline backup verify`, likewise.";
    DISK_FREE "trunkline.process.disk.free_bytes" "Free bytes on the file system of the data directory.";
    DISK_SIZE "trunkline.process.disk.size_bytes" "The size of that file system.";
    DISK_STATE "trunkline.process.disk.state" "0 while that file system has room, 1 while it is low on space, 2 while it is full.";
    CLOCK_OFFSET "trunkline.process.clock.offset_seconds" "How far the machine's clock is ahead of the cluster's time; negative when it is behind.";
    CLOCK_JUMP "trunkline.process.clock.jump_seconds" "A jump of the cluster's time that retention does not follow yet; 0 without one.";
    // hosts
    OWNER_RESTARTS "trunkline.host.owner.restarts" "Times an owner began again from its lease, by resource kind and reason.";
    CELLS_OWNED "trunkline.host.cells.owned" "Cells that this process owns, by resource kind.";
    CELLS_FOLLOWED "trunkline.host.cells.followed" "Cells that this process has caught up with, as owner or standby, by resource kind.";
    FOLD_POSITION "trunkline.host.fold.position" "The last position folded, by service, log and cell.";
    FACTS_FOLDED "trunkline.host.facts.folded" "Facts folded, by service and log.";
    TTS_TEXTS "trunkline.media.tts.texts" "Texts given to a text-to-speech engine, by engine and outcome.";
    TTS_FALLBACKS "trunkline.media.tts.fallbacks" "Prompts that espeak-ng spoke because the text-to-speech server failed or was late.";
    BOT_CONVERSATIONS "trunkline.media.bot.conversations" "Conversations with voice bots that have ended, by outcome.";
    // billing and reporting
    ITEMS_RATED "trunkline.billing.items.rated" "Items rated.";
    ITEMS_UNRATED "trunkline.billing.items.unrated" "Pieces of work without a price, by reason.";
    // dialler
    CAMPAIGN_ATTEMPTS "trunkline.dialler.attempts" "Settled attempts of campaigns, by outcome.";
    COMPANIES_AWAITED "trunkline.host.companies.awaited" "Companies that have moved to a cell whose owner does not have their threads or campaigns yet, by resource and cell; 0 on a standby.";
    CAMPAIGN_ALARMS "trunkline.dialler.alarms" "Campaigns that the dialler has paused by an alarm, by cell; 0 on a standby.";
    CAMPAIGNS_OVER_LIMIT "trunkline.dialler.over_limit" "Running campaigns whose abandon rate is over their limit, by cell; 0 on a standby.";
    // webhooks
    DRAFT_ATTEMPTS "trunkline.quality.drafts.attempts" "Attempts to make a draft with a language model, by kind and outcome.";
    SPEECH_ATTEMPTS "trunkline.quality.speech.attempts" "Attempts to analyse or transcribe a recording, by stage and outcome.";
    SPEECH_DELAY "trunkline.quality.speech.delay" "Seconds for which the oldest recording has waited, by cell and stage.";
    WEBHOOK_ATTEMPTS "trunkline.webhooks.attempts" "Requests to webhooks, by webhook and outcome.";
    WEBHOOK_PENDING "trunkline.webhooks.pending" "Deliveries that are pending, by webhook.";
    WEBHOOK_DELAY "trunkline.webhooks.delay_seconds" "The age of the oldest pending event, by webhook.";
    WEBHOOK_DISABLED "trunkline.webhooks.disabled" "1 while a webhook is disabled, else 0, by webhook.";
    // gateway
    HTTP_REQUESTS "trunkline.gateway.requests" "Requests answered, by method and status.";
    HTTP_REQUEST_DURATION "trunkline.gateway.request.duration" "How long requests took, by method.";
    // every process
    BUILD_INFO "trunkline.build.info" "Always 1, with the version and the services of the process.";
    PROCESS_READY "trunkline.process.ready" "1 while /readyz answers 200, else 0.";
    COMPONENT_READY "trunkline.component.ready" "1 while a component of the process is ready, else 0, by component.";
    CERTIFICATE_EXPIRY "trunkline.tls.certificate.expiry_timestamp_seconds" "Unix time at which a certificate expires, by certificate.";
    // the registry itself
    METRICS_SERIES_DROPPED "trunkline.metrics.series.dropped" "Series not kept because there are too many.";
}

/// Names of spans, in the order a contact meets them.
pub mod span {
    /// The whole contact, from INVITE to its end. Media; root.
    pub const CONTACT: &str = "contact";
    /// The INVITE, until the flow begins. Media; child of `contact`.
    pub const INVITE: &str = "contact.invite";
    /// The flow: hours, greeting. Media; child of `contact.invite`.
    pub const FLOW: &str = "contact.flow";
    /// One queue visit, from entry to answer, abandon or flow-out. Routing; child of `contact.flow`.
    pub const QUEUE: &str = "contact.queue";
    /// One turn's reservations for the contact. Routing; child of `contact.queue`.
    pub const RESERVE: &str = "agent.reserve";
    /// One offer, until it is answered or over. Routing; child of `agent.reserve`.
    pub const OFFER: &str = "contact.offer";
    /// The agent's device is called. Media; child of `contact.offer`.
    pub const ALERT: &str = "offer.alert";
    /// The agent's answer is submitted to agent-state. Media; child of `offer.alert` or `contact.offer`.
    pub const ACCEPT: &str = "reservation.accept";
    /// Caller and agent hear each other. Media; child of `reservation.accept`.
    pub const BRIDGE: &str = "contact.bridge";
    /// The hang-up and its facts. Media; child of `contact.bridge`.
    pub const HANG_UP: &str = "contact.hang_up";
    /// The contact counts in a report cell. Reporting; child of what its fact carries.
    pub const REPORT_CELL: &str = "report.cell";
    /// A piece of work is priced. Billing; child of what its fact carries.
    pub const RATE: &str = "invoice.item";
    /// A Raft command from proposal to apply. Agent-state; child of the request.
    pub const RAFT_APPLY: &str = "raft.apply";
    /// A request over REST. Gateway; root unless the client sends a context.
    pub const HTTP_REQUEST: &str = "http.request";
}

/// Names of attributes. No telephone numbers, names or secrets.
pub mod attribute {
    /// `ctc_…`.
    pub const CONTACT_ID: &str = "trunkline.contact.id";
    /// `agt_…`.
    pub const AGENT_ID: &str = "trunkline.agent.id";
    /// `que_…`.
    pub const QUEUE_ID: &str = "trunkline.queue.id";
    /// `cmp_…`.
    pub const COMPANY_ID: &str = "trunkline.company.id";
    /// `ofr_…`.
    pub const OFFER_ID: &str = "trunkline.offer.id";
    /// `nod_…`.
    pub const NODE_ID: &str = "trunkline.node.id";
    /// `itm_…`.
    pub const ITEM_ID: &str = "trunkline.item.id";
    /// The end cause, such as `completed`.
    pub const CAUSE: &str = "trunkline.cause";
    /// The outcome, such as `granted`.
    pub const OUTCOME: &str = "trunkline.outcome";
    /// Unix time in ms of the start of a report cell.
    pub const CELL_START: &str = "trunkline.report.from_ms";
    /// OpenTelemetry: `GET`, `POST`.
    pub const HTTP_METHOD: &str = "http.request.method";
    /// OpenTelemetry: the path as annotated, ids left out.
    pub const HTTP_ROUTE: &str = "http.route";
    /// OpenTelemetry: the status.
    pub const HTTP_STATUS: &str = "http.response.status_code";
    /// OpenTelemetry: the SIP Call-ID of the caller's leg.
    pub const SIP_CALL_ID: &str = "sip.call_id";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_metric_name_is_ours_unique_and_explained() {
        let mut names: Vec<&str> = METRICS.iter().map(|(name, _)| *name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), METRICS.len());
        for (name, meaning) in METRICS {
            assert!(name.starts_with("trunkline."), "{name}");
            assert!(name.bytes().all(|b| b.is_ascii_lowercase() || matches!(b, b'.' | b'_')), "{name}");
            assert!(meaning.ends_with('.'), "{name}");
        }
    }
}
