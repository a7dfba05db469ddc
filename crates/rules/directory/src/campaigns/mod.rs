//! Campaigns and rule sets: their queries, and their words in a plan.

mod presets;

use std::collections::BTreeSet;

use trunkline_model::facts::campaigns::{CallLimit, Campaign, RuleSet};
use trunkline_model::facts::{Company, OpeningSpan};
use trunkline_model::vocabulary::{CampaignId, CompanyId, Millis, Timestamp};

pub use presets::{PRESETS, preset};

use crate::{Directory, percent_text, span_text};

const DAY_MS: i64 = 86_400_000;

/// The keys of a campaign that a supervisor may change. The others select its rule sets and prices, feed legal limits, or name other
/// definitions.
#[rustfmt::skip]
pub const SUPERVISED_CAMPAIGN_KEYS: [&str; 18] = [
    "name", "mode", "hours", "caller_id", "caller_id_pool", "ring", "attempts", "retry", "closes_on", "successes", "do_not_call_on",
    "abandoned_max", "keep_free", "lines", "per_second", "waiting_max", "subject", "text",
];

impl Directory {
    pub fn campaign(&self, company_id: &CompanyId, id: &CampaignId, at: Timestamp) -> Option<&Campaign> {
        self.company(company_id, at)?.campaigns.iter().find(|it| it.campaign_id == *id)
    }

    /// The caller ids from which a supervisor may choose: those that an administrator has given the company.
    pub fn caller_ids<'a>(&'a self, company: &'a Company, at: Timestamp) -> BTreeSet<&'a str> {
        let own = self.numbers(at).filter(|it| it.company_id == company.company_id).map(|it| &it.number);
        own.chain(company.campaigns.iter().flat_map(Campaign::caller_ids)).map(|it| it.reveal()).collect()
    }

    pub fn campaigns(&self, at: Timestamp) -> impl Iterator<Item = (&Company, &Campaign)> {
        self.companies(at).flat_map(|company| company.campaigns.iter().map(move |it| (company, it)))
    }

    pub fn rule_sets(&self, at: Timestamp) -> &[RuleSet] {
        self.operator(at).map_or(&[], |it| &it.rule_sets)
    }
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
        (
            "caller_id_pool",
            joined(
                it.caller_id_pool
                    .iter()
                    .map(|it| format!("{} for {}", it.number.reveal(), it.prefixes.join("/"))),
            ),
        ),
        ("trunk", joined(&it.trunk_id)),
        ("ring", span_text(it.ring_ms)),
        ("attempts", it.attempt_count_max.to_string()),
        ("retry", joined(retry)),
        ("closes_on", joined(&it.closing_codes)),
        ("successes", joined(&it.success_codes)),
        ("refusals", joined(&it.refusal_codes)),
        ("do_not_call_on", joined(&it.do_not_call_codes)),
        ("abandoned_max", percent_text(it.abandon_limit_basis_points)),
        ("abandon_prompt", it.abandon_prompt.clone()),
        ("opt_out_key", format!("{} {}", it.opt_out_key, it.opt_out_prompt).trim_start().to_owned()),
        ("machine_prompt", it.machine_prompt.clone()),
        ("machine_detection", joined(it.machine_detection_off.then_some("disabled"))),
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
