//! The spool in front of a broker that stops, dies and returns. Readers find every fact once and in order.

use crate::kafka_support;
use crate::spool_support;

use std::sync::Arc;
use std::time::Duration;

use crate::event_log::contract::note::{Note, note};
use crate::event_log::contract::{CELL, LOG};
use kafka_support::{ALONE, Brokers, open};
use spool_support::{LANE, facts, numbers, reels, same};
use tempfile::TempDir;
use trunkline_model::vocabulary::Epoch;
use trunkline_runtime::telemetry::Telemetry;
use trunkline_runtime_log::spool::{Spool, SpoolOptions, SpooledWriter};
use trunkline_runtime_log::{KafkaOptions, LogError, SharedLog};

/// A writer that appends notes in sequence.
struct Notes {
    log: SharedLog,
    spool: Spool,
    writer: SpooledWriter<Note>,
    epoch: u64,
    next: u64,
}

impl Notes {
    /// Like an owner, retries under the next epoch when the brokers do not acknowledge the fence in time.
    async fn begin(log: SharedLog, spool: Spool, mut epoch: u64, next: u64) -> Self {
        loop {
            spool.drain(&log, LOG, CELL, LANE, None).await.unwrap();
            match SpooledWriter::open(&log, &spool, CELL, LANE, Epoch(epoch)).await {
                Ok((writer, _)) => return Self { log, spool, writer, epoch, next },
                Err(LogError::Io { .. }) => epoch += 1,
                Err(error) => panic!("{error}"),
            }
        }
    }

    async fn append(&mut self, count: u64) {
        for n in self.next..self.next + count {
            let outcome = note(self.epoch, &n.to_string());
            let append = self.writer.append(&outcome);
            tokio::time::timeout(Duration::from_secs(5), append).await.expect("durable soon").unwrap();
        }
        self.next += count;
    }

    async fn append_until(&mut self, what: &str, holds: impl Fn(&Spool) -> bool) {
        let began = std::time::Instant::now();
        while !holds(&self.spool) {
            assert!(began.elapsed() < Duration::from_secs(60), "never: {what}");
            self.append(1).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs Apache Kafka"]
async fn facts_go_on_while_a_broker_stands_still_or_is_killed_and_are_all_there_when_it_is_back() {
    let (brokers, dir) = (Brokers::up(1), TempDir::new().unwrap());
    let options = KafkaOptions {
        append_deadline: Duration::from_secs(1),
        answer_deadline: Duration::from_secs(60),
        ..kafka_support::options(&brokers.addresses, 1)
    };
    let log: SharedLog = Arc::new(open(&options, &ALONE).await);
    let spool = SpoolOptions {
        after: Duration::from_millis(100),
        reel_bytes: 50_000,
        ..SpoolOptions::new(dir.path().join("spool"))
    };
    let spool = Spool::new(spool, &Telemetry::off());
    let begun = Notes::begin(log, spool, 1, 0);
    let mut notes = tokio::time::timeout(Duration::from_secs(60), begun).await.unwrap();
    for round in 0..3 {
        notes.append(200).await;
        if round < 2 {
            brokers.signal(brokers.port(), "-STOP");
        } else {
            brokers.signal(brokers.port(), "-KILL");
        }
        notes.append_until("that it is slow", |spool| spool.state().reason().is_some()).await;
        notes.append(300).await;
        if round > 0 {
            let failed = |spool: &Spool| {
                spool.state().reason().is_some_and(|reason| reason.contains("no broker acknowledged"))
            };
            notes.append_until("that the append failed", failed).await;
            notes.append(300).await;
        }
        if round < 2 {
            brokers.signal(brokers.port(), "-CONT");
        } else {
            brokers.revive();
        }
        notes.append_until("that it has drained", |spool| spool.state().reason().is_none()).await;
        notes.append_until("that the reels are gone", |_| reels(&dir.path().join("spool")).is_empty()).await;
    }
    same(&texts(&facts(&notes.log).await), &numbers(0, notes.next));

    // The next epoch waits until the previous one's spool is drained.
    brokers.signal(brokers.port(), "-STOP");
    notes.append(100).await;
    notes.writer.end().await;
    let Notes { log, spool, epoch, next, .. } = notes;
    let began = tokio::spawn(Notes::begin(log, spool, epoch + 1, next));
    brokers.signal(brokers.port(), "-CONT");
    let mut notes = tokio::time::timeout(Duration::from_secs(60), began).await.unwrap().unwrap();
    notes.append(100).await;
    let all = facts(&notes.log).await;
    same(&texts(&all), &numbers(0, notes.next));
    assert!(all.is_sorted_by_key(|(epoch, _)| *epoch));
    kafka_support::remove_topics(&options).await;
}

fn texts(facts: &[(u64, String)]) -> Vec<String> {
    facts.iter().map(|(_, text)| text.clone()).collect()
}
