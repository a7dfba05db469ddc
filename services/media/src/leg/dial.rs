//! A leg that media dials: to an agent's devices, or to a number through a trunk.

use std::sync::Arc;

use tracing::{debug, info};
use trunkline_media_rules::{DialPermit, number_plan};
use trunkline_model::facts::Trunk;
use trunkline_model::vocabulary::{ContactId, LegId, OfferId, PhoneNumber, TrunkId};

use super::forking::call_phones;
use super::ringing::{invitation, send};
use super::session::{Cancel, Session};
use super::trunk_call::{Route, TrunkCall};
use super::{Dialling, Leg, LegEvent, LegState};
use crate::node::Node;
use crate::node::inbox::{CalledPhone, Inbox, PhoneSignal};
use crate::node::outbound::TrunkLine;
use crate::plane::PlaneError;
use crate::sip::message::Method;
use crate::sip::session_timer::SessionTimer;
use crate::sip::stack::Peer;
use crate::sip::trunks::uri_at;

/// Sequence numbers left to the PRACKs of an early dialog, below that of a NOTIFY.
const PRACK_COUNT_MAX: u32 = 10;

pub(crate) enum DialTarget<'a> {
    Phones(PhoneCall<'a>),
    Number(NumberCall<'a>),
}

/// A call to all devices of an agent at once.
#[derive(Default)]
pub(crate) struct PhoneCall<'a> {
    pub uris: Vec<String>,
    /// The display name and the user that the phone shows.
    pub name: &'a str,
    pub user: &'a str,
    pub contact_id: Option<&'a ContactId>,
    /// `None` for a supervisor or a colleague. Its phone is asked to refresh the session, because no caller's hang-up may end it.
    pub offer_id: Option<&'a OfferId>,
    /// What is known about the caller. Has no control characters.
    pub note: &'a str,
    pub auto_answer: AutoAnswer,
    /// The call is an agent's open line.
    pub pooled: bool,
}

/// Whether a device is asked to answer by itself. Of several SIP phones none is: the agent may sit at another one.
#[derive(Default, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AutoAnswer {
    #[default]
    No,
    /// The agent asked for the call: `Answer-Mode` (RFC 5373).
    Requested,
    /// The call replaces one that broke: also `Call-Info`, which most desk phones obey.
    Reconnect,
}

pub(crate) struct NumberCall<'a> {
    pub permit: DialPermit,
    pub trunk_id: Option<&'a TrunkId>,
    /// The number that the called party sees, unless the trunk has its own.
    pub caller_id: Option<&'a PhoneNumber>,
    /// Our number through which a forwarded call came. A carrier may take a foreign caller id only with it (RFC 5806).
    pub diverted_from: Option<&'a PhoneNumber>,
    /// Set for a campaign's call.
    pub lead: Option<&'a LeadRoute>,
}

pub(crate) struct LeadRoute {
    pub contact_id: ContactId,
    /// The trunk on which the permit has a line.
    pub trunk_id: TrunkId,
    /// The campaign allows no other trunk.
    pub trunk_fixed: bool,
    /// The campaign's own caller id, which goes before the trunk's.
    pub caller_id: Option<PhoneNumber>,
    /// The call will be bridged to an open line.
    pub pooled: bool,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum DialError {
    #[error("the agent has no registered device")]
    NoDevice,
    #[error("no trunk is defined")]
    NoTrunk,
    #[error("the call has been forwarded too often")]
    Loop,
    #[error(transparent)]
    Ports(#[from] PlaneError),
}

pub(crate) fn is_browser(uri: &str) -> bool {
    uri.starts_with("sip:webrtc-")
}

impl Leg {
    fn session(node: &Node, beside: Option<&Self>, near: &Peer, pooled: bool) -> Result<Session, PlaneError> {
        match pooled {
            true => Session::pooled(node, near),
            false => Session::towards(node, beside.and_then(|it| it.session.as_ref()), Some(near)),
        }
    }

    pub(super) fn dial_phones(
        node: &Arc<Node>,
        inbox: &Inbox,
        leg_id: LegId,
        beside: Option<&Self>,
        call: PhoneCall<'_>,
    ) -> Result<Self, DialError> {
        // All devices are offered the same ports, which are near the first one.
        let near = node.stack.peer_hint(call.uris.first().ok_or(DialError::NoDevice)?);
        let mut session = Self::session(node, beside, &near, call.pooled)?;
        let from = format!("\"{}\" <sip:{}@{}>", call.name, call.user, node.stack.advertised());
        let (mut invites, mut dialog_ids) = (Vec::new(), Vec::new());
        for uri in &call.uris {
            let (mut invite, local_tag, call_id) = invitation(node, uri, &from, &mut session);
            call.contact_id.inspect(|it| invite.push("X-Trunkline-Contact", it.as_str()));
            match call.offer_id {
                Some(offer_id) => invite.push("X-Trunkline-Offer", offer_id.as_str()),
                None => invite = SessionTimer::leave_to_callee(invite),
            }
            if !call.note.is_empty() {
                invite.push("Subject", call.note);
            }
            if call.auto_answer != AutoAnswer::No && (call.uris.len() == 1 || is_browser(uri)) {
                invite.push("Answer-Mode", "Auto");
                if call.auto_answer == AutoAnswer::Reconnect {
                    invite.push("Call-Info", format!("<sip:{}>;answer-after=0", node.stack.advertised()));
                }
            }
            invites.push((invite, uri.clone()));
            dialog_ids.push((call_id, local_tag));
        }
        debug!(%leg_id, device_count = invites.len(), "calling an agent's devices");
        let (cancel, browser) = (Cancel::default(), call.uris.iter().all(|uri| is_browser(uri)));
        let state = LegState::Dialling(Dialling { cancel: cancel.clone(), browser, ..Dialling::default() });
        let mut leg = Self::new(node, leg_id, state, Some(session), None);
        leg.dialog_ids = dialog_ids;
        tokio::spawn(call_phones(
            Arc::clone(node),
            invites,
            CalledPhone::Agent(leg.key),
            cancel,
            inbox.clone(),
        ));
        Ok(leg)
    }

    pub(super) fn dial_number(
        node: &Arc<Node>,
        inbox: &Inbox,
        leg_id: LegId,
        beside: Option<&Self>,
        call: NumberCall<'_>,
        hops: u32,
    ) -> Result<Self, DialError> {
        if hops == 0 {
            return Err(DialError::Loop);
        }
        let mut trunks = {
            let directory = node.directory.read();
            // The trunk that the contact's plan names may be retired since: another one reaches the number too.
            let all =
                directory.operator(node.now()).map(|operator| operator.trunks.as_slice()).unwrap_or_default();
            node.trunks.lock().order(
                all,
                call.lead.map(|it| &it.trunk_id).or(call.trunk_id),
                node.platform.mint.random(),
                node.now(),
            )
        };
        trunks.retain(|trunk| call.lead.is_none_or(|it| !it.trunk_fixed || it.trunk_id == trunk.trunk_id));
        let first = trunks.first().ok_or(DialError::NoTrunk)?;
        let near = node.trunks.lock().peer(&first.trunk_id).cloned();
        let near = near.unwrap_or_else(|| node.stack.peer_hint(&uri_at("", &first.address)));
        let mut session = Self::session(node, beside, &near, call.lead.is_some_and(|it| it.pooled))?;
        let own = call.lead.and_then(|it| it.caller_id.as_ref());
        let address = |trunk: &Trunk, number: Option<&PhoneNumber>| {
            let user = number.map(|number| number_plan::for_trunk(trunk.number_plan.as_ref(), number));
            format!("<sip:{}@{}>", user.as_deref().unwrap_or("anonymous"), node.stack.advertised())
        };
        let uri = |trunk: &Trunk| {
            uri_at(&number_plan::for_trunk(trunk.number_plan.as_ref(), call.permit.number()), &trunk.address)
        };
        let from = address(first, own.or(first.caller_id.as_ref()).or(call.caller_id));
        let (mut invite, local_tag, call_id) = invitation(node, &uri(first), &from, &mut session);
        invite.set("Max-Forwards", hops.to_string());
        debug!(%leg_id, trunk_id = %first.trunk_id, "calling an external number");
        let route = |trunk: Trunk| {
            let caller_id = own.or(trunk.caller_id.as_ref()).or(call.caller_id);
            let (uri, from) = (uri(&trunk), address(&trunk, caller_id));
            let asserted = caller_id.map(|_| ("P-Asserted-Identity", from.clone()));
            let diverted = call.diverted_from.filter(|_| trunk.caller_id.is_none());
            let diversion =
                diverted.map(|it| ("Diversion", address(&trunk, Some(it)) + ";reason=unconditional"));
            let peer = node.stack.peer_hint(&uri);
            let (contact, offer) =
                (node.stack.contact("", &peer, Some(&uri)), session.offer_over(peer.transport));
            let identity = asserted.into_iter().chain(diversion).collect();
            Route { trunk, uri, from: format!("{from};tag={local_tag}"), contact, identity, offer }
        };
        let routes = trunks.into_iter().map(route).collect();
        let cancel = Cancel::default();
        let state =
            LegState::Dialling(Dialling { cancel: cancel.clone(), external: true, ..Dialling::default() });
        let mut leg = Self::new(node, leg_id, state, Some(session), None);
        leg.dialog_ids = vec![(call_id, local_tag)];
        let lead = call.lead.map(|it| it.contact_id.clone());
        let (called, line) = (CalledPhone::External(leg.key), TrunkLine::new(node, None));
        leg.line = Some(Arc::clone(&line));
        tokio::spawn(
            TrunkCall { node: Arc::clone(node), called, cancel, contact: inbox.clone(), lead, line }
                .run(invite, routes),
        );
        Ok(leg)
    }

    /// A number's answer is acknowledged at once, a phone's by [`Leg::acknowledge`]: agent-state may still refuse it.
    pub(super) async fn progress(&mut self, signal: PhoneSignal) -> Option<LegEvent> {
        let LegState::Dialling(dialling) = &mut self.state else { return None };
        let (external, browser) = (dialling.external, dialling.browser);
        let status = match signal {
            PhoneSignal::Trying | PhoneSignal::Ringing | PhoneSignal::Cause(_) => return None,
            PhoneSignal::Alerting => return Some(LegEvent::Alerting),
            PhoneSignal::Answerable(mut dialog) => {
                dialog.skip(PRACK_COUNT_MAX);
                dialling.answerable.get_or_insert(dialog);
                return Some(LegEvent::Alerting);
            }
            PhoneSignal::Early(body) => {
                return (external && self.accept(&body).is_some()).then_some(LegEvent::EarlyMedia);
            }
            PhoneSignal::Answered { mut dialog, body } => {
                if dialling.answerable.is_some() {
                    dialog.skip(2 * PRACK_COUNT_MAX);
                }
                (self.dialog, self.state) = (Some(*dialog), LegState::Unacknowledged);
                let session = self.session.as_mut()?;
                // Some carriers describe their audio in the 183 alone.
                if !(body.is_empty() && session.agreed.is_some()) && session.accept(&body).is_err() {
                    info!(leg_id = %self.leg_id, "a party answered without a codec that media has");
                    return Some(LegEvent::Failed(None));
                }
                if external {
                    self.acknowledge().await;
                }
                return Some(LegEvent::Answered);
            }
            // A browser that goes away while it rings has declined nothing.
            PhoneSignal::Refused(480) if browser => None,
            PhoneSignal::Refused(status) => Some(status),
            PhoneSignal::Unreachable | PhoneSignal::Gone => None,
        };
        self.state = LegState::Ended;
        Some(LegEvent::Failed(status))
    }

    /// Whether [`Leg::answer_remotely`] works.
    pub fn can_answer(&self) -> bool {
        matches!(&self.state, LegState::Dialling(it) if it.answerable.is_some())
    }

    /// Asks the ringing phone to answer, with the `talk` event package of BroadWorks. Returns whether a phone supports that.
    pub async fn answer_remotely(&mut self) -> bool {
        let LegState::Dialling(Dialling { answerable: Some(dialog), .. }) = &mut self.state else {
            return false;
        };
        let contact = self.node.stack.contact("", &dialog.peer, Some(dialog.remote_target()));
        let notify =
            dialog.request(Method::Notify).with("Event", "talk").with("Subscription-State", "active");
        send(&self.node, dialog, notify.with("Contact", contact)).await;
        true
    }

    /// Whether the party is a browser phone. `None` before its answer.
    pub fn is_browser(&self) -> Option<bool> {
        self.dialog.as_ref().map(|dialog| is_browser(dialog.remote_target()))
    }

    /// Whether the party is a browser whose connection is not among an agent's registered devices: its dialog ended with it.
    pub fn browser_gone(&self, devices: &[String]) -> bool {
        let Some(target) = self.dialog.as_ref().map(|it| it.remote_target()).filter(|it| is_browser(it))
        else {
            return false;
        };
        devices.iter().all(|uri| uri.split('@').next() != target.split('@').next())
    }
}
