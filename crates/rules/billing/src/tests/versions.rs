//! A month in which the contract changes. January 1970 in Berlin has 31 days.

use crate::tests::{DAY, Logs, call, charge, company, contract, defined};
use crate::*;
use trunkline_model::facts::{
    Band, BandRule, Company, Contract, Credit, DefinitionKind, DirectoryFact, Due, Fee, Figure,
    FiguresPublished, Measure, Minimum, MinimumPeriod, Price, ReportFact, Tariff, UsageUnit,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, FactRecorder, euros, revision};
use trunkline_model::vocabulary::{Millis, Money, Term, TermMetric, TermPeriod, Timestamp};

const HOUR: i64 = 3_600_000;
const TERM: &str = "level";

/// Midnight before the nth day of the year.
fn day(nth: i64) -> i64 {
    (nth - 1) * DAY - HOUR
}

fn with(tariff: Tariff) -> Contract {
    Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") }
}

fn fee(price: &str, unit_count: u32, prorated: bool) -> Fee {
    Fee { name: "seats".to_owned(), price: euros(price), unit_count, due: Due::Monthly, prorated }
}

fn fees(fee: Fee) -> Tariff {
    Tariff { fees: vec![fee], ..Tariff::default() }
}

fn least(amount: &str, period: MinimumPeriod) -> Option<Minimum> {
    Some(Minimum { amount: euros(amount), period, prorated: false, after_credits: false })
}

/// A minute costs 1.00 EUR.
fn minutes() -> Price {
    Price::new("time", Measure::ContactTime, euros("1"))
}

fn prices(price: Price) -> Tariff {
    Tariff { prices: vec![price], ..Tariff::default() }
}

/// Above 100 minutes a minute costs 0.50 EUR, and 7.00 EUR are due once.
fn banded() -> Price {
    let band = Band { above_ms: Millis(6_000_000), above_count: 0, price: euros("0.50"), flat: euros("7") };
    Price { bands: vec![band], ..minutes() }
}

/// 2 % for each point below 80 %.
fn credited(tariff: Tariff) -> Tariff {
    let credit = Credit {
        term: TERM.to_owned(),
        bonus: false,
        point_basis_points: 200,
        whole_points: false,
        prices: Vec::new(),
        limit_basis_points: 0,
        contact_count_max: 0,
    };
    Tariff { credits: vec![credit], ..tariff }
}

struct Case {
    terms: Terms,
    pen: FactRecorder,
    ledger: Ledger,
}

impl Case {
    /// Versions by their beginning, and calls as day and minutes.
    fn new(versions: impl IntoIterator<Item = (i64, Contract)>, calls: &[(i64, i64)]) -> Self {
        let versions = versions.into_iter().zip(1..);
        let versions =
            versions.map(|((at, it), version)| (0, Contract { version, effective_at: Timestamp(at), ..it }));
        let (mut terms, mut pen) = defined(versions);
        let agreed = Term {
            target_basis_points: 8_000,
            ..Term::new(TERM, TermMetric::ServiceLevel, TermPeriod::Month)
        };
        let aurora = Company { terms: vec![agreed], ..samples::company("aurora") };
        terms.fold(&pen.write(0, DirectoryFact::CompanyDefined(aurora)));
        let mut logs = Logs::default();
        for ((nth, minutes), call) in calls.iter().zip((1..).map(call)) {
            let at = day(*nth) + 9 * HOUR;
            logs.talk(at, at + minutes * 60_000, &call);
        }
        Self { ledger: charge(&terms, logs.work), terms, pen }
    }

    /// Version 2 counts from 11 January on: 10 days and 21.
    fn changed(first: Tariff, second: Tariff, calls: &[(i64, i64)]) -> Self {
        Self::new([(day(1), with(first)), (day(11), with(second))], calls)
    }

    fn ended(mut self, at: i64) -> Self {
        let retired =
            DirectoryFact::DefinitionRetired { kind: DefinitionKind::Contract, key: "ctr_aurora".to_owned() };
        for fact in [revision(2, at), retired] {
            self.terms.fold(&self.pen.write(at, fact));
        }
        self
    }

    fn reached(mut self, month: &str, numerator: u64, denominator: u64) -> Self {
        let name = Figure::name_of_term(TERM);
        self.ledger.learn(&ReportFact::FiguresPublished(FiguresPublished {
            company_id: company(),
            period: month.to_owned(),
            time_zone: "Europe/Berlin".to_owned(),
            from: Timestamp(0),
            to: Timestamp(0),
            revision: 1,
            figures: vec![Figure { queue_id: None, name, definition_version: 1, numerator, denominator }],
            corrections: Vec::new(),
            cause: None,
            rules_version: 0,
            rule_change: String::new(),
        }));
        self
    }

    #[track_caller]
    fn costs_in(&self, month: &str, expected: &str) {
        let invoice = invoice(&self.terms, &self.ledger, &company(), Month::parse(month).unwrap()).unwrap();
        let lines = invoice.lines.iter().filter(|it| it.amount_micros != 0).map(|it| {
            let amount = Money { micros: it.amount_micros, ..euros("0") }.to_string();
            format!("{} {}", it.line_id.trim_start_matches("ctr_aurora/"), amount.trim_end_matches(" EUR"))
        });
        assert_eq!(lines.collect::<Vec<_>>().join(", "), expected);
    }

    #[track_caller]
    fn costs(&self, expected: &str) {
        self.costs_in("1970-01", expected);
    }
}

#[test]
fn each_version_charges_its_fees_for_its_days() {
    for prorated in [true, false] {
        let seats = |count| fees(fee("31", count, prorated));
        Case::changed(seats(4), seats(9), &[]).costs("1/seats 40.00, 2/seats 189.00");
        Case::changed(seats(4), seats(4), &[]).costs("2/seats 124.00");
        Case::changed(seats(4), prices(minutes()), &[]).costs("1/seats 40.00");
        Case::changed(prices(minutes()), seats(4), &[]).costs("2/seats 84.00");
        // The day of a change belongs to the new version, once.
        let at_noon = [(day(1), with(seats(1))), (day(11) + 12 * HOUR, with(seats(2)))];
        Case::new(at_noon, &[]).costs("1/seats 10.00, 2/seats 42.00");
    }
}

#[test]
fn versions_share_a_whole_fee_when_the_contract_ends_unless_it_is_prorated() {
    let until_the_21st = |prorated| {
        Case::changed(fees(fee("62", 1, prorated)), fees(fee("124", 1, prorated)), &[]).ended(day(21))
    };
    until_the_21st(true).costs("1/seats 20.00, 2/seats 40.00");
    until_the_21st(false).costs("1/seats 31.00, 2/seats 62.00");
}

#[test]
fn a_setup_fee_is_due_once_whatever_the_next_version_says() {
    let setup = |price| fees(Fee { due: Due::Once, ..fee(price, 1, false) });
    Case::changed(setup("50"), setup("50"), &[]).costs("2/seats 50.00");
    Case::changed(setup("50"), setup("80"), &[]).costs("1/seats 50.00");
    Case::changed(setup("50"), prices(minutes()), &[]).costs("1/seats 50.00");
}

#[test]
fn the_minimum_is_prorated_by_version_with_one_price_and_with_a_tariff() {
    let tariff = |amount| with(Tariff { minimum: least(amount, MinimumPeriod::Month), ..prices(minutes()) });
    let single = |amount| contract(UsageUnit::WorkTime, "1", 60, (1, 1), amount);
    // 310 for 10 days and 620 for 21 are 520.
    let case = |first, second| Case::new([(day(1), first), (day(11), second)], &[(5, 150), (20, 30)]);
    case(tariff("310"), tariff("620")).costs("1/time 150.00, 2/time 30.00, 2/minimum 340.00");
    case(single("310"), single("620"))
        .costs("1/work_time 150.00, 2/work_time 30.00, 2/monthly_minimum 340.00");
    case(single("310"), tariff("620")).costs("1/work_time 150.00, 2/time 30.00, 2/minimum 340.00");
    case(tariff("310"), single("620")).costs("2/work_time 30.00, 1/time 150.00, 1/minimum 340.00");
    case(single("620"), single("0")).costs("1/work_time 150.00, 2/work_time 30.00, 2/monthly_minimum 20.00");
}

#[test]
fn a_quarterly_minimum_is_prorated_by_version_and_charges_no_credit_again() {
    let tariff =
        |amount| credited(Tariff { minimum: least(amount, MinimumPeriod::Quarter), ..prices(minutes()) });
    // 900 for 10 of 90 days and 1,800 for 80 are 1,700.
    let case = Case::changed(tariff("900"), tariff("1800"), &[(5, 100)]).reached("1970-01", 3, 4);
    case.costs("1/time 100.00, 2/level -10.00");
    case.costs_in("1970-03", "2/minimum 1600.00");
}

#[test]
fn free_time_short_contacts_and_bands_count_once_for_the_month() {
    let twice = |price: Price| Case::changed(prices(price.clone()), prices(price), &[(5, 70), (20, 60)]);
    twice(Price { free_ms: Millis(6_000_000), ..minutes() }).costs("2/time 30.00");
    twice(Price { short_ms: Millis(6_000_000), short_count_max: 1, ..minutes() }).costs("2/time 60.00");
    twice(banded()).costs("1/time 70.00, 2/time 30.00, 2/time/2 15.00, 2/time/2/flat 7.00");
    twice(Price { band_rule: BandRule::Volume, ..banded() })
        .costs("1/time/2 35.00, 2/time/2 30.00, 2/time/2/flat 7.00");
    // Two contacts are one package of ten.
    twice(Price { per_count: 10, ..Price::new("calls", Measure::Contacts, euros("5")) })
        .costs("1/calls 0.50, 2/calls 4.50");
}

#[test]
fn bands_count_free_time_only_when_the_contract_says_so() {
    let case = |band_rule, bands_count_free| {
        let price = Price { free_ms: Millis(2_400_000), band_rule, bands_count_free, ..banded() };
        Case::new([(day(1), with(prices(price)))], &[(5, 130)])
    };
    case(BandRule::Graduated, false).costs("1/time 90.00");
    case(BandRule::Graduated, true).costs("1/time 60.00, 1/time/2 15.00, 1/time/2/flat 7.00");
    case(BandRule::Volume, false).costs("1/time 90.00");
    case(BandRule::Volume, true).costs("1/time/2 45.00, 1/time/2/flat 7.00");
}

#[test]
fn a_credit_is_on_the_charges_of_every_version_that_has_it() {
    let case = |first, second| Case::changed(first, second, &[(5, 100), (20, 50)]).reached("1970-01", 3, 4);
    let (plain, credit) = (|| prices(minutes()), || credited(prices(minutes())));
    case(credit(), credit()).costs("1/time 100.00, 2/time 50.00, 2/level -15.00");
    case(credit(), plain()).costs("1/time 100.00, 1/level -10.00, 2/time 50.00");
    case(plain(), credit()).costs("1/time 100.00, 2/time 50.00, 2/level -5.00");
}

#[test]
fn a_credit_includes_the_top_up_only_when_the_contract_says_so() {
    let case = |credits_include_top_up| {
        let minimum = least("500", MinimumPeriod::Month);
        let tariff = credited(Tariff { minimum, credits_include_top_up, ..prices(minutes()) });
        Case::new([(day(1), with(tariff))], &[(5, 100)]).reached("1970-01", 3, 4)
    };
    case(false).costs("1/time 100.00, 1/minimum 400.00, 1/level -10.00");
    case(true).costs("1/time 100.00, 1/minimum 400.00, 1/level -50.00");
}

#[test]
fn a_credit_follows_from_the_unrounded_service_level() {
    let case = |whole_points, numerator, denominator| {
        let mut tariff = credited(fees(fee("90000", 1, false)));
        tariff.credits[0].whole_points = whole_points;
        Case::new([(day(1), with(tariff))], &[]).reached("1970-01", numerator, denominator)
    };
    // 77.78 % would give 3,996.00.
    case(false, 7, 9).costs("1/seats 90000.00, 1/level -4000.00");
    // These show as 80.00 % and 79.00 %.
    case(false, 79_999, 100_000).costs("1/seats 90000.00, 1/level -1.80");
    case(true, 79_001, 100_000).costs("1/seats 90000.00");
}
