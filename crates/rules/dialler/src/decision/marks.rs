//! What an agent says about a call: a machine answered, the person wants a later call or none, or the lead needs a correction.

use trunkline_directory_rules::NumberSource;
use trunkline_model::facts::campaigns::{CampaignFact, CloseReason, LeadNumber, ListRow, RowFate};
use trunkline_model::vocabulary::{AgentId, AttemptId, ContactId, LeadId, Millis, PhoneNumber, Timestamp};

use super::{Decision, LeadKeys};
use crate::index::Index;
use crate::lead::is_finished;
use crate::list::{ListedLead, NUMBER_COUNT_MAX};
use crate::{Answer, AttemptRecord, CampaignAt, DeskCall, LeadRecord, Rejection};

const CALLBACK_MS_MAX: Millis = Millis::from_secs(366 * 86_400);

/// A call in which an agent took part.
pub struct DeskContact {
    pub lead: Option<LeadRecord>,
    /// `None` for a campaign's call.
    pub call: Option<DeskCall>,
    number_digest: String,
    /// Whether the call and its wrap-up are over.
    settled: bool,
}

impl DeskContact {
    pub fn is_inbound(&self) -> bool {
        self.call.as_ref().is_some_and(|it| it.inbound)
    }

    fn lead(&self) -> Result<LeadRecord, Rejection> {
        self.lead.clone().ok_or(Rejection::UnknownLead)
    }

    /// The lead, while the call's result can still change.
    fn unsettled_lead(&self) -> Result<LeadRecord, Rejection> {
        self.lead().and_then(|it| if self.settled { Err(Rejection::Settled) } else { Ok(it) })
    }
}

impl Index<'_> {
    /// An attempt in which an agent took part.
    fn attempt_of(self, agent_id: &AgentId, attempt_id: &AttemptId) -> Result<AttemptRecord, Rejection> {
        let took_part = |it: &AttemptRecord| {
            let named = [it.agent_id.as_ref(), it.settlement.as_ref().and_then(|it| it.agent_id.as_ref())];
            named.contains(&Some(agent_id))
                || self.progress(attempt_id).connected.iter().any(|it| it.0 == *agent_id)
        };
        self.attempt(attempt_id).filter(took_part).ok_or(Rejection::UnknownAttempt)
    }
}

impl Decision<'_> {
    /// # Errors
    /// Unless the agent has the call, or had it and still works for its company.
    pub fn desk_contact(&self, agent_id: &AgentId, contact_id: &ContactId) -> Result<DeskContact, Rejection> {
        let index = self.index();
        let (company_id, contact) = if let Some(attempt_id) = AttemptId::of_contact(contact_id) {
            let AttemptRecord { company_id, lead_id, number_digest, settlement, .. } =
                index.attempt_of(agent_id, &attempt_id)?;
            (
                company_id,
                DeskContact {
                    lead: index.lead(&lead_id),
                    call: None,
                    number_digest,
                    settled: settlement.is_some(),
                },
            )
        } else {
            let call = index
                .desk_call(contact_id)
                .filter(|it| it.has_agent(agent_id))
                .ok_or(Rejection::UnknownAttempt)?;
            let (number_digest, link) =
                (call.digest().ok_or(Rejection::UnknownNumber)?.clone(), index.link(contact_id));
            let settled = link.as_ref().map_or(call.progress.is_over(), |it| it.settled_at.is_some());
            // A caller may have asked for the callback at another number.
            let lead = link
                .and_then(|it| index.lead(&it.lead_id))
                .filter(|lead| lead.digests().any(|it| *it == number_digest));
            (call.company_id.clone(), DeskContact { lead, call: Some(call), number_digest, settled })
        };
        let allowed = !contact.settled || self.directory.works_for(agent_id, &company_id, self.now);
        allowed.then_some(contact).ok_or(Rejection::UnknownAttempt)
    }

    /// A machine answered: the call does not count as connected.
    ///
    /// # Errors
    /// Unless the agent has the call or its wrap-up.
    pub fn mark_machine(&mut self, agent_id: &AgentId, contact_id: &ContactId) -> Result<(), Rejection> {
        let Some(attempt_id) = &AttemptId::of_contact(contact_id) else {
            let contact = self.desk_contact(agent_id, contact_id)?;
            let link = self
                .index()
                .link(contact_id)
                .filter(|_| !contact.is_inbound())
                .ok_or(Rejection::UnknownAttempt)?;
            if !link.machine {
                self.link(contact_id, (contact.unsettled_lead()?, link.for_campaign), true);
            }
            return Ok(());
        };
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

    /// The person wants a call at another time, by this agent if it is `personal`. It comes before all other leads, within the rules.
    ///
    /// # Errors
    /// Unless it is the agent's call, the time is within a year and the calling hours, and no later call or rule has closed the lead.
    pub fn agree_callback(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
        due_at: Timestamp,
        personal: bool,
    ) -> Result<(), Rejection> {
        let contact = self.desk_contact(agent_id, contact_id)?;
        if due_at <= self.now || due_at > self.now + CALLBACK_MS_MAX {
            return Err(Rejection::BadCallbackTime);
        }
        let lead = contact.lead()?;
        let subject = CampaignAt::of(self.directory, &lead.company_id, &lead.campaign_id, due_at)
            .ok_or(Rejection::UnknownCampaign)?;
        let rules = subject.rules_of(&lead.place);
        let hours = rules.check_hours();
        if hours.answer != Answer::Yes {
            return Err(Rejection::CallbackOutsideHours {
                local_time: rules.clock(due_at),
                finding: hours.text,
            });
        } else if personal && !subject.is_served_by(agent_id) {
            return Err(Rejection::NotServed);
        }
        let state = lead.state();
        let last_contact_id = state.linked_contact_id.or(state.last_attempt_id.map(|it| it.contact_id()));
        let own_call = (!contact.settled || last_contact_id.as_ref() == Some(contact_id)) && !lead.erased;
        match state.closed {
            Some(reason) if own_call && is_finished(reason) && !state.withdrawn => self.reopen(&lead),
            Some(reason) => return Err(Rejection::LeadClosed(reason.as_str())),
            None => {}
        }
        let (LeadRecord { lead_id, campaign_id, company_id, .. }, agent_id) = (lead, agent_id.clone());
        self.record(CampaignFact::CallbackAgreed {
            lead_id,
            campaign_id,
            company_id,
            agent_id,
            due_at,
            personal,
        });
        Ok(())
    }

    /// The person wants no more calls: the number, and all numbers of the lead, go on the company's do-not-call list.
    ///
    /// # Errors
    /// Unless it is the agent's call.
    pub fn never_again(&mut self, agent_id: &AgentId, contact_id: &ContactId) -> Result<(), Rejection> {
        let contact = self.desk_contact(agent_id, contact_id)?;
        match &contact.call {
            Some(call) => self.suppress_party(call),
            None => self.suppress_lead(&contact.lead()?.lead_id),
        }
        Ok(())
    }

    /// The number is another person's: the call does not reach the lead, and its other numbers are tried.
    ///
    /// # Errors
    /// Unless the agent has the call or its wrap-up.
    pub fn mark_wrong_person(&mut self, agent_id: &AgentId, contact_id: &ContactId) -> Result<(), Rejection> {
        let contact = self.desk_contact(agent_id, contact_id)?;
        if !contact.lead()?.state().is_wrong_person(contact_id) {
            let LeadRecord { lead_id, campaign_id, company_id, .. } = contact.unsettled_lead()?;
            let (contact_id, agent_id, number_digest) =
                (contact_id.clone(), agent_id.clone(), contact.number_digest);
            self.record(CampaignFact::WrongPersonMarked {
                contact_id,
                lead_id,
                campaign_id,
                company_id,
                agent_id,
                number_digest,
            });
        }
        Ok(())
    }

    /// Gives the lead another number, with its place. One that was marked as wrong counts again.
    ///
    /// # Errors
    /// Unless the agent has the call or its wrap-up, and a list could have given the lead that number.
    pub fn add_number(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
        number: &PhoneNumber,
        keys: &dyn LeadKeys,
    ) -> Result<(), Rejection> {
        let (lead, digest) =
            (self.desk_contact(agent_id, contact_id)?.unsettled_lead()?, keys.digest(number.reveal()));
        let (state, known) = (lead.state(), lead.numbers.iter().any(|it| it.digest == digest));
        let refused = |cause: &str| Err(Rejection::UnusableNumber(cause.to_owned()));
        if let Some(reason) = state.taken_back().or(lead.erased.then_some(CloseReason::Erased)) {
            return Err(Rejection::LeadClosed(reason.as_str()));
        } else if known && !state.wrong_numbers.contains(&digest) {
            return Ok(());
        } else if !known && lead.numbers.len() >= NUMBER_COUNT_MAX {
            return refused(&format!("the lead has {NUMBER_COUNT_MAX} numbers already"));
        } else if self.directory.check_number(number, NumberSource::Configured, self.now).is_err() {
            return refused("the operator bars calls to it");
        } else if let Some(objection) =
            self.index().objection(&lead.company_id, &[&lead.campaign_id], &digest, None)
        {
            return refused(&objection.text);
        }
        let mut row = ListRow::new(0, RowFate::Merged, lead.lead_id.clone());
        row.numbers =
            vec![LeadNumber { digest, sealed: keys.seal(&lead.lead_id, self.now, number.reveal()) }];
        // The lead's state still counts: without one, the rule sets of every state of the country would.
        let region = lead.place.regions.iter().find(|it| it.len() > 2).cloned().unwrap_or_default();
        let listed = ListedLead { numbers: vec![number.clone()], region, ..ListedLead::default() };
        let number_zones = self.directory.operator(self.now).map_or(&[][..], |it| it.number_zones.as_slice());
        let Ok((place, _)) = listed.locate(number_zones, self.now) else {
            return refused("its time zone is not known");
        };
        place.write(&mut row);
        if state.closed == Some(CloseReason::OutOfAttempts) {
            self.reopen(&lead);
        }
        let (LeadRecord { lead_id, campaign_id, company_id, .. }, agent_id) = (lead, agent_id.clone());
        self.record(CampaignFact::LeadNumberAdded { lead_id, campaign_id, company_id, agent_id, row });
        Ok(())
    }

    /// The further leads that a linked call may be about.
    pub fn other_leads(&self, contact: &DeskContact) -> Vec<LeadRecord> {
        let (Some(call), Ok(lead)) = (&contact.call, contact.unsettled_lead()) else { return Vec::new() };
        let all = self.index().link_candidates(self.directory, call).into_iter();
        all.map(|it| it.0).filter(|it| it.lead_id != lead.lead_id).collect()
    }

    /// A linked call is about another lead with its number.
    ///
    /// # Errors
    /// Unless the agent has the call or its wrap-up, and the lead is its own or one of [`Decision::other_leads`].
    pub fn choose_lead(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
        lead_id: &LeadId,
    ) -> Result<(), Rejection> {
        let contact = self.desk_contact(agent_id, contact_id)?;
        let before = contact.unsettled_lead()?.lead_id;
        if before != *lead_id {
            let all =
                contact.call.map(|it| self.index().link_candidates(self.directory, &it)).unwrap_or_default();
            let chosen = all.into_iter().find(|it| it.0.lead_id == *lead_id).ok_or(Rejection::UnknownLead)?;
            self.link(contact_id, chosen, self.index().link(contact_id).is_some_and(|it| it.machine));
            self.review(&before);
        }
        Ok(())
    }
}
