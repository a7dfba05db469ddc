//! After a recovery that lost records: pauses the campaigns, and records again the suppressions that only the journal has.

use std::collections::BTreeSet;

use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::kernel::rows::{Order, below, read};
use trunkline_model::vocabulary::{CampaignId, CompanyId, Timestamp};

use super::Decision;
use crate::index::{Index, key};
use crate::{CampaignSwitch, DoNotCallList, SuppressionCause, SuppressionChange};

/// The alarm of a campaign that may have reached people of whom the log knows nothing.
pub const RECOVERY_ALARM: &str = "recovery";
/// The proof itself is free text, which the journal does not hold.
const RESTORED_PROOF: &str = "restored from the journal";

impl Index<'_> {
    /// Whether any campaign was started at or after an instant.
    pub fn any_started_since(self, since: Timestamp) -> bool {
        read::<Timestamp>(self.0, key::STARTED).is_some_and(|at| at >= since)
    }

    /// Whether a recovery has paused a campaign since its last start.
    pub fn awaits_restart(self, campaign_id: &CampaignId) -> bool {
        let switches: Vec<CampaignSwitch> =
            below(self.0, &key::switches(campaign_id), Order::Descending, usize::MAX);
        switches.iter().take_while(|it| !it.running).any(|it| it.alarm == RECOVERY_ALARM)
    }
}

impl Decision<'_> {
    /// Pauses each campaign that was not switched since a recovery, so a repeat changes nothing. A paused one may have run in the
    /// lost time, and a removed one would run as soon as a document defines it again.
    pub fn pause_for_recovery(&mut self, recovered_at: Timestamp) {
        let switched: Vec<(CompanyId, CampaignId)> =
            below(&*self.rows, key::SWITCHED, Order::Ascending, usize::MAX);
        let mut campaigns = BTreeSet::from_iter(switched);
        let defined =
            self.directory.campaigns(recovered_at).filter(|(company, _)| company.cell == self.state.cell);
        campaigns.extend(defined.map(|(company, it)| (company.company_id.clone(), it.campaign_id.clone())));
        campaigns.retain(|it| self.moves().holds(&it.0));
        for (company_id, campaign_id) in campaigns {
            if self.index().switch(&campaign_id, self.now).switched_at < recovered_at {
                let alarm = RECOVERY_ALARM.to_owned();
                self.record(CampaignFact::CampaignSwitched {
                    campaign_id,
                    company_id,
                    running: false,
                    alarm,
                });
                self.end_record();
            }
        }
    }

    /// Removes the rows of [`Index::unjournaled`] that the journal has now. This is no fact: new rows have them written again.
    pub fn mark_journaled(&mut self, keys: &[String]) {
        keys.iter().for_each(|key| self.rows.remove(key));
    }

    /// Records a suppression of the journal.
    pub fn restore_suppression(&mut self, change: SuppressionChange) {
        self.record_missing(change, RESTORED_PROOF);
    }

    /// Records a suppression, unless the log has it or something later that ends it.
    pub(super) fn record_missing(&mut self, change: SuppressionChange, proof: &str) {
        let SuppressionChange { company_id, recorded_at, cause, mut number_digests } = change;
        match (cause, company_id) {
            (SuppressionCause::DoNotCall { source, scope }, company_id) => {
                let list = DoNotCallList { company_id, scope };
                for digest in &number_digests {
                    let known = self.index().entry_history(&list.scope, digest);
                    let logged = known.iter().any(|(at, it)| *at == recorded_at && it.is_some());
                    if !logged && !known.iter().any(|(at, it)| *at > recorded_at && it.is_none()) {
                        let mut numbers = self.index().holders(digest).into_iter().flat_map(|it| it.numbers);
                        let sealed = numbers.find(|it| it.digest == *digest).map(|it| it.sealed);
                        self.record_entry(&list, digest, sealed.unwrap_or_default(), source, "");
                    }
                }
            }
            // It keeps its date, so a later consent still wins.
            (SuppressionCause::ConsentWithdrawn { given_at }, Some(company_id)) => {
                for digest in &number_digests {
                    if !self
                        .index()
                        .number(digest)
                        .consents
                        .iter()
                        .any(|it| !it.granted && it.given_at == given_at)
                    {
                        self.record(CampaignFact::ConsentRecorded {
                            company_id: company_id.clone(),
                            number_digest: digest.clone(),
                            granted: false,
                            given_at,
                            proof: proof.to_owned(),
                        });
                        self.review_holders(digest);
                    }
                }
            }
            // The operator records neither consents nor registries.
            (_, None) => {}
            (SuppressionCause::Registered { registry, dated_at }, Some(company_id)) => {
                number_digests.retain(|digest| {
                    let entry =
                        read::<(Timestamp, Timestamp)>(&*self.rows, &key::registered(&registry, digest));
                    entry.is_none_or(|(_, known_at)| known_at < dated_at)
                });
                // A newer copy in the log has replaced this one.
                if Some(dated_at) >= self.index().registry_date(&company_id, &registry, self.now) {
                    self.add_registry_numbers(&company_id, &registry, dated_at, number_digests);
                }
            }
        }
        self.end_record();
    }
}
