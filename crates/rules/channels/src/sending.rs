//! Whether an outgoing message may be handed to its provider now, and what follows a failed request.

use trunkline_model::facts::campaigns::PERMIT_MS;
use trunkline_model::facts::{DeliveryStatus, EXPIRED_REASON, OPTED_OUT_REASON, REVOKED_REASON};
use trunkline_model::vocabulary::Timestamp;

use crate::SendWindow;

/// So many passing failures of a reply are in no log. After them it is deferred.
const QUIET_RETRY_COUNT: u32 = 3;
/// The reason of a message whose request got no answer.
pub const NO_ANSWER_REASON: &str = "no_answer";

/// How far a process has come with a message.
#[derive(Debug, Clone, Copy, Default)]
pub struct SendProgress {
    /// Whether this process has marked it as being sent. If another one has, it may have left.
    pub begun: bool,
    /// The requests before this one have succeeded, and are not repeated.
    pub next_step: usize,
    pub failure_count: u32,
    /// Whether a request that got no answer may have delivered it.
    pub in_doubt: bool,
}

impl SendProgress {
    /// Whether a message goes back to `Queued` after a passing failure. Left as being sent, it would be unconfirmed after a restart,
    /// and would count as an answer meanwhile. A notice does at once, because no agent sends an unconfirmed one again.
    pub fn defers(self, window: SendWindow, account_fault: bool) -> bool {
        (window.notice || account_fault || self.failure_count >= QUIET_RETRY_COUNT) && self.next_step == 0
    }

    /// The status of a notice whose permit is revoked. The lead of a failed one gets another notice, so one in doubt must not fail.
    pub fn revoked(self) -> (DeliveryStatus, &'static str) {
        if self.in_doubt {
            (DeliveryStatus::Unconfirmed, NO_ANSWER_REASON)
        } else {
            (DeliveryStatus::Failed, REVOKED_REASON)
        }
    }
}

/// The right to hand a message to its provider. Only a [`SendCheck`] leads to one, and every connector needs one to send.
#[derive(Debug, PartialEq, Eq)]
pub struct SendPermit {
    recipient: String,
    expires_at: Option<Timestamp>,
}

impl SendPermit {
    /// The customer's address at the provider.
    pub fn recipient(&self) -> &str {
        &self.recipient
    }

    pub fn is_valid(&self, now: Timestamp) -> bool {
        self.expires_at.is_none_or(|at| now <= at)
    }

    #[cfg(feature = "samples")]
    #[deprecated = "only for the tests of connectors: a build of all tests gives this feature to the service too"]
    pub fn sample(recipient: &str) -> Self {
        Self { recipient: recipient.to_owned(), expires_at: None }
    }
}

/// A notice that lacks only the yes of the dialler's gate.
#[derive(Debug, PartialEq, Eq)]
pub struct GatedNotice {
    recipient: String,
}

impl GatedNotice {
    /// The gate has said yes to a question of this time. The answer may have waited to be read.
    pub fn approved(&self, asked_at: Timestamp) -> SendPermit {
        SendPermit { recipient: self.recipient.clone(), expires_at: Some(asked_at + PERMIT_MS) }
    }
}

/// What is known of a message just before it is tried.
#[derive(Debug, Clone, Copy)]
pub struct SendCheck<'a> {
    pub recipient: &'a str,
    /// Whether it is an SMS to a premium-rate or satellite number that no rule names.
    pub premium: bool,
    pub status: DeliveryStatus,
    pub window: SendWindow,
    /// Whether a message that is marked as being sent cannot arrive twice: this process has marked it, or the receiver drops a copy.
    pub repeatable: bool,
    pub opted_out: bool,
    /// When the provider's window for replies closes, if the message needs it.
    pub closes_at: Option<Timestamp>,
    /// Whether the provider drops messages that it has accepted.
    pub provider_drops: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub enum SendVerdict {
    /// It answers a customer's message, or is a receipt or a survey.
    Send(SendPermit),
    /// It is a campaign's notice, and leaves only with a yes of the dialler's gate.
    AskGate(GatedNotice),
    Wait,
    /// It gets this status and reason, and is not tried.
    End(DeliveryStatus, &'static str),
    /// A provider's report has settled it meanwhile.
    Settled,
}

impl SendCheck<'_> {
    pub fn verdict(self, now: Timestamp) -> SendVerdict {
        let failed = |reason| SendVerdict::End(DeliveryStatus::Failed, reason);
        if self.status > DeliveryStatus::Sending {
            SendVerdict::Settled
        } else if self.status == DeliveryStatus::Sending && !self.repeatable {
            SendVerdict::End(DeliveryStatus::Unconfirmed, NO_ANSWER_REASON)
        } else if self.opted_out {
            failed(OPTED_OUT_REASON)
        } else if self.premium {
            failed("number_not_allowed")
        } else if self.closes_at.is_some_and(|at| now >= at) {
            failed("window_closed")
        } else if now >= self.window.expires_at(true) {
            failed(EXPIRED_REASON)
        } else if self.provider_drops && self.window.waits_during_fault(now) {
            SendVerdict::Wait
        } else if self.window.notice {
            SendVerdict::AskGate(GatedNotice { recipient: self.recipient.to_owned() })
        } else {
            SendVerdict::Send(SendPermit { recipient: self.recipient.to_owned(), expires_at: None })
        }
    }
}

#[cfg(test)]
mod tests {
    use DeliveryStatus::{Failed, Queued, Sending, Sent, Unconfirmed};
    use SendVerdict::{AskGate, End, Send, Settled, Wait};

    use super::*;

    #[test]
    fn a_reply_leaves_unless_it_is_barred_and_a_notice_only_through_the_gate() {
        let window = SendWindow { queued_at: Timestamp(0), reply: true, notice: false, not_before: None };
        let reply = SendCheck {
            recipient: "+4917139200001",
            premium: false,
            status: Queued,
            window,
            repeatable: false,
            opted_out: false,
            closes_at: None,
            provider_drops: false,
        };
        let notice = SendCheck { window: SendWindow { reply: false, notice: true, ..window }, ..reply };
        let send = || Send(SendPermit { recipient: reply.recipient.to_owned(), expires_at: None });
        let ask_gate = || AskGate(GatedNotice { recipient: reply.recipient.to_owned() });
        let hours = |count: i64| Timestamp(count * 3_600_000);
        for (check, hour, expected) in [
            (reply, 71, send()),
            (reply, 72, End(Failed, "expired")),
            (SendCheck { provider_drops: true, ..reply }, 0, send()),
            (SendCheck { opted_out: true, ..reply }, 0, End(Failed, "opted_out")),
            (SendCheck { closes_at: Some(hours(24)), ..reply }, 24, End(Failed, "window_closed")),
            (SendCheck { status: Sent, opted_out: true, ..reply }, 0, Settled),
            (SendCheck { premium: true, ..reply }, 0, End(Failed, "number_not_allowed")),
            (SendCheck { premium: true, ..notice }, 0, End(Failed, "number_not_allowed")),
            (notice, 23, ask_gate()),
            (notice, 24, End(Failed, "expired")),
            (SendCheck { provider_drops: true, ..notice }, 0, Wait),
            (SendCheck { status: Sending, ..notice }, 0, End(Unconfirmed, "no_answer")),
            (SendCheck { status: Sending, repeatable: true, ..notice }, 0, ask_gate()),
        ] {
            assert_eq!(check.verdict(hours(hour)), expected, "{check:?} after {hour} h");
        }
    }

    #[test]
    fn a_throttled_notice_is_queued_again_at_once_and_a_reply_after_three_tries() {
        for (notice, failure_count, next_step, defers) in
            [(true, 0, 0, true), (false, 2, 0, false), (false, 3, 0, true), (true, 9, 1, false)]
        {
            let window = SendWindow { queued_at: Timestamp(0), reply: !notice, notice, not_before: None };
            let progress = SendProgress { failure_count, next_step, ..SendProgress::default() };
            assert_eq!(progress.defers(window, false), defers, "{window:?} {progress:?}");
        }
    }
}
