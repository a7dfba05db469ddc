//! Contracts and pay rules.

use trunkline_directory_rules::{day_start, percent_text};
use trunkline_model::facts::{
    BandRule, Boundary, Combined, Contract, Credit, Due, Measure, MinimumPeriod, PayRule, Price, PricedPer,
    Rounding, Seconds, Simultaneous, Surcharge, Tariff,
};
use trunkline_model::vocabulary::{Millis, Money, Timestamp};

use super::tree::{Map, span};
use super::week;
use crate::scalars;

pub(super) fn contract(it: &Contract, operator_zone: &str) -> Map {
    let zone = it.tariff.as_deref().map(|it| it.time_zone.as_str()).filter(|it| !it.is_empty());
    let map = Map::default()
        .text("id", &it.contract_id)
        .number("version", it.version)
        .text("effective_from", date(it.effective_at, zone.unwrap_or(operator_zone)))
        .when("priced_per", it.priced_per == PricedPer::Segment, "segment");
    match it.tariff.as_deref() {
        Some(it) => tariff(map, it),
        None => map
            .text("unit", it.unit.as_str())
            .text("price", timed(it.price, it.price_per_ms))
            .text("first_increment", span(it.first_increment_ms))
            .text("increment", span(it.increment_ms))
            .optional("monthly_minimum", (it.monthly_minimum.micros != 0).then(|| money(it.monthly_minimum))),
    }
}

/// The day that begins at an instant in a zone, or else the instant.
fn date(at: Timestamp, zone: &str) -> String {
    let days = [at, at + Millis(86_400_000)].map(|it| it.to_string().chars().take(10).collect::<String>());
    days.into_iter().find(|day| day_start(day, zone) == Ok(at)).unwrap_or_else(|| at.to_string())
}

/// An amount. A fourth decimal keeps 1.125 from being refused as a possible 1125.
fn money(amount: Money) -> String {
    let text = amount.to_string();
    if scalars::money(&text).is_ok() { text } else { text.replacen(' ', "0 ", 1) }
}

fn timed(price: Money, per: Millis) -> String {
    format!("{} per {}", money(price), if per == Millis(60_000) { "minute" } else { "hour" })
}

fn tariff(map: Map, it: &Tariff) -> Map {
    let fees = it.fees.iter().map(|it| {
        Map::default()
            .text("name", &it.name)
            .text("price", money(it.price))
            .count("count", it.unit_count, 1)
            .when("due", it.due == Due::Once, "once")
            .flag("prorated", it.prorated)
    });
    let minimum = it.minimum.as_ref().map(|it| {
        Map::default()
            .text("amount", money(it.amount))
            .when("period", it.period == MinimumPeriod::Quarter, "quarter")
            .flag("prorated", it.prorated)
            .flag("after_credits", it.after_credits)
    });
    map.nonempty("time_zone", &it.time_zone)
        .parts("prices", it.prices.iter().map(price))
        .parts("fees", fees)
        .parts("surcharges", it.surcharges.iter().map(surcharge))
        .when("surcharges_combined", it.surcharges_combined == Combined::Added, "added")
        .part("minimum", minimum)
        .parts("credits", it.credits.iter().map(credit))
        .percent("credits_max", it.credit_limit_basis_points, 0)
        .flag("credits_include_top_up", it.credits_include_top_up)
}

fn price(it: &Price) -> Map {
    let amount = match (it.measure, it.per_count) {
        (Measure::Passed, _) => None,
        (measure, _) if measure.timed() => Some(timed(it.price, it.per_ms)),
        (_, 1) => Some(format!("{} each", money(it.price))),
        (_, count) => Some(format!("{} per {count}", money(it.price))),
    };
    let quantity = |ms: Millis, count: u32| if it.measure.timed() { span(ms) } else { count.to_string() };
    let bands = it.bands.iter().map(|band| {
        Map::default()
            .text("above", quantity(band.above_ms, band.above_count))
            .text("price", money(band.price))
            .optional("flat", (band.flat.micros != 0).then(|| money(band.flat)))
    });
    let usual = it.activities == it.measure.activities();
    let free = it.free_ms != Millis::ZERO || it.free_count != 0;
    Map::default()
        .text("name", &it.name)
        .text("measure", it.measure.as_str())
        .optional("price", amount)
        .texts("queues", &it.queues)
        .texts("wrap_up_codes", &it.wrap_up_codes)
        .texts("languages", &it.languages)
        .texts("counts", it.activities.iter().filter(|_| !usual).map(|it| it.as_str()))
        .when("simultaneous", it.simultaneous == Simultaneous::Each, "each")
        .span("first_increment", it.steps.first_ms, it.steps.next_ms.0)
        .span("increment", it.steps.next_ms, 1_000)
        .when("rounding", it.steps.rounding == Rounding::Nearest, "nearest")
        .when("seconds", it.steps.seconds == Seconds::Down, "down")
        .when("seconds", it.steps.seconds == Seconds::Up, "up")
        .span("after", it.after_ms, 0)
        .span("length_max", it.length_ms_max, 0)
        .span("short", it.short_ms, 0)
        .count("short_count_max", it.short_count_max, 0)
        .optional("free", free.then(|| quantity(it.free_ms, it.free_count)))
        .parts("bands", bands)
        .when("band_rule", it.band_rule == BandRule::Volume, "volume")
        .flag("bands_count_free", it.bands_count_free)
        .when("boundary", it.boundary == Boundary::Start, "start")
        .percent("charged", it.passed_basis_points, 10_000)
}

fn surcharge(it: &Surcharge) -> Map {
    let sign = if it.basis_points < 0 { "-" } else { "" };
    Map::default()
        .text("name", &it.name)
        .text("added", format!("{sign}{}", percent_text(it.basis_points.unsigned_abs())))
        .texts("hours", week(it.hours.iter().map(|it| (it.weekday, it.from_minute, it.to_minute))))
        .texts("dates", &it.dates)
        .optional("calendar", it.calendar_id.as_ref())
}

fn credit(it: &Credit) -> Map {
    Map::default()
        .text("term", &it.term)
        .flag("bonus", it.bonus)
        .text("per_point", percent_text(it.point_basis_points))
        .flag("whole_points", it.whole_points)
        .texts("prices", &it.prices)
        .percent("max", it.limit_basis_points, 0)
        .count("contact_count_max", it.contact_count_max, 0)
}

pub(super) fn pay(it: &PayRule) -> Map {
    Map::default()
        .text("name", &it.name)
        .text("price", timed(it.price, Millis(3_600_000)))
        .word("paid", it.paid.as_str(), "signed_in")
        .parts("surcharges", it.surcharges.iter().map(surcharge))
        .when("surcharges_combined", it.surcharges_combined == Combined::Added, "added")
}
