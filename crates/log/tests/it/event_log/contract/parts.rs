//! An outcome in several records.

use trunkline_proto::convert::WireFact;
use trunkline_runtime_log::LogError;
use trunkline_runtime_log::facts::FactReader;

use super::fencing::{own, read, texts, write};
use super::note::{Note, note};
use super::*;

fn payload(epoch: u64, text: &str) -> Bytes {
    Note::encode_outcome(&note(epoch, text))
}

/// A record of lane `a` in epoch 2.
fn part(sequence: u64, text: &str, header: &str, value: u64) -> Record {
    let headers = vec![(format!("trunkline-{header}"), value.to_string())];
    Record { headers, ..record_of("a", 2, sequence, payload(2, text)) }
}

pub async fn parts_are_one_outcome_wherever_a_reader_resumes<L: LogUnderTest>() {
    let bed: L = fresh().await;
    let log = bed.log();
    let (mut writer, _) = own(&log, "a", 1).await;
    let last =
        writer.append_parts(vec![payload(1, "one"), payload(1, "two")], payload(1, "three")).await.unwrap();
    write(&mut writer, "later").await;
    let mut before = FactReader::<Note>::open(&log, CELL, ReadFrom::Start).await.unwrap();
    for position in (0..last.0).map(Position) {
        assert_eq!(before.next_to(position).await, Ok(None));
        let mut resumed =
            FactReader::<Note>::open_at(&log, CELL, position, before.fence().clone()).await.unwrap();
        // Every call that would wait is cancelled.
        let whole = loop {
            match poll_once(&mut Box::pin(resumed.next())).await {
                Some(whole) => break whole.unwrap(),
                None => tokio::task::yield_now().await,
            }
        };
        assert_eq!((whole.position, texts(&whole).join(" ")), (last, "one two three".to_owned()));
        assert_eq!(texts(&resumed.next().await.unwrap()), ["later"]);
    }
}

pub async fn parts_without_their_last_have_no_effect<L: LogUnderTest>() {
    let bed = L::fresh(Limits { record_bytes_max: 1000, ..Limits::default() }).await;
    let log = bed.log();
    let (mut writer, _) = own(&log, "a", 2).await;
    let refused = writer.append_parts(vec![payload(2, "lost")], payload(2, &"x".repeat(1000))).await;
    assert!(matches!(refused, Err(LogError::TooLarge { .. })), "{refused:?}");
    writer.append_parts(vec![payload(2, "one")], payload(2, "two")).await.unwrap();
    let first = append(&log, part(4, "begun", "continued", 1)).await;
    let (mut successor, found) = own(&log, "a", 3).await;
    assert_eq!(found, ["one", "two"]);
    append(&log, part(5, "too late", "first-part", first.0)).await;
    write(&mut successor, "three").await;
    assert_eq!(read(&log).await, ["one", "two", "three"]);
}

pub async fn other_records_between_parts_are_not_joined<L: LogUnderTest>() {
    let bed: L = fresh().await;
    let log = bed.log();
    let ((mut superseded, _), (mut other, _)) = (own(&log, "a", 1).await, own(&log, "b", 2).await);
    own(&log, "a", 2).await;
    let first = append(&log, part(1, "one", "continued", 1)).await;
    for _ in 0..2 {
        write(&mut superseded, "void").await;
        write(&mut other, "other").await;
    }
    append(&log, part(1, "one", "continued", 1)).await;
    let second = append(&log, part(2, "two", "continued", 2)).await;
    append(&log, part(3, "three", "first-part", first.0)).await;
    assert_eq!(read(&log).await, ["other", "other", "one", "two", "three"]);

    append(&log, part(4, "misplaced", "first-part", second.0)).await;
    let mut reader = FactReader::<Note>::open(&log, CELL, ReadFrom::Start).await.unwrap();
    for _ in 0..2 {
        let stopped = reader.fold_to_end(drop).await;
        assert!(matches!(stopped, Err(LogError::Undecodable { .. })), "{stopped:?}");
    }
}
