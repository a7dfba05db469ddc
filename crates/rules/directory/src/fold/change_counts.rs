//! Counts of facts, by which routing and agent-state tell whether a new version concerns them. Each would read all agents again.

use std::collections::BTreeMap;

use super::Directory;
use trunkline_model::facts::{DefinitionKind, DirectoryFact};
use trunkline_model::vocabulary::Cell;

/// Each by the one cell that a fact concerns; `None` for all.
#[derive(Clone, Default)]
pub(super) struct ChangeCounts {
    configuration: BTreeMap<Option<Cell>, u64>,
    /// Holds change often, and concern only routing.
    news_holds: BTreeMap<Option<Cell>, u64>,
}

impl Directory {
    /// Stays the same while only people, keys, saved views and news holds change.
    pub fn change_count(&self) -> u64 {
        self.change_counts.configuration.values().sum()
    }

    /// Also stays the same while agents are defined that have only ever been in one other cell. Counts the cell's news holds.
    pub fn change_count_in(&self, cell: Cell) -> u64 {
        let ChangeCounts { configuration, news_holds } = &self.change_counts;
        [None, Some(cell)].iter().flat_map(|it| [configuration.get(it), news_holds.get(it)]).flatten().sum()
    }

    pub(super) fn count_change(&mut self, fact: &DirectoryFact) {
        let cell = match fact {
            DirectoryFact::AgentDefined(agent) => self
                .agents
                .stated(agent.agent_id.as_str())
                .all(|it| it.cell == agent.cell)
                .then_some(agent.cell),
            DirectoryFact::NewsHoldsChanged { company_id, .. } => {
                let mut cells = self.companies.stated(company_id.as_str()).map(|it| it.cell);
                let cell = cells.next().filter(|first| cells.all(|it| it == *first));
                *self.change_counts.news_holds.entry(cell).or_default() += 1;
                return;
            }
            DirectoryFact::RevisionApplied { revision, source_sha256, .. } if !source_sha256.is_empty() => {
                self.configured_revision = *revision;
                return;
            }
            _ if concerns_only_access(fact) => return,
            _ => None,
        };
        // A secret, an upload or a certification belongs to no revision.
        if fact.subject().is_some()
            || matches!(
                fact,
                DirectoryFact::RevisionWithdrawn { .. } | DirectoryFact::ContractRestored { .. }
            )
        {
            self.configured_revision = self.revision;
        }
        *self.change_counts.configuration.entry(cell).or_default() += 1;
    }
}

/// A revision's first fact and its comment change nothing by themselves.
fn concerns_only_access(fact: &DirectoryFact) -> bool {
    use DirectoryFact as F;
    matches!(
        fact,
        F::RevisionApplied { .. }
            | F::RevisionCommented { .. }
            | F::PersonDefined(_)
            | F::ApiKeyDefined(_)
            | F::DefinitionRetired { kind: DefinitionKind::Person | DefinitionKind::ApiKey, .. }
            | F::PassKeyMinted { .. }
            | F::PassEnded { .. }
            | F::PersonSignedOut { .. }
            | F::AlertsAcknowledged { .. }
            | F::ViewSaved { .. }
            | F::ViewDeleted { .. }
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_model::facts::{Agent, Role};
    use trunkline_model::samples;

    #[test]
    fn a_secret_after_a_change_of_a_person_outdates_no_plan() {
        let mut it = Directory::default();
        for (revision, fact) in [
            (1, DirectoryFact::QueueDefined(samples::queue("main"))),
            (2, DirectoryFact::PersonDefined(samples::person("anna", Role::Agent))),
        ] {
            it.take(&DirectoryFact::RevisionApplied {
                revision,
                author: String::new(),
                effective_at: Default::default(),
                source_sha256: String::new(),
            });
            it.take(&fact);
        }
        it.take(&DirectoryFact::SecretRemoved {
            name: "inb_mail.password".to_owned(),
            author: "anna".to_owned(),
        });
        assert_eq!(it.configured_revision, 1);
    }

    #[test]
    fn a_change_counts_in_the_cells_that_it_can_reach() {
        let anna = |cell| DirectoryFact::AgentDefined(Agent { cell: Cell(cell), ..samples::agent("anna") });
        let steps = [
            (anna(0), [1, 0, 1]),
            (DirectoryFact::PersonDefined(samples::person("anna", Role::Agent)), [1, 0, 1]),
            (DirectoryFact::QueueDefined(samples::queue("main")), [2, 1, 2]),
            (anna(1), [3, 2, 3]),
            // Her session may still be in cell 0.
            (anna(1), [4, 3, 4]),
        ];
        let mut it = Directory::default();
        for (number, (fact, counts)) in (1..).zip(steps) {
            it.take(&samples::revision(number, 0));
            it.take(&fact);
            assert_eq!(
                [it.change_count_in(Cell(0)), it.change_count_in(Cell(1)), it.change_count()],
                counts,
                "{number}"
            );
        }
    }
}
