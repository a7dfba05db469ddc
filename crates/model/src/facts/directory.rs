//! The facts of the directory log, which directory writes: whole definitions, by version.
//!
//! A definition replaces the previous one from the effective date of its revision on; `DefinitionRetired` ends one. All
//! definitions of a revision are one outcome, which begins with [`DirectoryFact::RevisionApplied`].

mod agent;
mod holiday;
mod hours;
mod inbox;
mod interpreter;
mod oversight;
mod prompt;
mod prompt_text;
mod rostering;
mod screen_pop;
mod speech;
mod staffing;
mod team;
mod view;
mod webhook;

pub use agent::Agent;
pub use holiday::Holiday;
pub use hours::{Calendar, OpenDate, OpeningSpan, SpecialDay};
pub use inbox::*;
pub use interpreter::{InterpreterLanguage, InterpreterLine};
pub use oversight::*;
pub use prompt::{AudioSamples, Prompt};
pub use prompt_text::{Placeholder, PromptText, PromptTextError, TextPart, ValueFormat};
pub use rostering::*;
pub use screen_pop::{ScreenPop, ScreenPopError, ScreenPopVariable};
pub use speech::{PhraseRule, SpeechSettings};
pub use staffing::{ClientCentre, Lending, OverflowDirection, ServiceGoal, StaffGroup};
pub use team::{AlertThresholds, Site, Team};
pub use view::SavedView;
pub use webhook::{Bitrix24, Bitrix24User, EventType, Webhook};

use super::{
    ApiKey, CallRule, Contract, Invoicing, LogFact, NumberZone, PayRule, Person, Script, Seller, Trunk,
    WrapUpCode,
};
use crate::vocabulary::{
    AgentId, AlertKind, Announcement, CalendarId, Cell, Clause, CompanyId, ContractId, Destination, FlowId,
    FlowStep, LogName, Millis, OperatorId, PhoneNumber, ProposalId, QueueId, QueuePlan, RecordingRule, Share,
    SkillId, Term, Timestamp, ViewId,
};

facts! {
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum DirectoryFact {
        /// A revision begins, with its author and effective time.
        RevisionApplied {
            revision: u64,
            author: String,
            effective_at: Timestamp,
            source_sha256: String,
        },
        /// The revision changes a company's cell, and the dialler's data follows it. Without this fact, that stayed behind.
        CompanyMoved {
            company_id: CompanyId,
        },
        /// The move takes the company's facts of the threads log along, also if it has had no inbox.
        ArticlesMoved {
            company_id: CompanyId,
        },
        OperatorDefined(Operator),
        CompanyDefined(Company),
        SkillDefined(Skill),
        CalendarDefined(Calendar),
        QueueDefined(Queue),
        FlowDefined(Flow),
        NumberDefined(Number),
        AgentDefined(Agent),
        ContractDefined(Contract),
        ApiKeyDefined(ApiKey),
        BlocklistEntryDefined(BlocklistEntry),
        PersonDefined(Person),
        ScriptDefined(Script),
        InboxDefined(Inbox),
        CannedReplyDefined(CannedReply),
        TeamDefined(Team),
        PromptDefined(Prompt),
        /// Why the author made the revision that this fact is part of.
        RevisionCommented {
            comment: String,
        },
        /// A part of an upload, which prompts name by its digest. It belongs to no revision.
        AudioStored {
            sha256: String,
            samples: AudioSamples,
        },
        /// A definition was removed; `kind` and `key` name it (`agent`, `agt_anna`).
        DefinitionRetired {
            kind: DefinitionKind,
            key: String,
        },
        /// All revisions scheduled to take effect at this instant are void.
        RevisionWithdrawn {
            effective_at: Timestamp,
        },
        /// A retired contract prices work again, in the versions it has.
        ContractRestored {
            contract_id: ContractId,
        },
        /// From now on gateways sign session tokens with this secret. Each revision that defines people includes one.
        PassKeyMinted {
            secret: String,
            minted_at: Timestamp,
        },
        /// A person signed out: the session token is revoked before it expires.
        PassEnded {
            pass_id: String,
            expires_at: Timestamp,
        },
        /// All session tokens of a person that were issued up to this instant are revoked.
        PersonSignedOut {
            login: String,
            signed_out_at: Timestamp,
        },
        /// The changes of this revision to one company wait for its approval.
        ChangeProposed(Proposal),
        /// A proposal ended. When its changes apply, they are facts of the same revision.
        ProposalDecided { proposal_id: ProposalId, outcome: ProposalOutcome, author: String, reason: String, decided_at: Timestamp },
        /// A company keeps a calendar's hours as they were before this revision, or follows the calendar again.
        CalendarPinned { company_id: CompanyId, calendar_id: CalendarId, pinned: bool },
        /// An agent was certified for a company. It belongs to no revision.
        CertificationGranted(Certification),
        /// A certification ended before its expiry. It belongs to no revision.
        CertificationRevoked { company_id: CompanyId, agent_id: AgentId, author: String, revoked_at: Timestamp },
        /// Agents with overdue news get no contact of the company until `expires_at` or their release. It belongs to no revision.
        NewsHoldsChanged { company_id: CompanyId, held_agent_ids: Vec<AgentId>, released_agent_ids: Vec<AgentId>, expires_at: Timestamp },
        AlertsAcknowledged {
            kind: AlertKind,
            queue_ids: Vec<QueueId>,
            agent_ids: Vec<AgentId>,
            author: String,
            expires_at: Timestamp,
        },
        /// A secret of an inbox, a trunk, a webhook or an interpreter line was typed in. It belongs to no revision.
        SecretStored { name: String, sealed: String, author: String, stored_at: Timestamp },
        SecretRemoved { name: String, author: String },
        /// A view of the portal was added or replaced. Its first author owns it. It belongs to no revision.
        ViewSaved { view_id: ViewId, view: SavedView, author: String, saved_at: Timestamp },
        ViewDeleted { view_id: ViewId, author: String },
        /// The sites' shares of new calls and of agents' phones changed.
        TrafficMoved {
            shares: Vec<SiteShare>,
            percent_per_minute: u32,
            at_once: bool,
            author: String,
            moved_at: Timestamp,
        },
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SiteShare {
    /// Its name, as in `media.site`.
    pub site: String,
    /// In percent of all traffic.
    pub percent: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DefinitionKind {
    Operator,
    Company,
    Skill,
    Calendar,
    Queue,
    Flow,
    Number,
    Agent,
    Contract,
    ApiKey,
    BlocklistEntry,
    Person,
    Script,
    Inbox,
    CannedReply,
    Team,
    Prompt,
}

impl DefinitionKind {
    /// Every kind, in declaration order.
    pub const ALL: [DefinitionKind; 17] = [
        Self::Operator,
        Self::Company,
        Self::Skill,
        Self::Calendar,
        Self::Queue,
        Self::Flow,
        Self::Number,
        Self::Agent,
        Self::Contract,
        Self::ApiKey,
        Self::BlocklistEntry,
        Self::Person,
        Self::Script,
        Self::Inbox,
        Self::CannedReply,
        Self::Team,
        Self::Prompt,
    ];

    /// The word used in plans and logs.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Operator => "operator",
            Self::Company => "company",
            Self::Skill => "skill",
            Self::Calendar => "calendar",
            Self::Queue => "queue",
            Self::Flow => "flow",
            Self::Number => "number",
            Self::Agent => "agent",
            Self::Contract => "contract",
            Self::ApiKey => "api_key",
            Self::BlocklistEntry => "blocklist_entry",
            Self::Person => "person",
            Self::Script => "script",
            Self::Inbox => "inbox",
            Self::CannedReply => "canned_reply",
            Self::Team => "team",
            Self::Prompt => "prompt",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Operator {
    pub operator_id: OperatorId,
    pub name: String,
    /// IANA zone of its invoices' months.
    pub time_zone: String,
    /// The allowed not-ready reason codes; any code is accepted when empty.
    pub not_ready_reasons: Vec<NotReadyReason>,
    /// The most contacts that may wait in a cell, over all companies; zero for `CELL_WAITING_COUNT_MAX`.
    pub waiting_count_max: u32,
    /// Where calls to external numbers go; the first unless another is named.
    pub trunks: Vec<Trunk>,
    /// The time zones of external numbers, by prefix; the operator's own zone applies where no prefix matches.
    pub number_zones: Vec<NumberZone>,
    /// The prefixes of external numbers that are allowed or barred.
    pub call_rules: Vec<CallRule>,
    pub call_limits: super::CallLimits,
    /// Whether client companies see agents' numbers instead of their names.
    pub agents_unnamed: bool,
    /// Whether readers see whole telephone numbers of callers.
    pub callers_shown: bool,
    /// The legal entities that issue invoices.
    pub sellers: Vec<Seller>,
    /// Work rules, shift templates and adherence.
    pub rostering: Rostering,
    /// What agents are paid. An agent without a rule of its own has the first.
    pub pay_rules: Vec<PayRule>,
    pub rule_sets: Vec<super::campaigns::RuleSet>,
    /// How agents' KPIs and bonuses are computed.
    pub scorecards: Vec<crate::facts::quality::Scorecard>,
    /// The groups of queues that are staffed together.
    pub staff_groups: Vec<StaffGroup>,
    /// The names of sites. An agent's site need not be listed.
    pub sites: Vec<Site>,
    pub alerts: AlertThresholds,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NotReadyReason {
    pub reason: String,
    /// The time limit after which an overrun is reported; zero for no limit.
    pub limit_ms: Millis,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Company {
    pub company_id: CompanyId,
    pub name: String,
    /// The partition its contacts are in.
    pub cell: Cell,
    /// Answered within this counts for the service level.
    pub service_level_threshold_ms: Millis,
    /// Its share of the resources that companies have in common.
    pub share: Share,
    /// When its dedicated agents may serve other companies; at any time when absent.
    pub lending: Option<Lending>,
    pub evaluation_forms: Vec<crate::facts::quality::EvaluationForm>,
    /// The reasons for contact that agents choose from.
    pub contact_reasons: Vec<crate::facts::quality::ReasonGroup>,
    pub terms: Vec<Term>,
    /// Days after a contact ends until reports erase its personal data; zero for never.
    pub personal_day_count: u32,
    /// Days after a contact ends until reports delete it and keep only its interval's figures; zero for never.
    pub contact_day_count: u32,
    /// Its consent to transcripts, and its phrases.
    pub speech: SpeechSettings,
    /// Retention of recordings, in days; zero for never deleting them.
    pub recording_day_count: u32,
    /// Whether the company is under legal hold: no recording, contact or personal data is deleted or erased.
    pub recordings_held: bool,
    /// Whether it exists for load tests. A test company is never invoiced.
    pub test: bool,
    /// How it is invoiced. Without it, its months have no invoice.
    pub invoicing: Option<Box<Invoicing>>,
    /// The allowed wrap-up codes; any code is accepted when empty.
    pub wrap_up_codes: Vec<WrapUpCode>,
    pub campaigns: Vec<super::campaigns::Campaign>,
    pub webhooks: Vec<Webhook>,
    pub interpreter_lines: Vec<InterpreterLine>,
    pub drafts: Option<Box<super::quality::DraftSettings>>,
    /// What changes only with its approval, sorted.
    pub approvals: Vec<ApprovalScope>,
    pub exam: Option<Box<Exam>>,
    pub trial: Option<Box<Trial>>,
}

/// Something an agent can do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Skill {
    pub skill_id: SkillId,
    pub name: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Queue {
    pub queue_id: QueueId,
    pub company_id: CompanyId,
    pub name: String,
    /// An agent must fulfil all of these to serve it.
    pub required_skills: Vec<Clause>,
    /// Smaller is served first among queues that share agents.
    pub priority: i32,
    pub offer_timeout_ms: Millis,
    /// How long wrap-up may take; zero for none.
    pub wrap_up_ms: Millis,
    /// How long a contact may wait before it flows out; zero for no limit.
    pub wait_ms_max: Millis,
    /// How many may wait; zero for no limit.
    pub waiting_count_max: u32,
    /// After this many offers missed or declined in a row the agent becomes not ready; zero for never.
    pub miss_count_max: u32,
    /// How long an agent that missed a contact is not offered it again.
    pub reoffer_after_ms: Millis,
    /// Whether there is wrap-up, and whether the agent or a timer ends it.
    pub wrap_up_mode: WrapUpMode,
    /// Whether the agent must choose a wrap-up code before ending wrap-up.
    pub wrap_up_code_required: bool,
    /// The total time by which the agent may extend wrap-up.
    pub wrap_up_extension_ms_max: Millis,
    /// The not-ready reason of an agent who missed too many offers; empty for *missed offers*.
    pub miss_reason: String,
    /// How long until that agent becomes ready again automatically; zero for never.
    pub miss_return_ms: Millis,
    /// The routing rules for waiting contacts.
    pub plan: QueuePlan,
    /// Answered within this counts for the service level; zero for its company's.
    pub service_level_threshold_ms: Millis,
    pub announcements: Vec<Announcement>,
    pub recording: RecordingRule,
    /// Overflow to or from the client's own contact centre.
    pub client_centre: Option<Box<ClientCentre>>,
    /// The [`ScreenPop`] template of the page that opens when an agent answers; empty for none.
    pub screen_pop: String,
    /// When the floor raises alerts about it.
    pub alerts: AlertThresholds,
}

impl Company {
    /// Retention of recordings, in days; zero for never deleting them. Without their own setting, recordings are deleted with
    /// the contact's other personal data.
    pub fn recordings_last_days(&self) -> u32 {
        match (self.recordings_held, self.recording_day_count) {
            (true, _) => 0,
            (false, 0) => self.personal_day_count,
            (false, days) => days,
        }
    }

    /// The start of the first day, in UTC, whose recordings are kept at `now`; `None` when all are.
    pub fn recordings_kept_from(&self, now: Timestamp) -> Option<Timestamp> {
        days_before(now, self.recordings_last_days()).map(|at| at.floor_to(Millis::DAY))
    }

    /// The instant before which retention ends personal data at `now`; `None` when all is kept.
    pub fn personal_data_kept_from(&self, now: Timestamp) -> Option<Timestamp> {
        days_before(now, self.personal_day_count).filter(|_| !self.recordings_held)
    }
}

/// `None` for zero days, which stands for no limit.
fn days_before(now: Timestamp, day_count: u32) -> Option<Timestamp> {
    (day_count > 0).then(|| now - Millis(i64::from(day_count) * Millis::DAY.0))
}

impl Queue {
    /// A queue with defaults. Every agent can serve it. Offers ring for 20 s, and return after 30 s to an agent that missed
    /// them. There is no wrap-up and no limit.
    pub fn new(queue_id: QueueId, company_id: CompanyId) -> Self {
        Self {
            name: queue_id.to_string(),
            queue_id,
            company_id,
            required_skills: Vec::new(),
            priority: 0,
            offer_timeout_ms: Millis::from_secs(20),
            wrap_up_ms: Millis::ZERO,
            wait_ms_max: Millis::ZERO,
            waiting_count_max: 0,
            miss_count_max: 0,
            reoffer_after_ms: Millis::from_secs(30),
            wrap_up_mode: WrapUpMode::Timed,
            wrap_up_code_required: false,
            wrap_up_extension_ms_max: Millis::ZERO,
            miss_reason: String::new(),
            miss_return_ms: Millis::ZERO,
            plan: QueuePlan::default(),
            service_level_threshold_ms: Millis::ZERO,
            announcements: Vec::new(),
            recording: RecordingRule::Never,
            client_centre: None,
            screen_pop: String::new(),
            alerts: AlertThresholds::default(),
        }
    }
}

/// Whether there is wrap-up, and whether the agent or a timer ends it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum WrapUpMode {
    /// It ends at its deadline, or before when the agent says so. None when its length is zero.
    #[default]
    Timed,
    None,
    /// It ends at its deadline and not before.
    TimedForced,
    /// It has no deadline: only the agent ends it.
    Mandatory,
    /// Like `Timed`, but only if the agent requested it during the conversation.
    OnRequest,
}

impl WrapUpMode {
    /// Every mode, in declaration order.
    pub const ALL: [WrapUpMode; 5] =
        [Self::Timed, Self::None, Self::TimedForced, Self::Mandatory, Self::OnRequest];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Timed => "timed",
            Self::None => "none",
            Self::TimedForced => "timed_forced",
            Self::Mandatory => "mandatory",
            Self::OnRequest => "on_request",
        }
    }

    pub const fn timed(self) -> bool {
        matches!(self, Self::Timed | Self::TimedForced | Self::OnRequest)
    }
}

/// A call flow: opening hours, greeting, IVR steps, queue with music, agent, survey.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Flow {
    pub flow_id: FlowId,
    /// Its name; may be empty.
    pub name: String,
    pub company_id: CompanyId,
    /// Business hours; always open when absent.
    pub calendar_id: Option<CalendarId>,
    /// Played when closed. A name in the prompt library.
    pub closed_prompt: String,
    /// Where a contact goes after the closed prompt; it ends when absent.
    pub closed_to: Option<Destination>,
    pub greeting_prompt: String,
    pub music: String,
    pub queue_id: QueueId,
    /// The IVR steps before the queue; may be empty.
    pub steps: Vec<FlowStep>,
    /// The flow for a caller whose agent has hung up.
    pub survey_flow_id: Option<FlowId>,
    /// Lets the visitors of a web site call the flow from their browsers.
    pub call_button: Option<super::CallButton>,
}

impl Flow {
    /// A flow with defaults: always open, without prompts, leading straight to its queue.
    pub fn new(flow_id: FlowId, company_id: CompanyId, queue_id: QueueId) -> Self {
        Self {
            flow_id,
            name: String::new(),
            company_id,
            calendar_id: None,
            closed_prompt: String::new(),
            closed_to: None,
            greeting_prompt: String::new(),
            music: String::new(),
            queue_id,
            steps: Vec::new(),
            survey_flow_id: None,
            call_button: None,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Number {
    /// E.164.
    pub number: PhoneNumber,
    pub company_id: CompanyId,
    pub flow_id: FlowId,
}

/// A blocked caller, who gets a busy signal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BlocklistEntry {
    /// E.164; `None` for all callers who withhold their number.
    pub number: Option<PhoneNumber>,
    /// Only for this company; for all when absent.
    pub company_id: Option<CompanyId>,
    /// Why, for the auditor.
    pub reason: String,
}

impl BlocklistEntry {
    /// The key for callers who withhold their number.
    pub const WITHHELD: &str = "withheld";

    /// Its key: the number or `withheld`, and the company when it is for one alone, as `+4930123456/cmp_aurora`.
    pub fn key(&self) -> String {
        let caller = self.number.as_ref().map_or(Self::WITHHELD, PhoneNumber::reveal);
        match &self.company_id {
            Some(company_id) => format!("{caller}/{company_id}"),
            None => caller.to_owned(),
        }
    }
}

impl DirectoryFact {
    /// The kind and key of what the fact defines or retires; `None` for the revision itself, session tokens and traffic.
    pub fn subject(&self) -> Option<(DefinitionKind, String)> {
        match self {
            Self::RevisionApplied { .. }
            | Self::RevisionWithdrawn { .. }
            | Self::RevisionCommented { .. }
            | Self::CompanyMoved { .. }
            | Self::ArticlesMoved { .. }
            | Self::AudioStored { .. }
            | Self::PassKeyMinted { .. }
            | Self::SecretStored { .. }
            | Self::SecretRemoved { .. }
            | Self::ViewSaved { .. }
            | Self::ViewDeleted { .. }
            | Self::AlertsAcknowledged { .. }
            | Self::PassEnded { .. }
            | Self::ChangeProposed(_)
            | Self::ProposalDecided { .. }
            | Self::CalendarPinned { .. }
            | Self::CertificationGranted(_)
            | Self::CertificationRevoked { .. }
            | Self::NewsHoldsChanged { .. }
            | Self::PersonSignedOut { .. }
            | Self::TrafficMoved { .. } => None,
            Self::OperatorDefined(it) => Some((DefinitionKind::Operator, it.operator_id.to_string())),
            Self::CompanyDefined(it) => Some((DefinitionKind::Company, it.company_id.to_string())),
            Self::SkillDefined(it) => Some((DefinitionKind::Skill, it.skill_id.to_string())),
            Self::CalendarDefined(it) => Some((DefinitionKind::Calendar, it.calendar_id.to_string())),
            Self::QueueDefined(it) => Some((DefinitionKind::Queue, it.queue_id.to_string())),
            Self::FlowDefined(it) => Some((DefinitionKind::Flow, it.flow_id.to_string())),
            Self::NumberDefined(it) => Some((DefinitionKind::Number, it.number.reveal().to_owned())),
            Self::AgentDefined(it) => Some((DefinitionKind::Agent, it.agent_id.to_string())),
            Self::ContractDefined(it) => Some((DefinitionKind::Contract, it.contract_id.to_string())),
            Self::ApiKeyDefined(it) => Some((DefinitionKind::ApiKey, it.name.clone())),
            Self::BlocklistEntryDefined(it) => Some((DefinitionKind::BlocklistEntry, it.key())),
            Self::PersonDefined(it) => Some((DefinitionKind::Person, it.login.clone())),
            Self::ScriptDefined(it) => Some((DefinitionKind::Script, it.script_id.to_string())),
            Self::InboxDefined(it) => Some((DefinitionKind::Inbox, it.inbox_id.to_string())),
            Self::CannedReplyDefined(it) => Some((DefinitionKind::CannedReply, it.reply_id.to_string())),
            Self::TeamDefined(it) => Some((DefinitionKind::Team, it.team_id.to_string())),
            Self::PromptDefined(it) => Some((DefinitionKind::Prompt, it.name.clone())),
            Self::DefinitionRetired { kind, key } => Some((*kind, key.clone())),
            Self::ContractRestored { contract_id } => {
                Some((DefinitionKind::Contract, contract_id.to_string()))
            }
        }
    }
}

impl LogFact for DirectoryFact {
    const LOG: LogName = LogName::Directory;

    fn name(&self) -> &'static str {
        self.arm()
    }

    fn stream(&self) -> String {
        "directory".to_owned()
    }
}
