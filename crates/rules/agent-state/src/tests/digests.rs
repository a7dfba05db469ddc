//! Voters of different releases compare state hashes during an upgrade, so these values must never change.

use super::*;
use trunkline_model::facts::{AgentFact, ForcedPresence};
use trunkline_model::samples::{AWKWARD_TEXT, id};

/// Variants of an enum, each field filled from the variable of its name.
macro_rules! variants {
    ($name:ident: $($variant:ident $({ $($field:ident),* })?),*) => {
        vec![$($name::$variant $({ $($field: $field.to_owned().into()),* })?),*]
    };
}

#[test]
fn the_hash_of_every_fact_and_reply_is_pinned() {
    let (agent_id, colleague_id, node_id, holder) =
        (agent("anna"), agent("ben"), node("nod_m"), node("nod_r"));
    let (session_id, site_id, device_id): (SessionId, SiteId, DeviceId) =
        (id("ses_1"), SiteId::from_name("north").unwrap(), id("dev_1"));
    let (offer_id, contact_id, company_id): (OfferId, ContactId, CompanyId) =
        (id("ofr_1"), id("ctc_1"), id("cmp_aurora"));
    let (queue_id, campaign_id, script_id): (QueueId, CampaignId, ScriptId) =
        (id("que_main"), id("cpg_main"), id("scr_hello"));
    let [reason, author, not_ready_reason, contact_uri, wrap_up_code] =
        [AWKWARD_TEXT, "ada", "", "sip:a@1", "sale"];
    let [note, page, resource, address] = ["Zoë's", "end", "routing/0", "[::1]:7"];
    let [until, since, expires_at, resolves_at, ends_at, previous_renewed_at] =
        [1, 2, 3, 4, 5, -6].map(Timestamp);
    let [duration_ms, limit_ms, stood_ms, talked_ms, left] = [0, 8, 9, 10, 11].map(Millis);
    let ([routing_epoch, epoch, current], channel) = ([12, 13, 14].map(Epoch), Channel::Chat);
    let ([token, client_sequence, seen], [change_count, capacity]) = ([u64::MAX, 15, 16], [17_u32, 18]);
    let [consulting, finished_by_agent, completed, outgoing, released] = [true, false, true, false, true];

    let (answers, outcome) = ("sealed", ReleaseOutcome::Declined);
    let mut facts = variants! { AgentFact:
        AgentSignedIn { agent_id, session_id, site_id }, AgentSignedOut { agent_id, session_id, reason },
        AgentBecameReady { agent_id }, AgentBecameNotReady { agent_id, reason, until },
        AgentPresenceUnsteady { agent_id, change_count, since }, PauseLimitExceeded { agent_id, reason, limit_ms },
        SessionLost { agent_id, session_id }, DeviceRegistered { agent_id, device_id, contact_uri, node_id, expires_at },
        DeviceUnregistered { agent_id, device_id, reason },
        AgentReserved { agent_id, offer_id, contact_id, company_id, queue_id, token, node_id, routing_epoch, expires_at, channel },
        ReservationAccepted { agent_id, offer_id, contact_id, token },
        ReservationHeld { agent_id, offer_id, contact_id, token, consulting },
        ReservationRetrieved { agent_id, offer_id, contact_id, token },
        ReservationUnconfirmed { agent_id, offer_id, contact_id, token, resolves_at },
        ReservationTakenOver { agent_id, offer_id, contact_id, token, node_id },
        AgentStoodBy { agent_id, offer_id, campaign_id, company_id, queue_id, token, node_id, expires_at },
        StandByRecalled { agent_id, offer_id },
        StandByEnded { agent_id, offer_id, campaign_id, company_id, queue_id, stood_ms, outcome },
        WrapUpStarted { agent_id, offer_id, contact_id, company_id, queue_id, ends_at, channel },
        WrapUpExtended { agent_id, offer_id, contact_id, ends_at },
        WrapUpEnded { agent_id, offer_id, contact_id, finished_by_agent, wrap_up_code },
        ContactNoted { agent_id, offer_id, contact_id, note },
        ScriptAnswered { agent_id, offer_id, contact_id, company_id, script_id, answers, page, completed },
        InternalCallEnded { agent_id, colleague_id, outgoing, talked_ms },
        LeaseGranted { resource, holder, epoch, expires_at, address }, LeaseLapsed { resource, holder, epoch },
        LeaseReleased { resource, holder, epoch }
    };
    for presence in [ForcedPresence::Ready, ForcedPresence::NotReady, ForcedPresence::SignedOut] {
        facts.extend(variants! { AgentFact: AgentForced { agent_id, presence, author, reason, not_ready_reason, duration_ms } });
    }
    for outcome in ReleaseOutcome::ALL {
        facts.extend(
            variants! { AgentFact: ReservationReleased { agent_id, offer_id, contact_id, token, outcome } },
        );
    }
    let answers = [Ok(token), Err(Rejection::RingFull)]
        .map(|granted| WishAnswer { offer_id: offer_id.clone(), granted });
    let results = variants! { CommandResult:
        SignedIn { session_id, client_sequence }, SessionKept { expires_at }, SignedOut { session_id }, Ready, NotReady, Forced,
        WrapUpRequested, WrapUpFinished, WrapUpExtended { ends_at }, ContactNoted, DraftSaved, InternalCallReported, DeviceKnown,
        DeviceForgotten, RosterDefined, Reserved { answers }, Accepted, HoldKnown, TakenOver, Released { released },
        LeaseAcquired { epoch, expires_at, previous_renewed_at }, LeaseRenewed { expires_at }, LeaseReleased, Expired, Advanced,
        FeatureLevelRaised
    };
    let rejections = variants! { Rejection:
        UnknownAgent { agent_id }, UnknownQueue, NotSignedIn, AlreadySignedIn { session_id }, WrongSession { session_id },
        WrongOffer { offer_id }, RingFull, SessionLost, OutOfOrder { seen }, SignOutForced, NotReady, AlreadyReserved { offer_id },
        ChannelNotServed { channel }, ChannelFull { channel, capacity }, BusyElsewhere { channel }, WhichOffer, InWrapUp,
        NotInWrapUp, Unreachable, UnknownReason, NotTalking, WrapUpForced, WrapUpCodeRequired, WrapUpOpenEnded,
        WrapUpExtensionTooLong { left }, WrongCell, ContactReserved { offer_id }, DeadlinePassed, DeadlineTooFar, TooManyWishes,
        TooManyDevices, StaleEpoch { resource, current }, NoSuchReservation, WrongNode, Unconfirmed, Confirmed, AlreadyAccepted,
        NotAccepted, OutcomeReserved { outcome }, LeaseHeld { holder, expires_at }, TtlOutOfBounds, TooManyLeases,
        CommandIdReused, OutboxFull
    };

    let mut state = State::default();
    for (index, fact) in (0..).zip(facts) {
        let fact =
            OutboxFact { cell: Cell(1), sequence: 2, occurred_at: since, traceparent: "00-ab".into(), fact };
        state.outbox.insert(OutboxKey { index, ordinal: 3 }, fact);
    }
    for (index, reply) in (0..).zip(results.into_iter().map(Ok).chain(rejections.into_iter().map(Err))) {
        state
            .answers
            .insert(CommandId::from_name(&index.to_string()).unwrap(), Answer { index, kind: 4, reply });
    }
    assert_eq!(state.hash().to_string(), "8f64f83e026f72a1eb35ecd1416c1705317cf87f0010b7e0e5a2307e68ed8902");
}

#[test]
fn the_hash_of_agents_leases_and_the_roster_is_pinned() {
    let (at, reason) = (Timestamp(7), AWKWARD_TEXT.to_owned());
    let draft = WrapUpDraft { code: reason.clone(), note: "Zoë".to_owned() };
    let wish = Wish {
        offer_id: id("ofr_1"),
        agent_id: agent("anna"),
        contact_id: id("ctc_1"),
        company_id: id("cmp_aurora"),
        queue_id: id("que_main"),
        node_id: node("nod_m"),
        expires_at: at,
        ring_many: true,
        channel: Channel::Task,
        beside: false,
    };
    let held = [Stage::Offered, Stage::Connected, Stage::OnHold, Stage::Consulting].map(|stage| {
        let offered = stage == Stage::Offered;
        Slot::Held(Reservation {
            wish: wish.clone(),
            token: 1,
            cell: Cell(2),
            routing_epoch: Epoch(3),
            stage,
            unconfirmed_until: offered.then_some(at),
            taken_over_by: offered.then(|| node("nod_n")),
            wrap_up_requested: offered,
            traceparent: "00-ab".to_owned(),
            draft: draft.clone(),
            stand_by: offered.then(|| StandBy { campaign_id: id("cpg_main"), since: at, recalled: true }),
        })
    });
    let Wish { offer_id, contact_id, company_id, queue_id, channel, .. } = wish;
    let (ends_at, extended, traceparent) = (Some(at), Millis(4), String::new());
    let wrap_up =
        WrapUp { offer_id, contact_id, company_id, queue_id, channel, ends_at, extended, traceparent, draft };
    let session = Session {
        session_id: id("ses_1"),
        site_id: SiteId::from_name("north").ok(),
        client_sequence: 5,
        choice_digest: u64::MAX,
        lease: Some(SessionLease { ttl: Millis(6), expires_at: at, state: SessionState::Lost }),
    };
    let device = Device { contact_uri: "sip:a@1".to_owned(), node_id: node("nod_m"), expires_at: at };
    let limit = Some(PauseLimit { length: Millis(8), passes_at: at });
    let anna = Agent {
        session: Some(session),
        presence: Presence::NotReady { reason: reason.clone(), until: Some(at), limit },
        next: Some(NextPresence::NotReady { reason: reason.clone(), duration: Millis(9) }),
        slots: held.into_iter().chain([Slot::WrapUp(wrap_up)]).collect(),
        devices: [(id("dev_1"), device.clone()), (id("dev_2"), device)].into(),
        steadiness: Steadiness { changed_at: vec![at, at], told: true },
        ..Agent::new(agent("anna"), Cell(0), at)
    };
    let next = Some(NextPresence::SignedOut { reason });
    let ben = Agent { presence: Presence::Ready, next, ..Agent::new(agent("ben"), Cell(1), at) };
    let holding =
        Holding { holder: node("nod_r"), epoch: Epoch(10), expires_at: at, address: "a:1".to_owned() };
    let lease =
        Lease { holding: Some(holding), renewed_at: Some(at), previous_renewed_at: None, sequence: 11 };
    let Action::DefineRoster(roster) = list_reasons() else { unreachable!() };
    let mut state = State {
        roster,
        agents: [anna, ben].map(|it| (it.agent_id.clone(), it)).into(),
        leases: [("routing/0".to_owned(), lease)].into(),
        ..State::default()
    };
    let without_history = state.hash().to_string();
    (state.history_id, state.index_offset) = ("3f2a".to_owned(), 12);
    assert_eq!(
        [without_history, state.hash().to_string()],
        [
            "2716f7d2bce3ca177c4fa022f2f0302b5a6fa4abea8f5647d766821ad1daa12f",
            "67e34f06836d88a1af1cf41587834f58dba5a5553cd8a78da21830a6e37c4786"
        ]
    );
}
