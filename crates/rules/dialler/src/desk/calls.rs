//! Follows the inbound calls, manual calls and callbacks of the companies that have numbers.
//!
//! The contacts log and the agents log may be folded in any order, and either begins a call's row. A company counts from its first
//! fact in the campaigns log on, so rows that are rebuilt may miss a call that no earlier owner has seen.

use trunkline_model::facts::{AgentFact, ContactFact, Recorded};
use trunkline_model::kernel::rows::{Order, RowsMut, below, between, read, write};
use trunkline_model::vocabulary::{
    AgentId, AttemptId, Channel, CompanyId, ContactId, Millis, Party, PhoneNumber, QueueId, Timestamp,
};

use crate::OtherCall;
use crate::fold::{note_agent_fact, note_contact_fact};
use crate::index::{Index, key};
use crate::records::CallProgress;

/// A call outlasts an outage of the dialler of this length.
const KEPT_MS: Millis = Millis::from_secs(3 * 86_400);
/// How many old calls each new one removes. The fold does that, because a standby decides nothing.
const REMOVED_COUNT: usize = 4;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeskCall {
    pub contact_id: ContactId,
    pub company_id: CompanyId,
    /// The person's, as the contacts log has it.
    pub number: Option<PhoneNumber>,
    /// `None` until the owner has opened the number; empty if it is erased.
    pub(crate) number_digest: Option<String>,
    /// When it first entered a queue, or was last dialled.
    pub(crate) began_at: Option<Timestamp>,
    pub(crate) inbound: bool,
    /// Whether the person has left the line, or never took it, while the contact waits for a callback.
    pub(crate) off_line: bool,
    pub(crate) queue_ids: Vec<QueueId>,
    pub(crate) agent_ids: Vec<AgentId>,
    /// The wrap-up codes of all its agents.
    pub(crate) codes: Vec<String>,
    pub(crate) progress: CallProgress,
}

trunkline_model::saved_records! {
    DeskCall { contact_id, company_id, number, number_digest, began_at, inbound, off_line, queue_ids, agent_ids, codes, progress }
}

impl DeskCall {
    /// Whether the person has talked to an agent.
    pub(crate) fn is_connected(&self) -> bool {
        !self.progress.connected.is_empty() && (self.inbound || self.progress.answered_at.is_some())
    }

    /// Whether it waits for [`Decision::match_call`](crate::Decision::match_call).
    pub fn is_unmatched(&self) -> bool {
        self.began_at.is_some() && self.number.is_some() && self.number_digest.is_none()
    }

    pub(crate) fn has_agent(&self, agent_id: &AgentId) -> bool {
        self.agent_ids.contains(agent_id) || self.progress.connected.iter().any(|it| it.0 == *agent_id)
    }

    /// Whether the logs may be about to show that an agent has it.
    pub fn awaits(&self, agent_id: &AgentId) -> bool {
        let begun = self.began_at.is_some() || !self.progress.connected.is_empty();
        self.progress.ended_at.is_none() && !(begun && self.has_agent(agent_id))
    }

    pub(crate) fn digest(&self) -> Option<&String> {
        self.number_digest.as_ref().filter(|it| !it.is_empty())
    }

    /// The row that asks the owner for work, if there is any.
    pub(crate) fn work_key(&self) -> Option<String> {
        let at_ms = self.began_at?.0;
        if self.is_unmatched() {
            return Some(key::unmatched(at_ms, self.contact_id.as_str()));
        }
        self.digest().filter(|_| !self.codes.is_empty()).map(|_| key::coded(at_ms, &self.contact_id))
    }
}

impl Index<'_> {
    pub fn desk_call(self, contact_id: &ContactId) -> Option<DeskCall> {
        read(self.0, &key::desk_call(contact_id))
    }

    /// The newest come first, because a new owner has all earlier ones again.
    pub fn unmatched_calls(self, count_max: usize) -> Vec<DeskCall> {
        self.desk_calls(key::UNMATCHED, count_max)
    }

    pub(crate) fn desk_calls(self, prefix: &str, count_max: usize) -> Vec<DeskCall> {
        below(self.0, prefix, Order::Descending, count_max)
            .iter()
            .filter_map(|it| self.desk_call(it))
            .collect()
    }
}

pub(crate) fn store_desk_call(rows: &mut dyn RowsMut, before: &DeskCall, call: &DeskCall) {
    before.work_key().inspect(|key| rows.remove(key));
    call.work_key().inspect(|key| write(rows, key, &call.contact_id));
    write(rows, &key::desk_call(&call.contact_id), call);
}

fn open_call(rows: &mut dyn RowsMut, at: Timestamp, contact_id: &ContactId, company_id: &CompanyId) {
    let key = key::desk_call(contact_id);
    if AttemptId::of_contact(contact_id).is_some()
        || !Index(&*rows).has_numbers(company_id)
        || rows.get(&key).is_some()
    {
        return;
    }
    let call = DeskCall {
        contact_id: contact_id.clone(),
        company_id: company_id.clone(),
        number: None,
        number_digest: None,
        began_at: None,
        inbound: false,
        off_line: false,
        queue_ids: Vec::new(),
        agent_ids: Vec::new(),
        codes: Vec::new(),
        progress: CallProgress::default(),
    };
    write(rows, &key, &call);
    write(rows, &key::desk_call_time(at.0, contact_id.as_str()), &(at, contact_id.clone()));
    let until = key::desk_call_time((at - KEPT_MS).0.max(0), "");
    for (filed_at, old_id) in between::<(Timestamp, ContactId)>(
        &*rows,
        key::DESK_CALL_TIMES,
        &until,
        Order::Ascending,
        REMOVED_COUNT,
    ) {
        rows.remove(&key::desk_call_time(filed_at.0, old_id.as_str()));
        let Some(old) = Index(&*rows).desk_call(&old_id) else { continue };
        // A callback is dialled long after its contact has arrived.
        if let Some(began_at) = old.began_at.filter(|it| at.since(*it) < KEPT_MS) {
            write(rows, &key::desk_call_time(began_at.0, old_id.as_str()), &(began_at, old_id));
        } else {
            old.work_key().inspect(|key| rows.remove(key));
            rows.remove(&key::desk_call(&old_id));
        }
    }
}

fn change_call(rows: &mut dyn RowsMut, contact_id: &ContactId, change: impl FnOnce(&mut DeskCall)) {
    let Some(before) = Index(&*rows).desk_call(contact_id) else { return };
    let mut call = before.clone();
    change(&mut call);
    if call != before {
        store_desk_call(rows, &before, &call);
    }
}

/// Follows [`fold_other_calls`](crate::fold_other_calls), which keeps the number of an outbound call.
pub fn fold_desk_contacts(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<ContactFact>) {
    let (at, contact_id, mut outbound) = (meta.occurred_at, fact.contact_id(), None::<OtherCall>);
    match fact {
        ContactFact::ContactArrived { company_id: Some(company_id), caller: Some(_), .. } => {
            open_call(rows, at, contact_id, company_id)
        }
        ContactFact::CallbackBegun { .. } => {
            outbound = read(&*rows, &key::outbound(contact_id));
            outbound.iter().for_each(|it| open_call(rows, at, contact_id, &it.company_id));
        }
        _ => {}
    }
    change_call(rows, contact_id, |call| {
        note_contact_fact(&mut call.progress, at, fact);
        match fact {
            ContactFact::ContactArrived { caller, .. } => {
                (call.number, call.inbound) = (caller.clone(), true)
            }
            // The contact did not begin with the person's call.
            ContactFact::ContactDescribed { .. } if call.began_at.is_none() => {
                (call.number, call.inbound) = (None, false)
            }
            ContactFact::ContactQueueRequested { queue_id, .. }
            | ContactFact::ContactConnected { queue_id, .. } => {
                add_new(&mut call.queue_ids, queue_id);
                call.began_at = call.began_at.or(call.inbound.then_some(at));
            }
            ContactFact::CallbackBegun { .. } => {
                (call.number, call.number_digest) = (outbound.map(|it| it.number), None);
                (call.began_at, call.inbound, call.off_line) = (Some(at), false, false);
            }
            ContactFact::LegAnswered { party: Party::Caller, .. } if !call.inbound => {
                call.progress.answered_at = Some(at)
            }
            ContactFact::CallbackPromised { .. } | ContactFact::CallbackFailed { .. } => call.off_line = true,
            _ => {}
        }
    });
}

pub fn fold_desk_agents(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<AgentFact>) {
    let Some(contact_id) = fact.contact_id() else { return };
    if let AgentFact::AgentReserved { company_id, channel: Channel::Voice, .. } = fact {
        open_call(rows, meta.occurred_at, contact_id, company_id);
    }
    change_call(rows, contact_id, |call| {
        note_agent_fact(&mut call.progress, fact);
        match fact {
            AgentFact::AgentReserved { queue_id, .. } => add_new(&mut call.queue_ids, queue_id),
            AgentFact::ReservationAccepted { agent_id, .. } => add_new(&mut call.agent_ids, agent_id),
            AgentFact::WrapUpEnded { wrap_up_code, .. } if !wrap_up_code.is_empty() => {
                call.codes.push(wrap_up_code.clone())
            }
            _ => {}
        }
    });
}

fn add_new<T: Clone + PartialEq>(known: &mut Vec<T>, it: &T) {
    if !known.contains(it) {
        known.push(it.clone());
    }
}
