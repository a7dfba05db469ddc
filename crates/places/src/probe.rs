//! Tries what a place does with a file, because services with the same interface differ in what matters here.

use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use trunkline_runtime::deadline::Deadline;

use super::{PARTIAL, Place, PlaceError};

/// How long a pass or a refusal holds, and how long a failed write is reported.
pub(crate) const PROBE_INTERVAL: Duration = Duration::from_secs(30);

pub(crate) const OVERWRITES: PlaceError = PlaceError::Refused(
    "it ignores If-None-Match, so one file could overwrite another; use a storage service with conditional writes, or a folder",
);
pub(crate) const LISTS_LATE: PlaceError = PlaceError::Refused(
    "its listing lacks a file that was just written, which would be taken for deleted; use a storage service with consistent listings",
);
pub(crate) const KEEPS_DELETED: PlaceError = PlaceError::Refused(
    "it keeps deleted files, so erased data would stay; suspend its versioning and delete the old versions, or use a bucket without Object Lock",
);

/// Whether erasure depends on what a place does with a deleted file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Deletion {
    Required,
    /// It may keep versions, and may deny the right to delete.
    Optional,
}

pub(crate) struct Probe {
    deletion: Deletion,
    interval: Duration,
    /// The same each time, so that a place which deletes nothing collects only one file.
    name: String,
    running: tokio::sync::Mutex<()>,
    state: Mutex<ProbeState>,
}

#[derive(Default)]
struct ProbeState {
    /// The place has passed, and was not refused since. A failure does not end that: a write is then its own test.
    trusted: bool,
    verdict: Option<(Result<(), PlaceError>, Deadline)>,
    /// The last write, if it failed. The probe's own file may not meet its cause.
    failed_write: Option<(PlaceError, Deadline)>,
    /// A deletion that is optional did not work, so each further one would only leave a version.
    file_stays: bool,
}

impl Probe {
    pub fn new(deletion: Deletion, interval: Duration) -> Self {
        let name = format!(
            "probe.{:x}{PARTIAL}",
            getrandom::u64().expect("the operating system has a source of randomness")
        );
        Self { deletion, interval, name, running: Default::default(), state: Mutex::default() }
    }

    /// Runs `write`, once the place has passed.
    pub async fn write<T>(
        &self,
        place: &dyn Place,
        write: impl Future<Output = Result<T, PlaceError>>,
    ) -> Result<T, PlaceError> {
        if !self.state.lock().trusted
            && let Err(error) = self.verdict(place).await
            && !self.state.lock().trusted
        {
            return Err(error);
        }
        let written = write.await;
        let mut state = self.state.lock();
        state.failed_write = written.as_ref().err().map(|it| (it.clone(), Deadline::after(PROBE_INTERVAL)));
        if written.is_err() {
            state.verdict.take_if(|it| it.0.is_ok());
        }
        written
    }

    /// As [`Place::check_writes`].
    pub async fn check(&self, place: &dyn Place) -> Result<(), PlaceError> {
        self.verdict(place).await?;
        self.state.lock().failed_write.clone().filter(|it| !it.1.passed()).map_or(Ok(()), |it| Err(it.0))
    }

    async fn verdict(&self, place: &dyn Place) -> Result<(), PlaceError> {
        let _running = self.running.lock().await;
        if let Some((verdict, _)) = self.state.lock().verdict.clone().filter(|it| !it.1.passed()) {
            return verdict;
        }
        let written = self.try_writes(place).await;
        // Also after a refusal, which must leave no file.
        let deleted = match &written {
            Ok(()) | Err(PlaceError::Refused(_)) => self.try_deletion(place).await,
            Err(_) => Ok(()),
        };
        let (takes_writes, verdict) = (written.is_ok(), written.and(deleted));
        let (refused, mut state) = (matches!(verdict, Err(PlaceError::Refused(_))), self.state.lock());
        state.trusted = !refused && (takes_writes || state.trusted);
        if refused || verdict.is_ok() {
            state.verdict = Some((verdict.clone(), Deadline::after(self.interval)));
        } else {
            // The probe shows the same trouble, and will show its end.
            state.failed_write = None;
        }
        verdict
    }

    async fn try_writes(&self, place: &dyn Place) -> Result<(), PlaceError> {
        let put = || place.put_new(&self.name, Bytes::from_static(b"probe"));
        if put().await? && put().await? {
            return Err(OVERWRITES);
        }
        let listed = place.list_range("", self.name.clone()..format!("{}0", self.name), 1).await?;
        if listed.is_empty() { Err(LISTS_LATE) } else { Ok(()) }
    }

    async fn try_deletion(&self, place: &dyn Place) -> Result<(), PlaceError> {
        if self.deletion == Deletion::Required {
            return if place.destroy(&self.name).await? { Ok(()) } else { Err(KEEPS_DELETED) };
        }
        if !self.state.lock().file_stays && place.destroy(&self.name).await != Ok(true) {
            self.state.lock().file_stays = true;
        }
        Ok(())
    }
}
