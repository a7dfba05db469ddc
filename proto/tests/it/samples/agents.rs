use trunkline_model::facts::{AgentFact, ForcedPresence, OutageCause, ReleaseOutcome};
use trunkline_model::vocabulary::{AgentId, Channel, ContactId, Epoch, Millis, OfferId, Timestamp};

use super::{NOON, Sample, id};

pub fn agents() -> Vec<Sample<AgentFact>> {
    let contact_id: ContactId = id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8");
    let agent_id: AgentId = id("agt_anna");
    let offer_id: OfferId = id("ofr_01jnf9h4aab7c8d9e0f1g2h38x");
    let (contact, agent, offer) = (|| contact_id.clone(), || agent_id.clone(), || offer_id.clone());
    let session = || id("ses_01jnf9gzy0a1b2c3d4e5f6g7h8");
    let at = |ms| Timestamp(NOON.0 + ms);
    vec![
        (
            "",
            AgentFact::AgentSignedIn {
                agent_id: agent(),
                session_id: session(),
                site_id: Some(id("sit_berlin")),
            },
            "agt_anna signed in at sit_berlin",
        ),
        (
            "bare",
            AgentFact::AgentSignedIn { agent_id: agent(), session_id: session(), site_id: None },
            "agt_anna signed in",
        ),
        (
            "",
            AgentFact::AgentSignedOut {
                agent_id: agent(),
                session_id: session(),
                reason: "end of shift".to_owned(),
            },
            "agt_anna signed out: end of shift",
        ),
        ("", AgentFact::AgentBecameReady { agent_id: agent() }, "agt_anna is ready"),
        (
            "",
            AgentFact::AgentBecameNotReady {
                agent_id: agent(),
                reason: "lunch".to_owned(),
                until: Some(at(1_800_000)),
            },
            "agt_anna is not ready until 12:30:00.000: lunch",
        ),
        (
            "bare",
            AgentFact::AgentBecameNotReady {
                agent_id: agent(),
                reason: "missed_offers".to_owned(),
                until: None,
            },
            "agt_anna is not ready: missed_offers",
        ),
        (
            "",
            AgentFact::AgentForced {
                agent_id: agent(),
                presence: ForcedPresence::SignedOut,
                author: "Ines Ortega".to_owned(),
                reason: "left without signing out".to_owned(),
                not_ready_reason: String::new(),
                duration_ms: Millis::ZERO,
            },
            "agt_anna forced signed out: left without signing out",
        ),
        (
            "away",
            AgentFact::AgentForced {
                agent_id: agent(),
                presence: ForcedPresence::NotReady,
                author: "Ines Ortega".to_owned(),
                reason: "fire drill".to_owned(),
                not_ready_reason: "training".to_owned(),
                duration_ms: Millis(900_000),
            },
            "agt_anna forced not ready (training for 900 s): fire drill",
        ),
        (
            "",
            AgentFact::AgentPresenceUnsteady { agent_id: agent(), change_count: 7, since: at(-18_000) },
            "agt_anna changed its presence 7 times since 11:59:42.000",
        ),
        (
            "",
            AgentFact::PauseLimitExceeded {
                agent_id: agent(),
                reason: "lunch".to_owned(),
                limit_ms: Millis(1_800_000),
            },
            "agt_anna is not ready for longer than 1800 s: lunch",
        ),
        (
            "",
            AgentFact::SessionLost { agent_id: agent(), session_id: session() },
            "desktop of agt_anna is gone",
        ),
        (
            "",
            AgentFact::OutageBegan { agent_id: agent(), cause: OutageCause::Cluster, since: at(-18_000) },
            "agt_anna has an outage of the cluster since 11:59:42.000",
        ),
        (
            "",
            AgentFact::OutageEnded { agent_id: agent(), cause: OutageCause::Desktop },
            "the outage of the desktop is over for agt_anna",
        ),
        (
            "",
            AgentFact::DeviceRegistered {
                agent_id: agent(),
                device_id: id("dev_3f2a9c"),
                contact_uri: "sip:anna@192.0.2.17:5062;transport=udp".to_owned(),
                node_id: id("nod_m1"),
                expires_at: at(300_000),
            },
            "dev_3f2a9c of agt_anna can be called through nod_m1 until 12:05:00.000",
        ),
        (
            "",
            AgentFact::DeviceUnregistered {
                agent_id: agent(),
                device_id: id("dev_3f2a9c"),
                reason: "expired".to_owned(),
            },
            "dev_3f2a9c of agt_anna can no longer be called: expired",
        ),
        (
            "",
            AgentFact::AgentReserved {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                token: 77,
                node_id: id("nod_m1"),
                routing_epoch: Epoch(41),
                expires_at: at(20_100),
                channel: Channel::Voice,
            },
            "reserved agt_anna for ofr_…h38x until 12:00:20.100",
        ),
        (
            "",
            AgentFact::ReservationAccepted {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                token: 77,
            },
            "agt_anna accepted ofr_…h38x",
        ),
        (
            "",
            AgentFact::ReservationHeld {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                token: 77,
                consulting: false,
            },
            "ofr_…h38x of agt_anna is on hold",
        ),
        (
            "consulting",
            AgentFact::ReservationHeld {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                token: 77,
                consulting: true,
            },
            "ofr_…h38x of agt_anna waits while the agent consults",
        ),
        (
            "",
            AgentFact::ReservationRetrieved {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                token: 77,
            },
            "ofr_…h38x of agt_anna is off hold",
        ),
        (
            "",
            AgentFact::ReservationReleased {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                token: 77,
                outcome: ReleaseOutcome::CallerGone,
            },
            "released agt_anna from ofr_…h38x: caller gone",
        ),
        (
            "",
            AgentFact::ReservationExtended { agent_id: agent(), offer_id: offer(), expires_at: at(24_000) },
            "agt_anna stays reserved for ofr_…h38x until 12:00:24.000",
        ),
        (
            "",
            AgentFact::ReservationInterrupted { agent_id: agent(), offer_id: offer(), since: at(-3_000) },
            "agt_anna on ofr_…h38x is without its node since 11:59:57.000",
        ),
        (
            "",
            AgentFact::ReservationUnconfirmed {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                token: 77,
                resolves_at: at(10_000),
            },
            "agt_anna on ofr_…h38x is unconfirmed, resolves by 12:00:10.000",
        ),
        (
            "",
            AgentFact::ReservationTakenOver {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                token: 77,
                node_id: id("nod_m2"),
            },
            "ofr_…h38x of agt_anna goes on at nod_m2",
        ),
        (
            "",
            AgentFact::WrapUpStarted {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                ends_at: Some(at(30_000)),
                channel: Channel::Voice,
            },
            "agt_anna wraps up until 12:00:30.000",
        ),
        (
            "chat",
            AgentFact::AgentReserved {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                token: 77,
                node_id: id("nod_m1"),
                routing_epoch: Epoch(41),
                expires_at: at(20_100),
                channel: Channel::Chat,
            },
            "reserved agt_anna for ofr_…h38x by chat until 12:00:20.100",
        ),
        (
            "email",
            AgentFact::WrapUpStarted {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                ends_at: Some(at(30_000)),
                channel: Channel::Email,
            },
            "agt_anna wraps up by email until 12:00:30.000",
        ),
        (
            "open",
            AgentFact::WrapUpStarted {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                ends_at: None,
                channel: Channel::Voice,
            },
            "agt_anna wraps up until it says so",
        ),
        (
            "",
            AgentFact::WrapUpExtended {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                ends_at: at(60_000),
            },
            "agt_anna wraps up longer, until 12:01:00.000",
        ),
        (
            "",
            AgentFact::WrapUpEnded {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                finished_by_agent: true,
                wrap_up_code: String::new(),
            },
            "agt_anna finished wrap-up",
        ),
        (
            "bare",
            AgentFact::WrapUpEnded {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                finished_by_agent: false,
                wrap_up_code: String::new(),
            },
            "wrap-up of agt_anna ran out",
        ),
        (
            "coded",
            AgentFact::WrapUpEnded {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                finished_by_agent: true,
                wrap_up_code: "order changed".to_owned(),
            },
            "agt_anna finished wrap-up: order changed",
        ),
        (
            "",
            AgentFact::ContactNoted {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                note: "Wants the invoice by post".to_owned(),
            },
            "agt_anna wrote a note of 25 characters",
        ),
        (
            "",
            AgentFact::ScriptAnswered {
                agent_id: agent(),
                offer_id: offer(),
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                script_id: id("scr_order"),
                answers: "seats\u{1f}2\u{1e}".to_owned(),
                page: "payment".to_owned(),
                completed: false,
            },
            "agt_anna saved answers to script scr_order",
        ),
        (
            "",
            AgentFact::InternalCallEnded {
                agent_id: agent(),
                colleague_id: id("agt_ben"),
                outgoing: true,
                talked_ms: Millis(30_000),
            },
            "agt_anna called agt_ben and talked for 30 s",
        ),
        (
            "",
            AgentFact::LeaseGranted {
                resource: "routing/0".to_owned(),
                holder: id("nod_r1"),
                epoch: Epoch(41),
                expires_at: at(3_000),
                address: "127.0.0.1:7402".to_owned(),
            },
            "routing/0 leased to nod_r1, epoch 41, until 12:00:03.000",
        ),
        (
            "",
            AgentFact::LeaseLapsed {
                resource: "media/nod_m1".to_owned(),
                holder: id("nod_m1"),
                epoch: Epoch(12),
            },
            "lease of media/nod_m1 lapsed, nod_m1 had it, epoch 12",
        ),
        (
            "",
            AgentFact::LeaseReleased {
                resource: "billing/0".to_owned(),
                holder: id("nod_b1"),
                epoch: Epoch(13),
            },
            "lease of billing/0 given back by nod_b1, epoch 13",
        ),
    ]
}
