//! The one command of the directory: apply a wanted configuration as its next revision.

use crate::{ChangePreview, DesiredState, Directory, Problem};
use trunkline_model::facts::DirectoryFact;
use trunkline_model::kernel::Decider;
use trunkline_model::vocabulary::Timestamp;

/// Make this the configuration.
///
/// A revision is what a document changes at its date. A scheduled revision does not block others that take effect earlier: their
/// changes stay, unless it changes the same definitions again.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ApplyRevision {
    /// What the configuration shall be; `None` to withdraw only.
    pub wanted: Option<DesiredState>,
    /// A planned revision to withdraw first, with all others of its date.
    pub withdraws: Option<u64>,
    pub author: String,
    /// When it takes effect; `None` for now, or for the date of the revision that it withdraws.
    pub effective_at: Option<Timestamp>,
    /// The revision that the author's plan was made for.
    pub base_revision: u64,
    /// SHA-256 of the source document, in hex. Never empty for a document: the fold recognises revocations by that.
    pub source_sha256: String,
    /// How many partitions the logs have.
    pub cell_count: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Rejection {
    #[error("a revision cannot count from the past: {effective_at}")]
    EffectiveInThePast { effective_at: Timestamp },
    #[error("revision {revision} is not planned for later: apply a document that says what shall be instead")]
    NotPlanned { revision: u64 },
    #[error("the plan was made for revision {base_revision}, and {revision} is in force: plan again")]
    StaleBase { base_revision: u64, revision: u64 },
    #[error("the wanted configuration has {} problem(s)", .0.len())]
    Problems(Vec<Problem>),
}

impl Directory {
    /// The facts of the next revision, `RevisionApplied` first, from the date and the facts of the command's preview. None when nothing
    /// differs: resending the same document, as after a lost response, is no change and no conflict.
    pub fn conclude(
        &self,
        command: ApplyRevision,
        effective_at: Timestamp,
        mut facts: Vec<DirectoryFact>,
    ) -> Result<Vec<DirectoryFact>, Rejection> {
        let (revision, withdraws_only) = (self.revision(), command.wanted.is_none());
        if facts.is_empty() {
            return Ok(facts);
        }
        let ApplyRevision { author, base_revision, source_sha256, .. } = command;
        // A withdrawal names its target, so it needs no base revision; a document depends on the plan that was made for it.
        // It keeps what the portal did to people and keys, and each first sign-in does something to them.
        let oldest = if source_sha256.is_empty() { revision } else { self.configured_revision };
        if !withdraws_only && !(oldest..=revision).contains(&base_revision) {
            return Err(Rejection::StaleBase { base_revision, revision });
        }
        facts.insert(
            0,
            DirectoryFact::RevisionApplied { revision: revision + 1, author, effective_at, source_sha256 },
        );
        Ok(facts)
    }
}

impl Decider for Directory {
    type Command = ApplyRevision;
    type Event = DirectoryFact;
    type Rejection = Rejection;

    fn decide(&self, now: Timestamp, command: ApplyRevision) -> Result<Vec<DirectoryFact>, Rejection> {
        let ChangePreview { effective_at, facts, .. } = self.foresee(now, &command)?;
        self.conclude(command, effective_at, facts)
    }

    fn evolve(&mut self, fact: &DirectoryFact) {
        self.take(fact);
    }
}

#[cfg(test)]
mod tests {
    use expect_test::{Expect, expect};

    use super::*;
    use crate::fixture::good;
    use trunkline_model::kernel::replay;
    use trunkline_model::vocabulary::Millis;

    const NOW: Timestamp = Timestamp(1_000_000);

    fn revision(base_revision: u64, effective_at: Option<Timestamp>) -> ApplyRevision {
        let (author, source_sha256) = ("ada".to_owned(), String::new());
        ApplyRevision {
            wanted: Some(good()),
            withdraws: None,
            author,
            effective_at,
            base_revision,
            source_sha256,
            cell_count: 1,
        }
    }

    fn without_an_agent(base_revision: u64, effective_at: Option<Timestamp>) -> ApplyRevision {
        let mut command = revision(base_revision, effective_at);
        command.wanted.as_mut().unwrap().agents.truncate(1);
        command
    }

    /// Decides on top of the valid configuration, which takes effect one minute after `NOW`.
    #[track_caller]
    fn check(at: Timestamp, command: ApplyRevision, expected: Expect) {
        let first = Directory::default().decide(NOW, revision(0, Some(NOW + Millis(60_000)))).unwrap();
        let directory: Directory = replay(&first);
        expected.assert_eq(&match directory.decide(at, command) {
            Ok(facts) => {
                format!("{} facts, {:?}", facts.len(), facts.first().map(|it| it.subject().is_none()))
            }
            Err(rejection) => format!("rejected: {rejection}"),
        });
    }

    #[test]
    fn a_revision_begins_with_its_number_author_and_date_and_the_same_again_changes_nothing() {
        let facts = Directory::default().decide(NOW, revision(0, None)).unwrap();
        let DirectoryFact::RevisionApplied { revision: number, author, effective_at, .. } = &facts[0] else {
            panic!("{:?}", facts[0]);
        };
        assert_eq!((*number, author.as_str(), *effective_at), (1, "ada", NOW));
        let directory: Directory = replay(&facts);
        assert_eq!(directory.revision(), 1);
        assert_eq!(directory.decide(NOW, revision(0, None)), Ok(Vec::new()));
    }

    #[test]
    fn a_revision_does_not_count_from_the_past_and_may_count_before_one_that_is_planned() {
        let past = without_an_agent(1, Some(NOW - Millis(1)));
        check(
            NOW,
            past,
            expect!["rejected: a revision cannot count from the past: 1970-01-01T00:16:39.999Z"],
        );
        check(NOW, without_an_agent(1, None), expect!["18 facts, Some(true)"]);
        check(NOW + Millis(60_000), without_an_agent(1, None), expect!["2 facts, Some(true)"]);
    }

    #[test]
    fn a_plan_made_for_another_revision_is_refused_unless_it_changes_nothing() {
        let at = NOW + Millis(60_000);
        let stale = expect!["rejected: the plan was made for revision 0, and 1 is in force: plan again"];
        check(at, without_an_agent(0, None), stale);
        check(at, revision(0, None), expect!["0 facts, None"]);
    }

    #[test]
    fn what_is_wrong_with_the_document_is_said_before_anything_of_revisions() {
        let mut wrong = revision(9, None);
        wrong.wanted.as_mut().unwrap().numbers[0].wanted.flow_id =
            trunkline_model::vocabulary::FlowId::parse("flw_none").unwrap();
        check(NOW + Millis(60_000), wrong, expect!["rejected: the wanted configuration has 1 problem(s)"]);
    }
}
