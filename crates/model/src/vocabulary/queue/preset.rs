//! Names that other contact centres use for their strategies. An operator can bring a queue along with the name that it
//! had there.
//!
//! | name | of | here | difference |
//! |---|---|---|---|
//! | `ringall`, `ring-all`, `ring_all` | Asterisk, FreeSWITCH, VICIdial | `longest_idle`, rings at 32 agents at once | only the first 32 agents |
//! | `ring-progressively` | FreeSWITCH | `linear`, rings at one more agent every 10 s | |
//! | `leastrecent` | Asterisk | `longest_idle` since the last contact | contacts of all queues count, as with `shared_lastcall`; an agent who signs in comes last |
//! | `longest-idle-agent` | FreeSWITCH | as `leastrecent` | |
//! | `oldest_call_finish` | VICIdial | as `leastrecent` | |
//! | `longest_wait_time`, `most_idle` | VICIdial, Kazoo | `longest_idle` since the agent became available | |
//! | `fewestcalls` | Asterisk | `fewest_contacts` | counts since the sign-in instead of the last reload, over all queues |
//! | `agent-with-fewest-calls`, `fewest_calls` | FreeSWITCH, VICIdial | `fewest_contacts` | counts since the sign-in |
//! | `agent-with-least-talk-time` | FreeSWITCH | `least_talk_time` | counts since the sign-in |
//! | `rrmemory`, `rrordered`, `round-robin` | Asterisk, FreeSWITCH | `round_robin` | one round over all queues of an agent |
//! | `oldest_call_start` | VICIdial | `round_robin` | one round over all queues of an agent |
//! | `sequentially-by-agent-order`, `top-down` | FreeSWITCH | `linear` | by id; an agent who missed a contact is passed over for `reoffer_after` |
//!
//! `random` and `linear` have the same names here. VICIdial's ranks (`overall_user_level`, `campaign_rank`,
//! `inbound_group_rank`) are levels of a skill, with `most_skilled`. Penalties, tiers and levels are `prefer` and
//! `steps`. Asterisk's `wrandom`, in which a penalty only weights the random choice, has no counterpart.

use crate::vocabulary::{IdleBasis, Millis, RINGS_MAX, Ring, SelectionStrategy};

/// The settings that a named strategy stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Preset {
    /// How an agent is chosen among equally preferred ones.
    pub strategy: SelectionStrategy,
    /// What idle time is counted from, where the queue does not say.
    pub idle_since: IdleBasis,
    /// At how many phones a contact rings, where the queue does not say.
    pub ring: Ring,
}

const ALL: Ring = Ring { at_once: RINGS_MAX, one_more_every_ms: Millis::ZERO, most: RINGS_MAX };
/// `ring-progressively-delay` defaults to 10 s.
const PROGRESSIVELY: Ring = Ring { at_once: 1, one_more_every_ms: Millis(10_000), most: RINGS_MAX };

impl Preset {
    /// The strategy names of other products.
    pub const NAMES: [&str; 19] = [
        "ringall",
        "ring-all",
        "ring_all",
        "ring-progressively",
        "leastrecent",
        "longest-idle-agent",
        "oldest_call_finish",
        "longest_wait_time",
        "most_idle",
        "fewestcalls",
        "agent-with-fewest-calls",
        "fewest_calls",
        "agent-with-least-talk-time",
        "rrmemory",
        "rrordered",
        "round-robin",
        "oldest_call_start",
        "sequentially-by-agent-order",
        "top-down",
    ];

    /// The preset for another product's name, or for one of our strategy names.
    pub fn named(name: &str) -> Option<Self> {
        let of = |strategy| Self { strategy, ..Self::default() };
        Some(match name {
            "ringall" | "ring-all" | "ring_all" => Self { ring: ALL, ..Self::default() },
            "ring-progressively" => Self { ring: PROGRESSIVELY, ..of(SelectionStrategy::Linear) },
            "leastrecent" | "longest-idle-agent" | "oldest_call_finish" => {
                Self { idle_since: IdleBasis::LastContact, ..Self::default() }
            }
            "longest_wait_time" | "most_idle" => Self::default(),
            "fewestcalls" | "agent-with-fewest-calls" | "fewest_calls" => {
                of(SelectionStrategy::FewestContacts)
            }
            "agent-with-least-talk-time" => of(SelectionStrategy::LeastTalkTime),
            "rrmemory" | "rrordered" | "round-robin" | "oldest_call_start" => {
                of(SelectionStrategy::RoundRobin)
            }
            "sequentially-by-agent-order" | "top-down" => of(SelectionStrategy::Linear),
            own => of(SelectionStrategy::ALL.into_iter().find(|it| it.as_str() == own)?),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_name_stands_for_something_and_a_strategy_for_itself() {
        for name in Preset::NAMES {
            assert!(Preset::named(name).is_some(), "{name}");
        }
        for strategy in SelectionStrategy::ALL {
            assert_eq!(Preset::named(strategy.as_str()), Some(Preset { strategy, ..Preset::default() }));
        }
        assert_eq!(Preset::named("wrandom"), None);
    }
}
