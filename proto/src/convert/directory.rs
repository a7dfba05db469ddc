//! Converts the facts of the directory log and their definitions.

mod campaigns;
pub(super) mod inbox;
pub(super) mod oversight;
mod rostering;
pub(super) mod script;
mod staffing;
mod version;

use trunkline_model::facts::{
    Agent, AlertThresholds, ApiKey, AudioSamples, BlocklistEntry, Calendar, CallRule, Company, Contract,
    DefinitionKind, DirectoryFact, Flow, NotReadyReason, Number, NumberPlan, NumberZone, OpenDate,
    OpeningSpan, Operator, Person, Prompt, Queue, Rewrite, Role, Script, Site, SiteShare, Skill, Team, Trunk,
    WrapUpCode, WrapUpMode,
};
use trunkline_model::facts::{
    Bitrix24, Bitrix24User, CallButton, CallLimits, InterpreterLanguage, InterpreterLine, SavedView, Webhook,
};
use trunkline_model::vocabulary::{
    AlertKind, Announcement, ChannelRule, CountedWhen, Millis, RecordingRule, ServiceLevel, Share, Term,
    TermMetric, TermPeriod, Treatment,
};

use self::version::version_of;
use super::{DecodeError, Field};
use crate::directory::v1 as wire;

facts! {
    DirectoryFact as directory_fact, body Directory, schema version 41 by version_of;
    RevisionApplied { revision, author, source_sha256 | effective_at as effective_at_ms }
    DefinitionRetired { kind, key }
    RevisionWithdrawn { | effective_at as effective_at_ms }
    ContractRestored { contract_id }
    RevisionCommented { comment }
    CompanyMoved { company_id }
    ArticlesMoved { company_id }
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
    NewsHoldsChanged { company_id, held_agent_ids, released_agent_ids | expires_at as expires_at_ms }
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
    call_limits,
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
message!(Prompt { name, title, music, audio, text, language, voice });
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
    interpreter_lines,
    drafts,
    wrap_up_codes
});
message!(Webhook { webhook_id, name, url, events, personal_data, bitrix24 });
repeated!(Webhook);
message!(InterpreterLine { line_id, name, number, trunk_id, digits, languages, passed_on });
repeated!(InterpreterLine);
message!(InterpreterLanguage { language, digits });
repeated!(InterpreterLanguage);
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
    sip_password_short,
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
    LongWait, QueueStopped, ServiceLevel, Unreachable, LongBreak, InboxFailing, CertificationsEnding, AgentCallLimit,
    NumberCallLimit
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
impl Field for CallLimits {
    type Wire = Option<wire::CallLimits>;

    fn to_wire(&self) -> Self::Wire {
        let Self { agent_count_max, number_count_max, external_ms_max: Millis(external_ms_max) } = *self;
        (*self != Self::default()).then_some(wire::CallLimits {
            agent_count_max,
            number_count_max,
            external_ms_max,
        })
    }

    fn from_wire(wire: Self::Wire, _: &'static str) -> Result<Self, DecodeError> {
        let wire::CallLimits { agent_count_max, number_count_max, external_ms_max } =
            wire.unwrap_or_default();
        Ok(Self { agent_count_max, number_count_max, external_ms_max: Millis(external_ms_max) })
    }
}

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
