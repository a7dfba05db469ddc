use std::collections::BTreeSet;

use trunkline_model::facts::{
    Company, CompletionResult, ContactFact, DirectoryFact, MessageKind, ThreadFact, Webhook,
};
use trunkline_model::kernel::{Projection, restored, saved};
use trunkline_model::samples::{self, FactRecorder, id};
use trunkline_model::vocabulary::{ContactEndCause, Millis, Timestamp};

use super::*;

const HOUR: i64 = 3_600_000;

fn event(name: &str, subject: &str) -> Event {
    Event {
        type_name: "contact.queued".to_owned(),
        subject: subject.to_owned(),
        ..Event::test(id(&format!("evt_{name}")), Timestamp(0), &id("cmp_aurora"))
    }
}

fn outbox(events: &[(&str, &str)]) -> Outbox {
    let mut outbox = Outbox::default();
    events.iter().for_each(|(name, subject)| outbox.push(event(name, subject), Timestamp(0)));
    outbox
}

/// Makes every attempt until `until`, with the status that `answer` gives; returns each attempt's time and event.
fn run(outbox: &mut Outbox, until: i64, answer: impl Fn(i64, &str) -> u16) -> Vec<(i64, String)> {
    let (mut now, mut made, busy) = (0, Vec::new(), BTreeSet::new());
    loop {
        let next =
            outbox.schedule(&busy).map(|(at, it)| (at.0.max(now), it.id.clone())).min_by_key(|it| it.0);
        let Some((at, event_id)) = next.filter(|it| it.0 <= until) else { return made };
        now = at;
        let status = answer(now, event_id.as_str());
        let failure = if status == 200 { "" } else { "refused" }.to_owned();
        let attempt = Attempt { at: Timestamp(now), duration_ms: Millis::ZERO, status, failure };
        let result = match status {
            429 => AttemptResult::Throttled(attempt, Millis(2_000)),
            _ => AttemptResult::Made(attempt),
        };
        outbox.settle(&event_id, result);
        made.push((now, event_id.to_string()));
    }
}

fn count(outbox: &Outbox, state: DeliveryState) -> usize {
    outbox.deliveries().filter(|it| it.state == state).count()
}

#[test]
fn a_failing_event_holds_back_its_own_contact_and_no_other() {
    let mut outbox = outbox(&[("a1", "a"), ("a2", "a"), ("b1", "b")]);
    let made = run(&mut outbox, HOUR, |at, id| if id == "evt_a1" && at == 0 { 500 } else { 200 });
    assert_eq!(
        made.iter().map(|it| it.1.as_str()).collect::<Vec<_>>(),
        ["evt_a1", "evt_b1", "evt_a1", "evt_a2"]
    );
    assert!((5_000..5_500).contains(&made[2].0), "{made:?}");
    assert_eq!(restored(&saved(&outbox)), Some(outbox));
}

#[test]
fn an_endpoint_that_accepts_nothing_for_three_days_is_disabled_and_keeps_its_other_events() {
    let mut outbox = outbox(&[("a1", "a"), ("a2", "a")]);
    let made = run(&mut outbox, 1_000 * HOUR, |_, _| 0);
    assert_eq!(made.len(), 10);
    assert!((75 * HOUR..84 * HOUR).contains(&made[9].0), "{made:?}");
    assert!(outbox.disabled);
    assert_eq!((count(&outbox, DeliveryState::Failed), count(&outbox, DeliveryState::Pending)), (1, 1));
    outbox.enable(Timestamp(0));
    assert!(outbox.retry(&id("evt_a1"), Timestamp(0)) && !outbox.retry(&id("evt_none"), Timestamp(0)));
    run(&mut outbox, 0, |_, _| 200);
    assert_eq!(count(&outbox, DeliveryState::Delivered), 2);
}

#[test]
fn a_pause_that_the_endpoint_asks_for_uses_up_no_retry_and_ends_after_three_days() {
    let mut limited = outbox(&[("a1", "a")]);
    let made = run(&mut limited, HOUR, |at, _| {
        [429, 500, 200][(at / 20_000).min(1) as usize + usize::from(at > 20_000)]
    });
    assert_eq!((made[1].0, made[10].0, made.len()), (2_000, 20_000, 12));
    assert!((25_000..25_500).contains(&made[11].0), "{made:?}");

    let mut down = outbox(&[("a1", "a")]);
    let made = run(&mut down, 1_000 * HOUR, |_, _| 429);
    assert!(
        down.disabled && made.len() < 200 && (72 * HOUR..73 * HOUR).contains(&made[made.len() - 1].0),
        "{made:?}"
    );
}

#[test]
fn a_contact_that_arrives_late_is_listed_at_its_time_and_keeps_its_order() {
    let of = |name: &str, contact: &str, at| {
        let data = [("contactId".to_owned(), contact.to_owned())].into();
        Event { at: Timestamp(at), data, ..event(name, "") }
    };
    let sorted = sort_by_time(vec![
        of("a1", "a", 5),
        of("a2", "a", 9),
        of("b1", "b", 1),
        of("a3", "a", 7),
        of("b2", "b", 8),
    ]);
    let ids: Vec<&str> = sorted.iter().map(|it| it.id.as_str()).collect();
    assert_eq!(ids, ["evt_b1", "evt_a1", "evt_b2", "evt_a2", "evt_a3"]);
}

#[test]
fn one_event_that_always_fails_does_not_disable_its_endpoint() {
    let mut outbox = outbox(&[("a1", "a"), ("a2", "a"), ("b1", "b")]);
    run(&mut outbox, 1_000 * HOUR, |_, id| if id == "evt_a1" { 400 } else { 200 });
    assert_eq!((outbox.disabled, count(&outbox, DeliveryState::Delivered)), (false, 2));
}

#[test]
fn gone_disables_an_endpoint_and_only_a_test_is_still_sent() {
    let mut outbox = outbox(&[("a1", "a"), ("b1", "b")]);
    assert_eq!(run(&mut outbox, HOUR, |_, _| 410).len(), 1);
    outbox.push(Event::test(id("evt_test"), Timestamp(0), &id("cmp_aurora")), Timestamp(0));
    assert_eq!(run(&mut outbox, HOUR, |_, _| 500), [(0, "evt_test".to_owned())]);
    assert_eq!((outbox.disabled, outbox.pending().len()), (true, 2));
}

#[test]
fn a_full_outbox_empties_within_five_minutes_after_an_outage_of_an_hour() {
    let mut outbox = Outbox::default();
    (0..PENDING_MAX).for_each(|n| outbox.push(event(&format!("e{n}"), &format!("s{}", n % 5)), Timestamp(0)));
    assert!(!outbox.has_room());
    run(&mut outbox, HOUR + 300_000, |at, _| if at < HOUR { 503 } else { 200 });
    assert_eq!((outbox.pending().len(), count(&outbox, DeliveryState::Failed)), (0, 0));
    assert_eq!(count(&outbox, DeliveryState::Delivered), 500, "the log is bounded");
}

#[test]
fn a_company_gets_only_its_own_events_and_no_number() {
    let (call, mut recorder) = (samples::call("c"), FactRecorder::default());
    let facts = [
        call.arrived(),
        call.requested(),
        call.declined(),
        call.connected(),
        call.ended(ContactEndCause::Completed),
    ];
    let recorded = facts.map(|it| recorder.write(5, it));
    let events = |company: &str| -> Vec<Event> {
        recorded.iter().filter_map(|it| ContactFact::event(it, &id(company))).collect()
    };
    let own = events("cmp_aurora");
    let types: Vec<&str> = own.iter().map(|it| it.type_name.as_str()).collect();
    assert_eq!(types, ["contact.created", "contact.queued", "contact.connected", "contact.ended"]);
    assert!(!format!("{own:?}").contains("4930"));
    assert_eq!(
        (own[2].value("agentId"), own[2].clone().without_agents().value("agentId")),
        (call.agent_id.as_str(), "")
    );
    assert_eq!(events("cmp_boreal"), []);
}

#[test]
fn a_contact_that_is_closed_unanswered_is_an_event_with_its_result() {
    let samples::Call { contact_id, company_id, queue_id, agent_id, .. } = samples::call("c");
    let (result, replied, arrived_at) = (CompletionResult::Spam, false, Timestamp(0));
    let fact = ContactFact::ContactClosedUnanswered {
        contact_id,
        company_id,
        queue_id,
        agent_id,
        result,
        replied,
        arrived_at,
    };
    let event = ContactFact::event(&FactRecorder::default().write(5, fact), &id("cmp_aurora")).unwrap();
    assert_eq!(
        (event.type_name.as_str(), event.value("result"), event.value("replied")),
        ("contact.closed_unanswered", "spam", "false")
    );
}

#[test]
fn notes_receipts_and_automatic_mail_are_no_events() {
    for (kind, type_name) in [
        (MessageKind::Customer, Some("message.received")),
        (MessageKind::Agent, Some("message.sent")),
        (MessageKind::Note, None),
        (MessageKind::Receipt, None),
        (MessageKind::Automatic, None),
    ] {
        let fact = ThreadFact::MessageAdded {
            thread_id: id("thr_1"),
            company_id: id("cmp_aurora"),
            inbox_id: id("inb_1"),
            number: 1,
            message_id: id("msg_1"),
            kind,
            agent_id: None,
            sent_at: Timestamp(0),
            byte_count: 1,
            file_count: 0,
            dedup_digest: String::new(),
            reference_digests: Vec::new(),
            canned_reply: String::new(),
            other_customer_ids: Vec::new(),
            attempt_id: None,
        };
        let event = ThreadFact::event(&FactRecorder::default().write(0, fact), &id("cmp_aurora"));
        assert_eq!(event.map(|it| it.type_name).as_deref(), type_name);
    }
}

#[test]
fn an_endpoint_that_was_removed_and_defined_again_begins_anew() {
    let (mut endpoints, mut recorder) = (Endpoints::default(), FactRecorder::default());
    for (revision, url) in [(1, Some("a")), (2, None), (3, Some("b")), (4, Some("c"))] {
        let webhooks = url.map(|url| Webhook::new(id("whk_crm"), url)).into_iter().collect();
        let company = DirectoryFact::CompanyDefined(Company { webhooks, ..samples::company("aurora") });
        for fact in [samples::revision(revision, revision as i64 * 10), company] {
            endpoints.fold(&recorder.write(0, fact));
        }
    }
    let since = |now| {
        endpoints.all(Timestamp(now)).next().map(|(_, it)| endpoints.defined_since(&it, Timestamp(now)).0)
    };
    assert_eq!([15, 25, 45].map(since), [Some(10), None, Some(30)]);
}
