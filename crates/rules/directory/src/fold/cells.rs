//! Queries about the cells of companies.

use std::collections::BTreeSet;

use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Timestamp};

use super::Directory;

/// A change of a company's cell, which its data follows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CompanyMove {
    pub company_id: CompanyId,
    pub at: Timestamp,
    pub from: Cell,
    pub to: Cell,
}

/// The first revisions that moved a company with its data. The moves of earlier releases took less along.
#[derive(Debug, Clone, Copy)]
pub(super) struct FirstMoves {
    revision: u64,
    /// From this one on, channels moves a company without an inbox too.
    articles_revision: Option<u64>,
}

impl Directory {
    pub(super) fn note_move(
        &mut self,
        company_id: &CompanyId,
        revision: u64,
        articles_revision: Option<u64>,
    ) {
        let first =
            self.first_moves.entry(company_id.clone()).or_insert(FirstMoves { revision, articles_revision });
        first.articles_revision = first.articles_revision.or(articles_revision);
    }

    /// Whether the contacts of a company wait in a cell. An undefined company counts as being in every cell.
    pub fn is_in_cell(&self, company_id: &CompanyId, cell: Cell, at: Timestamp) -> bool {
        self.company(company_id, at).is_none_or(|company| company.cell == cell)
    }

    /// Every cell that a company has been in up to an instant. Its history is in their partitions.
    pub fn cells_of(&self, company_id: &CompanyId, at: Timestamp) -> BTreeSet<Cell> {
        self.companies.until(company_id.as_str(), at).map(|company| company.cell).collect()
    }

    pub fn has_had_campaign(&self, company_id: &CompanyId, at: Timestamp) -> bool {
        self.companies.until(company_id.as_str(), at).any(|company| !company.campaigns.is_empty())
    }

    pub(crate) fn has_had_inbox(&self, company_id: &CompanyId, at: Timestamp) -> bool {
        self.inboxes.history(at).any(|(_, inbox)| inbox.company_id == *company_id)
    }

    /// The companies that may have [`Directory::moves`].
    pub fn moved_companies(&self) -> impl Iterator<Item = &CompanyId> {
        self.first_moves.keys()
    }

    /// The moves that take a company's facts of the threads or the campaigns log along, planned ones included, oldest first.
    pub fn moves(&self, log: LogName, company_id: &CompanyId, now: Timestamp) -> Vec<CompanyMove> {
        let Some(first) = self.first_moves.get(company_id) else { return Vec::new() };
        let versions: Vec<_> = self.companies.keyed(company_id.as_str()).collect();
        // Of the versions of one instant, only the last is ever in force.
        let in_force: Vec<_> = versions.chunk_by(|a, b| a.0.0 == b.0.0).filter_map(<[_]>::last).collect();
        let mut moves = Vec::new();
        for ((_, before), ((at, revision), after)) in
            in_force.iter().copied().zip(in_force.iter().copied().skip(1))
        {
            // A planned inbox may still be withdrawn. Any company can have a do-not-call list.
            let has_data = || {
                log != LogName::Threads
                    || first.articles_revision.is_some_and(|it| *revision >= it)
                    || self.has_had_inbox(company_id, now.min(Timestamp(at.0 - 1)))
            };
            if before.cell != after.cell && *revision >= first.revision && has_data() {
                moves.push(CompanyMove {
                    company_id: company_id.clone(),
                    at: *at,
                    from: before.cell,
                    to: after.cell,
                });
            }
        }
        moves
    }
}
