//! Converts the facts of the directory log and their definitions.

mod campaigns;
pub(super) mod inbox;
pub(super) mod oversight;
mod rostering;
pub(super) mod script;
mod staffing;

use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::{
    Agent, AlertThresholds, ApiKey, AudioSamples, BlocklistEntry, Calendar, CallRule, Company, Contract,
    DefinitionKind, DirectoryFact, Flow, NotReadyReason, Number, NumberPlan, NumberZone, OpenDate,
    OpeningSpan, Operator, Person, PricedPer, Prompt, Queue, Rewrite, Role, Script, Site, SiteShare, Skill,
    Tariff, Team, Trunk, WrapUpCode, WrapUpMode,
};
use trunkline_model::facts::{Bitrix24, Bitrix24User, CallButton, SavedView, Webhook};
use trunkline_model::vocabulary::{
    AlertKind, Announcement, Channel, ChannelRule, CountedWhen, LEVEL_MAX, Millis, QueuePlan, RecordingRule,
    ServiceLevel, Share, SkillLevel, Term, TermMetric, TermPeriod, Timestamp, Treatment,
};

use super::exit::takes_messages;
use super::plan::{of_first_kind, plain, selects_as_ever};
use super::quality::has_choices_or_guidance;
use super::{DecodeError, Field};
use crate::directory::v1 as wire;

facts! {
    DirectoryFact as directory_fact, body Directory, schema version 29 by version_of;
    RevisionApplied { revision, author, source_sha256 | effective_at as effective_at_ms }
    DefinitionRetired { kind, key }
    RevisionWithdrawn { | effective_at as effective_at_ms }
    ContractRestored { contract_id }
    RevisionCommented { comment }
    CompanyMoved { company_id }
    AudioStored { sha256, samples }
    SecretStored { name, sealed, author | stored_at as stored_at_ms }
    SecretRemoved { name, author }
    ViewSaved { view_id, view, author | saved_at as saved_at_ms }
    ViewDeleted { view_id, author }
    PassKeyMinted { secret | minted_at as minted_at_ms }
    PassEnded { pass_id | expires_at as expires_at_ms }
    AlertsAcknowledged { kind, queue_ids, agent_ids, author | expires_at as expires_at_ms }
    ProposalDecided { proposal_id, outcome, author, reason | decided_at as decided_at_ms }
    CalendarPinned { company_id, calendar_id, pinned }
    CertificationRevoked { company_id, agent_id, author | revoked_at as revoked_at_ms }
    PersonSignedOut { login | signed_out_at as signed_out_at_ms }
    TrafficMoved { shares, percent_per_minute, at_once, author | moved_at as moved_at_ms }
    ;
    OperatorDefined(operator)
    CompanyDefined(company)
    SkillDefined(skill)
    CalendarDefined(calendar)
    QueueDefined(queue)
    FlowDefined(flow)
    NumberDefined(number)
    AgentDefined(agent)
    ContractDefined(contract)
    ApiKeyDefined(api_key)
    BlocklistEntryDefined(blocklist_entry)
    PersonDefined(person)
    ChangeProposed(proposal)
    CertificationGranted(certification)
    ScriptDefined(script)
    InboxDefined(inbox)
    CannedReplyDefined(canned_reply)
    TeamDefined(team)
    PromptDefined(prompt)
}

/// Version 2: wrap-up has a mode; an older reader would treat all wrap-up as timed. Version 3: agents serve channels; an older
/// reader would give a call to an agent without that channel. Version 4: skills have levels and queues have plans; an older
/// reader would not know which agents may get a contact. Version 5: contacts ring several agents, prefer one, or exit without
/// one; companies have shares and cells have limits; an older reader would not know whose contacts come first. Version 6: queues
/// serve digital contacts, have their own threshold and play announcements; callers leave voicemail, and closed flows have a
/// destination. Version 7: single days have their own hours, anonymous callers can be blocked, planned revisions withdrawn and
/// retired contracts restored; an older reader would open on a closed day and apply withdrawn revisions. Version 8: agents'
/// names are hidden from clients; an older reader would show them. Version 9: contracts have tariffs; an older reader would
/// charge the unused single price. Version 10: people sign in; an older reader does not know these facts. Version 11: the portal
/// changes people and keys, keys expire, and all of a person's session tokens can be revoked at once; trunks have number plans
/// and accounts; there are call rules and pay rules. An older reader would admit a client whose key is no longer valid, call
/// other numbers, or lose the pay rules when it stores or rewrites the definition. Version 12: queues are recorded, and
/// companies set the retention of recordings; an older reader would record nothing and delete what must be kept. Version 13: new
/// calls are divided among sites; an older reader does not know this fact. Version 14: flows have IVR steps and surveys; an
/// older reader would send every caller to the queue. Version 15: contracts are priced per segment, count free time in bands, or
/// credit the top-up; a company has an XML profile or VAT category O; an older reader would ignore these terms. Version 16:
/// teams, supervisors with limits, alert thresholds, uploaded prompts, comments, and names of flows and calendars; an older
/// reader would show a limited supervisor everything.
/// Version 17 has inboxes and canned replies; an older reader does not know these facts.
/// Version 17 also has webhooks, screen pops, terms on response times and prices per message.
/// Version 18 has staff groups, special days, lending and overflow to a client's centre; an older reader would lend every agent.
/// Version 19: a trunk has a number for calls to its account; an older reader would refuse them. Holidays may be ranges, and a
/// calendar's may recur; an older reader would open on them.
/// Version 20: wrap-up codes put numbers on the do-not-call list; an older reader would call them again.
/// Version 21: campaigns have a pool of caller ids; an older directory would drop it with its next revision.
/// Version 22: campaigns have settings for answering machines; an older directory would drop them likewise.
/// Version 23: secrets are typed in, and agents may lack a SIP account; an older directory would refuse every further change.
/// Version 24: sites and prompts have names, and questions of forms have choices and guidance; an older directory would drop them.
/// Version 25: agents have public names, and the parties of invoices have Russian details; an older directory would drop them.
/// Version 26: people save views of the portal; an older reader does not know these facts.
/// Version 27: a record is a part of a revision, whatever its facts; an older reader would apply it alone.
/// Version 28: a company moves with its data; an older reader would serve it without.
/// Version 29: SMS inboxes have further numbers and an alphabet, and templates have headers and buttons; an older directory would
/// drop them.
fn version_of(fact: &DirectoryFact) -> u32 {
    let below = |skill: &SkillLevel| skill.level < LEVEL_MAX;
    let plain_trunk =
        |it: &Trunk| it.number_plan.is_none() && it.user.is_empty() && !it.registers && it.weight == 0;
    let digital_term = |it: &Term| it.metric.response().is_some() || it.metric == TermMetric::DigitalShare;
    let prices_messages = |it: &Tariff| it.prices.iter().any(|it| it.measure.of_threads());
    let plain_tariff =
        |it: &Tariff| !it.credits_include_top_up && !it.prices.iter().any(|it| it.bands_count_free);
    match fact {
        DirectoryFact::InboxDefined(it) if inbox::has_numbers_or_template_parts(it) => 29,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 29) => 29,
        DirectoryFact::CompanyMoved { .. } => 28,
        DirectoryFact::ViewSaved { .. } | DirectoryFact::ViewDeleted { .. } => 26,
        DirectoryFact::AgentDefined(it) if !it.public_name.is_empty() => 25,
        DirectoryFact::OperatorDefined(it) if it.sellers.iter().any(|it| it.extended()) => 25,
        DirectoryFact::CompanyDefined(it) if it.invoicing.as_ref().is_some_and(|it| it.extended()) => 25,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 25) => 25,
        DirectoryFact::OperatorDefined(it) if !it.sites.is_empty() => 24,
        DirectoryFact::PromptDefined(it) if !it.title.is_empty() => 24,
        DirectoryFact::CompanyDefined(it) if it.evaluation_forms.iter().any(has_choices_or_guidance) => 24,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 24) => 24,
        DirectoryFact::SecretStored { .. } | DirectoryFact::SecretRemoved { .. } => 23,
        DirectoryFact::AgentDefined(it) if it.sip_user.is_empty() => 23,
        DirectoryFact::CompanyDefined(it)
            if it.campaigns.iter().any(|it| it.machine_detection_off || !it.machine_prompt.is_empty()) =>
        {
            22
        }
        DirectoryFact::CompanyDefined(it) if it.campaigns.iter().any(|it| !it.caller_id_pool.is_empty()) => {
            21
        }
        DirectoryFact::CompanyDefined(it)
            if it.campaigns.iter().any(|it| !it.do_not_call_codes.is_empty()) =>
        {
            20
        }
        DirectoryFact::CalendarDefined(it) if it.closed_dates.iter().any(|it| parse_date(it).is_err()) => 19,
        DirectoryFact::OperatorDefined(it)
            if it.rule_sets.iter().flat_map(|it| &it.holidays).any(|it| it.contains("..")) =>
        {
            19
        }
        DirectoryFact::OperatorDefined(it) if it.trunks.iter().any(|it| it.number.is_some()) => 19,
        DirectoryFact::ContractDefined(it) if it.tariff.as_deref().is_some_and(Tariff::prices_campaigns) => {
            18
        }
        // An older reader would lose the limits of a trunk.
        DirectoryFact::OperatorDefined(it) if it.trunks.iter().any(Trunk::limited) => 18,
        // An older reader would offer contacts to uncertified agents, and apply changes without approval.
        DirectoryFact::CompanyDefined(it)
            if !it.approvals.is_empty() || it.exam.is_some() || it.trial.is_some() =>
        {
            18
        }
        DirectoryFact::ChangeProposed(_)
        | DirectoryFact::ProposalDecided { .. }
        | DirectoryFact::CalendarPinned { .. }
        | DirectoryFact::CertificationGranted(_)
        | DirectoryFact::CertificationRevoked { .. }
        | DirectoryFact::AlertsAcknowledged { kind: AlertKind::CertificationsEnding, .. } => 18,
        // An older reader would show a script without its pages, and drop a company's consent when it rewrites the definition.
        DirectoryFact::ScriptDefined(it) if !it.pages.is_empty() => 18,
        DirectoryFact::CompanyDefined(it) if it.speech != Default::default() => 18,
        _ if staffing::shares_load(fact) => 18,
        _ if crate::convert::quality::defines_quality(fact) => 18,
        // An older reader would drop campaigns and rule sets when it writes the definition again.
        DirectoryFact::CompanyDefined(it) if !it.campaigns.is_empty() => 18,
        DirectoryFact::OperatorDefined(it) if !it.rule_sets.is_empty() => 18,
        // An older writer would drop work rules and contract hours.
        DirectoryFact::OperatorDefined(it) if it.rostering.to_wire().is_some() => 18,
        DirectoryFact::AgentDefined(it) if it.work_rule_id.is_some() || it.week_ms != Millis::ZERO => 18,
        // An older reader would let a test company be given a contract.
        DirectoryFact::CompanyDefined(it) if it.test => 17,
        DirectoryFact::InboxDefined(_)
        | DirectoryFact::CannedReplyDefined(_)
        | DirectoryFact::DefinitionRetired {
            kind: DefinitionKind::Inbox | DefinitionKind::CannedReply,
            ..
        } => 17,
        DirectoryFact::CompanyDefined(it) if !it.webhooks.is_empty() || it.terms.iter().any(digital_term) => {
            17
        }
        DirectoryFact::QueueDefined(it) if !it.screen_pop.is_empty() => 17,
        DirectoryFact::ContractDefined(it) if it.tariff.as_deref().is_some_and(prices_messages) => 17,
        DirectoryFact::AlertsAcknowledged { kind: AlertKind::InboxFailing, .. } => 17,
        DirectoryFact::AlertsAcknowledged { .. } => 16,
        DirectoryFact::TeamDefined(_)
        | DirectoryFact::PromptDefined(_)
        | DirectoryFact::RevisionCommented { .. }
        | DirectoryFact::AudioStored { .. }
        | DirectoryFact::DefinitionRetired { kind: DefinitionKind::Team | DefinitionKind::Prompt, .. } => 16,
        DirectoryFact::AgentDefined(it) if it.team_id.is_some() || !it.staff_number.is_empty() => 16,
        DirectoryFact::PersonDefined(it)
            if it.role == Role::Supervisor && !(it.teams.is_empty() && it.companies.is_empty()) =>
        {
            16
        }
        DirectoryFact::OperatorDefined(it) if it.alerts != AlertThresholds::default() => 16,
        DirectoryFact::QueueDefined(it) if it.alerts != AlertThresholds::default() => 16,
        DirectoryFact::FlowDefined(it) if !it.name.is_empty() => 16,
        DirectoryFact::CalendarDefined(it) if !it.name.is_empty() => 16,
        DirectoryFact::ContractDefined(it) if it.priced_per != PricedPer::Contact => 15,
        DirectoryFact::ContractDefined(it) if !it.tariff.as_deref().is_none_or(plain_tariff) => 15,
        DirectoryFact::CompanyDefined(it)
            if it.invoicing.as_deref().is_some_and(super::parties::has_profile_or_category_o) =>
        {
            15
        }
        DirectoryFact::FlowDefined(it) if it.call_button.is_some() => 16,
        DirectoryFact::FlowDefined(it) if !it.steps.is_empty() || it.survey_flow_id.is_some() => 14,
        DirectoryFact::TrafficMoved { .. } => 13,
        DirectoryFact::QueueDefined(it) if it.recording != RecordingRule::Never => 12,
        DirectoryFact::CompanyDefined(it) if it.recording_day_count != 0 || it.recordings_held => 12,
        DirectoryFact::OperatorDefined(it) if !it.call_rules.is_empty() || !it.pay_rules.is_empty() => 11,
        DirectoryFact::OperatorDefined(it) if !it.trunks.iter().all(plain_trunk) => 11,
        DirectoryFact::AgentDefined(it) if !it.pay_rule.is_empty() => 11,
        DirectoryFact::PersonSignedOut { .. }
        | DirectoryFact::ScriptDefined(_)
        | DirectoryFact::DefinitionRetired { kind: DefinitionKind::Script, .. } => 11,
        DirectoryFact::PersonDefined(it) if it.kept || it.password_chosen => 11,
        DirectoryFact::ApiKeyDefined(it)
            if it.kept || it.expires_at != Timestamp(0) || !it.previous_sha256.is_empty() =>
        {
            11
        }
        DirectoryFact::PersonDefined(_)
        | DirectoryFact::PassKeyMinted { .. }
        | DirectoryFact::PassEnded { .. }
        | DirectoryFact::DefinitionRetired { kind: DefinitionKind::Person, .. } => 10,
        DirectoryFact::ContractDefined(it) if it.tariff.is_some() => 9,
        DirectoryFact::OperatorDefined(it) if it.agents_unnamed => 8,
        DirectoryFact::RevisionWithdrawn { .. } | DirectoryFact::ContractRestored { .. } => 7,
        DirectoryFact::CalendarDefined(it) if !it.open_dates.is_empty() => 7,
        DirectoryFact::BlocklistEntryDefined(it) if it.number.is_none() => 7,
        DirectoryFact::QueueDefined(it)
            if it.plan.channel != Channel::Voice || !selects_as_ever(&it.plan) =>
        {
            6
        }
        DirectoryFact::QueueDefined(it) if it.service_level_threshold_ms != Millis::ZERO => 6,
        DirectoryFact::QueueDefined(it) if !it.announcements.is_empty() || takes_messages(&it.plan) => 6,
        DirectoryFact::FlowDefined(it) if it.closed_to.is_some() => 6,
        DirectoryFact::QueueDefined(it) if !of_first_kind(&it.plan) => 5,
        DirectoryFact::OperatorDefined(it) if it.waiting_count_max != 0 => 5,
        DirectoryFact::CompanyDefined(it) if it.share != Share::default() => 5,
        DirectoryFact::AgentDefined(it) if it.skills.iter().any(below) => 4,
        DirectoryFact::QueueDefined(it) if it.plan != QueuePlan::default() || !plain(&it.required_skills) => {
            4
        }
        DirectoryFact::AgentDefined(it) if !it.channels.is_empty() => 3,
        DirectoryFact::QueueDefined(it) if it.wrap_up_mode != WrapUpMode::Timed => 2,
        _ => 1,
    }
}

message!(SavedView { title, page, company_id, query, shared });
message!(SiteShare { site, percent });
repeated!(SiteShare);
message!(Operator {
    operator_id,
    name,
    time_zone,
    not_ready_reasons,
    waiting_count_max,
    trunks,
    number_zones,
    rule_sets,
    call_rules,
    agents_unnamed,
    callers_shown,
    sellers,
    staff_groups,
    scorecards,
    sites,
    rostering,
    pay_rules,
    alerts
});
message!(Site { site_id, name });
repeated!(Site);
message!(Team { team_id, name });
message!(Prompt { name, title, music, audio });
message!(Trunk {
    trunk_id,
    address,
    caller_id,
    number_plan,
    user,
    registers,
    number,
    weight,
    line_count,
    inbound_line_count,
    per_second_count
});
repeated!(Trunk);
message!(NumberPlan { country, national_prefix, international_prefix, national, incoming, outgoing });

optional!(NumberPlan);

message!(Rewrite { from, to });
repeated!(Rewrite);
message!(CallRule { prefix, allowed });
repeated!(CallRule);
message!(NumberZone { prefix, time_zone });
repeated!(NumberZone);
message!(NotReadyReason { reason, limit_ms });
repeated!(NotReadyReason);
message!(Company {
    company_id,
    name,
    cell,
    test,
    service_level_threshold_ms,
    share,
    lending,
    evaluation_forms,
    contact_reasons,
    terms,
    personal_day_count,
    contact_day_count,
    recording_day_count,
    speech,
    recordings_held,
    invoicing,
    approvals,
    exam,
    trial,
    campaigns,
    webhooks,
    wrap_up_codes
});
message!(Webhook { webhook_id, name, url, events, personal_data, bitrix24 });
repeated!(Webhook);
message!(Bitrix24 { default_user_number, users, creates_leads });
message!(Bitrix24User { agent_id, user_number });
repeated!(Bitrix24User);

optional!(Bitrix24);

message!(WrapUpCode { code, meaning });
repeated!(WrapUpCode);
message!(Script { script_id, company_id, queues, title, text, pages });
message!(Term {
    name,
    metric,
    target_basis_points,
    target_ms,
    period,
    queues,
    service_level,
    interval_basis_points,
    calendar_id,
    counted_when
});
repeated!(Term);
message!(ServiceLevel { threshold_ms, short_ms, abandons, flow_outs, callbacks });
values!(TermMetric as wire::TermMetric [
    ServiceLevel, IntervalsKept, Abandonment, AverageSpeedOfAnswer, AverageHandlingTime, LongestWait,
    FirstResponseInTime, NextResponseInTime, ResolutionInTime, AverageFirstResponseTime, AverageNextResponseTime,
    AverageResolutionTime, DigitalShare, QualityScore, CustomerAccuracy, BusinessAccuracy, ComplianceAccuracy, Csat, Nps,
    FirstContactResolution
]);
values!(TermPeriod as wire::TermPeriod [Day, Week, Month, Quarter]);
values!(CountedWhen as wire::CountedWhen [Entered, Left, Ended]);
values!(Treatment as wire::Treatment [Ignored, Missed, MissedAfter, KeptWithin]);
message!(Skill { skill_id, name });
message!(Calendar { calendar_id, name, time_zone, open, closed_dates, open_dates, special_days });
message!(OpenDate { date, from_minute, to_minute });
repeated!(OpenDate);
message!(OpeningSpan { weekday, from_minute, to_minute });
repeated!(OpeningSpan);
message!(Queue {
    queue_id,
    company_id,
    name,
    required_skills,
    priority,
    offer_timeout_ms,
    wrap_up_ms,
    wait_ms_max,
    waiting_count_max,
    miss_count_max,
    reoffer_after_ms,
    screen_pop,
    wrap_up_mode,
    wrap_up_code_required,
    wrap_up_extension_ms_max,
    miss_reason,
    miss_return_ms,
    service_level_threshold_ms,
    plan,
    announcements,
    client_centre,
    alerts,
    recording
});
since_ever!(RecordingRule as wire::RecordingRule: Never, OnRequest, Always);
message!(Announcement { after_ms, every_ms, prompt });
repeated!(Announcement);
message!(Flow {
    flow_id,
    name,
    company_id,
    calendar_id,
    closed_prompt,
    closed_to,
    greeting_prompt,
    music,
    queue_id,
    steps,
    call_button,
    survey_flow_id
});
message!(CallButton { origins, call_count_max, external });

optional!(CallButton);

message!(Number { number, company_id, flow_id });
message!(Agent {
    agent_id,
    name,
    cell,
    site_id,
    skills,
    public_name,
    sip_user,
    sip_ha1_md5,
    sip_ha1_sha256,
    team_id,
    staff_number,
    team_company_id,
    channels,
    work_rule_id,
    week_ms,
    pay_rule
});
message!(ChannelRule { channel, interrupted_by | capacity as contact_count_max });
repeated!(ChannelRule);
message!(Contract {
    contract_id, company_id, version, currency, unit, price, price_per_ms, first_increment_ms, increment_ms,
    monthly_minimum, tariff, priced_per | effective_at as effective_at_ms
});
message!(ApiKey {
    name, key_sha256, company_id, previous_sha256, kept
    | expires_at as expires_at_ms, previous_until as previous_until_ms
});
message!(BlocklistEntry { number, company_id, reason });
message!(Person {
    login,
    name,
    role,
    companies,
    teams,
    agent_id,
    language,
    password_hash,
    subject,
    kept,
    password_chosen
});
values!(Role as wire::Role [Administrator, Supervisor, Agent, Manager, Reader, Evaluator]);

values!(DefinitionKind as wire::DefinitionKind [
    Operator, Company, Skill, Calendar, Queue, Flow, Number, Agent, Contract, ApiKey, BlocklistEntry,
    Person, Script, Team, Prompt, Inbox, CannedReply
]);

values!(AlertKind as wire::AlertKind [
    LongWait, QueueStopped, ServiceLevel, Unreachable, LongBreak, InboxFailing, CertificationsEnding
]);

pub fn alert_kind(number: i32) -> Option<AlertKind> {
    Field::from_wire(number, "kind").ok()
}

pub fn alert_kind_number(kind: AlertKind) -> i32 {
    kind.to_wire()
}

/// The wire number of a recording rule, for responses.
pub fn recording_rule(rule: RecordingRule) -> i32 {
    rule.to_wire()
}

pub fn role_number(role: Role) -> i32 {
    role.to_wire()
}

/// The role of a number in a request.
pub fn role(number: i32) -> Result<Role, DecodeError> {
    Field::from_wire(number, "role")
}

pub fn webhook(it: &Webhook) -> Option<wire::Webhook> {
    it.to_wire()
}

pub fn wrap_up_code(it: &WrapUpCode) -> Option<wire::WrapUpCode> {
    it.to_wire()
}

/// Without any threshold there is no message, as in older versions.
impl Field for AlertThresholds {
    type Wire = Option<wire::AlertThresholds>;

    fn to_wire(&self) -> Self::Wire {
        (*self != Self::default()).then_some(wire::AlertThresholds {
            wait_ms: self.wait_ms.0,
            service_level_basis_points: self.service_level_basis_points,
            service_level_margin_basis_points: self.service_level_margin_basis_points,
            contact_count_min: self.contact_count_min,
            break_ms: self.break_ms.0,
        })
    }

    fn from_wire(wire: Self::Wire, _: &'static str) -> Result<Self, DecodeError> {
        let wire = wire.unwrap_or_default();
        Ok(Self {
            wait_ms: Millis(wire.wait_ms),
            service_level_basis_points: wire.service_level_basis_points,
            service_level_margin_basis_points: wire.service_level_margin_basis_points,
            contact_count_min: wire.contact_count_min,
            break_ms: Millis(wire.break_ms),
        })
    }
}

impl Field for AudioSamples {
    type Wire = bytes::Bytes;

    fn to_wire(&self) -> Self::Wire {
        bytes::Bytes::copy_from_slice(&self.0)
    }

    fn from_wire(wire: Self::Wire, _: &'static str) -> Result<Self, DecodeError> {
        Ok(Self(wire[..].into()))
    }
}

/// An empty share is an absent message, as in records from before shares existed.
impl Field for Share {
    type Wire = Option<wire::Share>;

    fn to_wire(&self) -> Self::Wire {
        let Self { guaranteed_agent_count, quota_agent_count, agent_count_max, waiting_count_max } = *self;
        let share =
            wire::Share { guaranteed_agent_count, quota_agent_count, agent_count_max, waiting_count_max };
        (*self != Self::default()).then_some(share)
    }

    fn from_wire(wire: Self::Wire, _: &'static str) -> Result<Self, DecodeError> {
        let wire::Share { guaranteed_agent_count, quota_agent_count, agent_count_max, waiting_count_max } =
            wire.unwrap_or_default();
        Ok(Self { guaranteed_agent_count, quota_agent_count, agent_count_max, waiting_count_max })
    }
}

/// Timed is the unspecified value, as in records from before modes existed.
impl From<WrapUpMode> for wire::WrapUpMode {
    fn from(mode: WrapUpMode) -> Self {
        match mode {
            WrapUpMode::Timed => Self::Unspecified,
            WrapUpMode::None => Self::None,
            WrapUpMode::TimedForced => Self::TimedForced,
            WrapUpMode::Mandatory => Self::Mandatory,
            WrapUpMode::OnRequest => Self::OnRequest,
        }
    }
}

/// The wrap-up mode, from the number in a queue's policy.
pub fn wrap_up_mode(number: i32) -> Result<WrapUpMode, DecodeError> {
    Field::from_wire(number, "RosterQueue.wrap_up_mode")
}

impl Field for WrapUpMode {
    type Wire = i32;

    fn to_wire(&self) -> i32 {
        wire::WrapUpMode::from(*self) as i32
    }

    fn from_wire(wire: i32, field: &'static str) -> Result<Self, DecodeError> {
        match wire::WrapUpMode::try_from(wire) {
            Ok(wire::WrapUpMode::Unspecified) => Ok(Self::Timed),
            Ok(wire::WrapUpMode::None) => Ok(Self::None),
            Ok(wire::WrapUpMode::TimedForced) => Ok(Self::TimedForced),
            Ok(wire::WrapUpMode::Mandatory) => Ok(Self::Mandatory),
            Ok(wire::WrapUpMode::OnRequest) => Ok(Self::OnRequest),
            Err(_) => Err(DecodeError::UnknownValue { field, value: wire }),
        }
    }
}
