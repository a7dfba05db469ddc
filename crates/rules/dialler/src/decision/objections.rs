//! Objections to a call or a notice: the opt-out key, the wrap-up codes of `do_not_call_on`, and STOP.

use trunkline_model::facts::campaigns::SuppressionSource;
use trunkline_model::kernel::rows::{Order, below};
use trunkline_model::vocabulary::{LeadId, Millis, Timestamp};

use super::Decision;
use crate::index::key;
use crate::notices::NoticeOptOut;
use crate::records::CallProgress;
use crate::{AttemptRecord, DeskCall, DoNotCallList};

/// The most codes that one decision looks at. The newest come first, because a new owner has all earlier ones again.
const CODE_COUNT_MAX: usize = 200;
const OPT_OUT_COUNT_MAX: usize = 200;
/// An entry that is lifted so soon after an objection, as for a START just before a STOP, was lifted without knowing of it.
const READING_LAG_MAX: Millis = Millis::from_secs(60);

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
        if self.postpones(&call.company_id, &key) {
            return;
        }
        // This is no fact: the next owner looks at the codes again, and finds their entry, also a lifted one.
        self.rows.remove(&key);
        let campaigns =
            self.directory.company(&call.company_id, began_at).into_iter().flat_map(|it| &it.campaigns);
        let bars = campaigns.flat_map(|it| &it.do_not_call_codes).any(|it| call.codes.contains(it));
        if bars && self.lacks_objection(&DoNotCallList::of_company(&call.company_id), digest, began_at) {
            self.suppress_party(call);
            self.end_record();
        }
    }

    /// Whether an objection is still to be recorded. It is not if its entry was lifted since, or has a lasting cause.
    fn lacks_objection(&self, list: &DoNotCallList, digest: &str, made_at: Timestamp) -> bool {
        let history = self.index().entry_history(&list.scope, digest);
        history
            .iter()
            .all(|(at, source)| *at < made_at || source.is_none() && *at < made_at + READING_LAG_MAX)
            || self.index().entry(list, digest).is_some_and(|it| !it.file_id.is_empty())
    }

    /// A STOP after a notice bars the number for the company. A START lifts an entry that has no other cause.
    pub(super) fn obey_opt_outs(&mut self) {
        for it in below::<NoticeOptOut>(&*self.rows, key::OPT_OUTS, Order::Ascending, OPT_OUT_COUNT_MAX) {
            let (key, inbox) = (
                key::opt_out(&it.inbox_id, &it.customer_id),
                self.directory.last_inbox(&it.inbox_id, self.now),
            );
            if inbox.is_some_and(|it| self.postpones(&it.company_id, &key)) {
                continue;
            }
            // This is no fact: the next owner looks at it again, and finds it obeyed.
            self.rows.remove(&key);
            let Some(attempt) = self.index().attempt(&it.attempt_id) else { continue };
            let (list, digest) = (DoNotCallList::of_company(&attempt.company_id), &attempt.number_digest);
            let own = self.index().entry(&list, digest).filter(|entry| entry.file_id == it.inbox_id.as_str());
            if it.opted_out && self.lacks_objection(&list, digest, it.changed_at) {
                self.suppress_called(&attempt, SuppressionSource::OptOut);
            } else if !it.opted_out && own.is_some_and(|entry| entry.suppressed_at < it.changed_at) {
                self.lift_entry(&list, digest);
            }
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
