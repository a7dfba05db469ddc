//! Objections that an earlier release stored under a misread number, such as `+49030…`.
//!
//! Consents, registries and erased entries have only a digest, so no migration can correct them. They are looked up when a number
//! is in the clear: just before it is called or written to.

use trunkline_model::kernel::rows::read;
use trunkline_model::vocabulary::{CompanyId, PhoneNumber, Timestamp};

use super::{Decision, LeadKeys};
use crate::index::{Index, key};
use crate::{SuppressionCause, SuppressionChange};

const PROOF: &str = "withdrawn under another form of the number";

/// The digest of an address, followed by those of its [legacy forms](PhoneNumber::legacy_forms).
pub fn stored_digests(address: &str, keys: &dyn LeadKeys) -> Vec<String> {
    let forms = PhoneNumber::parse(address).map(|it| it.legacy_forms()).unwrap_or_default();
    [address].into_iter().chain(forms.iter().map(PhoneNumber::reveal)).map(|it| keys.digest(it)).collect()
}

impl Index<'_> {
    /// What bars the legacy forms among [`stored_digests`], as it should have been recorded.
    pub fn legacy_objections(
        self,
        company_id: &CompanyId,
        digests: &[String],
        registries: &[String],
    ) -> Vec<SuppressionChange> {
        let mut found = Vec::new();
        for digest in digests.iter().skip(1) {
            let entry = self.suppression(company_id, digest);
            found.extend(entry.map(|it| {
                (it.suppressed_at, SuppressionCause::DoNotCall { source: it.source, scope: it.scope })
            }));
            let withdrawal =
                self.consents(digest).into_iter().max_by_key(|it| it.given_at).filter(|it| !it.granted);
            found
                .extend(withdrawal.map(|it| {
                    (it.recorded_at, SuppressionCause::ConsentWithdrawn { given_at: it.given_at })
                }));
            found.extend(registries.iter().filter_map(|registry| {
                let (at, dated_at): (Timestamp, _) = read(self.0, &key::registered(registry, digest))?;
                Some((at, SuppressionCause::Registered { registry: registry.clone(), dated_at }))
            }));
        }
        let change = |(recorded_at, cause)| SuppressionChange {
            company_id: Some(company_id.clone()),
            recorded_at,
            cause,
            number_digests: digests[..1].to_vec(),
        };
        found.into_iter().map(change).collect()
    }
}

impl Decision<'_> {
    /// Records [`Index::legacy_objections`]. Returns whether any is new, so that the lead needs another verdict.
    pub fn adopt_objections(&mut self, changes: Vec<SuppressionChange>) -> bool {
        let record_count = self.outputs.records.len();
        changes.into_iter().for_each(|it| self.record_missing(it, PROOF));
        self.outputs.records.len() > record_count
    }
}
