//! The one writer of the audit log.

use std::sync::Arc;

use parking_lot::RwLock;
use tonic::Status;
use trunkline_model::facts::{AuditEntry, AuditFact, LogFact, Meta, Outcome, Recorded};
use trunkline_model::vocabulary::{Epoch, EventId, Millis, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::owner::{ColdStandby, IdleReason, OwnerSpec, hold};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::facts::{FactReader, FactWriter};
use trunkline_runtime_log::{LogError, ReadFrom};

use super::{AuditDoor, Batch, CELL, LANE, Register};
use crate::service::OwnerHandle;

/// Owns the audit log whenever this process owns the directory, until shutdown begins.
pub(crate) async fn run(
    platform: &Platform,
    ttl: Millis,
    gate: &OwnerHandle,
    door: &AuditDoor,
    shutdown: &Shutdown,
) {
    let seat = OwnerSpec { resource: LANE.to_owned(), address: String::new(), ttl };
    loop {
        tokio::select! {
            biased;
            () = shutdown.begun() => return,
            () = gate.opened() => {}
        }
        // Readiness does not wait for the audit log: without it, entries stay queued in the process that made them.
        let idle = |idle: IdleReason| {
            door.close();
            tracing::debug!(reason = %idle, "the audit log is not written here");
        };
        let own = hold(platform, &seat, shutdown, idle, ColdStandby::begin, |grant, _| {
            keep(platform, grant.epoch, door)
        });
        tokio::select! {
            () = own => {}
            () = gate.closed() => {}
        }
        door.close();
    }
}

async fn keep(platform: &Platform, epoch: Epoch, door: &AuditDoor) -> Result<(), LogError> {
    let (mut writer, fence) = FactWriter::<AuditFact>::open(&platform.log, CELL, LANE, epoch).await?;
    let mut reader = FactReader::<AuditFact>::open(&platform.log, CELL, ReadFrom::Start).await?;
    let mut register = Register::default();
    while let Some(delivered) = reader.next_to(fence).await? {
        register.fold(&delivered, reader.fence());
    }
    reader.catch_up(&writer, fence, |_| {}).await?;
    let (entry_count, digest) = (register.chain.number, register.chain.digest.clone());
    tracing::info!(entry_count, digest, "the audit log is written here");
    let register = Arc::new(RwLock::new(register));
    let mut batches = door.open(&register);
    while let Some(Batch { entries, answer }) = batches.recv().await {
        let outcome = {
            let register = register.read();
            outcome(&register, epoch, entries, platform.clock.now())
        };
        if outcome.facts.is_empty() {
            // A client that has gone retries.
            let _ = answer.send(Ok(()));
            continue;
        }
        let written = async {
            let position = writer.append(&outcome)?.await?;
            // The record counts only if a reader sees it: a newer owner may have fenced this one off meanwhile.
            let mut counted = false;
            while let Some(delivered) = reader.next_to(position).await? {
                counted |= delivered.position == position;
                let mut register = register.write();
                register.fold(&delivered, reader.fence());
            }
            if counted {
                return Ok(());
            }
            let current = reader.fence().lane(LANE).map_or(Epoch(0), |lane| lane.epoch);
            Err(LogError::Fenced { log: AuditFact::LOG, cell: CELL, lane: LANE.to_owned(), epoch, current })
        };
        match written.await {
            Ok(()) => drop(answer.send(Ok(()))),
            Err(LogError::Overloaded { .. }) => {
                let refused =
                    status_of(RejectionKind::Unavailable, "OVERLOADED", "the audit log is overloaded");
                drop(answer.send(Err(refused)));
            }
            Err(error) => {
                drop(answer.send(Err(Status::unavailable(error.to_string()))));
                return Err(error);
            }
        }
    }
    Ok(())
}

/// The outcome with the new entries, each with its position.
fn outcome(
    register: &Register,
    epoch: Epoch,
    entries: Vec<AuditEntry>,
    now: Timestamp,
) -> Outcome<AuditFact> {
    let mut chain = register.chain.clone();
    let mut facts = Vec::with_capacity(entries.len());
    for entry in entries.into_iter().filter(|it| register.is_new(it)) {
        let audited = chain.next(entry);
        chain.take(&audited);
        let (number, occurred_at) = (audited.number, audited.entry.at);
        let fact = AuditFact::ActionAudited(audited);
        let meta = Meta {
            event_id: EventId::from_name(&format!("u-{number}")).expect("a letter and a number are an id"),
            cell: CELL,
            stream: fact.stream(),
            sequence: number,
            occurred_at,
            recorded_at: now,
            correlation_id: None,
            causation_id: None,
            traceparent: String::new(),
        };
        facts.push(Recorded { meta, fact });
    }
    Outcome { epoch, consumed: Vec::new(), facts }
}
