//! What an agent does: previews a lead, and says that a machine answered, or that the person wants a later call or none.

use trunkline_model::facts::campaigns::{CampaignFact, CloseReason, DialMode};
use trunkline_model::vocabulary::{AgentId, AttemptId, CampaignId, LeadId, Millis, Timestamp};

use super::{Decision, Permit};
use crate::index::Index;
use crate::{Answer, AttemptRecord, CampaignAt, LeadRecord, Rejection, verdict};

/// How long an agent may look at a lead. A lead that is skipped returns to the queue then.
const PREVIEW_MS: Millis = Millis::from_secs(300);
const CALLBACK_MS_MAX: Millis = Millis::from_secs(366 * 86_400);

impl Index<'_> {
    /// An attempt in which an agent took part.
    pub fn attempt_of(self, agent_id: &AgentId, attempt_id: &AttemptId) -> Result<AttemptRecord, Rejection> {
        let took_part = |it: &AttemptRecord| {
            let named = [it.agent_id.as_ref(), it.settlement.as_ref().and_then(|it| it.agent_id.as_ref())];
            named.contains(&Some(agent_id))
                || self.progress(attempt_id).connected.iter().any(|it| it.0 == *agent_id)
        };
        self.attempt(attempt_id).filter(took_part).ok_or(Rejection::UnknownAttempt)
    }
}

impl<'a> Decision<'a> {
    /// The running preview campaigns whose queue an agent may serve.
    pub fn preview_campaigns(&self, agent_id: &AgentId) -> Vec<CampaignAt<'a>> {
        let (directory, at) = (self.directory, self.now);
        let Some(agent) = directory.agent(agent_id, at) else { return Vec::new() };
        let all = directory.campaigns(at).map(|(company, campaign)| CampaignAt {
            directory,
            company,
            campaign,
            at,
        });
        all.filter(|CampaignAt { company, campaign, .. }| {
            let certified = directory.certified(agent_id, &company.company_id, at);
            let skilled = directory
                .queue(&campaign.queue_id, at)
                .is_some_and(|queue| directory.can_serve(agent, queue, at));
            campaign.mode == DialMode::Preview
                && company.cell == agent.cell
                && certified
                && skilled
                && self.index().switch(&campaign.campaign_id, at).running
        })
        .collect()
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
        let (subject, until) = (self.preview_campaign(agent_id, campaign_id)?, self.now + PREVIEW_MS);
        self.state.previews.remove(agent_id);
        let open = self.open_groups(subject);
        let Some((lead, _)) = self.next_lead(subject, &open, true) else { return Ok(None) };
        self.state.previews.insert(agent_id.clone(), (lead.lead_id.clone(), until));
        self.postpone(lead.clone(), until);
        Ok(Some((lead, until)))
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
        let subject = self.preview_campaign(agent_id, &lead.campaign_id)?;
        let verdict = verdict(self.index(), subject, &lead);
        if verdict.answer != Answer::Yes {
            return Err(Rejection::NotAllowed(verdict.objections()));
        }
        let node = self.state.nodes.iter().filter(|_| !self.clock_behind).max_by_key(|it| it.free_line_count);
        let node = node.map(|it| (it.node_id.clone(), it.epoch)).ok_or(Rejection::NoNode)?;
        self.permit(subject, (lead, verdict), Some(node), Some(agent_id.clone()), 0)
            .ok_or(Rejection::UnknownLead)
    }

    /// A machine answered: the call does not count as connected.
    ///
    /// # Errors
    /// Unless the agent has the call or its wrap-up.
    pub fn mark_machine(&mut self, agent_id: &AgentId, attempt_id: &AttemptId) -> Result<(), Rejection> {
        let AttemptRecord { attempt_id, campaign_id, company_id, machine, settlement, .. } =
            self.index().attempt_of(agent_id, attempt_id)?;
        match (machine, settlement) {
            (true, _) => {}
            (false, Some(_)) => return Err(Rejection::Settled),
            (false, None) => self.record(CampaignFact::MachineMarked {
                attempt_id,
                campaign_id,
                company_id,
                agent_id: agent_id.clone(),
            }),
        }
        Ok(())
    }

    /// The person wants a call at another time. It comes before all other leads, within the rules.
    ///
    /// # Errors
    /// Unless it is the agent's call, the time is within a year and the calling hours, and nothing but that call has closed the lead.
    pub fn agree_callback(
        &mut self,
        agent_id: &AgentId,
        attempt_id: &AttemptId,
        due_at: Timestamp,
    ) -> Result<(), Rejection> {
        let AttemptRecord { lead_id, campaign_id, company_id, .. } =
            self.index().attempt_of(agent_id, attempt_id)?;
        if due_at <= self.now || due_at > self.now + CALLBACK_MS_MAX {
            return Err(Rejection::BadCallbackTime);
        }
        let lead = self.index().lead_of(&company_id, &lead_id)?;
        let subject = CampaignAt::of(self.directory, &company_id, &campaign_id, due_at);
        let rules = subject.ok_or(Rejection::UnknownCampaign)?.rules_of(&lead.place);
        let hours = rules.check_hours();
        if hours.answer != Answer::Yes {
            return Err(Rejection::CallbackOutsideHours {
                local_time: rules.clock(due_at),
                finding: hours.text,
            });
        }
        let state = lead.state();
        let own_call = state.last_attempt_id.as_ref() == Some(attempt_id) && !lead.erased;
        match state.closed {
            Some(CloseReason::Result | CloseReason::OutOfAttempts) if own_call => self.reopen(&lead),
            Some(reason) => return Err(Rejection::LeadClosed(reason.as_str())),
            None => {}
        }
        self.record(CampaignFact::CallbackAgreed {
            lead_id,
            campaign_id,
            company_id,
            agent_id: agent_id.clone(),
            due_at,
        });
        Ok(())
    }

    /// The person wants no more calls: all numbers of the lead go on the company's do-not-call list.
    ///
    /// # Errors
    /// Unless it is the agent's call.
    pub fn never_again(&mut self, agent_id: &AgentId, attempt_id: &AttemptId) -> Result<(), Rejection> {
        let attempt = self.index().attempt_of(agent_id, attempt_id)?;
        self.suppress_lead(&attempt.lead_id);
        Ok(())
    }
}
