//! The plan of a queue: the order of its contacts, the selection of agents, and the changes for contacts that wait
//! longer.

use crate::vocabulary::{Channel, Clause, Destination, Exit, ExitCause, LastAgent, Millis, Ring};

/// Steps of one plan, at most.
pub const STEPS_MAX: usize = 20;

/// The priorities that can be given; ageing may lead beyond.
pub const PRIORITIES: std::ops::RangeInclusive<i32> = -1000..=1000;

/// The priority of an agent that consults a queue. It is ahead of every caller's, and marks the request as a consultation.
pub const CONSULTATION_PRIORITY: i32 = -1001;

/// The routing plan that a contact gets when it enters a queue. The queue's definition may change afterwards; the contact keeps
/// its plan until it is planned anew.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct QueuePlan {
    /// Contacts of a lower tier are served before those of a higher one, whatever their priorities.
    pub tier: u32,
    /// The contact is ranked as if it had arrived this much earlier.
    pub head_start_ms: Millis,
    /// By how much its priority changes while it waits.
    pub ageing: Option<Ageing>,
    /// What else changes, by time of waiting; ascending.
    pub steps: Vec<Step>,
    /// How its agent is selected among the qualified ones.
    pub selection: Selection,
    /// At how many agents' phones it rings at once.
    pub ring: Ring,
    /// Last-agent routing: whether the agent that the caller last talked to is offered the contact first.
    pub last_agent: Option<LastAgent>,
    /// Whether agents may pull this queue's contacts out of turn.
    pub pullable: bool,
    /// The exits other than those of the steps; at most one per cause.
    pub exits: Vec<Exit>,
    /// The channel on which this queue's contacts reach an agent.
    pub channel: Channel,
}

/// A priority that changes with time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ageing {
    pub every_ms: Millis,
    /// The decrease in the priority value at each interval.
    pub by: u32,
    pub most: u32,
}

/// A change that applies once a contact has waited for a given time.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct Step {
    /// Since it came to the queue; longer than that of the step before.
    pub after_ms: Millis,
    /// What it needs from then on instead; as before when absent.
    pub required_skills: Option<Vec<Clause>>,
    /// Its priority from then on, ageing apart; as before when absent.
    pub priority: Option<i32>,
    /// The destination for which the contact leaves the queue; only on the last step.
    pub to: Option<Destination>,
}

/// How an agent is selected among those that are available and qualified for a contact. Ties are broken by id.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Selection {
    /// Agents that meet the first of these clauses come first, then those that meet the second, and so on; then all others.
    pub prefer: Vec<Clause>,
    /// Orders the agents that `prefer` ranks equally.
    pub strategy: SelectionStrategy,
    pub idle_since: IdleBasis,
}

/// How an agent is chosen among equally preferred ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum SelectionStrategy {
    #[default]
    LongestIdle,
    /// The agent that answered the fewest contacts since signing in, then the longest idle.
    FewestContacts,
    /// The agent with the least talk time since signing in, then the longest idle.
    LeastTalkTime,
    /// The agent whose last offer, from any queue, is the oldest. The order survives restarts.
    RoundRobin,
    /// A pseudo-random agent, seeded by the contact's id, so that every router makes the same choice.
    Random,
    /// The first by id.
    Linear,
    /// The agent with the highest levels in the required skills, then the longest idle.
    MostSkilled,
    /// The agent with the fewest skills, so that multi-skilled agents stay free, then the longest idle.
    FewestSkills,
}

/// The event from which idle time is counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum IdleBasis {
    /// Since the agent became available: a pause resets it.
    #[default]
    Available,
    /// Since its last contact ended, wrap-up included, or it signed in: a pause does not matter.
    LastContact,
    /// Since it signed in.
    SignIn,
    /// Since it last answered an inbound contact, or signed in: a callback costs it no turn.
    LastInbound,
}

impl SelectionStrategy {
    /// Every strategy, in declaration order.
    pub const ALL: [SelectionStrategy; 8] = [
        Self::LongestIdle,
        Self::FewestContacts,
        Self::LeastTalkTime,
        Self::RoundRobin,
        Self::Random,
        Self::Linear,
        Self::MostSkilled,
        Self::FewestSkills,
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::LongestIdle => "longest_idle",
            Self::FewestContacts => "fewest_contacts",
            Self::LeastTalkTime => "least_talk_time",
            Self::RoundRobin => "round_robin",
            Self::Random => "random",
            Self::Linear => "linear",
            Self::MostSkilled => "most_skilled",
            Self::FewestSkills => "fewest_skills",
        }
    }
}

impl IdleBasis {
    /// Every basis, in declaration order.
    pub const ALL: [IdleBasis; 4] = [Self::Available, Self::LastContact, Self::SignIn, Self::LastInbound];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Available => "available",
            Self::LastContact => "last_contact",
            Self::SignIn => "sign_in",
            Self::LastInbound => "last_inbound",
        }
    }
}

/// Where a contact stands in its plan after some time of waiting.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlanState {
    /// How many steps have begun.
    pub step: u32,
    pub required_skills: Vec<Clause>,
    /// Its priority, ageing included.
    pub priority: i32,
    /// The destination, if the contact is to leave the queue.
    pub to: Option<Destination>,
}

impl QueuePlan {
    /// The plan's state for a contact that entered with these skills and this priority, after waiting for `waited`.
    pub fn at(&self, required_skills: &[Clause], priority: i32, waited: Millis) -> PlanState {
        let begun = self.steps.iter().take_while(|step| step.after_ms <= waited);
        let mut state = PlanState { step: 0, required_skills: required_skills.to_vec(), priority, to: None };
        for step in begun {
            state.step += 1;
            if let Some(required) = &step.required_skills {
                state.required_skills.clone_from(required);
            }
            state.priority = step.priority.unwrap_or(state.priority);
            state.to.clone_from(&step.to);
        }
        state.priority = state.priority.saturating_sub_unsigned(self.aged(waited));
        state
    }

    /// The plan for a contact that returns to its place after `away`. Skills and priority are as if it had stayed, but the time
    /// until it leaves the queue counts from now.
    #[must_use]
    pub fn resumed(mut self, away: Millis) -> Self {
        let away = away.max(Millis::ZERO);
        self.steps
            .iter_mut()
            .filter(|step| step.to.is_some())
            .for_each(|step| step.after_ms = step.after_ms + away);
        self.steps.sort_by_key(|step| step.after_ms);
        self
    }

    /// The plan for a callback, whose customer can hear no prompt and leave no message: it leaves only for another queue.
    #[must_use]
    pub fn for_absent_caller(mut self) -> Self {
        let is_queue = |to: &Destination| matches!(to, Destination::Queue(_));
        self.exits.retain(|exit| !matches!(exit.when, ExitCause::Unserved(_)) || is_queue(&exit.to));
        self.steps.iter_mut().for_each(|step| step.to = step.to.take().filter(is_queue));
        self
    }

    pub fn exit(&self, when: ExitCause) -> Option<&Destination> {
        self.exits.iter().find(|exit| exit.when == when).map(|exit| &exit.to)
    }

    /// When the plan next changes for a contact that has waited for `waited`; `None` when no change remains.
    pub fn next_change_after(&self, waited: Millis) -> Option<Millis> {
        let step = self.steps.iter().map(|step| step.after_ms).find(|after| *after > waited);
        let aged = self.ageing.filter(|ageing| self.aged(waited) < ageing.most && ageing.every_ms.0 > 0);
        let aged = aged.map(|ageing| Millis((waited.0.max(0) / ageing.every_ms.0 + 1) * ageing.every_ms.0));
        step.into_iter().chain(aged).min()
    }

    /// By how much the priority has become smaller.
    fn aged(&self, waited: Millis) -> u32 {
        let Some(Ageing { every_ms, by, most }) = self.ageing else { return 0 };
        let times = waited.0.max(0).checked_div(every_ms.0).unwrap_or(0);
        u32::try_from(times).unwrap_or(u32::MAX).saturating_mul(by).min(most)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vocabulary::QueueId;

    fn clauses(text: &str) -> Vec<Clause> {
        text.split(',').map(|clause| clause.parse().unwrap()).collect()
    }

    fn plan() -> QueuePlan {
        QueuePlan {
            ageing: Some(Ageing { every_ms: Millis(10_000), by: 2, most: 5 }),
            steps: vec![
                Step {
                    after_ms: Millis(15_000),
                    required_skills: Some(clauses("skl_a >= 3")),
                    ..Step::default()
                },
                Step { after_ms: Millis(30_000), priority: Some(-10), ..Step::default() },
                Step {
                    after_ms: Millis(60_000),
                    to: Some(Destination::Queue(QueueId::parse("que_b").unwrap())),
                    ..Step::default()
                },
            ],
            ..QueuePlan::default()
        }
    }

    #[test]
    fn a_plan_says_what_counts_after_each_time() {
        let need = clauses("skl_a >= 7");
        let told = |waited: i64| {
            let state = plan().at(&need, 0, Millis(waited));
            let needs: Vec<String> = state.required_skills.iter().map(ToString::to_string).collect();
            let leaves = state.to.map_or("stays".to_owned(), |it| it.to_string());
            format!("{} {} {} {leaves}", state.step, state.priority, needs.join(","))
        };
        for (waited, expected) in [
            (-5, "0 0 skl_a >= 7 stays"),
            (0, "0 0 skl_a >= 7 stays"),
            (9_999, "0 0 skl_a >= 7 stays"),
            (10_000, "0 -2 skl_a >= 7 stays"),
            (15_000, "1 -2 skl_a >= 3 stays"),
            (20_000, "1 -4 skl_a >= 3 stays"),
            (30_000, "2 -15 skl_a >= 3 stays"),
            (59_999, "2 -15 skl_a >= 3 stays"),
            (60_000, "3 -15 skl_a >= 3 que_b"),
        ] {
            assert_eq!(told(waited), expected, "{waited}");
        }
    }

    /// A timer that fires at each change, and at no other time, misses nothing.
    #[test]
    fn nothing_changes_between_the_changes() {
        let (plan, need) = (plan(), clauses("skl_a >= 7"));
        let (mut at, mut changes) = (Millis(0), vec![]);
        while let Some(next) = plan.next_change_after(at) {
            assert!(next > at);
            for between in [at.0, (at.0 + next.0) / 2, next.0 - 1] {
                assert_eq!(plan.at(&need, 0, at), plan.at(&need, 0, Millis(between)), "{between}");
            }
            assert_ne!(plan.at(&need, 0, at), plan.at(&need, 0, next), "{next:?}");
            changes.push(next.0 / 1_000);
            at = next;
        }
        assert_eq!(changes, [10, 15, 20, 30, 60]);
        assert_eq!(plan.at(&need, 0, at), plan.at(&need, 0, Millis(i64::MAX)));
    }

    #[test]
    fn without_a_plan_nothing_ever_changes() {
        assert_eq!(QueuePlan::default().next_change_after(Millis(0)), None);
    }
}
