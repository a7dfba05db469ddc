//! Keeps the erasures in the journal, and applies those that reached only the journal.

use std::collections::BTreeSet;
use std::error::Error;
use std::time::Duration;

use tonic::Status;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_keys::{Erasure, KeyStore};
use trunkline_runtime_log::archive::{Journal, JournalKind};

const INTERVAL: Duration = Duration::from_secs(60);
/// Entries that each round reads to find damage. All of them would be too many.
const CHECKED_COUNT: usize = 20;
/// A younger entry is left to its request, which knows the person's numbers and so spares the other callers' digests.
const REQUEST_TIME_MAX: Millis = Millis::from_secs(60);

pub(super) async fn write(journal: &Journal, erasure: &Erasure) -> Result<(), Status> {
    journal.write(JournalKind::Erasure, &erasure.erasure_id, erasure).await.map_err(|error| {
        tracing::warn!(%error, "refused an erasure");
        let message = "the person is not erased: the journal does not answer or is refused, so a restore would undo the \
                       erasure; see `/readyz` of reporting, and repeat the request";
        status_of(RejectionKind::Unavailable, "JOURNAL_UNAVAILABLE", message)
    })
}

/// Calls `completed` with each erasure that only the journal had. Never returns.
pub(super) async fn follow(journal: Journal, keys: KeyStore, clock: Clock, completed: impl Fn(&Erasure)) {
    // At the start, no request of this process is under way.
    let (mut until, mut failing) = (clock.now(), false);
    for round in 0..usize::MAX {
        match Box::pin(reconcile(&journal, &keys, until, round, &completed)).await {
            Ok(()) => failing = false,
            Err(error) if !std::mem::replace(&mut failing, true) => {
                tracing::warn!(%error, "could not compare the erasures with the journal; it is tried again");
            }
            Err(_) => {}
        }
        tokio::time::sleep(INTERVAL).await;
        until = clock.now() - REQUEST_TIME_MAX;
    }
}

/// Applies the entries until a time that the key store lacks, and writes those that the journal lacks: it may be younger than they.
/// A damaged one counts as lacking.
async fn reconcile(
    journal: &Journal,
    keys: &KeyStore,
    until: Timestamp,
    round: usize,
    completed: impl Fn(&Erasure),
) -> Result<(), Box<dyn Error + Send + Sync>> {
    if !journal.is_configured() {
        return Ok(());
    }
    let mut names: BTreeSet<String> = journal.names(JournalKind::Erasure).await?;
    keys.read_erasures().await?;
    let erasures = keys.erasures();
    for (nth, erasure) in erasures.iter().enumerate() {
        let (name, checked) =
            (&erasure.erasure_id, nth / CHECKED_COUNT == round % erasures.len().div_ceil(CHECKED_COUNT));
        let mut sound = names.remove(name);
        if sound
            && checked
            && journal.read::<Erasure>(JournalKind::Erasure, name).await.is_err_and(|it| it.damaged)
        {
            tracing::warn!(erasure_id = name, "an entry of the journal is damaged, and is written again");
            journal.set_aside(JournalKind::Erasure, name).await?;
            sound = false;
        }
        if !sound {
            journal.write(JournalKind::Erasure, name, &**erasure).await?;
        }
    }
    let mut damaged = None;
    for name in names {
        let erasure: Erasure = match journal.read(JournalKind::Erasure, &name).await {
            Err(error) if error.damaged => {
                // It must not hold up the later ones.
                damaged.get_or_insert(error);
                continue;
            }
            read => read?,
        };
        if erasure.erased_at_ms <= until.0 {
            keys.apply(&erasure).await?;
            completed(&erasure);
            tracing::info!(erasure_id = name, "completed an erasure from the journal");
        }
    }
    damaged.map_or(Ok(()), |error| Err(error.into()))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use trunkline_runtime_log::archive::Archive;
    use trunkline_runtime_places::Folder;

    use super::*;

    #[tokio::test]
    async fn journal_and_key_store_get_each_others_erasures_and_a_journal_that_is_away_refuses() {
        let [data, place] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let journal_in =
            |folder: &str| Archive::new(Arc::new(Folder::new(place.path().join(folder))), "test").journal();
        let (keys, journal) = (KeyStore::local(data.path()).unwrap(), journal_in(""));
        let [older, interrupted, under_way] = [1, 2, 3].map(|erased_at_ms| Erasure {
            erasure_id: format!("ers_{erased_at_ms}"),
            company_id: "cmp_a".to_owned(),
            erased_at_ms,
            ..Erasure::default()
        });
        keys.apply(&older).await.unwrap();
        write(&journal, &interrupted).await.unwrap();
        write(&journal, &under_way).await.unwrap();
        let audited = std::cell::RefCell::new(Vec::new());
        let audit = |it: &Erasure| audited.borrow_mut().push(it.erasure_id.clone());
        Box::pin(reconcile(&journal, &keys, Timestamp(2), 0, audit)).await.unwrap();
        assert_eq!(audited.into_inner(), ["ers_2"]);
        assert_eq!(keys.erasures(), [older, interrupted].map(Arc::new));
        assert_eq!(journal.names(JournalKind::Erasure).await.unwrap().len(), 3);
        let refused = write(&journal_in("not-mounted"), &under_way).await.unwrap_err();
        assert_eq!(refused.code(), tonic::Code::Unavailable);

        journal.write(JournalKind::Erasure, "ers_0", &"no erasure").await.unwrap();
        let damaged =
            Box::pin(reconcile(&journal, &keys, Timestamp(3), 0, |_| ())).await.unwrap_err().to_string();
        assert!(damaged.contains("ers_0") && damaged.contains("accept-loss journal"), "{damaged}");
        assert_eq!(keys.erasures().len(), 3);
    }

    #[tokio::test]
    async fn a_damaged_record_hides_no_other_and_each_copy_repairs_the_other() {
        let [data, place] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let journal = Archive::new(Arc::new(Folder::new(place.path())), "test").journal();
        let erasures = [1, 2, 3].map(|erased_at_ms| Erasure {
            erasure_id: format!("ers_{erased_at_ms}"),
            company_id: "cmp_a".to_owned(),
            erased_at_ms,
            ..Erasure::default()
        });
        let started = async || {
            let keys = KeyStore::local(data.path()).unwrap();
            keys.read_erasures().await.map(|()| keys).unwrap()
        };
        for erasure in &erasures {
            write(&journal, erasure).await.unwrap();
            started().await.apply(erasure).await.unwrap();
        }
        let record = |name| data.path().join("keys/store/erasures").join(name);
        std::fs::write(record("ers_1"), "{").unwrap();
        std::fs::write(
            record("ers_2"),
            std::fs::read_to_string(record("ers_2")).unwrap().replace("cmp_a", "cmp_c"),
        )
        .unwrap();
        std::fs::write(place.path().join("test/journal/erasures/ers_3"), "").unwrap();
        let keys = started().await;
        assert_eq!(keys.erasures(), [Arc::new(erasures[2].clone())]);

        Box::pin(reconcile(&journal, &keys, Timestamp(3), 7, |_| ())).await.unwrap();
        assert_eq!(journal.read::<Erasure>(JournalKind::Erasure, "ers_3").await.as_ref(), Ok(&erasures[2]));
        assert_eq!(started().await.erasures(), erasures.map(Arc::new));
    }
}
