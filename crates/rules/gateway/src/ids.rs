//! What each id field of the schemas names, and how the gateway finds out whether a limited principal may use it.

/// What an id field names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IdKind {
    Company,
    Queue,
    Campaign,
    StaffGroup,
    Agent,
    Team,
    Skill,
    Contact,
    Offer,
    Thread,
    /// A request for leave, a swap or an offer of a shift.
    ShiftRequest,
    /// Any other object of one company.
    CompanyRecord,
    /// An object of one agent, and of no company.
    AgentRecord,
    /// An object of the operator or of a person, or a name that the client chooses.
    Unowned,
}

/// The nouns of id fields. A field may put a role before its noun, as in `to_queue_id`.
const NOUNS: [(IdKind, &[&str]); 13] = [
    (IdKind::Company, &["company"]),
    (IdKind::Queue, &["queue"]),
    (IdKind::Campaign, &["campaign"]),
    (IdKind::StaffGroup, &["staff_group"]),
    (IdKind::Agent, &["agent", "colleague"]),
    (IdKind::Team, &["team"]),
    (IdKind::Skill, &["skill"]),
    (IdKind::Contact, &["contact"]),
    (IdKind::Offer, &["offer"]),
    (IdKind::Thread, &["thread"]),
    (IdKind::ShiftRequest, &["request"]),
    (IdKind::AgentRecord, &["session"]),
    (IdKind::CompanyRecord, COMPANY_RECORDS),
];
#[rustfmt::skip]
const COMPANY_RECORDS: &[&str] = &[
    "adjustment", "article", "attempt", "calendar", "calibration", "canned_reply", "contest", "contract", "credit_note", "customer",
    "defect", "dispute", "evaluation", "event", "exam", "export", "file", "flow", "form", "import", "inbox", "invoice", "item", "lead", "leg",
    "line", "list", "message", "proposal", "schedule", "script", "sip_call", "trial", "upload",
];
/// These count only without a role: the gateway does not check them.
#[rustfmt::skip]
const UNOWNED: [&str; 12] =
    ["caller", "command", "external", "instance", "leave_type", "node", "rule_set", "scorecard", "seller", "site", "trunk", "view"];

impl IdKind {
    /// Whether a field has ids, by its name.
    pub fn is_id_field(field: &str) -> bool {
        field == "id" || noun(field).is_some()
    }

    /// `None` for a field without ids, and for an id field that is not declared here.
    pub fn of(field: &str) -> Option<Self> {
        let Some(noun) = noun(field) else { return (field == "id").then_some(Self::CompanyRecord) };
        let named =
            |it: &&str| noun.strip_suffix(it).is_some_and(|role| role.is_empty() || role.ends_with('_'));
        let owned = NOUNS.iter().find(|(_, nouns)| nouns.iter().any(named)).map(|(kind, _)| *kind);
        owned.or_else(|| UNOWNED.contains(&noun).then_some(Self::Unowned))
    }

    /// Whether the directory lists all ids of this kind.
    pub fn in_directory(self) -> bool {
        use IdKind::*;
        matches!(self, Company | Queue | Campaign | StaffGroup | Agent | Team | Skill)
    }
}

fn noun(field: &str) -> Option<&str> {
    field.strip_suffix("_id").or_else(|| field.strip_suffix("_ids"))
}

/// What a principal is limited to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Limit {
    /// A client's manager, reader or API key: its own companies.
    Client,
    /// An agent, or a supervisor at its own desk: its own work.
    OwnAgent,
    /// A supervisor or evaluator of companies.
    Companies,
    /// A supervisor or evaluator of teams.
    Teams,
}

/// Where an id stands in its request. The `under_` flags say what the route's path names.
#[derive(Debug, Clone, Copy, Default)]
pub struct IdPlace {
    pub under_company: bool,
    pub under_contact: bool,
    pub under_agent: bool,
    /// The id only narrows what is read.
    pub filter: bool,
}

/// How an id in a request is held to a principal's limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Resolver {
    /// The gateway's copy of the directory has its companies.
    Directory,
    /// The directory says whether the agent serves the company of the path.
    ServingAgent,
    /// Reporting has the contact's company and agents.
    ContactParties,
    /// Channels has the thread's latest contact and the agents who wrote in it.
    ThreadParties,
    /// Agent-state has the company of each of the agent's offers.
    AgentOffers,
    /// Workforce has the agents of a shift request. A swap also changes the shifts of a colleague, which its path does not name.
    RequestParties,
    /// The service looks it up under the company or contact of the path, or under the principal's own agent.
    Service,
    /// The service looks it up under the agent of the path, who must therefore serve no company outside the scope.
    UnsharedAgent,
    /// It belongs to no company.
    Unowned,
}

impl Resolver {
    /// `None` when nothing can hold the id to the limit, so that it is refused.
    pub fn of(kind: IdKind, limit: Limit, place: IdPlace) -> Option<Self> {
        use IdKind::*;
        let of_company = matches!(kind, Queue | Campaign | Contact | Thread | CompanyRecord);
        match (limit, kind) {
            (_, Unowned) => Some(Self::Unowned),
            // It only says where the agent's contact is, or narrows a list of the agent's.
            (Limit::OwnAgent, Company) if place.under_agent && (place.under_contact || place.filter) => {
                Some(Self::Service)
            }
            (Limit::OwnAgent, Company | StaffGroup | Team | Skill) => None,
            (Limit::OwnAgent, _) => Some(Self::Service),
            (_, Company) => Some(Self::Directory),
            (Limit::Client, Agent) if !(place.filter || place.under_contact) => {
                place.under_company.then_some(Self::ServingAgent)
            }
            (Limit::Client, _) => {
                (place.under_company && (of_company || kind == Agent)).then_some(Self::Service)
            }
            // A company's history also has agents who serve it no longer.
            (Limit::Companies, Agent) if place.under_company && (place.filter || place.under_contact) => {
                Some(Self::Service)
            }
            (Limit::Teams, Contact) => Some(Self::ContactParties),
            (Limit::Teams, Thread) if place.under_company => Some(Self::ThreadParties),
            _ if of_company && place.under_company => Some(Self::Service),
            (_, Queue | Campaign | StaffGroup | Agent | Team | Skill) => Some(Self::Directory),
            (_, Contact) => Some(Self::ContactParties),
            (_, Offer) => place.under_agent.then_some(Self::AgentOffers),
            (_, Thread | CompanyRecord) if place.under_contact => Some(Self::Service),
            (_, Thread | CompanyRecord) => place.under_agent.then_some(Self::UnsharedAgent),
            (_, ShiftRequest) => place.under_agent.then_some(Self::RequestParties),
            (_, AgentRecord) => place.under_agent.then_some(Self::Service),
        }
    }
}
