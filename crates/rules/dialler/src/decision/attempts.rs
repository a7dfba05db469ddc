//! The life of an attempt: its permit, the node's answer, and its settlement.
//!
//! A permit names one node and is never sent to another. While its fate is not known, it keeps its locks.

use trunkline_model::facts::campaigns::{
    AttemptOutcome, Campaign, CampaignFact, CloseReason, DialMode, PERMIT_MS, RING_OVERRUN_MAX,
    SuppressionSource,
};
use trunkline_model::vocabulary::{AgentId, AttemptId, Epoch, Millis, NodeId};

use super::{Decision, Effect};
use crate::lead::reaches;
use crate::machines::MachineRecord;
use crate::records::CallProgress;
use crate::verdict::LOST_CALL_RETRY_MIN;
use crate::{AttemptRecord, CallerIds, CampaignAt, DoNotCallList, LeadRecord, SealedRow, Verdict};

/// How often a node is asked about an expired permit without a call.
const INQUIRY_EVERY: Millis = Millis::from_secs(2);
/// A call whose result is in no log this long after its ring time is lost with its node.
const LOST_AFTER: Millis = Millis::from_secs(60);
/// The longest Retry-After that a number is granted.
const RETRY_AFTER_MAX: Millis = Millis::from_secs(7 * 86_400);

/// Everything that a media node or an inbox needs for one attempt.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Permit {
    pub attempt: AttemptRecord,
    pub campaign: Campaign,
    pub caller_ids: CallerIds,
    /// The campaign's, unless the lead's rule sets forbid it.
    pub machine_prompt: String,
    /// The number or e-mail address, sealed.
    pub sealed_number: String,
    /// The rows that give the lead's values, oldest first.
    pub rows: Vec<SealedRow>,
    /// The node refuses the permit unless so many agents stand by.
    pub stand_by_count_min: u32,
}

/// What a node or an inbox says to a permit. A call that a node takes needs no answer: its facts follow.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DialAnswer {
    /// No call was made, and none will be: the permit is late, or an agent or a line is lacking.
    NotPlaced,
    /// The call or the notice cannot be made as described.
    Failed(String),
    /// The number cannot be opened any more.
    Erased,
    /// The inbox has the notice. Its statuses follow in the threads log.
    Queued,
    /// An earlier release of channels has the notice, and tells no more about it.
    Untracked,
    /// The person has opted out at the inbox.
    OptedOut,
}

impl Decision<'_> {
    /// Gives the permit for a lead whose verdict is yes.
    pub(super) fn permit(
        &mut self,
        subject: CampaignAt<'_>,
        (lead, verdict): (LeadRecord, Verdict),
        node: Option<(NodeId, Epoch)>,
        agent_id: Option<AgentId>,
        stand_by_count_min: u32,
    ) -> Option<Permit> {
        let (number, rows) = (verdict.number?, self.index().value_rows(&lead));
        let rules = subject.rules_of(&lead.place);
        let recorded = rules.allows_recorded_message(verdict.evidence.consent_at.is_some());
        self.state.permit_count += 1;
        // The epoch makes the name unique, and the time sorts it. The retention of recordings reads that time.
        let name = format!(
            "{:011x}-{}-{:x}-{:x}",
            self.now.0, self.state.cell, self.state.epoch.0, self.state.permit_count
        );
        let attempt_id = AttemptId::from_name(&name).expect("hex and numbers are an id");
        self.record(CampaignFact::AttemptPermitted {
            contact_id: attempt_id.contact_id(),
            attempt_id: attempt_id.clone(),
            lead_id: lead.lead_id,
            campaign_id: lead.campaign_id,
            company_id: lead.company_id,
            person_digest: lead.person_digest,
            number_digest: number.digest,
            mode: if agent_id.is_some() { DialMode::Preview } else { subject.campaign.mode },
            node_epoch: node.as_ref().map_or(Epoch(0), |it| it.1),
            node_id: node.map(|it| it.0),
            agent_id,
            expires_at: self.now + PERMIT_MS,
            evidence: verdict.evidence,
        });
        self.end_record();
        let index = self.index();
        Some(Permit {
            attempt: index.attempt(&attempt_id)?,
            campaign: subject.campaign.clone(),
            caller_ids: rules.caller_ids(),
            machine_prompt: if recorded { subject.campaign.machine_prompt.clone() } else { String::new() },
            sealed_number: number.sealed,
            rows,
            stand_by_count_min,
        })
    }

    /// Takes the answer to a permit. It is ignored once the call is in the log.
    pub fn answer(&mut self, attempt_id: &AttemptId, answer: DialAnswer) {
        let Some(attempt) = self.index().attempt(attempt_id).filter(|it| it.settlement.is_none()) else {
            return;
        };
        let mut progress = self.index().progress(attempt_id);
        if progress.begun {
            return;
        }
        let (outcome, counted) = match answer {
            DialAnswer::NotPlaced => (AttemptOutcome::NotPlaced, false),
            // The agent sees the cause, and keeps the lead.
            DialAnswer::Failed(_) if attempt.mode == DialMode::Preview => (AttemptOutcome::NotPlaced, false),
            DialAnswer::Failed(detail) => {
                self.state.campaigns.entry(attempt.campaign_id.clone()).or_default().failure = detail;
                (AttemptOutcome::Failed, false)
            }
            DialAnswer::Erased => {
                self.erase_lead(&attempt.lead_id);
                (AttemptOutcome::NotPlaced, false)
            }
            DialAnswer::Queued => {
                self.state.queued_notices.insert(attempt_id.clone());
                return;
            }
            DialAnswer::Untracked => (AttemptOutcome::Sent, true),
            DialAnswer::OptedOut => {
                progress.opted_out = true;
                (AttemptOutcome::NotPlaced, false)
            }
        };
        self.settle(&attempt, &progress, outcome, counted);
    }

    /// Settles the attempts that are over, and returns the others.
    pub(super) fn settle_finished(&mut self) -> Vec<(AttemptRecord, CallProgress)> {
        let mut live = self.index().live();
        live.retain(|it| self.moves().holds(&it.0.company_id));
        live.retain(|(attempt, progress)| {
            if let Some(delivery) = self.index().notice(&attempt.attempt_id) {
                return !self.settle_notice(attempt, &delivery);
            }
            if self.state.queued_notices.contains(&attempt.attempt_id) {
                return true;
            }
            self.obey_objections(attempt, progress);
            let (company_id, campaign_id, now) = (&attempt.company_id, &attempt.campaign_id, self.now);
            self.state.campaigns.entry(campaign_id.clone()).or_default().learn(attempt, progress, now);
            let ring_ms =
                self.directory.campaign(company_id, campaign_id, attempt.permitted_at).map(|it| it.ring_ms);
            // The number of a preview call rings only after the agent's phone has.
            let ring_ms = ring_ms.unwrap_or_default()
                + if attempt.mode == DialMode::Preview { LOST_AFTER } else { Millis::ZERO }
                + if progress.begun { RING_OVERRUN_MAX } else { Millis::ZERO };
            // A new owner waits too: the nodes may have facts in their spools.
            let lost_at = (attempt.expires_at + ring_ms).max(self.state.started_at) + LOST_AFTER;
            let in_call = !progress.connected.is_empty()
                || progress.answered_at.is_some() && attempt.mode == DialMode::Agentless;
            if self.is_finished(progress) || now >= lost_at && !in_call {
                let (outcome, counted) =
                    outcome_of(attempt, progress, self.index().machine(&attempt.attempt_id));
                self.settle(attempt, progress, outcome, counted);
                return false;
            }
            let asked_at =
                self.state.inquiries.get(&attempt.attempt_id).copied().unwrap_or(attempt.expires_at);
            if !progress.begun && attempt.node_id.is_some() && now >= asked_at + INQUIRY_EVERY {
                self.state.inquiries.insert(attempt.attempt_id.clone(), now);
                self.outputs.effects.push(Effect::Inquire(Box::new(attempt.clone())));
            }
            true
        });
        live
    }

    /// Whether a call and its wrap-ups are over.
    pub(super) fn is_finished(&self, progress: &CallProgress) -> bool {
        // A restore may keep a connection and lose its reservation, which is then never released.
        let unreleased = progress.node_lost
            && progress.wrapping_up.is_empty()
            && progress.ended_at.is_some_and(|at| self.now >= at.max(self.state.started_at) + LOST_AFTER);
        progress.is_over() || unreleased
    }

    /// Puts the number of an attempt on the do-not-call list. After a notice, a START to its inbox undoes that.
    pub(super) fn suppress_called(&mut self, attempt: &AttemptRecord, source: SuppressionSource) {
        let numbers = self.index().lead(&attempt.lead_id).map(|it| it.numbers).unwrap_or_default();
        let sealed = numbers.into_iter().find(|it| it.digest == attempt.number_digest).map(|it| it.sealed);
        let campaign =
            self.directory.campaign(&attempt.company_id, &attempt.campaign_id, attempt.permitted_at);
        let inbox_id = campaign.and_then(|it| it.inbox_id.as_ref()).filter(|_| attempt.node_id.is_none());
        let (list, cause) =
            (DoNotCallList::of_company(&attempt.company_id), inbox_id.map_or("", |it| it.as_str()));
        self.record_entry(&list, &attempt.number_digest, sealed.unwrap_or_default(), source, cause);
    }

    pub(super) fn settle(
        &mut self,
        attempt: &AttemptRecord,
        progress: &CallProgress,
        outcome: AttemptOutcome,
        counted: bool,
    ) {
        let AttemptRecord { attempt_id, lead_id, campaign_id, company_id, permitted_at, .. } = attempt;
        self.state.inquiries.remove(attempt_id);
        self.state.queued_notices.remove(attempt_id);
        // A campaign that was removed during the call still settles it.
        let defined = |at| self.directory.campaign(company_id, campaign_id, at);
        let (Some(campaign), Some(lead)) =
            (defined(self.now).or_else(|| defined(*permitted_at)), self.index().lead(lead_id))
        else {
            return;
        };
        if progress.opted_out {
            self.suppress_called(attempt, SuppressionSource::OptOut);
        } else if outcome == AttemptOutcome::Unwanted {
            self.suppress_called(attempt, SuppressionSource::Network);
        }
        let (before, code) = (lead.state(), &progress.wrap_up_code);
        // A success is charged, so it also reaches and closes the lead.
        let succeeded = outcome == AttemptOutcome::Machine && campaign.success_codes.contains(code);
        let outcome = if succeeded { AttemptOutcome::Connected } else { outcome };
        let called_again = before.callback.is_some() && lead.callback_agreed_since(*permitted_at);
        let wrong_person = before.is_wrong_person(&attempt_id.contact_id());
        let closes =
            if wrong_person { campaign.success_codes.contains(code) } else { campaign.closes_on(code) };
        // A promise to the person wins over the wrap-up code.
        let closing = match outcome {
            AttemptOutcome::Connected if closes && !called_again => Some(CloseReason::Result),
            AttemptOutcome::Answered | AttemptOutcome::Sent => Some(CloseReason::Delivered),
            _ => None,
        };
        // A notice that may have left is not sent again.
        let in_doubt = outcome == AttemptOutcome::Unknown && self.index().notice(attempt_id).is_some();
        let retries = closing.is_none() && outcome != AttemptOutcome::NotPlaced && !in_doubt;
        let lost = progress.node_lost || outcome == AttemptOutcome::Unknown;
        let wait_min = if lost { LOST_CALL_RETRY_MIN } else { progress.retry_after_ms.min(RETRY_AFTER_MAX) };
        self.record(CampaignFact::AttemptSettled {
            attempt_id: attempt_id.clone(),
            lead_id: lead_id.clone(),
            campaign_id: campaign_id.clone(),
            company_id: company_id.clone(),
            queue_id: campaign.queue_id.clone(),
            contact_id: attempt_id.contact_id(),
            outcome,
            counted,
            agent_id: progress.connected.first().map(|it| it.0.clone()).or_else(|| attempt.agent_id.clone()),
            wrap_up_code: code.clone(),
            sip_status: progress.sip_status,
            ring_ms: progress.ring_ms,
            talk_ms: progress.talk_ms().unwrap_or_default(),
            first_attempt: counted && before.attempt_count == 0,
            first_reached: reaches(outcome) && !before.reached && !wrong_person,
            first_result: !code.is_empty() && !before.codes.contains(code),
            retry_at: campaign
                .retry
                .after(if wrong_person { AttemptOutcome::WrongNumber } else { outcome })
                .filter(|_| retries)
                .map(|wait| self.now + wait.max(wait_min)),
        });
        match closing.filter(|_| before.closed.is_none()) {
            Some(reason) => self.close(&lead, reason),
            None => self.review(lead_id),
        }
        let within_limit =
            self.campaign(company_id, campaign_id).ok().is_none_or(|it| self.budget(it).within_limit());
        let alarm = self.state.campaigns.entry(campaign_id.clone()).or_default().settled(
            attempt,
            progress,
            outcome,
            within_limit,
            self.now,
        );
        self.raise(attempt, alarm);
        self.end_record();
    }

    /// Pauses the campaign of an attempt that has raised an alarm.
    pub(super) fn raise(&mut self, attempt: &AttemptRecord, alarm: Option<&str>) {
        if let Some(alarm) = alarm.filter(|_| self.index().switch(&attempt.campaign_id, self.now).running) {
            self.record(CampaignFact::CampaignSwitched {
                campaign_id: attempt.campaign_id.clone(),
                company_id: attempt.company_id.clone(),
                running: false,
                alarm: alarm.to_owned(),
            });
        }
    }
}

/// The outcome of a call that is over or lost, and whether it uses up an attempt. In doubt it does.
fn outcome_of(
    attempt: &AttemptRecord,
    progress: &CallProgress,
    machine: MachineRecord,
) -> (AttemptOutcome, bool) {
    let outcome = match progress.failure {
        Some(failure) => return failure,
        None if progress.abandoned => AttemptOutcome::Abandoned,
        None if progress.answered_at.is_none() => match progress.ended_at {
            // A preview call that ended before the number was dialled.
            Some(_) if !progress.node_lost && attempt.mode == DialMode::Preview => {
                return (AttemptOutcome::Failed, false);
            }
            _ => AttemptOutcome::Unknown,
        },
        None if attempt.machine || progress.message_requested_at.is_some() => AttemptOutcome::Machine,
        None if !progress.connected.is_empty() => AttemptOutcome::Connected,
        None if attempt.mode != DialMode::Agentless || progress.awaits_person => AttemptOutcome::Abandoned,
        None if machine.missed_flow() => AttemptOutcome::Machine,
        None if progress.node_lost || progress.audible == Some(false) && !progress.opted_out => {
            AttemptOutcome::Unknown
        }
        None if progress.flow_begun => AttemptOutcome::Answered,
        None if progress.hung_up || progress.opted_out => AttemptOutcome::Declined,
        None => AttemptOutcome::Unknown,
    };
    (outcome, true)
}
