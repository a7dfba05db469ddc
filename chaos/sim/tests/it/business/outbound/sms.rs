//! The SMS inbox around the rules of channels, as in `services/channels/src/intake.rs` and `inboxes/outbox.rs`.

use trunkline_channels_rules::{
    NewMessage, Rejection, SendCheck, SendProgress, SendVerdict, ThreadRecord, ThreadSigns,
};
use trunkline_dialler_rules::{DialAnswer, Permit};
use trunkline_model::facts::{DeliveryStatus, Inbox, InboxTransport, SmsInbox};
use trunkline_model::samples::id;
use trunkline_model::vocabulary::ThreadId;

use super::checker::Traffic;
use super::{Mistake, Run};

pub fn inbox() -> Inbox {
    Inbox::new(id("inb_sms"), id("cmp_aurora"), id("que_sales"), InboxTransport::Sms(SmsInbox::default()))
}

impl Run {
    fn thread(&mut self, number: &str) -> ThreadRecord {
        let customer_id = id(&number.replace('+', "cus_"));
        let signs =
            ThreadSigns { customer_id, reference_digests: Vec::new(), case_number: None, automatic: false };
        let new_id = id(&format!("thr_{}", self.cluster.history.threads.len()));
        self.cluster.in_channels(|it| {
            let thread_id = it.open_thread(&inbox(), &signs, new_id);
            it.index().thread(&thread_id).unwrap()
        })
    }

    pub(super) fn receive_stop(&mut self, number: &str) {
        let thread = self.thread(number);
        self.cluster.in_channels(|it| it.update_opt_out(&thread, Some(true), &[]));
        self.note(number, Traffic::Stop);
    }

    pub(super) fn queue_notices(&mut self) {
        for Permit { attempt, sealed_number, .. } in std::mem::take(&mut self.cluster.campaigning().notices) {
            let (thread, attempt_id) = (self.thread(&sealed_number), attempt.attempt_id);
            let message = NewMessage {
                dedup_digest: attempt_id.to_string(),
                attempt_id: Some(attempt_id.clone()),
                ..self.cluster.channels.new_message()
            };
            let answer = match self.cluster.in_channels(|it| it.notice(&thread.thread_id, message)) {
                Err(Rejection::OptedOut) => DialAnswer::OptedOut,
                queued => queued.map(|()| DialAnswer::Queued).unwrap(),
            };
            self.cluster.in_dialler(|it| it.answer(&attempt_id, answer));
        }
    }

    pub(super) fn send_notices(&mut self) {
        for (thread_id, number) in self.cluster.in_channels(|it| it.index().outgoing(&inbox().inbox_id)) {
            if let Some((status, reason)) = self.send(&thread_id, number) {
                self.cluster
                    .in_channels(|it| it.report_status(&thread_id, number, status, reason, Vec::new()))
                    .unwrap();
            }
        }
    }

    /// The notice's new status; `None` while it waits.
    fn send(&mut self, thread_id: &ThreadId, number: u64) -> Option<(DeliveryStatus, &'static str)> {
        let (thread, attempt_id, verdict) = self.cluster.in_channels(|it| {
            let index = it.index();
            let (thread, message) =
                (index.thread(thread_id).unwrap(), index.message(thread_id, number).unwrap());
            let check = SendCheck {
                recipient: thread.customer_id.as_str(),
                premium: false,
                status: message.status.unwrap(),
                window: index.send_window(thread_id, &message),
                repeatable: false,
                opted_out: index.opted_out(&thread.inbox_id, &thread.customer_id),
                closes_at: None,
                provider_drops: false,
            };
            let verdict = check.verdict(it.now);
            (thread, index.notice_attempt(thread_id, number).unwrap(), verdict)
        });
        match verdict {
            SendVerdict::End(status, reason) => return Some((status, reason)),
            SendVerdict::Wait | SendVerdict::Settled => return None,
            SendVerdict::AskGate(_) if !self.mistakes.contains(&Mistake::GateSkipped) => {
                if let Err(refusal) =
                    self.cluster.in_dialler(|it| it.check_permit(&thread.company_id, &attempt_id))?
                {
                    return refusal.retry_at.is_none().then(|| SendProgress::default().revoked());
                }
            }
            SendVerdict::AskGate(_) | SendVerdict::Send(_) => {}
        }
        self.note(&thread.customer_id.as_str().replace("cus_", "+"), Traffic::Message);
        // The process may die before it learns the provider's answer.
        Some((if self.random.percent(10) { DeliveryStatus::Sending } else { DeliveryStatus::Sent }, ""))
    }
}
