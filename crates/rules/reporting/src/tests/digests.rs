//! Stores hold sums of these digests, and subtract a contact's digest when it changes, so their values must never change.

use super::*;
use trunkline_model::contact::{AgentRole, AgentSegment, ContactHistory, Origin, QueueEntry, QueueSegment};
use trunkline_model::facts::{About, MessageAuthor};
use trunkline_model::samples::AWKWARD_TEXT;
use trunkline_model::vocabulary::{Channel, Party, PhoneNumber};

const AT: Timestamp = Timestamp(7);

fn text() -> String {
    AWKWARD_TEXT.to_owned()
}

/// The first 15 samples have every variant between them. The even ones have the optional fields.
fn record(nth: usize) -> ContactRecord {
    let set = nth.is_multiple_of(2);
    let (channel, entry) = (Channel::ALL[nth % 4], QueueEntry::ALL[nth % 6]);
    let outcomes = [
        QueueOutcome::Answered(id("ofr_1")),
        QueueOutcome::Abandoned,
        QueueOutcome::FlowedOut(FlowOutReason::ALL[nth]),
    ];
    let exits = outcomes.into_iter().map(|outcome| Some(QueueExit { at: AT, outcome })).chain([None]);
    let queues = exits.map(|exit| QueueSegment {
        visit: 1,
        company_id: company(),
        queue_id: id("que_orders"),
        entry,
        entered_at: AT,
        exit,
    });
    let segment = AgentSegment {
        offer_id: id("ofr_1"),
        agent_id: agent(0),
        visit: 2,
        role: AgentRole::ALL[nth % 7],
        began_at: AT,
        joined_at: set.then_some(AT),
        ended_at: None,
        transferred: set,
    };
    let mut messages = MessageHistory::default();
    for author in [MessageAuthor::Customer, MessageAuthor::Bot, MessageAuthor::Agent, MessageAuthor::Customer]
    {
        messages.add(AT, author, set.then_some(&agent(0)));
    }
    let by = [Party::Caller, Party::Agent, Party::System, Party::Outside][nth % 4];
    ContactRecord {
        contact_id: id(&format!("ctc_{nth}")),
        sequence: 3,
        company_id: set.then(company),
        caller: set.then(|| samples::phone("+4930555012")),
        callback_number: set.then(PhoneNumber::erased),
        dialled: PhoneNumber::as_sent("0815").filter(|_| set),
        sip_call_id: text(),
        arrived_at: AT,
        channel,
        about: set.then(|| About {
            channel,
            reference: "r".into(),
            subject: text(),
            link: "l".into(),
            author: "a".into(),
        }),
        promised: set.then(|| PromisedCallback {
            due_at: AT,
            agent_id: Some(agent(1)),
            queue_id: None,
            attempt_count: 4,
        }),
        history: ContactHistory {
            origin: Origin::ALL[nth % 4],
            queues: queues.collect(),
            agents: vec![segment],
            next_entry: set.then_some(entry),
            takeover_requested: set,
        },
        messages,
        offers: [id("ofr_1"), id("ofr_2")].into(),
        voicemail: set.then(|| LeftVoicemail {
            left_at: AT,
            queue_id: Some(id("que_orders")),
            node_id: id("nod_m"),
            recorded_ms: Millis(5),
            byte_count: 6,
            sha256: "9f86".to_owned(),
        }),
        end: ContactEndCause::ALL.get(nth).map(|&cause| ContactEnd {
            at: AT,
            cause,
            by,
            sip_status: set.then_some(486),
        }),
    }
}

#[test]
fn the_hash_of_contacts_handlings_timesheets_and_definitions_is_pinned() {
    let mut reporting = report(&[], &[], &[(0, revision(1, 0)), (0, company_defined(20_000))]);
    (0..15).for_each(|nth| reporting.contacts.restore(record(nth)));
    reporting.contacts.restore_newest_at(Some(AT));

    let answers = SavedAnswers { saved_at: AT, page: "end".to_owned(), answers: text() };
    let handling = Handling {
        accepted_at: Some(AT),
        hold_ms: Millis(1),
        held_since: Some(Timestamp(2)),
        consult_ms: Millis(3),
        consulting: true,
        wrap_up_code: "sale".to_owned(),
        notes: vec![(AT, text())],
        answers: [(id("scr_hello"), answers)].into(),
        wrap_up: Some(WrapUp { started_at: AT, ended_at: Some(Timestamp(8)) }),
        over_at: Some(Timestamp(9)),
    };
    let work = [((agent(0), id("ofr_1")), handling), ((agent(1), id("ofr_2")), Handling::default())];
    reporting.agents.handlings.restore(&id("ctc_0"), work.into());

    for (nth, activity) in (0..).zip(Activity::ALL) {
        let engagement = Engagement { activity, channel: Channel::Chat, place: 1, company_id: company() };
        let sheet = Timesheet {
            sequence: 2,
            booked: [(engagement.account(), Millis(3))].into(),
            contact_time: [(
                Account { activity, reason: text(), channel: None, company_id: None },
                Millis(4),
            )]
            .into(),
            ended_sessions_ms: Millis(5),
            devices: [id("dev_1")].into(),
            session: (nth > 0).then(|| Session {
                session_id: id("ses_1"),
                began_at: Timestamp(6),
                booked_until: AT,
                presence: if nth == 1 { Presence::Ready } else { Presence::NotReady(text()) },
                engagements: [(id("ofr_1"), engagement)].into(),
            }),
        };
        reporting.agents.restore_sheet(agent(nth), sheet);
    }
    assert_eq!(
        reporting.state_hash().to_string(),
        "5b29a5b50e495767d5cda812ec48ef6207a0fe4a8a759b553fe254b59eb78125"
    );
}
