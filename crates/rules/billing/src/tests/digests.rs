//! Issued invoices, item ids and stores hold these digests, so their values must never change.

use super::*;
use trunkline_model::facts::{self, *};
use trunkline_model::samples::AWKWARD_TEXT;
use trunkline_model::vocabulary::{Channel, EventId, Term, TermMetric, TermPeriod};

fn money(micros: i64, currency: &str) -> Money {
    Money { currency: Currency::parse(currency).unwrap(), micros }
}

/// Every kind of entry, with and without its optional fields.
fn ledger() -> Ledger {
    let mut count = 0;
    let mut item = || {
        count += 1;
        ItemId::from_name(&count.to_string()).unwrap()
    };
    let (occurred_at, measured_ms) = (Timestamp(DAY), Millis(61_000));
    let causes = || -> Vec<EventId> { vec![id("evt_1"), id("evt_2")] };
    let mut facts = Vec::new();
    for (unit, set) in UsageUnit::ALL.into_iter().zip([true, false, true]) {
        facts.push(BillingFact::UsageRated {
            item_id: item(),
            company_id: company(),
            contract_id: id("ctr_aurora"),
            contract_version: 1,
            unit,
            contact_id: set.then(|| id("ctc_1")),
            agent_id: set.then(|| id("agt_anna")),
            session_id: set.then(|| id("ses_1")),
            measured_ms,
            billed_ms: Millis(120_000),
            outage_ms: Millis::ZERO,
            price: euros("0.125"),
            price_per_ms: Millis(60_000),
            occurred_at,
            sliced: false,
            causes: causes(),
        });
    }
    for (channel, set) in Channel::ALL.into_iter().zip([true, false, true, false]) {
        // The activities that existed when the digests were pinned.
        let spans =
            Activity::ALL[..12].iter().map(|it| WorkSpan::new(*it, occurred_at, occurred_at + measured_ms));
        facts.push(BillingFact::WorkMeasured {
            item_id: item(),
            company_id: company(),
            contact_id: set.then(|| id("ctc_1")),
            agent_id: set.then(|| id("agt_anna")),
            session_id: set.then(|| id("ses_1")),
            queue_id: set.then(|| id("que_orders")),
            wrap_up_code: AWKWARD_TEXT.to_owned(),
            spans: spans.collect(),
            began_at: occurred_at,
            ended_at: occurred_at + measured_ms,
            sliced: false,
            causes: causes(),
            channel,
            language: String::new(),
        });
    }
    for author in [MessageAuthor::Customer, MessageAuthor::Agent, MessageAuthor::Bot] {
        facts.push(BillingFact::MessageCounted {
            item_id: item(),
            company_id: company(),
            contact_id: id("ctc_2"),
            queue_id: id("que_orders"),
            channel: Channel::Chat,
            author,
            first_reply: author == MessageAuthor::Agent,
            occurred_at,
            causes: causes(),
        });
    }
    facts.push(BillingFact::AttemptCounted {
        item_id: item(),
        company_id: company(),
        contact_id: None,
        queue_id: id("que_orders"),
        wrap_up_code: "sale".to_owned(),
        first_attempt: true,
        first_reached: false,
        first_result: true,
        linked_call: false,
        occurred_at,
        causes: Vec::new(),
    });
    let rate =
        ExchangeRate { currency: euros("0").currency, billionths: 6_100_000, date: "1970-01-02".into() };
    for (amount, exchange) in [(euros("12.50"), None), (money(-5_000_000, "JPY"), Some(rate))] {
        let [price_name, reference, description] = ["carrier", "r-1", AWKWARD_TEXT].map(str::to_owned);
        let cost = Box::new(PassedCost { price_name, reference, description, amount, exchange });
        facts.push(BillingFact::CostRecorded { item_id: item(), company_id: company(), cost, occurred_at });
    }
    let reason = || AWKWARD_TEXT.to_owned();
    facts.push(BillingFact::UsageUnrated {
        item_id: item(),
        company_id: company(),
        reason: reason(),
        causes: causes(),
    });
    let (item_id, company_id, reason, causes) = (item(), company(), reason(), causes());
    facts.push(BillingFact::WorkReleased {
        item_id,
        company_id,
        charged: false,
        measured_ms,
        occurred_at,
        reason,
        causes,
    });
    let (mut recorder, mut ledger) = (FactRecorder::default(), Ledger::default());
    facts.into_iter().for_each(|fact| ledger.fold(&recorder.write(DAY, fact)));
    ledger
}

fn with_tariff(tariff: Tariff) -> Contract {
    Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") }
}

#[test]
fn the_items_hash_of_invoices_and_the_hash_of_the_ledger_are_pinned() {
    let (ledger, month) = (ledger(), Month::parse("1970-01").unwrap());
    let prices = vec![Price::new("calls", Measure::Contacts, euros("2"))];
    let [rated, measured] =
        [samples::contract("aurora"), with_tariff(Tariff { prices, ..Tariff::default() })]
            .map(|it| crate::invoice(&directory([(0, it)]), &ledger, &company(), month).unwrap().items_hash);
    assert_eq!(ledger.entries().count(), 15);
    assert_eq!(
        [rated, measured, ledger.state_hash()].map(|it| it.to_string()),
        [
            "c3ceffb0ae951e3c710104bae365fa6bbc260ada7d7a226698c659631bc02fcd",
            "819c3c9c4f522f260950bf87f4842b96a981eb4683d8746593ad2b71034b0b2b",
            "3b5a1abf26b2a30d419c95b86036c5e0a867486f501d02e0ff19370481fa64c7"
        ]
    );
}

#[test]
fn generated_cost_references_and_credit_keys_are_pinned() {
    let amounts = [
        (1_500_000, "EUR"),
        (1_500_000, "EUR"),
        (-1, "EUR"),
        (5_000_000, "JPY"),
        (1_000_000, "KWD"),
        (0, "CLF"),
    ];
    let mut costs = amounts.map(|(micros, currency)| CostEntry {
        price_name: "carrier".to_owned(),
        reference: String::new(),
        description: AWKWARD_TEXT.to_owned(),
        amount: money(micros, currency),
        rate: None,
        day: "2026-11-30".to_owned(),
        occurred_at: Timestamp(0),
    });
    name_costs(&mut costs);
    let mut names = costs.map(|it| it.reference).to_vec();
    names.push(cost_item(&company(), &names[0]).unwrap().to_string());
    names.push(credit_request_key(
        "inv_1",
        "goodwill",
        &["ctr_aurora/1/calls=2".into(), AWKWARD_TEXT.into()],
    ));
    assert_eq!(
        names,
        [
            "4bf5b79cce545470-1",
            "4bf5b79cce545470-2",
            "9cdbab4f16a36222-1",
            "a1d9ab11c8617a03-1",
            "89b062685da11057-1",
            "81dcb926948dce8b-1",
            "itm_c-2dd7fd33aa3bd4b575a27fbfd6470240",
            "365d371ebc5709c0f41b0bb2fa4aae74adb0705a561719c55e1f8b28408f6314"
        ]
    );
}

#[test]
fn the_digest_of_the_definitions_of_a_settled_month_is_pinned() {
    let (name, price, calendar_id) = (|| AWKWARD_TEXT.to_owned(), euros("2"), || id("cal_office"));
    let bands = vec![Band { above_ms: Millis(1), above_count: 2, price, flat: euros("3") }];
    let hours = vec![SurchargeHours { weekday: 7, from_minute: 0, to_minute: 1440 }];
    let dates = vec!["1970-01-01".to_owned()];
    let tariff = Tariff {
        // The measures that existed when the digest was pinned.
        prices: Measure::ALL[..16]
            .iter()
            .map(|it| Price { bands: bands.clone(), ..Price::new("work", *it, price) })
            .collect(),
        fees: [Due::Monthly, Due::Once]
            .map(|due| Fee { name: name(), price, unit_count: 4, due, prorated: true })
            .to_vec(),
        surcharges: vec![Surcharge {
            name: name(),
            basis_points: -5,
            hours,
            dates: dates.clone(),
            calendar_id: Some(calendar_id()),
        }],
        minimum: Some(Minimum {
            amount: price,
            period: MinimumPeriod::Quarter,
            prorated: false,
            after_credits: true,
        }),
        credits: vec![facts::Credit {
            term: name(),
            bonus: true,
            point_basis_points: 6,
            whole_points: false,
            prices: vec!["work".to_owned()],
            limit_basis_points: 7,
            contact_count_max: 8,
        }],
        ..Tariff::default()
    };
    let calendar = Calendar {
        calendar_id: calendar_id(),
        name: name(),
        time_zone: "Europe/Berlin".to_owned(),
        open: vec![OpeningSpan { weekday: 1, from_minute: 480, to_minute: 960 }],
        closed_dates: dates,
        open_dates: vec![OpenDate { date: "1970-01-03".to_owned(), from_minute: 9, to_minute: 10 }],
        special_days: vec![SpecialDay { date: "1970-01-04".to_owned(), weekday: 6 }],
    };
    let agreed = TermMetric::ALL.into_iter().zip(TermPeriod::ALL.into_iter().cycle());
    let agreed = agreed.map(|(metric, period)| Term::new("term", metric, period)).collect();
    let (mut terms, mut recorder) = defined([(0, with_tariff(tariff))]);
    terms.fold(&recorder.write(0, DirectoryFact::CalendarDefined(calendar)));
    terms.fold(
        &recorder
            .write(0, DirectoryFact::CompanyDefined(Company { terms: agreed, ..samples::company("aurora") })),
    );
    assert_eq!(
        terms.digest_for(&company(), Timestamp(DAY)).to_string(),
        "22fd4025fe9e7f6b001d5c6744a02fdde885fc1afa68cbee04c175b846f7e6c0"
    );
}
