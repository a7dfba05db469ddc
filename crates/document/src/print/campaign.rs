//! Writes campaigns and rule sets. A rule set is written in full, without its preset.

use trunkline_model::facts::OpeningSpan;
use trunkline_model::facts::campaigns::{CallLimit, Campaign, PooledCallerId, RuleSet};
use trunkline_model::vocabulary::{Millis, PhoneNumber};

use super::tree::{Map, span};
use super::{hours, week};

fn spans(spans: &[OpeningSpan]) -> Vec<String> {
    week(spans.iter().map(|it| (it.weekday, it.from_minute, it.to_minute)))
}

pub(super) fn campaign(it: &Campaign) -> Map {
    let base = Campaign::new(it.campaign_id.clone(), it.queue_id.clone(), it.purpose);
    let changed = it.retry.by_key().into_iter().filter(|delay| !base.retry.by_key().contains(delay));
    let retry = changed.fold(Map::default(), |map, (key, delay)| match delay {
        Millis::ZERO => map.text(key, "never"),
        delay => map.text(key, span(delay)),
    });
    Map::default()
        .text("id", &it.campaign_id)
        .nonempty("name", &it.title)
        .text("queue", &it.queue_id)
        .text("purpose", it.purpose.as_str())
        .word("mode", it.mode.as_str(), base.mode.as_str())
        .nonempty("time_zone", &it.time_zone)
        .texts("hours", spans(&it.hours))
        .optional("caller_id", it.caller_id.as_ref().map(PhoneNumber::reveal))
        .parts("caller_id_pool", it.caller_id_pool.iter().map(pooled_caller_id))
        .optional("trunk", it.trunk_id.as_ref())
        .span("ring", it.ring_ms, base.ring_ms.0)
        .count("attempts", it.attempt_count_max, base.attempt_count_max.into())
        .filled("retry", retry)
        .texts("closes_on", &it.closing_codes)
        .texts("successes", &it.success_codes)
        .texts("refusals", &it.refusal_codes)
        .texts("do_not_call_on", &it.do_not_call_codes)
        .percent("abandoned_max", it.abandon_limit_basis_points, base.abandon_limit_basis_points)
        .nonempty("abandon_prompt", &it.abandon_prompt)
        .nonempty("opt_out_key", &it.opt_out_key)
        .nonempty("opt_out_prompt", &it.opt_out_prompt)
        .nonempty("machine_prompt", &it.machine_prompt)
        .when("machine_detection", it.machine_detection_off, "disabled")
        .count("keep_free", it.keep_free_count, 0)
        .count("lines", it.line_count_max, base.line_count_max.into())
        .count("per_second", it.per_second_count_max, base.per_second_count_max.into())
        .count("waiting_max", it.waiting_count_max, base.waiting_count_max.into())
        .optional("flow", it.flow_id.as_ref())
        .optional("inbox", it.inbox_id.as_ref())
        .nonempty("subject", &it.subject)
        .nonempty("text", &it.text)
}

fn pooled_caller_id(it: &PooledCallerId) -> Map {
    Map::default().text("number", it.number.reveal()).texts("prefixes", &it.prefixes)
}

pub(super) fn rule_set(it: &RuleSet) -> Map {
    let limit = |it: &CallLimit| {
        Map::default()
            .text("count", it.event.as_str())
            .text("per", it.scope.as_str())
            .number("most", it.event_count_max)
            .text("within", span(it.within_ms))
            .flag("whole_days", it.whole_days)
    };
    let (from, to) = (it.holiday_from_minute, it.holiday_to_minute);
    Map::default()
        .text("id", &it.rule_set_id)
        .nonempty("name", &it.title)
        .nonempty("source", &it.source)
        .nonempty("review", &it.review)
        .texts("regions", &it.regions)
        .texts("purposes", it.purposes.iter().map(|it| it.as_str()))
        .nonempty("from", &it.first_date)
        .nonempty("until", &it.last_date)
        .texts("time_zones", &it.time_zones)
        .texts("hours", spans(&it.hours))
        .texts("holidays", &it.holidays)
        .optional("holiday_hours", (from < to).then(|| hours(from, to)))
        .parts("limits", it.limits.iter().map(limit))
        .texts("modes", it.modes.iter().map(|it| it.as_str()))
        .texts("consent_for", it.consent_modes.iter().map(|it| it.as_str()))
        .span("ring_min", it.ring_ms_min, 0)
        .percent("abandoned_max", it.abandon_limit_basis_points, RuleSet::NO_ABANDON_LIMIT)
        .span("agent_after_abandoned", it.agent_after_abandoned_ms, 0)
        .span("agent_after_machine", it.agent_after_machine_ms, 0)
        .nonempty("registry", &it.registry)
        .span("registry_age_max", it.registry_age_ms_max, 0)
        .texts("caller_id_prefixes", &it.prefixes)
        .when("opt_out_key", it.opt_out_key_required, "required")
}
