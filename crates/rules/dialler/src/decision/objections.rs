//! Objections that are made during a call: the opt-out key, and the wrap-up codes of `do_not_call_on`.

use trunkline_model::facts::campaigns::SuppressionSource;
use trunkline_model::kernel::rows::{Order, below};
use trunkline_model::vocabulary::LeadId;

use super::Decision;
use crate::AttemptRecord;
use crate::gate::AllowedCall;
use crate::index::key;
use crate::records::CallProgress;

/// The most codes that one decision looks at. The newest come first, because a new owner has all earlier ones again.
const CODE_COUNT_MAX: usize = 200;

impl Decision<'_> {
    /// Obeys the key, and the code of any agent of a campaign's call.
    pub(super) fn obey_objections(&mut self, attempt: &AttemptRecord, progress: &CallProgress) {
        if progress.opted_out {
            self.suppress_called(attempt, SuppressionSource::OptOut);
        }
        let defined = |at| self.directory.campaign(&attempt.company_id, &attempt.campaign_id, at);
        let Some(campaign) = defined(self.now).or_else(|| defined(attempt.permitted_at)) else { return };
        let barring = &campaign.do_not_call_codes;
        if !barring.is_empty()
            && self.index().wrap_up_codes(&attempt.attempt_id).iter().any(|it| barring.contains(it))
        {
            self.suppress_lead(&attempt.lead_id);
        }
    }

    /// Wrap-up codes belong to the company, so one that any of its campaigns names counts after a manual call or a callback too.
    pub(super) fn obey_other_calls_codes(&mut self) {
        for (call, code) in
            below::<(AllowedCall, String)>(&*self.rows, key::CODED, Order::Descending, CODE_COUNT_MAX)
        {
            let AllowedCall { company_id, contact_id, number_digest, allowed_at } = call;
            // This is no fact: the next owner looks at the code again, and finds its entry, also a lifted one.
            self.rows.remove(&key::coded(allowed_at.0, &contact_id, &code));
            let company = self.directory.company(&company_id, allowed_at);
            let bars =
                company.is_some_and(|it| it.campaigns.iter().any(|it| it.do_not_call_codes.contains(&code)));
            if bars && self.index().number(&number_digest).suppressions.iter().all(|it| it.0 < allowed_at) {
                for lead in self.index().holders(&number_digest) {
                    self.suppress_lead(&lead.lead_id);
                }
                self.suppress_digest(&company_id, &number_digest, String::new(), SuppressionSource::Agent);
                self.end_record();
            }
        }
    }

    pub(super) fn suppress_lead(&mut self, lead_id: &LeadId) {
        let Some(lead) = self.index().lead(lead_id) else { return };
        for number in lead.numbers {
            self.suppress_digest(&lead.company_id, &number.digest, number.sealed, SuppressionSource::Agent);
        }
    }
}
