//! Writes definitions as a document has them: the inverse of `lower`. Secrets are replaced by `keep_secret`.

mod campaign;
mod contract;
mod inbox;
mod interpreter;
mod oversight;
mod parties;
mod quality;
mod queue;
mod rostering;
mod script;
mod staffing;
mod tree;

use std::collections::BTreeMap;

use serde_json::Value;
use trunkline_directory_rules::{DesiredState, company_of, percent_text};
use trunkline_model::facts::{
    Agent, AlertThresholds, BlocklistEntry, Calendar, Company, DefinitionKind, DirectoryFact, Operator,
    Person, Rewrite, Trunk, Webhook,
};
use trunkline_model::vocabulary::{CompanyId, CountedWhen, PhoneNumber, ServiceLevel, Term, TermMetric};

use super::scalars::WEEKDAYS;
pub(super) use tree::escaped;
use tree::{Map, Tree, span, texts};

/// A configuration as a document that applies without change. `revision` is the one that it describes.
pub fn print(wanted: &DesiredState, revision: u64) -> String {
    let zone = &wanted.operator.wanted.time_zone;
    let contracts =
        wanted.contracts.iter().map(|it| DirectoryFact::ContractDefined(it.wanted.contract.clone()));
    let mut lists: BTreeMap<(Option<CompanyId>, DefinitionKind), Vec<Map>> = BTreeMap::new();
    for fact in wanted.definitions().map(|(_, fact)| fact).chain(contracts) {
        if let (Some((kind, _)), Some(map)) = (fact.subject(), definition(&fact, zone)) {
            lists.entry((company_of(&fact).cloned(), kind)).or_default().push(map);
        }
    }
    let mut take =
        |company_id: Option<&CompanyId>, kind| lists.remove(&(company_id.cloned(), kind)).unwrap_or_default();
    let mut companies = Vec::new();
    for it in wanted.companies.iter().map(|it| &it.wanted) {
        let id = Some(&it.company_id);
        companies.push(
            company(it)
                .parts("queues", take(id, DefinitionKind::Queue))
                .parts("flows", take(id, DefinitionKind::Flow))
                .parts("numbers", take(id, DefinitionKind::Number))
                .parts("contracts", take(id, DefinitionKind::Contract))
                .parts("scripts", take(id, DefinitionKind::Script))
                .parts("inboxes", take(id, DefinitionKind::Inbox))
                .parts("canned_replies", take(id, DefinitionKind::CannedReply)),
        );
    }
    let document = Map::default()
        .number("revision", i64::try_from(revision).unwrap_or(i64::MAX))
        .part("operator", Some(operator(&wanted.operator.wanted)))
        .parts("skills", take(None, DefinitionKind::Skill))
        .parts("teams", take(None, DefinitionKind::Team))
        .parts("calendars", take(None, DefinitionKind::Calendar))
        .parts("prompts", take(None, DefinitionKind::Prompt))
        .parts("companies", companies)
        .parts("agents", take(None, DefinitionKind::Agent))
        .parts("api_keys", take(None, DefinitionKind::ApiKey))
        .parts("blocklist", take(None, DefinitionKind::BlocklistEntry))
        .parts("people", take(None, DefinitionKind::Person));
    let mut out = String::new();
    document.write_yaml(&mut out, 0);
    out
}

/// The keys of one definition, for an operator in this time zone. Empty for a fact that defines nothing.
pub fn fields(fact: &DirectoryFact, zone: &str) -> serde_json::Map<String, Value> {
    definition(fact, zone).unwrap_or_default().json()
}

/// Some keys of one definition, as a document has them.
pub fn excerpt(fact: &DirectoryFact, zone: &str, shown: impl Fn(&str) -> bool) -> String {
    let mut out = String::new();
    definition(fact, zone).unwrap_or_default().only(shown).write_yaml(&mut out, 0);
    out
}

fn definition(fact: &DirectoryFact, zone: &str) -> Option<Map> {
    let map = Map::default();
    Some(match fact {
        DirectoryFact::OperatorDefined(it) => operator(it),
        DirectoryFact::CompanyDefined(it) => company(it),
        DirectoryFact::SkillDefined(it) => map.text("id", &it.skill_id).text("name", &it.name),
        DirectoryFact::TeamDefined(it) => map.text("id", &it.team_id).text("name", &it.name),
        DirectoryFact::PromptDefined(it) => map
            .text("name", &it.name)
            .nonempty("title", &it.title)
            .flag("music", it.music)
            .texts("audio", &it.audio)
            .nonempty("text", &it.text)
            .nonempty("language", &it.language)
            .nonempty("voice", &it.voice),
        DirectoryFact::CalendarDefined(it) => calendar(it),
        DirectoryFact::QueueDefined(it) => queue::queue(it),
        DirectoryFact::FlowDefined(it) => queue::flow(it),
        DirectoryFact::NumberDefined(it) => map.text("number", it.number.reveal()).text("flow", &it.flow_id),
        DirectoryFact::AgentDefined(it) => agent(it),
        DirectoryFact::ContractDefined(it) => contract::contract(it, zone),
        DirectoryFact::ApiKeyDefined(it) => {
            map.text("name", &it.name).optional("company", it.company_id.as_ref()).flag("keep_secret", true)
        }
        DirectoryFact::BlocklistEntryDefined(it) => map
            .text("number", it.number.as_ref().map_or(BlocklistEntry::WITHHELD, PhoneNumber::reveal))
            .optional("company", it.company_id.as_ref())
            .text("reason", &it.reason),
        DirectoryFact::PersonDefined(it) => person(it),
        DirectoryFact::InboxDefined(it) => inbox::inbox(it),
        DirectoryFact::CannedReplyDefined(it) => inbox::canned_reply(it),
        DirectoryFact::ScriptDefined(it) => script::script(it),
        _ => return None,
    })
}

fn operator(it: &Operator) -> Map {
    let rules =
        |allowed: bool| it.call_rules.iter().filter(move |it| it.allowed == allowed).map(|it| &it.prefix);
    let reasons = it
        .not_ready_reasons
        .iter()
        .map(|it| Map::default().text("reason", &it.reason).span("limit", it.limit_ms, 0));
    let zones = it
        .number_zones
        .iter()
        .map(|it| Map::default().text("numbers", &it.prefix).text("time_zone", &it.time_zone));
    let call_limits = Map::default()
        .count("calls_per_agent", it.call_limits.agent_count_max, 0)
        .count("calls_per_number", it.call_limits.number_count_max, 0)
        .span("external_call_max", it.call_limits.external_ms_max, 0);
    Map::default()
        .text("id", &it.operator_id)
        .text("name", &it.name)
        .text("time_zone", &it.time_zone)
        .parts("not_ready_reasons", reasons)
        .count("waiting_count_max", it.waiting_count_max, 0)
        .parts("trunks", it.trunks.iter().map(trunk))
        .parts("number_zones", zones)
        .parts("rule_sets", it.rule_sets.iter().map(campaign::rule_set))
        .texts("agents_may_call", rules(true))
        .texts("agents_may_not_call", rules(false))
        .filled("call_limits", call_limits)
        .when("agent_names", it.agents_unnamed, "hidden")
        .when("callers_for_readers", it.callers_shown, "shown")
        .parts("sellers", it.sellers.iter().map(parties::seller))
        .filled("rosters", rostering::rostering(&it.rostering))
        .parts("pay", it.pay_rules.iter().map(contract::pay))
        .parts("scorecards", it.scorecards.iter().map(quality::scorecard))
        .parts("staff_groups", it.staff_groups.iter().map(staffing::group))
        .parts(
            "sites",
            it.sites.iter().map(|it| Map::default().text("id", &it.site_id).text("name", &it.name)),
        )
        .filled("alerts", alerts(&it.alerts))
}

fn alerts(it: &AlertThresholds) -> Map {
    Map::default()
        .span("wait", it.wait_ms, 0)
        .percent("service_level", it.service_level_basis_points, 0)
        .percent("margin", it.service_level_margin_basis_points, 0)
        .count("contacts_min", it.contact_count_min, 0)
        .span("break", it.break_ms, 0)
}

fn trunk(it: &Trunk) -> Map {
    let rewrite = |it: &Rewrite| Map::default().text("from", &it.from).text("to", &it.to);
    let plan = it.number_plan.as_ref().map(|it| {
        Map::default()
            .text("country", &it.country)
            .text("national_prefix", &it.national_prefix)
            .text("international_prefix", &it.international_prefix)
            .when("sends", it.national, "national")
            .parts("incoming", it.incoming.iter().map(rewrite))
            .parts("outgoing", it.outgoing.iter().map(rewrite))
    });
    Map::default()
        .text("id", &it.trunk_id)
        .text("address", &it.address)
        .optional("caller_id", it.caller_id.as_ref().map(PhoneNumber::reveal))
        .part("number_plan", plan)
        .nonempty("user", &it.user)
        .when("registers", it.registers, "yes")
        .optional("number", it.number.as_ref().map(PhoneNumber::reveal))
        .count("weight", it.weight, 0)
        .count("lines", it.line_count, 0)
        .count("inbound_lines", it.inbound_line_count, 0)
        .count("calls_per_second", it.per_second_count, 0)
}

fn calendar(it: &Calendar) -> Map {
    let open = week(it.open.iter().map(|it| (it.weekday, it.from_minute, it.to_minute)));
    let dates = it.open_dates.iter().map(|it| format!("{} {}", it.date, hours(it.from_minute, it.to_minute)));
    Map::default()
        .text("id", &it.calendar_id)
        .nonempty("name", &it.name)
        .text("time_zone", &it.time_zone)
        .put("open", Tree::List(texts(open)))
        .texts("closed_dates", &it.closed_dates)
        .texts("open_dates", dates)
        .texts("special_days", &it.special_days)
}

/// Weekly spans in their order. Successive days with the same hours become one range, as `mon-fri 08:00-18:00`.
fn week(spans: impl Iterator<Item = (u8, u16, u16)>) -> Vec<String> {
    let mut ranges: Vec<(u8, u8, u16, u16)> = Vec::new();
    for (day, from, to) in spans {
        match ranges.last_mut() {
            Some(last) if (last.1 + 1, last.2, last.3) == (day, from, to) => last.1 = day,
            _ => ranges.push((day, day, from, to)),
        }
    }
    let name = |day: u8| WEEKDAYS[usize::from(day.clamp(1, 7)) - 1];
    let text = |(first, last, from, to): (u8, u8, u16, u16)| match (first, last) {
        (1, 7) => format!("daily {}", hours(from, to)),
        _ if first == last => format!("{} {}", name(first), hours(from, to)),
        _ => format!("{}-{} {}", name(first), name(last), hours(from, to)),
    };
    ranges.into_iter().map(text).collect()
}

fn hours(from_minute: u16, to_minute: u16) -> String {
    format!("{:02}:{:02}-{:02}:{:02}", from_minute / 60, from_minute % 60, to_minute / 60, to_minute % 60)
}

fn company(it: &Company) -> Map {
    let days = |count: u32| (count != 0).then(|| format!("{count}d"));
    let retention = Map::default()
        .optional("personal", days(it.personal_day_count))
        .optional("contacts", days(it.contact_day_count))
        .optional("recordings", days(it.recording_day_count))
        .when("hold", it.recordings_held, "yes");
    let codes = it
        .wrap_up_codes
        .iter()
        .map(|it| Map::default().text("code", &it.code).nonempty("meaning", &it.meaning));
    Map::default()
        .text("id", &it.company_id)
        .text("name", &it.name)
        .count("cell", it.cell.0, 0)
        .flag("test", it.test)
        .text("service_level_threshold", span(it.service_level_threshold_ms))
        .count("guaranteed_agents", it.share.guaranteed_agent_count, 0)
        .count("quota_agents", it.share.quota_agent_count, 0)
        .count("agents_max", it.share.agent_count_max, 0)
        .part("lending", it.lending.as_ref().map(staffing::lending))
        .count("waiting_count_max", it.share.waiting_count_max, 0)
        .parts("terms", it.terms.iter().map(term))
        .parts("evaluation_forms", it.evaluation_forms.iter().map(quality::form))
        .parts("contact_reasons", it.contact_reasons.iter().map(quality::reasons))
        .filled("retention", retention)
        .texts("approvals", it.approvals.iter().map(|it| it.as_str()))
        .part("exam", it.exam.as_deref().map(oversight::exam))
        .part("trial", it.trial.as_deref().map(oversight::trial))
        .filled("speech", script::speech(&it.speech))
        .part("drafts", it.drafts.as_deref().map(script::drafts))
        .part("invoicing", it.invoicing.as_deref().map(|invoicing| parties::invoicing(invoicing, &it.name)))
        .parts("wrap_up_codes", codes)
        .parts("campaigns", it.campaigns.iter().map(campaign::campaign))
        .parts("webhooks", it.webhooks.iter().map(webhook))
        .parts("interpreter_lines", it.interpreter_lines.iter().map(interpreter::line))
}

fn webhook(it: &Webhook) -> Map {
    let bitrix24 = it.bitrix24.as_ref().map(|portal| {
        let users = portal.users.iter();
        Map::default()
            .number("default_user", portal.default_user_number)
            .parts(
                "users",
                users.map(|it| Map::default().text("agent", &it.agent_id).number("user", it.user_number)),
            )
            .flag("create_leads", portal.creates_leads)
    });
    Map::default()
        .text("id", &it.webhook_id)
        .nonempty("name", &it.name)
        .text("url", &it.url)
        .texts("events", &it.events)
        .flag("personal_data", it.personal_data)
        .part("bitrix24", bitrix24)
}

fn term(it: &Term) -> Map {
    let level = &it.service_level;
    let rules = |it: &ServiceLevel| (it.short_ms, it.abandons, it.flow_outs, it.callbacks);
    let defined = matches!(it.metric, TermMetric::ServiceLevel | TermMetric::IntervalsKept);
    let unusual = defined && rules(level) != rules(&ServiceLevel::DEFAULT);
    let named =
        ServiceLevel::PRESETS.into_iter().find(|(_, preset)| unusual && rules(preset) == rules(level));
    let preset = named.as_ref().map_or(&ServiceLevel::DEFAULT, |(_, preset)| preset);
    let target = if it.metric.share() { percent_text(it.target_basis_points) } else { span(it.target_ms) };
    let intervals = it.metric == TermMetric::IntervalsKept;
    Map::default()
        .text("name", &it.name)
        .text("metric", it.metric.as_str())
        .text("target", target)
        .text("period", it.period.as_str())
        .texts("queues", &it.queues)
        .optional("calendar", it.calendar_id.as_ref())
        .optional("definition", named.as_ref().map(|(name, _)| name))
        .span("threshold", level.threshold_ms, preset.threshold_ms.0)
        .span("short_abandons", level.short_ms, preset.short_ms.0)
        .word("abandons", level.abandons.as_str(), preset.abandons.as_str())
        .word("flow_outs", level.flow_outs.as_str(), preset.flow_outs.as_str())
        .word("callbacks", level.callbacks.as_str(), preset.callbacks.as_str())
        .optional("interval_target", intervals.then(|| percent_text(it.interval_basis_points)))
        .word("counted_when", it.counted_when.as_str(), CountedWhen::Entered.as_str())
}

fn agent(it: &Agent) -> Map {
    let channels = it.channels.iter().map(|it| {
        Map::default()
            .text("channel", it.channel.as_str())
            .count("capacity", it.capacity, 1)
            .texts("interrupted_by", it.interrupted_by.iter().map(|it| it.as_str()))
    });
    Map::default()
        .text("id", &it.agent_id)
        .text("name", &it.name)
        .nonempty("public_name", &it.public_name)
        .count("cell", it.cell.0, 0)
        .nonempty("staff_number", &it.staff_number)
        .optional("team", it.team_id.as_ref())
        .optional("site", it.site_id.as_ref())
        .texts("skills", &it.skills)
        .nonempty("sip_user", &it.sip_user)
        .flag("keep_secret", !it.sip_user.is_empty())
        .optional("team_company", it.team_company_id.as_ref())
        .parts("channels", channels)
        .nonempty("pay", &it.pay_rule)
        .optional("work_rules", it.work_rule_id.as_ref())
        .span("weekly_hours", it.week_ms, 0)
}

fn person(it: &Person) -> Map {
    Map::default()
        .text("login", &it.login)
        .text("name", &it.name)
        .text("role", it.role.as_str())
        .texts("companies", &it.companies)
        .texts("teams", &it.teams)
        .optional("agent", it.agent_id.as_ref())
        .nonempty("language", &it.language)
        .nonempty("subject", &it.subject)
        .flag("keep_secret", !it.password_hash.is_empty())
}
