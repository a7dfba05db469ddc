//! `trunkline verify --repair`: completes the contacts whose first facts a take-over made void
//! (docs/adr/0119-void-facts-are-recorded-again.md).

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use trunkline_invariants::checks::contacts_end_once::{INVARIANT, without_arrival};
use trunkline_invariants::{Findings, RecoveryBoundary, verify};
use trunkline_media_rules::repair_facts;
use trunkline_model::facts::{ContactFact, Delivered, Meta, Outcome, Recorded};
use trunkline_model::vocabulary::{Cell, ContactId, Epoch, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::{IdGenerator, time_of};
use trunkline_runtime_log::facts::{FactReader, FactWriter};
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};

use crate::Failure;
use crate::log_stream::LogStream;

const LANE: &str = "repair";

/// The contacts without an arrival, except those that a recovery has lost.
pub(super) fn repairable(findings: &Findings) -> BTreeSet<ContactId> {
    let unexplained =
        findings.violations.iter().filter(|it| !findings.explained.iter().any(|by| by.covers(it)));
    unexplained.filter_map(without_arrival).collect()
}

/// Returns how many contacts it has repaired. `scratch` is for temporary files.
pub(super) async fn run(
    log: &SharedLog,
    scratch: &Path,
    cuts: Vec<RecoveryBoundary>,
) -> Result<usize, Failure> {
    let stream = LogStream::open(log, scratch).await?;
    let broken = repairable(&stream.read(move |logs, it| verify(logs, &[INVARIANT], &cuts, it)).await?);
    let mut count = 0;
    for cell in (0..log.cell_count()).map(Cell).filter(|_| !broken.is_empty()) {
        let repaired = repair_cell(log, cell, BrokenContacts { ids: broken.clone(), facts: BTreeMap::new() });
        count += repaired.await.map_err(|error| Failure::world(format!("could not repair: {error}")))?;
    }
    Ok(count)
}

async fn repair_cell(log: &SharedLog, cell: Cell, mut broken: BrokenContacts) -> Result<usize, LogError> {
    let mut reader = FactReader::open(log, cell, ReadFrom::Start).await?;
    reader.fold_to_end(|it| broken.fold(it)).await?;
    if broken.facts.is_empty() {
        return Ok(0);
    }
    // The fence keeps two commands from repairing one contact.
    let epoch = Epoch(reader.fence().lane(LANE).map_or(1, |it| it.epoch.0 + 1));
    let (mut writer, fence) = FactWriter::open(log, cell, LANE, epoch).await?;
    reader.catch_up(&writer, fence, |it| broken.fold(it)).await?;
    let mint = IdGenerator::system(Clock::system());
    for (contact_id, known) in &broken.facts {
        // They have the time of the contact's last fact, so this machine's clock does not matter.
        let Some(mut last) = known.last().map(|it| it.meta.clone()) else { continue };
        let next = |fact| {
            let (event_id, causation_id) = (mint.event(), Some(last.event_id.clone()));
            last = Meta { event_id, causation_id, sequence: last.sequence + 1, ..last.clone() };
            Recorded { meta: last.clone(), fact }
        };
        let facts = repair_facts(known, time_of(contact_id.as_str()).unwrap_or(Timestamp(i64::MAX)));
        let facts = facts.into_iter().map(next).collect();
        writer.append(&Outcome { epoch, consumed: Vec::new(), facts })?.await?;
    }
    Ok(broken.facts.len())
}

struct BrokenContacts {
    ids: BTreeSet<ContactId>,
    /// What a cell has of each.
    facts: BTreeMap<ContactId, Vec<Recorded<ContactFact>>>,
}

impl BrokenContacts {
    fn fold(&mut self, record: Delivered<ContactFact>) {
        for recorded in record.outcome.facts {
            let contact_id = recorded.fact.contact_id();
            if !self.ids.contains(contact_id) {
                continue;
            }
            if record.lane.starts_with("media/")
                && !matches!(recorded.fact, ContactFact::ContactArrived { .. })
            {
                self.facts.entry(contact_id.clone()).or_default().push(recorded);
            } else {
                // Another command has repaired it, or it has another fault.
                self.ids.remove(contact_id);
                self.facts.remove(contact_id);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use trunkline_invariants::INVARIANTS;
    use trunkline_model::samples::{FactRecorder, call};
    use trunkline_model::vocabulary::ContactEndCause;
    use trunkline_reporting_rules::Reporting;
    use trunkline_runtime_log::MemoryLog;

    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    async fn contacts_without_their_first_facts_are_repaired_once_and_then_count_in_reports() {
        let (log, scratch): (SharedLog, _) = (Arc::new(MemoryLog::default()), tempfile::tempdir().unwrap());
        let (mut pen, one, two) = (FactRecorder::default(), call("one"), call("two"));
        pen.outcome(1_000, [one.arrived(), one.requested(), two.arrived()]);
        let (mut writer, _) = FactWriter::open(&log, Cell(0), "media/nod_a", Epoch(1)).await.unwrap();
        let last =
            pen.outcome(9_000, [one.abandoned(), one.ended(ContactEndCause::Abandoned), two.requested()]);
        writer.append(&last).unwrap().await.unwrap();
        let violations = async || {
            let stream = LogStream::open(&log, scratch.path()).await.map_err(|it| it.message).unwrap();
            let findings = stream.read(|logs, it| verify(logs, INVARIANTS, &[], it)).await;
            findings.map_err(|it| it.message).unwrap().violations
        };
        assert!(!violations().await.is_empty());
        for count in [2, 0] {
            assert_eq!(run(&log, scratch.path(), Vec::new()).await.map_err(|it| it.message), Ok(count));
            assert_eq!(violations().await, []);
        }
        let mut reporting = Reporting::default();
        let mut reader = FactReader::open(&log, Cell(0), ReadFrom::Start).await.unwrap();
        let fold = |it: Delivered<_>| it.outcome.facts.iter().for_each(|it| drop(reporting.fold_contact(it)));
        reader.fold_to_end(fold).await.unwrap();
        let counts = reporting.interval_cells(&one.company_id, Timestamp(0), Timestamp(i64::MAX))[0].counts;
        assert_eq!((counts.entered, counts.abandoned, counts.flowed_out), (2, 1, 1));
    }
}
