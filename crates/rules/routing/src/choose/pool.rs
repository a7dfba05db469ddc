//! One pool: contacts with the same requirements, and the agents who can serve them.

use std::collections::BTreeSet;

use super::availability::{AgentAvailability, Availability};
use super::pools::{AgentNo, SeekOrder};
use super::selection::{Fixed, Key, key_of};
use crate::state::want::Want;
use trunkline_model::vocabulary::Unserved;

/// Contacts with the same requirements, and the agents who can serve them.
#[derive(Debug, Default)]
pub(crate) struct Pool {
    pub want: Want,
    /// Agents who are available or who lack only a phone, in the order of selection.
    near: BTreeSet<(Availability, Key, AgentNo)>,
    /// Every signed-in agent, ordered by the constant part of its rank, so that its entry does not move when it begins to talk.
    there: BTreeSet<(Key, AgentNo)>,
    /// How many of these agents have each [`Availability`].
    counts: [u32; Availability::COUNT],
    /// The contacts that seek an agent here and whose company has no share.
    pub seekers: BTreeSet<SeekOrder>,
    /// Whether any agent in the directory can serve them, signed in or not, held or not.
    pub able: bool,
    /// How many signed-in agents are missing here only because of unread news.
    pub held_count: u32,
    /// Whether the number of available agents has changed.
    pub restaffed: bool,
}

/// Whether agents with this availability are kept in selection order.
fn is_near(nearness: Availability) -> bool {
    matches!(nearness, Availability::Available | Availability::NoDevice)
}

impl Pool {
    /// A pool without contacts and agents.
    pub fn of(want: Want) -> Self {
        Self { want, ..Self::default() }
    }

    /// Updates the pool when one of its agents signs in, signs out or changes. Returns whether the agent's availability changed.
    pub fn moves(
        &mut self,
        agent: AgentNo,
        fixed: Fixed,
        before: Option<&AgentAvailability>,
        after: Option<&AgentAvailability>,
    ) -> bool {
        let channel = self.want.channel;
        let near = |it: Option<&AgentAvailability>| it.map(|it| it.near(channel));
        let (was, is) = (near(before), near(after));
        let place = |it: Option<&AgentAvailability>| {
            let it = it.filter(|it| is_near(it.near(channel)))?;
            Some((it.near(channel), key_of(&self.want.selection, fixed, &it.stats), agent))
        };
        let (left, taken) = (place(before), place(after));
        if left != taken {
            left.map(|place| self.near.remove(&place));
            taken.map(|place| self.near.insert(place));
        }
        if was == is {
            return false;
        }
        match (was, is) {
            (None, Some(_)) => drop(self.there.insert((Key::at_rest(fixed), agent))),
            (Some(_), None) => drop(self.there.remove(&(Key::at_rest(fixed), agent))),
            _ => {}
        }
        if let Some(was) = was {
            self.counts[was as usize] -= 1;
        }
        if let Some(is) = is {
            self.counts[is as usize] += 1;
        }
        self.restaffed |= was == Some(Availability::Available) || is == Some(Availability::Available);
        true
    }

    pub fn count(&self, nearness: Availability) -> u32 {
        self.counts[nearness as usize]
    }

    /// What keeps the contacts from being served; `None` when an agent serves them.
    pub fn missing(&self) -> Option<Unserved> {
        // A held agent counts as not ready: the hold lasts for as long as the agent ignores the news.
        if self.there.is_empty() && self.held_count == 0 {
            return Some(if self.able { Unserved::NobodySignedIn } else { Unserved::NobodyCan });
        }
        // An agent with a contact will be free again, so it counts.
        let serves = self.count(Availability::Available) + self.count(Availability::Busy) > 0;
        (!serves).then_some(Unserved::NobodyReady)
    }

    /// The signed-in agents: first those who are available or lack only a phone, in selection order; then the others, by the
    /// constant part of their rank. `standing` returns an agent's availability.
    pub fn staff<'a>(
        &'a self,
        standing: impl Fn(AgentNo) -> Option<AgentAvailability> + 'a,
    ) -> impl Iterator<Item = (Availability, Key, AgentNo)> + 'a {
        let others = self.there.iter().filter_map(move |(key, agent)| {
            let nearness = standing(*agent)?.near(self.want.channel);
            (!is_near(nearness)).then_some((nearness, *key, *agent))
        });
        self.near.iter().copied().chain(others)
    }

    /// The available agents in the order of selection.
    pub fn available(&self) -> impl Iterator<Item = (Key, AgentNo)> {
        let available = self.near.iter().take_while(|(nearness, _, _)| *nearness == Availability::Available);
        available.map(|(_, key, agent)| (*key, *agent))
    }

    /// The available agents for random selection. In each preferred group, the order starts at the `drawn` position and wraps
    /// around.
    pub fn available_from(&self, drawn: i64) -> impl Iterator<Item = AgentNo> {
        let mut group = self.available().next().map(|(key, _)| key.group());
        std::iter::from_fn(move || {
            let now = group?;
            let of = |from: Key, to: Key| {
                let span = (Availability::Available, from, AgentNo::MIN)
                    ..(Availability::Available, to, AgentNo::MIN);
                self.near.range(span).map(|(_, _, agent)| *agent)
            };
            let (first, at, end) = (Key::first_of(now), Key::of(now, drawn), Key::first_of(now + 1));
            let next = self.near.range((Availability::Available, end, AgentNo::MIN)..).next();
            group = next.filter(|(it, _, _)| *it == Availability::Available).map(|(_, key, _)| key.group());
            Some(of(at, end).chain(of(first, at)))
        })
        .flatten()
    }
}
