//! Failover: re-INVITEs the parties of a call whose media node was lost, in their old dialogs.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tracing::info;
use trunkline_media_rules::{Input, LegRef};
use trunkline_model::facts::SipDialog;
use trunkline_model::vocabulary::{LegId, Party};

use super::{ContactTask, Fenced};
use crate::call::message::{CallMessage, INBOX_LEN_MAX};
use crate::call::reservation::{Reservation, ReservationState};
use crate::intake::arrival::{Arrival, OtherLeg};
use crate::leg::legs::{SDP, Session};
use crate::leg::ringing::next_hop;
use crate::node::Node;
use crate::node::numbers;
use crate::node::writer::LeasedWriter;
use crate::sip::dialog::Dialog;
use crate::sip::message::{Message, Method};
use crate::sip::refreshing::{INTERVAL, Refreshing};
use crate::sip::validator::ALLOW;

/// How long a party may take to answer.
const ANSWERS_WITHIN: Duration = Duration::from_secs(5);
/// How often a party is invited: its phone may have a request of its own under way, and a trunk may ask for a password.
pub(super) const TRIES: u32 = 4;
/// The pause after a 491 (RFC 3261 §14.1).
const PAUSE: Duration = Duration::from_millis(700);

/// Starts the task of a contact that an earlier run of this node had, or another node that was lost.
pub(crate) fn start_again(node: &Arc<Node>, generation: &Arc<LeasedWriter>, arrival: Arrival) {
    let (Some(dialog), Some(session)) = (&arrival.caller.dialog, &arrival.caller.session) else {
        return super::start_away(node, generation, arrival);
    };
    let (outbox, inbox) = mpsc::channel(INBOX_LEN_MAX);
    let agent = arrival.other.agent.iter().filter_map(|(_, leg)| leg.dialog.as_ref());
    let outside = arrival.other.outside.iter().map(|leg| &leg.dialog);
    for dialog in std::iter::once(dialog).chain(agent).chain(outside) {
        node.expect(&dialog.call_id, &dialog.local_tag, outbox.clone());
    }
    node.listen(session.media.handle, &outbox);
    super::start(node, Arc::clone(generation), arrival, inbox, outbox);
}

impl ContactTask {
    /// What another node needs to go on with a line that was answered.
    pub(super) fn dialog_of(&self, party: Party, leg_id: &LegId) -> Option<SipDialog> {
        let (dialog, session, withheld) = match party {
            Party::Caller => (self.caller.dialog.as_ref()?, self.caller.session.as_ref()?, self.withheld),
            Party::Agent => {
                let agent = self.agents.values().find(|agent| agent.leg_id == *leg_id)?;
                (agent.dialog.as_ref()?, agent.session.as_ref()?, false)
            }
            Party::Outside => {
                let leg = self.outside.as_ref().filter(|leg| leg.leg_id == *leg_id)?;
                (&leg.dialog, &leg.session, false)
            }
            Party::System => return None,
        };
        let kept = session.kept(dialog, withheld);
        if withheld { self.withheld_numbers.redact(kept) } else { Some(kept) }
    }

    /// Frees what this node holds for the contact. Nothing is sent to the parties: they talk through the other node.
    pub(super) async fn leave_to_other_node(&mut self) {
        if self.closed {
            return;
        }
        info!(contact_id = %self.stream.contact_id, "another media node has taken a contact over");
        self.closed = true;
        self.accepts_pending = 0;
        self.caller.bye_waits = None;
        self.calls_outside.clear();
        self.agents.values_mut().for_each(|agent| agent.finished = true);
        self.reported.clear();
        self.free().await;
        self.node.forget(&self.stream.contact_id, self.caller.dialog.as_ref());
    }

    /// Takes the other side of a call that a lost node had, or that an agent's phone has dialled.
    pub(super) fn bring(&mut self, other: OtherLeg) {
        self.outside = other.outside;
        if let Some(dialled) = other.dialled {
            self.take_dialled(*dialled);
        }
        if let Some((offer_id, leg)) = other.agent {
            self.agents.insert(offer_id, leg);
        }
        if let Some(held) = other.reserved {
            self.agent_on_line(&held.agent_id, &held.offer_id);
            let standing = if held.on_hold { ReservationState::OnHold } else { ReservationState::Connected };
            let (offer_id, epoch) = (held.offer_id, self.generation.epoch());
            let reservation =
                Reservation { offer_id: offer_id.clone(), agent_id: held.agent_id, token: held.token, epoch };
            let word = (standing, self.trace.traceparent());
            self.reported.insert(offer_id, self.node.report(reservation, word, Some(held.from)));
        }
    }

    /// The dialog and the audio of a party.
    pub(super) fn party(&mut self, line: &LegRef) -> Option<(&mut Dialog, &mut Session)> {
        match line {
            LegRef::Caller => self.caller.dialog.as_mut().zip(self.caller.session.as_mut()),
            LegRef::Agent(offer_id) => {
                let agent = self.agents.get_mut(offer_id)?;
                agent.dialog.as_mut().zip(agent.session.as_mut())
            }
            LegRef::Outside(leg_id) => {
                let leg = self.outside.as_mut().filter(|leg| leg.leg_id == *leg_id)?;
                Some((&mut leg.dialog, &mut leg.session))
            }
        }
    }

    /// Invites a party again. The answer comes as [`CallMessage::Regained`].
    pub(super) fn regain(&mut self, line: LegRef) {
        self.regaining += 1;
        let node = Arc::clone(&self.node);
        let Some((dialog, session)) = self.party(&line) else {
            return self.again.push_back(Input::Regained { line, answered: false });
        };
        let (again, offer) = (dialog.clone(), session.offer_over(dialog.peer.transport));
        dialog.skip(TRIES);
        let outbox = self.outbox.clone();
        tokio::spawn(async move {
            let invited = invite_again(&node, again, &offer);
            let invited = tokio::time::timeout(ANSWERS_WITHIN, invited).await;
            let answer = invited.ok().flatten().map(Box::new);
            let _ = outbox.send(CallMessage::Regained { line, answer }).await;
        });
    }

    /// A party answered or refused, or did not answer in time.
    pub(super) async fn regained(
        &mut self,
        line: LegRef,
        answer: Option<Box<Message>>,
    ) -> Result<(), Fenced> {
        let now = self.node.now();
        let held = match &answer {
            Some(answer) => self.hear_again(&line, answer).await,
            None => None,
        };
        if held.is_none() {
            let status = answer.and_then(|answer| answer.status());
            info!(contact_id = %self.stream.contact_id, ?status, "a party of a call that was taken over did not answer");
        }
        let by = if line == LegRef::Caller { Party::Caller } else { Party::Agent };
        let holds = matches!(line, LegRef::Caller | LegRef::Agent(_));
        self.turn(now, Input::Regained { line, answered: held.is_some() }).await?;
        if let Some(held) = held.filter(|_| holds) {
            self.turn(now, Input::Direction { by, held }).await?;
        }
        self.regaining -= 1;
        if self.regaining == 0 {
            self.claimed = None;
        }
        Ok(())
    }

    /// Takes a party's answer. Returns whether the party holds the other side, or `None` when it has no audio for us.
    pub(super) async fn hear_again(&mut self, line: &LegRef, answer: &Message) -> Option<bool> {
        let (node, now) = (Arc::clone(&self.node), self.node.now());
        let (dialog, session) = self.party(line)?;
        if !answer.status().is_some_and(|status| (200..300).contains(&status)) {
            return None;
        }
        dialog.refreshed(answer);
        dialog.refreshing = Refreshing::agreed(answer, now);
        let ack = dialog.ack(answer.cseq()?.number);
        let target = next_hop(&node, dialog).await;
        node.stack.acknowledge(ack, target).await;
        session.accept(&answer.body).ok()?;
        let (handle, remote) = (session.media.handle, session.remote()?);
        let held = session.agreed.is_some_and(|agreed| agreed.held());
        self.said(node.plane.set_remote(handle, remote), "address a party again");
        Some(held)
    }
}

/// Sends re-INVITEs until one has its final response. `None` when none came.
pub(super) async fn invite_again(node: &Arc<Node>, mut dialog: Dialog, offer: &str) -> Option<Message> {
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
