//! The outcome of a notice follows the status of its message, also after its attempt is settled.

use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact, CloseReason, SuppressionSource};
use trunkline_model::facts::{DeliveryStatus, EXPIRED_REASON, OPTED_OUT_REASON, REVOKED_REASON};
use trunkline_model::kernel::rows::{Order, below, read};
use trunkline_model::vocabulary::{AttemptId, Millis};

use super::Decision;
use crate::index::key;
use crate::records::CallProgress;
use crate::{AttemptRecord, NoticeDelivery};

/// A provider's report may settle an unconfirmed notice within this time.
const UNCONFIRMED_WAIT: Millis = Millis::from_secs(60);
/// An inbox gives a notice up after 24 hours, unless a recovery holds it or the inbox was removed.
const WAIT_MAX: Millis = Millis::from_secs(25 * 3_600);
/// The most late failures of one tick.
const FAILED_COUNT_MAX: usize = 200;

impl Decision<'_> {
    /// Settles the attempt of a notice that its inbox has, if its fate is known. Returns whether it did.
    pub(super) fn settle_notice(&mut self, attempt: &AttemptRecord, delivery: &NoticeDelivery) -> bool {
        let unchanged_ms = self.now.since(delivery.changed_at);
        let opted_out = delivery.reason == OPTED_OUT_REASON;
        let (outcome, counted) = match delivery.status {
            _ if delivery.waits() && unchanged_ms < WAIT_MAX => return false,
            DeliveryStatus::Unconfirmed if unchanged_ms < UNCONFIRMED_WAIT => return false,
            DeliveryStatus::Queued | DeliveryStatus::Sending | DeliveryStatus::Unconfirmed => {
                (AttemptOutcome::Unknown, true)
            }
            DeliveryStatus::Sent | DeliveryStatus::Delivered | DeliveryStatus::Read => {
                (AttemptOutcome::Sent, true)
            }
            DeliveryStatus::Failed if opted_out || delivery.reason == REVOKED_REASON => {
                (AttemptOutcome::NotPlaced, false)
            }
            DeliveryStatus::Failed if delivery.reason == EXPIRED_REASON => {
                let pace = self.state.campaigns.entry(attempt.campaign_id.clone()).or_default();
                "a notice could not be sent in time".clone_into(&mut pace.failure);
                (AttemptOutcome::Failed, false)
            }
            DeliveryStatus::Failed => (AttemptOutcome::Undelivered, false),
        };
        self.settle(attempt, &CallProgress { opted_out, ..CallProgress::default() }, outcome, counted);
        true
    }

    /// Corrects the attempts whose notices have failed after they were sent. The lead's next number is tried, if it has one.
    pub(super) fn correct_failed_notices(&mut self) {
        let failed: Vec<AttemptId> =
            below(&*self.rows, key::FAILED_NOTICES, Order::Ascending, FAILED_COUNT_MAX);
        for attempt_id in failed {
            let company_id = read(&*self.rows, &key::notice_company(&attempt_id));
            if company_id.is_some_and(|it| self.postpones(&it, &key::failed_notice(&attempt_id))) {
                continue;
            }
            // This is no fact: rows that are rebuilt have the notice looked at again, and find it corrected.
            self.rows.remove(&key::failed_notice(&attempt_id));
            let delivery = self.index().notice(&attempt_id).filter(|it| it.status == DeliveryStatus::Failed);
            if let Some((attempt, delivery)) = self.index().attempt(&attempt_id).zip(delivery) {
                self.correct_notice(&attempt, &delivery);
            }
        }
    }

    fn correct_notice(&mut self, attempt: &AttemptRecord, delivery: &NoticeDelivery) {
        let AttemptRecord { attempt_id, lead_id, campaign_id, company_id, .. } = attempt.clone();
        let sent = attempt.settlement.as_ref().filter(|it| it.outcome == AttemptOutcome::Sent);
        let campaign = self.directory.campaign(&company_id, &campaign_id, attempt.permitted_at);
        let (Some(sent), Some(campaign), Some(lead)) = (sent, campaign, self.index().lead(&lead_id)) else {
            return;
        };
        let (queue_id, settled_at) = (campaign.queue_id.clone(), sent.settled_at);
        self.record(CampaignFact::NoticeFailed {
            attempt_id,
            lead_id,
            campaign_id,
            company_id,
            queue_id,
            settled_at,
        });
        if delivery.reason == OPTED_OUT_REASON {
            self.suppress_called(attempt, SuppressionSource::OptOut);
        }
        match lead.state().closed {
            Some(CloseReason::Delivered) if lead.erased => self.close(&lead, CloseReason::Erased),
            // The list may have the person again by now, and another notice would come too late.
            Some(CloseReason::Delivered) if self.now.since(settled_at) >= WAIT_MAX => {
                self.close(&lead, CloseReason::Undelivered);
            }
            Some(CloseReason::Delivered) => {
                self.reopen(&lead);
                self.review(&lead.lead_id);
            }
            _ => {}
        }
        let alarm = self.state.campaigns.entry(attempt.campaign_id.clone()).or_default().notice_failed();
        self.raise(attempt, alarm);
        self.end_record();
    }
}
