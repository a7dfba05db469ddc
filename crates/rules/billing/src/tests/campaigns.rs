//! Prices per attempt, lead, reached person, result and hour.

use crate::tests::{DAY, Logs, call, charge, company, defined};
use crate::*;
use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact};
use trunkline_model::facts::{
    Activity, AgentFact, Contract, Measure, Price, ReleaseOutcome, Tariff, UsageUnit, WorkSpan,
};
use trunkline_model::samples::{self, FactRecorder, euros, id};
use trunkline_model::vocabulary::{Millis, Timestamp};

/// `firsts` says whether it is the lead's first attempt, first conversation, and first time with this code.
fn attempt(number: usize, day: i64, outcome: AttemptOutcome, code: &str, firsts: [bool; 3]) -> Option<Work> {
    let fact = CampaignFact::AttemptSettled {
        attempt_id: id(&format!("att_{number}")),
        lead_id: id("led_1"),
        campaign_id: id("cpg_renewals"),
        company_id: company(),
        queue_id: call(1).queue_id,
        contact_id: id(&format!("ctc_{number}")),
        outcome,
        counted: true,
        agent_id: None,
        wrap_up_code: code.to_owned(),
        sip_status: 0,
        ring_ms: Millis::ZERO,
        talk_ms: Millis::ZERO,
        first_attempt: firsts[0],
        first_reached: firsts[1],
        first_result: firsts[2],
        retry_at: None,
    };
    attempt_work(&FactRecorder::default().write(day * DAY, fact))
}

fn sales() -> Price {
    Price { wrap_up_codes: vec!["sale".to_owned()], ..Price::new("sales", Measure::LeadResults, euros("18")) }
}

/// Each line of January and of February, with its cents.
fn bill(prices: Vec<Price>, work: Vec<Work>) -> [String; 2] {
    let tariff = Tariff { prices, ..Tariff::default() };
    let terms = defined([(0, Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") })]).0;
    let ledger = charge(&terms, work);
    ["1970-01", "1970-02"].map(|month| {
        let invoice = invoice(&terms, &ledger, &company(), Month::parse(month).unwrap()).unwrap();
        let name = |it: &InvoiceLine| it.line_id.trim_start_matches("ctr_aurora/1/").to_owned();
        let lines = invoice.lines.iter().map(|it| format!("{} {}", name(it), it.amount_micros / 10_000));
        lines.collect::<Vec<_>>().join(", ")
    })
}

#[test]
fn a_lead_and_its_sale_are_charged_once_and_our_failures_never() {
    let attempts = [
        attempt(1, 1, AttemptOutcome::Busy, "", [true, false, false]),
        attempt(2, 1, AttemptOutcome::Failed, "", [false; 3]),
        attempt(3, 2, AttemptOutcome::Abandoned, "", [false; 3]),
        attempt(4, 3, AttemptOutcome::Connected, "sale", [false, true, true]),
        attempt(5, 32, AttemptOutcome::Connected, "sale", [false; 3]),
    ];
    let work: Vec<Work> = attempts.into_iter().flatten().collect();
    let prices = vec![
        Price::new("attempts", Measure::Attempts, euros("0.05")),
        Price::new("leads", Measure::Leads, euros("0.20")),
        Price::new("reached", Measure::Reached, euros("1.50")),
        sales(),
    ];
    // The log is read twice, as after a restart.
    let months = bill(prices, [work.clone(), work].concat());
    assert_eq!(months, ["attempts 10, leads 20, reached 150, sales 1800", "attempts 5"]);
}

#[test]
fn a_sale_to_a_lead_that_rings_back_is_charged_and_is_no_attempt() {
    let work = [("ctc_1", true), ("ctc_1", true), ("ctc_2", false)].map(|(contact, first)| {
        let fact = CampaignFact::LinkedCallSettled {
            contact_id: id(contact),
            lead_id: id("led_1"),
            campaign_id: id("cpg_renewals"),
            company_id: company(),
            queue_id: call(1).queue_id,
            inbound: true,
            conversation: true,
            result: true,
            wrap_up_code: "sale".to_owned(),
            first_reached: first,
            first_result: first,
            retry_at: None,
        };
        attempt_work(&FactRecorder::default().write(DAY, fact))
    });
    let prices = vec![
        Price::new("attempts", Measure::Attempts, euros("0.05")),
        Price::new("reached", Measure::Reached, euros("1.50")),
        sales(),
    ];
    assert_eq!(bill(prices, work.into_iter().flatten().collect())[0], "reached 150, sales 1800");
}

#[test]
fn stand_by_is_charged_only_where_a_price_counts_it_and_is_split_at_the_end_of_a_month() {
    let call = call(1);
    let began = AgentFact::AgentStoodBy {
        agent_id: call.agent_id.clone(),
        offer_id: call.offer_id.clone(),
        campaign_id: id("cpg_renewals"),
        company_id: call.company_id.clone(),
        queue_id: call.queue_id.clone(),
        token: call.token,
        node_id: call.node_id,
        expires_at: call.expires_at,
    };
    let ended = AgentFact::StandByEnded {
        agent_id: call.agent_id,
        offer_id: call.offer_id,
        campaign_id: id("cpg_renewals"),
        company_id: call.company_id,
        queue_id: call.queue_id,
        stood_ms: Millis::from_secs(90),
        outcome: ReleaseOutcome::Completed,
    };
    // Midnight in Berlin.
    let february = 31 * DAY - 3_600_000;
    let work = Logs::default().agents(february - 60_000, [began]).agents(february + 30_000, [ended]).take();
    let time =
        Price { per_ms: Millis::from_secs(3_600), ..Price::new("hours", Measure::ContactTime, euros("36")) };
    assert_eq!(bill(vec![time.clone()], work.clone()), ["", ""]);
    let with_stand_by = Price { activities: vec![Activity::Talk, Activity::StandBy], ..time };
    assert_eq!(bill(vec![with_stand_by], work), ["hours 60", "hours 30"]);
}

/// The totals are those of the UCI Bank Marketing calls.
#[test]
fn the_banks_campaign_costs_83_520_by_the_sale_or_85_105_94_by_the_minute() {
    let sold = (0..4_640).filter_map(|nth| attempt(nth, 1, AttemptOutcome::Connected, "sale", [true; 3]));
    assert_eq!(bill(vec![sales()], sold.collect())[0], "sales 8352000");

    // 41,188 calls of 10,638,243 s in all.
    let first = attempt(0, 1, AttemptOutcome::Connected, "", [true; 3]).unwrap();
    let talks = (0..41_188).map(|nth| {
        let length = Millis::from_secs(if nth < 11_739 { 259 } else { 258 });
        let (began_at, ended_at) = (Timestamp(DAY), Timestamp(DAY) + length);
        Work {
            item_id: id(&format!("itm_w-{nth}")),
            unit: Some(UsageUnit::WorkTime),
            agent_id: Some(id("agt_anna")),
            contact_id: Some(id(&format!("ctc_{nth}"))),
            measured: Ok(length),
            spans: vec![(began_at, ended_at)],
            activities: vec![WorkSpan::new(Activity::Talk, began_at, ended_at)],
            piece: None,
            began_at,
            ended_at,
            ..first.clone()
        }
    });
    let minutes = Price::new("minutes", Measure::ContactTime, euros("0.48"));
    assert_eq!(bill(vec![minutes], talks.collect())[0], "minutes 8510594");
}

#[test]
fn a_notice_that_is_refused_or_fails_later_is_free() {
    let failed = CampaignFact::NoticeFailed {
        attempt_id: id("att_2"),
        lead_id: id("led_1"),
        campaign_id: id("cpg_renewals"),
        company_id: company(),
        queue_id: call(1).queue_id,
        settled_at: Timestamp(30 * DAY),
    };
    let work = [
        attempt(1, 30, AttemptOutcome::Undelivered, "", [false; 3]),
        attempt(2, 30, AttemptOutcome::Sent, "", [true, true, false]),
        attempt(3, 30, AttemptOutcome::Sent, "", [true, true, false]),
        attempt_work(&FactRecorder::default().write(45 * DAY, failed)),
    ];
    let prices = vec![
        Price::new("attempts", Measure::Attempts, euros("0.05")),
        Price::new("leads", Measure::Leads, euros("0.20")),
        Price::new("reached", Measure::Reached, euros("1.50")),
    ];
    assert_eq!(bill(prices, work.into_iter().flatten().collect()), ["attempts 5, leads 20, reached 150", ""]);
}
