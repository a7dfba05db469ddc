//! One party's connection: its SIP dialog and its audio session.
//!
//! A [`Leg`] is the same for callers, agents, supervisors and external numbers; the role is the key under which a call keeps it in
//! its [`Legs`]. A leg is dialled (`dial.rs`), comes in (`incoming.rs`) or is inherited from a failed node (`reinvite.rs`). It takes the
//! commands ring, answer, resume and hang up, answers its party's requests by itself (`requests.rs`), and reports [`LegEvent`]s.

mod dial;
pub(crate) mod forking;
mod incoming;
mod measurement;
mod reinvite;
mod requests;
pub(crate) mod ringing;
pub(crate) mod session;
mod set;
mod trunk_call;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use trunkline_media_rules::HangUpCause;
use trunkline_model::facts::{CallFailure, SipDialog};
use trunkline_model::vocabulary::{AgentId, ContactEndCause, Key, LegId, TrunkId};

pub(crate) use self::dial::{AutoAnswer, DialTarget, LeadRoute, NumberCall, PhoneCall, is_browser};
use self::incoming::Incoming;
pub(crate) use self::incoming::refuse;
pub(crate) use self::measurement::LegMeasurement;
pub(crate) use self::reinvite::hang_up_stored;
pub(crate) use self::requests::{ReferTarget, Referral};
use self::ringing::{bye, next_hop};
use self::session::{ANSWERED_ELSEWHERE, Cancel, Session};
pub(crate) use self::set::{LegUpdate, Legs};
use crate::node::Node;
use crate::node::inbox::LegKey;
use crate::node::numbers::trunk_at;
use crate::node::outbound::TrunkLine;
use crate::plane::LegHandle;
use crate::registrar::answers_probe;
use crate::sip::dialog::Dialog;
use crate::sip::prack::ReliableResponse;
use crate::sip::privacy::WithheldNumbers;
use crate::sip::stack::ServerSignal;

/// How many servers a call may pass that begins here (RFC 3261 §8.1.1.6).
const HOPS_MAX: u32 = 70;

/// One party's connection. Dropping it frees its ports, and tells the party nothing.
pub(crate) struct Leg {
    pub leg_id: LegId,
    /// The agent or supervisor whose device the party is.
    pub agent_id: Option<AgentId>,
    key: LegKey,
    node: Arc<Node>,
    state: LegState,
    /// `None` for a call that is refused before ports are opened.
    session: Option<Session>,
    dialog: Option<Dialog>,
    /// Call-ID and local tag of each INVITE, by which the node finds the call for a request.
    dialog_ids: Vec<(String, String)>,
    /// The events of the party's INVITE, until a call adopts the leg.
    invite_signals: Option<mpsc::UnboundedReceiver<ServerSignal>>,
    /// Set when we answer an INVITE, and cancelled by its ACK or the end of the wait for it.
    awaits_ack: Option<CancellationToken>,
    /// Our reliable 180 (RFC 3262).
    ringing: Option<ReliableResponse>,
    /// How many more servers a call may pass that continues this one (RFC 3261 §16.6).
    hops_left: u32,
    /// The numbers that no fact may contain. `None` unless the party withholds its number.
    withheld: Option<WithheldNumbers>,
    /// The re-INVITE of a failover is under way.
    resuming: bool,
    /// A re-INVITE of ours is under way.
    reinviting: bool,
    muted: bool,
    line: Option<Arc<TrunkLine>>,
}

enum LegState {
    /// Our INVITE has no final response.
    Dialling(Dialling),
    /// The party has answered, and our ACK is not sent.
    Unacknowledged,
    /// The party's INVITE has no final response.
    Offered(Box<Incoming>),
    Established,
    /// The party has hung up or refused.
    Ended,
}

#[derive(Default)]
struct Dialling {
    cancel: Cancel,
    /// The party is a number behind a trunk.
    external: bool,
    /// All dialled devices are browsers.
    browser: bool,
    /// The early dialog of a phone that can be answered remotely.
    answerable: Option<Box<Dialog>>,
}

pub(crate) enum LegEvent {
    Alerting,
    /// A carrier sends audio before the answer (RFC 3960).
    EarlyMedia,
    Answered,
    /// The dialled party refused with this SIP status, or with `None` could not be reached.
    Failed(Option<u16>),
    /// The session was renegotiated. Whether the party now holds the call.
    Held(bool),
    Dtmf(Key),
    Refer(Box<Referral>),
    /// The result of [`Legs::resume`]: whether the party holds the call, or `None` when it did not answer.
    Resumed(Option<bool>),
    Ended(EndReason),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum EndReason {
    HungUp,
    /// The party gave up before our answer.
    Cancelled,
    /// The home node of a browser timed out waiting for it to reconnect.
    DeviceLost,
    /// The party sent no ACK or session refresh, or has no usable audio.
    Broken,
}

pub(crate) fn call_failure(status: Option<u16>) -> CallFailure {
    match status {
        Some(486 | 600) => CallFailure::Busy,
        Some(408 | 480 | 487) => CallFailure::Unanswered,
        Some(_) => CallFailure::Refused,
        None => CallFailure::Unreachable,
    }
}

impl Leg {
    fn new(
        node: &Arc<Node>,
        leg_id: LegId,
        state: LegState,
        session: Option<Session>,
        dialog: Option<Dialog>,
    ) -> Self {
        static NEXT_KEY: AtomicU64 = AtomicU64::new(1);
        Self {
            leg_id,
            agent_id: None,
            key: LegKey(NEXT_KEY.fetch_add(1, Ordering::Relaxed)),
            node: Arc::clone(node),
            state,
            session,
            dialog_ids: dialog.iter().map(|it| (it.call_id.clone(), it.local_tag.clone())).collect(),
            dialog,
            invite_signals: None,
            awaits_ack: None,
            ringing: None,
            hops_left: HOPS_MAX,
            withheld: None,
            resuming: false,
            reinviting: false,
            muted: false,
            line: None,
        }
    }

    pub fn handle(&self) -> Option<LegHandle> {
        self.session.as_ref().map(|session| session.media.handle)
    }

    /// Whether the party holds the call, and so may send no audio.
    pub fn holds(&self) -> bool {
        self.session.as_ref().and_then(|session| session.agreed).is_some_and(|agreed| agreed.held())
    }

    pub fn is_dialling(&self) -> bool {
        matches!(self.state, LegState::Dialling(_))
    }

    pub fn is_established(&self) -> bool {
        matches!(self.state, LegState::Established)
    }

    /// Whether the leg is established, and waits for no answer to the re-INVITE of a failover.
    pub fn is_settled(&self) -> bool {
        self.is_established() && !self.resuming
    }

    /// Whether the party's own call has no answer yet.
    pub fn is_offered(&self) -> bool {
        matches!(self.state, LegState::Offered(_))
    }

    pub fn muted(&self) -> bool {
        self.muted
    }

    pub fn mute(&mut self, muted: bool) {
        if let Some(handle) = self.handle().filter(|_| self.muted != muted) {
            match self.node.plane.mute(handle, muted) {
                Ok(()) => self.muted = muted,
                Err(error) => tracing::warn!(leg_id = %self.leg_id, %error, "could not mute a leg"),
            }
        }
    }

    /// Whether the party's signalling goes through another node.
    pub fn is_relayed(&self) -> bool {
        self.dialog.as_ref().is_some_and(|it| it.peer.home.is_some())
    }

    /// Finds out whether the party's phone can be reached. `None` for a party that is no phone.
    pub fn probe(&self) -> Option<impl Future<Output = bool> + use<>> {
        let dialog = self.dialog.as_ref()?;
        let (node, binding, peer) = (Arc::clone(&self.node), dialog.binding.clone()?, dialog.peer.clone());
        Some(async move {
            // A home node that answers watches its phones itself.
            match peer.home {
                Some(_) => node.stack.connect(&peer).await.is_ok(),
                None => answers_probe(&node, &binding, peer).await,
            }
        })
    }

    /// The trunk at the party's address. `None` for an agent or a browser.
    fn trunk_id(&self) -> Option<TrunkId> {
        let dialog =
            self.dialog.as_ref().filter(|_| self.agent_id.is_none() && self.is_browser() != Some(true))?;
        let directory = self.node.directory.read();
        let trunk = trunk_at(&directory, &self.node.trunks.lock(), dialog.peer.address.ip(), self.node.now());
        trunk.map(|it| it.trunk_id.clone())
    }

    /// Counts the line of a call that the carrier has sent, or that a failed node had.
    pub fn count_line(&mut self) {
        self.line = Some(TrunkLine::new(&self.node, self.trunk_id()));
    }

    /// What another node needs to continue the leg.
    pub fn stored(&self) -> Option<SipDialog> {
        let stored = self.session.as_ref()?.kept(self.dialog.as_ref()?, self.withheld.is_some());
        match &self.withheld {
            Some(withheld) => withheld.redact(stored),
            None => Some(stored),
        }
    }

    /// Tells the media plane where the party receives audio.
    fn address(&self) {
        let signalling_ip = self.dialog.as_ref().map(|dialog| dialog.peer.address.ip());
        self.session.iter().for_each(|session| session.address(&self.node, signalling_ip));
    }

    /// Acknowledges a dialled party's answer. Does nothing in any other state.
    pub async fn acknowledge(&mut self) {
        if let (LegState::Unacknowledged, Some(dialog)) = (&self.state, &self.dialog) {
            self.node.stack.acknowledge(dialog.ack_invite(), next_hop(&self.node, dialog).await).await;
            self.state = LegState::Established;
            self.address();
        }
    }

    /// Cancels the INVITE of a leg that is being dialled. The leg still reports how that ends.
    pub fn cancel(&self) {
        if let LegState::Dialling(it) = &self.state {
            it.cancel.cancel(None);
        }
    }

    /// Ends the leg however far it has come, and closes its ports.
    pub async fn hang_up(mut self, cause: HangUpCause) {
        self.acknowledge().await;
        let reason = match cause {
            HangUpCause::Ended(cause) | HangUpCause::Refused(_, cause) => Some(reason(cause)),
            HangUpCause::Normal | HangUpCause::AnsweredElsewhere => None,
        };
        match &self.state {
            LegState::Dialling(it) => {
                it.cancel.cancel((cause == HangUpCause::AnsweredElsewhere).then_some(ANSWERED_ELSEWHERE));
            }
            LegState::Offered(incoming) => {
                let status = match cause {
                    HangUpCause::Refused(status, _) => status,
                    HangUpCause::Ended(_) => 503,
                    HangUpCause::Normal | HangUpCause::AnsweredElsewhere => incoming.refusal,
                };
                self.reject(status, reason);
            }
            LegState::Established => {
                match (self.dialog.take(), self.awaits_ack.take().filter(|it| !it.is_cancelled())) {
                    // RFC 3261 §15: no BYE before the ACK has come, or the wait for it is over.
                    (Some(mut dialog), Some(acknowledged)) => {
                        let node = Arc::clone(&self.node);
                        tokio::spawn(async move {
                            acknowledged.cancelled().await;
                            bye(&node, &mut dialog, reason).await;
                        });
                    }
                    (Some(mut dialog), None) => bye(&self.node, &mut dialog, reason).await,
                    (None, _) => {}
                }
            }
            LegState::Unacknowledged | LegState::Ended => {}
        }
        if let Some(session) = self.session.take() {
            self.node.free(session.media.handle).await;
        }
    }
}

impl Drop for Leg {
    fn drop(&mut self) {
        self.dialog_ids.iter().for_each(|(call_id, local_tag)| self.node.unroute_dialog(call_id, local_tag));
        if let (Some(handle), Ok(runtime)) = (self.handle(), tokio::runtime::Handle::try_current()) {
            let node = Arc::clone(&self.node);
            runtime.spawn(async move { node.free(handle).await });
        }
    }
}

/// The Reason header (RFC 3326).
fn reason(cause: ContactEndCause) -> String {
    format!("Q.850;cause={};text=\"{}\"", cause.q850(), cause.as_str())
}
