//! Which agent a contact gets, among those who are available and can serve it.
//!
//! The queue's strategy gives each agent a rank, and the lowest comes first. Agents of equal rank are ordered by id.
//!
//! | strategy | place within a preferred group | name in other products |
//! |---|---|---|
//! | longest_idle | idle since | Asterisk `leastrecent`, FreeSWITCH `longest-idle-agent`, Amazon Connect, Twilio (default) |
//! | fewest_contacts | contacts since sign-in, then idle since | Asterisk `fewestcalls`, FreeSWITCH `agent-with-fewest-calls`, VICIdial `fewest_calls` |
//! | least_talk_time | talk time since sign-in, then idle since | FreeSWITCH `agent-with-least-talk-time` |
//! | round_robin | number of the last offer | Asterisk `rrmemory`, FreeSWITCH `round-robin` |
//! | random | drawn anew with each offer; the search begins at a place drawn for the contact | Asterisk and FreeSWITCH `random` |
//! | linear | the same for all agents | Asterisk `linear`, FreeSWITCH `top-down` |
//! | most_skilled | levels of the skills that the contact needs, highest sum first; then idle since | Genesys `BEST` |
//! | fewest_skills | number of skills, then idle since | – |
//!
//! Within each preferred group, agents with fewer current contacts come first. So chats are spread over the agents, and a free agent
//! is called before one who would have to interrupt an e-mail.
//!
//! The preferred groups of a queue (`prefer`) do what penalties, tiers and rings that are open from the start
//! do in other products. Rings that open with time are steps of a plan.

use crate::state::want::Want;
use trunkline_model::vocabulary::{
    AgentId, Channel, ChannelRule, Clause, IdleBasis, Millis, QueuePlan, Selection, SelectionStrategy,
    SkillLevel, Timestamp, level_of,
};

/// The statistics of a signed-in agent that selection uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Stats {
    /// Since when the agent has been idle. A missed offer resets this; an offer that failed for another reason does not.
    pub idle_since: Timestamp,
    /// When the agent's last contact ended, wrap-up included; its sign-in when it had none.
    pub last_contact_at: Timestamp,
    pub signed_in_at: Timestamp,
    /// When the agent last answered an inbound contact (not a callback); its sign-in time if it answered none.
    pub last_inbound_at: Timestamp,
    /// How many contacts the agent has answered since it signed in.
    pub contact_count: u32,
    /// How long the agent has talked since it signed in.
    pub talk_ms: Millis,
    /// The number of the agent's last offer, counted over all agents; 0 when it had none.
    pub offered_last: u64,
    /// How many contacts the agent has that leave room for another. Always 0 for an agent who serves only
    /// calls.
    pub load: u8,
}

/// The constant part of an agent's rank in a pool.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Fixed {
    /// The preferred group of the agent, the most preferred first.
    group: i32,
    /// The strategy's weight for the agent's skills or id.
    weight: i64,
}

/// An agent's rank among agents of equal availability.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Key {
    group: i32,
    places: [i64; 2],
}

impl Key {
    /// The rank of an agent who is not a candidate for selection. It does not depend on the agent's statistics.
    pub(crate) fn at_rest(fixed: Fixed) -> Self {
        Self { group: fixed.group * LOADS, places: [fixed.weight, 0] }
    }

    pub(crate) fn first_of(group: i32) -> Self {
        Self::of(group, i64::MIN)
    }

    /// The lowest key of a group from `place` on.
    pub(crate) fn of(group: i32, place: i64) -> Self {
        Self { group, places: [place, i64::MIN] }
    }

    /// The preferred group and, within it, the agent's number of current contacts. Fewer come first.
    pub(crate) fn group(self) -> i32 {
        self.group
    }
}

/// More contacts than any agent has at once.
const LOADS: i32 = 1 << 8;

impl Want {
    /// The requirements of a contact that needs `required` and has this plan.
    pub(crate) fn of(required: Vec<Clause>, plan: &QueuePlan) -> Self {
        Self { required, selection: plan.selection.clone(), channel: plan.channel }
    }

    /// Whether an agent with these skills and channels meets the requirements.
    pub(crate) fn fulfilled_by(&self, skills: &[SkillLevel], channels: &[ChannelRule]) -> bool {
        // An agent without channel rules serves calls.
        let served = match channels {
            [] => self.channel == Channel::Voice,
            some => some.iter().any(|rule| rule.channel == self.channel),
        };
        served && self.required.iter().all(|clause| clause.holds(|skill_id| level_of(skills, skill_id)))
    }

    /// The constant part of the rank of an agent with these skills.
    pub(crate) fn fixed(&self, agent_id: &AgentId, skills: &[SkillLevel]) -> Fixed {
        let prefer = &self.selection.prefer;
        let preferred = prefer.iter().position(|it| it.holds(|skill_id| level_of(skills, skill_id)));
        let weight = match self.selection.strategy {
            SelectionStrategy::MostSkilled => {
                let named = self.required.iter().flat_map(|it| &it.conditions).filter(|it| !it.negated);
                -named.map(|it| i64::from(level_of(skills, &it.skill_id))).sum::<i64>()
            }
            SelectionStrategy::FewestSkills => i64::try_from(skills.len()).unwrap_or(i64::MAX),
            SelectionStrategy::Random => chance(agent_id.as_str()),
            SelectionStrategy::LongestIdle
            | SelectionStrategy::FewestContacts
            | SelectionStrategy::LeastTalkTime
            | SelectionStrategy::RoundRobin
            | SelectionStrategy::Linear => 0,
        };
        let group = i32::try_from(preferred.unwrap_or(prefer.len())).unwrap_or(i32::MAX / LOADS - 1);
        Fixed { group, weight }
    }
}

/// The agent's rank in selection order.
pub(crate) fn key_of(selection: &Selection, fixed: Fixed, stats: &Stats) -> Key {
    let idle_since = match selection.idle_since {
        IdleBasis::Available => stats.idle_since.0,
        IdleBasis::LastContact => stats.last_contact_at.0,
        IdleBasis::SignIn => stats.signed_in_at.0,
        IdleBasis::LastInbound => stats.last_inbound_at.0,
    };
    let ordinal = i64::try_from(stats.offered_last).unwrap_or(i64::MAX);
    let (first, second) = match selection.strategy {
        SelectionStrategy::LongestIdle => (idle_since, 0),
        SelectionStrategy::FewestContacts => (i64::from(stats.contact_count), idle_since),
        SelectionStrategy::LeastTalkTime => (stats.talk_ms.0, idle_since),
        SelectionStrategy::RoundRobin => (ordinal, 0),
        // Drawn again with each offer. With fixed positions, an agent after a wide gap would always be selected more often.
        SelectionStrategy::Random => {
            (mix(fixed.weight.cast_unsigned() ^ mix(stats.offered_last)).cast_signed(), 0)
        }
        SelectionStrategy::Linear => (0, 0),
        SelectionStrategy::MostSkilled | SelectionStrategy::FewestSkills => (fixed.weight, idle_since),
    };
    Key { group: fixed.group * LOADS + i32::from(stats.load), places: [first, second] }
}

/// A pseudo-random number that is always the same for a name (FNV-1a, mixed).
pub(crate) fn chance(name: &str) -> i64 {
    let fold = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3);
    mix(name.bytes().fold(0xcbf2_9ce4_8422_2325, fold)).cast_signed()
}

/// Spreads the bits of a seed.
fn mix(seed: u64) -> u64 {
    trunkline_model::kernel::Rng(seed).next_u64()
}
