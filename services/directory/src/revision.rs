//! Plans a requested revision, and appends it in as many records as it needs.

use tonic::Status;
use trunkline_directory_document::{Document, PlacedProblem};
use trunkline_directory_rules::{ApplyRevision, Change, ChangePreview, Directory, Problem, Rejection};
use trunkline_model::facts::{DirectoryFact, Outcome};
use trunkline_model::vocabulary::{Position, Timestamp};
use trunkline_proto::convert::encode_parts;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::long_work;
use trunkline_runtime_log::LogError;
use trunkline_runtime_log::facts::FactWriter;

use crate::owner::rejected;

/// A reader decodes so much in about 2 ms, for which calls may wait.
const PART_BYTES_MAX: usize = 128 * 1024;
/// More than a part's lane and header take.
const RECORD_OVERHEAD_BYTES: usize = 128;

/// A document to apply, or a planned revision to withdraw, or both.
pub(crate) struct ApplyRequest {
    /// The source locations of the parts of `command.wanted`.
    pub document: Option<Document>,
    pub command: ApplyRevision,
    /// Whether the document overrides what the portal changed last.
    pub forced: bool,
    /// Why the revision is made; may be empty.
    pub comment: String,
    pub traceparent: String,
}

/// The result of a plan or an apply: the revision, the changes or the problems, and any notices.
pub(crate) struct Planned {
    pub revision: u64,
    pub result: Result<Vec<Change>, Vec<PlacedProblem>>,
    pub notices: Vec<PlacedProblem>,
}

impl ApplyRequest {
    /// What it would change now. The preview has no facts when there are problems.
    pub(crate) fn plan(
        &mut self,
        directory: &Directory,
        now: Timestamp,
        mint: &IdGenerator,
    ) -> Result<(Planned, ChangePreview), Status> {
        let kept = self.keep_changes(directory, now, mint);
        let (result, preview) = match directory.foresee(now, &self.command) {
            Ok(mut preview) => (Ok(std::mem::take(&mut preview.changes)), preview),
            Err(Rejection::Problems(problems)) => (Err(self.place(&problems)), ChangePreview::default()),
            Err(rejection) => return Err(rejected(&rejection)),
        };
        let notices = [self.place(&preview.notices), self.place(&kept)].concat();
        Ok((Planned { revision: directory.revision(), result, notices }, preview))
    }

    /// Merges the portal's latest changes into a document, and returns a notice wherever the document differs.
    fn keep_changes(&mut self, directory: &Directory, now: Timestamp, mint: &IdGenerator) -> Vec<Problem> {
        let (Some(document), Some(wanted)) = (&self.document, &mut self.command.wanted) else {
            return Vec::new();
        };
        let at = self.command.effective_at.unwrap_or(now).max(now);
        // A document that was printed from a later revision comes from another cluster.
        let known = Some(document.known_revision).filter(|it| *it <= directory.revision()).unwrap_or(0);
        let mut notices = document.kept_secrets.fill(wanted, directory, at, || mint.random());
        notices.extend(wanted.keep(directory, now));
        notices.extend(wanted.keep_portal_changes(directory, at, known, self.forced));
        notices.extend(wanted.keep_first_increments(directory));
        notices
    }

    fn place(&self, problems: &[Problem]) -> Vec<PlacedProblem> {
        match &self.document {
            Some(document) => document.place(problems),
            None => problems.iter().map(|it| PlacedProblem::new(0, 0, it.reason.clone())).collect(),
        }
    }
}

/// An outcome that fits one record is written as one, which earlier releases can read.
pub(crate) async fn append(
    writer: &mut FactWriter<DirectoryFact>,
    outcome: Outcome<DirectoryFact>,
) -> Result<Position, LogError> {
    let fact_count = outcome.facts.len();
    let (log, size_max) = match long_work::run_for(fact_count, || writer.append(&outcome)) {
        Err(LogError::TooLarge { log, size_max, .. }) => (log, size_max),
        appended => return appended?.await,
    };
    let room = size_max.saturating_sub(RECORD_OVERHEAD_BYTES);
    let mut parts = long_work::run_for(fact_count, move || encode_parts(&outcome, room.min(PART_BYTES_MAX)));
    let size = parts.iter().map(|it| it.len()).max().unwrap_or(0) + RECORD_OVERHEAD_BYTES;
    match parts.pop() {
        Some(last) if size <= size_max => writer.append_parts(parts, last).await,
        _ => Err(LogError::TooLarge { log, size, size_max }),
    }
}
