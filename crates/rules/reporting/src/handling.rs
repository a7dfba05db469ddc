//! What agents did for a contact, folded from the agents log: hold, wrap-up, result and notes, by offer.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::AgentFact;
use trunkline_model::kernel::{SetHash, StateHash, StateHasher};
use trunkline_model::vocabulary::{AgentId, ContactId, Millis, OfferId, ScriptId, Timestamp};

/// The work of an agent under one offer, from its answer on.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Handling {
    pub accepted_at: Option<Timestamp>,
    /// The total of the finished holds, by either party.
    pub hold_ms: Millis,
    pub held_since: Option<Timestamp>,
    /// The part of the finished holds in which the agent consulted.
    pub consult_ms: Millis,
    pub consulting: bool,
    /// The wrap-up code that the agent chose; empty for none.
    pub wrap_up_code: String,
    /// The agent's notes, each with its time.
    pub notes: Vec<(Timestamp, String)>,
    pub answers: BTreeMap<ScriptId, SavedAnswers>,
    pub wrap_up: Option<WrapUp>,
    /// When the reservation and its wrap-up were over.
    pub over_at: Option<Timestamp>,
}

/// What an agent last saved of a script.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SavedAnswers {
    pub saved_at: Timestamp,
    /// The page at which the script stands; empty once it is completed.
    pub page: String,
    /// All answers, sealed.
    pub answers: String,
}

pub type ContactHandlings = BTreeMap<(AgentId, OfferId), Handling>;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WrapUp {
    pub started_at: Timestamp,
    /// When it ended; `None` while in progress.
    pub ended_at: Option<Timestamp>,
}

impl Handling {
    pub fn wrap_up_ms(&self) -> Millis {
        let ended = self.wrap_up.and_then(|it| it.ended_at.map(|at| at.since(it.started_at)));
        ended.unwrap_or_default()
    }

    fn retrieve(&mut self, at: Timestamp) {
        if let Some(since) = self.held_since.take() {
            self.hold_ms = self.hold_ms + at.since(since);
            if std::mem::take(&mut self.consulting) {
                self.consult_ms = self.consult_ms + at.since(since);
            }
        }
    }

    fn end(&mut self, at: Timestamp) {
        self.retrieve(at);
        if let Some(wrap_up) = &mut self.wrap_up {
            wrap_up.ended_at.get_or_insert(at);
        }
        self.over_at = Some(at);
    }
}

/// The work of agents for contacts. Finished work can be evicted without changing the digest.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct HandlingIndex {
    known: BTreeMap<ContactId, ContactHandlings>,
    /// Unfinished work, by agent.
    open: BTreeMap<AgentId, BTreeSet<(ContactId, OfferId)>>,
    taken_out: SetHash,
}

impl HandlingIndex {
    /// Applies an agent's fact that is not a duplicate.
    pub(super) fn fold(&mut self, fact: &AgentFact, at: Timestamp) {
        match fact {
            AgentFact::ReservationAccepted { agent_id, offer_id, contact_id, .. } => {
                self.open(contact_id, agent_id, offer_id).accepted_at.get_or_insert(at);
            }
            AgentFact::ReservationRetrieved { agent_id, offer_id, contact_id, .. } => {
                self.open(contact_id, agent_id, offer_id).retrieve(at);
            }
            // A hold may turn into a consultation and back without a retrieval between them.
            AgentFact::ReservationHeld { agent_id, offer_id, contact_id, consulting, .. } => {
                let handling = self.open(contact_id, agent_id, offer_id);
                handling.retrieve(at);
                (handling.held_since, handling.consulting) = (Some(at), *consulting);
            }
            // An offer that was never accepted has no handling to end.
            AgentFact::ReservationReleased { agent_id, offer_id, contact_id, .. } => {
                self.end(contact_id, agent_id, offer_id, at);
            }
            AgentFact::WrapUpEnded { agent_id, offer_id, contact_id, wrap_up_code, .. } => {
                if let Some(handling) = self.get_mut(contact_id, agent_id, offer_id) {
                    handling.wrap_up_code.clone_from(wrap_up_code);
                }
                self.end(contact_id, agent_id, offer_id, at);
            }
            AgentFact::ContactNoted { agent_id, offer_id, contact_id, note } => {
                if let Some(handling) = self.get_mut(contact_id, agent_id, offer_id) {
                    handling.notes.push((at, note.clone()));
                }
            }
            AgentFact::ScriptAnswered {
                agent_id, offer_id, contact_id, script_id, answers, page, ..
            } => {
                if let Some(handling) = self.get_mut(contact_id, agent_id, offer_id) {
                    let saved = SavedAnswers { saved_at: at, page: page.clone(), answers: answers.clone() };
                    handling.answers.insert(script_id.clone(), saved);
                }
            }
            // This fact follows the release, in the same record.
            AgentFact::WrapUpStarted { agent_id, offer_id, contact_id, .. } => {
                let handling = self.open(contact_id, agent_id, offer_id);
                handling.wrap_up = Some(WrapUp { started_at: at, ended_at: None });
                handling.over_at = None;
            }
            AgentFact::AgentSignedOut { agent_id, .. } => {
                for (contact_id, offer_id) in self.open.remove(agent_id).unwrap_or_default() {
                    self.end(&contact_id, agent_id, &offer_id, at);
                }
            }
            _ => {}
        }
    }

    fn open(&mut self, contact_id: &ContactId, agent_id: &AgentId, offer_id: &OfferId) -> &mut Handling {
        let of_agent = self.open.entry(agent_id.clone()).or_default();
        of_agent.insert((contact_id.clone(), offer_id.clone()));
        let of_contact = self.known.entry(contact_id.clone()).or_default();
        of_contact.entry((agent_id.clone(), offer_id.clone())).or_default()
    }

    fn get_mut(
        &mut self,
        contact_id: &ContactId,
        agent_id: &AgentId,
        offer_id: &OfferId,
    ) -> Option<&mut Handling> {
        self.known.get_mut(contact_id)?.get_mut(&(agent_id.clone(), offer_id.clone()))
    }

    fn end(&mut self, contact_id: &ContactId, agent_id: &AgentId, offer_id: &OfferId, at: Timestamp) {
        if let Some(handling) = self.get_mut(contact_id, agent_id, offer_id) {
            handling.end(at);
        }
        if let Some(of_agent) = self.open.get_mut(agent_id) {
            of_agent.remove(&(contact_id.clone(), offer_id.clone()));
            if of_agent.is_empty() {
                self.open.remove(agent_id);
            }
        }
    }

    pub fn get(&self, contact_id: &ContactId, agent_id: &AgentId, offer_id: &OfferId) -> Option<&Handling> {
        self.known.get(contact_id)?.get(&(agent_id.clone(), offer_id.clone()))
    }

    /// The work for one contact, by agent and offer.
    pub fn of_contact(&self, contact_id: &ContactId) -> Option<&ContactHandlings> {
        self.known.get(contact_id)
    }

    /// The contacts for which an agent has work that is not over.
    pub fn open_of(&self, agent_id: &AgentId) -> impl Iterator<Item = &ContactId> {
        self.open.get(agent_id).into_iter().flatten().map(|(contact_id, _)| contact_id)
    }

    pub fn contacts(&self) -> impl Iterator<Item = &ContactId> {
        self.known.keys()
    }

    /// Whether all work for a contact is over, or there was none.
    pub fn over(&self, contact_id: &ContactId) -> bool {
        self.known.get(contact_id).is_none_or(|it| it.values().all(|handling| handling.over_at.is_some()))
    }

    /// Evicts a contact's finished work. `digest` is its [`HandlingIndex::hash_of`].
    pub fn take_out(&mut self, contact_id: &ContactId, digest: &SetHash) {
        if self.known.remove(contact_id).is_some() {
            self.taken_out.merge(digest);
        }
    }

    pub fn hash_of(contact_id: &ContactId, work: &ContactHandlings) -> SetHash {
        let mut all = SetHash::default();
        work.iter().for_each(|(key, handling)| all.add(&hash(contact_id, key, handling)));
        all
    }

    /// Reloads a contact's evicted work.
    pub fn put_back(&mut self, contact_id: &ContactId, work: ContactHandlings) {
        self.taken_out.split(&Self::hash_of(contact_id, &work));
        self.restore(contact_id, work);
    }

    /// Restores a contact's stored work that was never evicted.
    pub fn restore(&mut self, contact_id: &ContactId, work: ContactHandlings) {
        for ((agent_id, offer_id), _) in work.iter().filter(|(_, handling)| handling.over_at.is_none()) {
            let of_agent = self.open.entry(agent_id.clone()).or_default();
            of_agent.insert((contact_id.clone(), offer_id.clone()));
        }
        if !work.is_empty() {
            self.known.insert(contact_id.clone(), work);
        }
    }

    /// The digest of the evicted work, which is stored with it.
    pub fn taken_out(&mut self) -> &mut SetHash {
        &mut self.taken_out
    }

    /// The digest of all work, evicted or not.
    pub fn set_hash(&self) -> SetHash {
        let mut all = self.taken_out;
        self.known.iter().for_each(|(contact_id, work)| all.merge(&Self::hash_of(contact_id, work)));
        all
    }
}

fn hash(contact_id: &ContactId, key: &(AgentId, OfferId), handling: &Handling) -> StateHash {
    let mut hasher = StateHasher::new();
    hasher.canonical_v1(contact_id).canonical_v1(key).canonical_v1(handling);
    hasher.finish()
}

trunkline_model::canonical! {
    checksum 518400
    records {
        Handling { accepted_at, hold_ms, held_since, consult_ms, consulting, wrap_up_code, notes, wrap_up, over_at; answers } + {
            "answers": (!answers.is_empty()).then_some(answers)
        }
        SavedAnswers { saved_at, page, answers }
        WrapUp { started_at, ended_at }
    }
}
