//! A complete desired configuration, and each part's path in the document that it came from.

use trunkline_model::facts::{
    Agent, ApiKey, BlocklistEntry, Calendar, CannedReply, Company, Contract, DirectoryFact, Flow, Inbox,
    Number, Operator, Person, Prompt, Queue, Script, Skill, Team,
};
use trunkline_model::vocabulary::Timestamp;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Located<T> {
    /// As `companies[0].queues[1]`; a field of it is `companies[0].queues[1].offer_timeout`.
    pub path: String,
    pub wanted: T,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WantedContract {
    /// The version; its `effective_at` applies only when `dated`.
    pub contract: Contract,
    /// Whether the document gives an effective date. If not, a known version keeps its date and a new one takes the revision's.
    pub dated: bool,
    /// The prices for which the document gives no first increment.
    pub implied_first_increments: Vec<String>,
}

/// The desired state: every definition that shall exist. Omitted ones are retired.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DesiredState {
    pub operator: Located<Operator>,
    pub skills: Vec<Located<Skill>>,
    pub calendars: Vec<Located<Calendar>>,
    pub companies: Vec<Located<Company>>,
    pub queues: Vec<Located<Queue>>,
    pub flows: Vec<Located<Flow>>,
    pub numbers: Vec<Located<Number>>,
    pub agents: Vec<Located<Agent>>,
    pub contracts: Vec<Located<WantedContract>>,
    pub api_keys: Vec<Located<ApiKey>>,
    pub blocklist: Vec<Located<BlocklistEntry>>,
    pub people: Vec<Located<Person>>,
    pub scripts: Vec<Located<Script>>,
    pub inboxes: Vec<Located<Inbox>>,
    pub canned_replies: Vec<Located<CannedReply>>,
    pub teams: Vec<Located<Team>>,
    pub prompts: Vec<Located<Prompt>>,
}

/// One reason why a document cannot be applied.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Problem {
    /// Where, as `companies[0].queues[1].required_skills[0]`.
    pub path: String,
    pub reason: String,
    /// The other place it collides with.
    pub other: Option<String>,
}

impl DesiredState {
    pub fn new(operator: Located<Operator>) -> Self {
        Self {
            operator,
            skills: Vec::new(),
            calendars: Vec::new(),
            companies: Vec::new(),
            queues: Vec::new(),
            flows: Vec::new(),
            numbers: Vec::new(),
            agents: Vec::new(),
            contracts: Vec::new(),
            api_keys: Vec::new(),
            blocklist: Vec::new(),
            people: Vec::new(),
            scripts: Vec::new(),
            inboxes: Vec::new(),
            canned_replies: Vec::new(),
            teams: Vec::new(),
            prompts: Vec::new(),
        }
    }

    /// Adds the definition that a fact states; an operator replaces the present one. A contract keeps its date.
    pub fn push(&mut self, path: String, fact: DirectoryFact) {
        match fact {
            DirectoryFact::OperatorDefined(wanted) => self.operator = Located { path, wanted },
            DirectoryFact::SkillDefined(wanted) => self.skills.push(Located { path, wanted }),
            DirectoryFact::CalendarDefined(wanted) => self.calendars.push(Located { path, wanted }),
            DirectoryFact::CompanyDefined(wanted) => self.companies.push(Located { path, wanted }),
            DirectoryFact::QueueDefined(wanted) => self.queues.push(Located { path, wanted }),
            DirectoryFact::FlowDefined(wanted) => self.flows.push(Located { path, wanted }),
            DirectoryFact::NumberDefined(wanted) => self.numbers.push(Located { path, wanted }),
            DirectoryFact::AgentDefined(wanted) => self.agents.push(Located { path, wanted }),
            DirectoryFact::ApiKeyDefined(wanted) => self.api_keys.push(Located { path, wanted }),
            DirectoryFact::BlocklistEntryDefined(wanted) => self.blocklist.push(Located { path, wanted }),
            DirectoryFact::PersonDefined(wanted) => self.people.push(Located { path, wanted }),
            DirectoryFact::ScriptDefined(wanted) => self.scripts.push(Located { path, wanted }),
            DirectoryFact::InboxDefined(wanted) => self.inboxes.push(Located { path, wanted }),
            DirectoryFact::CannedReplyDefined(wanted) => self.canned_replies.push(Located { path, wanted }),
            DirectoryFact::TeamDefined(wanted) => self.teams.push(Located { path, wanted }),
            DirectoryFact::PromptDefined(wanted) => self.prompts.push(Located { path, wanted }),
            DirectoryFact::ContractDefined(contract) => {
                self.contracts.push(Located { path, wanted: WantedContract::dated(contract) });
            }
            // The other facts define nothing.
            _ => {}
        }
    }

    /// Everything but contracts, each with its place, as the facts that would define it: by kind in order of dependency,
    /// then as written.
    pub fn definitions(&self) -> impl Iterator<Item = (&str, DirectoryFact)> {
        type Facts<'a> = Box<dyn Iterator<Item = (&'a str, DirectoryFact)> + 'a>;
        fn all<T: Clone>(of: &[Located<T>], fact: fn(T) -> DirectoryFact) -> Facts<'_> {
            Box::new(of.iter().map(move |placed| (placed.path.as_str(), fact(placed.wanted.clone()))))
        }
        let kinds = [
            all(std::slice::from_ref(&self.operator), DirectoryFact::OperatorDefined),
            all(&self.skills, DirectoryFact::SkillDefined),
            all(&self.teams, DirectoryFact::TeamDefined),
            all(&self.prompts, DirectoryFact::PromptDefined),
            all(&self.calendars, DirectoryFact::CalendarDefined),
            all(&self.companies, DirectoryFact::CompanyDefined),
            all(&self.queues, DirectoryFact::QueueDefined),
            all(&self.flows, DirectoryFact::FlowDefined),
            all(&self.numbers, DirectoryFact::NumberDefined),
            all(&self.agents, DirectoryFact::AgentDefined),
            all(&self.api_keys, DirectoryFact::ApiKeyDefined),
            all(&self.blocklist, DirectoryFact::BlocklistEntryDefined),
            all(&self.people, DirectoryFact::PersonDefined),
            all(&self.scripts, DirectoryFact::ScriptDefined),
            all(&self.inboxes, DirectoryFact::InboxDefined),
            all(&self.canned_replies, DirectoryFact::CannedReplyDefined),
        ];
        kinds.into_iter().flatten()
    }
}

impl WantedContract {
    /// A version that states its date and all its terms.
    pub(super) fn dated(contract: Contract) -> Self {
        Self { contract, dated: true, implied_first_increments: Vec::new() }
    }

    /// The contract with its effective date: its own, that of the known version, or the revision's.
    pub(super) fn resolved(&self, known: Option<&Contract>, revision_at: Timestamp) -> Contract {
        let mut contract = self.contract.clone();
        if !self.dated {
            contract.effective_at = known.map_or(revision_at, |known| known.effective_at);
        }
        contract
    }
}
