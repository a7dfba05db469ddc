//! Objections that are made during a call: the opt-out key, and the wrap-up codes of `do_not_call_on`.

use trunkline_model::facts::campaigns::{SuppressionScope, SuppressionSource};
use trunkline_model::vocabulary::LeadId;

use super::Decision;
use crate::index::key;
use crate::records::CallProgress;
use crate::{AttemptRecord, DeskCall};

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

    /// Wrap-up codes belong to the company, so one that any of its campaigns names counts after any other call too.
    pub(super) fn obey_other_calls_codes(&mut self) {
        self.index().desk_calls(key::CODED, CODE_COUNT_MAX).iter().for_each(|call| self.obey_codes(call));
    }

    pub(super) fn obey_codes(&mut self, call: &DeskCall) {
        let (Some(digest), Some(began_at), Some(key)) = (call.digest(), call.began_at, call.work_key())
        else {
            return;
        };
        // This is no fact: the next owner looks at the codes again, and finds their entry, also a lifted one.
        self.rows.remove(&key);
        let campaigns =
            self.directory.company(&call.company_id, began_at).into_iter().flat_map(|it| &it.campaigns);
        let bars = campaigns.flat_map(|it| &it.do_not_call_codes).any(|it| call.codes.contains(it));
        let unchanged = || {
            self.index().entry_history(&SuppressionScope::Company, digest).iter().all(|it| it.0 < began_at)
        };
        let undoable =
            || self.index().suppression(&call.company_id, digest).is_some_and(|it| !it.file_id.is_empty());
        if bars && (unchanged() || undoable()) {
            self.suppress_party(call);
            self.end_record();
        }
    }

    /// Bars the number of a desk call, and all numbers of the leads that have it.
    pub(super) fn suppress_party(&mut self, call: &DeskCall) {
        let (Some(digest), Some(number)) = (call.digest(), &call.number) else { return };
        for lead in self.index().holders(digest) {
            self.suppress_lead(&lead.lead_id);
        }
        self.suppress_digest(&call.company_id, digest, number.reveal().to_owned(), SuppressionSource::Agent);
    }

    pub(super) fn suppress_lead(&mut self, lead_id: &LeadId) {
        let Some(lead) = self.index().lead(lead_id) else { return };
        for number in lead.numbers {
            self.suppress_digest(&lead.company_id, &number.digest, number.sealed, SuppressionSource::Agent);
        }
    }
}
