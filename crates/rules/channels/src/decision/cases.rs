//! Cases: a thread's number, status and due time across its contacts.

use trunkline_model::facts::{Calendar, CaseStatus, ThreadFact};
use trunkline_model::vocabulary::{AgentId, ContactId, MessageId, Millis, Timestamp};

use super::Decision;
use crate::records::{CaseRecord, ThreadRecord};
use crate::rejection::Rejection;

const MINUTE: Millis = Millis(60_000);
/// A calendar is searched for working time this far ahead.
const DUE_AHEAD_MAX: Millis = Millis(120 * 86_400_000);

#[derive(Debug, Clone)]
pub struct CaseChange {
    /// The content of the case from which the new content was made; `None` for a new case.
    pub based_on: Option<MessageId>,
    pub content_id: MessageId,
    pub token_digest: String,
    /// `None` keeps the status.
    pub status: Option<CaseStatus>,
    /// `None` keeps the due time.
    pub due_at: Option<Timestamp>,
}

/// The instant at which `working_time` of a calendar's open hours has passed; `None` if that is more than 120 days ahead.
pub fn due_at(calendar: Option<&Calendar>, from: Timestamp, working_time: Millis) -> Option<Timestamp> {
    let (mut at, mut left) = (from, working_time.0);
    let Some(calendar) = calendar else {
        return (working_time <= DUE_AHEAD_MAX).then(|| from + working_time);
    };
    // Opening hours begin and end on whole minutes.
    while at.since(from) <= DUE_AHEAD_MAX {
        let next = at.floor_to(MINUTE) + MINUTE;
        if calendar.open_at(at) == Ok(true) {
            if left <= next.since(at).0 {
                return Some(at + Millis(left));
            }
            left -= next.since(at).0;
        }
        at = next;
    }
    None
}

impl Decision<'_> {
    /// Changes the case of a contact's thread. Opens one if the thread has none, or only a closed one. An agent may still do so in
    /// wrap-up, until the thread has another contact.
    ///
    /// # Errors
    /// Unless the agent served the contact last, or when the case's texts changed after the agent's were based on them.
    pub fn save_case(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
        change: CaseChange,
    ) -> Result<CaseRecord, Rejection> {
        let contact = self.index().contact(contact_id).filter(|it| it.agent_ids.last() == Some(agent_id));
        let thread_id = contact.ok_or(Rejection::NotTheirs)?.thread_id;
        if self.index().work(&thread_id).contact_id.as_ref() != Some(contact_id) {
            return Err(Rejection::NotTheirs);
        }
        let thread = self.writable(&thread_id)?;
        let current = self.index().case_of(&thread).filter(|case| case.status != CaseStatus::Closed);
        if current.as_ref().map(|case| &case.content_id) != change.based_on.as_ref() {
            return Err(Rejection::CaseChanged);
        }
        let base = current.unwrap_or_else(|| self.next_case(&thread, change.content_id.clone()));
        let case = CaseRecord {
            status: change.status.unwrap_or(base.status),
            changed_at: self.now,
            due_at: change.due_at.or(base.due_at),
            content_id: change.content_id,
            token_digest: change.token_digest,
            ..base
        };
        self.record_case(case.clone(), Some(agent_id));
        Ok(case)
    }

    /// A person's message reopens a waiting or solved case, and opens a follow-up of a closed one.
    pub(super) fn reopen_case(&mut self, thread: &ThreadRecord) {
        let Some(case) = self.index().case_of(thread) else { return };
        let reopened = match case.status {
            CaseStatus::Open => return,
            CaseStatus::Waiting | CaseStatus::Solved => CaseRecord { status: CaseStatus::Open, ..case },
            CaseStatus::Closed => self.next_case(thread, case.content_id),
        };
        self.record_case(reopened, None);
    }

    fn next_case(&self, thread: &ThreadRecord, content_id: MessageId) -> CaseRecord {
        let newest = self.index().cases(&thread.company_id, u64::MAX, 1);
        CaseRecord {
            case_number: newest.first().map_or(0, |case| case.case_number) + 1,
            company_id: thread.company_id.clone(),
            thread_id: thread.thread_id.clone(),
            status: CaseStatus::Open,
            changed_at: self.now,
            due_at: None,
            content_id,
            token_digest: String::new(),
            previous_case_number: thread.case_number,
        }
    }

    fn record_case(&mut self, case: CaseRecord, agent_id: Option<&AgentId>) {
        self.record_thread(ThreadFact::CaseChanged {
            thread_id: case.thread_id,
            company_id: case.company_id,
            case_number: case.case_number,
            status: case.status,
            content_id: case.content_id,
            token_digest: case.token_digest,
            agent_id: agent_id.cloned(),
            previous_case_number: case.previous_case_number,
            due_at: case.due_at,
        });
    }
}
