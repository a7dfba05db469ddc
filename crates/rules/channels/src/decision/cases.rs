//! Cases: a thread's number, status, owner, due time, snooze and tags across its contacts.

use trunkline_model::facts::{Calendar, CaseHandling, CaseStatus, ThreadFact};
use trunkline_model::vocabulary::{AgentId, ContactId, MessageId, Millis, ThreadId, Timestamp};

use super::Decision;
use crate::index::Index;
use crate::records::{CaseRecord, ThreadRecord};
use crate::rejection::Rejection;

const MINUTE: Millis = Millis(60_000);

/// The texts of a case, which are in the store already.
#[derive(Debug, Clone)]
pub struct CaseContent {
    pub content_id: MessageId,
    pub token_digest: String,
    pub tag_digests: Vec<String>,
}

#[derive(Debug, Clone)]
pub struct CaseChange {
    /// The content of the case from which the new content was made; `None` for a new case.
    pub based_on: Option<MessageId>,
    pub content: CaseContent,
    /// `None` keeps the status.
    pub status: Option<CaseStatus>,
    pub due_at: FieldChange<Timestamp>,
    /// A new case belongs to its agent unless this says otherwise.
    pub owner_id: FieldChange<AgentId>,
    pub snoozed_until: FieldChange<Timestamp>,
}

impl CaseChange {
    /// How far ahead a due time or the end of a snooze may be.
    pub const AHEAD_MAX: Millis = Millis(120 * 86_400_000);
}

/// What a change does to an optional field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FieldChange<T> {
    Keep,
    Remove,
    Set(T),
}

impl<T> FieldChange<T> {
    fn applied_to(self, current: Option<T>) -> Option<T> {
        match self {
            Self::Keep => current,
            Self::Remove => None,
            Self::Set(value) => Some(value),
        }
    }
}

/// Checks that a thread's `latest` case is the one that a request means: that of `meant_number`, a new one for zero, and without a
/// number any but a closed one. Returns the case if the request only repeats its closing.
///
/// # Errors
/// When the thread has another case by now.
pub fn check_meant_case(
    latest: Option<&CaseRecord>,
    meant_number: Option<u64>,
    status: Option<CaseStatus>,
) -> Result<Option<&CaseRecord>, Rejection> {
    let is_meant = meant_number.is_none_or(|number| number == latest.map_or(0, |it| it.case_number));
    match latest.filter(|it| it.status == CaseStatus::Closed) {
        None if is_meant => Ok(None),
        Some(_) if meant_number == Some(0) => Ok(None),
        Some(closed) if is_meant && status == Some(CaseStatus::Closed) => Ok(Some(closed)),
        _ => Err(Rejection::CaseChanged),
    }
}

/// The instant at which `working_time` of a calendar's open hours has passed; `None` if that is more than 120 days ahead.
pub fn due_at(calendar: Option<&Calendar>, from: Timestamp, working_time: Millis) -> Option<Timestamp> {
    let (mut at, mut left) = (from, working_time.0);
    let Some(calendar) = calendar else {
        return (working_time <= CaseChange::AHEAD_MAX).then(|| from + working_time);
    };
    // Opening hours begin and end on whole minutes.
    while at.since(from) <= CaseChange::AHEAD_MAX {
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

impl Index<'_> {
    pub fn unclosed_case(self, thread: &ThreadRecord) -> Option<CaseRecord> {
        self.case_of(thread).filter(|it| it.status != CaseStatus::Closed)
    }

    /// Whether a rule's tags or a split open a case for a thread.
    pub fn may_open_case(self, thread: &ThreadRecord) -> bool {
        thread.case_number == 0 && self.merge_target(&thread.thread_id).is_none()
    }

    /// The case whose status a status page shows: that of the target, if the case was closed by a merge.
    pub fn shown_case(self, case: &CaseRecord) -> CaseRecord {
        let is_latest = self.thread(&case.thread_id).is_some_and(|it| it.case_number == case.case_number);
        let of_target =
            self.merge_target(&case.thread_id).filter(|_| is_latest).and_then(|it| self.case_of(&it));
        of_target.unwrap_or_else(|| case.clone())
    }
}

impl Decision<'_> {
    /// Changes the case of a contact's thread. Opens one if the thread has none, or only a closed one. An agent may still do so in
    /// wrap-up, until the thread has another contact than that of the waiting case.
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
        let returned =
            self.index().live_of(&thread_id).is_some_and(|it| it.is_return() && self.is_unaccepted(&it));
        if self.index().work(&thread_id).contact_id.as_ref() != Some(contact_id) && !returned {
            return Err(Rejection::NotTheirs);
        }
        self.apply_change(agent_id, &thread_id, change)
    }

    /// As [`Decision::save_case`], for any thread within the agent's scope.
    ///
    /// # Errors
    /// Unless there is such a thread, or when the change is not valid.
    pub fn change_case(
        &mut self,
        agent_id: &AgentId,
        thread_id: &ThreadId,
        change: CaseChange,
    ) -> Result<CaseRecord, Rejection> {
        self.case_scope().thread(self.index(), agent_id, thread_id)?;
        self.apply_change(agent_id, thread_id, change)
    }

    pub(super) fn apply_change(
        &mut self,
        agent_id: &AgentId,
        thread_id: &ThreadId,
        change: CaseChange,
    ) -> Result<CaseRecord, Rejection> {
        let thread = self.writable(thread_id)?;
        if self.index().merge_target(thread_id).is_some() {
            return Err(Rejection::ThreadMerged);
        }
        let current = self.index().unclosed_case(&thread);
        if current.as_ref().map(|case| &case.content_id) != change.based_on.as_ref() {
            return Err(Rejection::CaseChanged);
        }
        let base = current.unwrap_or_else(|| self.next_case(&thread, change.content.content_id.clone()));
        let status = change.status.unwrap_or(base.status);
        let finished = matches!(status, CaseStatus::Solved | CaseStatus::Closed);
        if finished && matches!(change.snoozed_until, FieldChange::Set(_)) {
            return Err(Rejection::NotSnoozable);
        }
        let owner_id =
            base.handling.as_ref().map_or(Some(agent_id), |it| it.owner_agent_id.as_ref()).cloned();
        if let FieldChange::Set(new_id) = &change.owner_id
            && owner_id.as_ref() != Some(new_id)
            && !self.case_scope().covers(new_id, &thread.company_id)
        {
            return Err(Rejection::CannotOwn);
        }
        let rescheduled = status != base.status
            || change.due_at != FieldChange::Keep
            || change.snoozed_until != FieldChange::Keep;
        let snoozed_until = base.snoozed_until().filter(|at| !finished && (*at > self.now || !rescheduled));
        let handling = CaseHandling {
            owner_agent_id: change.owner_id.applied_to(owner_id),
            snoozed_until: change.snoozed_until.applied_to(snoozed_until),
            tag_digests: change.content.tag_digests,
        };
        let case = CaseRecord {
            status,
            changed_at: self.now,
            due_at: change.due_at.applied_to(self.kept_due_at(&base, status)),
            content_id: change.content.content_id,
            token_digest: change.content.token_digest,
            handling: Some(handling),
            ..base.clone()
        };
        if rescheduled || case.owner_id() != base.owner_id() {
            self.withdraw_return(thread_id);
        }
        self.record_case(case.clone(), Some(agent_id));
        Ok(case)
    }

    /// Opens the first case of a thread, which the agent owns. Does nothing if the thread has one, or is merged.
    pub(super) fn open_case(
        &mut self,
        thread: &ThreadRecord,
        content: CaseContent,
        agent_id: Option<&AgentId>,
    ) {
        if self.index().may_open_case(thread) {
            let CaseContent { content_id, token_digest, tag_digests } = content;
            let handling =
                Some(CaseHandling { owner_agent_id: agent_id.cloned(), snoozed_until: None, tag_digests });
            self.record_case(
                CaseRecord { token_digest, handling, ..self.next_case(thread, content_id) },
                agent_id,
            );
        }
    }

    pub(super) fn close_case(&mut self, agent_id: &AgentId, case: CaseRecord) {
        let handling = case.handling.map(|it| CaseHandling { snoozed_until: None, ..it });
        self.record_case(CaseRecord { status: CaseStatus::Closed, handling, ..case }, Some(agent_id));
    }

    /// Opens a follow-up of a case that a merge has closed, with its due time.
    pub(super) fn resume_case(
        &mut self,
        thread: &ThreadRecord,
        closed: CaseRecord,
        agent_id: Option<&AgentId>,
    ) {
        let next = self.next_case(thread, closed.content_id);
        self.record_case(CaseRecord { due_at: closed.due_at, handling: closed.handling, ..next }, agent_id);
    }

    /// A person's message reopens a case as a failed reply does, and opens a follow-up of a closed one. A merged thread has its target's.
    pub(super) fn reopen_or_follow_case(&mut self, thread: &ThreadRecord) {
        let target = self.index().merge_target(&thread.thread_id);
        let thread = target.as_ref().unwrap_or(thread);
        match self.index().case_of(thread) {
            Some(closed) if closed.status == CaseStatus::Closed => {
                let next = self.next_case(thread, closed.content_id);
                self.record_case(CaseRecord { handling: closed.handling, ..next }, None);
            }
            _ => self.reopen_case(thread),
        }
    }

    /// Reopens a waiting or solved case, and ends a snooze.
    pub(super) fn reopen_case(&mut self, thread: &ThreadRecord) {
        let target = self.index().merge_target(&thread.thread_id);
        let Some(case) = self.index().unclosed_case(target.as_ref().unwrap_or(thread)) else { return };
        if case.status != CaseStatus::Open || case.snoozed_until().is_some() {
            let due_at = self.kept_due_at(&case, CaseStatus::Open);
            let handling = case.handling.map(|it| CaseHandling { snoozed_until: None, ..it });
            self.record_case(CaseRecord { status: CaseStatus::Open, due_at, handling, ..case }, None);
        }
    }

    /// A case that is reopened is not overdue by a time that passed while the company had nothing to do.
    fn kept_due_at(&self, case: &CaseRecord, status: CaseStatus) -> Option<Timestamp> {
        let reopened = status == CaseStatus::Open && case.status != CaseStatus::Open;
        case.due_at.filter(|at| !reopened || *at > self.now)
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
            handling: None,
            snoozed_at: self.now,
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
            handling: case.handling,
        });
    }
}
