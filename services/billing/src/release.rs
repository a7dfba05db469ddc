//! Decisions about suspended work. The owner of the cell writes them, because it numbers the company's facts.

use std::collections::BTreeMap;

use tokio::sync::oneshot;
use trunkline_billing_rules::{Release, ReleaseRejection, release};
use trunkline_model::facts::BillingFact;
use trunkline_model::vocabulary::{CompanyId, ItemId, Millis};

use crate::inputs::Inputs;
use crate::ledger_log::Stopped;
use crate::owner::Owner;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Released {
    pub charged: bool,
    pub measured_ms: Millis,
    pub reason: String,
}

impl Released {
    /// The result that a fact records.
    pub fn of(fact: &BillingFact) -> Option<Self> {
        let BillingFact::WorkReleased { charged, measured_ms, reason, .. } = fact else { return None };
        Some(Self { charged: *charged, measured_ms: *measured_ms, reason: reason.clone() })
    }
}

/// A release request with its reply channel. The channel is dropped if the owner stops before it replies.
pub(crate) struct Releasing {
    pub company_id: CompanyId,
    pub item_id: ItemId,
    pub release: Release,
    pub answer: oneshot::Sender<Result<Released, ReleaseRejection>>,
}

impl Owner<'_> {
    /// Carries out a release, or returns the earlier decision.
    pub async fn release(&mut self, inputs: &mut Inputs, asked: Releasing) -> Result<(), Stopped> {
        let Releasing { company_id, item_id, release: decision, answer } = asked;
        let (whose, item) = (company_id.clone(), item_id.clone());
        let found = self
            .store
            .run(move |store| Ok((store.released(&whose, &item)?, store.suspended(&whose, &item)?)));
        let (standing, suspended) = found.await?;
        let settled = if let Some(standing) = standing.as_ref().and_then(Released::of) {
            Ok(standing)
        } else if let Some(waiting) = suspended {
            self.terms.catch_up().await?;
            let now = self.platform.clock.now();
            match release(self.terms.get(), &waiting.work, &company_id, &decision, now) {
                Err(refused) => Err(refused),
                Ok(facts) => {
                    let released = facts.iter().find_map(Released::of).ok_or(ReleaseRejection::Unknown);
                    let (mut recorded, mut sequences) = (Vec::new(), BTreeMap::new());
                    for fact in facts {
                        // A part of a session may belong to another company, and then has a sequence in that company's stream.
                        let sequence = self.next_sequence(&mut sequences, fact.company_id()).await?;
                        let kind = if Released::of(&fact).is_some() { "r" } else { "p" };
                        recorded.push(self.record(kind, &waiting.work, fact, sequence));
                    }
                    let (facts, spans): (Vec<_>, Vec<_>) = recorded.into_iter().unzip();
                    self.write(inputs, facts, Vec::new()).await?;
                    drop(spans);
                    released
                }
            }
        } else {
            Err(ReleaseRejection::Unknown)
        };
        // A client that has gone retries and gets the same result.
        let _ = answer.send(settled);
        Ok(())
    }
}
