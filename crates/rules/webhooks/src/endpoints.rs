//! The endpoints that the directory defines, and since when.

use std::collections::BTreeSet;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::{DefinitionKind, DirectoryFact, Recorded, Webhook};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, CompanyId, Timestamp};

/// The part of the directory's fold that webhooks need.
#[derive(Clone, Default)]
pub struct Endpoints {
    directory: Directory,
    /// The effective times of all revisions.
    changes: BTreeSet<Timestamp>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DefinedEndpoint {
    pub company_id: CompanyId,
    pub webhook: Webhook,
    /// Whether the operator hides agents from clients.
    pub agents_hidden: bool,
}

impl Projection for Endpoints {
    type Event = Recorded<DirectoryFact>;

    fn fold(&mut self, event: &Self::Event) {
        match &event.fact {
            DirectoryFact::RevisionApplied { effective_at, .. } => _ = self.changes.insert(*effective_at),
            DirectoryFact::RevisionWithdrawn { .. }
            | DirectoryFact::OperatorDefined(_)
            | DirectoryFact::CompanyDefined(_)
            | DirectoryFact::DefinitionRetired { kind: DefinitionKind::Company, .. } => {}
            _ => return,
        }
        self.directory.fold(event);
    }
}

impl Endpoints {
    pub fn cell_of(&self, company_id: &CompanyId, now: Timestamp) -> Option<Cell> {
        self.directory.company(company_id, now).map(|it| it.cell)
    }

    /// The cells that a company has been in from `since` on, in the order in which it has last left them.
    pub fn cells_since(&self, company_id: &CompanyId, since: Timestamp, now: Timestamp) -> Vec<Cell> {
        let (mut cells, later) = (Vec::new(), self.changes.range(since.min(now)..=now).copied());
        for cell in [since].into_iter().chain(later).filter_map(|at| self.cell_of(company_id, at)) {
            cells.retain(|it| *it != cell);
            cells.push(cell);
        }
        cells
    }

    pub fn all(&self, now: Timestamp) -> impl Iterator<Item = (Cell, DefinedEndpoint)> {
        let agents_hidden = self.directory.operator(now).is_some_and(|it| it.agents_unnamed);
        self.directory.companies(now).flat_map(move |company| {
            company.webhooks.iter().map(move |webhook| {
                let (company_id, webhook) = (company.company_id.clone(), webhook.clone());
                (company.cell, DefinedEndpoint { company_id, webhook, agents_hidden })
            })
        })
    }

    /// Since when an endpoint has been defined without a break. It gets the events from then on, also those of a time in which no
    /// process delivered.
    pub fn defined_since(&self, endpoint: &DefinedEndpoint, now: Timestamp) -> Timestamp {
        let defined = |at: &&Timestamp| {
            let company = self.directory.company(&endpoint.company_id, **at);
            company
                .is_some_and(|it| it.webhooks.iter().any(|it| it.webhook_id == endpoint.webhook.webhook_id))
        };
        self.changes.range(..=now).rev().take_while(defined).last().copied().unwrap_or(now)
    }
}
