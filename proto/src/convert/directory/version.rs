//! The lowest schema version that can hold a fact of the directory log.

use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::{
    Activity, AlertThresholds, ApprovalScope, CallLimits, DefinitionKind, DirectoryFact, Measure, Price,
    PricedPer, Role, Rostering, Tariff, Trunk, WorkRules, WrapUpMode,
};
use trunkline_model::vocabulary::{
    AlertKind, Channel, LEVEL_MAX, Millis, QueuePlan, RecordingRule, Share, SkillLevel, StepAction, Term,
    TermMetric, Timestamp,
};

use super::{inbox, staffing};
use crate::convert::Field;
use crate::convert::exit::takes_messages;
use crate::convert::plan::{of_first_kind, plain, selects_as_ever};
use crate::convert::quality::has_choices_or_guidance;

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
/// Version 30: inboxes have surveys; an older directory would drop them.
/// Version 31: inboxes have rules; an older reader would send every message to the inbox's queue.
/// Version 32: mailboxes are signed in, and WhatsApp inboxes have a business account; an older directory would drop both.
/// Version 33: companies approve articles and move with them, and agents are held for unread news; an older reader knows none of it.
/// Version 34: prompts are texts, and companies allow their values on the text-to-speech server; an older reader would play nothing.
/// Version 35: flows have voice bots, companies allow them, and contracts price their time; an older reader knows none of it.
/// Version 36: companies have interpreter lines, and contracts price their time; an older reader knows neither.
/// Version 37: companies consent to drafts by a language model; an older directory would drop the consent.
/// Version 38: work rules limit overtime and keep a balance of hours; an older directory would drop both.
/// Version 39: shift templates are for some work rules; an older reader would give them to all agents.
/// Version 40: leave has types and quotas, and shifts are split; an older reader would apply no limit, and plan work in the gap.
/// Version 41: calls have daily limits, with their alerts, and SIP passwords are marked as short; an older reader would obey neither.
pub(super) fn version_of(fact: &DirectoryFact) -> u32 {
    let below = |skill: &SkillLevel| skill.level < LEVEL_MAX;
    let plain_trunk =
        |it: &Trunk| it.number_plan.is_none() && it.user.is_empty() && !it.registers && it.weight == 0;
    let digital_term = |it: &Term| it.metric.response().is_some() || it.metric == TermMetric::DigitalShare;
    let prices_messages = |it: &Tariff| it.prices.iter().any(|it| it.measure.of_threads());
    let plain_tariff =
        |it: &Tariff| !it.credits_include_top_up && !it.prices.iter().any(|it| it.bands_count_free);
    let of_bots = |it: &Price| it.measure == Measure::BotTime || it.activities.contains(&Activity::Bot);
    let of_interpreters = |it: &Price| it.measure == Measure::InterpreterTime;
    let of_overtime = |it: &WorkRules| it.overtime_ms_max.is_some() || it.balance_period.is_some();
    let has_leave_or_gaps = |it: &Rostering| {
        !(it.leave_types.is_empty() && it.leave_quotas.is_empty())
            || it.work_rules.iter().any(|it| it.spread_ms_max != Millis::ZERO)
            || it.shift_templates.iter().any(|it| it.gap_ms != Millis::ZERO)
    };
    match fact {
        DirectoryFact::OperatorDefined(it) if it.call_limits != CallLimits::default() => 41,
        DirectoryFact::AgentDefined(it) if it.sip_password_short => 41,
        DirectoryFact::AlertsAcknowledged {
            kind: AlertKind::AgentCallLimit | AlertKind::NumberCallLimit,
            ..
        } => 41,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 41) => 41,
        DirectoryFact::OperatorDefined(it) if has_leave_or_gaps(&it.rostering) => 40,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 40) => 40,
        DirectoryFact::OperatorDefined(it)
            if it.rostering.shift_templates.iter().any(|it| !it.work_rule_ids.is_empty()) =>
        {
            39
        }
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 39) => 39,
        DirectoryFact::OperatorDefined(it) if it.rostering.work_rules.iter().any(of_overtime) => 38,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 38) => 38,
        DirectoryFact::CompanyDefined(it) if it.drafts.is_some() => 37,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 37) => 37,
        DirectoryFact::CompanyDefined(it) if !it.interpreter_lines.is_empty() => 36,
        DirectoryFact::ContractDefined(it)
            if it.tariff.iter().flat_map(|it| &it.prices).any(of_interpreters) =>
        {
            36
        }
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 36) => 36,
        DirectoryFact::FlowDefined(it) if it.steps.iter().any(|it| matches!(it.act, StepAction::Bot(_))) => {
            35
        }
        DirectoryFact::CompanyDefined(it) if it.speech.bots_allowed => 35,
        DirectoryFact::ContractDefined(it) if it.tariff.iter().flat_map(|it| &it.prices).any(of_bots) => 35,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 35) => 35,
        DirectoryFact::PromptDefined(it) if !it.text.is_empty() => 34,
        DirectoryFact::CompanyDefined(it) if it.speech.values_synthesized => 34,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 34) => 34,
        DirectoryFact::NewsHoldsChanged { .. } | DirectoryFact::ArticlesMoved { .. } => 33,
        DirectoryFact::CompanyDefined(it) if it.approvals.contains(&ApprovalScope::Articles) => 33,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 33) => 33,
        DirectoryFact::InboxDefined(it) if inbox::has_sign_in_or_business_account(it) => 32,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 32) => 32,
        DirectoryFact::InboxDefined(it) if !it.rules.is_empty() => 31,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 31) => 31,
        DirectoryFact::InboxDefined(it) if it.survey.is_some() => 30,
        DirectoryFact::ChangeProposed(it) if it.facts.iter().any(|it| version_of(it) == 30) => 30,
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
            if it.invoicing.as_deref().is_some_and(crate::convert::parties::has_profile_or_category_o) =>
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
