//! A month's charges besides agents' finished work: service credits, time without an agent, and open sessions.

use crate::tests::{DAY, Logs, call, charge, company, contract, defined};
use crate::*;
use trunkline_model::facts::{
    Activity, Company, ContactFact, Contract, Credit, DirectoryFact, Figure, FiguresPublished, Measure,
    Price, ReportFact, Tariff, UsageUnit,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, FactRecorder, euros, id, revision, signed_in, signed_out};
use trunkline_model::vocabulary::{ContactEndCause, Millis, Party, Term, TermMetric, TermPeriod, Timestamp};

const HOUR: i64 = 3_600_000;
const TERM: &str = "80 % within 20 s";

fn paying(tariff: Tariff) -> (Terms, FactRecorder) {
    defined([(0, Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") })])
}

fn month() -> Month {
    Month::parse("1970-01").unwrap()
}

fn published(revision: u32, figures: &[(&str, u64, u64)]) -> ReportFact {
    let figure = |(name, numerator, denominator): &(&str, u64, u64)| Figure {
        queue_id: None,
        name: (*name).to_owned(),
        definition_version: 1,
        numerator: *numerator,
        denominator: *denominator,
    };
    ReportFact::FiguresPublished(FiguresPublished {
        company_id: company(),
        period: "1970-01".to_owned(),
        time_zone: "Europe/Berlin".to_owned(),
        from: Timestamp(0),
        to: Timestamp(31 * DAY),
        revision,
        figures: figures.iter().map(figure).collect(),
        corrections: Vec::new(),
        cause: None,
        rules_version: 0,
        rule_change: String::new(),
    })
}

/// A month costs 1000, and a point of service level 2 % of that.
#[test]
fn a_credit_follows_from_the_last_figures_that_reporting_published() {
    let credit = |bonus| Credit {
        term: TERM.to_owned(),
        bonus,
        point_basis_points: 200,
        whole_points: false,
        prices: Vec::new(),
        limit_basis_points: 0,
        contact_count_max: 0,
    };
    let fee = trunkline_model::facts::Fee {
        name: "platform".to_owned(),
        price: euros("1000"),
        unit_count: 1,
        due: trunkline_model::facts::Due::Monthly,
        prorated: false,
    };
    let (mut terms, mut pen) =
        paying(Tariff { fees: vec![fee], credits: vec![credit(false), credit(true)], ..Tariff::default() });
    let agreed =
        Term { target_basis_points: 8_000, ..Term::new(TERM, TermMetric::ServiceLevel, TermPeriod::Month) };
    let aurora = Company { terms: vec![agreed], ..samples::company("aurora") };
    for fact in [revision(2, DAY), DirectoryFact::CompanyDefined(aurora)] {
        terms.fold(&pen.write(DAY, fact));
    }
    let mut ledger = Ledger::default();
    let name = Figure::name_of_term(TERM);
    let mut said = |fact: Option<ReportFact>| {
        fact.iter().for_each(|it| ledger.learn(it));
        let invoice = invoice(&terms, &ledger, &company(), month()).unwrap();
        let line = invoice.lines.get(1).map(|it| it.description.clone()).unwrap_or_default();
        (line, invoice.total_micros / 10_000)
    };
    let told = |line: &str, cents| (line.to_owned(), cents);
    let awaited = told("credit or bonus for 80 % within 20 s: no figures are published yet", 100_000);
    assert_eq!(said(None), awaited);
    assert_eq!(said(Some(published(1, &[("service_level", 1, 2)]))), awaited);
    assert_eq!(
        said(Some(published(2, &[(&name, 774, 1_000)]))),
        told("credit for 80 % within 20 s: 77.4%, agreed 80%", 94_800)
    );
    assert_eq!(
        said(Some(published(3, &[(&name, 815, 1_000)]))),
        told("bonus for 80 % within 20 s: 81.5%, agreed 80%", 103_000)
    );
    // A redelivered older revision changes nothing, and a term without any contact is not missed.
    assert_eq!(said(Some(published(2, &[(&name, 774, 1_000)]))).1, 103_000);
    assert_eq!(said(Some(published(4, &[(&name, 0, 0)]))), told("", 100_000));
}

/// A caller hears a greeting of 4 s, waits, hears an announcement of 6 s, talks to an external number for 30 s and leaves a message
/// of 10 s.
fn without_an_agent() -> Vec<Work> {
    let call = call(1);
    let contact_id = call.contact_id.clone();
    let prompt = |ms| ContactFact::PromptFinished {
        contact_id: contact_id.clone(),
        prompt: "hello".to_owned(),
        played_ms: Millis(ms),
    };
    let outside = ContactFact::OutsideDisconnected {
        contact_id: contact_id.clone(),
        company_id: company(),
        queue_id: call.queue_id.clone(),
        visit: 1,
        leg_id: id("leg_outside"),
        talked_ms: Millis(30_000),
        by: Party::Caller,
        interpreter: None,
        interpreted_ms: Millis::ZERO,
    };
    let message = ContactFact::VoicemailLeft {
        contact_id: contact_id.clone(),
        company_id: company(),
        queue_id: Some(call.queue_id.clone()),
        visit: 1,
        node_id: call.node_id.clone(),
        recorded_ms: Millis(10_000),
        byte_count: 1,
        sha256: String::new(),
    };
    let (mut pen, mut meter) = (FactRecorder::default(), Meter::default());
    let story = [
        (0, call.arrived()),
        (4_000, prompt(4_000)),
        (4_000, call.requested()),
        (20_000, prompt(6_000)),
        (60_000, outside),
        (75_000, message),
        (75_000, call.ended(ContactEndCause::FlowedOut)),
    ];
    story.into_iter().flat_map(|(at, fact)| meter.fold_contact(&pen.write(DAY + at, fact))).collect()
}

#[test]
fn time_without_an_agent_costs_what_a_tariff_says_and_nothing_else() {
    let outside = Price {
        activities: vec![Activity::Talk, Activity::Outside],
        ..Price::new("calls", Measure::ContactTime, euros("0.60"))
    };
    let menu = Price::new("menu", Measure::AutomatedTime, euros("0.06"));
    let served = Price::new("served", Measure::Contacts, euros("1"));
    let lines = |terms: &Terms| {
        let ledger = charge(terms, without_an_agent());
        let invoice = invoice(terms, &ledger, &company(), month()).unwrap();
        let line = |it: InvoiceLine| (it.line_id, it.item_count, it.billed_ms.0, it.amount_micros);
        invoice.lines.into_iter().map(line).collect::<Vec<_>>()
    };
    let (terms, _) = paying(Tariff { prices: vec![outside, menu, served.clone()], ..Tariff::default() });
    assert_eq!(
        lines(&terms),
        [
            ("ctr_aurora/1/calls".to_owned(), 1, 30_000, 300_000),
            ("ctr_aurora/1/menu".to_owned(), 1, 20_000, 20_000),
        ]
    );
    let (terms, _) = paying(Tariff { prices: vec![served], ..Tariff::default() });
    assert!(without_an_agent().iter().all(|it| rate(&terms, it).is_empty()));
    for unit in UsageUnit::ALL {
        let (terms, _) = defined([(0, contract(unit, "1", 60, (1, 1), "0"))]);
        assert_eq!(lines(&terms), []);
    }
}

#[test]
fn bot_time_has_its_own_price_and_a_failed_conversation_is_free() {
    use trunkline_model::facts::BotOutcome::{Failed, HandedOver, HungUp};

    let call = trunkline_model::samples::call("bot");
    let ended = |outcome, ms| ContactFact::BotEnded {
        contact_id: call.contact_id.clone(),
        outcome,
        talked_ms: Millis(ms),
        failure: String::new(),
    };
    let prompt = ContactFact::PromptFinished {
        contact_id: call.contact_id.clone(),
        prompt: "hello".to_owned(),
        played_ms: Millis(5_000),
    };
    let story = [
        (0, call.arrived()),
        (5_000, prompt),
        (36_000, ended(HandedOver, 30_000)),
        (50_000, ended(Failed, 13_000)),
        (61_000, ended(HungUp, 10_000)),
        (61_000, call.ended(ContactEndCause::LeftInFlow)),
    ];
    let (mut pen, mut meter) = (FactRecorder::default(), Meter::default());
    let work: Vec<_> =
        story.into_iter().flat_map(|(at, fact)| meter.fold_contact(&pen.write(DAY + at, fact))).collect();
    let prices =
        [("bot", Measure::BotTime), ("menu", Measure::AutomatedTime), ("calls", Measure::ContactTime)];
    let prices = prices.map(|(name, measure)| Price::new(name, measure, euros("0.60"))).to_vec();
    let (terms, _) = paying(Tariff { prices, ..Tariff::default() });
    let lines = invoice(&terms, &charge(&terms, work), &company(), month()).unwrap().lines;
    let lines: Vec<_> =
        lines.iter().map(|it| (it.line_id.as_str(), it.billed_ms.0, it.amount_micros)).collect();
    assert_eq!(lines, [("ctr_aurora/1/bot", 40_000, 400_000), ("ctr_aurora/1/menu", 5_000, 50_000)]);
}

/// An agent signed in nine hours before the month ends, and out an hour after that.
#[test]
fn a_session_that_goes_on_counts_until_now_and_once() {
    let (terms, _) = defined([(0, contract(UsageUnit::SignedInTime, "36", 3600, (1, 1), "0"))]);
    let mut logs = Logs::default();
    let midnight = 31 * DAY - HOUR;
    logs.agents(midnight - 9 * HOUR, [signed_in(&call(1).agent_id)]);
    let totals = |logs: &Logs, ledger: &Ledger, now| {
        let open = Ledger::from_iter(going_on(&terms, logs.meter.sessions(Timestamp(now)), &company()));
        ["1970-01", "1970-02"].map(|month| {
            let month = Month::parse(month).unwrap();
            let invoice = invoice_of(&terms, &[ledger, &open], &company(), month).unwrap();
            let last = invoice.lines.first().map(|it| it.description.contains("1 of which go on"));
            (invoice.total_micros / 1_000_000, last)
        })
    };
    let none = Ledger::default();
    assert_eq!(totals(&logs, &none, midnight - 9 * HOUR), [(0, None), (0, None)]);
    assert_eq!(totals(&logs, &none, midnight - 8 * HOUR), [(36, Some(true)), (0, None)]);
    assert_eq!(totals(&logs, &none, midnight + HOUR), [(324, Some(true)), (36, Some(true))]);
    let ended = logs.agents(midnight + HOUR, [signed_out(&call(1).agent_id)]).take();
    let ledger = charge(&terms, ended);
    assert_eq!(totals(&logs, &ledger, midnight + 5 * HOUR), [(324, Some(false)), (36, Some(false))]);
    assert!(ledger.items().all(|it| !it.goes_on()));
}

/// A contract of an earlier release that named no `effective_from` has the date of its revision: what was free before stays free.
#[test]
fn a_first_version_looks_back_only_if_it_says_so() {
    let talk = |at: i64| Logs::default().talk(at, at + 60_000, &call(1)).take();
    let signed = 10 * DAY;
    for (effective_at, expected) in [(signed, [0, 0, 1]), (5 * DAY, [0, 1, 1])] {
        let first = Contract {
            effective_at: Timestamp(effective_at),
            ..contract(UsageUnit::TalkTime, "1", 60, (1, 1), "0")
        };
        let (terms, _) = defined([(signed, first)]);
        let items = [4 * DAY, 6 * DAY, 11 * DAY].map(|at| charge(&terms, talk(at)).item_count());
        assert_eq!(items, expected, "{effective_at}");
    }
}
