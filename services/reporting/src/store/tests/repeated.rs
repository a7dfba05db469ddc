//! A write that is repeated leaves the rows that one write leaves.

use futures::FutureExt as _;
use redb::{Key, ReadTransaction, ReadableTable, TableDefinition, Value};

use super::super::audio_quality::AUDIO_QUALITY;
use super::super::tables::*;
use super::*;
use crate::follow::SharedBook;
use crate::hosting::store_now;

fn rows_of<K: Key, V: Value>(read: &ReadTransaction, table: TableDefinition<K, V>) -> Vec<String> {
    let table = read.open_table(table).unwrap();
    let rows = table.iter().unwrap().map(Result::unwrap);
    rows.map(|(key, value)| format!("{:?} {:?}", key.value(), value.value())).collect()
}

/// Every row of the store, but for the number of its last checkpoint.
fn rows(store: &Store) -> Vec<String> {
    let read = store.file.reading().unwrap();
    assert_eq!(read.list_tables().unwrap().count(), 15, "every table is compared");
    let by_id = [META, MARKS, OPEN, OPEN_WORK, CLOSED, SHEETS].map(|it| rows_of(&read, it)).concat();
    let chunks = [HEADS, LINES, NUMBERS, IDS, STAYS].map(|it| rows_of(&read, it)).concat();
    let by_time = [QUARTERS, AUDIO_QUALITY].map(|it| rows_of(&read, it)).concat();
    let mut rows = [by_id, chunks, by_time, rows_of(&read, NAMES), rows_of(&read, VOICEMAILS)].concat();
    rows.retain(|it| !it.starts_with(&format!("{NUMBER_KEY:?}")));
    rows
}

/// Two days of calls. The next checkpoint evicts some, reopens one, and adds to stored quarter-hours and chunks.
fn before_a_checkpoint(dir: &Path, name: &str) -> StoreAndModel {
    let (mut twins, mut rng) = (StoreAndModel::new(&dir.join(name)), Rng(1));
    twins.directory(0, [revision(1, 0), DirectoryFact::CompanyDefined(samples::company("aurora"))]);
    let agents: [AgentId; 3] = [0, 1, 2].map(|n| id(&format!("agt_a{n}")));
    twins.agent(0, agents.iter().map(signed_in));
    let mut facts: Vec<_> = (0..20).flat_map(|n| story(&mut rng, n)).collect();
    facts.sort_by_key(|(at, _)| *at);
    let (half, last) = (facts.len() / 2, facts.last().unwrap().0);
    for (nth, (at, fact)) in facts.into_iter().enumerate() {
        match fact {
            Ok(fact) => twins.contact(at, [fact]),
            Err(facts) => twins.agent(at, facts),
        }
        if nth == half {
            twins.checkpoint();
        }
    }
    twins.agent(last, agents.iter().map(signed_out));
    let is_closed = |it: &String| twins.store.closed(&id(&format!("ctc_{it}"))).unwrap().is_some();
    let evicted = (0..20).map(|n| format!("c{n:04}")).find(is_closed).unwrap();
    twins.contact(last, [samples::call(&evicted).promised()]);
    twins
}

fn written_once(dir: &Path) -> Vec<String> {
    let mut twins = before_a_checkpoint(dir, "once");
    twins.checkpoint();
    rows(&twins.store)
}

#[test]
fn a_checkpoint_that_is_written_twice_counts_once() {
    let dir = tempfile::tempdir().unwrap();
    let (mut twins, company_id) = (before_a_checkpoint(dir.path(), "twice"), id("cmp_aurora"));
    let first = twins.book.checkpoint().unwrap();
    assert!(!first.closed.is_empty() && !first.recalled.is_empty() && !first.quarters.is_empty());
    // The book has not learned that the first write arrived, as after a failed sync.
    let lost = twins.store.apply(&first).unwrap();
    twins.checkpoint();
    twins.book.stored(&first, &lost);
    assert_eq!(rows(&twins.store), written_once(dir.path()));
    twins.agree(&company_id, 3 * 86_400_000);

    twins.contact(3 * 86_400_000, [samples::call("later").arrived()]);
    twins.checkpoint();
    let later = rows(&twins.store);
    twins.store.apply(&first).unwrap();
    assert_eq!(rows(&twins.store), later, "an overtaken checkpoint changes nothing");
}

#[test]
fn a_contact_that_is_closed_twice_counts_once() {
    let dir = tempfile::tempdir().unwrap();
    let mut twins = before_a_checkpoint(dir.path(), "twice");
    let first = twins.book.checkpoint().unwrap();
    twins.checkpoint();
    let again =
        Checkpoint { number: first.number + 1, closed: first.closed.clone(), ..Checkpoint::default() };
    twins.store.apply(&again).unwrap();
    assert_eq!(rows(&twins.store), written_once(dir.path()));
}

#[tokio::test]
async fn checkpoints_that_overlap_a_dropped_one_count_once() {
    let dir = tempfile::tempdir().unwrap();
    let mut twins = before_a_checkpoint(dir.path(), "overlapping");
    let book = SharedBook::new(std::mem::take(&mut twins.book));
    // An open transaction holds up the writes, as a slow disk does.
    let slow = twins.store.file.db().unwrap().begin_write().unwrap();
    assert!(store_now(&book).now_or_never().is_none());
    while !book.lock().reporting.agents.quarters().is_empty() {
        tokio::task::yield_now().await;
    }
    let (second, third, ()) =
        tokio::join!(store_now(&book), store_now(&book), async { slow.abort().unwrap() });
    second.and(third).unwrap();
    assert_eq!(rows(&twins.store), written_once(dir.path()));
    twins.book = std::mem::take(&mut *book.lock());
    twins.agree(&id("cmp_aurora"), 3 * 86_400_000);
}
