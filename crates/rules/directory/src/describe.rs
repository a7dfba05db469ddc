//! Definitions in words, field by field, for plans.

mod inboxes;
mod oversight;
mod parties;
mod prompt;
mod quality;
mod rostering;
mod staffing;
mod tariff;

use trunkline_model::facts::{
    AlertThresholds, BlocklistEntry, CallRule, Company, DirectoryFact, NotReadyReason, NumberPlan,
    NumberZone, OpenDate, PricedPer, Rewrite, Trunk, WrapUpCode,
};
use trunkline_model::vocabulary::{
    Ageing, Announcement, ChannelRule, CountedWhen, Destination, Exit, LastAgent, Millis, PhoneNumber,
    QueueId, Ring, Step, Term, TermMetric,
};

/// A field of a definition: its name in a document, its value as text, and whether the value may be shown.
pub(super) struct Field {
    name: &'static str,
    value: String,
    secret: bool,
}

fn field(name: &'static str, value: impl ToString) -> Field {
    Field { name, value: value.to_string(), secret: false }
}

fn optional(name: &'static str, value: Option<impl ToString>) -> Field {
    field(name, value.map_or_else(|| "none".to_owned(), |value| value.to_string()))
}

fn secret(name: &'static str, value: &str) -> Field {
    Field { name, value: value.to_owned(), secret: true }
}

fn list<T: ToString>(name: &'static str, values: &[T]) -> Field {
    let words: Vec<String> = values.iter().map(ToString::to_string).collect();
    field(name, if words.is_empty() { "none".to_owned() } else { words.join(", ") })
}

/// A span as a document writes it: `1m30s`.
pub fn span_text(span: Millis) -> String {
    if span.0 == 0 {
        return "0s".to_owned();
    }
    let (sign, mut rest) = (if span.0 < 0 { "-" } else { "" }, span.0.unsigned_abs());
    let mut text = sign.to_owned();
    for (unit, width) in [("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)] {
        if rest >= width {
            text.push_str(&format!("{}{unit}", rest / width));
            rest %= width;
        }
    }
    text
}

/// Hundredths of a percent as a document writes them: `80 %`, `99.5 %`.
pub fn percent_text(basis_points: u32) -> String {
    let (whole, fraction) = (basis_points / 100, format!("{:02}", basis_points % 100));
    match fraction.trim_end_matches('0') {
        "" => format!("{whole} %"),
        digits => format!("{whole}.{digits} %"),
    }
}

/// The fields of a definition in the order of a document, the most telling first.
pub(super) fn fields(fact: &DirectoryFact) -> Vec<Field> {
    match fact {
        DirectoryFact::OperatorDefined(it) => {
            let reason = |it: &NotReadyReason| match it.limit_ms {
                Millis::ZERO => it.reason.clone(),
                limit => format!("{} at most {}", it.reason, span_text(limit)),
            };
            let reasons: Vec<String> = it.not_ready_reasons.iter().map(reason).collect();
            [
                field("name", &it.name),
                field("time_zone", &it.time_zone),
                list("not_ready_reasons", &reasons),
                field("waiting_count_max", it.waiting_count_max),
                list("trunks", &it.trunks.iter().map(trunk_text).collect::<Vec<_>>()),
                list("number_zones", &it.number_zones.iter().map(zone_text).collect::<Vec<_>>()),
                list(
                    "rule_sets",
                    &it.rule_sets.iter().map(crate::campaigns::rule_set_text).collect::<Vec<_>>(),
                ),
                list("call_rules", &it.call_rules.iter().map(rule_text).collect::<Vec<_>>()),
                field("call_limits", crate::call_rules::limits_text(it.call_limits)),
                field("agent_names", if it.agents_unnamed { "hidden" } else { "shown" }),
                list("sellers", &it.sellers.iter().map(parties::seller_text).collect::<Vec<_>>()),
                field("callers_for_readers", if it.callers_shown { "shown" } else { "masked" }),
            ]
            .into_iter()
            .chain(rostering::fields(&it.rostering))
            .chain([
                list("pay", &it.pay_rules.iter().map(tariff::pay_text).collect::<Vec<_>>()),
                list("scorecards", &it.scorecards.iter().map(quality::scorecard_text).collect::<Vec<_>>()),
                list("staff_groups", &it.staff_groups.iter().map(staffing::group_text).collect::<Vec<_>>()),
                list(
                    "sites",
                    &it.sites.iter().map(|it| format!("{} `{}`", it.site_id, it.name)).collect::<Vec<_>>(),
                ),
                field("alerts", alerts_text(&it.alerts)),
            ])
            .collect()
        }
        DirectoryFact::CompanyDefined(it) => vec![
            field("name", &it.name),
            field("cell", it.cell),
            field("test", it.test),
            field("service_level_threshold", span_text(it.service_level_threshold_ms)),
            field("guaranteed_agents", it.share.guaranteed_agent_count),
            field("quota_agents", it.share.quota_agent_count),
            field("agents_max", it.share.agent_count_max),
            optional("lending", it.lending.as_ref().map(staffing::lending_text)),
            field("waiting_count_max", it.share.waiting_count_max),
            list("evaluation_forms", &it.evaluation_forms.iter().map(quality::form_text).collect::<Vec<_>>()),
            secret(
                "form questions",
                &it.evaluation_forms.iter().map(|it| format!("{:?}", it.groups)).collect::<String>(),
            ),
            list(
                "contact_reasons",
                &trunkline_model::facts::quality::ReasonGroup::choices(&it.contact_reasons),
            ),
            list("terms", &it.terms.iter().map(term_text).collect::<Vec<_>>()),
            field("retention", retention_text(it)),
            list("approvals", &it.approvals.iter().map(|it| it.as_str()).collect::<Vec<_>>()),
            optional("exam", it.exam.as_deref().map(oversight::exam_text)),
            secret(
                "exam questions",
                &it.exam.iter().map(|it| format!("{:?}", it.questions)).collect::<String>(),
            ),
            optional("trial", it.trial.as_deref().map(oversight::trial_text)),
            field("speech", parties::speech_text(&it.speech)),
            optional("drafts", it.drafts.as_deref().map(parties::drafts_text)),
            optional("invoicing", it.invoicing.as_deref().map(parties::invoicing_text)),
            list("wrap_up_codes", &it.wrap_up_codes.iter().map(code_text).collect::<Vec<_>>()),
            list("campaigns", &it.campaigns.iter().map(crate::campaigns::campaign_text).collect::<Vec<_>>()),
            list("webhooks", &it.webhooks.iter().map(parties::webhook_text).collect::<Vec<_>>()),
            list(
                "interpreter_lines",
                &it.interpreter_lines.iter().map(parties::interpreter_text).collect::<Vec<_>>(),
            ),
        ],
        DirectoryFact::SkillDefined(it) => vec![field("name", &it.name)],
        DirectoryFact::TeamDefined(it) => vec![field("name", &it.name)],
        DirectoryFact::PromptDefined(it) => prompt::fields(it),
        DirectoryFact::CalendarDefined(it) => {
            let open: Vec<String> = it.open.iter().map(opening_text).collect();
            vec![
                list("open", &open),
                field("time_zone", &it.time_zone),
                list("closed_dates", &it.closed_dates),
                list("special_days", &it.special_days),
                list("open_dates", &it.open_dates.iter().map(open_date_text).collect::<Vec<_>>()),
                field("name", &it.name),
            ]
        }
        DirectoryFact::QueueDefined(it) => vec![
            field("name", &it.name),
            field("company", &it.company_id),
            list("required_skills", &it.required_skills),
            field("priority", it.priority),
            field("offer_timeout", span_text(it.offer_timeout_ms)),
            field("wrap_up", span_text(it.wrap_up_ms)),
            field("wait_max", span_text(it.wait_ms_max)),
            field("waiting_count_max", it.waiting_count_max),
            field("miss_count_max", it.miss_count_max),
            field("reoffer_after", span_text(it.reoffer_after_ms)),
            field("wrap_up_mode", it.wrap_up_mode.as_str()),
            field("wrap_up_code", if it.wrap_up_code_required { "required" } else { "optional" }),
            field("wrap_up_extension_max", span_text(it.wrap_up_extension_ms_max)),
            field("miss_reason", if it.miss_reason.is_empty() { "missed offers" } else { &it.miss_reason }),
            field("miss_return", span_text(it.miss_return_ms)),
            field("tier", it.plan.tier),
            field("head_start", span_text(it.plan.head_start_ms)),
            field("ageing", ageing_text(it.plan.ageing)),
            field("steps", steps_text(&it.plan.steps)),
            list("prefer", &it.plan.selection.prefer),
            field("strategy", it.plan.selection.strategy.as_str()),
            field("idle_since", it.plan.selection.idle_since.as_str()),
            field("ring", ring_text(&it.plan.ring)),
            optional("last_agent", it.plan.last_agent.map(last_agent_text)),
            field("pullable", it.plan.pullable),
            field("channel", it.plan.channel),
            field("service_level_threshold", span_text(it.service_level_threshold_ms)),
            list("exits", &it.plan.exits.iter().map(exit_text).collect::<Vec<_>>()),
            field("recording", it.recording.as_str()),
            optional("client_centre", it.client_centre.as_deref().map(staffing::centre_text)),
            field("screen_pop", &it.screen_pop),
            list("announcements", &it.announcements.iter().map(announcement_text).collect::<Vec<_>>()),
            field("alerts", alerts_text(&it.alerts)),
        ],
        DirectoryFact::FlowDefined(it) => vec![
            field("queue", &it.queue_id),
            field("company", &it.company_id),
            optional("calendar", it.calendar_id.as_ref()),
            field("greeting_prompt", &it.greeting_prompt),
            field("closed_prompt", &it.closed_prompt),
            optional("closed_to", it.closed_to.as_ref().map(place_text)),
            field("music", &it.music),
            field("name", &it.name),
            list("steps", &it.steps),
            optional("survey", it.survey_flow_id.as_ref()),
            optional(
                "call_button",
                it.call_button.as_ref().map(|it| {
                    let external = if it.external { ", external numbers" } else { "" };
                    format!("{} calls{external}, [{}]", it.call_limit(), it.origins.join(", "))
                }),
            ),
        ],
        DirectoryFact::NumberDefined(it) => {
            vec![field("flow", &it.flow_id), field("company", &it.company_id)]
        }
        DirectoryFact::AgentDefined(it) => vec![
            field("name", &it.name),
            field("cell", it.cell),
            optional("site", it.site_id.as_ref()),
            list("skills", &it.skills),
            field("sip_user", &it.sip_user),
            secret("sip_ha1_md5", &it.sip_ha1_md5),
            secret("sip_ha1_sha256", &it.sip_ha1_sha256),
            optional("sip_limit", it.sip_password_short.then_some("private networks, for a short password")),
            optional("team", it.team_id.as_ref()),
            field("public_name", &it.public_name),
            field("staff_number", &it.staff_number),
            optional("team_company", it.team_company_id.as_ref()),
            list("channels", &it.channels.iter().map(channel_text).collect::<Vec<_>>()),
            optional("pay", Some(&it.pay_rule).filter(|it| !it.is_empty())),
            optional("work_rules", it.work_rule_id.as_ref()),
            optional("weekly_hours", (it.week_ms != Millis::ZERO).then(|| span_text(it.week_ms))),
        ],
        DirectoryFact::ContractDefined(it) => {
            let several = tariff::fields(it);
            let single = vec![
                field("version", it.version),
                field("price", format!("{} per {}", it.price, span_text(it.price_per_ms))),
                field("unit", it.unit.as_str()),
                field("company", &it.company_id),
                field("effective_from", it.effective_at),
                field("first_increment", span_text(it.first_increment_ms)),
                field("increment", span_text(it.increment_ms)),
                field("monthly_minimum", it.monthly_minimum),
                field("priced_per", if it.priced_per == PricedPer::Segment { "segment" } else { "contact" }),
            ];
            single.into_iter().chain(several).collect()
        }
        // A key's expiry is set in the portal, and documents do not change it.
        DirectoryFact::ApiKeyDefined(it) => {
            vec![secret("key_sha256", &it.key_sha256), optional("company", it.company_id.as_ref())]
        }
        DirectoryFact::BlocklistEntryDefined(it) => vec![
            field("reason", &it.reason),
            field("number", it.number.as_ref().map_or(BlocklistEntry::WITHHELD, PhoneNumber::reveal)),
            optional("company", it.company_id.as_ref()),
        ],
        DirectoryFact::PersonDefined(it) => vec![
            field("role", it.role.as_str()),
            list("companies", &it.companies),
            field("name", &it.name),
            optional("agent", it.agent_id.as_ref()),
            field("language", &it.language),
            secret("password", &it.password_hash),
            field("subject", &it.subject),
            list("teams", &it.teams),
        ],
        DirectoryFact::InboxDefined(it) => inboxes::inbox(it),
        DirectoryFact::CannedReplyDefined(it) => inboxes::canned_reply(it),
        DirectoryFact::ScriptDefined(it) => vec![
            field("title", &it.title),
            field("company", &it.company_id),
            list("queues", &it.queues),
            // Whole pages of text: that it differs is enough here.
            secret("text", &it.text),
            secret("pages", &if it.pages.is_empty() { String::new() } else { format!("{:?}", it.pages) }),
        ],
        DirectoryFact::PassKeyMinted { .. }
        | DirectoryFact::SecretStored { .. }
        | DirectoryFact::SecretRemoved { .. }
        | DirectoryFact::ViewSaved { .. }
        | DirectoryFact::ViewDeleted { .. }
        | DirectoryFact::PassEnded { .. }
        | DirectoryFact::ChangeProposed(_)
        | DirectoryFact::ProposalDecided { .. }
        | DirectoryFact::CalendarPinned { .. }
        | DirectoryFact::CertificationGranted(_)
        | DirectoryFact::CertificationRevoked { .. }
        | DirectoryFact::NewsHoldsChanged { .. }
        | DirectoryFact::AlertsAcknowledged { .. }
        | DirectoryFact::PersonSignedOut { .. }
        | DirectoryFact::TrafficMoved { .. }
        | DirectoryFact::RevisionApplied { .. }
        | DirectoryFact::RevisionCommented { .. }
        | DirectoryFact::CompanyMoved { .. }
        | DirectoryFact::ArticlesMoved { .. }
        | DirectoryFact::AudioStored { .. }
        | DirectoryFact::DefinitionRetired { .. }
        | DirectoryFact::RevisionWithdrawn { .. }
        | DirectoryFact::ContractRestored { .. } => Vec::new(),
    }
}

/// A new definition in a few words: its first two fields, a secret left out.
pub(super) fn summary(fact: &DirectoryFact) -> String {
    // The single price is meaningless in a contract with several.
    let several = matches!(fact, DirectoryFact::ContractDefined(it) if it.tariff.is_some());
    let spoken = matches!(fact, DirectoryFact::PromptDefined(it) if !it.text.is_empty());
    let shown: Vec<String> = fields(fact)
        .iter()
        .filter(|field| !spoken || field.name == "text")
        .filter(|field| !field.secret && (!several || ["version", "prices"].contains(&field.name)))
        .take(2)
        .map(|field| format!("{} {}", field.name, field.value))
        .collect();
    shown.join(", ")
}

/// What differs between two definitions of one kind: `offer_timeout 15s → 20s, priority 0 → 1`.
pub(super) fn difference(before: &DirectoryFact, after: &DirectoryFact) -> String {
    differing(&fields(before), &fields(after), |_, _| true)
}

/// As [`difference`], but only for the fields that had just changed from their `at_first` values.
pub(super) fn difference_again(
    at_first: &DirectoryFact,
    before: &DirectoryFact,
    after: &DirectoryFact,
) -> String {
    let at_first = fields(at_first);
    let changed =
        |index: usize, before: &Field| at_first.get(index).is_none_or(|it| it.value != before.value);
    differing(&fields(before), &fields(after), changed)
}

fn differing(before: &[Field], after: &[Field], about: impl Fn(usize, &Field) -> bool) -> String {
    let pairs = before.iter().zip(after).enumerate();
    let changed =
        pairs.filter(|(index, (before, after))| before.value != after.value && about(*index, before));
    let words: Vec<String> = changed
        .map(|(_, (before, after))| match after.secret {
            true => format!("{} changed", after.name),
            false => format!("{} {} → {}", after.name, before.value, after.value),
        })
        .collect();
    words.join(", ")
}

fn term_text(it: &Term) -> String {
    let target =
        if it.metric.share() { percent_text(it.target_basis_points) } else { span_text(it.target_ms) };
    let bound = if it.metric.more_is_better() { "at least" } else { "at most" };
    let mut text = format!("`{}`: {} {bound} {target} a {}", it.name, it.metric.as_str(), it.period.as_str());
    let level = &it.service_level;
    let defined = matches!(it.metric, TermMetric::ServiceLevel | TermMetric::IntervalsKept);
    if it.metric == TermMetric::IntervalsKept {
        text.push_str(&format!(" with {} in each", percent_text(it.interval_basis_points)));
    }
    if defined {
        text.push_str(&match level.name() {
            "own" => format!(
                " by abandons {}, flow_outs {}, callbacks {}",
                level.abandons.as_str(),
                level.flow_outs.as_str(),
                level.callbacks.as_str()
            ),
            preset => format!(" by {preset}"),
        });
    }
    if it.metric.has_threshold() && level.threshold_ms > Millis::ZERO {
        text.push_str(&format!(" within {}", span_text(level.threshold_ms)));
    }
    if level.short_ms > Millis::ZERO {
        text.push_str(&format!(" without abandons before {}", span_text(level.short_ms)));
    }
    if !it.queues.is_empty() {
        let queues: Vec<&str> = it.queues.iter().map(QueueId::as_str).collect();
        text.push_str(&format!(" of {}", queues.join(" and ")));
    }
    if let Some(calendar_id) = &it.calendar_id {
        text.push_str(&format!(" during {calendar_id}"));
    }
    if it.counted_when != CountedWhen::Entered {
        text.push_str(&format!(", counted when {}", it.counted_when.as_str()));
    }
    text
}

fn alerts_text(it: &AlertThresholds) -> String {
    let all = [
        ("wait", it.wait_ms.0 != 0, span_text(it.wait_ms)),
        ("service_level", it.service_level_basis_points != 0, percent_text(it.service_level_basis_points)),
        (
            "margin",
            it.service_level_margin_basis_points != 0,
            percent_text(it.service_level_margin_basis_points),
        ),
        ("contacts_min", it.contact_count_min != 0, it.contact_count_min.to_string()),
        ("break", it.break_ms.0 != 0, span_text(it.break_ms)),
    ];
    let set: Vec<String> =
        all.iter().filter(|it| it.1).map(|(key, _, value)| format!("{key} {value}")).collect();
    if set.is_empty() { "none".to_owned() } else { set.join(" and ") }
}

fn code_text(it: &WrapUpCode) -> String {
    if it.meaning.is_empty() { it.code.clone() } else { format!("{} ({})", it.code, it.meaning) }
}

fn retention_text(it: &Company) -> String {
    let days = |count: u32| if count == 0 { "for ever".to_owned() } else { format!("{count}d") };
    let mut text =
        format!("personal {}, contacts {}", days(it.personal_day_count), days(it.contact_day_count));
    if it.recording_day_count > 0 {
        text.push_str(&format!(", recordings {}", days(it.recording_day_count)));
    }
    if it.recordings_held {
        text.push_str(", no recording is deleted");
    }
    text
}

pub(crate) fn opening_text(span: &trunkline_model::facts::OpeningSpan) -> String {
    let day = match span.weekday {
        1 => "mon",
        2 => "tue",
        3 => "wed",
        4 => "thu",
        5 => "fri",
        6 => "sat",
        _ => "sun",
    };
    format!("{day} {}", hours_text(span.from_minute, span.to_minute))
}

fn open_date_text(span: &OpenDate) -> String {
    format!("{} {}", span.date, hours_text(span.from_minute, span.to_minute))
}

pub(crate) fn hours_text(from_minute: u16, to_minute: u16) -> String {
    let clock = |minute: u16| format!("{:02}:{:02}", minute / 60, minute % 60);
    format!("{}-{}", clock(from_minute), clock(to_minute))
}

fn ageing_text(ageing: Option<Ageing>) -> String {
    ageing.map_or_else(
        || "none".to_owned(),
        |it| format!("by {} every {}, at most {}", it.by, span_text(it.every_ms), it.most),
    )
}

fn ring_text(ring: &Ring) -> String {
    match ring.one_more_every_ms {
        Millis::ZERO => format!("{} at once", ring.at_once),
        every => {
            format!("{} at once, one more every {}, at most {}", ring.at_once, span_text(every), ring.most)
        }
    }
}

fn last_agent_text(it: LastAgent) -> String {
    let busy = if it.wait_if_busy { ", also if busy" } else { "" };
    format!("within {} for {}{busy}", span_text(it.within_ms), span_text(it.for_ms))
}

fn steps_text(steps: &[Step]) -> String {
    let text = |step: &Step| {
        let mut parts = vec![format!("after {}", span_text(step.after_ms))];
        parts.extend(step.required_skills.as_ref().map(|required| match required.as_slice() {
            [] => "needs no skill".to_owned(),
            some => {
                let needs: Vec<String> = some.iter().map(ToString::to_string).collect();
                format!("needs {}", needs.join(" and "))
            }
        }));
        parts.extend(step.priority.map(|priority| format!("priority {priority}")));
        parts.extend(step.to.as_ref().map(|to| format!("goes to {}", place_text(to))));
        parts.join(" ")
    };
    match steps.iter().map(text).collect::<Vec<_>>() {
        none if none.is_empty() => "none".to_owned(),
        some => some.join(", "),
    }
}

fn exit_text(exit: &Exit) -> String {
    let for_so_long = match exit.after_ms {
        Millis::ZERO => String::new(),
        after => format!(" for {}", span_text(after)),
    };
    format!("{}{for_so_long} goes to {}", exit.when, place_text(&exit.to))
}

fn announcement_text(it: &Announcement) -> String {
    let every = match it.every_ms {
        Millis::ZERO => String::new(),
        every => format!(" and every {}", span_text(every)),
    };
    format!("{} after {}{every}", it.prompt, span_text(it.after_ms))
}

/// A destination with its numbers unmasked, because the operator who plans a change needs to read them.
fn place_text(to: &Destination) -> String {
    let it = match to {
        Destination::Callback(it) => it,
        Destination::Voicemail(it) => {
            let prompt = if it.prompt.is_empty() { String::new() } else { format!(" after {}", it.prompt) };
            return format!("voicemail{prompt}, at most {}", span_text(it.length_ms_max));
        }
        Destination::Number(it) => {
            let through =
                it.trunk_id.as_ref().map_or_else(String::new, |trunk_id| format!(" through {trunk_id}"));
            let (number, ring) = (it.number.reveal(), span_text(it.ring_ms));
            return format!("{number}{through} for {ring}, otherwise to {}", place_text(&it.otherwise));
        }
        _ => return to.to_string(),
    };
    let hours = hours_text(it.hours.from_minute, it.hours.until_minute);
    let [retry, ring, within] = [it.retry_ms, it.ring_ms, it.within_ms].map(span_text);
    let trunk = it.trunk_id.as_ref().map_or_else(String::new, |trunk_id| format!(" through {trunk_id}"));
    let prompt = if it.prompt.is_empty() { String::new() } else { format!(" after {}", it.prompt) };
    format!(
        "a callback{prompt}{trunk}: {} first, {} times for {ring} every {retry}, {hours}, within {within}",
        it.first.as_str(),
        it.attempts_max
    )
}

fn trunk_text(trunk: &Trunk) -> String {
    let shown = trunk.caller_id.as_ref().map_or("the caller", PhoneNumber::reveal);
    let mut text = format!("{} at {} as {shown}", trunk.trunk_id, trunk.address);
    if let Some(plan) = &trunk.number_plan {
        let NumberPlan { country, national_prefix, international_prefix, .. } = plan;
        text += &format!(
            " with numbers of +{country}, \"{national_prefix}\" before area codes and \"{international_prefix}\" before countries"
        );
        if plan.national {
            text += ", called in that form";
        }
        for (way, rewrites) in [("from it", &plan.incoming), ("to it", &plan.outgoing)] {
            for Rewrite { from, to } in rewrites {
                text += &format!(", {from}… {way} as {to}…");
            }
        }
    }
    if !trunk.user.is_empty() {
        text += &format!(", account {}", trunk.user);
    }
    if trunk.registers {
        text += ", registered";
    }
    if let Some(number) = &trunk.number {
        text += &format!(", calls to the account count for {}", number.reveal());
    }
    if trunk.weight > 0 {
        text += &format!(", weight {}", trunk.weight);
    }
    if trunk.line_count > 0 {
        text += &format!(", {} lines, {} kept for inbound calls", trunk.line_count, trunk.inbound_line_count);
    }
    if trunk.per_second_count > 0 {
        text += &format!(", {} calls a second", trunk.per_second_count);
    }
    text
}

fn rule_text(rule: &CallRule) -> String {
    format!("{}… {}", rule.prefix, if rule.allowed { "allowed" } else { "refused" })
}

fn zone_text(zone: &NumberZone) -> String {
    format!("{}… {}", zone.prefix, zone.time_zone)
}

fn channel_text(rule: &ChannelRule) -> String {
    let ChannelRule { channel, capacity, interrupted_by } = rule;
    let by: Vec<&str> = interrupted_by.iter().map(|it| it.as_str()).collect();
    let by = if by.is_empty() { String::new() } else { format!(" interrupted by {}", by.join(" and ")) };
    format!("{channel} {capacity}{by}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_span_is_written_as_a_document_writes_it() {
        for (ms, text) in
            [(0, "0s"), (250, "250ms"), (4_000, "4s"), (90_000, "1m30s"), (3_600_000, "1h"), (-500, "-500ms")]
        {
            assert_eq!(span_text(Millis(ms)), text);
        }
    }
}
