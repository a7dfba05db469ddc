//! Stores hold sums of these digests, and subtract a contact's digest when it changes, so their values must never change.

use super::*;
use trunkline_model::contact::{AgentRole, AgentSegment, ContactHistory, Origin, QueueEntry, QueueSegment};
use trunkline_model::facts::{About, CompletionResult, MessageAuthor};
use trunkline_model::samples::AWKWARD_TEXT;
use trunkline_model::vocabulary::{Channel, Party, PhoneNumber};
use trunkline_work::{Share, WorkActivity, WorkSlice};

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
        delayed_replies: Vec::new(),
        completion_result: None,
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
        caller_times: Default::default(),
    }
}

fn digest(hash_into: impl FnOnce(&mut StateHasher)) -> String {
    let mut hasher = StateHasher::new();
    hash_into(&mut hasher);
    hasher.finish().to_string()
}

fn contacts() -> Contacts {
    let mut contacts = Contacts::default();
    (0..15).for_each(|nth| contacts.restore(record(nth)));
    contacts.restore_newest_at(Some(AT));
    contacts
}

/// Store version 9 has the same digests.
#[test]
fn the_digests_of_contacts_and_definitions_are_pinned() {
    let definitions = report(&[], &[], &[(0, revision(1, 0)), (0, company_defined(20_000))]).definitions;
    assert_eq!(
        [digest(|it| contacts().hash_into(it)), digest(|it| definitions.hash_into(it))],
        [
            "6b29ae4376d2ae5e6c1a0b892a2b412f5ab78bdfba24172b0056be1f1c712fd6",
            "e05a4c6f4a6f24037278d241681ffef71bc2fee7b053cb1b1a45a5d0864ae78d"
        ]
    );
}

#[test]
fn the_digest_of_contacts_that_were_completed_without_a_reply_is_pinned() {
    let mut contacts = Contacts::default();
    for (nth, result) in CompletionResult::ALL.into_iter().enumerate() {
        let completed = ContactRecord { completion_result: Some(result), ..record(nth) };
        assert_ne!(completed.state_hash(), record(nth).state_hash());
        contacts.restore(completed);
    }
    assert_eq!(
        digest(|it| contacts.hash_into(it)),
        "b73ce9344faf86f17f99a9c876550c77d4cb09ae40c874213386eaf13ce38cf0"
    );
}

#[test]
fn the_digest_of_work_and_timesheets_is_pinned() {
    // The agent is on a call, so the digest has open work too.
    let mut agents =
        report(&[], &[0, 2, 4, 5, 9].map(|op| (i64::from(op), agent_fact(op, 0, 1))), &[]).agents;
    let slices = (0..).zip(WorkActivity::ALL).map(|(at, activity)| WorkSlice {
        share: Share { at_once: 3, place: 1 },
        ..WorkSlice::new(activity, Timestamp(at), Timestamp(at + 1))
    });
    let offer = |set: bool| OfferWork {
        queue_id: id("que_orders"),
        session_id: set.then(|| id("ses_1")),
        slices: slices.clone().collect(),
        accepted_at: set.then_some(Timestamp(1)),
        joined_at: set.then_some(Timestamp(2)),
        left_at: set.then_some(Timestamp(3)),
        ended_at: set.then_some(Timestamp(4)),
        wrap_up_code: "sale".to_owned(),
    };
    let answers = SavedAnswers { saved_at: AT, page: "end".to_owned(), answers: text() };
    let annotations = Annotations { notes: vec![(AT, text())], answers: [(id("scr_hello"), answers)].into() };
    let work = ContactWork {
        offers: [((agent(0), id("ofr_1")), offer(true)), ((agent(1), id("ofr_2")), offer(false))].into(),
        annotations: [((agent(0), id("ofr_1")), annotations)].into(),
    };
    agents.work.restore(&id("ctc_0"), work);
    for (nth, activity) in (1..).zip(WorkActivity::ALL) {
        let between = Account { activity, reason: text(), channel: None, company_id: None };
        let worked = Account { channel: Some(Channel::Chat), company_id: Some(company()), ..between.clone() };
        let sheet = Timesheet {
            booked: [(between, Millis(3))].into(),
            contact_time: [(worked, Millis(4))].into(),
            devices: [id("dev_1")].into(),
        };
        agents.restore_sheet(agent(nth), sheet);
    }
    assert_eq!(
        digest(|it| agents.hash_into(it)),
        "91d336f0c136493c21376e294c79d43d35d7c5428ede06efc44158b0fb4383b3"
    );
}
