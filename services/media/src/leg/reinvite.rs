//! Our re-INVITEs and UPDATEs: they continue the leg of a failed node, follow a phone to its next flow, and refresh sessions (RFC 4028), so that a caller whose carrier
//! died without a BYE leaves the queue.

use std::sync::Arc;
use std::time::Duration;

use tracing::info;
use trunkline_model::facts::SipDialog;
use trunkline_model::vocabulary::{LegId, Millis, Timestamp};
use trunkline_runtime::deadline;

use super::ringing::{bye, credentials, next_hop, retry_after_s, send};
use super::session::{CODECS, SDP, Session};
use super::{EndReason, Leg, LegEvent, LegState};
use crate::node::Node;
use crate::node::inbox::{CallMessage, Inbox, LegSignal};
use crate::registrar::{flow_changed, follow_device};
use crate::sip::dialog::Dialog;
use crate::sip::message::{Message, Method};
use crate::sip::session_timer::{INTERVAL, SessionTimer};
use crate::sip::validator::ALLOW;
use crate::wire::Codec;

/// How long a party of a failed node may take to answer.
const ANSWERS_WITHIN: Duration = Duration::from_secs(5);
/// How long a phone that has lost its flow may take to register again, before that.
const RECONNECTS_WITHIN: Duration = Duration::from_secs(10);
/// How often a party is invited: its phone may have a request of its own under way, and a trunk may ask for a password.
const TRIES: u32 = 4;
/// The pause after a 491 (RFC 3261 §14.1).
const PAUSE: Duration = Duration::from_millis(700);
/// The longest Retry-After that is waited for, in s. The shortest session is refreshed 45 s before its end.
const RETRY_AFTER_S_MAX: u64 = 10;

/// Hangs up on a party of a call that ended with its node.
pub(crate) async fn hang_up_stored(node: &Arc<Node>, stored: &SipDialog) {
    if let Some(mut dialog) = Dialog::from_fact(stored) {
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
        let dialog = Dialog::from_fact(stored)?;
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
        let (Some(_), Some(session)) = (&self.dialog, &mut self.session) else { return false };
        let offer = session.offer_inherited();
        self.resuming = true;
        self.send_reinvite(offer, ANSWERS_WITHIN, inbox);
        true
    }

    /// Re-INVITEs a phone that has moved to another flow, so that it sends its own requests there too.
    pub(super) fn follow_flow(&mut self, inbox: &Inbox) {
        let (LegState::Established, Some(dialog), Some(session)) =
            (&self.state, &self.dialog, &mut self.session)
        else {
            return;
        };
        if !self.reinviting && flow_changed(&self.node, dialog) {
            let offer = session.offer();
            self.send_reinvite(offer, ANSWERS_WITHIN, inbox.clone());
        }
    }

    /// The final response comes as [`LegSignal::Reinvited`].
    fn send_reinvite(&mut self, offer: String, within: Duration, inbox: Inbox) {
        let Some(dialog) = &mut self.dialog else { return };
        let (node, key, mut copy) = (Arc::clone(&self.node), self.key, Box::new(dialog.clone()));
        dialog.skip(TRIES);
        self.reinviting = true;
        tokio::spawn(async move {
            let mut answer = None;
            if follow_device(&node, &mut copy, RECONNECTS_WITHIN).await {
                let exchanged = exchange(&node, &mut copy, Some(&offer));
                answer = deadline::timeout(within, exchanged).await.ok().flatten();
            }
            let answer = answer.map(|answer| (Box::new(answer), copy));
            let _ = inbox.send(CallMessage::Leg(LegSignal::Reinvited(key, answer))).await;
        });
    }

    pub(super) async fn reinvited(
        &mut self,
        answer: Option<(Box<Message>, Box<Dialog>)>,
    ) -> Option<LegEvent> {
        self.reinviting = false;
        let (answer, used) = answer.unzip();
        if let (Some(dialog), Some(Dialog { binding: Some(binding), peer, .. })) =
            (&mut self.dialog, used.map(|it| *it))
        {
            dialog.rebind(*binding, peer);
        }
        let status = answer.as_ref().and_then(|answer| answer.status());
        let mut held = None;
        if let (Some(200..300), Some(answer), Some(dialog)) = (status, &answer, &mut self.dialog) {
            dialog.refreshed(answer);
            dialog.session_timer = SessionTimer::agreed(answer, self.node.now());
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
        let Some(timer) = dialog.session_timer.filter(|it| it.due_at <= now) else { return };
        dialog.session_timer = Some(timer.again(now)).filter(|it| !it.theirs);
        let (expired, inbox) = (CallMessage::Leg(LegSignal::Expired(self.key)), inbox.clone());
        if timer.theirs {
            tokio::spawn(async move { drop(inbox.send(expired).await) });
        } else if dialog.updates {
            let (node, mut copy) = (Arc::clone(&self.node), dialog.clone());
            dialog.skip(TRIES);
            tokio::spawn(async move {
                let reached = follow_device(&node, &mut copy, RECONNECTS_WITHIN).await;
                if !reached || exchange(&node, &mut copy, None).await.is_some_and(|it| is_gone(&it)) {
                    let _ = inbox.send(expired).await;
                }
            });
        } else {
            let offer = session.offer();
            // The transactions time out by themselves.
            self.send_reinvite(offer, Duration::MAX, inbox);
        }
    }
}

/// Whether an answer means that the dialog is gone (RFC 4028 §10, RFC 5057 §5.1). Any other refusal shows that the other side lives.
fn is_gone(answer: &Message) -> bool {
    matches!(answer.status(), Some(404 | 408 | 410 | 481)) || answer.is_local_failure()
}

/// Sends a re-INVITE with an offer, or an UPDATE without one, and repeats it when the refusal asks for that. Returns the last
/// final response; `None` when none came.
async fn exchange(node: &Node, dialog: &mut Dialog, offer: Option<&str>) -> Option<Message> {
    let mut interval = dialog.session_timer.map_or(INTERVAL, SessionTimer::interval);
    let (mut proof, mut challenged, mut min_interval) = (None, false, None::<Millis>);
    let mut last = None;
    for _ in 0..TRIES {
        let contact = node.stack.contact("", &next_hop(node, dialog).await, Some(dialog.remote_target()));
        let request = match offer {
            Some(offer) => dialog.request(Method::Invite).with("Allow", ALLOW).with_body(SDP, offer),
            None => dialog.request(Method::Update),
        };
        let mut request = SessionTimer::request(request.with("Contact", contact), interval);
        for (name, value) in
            proof.take().into_iter().chain(min_interval.map(|it| ("Min-SE", (it.0 / 1_000).to_string())))
        {
            request.push(name, value);
        }
        let mut transaction = send(node, dialog, request).await;
        let answer = transaction.final_response().await?;
        match (answer.status(), retry_after(&answer), SessionTimer::min_interval(&answer)) {
            (Some(491), ..) => tokio::time::sleep(PAUSE).await,
            (Some(500 | 503), Some(pause), _) => tokio::time::sleep(pause).await,
            (Some(422), _, Some(longer)) => (interval, min_interval) = (longer, Some(longer)),
            // Once: wrong credentials are not repeated.
            (Some(401 | 407), ..) if !challenged => {
                (proof, challenged) = (credentials(node, &transaction, &answer), true);
                if proof.is_none() {
                    return Some(answer);
                }
            }
            _ => return Some(answer),
        }
        last = Some(answer);
    }
    last
}

fn retry_after(answer: &Message) -> Option<Duration> {
    retry_after_s(answer).map(|it| Duration::from_secs(u64::from(it).min(RETRY_AFTER_S_MAX)))
}
