//! The suppressions that the journal does not have yet. The fold notes them, so no command can record one that is left out.

use trunkline_model::facts::Meta;
use trunkline_model::facts::campaigns::{CampaignFact, SuppressionScope, SuppressionSource};
use trunkline_model::kernel::rows::{Order, RowsMut, between, end_of, write};
use trunkline_model::vocabulary::{CompanyId, Timestamp};
use trunkline_model::{saved_choices, saved_records};

use crate::index::{Index, key};

/// How many rows are read at a time. A part of a registry has many numbers.
const PAGE_LEN: usize = 32;

/// A fact that bars numbers, without anything personal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SuppressionChange {
    /// `None` for the operator's list.
    pub company_id: Option<CompanyId>,
    pub recorded_at: Timestamp,
    pub cause: SuppressionCause,
    pub number_digests: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SuppressionCause {
    DoNotCall { source: SuppressionSource, scope: SuppressionScope },
    ConsentWithdrawn { given_at: Timestamp },
    Registered { registry: String, dated_at: Timestamp },
}

impl SuppressionChange {
    /// No arm is a wildcard: a new fact does not compile until it says here whether a restore may undo it.
    pub(crate) fn of(fact: &CampaignFact, recorded_at: Timestamp) -> Option<Self> {
        use CampaignFact as F;
        let (cause, number_digests) = match fact {
            // A copy of the operator's entry is made again from that.
            F::NumberSuppressed { company_id: Some(_), scope: SuppressionScope::Operator, .. } => {
                return None;
            }
            F::NumberSuppressed { number_digest, source, scope, .. } => (
                SuppressionCause::DoNotCall { source: *source, scope: scope.clone() },
                vec![number_digest.clone()],
            ),
            F::ConsentRecorded { number_digest, granted: false, given_at, .. } => {
                (SuppressionCause::ConsentWithdrawn { given_at: *given_at }, vec![number_digest.clone()])
            }
            F::RegistryNumbersAdded { registry, dated_at, number_digests, .. } => {
                let (registry, dated_at) = (registry.clone(), *dated_at);
                (SuppressionCause::Registered { registry, dated_at }, number_digests.clone())
            }
            F::ConsentRecorded { granted: true, .. }
            | F::SuppressionLifted { .. }
            | F::DoNotCallFileChanged { .. }
            | F::OperatorListRestored { .. }
            | F::MoveAdvanced { .. }
            | F::RegistryLoaded { .. }
            | F::CampaignSwitched { .. }
            | F::LeadsAdded { .. }
            | F::ListImported { .. }
            | F::ListWithdrawn { .. }
            | F::LeadClosed { .. }
            | F::LeadReopened { .. }
            | F::LeadErased { .. }
            | F::CallbackAgreed { .. }
            | F::AttemptPermitted { .. }
            | F::MachineMarked { .. }
            | F::AttemptSettled { .. }
            | F::NoticeFailed { .. }
            | F::PermitRenewed { .. }
            | F::PermitRevoked { .. }
            | F::CallChecked { .. }
            | F::ListConfigured { .. }
            | F::LeadsRecycled { .. }
            | F::CallLinked { .. }
            | F::LinkedCallSettled { .. }
            | F::WrongPersonMarked { .. }
            | F::LeadNumberAdded { .. }
            | F::OtherCallCounted { .. } => return None,
        };
        Some(Self { company_id: fact.company_id().cloned(), recorded_at, cause, number_digests })
    }
}

pub(crate) fn note_suppression(rows: &mut dyn RowsMut, meta: &Meta, fact: &CampaignFact) {
    let Some(change) = SuppressionChange::of(fact, meta.occurred_at) else { return };
    let prefix = match change.cause {
        SuppressionCause::ConsentWithdrawn { .. } => key::unjournaled_consents(&meta.stream),
        _ => key::unjournaled_numbers(&meta.stream),
    };
    let key = format!("{prefix}{:020}", meta.sequence);
    write(rows, &key, &(key.clone(), change));
}

impl Index<'_> {
    /// Suppressions for the journal with the keys of their rows: all, or enough to have `number_count` numbers.
    pub fn unjournaled(self, number_count: usize) -> Vec<(String, SuppressionChange)> {
        let (mut found, mut count) = (Vec::<(String, SuppressionChange)>::new(), 0);
        while count < number_count {
            let from = found.last().map_or_else(|| key::UNJOURNALED.to_owned(), |(key, _)| format!("{key} "));
            let page: Vec<(String, SuppressionChange)> =
                between(self.0, &from, &end_of(key::UNJOURNALED), Order::Ascending, PAGE_LEN);
            if page.is_empty() {
                break;
            }
            count += page.iter().map(|(_, it)| it.number_digests.len()).sum::<usize>();
            found.extend(page);
        }
        found
    }
}

saved_records! {
    SuppressionChange { company_id, recorded_at, cause, number_digests }
}

saved_choices! {
    SuppressionCause {
        DoNotCall { source, scope },
        ConsentWithdrawn { given_at },
        Registered { registry, dated_at }
    }
}
