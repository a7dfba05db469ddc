//! The fold of the directory log.

pub(crate) mod cells;
pub(super) mod certifications;
mod change_counts;
mod contract_history;
mod first_increments;
mod hash;
mod inboxes;
pub(super) mod names;
pub(super) mod news_holds;
mod ownership;
mod people;
pub(super) mod proposals;
mod retired;
pub(super) mod secrets;
mod staff_groups;
pub(super) mod supervision;
pub(super) mod views;

use std::collections::BTreeMap;
use std::fmt;

use self::contract_history::ContractHistory;
use crate::rebase::Rebase;
use crate::revocations::Revocations;
use crate::traffic::Traffic;
use crate::versions::{SharedMap, Table};
use trunkline_model::facts::{
    Agent, ApiKey, BlocklistEntry, Calendar, CannedReply, Company, Contract, DefinitionKind, DirectoryFact,
    Flow, Inbox, Number, Operator, Outcome, Person, Prompt, Queue, Recorded, Script, Skill, Team, Trunk,
};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{
    AgentId, CalendarId, CompanyId, ContractId, FlowId, Millis, PhoneNumber, QueueId, SkillId, Timestamp,
    TrunkId,
};

/// Everything ever defined, and what of it is in force at an instant.
///
/// Every query takes `at`: a definition applies from its revision's effective date until the next one with the same key does.
/// Only contracts apply from their own date, because a price may be agreed long before it applies.
#[derive(Clone, Default)]
pub struct Directory {
    revision: u64,
    /// The last revision that came from a document, or changed more than people and keys.
    pub(super) configured_revision: u64,
    change_counts: change_counts::ChangeCounts,
    first_moves: BTreeMap<CompanyId, cells::FirstMoves>,
    /// Every revision that was not withdrawn.
    revisions: SharedMap<u64, Revision>,
    /// The revision whose definitions are being folded.
    folding: (Timestamp, u64),
    operators: Table<Operator>,
    companies: Table<Company>,
    skills: Table<Skill>,
    calendars: Table<Calendar>,
    queues: Table<Queue>,
    flows: Table<Flow>,
    numbers: Table<Number>,
    agents: Table<Agent>,
    api_keys: Table<ApiKey>,
    blocklist: Table<BlocklistEntry>,
    people: Table<Person>,
    scripts: Table<Script>,
    inboxes: Table<Inbox>,
    canned_replies: Table<CannedReply>,
    teams: Table<Team>,
    prompts: Table<Prompt>,
    /// The length of each stored part of audio, by digest.
    audio: BTreeMap<String, Millis>,
    /// The revision that brought each version of a contract.
    contract_revisions: BTreeMap<(ContractId, u32), u64>,
    contracts: BTreeMap<ContractId, ContractHistory>,
    traffic: Option<Traffic>,
    proposals: proposals::Proposals,
    certifications: certifications::Certifications,
    news_holds: news_holds::NewsHolds,
    secrets: BTreeMap<String, secrets::StoredSecret>,
    views: views::SavedViews,
    pub(super) revocations: Revocations,
}

/// When a revision takes effect, and its source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Revision {
    pub effective_at: Timestamp,
    pub author: String,
    /// Whether it came from a document.
    pub documented: bool,
}

impl Directory {
    /// The last revision folded; zero before the first.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Whether a record has only sign-outs and acknowledged alerts. They come with every shift, and change nothing here.
    pub fn ignores(record: &Outcome<DirectoryFact>) -> bool {
        use DirectoryFact::{AlertsAcknowledged, PassEnded, PersonSignedOut};
        let mut facts = record.facts.iter().map(|it| &it.fact);
        facts.all(|it| matches!(it, PassEnded { .. } | PersonSignedOut { .. } | AlertsAcknowledged { .. }))
    }

    /// The revisions that take effect after `now`, by number.
    pub(super) fn planned_revisions(&self, now: Timestamp) -> impl Iterator<Item = (u64, &Revision)> {
        let planned = self.revisions.iter().filter(move |(_, revision)| revision.effective_at > now);
        planned.map(|(number, revision)| (*number, revision))
    }

    /// When the configuration in force changes next after `at`, as far as is known.
    pub fn next_change_after(&self, at: Timestamp) -> Option<Timestamp> {
        let contracts = self.contracts.values().flat_map(|history| {
            let versions = history.versions.values().map(|(_, version)| version.effective_at);
            versions.chain(history.agreed.changes().map(|(since, _)| since))
        });
        [
            self.operators.next_change_after(at),
            self.companies.next_change_after(at),
            self.skills.next_change_after(at),
            self.calendars.next_change_after(at),
            self.queues.next_change_after(at),
            self.flows.next_change_after(at),
            self.numbers.next_change_after(at),
            self.agents.next_change_after(at),
            self.api_keys.next_change_after(at),
            self.blocklist.next_change_after(at),
            self.people.next_change_after(at),
            self.scripts.next_change_after(at),
            self.inboxes.next_change_after(at),
            self.canned_replies.next_change_after(at),
            self.teams.next_change_after(at),
            self.prompts.next_change_after(at),
            self.next_certification_change(at),
            self.news_holds.next_expiry_after(at),
            contracts.filter(|since| *since > at).min(),
        ]
        .into_iter()
        .flatten()
        .min()
    }

    /// How new calls and phones are divided among sites. `None` while every site accepts whatever reaches it.
    pub fn traffic(&self) -> Option<&Traffic> {
        self.traffic.as_ref()
    }

    pub fn operator(&self, at: Timestamp) -> Option<&Operator> {
        self.operators.all(at).next()
    }

    /// The named trunk, or else the operator's first.
    pub fn trunk(&self, trunk_id: Option<&TrunkId>, at: Timestamp) -> Option<&Trunk> {
        let mut trunks = self.operator(at)?.trunks.iter();
        trunks.find(|trunk| trunk_id.is_none_or(|wanted| trunk.trunk_id == *wanted))
    }

    /// The time zone of a number: that of the longest known prefix, or else the operator's own.
    pub fn zone_of(&self, number: &PhoneNumber, at: Timestamp) -> Option<&str> {
        let operator = self.operator(at)?;
        let fits = operator.number_zones.iter().filter(|zone| number.reveal().starts_with(&zone.prefix));
        let longest = fits.max_by_key(|zone| zone.prefix.len());
        Some(longest.map_or(&operator.time_zone, |zone| &zone.time_zone))
    }

    pub fn company(&self, company_id: &CompanyId, at: Timestamp) -> Option<&Company> {
        self.companies.get(company_id.as_str(), at)
    }

    /// Whether the company was defined as a test company, also if it is retired or only planned; `None` for a new one.
    pub(crate) fn is_test_company(&self, company_id: &CompanyId) -> Option<bool> {
        self.companies.stated(company_id.as_str()).next().map(|it| it.test)
    }

    pub fn companies(&self, at: Timestamp) -> impl Iterator<Item = &Company> {
        self.companies.all(at)
    }

    pub fn skill(&self, skill_id: &SkillId, at: Timestamp) -> Option<&Skill> {
        self.skills.get(skill_id.as_str(), at)
    }

    pub fn skills(&self, at: Timestamp) -> impl Iterator<Item = &Skill> {
        self.skills.all(at)
    }

    pub fn calendar(&self, calendar_id: &CalendarId, at: Timestamp) -> Option<&Calendar> {
        self.calendars.get(calendar_id.as_str(), at)
    }

    /// All business hours, by id.
    pub fn calendars(&self, at: Timestamp) -> impl Iterator<Item = &Calendar> {
        self.calendars.all(at)
    }

    /// Whether a calendar is open. An undefined calendar is closed, because it has no opening hours.
    pub fn open(&self, calendar_id: &CalendarId, at: Timestamp) -> bool {
        self.calendar(calendar_id, at).is_some_and(|calendar| calendar.open_at(at).unwrap_or(false))
    }

    pub fn queue(&self, queue_id: &QueueId, at: Timestamp) -> Option<&Queue> {
        self.queues.get(queue_id.as_str(), at)
    }

    pub fn queues(&self, at: Timestamp) -> impl Iterator<Item = &Queue> {
        self.queues.all(at)
    }

    pub fn flow(&self, flow_id: &FlowId, at: Timestamp) -> Option<&Flow> {
        self.flows.get(flow_id.as_str(), at)
    }

    pub fn flows(&self, at: Timestamp) -> impl Iterator<Item = &Flow> {
        self.flows.all(at)
    }

    /// The company that owns a dialled number, and where its contacts begin.
    pub fn number(&self, number: &PhoneNumber, at: Timestamp) -> Option<&Number> {
        self.numbers.get(number.reveal(), at)
    }

    /// The dialled numbers, in order of their digits.
    pub fn numbers(&self, at: Timestamp) -> impl Iterator<Item = &Number> {
        self.numbers.all(at)
    }

    pub fn agent(&self, agent_id: &AgentId, at: Timestamp) -> Option<&Agent> {
        self.agents.get(agent_id.as_str(), at)
    }

    pub fn agents(&self, at: Timestamp) -> impl Iterator<Item = &Agent> {
        self.agents.all(at)
    }

    pub fn agent_by_sip_user(&self, sip_user: &str, at: Timestamp) -> Option<&Agent> {
        self.agents.find(|it| &it.sip_user, sip_user, at)
    }

    /// The contract versions that price work at an instant, by contract.
    pub fn contracts(&self, at: Timestamp) -> impl Iterator<Item = &Contract> {
        self.contracts.values().filter_map(move |history| history.in_force(at))
    }

    /// The contract versions that price one company's work at an instant, by contract; one a unit at most.
    pub fn contract_at(&self, company_id: &CompanyId, at: Timestamp) -> Vec<&Contract> {
        self.contracts(at).filter(|contract| contract.company_id == *company_id).collect()
    }

    pub fn contract_version(&self, contract_id: &ContractId, version: u32) -> Option<&Contract> {
        self.contracts.get(contract_id)?.versions.get(&version).map(|(_, contract)| contract)
    }

    /// Every version of a contract that was ever defined, by version.
    pub fn contract_versions(&self, contract_id: &ContractId) -> impl Iterator<Item = &Contract> {
        let histories = self.contracts.get(contract_id).into_iter();
        histories.flat_map(|history| history.versions.values().map(|(_, version)| version))
    }

    /// Whether a contract version is only scheduled at an instant: its revision takes effect later.
    pub(super) fn contract_planned(&self, contract_id: &ContractId, version: u32, at: Timestamp) -> bool {
        let brought = self.contracts.get(contract_id).and_then(|history| history.versions.get(&version));
        brought.is_some_and(|(revision_at, _)| *revision_at > at)
    }

    /// Every contract that is agreed and not retired at an instant, whether or not a version of it is in force yet, by id.
    pub fn contract_ids(&self, at: Timestamp) -> impl Iterator<Item = &ContractId> {
        self.contracts
            .iter()
            .filter(move |(_, history)| {
                !history.retired(at) && history.versions.values().any(|(revision_at, _)| *revision_at <= at)
            })
            .map(|(contract_id, _)| contract_id)
    }

    pub(super) fn contract_retired(&self, contract_id: &ContractId, at: Timestamp) -> bool {
        self.contracts.get(contract_id).is_some_and(|history| history.retired(at))
    }

    /// The times for which a contract is retired: from, and until when, `None` for ever.
    pub(super) fn contract_pauses(&self, contract_id: &ContractId) -> Vec<(Timestamp, Option<Timestamp>)> {
        let mut pauses: Vec<(Timestamp, Option<Timestamp>)> = Vec::new();
        let histories = self.contracts.get(contract_id).into_iter();
        for (since, agreed) in histories.flat_map(|history| history.agreed.changes()) {
            match (pauses.last_mut(), agreed) {
                (Some((_, until @ None)), true) => *until = Some(since),
                (None | Some((_, Some(_))), false) => pauses.push((since, None)),
                _ => {}
            }
        }
        pauses
    }

    /// Every contract ever defined, by id.
    pub(super) fn all_contract_ids(&self) -> impl Iterator<Item = &ContractId> {
        self.contracts.keys()
    }

    /// The API key with this SHA-256, in lower-case hex.
    pub fn api_key(&self, key_sha256: &str, at: Timestamp) -> Option<&ApiKey> {
        self.api_keys.all(at).find(|key| key.opens(key_sha256, at))
    }

    pub fn api_keys(&self, at: Timestamp) -> impl Iterator<Item = &ApiKey> {
        self.api_keys.all(at)
    }

    /// Whether a caller hears busy: blocked for everybody, or for the company called.
    pub fn blocked(&self, caller: &PhoneNumber, company_id: Option<&CompanyId>, at: Timestamp) -> bool {
        [caller].into_iter().chain(&caller.legacy_forms()).any(|it| self.listed(Some(it), company_id, at))
    }

    /// Whether callers who withhold their number hear busy: for everybody, or for the company called.
    pub fn withheld_blocked(&self, company_id: Option<&CompanyId>, at: Timestamp) -> bool {
        self.listed(None, company_id, at)
    }

    fn listed(&self, caller: Option<&PhoneNumber>, company_id: Option<&CompanyId>, at: Timestamp) -> bool {
        let for_everybody = self.blocklist.get(&blocklist_key(caller, None), at);
        let for_company = company_id
            .and_then(|company_id| self.blocklist.get(&blocklist_key(caller, Some(company_id)), at));
        for_everybody.or(for_company).is_some()
    }

    /// The blocked callers, in order of their digits.
    pub fn blocklist(&self, at: Timestamp) -> impl Iterator<Item = &BlocklistEntry> {
        self.blocklist.all(at)
    }

    /// The scripts of client companies, by id.
    pub fn scripts(&self, at: Timestamp) -> impl Iterator<Item = &Script> {
        self.scripts.all(at)
    }

    /// An upload or a text prompt.
    pub fn prompt(&self, name: &str, at: Timestamp) -> Option<&Prompt> {
        self.prompts.get(name, at)
    }

    /// The uploads and text prompts, by name.
    pub fn prompts(&self, at: Timestamp) -> impl Iterator<Item = &Prompt> {
        self.prompts.all(at)
    }

    /// How long a stored part of audio plays.
    pub fn audio_length(&self, sha256: &str) -> Option<Millis> {
        self.audio.get(sha256).copied()
    }

    /// The keys in force of one kind other than contracts, for finding the definitions to retire.
    pub(super) fn keys(&self, kind: DefinitionKind, at: Timestamp) -> Vec<String> {
        fn owned<T: Rebase>(table: &Table<T>, at: Timestamp) -> Vec<String> {
            table.entries(at).map(|(key, _)| key.to_owned()).collect()
        }
        match kind {
            DefinitionKind::Operator => owned(&self.operators, at),
            DefinitionKind::Company => owned(&self.companies, at),
            DefinitionKind::Skill => owned(&self.skills, at),
            DefinitionKind::Calendar => owned(&self.calendars, at),
            DefinitionKind::Queue => owned(&self.queues, at),
            DefinitionKind::Flow => owned(&self.flows, at),
            DefinitionKind::Number => owned(&self.numbers, at),
            DefinitionKind::Agent => owned(&self.agents, at),
            DefinitionKind::ApiKey => owned(&self.api_keys, at),
            DefinitionKind::BlocklistEntry => owned(&self.blocklist, at),
            DefinitionKind::Person => owned(&self.people, at),
            DefinitionKind::Script => owned(&self.scripts, at),
            DefinitionKind::Inbox => owned(&self.inboxes, at),
            DefinitionKind::CannedReply => owned(&self.canned_replies, at),
            DefinitionKind::Team => owned(&self.teams, at),
            DefinitionKind::Prompt => owned(&self.prompts, at),
            DefinitionKind::Contract => self.contract_ids(at).map(ToString::to_string).collect(),
        }
    }

    /// The definition in force under a key, as the fact that would define it again; contracts have versions instead.
    pub fn definition(&self, kind: DefinitionKind, key: &str, at: Timestamp) -> Option<DirectoryFact> {
        match kind {
            DefinitionKind::Operator => {
                self.operators.get(key, at).cloned().map(DirectoryFact::OperatorDefined)
            }
            DefinitionKind::Company => {
                self.companies.get(key, at).cloned().map(DirectoryFact::CompanyDefined)
            }
            DefinitionKind::Skill => self.skills.get(key, at).cloned().map(DirectoryFact::SkillDefined),
            DefinitionKind::Calendar => {
                self.calendars.get(key, at).cloned().map(DirectoryFact::CalendarDefined)
            }
            DefinitionKind::Queue => self.queues.get(key, at).cloned().map(DirectoryFact::QueueDefined),
            DefinitionKind::Flow => self.flows.get(key, at).cloned().map(DirectoryFact::FlowDefined),
            DefinitionKind::Number => self.numbers.get(key, at).cloned().map(DirectoryFact::NumberDefined),
            DefinitionKind::Agent => self.agents.get(key, at).cloned().map(DirectoryFact::AgentDefined),
            DefinitionKind::ApiKey => self.api_keys.get(key, at).cloned().map(DirectoryFact::ApiKeyDefined),
            DefinitionKind::BlocklistEntry => {
                self.blocklist.get(key, at).cloned().map(DirectoryFact::BlocklistEntryDefined)
            }
            DefinitionKind::Person => self.people.get(key, at).cloned().map(DirectoryFact::PersonDefined),
            DefinitionKind::Script => self.scripts.get(key, at).cloned().map(DirectoryFact::ScriptDefined),
            DefinitionKind::Inbox => self.inboxes.get(key, at).cloned().map(DirectoryFact::InboxDefined),
            DefinitionKind::CannedReply => {
                self.canned_replies.get(key, at).cloned().map(DirectoryFact::CannedReplyDefined)
            }
            DefinitionKind::Team => self.teams.get(key, at).cloned().map(DirectoryFact::TeamDefined),
            DefinitionKind::Prompt => self.prompts.get(key, at).cloned().map(DirectoryFact::PromptDefined),
            DefinitionKind::Contract => None,
        }
    }

    pub(super) fn take(&mut self, fact: &DirectoryFact) {
        self.count_change(fact);
        let since = self.folding;
        let key = fact.subject().map(|(_, key)| key).unwrap_or_default();
        match fact {
            DirectoryFact::RevisionApplied { revision, effective_at, author, source_sha256 } => {
                self.revocations.begin_revision(author, source_sha256);
                self.folding = (*effective_at, *revision);
                self.revision = self.revision.max(*revision);
                let (effective_at, author) = (*effective_at, author.clone());
                let documented = !source_sha256.is_empty();
                self.revisions.insert(*revision, Revision { effective_at, author, documented });
            }
            DirectoryFact::RevisionWithdrawn { effective_at } => self.withdraw(*effective_at, since.1),
            DirectoryFact::CompanyMoved { company_id } => self.note_move(company_id, since.1, None),
            DirectoryFact::ArticlesMoved { company_id } => self.note_move(company_id, since.1, Some(since.1)),
            DirectoryFact::ContractRestored { contract_id } => {
                if let Some(history) = self.contracts.get_mut(contract_id) {
                    history.agreed.put(since, Some(()));
                }
            }
            DirectoryFact::OperatorDefined(it) => self.operators.put(key, since, Some(it.clone())),
            DirectoryFact::CompanyDefined(it) => {
                secrets::owners_in(it).for_each(|owner| self.claim_secrets(owner, &it.company_id));
                self.companies.put(key, since, Some(it.clone()));
            }
            DirectoryFact::SkillDefined(it) => self.skills.put(key, since, Some(it.clone())),
            DirectoryFact::CalendarDefined(it) => self.calendars.put(key, since, Some(it.clone())),
            DirectoryFact::QueueDefined(it) => self.queues.put(key, since, Some(it.clone())),
            DirectoryFact::FlowDefined(it) => self.flows.put(key, since, Some(it.clone())),
            DirectoryFact::NumberDefined(it) => self.numbers.put(key, since, Some(it.clone())),
            DirectoryFact::AgentDefined(it) => {
                self.agents.put_indexed(&key, since, Some(it.clone()), &[&it.sip_user]);
            }
            DirectoryFact::ContractDefined(it) => {
                self.contract_revisions.insert((it.contract_id.clone(), it.version), since.1);
                let history = self.contracts.entry(it.contract_id.clone()).or_default();
                let brought = history.versions.entry(it.version).or_insert_with(|| (since.0, it.clone()));
                // A version that was only planned may be brought forward.
                if since.0 < brought.0 {
                    *brought = (since.0, it.clone());
                }
            }
            DirectoryFact::ApiKeyDefined(it) => self.revocations.define_key(&mut self.api_keys, since, it),
            DirectoryFact::BlocklistEntryDefined(it) => self.blocklist.put(key, since, Some(it.clone())),
            DirectoryFact::PersonDefined(it) => self.revocations.define_person(&mut self.people, since, it),
            DirectoryFact::ScriptDefined(it) => self.scripts.put(key, since, Some(it.clone())),
            DirectoryFact::InboxDefined(it) => {
                self.claim_secrets(it.inbox_id.as_str(), &it.company_id);
                self.inboxes.put(key, since, Some(it.clone()));
            }
            DirectoryFact::CannedReplyDefined(it) => self.canned_replies.put(key, since, Some(it.clone())),
            DirectoryFact::TeamDefined(it) => self.teams.put(key, since, Some(it.clone())),
            DirectoryFact::PromptDefined(it) => self.prompts.put(key, since, Some(it.clone())),
            DirectoryFact::AudioStored { sha256, samples } => {
                self.audio.insert(sha256.clone(), samples.length());
            }
            DirectoryFact::ChangeProposed(_)
            | DirectoryFact::ProposalDecided { .. }
            | DirectoryFact::CalendarPinned { .. }
            | DirectoryFact::CertificationGranted(_)
            | DirectoryFact::CertificationRevoked { .. } => self.take_oversight(fact),
            DirectoryFact::NewsHoldsChanged {
                company_id,
                held_agent_ids,
                released_agent_ids,
                expires_at,
            } => self.news_holds.change(company_id, held_agent_ids, released_agent_ids, *expires_at),
            DirectoryFact::SecretStored { name, sealed, author, stored_at } => {
                self.store_secret(name, sealed, author, *stored_at)
            }
            DirectoryFact::SecretRemoved { name, .. } => drop(self.secrets.remove(name)),
            DirectoryFact::ViewSaved { view_id, view, author, saved_at } => {
                self.store_view(view_id, view, author, *saved_at)
            }
            DirectoryFact::ViewDeleted { view_id, .. } => self.views.remove(view_id),
            // Session tokens concern only the gateways. These facts change no definition.
            DirectoryFact::PassKeyMinted { .. }
            | DirectoryFact::RevisionCommented { .. }
            | DirectoryFact::PassEnded { .. }
            | DirectoryFact::AlertsAcknowledged { .. }
            | DirectoryFact::PersonSignedOut { .. } => {}
            DirectoryFact::TrafficMoved { shares, percent_per_minute, at_once, moved_at, .. } => {
                let before = self.traffic.as_ref();
                self.traffic = Some(Traffic::moved(before, shares, *percent_per_minute, *at_once, *moved_at));
            }
            DirectoryFact::DefinitionRetired { kind, key } => self.retire(*kind, key.clone()),
        }
    }

    fn retire(&mut self, kind: DefinitionKind, key: String) {
        let since = self.folding;
        match kind {
            DefinitionKind::Operator => self.operators.put(key, since, None),
            DefinitionKind::Company => self.companies.put(key, since, None),
            DefinitionKind::Skill => self.skills.put(key, since, None),
            DefinitionKind::Calendar => self.calendars.put(key, since, None),
            DefinitionKind::Queue => self.queues.put(key, since, None),
            DefinitionKind::Flow => self.flows.put(key, since, None),
            DefinitionKind::Number => self.numbers.put(key, since, None),
            DefinitionKind::Agent => self.agents.put(key, since, None),
            DefinitionKind::ApiKey => self.revocations.retire(&mut self.api_keys, key, since),
            DefinitionKind::BlocklistEntry => self.blocklist.put(key, since, None),
            DefinitionKind::Person => self.revocations.retire(&mut self.people, key, since),
            DefinitionKind::Script => self.scripts.put(key, since, None),
            DefinitionKind::Inbox => self.inboxes.put(key, since, None),
            DefinitionKind::CannedReply => self.canned_replies.put(key, since, None),
            DefinitionKind::Team => self.teams.put(key, since, None),
            DefinitionKind::Prompt => self.prompts.put(key, since, None),
            DefinitionKind::Contract => {
                // A key that is no id was never defined: there is nothing to retire.
                if let Ok(contract_id) = ContractId::parse(&key)
                    && let Some(history) = self.contracts.get_mut(&contract_id)
                {
                    history.agreed.put(since, None);
                }
            }
        }
    }

    /// Removes what was scheduled for an instant, except the withdrawing revision `by`, which may schedule something else for
    /// it.
    pub(super) fn withdraw(&mut self, at: Timestamp, by: u64) {
        for (number, _) in
            self.revisions.clone().iter().filter(|(number, it)| *number != by && it.effective_at == at)
        {
            self.revisions.remove(number);
        }
        self.operators.withdraw(at);
        self.proposals.withdraw(at);
        self.companies.withdraw(at);
        self.skills.withdraw(at);
        self.calendars.withdraw(at);
        self.queues.withdraw(at);
        self.flows.withdraw(at);
        self.numbers.withdraw(at);
        self.agents.withdraw(at);
        self.api_keys.withdraw(at);
        self.blocklist.withdraw(at);
        self.people.withdraw(at);
        self.scripts.withdraw(at);
        self.inboxes.withdraw(at);
        self.canned_replies.withdraw(at);
        self.teams.withdraw(at);
        self.prompts.withdraw(at);
        self.contracts.retain(|_, history| {
            history.withdraw(at);
            !history.versions.is_empty()
        });
    }
}

impl Projection for Directory {
    type Event = Recorded<DirectoryFact>;

    fn fold(&mut self, event: &Recorded<DirectoryFact>) {
        self.take(&event.fact);
    }
}

impl fmt::Debug for Directory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Directory(revision {})", self.revision)
    }
}

/// The key of a blocklist entry, as [`DirectoryFact::subject`] makes it.
fn blocklist_key(number: Option<&PhoneNumber>, company_id: Option<&CompanyId>) -> String {
    let entry =
        BlocklistEntry { number: number.cloned(), company_id: company_id.cloned(), reason: String::new() };
    entry.key()
}

#[cfg(test)]
mod tests;
