//! Campaigns and rule sets: their queries, their holidays, and their words in a plan.

mod presets;

use jiff::civil::Date;
use trunkline_model::facts::campaigns::{CallLimit, Campaign, RuleSet};
use trunkline_model::facts::{Company, OpeningSpan};
use trunkline_model::vocabulary::{CampaignId, CompanyId, Millis, Timestamp};

pub use presets::{PRESETS, preset};

use crate::{Directory, parse_date, percent_text, span_text};

const DAY_MS: i64 = 86_400_000;

impl Directory {
    pub fn campaign(&self, company_id: &CompanyId, id: &CampaignId, at: Timestamp) -> Option<&Campaign> {
        self.company(company_id, at)?.campaigns.iter().find(|it| it.campaign_id == *id)
    }

    pub fn campaigns(&self, at: Timestamp) -> impl Iterator<Item = (&Company, &Campaign)> {
        self.companies(at).flat_map(|company| company.campaigns.iter().map(move |it| (company, it)))
    }

    pub fn rule_sets(&self, at: Timestamp) -> &[RuleSet] {
        self.operator(at).map_or(&[], |it| &it.rule_sets)
    }
}

/// Whether a holiday, written as `12-25`, `2027-05-10` or `easter+1`, falls on a date. `None` when the text is none of these.
pub fn holiday_falls_on(holiday: &str, date: Date) -> Option<bool> {
    if let Some(offset) = holiday.strip_prefix("easter") {
        let offset: i16 = if offset.is_empty() { 0 } else { offset.parse().ok()? };
        return Some(date.day_of_year() - easter(date.year())?.day_of_year() == offset);
    }
    if let Ok(yearly) = parse_date(&format!("2000-{holiday}")) {
        return Some((yearly.month(), yearly.day()) == (date.month(), date.day()));
    }
    parse_date(holiday).ok().map(|it| it == date)
}

/// Western Easter Sunday, by the anonymous Gregorian algorithm.
fn easter(year: i16) -> Option<Date> {
    let (golden, century, rest) = (year % 19, year / 100, year % 100);
    let moon = (19 * golden + century - century / 4 - (century - (century + 8) / 25 + 1) / 3 + 15) % 30;
    let weekday = (32 + 2 * (century % 4) + 2 * (rest / 4) - moon - rest % 4) % 7;
    let days = moon + weekday - 7 * ((golden + 11 * moon + 22 * weekday) / 451) + 114;
    Date::new(year, i8::try_from(days / 31).ok()?, i8::try_from(days % 31 + 1).ok()?).ok()
}

/// A span, with whole days as `30d`.
pub fn days_text(span: Millis) -> String {
    if span.0 > DAY_MS && span.0 % DAY_MS == 0 { format!("{}d", span.0 / DAY_MS) } else { span_text(span) }
}

/// A limit in words: `3 attempts per person within 24h`.
pub fn limit_text(it: &CallLimit) -> String {
    let within = match it.within_ms.0 / DAY_MS {
        1 if it.whole_days => "a calendar day".to_owned(),
        count if it.whole_days => format!("{count} calendar days"),
        _ => days_text(it.within_ms),
    };
    format!("{} {} per {} within {within}", it.event_count_max, it.event.as_str(), it.scope.as_str())
}

fn hours_text(hours: &[OpeningSpan]) -> String {
    joined(hours.iter().map(crate::describe::opening_text))
}

fn joined(words: impl IntoIterator<Item = impl ToString>) -> String {
    words.into_iter().map(|it| it.to_string()).collect::<Vec<_>>().join(" ")
}

/// The keys that have a value, as `key value; key value`.
fn stated(keys: &[(&str, String)]) -> String {
    let stated = keys.iter().filter(|(_, value)| !matches!(value.as_str(), "" | "0" | "0s" | "false"));
    stated.map(|(key, value)| format!("{key} {value}")).collect::<Vec<_>>().join("; ")
}

pub(crate) fn campaign_text(it: &Campaign) -> String {
    let retry = it.retry.by_key().map(|(key, delay)| format!("{key}={}", days_text(delay)));
    let keys = stated(&[
        ("name", it.title.clone()),
        ("queue", it.queue_id.to_string()),
        ("time_zone", it.time_zone.clone()),
        ("hours", hours_text(&it.hours)),
        ("caller_id", joined(it.caller_id.iter().map(|it| it.reveal()))),
        ("trunk", joined(&it.trunk_id)),
        ("ring", span_text(it.ring_ms)),
        ("attempts", it.attempt_count_max.to_string()),
        ("retry", joined(retry)),
        ("closes_on", joined(&it.closing_codes)),
        ("successes", joined(&it.success_codes)),
        ("refusals", joined(&it.refusal_codes)),
        ("abandoned_max", percent_text(it.abandon_limit_basis_points)),
        ("abandon_prompt", it.abandon_prompt.clone()),
        ("opt_out_key", format!("{} {}", it.opt_out_key, it.opt_out_prompt).trim_start().to_owned()),
        ("keep_free", it.keep_free_count.to_string()),
        ("lines", it.line_count_max.to_string()),
        ("per_second", it.per_second_count_max.to_string()),
        ("waiting_max", it.waiting_count_max.to_string()),
        ("flow", joined(&it.flow_id)),
        ("inbox", joined(&it.inbox_id)),
        ("subject", it.subject.clone()),
        ("text", it.text.clone()),
    ]);
    format!("{} ({} {}; {keys})", it.campaign_id, it.mode.as_str(), it.purpose.as_str())
}

pub(crate) fn rule_set_text(it: &RuleSet) -> String {
    let (from, to) = (it.holiday_from_minute, it.holiday_to_minute);
    let limit = Some(it.abandon_limit_basis_points).filter(|it| *it < RuleSet::NO_ABANDON_LIMIT);
    let keys = stated(&[
        ("review", if it.review.is_empty() { "needs a lawyer's check" } else { &it.review }.to_owned()),
        ("name", it.title.clone()),
        ("source", it.source.clone()),
        ("regions", joined(&it.regions)),
        ("purposes", joined(it.purposes.iter().map(|it| it.as_str()))),
        ("from", it.first_date.clone()),
        ("until", it.last_date.clone()),
        ("time_zones", joined(&it.time_zones)),
        ("hours", hours_text(&it.hours)),
        ("holidays", joined(&it.holidays)),
        ("holiday_hours", joined((from < to).then(|| crate::describe::hours_text(from, to)))),
        ("limits", it.limits.iter().map(limit_text).collect::<Vec<_>>().join(" and ")),
        ("modes", joined(it.modes.iter().map(|it| it.as_str()))),
        ("consent_for", joined(it.consent_modes.iter().map(|it| it.as_str()))),
        ("ring_min", span_text(it.ring_ms_min)),
        ("abandoned_max", joined(limit.map(percent_text))),
        ("agent_after_abandoned", days_text(it.agent_after_abandoned_ms)),
        ("agent_after_machine", days_text(it.agent_after_machine_ms)),
        ("registry", it.registry.clone()),
        ("registry_age_max", days_text(it.registry_age_ms_max)),
        ("caller_id_prefixes", joined(&it.prefixes)),
        ("opt_out_key", it.opt_out_key_required.to_string()),
    ]);
    format!("{} ({keys})", it.rule_set_id)
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    #[test]
    fn a_holiday_is_yearly_single_or_counted_from_easter() {
        for (holiday, day, falls) in [
            ("12-25", date(2027, 12, 25), Some(true)),
            ("02-29", date(2027, 2, 28), Some(false)),
            ("2027-05-10", date(2028, 5, 10), Some(false)),
            ("easter", date(2027, 3, 28), Some(true)),
            ("easter-2", date(2026, 4, 3), Some(true)),
            ("easter+39", date(2038, 6, 3), Some(true)),
            ("25.12.", date(2027, 12, 25), None),
        ] {
            assert_eq!(holiday_falls_on(holiday, day), falls, "{holiday}");
        }
    }
}
