//! Converts the plan of a queue. The oldest behaviour is the unspecified value of each enum, and a missing message
//! means no plan.

use trunkline_model::vocabulary::{
    Ageing, Channel, Clause, Destination, IdleBasis, LastAgent, QueueId, QueuePlan, Ring, Selection,
    SelectionStrategy, SkillLevel, Step,
};

use super::exit::leads_out;
use super::{DecodeError, Field};
use crate::common::v1 as wire;

/// Lists of texts in a small language.
macro_rules! texts {
    ($($core:ident),*) => {$(
        impl Field for Vec<$core> {
            type Wire = Vec<String>;

            fn to_wire(&self) -> Vec<String> {
                self.iter().map(ToString::to_string).collect()
            }

            fn from_wire(wire: Vec<String>, field: &'static str) -> Result<Self, DecodeError> {
                let read = |text: &String| match text.as_str() {
                    "" => Err(DecodeError::Missing { field }),
                    text => text.parse().map_err(|source| DecodeError::BadSkill { field, source }),
                };
                wire.iter().map(read).collect()
            }
        }
    )*};
}

texts!(Clause, SkillLevel);

since_ever!(
    SelectionStrategy as wire::SelectionStrategy: LongestIdle, FewestContacts, LeastTalkTime, RoundRobin, Random, Linear,
    MostSkilled, FewestSkills
);
since_ever!(IdleBasis as wire::IdleBasis: Available, LastContact, SignIn, LastInbound);

impl Field for QueuePlan {
    type Wire = Option<wire::QueuePlan>;

    fn to_wire(&self) -> Self::Wire {
        let Self {
            tier,
            head_start_ms,
            ageing,
            steps,
            selection,
            ring,
            last_agent,
            pullable,
            exits,
            channel,
        } = self;
        let ageing = ageing.map(|Ageing { every_ms, by, most }| wire::Ageing {
            every_ms: every_ms.0,
            by_priority: by,
            most_priority: most,
        });
        let plan = wire::QueuePlan {
            tier: *tier,
            head_start_ms: head_start_ms.0,
            ageing,
            steps: steps.iter().map(step).collect(),
            selection: (*selection != Selection::default()).then(|| wire::Selection {
                prefer: selection.prefer.to_wire(),
                strategy: selection.strategy.to_wire(),
                idle_since: selection.idle_since.to_wire(),
            }),
            ring: (*ring != Ring::default()).then_some(wire::Ring {
                at_once_count: ring.at_once,
                one_more_every_ms: ring.one_more_every_ms.0,
                at_once_count_max: ring.most,
            }),
            last_agent: last_agent.map(|LastAgent { within_ms, for_ms, wait_if_busy }| wire::LastAgent {
                within_ms: within_ms.0,
                for_ms: for_ms.0,
                wait_if_busy,
            }),
            pullable: *pullable,
            exits: exits.to_wire(),
            channel: channel.to_wire(),
        };
        (*self != Self::default()).then_some(plan)
    }

    fn from_wire(plan: Self::Wire, _: &'static str) -> Result<Self, DecodeError> {
        let Some(plan) = plan else { return Ok(Self::default()) };
        let wire::QueuePlan {
            tier,
            head_start_ms,
            ageing,
            steps,
            selection,
            ring,
            last_agent,
            pullable,
            exits,
            channel,
        } = plan;
        let ageing = ageing.map(|it| {
            let every_ms = Field::from_wire(it.every_ms, "Ageing.every_ms")?;
            Ok(Ageing { every_ms, by: it.by_priority, most: it.most_priority })
        });
        let selection = selection.map(|it| {
            Ok(Selection {
                prefer: Field::from_wire(it.prefer, "Selection.prefer")?,
                strategy: Field::from_wire(it.strategy, "Selection.strategy")?,
                idle_since: Field::from_wire(it.idle_since, "Selection.idle_since")?,
            })
        });
        let ring = ring.map(|it| {
            let one_more_every_ms = Field::from_wire(it.one_more_every_ms, "Ring.one_more_every_ms")?;
            Ok(Ring { at_once: it.at_once_count, one_more_every_ms, most: it.at_once_count_max })
        });
        let last_agent = last_agent.map(|it| {
            Ok(LastAgent {
                within_ms: Field::from_wire(it.within_ms, "LastAgent.within_ms")?,
                for_ms: Field::from_wire(it.for_ms, "LastAgent.for_ms")?,
                wait_if_busy: it.wait_if_busy,
            })
        });
        Ok(Self {
            tier,
            head_start_ms: Field::from_wire(head_start_ms, "QueuePlan.head_start_ms")?,
            ageing: ageing.transpose()?,
            steps: steps.into_iter().map(read_step).collect::<Result<_, _>>()?,
            selection: selection.transpose()?.unwrap_or_default(),
            ring: ring.transpose()?.unwrap_or_default(),
            last_agent: last_agent.transpose()?,
            pullable,
            exits: Field::from_wire(exits, "QueuePlan.exits")?,
            channel: Field::from_wire(channel, "QueuePlan.channel")?,
        })
    }
}

fn step(it: &Step) -> wire::Step {
    let need = it.required_skills.as_ref().map(|it| wire::Need { required_skills: it.to_wire() });
    // A queue destination has its own field, from when it was the only kind.
    let (overflow_queue_id, to) = match &it.to {
        Some(Destination::Queue(queue_id)) => (queue_id.to_wire(), None),
        other => (String::new(), other.as_ref().and_then(Field::to_wire)),
    };
    wire::Step { after_ms: it.after_ms.0, need, priority: it.priority, overflow_queue_id, to }
}

fn read_step(it: wire::Step) -> Result<Step, DecodeError> {
    let need = it.need.map(|need| Field::from_wire(need.required_skills, "Need.required_skills"));
    let to = match it.to {
        None => Option::<QueueId>::from_wire(it.overflow_queue_id, "Step.overflow_queue_id")?
            .map(Destination::Queue),
        some => Some(Field::from_wire(some, "Step.to")?),
    };
    Ok(Step {
        after_ms: Field::from_wire(it.after_ms, "Step.after_ms")?,
        required_skills: need.transpose()?,
        priority: it.priority,
        to,
    })
}

/// Whether a reader of the first plan schema understands this plan.
pub(super) fn of_first_kind(plan: &QueuePlan) -> bool {
    let called = plan.channel == Channel::Voice;
    called && plan.ring == Ring::default() && plan.last_agent.is_none() && !plan.pullable && !leads_out(plan)
}

/// Whether a reader from before digital contacts understands this plan's agent selection.
pub(super) fn selects_as_ever(plan: &QueuePlan) -> bool {
    plan.selection.idle_since != IdleBasis::LastInbound
}

/// Whether a reader that knows skills alone understands these clauses.
pub(super) fn plain(clauses: &[Clause]) -> bool {
    clauses.iter().all(Clause::is_plain)
}
