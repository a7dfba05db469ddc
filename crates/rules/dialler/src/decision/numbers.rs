//! What a company records about numbers: consents, copies of registries, and calls outside of campaigns.

use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact};
use trunkline_model::kernel::rows::read;
use trunkline_model::vocabulary::{CompanyId, Timestamp};

use super::Decision;
use crate::index::key;
use crate::records::PastCall;
use crate::{OtherCall, Rejection};

impl Decision<'_> {
    /// Records that a consent was given or withdrawn. The latest by `given_at` holds.
    ///
    /// # Errors
    /// When `given_at` is in the future.
    pub fn record_consent(
        &mut self,
        company_id: &CompanyId,
        digest: &str,
        granted: bool,
        given_at: Timestamp,
        proof: String,
    ) -> Result<(), Rejection> {
        if given_at > self.now {
            return Err(Rejection::FutureDate);
        }
        let (company_id, number_digest) = (company_id.clone(), digest.to_owned());
        self.record(CampaignFact::ConsentRecorded { company_id, number_digest, granted, given_at, proof });
        self.review_holders(digest);
        Ok(())
    }

    /// Adds a part of a copy of a registry. Its numbers are barred at once; the copy counts as loaded with the `last` part.
    ///
    /// # Errors
    /// When the date is in the future, or before that of the loaded copy.
    pub fn load_registry(
        &mut self,
        company_id: &CompanyId,
        registry: &str,
        dated_at: Timestamp,
        number_digests: Vec<String>,
        last: bool,
    ) -> Result<(), Rejection> {
        let present = self.index().registry_date(company_id, registry, self.now);
        if dated_at > self.now {
            return Err(Rejection::FutureDate);
        } else if Some(dated_at) < present {
            return Err(Rejection::OlderCopy);
        }
        self.add_registry_numbers(company_id, registry, dated_at, number_digests);
        if last && present != Some(dated_at) {
            let (company_id, registry) = (company_id.clone(), registry.to_owned());
            self.record(CampaignFact::RegistryLoaded { company_id, registry, dated_at });
        }
        Ok(())
    }

    pub(super) fn add_registry_numbers(
        &mut self,
        company_id: &CompanyId,
        registry: &str,
        dated_at: Timestamp,
        number_digests: Vec<String>,
    ) {
        if !number_digests.is_empty() {
            let (company_id, registry, digests) =
                (company_id.clone(), registry.to_owned(), number_digests.clone());
            self.record(CampaignFact::RegistryNumbersAdded {
                company_id,
                registry,
                dated_at,
                number_digests,
            });
            for digest in digests {
                self.end_record();
                self.review_holders(&digest);
            }
        }
    }

    /// Counts a call that no campaign made towards the limits of its number. Without a digest, the call is only forgotten.
    pub fn count_other_call(&mut self, call: OtherCall, number_digest: Option<String>) {
        let key = call.key();
        if self.postpones(&call.company_id, &key) {
            return;
        }
        // It may have been answered since it was read.
        let OtherCall { company_id, contact_id, called_at, connected, .. } =
            read(&*self.rows, &key).unwrap_or(call);
        self.rows.remove(&key);
        let Some(number_digest) = number_digest else { return };
        let counted: Option<PastCall> =
            read(&*self.rows, &key::past_call(&number_digest, called_at.0, contact_id.as_str()));
        if counted.is_none_or(|it| connected && it.outcome != AttemptOutcome::Connected) {
            self.record(CampaignFact::OtherCallCounted {
                company_id,
                contact_id,
                number_digest,
                called_at,
                connected,
            });
        }
    }

    pub(super) fn review_holders(&mut self, digest: &str) {
        for lead in self.index().holders(digest) {
            self.review(&lead.lead_id);
        }
    }
}
