//! Permissions, and the set of them that each role and kind of API key has.
//!
//! Each public RPC names one permission in its schema, with the option `trunkline.common.v1.permission`.

use trunkline_model::facts::Role;

macro_rules! permissions {
    ($($(#[$doc:meta])* $variant:ident = $name:literal,)*) => {
        /// The right to call a group of RPCs.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Permission {
            $($(#[$doc])* $variant,)*
        }

        impl Permission {
            /// Every permission.
            pub const ALL: &[Permission] = &[$(Self::$variant,)*];

            /// Its name in schemas and in the session response, as `invoices.read`.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)*
                }
            }
        }
    };
}

permissions! {
    // The first `CLIENT_ONLY_COUNT` are decisions of a client company, which the operator cannot make for it.
    /// Approve and reject proposed changes.
    ApprovalsDecide = "approvals.decide",
    /// Close defects, and decide about a trial.
    TrialsDecide = "trials.decide",
    /// Appeal against a released evaluation for the client.
    EvaluationsAppeal = "evaluations.appeal",
    /// Read the display names of ids.
    NamesRead = "names.read",
    /// Read a company's reports, terms and live figures.
    ReportsRead = "reports.read",
    /// Read and change the saved views of the signed-in person.
    ViewsUse = "views.use",
    /// Read a company's proposals.
    ApprovalsRead = "approvals.read",
    /// Read which agents are certified for a company.
    CertificationsRead = "certifications.read",
    /// Grant and revoke certifications.
    CertificationsWrite = "certifications.write",
    /// Take exams.
    ExamsTake = "exams.take",
    /// Read a company's articles and news with all versions, and how they are used.
    KnowledgeRead = "knowledge.read",
    /// Write and import articles and news.
    KnowledgeWrite = "knowledge.write",
    /// Read a company's trial and its defects.
    TrialsRead = "trials.read",
    /// Record defects.
    DefectsRaise = "defects.raise",
    /// Assign defects, and mark them fixed.
    DefectsFix = "defects.fix",
    /// Read a company's contacts, callbacks and list of voicemails.
    ContactsRead = "contacts.read",
    /// Read the messages, files and cases of threads.
    ThreadsRead = "threads.read",
    /// Fetch the audio of recordings.
    RecordingsListen = "recordings.listen",
    /// Fetch the audio of voicemails.
    VoicemailsListen = "voicemails.listen",
    /// List exports and schedules, and fetch their files.
    ExportsRead = "exports.read",
    /// Create and delete exports and schedules.
    ExportsWrite = "exports.write",
    /// Read a company's contracts, charges, invoices and disputes.
    InvoicesRead = "invoices.read",
    /// Open and withdraw disputes.
    DisputesWrite = "disputes.write",
    /// Open and close digital contacts, and schedule callbacks.
    ContactsWrite = "contacts.write",
    /// Read campaigns, their live status, their figures and the rule sets.
    CampaignsRead = "campaigns.read",
    /// Start and pause campaigns.
    CampaignsControl = "campaigns.control",
    /// Change the daily settings of a campaign.
    CampaignsConfigure = "campaigns.configure",
    /// Read leads and do-not-call lists, and ask why a number was called or not.
    LeadsRead = "leads.read",
    /// Add and withdraw leads, and record consents and do-not-call entries.
    LeadsWrite = "leads.write",
    /// Work at the agent desktop: presence, call control and wrap-up.
    ContactsHandle = "contacts.handle",
    /// Follow the states of agents.
    AgentsWatch = "agents.watch",
    /// Read the agents, queues and waiting contacts of all companies.
    FloorRead = "floor.read",
    /// Force an agent's state.
    AgentsForce = "agents.force",
    /// Change the skills of agents.
    AgentsSkills = "agents.skills",
    /// Send agents messages.
    AgentsMessage = "agents.message",
    /// Pause, drain and replan queues, and move or assign waiting contacts.
    QueuesControl = "queues.control",
    /// Acknowledge the alerts of the floor.
    AlertsAcknowledge = "alerts.acknowledge",
    /// Listen in on calls and take them over.
    CallsMonitor = "calls.monitor",
    /// Read staffing, timesheets, rosters and adherence.
    WorkforceRead = "workforce.read",
    /// Change forecasts and rosters, decide leave and swaps, and excuse exceptions.
    WorkforcePlan = "workforce.plan",
    /// Change staff groups, work rules, shift templates and the rules of adherence.
    WorkforceConfigure = "workforce.configure",
    /// See an agent's own shifts, and request leave and swaps.
    ShiftsRequest = "shifts.request",
    /// Read a company's forecast.
    ForecastsRead = "forecasts.read",
    /// Announce promotions and expected volumes of a company.
    ForecastsAnnounce = "forecasts.announce",
    /// Read how far reporting and billing are, and which work has no price.
    StatusRead = "status.read",
    /// Issue, cancel and credit invoices.
    InvoicesWrite = "invoices.write",
    /// Answer disputes.
    DisputesAnswer = "disputes.answer",
    /// Record costs and release suspended work.
    BillingWrite = "billing.write",
    /// Read a company's quality figures and released evaluations.
    QualityRead = "quality.read",
    /// Score contacts, correct scores, decide appeals, coach agents and run calibrations.
    EvaluationsWrite = "evaluations.write",
    /// Take part in calibrations.
    CalibrationsScore = "calibrations.score",
    /// Change a company's evaluation forms, contact reasons and phrases.
    QualityConfigure = "quality.configure",
    /// Read and change a company's exam, with its answers. Supervisors can be agents who take it, so they lack this.
    ExamsWrite = "exams.write",
    /// Change scorecards.
    ScorecardsWrite = "scorecards.write",
    /// Read an agent's own evaluations, their contacts and the KPI, appeal, and enter contests.
    QualityOwn = "quality.own",
    /// Read the KPIs of agents, and contests.
    KpisRead = "kpis.read",
    /// Open contests.
    ContestsWrite = "contests.write",
    /// Read margins.
    MarginsRead = "margins.read",
    /// Read the configuration and its history, and plan changes.
    ConfigurationRead = "configuration.read",
    /// Apply and withdraw revisions.
    ConfigurationWrite = "configuration.write",
    /// List people and API keys.
    AccessRead = "access.read",
    /// Change people and API keys.
    AccessWrite = "access.write",
    /// Find, export and erase the personal data of customers.
    PrivacyManage = "privacy.manage",
    /// Read the audit log.
    AuditRead = "audit.read",
    /// Read Raft status, leases and the traffic shares of sites.
    ClusterRead = "cluster.read",
    /// Change Raft membership and move traffic.
    ClusterWrite = "cluster.write",
}

const CLIENT_ONLY_COUNT: usize = 3;

impl Permission {
    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|it| it.as_str() == name)
    }
}

/// The data to which the permissions of a grant apply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GrantScope {
    /// All companies and agents.
    Everything,
    /// The companies of the person or key.
    OwnCompanies,
    /// The agent that the person is.
    OwnAgent,
}

/// The permissions of a role or an API key. Whatever is not listed is denied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Grant {
    pub permissions: &'static [Permission],
    /// Where they apply.
    pub scope: GrantScope,
}

impl Grant {
    /// Of an API key without a company.
    pub const OPERATOR_KEY: Self = Self::of(Role::Administrator);
    /// Of an API key of one company.
    pub const COMPANY_KEY: Self = {
        use Permission::*;
        Self {
            permissions: &[
                NamesRead,
                KnowledgeRead,
                KnowledgeWrite,
                ReportsRead,
                QualityRead,
                EvaluationsAppeal,
                ContactsRead,
                ThreadsRead,
                RecordingsListen,
                VoicemailsListen,
                CampaignsRead,
                CampaignsControl,
                LeadsRead,
                LeadsWrite,
                ExportsRead,
                ExportsWrite,
                InvoicesRead,
                DisputesWrite,
                ForecastsRead,
                ForecastsAnnounce,
                ContactsWrite,
            ],
            scope: GrantScope::OwnCompanies,
        }
    };

    pub const fn of(role: Role) -> Self {
        use Permission::*;
        match role {
            Role::Administrator => Self {
                permissions: Permission::ALL.split_at(CLIENT_ONLY_COUNT).1,
                scope: GrantScope::Everything,
            },
            Role::Supervisor => Self {
                permissions: &[
                    NamesRead,
                    KnowledgeRead,
                    KnowledgeWrite,
                    ApprovalsRead,
                    CertificationsRead,
                    CertificationsWrite,
                    TrialsRead,
                    DefectsRaise,
                    DefectsFix,
                    ReportsRead,
                    ViewsUse,
                    ContactsRead,
                    ThreadsRead,
                    RecordingsListen,
                    VoicemailsListen,
                    CampaignsRead,
                    CampaignsConfigure,
                    CampaignsControl,
                    LeadsRead,
                    LeadsWrite,
                    ExportsRead,
                    ExportsWrite,
                    InvoicesRead,
                    ContactsWrite,
                    ContactsHandle,
                    AgentsWatch,
                    FloorRead,
                    AgentsForce,
                    AgentsSkills,
                    AgentsMessage,
                    QueuesControl,
                    AlertsAcknowledge,
                    CallsMonitor,
                    WorkforceRead,
                    WorkforcePlan,
                    WorkforceConfigure,
                    ShiftsRequest,
                    ForecastsRead,
                    ForecastsAnnounce,
                    StatusRead,
                    QualityRead,
                    EvaluationsWrite,
                    CalibrationsScore,
                    QualityConfigure,
                    ScorecardsWrite,
                    KpisRead,
                    ContestsWrite,
                ],
                scope: GrantScope::Everything,
            },
            Role::Evaluator => Self {
                permissions: &[
                    NamesRead,
                    KnowledgeRead,
                    KnowledgeWrite,
                    ReportsRead,
                    ViewsUse,
                    ContactsRead,
                    ThreadsRead,
                    RecordingsListen,
                    QualityRead,
                    EvaluationsWrite,
                    CalibrationsScore,
                    QualityConfigure,
                    ExamsWrite,
                ],
                scope: GrantScope::Everything,
            },
            Role::Agent => Self {
                permissions: &[NamesRead, ExamsTake, ContactsHandle, AgentsWatch, QualityOwn, ShiftsRequest],
                scope: GrantScope::OwnAgent,
            },
            Role::Manager => Self {
                permissions: &[
                    NamesRead,
                    KnowledgeRead,
                    KnowledgeWrite,
                    CertificationsRead,
                    ApprovalsRead,
                    ApprovalsDecide,
                    TrialsRead,
                    TrialsDecide,
                    EvaluationsAppeal,
                    DefectsRaise,
                    ReportsRead,
                    ViewsUse,
                    QualityRead,
                    CalibrationsScore,
                    ContactsRead,
                    ThreadsRead,
                    RecordingsListen,
                    VoicemailsListen,
                    CampaignsRead,
                    CampaignsControl,
                    LeadsRead,
                    LeadsWrite,
                    ExportsRead,
                    ExportsWrite,
                    InvoicesRead,
                    DisputesWrite,
                    ForecastsRead,
                    ForecastsAnnounce,
                ],
                scope: GrantScope::OwnCompanies,
            },
            Role::Reader => Self {
                permissions: &[
                    NamesRead,
                    KnowledgeRead,
                    CertificationsRead,
                    ApprovalsRead,
                    TrialsRead,
                    ReportsRead,
                    ViewsUse,
                    QualityRead,
                    CampaignsRead,
                    ContactsRead,
                    ExportsRead,
                    InvoicesRead,
                    ForecastsRead,
                ],
                scope: GrantScope::OwnCompanies,
            },
        }
    }

    /// Whether it includes a permission.
    pub fn allows(self, permission: Permission) -> bool {
        self.permissions.contains(&permission)
    }
}
