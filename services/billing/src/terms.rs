//! The terms as one cell knows them, and the retroactive contracts that it has yet to apply.

use std::collections::BTreeMap;
use std::sync::Arc;

use trunkline_billing_rules::Terms;
use trunkline_model::facts::{Delivered, DirectoryFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{CompanyId, LogName, Position, Timestamp};
use trunkline_runtime_host::shared_directory::DirectoryReader;
use trunkline_runtime_host::sources::Mark;
use trunkline_runtime_log::{LogError, SharedLog};

use crate::inputs::DIRECTORY;
use crate::store::{OpenWork, Place};
use crate::view::SharedView;

/// Billing's fold of the directory log.
#[derive(Clone, Default)]
pub(crate) struct FoldedTerms {
    terms: Arc<Terms>,
    /// The record, the company and the date of every contract version, in the order of the log.
    contracts: Vec<(Position, CompanyId, Timestamp)>,
}

impl FoldedTerms {
    pub fn fold(&mut self, record: &Delivered<DirectoryFact>) {
        let terms = Arc::make_mut(&mut self.terms);
        for event in &record.outcome.facts {
            terms.fold(event);
            if let DirectoryFact::ContractDefined(it) = &event.fact {
                self.contracts.push((record.position, it.company_id.clone(), it.effective_at));
            }
        }
    }
}

pub(crate) struct CellTerms {
    reader: DirectoryReader<FoldedTerms>,
    view: SharedView,
    /// Contracts up to this position have been applied, or are among the look-backs.
    known: Option<Position>,
    /// The companies whose unpriced work must be checked again, each with the time from which it may now have a price.
    look_backs: BTreeMap<CompanyId, Timestamp>,
}

impl CellTerms {
    /// The present terms, with a look-back for each contract that came after `open_work` was saved.
    pub async fn open(log: &SharedLog, view: &SharedView, open_work: &OpenWork) -> Result<Self, LogError> {
        let directory = view.lock().directory.clone();
        let mut terms = Self {
            reader: directory.reader(log).await?,
            view: view.clone(),
            known: open_work.marks.0.get(&(LogName::Directory, DIRECTORY)).map(|it| it.position),
            look_backs: BTreeMap::new(),
        };
        terms.learn();
        Ok(terms)
    }

    pub fn get(&self) -> &Terms {
        &self.reader.state().terms
    }

    pub fn mark(&self) -> Option<&Mark> {
        self.reader.mark()
    }

    /// Goes on to the present end of the directory log, so that it has all terms that were known when work ended. Cancel-safe.
    pub async fn catch_up(&mut self) -> Result<(), LogError> {
        self.reader.catch_up().await.map(|()| self.learn())
    }

    /// Waits for newer terms. Cancel-safe.
    pub async fn changed(&mut self) -> Result<(), LogError> {
        self.reader.changed().await.map(|()| self.learn())
    }

    fn learn(&mut self) {
        let FoldedTerms { terms, contracts } = &**self.reader.state();
        for (_, company_id, at) in contracts.iter().rev().take_while(|it| Some(it.0) > self.known) {
            let from = self.look_backs.entry(company_id.clone()).or_insert(*at);
            *from = (*at).min(*from);
        }
        self.known = self.reader.position();
        self.view.lock().learn(terms);
    }

    /// The next company to check, and the place in its unpriced work after which the check begins.
    pub fn pop_look_back(&mut self) -> Option<(CompanyId, Place)> {
        self.look_backs.pop_first().map(|(company_id, from)| (company_id, (from, String::new())))
    }

    pub fn has_look_backs(&self) -> bool {
        !self.look_backs.is_empty()
    }
}
