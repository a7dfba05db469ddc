//! Violations that an operator has acknowledged. The logs are never changed, so they would otherwise fail every later check.

use std::collections::BTreeSet;
use std::path::Path;

use serde::{Deserialize, Serialize};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::{Failure, author};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::rehearsal;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::archive::{Journal, JournalKind};

use super::identity::Identities;
use super::{ClusterArgs, journal_failed};

/// An entry of the journal. This is a stored format: add fields only with a default.
#[derive(Serialize, Deserialize)]
struct Acknowledgement {
    author: String,
    at_ms: i64,
    /// Each as the check prints it.
    violations: BTreeSet<String>,
}

/// Those of `violations` that the journals know as acknowledged. With `acknowledge`, every journal gets the others too.
pub(super) async fn among(
    journals: &[Journal],
    violations: &[String],
    acknowledge: bool,
) -> Result<BTreeSet<String>, Failure> {
    let (kind, found, mut all) =
        (JournalKind::Acknowledgement, BTreeSet::from_iter(violations), BTreeSet::new());
    for journal in journals.iter().filter(|_| !found.is_empty()) {
        let mut known = BTreeSet::new();
        for name in journal.names(kind).await.map_err(journal_failed)? {
            let entry: Acknowledgement = journal.read(kind, &name).await.map_err(journal_failed)?;
            known.extend(entry.violations.into_iter().filter(|it| found.contains(it)));
        }
        if acknowledge && known.len() < found.len() {
            let (clock, violations) = (Clock::system(), violations.iter().filter(|it| !known.contains(*it)));
            let entry = Acknowledgement {
                author: author(None),
                at_ms: clock.now().0,
                violations: violations.cloned().collect(),
            };
            journal.write(kind, &IdGenerator::system(clock).name(), &entry).await.map_err(journal_failed)?;
            known.extend(entry.violations);
        }
        all.extend(known);
    }
    Ok(all)
}

/// For `trunkline verify`: those of `violations` that are acknowledged, which with `acknowledge` are all.
///
/// # Errors
/// Also when there is something to acknowledge, and no journal.
pub async fn acknowledged(
    (data, config): (&Path, Option<&Path>),
    log: &SharedLog,
    violations: &[String],
    acknowledge: bool,
) -> Result<BTreeSet<String>, Failure> {
    if violations.is_empty() {
        return Ok(BTreeSet::new());
    }
    let args =
        ClusterArgs { data: data.to_owned(), config: config.map(Path::to_owned), settings: Vec::new() };
    let settings = args.read()?.0;
    let cluster = settings.log.cluster_of_log(data).await?;
    let original = rehearsal::original_of(&cluster);
    let branch = Identities::read(log, &cluster).await?.named.branch().to_owned();
    let journals = settings.journals(original.unwrap_or(&cluster), &branch)?;
    match (acknowledge, original, journals.is_empty()) {
        (true, Some(_), _) => {
            Err(Failure::usage("a rehearsal writes no journal; acknowledge them in the real cluster"))
        }
        (true, _, true) => {
            Err(Failure::usage("the journal keeps what is acknowledged; set backup.place or log.archive"))
        }
        _ => among(&journals, violations, acknowledge).await,
    }
}
