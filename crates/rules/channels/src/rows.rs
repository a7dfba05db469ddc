//! An ordered key-value table, and the keys of the rows in it.

use std::collections::BTreeMap;

use trunkline_model::kernel::{Saved, restored, saved};

/// The direction of a range.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Order {
    /// Smallest key first.
    Ascending,
    /// Largest key first.
    Descending,
}

/// Reads a table. An implementation that fails remembers the error and answers as if the row were absent; its user then discards
/// the whole result.
pub trait Rows {
    /// The row of a key.
    fn get(&self, key: &str) -> Option<Vec<u8>>;
    /// At most `count_max` rows with `from <= key < to`.
    fn range(&self, from: &str, to: &str, order: Order, count_max: usize) -> Vec<Vec<u8>>;
}

/// Changes a table.
pub trait RowsMut: Rows {
    /// Writes or replaces a row.
    fn put(&mut self, key: &str, row: Vec<u8>);
    /// Deletes a row, if it exists.
    fn remove(&mut self, key: &str);
}

impl Rows for BTreeMap<String, Vec<u8>> {
    fn get(&self, key: &str) -> Option<Vec<u8>> {
        BTreeMap::get(self, key).cloned()
    }

    fn range(&self, from: &str, to: &str, order: Order, count_max: usize) -> Vec<Vec<u8>> {
        let rows = BTreeMap::range(self, from.to_owned()..to.to_owned()).map(|(_, row)| row.clone());
        match order {
            Order::Ascending => rows.take(count_max).collect(),
            Order::Descending => rows.rev().take(count_max).collect(),
        }
    }
}

impl RowsMut for BTreeMap<String, Vec<u8>> {
    fn put(&mut self, key: &str, row: Vec<u8>) {
        self.insert(key.to_owned(), row);
    }

    fn remove(&mut self, key: &str) {
        BTreeMap::remove(self, key);
    }
}

pub(crate) fn read<T: Saved>(rows: &dyn Rows, key: &str) -> Option<T> {
    restored(&rows.get(key)?)
}

pub(crate) fn write(rows: &mut dyn RowsMut, key: &str, value: &impl Saved) {
    rows.put(key, saved(value));
}

/// The rows with `from <= key < to`.
pub(crate) fn between<T: Saved>(
    rows: &dyn Rows,
    from: &str,
    to: &str,
    order: Order,
    count_max: usize,
) -> Vec<T> {
    if from >= to {
        return Vec::new();
    }
    rows.range(from, to, order, count_max).iter().filter_map(|row| restored(row)).collect()
}

/// The rows whose keys begin with `prefix`.
pub(crate) fn below<T: Saved>(rows: &dyn Rows, prefix: &str, order: Order, count_max: usize) -> Vec<T> {
    between(rows, prefix, &end_of(prefix), order, count_max)
}

/// A key after all that begin with `prefix`. No id, digest or number contains a tilde.
pub(crate) fn end_of(prefix: &str) -> String {
    format!("{prefix}~")
}

/// The keys. Numbers and times have leading zeros, so that keys sort as they do.
pub(crate) mod key {
    use trunkline_model::vocabulary::{
        AgentId, CompanyId, ContactId, CustomerId, InboxId, OfferId, QueueId, ThreadId, Timestamp,
    };

    macro_rules! keys {
        ($($(#[$doc:meta])* $name:ident($($part:ident: $type:ty),*) $format:literal;)*) => {$(
            $(#[$doc])*
            pub(crate) fn $name($($part: $type),*) -> String {
                format!($format, $($part),*)
            }
        )*};
    }

    keys! {
        /// The number of a stream's last fact.
        sequence(stream: &str) "sequence/{}";
        thread(thread_id: &ThreadId) "thread/{}";
        work(thread_id: &ThreadId) "work/{}";
        /// A thread with messages that the contacts log does not have yet.
        uncounted(thread_id: &ThreadId) "uncounted/{}";
        /// An erased thread whose objects may still exist.
        unpurged(thread_id: &ThreadId) "unpurged/{}";
        messages(thread_id: &ThreadId) "message/{}/";
        message(thread_id: &ThreadId, number: u64) "message/{}/{:020}";
        dedup(digest: &str) "dedup/{}";
        reference(digest: &str) "reference/{}";
        outbox(inbox_id: &InboxId) "outbox/{}/";
        outgoing(inbox_id: &InboxId, thread_id: &ThreadId, number: u64) "outbox/{}/{}/{:020}";
        latest_thread(inbox_id: &InboxId, customer_id: &CustomerId) "latest/{}/{}";
        customer_threads(customer_id: &CustomerId) "customer/{}/";
        customer_thread(customer_id: &CustomerId, thread_id: &ThreadId) "customer/{}/{}";
        mentions(customer_id: &CustomerId) "mention/{}/";
        mention(customer_id: &CustomerId, thread_id: &ThreadId) "mention/{}/{}";
        company_threads(company_id: &CompanyId) "age/{}/";
        thread_age(company_id: &CompanyId, last_at_ms: i64, thread_id: &ThreadId) "age/{}/{:020}/{}";
        cases(company_id: &CompanyId) "case/{}/";
        case(company_id: &CompanyId, number: u64) "case/{}/{:020}";
        case_token(digest: &str) "token/{}";
        links(customer_id: &CustomerId) "link/{}/";
        link(customer_id: &CustomerId, other: &CustomerId) "link/{}/{}";
        opt_out(inbox_id: &InboxId, customer_id: &CustomerId) "optout/{}/{}";
        last_receipt(inbox_id: &InboxId, customer_id: &CustomerId) "receipt/{}/{}";
        position(inbox_id: &InboxId) "position/{}";
        contact(contact_id: &ContactId) "contact/{}";
        thread_contacts(thread_id: &ThreadId) "contacts/{}/";
        thread_contact(thread_id: &ThreadId, contact_id: &ContactId) "contacts/{}/{}";
        live(contact_id: &ContactId) "live/{}";
        desk(agent_id: &AgentId) "desk/{}/";
        desk_item(agent_id: &AgentId, contact_id: &ContactId) "desk/{}/{}";
        bot(inbox_id: &InboxId) "bot/{}/";
        bot_item(inbox_id: &InboxId, contact_id: &ContactId) "bot/{}/{}";
        queue(queue_id: &QueueId) "waiting/{}/";
        reservation(offer_id: &OfferId) "reservation/{}";
    }

    pub(crate) fn waiting(queue_id: &QueueId, enqueued_at: Timestamp, contact_id: &ContactId) -> String {
        format!("waiting/{queue_id}/{:020}/{contact_id}", enqueued_at.0)
    }
}
