//! The record of every contact, folded from the contacts log alone.

use std::collections::{BTreeMap, BTreeSet};

use crate::facts::{About, ContactFact, FlowOutReason, Recorded};
use crate::kernel::{Projection, SetHash, StateHash, StateHasher};
use crate::vocabulary::{
    AgentId, CompanyId, ContactEndCause, ContactId, Millis, NodeId, OfferId, Party, PhoneNumber, QueueId,
    Timestamp,
};

/// One contact, as it came out so far.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContactRecord {
    /// Which.
    pub contact_id: ContactId,
    /// The sequence of the last fact folded; what is not higher was heard before.
    pub sequence: u64,
    /// Whose; `None` when nobody owns the dialled number.
    pub company_id: Option<CompanyId>,
    /// Who called.
    pub caller: Option<PhoneNumber>,
    /// What was dialled.
    pub dialled: Option<PhoneNumber>,
    /// The SIP Call-ID of the caller's leg.
    pub sip_call_id: String,
    /// When it arrived.
    pub arrived_at: Timestamp,
    /// Whether its caller was promised a callback, or called by an agent.
    pub called_back: bool,
    /// What it is about, if nobody called for it.
    pub about: Option<About>,
    /// The callback that its caller was promised and has not had.
    pub promised: Option<PromisedCallback>,
    /// Its stays in queues, in order.
    pub visits: Vec<Visit>,
    /// The offers that alerted or were tried.
    pub offers: BTreeSet<OfferId>,
    /// Its conversations, in order.
    pub conversations: Vec<Conversation>,
    /// The message that its caller left.
    pub voicemail: Option<LeftVoicemail>,
    /// How it ended; `None` while live.
    pub end: Option<ContactEnd>,
}

/// A callback that is to come.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromisedCallback {
    /// From when on.
    pub due_at: Timestamp,
    /// By whom, if that was promised.
    pub agent_id: Option<AgentId>,
    /// How often it was tried.
    pub attempt_count: u32,
}

/// A message that a caller left, and where it is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeftVoicemail {
    /// When.
    pub left_at: Timestamp,
    /// The queue that led there; none when the contact came to none.
    pub queue_id: Option<QueueId>,
    /// The media node that has it.
    pub node_id: NodeId,
    /// How long it is.
    pub recorded_ms: Millis,
    /// The length of its file.
    pub byte_count: u64,
    /// SHA-256 of the file, hex.
    pub sha256: String,
}

/// One stay in one queue: the unit every queue metric counts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Visit {
    /// Its number within the contact, from 1.
    pub number: u32,
    /// Whose queue.
    pub company_id: CompanyId,
    /// Where.
    pub queue_id: QueueId,
    /// When the wait began: the instant of `ContactQueueRequested`.
    pub entered_at: Timestamp,
    /// Whether its caller was to be called back. It counts among the callbacks of its interval, because no caller held the line.
    pub called_back: bool,
    /// How it ended; `None` while waiting.
    pub end: Option<VisitEnd>,
}

/// How a visit ended, exactly once.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VisitEnd {
    /// When.
    pub at: Timestamp,
    /// In which of the three ways.
    pub outcome: VisitOutcome,
}

/// The three ways a visit ends.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum VisitOutcome {
    /// By an agent, under this offer.
    Answered(OfferId),
    /// By the caller.
    Abandoned,
    /// By the plan or by the loss of a node.
    FlowedOut(FlowOutReason),
}

/// The time caller and agent heard each other, once.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Conversation {
    /// Under which offer.
    pub offer_id: OfferId,
    /// Who served.
    pub agent_id: AgentId,
    /// When it began.
    pub connected_at: Timestamp,
    /// When it ended; `None` while they talk.
    pub disconnected_at: Option<Timestamp>,
}

/// How a contact ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ContactEnd {
    /// When.
    pub at: Timestamp,
    /// Why.
    pub cause: ContactEndCause,
    /// Who ended it.
    pub by: Party,
    /// The final SIP status when the INVITE was never answered.
    pub sip_status: Option<u16>,
}

impl Visit {
    /// How long it waited; `None` while it waits.
    pub fn waited_ms(&self) -> Option<Millis> {
        self.end.as_ref().map(|end| end.at.since(self.entered_at))
    }
}

impl Conversation {
    /// How long they heard each other; `None` while they do.
    pub fn talked_ms(&self) -> Option<Millis> {
        self.disconnected_at.map(|at| at.since(self.connected_at))
    }
}

impl ContactRecord {
    fn begun(contact_id: &ContactId, at: Timestamp) -> Self {
        Self {
            contact_id: contact_id.clone(),
            sequence: 0,
            company_id: None,
            caller: None,
            dialled: None,
            sip_call_id: String::new(),
            arrived_at: at,
            called_back: false,
            about: None,
            promised: None,
            visits: Vec::new(),
            offers: BTreeSet::new(),
            conversations: Vec::new(),
            voicemail: None,
            end: None,
        }
    }

    /// Waiting time of all visits that ended.
    pub fn waited_ms(&self) -> Millis {
        self.visits.iter().filter_map(Visit::waited_ms).sum()
    }

    /// Talk time of all conversations that ended.
    pub fn talked_ms(&self) -> Millis {
        self.conversations.iter().filter_map(Conversation::talked_ms).sum()
    }

    /// The digest of the record, with the numbers that its text leaves out.
    pub fn state_hash(&self) -> StateHash {
        let number = |it: &Option<PhoneNumber>| it.as_ref().map_or("", PhoneNumber::reveal).to_owned();
        let mut hasher = StateHasher::new();
        hasher.debug(self).text(&number(&self.caller)).text(&number(&self.dialled));
        hasher.finish()
    }

    /// The visit it waits in now.
    pub fn open_visit(&self) -> Option<&Visit> {
        self.visits.iter().find(|visit| visit.end.is_none())
    }

    /// Whether caller and agent hear each other now.
    pub fn talking(&self) -> bool {
        self.conversations.iter().any(|conversation| conversation.disconnected_at.is_none())
    }
}

/// The fold of the contacts log: every contact's record. One that ended can be taken out; the digest stays the same.
///
/// A fact whose sequence is not higher than the last one of its contact was heard before and changes nothing, so that
/// duplicates, and any interleaving of contacts, give the same state.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Contacts {
    records: BTreeMap<ContactId, ContactRecord>,
    // A function of the records, kept so that questions about the present need not walk them all.
    live: BTreeSet<ContactId>,
    taken_out: SetHash,
    newest_at: Option<Timestamp>,
}

impl Projection for Contacts {
    type Event = Recorded<ContactFact>;

    fn fold(&mut self, event: &Self::Event) {
        let at = event.meta.occurred_at;
        self.newest_at = self.newest_at.max(Some(at));
        let contact_id = event.fact.contact_id();
        let known = self.records.get(contact_id);
        if known.is_some_and(|record| event.meta.sequence <= record.sequence) {
            return;
        }
        if known.is_none() {
            self.live.insert(contact_id.clone());
        }
        let record =
            self.records.entry(contact_id.clone()).or_insert_with(|| ContactRecord::begun(contact_id, at));
        record.sequence = event.meta.sequence;
        match &event.fact {
            ContactFact::ContactArrived { company_id, caller, dialled, sip_call_id, .. } => {
                record.company_id.clone_from(company_id);
                record.caller.clone_from(caller);
                record.dialled.clone_from(dialled);
                record.sip_call_id.clone_from(sip_call_id);
                record.arrived_at = at;
            }
            ContactFact::ContactQueueRequested { company_id, queue_id, visit, .. } => {
                enter(record, company_id, queue_id, *visit, at);
            }
            ContactFact::OfferAlerting { offer_id, .. }
            | ContactFact::OfferDeclined { offer_id, .. }
            | ContactFact::OfferUnanswered { offer_id, .. }
            | ContactFact::OfferFailed { offer_id, .. }
            | ContactFact::OfferWithdrawn { offer_id, .. } => {
                record.offers.insert(offer_id.clone());
            }
            ContactFact::ContactConnected { offer_id, agent_id, visit, .. } => {
                record.promised = None;
                record.offers.insert(offer_id.clone());
                record.conversations.push(Conversation {
                    offer_id: offer_id.clone(),
                    agent_id: agent_id.clone(),
                    connected_at: at,
                    disconnected_at: None,
                });
                leave(record, *visit, at, VisitOutcome::Answered(offer_id.clone()));
            }
            ContactFact::ContactJoined { offer_id: Some(offer_id), agent_id: Some(agent_id), .. } => {
                record.offers.insert(offer_id.clone());
                record.conversations.push(Conversation {
                    offer_id: offer_id.clone(),
                    agent_id: agent_id.clone(),
                    connected_at: at,
                    disconnected_at: None,
                });
            }
            ContactFact::ContactDisconnected { offer_id, .. } => hang_up(record, Some(offer_id), at),
            ContactFact::ContactAbandoned { visit, .. } => {
                leave(record, *visit, at, VisitOutcome::Abandoned);
            }
            ContactFact::ContactFlowedOut { visit, reason, .. } => {
                leave(record, *visit, at, VisitOutcome::FlowedOut(*reason));
            }
            ContactFact::ContactEnded { cause, by, sip_status, .. } => {
                hang_up(record, None, at);
                if let Some(visit) = record.open_visit().map(|visit| visit.number) {
                    leave(record, visit, at, outcome_of_end(*cause));
                }
                record.end = Some(ContactEnd { at, cause: *cause, by: *by, sip_status: *sip_status });
                self.live.remove(contact_id);
            }
            ContactFact::ContactDescribed { about, .. } => record.about = Some(about.clone()),
            ContactFact::CallbackPromised { due_at, owner, .. } => {
                record.called_back = true;
                record.promised = Some(PromisedCallback {
                    due_at: due_at.unwrap_or(at),
                    agent_id: owner.as_ref().map(|owner| owner.agent_id.clone()),
                    attempt_count: 0,
                });
            }
            // No caller waited, so the call must not count in the service level.
            ContactFact::CallPlaced { .. } => record.called_back = true,
            ContactFact::OutsideConnected { .. } => record.promised = None,
            ContactFact::CallbackBegun { attempt, .. } => {
                if let Some(promised) = &mut record.promised {
                    promised.attempt_count = *attempt;
                }
            }
            ContactFact::VoicemailLeft { queue_id, node_id, recorded_ms, byte_count, sha256, .. } => {
                record.voicemail = Some(LeftVoicemail {
                    left_at: at,
                    queue_id: queue_id.clone(),
                    node_id: node_id.clone(),
                    recorded_ms: *recorded_ms,
                    byte_count: *byte_count,
                    sha256: sha256.clone(),
                });
            }
            // Any other fact leaves no mark on the record. What begins or ends a visit is also counted by an independent check
            // over the logs, `reports_recount`.
            _ => {}
        }
    }
}

/// A contact that ends while it waits has left its queue by that end.
fn outcome_of_end(cause: ContactEndCause) -> VisitOutcome {
    match cause {
        ContactEndCause::Abandoned => VisitOutcome::Abandoned,
        ContactEndCause::Drained => VisitOutcome::FlowedOut(FlowOutReason::Drained),
        _ => VisitOutcome::FlowedOut(FlowOutReason::MediaLost),
    }
}

fn enter(record: &mut ContactRecord, company_id: &CompanyId, queue_id: &QueueId, number: u32, at: Timestamp) {
    if record.visits.iter().any(|visit| visit.number == number) {
        return;
    }
    record.visits.push(Visit {
        number,
        company_id: company_id.clone(),
        queue_id: queue_id.clone(),
        entered_at: at,
        called_back: record.called_back,
        end: None,
    });
}

fn leave(record: &mut ContactRecord, number: u32, at: Timestamp, outcome: VisitOutcome) {
    let waiting = record.visits.iter_mut().find(|visit| visit.number == number && visit.end.is_none());
    if let Some(visit) = waiting {
        visit.end = Some(VisitEnd { at, outcome });
    }
}

fn hang_up(record: &mut ContactRecord, offer_id: Option<&OfferId>, at: Timestamp) {
    for conversation in &mut record.conversations {
        if conversation.disconnected_at.is_none() && offer_id.is_none_or(|it| *it == conversation.offer_id) {
            conversation.disconnected_at = Some(at);
        }
    }
}

impl Contacts {
    /// The record of a contact.
    pub fn get(&self, contact_id: &ContactId) -> Option<&ContactRecord> {
        self.records.get(contact_id)
    }

    /// Every record, by contact.
    pub fn records(&self) -> impl Iterator<Item = &ContactRecord> {
        self.records.values()
    }

    /// How many contacts are known.
    pub fn len(&self) -> usize {
        self.records.len()
    }

    /// Whether no contact is known.
    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// The contacts that have not ended, by id.
    pub fn live(&self) -> impl Iterator<Item = &ContactRecord> {
        self.live.iter().filter_map(|contact_id| self.records.get(contact_id))
    }

    /// The contacts of one company whose callers are to be called back, with what they were promised; who is due first comes first.
    pub fn callbacks(&self, company_id: &CompanyId) -> Vec<(&ContactRecord, &PromisedCallback)> {
        let ours = self.live().filter(|record| record.company_id.as_ref() == Some(company_id));
        let mut callbacks: Vec<_> =
            ours.filter_map(|record| Some((record, record.promised.as_ref()?))).collect();
        callbacks.sort_by_key(|(record, promised)| (promised.due_at, &record.contact_id));
        callbacks
    }

    /// When the newest fact happened.
    pub fn newest_at(&self) -> Option<Timestamp> {
        self.newest_at
    }

    /// Puts back when the newest fact happened.
    pub fn restore_newest_at(&mut self, at: Option<Timestamp>) {
        self.newest_at = self.newest_at.max(at);
    }

    /// Takes out the record of a contact that ended. `digest` has its [`ContactRecord::state_hash`] alone.
    pub fn take_out(&mut self, contact_id: &ContactId, digest: &SetHash) -> Option<ContactRecord> {
        let record = self.records.remove(contact_id)?;
        self.live.remove(contact_id);
        self.taken_out.merge(digest);
        Some(record)
    }

    /// Puts a record back that was taken out, because there is more to say about it.
    pub fn put_back(&mut self, record: ContactRecord) {
        self.taken_out.remove(&record.state_hash());
        self.restore(record);
    }

    /// Puts a stored record back that was never taken out.
    pub fn restore(&mut self, record: ContactRecord) {
        if record.end.is_none() {
            self.live.insert(record.contact_id.clone());
        }
        self.records.insert(record.contact_id.clone(), record);
    }

    /// The digest of the records that were taken out, which is stored with them.
    pub fn taken_out(&mut self) -> &mut SetHash {
        &mut self.taken_out
    }

    /// Adds the state to a digest: that of all records, whether they were taken out or not.
    pub fn hash_into(&self, hasher: &mut StateHasher) {
        let mut all = self.taken_out;
        self.records.values().for_each(|record| all.add(&record.state_hash()));
        hasher.text("contacts").debug(&self.newest_at).debug(&all);
    }
}
