//! Imported calls as facts: the contact model and billing must read from them what the records say.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use trunkline_billing_rules::Meter;
use trunkline_model::contact::{AgentRole, ContactHistory, Origin, QueueEntry};
use trunkline_model::facts::{Activity, AgentFact, ContactFact, Meta, Outcome, Recorded, UsageUnit};
use trunkline_model::samples::AWKWARD_TEXT;
use trunkline_model::vocabulary::{Cell, ContactId, Epoch, Timestamp};
use trunkline_replay::import::{Definitions, Import, ImportedCalls};
use trunkline_replay::{Shift, cdr};

use crate::cdr::read;

/// 2026-05-04 10:00 UTC.
const BEGIN: i64 = 1_777_888_800;

/// Rows of `call_id,start,queue,agent,wait,talk,hold,wrap_up,direction`, with `start` in seconds after [`BEGIN`].
fn import(company: &str, rows: &[(&str, i64, &str)]) -> Import {
    let rows: String =
        rows.iter().map(|(id, start, rest)| format!("{id},{},{rest}\n", BEGIN + start)).collect();
    let records = read(&format!("call_id,start,queue,agent,wait,talk,hold,wrap_up,direction\n{rows}"));
    Import::new(company.parse().unwrap(), &Definitions::default(), TimeZone::UTC, records)
}

fn recorded<F>(sequence: u64, occurred_at: Timestamp, fact: F) -> Recorded<F> {
    let meta = Meta {
        event_id: format!("evt_{sequence}").parse().unwrap(),
        cell: Cell(0),
        stream: String::new(),
        sequence,
        occurred_at,
        recorded_at: occurred_at,
        correlation_id: None,
        causation_id: None,
        traceparent: String::new(),
    };
    Recorded { meta, fact }
}

fn history(import: &Import, call: usize) -> ContactHistory {
    let mut history = ContactHistory::default();
    import.contact_facts(call).iter().for_each(|(at, fact)| history.apply(*at, fact));
    history
}

/// What billing measures of each conversation: the agent, and its activities with their seconds after [`BEGIN`].
fn measured(import: &Import) -> Vec<String> {
    let events = import.agent_events(|_| true, &BTreeMap::new());
    let facts: Vec<Recorded<AgentFact>> =
        (1..).zip(events).map(|(nth, it)| recorded(nth, it.at, it.fact)).collect();
    let mut meter = Meter::default();
    for call in 0..import.calls.len() {
        for (nth, (at, fact)) in (1..).zip(import.contact_facts(call)) {
            meter.fold_contact(&recorded(nth, at, fact));
        }
    }
    let work = meter.fold_agents(&Outcome { epoch: Epoch(1), consumed: Vec::new(), facts });
    let shown = work.iter().filter(|it| it.unit == Some(UsageUnit::WorkTime)).map(|it| {
        // The overlap with an earlier call has no share of the agent.
        let own = it.activities.iter().filter(|it| it.place < it.at_once);
        let spans = own.map(|it| (it.activity, it.from.0 / 1_000 - BEGIN, it.to.0 / 1_000 - BEGIN));
        let spans: Vec<(Activity, i64, i64)> = spans.collect();
        format!("{} {spans:?}", it.agent_id.as_ref().unwrap())
    });
    shown.collect()
}

#[test]
fn overflow_consultation_and_both_kinds_of_transfer_are_segments_of_one_contact() {
    let import = import(
        "cmp_a",
        &[
            ("c", 0, "help,,30,0,,,"),
            ("c", 30, "backup,zoe,5,55,10,20,"),
            ("c", 100, "sales,bob,0,100,,,"),
            ("c", 120, "sales,cem,5,15,,,"),
            ("c", 180, "sales,dan,5,65,,,"),
        ],
    );
    assert_eq!(import.calls.len(), 1);
    let history = history(&import, 0);
    let entries: Vec<_> = history.queues.iter().map(|it| it.entry).collect();
    assert_eq!(entries, [QueueEntry::First, QueueEntry::Overflow, QueueEntry::Transfer]);
    let roles: Vec<_> = history.agents.iter().map(|it| it.role).collect();
    assert_eq!(
        roles,
        [AgentRole::FirstHandler, AgentRole::BlindTransfer, AgentRole::Consulted, AgentRole::WarmTransfer]
    );
    assert_eq!(
        measured(&import),
        [
            "agt_a-zoe [(Talk, 35, 90), (Hold, 90, 100), (WrapUp, 100, 120)]",
            "agt_a-cem [(Consultation, 125, 140)]",
            "agt_a-bob [(Talk, 100, 200)]",
            "agt_a-dan [(Consultation, 185, 200), (Talk, 200, 250)]",
        ]
    );
    // Zoe is released before Bob accepts in the same second.
    let events = import.agent_events(|_| true, &BTreeMap::new());
    let at_transfer = events.iter().filter(|it| it.at == Timestamp((BEGIN + 100) * 1_000));
    let hand_over = at_transfer.filter_map(|it| match it.fact {
        AgentFact::ReservationReleased { .. } => Some("released"),
        AgentFact::ReservationAccepted { .. } => Some("accepted"),
        _ => None,
    });
    assert_eq!(hand_over.collect::<Vec<_>>(), ["released", "accepted"]);
}

#[test]
fn an_outbound_call_is_not_an_abandoned_one() {
    let import = import("cmp_a", &[("a", 0, "help,,20,0,,,outbound"), ("b", 60, "help,,20,0,,,inbound")]);
    let abandoned = |call| {
        import.contact_facts(call).iter().any(|(_, it)| matches!(it, ContactFact::ContactAbandoned { .. }))
    };
    assert_eq!((history(&import, 0).origin, abandoned(0)), (Origin::ManualOutbound, false));
    assert_eq!((history(&import, 1).origin, abandoned(1)), (Origin::Inbound, true));
}

#[test]
fn a_named_agent_has_one_call_at_a_time_and_unnamed_calls_get_agents_enough() {
    let rows = [("a", 0, "q,Ann,0,60,,30,"), ("b", 70, "q,ann,0,50,,,"), ("c", 100, "q,ann,0,40,,,")];
    let named = import("cmp_a", &rows);
    assert_eq!(
        measured(&named),
        [
            "agt_a-ann [(Talk, 0, 60), (WrapUp, 60, 70)]",
            "agt_a-ann [(Talk, 70, 120)]",
            "agt_a-ann [(Talk, 120, 140)]"
        ]
    );
    assert_eq!(named.overlap_count(), 1);
    let unnamed = import("cmp_a", &[("a", 0, "q,,0,60,,,"), ("b", 30, "q,,0,60,,,")]);
    assert_eq!(measured(&unnamed), ["agt_a-unknown-1 [(Talk, 0, 60)]", "agt_a-unknown-2 [(Talk, 30, 90)]"]);

    let known = BTreeMap::from([(
        "agt_a-ann".parse().unwrap(),
        vec![(Timestamp(0), Timestamp((BEGIN + 70) * 1_000))],
    )]);
    let events = named.agent_events(|call| call > 0, &known);
    assert_eq!(
        events[0].at,
        Timestamp((BEGIN + 70) * 1_000),
        "an earlier import's session is not written again"
    );
}

#[test]
fn calls_of_an_earlier_import_are_recognised_for_the_same_company_only() {
    let (unique, short) = (("1777888800.17", 0, "q,ann,5,60,,,"), ("2", 100, "q,,9,0,,,"));
    let earlier = import("cmp_a", &[unique, short]);
    let duplicates = |later: &Import| {
        let mut imported = ImportedCalls::new(later);
        let facts = (0..2).flat_map(|call| earlier.contact_facts(call));
        facts.for_each(|(at, fact)| imported.fold(&recorded(1, at, fact)));
        imported.duplicates().into_iter().collect::<Vec<_>>()
    };
    let other_call_in_that_second = ("3", 100, "q,,40,0,,,");
    assert_eq!(duplicates(&import("cmp_a", &[unique, short, other_call_in_that_second])), [0, 1]);
    assert_eq!(duplicates(&import("cmp_a", &[(unique.0, 7_200, unique.2)])), [0], "in another zone");
    let second_company = import("cmp_b", &[unique, short]);
    assert_eq!(duplicates(&second_company), [0_usize; 0]);
    assert_ne!(second_company.contact_id(0), earlier.contact_id(0));
}

#[test]
fn a_call_that_the_first_release_imported_is_not_imported_again() {
    // That release took `start` for the answer, and left the abandoned call out.
    let later = import("cmp_a", &[("1", 0, "q,ann,5,60,,,"), ("2", 0, "q,,9,0,,,")]);
    let old_id: ContactId = "ctc_import-0123456789ab-00000000".parse().unwrap();
    let mut imported = ImportedCalls::new(&later);
    for (at, mut fact) in import("cmp_a", &[("1", -5, "q,ann,5,60,,,")]).contact_facts(0) {
        if let ContactFact::ContactArrived { contact_id, .. }
        | ContactFact::ContactQueueRequested { contact_id, .. }
        | ContactFact::ContactConnected { contact_id, .. } = &mut fact
        {
            contact_id.clone_from(&old_id);
            imported.fold(&recorded(1, at, fact));
        }
    }
    let duplicates: Vec<&str> =
        imported.duplicates().into_iter().map(|call| later.calls[call].id.as_str()).collect();
    assert_eq!(duplicates, ["1"]);
}

/// The name is part of every imported id. Under another name, the same files would be imported twice.
#[test]
fn the_name_of_an_import_is_pinned() {
    let mut records = read(&format!("call_id,start,queue,agent,wait,talk\n1,{BEGIN},sales,anna,5,60\n"));
    let call = &mut records.calls[0];
    call.customer = AWKWARD_TEXT.to_owned();
    for outcome in [cdr::Outcome::Abandoned, cdr::Outcome::FlowedOut] {
        call.segments.push(cdr::Segment { outcome, ..call.segments[0].clone() });
    }
    let signed_in = vec![Shift { from: call.started_at, until: call.ended_at }];
    records.attendance.insert("Zoë".to_owned(), cdr::Attendance { signed_in, paused: Vec::new() });
    let import = Import::new("cmp_aurora".parse().unwrap(), &Definitions::default(), TimeZone::UTC, records);
    assert_eq!(import.name, "0e9af72027887bae");
}
