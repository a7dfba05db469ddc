//! The gate: whether a call or a notice may leave now. It is decided in one order with opt-outs and permits (ADR 0077).

use trunkline_model::facts::campaigns::{
    AttemptOutcome, CallStage, Campaign, CampaignFact, DialMode, PERMIT_MS, PermitEvidence,
};
use trunkline_model::kernel::rows::read;
use trunkline_model::vocabulary::{AttemptId, CompanyId, Timestamp};

use super::Decision;
use crate::index::key;
use crate::verdict::{ChosenNumber, verdict_on};
use crate::{Answer, AttemptRecord, CallRequest, CampaignAt, GateRefusal, LeadRecord, Rule, Verdict};

/// The other rules say whose turn it is, and the permit has settled that.
fn applies_after_permit(rule: Rule) -> bool {
    !matches!(rule, Rule::Attempts | Rule::Filter | Rule::Turn | Rule::NumberWait | Rule::Lock)
}

/// The rules that protect the person however the call is placed. The others are about a campaign's own dialling.
fn applies_to_any_call(rule: Rule) -> bool {
    matches!(rule, Rule::Suppression | Rule::Registry | Rule::Consent | Rule::Limit | Rule::Hours)
}

impl Decision<'_> {
    /// Checks a notice or a preview call that is about to leave. An expired permit is renewed.
    ///
    /// # Errors
    /// When a rule forbids it. Without a time to ask again, the permit is revoked.
    pub fn check_permit(
        &mut self,
        company_id: &CompanyId,
        attempt_id: &AttemptId,
    ) -> Result<(), GateRefusal> {
        self.obey_opt_outs();
        let index = self.index();
        let usable = |it: &AttemptRecord| {
            let outcome = it.settlement.as_ref().map(|it| it.outcome);
            it.company_id == *company_id
                && matches!(outcome, None | Some(AttemptOutcome::Sent | AttemptOutcome::Unknown))
        };
        let found =
            index.attempt(attempt_id).filter(usable).and_then(|it| Some((index.lead(&it.lead_id)?, it)));
        let (lead, attempt) =
            found.ok_or_else(|| GateRefusal::new(Rule::Lead, "the attempt has no permit"))?;
        let Ok(subject) = self.campaign(company_id, &attempt.campaign_id) else {
            return Err(self.revoke(attempt, GateRefusal::new(Rule::Campaign, "the campaign is not defined")));
        };
        let (contact_id, soon) = (attempt_id.contact_id(), Some(self.now + PERMIT_MS));
        if self.clock_behind {
            return Err(GateRefusal {
                retry_at: soon,
                ..GateRefusal::new(Rule::Hours, "the dialler's clock is behind")
            });
        }
        let chosen = ChosenNumber {
            digest: &attempt.number_digest,
            contact_id: &contact_id,
            applies: applies_after_permit,
        };
        let verdict = verdict_on(index, subject, &lead, Some(chosen));
        let Some(refusal) = GateRefusal::of(&verdict) else {
            self.renew(attempt, verdict.evidence);
            return Ok(());
        };
        // A revoked permit frees the person, and the lead gets another in its turn. The lead of a settled notice would get none,
        // and the notices that a recovery held back are released just before their campaign starts.
        let waits = attempt.settlement.is_some() || index.awaits_restart(&attempt.campaign_id);
        if waits && !matches!(verdict.answer, Answer::Never(_)) {
            return Err(GateRefusal { retry_at: refusal.retry_at.or(soon), ..refusal });
        }
        Err(self.revoke(attempt, refusal))
    }

    fn renew(&mut self, attempt: AttemptRecord, evidence: PermitEvidence) {
        let AttemptRecord { attempt_id, lead_id, campaign_id, company_id, number_digest, .. } = attempt;
        let PermitEvidence { cause, attempt_number, .. } = attempt.evidence;
        if self.now > attempt.expires_at {
            let evidence = PermitEvidence { cause, attempt_number, ..evidence };
            self.record(CampaignFact::PermitRenewed {
                attempt_id,
                lead_id,
                campaign_id,
                company_id,
                number_digest,
                evidence,
            });
        }
    }

    /// The attempt is settled once the threads log or the contacts log shows that it has not left.
    fn revoke(&mut self, attempt: AttemptRecord, refusal: GateRefusal) -> GateRefusal {
        let AttemptRecord { attempt_id, lead_id, campaign_id, company_id, .. } = attempt;
        let rule = refusal.rule.as_str().to_owned();
        self.record(CampaignFact::PermitRevoked { attempt_id, lead_id, campaign_id, company_id, rule });
        GateRefusal { retry_at: None, ..refusal }
    }

    /// Checks an agent's own call or a scheduled callback. Each refusal, each request of a customer, and each call that leaves is a fact.
    ///
    /// # Errors
    /// When a rule forbids the call. If the customer has asked for it, only a later objection does.
    pub fn check_call(&mut self, call: CallRequest) -> Result<(), GateRefusal> {
        // Routing may offer this call right after a wrap-up, before a tick has read its code.
        self.obey_other_calls_codes();
        self.obey_opt_outs();
        if let Some(attempt) = self.index().lock(&call.number_digest) {
            self.obey_objections(&attempt, &self.index().progress(&attempt.attempt_id));
        }
        let states_request = call.customer_requested && call.stage == CallStage::Request;
        let requested_at: Option<Timestamp> = if states_request {
            Some(self.now)
        } else {
            read(&*self.rows, &key::requested(&call.contact_id))
        };
        let campaigns =
            self.directory.company(&call.company_id, self.now).into_iter().flat_map(|it| &it.campaigns);
        let of_queue: Vec<_> = campaigns
            .filter(|it| it.queue_id == call.queue_id && it.inbox_id.is_none())
            .map(|it| &it.campaign_id)
            .collect();
        let mut refusal =
            self.index().objection(&call.company_id, &of_queue, &call.number_digest, requested_at);
        if refusal.is_none() && requested_at.is_none() {
            let leads = self.index().holders(&call.number_digest);
            let verdicts = leads.iter().filter_map(|lead| self.verdict_on_call(&call, lead));
            refusal = verdicts.max_by_key(|it| it.answer).as_ref().and_then(GateRefusal::of);
        }
        let CallRequest { company_id, contact_id, number_digest, agent_id, stage, .. } = call;
        if refusal.is_some() || states_request || stage == CallStage::Dial {
            self.record(CampaignFact::CallChecked {
                company_id,
                contact_id,
                number_digest,
                agent_id,
                stage,
                customer_requested: requested_at.is_some(),
                rule: refusal.as_ref().map_or("", |it| it.rule.as_str()).to_owned(),
            });
        }
        refusal.map_or(Ok(()), Err)
    }

    /// A call to a lead for its campaign's queue has the campaign's purpose, and so its rule sets. `None` for any other call.
    fn verdict_on_call(&self, call: &CallRequest, lead: &LeadRecord) -> Option<Verdict> {
        let subject =
            CampaignAt::of(self.directory, &call.company_id, &lead.campaign_id, call.due_at.max(self.now))
                .filter(|it| it.campaign.queue_id == call.queue_id && it.campaign.inbox_id.is_none())?;
        // An agent starts it, as in the preview mode. The campaign's own hours are no law.
        let campaign = Campaign { mode: DialMode::Preview, hours: Vec::new(), ..subject.campaign.clone() };
        let chosen = ChosenNumber {
            digest: &call.number_digest,
            contact_id: &call.contact_id,
            applies: applies_to_any_call,
        };
        Some(verdict_on(self.index(), CampaignAt { campaign: &campaign, ..subject }, lead, Some(chosen)))
    }
}
