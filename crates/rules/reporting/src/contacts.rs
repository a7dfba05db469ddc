//! The record of every contact, folded from the contacts log alone.

use std::collections::{BTreeMap, BTreeSet};

use crate::caller_time::CallerTimes;
use crate::responses::{DelayedReply, MessageHistory};
use crate::work::ContactWork;
use trunkline_model::contact::{ContactHistory, QueueEntry};
use trunkline_model::facts::{About, CompletionResult, ContactFact, MessageAuthor, Recorded};
use trunkline_model::kernel::{Projection, SetHash, StateHash, StateHasher};
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, ContactEndCause, ContactId, Millis, NodeId, OfferId, Party, PhoneNumber,
    QueueId, Timestamp,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContactRecord {
    pub contact_id: ContactId,
    /// The sequence of the last fact folded; a fact with no higher sequence is a duplicate.
    pub sequence: u64,
    /// The company; `None` when the dialled number belongs to none.
    pub company_id: Option<CompanyId>,
    pub caller: Option<PhoneNumber>,
    /// The number of its last callback, if it had one. It may differ from the caller's.
    pub callback_number: Option<PhoneNumber>,
    pub dialled: Option<PhoneNumber>,
    pub sip_call_id: String,
    pub arrived_at: Timestamp,
    /// Its channel. Unlike `about`, it stays when personal data is erased.
    pub channel: Channel,
    /// The description of a contact without an inbound call.
    pub about: Option<About>,
    pub promised: Option<PromisedCallback>,
    pub history: ContactHistory,
    /// Its messages. They name no customer, so they stay when personal data is erased.
    pub messages: MessageHistory,
    pub delayed_replies: Vec<DelayedReply>,
    pub caller_times: CallerTimes,
    /// Why its last agent completed it without a reply.
    pub completion_result: Option<CompletionResult>,
    pub offers: BTreeSet<OfferId>,
    pub voicemail: Option<LeftVoicemail>,
    /// How it ended; `None` while live.
    pub end: Option<ContactEnd>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromisedCallback {
    pub due_at: Timestamp,
    pub agent_id: Option<AgentId>,
    /// The queue that it goes through; `None` in rows of store version 6.
    pub queue_id: Option<QueueId>,
    pub attempt_count: u32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeftVoicemail {
    pub left_at: Timestamp,
    /// The queue that led to the voicemail; `None` if the contact entered no queue.
    pub queue_id: Option<QueueId>,
    pub node_id: NodeId,
    pub recorded_ms: Millis,
    pub byte_count: u64,
    /// SHA-256 of the file, hex.
    pub sha256: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ContactEnd {
    pub at: Timestamp,
    pub cause: ContactEndCause,
    pub by: Party,
    /// The final SIP status when the INVITE was never answered.
    pub sip_status: Option<u16>,
}

impl ContactRecord {
    fn begun(contact_id: &ContactId, at: Timestamp) -> Self {
        Self {
            contact_id: contact_id.clone(),
            sequence: 0,
            company_id: None,
            caller: None,
            callback_number: None,
            dialled: None,
            sip_call_id: String::new(),
            arrived_at: at,
            channel: Channel::Voice,
            about: None,
            promised: None,
            history: ContactHistory::default(),
            messages: MessageHistory::default(),
            delayed_replies: Vec::new(),
            caller_times: CallerTimes::default(),
            completion_result: None,
            offers: BTreeSet::new(),
            voicemail: None,
            end: None,
        }
    }

    /// Waiting time of all visits that ended. A wait that continues in the next visit has no gap, as in reports: the caller also
    /// waits while another media node takes the call over.
    pub fn waited_ms(&self) -> Millis {
        let queues: Vec<_> = self.history.customer_visits().collect();
        let waits = queues.iter().enumerate().filter_map(|(index, it)| {
            let continued = queues.get(index + 1).filter(|next| next.entry == QueueEntry::Overflow);
            continued.map(|next| next.entered_at.since(it.entered_at)).or_else(|| it.waited_ms())
        });
        waits.sum()
    }

    /// The last queue; of a scheduled callback that is not due yet, the queue that it will go through.
    pub fn last_queue(&self) -> Option<&QueueId> {
        let last = self.history.last_visit().map(|it| &it.queue_id);
        last.or_else(|| self.promised.as_ref()?.queue_id.as_ref())
    }

    /// The final result; empty for none. A contact that no agent was connected to has the code of its last attempt.
    pub fn result<'a>(&self, work: &'a ContactWork) -> &'a str {
        if !self.history.served() {
            let coded = work.offers.values().filter(|it| !it.wrap_up_code.is_empty());
            return coded.max_by_key(|it| it.accepted_at).map_or("", |it| &it.wrap_up_code);
        }
        let result = self.history.final_result(|it| work.of_segment(it).map(|it| it.wrap_up_code.as_str()));
        result.unwrap_or_default()
    }

    /// The digest of the record, with the numbers that its canonical bytes mask.
    pub fn state_hash(&self) -> StateHash {
        let number = |it: &Option<PhoneNumber>| it.as_ref().map_or("", PhoneNumber::reveal).to_owned();
        let mut hasher = StateHasher::new();
        hasher.canonical_v1(self).text(&number(&self.caller)).text(&number(&self.dialled));
        hasher.finish()
    }

    /// Whether caller and agent hear each other now.
    pub fn talking(&self) -> bool {
        self.history.handlers().any(|segment| segment.ended_at.is_none())
    }
}

/// The fold of the contacts log: every contact's record. Ended records can be evicted without changing the digest.
///
/// A fact whose sequence is not higher than its contact's last one is a duplicate and changes nothing, so duplicates and any
/// interleaving of contacts give the same state.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Contacts {
    records: BTreeMap<ContactId, ContactRecord>,
    // An index derived from the records, so that live queries need not scan them all.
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
        // Without its contact's record, a late fact would begin one that never ends.
        if self.has_folded(event) || event.fact.may_follow_end() && !self.records.contains_key(contact_id) {
            return;
        }
        if !self.records.contains_key(contact_id) {
            self.live.insert(contact_id.clone());
        }
        let record =
            self.records.entry(contact_id.clone()).or_insert_with(|| ContactRecord::begun(contact_id, at));
        record.sequence = event.meta.sequence;
        record.history.apply(at, &event.fact);
        record.caller_times.apply(at, &event.fact);
        match &event.fact {
            ContactFact::ContactArrived { company_id, caller, dialled, sip_call_id, .. } => {
                record.company_id.clone_from(company_id);
                record.caller.clone_from(caller);
                record.dialled.clone_from(dialled);
                record.sip_call_id.clone_from(sip_call_id);
                record.arrived_at = at;
            }
            ContactFact::ContactRepaired { company_id, arrived_at, .. } => {
                (record.company_id, record.arrived_at) = (company_id.clone(), *arrived_at);
            }
            ContactFact::OfferAlerting { offer_id, .. }
            | ContactFact::OfferDeclined { offer_id, .. }
            | ContactFact::OfferUnanswered { offer_id, .. }
            | ContactFact::OfferFailed { offer_id, .. }
            | ContactFact::OfferWithdrawn { offer_id, .. }
            | ContactFact::ContactJoined { offer_id: Some(offer_id), .. } => {
                record.offers.insert(offer_id.clone());
            }
            ContactFact::ContactConnected { offer_id, .. } => {
                record.promised = None;
                record.offers.insert(offer_id.clone());
            }
            ContactFact::ContactEnded { cause, by, sip_status, .. } => {
                record.end = Some(ContactEnd { at, cause: *cause, by: *by, sip_status: *sip_status });
                self.live.remove(contact_id);
            }
            ContactFact::ContactDescribed { about, .. } => {
                record.channel = about.channel;
                record.about = Some(about.clone());
            }
            ContactFact::CallbackPromised { due_at, owner, queue_id, number, .. } => {
                record.callback_number = Some(number.clone());
                record.promised = Some(PromisedCallback {
                    due_at: due_at.unwrap_or(at),
                    agent_id: owner.as_ref().map(|owner| owner.agent_id.clone()),
                    queue_id: Some(queue_id.clone()),
                    attempt_count: 0,
                });
            }
            ContactFact::ContactMessageAdded { author, agent_id, .. } => {
                record.messages.add(at, *author, agent_id.as_ref());
            }
            &ContactFact::ContactReplyUpdated {
                author: MessageAuthor::Agent,
                message_number,
                written_at,
                answered_at,
                ..
            } => {
                record.delayed_replies.retain(|it| it.message_number != message_number);
                record.delayed_replies.push(DelayedReply { message_number, written_at, answered_at });
            }
            ContactFact::ContactClosedUnanswered { result, .. } => record.completion_result = Some(*result),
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
            // Any other fact changes at most the history.
            _ => {}
        }
    }
}

impl Contacts {
    /// Whether the fact is a duplicate. An evicted contact must be reloaded first.
    pub fn has_folded(&self, event: &Recorded<ContactFact>) -> bool {
        self.records.get(event.fact.contact_id()).is_some_and(|it| event.meta.sequence <= it.sequence)
    }

    pub fn get(&self, contact_id: &ContactId) -> Option<&ContactRecord> {
        self.records.get(contact_id)
    }

    pub fn records(&self) -> impl Iterator<Item = &ContactRecord> {
        self.records.values()
    }

    pub fn len(&self) -> usize {
        self.records.len()
    }

    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// The contacts that have not ended, by id.
    pub fn live(&self) -> impl Iterator<Item = &ContactRecord> {
        self.live.iter().filter_map(|contact_id| self.records.get(contact_id))
    }

    pub fn newest_at(&self) -> Option<Timestamp> {
        self.newest_at
    }

    pub fn restore_newest_at(&mut self, at: Option<Timestamp>) {
        self.newest_at = self.newest_at.max(at);
    }

    /// Evicts the record of an ended contact. `digest` contains only its [`ContactRecord::state_hash`].
    pub fn take_out(&mut self, contact_id: &ContactId, digest: &SetHash) -> Option<ContactRecord> {
        let record = self.records.remove(contact_id)?;
        self.live.remove(contact_id);
        self.taken_out.merge(digest);
        Some(record)
    }

    /// Reloads an evicted record, because a new fact concerns it.
    pub fn put_back(&mut self, record: ContactRecord) {
        self.taken_out.remove(&record.state_hash());
        self.restore(record);
    }

    /// Restores a stored record that was never evicted.
    pub fn restore(&mut self, record: ContactRecord) {
        if record.end.is_none() {
            self.live.insert(record.contact_id.clone());
        }
        self.records.insert(record.contact_id.clone(), record);
    }

    /// The digest of the evicted records, which is stored with them.
    pub fn taken_out(&mut self) -> &mut SetHash {
        &mut self.taken_out
    }

    /// Adds the state to a digest: all records, evicted or not.
    pub fn hash_into(&self, hasher: &mut StateHasher) {
        let mut all = self.taken_out;
        self.records.values().for_each(|record| all.add(&record.state_hash()));
        hasher.text("contacts").canonical_v1(&self.newest_at).canonical_v1(&all);
    }
}

trunkline_model::canonical! {
    checksum 996912
    records {
        ContactRecord {
            contact_id, sequence, company_id, caller, callback_number, dialled, sip_call_id, arrived_at, channel, about, promised,
            history, messages, offers, voicemail, end; completion_result, delayed_replies, caller_times
        } + {
            "caller_times": Some(caller_times).filter(|it| **it != CallerTimes::default()),
            "completion_result": completion_result.as_ref(),
            "delayed_replies": Some(delayed_replies).filter(|it| !it.is_empty())
        }
        PromisedCallback { due_at, agent_id, queue_id, attempt_count }
        LeftVoicemail { left_at, queue_id, node_id, recorded_ms, byte_count, sha256 }
        ContactEnd { at, cause, by, sip_status }
    }
}
