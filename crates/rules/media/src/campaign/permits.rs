//! Admits the dialler's permits: each at most once, in time, with a line of a trunk and enough agents.

use std::collections::{BTreeMap, VecDeque};

use super::pools::AgentLine;
use trunkline_model::facts::{AttemptMode, Trunk};
use trunkline_model::vocabulary::{
    AgentId, AttemptId, CampaignId, ContactId, Millis, NodeId, Timestamp, TrunkId,
};

/// The longest that a lead's phone may ring.
pub const RING_MAX: Millis = Millis(120_000);
/// How far ahead a permit's deadline may be. It is far less than [`PERMIT_KEPT`], so a forgotten permit is late.
const DEADLINE_MAX: Millis = Millis(60_000);
/// How long the answer to a permit is remembered.
const PERMIT_KEPT: Millis = Millis(600_000);
const SECOND: Millis = Millis(1_000);

/// Why a permit becomes no call.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PermitRefusal {
    #[error("the permit's deadline has passed")]
    Late,
    #[error("the permit names another media node, or another epoch of its lease")]
    Stale,
    #[error("this media node takes no new calls now")]
    NodeClosed,
    #[error("every trunk is at its limit of lines or of calls a second")]
    NoLine,
    #[error("fewer agents stand by than the permit requires")]
    NoAgent,
    #[error("{0}")]
    Invalid(String),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PermitTerms {
    pub campaign_id: CampaignId,
    /// What happens when the lead answers.
    pub mode: AttemptMode,
    /// The fewest agents that must stand by and stay.
    pub stand_by_count_min: u32,
    /// The trunks, in the order in which they are tried.
    pub trunks: Vec<TrunkShare>,
}

/// What one node's campaigns may use of a trunk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrunkShare {
    pub trunk_id: TrunkId,
    pub line_count: u32,
    pub per_second_count: u32,
}

impl TrunkShare {
    /// An equal share for each of `node_count` nodes, so that they need not agree about each call. A limit below the number of
    /// nodes still gives each node one.
    pub fn of(trunk: &Trunk, node_count: u32) -> Self {
        let share = |count: u32| (count / node_count.max(1)).max(count.min(1));
        let lines = trunk.line_count.saturating_sub(trunk.inbound_line_count);
        Self {
            trunk_id: trunk.trunk_id.clone(),
            line_count: if trunk.line_count == 0 { u32::MAX } else { share(lines) },
            per_second_count: if trunk.per_second_count == 0 {
                u32::MAX
            } else {
                share(trunk.per_second_count)
            },
        }
    }
}

/// The permits, the calls and the agents of all campaigns on one media node.
#[derive(Debug, Default)]
pub struct CampaignCalls {
    answers: BTreeMap<AttemptId, Result<(), PermitRefusal>>,
    /// The keys of `answers`, the oldest first.
    answered: VecDeque<(Timestamp, AttemptId)>,
    pub(super) calls: BTreeMap<ContactId, CampaignCall>,
    trunks: BTreeMap<TrunkId, TrunkLoad>,
    pub(super) lines: BTreeMap<AgentId, AgentLine>,
    /// Where each agent stood by last, on any node. Its line may still be open there.
    pub(super) line_nodes: BTreeMap<AgentId, NodeId>,
}

#[derive(Debug, Default)]
struct TrunkLoad {
    call_count: u32,
    /// When the calls of the last second began.
    begun_at: VecDeque<Timestamp>,
}

#[derive(Debug)]
pub(super) struct CampaignCall {
    pub campaign_id: CampaignId,
    trunk_id: Option<TrunkId>,
    /// `None` for a call that needs no agent of the pool, or no longer.
    pub need: Option<AgentNeed>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AgentNeed {
    Ringing(Timestamp),
    Answered(Timestamp),
}

impl CampaignCalls {
    /// Decides a permit. Returns the trunk of a new call, and `None` for a permit that was taken before. `terms` is an error if the
    /// node cannot make the call at all.
    ///
    /// # Errors
    /// Why there is no call. A refusal is final too: the dialler may have given the lead another permit since.
    pub fn admit(
        &mut self,
        now: Timestamp,
        attempt_id: &AttemptId,
        expires_at: Timestamp,
        terms: Result<PermitTerms, PermitRefusal>,
    ) -> Result<Option<TrunkId>, PermitRefusal> {
        while let Some((_, old)) = self.answered.front().filter(|(at, _)| now.since(*at) > PERMIT_KEPT) {
            self.answers.remove(old);
            self.answered.pop_front();
        }
        if let Some(answer) = self.answers.get(attempt_id) {
            return answer.clone().map(|()| None);
        }
        let admitted = match terms {
            _ if now > expires_at => Err(PermitRefusal::Late),
            _ if expires_at > now + DEADLINE_MAX => {
                Err(PermitRefusal::Invalid("the deadline is over a minute ahead".to_owned()))
            }
            terms => terms.and_then(|terms| self.begin(now, &attempt_id.contact_id(), terms)),
        };
        self.answers.insert(attempt_id.clone(), admitted.clone().map(drop));
        self.answered.push_back((now, attempt_id.clone()));
        admitted.map(Some)
    }

    fn begin(
        &mut self,
        now: Timestamp,
        contact_id: &ContactId,
        terms: PermitTerms,
    ) -> Result<TrunkId, PermitRefusal> {
        let PermitTerms { campaign_id, mode, stand_by_count_min, trunks } = terms;
        if mode.has_pool() && self.staying_count(now, &campaign_id) < stand_by_count_min as usize {
            return Err(PermitRefusal::NoAgent);
        }
        let need = mode.has_pool().then_some(AgentNeed::Ringing(now));
        self.calls.insert(
            contact_id.clone(),
            CampaignCall { campaign_id: campaign_id.clone(), trunk_id: None, need },
        );
        let Some(trunk) = trunks.into_iter().find(|trunk| self.take_line(now, contact_id, trunk)) else {
            self.calls.remove(contact_id);
            return Err(PermitRefusal::NoLine);
        };
        if mode.has_pool() {
            self.dismiss_leaving(now, &campaign_id);
        }
        Ok(trunk.trunk_id)
    }

    /// Moves a call to a trunk, if it is not there yet. Returns whether the trunk has room for it.
    pub fn take_line(&mut self, now: Timestamp, contact_id: &ContactId, trunk: &TrunkShare) -> bool {
        let Some(call) = self.calls.get_mut(contact_id) else { return false };
        if call.trunk_id.as_ref() == Some(&trunk.trunk_id) {
            return trunk.line_count > 0;
        }
        let load = self.trunks.entry(trunk.trunk_id.clone()).or_default();
        load.begun_at.retain(|at| now.since(*at) < SECOND);
        if load.call_count >= trunk.line_count || load.begun_at.len() >= trunk.per_second_count as usize {
            return false;
        }
        load.call_count += 1;
        load.begun_at.push_back(now);
        let before = call.trunk_id.replace(trunk.trunk_id.clone());
        self.free_line(before);
        true
    }

    fn free_line(&mut self, trunk_id: Option<TrunkId>) {
        if let Some(load) = trunk_id.and_then(|trunk_id| self.trunks.get_mut(&trunk_id)) {
            load.call_count -= 1;
        }
    }

    pub fn line_count(&self, trunk_id: &TrunkId) -> u32 {
        self.trunks.get(trunk_id).map_or(0, |it| it.call_count)
    }

    /// How many more calls these trunks allow at once; `u32::MAX` without a limit.
    pub fn free_line_count(&self, trunks: &[TrunkShare]) -> u32 {
        let free = |trunk: &TrunkShare| match trunk.line_count {
            u32::MAX => u32::MAX,
            count => count.saturating_sub(self.line_count(&trunk.trunk_id)),
        };
        trunks.iter().map(free).fold(0, u32::saturating_add)
    }

    /// A call has ended. An agent's line that it did not give back has ended with it.
    pub fn call_ended(&mut self, now: Timestamp, contact_id: &ContactId) {
        let trunk_id = self.calls.remove(contact_id).and_then(|call| call.trunk_id);
        self.free_line(trunk_id);
        self.end_loan(now, contact_id, false);
    }
}
