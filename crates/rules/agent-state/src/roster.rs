//! The roster: what the machine needs from the directory.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::agent::NextPresence;
use super::{FEATURE_LEVEL_CHANNELS, REASON_MISSED};
use trunkline_model::facts::WrapUpMode;
use trunkline_model::vocabulary::{AgentId, Cell, Channels, Millis, QueueId};

/// The part of the directory that the state machine needs.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Roster {
    /// The directory revision. A roster with a lower revision than the current one is ignored.
    pub revision: u64,
    /// The agents that may sign in, and the cell each serves.
    pub agents: BTreeMap<AgentId, Cell>,
    /// Each queue's policy for wrap-up and missed offers.
    pub queues: BTreeMap<QueueId, QueuePolicy>,
    /// The not-ready reasons that an agent or supervisor may choose, each with its time limit; zero for no limit. If empty, any
    /// reason is allowed.
    pub reasons: BTreeMap<String, Millis>,
    /// The channels of each agent; an agent that is not listed serves one call at a time.
    pub channels: BTreeMap<AgentId, Channels>,
}

/// A queue's rules for wrap-up and missed offers.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct QueuePolicy {
    /// Wrap-up; zero for none.
    pub wrap_up: Millis,
    /// After this many offers missed in a row the agent becomes not ready; zero for never.
    pub miss_count_max: u32,
    /// Whether there is wrap-up, and how it ends.
    pub wrap_up_mode: WrapUpMode,
    /// Whether the agent must give a wrap-up code.
    pub wrap_up_code_required: bool,
    /// The total time by which an agent may extend a wrap-up.
    pub wrap_up_extension_max: Millis,
    /// The not-ready reason after too many missed offers; empty for [`REASON_MISSED`].
    pub miss_reason: String,
    /// How long the agent then stays not ready; zero for indefinitely.
    pub miss_return: Millis,
}

impl Roster {
    /// The agents that `next` adds, removes or gives other channels.
    pub(crate) fn changed_agents<'a>(&'a self, next: &'a Self) -> impl Iterator<Item = &'a AgentId> {
        let removed = self.agents.keys().filter(|it| !next.agents.contains_key(*it));
        let differs = |it: &&AgentId| {
            !self.agents.contains_key(*it) || self.channels.get(*it) != next.channels.get(*it)
        };
        next.agents.keys().filter(differs).chain(removed)
    }

    /// The lowest feature level that supports everything in it.
    pub fn feature_level(&self) -> u32 {
        if !self.channels.is_empty() {
            return FEATURE_LEVEL_CHANNELS;
        }
        u32::from(!self.reasons.is_empty() || !self.queues.values().all(QueuePolicy::of_first_version))
    }

    /// The roster reduced to what a feature level supports. The leader uses it until all voters support the rest, so that agents
    /// sign in and contacts flow under the older rules.
    #[must_use]
    pub fn at_level(&self, level: u32) -> Self {
        let mut roster = self.clone();
        if level < FEATURE_LEVEL_CHANNELS {
            roster.channels = BTreeMap::new();
        }
        if level < 1 {
            roster.queues.values_mut().for_each(|policy| *policy = policy.first_version());
            roster.reasons = BTreeMap::new();
        }
        roster
    }

    pub(super) fn channels(&self, agent_id: &AgentId) -> Cow<'_, Channels> {
        self.channels.get(agent_id).map_or_else(|| Cow::Owned(Channels::default()), Cow::Borrowed)
    }

    /// Whether an agent may be not ready for this reason.
    pub(super) fn allows(&self, reason: &str) -> bool {
        self.reasons.is_empty() || self.reasons.contains_key(reason)
    }

    /// How long a pause for this reason may last, if that is limited.
    pub(super) fn limit(&self, reason: &str) -> Option<Millis> {
        self.reasons.get(reason).copied().filter(|limit| *limit > Millis::ZERO)
    }
}

impl QueuePolicy {
    fn of_first_version(&self) -> bool {
        *self == self.first_version()
    }

    fn first_version(&self) -> Self {
        let (wrap_up, miss_count_max) = (self.wrap_up, self.miss_count_max);
        Self { wrap_up, miss_count_max, ..Self::default() }
    }

    /// The presence of an agent who missed too many offers.
    pub(super) fn missed(&self) -> NextPresence {
        let reason = if self.miss_reason.is_empty() { REASON_MISSED } else { &self.miss_reason };
        NextPresence::NotReady { reason: reason.to_owned(), duration: self.miss_return }
    }
}
