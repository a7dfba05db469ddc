//! The typed writer that passes facts to the forwarder.

use std::marker::PhantomData;

use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use trunkline_model::facts::{Delivered, Outcome};
use trunkline_model::vocabulary::{Cell, Epoch, Position};
use trunkline_proto::convert::WireFact;

use super::forwarder::{AppendRequest, Forwarder, UNSETTLED_COUNT_MAX};
use super::{Lane, Spool, SpoolError};
use crate::facts::{FactReader, TRACEPARENT};
use crate::{LogError, SharedLog};

/// The one writer of a lane in one epoch, which goes on while the log cannot be written. Many may append at the same time;
/// each appender's facts keep their order.
///
/// A record that is acknowledged is durable in the log or in the spool, and reaches the log after all that were acknowledged before
/// it.
pub struct SpooledWriter<F> {
    lane: Lane,
    record_bytes_max: usize,
    wishes: mpsc::Sender<AppendRequest>,
    ended: CancellationToken,
    facts: PhantomData<fn(F)>,
}

impl<F: WireFact> SpooledWriter<F> {
    /// Begins `epoch` of `lane` with a fence record; returns its position once it is durable in the log. What an earlier epoch
    /// left in the spool must have been drained ([`Spool::drain`]): after this fence it is void.
    ///
    /// The epoch must be one this lane has never had; see [`SpooledWriter::catch_up`].
    ///
    /// # Errors
    /// When the fence record cannot be appended. A fence is never spooled: it has its effect in the log or not at all.
    pub async fn open(
        log: &SharedLog,
        spool: &Spool,
        cell: Cell,
        lane: &str,
        epoch: Epoch,
    ) -> Result<(Self, Position), LogError> {
        let lane = Lane { log: F::LOG, cell, name: lane.to_owned(), epoch };
        let position = log.append(F::LOG, cell, lane.fence())?.await?;
        let (wishes, inbox) = mpsc::channel(UNSETTLED_COUNT_MAX);
        let ended = CancellationToken::new();
        let record_bytes_max = spool.options().record_bytes_max;
        let courier = Forwarder::begin(log.clone(), spool.clone(), lane.clone(), inbox, ended.clone());
        trunkline_runtime::health::spawn_vital("spool forwarder", courier.run());
        Ok((Self { lane, record_bytes_max, wishes, ended, facts: PhantomData }, position))
    }

    /// Folds the writer's own log up to its fence record, and checks that this fence holds.
    ///
    /// # Errors
    /// [`LogError::Fenced`] when a newer owner, or an earlier use of the same epoch, precedes the fence: this writer must not
    /// decide anything. Otherwise as [`FactReader::next`].
    pub async fn catch_up(
        &self,
        reader: &mut FactReader<F>,
        fence: Position,
        fold: impl FnMut(Delivered<F>),
    ) -> Result<(), LogError> {
        reader.fold_to(fence, fold).await?;
        let Lane { log, cell, name, epoch } = &self.lane;
        match reader.fence().lane(name) {
            Some(found) if found.epoch == *epoch && found.sequence == 0 => Ok(()),
            found => Err(LogError::Fenced {
                log: *log,
                cell: *cell,
                lane: name.clone(),
                epoch: *epoch,
                current: found.map_or(Epoch(0), |found| found.epoch),
            }),
        }
    }

    /// Appends one outcome after all earlier ones; returns when it is durable. Waits while too many are in flight.
    ///
    /// If the future is dropped earlier, the outcome may or may not be appended.
    ///
    /// # Errors
    /// [`LogError::TooLarge`]: nothing was accepted, and the writer stays usable. Every other error ends the writer and all its
    /// clones, which then return [`SpoolError::Ended`].
    ///
    /// # Panics
    /// When the outcome carries another epoch than the writer's: a decision of another owner.
    pub async fn append(&self, outcome: &Outcome<F>) -> Result<(), SpoolError> {
        self.send(outcome).await?.durable().await
    }

    /// The same, but returns as soon as the outcome is queued: later sends are ordered after it.
    ///
    /// # Panics
    /// As [`SpooledWriter::append`].
    pub async fn send(&self, outcome: &Outcome<F>) -> Result<UnderWay, SpoolError> {
        assert_eq!(outcome.epoch, self.lane.epoch, "an outcome is appended by the owner who decided it");
        let traceparent = outcome.facts.iter().map(|f| &f.meta.traceparent).find(|text| !text.is_empty());
        let headers: Vec<_> =
            traceparent.map(|text| (TRACEPARENT.to_owned(), text.clone())).into_iter().collect();
        let payload = F::encode_outcome(outcome);
        let size = self.lane.record(0, headers.clone(), payload.clone()).size();
        if size > self.record_bytes_max {
            let (log, size_max) = (F::LOG, self.record_bytes_max);
            return Err(LogError::TooLarge { log, size, size_max }.into());
        }
        let (reply, told) = oneshot::channel();
        let wish = AppendRequest { headers, payload, since: Instant::now(), reply };
        self.wishes.send(wish).await.map_err(|_| self.over())?;
        Ok(UnderWay { told, over: self.over() })
    }

    /// Ends the writer and waits until it has stopped. Unacknowledged appends fail; spooled records stay on disk for
    /// [`Spool::drain`].
    pub async fn end(&self) {
        self.ended.cancel();
        self.wishes.closed().await;
    }

    pub fn lane(&self) -> &str {
        &self.lane.name
    }

    pub fn epoch(&self) -> Epoch {
        self.lane.epoch
    }

    fn over(&self) -> SpoolError {
        SpoolError::Ended { log: self.lane.log, cell: self.lane.cell, lane: self.lane.name.clone() }
    }
}

/// A queued outcome. Dropping this handle does not cancel the append.
pub struct UnderWay {
    told: oneshot::Receiver<Result<(), SpoolError>>,
    over: SpoolError,
}

impl UnderWay {
    /// Returns when the outcome is durable, and with it every one before it.
    pub async fn durable(self) -> Result<(), SpoolError> {
        self.told.await.unwrap_or(Err(self.over))
    }
}
