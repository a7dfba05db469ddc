//! The reconciliation holds wherever the logs end, and finds a ledger that departs from the reports.

use crate::check_all;
use crate::pen::*;
use trunkline_billing_rules::RowKind;
use trunkline_invariants::History;
use trunkline_invariants::checks::statements_reconcile::{INVARIANT, statements};
use trunkline_model::facts::{Agent, BillingFact, Contract, DirectoryFact, Measure, Price, Tariff};
use trunkline_model::samples::{self, euros, id, revision, signed_out};
use trunkline_model::vocabulary::Millis;

/// Two calls of 31 s and 41 s, each with 10 s of wrap-up, in one session of 200 s. A later caller waits.
fn billed(with_tariff: bool) -> History {
    let mut pen = HistoryBuilder::default();
    pen.define();
    if with_tariff {
        let measures = [Measure::ContactTime, Measure::Contacts, Measure::TeamTime];
        let prices = measures.map(|it| Price::new(it.as_str(), it, euros("1"))).to_vec();
        let tariff = Some(Box::new(Tariff { prices, ..Tariff::default() }));
        let member = Agent { team_company_id: Some(id("cmp_aurora")), ..samples::agent("a1") };
        let contract = DirectoryFact::ContractDefined(Contract { tariff, ..samples::contract("all") });
        pen.directory(0, vec![revision(2, 0), DirectoryFact::AgentDefined(member), contract]);
    }
    pen.sign_in(1_000, 1);
    for (n, at, talk_ms) in [(1, 10_000, 31_000), (2, 70_000, 41_000)] {
        pen.arrive(at, n);
        pen.offer(at, n, n, 1);
        pen.answer(at + 2_000, n, n, 1);
        pen.hang_up(at + 2_000 + talk_ms, n, n, 1);
    }
    pen.agents(201_000, vec![signed_out(&agent(1))]);
    pen.arrive(300_000, 3);
    pen.bill();
    pen.history
}

/// What the check says after `plant` has changed each fact of the billing log.
fn found(mut history: History, plant: impl Fn(&mut BillingFact)) -> Vec<String> {
    history.billing.iter_mut().flat_map(|(_, it)| &mut it.outcome.facts).for_each(|it| plant(&mut it.fact));
    INVARIANT.check(&history).iter().map(|it| format!("{}: {}", it.subject, it.message)).collect()
}

#[test]
fn a_month_reconciles_with_nothing_in_progress() {
    let billed_rows = |with_tariff| {
        let statement = statements(&billed(with_tariff)).remove(0).2.unwrap();
        let excused = [RowKind::InProgress, RowKind::EarlierRelease, RowKind::Unexplained];
        assert_eq!(statement.rows().find(|it| excused.contains(&it.kind)), None);
        let rows = statement.rows().filter(|it| it.kind == RowKind::Billed && it.quantity != 0);
        rows.map(|it| format!("{} {}", it.id, it.quantity)).collect::<Vec<_>>()
    };
    assert_eq!(
        billed_rows(false),
        ["ctr_talk/1/talk_time/billed 78000", "ctr_work/1/work_time/billed 96000"]
    );
    assert_eq!(
        billed_rows(true),
        [
            "ctr_all/1/contact_time/billed 92000",
            "ctr_all/1/contacts/billed 2",
            "ctr_all/1/team_time/billed 200000"
        ]
    );
}

#[test]
fn logs_that_end_anywhere_reconcile() {
    for whole in [billed(false), billed(true)] {
        for contact_count in 0..=whole.contacts.len() {
            for agent_count in 0..=whole.agents.len() {
                for billing_count in [0, whole.billing.len()] {
                    let mut history = whole.clone();
                    history.contacts.truncate(contact_count);
                    history.agents.truncate(agent_count);
                    history.billing.truncate(billing_count);
                    assert_eq!(
                        INVARIANT.check(&history),
                        [],
                        "{contact_count}, {agent_count} and {billing_count} records"
                    );
                }
            }
        }
    }
}

#[test]
fn ringing_that_is_billed_as_talk_is_found() {
    let found = found(billed(false), |fact| {
        if let BillingFact::UsageRated { item_id, measured_ms, .. } = fact
            && item_id.as_str() == "itm_t-o1"
        {
            *measured_ms = *measured_ms + Millis(2_000);
        }
    });
    assert_eq!(
        found,
        [
            "cmp_aurora 1970-01 ctc_c1: ctr_talk/1/talk_time charges 2000 ms more in que_orders than the report explains"
        ]
    );
}

#[test]
fn work_that_is_billed_in_another_queue_is_found_although_the_sums_agree() {
    let found = found(billed(true), |fact| {
        if let BillingFact::WorkMeasured { item_id, queue_id, .. } = fact
            && item_id.as_str() == "itm_w-o2"
        {
            *queue_id = Some(id("que_experts"));
        }
    });
    let says = |what| format!("cmp_aurora 1970-01 ctc_c2: ctr_all/1/{what} than the report explains");
    let expected = [
        "contact_time charges 51000 ms less in que_orders",
        "contact_time charges 51000 ms more in que_experts",
        "contacts charges 1 less in que_orders",
        "contacts charges 1 more in que_experts",
    ];
    assert_eq!(found, expected.map(says));
}

#[test]
fn a_session_that_is_billed_longer_than_its_timesheet_is_found() {
    let found = found(billed(true), |fact| {
        if let BillingFact::WorkMeasured { session_id: Some(_), spans, .. } = fact {
            spans[0].from = spans[0].from - Millis(1_000);
        }
    });
    assert_eq!(
        found,
        ["cmp_aurora 1970-01 agt_a1: ctr_all/1/team_time charges 1000 ms more than the report explains"]
    );
}

#[test]
fn a_wrong_share_is_found_unless_an_earlier_release_measured_it() {
    let found = |is_sliced: bool| {
        let mut history = billed(true);
        for it in history.billing.iter_mut().flat_map(|(_, it)| &mut it.outcome.facts) {
            if let BillingFact::WorkMeasured { item_id, spans, sliced, .. } = &mut it.fact
                && item_id.as_str() == "itm_w-o2"
            {
                (spans[1].at_once, *sliced) = (2, is_sliced);
            }
        }
        check_all(&history)
            .into_iter()
            .map(|it| format!("{} {}", it.invariant, it.subject))
            .collect::<Vec<_>>()
    };
    assert_eq!(found(true), ["agent_time_agrees itm_w-o2"]);
    assert_eq!(found(false), [""; 0]);
}
