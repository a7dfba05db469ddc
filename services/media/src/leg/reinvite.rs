//! Our re-INVITEs and UPDATEs: they continue the leg of a failed node, and refresh sessions (RFC 4028), so that a caller whose carrier
//! died without a BYE leaves the queue.

use std::sync::Arc;
use std::time::Duration;

use tracing::info;
use trunkline_model::facts::SipDialog;
use trunkline_model::vocabulary::{LegId, Timestamp};

use super::ringing::{bye, next_hop, send};
use super::session::{CODECS, SDP, Session};
use super::{EndReason, Leg, LegEvent, LegState};
use crate::node::inbox::{CallMessage, Inbox, LegSignal};
use crate::node::{Node, numbers};
use crate::sip::dialog::Dialog;
use crate::sip::message::{Message, Method};
use crate::sip::refreshing::{INTERVAL, Refreshing};
use crate::sip::validator::ALLOW;
use crate::wire::Codec;

/// How long a party of a failed node may take to answer.
const ANSWERS_WITHIN: Duration = Duration::from_secs(5);
/// How often a party is invited: its phone may have a request of its own under way, and a trunk may ask for a password.
const TRIES: u32 = 4;
/// The pause after a 491 (RFC 3261 §14.1).
const PAUSE: Duration = Duration::from_millis(700);

/// Hangs up on a party of a call that ended with its node.
pub(crate) async fn hang_up_stored(node: &Node, stored: &SipDialog) {
    if let Some(mut dialog) = Dialog::of_fact(stored) {
        bye(node, &mut dialog, None).await;
    }
}

impl Leg {
    /// The leg of a failed node, on new ports beside another leg. `None` when the fact cannot be read, or no ports are free.
    pub fn inherited(
        node: &Arc<Node>,
        leg_id: LegId,
        stored: &SipDialog,
        beside: Option<&Self>,
    ) -> Option<Self> {
        let dialog = Dialog::of_fact(stored)?;
        let home = node.audio_near(dialog.peer.address.ip());
        let media = match beside.and_then(Self::handle) {
            Some(other) => node.plane.allocate_beside(other, home.ip),
            None => node.plane.allocate(home.ip),
        };
        let first = Codec::of_payload_type(stored.payload_type).unwrap_or(Codec::Pcmu);
        let codecs =
            std::iter::once(first).chain(CODECS.into_iter().filter(|codec| *codec != first)).collect();
        let session = Session::again(media.ok()?, home.advertised, &node.platform.mint, stored, codecs);
        let mut leg = Self::new(node, leg_id, LegState::Established, Some(session), Some(dialog));
        leg.withheld = stored.withheld.then(Default::default);
        Some(leg)
    }

    /// Invites the party again in its old dialog. Returns whether it has one.
    pub(super) fn resume(&mut self, inbox: Inbox) -> bool {
        let (Some(dialog), Some(session)) = (&self.dialog, &mut self.session) else { return false };
        let offer = session.offer_over(dialog.peer.transport);
        self.resuming = true;
        self.send_reinvite(offer, ANSWERS_WITHIN, inbox);
        true
    }

    /// The final response comes as [`LegSignal::Reinvited`].
    fn send_reinvite(&mut self, offer: String, within: Duration, inbox: Inbox) {
        let Some(dialog) = &mut self.dialog else { return };
        let (node, key, copy) = (Arc::clone(&self.node), self.key, dialog.clone());
        dialog.skip(TRIES);
        tokio::spawn(async move {
            let answer = tokio::time::timeout(within, reinvite(&node, copy, &offer)).await.ok().flatten();
            let _ = inbox.send(CallMessage::Leg(LegSignal::Reinvited(key, answer.map(Box::new)))).await;
        });
    }

    pub(super) async fn reinvited(&mut self, answer: Option<Box<Message>>) -> Option<LegEvent> {
        let status = answer.as_ref().and_then(|answer| answer.status());
        let mut held = None;
        if let (Some(200..300), Some(answer), Some(dialog)) = (status, &answer, &mut self.dialog) {
            dialog.refreshed(answer);
            dialog.refreshing = Refreshing::agreed(answer, self.node.now());
            let ack = dialog.ack(answer.cseq().map_or(0, |cseq| cseq.number));
            self.node.stack.acknowledge(ack, next_hop(&self.node, dialog).await).await;
            held = self.accept(&answer.body);
        }
        if std::mem::take(&mut self.resuming) {
            if held.is_none() {
                info!(leg_id = %self.leg_id, ?status, "a party of a call that was taken over did not answer");
            }
            return Some(LegEvent::Resumed(held));
        }
        match answer.is_none_or(|answer| is_gone(&answer)) {
            true => Some(LegEvent::Ended(EndReason::Broken)),
            // After another refusal the session stays as it was.
            false => held.map(LegEvent::Held),
        }
    }

    /// Refreshes the session if that is due, or reports that the party has not refreshed it.
    pub(super) async fn refresh(&mut self, now: Timestamp, inbox: &Inbox) {
        let (Some(dialog), Some(session)) = (&mut self.dialog, &mut self.session) else { return };
        let Some(refreshing) = dialog.refreshing.filter(|it| it.due_at <= now) else { return };
        dialog.refreshing = Some(refreshing.again(now)).filter(|it| !it.theirs);
        let (expired, inbox) = (CallMessage::Leg(LegSignal::Expired(self.key)), inbox.clone());
        if refreshing.theirs {
            tokio::spawn(async move { drop(inbox.send(expired).await) });
        } else if dialog.updates {
            let contact = self.node.stack.contact("", &dialog.peer, Some(dialog.remote_target()));
            let update = refreshing.again_by(dialog.request(Method::Update).with("Contact", contact));
            let mut transaction = send(&self.node, dialog, update).await;
            tokio::spawn(async move {
                while let Some(answer) = transaction.responses.recv().await {
                    if is_gone(&answer) {
                        return drop(inbox.send(expired).await);
                    }
                }
            });
        } else {
            let offer = session.offer();
            // The transactions time out by themselves.
            self.send_reinvite(offer, Duration::MAX, inbox);
        }
    }
}

/// Whether an answer means that the dialog is gone (RFC 5057 §5). Any other refusal shows that the other side lives.
fn is_gone(answer: &Message) -> bool {
    matches!(answer.status(), Some(404 | 408 | 410 | 481 | 503))
}

/// Sends re-INVITEs until one has its final response. `None` when none came.
async fn reinvite(node: &Arc<Node>, mut dialog: Dialog, offer: &str) -> Option<Message> {
    let target = next_hop(node, &dialog).await;
    let (mut credentials, mut asked, mut interval) = (None, false, INTERVAL);
    for _ in 0..TRIES {
        let contact = node.stack.contact("", &target, Some(dialog.remote_target()));
        let invite = dialog.request(Method::Invite).with("Contact", contact).with("Allow", ALLOW);
        let mut invite = Refreshing::ask(invite, interval);
        if let Some((name, value)) = credentials.take() {
            invite = invite.with(name, value);
        }
        let uri = invite.uri().unwrap_or_default().to_owned();
        let mut call = node.stack.request(invite.with_body(SDP, offer), target.clone()).await;
        let answer = loop {
            let response = call.responses.recv().await?;
            if response.status() >= Some(200) {
                break response;
            }
        };
        match answer.status() {
            Some(491) => tokio::time::sleep(PAUSE).await,
            Some(422) => interval = Refreshing::longer(&answer)?,
            // Once: wrong credentials are not repeated.
            Some(401 | 407) if !asked => {
                asked = true;
                let account = {
                    let directory = node.directory.read();
                    let known = node.trunks.lock();
                    let trunk =
                        numbers::trunk_at(&directory, &known, target.address.ip(), node.now()).cloned();
                    drop(known);
                    trunk.and_then(|trunk| node.account(&trunk))
                };
                let Some(account) = account else { return Some(answer) };
                credentials = account.answer(&answer, "INVITE", &uri, &node.stack.unique());
            }
            _ => return Some(answer),
        }
    }
    None
}
