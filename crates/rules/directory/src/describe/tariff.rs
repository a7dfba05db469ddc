//! Tariffs in words, for plans.

use super::{Field, field, hours_text, list, optional, span_text};
use trunkline_model::facts::{
    Activity, Band, BandRule, Boundary, Combined, Contract, Credit, Due, Fee, Measure, MinimumPeriod,
    PayRule, Price, Rounding, Seconds, Simultaneous, Surcharge, Tariff,
};
use trunkline_model::vocabulary::{Millis, percent};

/// A contract's fields besides its single price. They are empty for a contract without a tariff.
pub(super) fn fields(contract: &Contract) -> Vec<Field> {
    let nothing = Tariff::default();
    let it = contract.tariff.as_deref().unwrap_or(&nothing);
    let minimum = it.minimum.as_ref().map(|it| {
        let period = if it.period == MinimumPeriod::Quarter { "quarter" } else { "month" };
        let part = if it.prorated { ", by days" } else { "" };
        let credits = if it.after_credits { ", after credits" } else { "" };
        format!("{} a {period}{part}{credits}", it.amount)
    });
    let most = (it.credit_limit_basis_points > 0).then(|| percent(i64::from(it.credit_limit_basis_points)));
    vec![
        list("prices", &it.prices.iter().map(price_text).collect::<Vec<_>>()),
        list("fees", &it.fees.iter().map(fee_text).collect::<Vec<_>>()),
        list("surcharges", &it.surcharges.iter().map(surcharge_text).collect::<Vec<_>>()),
        field(
            "surcharges_combined",
            if it.surcharges_combined == Combined::Added { "added" } else { "highest" },
        ),
        optional("minimum", minimum),
        list("credits", &it.credits.iter().map(credit_text).collect::<Vec<_>>()),
        optional("credits_max", most),
        field("credits_include_top_up", it.credits_include_top_up),
        field("time_zone", if it.time_zone.is_empty() { "the operator's" } else { &it.time_zone }),
    ]
}

fn quantity(it: &Price, ms: Millis, count: u32) -> String {
    if it.measure.timed() { span_text(ms) } else { count.to_string() }
}

/// `calls 0.48 EUR per 1m (contact_time), in 30s/6s, 10h a month free`.
fn price_text(it: &Price) -> String {
    let mut words = vec![match it.measure {
        Measure::Passed => format!("{} {} of the cost", it.name, percent(i64::from(it.passed_basis_points))),
        measure if measure.timed() => {
            format!("{} {} per {} ({})", it.name, it.price, span_text(it.per_ms), measure.as_str())
        }
        measure if it.per_count == 1 => format!("{} {} each ({})", it.name, it.price, measure.as_str()),
        measure => format!("{} {} per {} ({})", it.name, it.price, it.per_count, measure.as_str()),
    }];
    let mut say = |said: bool, text: String| words.extend(said.then_some(text));
    if it.measure.timed() {
        let usual = it.measure.activities();
        let counted: Vec<&str> = it.activities.iter().copied().map(Activity::as_str).collect();
        say(it.activities != usual, format!("counts {}", counted.join(" and ")));
        say(true, format!("in {}/{}", span_text(it.steps.first_ms), span_text(it.steps.next_ms)));
        say(it.steps.rounding == Rounding::Nearest, "to the nearest".to_owned());
        say(it.steps.seconds == Seconds::Down, "seconds down".to_owned());
        say(it.steps.seconds == Seconds::Up, "seconds up".to_owned());
        say(it.simultaneous == Simultaneous::Each, "each contact whole".to_owned());
        say(it.after_ms != Millis::ZERO, format!("after {}", span_text(it.after_ms)));
        say(it.length_ms_max != Millis::ZERO, format!("for {} at most", span_text(it.length_ms_max)));
    }
    let queues: Vec<String> = it.queues.iter().map(ToString::to_string).collect();
    say(!queues.is_empty(), format!("of {}", queues.join(" and ")));
    say(!it.wrap_up_codes.is_empty(), format!("with {}", it.wrap_up_codes.join(" or ")));
    say(!it.languages.is_empty(), format!("for {}", it.languages.join(" and ")));
    let most =
        if it.short_count_max == 0 { String::new() } else { format!(", {} a month", it.short_count_max) };
    say(it.short_ms != Millis::ZERO, format!("shorter than {} free{most}", span_text(it.short_ms)));
    say(it.free() != 0, format!("{} a month free", quantity(it, it.free_ms, it.free_count)));
    let bands: Vec<String> = it.bands.iter().map(|band| band_text(it, band)).collect();
    say(!bands.is_empty(), bands.join(" and "));
    say(it.band_rule == BandRule::Volume, "for the whole volume".to_owned());
    say(it.bands_count_free, "bands count what is free".to_owned());
    say(it.boundary == Boundary::Start, "priced at its start".to_owned());
    words.join(", ")
}

fn band_text(price: &Price, it: &Band) -> String {
    let flat = if it.flat.micros == 0 { String::new() } else { format!(" plus {}", it.flat) };
    format!("{} above {}{flat}", it.price, quantity(price, it.above_ms, it.above_count))
}

fn fee_text(it: &Fee) -> String {
    let due = if it.due == Due::Once { "once" } else { "a month" };
    let part = if it.prorated { ", by days" } else { "" };
    format!("{} {} × {} {due}{part}", it.name, it.unit_count, it.price)
}

/// `standard 18.00 EUR per hour signed_in, night 25% daily 22:00-24:00`.
pub(super) fn pay_text(it: &PayRule) -> String {
    let rule = format!("{} {} per hour {}", it.name, it.price, it.paid.as_str());
    let combined = (it.surcharges_combined == Combined::Added).then(|| "surcharges added".to_owned());
    let more = it.surcharges.iter().map(surcharge_text).chain(combined);
    std::iter::once(rule).chain(more).collect::<Vec<_>>().join(" with ")
}

fn surcharge_text(it: &Surcharge) -> String {
    let days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
    let day = |weekday: u8| days.get(usize::from(weekday).wrapping_sub(1)).copied().unwrap_or("?");
    let hours = it.hours.iter();
    let mut when: Vec<String> =
        hours.map(|it| format!("{} {}", day(it.weekday), hours_text(it.from_minute, it.to_minute))).collect();
    when.extend(it.dates.iter().cloned());
    when.extend(it.calendar_id.iter().map(ToString::to_string));
    format!("{} {} {}", it.name, percent(i64::from(it.basis_points)), when.join(" and "))
}

fn credit_text(it: &Credit) -> String {
    let kind = if it.bonus { "bonus" } else { "credit" };
    let whole = if it.whole_points { "whole " } else { "" };
    let most = match it.limit_basis_points {
        0 => String::new(),
        most => format!(", at most {}", percent(i64::from(most))),
    };
    let prices =
        if it.prices.is_empty() { String::new() } else { format!(" of {}", it.prices.join(" and ")) };
    let unless = match it.contact_count_max {
        0 => String::new(),
        count => format!(", not above {count} contacts"),
    };
    let each = percent(i64::from(it.point_basis_points));
    format!("{kind} for {}: {each} per {whole}point{prices}{most}{unless}", it.term)
}
