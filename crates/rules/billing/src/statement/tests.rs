//! The ledger is made from facts by billing's own code. The report's side is written from each story's script.

mod interpreters;

use std::fmt::Write as _;

use expect_test::{Expect, expect};

use crate::tests::{DAY, Logs, call, company, contract, defined};
use crate::*;
use trunkline_model::facts::{
    Activity, Band, BankAccount, BillingFact, Boundary, Company, Contract, DirectoryFact, Invoicing,
    LegalParty, Measure, Operator, Price, PricedPer, Recorded, Seller, Steps, Surcharge, Tariff, UsageUnit,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, Call, FactRecorder, euros, id, revision, signed_in, signed_out};
use trunkline_model::vocabulary::{Channel, ContactEndCause, Exact, Millis, Timestamp};
use trunkline_work::{
    HandledTotals, ReportedAgent, ReportedContact, ReportedMonth, ReportedWork, WorkActivity, WorkSlice,
};

/// February 1970 in Berlin, in seconds. Every statement is about it.
const FEBRUARY: i64 = (31 * DAY - 3_600_000) / 1_000;
const MARCH: i64 = FEBRUARY + 28 * 86_400;
const MIDDLE: i64 = FEBRUARY + 14 * 86_400;

/// One agent's part in a call, in seconds. The parts of a call follow each other after 5 s of ringing.
#[derive(Clone, Copy)]
struct Part {
    queue: &'static str,
    talk: i64,
    hold: i64,
    /// Takes the place of talk and hold.
    lost: bool,
    wrap_up: i64,
    code: &'static str,
}

const PLAIN: Part = Part { queue: "que_one", talk: 50, hold: 20, lost: false, wrap_up: 10, code: "" };

struct Story {
    terms: Terms,
    pen: FactRecorder,
    facts: Vec<Recorded<BillingFact>>,
    documents: Documents,
    report: ReportedMonth,
    contacts: Vec<ReportedContact>,
    settled_until: Timestamp,
}

fn at(secs: i64) -> Timestamp {
    Timestamp(secs * 1_000)
}

fn month() -> Month {
    Month::parse("1970-02").unwrap()
}

fn tariff(prices: impl IntoIterator<Item = Price>) -> Contract {
    let tariff = Tariff { prices: prices.into_iter().collect(), ..Tariff::default() };
    Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") }
}

fn minutes() -> Price {
    Price::new("minutes", Measure::ContactTime, euros("0.60"))
}

fn one_price(unit: UsageUnit) -> Contract {
    contract(unit, "0.60", 60, (60_000, 60_000), "0")
}

impl Story {
    fn new(contracts: impl IntoIterator<Item = Contract>) -> Self {
        let (terms, pen) = defined(contracts.into_iter().map(|it| (0, it)));
        Self {
            terms,
            pen,
            facts: Vec::new(),
            documents: Documents::default(),
            report: ReportedMonth { period: (at(FEBRUARY), at(MARCH)), ..ReportedMonth::default() },
            contacts: Vec::new(),
            settled_until: Timestamp(i64::MAX),
        }
    }

    /// A call that begins to wait at `from`.
    fn call(&mut self, from: i64, parts: &[Part]) -> &mut Self {
        let (first, mut logs) = (call(self.contacts.len() as u32 + 1), Logs::default());
        let (mut totals, mut work, mut rings) =
            (HandledTotals { handled_count: 1, ..Default::default() }, Vec::new(), from);
        for (nth, part) in parts.iter().enumerate() {
            let (offer_id, agent_id) = (id(&format!("{}-{nth}", first.offer_id)), id(&format!("agt_{nth}")));
            let call = Call { offer_id, agent_id, queue_id: id(part.queue), ..first.clone() };
            let answers = rings + 5;
            let (holds, leaves) = (answers + part.talk, answers + part.talk + part.hold);
            let ends = leaves + part.wrap_up;
            logs.agents(at(rings).0, [call.reserved()])
                .answer(at(answers).0, &call)
                .agents(at(holds).0, [call.held(true)]);
            if part.lost {
                let (contact_id, since) = (call.contact_id.clone(), at(answers));
                let fact = trunkline_model::facts::ContactFact::ConversationInterrupted {
                    contact_id,
                    offer_id: None,
                    since,
                };
                logs.contacts(since.0, [fact]);
            }
            logs.wrap_up((at(leaves).0, at(ends).0), &call, part.code);
            use WorkActivity::{Hold, Outage, Ring, Talk, WrapUp};
            let slices = [
                (Ring, rings, answers),
                (if part.lost { Outage } else { Talk }, answers, holds),
                (if part.lost { Outage } else { Hold }, holds, leaves),
                (WrapUp, leaves, ends),
            ];
            work.push(ReportedWork {
                offer_id: call.offer_id,
                queue_id: call.queue_id,
                accepted_at: at(answers),
                joined_at: Some(at(answers)),
                handling: true,
                finished: true,
                wrap_up_code: part.code.to_owned(),
                slices: slices
                    .map(|(activity, from, to)| WorkSlice::new(activity, at(from), at(to)))
                    .to_vec(),
            });
            let heard = i64::from(!part.lost);
            let [talk_ms, hold_ms, wrap_up_ms] =
                [part.talk * heard, part.hold * heard, part.wrap_up].map(Millis::from_secs);
            let outage_ms = Millis::from_secs((part.talk + part.hold) * (1 - heard));
            totals.merge(&HandledTotals { handled_count: 0, talk_ms, hold_ms, wrap_up_ms, outage_ms });
            rings = leaves;
        }
        logs.contacts(at(rings).0, [first.ended(ContactEndCause::Completed)]);
        self.bill(logs);
        let mut counted = [totals, HandledTotals::default()];
        counted.rotate_left(usize::from(!(FEBRUARY..MARCH).contains(&from)));
        self.report.total.merge(&counted[0]);
        self.contacts.push(ReportedContact {
            contact_id: first.contact_id,
            arrived_at: at(from),
            channel: Channel::Voice,
            wrap_up_code: parts.last().unwrap().code.to_owned(),
            ended_at: Some(at(rings)),
            counted: counted[0],
            elsewhere: counted[1],
            queues: parts
                .iter()
                .map(|it| (id(it.queue), Millis::from_secs(it.talk + it.hold + it.wrap_up)))
                .collect(),
            work,
            caller_times: Vec::new(),
        });
        self
    }

    /// A session of Anna, who is in the company's team.
    fn session(&mut self, from: i64, to: i64) -> &mut Self {
        let (agent_id, mut logs) = (id("agt_anna"), Logs::default());
        logs.agents(at(from).0, [signed_in(&agent_id)]).agents(at(to).0, [signed_out(&agent_id)]);
        self.bill(logs);
        let slices = vec![WorkSlice::new(WorkActivity::Idle, at(from), at(to))];
        self.report.agents.push(ReportedAgent { agent_id, slices });
        self
    }

    fn bill(&mut self, mut logs: Logs) {
        for work in logs.take() {
            let facts = rate(&self.terms, &work).into_iter();
            self.facts.extend(facts.map(|fact| self.pen.write(work.ended_at.0, fact)));
        }
    }

    fn ledger(&self) -> Ledger {
        let mut ledger = Ledger::default();
        self.facts.iter().for_each(|it| ledger.fold(it));
        ledger
    }

    /// Issues the invoice of a month, and lets `change` forge it.
    fn issue(
        &mut self,
        month: Month,
        change: impl FnOnce(&mut Vec<InvoiceLine>, &mut Vec<String>),
    ) -> &mut Self {
        let (seller_id, party) = (id("sel_one"), LegalParty::default());
        let invoicing = Invoicing {
            seller_id,
            party: party.clone(),
            language: "en".to_owned(),
            reference: String::new(),
            payment_day_count: 14,
            vat_category: "S".to_owned(),
            vat_rate_milli_percent: 19_000,
            vat_reason: String::new(),
            contract: String::new(),
            profile: Default::default(),
        };
        let seller = Seller {
            seller_id: id("sel_one"),
            party,
            account: BankAccount::default(),
            number_prefix: String::new(),
        };
        for fact in [
            revision(1, 1),
            DirectoryFact::OperatorDefined(Operator { sellers: vec![seller], ..samples::operator() }),
            DirectoryFact::CompanyDefined(Company {
                invoicing: Some(Box::new(invoicing)),
                ..samples::company("aurora")
            }),
        ] {
            self.terms.fold(&self.pen.write(1, fact));
        }
        let inputs = InvoiceInputs {
            terms: &self.terms,
            ledger: &self.ledger(),
            settled: &Settled::new(),
            documents: &self.documents,
            unpriced: &Unpriced::default(),
            without_figures: true,
            tzdb: "2026x",
        };
        let now = month.bounds(self.terms.time_zone()).unwrap().1 + Millis(DAY);
        let issued = issue(&inputs, &company(), month, &id("inv_one"), now).unwrap();
        let Decision::Decided(_, mut facts) = issued else { panic!("the month has an invoice") };
        let BillingFact::InvoiceIssued { document: Some(says), .. } = &mut facts[0] else {
            panic!("no invoice")
        };
        change(&mut says.lines, &mut says.pinned);
        self.documents.fold(&self.pen.write(now.0, facts.remove(0)));
        self
    }

    fn statement(&self, opened: &str) -> Statement {
        let inputs = StatementInputs {
            terms: &self.terms,
            books: &[&self.ledger()],
            company_id: &company(),
            month: month(),
            documents: &self.documents,
            report: &self.report,
            settled_until: self.settled_until,
            opened,
        };
        statement(&inputs, self.contacts.clone()).unwrap()
    }

    /// Compares the rows, in seconds or pieces, and what is unexplained. Every section must add up to its lines, and every row's
    /// entries to the row.
    #[track_caller]
    fn check(&self, expected: Expect) {
        let (made, mut text) = (self.statement(""), String::new());
        for row in made.rows() {
            let entries = self.statement(&row.id).entries;
            let sum: i64 = entries.iter().map(|it| it.quantity).sum();
            assert_eq!((sum, entries.len() as u64), (row.quantity, row.entry_count), "{}", row.id);
        }
        for section in &made.sections {
            let (billed, steps) = section.rows.split_last().unwrap();
            let of_lines = section.lines.iter().map(|it| it.billed_ms.0 + it.piece_count as i64);
            assert_eq!(
                [steps.iter().map(|it| it.quantity).sum::<i64>(), of_lines.sum()],
                [billed.quantity; 2]
            );
            let name = billed.id.trim_start_matches("ctr_aurora/").trim_end_matches("/billed");
            let rows = section.rows.iter().map(|it| {
                let quantity = it.quantity as f64 / if section.timed { 1_000.0 } else { 1.0 };
                format!("{} {quantity}", it.id.split_once(&format!("{name}/")).unwrap().1)
            });
            writeln!(text, "{name}: {}", rows.collect::<Vec<_>>().join(", ")).unwrap();
        }
        let lines = made.sections.iter().flat_map(|it| &it.lines).chain(&made.other_lines);
        assert_eq!(lines.map(|it| it.amount_micros).sum::<i64>(), made.net_micros);
        assert_eq!(made.unexplained_count(), made.entries.len() as u64);
        for it in &made.entries {
            let subject = match &it.subject {
                EntrySubject::Contact(id) => id.as_str(),
                EntrySubject::Agent(id) => id.as_str(),
                EntrySubject::Item(id) => id.as_str(),
                EntrySubject::Line(id) => id,
                EntrySubject::Month => "month",
            };
            let queue = it.queue_id.as_ref().map_or("-", |it| it.as_str());
            writeln!(text, "unexplained: {subject} {queue} {}", it.quantity).unwrap();
        }
        expected.assert_eq(&text);
    }
}

/// One call in the month, one that ends 35 s after it begins, and one that begins 30 s before it ends.
fn across_both_ends(contracts: impl IntoIterator<Item = Contract>) -> Story {
    let mut story = Story::new(contracts);
    story.call(MIDDLE, &[PLAIN]).call(FEBRUARY - 50, &[PLAIN]).call(MARCH - 30, &[PLAIN]);
    story
}

#[test]
fn one_price_counts_its_activities_by_the_clock() {
    across_both_ends([one_price(UsageUnit::TalkTime)]).check(expect![[r#"
        1/talk_time: counted 160, other_reports 35, other_months -55, not_counted/wrap_up -20, rounding 100, billed 220
    "#]]);
    across_both_ends([one_price(UsageUnit::WorkTime)]).check(expect![[r#"
        1/work_time: counted 160, other_reports 35, other_months -55, rounding 80, billed 220
    "#]]);
}

#[test]
fn an_item_that_ends_with_the_month_is_on_the_next_invoice() {
    let mut story = Story::new([one_price(UsageUnit::WorkTime)]);
    story.call(MARCH - 85, &[PLAIN]).call(FEBRUARY - 85, &[PLAIN]).check(expect![[r#"
        1/work_time: counted 80, other_reports 80, other_months -80, rounding 40, billed 120
    "#]]);
}

#[test]
fn prices_that_date_a_contact_by_its_start_take_all_of_it() {
    let whole = Price { boundary: Boundary::Start, ..minutes() };
    let mut story = across_both_ends([tariff([whole, Price::new("calls", Measure::Contacts, euros("2"))])]);
    // It waits in January, and is answered in February.
    story.call(FEBRUARY - 2, &[PLAIN]).check(expect![[r#"
        1/minutes: counted 160, other_reports 80, billed 240
        1/calls: counted 2, other_reports 1, billed 3
    "#]]);
}

#[test]
fn a_tariff_names_what_each_price_leaves_out_and_adds() {
    let band = Band { above_ms: Millis(30_000), above_count: 0, price: euros("0.30"), flat: euros("5") };
    let minutes = Price {
        queues: vec![id("que_one")],
        activities: vec![Activity::Ring, Activity::Talk, Activity::Hold],
        steps: Steps { first_ms: Millis(60_000), next_ms: Millis(60_000), ..Steps::EXACT },
        short_ms: Millis(15_000),
        free_ms: Millis(60_000),
        bands: vec![band],
        ..minutes()
    };
    let sales = Price {
        wrap_up_codes: vec!["sale".to_owned()],
        ..Price::new("sales", Measure::Results, euros("18"))
    };
    let mut contract = tariff([minutes, sales, Price::new("chats", Measure::Messages, euros("1"))]);
    let (name, dates) = ("holiday".to_owned(), vec!["1970-02-16".to_owned()]);
    let holiday = Surcharge { name, basis_points: 2_500, hours: Vec::new(), dates, calendar_id: None };
    contract.tariff.as_mut().unwrap().surcharges.push(holiday);
    let mut story = Story::new([contract]);
    story.call(MIDDLE, &[PLAIN, Part { queue: "que_two", code: "sale", ..PLAIN }]);
    story.call(MIDDLE + 1_000, &[Part { talk: 4, hold: 1, ..PLAIN }]).call(MIDDLE + 90_000, &[PLAIN]);
    story.check(expect![[r#"
        1/minutes: counted 255, other_queues -80, not_counted/wrap_up -30, added/ring 15, free/short -10, free/allowance -60, rounding 90, billed 180
        1/sales: counted 3, other_results -2, billed 1
        1/chats: counted 3, other_channels -3, billed 0
    "#]]);
    let made = story.statement("");
    let ids = |lines: &[InvoiceLine]| {
        lines.iter().map(|it| it.line_id.replace("ctr_aurora/1/", "")).collect::<Vec<_>>()
    };
    assert_eq!(ids(&made.sections[0].lines), ["minutes", "minutes/2", "minutes/2/125%"]);
    assert_eq!(ids(&made.other_lines), ["minutes/2/flat"]);

    let (_, amounts) = contact_amounts(&story.terms, &[&story.ledger()], &company(), month()).unwrap();
    let cents = |it: &Exact| it.round_half_up(1).unwrap() / 10_000;
    assert_eq!(amounts.values().map(cents).collect::<Vec<_>>(), [1_845, 75]);
    assert_eq!(made.net_micros, (1_845 + 75 + 500) * 10_000);
    let handled = story.statement("report/handled").entries;
    let of_entries: Vec<_> = handled.iter().map(|it| it.amount).collect();
    assert_eq!(of_entries, ["18.45", "0", "0.75"].map(|it| Some(euros(it))), "the short call is free");
}

#[test]
fn per_segment_each_agent_of_a_contact_is_a_piece() {
    let calls = Price { queues: vec![id("que_one")], ..Price::new("calls", Measure::Contacts, euros("2")) };
    let mut story = Story::new([Contract { priced_per: PricedPer::Segment, ..tariff([calls]) }]);
    story.call(MIDDLE, &[PLAIN, Part { queue: "que_two", ..PLAIN }, PLAIN]).check(expect![[r#"
        1/calls: counted 1, further_agents 2, other_queues -1, billed 2
    "#]]);
}

#[test]
fn each_version_has_its_dates() {
    let from = |version, secs, contract| Contract { version, effective_at: at(secs), ..contract };
    let mut story = Story::new([
        from(1, FEBRUARY + 1_000, one_price(UsageUnit::WorkTime)),
        from(2, MIDDLE, tariff([minutes(), Price::new("calls", Measure::Contacts, euros("2"))])),
    ]);
    story.call(FEBRUARY, &[PLAIN]).call(MIDDLE - 25, &[PLAIN]).call(MIDDLE + 500, &[PLAIN]).check(expect![[
        r#"
        1/work_time: counted 240, other_version -140, no_contract -80, rounding 40, billed 60
        2/minutes: counted 240, other_version -20, no_contract -80, billed 140
        2/calls: counted 3, other_version -1, no_contract -1, billed 1
    "#
    ]]);
    Story::new([]).call(MIDDLE, &[PLAIN]).check(expect![[r#"
        none: counted 80, no_contract -80, billed 0
    "#]]);
}

#[test]
fn a_tariff_may_have_its_month_in_another_zone() {
    let mut contract = tariff([minutes()]);
    "UTC".clone_into(&mut contract.tariff.as_mut().unwrap().time_zone);
    let mut story = Story::new([contract]);
    story.call(FEBRUARY + 100, &[PLAIN]).call(MARCH + 100, &[Part { talk: 150, ..PLAIN }]).check(expect![[
        r#"
        1/minutes: counted 80, time_zone 100, billed 180
    "#
    ]]);
}

#[test]
fn signed_in_time_starts_from_the_timesheets() {
    let mut story = Story::new([one_price(UsageUnit::SignedInTime)]);
    story.session(FEBRUARY - 600, FEBRUARY + 3_590).check(expect![[r#"
        1/signed_in_time: counted 3590, rounding 10, billed 3600
    "#]]);
    // The ledger has charged what the timesheet has as an outage.
    story.report.agents[0].slices[0].to = at(FEBRUARY + 3_000);
    story.report.agents[0].slices.push(WorkSlice::new(
        WorkActivity::Outage,
        at(FEBRUARY + 3_000),
        at(FEBRUARY + 3_590),
    ));
    story.check(expect![[r#"
        1/signed_in_time: counted 3590, outage -590, rounding 10, unexplained 590, billed 3600
        unexplained: agt_anna - 590000
    "#]]);
    let team =
        Price { activities: vec![Activity::Idle], ..Price::new("team", Measure::TeamTime, euros("1")) };
    Story::new([tariff([team])]).session(MIDDLE, MIDDLE + 900).check(expect![[r#"
        1/team: counted 900, not_counted/paused -900, billed 0
    "#]]);
}

#[test]
fn an_outage_over_the_end_of_a_month_stands_beside_the_report_that_counts_its_contact() {
    let (mut story, lost) = (Story::new([tariff([minutes()])]), [Part { lost: true, ..PLAIN }]);
    let statement = story.call(FEBRUARY - 30, &lost).call(MARCH - 10, &lost).statement("");
    let outage = statement.report.iter().find(|it| it.kind == RowKind::Outage).unwrap();
    assert_eq!((outage.quantity, outage.entry_count), (70_000, 1));
}

#[test]
fn a_call_that_was_all_outage_is_reported_and_free() {
    let mut story = Story::new([tariff([Price::new("calls", Measure::Contacts, euros("2"))])]);
    story.call(MIDDLE, &[PLAIN]).call(MIDDLE + 500, &[Part { lost: true, ..PLAIN }]);
    story.check(expect![[r#"
        1/calls: counted 2, outage -1, billed 1
    "#]]);
}

#[test]
fn differences_that_cancel_out_are_unexplained_by_contact_and_queue() {
    let mut story = Story::new([tariff([minutes()])]);
    story
        .call(MIDDLE, &[PLAIN, Part { queue: "que_two", ..PLAIN }])
        .call(MIDDLE + 500, &[PLAIN])
        .call(MIDDLE + 900, &[PLAIN]);
    // The report has a colleague's time in the first queue, and the second call under another id.
    story.contacts[0].queues = vec![(id("que_one"), Millis(160_000))];
    story.contacts[1].contact_id = id("ctc_other");
    story.check(expect![[r#"
        1/minutes: counted 320, unexplained 0, billed 320
        unexplained: ctc_c1 que_one -80000
        unexplained: ctc_c1 que_two 80000
        unexplained: ctc_other que_one -80000
        unexplained: ctc_c2 que_one 80000
    "#]]);
}

#[test]
fn work_that_one_side_lacks_is_unexplained_unless_it_is_recent_or_removed() {
    let mut story = Story::new([tariff([minutes()])]);
    story.call(FEBRUARY, &[PLAIN]).call(MIDDLE, &[PLAIN]);
    story.facts.pop();
    let removed = story.contacts.remove(0).counted;
    story.check(expect![[r#"
        1/minutes: counted 160, unexplained -80, billed 80
        unexplained: month - -80000
        unexplained: ctc_c1 que_one 80000
        unexplained: ctc_c2 que_one -80000
    "#]]);
    (story.report.removed, story.report.removed_until) = (removed, Some(at(FEBRUARY + 86_400)));
    story.settled_until = at(MIDDLE + 84);
    story.check(expect![[r#"
        1/minutes: counted 160, in_progress -80, billed 80
    "#]]);
}

#[test]
fn only_work_that_an_earlier_release_measured_may_differ_from_the_report() {
    let shorter = |story: &mut Story, ms: i64| {
        let contact = story.contacts.last_mut().unwrap();
        contact.work[0].slices[3].to.0 -= ms;
        contact.queues[0].1.0 -= ms;
        contact.counted.wrap_up_ms.0 -= ms;
        story.report.total.wrap_up_ms.0 -= ms;
    };
    let mut story = Story::new([tariff([minutes()])]);
    shorter(story.call(FEBRUARY + 100, &[PLAIN]), 8_000);
    for it in &mut story.facts {
        if let BillingFact::WorkMeasured { sliced, .. } = &mut it.fact {
            *sliced = false;
        }
    }
    shorter(story.call(MIDDLE, &[PLAIN]), 1);
    story.check(expect![[r#"
        1/minutes: counted 151.999, earlier_release 8, unexplained 0.001, billed 160
        unexplained: ctc_c2 que_one 1
    "#]]);
    let earlier = story.statement("ctr_aurora/1/minutes/earlier_release").entries;
    assert_eq!(
        earlier.iter().map(|it| &it.subject).collect::<Vec<_>>(),
        [&EntrySubject::Contact(id("ctc_c1"))]
    );
}

#[test]
fn an_issued_invoice_differs_from_its_month_only_by_what_came_later() {
    let issued = |change: fn(&mut Vec<InvoiceLine>, &mut Vec<String>)| {
        let mut story = Story::new([tariff([minutes()])]);
        story.call(MIDDLE, &[PLAIN]).issue(month(), change);
        story
    };
    let mut story = issued(|_, _| {});
    story.call(MIDDLE + 500, &[Part { talk: 10, ..PLAIN }]).check(expect![[r#"
        1/minutes: counted 120, after_issue -40, billed 80
    "#]]);
    let late = story.statement("ctr_aurora/1/minutes/after_issue").entries;
    assert_eq!(late.iter().map(|it| &it.subject).collect::<Vec<_>>(), [&EntrySubject::Contact(id("ctc_c2"))]);
    assert_eq!(late[0].amount, Some(euros("0")), "this invoice does not charge it");

    issued(|lines, _| lines[0].billed_ms = Millis(83_000)).check(expect![[r#"
        1/minutes: counted 80, unexplained 3, billed 83
        unexplained: ctr_aurora/1/minutes - 3000
    "#]]);
    issued(|lines, pinned| {
        lines[0].billed_ms = Millis(83_000);
        pinned.retain(|it| !it.starts_with("rules/"));
    })
    .check(expect![[r#"
        1/minutes: counted 80, earlier_rules 3, billed 83
    "#]]);
}

#[test]
fn work_that_the_operator_made_free_has_its_row() {
    let mut story = Story::new([tariff([minutes()])]);
    story.call(MIDDLE, &[PLAIN]);
    let item_id = story.facts.pop().unwrap().fact.item_id().unwrap().clone();
    let (company_id, reason, causes) = (company(), "contradictory".to_owned(), Vec::new());
    let unrated = BillingFact::UsageUnrated { item_id: item_id.clone(), company_id, reason, causes };
    story.facts.push(story.pen.write(at(MIDDLE).0, unrated));
    story.check(expect![[r#"
        1/minutes: counted 80, suspended -80, billed 0
    "#]]);
    let released = BillingFact::WorkReleased {
        item_id,
        company_id: company(),
        charged: false,
        measured_ms: Millis(80_000),
        occurred_at: at(MIDDLE),
        reason: "a test call".to_owned(),
        causes: Vec::new(),
    };
    story.facts.push(story.pen.write(at(MIDDLE).0, released));
    story.check(expect![[r#"
        1/minutes: counted 80, released -80, billed 0
    "#]]);
}
