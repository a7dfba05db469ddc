//! The difference between two rosters, in commands of bounded size (docs/adr/0099-configuration-in-parts.md).

use std::collections::{BTreeMap, BTreeSet};

use crate::{Agent, Roster, Slot, State};
use trunkline_model::vocabulary::{AgentId, Channel};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RosterChange {
    /// The revision, all queues and reasons, and the agents that are added or changed.
    pub listed: Roster,
    /// An agent that has a call by then stays.
    pub removed: Vec<AgentId>,
}

impl RosterChange {
    /// The next step from the state's roster to `wanted`, with at most `agent_count_max` agents. `None` when the state has that roster,
    /// or a newer one.
    pub fn towards(wanted: &Roster, state: &State, agent_count_max: usize) -> Option<Self> {
        let known = &state.roster;
        if wanted.revision < known.revision || wanted == known {
            return None;
        }
        // After a recovery, an agent may have a session and be in no roster.
        let unlisted =
            state.agents_outside(wanted).filter(|it| it.session.is_some() || !it.devices.is_empty());
        let changed = differing(&wanted.agents, &known.agents)
            .chain(differing(&wanted.channels, &known.channels))
            .chain(unlisted.map(|it| &it.agent_id));
        let (queues, reasons) = (wanted.queues.clone(), wanted.reasons.clone());
        let (mut listed, mut removed) =
            (Roster { revision: wanted.revision, queues, reasons, ..Roster::default() }, Vec::new());
        for agent_id in changed.take(agent_count_max).collect::<BTreeSet<_>>() {
            match wanted.agents.get(agent_id) {
                Some(cell) => drop(listed.agents.insert(agent_id.clone(), *cell)),
                None => removed.push(agent_id.clone()),
            }
            listed.channels.extend(wanted.channels.get(agent_id).map(|it| (agent_id.clone(), it.clone())));
        }
        Some(Self { listed, removed })
    }
}

impl Agent {
    /// Whether it is reserved for a call, or has a wrap-up with a deadline. Work that only the agent can end would keep the
    /// session of a departed agent open.
    pub fn has_call(&self) -> bool {
        let call = |slot: &Slot| slot.channel() == Channel::Voice;
        self.slots.iter().any(|slot| call(slot) && (slot.held().is_some() || slot.deadline().is_some()))
    }
}

impl State {
    /// The agents that the roster has in another cell.
    pub fn moved_agents(&self) -> impl Iterator<Item = &AgentId> {
        let moved = paired(&self.agents, &self.roster.agents)
            .filter(|it| it.2.is_some_and(|cell| *cell != it.1.cell));
        moved.map(|it| it.0)
    }

    /// The agents that a roster does not list.
    pub fn agents_outside<'a>(&'a self, roster: &'a Roster) -> impl Iterator<Item = &'a Agent> {
        paired(&self.agents, &roster.agents).filter(|it| it.2.is_none()).map(|it| it.1)
    }
}

fn differing<'a, V: PartialEq>(
    one: &'a BTreeMap<AgentId, V>,
    other: &'a BTreeMap<AgentId, V>,
) -> impl Iterator<Item = &'a AgentId> {
    let changed = paired(one, other).filter(|it| Some(it.1) != it.2);
    changed.chain(paired(other, one).filter(|it| it.2.is_none())).map(|it| it.0)
}

/// Each entry of one map with its value in the other. One pass over both, because commands wait meanwhile.
fn paired<'a, V, W>(
    one: &'a BTreeMap<AgentId, V>,
    other: &'a BTreeMap<AgentId, W>,
) -> impl Iterator<Item = (&'a AgentId, &'a V, Option<&'a W>)> {
    let mut others = other.iter().peekable();
    one.iter().map(move |(key, value)| {
        while others.next_if(|it| it.0 < key).is_some() {}
        (key, value, others.next_if(|it| it.0 == key).map(|it| it.1))
    })
}
