//! Adds transcripts to the search index, and removes those that erasure and retention have taken.
//!
//! The index has no copy, so that an erasure has one place to clean. An owner adds the transcripts of its own tenure as they come.
//! It compares a day's file with the rows when a search first needs that day, and fetches from media what the file lacks.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use futures::future::try_join_all;
use tonic::Status;
use trunkline_media_api::v1::RecordingFileKind;
use trunkline_model::kernel::rows::{Order, Rows, between, read};
use trunkline_model::vocabulary::{CompanyId, Timestamp};
use trunkline_quality_api::v1::Transcript;
use trunkline_quality_rules::speech::{RecordingKey, SpeechResult, each_result, transcripts};
use trunkline_runtime::clock::AgreedTime;
use trunkline_runtime::id_generator::{contact_prefixes, time_of};
use trunkline_runtime_keys::{Erasure, FinishedMark};
use trunkline_search::{Codes, entry};

use super::worker::POLL_INTERVAL;
use super::{DAY_MS, arrived_at, blocking, id_ranges, is_deleted, kept_from, speakers};
use crate::port::Port;
use crate::service::Context;

/// The transcripts that are fetched at once for a day, and the new ones that are added between two days.
const BATCH_LEN: usize = 16;
/// How long a search waits for the index before it answers `incomplete`.
const WAIT_MAX: Duration = Duration::from_secs(1);
/// How often retention looks whether the directory is read.
const DIRECTORY_INTERVAL: Duration = Duration::from_secs(1);
const RETENTION_INTERVAL: Duration = Duration::from_secs(60);

/// A day of UTC, counted from the epoch, and a company.
type CompanyDay = (i64, CompanyId);

/// What a tenure knows of the index.
#[derive(Default)]
pub(crate) struct IndexProgress {
    /// The transcripts after this number are still to be added. It begins with the last one of the tenure before.
    number: Option<u64>,
    /// The days that searches have asked for.
    wanted: BTreeSet<CompanyDay>,
    /// The days whose file has every transcript, each with the file's length. Any other length has the day compared again.
    whole: BTreeMap<CompanyDay, u64>,
}

/// Has the days of a period indexed. Returns whether they are whole within [`WAIT_MAX`]; the work goes on afterwards.
pub(super) async fn cover(port: &Port, company_id: &CompanyId, period: Range<i64>) -> Result<bool, Status> {
    let first_ms = kept_from(port.context(), company_id).map_or(period.start, |it| it.0.max(period.start));
    let (index, company_id) = (Arc::clone(&port.context().speech.index), company_id.clone());
    let read = port.read(move |rows| {
        let days = recorded_days(rows, &company_id, first_ms..period.end).into_iter();
        let with_len = |day| ((day, company_id.clone()), index.day_len(&company_id, day));
        (transcript_count(rows), days.map(with_len).collect::<BTreeMap<_, _>>())
    });
    let (count, days) = read.await?;
    port.index.send_modify(|it| {
        for (day, len) in &days {
            if it.whole.get(day) != Some(len) {
                it.whole.remove(day);
                it.wanted.insert(day.clone());
            }
        }
    });
    let mut progress = port.index.subscribe();
    let done =
        progress.wait_for(|it| it.number >= Some(count) && days.keys().all(|day| !it.wanted.contains(day)));
    let done = tokio::time::timeout(WAIT_MAX, done).await;
    Ok(matches!(done, Ok(Ok(it)) if days.keys().all(|day| it.whole.contains_key(day))))
}

fn transcript_count(rows: &dyn Rows) -> u64 {
    read(rows, "speech/transcript-count").unwrap_or(0)
}

/// The days of a period that may have transcripts. Reads one row for each.
fn recorded_days(rows: &dyn Rows, company_id: &CompanyId, period: Range<i64>) -> BTreeSet<i64> {
    let row = |contact_id: &str| format!("speech/result/{company_id}/{contact_id}");
    let mut days = BTreeSet::new();
    for (kind, (first, mut end)) in id_ranges(period).enumerate() {
        while let Some(SpeechResult { key, .. }) =
            between(rows, &row(&first), &row(&end), Order::Descending, 1).pop()
        {
            let day = time_of(key.contact_id.as_str()).map(|at| at.0 / DAY_MS);
            end = day.map_or_else(
                || key.contact_id.to_string(),
                |day| contact_prefixes(Timestamp(day * DAY_MS))[kind].clone(),
            );
            days.extend(day);
        }
    }
    days
}

/// Never returns.
pub(super) async fn fill(port: Port) {
    let (mut progress, mut failing) = (port.index.subscribe(), false);
    loop {
        let added = Box::pin(add_new(&port)).await.and(Box::pin(add_wanted(&port)).await);
        if let (Err(status), false) = (&added, std::mem::replace(&mut failing, added.is_err())) {
            tracing::warn!(reason = status.message(), "could not add transcripts to the search index");
        }
        // Its own progress wakes it too.
        tokio::time::timeout(POLL_INTERVAL, progress.changed()).await.ok();
    }
}

/// Adds the next transcripts of this tenure. One that fails is left to the next search of its day.
async fn add_new(port: &Port) -> Result<(), Status> {
    let Some(last) = port.index.borrow().number else {
        let count = port.read(transcript_count).await?;
        port.index.send_modify(|it| it.number = Some(count));
        return Ok(());
    };
    for (number, key) in port.read(move |rows| transcripts(rows, last + 1, BATCH_LEN)).await? {
        let day = (arrived_at(&key).0 / DAY_MS, key.company_id.clone());
        let added = add(port.context(), key).await;
        port.index.send_modify(|it| {
            it.number = Some(number);
            if let (Some(len), Ok(Some(added_len))) = (it.whole.remove(&day), &added) {
                it.whole.insert(day, len + added_len);
            }
        });
        added?;
    }
    Ok(())
}

/// Completes the newest day that is wanted.
async fn add_wanted(port: &Port) -> Result<(), Status> {
    // Only a day that is compared after the tenure's first number was read leaves no gap before it.
    let begun = port.index.borrow().number.is_some();
    let Some(day) = port.index.borrow().wanted.last().filter(|_| begun).cloned() else { return Ok(()) };
    let whole = add_missing(port, day.clone()).await;
    port.index.send_modify(|it| {
        it.wanted.remove(&day);
        it.whole.extend(whole.as_ref().ok().and_then(|len| Some((day, (*len)?))));
    });
    whole.map(drop)
}

/// Returns the length of the day's file, if it now has every transcript.
async fn add_missing(port: &Port, (day, company_id): CompanyDay) -> Result<Option<u64>, Status> {
    let (index, ms) = (Arc::clone(&port.context().speech.index), day * DAY_MS);
    let compared = port.read(move |rows| {
        let (mut indexed, mut missing) = (BTreeSet::new(), Vec::new());
        let len = index.scan_day(&company_id, day, &mut |it| {
            indexed.insert((it.id.to_vec(), it.number));
        })?;
        for (first, end) in id_ranges(ms..ms + DAY_MS) {
            each_result(rows, &company_id, (&first, &end), |SpeechResult { key, phrases, .. }| {
                if phrases.is_some() && !indexed.contains(&(key.contact_id.as_str().into(), key.recording)) {
                    missing.push(key);
                }
            });
        }
        io::Result::Ok((Some(len), missing))
    });
    let (mut len, missing) = compared.await??;
    for batch in missing.chunks(BATCH_LEN) {
        let adding: Vec<_> = batch.iter().map(|key| add(port.context(), key.clone())).collect();
        len = try_join_all(adding).await?.into_iter().chain([len]).sum();
    }
    Ok(len)
}

/// Returns the length of the entry, or `None` when no media node that answers has the transcript.
async fn add(context: &Arc<Context>, key: RecordingKey) -> Result<Option<u64>, Status> {
    if is_deleted(context, &key) {
        return Ok(Some(0));
    }
    let transcript = Box::pin(context.speech.files.get::<Transcript>(&key, RecordingFileKind::Transcript));
    let Some(transcript) = transcript.await? else {
        tracing::info!(contact_id = %key.contact_id, "no media node has a transcript; searches of its day are incomplete");
        return Ok(None);
    };
    let (secret, context) = (index_key(context, &key.company_id).await?, Arc::clone(context));
    blocking(move || {
        let at_ms = arrived_at(&key).0;
        let entry = entry(
            at_ms,
            key.contact_id.as_str(),
            key.recording,
            secret,
            Codes::ByPrefix,
            &speakers(&transcript),
        );
        context.speech.index.add(&key.company_id, at_ms, &entry, || !is_deleted(&context, &key))?;
        Ok(Some(entry.len() as u64))
    })
    .await
}

/// The key of a company's entries; `None` without a key store.
pub(super) async fn index_key(context: &Context, company_id: &CompanyId) -> Result<Option<u64>, Status> {
    if !context.platform.keys.is_configured() {
        return Ok(None);
    }
    let digest = context.platform.keys.digest_key(company_id).await?.digest("transcript index", &[]);
    Ok(digest.first_chunk().copied().map(u64::from_le_bytes))
}

/// Applies erasures and retention to the index of the process, also while it owns no cell. Never returns.
pub(crate) async fn prune(context: Arc<Context>) {
    let mark = Some(FinishedMark::in_folder(&context.platform.data_dir, "quality"));
    let erased =
        context.platform.keys.follow_erasures("remove erased transcripts from the index", mark, |erasure| {
            let context = Arc::clone(&context);
            blocking(move || erase(&context, &erasure).map_err(Status::from))
        });
    tokio::join!(erased, apply_retention(&context));
}

async fn apply_retention(context: &Arc<Context>) {
    loop {
        let mut pause = DIRECTORY_INTERVAL;
        if context.directory_health.is_ready() {
            let (agreed, context) = (context.platform.clock.until_agreed().await, Arc::clone(context));
            if let Err(status) = blocking(move || expire(&context, agreed).map_err(Status::from)).await {
                tracing::warn!(
                    reason = status.message(),
                    "could not remove expired transcripts from the index"
                );
            }
            pause = RETENTION_INTERVAL;
        }
        tokio::time::sleep(pause).await;
    }
}

fn erase(context: &Context, erasure: &Erasure) -> io::Result<()> {
    let Ok(company_id) = CompanyId::parse(&erasure.company_id) else { return Ok(()) };
    let index = &context.speech.index;
    if erasure.everyone {
        index
            .remove(&company_id, i64::MIN..erasure.erased_at_ms + 1, |it| it.at_ms <= erasure.erased_at_ms)?;
    }
    erasure.contacts.iter().try_for_each(|contact| {
        let at_ms = time_of(&contact.contact_id).unwrap_or_default().0;
        index.remove(&company_id, at_ms..at_ms + 1, |it| it.id == contact.contact_id.as_bytes())
    })
}

fn expire(context: &Context, agreed: AgreedTime) -> io::Result<()> {
    // Releases put campaigns' calls into day 0. A search adds them to their own days.
    let limits: Vec<_> = context.with_directory(|directory, now| {
        directory
            .last_companies(now)
            .map(|it| {
                (it.company_id.clone(), it.recordings_kept_from(agreed.get()).unwrap_or(Timestamp(DAY_MS)))
            })
            .collect()
    });
    limits
        .iter()
        .try_for_each(|(company_id, first)| context.speech.index.expire(company_id, agreed.back_to(*first)))
}
