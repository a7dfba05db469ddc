//! Adds each transcript of a cell to the search index, and removes those that erasure and retention have taken.

use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use tonic::Status;
use trunkline_media_api::v1::RecordingFileKind;
use trunkline_model::vocabulary::CompanyId;
use trunkline_quality_api::v1::Transcript;
use trunkline_quality_rules::speech::{RecordingKey, transcripts};
use trunkline_runtime::files::write_atomically;
use trunkline_runtime_host::key_store::Erasure;
use trunkline_speech::search::entry;

use super::worker::POLL_INTERVAL;
use super::{arrived_at, blocking, first_kept, is_deleted, speakers};
use crate::port::Port;
use crate::service::Context;

/// The transcripts between two writes of the position.
const BATCH_LEN: usize = 100;
const RETRY_AFTER: Duration = Duration::from_secs(5);
const PRUNE_INTERVAL: Duration = Duration::from_secs(1);
/// Retention is applied in one of this many rounds.
const RETENTION_ROUND_COUNT: u64 = 60;

/// Never returns.
pub(super) async fn fill(port: Port) {
    let mut failing = false;
    loop {
        let added = add_batch(&port).await;
        if let (Err(status), false) = (&added, std::mem::replace(&mut failing, added.is_err())) {
            tracing::warn!(reason = status.message(), "could not add transcripts to the search index");
        }
        match added {
            Ok(0) => tokio::time::sleep(POLL_INTERVAL).await,
            Ok(_) => {}
            Err(_) => tokio::time::sleep(RETRY_AFTER).await,
        }
    }
}

/// The next transcripts that the index lacks.
pub(super) async fn missing(port: &Port, count_max: usize) -> Result<Vec<(u64, RecordingKey)>, Status> {
    let path = position_path(port);
    port.read(move |rows| {
        let position = std::fs::read_to_string(path).unwrap_or_default();
        let number = position.split(' ').next().and_then(|it| it.parse().ok()).unwrap_or(0);
        // After a restore from a backup the number may be that of another transcript. Entries that are added twice count once.
        let valid = transcripts(rows, number, 1).first().is_some_and(|it| position_text(it) == position);
        transcripts(rows, if valid { number + 1 } else { 0 }, count_max)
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

fn position_path(port: &Port) -> PathBuf {
    port.context().speech.index.dir().join(format!("position-{}", port.cell()))
}

fn position_text((number, key): &(u64, RecordingKey)) -> String {
    format!("{number} {} {}", key.contact_id, key.recording)
}

async fn add_batch(port: &Port) -> Result<usize, Status> {
    let (context, batch) = (port.context(), missing(port, BATCH_LEN).await?);
    let Some(position) = batch.last().map(position_text) else { return Ok(0) };
    let count = batch.len();
    for (_, key) in batch {
        if is_deleted(context, &key) {
            continue;
        }
        let Some(transcript) =
            context.speech.files.get::<Transcript>(&key, RecordingFileKind::Transcript).await?
        else {
            tracing::info!(contact_id = %key.contact_id, "no media node has a transcript; searches will not find it");
            continue;
        };
        let (secret, context) = (index_key(context, &key.company_id).await?, Arc::clone(context));
        let added = blocking(move || {
            let at_ms = arrived_at(&key).0;
            let entry = entry(at_ms, key.contact_id.as_str(), key.recording, secret, &speakers(&transcript));
            context.speech.index.add(&key.company_id, at_ms, &entry, || !is_deleted(&context, &key))
        });
        added.await??;
    }
    let (dir, path) = (context.speech.index.dir().to_owned(), position_path(port));
    blocking(move || std::fs::create_dir_all(dir).and_then(|()| write_atomically(&path, position))).await??;
    Ok(count)
}

/// Applies erasures and retention to the index of the process, also while it owns no cell. Never returns.
pub(crate) async fn prune(context: Arc<Context>) {
    let (mut done, mut round) = (BTreeSet::new(), 0);
    loop {
        tokio::time::sleep(PRUNE_INTERVAL).await;
        if !context.directory_health.is_ready() {
            continue;
        }
        let mut erasures = context.platform.keys.erasures();
        erasures.retain(|it| !done.contains(&it.erasure_id));
        let ids: Vec<String> = erasures.iter().map(|it| it.erasure_id.clone()).collect();
        let (context, expiring) = (Arc::clone(&context), round % RETENTION_ROUND_COUNT == 0);
        round += 1;
        let pruned = blocking(move || {
            erasures.iter().try_for_each(|it| erase(&context, it))?;
            if expiring { expire(&context) } else { Ok(()) }
        });
        match pruned.await.and_then(|it| it.map_err(Status::from)) {
            Ok(()) => done.extend(ids),
            Err(status) => {
                tracing::warn!(
                    reason = status.message(),
                    "could not remove transcripts from the search index"
                );
                tokio::time::sleep(RETRY_AFTER).await;
            }
        }
    }
}

fn erase(context: &Context, erasure: &Erasure) -> io::Result<()> {
    let Ok(company_id) = CompanyId::parse(&erasure.company_id) else { return Ok(()) };
    let index = &context.speech.index;
    if erasure.everyone {
        index.remove(&company_id, i64::MIN..erasure.erased_at_ms + 1, |it| {
            it.arrived_at_ms <= erasure.erased_at_ms
        })?;
    }
    erasure.contacts.iter().try_for_each(|contact| {
        let at_ms = trunkline_runtime::id_generator::time_of(&contact.contact_id).unwrap_or_default().0;
        index.remove(&company_id, at_ms..at_ms + 1, |it| it.contact_id == contact.contact_id.as_bytes())
    })
}

fn expire(context: &Context) -> io::Result<()> {
    let limits: Vec<_> = context.with_directory(|directory, now| {
        directory
            .last_companies(now)
            .filter_map(|it| Some((it.company_id.clone(), first_kept(it.recordings_last_days(), now)?)))
            .collect()
    });
    limits.iter().try_for_each(|(company_id, first)| context.speech.index.remove_days(company_id, first.0))
}
