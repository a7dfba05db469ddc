//! An agent's phone has dialled a customer. Its call becomes the agent's leg when routing offers the contact, and is
//! answered when the customer answers.

use trunkline_media_rules::{Input, LegRef};
use trunkline_model::vocabulary::{LegId, OfferId};

use super::{ContactTask, Fenced};
use crate::call::message::CallMessage;
use crate::leg::dialled::{Dialled, DialledInvite};
use crate::leg::side_line::SideLine;
use crate::sip::stack::ServerSignal;

/// The call with which an agent's phone began the contact. Empty for every other contact.
#[derive(Default)]
pub(super) struct Dialling {
    /// Until its final response.
    invite: Option<DialledInvite>,
    /// Until routing has reserved the agent.
    line: Option<SideLine>,
    /// From then on.
    offer_id: Option<OfferId>,
    /// Why the customer was not reached, as a SIP status.
    failure: Option<u16>,
}

impl ContactTask {
    pub(super) fn take_dialled(&mut self, dialled: Dialled) {
        let (invite, dialog, session) = dialled.give(&self.node, &self.outbox, CallMessage::DialledInvite);
        self.dialling.invite = Some(invite);
        self.dialling.line = Some(SideLine::dialled(&self.node, dialog, session));
    }

    /// Takes an offer with the call that the agent's phone has dialled. Returns whether there is such a call.
    pub(super) fn has_dialled(&mut self, offer_id: &OfferId, leg_id: &LegId) -> bool {
        let Some(line) = self.dialling.line.take() else { return false };
        self.agents.insert(offer_id.clone(), line.into_leg(leg_id.clone()));
        self.dialling.offer_id = Some(offer_id.clone());
        self.again.push_back(Input::AgentAnswered { offer_id: offer_id.clone() });
        true
    }

    pub(super) fn ring_dialled(&self) {
        if let Some(invite) = &self.dialling.invite {
            invite.ring(&self.node, true);
        }
    }

    pub(super) fn answer_dialled(&mut self) {
        let leg = self.dialling.offer_id.as_ref().and_then(|offer_id| self.agents.get_mut(offer_id));
        if let Some(dialog) = leg.and_then(|leg| leg.dialog.as_mut())
            && let Some(invite) = self.dialling.invite.take()
        {
            invite.answer(&self.node, dialog);
        }
    }

    pub(super) fn dialled_fails_with(&mut self, status: u16) {
        self.dialling.failure = Some(status);
    }

    /// Ends the phone's call if it was not answered. The refusal ends its dialog, so no BYE follows.
    pub(super) async fn refuse_dialled(&mut self) {
        let Some(invite) = self.dialling.invite.take() else { return };
        if let Some(mut line) = self.dialling.line.take() {
            line.dialog = None;
            line.hang_up(&self.node).await;
        }
        if let Some(offer_id) = self.dialling.offer_id.take() {
            self.agents.entry(offer_id.clone()).and_modify(|leg| leg.dialog = None);
            self.free_agent(&offer_id).await;
        }
        invite.refuse(&self.node, self.dialling.failure.unwrap_or(480));
    }

    pub(super) async fn dialled_signal(&mut self, signal: ServerSignal) -> Result<(), Fenced> {
        let now = self.node.now();
        match (signal, self.dialling.offer_id.clone()) {
            (ServerSignal::Acked(ack), _) => self.late_answer(&ack, now).await,
            _ if self.dialling.invite.is_some() => {
                self.dialled_fails_with(487);
                self.turn(now, Input::Closed).await
            }
            (ServerSignal::NeverAcked | ServerSignal::Gone, Some(offer_id)) => {
                self.gone(now, LegRef::Agent(offer_id)).await
            }
            // RFC 3261 §9.2: after the final response a CANCEL changes nothing.
            _ => Ok(()),
        }
    }
}
