//! The versions of one contract.

use std::collections::BTreeMap;

use trunkline_model::facts::Contract;
use trunkline_model::vocabulary::Timestamp;

use crate::versions::Versions;

/// Every version of a contract; a version never changes.
#[derive(Clone, Default)]
pub(super) struct ContractHistory {
    /// Each with the date of the revision that brought it.
    pub versions: BTreeMap<u32, (Timestamp, Contract)>,
    /// Whether it is agreed, as far as a revision retired or restored it.
    pub agreed: Versions<()>,
}

impl ContractHistory {
    pub(super) fn retired(&self, at: Timestamp) -> bool {
        self.agreed.changes().take_while(|(since, _)| *since <= at).last().is_some_and(|(_, agreed)| !agreed)
    }

    pub(super) fn in_force(&self, at: Timestamp) -> Option<&Contract> {
        if self.retired(at) {
            return None;
        }
        self.versions.values().rev().map(|(_, version)| version).find(|version| version.effective_at <= at)
    }

    /// Removes the changes of the revisions scheduled for an instant.
    pub(super) fn withdraw(&mut self, at: Timestamp) {
        self.versions.retain(|_, (revision_at, _)| *revision_at != at);
        self.agreed.withdraw(at);
    }
}

trunkline_model::canonical! {
    checksum 27068
    records { ContractHistory { versions, agreed } }
}
