//! Prices per message and per conversation.

use crate::tests::costs::paying;
use crate::tests::{DAY, call, charge, company, defined};
use crate::*;
use trunkline_model::facts::DeliveryStatus::{Failed, Queued, Sent, Unconfirmed};
use trunkline_model::facts::MessageAuthor::{self, Agent, Bot, Customer};
use trunkline_model::facts::{ContactFact, Measure, Price};
use trunkline_model::samples::{self, Call, FactRecorder, euros, id};
use trunkline_model::vocabulary::{Channel, ContactEndCause, Timestamp};

fn message(chat: &Call, number: u64, author: MessageAuthor) -> ContactFact {
    ContactFact::ContactMessageAdded {
        contact_id: chat.contact_id.clone(),
        company_id: chat.company_id.clone(),
        queue_id: chat.queue_id.clone(),
        channel: Channel::Chat,
        thread_id: "thr_1".to_owned(),
        message_number: number,
        author,
        agent_id: (author == MessageAuthor::Agent).then(|| chat.agent_id.clone()),
        first_reply: number == 3,
    }
}

/// One thread: a contact with a bot and a transfer in January, and a second contact in February.
fn thread() -> Vec<Work> {
    let (first, second) = (call(1), call(2));
    let transferred = Call { queue_id: id("que_experts"), ..first.clone() };
    let facts = [
        (1, message(&first, 1, Customer)),
        (1, message(&first, 2, Bot)),
        (1, message(&first, 3, Agent)),
        (1, message(&transferred, 4, Agent)),
        (32, message(&second, 5, Customer)),
        (32, message(&second, 6, Agent)),
    ];
    let (mut recorder, mut meter) = (FactRecorder::default(), Meter::default());
    facts.into_iter().flat_map(|(day, fact)| meter.fold_contact(&recorder.write(day * DAY, fact))).collect()
}

/// Each line's name, pieces and cents.
fn lines(terms: &Terms, ledger: &Ledger, month: &str) -> String {
    let invoice = invoice(terms, ledger, &company(), Month::parse(month).unwrap()).unwrap();
    let lines = invoice.lines.iter().map(|it| {
        format!(
            "{} {} {}",
            it.line_id.trim_start_matches("ctr_aurora/1/"),
            it.piece_count,
            it.amount_micros / 10_000
        )
    });
    lines.collect::<Vec<_>>().join(", ")
}

#[test]
fn a_message_is_charged_once_in_its_month_and_a_conversation_once_in_all() {
    let terms = paying(vec![
        Price::new("replies", Measure::AgentMessages, euros("0.30")),
        Price {
            queues: vec![id("que_experts")],
            ..Price::new("experts", Measure::AgentMessages, euros("1"))
        },
        Price::new("received", Measure::CustomerMessages, euros("0.02")),
        Price::new("bot", Measure::BotMessages, euros("0.01")),
        Price::new("threads", Measure::Conversations, euros("2")),
        Price::new("contacts", Measure::Contacts, euros("9")),
    ]);
    // The log is read twice, as after a restart.
    let ledger = charge(&terms, [thread(), thread()].concat());
    assert_eq!(
        lines(&terms, &ledger, "1970-01"),
        "replies 2 60, experts 1 100, received 1 2, bot 1 1, threads 1 200"
    );
    assert_eq!(lines(&terms, &ledger, "1970-02"), "replies 1 30, received 1 2");
    let january = Month::parse("1970-01").unwrap();
    assert_eq!(work_balance(&terms, &[&ledger], [], &company(), january).unwrap(), WorkBalance::default());
}

#[test]
fn messages_without_a_price_leave_no_item() {
    let terms = paying(vec![Price::new("threads", Measure::Conversations, euros("2"))]);
    let single_price = defined([(0, samples::contract("aurora"))]).0;
    let item_count = |terms: &Terms| thread().iter().map(|it| rate(terms, it).len()).sum::<usize>();
    assert_eq!((item_count(&terms), item_count(&single_price)), (1, 0));
}

#[test]
fn a_reply_is_charged_in_its_month_while_its_last_update_says_that_it_was_sent() {
    let terms = paying(vec![
        Price::new("replies", Measure::AgentMessages, euros("0.30")),
        Price::new("threads", Measure::Conversations, euros("2")),
    ]);
    let charged = "replies 1 30, threads 1 200";
    for (updates, expected) in [
        (vec![], charged),
        (vec![(Unconfirmed, true)], charged),
        (vec![(Failed, false)], ""),
        // A later reply has reached the customer.
        (vec![(Failed, false), (Failed, true)], "threads 1 200"),
        (vec![(Failed, false), (Queued, false)], ""),
        // The ids of ten revisions do not sort as their numbers do.
        ([vec![(Queued, false); 10], vec![(Sent, true)]].concat(), charged),
    ] {
        let (chat, mut recorder, mut meter) = (call(1), FactRecorder::default(), Meter::default());
        let mut work = Vec::new();
        for fact in [chat.arrived(), message(&chat, 3, Agent), chat.ended(ContactEndCause::Completed)] {
            work.extend(meter.fold_contact(&recorder.write(30 * DAY, fact)));
        }
        let after_end = meter.clone();
        for &(status, answered) in &updates {
            let updated = ContactFact::ContactReplyUpdated {
                contact_id: chat.contact_id.clone(),
                company_id: company(),
                queue_id: chat.queue_id.clone(),
                thread_id: id("thr_1"),
                message_number: 3,
                author: Agent,
                written_at: Timestamp(30 * DAY),
                status,
                answered_at: answered.then_some(Timestamp(50 * DAY)),
                needs_agent: false,
            };
            work.extend(meter.fold_contact(&recorder.write(50 * DAY, updated)));
        }
        assert_eq!(meter, after_end, "an update brought the contact back");
        work.reverse();
        let ledger = charge(&terms, [work.clone(), work].concat());
        assert_eq!(
            [lines(&terms, &ledger, "1970-01"), lines(&terms, &ledger, "1970-02")],
            [expected, ""],
            "{updates:?}"
        );
    }
}
