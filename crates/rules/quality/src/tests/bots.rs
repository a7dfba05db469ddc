//! Containment.

use std::collections::BTreeMap;

use trunkline_model::facts::{BotOutcome, ContactFact};
use trunkline_model::samples::{self, Call, FactRecorder};
use trunkline_model::vocabulary::{CallerDigest, ContactEndCause, Millis, Timestamp};

use crate::bots::{BotFigures, each_call};
use crate::fold_contact;

const HOUR: i64 = 3_600_000;

/// The facts of a call between its arrival and its end.
fn facts(call: &Call, story: &str) -> Vec<ContactFact> {
    let Call { contact_id, company_id, queue_id, caller_digest, .. } = call.clone();
    let started = ContactFact::BotStarted {
        contact_id: contact_id.clone(),
        company_id: company_id.clone(),
        flow_id: None,
        step: "bot".to_owned(),
        queue_id: queue_id.clone(),
        priority: 0,
        caller_digest,
    };
    let bot = |outcome| {
        let (contact_id, talked_ms) = (contact_id.clone(), Millis(1_000));
        vec![
            started.clone(),
            ContactFact::BotEnded { contact_id, outcome, talked_ms, failure: String::new() },
        ]
    };
    let part = |word| match word {
        "resolved" => bot(BotOutcome::Resolved),
        "handed_over" => bot(BotOutcome::HandedOver),
        "failed" => bot(BotOutcome::Failed),
        "hung_up" => bot(BotOutcome::HungUp),
        "placed" => {
            let (contact_id, company_id, queue_id) =
                (contact_id.clone(), company_id.clone(), queue_id.clone());
            vec![ContactFact::CallPlaced {
                contact_id,
                company_id,
                queue_id,
                agent_id: call.agent_id.clone(),
            }]
        }
        "queue" => vec![call.requested()],
        "agent" => vec![call.requested(), call.connected()],
        other => panic!("{other}"),
    };
    story.split(' ').flat_map(part).collect()
}

/// Each call has its hour, its caller (0 for a withheld number) and its story. Returns the results and the figures at hour 100.
fn report(calls: &[(i64, u64, &str)]) -> (String, BotFigures) {
    let (mut rows, mut pen) = (BTreeMap::new(), FactRecorder::default());
    for (nth, (hour, caller, story)) in calls.iter().enumerate() {
        let call = Call { caller_digest: CallerDigest::new(*caller), ..samples::call(&format!("c{nth}")) };
        for fact in
            [vec![call.arrived()], facts(&call, story), vec![call.ended(ContactEndCause::FlowedOut)]].concat()
        {
            let recorded = pen.write(hour * HOUR, fact);
            // A fact may be delivered twice.
            (0..2).for_each(|_| fold_contact(&mut rows, &recorded));
        }
    }
    let (now, mut results, mut figures) = (Timestamp(100 * HOUR), Vec::new(), BotFigures::default());
    each_call(&rows, &samples::call("any").company_id, &(Timestamp(0)..now), |call| {
        results.extend(call.result(now).map(|it| it.as_str()));
        figures.add(&call, now);
    });
    (results.join(" "), figures)
}

#[test]
fn a_call_is_contained_if_it_was_resolved_and_its_caller_did_not_ring_again_within_a_day() {
    for (calls, expected) in [
        (&[(1, 7, "resolved")][..], "contained"),
        (&[(76, 7, "resolved")], "pending"),
        (&[(1, 0, "resolved"), (2, 0, "queue")], "anonymous"),
        (&[(1, 7, "resolved"), (25, 7, "queue")], "repeated"),
        (&[(1, 7, "resolved"), (26, 7, "queue")], "contained"),
        (&[(1, 7, "resolved"), (2, 8, "queue")], "contained"),
        (&[(1, 7, "resolved"), (2, 7, "placed queue")], "contained"),
        (&[(1, 7, "resolved"), (2, 7, "placed queue"), (3, 7, "queue")], "repeated"),
        (&[(1, 7, "resolved"), (2, 7, "resolved")], "repeated contained"),
        (&[(1, 7, "resolved"), (2, 7, "hung_up")], "repeated hung_up"),
        (&[(1, 7, "resolved queue")], "handed_over"),
        (&[(1, 7, "handed_over resolved")], "contained"),
        (&[(1, 7, "resolved failed queue")], "failed"),
        (&[(1, 7, "queue resolved")], "contained"),
        (&[(1, 7, "failed agent resolved")], "failed"),
        (&[(1, 7, "agent resolved")], ""),
    ] {
        assert_eq!(report(calls).0, expected, "{calls:?}");
    }
}

#[test]
fn the_rate_leaves_the_last_day_out_and_the_time_leaves_failures_out() {
    let calls = [
        (1, 1, "handed_over resolved"),
        (2, 2, "resolved"),
        (3, 3, "failed queue"),
        (90, 4, "resolved"),
        (91, 5, "hung_up"),
    ];
    let (_, figures) = report(&calls);
    assert_eq!(
        (figures.settled_count, figures.contained_basis_points(), figures.bot_ms),
        (3, Some(6_667), Millis(5_000))
    );
    assert_eq!(
        report(&[(1, 1, "agent resolved")]).1,
        BotFigures { bot_ms: Millis(1_000), ..BotFigures::default() }
    );
    assert_eq!(report(&calls[3..]).1.contained_basis_points(), None);
}
