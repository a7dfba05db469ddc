//! Queries about the cells of companies.

use std::collections::BTreeSet;

use trunkline_model::vocabulary::{Cell, CompanyId, Timestamp};

use super::Directory;

impl Directory {
    /// Whether the contacts of a company wait in a cell. An undefined company counts as being in every cell.
    pub fn is_in_cell(&self, company_id: &CompanyId, cell: Cell, at: Timestamp) -> bool {
        self.company(company_id, at).is_none_or(|company| company.cell == cell)
    }

    /// Every cell that a company has been in up to an instant. Its history is in their partitions.
    pub fn cells_of(&self, company_id: &CompanyId, at: Timestamp) -> BTreeSet<Cell> {
        self.companies.until(company_id.as_str(), at).map(|company| company.cell).collect()
    }

    pub(crate) fn has_had_campaign(&self, company_id: &CompanyId, at: Timestamp) -> bool {
        self.companies.until(company_id.as_str(), at).any(|company| !company.campaigns.is_empty())
    }

    /// Whether a revision has ever defined an inbox of the company.
    pub(crate) fn has_had_inbox(&self, company_id: &CompanyId) -> bool {
        let mut inboxes = self.inboxes.versions().flat_map(|(key, _)| self.inboxes.stated(key));
        inboxes.any(|inbox| inbox.company_id == *company_id)
    }
}
