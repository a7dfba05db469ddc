//! Writes a store of finished contacts without reading logs, for benchmarks with a long history.

use std::path::Path;

use trunkline_reporting_rules::ContactRecord;

use crate::rows::{StoredContact, talk_only};
use crate::store::{Checkpoint, DatabaseError, Store};

const BATCH_LEN: usize = 20_000;

/// Writes contacts into a new store in a data directory; gives how many. Blocks.
pub fn write(
    data_dir: &Path,
    contacts: impl IntoIterator<Item = ContactRecord>,
) -> Result<u64, DatabaseError> {
    let (store, _) = Store::open(&data_dir.join(crate::STORE_FILE))?;
    let (mut batch, mut count) = (Checkpoint::default(), 0);
    let mut contacts = contacts.into_iter().peekable();
    while let Some(record) = contacts.next() {
        let (contact_id, work) = (record.contact_id.clone(), talk_only(&record));
        batch
            .closed
            .push((contact_id, StoredContact { record: Some(record), work, ..StoredContact::default() }));
        count += 1;
        if batch.closed.len() == BATCH_LEN || contacts.peek().is_none() {
            store.apply(&batch)?;
            batch = Checkpoint { number: batch.number + 1, ..Checkpoint::default() };
        }
    }
    Ok(count)
}
