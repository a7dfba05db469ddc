//! Folds merges, splits, corrected customers and blocks, and reads their rows.

use trunkline_model::facts::CaseStatus;
use trunkline_model::vocabulary::{CustomerId, ThreadId};

use crate::case_lists::{relist, relist_blocked};
use crate::index::Index;
use crate::records::{CaseRecord, ThreadRecord};
use crate::rows::{Order, RowsMut, below, key, read, write};

pub(super) fn merge_changed(rows: &mut dyn RowsMut, thread_id: &ThreadId, target_id: Option<&ThreadId>) {
    if let Some(former_id) = read::<ThreadId>(&*rows, &key::merge_target(thread_id)) {
        rows.remove(&key::merged_thread(&former_id, thread_id));
        rows.remove(&key::merge_target(thread_id));
        count_merge(rows, &former_id);
    }
    if let Some(target_id) = target_id {
        write(rows, &key::merged_thread(target_id, thread_id), thread_id);
        write(rows, &key::merge_target(thread_id), target_id);
        count_merge(rows, target_id);
        // The merge closes the case with its next fact.
        let case = Index(&*rows).thread(thread_id).and_then(|it| Index(&*rows).unclosed_case(&it));
        if case.is_some_and(|it| it.status != CaseStatus::Solved) {
            write(rows, &key::merged_pending(thread_id), thread_id);
        }
    } else {
        rows.remove(&key::merged_pending(thread_id));
    }
    relist(rows, thread_id);
}

fn count_merge(rows: &mut dyn RowsMut, target_id: &ThreadId) {
    let count: u64 = read(&*rows, &key::merge_count(target_id)).unwrap_or(0);
    write(rows, &key::merge_count(target_id), &(count + 1));
}

pub(super) fn split(rows: &mut dyn RowsMut, thread_id: &ThreadId, source_id: &ThreadId) {
    write(rows, &key::split_thread(source_id, thread_id), thread_id);
    write(rows, &key::split_source(thread_id), source_id);
}

/// The former customer stays among the others, so that an erasure still finds that person's messages.
pub(super) fn customer_changed(
    rows: &mut dyn RowsMut,
    thread_id: &ThreadId,
    customer_id: &CustomerId,
    number: u64,
) {
    let Some(mut thread) = Index(&*rows).thread(thread_id) else { return };
    let former_id = std::mem::replace(&mut thread.customer_id, customer_id.clone());
    write(rows, &key::customer_number(thread_id), &number);
    if former_id == *customer_id {
        return;
    }
    let latest = key::latest_thread(&thread.inbox_id, &former_id);
    if read::<ThreadId>(&*rows, &latest).as_ref() == Some(thread_id) {
        rows.remove(&latest);
    }
    rows.remove(&key::customer_thread(&former_id, thread_id));
    rows.remove(&key::mention(customer_id, thread_id));
    write(rows, &key::customer_thread(customer_id, thread_id), thread_id);
    write(rows, &key::mention(&former_id, thread_id), thread_id);
    thread.other_customer_ids.retain(|it| it != customer_id);
    thread.other_customer_ids.push(former_id.clone());
    write(rows, &key::thread(thread_id), &thread);
    relist(rows, thread_id);
    [&former_id, customer_id].into_iter().for_each(|it| relist_blocked(rows, it));
}

pub(super) fn block_changed(rows: &mut dyn RowsMut, customer_id: &CustomerId, blocked: bool) {
    match blocked {
        true => write(rows, &key::blocked(customer_id), customer_id),
        false => rows.remove(&key::blocked(customer_id)),
    }
    Index(&*rows).customer_threads(customer_id, 1).iter().for_each(|it| relist(rows, it));
}

/// An erased thread leaves its target, and frees the threads that were merged into it.
pub(super) fn erased(rows: &mut dyn RowsMut, thread_id: &ThreadId) {
    for merged_id in Index(&*rows).merged_thread_ids(thread_id).iter().chain([thread_id]) {
        merge_changed(rows, merged_id, None);
    }
    if let Some(source_id) = Index(&*rows).split_source_id(thread_id) {
        rows.remove(&key::split_thread(&source_id, thread_id));
    }
}

impl Index<'_> {
    /// It grows with each fact of a thread, and with each merge into it.
    pub fn revision(self, thread_id: &ThreadId) -> u64 {
        self.sequence(thread_id.as_str()) + read::<u64>(self.0, &key::merge_count(thread_id)).unwrap_or(0)
    }

    /// The thread into which a thread is merged. That one is merged into none.
    pub fn merge_target(self, thread_id: &ThreadId) -> Option<ThreadRecord> {
        self.thread(&read(self.0, &key::merge_target(thread_id))?)
    }

    /// The threads that are merged into a thread, oldest first.
    pub fn merged_thread_ids(self, target_id: &ThreadId) -> Vec<ThreadId> {
        below(self.0, &key::merged_threads(target_id), Order::Ascending, usize::MAX)
    }

    /// The case of a merged thread, if it was open or waiting until the merge closed it.
    pub(crate) fn case_closed_by_merge(self, thread_id: &ThreadId) -> Option<CaseRecord> {
        self.case_of(&self.thread(&read(self.0, &key::merged_pending(thread_id))?)?)
    }

    pub fn split_source_id(self, thread_id: &ThreadId) -> Option<ThreadId> {
        read(self.0, &key::split_source(thread_id))
    }

    /// The threads that were split from a thread, oldest first.
    pub fn split_thread_ids(self, source_id: &ThreadId) -> Vec<ThreadId> {
        below(self.0, &key::split_threads(source_id), Order::Ascending, usize::MAX)
    }

    /// The number of the message that names a thread's customer: its first, or the last correction.
    pub fn customer_number(self, thread_id: &ThreadId) -> u64 {
        read(self.0, &key::customer_number(thread_id)).unwrap_or(1)
    }
}
