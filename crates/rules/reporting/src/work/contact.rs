//! The slices and annotations of each contact, by agent and offer.

use std::collections::BTreeMap;

use super::annotations::{Annotations, SavedAnswers};
use trunkline_model::contact::AgentSegment;
use trunkline_model::facts::AgentFact;
use trunkline_model::kernel::{SetHash, StateHasher};
use trunkline_model::vocabulary::{AgentId, ContactId, Millis, OfferId, QueueId, SessionId, Timestamp};
use trunkline_work::{Work, WorkActivity, WorkSlice};

/// What agents did for one contact.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ContactWork {
    /// Offers that only rang are among them.
    pub offers: BTreeMap<(AgentId, OfferId), OfferWork>,
    pub annotations: BTreeMap<(AgentId, OfferId), Annotations>,
}

/// What reports keep of a [`Work`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OfferWork {
    /// The queue through which the agent was reserved.
    pub queue_id: QueueId,
    /// `None` for work that is in no timesheet.
    pub session_id: Option<SessionId>,
    pub slices: Vec<WorkSlice>,
    /// The agent's answer; `None` for an offer that only rang.
    pub accepted_at: Option<Timestamp>,
    /// When the agent first heard the customer; `None` if never.
    pub joined_at: Option<Timestamp>,
    /// When the agent left the line; `None` until then, and without a conversation.
    pub left_at: Option<Timestamp>,
    /// `None` while the work goes on.
    pub ended_at: Option<Timestamp>,
    /// The wrap-up code that the agent chose; empty for none.
    pub wrap_up_code: String,
}

impl ContactWork {
    pub fn of_segment(&self, segment: &AgentSegment) -> Option<&OfferWork> {
        self.offers.get(&(segment.agent_id.clone(), segment.offer_id.clone()))
    }

    pub fn is_empty(&self) -> bool {
        self.offers.is_empty() && self.annotations.is_empty()
    }

    /// The time for which agents that have left were connected to the caller, with hold.
    pub fn talked_ms(&self) -> Millis {
        let joined = self.offers.values().filter_map(|it| Some((it, it.joined_at?)));
        let slices = joined.flat_map(|(it, at)| it.counted().filter_map(move |it| it.within(at, it.to)));
        slices.filter(|it| it.activity.on_line()).map(|it| it.contact_ms()).sum()
    }

    pub(super) fn add(&mut self, work: &Work) {
        let key = (work.subject.agent_id.clone(), work.subject.offer_id.clone());
        // A conversation that comes after the fold has given up on it must not replace the work that is in the timesheet.
        if work.session_id.is_some() || self.offers.get(&key).is_none_or(|it| it.session_id.is_none()) {
            self.offers.insert(key, OfferWork::of(work));
        }
    }

    /// The digest of the work of a contact.
    pub fn digest(&self, contact_id: &ContactId) -> SetHash {
        let mut digest = SetHash::default();
        if !self.is_empty() {
            let mut hasher = StateHasher::new();
            hasher.saved(contact_id).saved(self);
            digest.add(&hasher.finish());
        }
        digest
    }
}

impl OfferWork {
    fn of(work: &Work) -> Self {
        let conversation = work.conversation.as_ref();
        Self {
            queue_id: work.subject.queue_id.clone(),
            session_id: work.session_id.clone(),
            slices: work.slices.clone(),
            accepted_at: work.accepted.as_ref().map(|it| it.at),
            joined_at: conversation.and_then(|it| it.joined.as_ref()).map(|it| it.at),
            left_at: conversation.and_then(|it| it.ended.as_ref()).map(|it| it.at),
            ended_at: work.ended.as_ref().map(|it| it.at),
            wrap_up_code: work.wrap_up_code.clone(),
        }
    }

    /// The slices that reports count. A conversation counts once the agent has left it, and a wrap-up once it is over.
    pub fn counted(&self) -> impl Iterator<Item = WorkSlice> {
        let until = if self.ended_at.is_some() { Some(Timestamp(i64::MAX)) } else { self.left_at };
        let worked = self.slices.iter().filter(|it| it.activity != WorkActivity::Idle);
        worked.filter_map(move |it| it.within(it.from, until?))
    }
}

/// The finished work and the annotations of contacts. A contact can be evicted without changing the digest.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct WorkIndex {
    known: BTreeMap<ContactId, ContactWork>,
    taken_out: SetHash,
}

impl WorkIndex {
    pub fn add(&mut self, work: &Work) {
        if let Some(contact_id) = &work.subject.contact_id {
            self.known.entry(contact_id.clone()).or_default().add(work);
        }
    }

    /// Applies an agent's fact that is not a duplicate.
    pub(super) fn annotate(&mut self, fact: &AgentFact, at: Timestamp) {
        match fact {
            AgentFact::ContactNoted { agent_id, offer_id, contact_id, note } => {
                self.annotations(contact_id, agent_id, offer_id).notes.push((at, note.clone()));
            }
            AgentFact::ScriptAnswered {
                agent_id, offer_id, contact_id, script_id, answers, page, ..
            } => {
                let saved = SavedAnswers { saved_at: at, page: page.clone(), answers: answers.clone() };
                self.annotations(contact_id, agent_id, offer_id).answers.insert(script_id.clone(), saved);
            }
            _ => {}
        }
    }

    fn annotations(
        &mut self,
        contact_id: &ContactId,
        agent_id: &AgentId,
        offer_id: &OfferId,
    ) -> &mut Annotations {
        let work = self.known.entry(contact_id.clone()).or_default();
        work.annotations.entry((agent_id.clone(), offer_id.clone())).or_default()
    }

    /// Empty for a contact that is not in memory.
    pub fn of_contact(&self, contact_id: &ContactId) -> &ContactWork {
        static NONE: ContactWork = ContactWork { offers: BTreeMap::new(), annotations: BTreeMap::new() };
        self.known.get(contact_id).unwrap_or(&NONE)
    }

    pub fn contacts(&self) -> impl Iterator<Item = (&ContactId, &ContactWork)> {
        self.known.iter()
    }

    /// Evicts a contact's work. `digest` is its [`ContactWork::digest`].
    pub fn take_out(&mut self, contact_id: &ContactId, digest: &SetHash) {
        if self.known.remove(contact_id).is_some() {
            self.taken_out.merge(digest);
        }
    }

    /// Reloads a contact's evicted work.
    pub fn put_back(&mut self, contact_id: &ContactId, work: ContactWork) {
        self.taken_out.split(&work.digest(contact_id));
        self.restore(contact_id, work);
    }

    /// Restores a contact's stored work that was never evicted.
    pub fn restore(&mut self, contact_id: &ContactId, work: ContactWork) {
        if !work.is_empty() {
            self.known.insert(contact_id.clone(), work);
        }
    }

    /// The digest of the evicted work, which is stored with it.
    pub fn taken_out(&mut self) -> &mut SetHash {
        &mut self.taken_out
    }

    /// The digest of all work, evicted or not.
    pub(super) fn set_hash(&self) -> SetHash {
        let mut all = self.taken_out;
        self.known.iter().for_each(|(contact_id, work)| all.merge(&work.digest(contact_id)));
        all
    }
}

trunkline_model::saved_records! {
    ContactWork { offers, annotations }
    OfferWork { queue_id, session_id, slices, accepted_at, joined_at, left_at, ended_at, wrap_up_code }
}
