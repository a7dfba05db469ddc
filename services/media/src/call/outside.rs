//! Calls to external numbers, through a trunk: callbacks, and calls to people to whom a caller is sent. An answered callback
//! becomes the caller's leg.

use std::sync::Arc;

use tracing::{debug, warn};
use trunkline_media_rules::{CallSignal, Input};
use trunkline_model::facts::{CallFailure, Trunk};
use trunkline_model::vocabulary::{LegId, OfferId, PhoneNumber, Timestamp, TrunkId};

use super::{ContactTask, Fenced};
use crate::call::message::{CalledPhone, PhoneSignal};
use crate::leg::legs::{CallOutside, CallerLeg, Cancel, ExternalParty, HOPS_MAX, OutsideLeg, Session};
use crate::leg::ringing::{invitation, next_hop};
use crate::leg::trunk_call::{CallThrough, Route};
use crate::node::numbers;
use crate::plane::RINGING;
use crate::sip::message::Method;
use crate::sip::stack::Peer;
use crate::sip::trunks::uri_at;

/// Callbacks.
impl ContactTask {
    /// The caller's call is over, and the contact goes on: frees the caller's leg.
    pub(super) async fn part_caller(&mut self) {
        self.node.part(&self.stream.contact_id);
        let bye = self.caller.bye_waits.take();
        if let Some(bye) = bye {
            self.send_to_caller(bye).await;
        }
        let caller = std::mem::replace(&mut self.caller, CallerLeg::away());
        if let Some(dialog) = &caller.dialog {
            self.node.unexpect(&dialog.call_id, &dialog.local_tag);
        }
        if let Some(session) = caller.session {
            self.node.free(session.media.handle).await;
        }
    }

    /// Calls the caller back. The caller's phone shows the number that was dialled.
    pub(super) fn call_back(
        &mut self,
        leg_id: LegId,
        number: &PhoneNumber,
        trunk_id: Option<&TrunkId>,
        offer_id: Option<&OfferId>,
    ) {
        let agent = offer_id.and_then(|offer_id| self.agents.get(offer_id));
        let near = self.near_trunk(trunk_id);
        let session = self.session_beside(agent.and_then(|agent| agent.session.as_ref()), near.as_ref());
        self.call(ExternalParty::Caller, leg_id, number, trunk_id, self.dialled.clone(), session.ok());
    }

    /// Lets an agent hear that the phone of the person it called rings. A phone that made the call itself does so
    /// already.
    pub(super) async fn ring_to_agent(&self, offer_id: &OfferId) {
        if self.second.is_some() {
            return;
        }
        let agent = self.agents.get(offer_id).and_then(|agent| agent.session.as_ref());
        let Some(agent) = agent else { return };
        if let Some(remote) = agent.remote() {
            self.said(self.node.plane.set_remote(agent.media.handle, remote), "address the agent");
        }
        self.said(self.node.plane.music(agent.media.handle, RINGING).await, "let an agent hear ringing");
        self.ring_dialled();
    }
}

/// Calls to other people.
impl ContactTask {
    /// Calls a number for the caller. The caller hears ringing.
    pub(super) async fn call_outside(
        &mut self,
        leg_id: LegId,
        number: &PhoneNumber,
        trunk_id: Option<&TrunkId>,
    ) {
        self.music(RINGING).await;
        let near = self.near_trunk(trunk_id);
        let session = self.session_beside(self.caller.session.as_ref(), near.as_ref());
        let shown = self.shown_number().map(str::to_owned);
        self.call(ExternalParty::Other, leg_id, number, trunk_id, shown, session.ok());
    }

    /// Calls a number for an agent.
    pub(super) fn call_other(
        &mut self,
        leg_id: LegId,
        number: &PhoneNumber,
        shown: Option<String>,
        session: Option<Session>,
    ) {
        self.call(ExternalParty::Other, leg_id, number, None, shown, session);
    }

    /// Lets the caller and the external number hear each other.
    pub(super) fn join_outside(&self, leg_id: &LegId) {
        let outside = self.outside.as_ref().filter(|leg| leg.leg_id == *leg_id);
        let (Some(caller), Some(outside)) = (&self.caller.session, outside) else { return };
        if let Some(remote) = outside.session.remote() {
            let said = self.node.plane.set_remote(outside.session.media.handle, remote);
            self.said(said, "address a number outside");
        }
        self.said(self.node.plane.bridge(caller.media.handle, outside.session.media.handle), "bridge");
    }

    /// Closes the ports of the external number.
    pub(super) async fn free_outside(&mut self) {
        if let Some(OutsideLeg { dialog, session, .. }) = self.outside.take() {
            self.node.unexpect(&dialog.call_id, &dialog.local_tag);
            self.node.free(session.media.handle).await;
        }
    }
}

impl ContactTask {
    /// Where the trunk for a call is, or the first trunk when the call names none.
    pub(super) fn near_trunk(&self, trunk_id: Option<&TrunkId>) -> Option<Peer> {
        let directory = self.node.directory.read();
        let trunks = &directory.operator(self.node.now())?.trunks;
        let named = trunks.iter().find(|trunk| Some(&trunk.trunk_id) == trunk_id).or(trunks.first())?;
        let found = self.node.trunks.lock().peer(&named.trunk_id).cloned();
        Some(found.unwrap_or_else(|| self.node.stack.outlook(&uri_at("", &named.address))))
    }

    fn call(
        &mut self,
        whom: ExternalParty,
        leg_id: LegId,
        number: &PhoneNumber,
        trunk_id: Option<&TrunkId>,
        shown: Option<String>,
        session: Option<Session>,
    ) {
        let trunks = {
            let directory = self.node.directory.read();
            let operator = directory.operator(self.node.now());
            // The trunk that the contact's plan names may be retired since: another one reaches the number too.
            let all = operator.map(|operator| operator.trunks.as_slice()).unwrap_or_default();
            self.node.trunks.lock().order(all, trunk_id, self.node.platform.mint.random())
        };
        let (Some(first), Some(mut session)) = (trunks.first().cloned(), session) else {
            warn!(%leg_id, trunk_count = trunks.len(), "could not call a number outside");
            let signal = CallSignal::Failed(CallFailure::Unreachable);
            return self.again.push_back(Input::Called { leg_id, signal });
        };
        let hops = if whom == ExternalParty::Other { self.caller.hops_left() } else { HOPS_MAX };
        if hops == 0 {
            warn!(%leg_id, "did not call a number outside: the call has come round again and again");
            let signal = CallSignal::Failed(CallFailure::Unreachable);
            return self.again.push_back(Input::Called { leg_id, signal });
        }
        // A carrier may take a foreign number only from a call that says through which of its own numbers it came (RFC 5806).
        let handed_on = shown.is_some() && shown.as_deref() == self.shown_number();
        let dialled = self.dialled.as_deref().filter(|_| whom == ExternalParty::Other && handed_on);
        let dialled = dialled.and_then(|dialled| PhoneNumber::kept(dialled).ok());
        let shown = shown.and_then(|shown| PhoneNumber::kept(&shown).ok());
        let at = |trunk: &Trunk| {
            let plan = trunk.number_plan.as_ref();
            let shown = trunk.caller_id.as_ref().or(shown.as_ref());
            let shown = shown.map_or_else(|| "anonymous".to_owned(), |shown| numbers::written(plan, shown));
            let uri = uri_at(&numbers::written(plan, number), &trunk.address);
            (uri, format!("<sip:{shown}@{}>", self.node.stack.advertised()))
        };
        let identity = |trunk: &Trunk, from: &str| {
            let known = !from.starts_with("<sip:anonymous@");
            let asserted = known.then(|| ("P-Asserted-Identity", from.to_owned()));
            let through = dialled.as_ref().filter(|_| trunk.caller_id.is_none()).map(|dialled| {
                let own = numbers::written(trunk.number_plan.as_ref(), dialled);
                ("Diversion", format!("<sip:{own}@{}>;reason=unconditional", self.node.stack.advertised()))
            });
            asserted.into_iter().chain(through).collect()
        };
        let (uri, from) = at(&first);
        let (mut invite, local_tag, call_id) = invitation(&self.node, &uri, &from, &mut session);
        invite.set("Max-Forwards", hops.to_string());
        let route = |trunk: Trunk| {
            let (uri, from) = at(&trunk);
            let peer = self.node.stack.outlook(&uri);
            let contact = self.node.stack.contact("", &peer, Some(&uri));
            let offer = session.offer_over(peer.transport);
            let identity = identity(&trunk, &from);
            Route { trunk, uri, from: format!("{from};tag={local_tag}"), contact, identity, offer }
        };
        let routes = trunks.into_iter().map(route).collect();
        debug!(%leg_id, trunk_id = %first.trunk_id, ?whom, "calling a number outside");
        self.node.expect(&call_id, &local_tag, self.outbox.clone());
        let (cancel, called) = (Cancel::default(), CalledPhone::Outside(leg_id.clone()));
        let (node, contact) = (Arc::clone(&self.node), self.outbox.clone());
        let call = CallThrough { node, called, cancel: cancel.clone(), contact };
        tokio::spawn(call.run(invite, routes));
        let call = CallOutside { whom, session, local_tag, call_id, cancel, given_up: false };
        self.calls_outside.insert(leg_id, call);
    }

    /// Plays the carrier's early media, such as an announcement, to the party that waits for the answer (RFC 3960).
    fn hear_early(&mut self, leg_id: &LegId, body: &[u8]) {
        let waits = match self.engine.consults() {
            Some(_) => self.engine.talks_with().and_then(|agent_id| self.engine.held_by(agent_id)).cloned(),
            None => self.engine.waiting_agent().cloned(),
        };
        let Some(call) = self.calls_outside.get_mut(leg_id).filter(|call| !call.given_up) else { return };
        if call.session.accept(body).is_err() {
            return;
        }
        let (early, remote) = (call.session.media.handle, call.session.remote());
        // An agent that called from its phone hears it on the line of that call.
        let second = self.second.as_ref().filter(|it| !it.answered).map(|it| &it.session);
        let ear = match waits {
            Some(offer_id) => second.or_else(|| self.agents.get(&offer_id)?.session.as_ref()),
            None => self.caller.session.as_ref(),
        };
        let ear = ear.and_then(|session| Some((session.media.handle, session.remote()?)));
        if let (Some(remote), Some((ear, hears_at))) = (remote, ear) {
            self.said(self.node.plane.set_remote(ear, hears_at), "address a party");
            self.said(self.node.plane.set_remote(early, remote), "address a number outside");
            self.said(self.node.plane.bridge(ear, early), "let a carrier's announcement be heard");
            self.ring_second(true);
        }
    }

    /// Ends a call to an external number, however far it has come.
    pub(super) async fn hang_up_outside(&mut self, leg_id: &LegId) {
        if let Some(call) = self.calls_outside.get_mut(leg_id) {
            call.given_up = true;
            call.cancel.cancel(None);
        }
        if let Some(leg) = self.outside.as_mut().filter(|leg| leg.leg_id == *leg_id) {
            let target = next_hop(&self.node, &leg.dialog).await;
            self.node.stack.request(leg.dialog.request(Method::Bye), target).await;
            self.free_outside().await;
        }
    }

    /// An external number rang, answered or refused.
    pub(super) async fn outside_signal(
        &mut self,
        leg_id: LegId,
        signal: PhoneSignal,
        at: Timestamp,
    ) -> Result<(), Fenced> {
        match signal {
            PhoneSignal::Trying | PhoneSignal::Alerting => return Ok(()),
            PhoneSignal::Early(body) => {
                self.hear_early(&leg_id, &body);
                return Ok(());
            }
            _ => {}
        }
        let Some(mut call) = self.calls_outside.remove(&leg_id) else { return Ok(()) };
        let failure = match signal {
            PhoneSignal::Answered { dialog, body } => {
                // Some carriers describe their audio in the 183 alone.
                let described = body.is_empty() && call.session.agreed.is_some();
                let heard = described || call.session.accept(&body).is_ok();
                let (mut dialog, target) = (*dialog.clone(), next_hop(&self.node, &dialog).await);
                self.node.stack.acknowledge(dialog.ack_invite(), target.clone()).await;
                if heard && !call.given_up {
                    if call.whom == ExternalParty::Caller {
                        self.node.listen(call.session.media.handle, &self.outbox);
                        self.caller = CallerLeg::reached(dialog, call.session);
                        self.settle_remote();
                    } else {
                        let (leg_id, session) = (leg_id.clone(), call.session);
                        self.outside = Some(OutsideLeg { leg_id, dialog, session });
                    }
                    return self.turn(at, Input::Called { leg_id, signal: CallSignal::Answered }).await;
                }
                self.node.stack.request(dialog.request(Method::Bye), target).await;
                CallFailure::Unreachable
            }
            PhoneSignal::Refused(486 | 600) => CallFailure::Busy,
            PhoneSignal::Refused(408 | 480 | 487) => CallFailure::Unanswered,
            PhoneSignal::Refused(_) => CallFailure::Refused,
            PhoneSignal::Unreachable
            | PhoneSignal::Trying
            | PhoneSignal::Alerting
            | PhoneSignal::Early(_)
            | PhoneSignal::Gone => CallFailure::Unreachable,
        };
        self.node.unexpect(&call.call_id, &call.local_tag);
        self.node.free(call.session.media.handle).await;
        if call.given_up {
            return Ok(());
        }
        // A phone that has dialled shows its agent why.
        let status = if failure == CallFailure::Busy { 486 } else { 480 };
        self.dialled_fails_with(status);
        if self.second.as_ref().is_some_and(|it| !it.answered) {
            self.end_second(status).await;
        }
        self.turn(at, Input::Called { leg_id, signal: CallSignal::Failed(failure) }).await
    }
}
