//! The leads that an agent reads before it calls them: those of preview campaigns, and its own callbacks.

use trunkline_model::facts::campaigns::DialMode;
use trunkline_model::vocabulary::{AgentId, CampaignId, LeadId, Millis, Timestamp};

use super::{Decision, Permit};
use crate::{Answer, CampaignAt, LeadRecord, Rejection, Verdict, verdict};

/// How long an agent may look at a lead. A lead that is skipped returns to the queue then.
const PREVIEW_MS: Millis = Millis::from_secs(300);
const OWN_CALLBACK_COUNT_MAX: usize = 50;

impl<'a> Decision<'a> {
    /// The running preview campaigns whose queue an agent may serve.
    pub fn preview_campaigns(&self, agent_id: &AgentId) -> Vec<CampaignAt<'a>> {
        let (directory, at) = (self.directory, self.now);
        let all = directory.campaigns(at).map(|(company, campaign)| CampaignAt {
            directory,
            company,
            campaign,
            at,
        });
        all.filter(|it| {
            it.campaign.mode == DialMode::Preview
                && it.is_served_by(agent_id)
                && self.index().switch(&it.campaign.campaign_id, at).running
        })
        .collect()
    }

    /// The leads of an agent's earliest own callbacks, in the campaigns that it may still serve.
    pub fn own_callbacks(&self, agent_id: &AgentId) -> Vec<LeadRecord> {
        let all = self.index().callbacks(agent_id.as_str(), None, usize::MAX).into_iter();
        all.filter(|it| self.callback_campaign(agent_id, it).is_some()).take(OWN_CALLBACK_COUNT_MAX).collect()
    }

    /// The campaign of a lead whose callback is the agent's own.
    fn callback_campaign(&self, agent_id: &AgentId, lead: &LeadRecord) -> Option<CampaignAt<'a>> {
        let state = lead.state();
        state.callback.and(state.callback_owner).filter(|it| it == agent_id)?;
        self.campaign(&lead.company_id, &lead.campaign_id).ok().filter(|it| it.is_served_by(agent_id))
    }

    fn allow(&self, subject: CampaignAt<'_>, lead: &LeadRecord) -> Result<Verdict, Rejection> {
        let verdict = verdict(self.index(), subject, lead);
        if verdict.answer == Answer::Yes {
            Ok(verdict)
        } else {
            Err(Rejection::NotAllowed(verdict.objections()))
        }
    }

    fn hold(&mut self, agent_id: &AgentId, lead: LeadRecord) -> (LeadRecord, Timestamp) {
        let until = self.now + PREVIEW_MS;
        self.state.previews.insert(agent_id.clone(), (lead.lead_id.clone(), until));
        self.postpone(lead.clone(), until);
        (lead, until)
    }

    /// As [`Decision::take_preview`], for one of the agent's own callbacks in a campaign of any mode.
    ///
    /// # Errors
    /// When the lead has no such callback, or may not be called now.
    pub fn take_callback(
        &mut self,
        agent_id: &AgentId,
        lead_id: &LeadId,
    ) -> Result<(LeadRecord, Timestamp), Rejection> {
        let lead = self.index().lead(lead_id).ok_or(Rejection::UnknownCallback)?;
        self.allow(self.callback_campaign(agent_id, &lead).ok_or(Rejection::UnknownCallback)?, &lead)?;
        Ok(self.hold(agent_id, lead))
    }

    fn preview_campaign(
        &self,
        agent_id: &AgentId,
        campaign_id: &CampaignId,
    ) -> Result<CampaignAt<'a>, Rejection> {
        self.preview_campaigns(agent_id)
            .into_iter()
            .find(|it| it.campaign.campaign_id == *campaign_id)
            .ok_or(Rejection::NoPreview)
    }

    /// Gives an agent the next lead that may be called, and keeps it from other agents until the returned time. The agent's
    /// lead before it is skipped.
    ///
    /// # Errors
    /// Unless the campaign is one of [`Decision::preview_campaigns`].
    pub fn take_preview(
        &mut self,
        agent_id: &AgentId,
        campaign_id: &CampaignId,
    ) -> Result<Option<(LeadRecord, Timestamp)>, Rejection> {
        let subject = self.preview_campaign(agent_id, campaign_id)?;
        self.state.previews.remove(agent_id);
        let open = self.open_groups(subject);
        Ok(self.next_lead(subject, &open, true).map(|(lead, _)| self.hold(agent_id, lead)))
    }

    /// Permits the call to the lead that an agent looks at. The rules are checked again. The caller sends the permit.
    ///
    /// # Errors
    /// When the agent does not hold the lead, a rule forbids the call now, or no node takes it.
    pub fn dial_preview(&mut self, agent_id: &AgentId, lead_id: &LeadId) -> Result<Permit, Rejection> {
        let held = self
            .state
            .previews
            .get(agent_id)
            .is_some_and(|(held, until)| held == lead_id && *until > self.now);
        let lead = self.index().lead(lead_id).filter(|_| held).ok_or(Rejection::PreviewExpired)?;
        let subject = self
            .callback_campaign(agent_id, &lead)
            .map_or_else(|| self.preview_campaign(agent_id, &lead.campaign_id), Ok)?;
        let verdict = self.allow(subject, &lead)?;
        let node = self.state.nodes.iter().filter(|_| !self.clock_behind).max_by_key(|it| it.free_line_count);
        let node = node.map(|it| (it.node_id.clone(), it.epoch)).ok_or(Rejection::NoNode)?;
        self.permit(subject, (lead, verdict), Some(node), Some(agent_id.clone()), 0)
            .ok_or(Rejection::UnknownLead)
    }
}
