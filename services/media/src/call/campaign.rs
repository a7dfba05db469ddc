//! A contact's part in a campaign: it borrows an agent's open line when the lead answers, and returns it after the conversation.

use std::collections::BTreeMap;
use std::sync::Arc;

use trunkline_media_rules::{Input, LegRef, Offer, StandBy};
use trunkline_model::facts::{Prompt, ReleaseOutcome};
use trunkline_model::vocabulary::{AgentId, ContactId};

use super::audio::log_refusal;
use super::open_lines::OpenLines;
use super::reservation::ReservationState;
use super::{ContactTask, Role};
use crate::leg::LeadRoute;
use crate::node::Node;
use crate::node::inbox::{CallMessage, LegSignal};

/// What the task of a campaign's call has beyond that of any contact. Dropping it frees the call's line of its trunk.
pub(crate) struct CampaignLink {
    node: Arc<Node>,
    contact_id: ContactId,
    lines: OpenLines,
    /// Taken by the one INVITE that the permit allows.
    pub(super) route: Option<LeadRoute>,
    pub(super) values: BTreeMap<String, String>,
    /// The text prompts that speak those values, until their rendering begins.
    pub(super) personal_prompts: Vec<Prompt>,
    /// The open line that the contact has.
    loan: Option<(Role, AgentId)>,
}

impl CampaignLink {
    pub fn new(
        node: &Arc<Node>,
        lines: OpenLines,
        route: LeadRoute,
        values: BTreeMap<String, String>,
        personal_prompts: Vec<Prompt>,
    ) -> Self {
        Self {
            node: Arc::clone(node),
            contact_id: route.contact_id.clone(),
            lines,
            route: Some(route),
            values,
            personal_prompts,
            loan: None,
        }
    }

    /// Tells the pool that the contact no longer has the line in this role, if that is the borrowed one.
    pub(super) fn end_loan(&mut self, role: &Role, open: bool) {
        if self.loan.take_if(|(lent, _)| lent == role).is_some() {
            self.node.campaigns.lock().end_loan(self.node.now(), &self.contact_id, open);
            self.node.pools_changed();
        }
    }

    /// Passes on a request that the agent's phone sent just before its line was returned.
    pub(super) fn forward(&self, signal: LegSignal) {
        let _ = self.lines.inbox.try_send(CallMessage::Leg(signal));
    }
}

impl Drop for CampaignLink {
    fn drop(&mut self) {
        self.node.campaigns.lock().call_ended(self.node.now(), &self.contact_id);
        self.node.pools_changed();
    }
}

impl ContactTask {
    /// Whether the lead may be called: `AttemptBegun` is in the log itself, and the lane is still this node's. If the node died with
    /// the fact in its spool, the dialler would take the call for one that was never made.
    pub(super) fn may_call_lead(&self) -> bool {
        self.node.spool.state().reason().is_none() && self.writer.tenure().valid(self.node.now())
    }

    /// Takes the line of an agent that stands by, for a lead that has answered. Returns the input that says so.
    pub(super) async fn claim_agent(&mut self) -> Option<Input> {
        let link = self.campaign.as_mut().filter(|_| self.engine.needs_agent())?;
        loop {
            let claimed = self.node.campaigns.lock().claim(self.node.now(), &link.contact_id);
            let StandBy { agent_id, offer_id, token, expires_at, .. } = claimed?;
            let (role, leg_id) =
                (Role::Party(LegRef::Agent(offer_id.clone())), self.node.platform.mint.leg());
            link.loan = Some((role.clone(), agent_id.clone()));
            let Some(mut leg) = link.lines.lend(agent_id.clone(), self.outbox.clone()).await else {
                link.end_loan(&role, false);
                let over = ReservationState::over(ReleaseOutcome::Failed);
                self.reservations.report((offer_id, agent_id, token), over, self.trace.traceparent());
                continue;
            };
            leg.leg_id = leg_id.clone();
            self.legs.insert(role, leg);
            let offer = Offer { offer_id, agent_id, token, visit: 1, expires_at, leg_id, device_uri: None };
            return Some(Input::StandBy(Box::new(offer)));
        }
    }

    /// Returns an agent's open line instead of hanging up on it. Returns whether the leg in this role was such a line.
    pub(super) fn return_line(&mut self, role: &Role) -> bool {
        let Some(link) = &mut self.campaign else { return false };
        let Some((_, agent_id)) = link.loan.clone().filter(|(lent, _)| lent == role) else { return false };
        // An agent that is still in the call is hung up on because its device is lost.
        let usable = self.engine.agent_call(&agent_id).is_none()
            && self.legs.get(role).is_some_and(|leg| leg.is_established() && !leg.holds());
        let leg = usable.then(|| self.legs.hand_over(role, &link.lines.inbox)).flatten();
        let returned = leg.is_some();
        if let Some(mut leg) = leg {
            leg.mute(false);
            if let Some(handle) = leg.handle() {
                // The lead may stay, after a transfer or for a survey, and the agent must not hear that.
                log_refusal(self.node.plane.unbridge(handle), "unbridge an open line");
                log_refusal(self.node.plane.stop(handle), "silence an open line");
            }
            link.lines.give_back(agent_id, leg);
        }
        link.end_loan(role, returned);
        returned
    }
}
