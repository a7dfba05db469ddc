//! One decision of a cell's owner: a command, the facts that follow from it, and its effects.
//!
//! A command that is refused records nothing. The service makes a decision's thread facts durable before its contact facts, and
//! both before it replies or acts. If it fails in between, [`Decision::count_messages`] completes the decision in the next tenure.

mod agent_messages;
mod case_work;
mod cases;
mod contacts;
mod deliveries;
mod imports;
mod knowledge;
mod links;
mod merges;
mod messages;
mod moves;
mod offers;
mod opt_outs;
mod recovery;
mod surveys;
mod timers;
mod visitor_mail;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use sha2::{Digest, Sha256};
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{ContactFact, LogFact, Meta, Recorded, ReleaseOutcome, ThreadFact};
use trunkline_model::kernel::Timers;
use trunkline_model::vocabulary::{
    AgentId, Cell, CompanyId, ContactId, Epoch, EventId, MessageId, Millis, OfferId, ThreadId, Timestamp,
};

pub use self::cases::{CaseChange, CaseContent, FieldChange, check_meant_case, due_at};
pub use self::contacts::TransferTarget;
pub use self::messages::{Added, Incoming, NewMessage, ThreadSigns};
pub use self::offers::Offer;
pub use self::surveys::mask_survey_tokens;
use crate::case_scope::CaseScope;
use crate::fold::{fold_contacts, fold_threads};
use crate::index::Index;
use crate::records::Reservation;
use crate::rows::RowsMut;

/// What the owner of a cell knows besides the rows. It lasts for one tenure, and grows with the live contacts only.
#[derive(Debug)]
pub struct OwnerState {
    cell: Cell,
    /// No idle timer counts the time before the tenure: agents and customers could not write then.
    started_at: Timestamp,
    routing_epoch: Epoch,
    timers: Timers<ContactId>,
    contacts: BTreeSet<ContactId>,
    offers: BTreeMap<OfferId, HeldOffer>,
    /// Recent offers that ended, so that a retry or an overtaken request does not bring one back.
    ended_offers: BTreeSet<OfferId>,
    /// The references of live contacts without a thread, in both directions. The log has them sealed.
    by_reference: BTreeMap<(CompanyId, String), ContactId>,
    references: BTreeMap<ContactId, (CompanyId, String)>,
    /// The web chats whose visitors have a stream open, and when the visitors of live contacts closed their last one.
    online: BTreeSet<ThreadId>,
    left_at: BTreeMap<ContactId, Timestamp>,
}

/// An offer on a desk, or the accepted one of an active contact.
#[derive(Debug)]
struct HeldOffer {
    reservation: Reservation,
    /// `None` once the agent has accepted it.
    expires_at: Option<Timestamp>,
}

impl OwnerState {
    /// The state of a tenure that begins at `now`.
    pub fn new(cell: Cell, now: Timestamp) -> Self {
        Self {
            cell,
            started_at: now,
            routing_epoch: Epoch(0),
            timers: Timers::default(),
            contacts: BTreeSet::new(),
            offers: BTreeMap::new(),
            ended_offers: BTreeSet::new(),
            by_reference: BTreeMap::new(),
            references: BTreeMap::new(),
            online: BTreeSet::new(),
            left_at: BTreeMap::new(),
        }
    }

    /// When [`Decision::fire_timer`] next has work.
    pub fn next_timeout(&self) -> Option<Timestamp> {
        self.timers.next_timeout()
    }

    /// Keeps the offers on the desks through a pause of this process: an agent's acceptance may be waiting to be read.
    pub fn postpone_offers(&mut self, paused: Millis) {
        // A timer that fires early finds the new deadline.
        for expires_at in self.offers.values_mut().filter_map(|it| it.expires_at.as_mut()) {
            *expires_at = *expires_at + paused;
        }
    }

    pub fn live_count(&self) -> usize {
        self.contacts.len()
    }
}

/// A request to agent-state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    Release(Reservation, ReleaseOutcome),
    /// Keeps a reservation of an earlier tenure. If that is refused, the service calls [`Decision::reservation_lost`] with this time.
    Confirm(Reservation, Timestamp),
}

#[derive(Debug, Default)]
pub struct Outputs {
    /// One record of the threads log.
    pub threads: Vec<Recorded<ThreadFact>>,
    /// One record of the contacts log.
    pub contacts: Vec<Recorded<ContactFact>>,
    /// To be carried out when both are durable.
    pub effects: Vec<Effect>,
    pub changed_threads: BTreeSet<ThreadId>,
    pub changed_desks: BTreeSet<AgentId>,
    /// Whether facts were left out, because the cell does not hold their company.
    pub met_moving_company: bool,
}

pub struct Decision<'a> {
    pub state: &'a mut OwnerState,
    /// The rows, into which each fact is folded at once.
    pub rows: &'a mut dyn RowsMut,
    pub directory: &'a Directory,
    pub now: Timestamp,
    /// Seals the personal fields of a contact's fact. It runs before the fold, so the rows hold what the log does.
    pub seal: &'a dyn Fn(&CompanyId, &mut Recorded<ContactFact>),
    pub traceparent: &'a str,
    pub outputs: Outputs,
}

impl<'a> Decision<'a> {
    /// Reads the state, with everything decided so far.
    pub fn index(&self) -> Index<'_> {
        Index(&*self.rows)
    }

    fn case_scope(&self) -> CaseScope<'a> {
        CaseScope { directory: self.directory, now: self.now }
    }

    fn record_thread(&mut self, fact: ThreadFact) {
        if !matches!(fact, ThreadFact::MoveAdvanced { .. })
            && fact.company_id().is_some_and(|it| !self.may_record(it))
        {
            return;
        }
        let stream = fact.stream();
        // An inbox's name may be too long to be part of an event id.
        let name = format!("t-{}", &hex_digest(&stream)[..24]);
        let meta = self.meta(&name, self.index().sequence(&stream) + 1, stream);
        let recorded = Recorded { meta: Meta { correlation_id: self.contact_of(&fact), ..meta }, fact };
        fold_threads(self.rows, &recorded);
        if let Ok(thread_id) = ThreadId::parse(&recorded.meta.stream) {
            if let Some(contact) = self.index().live_of(&thread_id) {
                self.outputs.changed_desks.extend(contact.agent_ids().cloned());
                self.schedule(&contact.contact_id);
            }
            self.outputs.changed_threads.insert(thread_id);
        }
        self.outputs.threads.push(recorded);
    }

    /// The contact in which a message is added or a case is changed: the live one, or the one that the message opens.
    fn contact_of(&self, fact: &ThreadFact) -> Option<ContactId> {
        let live = |thread_id| self.index().live_of(thread_id).map(|it| it.contact_id);
        match fact {
            ThreadFact::MessageAdded { thread_id, message_id, kind, .. } => {
                live(thread_id).or_else(|| contact_opened_by(message_id).filter(|_| kind.needs_answer()))
            }
            ThreadFact::CaseChanged { thread_id, .. } => live(thread_id),
            _ => None,
        }
    }

    fn record_contact_at(&mut self, company_id: &CompanyId, at: Timestamp, facts: Vec<ContactFact>) {
        let Some(contact_id) = facts.first().map(|fact| fact.contact_id().clone()) else { return };
        let before = self.index().live(&contact_id);
        // A contact without a thread stays, and ends, in its cell.
        if before.is_none() && !self.may_record(company_id) {
            return;
        }
        let name = format!("c-{}", name_of(contact_id.as_str()));
        let first =
            self.index().sequence(contact_id.as_str()).max(self.index().copied_sequence(&contact_id)) + 1;
        let mut record = Vec::with_capacity(facts.len());
        for (sequence, fact) in (first..).zip(facts) {
            let meta = self.meta(&name, sequence, contact_id.to_string());
            let mut recorded =
                Recorded { meta: Meta { correlation_id: Some(contact_id.clone()), ..meta }, fact };
            (self.seal)(company_id, &mut recorded);
            // Only now, because the time selects the key, and that of an earlier day may have been destroyed.
            recorded.meta.occurred_at = at;
            record.push(recorded);
        }
        fold_contacts(self.rows, &record);
        let after = self.index().live(&contact_id);
        for contact in before.iter().chain(&after) {
            self.outputs.changed_desks.extend(contact.agent_ids().cloned());
            self.outputs.changed_threads.extend(contact.thread_id().cloned());
        }
        self.schedule(&contact_id);
        self.outputs.contacts.extend(record);
    }

    fn record_contact(&mut self, company_id: &CompanyId, facts: Vec<ContactFact>) {
        self.record_contact_at(company_id, self.now, facts);
    }

    /// Event ids are a function of stream and sequence, as media's are, so an adopted contact's chain of causes goes on.
    fn meta(&self, name: &str, sequence: u64, stream: String) -> Meta {
        let event_id = |sequence: u64| {
            EventId::from_name(&format!("{name}-{sequence}"))
                .expect("a generated name and a number fit an id")
        };
        Meta {
            event_id: event_id(sequence),
            cell: self.state.cell,
            stream,
            sequence,
            occurred_at: self.now,
            recorded_at: self.now,
            correlation_id: None,
            causation_id: (sequence > 1).then(|| event_id(sequence - 1)),
            traceparent: self.traceparent.to_owned(),
        }
    }
}

/// The contact's id follows from the message's, so a decision that is completed after a crash opens the same contact.
fn contact_opened_by(message_id: &MessageId) -> Option<ContactId> {
    ContactId::from_name(name_of(message_id.as_str())).ok()
}

/// An id without its prefix.
fn name_of(id: &str) -> &str {
    id.split_once('_').map_or(id, |(_, name)| name)
}

/// The SHA-256 digest of a text, in hex.
pub fn hex_digest(text: &str) -> String {
    Sha256::digest(text).iter().fold(String::with_capacity(64), |mut hex, byte| {
        let _ = write!(hex, "{byte:02x}");
        hex
    })
}
