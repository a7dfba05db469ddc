//! The lists of cases and threads. A thread's rows in them are a function of its other rows, so the order of the logs does not matter.
//!
//! A thread has a row in its list's selection of all, in that of its owner, and in that of each tag. A page reads its own rows, and
//! those that it passes over: snoozed cases, and other owners' cases with its tag.

use trunkline_model::facts::{CaseStatus, CaseWorkReason, MessageKind};
use trunkline_model::vocabulary::{AgentId, CompanyId, CustomerId, Millis, ThreadId, Timestamp};

use crate::index::Index;
use crate::records::{CaseRecord, ThreadRecord};
use crate::rows::{Order, RowsMut, between, end_of, key, read, write};

/// A rank after every time.
const RANK_LAST: i64 = i64::MAX / 2;
/// A queue that has turned a case away would do so again at once.
const RETURN_AGAIN_AFTER: Millis = Millis::from_secs(15 * 60);
/// How many rows are read at once.
const CHUNK_LEN: usize = 128;
/// The cases that will return, by that time. It has only the selection of all.
const RETURNS: &str = "returns";
/// The threads whose customers will be asked for a rating, by that time. It has only the selection of all.
const SURVEYS: &str = "surveys";
const ALL: &str = "all";
const UNOWNED: &str = "unowned";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CaseList {
    Open,
    Waiting,
    Snoozed,
    Overdue,
    Undelivered,
    Solved,
    Filed,
    Spam,
    Blocked,
}

impl CaseList {
    const fn rows_name(self) -> &'static str {
        match self {
            Self::Open | Self::Overdue => "open",
            Self::Waiting => "waiting",
            Self::Snoozed => "snoozed",
            Self::Undelivered => "undelivered",
            Self::Solved => "solved",
            Self::Filed => "filed",
            Self::Spam => "spam",
            Self::Blocked => "blocked",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ownership<'a> {
    Any,
    Agent(&'a AgentId),
    Unowned,
}

#[derive(Debug, Clone, Copy)]
pub struct ListQuery<'a> {
    pub company_id: &'a CompanyId,
    pub list: CaseList,
    pub ownership: Ownership<'a>,
    pub tag_digest: Option<&'a str>,
    /// The rank and the thread of the last row of the previous page.
    pub after: Option<(i64, &'a str)>,
    pub now: Timestamp,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListRow {
    /// A list is in the order of its ranks, and then of its threads.
    pub rank: i64,
    pub thread_id: ThreadId,
    owner_id: Option<AgentId>,
    snoozed_until: Option<Timestamp>,
}

impl<'a> Index<'a> {
    /// The rows of a list, in order.
    pub fn case_list(self, query: ListQuery<'a>) -> impl Iterator<Item = ListRow> {
        let ListQuery { company_id, list, ownership, tag_digest, after, now } = query;
        let selection = match (tag_digest, ownership) {
            (Some(digest), _) => digest,
            (None, Ownership::Any) => ALL,
            (None, Ownership::Agent(agent_id)) => agent_id.as_str(),
            (None, Ownership::Unowned) => UNOWNED,
        };
        let prefix = key::list(company_id, list.rows_name(), selection);
        let future = row_key(&prefix, now.0 + 1, "");
        let from =
            after.map_or_else(|| prefix.clone(), |(rank, thread_id)| key_after(&prefix, rank, thread_id));
        let (from, to) = match list {
            CaseList::Overdue => (from, future),
            CaseList::Snoozed => (from.max(future), end_of(&prefix)),
            _ => (from, end_of(&prefix)),
        };
        let hides_snoozed = matches!(list, CaseList::Open | CaseList::Waiting);
        self.list_rows(prefix, from, to).filter(move |row| {
            let owned = match ownership {
                Ownership::Any => true,
                Ownership::Agent(agent_id) => row.owner_id.as_ref() == Some(agent_id),
                Ownership::Unowned => row.owner_id.is_none(),
            };
            owned && !(hides_snoozed && row.snoozed_until > Some(now))
        })
    }

    /// The threads of a company whose cases should have returned by now.
    pub(crate) fn returning_threads(
        self,
        company_id: &CompanyId,
        now: Timestamp,
    ) -> impl Iterator<Item = ThreadId> + use<'a> {
        let prefix = key::list(company_id, RETURNS, ALL);
        let (from, to) = (prefix.clone(), row_key(&prefix, now.0 + 1, ""));
        self.list_rows(prefix, from, to).map(|row| row.thread_id)
    }

    /// The threads of a company whose surveys fell due in a period.
    pub(crate) fn surveyed_threads(
        self,
        company_id: &CompanyId,
        (from, until): (Timestamp, Timestamp),
    ) -> impl Iterator<Item = ThreadId> + use<'a> {
        let prefix = key::list(company_id, SURVEYS, ALL);
        let (from, to) = (row_key(&prefix, from.0.max(0), ""), row_key(&prefix, until.0 + 1, ""));
        self.list_rows(prefix, from, to).map(|row| row.thread_id)
    }

    /// When and why a thread's case next returns; `None` also while the thread waits or has an agent.
    pub(crate) fn next_return(self, case: &CaseRecord) -> Option<(Timestamp, CaseWorkReason)> {
        let work = self.work(&case.thread_id);
        let (at, reason) = case.next_return(work.accepted.map(|it| it.0))?;
        let next = (work.unserved_at.map_or(at, |it| at.max(it + RETURN_AGAIN_AFTER)), reason);
        self.live_of(&case.thread_id).is_none_or(|it| it.is_with_bot()).then_some(next)
    }

    fn list_rows(self, prefix: String, from: String, to: String) -> impl Iterator<Item = ListRow> + use<'a> {
        let mut from = Some(from);
        let next_chunk = move || {
            let rows: Vec<ListRow> = between(self.0, &from.take()?, &to, Order::Ascending, CHUNK_LEN);
            from = rows.get(CHUNK_LEN - 1).map(|last| key_after(&prefix, last.rank, last.thread_id.as_str()));
            Some(rows)
        };
        std::iter::from_fn(next_chunk).flatten()
    }

    /// The lists that have a thread, each with its rank.
    fn lists_of(self, thread: &ThreadRecord, case: Option<&CaseRecord>) -> Vec<(CaseList, i64)> {
        let newest_first = |at: Timestamp| RANK_LAST - at.0;
        let mut lists = Vec::new();
        // The target of a merge stands for its threads.
        if let Some(case) = case.filter(|_| self.merge_target(&thread.thread_id).is_none()) {
            lists.push(match case.status {
                CaseStatus::Open => {
                    (CaseList::Open, case.due_at.map_or(RANK_LAST + thread.opened_at.0, |at| at.0))
                }
                CaseStatus::Waiting => (CaseList::Waiting, case.changed_at.0),
                CaseStatus::Solved | CaseStatus::Closed => (CaseList::Solved, newest_first(case.changed_at)),
            });
            lists.extend(case.snoozed_until().map(|at| (CaseList::Snoozed, at.0)));
        }
        let work = self.work(&thread.thread_id);
        let untouched = case.is_none() && thread.last_incoming_number == 0 && thread.last_reply_number == 0;
        let filed = untouched
            && self.message(&thread.thread_id, 1).is_some_and(|it| it.kind == MessageKind::Automatic);
        let (accepted_at, screened_at) =
            (work.accepted.map(|it| it.0), read::<Timestamp>(self.0, &key::spam(&thread.thread_id)));
        let spam = work.spam_at >= Some(thread.last_at).max(accepted_at)
            || screened_at.is_some() && screened_at >= accepted_at;
        let blocked = self.is_blocked(&thread.customer_id)
            && self.customer_threads(&thread.customer_id, 1).contains(&thread.thread_id);
        let others = [
            (CaseList::Undelivered, thread.undelivered_number > 0),
            (CaseList::Filed, filed),
            (CaseList::Spam, spam),
            (CaseList::Blocked, blocked),
        ];
        lists.extend(others.into_iter().filter(|it| it.1).map(|it| (it.0, newest_first(thread.last_at))));
        lists
    }

    /// All rows that a thread has in lists, with their keys.
    fn rows_of(self, thread: &ThreadRecord) -> Vec<(String, ListRow)> {
        let case = self.case_of(thread);
        let handling = case.as_ref().and_then(|it| it.handling.clone()).unwrap_or_default();
        let row = |list: &str, selection: &str, rank: i64| {
            let key =
                row_key(&key::list(&thread.company_id, list, selection), rank, thread.thread_id.as_str());
            let (thread_id, owner_id) = (thread.thread_id.clone(), handling.owner_agent_id.clone());
            (key, ListRow { rank, thread_id, owner_id, snoozed_until: handling.snoozed_until })
        };
        let owner = handling.owner_agent_id.as_ref().map_or(UNOWNED, AgentId::as_str);
        let mut rows = Vec::new();
        for (list, rank) in self.lists_of(thread, case.as_ref()) {
            let selections = [ALL, owner].into_iter().chain(handling.tag_digests.iter().map(String::as_str));
            rows.extend(selections.map(|selection| row(list.rows_name(), selection, rank)));
        }
        rows.extend(self.unsent_survey(thread).and_then(|it| it.due_at).map(|at| row(SURVEYS, ALL, at.0)));
        rows.extend(case.and_then(|it| self.next_return(&it)).map(|(at, _)| row(RETURNS, ALL, at.0)));
        rows
    }
}

/// Brings a thread's rows in the lists up to date. The folds call it after each fact that may change them.
pub(crate) fn relist(rows: &mut dyn RowsMut, thread_id: &ThreadId) {
    let index = Index(&*rows);
    let thread = index.thread(thread_id).filter(|it| !it.erased);
    let new = thread.map(|it| index.rows_of(&it)).unwrap_or_default();
    let old: Vec<(String, ListRow)> = read(&*rows, &key::listed(thread_id)).unwrap_or_default();
    if new == old {
        return;
    }
    old.iter().filter(|it| !new.contains(it)).for_each(|(key, _)| rows.remove(key));
    new.iter().filter(|it| !old.contains(it)).for_each(|(key, row)| write(rows, key, row));
    if new.is_empty() {
        rows.remove(&key::listed(thread_id));
    } else {
        write(rows, &key::listed(thread_id), &new);
    }
}

/// The list of blocked senders has the newest thread of each. The folds call this when a customer has got or lost a thread.
pub(crate) fn relist_blocked(rows: &mut dyn RowsMut, customer_id: &CustomerId) {
    if Index(&*rows).is_blocked(customer_id) {
        Index(&*rows).customer_threads(customer_id, 2).iter().for_each(|it| relist(rows, it));
    }
}

fn row_key(prefix: &str, rank: i64, thread_id: &str) -> String {
    format!("{prefix}{rank:020}/{thread_id}")
}

/// A space sorts before every character of an id.
fn key_after(prefix: &str, rank: i64, thread_id: &str) -> String {
    row_key(prefix, rank, thread_id) + " "
}

trunkline_model::saved_records! {
    ListRow { rank, thread_id, owner_id, snoozed_until }
}
