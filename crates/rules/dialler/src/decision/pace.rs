//! The tick: how many calls each campaign places now, and the one reason why it places no more.
//!
//! The pacer only proposes. The budget is checked at each permit, and the node checks the agents that the permit counts on.

use std::collections::{BTreeSet, VecDeque};

use trunkline_model::facts::campaigns::{AttemptOutcome, DialMode, PERMIT_MS, RING_OVERRUN_MAX};
use trunkline_model::vocabulary::{
    AttemptId, CampaignId, Epoch, Millis, NodeId, QueueId, Timestamp, TrunkId,
};
use trunkline_pacing::{ABANDON_AFTER_MS, Budget, Pacer, Pool, TICK_MS};

use super::{Decision, Effect};
use crate::fold::is_pooled;
use crate::records::CallProgress;
use crate::verdict::date_in;
use crate::{AttemptRecord, CampaignAt};

/// The time between two ticks.
pub const POLL_MS: Millis = Millis(250);
const SECOND: Millis = Millis::from_secs(1);
/// A campaign leaves a node that has not reported for this long.
const NODE_SILENCE_MAX: Millis = Millis::from_secs(5);
/// Each failure of our side in a row adds a second's pause, up to this many.
const BACKOFF_COUNT_MAX: i64 = 30;
/// The latest outcomes that alarms look at, and how many of them raise one.
const OUTCOME_COUNT: usize = 50;
const ALARMS: [(AttemptOutcome, usize, &str); 3] = [
    (AttemptOutcome::WrongNumber, 45, "wrong_numbers"),
    (AttemptOutcome::Blocked, 5, "blocked"),
    (AttemptOutcome::Undelivered, 45, "undelivered"),
];
/// A notice that has not left after this time is held up at its inbox.
const NOTICE_DELAY_MAX: Millis = Millis::from_secs(10);
/// No agent stands by for an agentless call, so pacing cannot keep its limit. Over the limit, so many abandoned calls among the
/// latest answers raise an alarm.
const ABANDONED_ALARM_COUNT: usize = 5;
/// So many silent agentless calls in a row raise an alarm.
const SILENT_ALARM_COUNT: usize = 5;

/// What a media node that takes calls says about itself.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeReport {
    pub node_id: NodeId,
    pub epoch: Epoch,
    /// How many more calls of campaigns its trunks allow.
    pub free_line_count: u32,
    /// The trunks whose carriers have answered 503 with a Retry-After that is not over.
    pub paused_trunk_ids: Vec<TrunkId>,
    pub pools: Vec<(CampaignId, PoolReport)>,
}

/// The agents and calls of one campaign on one node.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PoolReport {
    pub free_count: usize,
    pub waiting_count: usize,
    pub ringing_ms: Vec<i64>,
    pub talking_ms: Vec<i64>,
    pub wrap_up_ms: Vec<i64>,
}

/// How many agents a campaign wants to stand by.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StandByDemand {
    pub campaign_id: CampaignId,
    pub queue_id: QueueId,
    pub node_id: NodeId,
    pub stand_by_count: u32,
    pub keep_free_count: u32,
}

/// The one reason why a campaign does not dial faster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Constraint {
    #[default]
    Paused,
    Alarm,
    /// No lead's turn has come.
    Leads,
    /// The calling hours of its leads are closed.
    Hours,
    /// A rule set forbids its calls.
    Rules,
    /// No media node takes calls.
    Nodes,
    /// It waits after failures of our side.
    Failures,
    /// All its lines, or those of the trunks, are in use.
    Lines,
    /// It has begun the most attempts of this second.
    Rate,
    /// Its answered calls wait in a queue.
    Queue,
    /// The abandon budget allows no further call beyond the waiting agents.
    Budget,
    /// Enough calls ring for the agents that wait or are about to.
    Agents,
}

impl Constraint {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Paused => "paused",
            Self::Alarm => "alarm",
            Self::Leads => "leads",
            Self::Hours => "hours",
            Self::Rules => "rules",
            Self::Nodes => "nodes",
            Self::Failures => "failures",
            Self::Lines => "lines",
            Self::Rate => "rate",
            Self::Queue => "queue",
            Self::Budget => "budget",
            Self::Agents => "agents",
        }
    }
}

/// A campaign at the last tick.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CampaignStatus {
    pub constraint: Constraint,
    pub detail: String,
    pub ringing_count: usize,
    pub free_agent_count: usize,
    pub talking_count: usize,
    pub wrap_up_count: usize,
    pub line_count: usize,
    pub limit_basis_points: u32,
    pub connected_count: u64,
    pub abandoned_count: u64,
    pub uncovered_count: u64,
    pub uncovered_count_max: u64,
    pub opens_at: Option<Timestamp>,
    pub closes_at: Option<Timestamp>,
    pub counted_at: Timestamp,
}

impl CampaignStatus {
    pub fn budget(&self) -> Budget {
        let Self { limit_basis_points, connected_count, abandoned_count, .. } = *self;
        Budget { limit_basis_points, connected_count, abandoned_count }
    }
}

#[derive(Debug, Default)]
pub(super) struct CampaignPace {
    pub status: CampaignStatus,
    pub failure: String,
    pacer: Pacer,
    predicted_at: Timestamp,
    /// The live attempts whose ringing the pacer knows.
    learnt: BTreeSet<AttemptId>,
    /// Its node, and the last report of it.
    node: Option<(NodeId, Timestamp)>,
    /// When the attempts of the last second began.
    begun: VecDeque<Timestamp>,
    outcomes: VecDeque<AttemptOutcome>,
    /// Whether each of the latest answered agentless calls was abandoned.
    answers: VecDeque<bool>,
    silent_count: usize,
    failure_count: i64,
    failed_at: Timestamp,
}

impl CampaignPace {
    pub fn forget_outcomes(&mut self) {
        self.outcomes.clear();
        self.answers.clear();
        (self.failure_count, self.silent_count) = (0, 0);
    }

    /// Tells the pacer how a call's ringing ended. At the settlement, answers would arrive minutes later than failures.
    pub fn learn(&mut self, attempt: &AttemptRecord, progress: &CallProgress, now: Timestamp) {
        let ended = progress.answered_at.is_some() || progress.failure.is_some();
        if ended && self.learnt.insert(attempt.attempt_id.clone()) {
            let after = progress.answered_at.or(progress.ended_at).unwrap_or(now).since(attempt.permitted_at);
            match progress.answered_at {
                Some(_) => self.pacer.record_answer(after.0.max(0)),
                None => self.pacer.record_no_answer(after.0.max(0)),
            }
        }
    }

    /// Takes an attempt's result. Returns the alarm that it raises.
    pub fn settled(
        &mut self,
        attempt: &AttemptRecord,
        progress: &CallProgress,
        outcome: AttemptOutcome,
        within_limit: bool,
        now: Timestamp,
    ) -> Option<&'static str> {
        self.learnt.remove(&attempt.attempt_id);
        if let (Some(talk_ms), Some(ended_at), false) =
            (progress.talk_ms(), progress.ended_at, progress.connected.is_empty())
        {
            self.pacer.record_talk(talk_ms.0);
            self.pacer.record_wrap_up(now.since(ended_at).0.max(0), true);
        }
        match outcome {
            AttemptOutcome::NotPlaced => return None,
            AttemptOutcome::Failed => {
                (self.failure_count, self.failed_at) = ((self.failure_count + 1).min(BACKOFF_COUNT_MAX), now);
                if progress.sip_status > 0 {
                    self.failure = format!("the carrier answered {}", progress.sip_status);
                }
            }
            _ => self.failure_count = 0,
        }
        if attempt.mode == DialMode::Agentless && (progress.answered_at.is_some() || progress.abandoned) {
            self.answers.push_front(outcome == AttemptOutcome::Abandoned);
            self.answers.truncate(OUTCOME_COUNT);
            if !within_limit && self.answers.iter().filter(|it| **it).count() >= ABANDONED_ALARM_COUNT {
                return Some("abandoned");
            }
            match (progress.audible, outcome) {
                (Some(false), AttemptOutcome::Unknown) => self.silent_count += 1,
                (_, AttemptOutcome::Answered | AttemptOutcome::Connected) => self.silent_count = 0,
                _ => {}
            }
            if self.silent_count >= SILENT_ALARM_COUNT {
                return Some("undelivered");
            }
        }
        self.outcomes.push_front(outcome);
        self.outcomes.truncate(OUTCOME_COUNT);
        self.alarm()
    }

    /// Takes the failure of a notice that was settled as sent. Returns the alarm that it raises.
    pub fn notice_failed(&mut self) -> Option<&'static str> {
        // Receipts may lag by more than the window, so the failure takes the place of any notice in it.
        *self.outcomes.iter_mut().find(|it| **it == AttemptOutcome::Sent)? = AttemptOutcome::Undelivered;
        self.alarm()
    }

    fn alarm(&self) -> Option<&'static str> {
        let raised = ALARMS
            .iter()
            .find(|(of, count, _)| self.outcomes.iter().filter(|it| *it == of).count() >= *count);
        raised.map(|it| it.2)
    }

    /// Keeps its node while that reports. Otherwise it takes the one that has its agents, or the one with the fewest pools.
    fn choose_node(
        &mut self,
        campaign_id: &CampaignId,
        nodes: &[NodeReport],
        now: Timestamp,
    ) -> Option<usize> {
        let own = self.node.as_ref().filter(|(_, seen_at)| now.since(*seen_at) < NODE_SILENCE_MAX);
        let place = match own {
            Some((node_id, _)) => nodes.iter().position(|it| it.node_id == *node_id),
            None => (0..nodes.len()).min_by_key(|place| {
                let pools = &nodes[*place].pools;
                (pools.iter().all(|it| it.0 != *campaign_id), pools.len())
            }),
        }?;
        self.node = Some((nodes[place].node_id.clone(), now));
        Some(place)
    }
}

impl Decision<'_> {
    /// Settles what is over, and places the calls that are due. `nodes` are the media nodes' reports of this moment.
    pub fn tick(&mut self, nodes: Vec<NodeReport>) {
        let (directory, now) = (self.directory, self.now);
        (self.state.nodes, self.state.needs_nodes) = (nodes, false);
        let live = self.settle_finished();
        self.obey_other_calls_codes();
        self.obey_opt_outs();
        self.settle_links();
        self.correct_failed_notices();
        self.close_withdrawn();
        let (mut demands, mut known) = (Vec::new(), std::mem::take(&mut self.state.campaigns));
        for (company, campaign) in directory.campaigns(now) {
            if !self.paces(company) {
                continue;
            }
            let own: Vec<_> = live.iter().filter(|(it, _)| it.campaign_id == campaign.campaign_id).collect();
            let mut pace = known.remove(&campaign.campaign_id).unwrap_or_default();
            demands.extend(self.pace(CampaignAt { directory, company, campaign, at: now }, &own, &mut pace));
            self.state.campaigns.insert(campaign.campaign_id.clone(), pace);
        }
        // A tick is for all companies, and has no client to refuse.
        self.met_moving_company = false;
        let stale = now.since(self.state.demanded_at) >= SECOND && !demands.is_empty();
        if stale || demands != self.state.demands {
            (self.state.demands, self.state.demanded_at) = (demands.clone(), now);
            self.outputs.effects.push(Effect::StandBys(demands));
        }
    }

    /// The budget of today. A day that ended over the limit passes its debt on.
    pub(super) fn budget(&self, subject: CampaignAt<'_>) -> Budget {
        let (stored, limit_basis_points) =
            (self.index().budget(&subject.campaign.campaign_id), subject.abandon_limit());
        let budget = Budget {
            limit_basis_points,
            connected_count: stored.connected_count,
            abandoned_count: stored.abandoned_count,
        };
        let fresh = budget.within_limit() && stored.period != date_in(&subject.zone(), self.now).to_string();
        if fresh { Budget { limit_basis_points, connected_count: 0, abandoned_count: 0 } } else { budget }
    }

    /// Whether the carrier of each trunk that a campaign may use has asked some node to wait.
    fn trunks_paused(&self, subject: CampaignAt<'_>) -> bool {
        let all =
            subject.directory.operator(self.now).into_iter().flat_map(|it| &it.trunks).map(|it| &it.trunk_id);
        let mut own =
            all.filter(|it| subject.campaign.trunk_id.as_ref().is_none_or(|only| only == *it)).peekable();
        own.peek().is_some()
            && own.all(|it| self.state.nodes.iter().any(|node| node.paused_trunk_ids.contains(it)))
    }

    fn pace(
        &mut self,
        subject: CampaignAt<'_>,
        live: &[&(AttemptRecord, CallProgress)],
        pace: &mut CampaignPace,
    ) -> Option<StandByDemand> {
        let (campaign, now, budget) = (subject.campaign, self.now, self.budget(subject));
        let calls = campaign.inbox_id.is_none();
        let place =
            if calls { pace.choose_node(&campaign.campaign_id, &self.state.nodes, now) } else { None };
        // Each node has a part of a trunk's lines, and a call without an agent can use any node's.
        let has_line = |it: &usize| self.state.nodes[*it].free_line_count > 0;
        let full = campaign.mode == DialMode::Agentless && place.is_some_and(|it| !has_line(&it));
        let place = (0..self.state.nodes.len()).find(|it| full && has_line(it)).or(place);
        let node = place.map(|it| &self.state.nodes[it]);
        let pool = node
            .and_then(|it| it.pools.iter().find(|it| it.0 == campaign.campaign_id))
            .map(|it| it.1.clone());
        let (pool, node) = (pool.unwrap_or_default(), node.map(|it| (it.node_id.clone(), it.epoch)));
        let count = |is: &dyn Fn(&AttemptRecord, &CallProgress) -> bool| {
            live.iter().filter(|it| is(&it.0, &it.1)).count()
        };
        let here = |it: &AttemptRecord| it.node_id.as_ref() == node.as_ref().map(|it| &it.0);
        // An agent's own callback takes no agent of the pool.
        let mut under_way = count(&|it, call| call.needs_agent() && here(it) && it.agent_id.is_none());
        // What no agent of this pool can take. An abandoned call is among it until its settlement adds it to the budget.
        let beyond =
            count(&|it, call| is_pooled(it.mode) && (call.abandoned || call.needs_agent() && !here(it)))
                as u64;
        let mut agent_required = count(&|it, call| it.evidence.agent_required && call.needs_agent()) > 0;
        let uncovered = |under_way: usize| under_way.saturating_sub(pool.free_count) as u64;
        let rings_until = now + PERMIT_MS + campaign.ring_ms + RING_OVERRUN_MAX + Millis(ABANDON_AFTER_MS);
        let same_day = date_in(&subject.zone(), rings_until) == date_in(&subject.zone(), now);
        let predicts = campaign.mode == DialMode::Predictive;
        let uncovered_count_max = if predicts && same_day { budget.uncovered_count_max() } else { 0 };
        pace.status = CampaignStatus {
            ringing_count: count(&|_, call| {
                call.answered_at.is_none() && call.failure.is_none() && call.ended_at.is_none()
            }),
            free_agent_count: pool.free_count,
            talking_count: count(&|_, call| {
                call.answered_at.is_some() && !call.connected.is_empty() && call.ended_at.is_none()
            }),
            wrap_up_count: count(&|_, call| !call.wrapping_up.is_empty()),
            line_count: count(&|_, call| call.ended_at.is_none()),
            limit_basis_points: budget.limit_basis_points,
            connected_count: budget.connected_count,
            abandoned_count: budget.abandoned_count,
            uncovered_count: if is_pooled(campaign.mode) { uncovered(under_way) + beyond } else { 0 },
            uncovered_count_max,
            counted_at: now,
            ..CampaignStatus::default()
        };
        let switch = self.index().switch(&campaign.campaign_id, now);
        let (mut due_count, line_count_max) = (0, campaign.line_count_max as usize);
        let (constraint, detail) = if switch.running
            && self
                .has_left_by(&subject.company.company_id, if calls { rings_until } else { now + PERMIT_MS })
        {
            (Constraint::Rules, "the company moves to another cell".to_owned())
        } else if switch.running {
            self.state.needs_nodes |= calls;
            let open = self.open_groups(subject);
            (pace.status.opens_at, pace.status.closes_at) = (open.opens_at, open.closes_at());
            let no_leads = || open.obstacle.clone().unwrap_or((Constraint::Leads, String::new()));
            let mut wanted = match campaign.mode {
                DialMode::Agentless => usize::MAX,
                DialMode::Preview => 0,
                DialMode::Predictive if now.since(pace.predicted_at).0 >= TICK_MS => {
                    pace.predicted_at = now;
                    // The permits that the node has not seen yet ring too.
                    let mut ringing_ms = pool.ringing_ms.clone();
                    ringing_ms.resize(ringing_ms.len().max(under_way.saturating_sub(pool.waiting_count)), 0);
                    let PoolReport { free_count, waiting_count, ref talking_ms, ref wrap_up_ms, .. } = pool;
                    let pool =
                        Pool { free_count, waiting_count, ringing_ms: &ringing_ms, talking_ms, wrap_up_ms };
                    pace.pacer.call_count(&pool, budget, beyond)
                }
                DialMode::Progressive | DialMode::Predictive => pool.free_count.saturating_sub(under_way),
            };
            pace.begun.retain(|at| now.since(*at) < SECOND);
            let queued = campaign.waiting_count_max > 0
                && count(&|_, call| call.queued) >= campaign.waiting_count_max as usize;
            let stop = loop {
                if calls && self.trunks_paused(subject) {
                    break (
                        Constraint::Failures,
                        "the carrier has asked for a pause (503 with Retry-After)".to_owned(),
                    );
                }
                let free_line_count = place.map_or(u32::MAX, |it| self.state.nodes[it].free_line_count);
                let extra = if is_pooled(campaign.mode) { uncovered(under_way + 1) } else { 0 };
                let over_budget = extra > 0 && (agent_required || extra + beyond > uncovered_count_max);
                let constraint = [
                    (calls && node.is_none(), Constraint::Nodes),
                    (now < pace.failed_at + Millis::from_secs(pace.failure_count), Constraint::Failures),
                    (pace.status.line_count >= line_count_max || free_line_count == 0, Constraint::Lines),
                    (queued && campaign.mode == DialMode::Agentless, Constraint::Queue),
                    (over_budget && predicts && under_way > 0, Constraint::Budget),
                    (over_budget || wanted == 0, Constraint::Agents),
                    (pace.begun.len() >= campaign.per_second_count_max as usize, Constraint::Rate),
                ];
                match constraint.into_iter().find(|it| it.0) {
                    Some((_, Constraint::Failures)) => break (Constraint::Failures, pace.failure.clone()),
                    Some((_, constraint)) => break (constraint, String::new()),
                    None => {}
                }
                let Some((lead, mut verdict)) = self.next_lead(subject, &open, extra == 0) else {
                    break no_leads();
                };
                let evidence = &mut verdict.evidence;
                (evidence.connected_count, evidence.abandoned_count) =
                    (budget.connected_count, budget.abandoned_count);
                evidence.uncovered_count = if extra > 0 { extra + beyond } else { 0 };
                agent_required |= evidence.agent_required;
                let needed = if is_pooled(campaign.mode) { (under_way + 1).min(pool.free_count) } else { 0 };
                let permit = self.permit(
                    subject,
                    (lead, verdict),
                    node.clone(),
                    None,
                    u32::try_from(needed).unwrap_or(u32::MAX),
                );
                self.outputs.effects.extend(permit.map(|it| Effect::Dial(Box::new(it))));
                (wanted, under_way) = (wanted - 1, under_way + 1);
                pace.begun.push_back(now);
                pace.status.line_count += 1;
                if let Some(place) = place {
                    self.state.nodes[place].free_line_count -= 1;
                }
            };
            due_count =
                open.due(self.index(), now, if is_pooled(campaign.mode) { line_count_max } else { 1 }).len();
            // Each try at the inbox renews the permit, so the wait counts from the first one.
            let index = self.index();
            let held = |it: &AttemptRecord| {
                let first_at = index.lead(&it.lead_id).and_then(|it| it.last_permit_at());
                first_at.is_some_and(|at| now.since(at) >= NOTICE_DELAY_MAX)
            };
            match count(&|it, _| !calls && held(it)) {
                0 if due_count == 0 => no_leads(),
                0 => stop,
                held_count => (Constraint::Failures, format!("notices that wait at the inbox: {held_count}")),
            }
        } else if switch.alarm.is_empty() {
            (Constraint::Paused, String::new())
        } else {
            (Constraint::Alarm, switch.alarm)
        };
        (pace.status.constraint, pace.status.detail) = (constraint, detail);
        // The calls under way keep their agents, also after a pause.
        self.state.needs_nodes |= calls && under_way > 0;
        // The client pays for stand-by, and a carrier's pause may last an hour.
        let due_count = if self.trunks_paused(subject) { 0 } else { due_count };
        let stand_by_count = u32::try_from((due_count + under_way).min(line_count_max)).unwrap_or(u32::MAX);
        let (node_id, _) = pace.node.clone().filter(|_| is_pooled(campaign.mode) && stand_by_count > 0)?;
        let (campaign_id, queue_id) = (campaign.campaign_id.clone(), campaign.queue_id.clone());
        Some(StandByDemand {
            campaign_id,
            queue_id,
            node_id,
            stand_by_count,
            keep_free_count: campaign.keep_free_count,
        })
    }
}
