//! A day of calls, and their outcomes.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use trunkline_model::vocabulary::{Millis, QueuePlan, Timestamp};
use trunkline_routing_rules::ExpectedWait;

use crate::cell::{AnsweredCall, Cell, QueueExit};

/// A queue and the skills that serve it, by name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Queue {
    /// As the log calls it.
    pub name: String,
    /// All of them are needed.
    pub skills: Vec<String>,
}

/// A period in which an agent is present; the end is exclusive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shift {
    /// When it becomes ready.
    pub from: Timestamp,
    /// When it stops taking contacts; it finishes the current one.
    pub until: Timestamp,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Agent {
    /// As the log calls it.
    pub name: String,
    pub skills: Vec<String>,
    /// Its shifts, in order.
    pub shifts: Vec<Shift>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Call {
    pub at: Timestamp,
    /// The index of its queue in the day.
    pub queue: usize,
    /// Smaller is served first.
    pub priority: i32,
    /// It is queued as if it had arrived this much earlier.
    pub head_start: Millis,
    /// Its talk time, if it is answered.
    pub talk: Millis,
    /// How long the caller waits before abandoning; `None` for no limit.
    pub patience: Option<Millis>,
    /// How long it may wait before its queue sends it elsewhere; `None` for no limit.
    pub exit_after: Option<Millis>,
}

/// The queues, agents and calls of a replay.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Day {
    pub queues: Vec<Queue>,
    pub agents: Vec<Agent>,
    /// The calls, in the order in which they come.
    pub calls: Vec<Call>,
    /// How long an agent takes from the end of one conversation until it could take the next.
    pub turnaround: Millis,
    pub plan: QueuePlan,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    Answered {
        /// The index in the day of the agent who answered.
        agent: usize,
        waited: Millis,
    },
    Abandoned {
        waited: Millis,
    },
    /// Its queue sent it elsewhere.
    FlowedOut {
        waited: Millis,
    },
    /// It is still waiting at the end of the replay: no agent who could serve it is present.
    Left,
}

/// The events, in their order within one instant: agents become free before calls arrive, and calls arrive before others are
/// abandoned.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Begins { agent: usize },
    Free { agent: usize, call: usize },
    Hangs { call: usize },
    Comes { call: usize },
    GivesUp { call: usize },
    FlowsOut { call: usize },
    Leaves { agent: usize },
}

/// Replays a day. Returns the outcome of each call at the call's index.
pub fn play(day: &Day) -> Vec<End> {
    play_and_tell(day, |_, _| {})
}

/// As `play`, and calls `tell` with the expected wait of each call that has to wait, on its arrival.
pub fn play_and_tell(day: &Day, tell: impl FnMut(usize, ExpectedWait)) -> Vec<End> {
    play_in(day, |first| Cell::new(day, first), tell)
}

/// Plays the calls and shifts of a day in the partition that `cell` makes at the time of the first event.
pub(crate) fn play_in(
    day: &Day,
    cell: impl FnOnce(Timestamp) -> Cell,
    mut tell: impl FnMut(usize, ExpectedWait),
) -> Vec<End> {
    let mut ends = vec![End::Left; day.calls.len()];
    let mut events: BinaryHeap<Reverse<(Timestamp, Event)>> = BinaryHeap::new();
    for (agent, it) in day.agents.iter().enumerate() {
        for shift in &it.shifts {
            events.push(Reverse((shift.from, Event::Begins { agent })));
            events.push(Reverse((shift.until, Event::Leaves { agent })));
        }
    }
    events.extend(day.calls.iter().enumerate().map(|(call, it)| Reverse((it.at, Event::Comes { call }))));
    let Some(first) = events.peek().map(|Reverse((at, _))| *at) else { return ends };
    let mut cell = cell(first);
    let mut heard = Vec::new();
    while let Some(next) = events.peek().map(|Reverse((at, _))| *at) {
        // The router's own timers come first.
        if let Some(due) = cell.next_timeout().filter(|due| *due < next) {
            cell.passes(due, &mut heard);
        } else if let Some(Reverse((at, event))) = events.pop() {
            match event {
                Event::Begins { agent } => cell.begins(at, agent, &mut heard),
                Event::Leaves { agent } => cell.leaves(at, agent, &mut heard),
                Event::Hangs { call } => {
                    if let Some(agent) = cell.hangs(at, call, day.turnaround, &mut heard) {
                        events.push(Reverse((at + day.turnaround, Event::Free { agent, call })));
                    }
                }
                Event::Free { agent, call } => cell.free(at, agent, call, &mut heard),
                Event::GivesUp { call } => {
                    if ends[call] == End::Left {
                        ends[call] = End::Abandoned { waited: at.since(day.calls[call].at) };
                        cell.gives_up(at, call, &mut heard);
                    }
                }
                Event::FlowsOut { call } => {
                    if ends[call] == End::Left {
                        ends[call] = End::FlowedOut { waited: at.since(day.calls[call].at) };
                        cell.gives_up(at, call, &mut heard);
                    }
                }
                Event::Comes { call } => {
                    let it = &day.calls[call];
                    let until = it.patience.map(|patience| at + patience);
                    events.extend(until.map(|until| Reverse((until, Event::GivesUp { call }))));
                    let until = it.exit_after.map(|after| at + after);
                    events.extend(until.map(|until| Reverse((until, Event::FlowsOut { call }))));
                    cell.comes(at, call, it, &mut heard);
                    if let Some(expected) = cell.expected(call) {
                        tell(call, expected);
                    }
                }
            }
        }
        while let Some(QueueExit { at, call, next }) = cell.exits.pop() {
            match next {
                _ if ends[call] != End::Left => {}
                Some(next) => cell.moves(call, &day.calls[call], next, &mut heard),
                None => {
                    ends[call] = End::FlowedOut { waited: at.since(day.calls[call].at) };
                    cell.gives_up(at, call, &mut heard);
                }
            }
        }
        for AnsweredCall { at, call, agent } in heard.drain(..) {
            ends[call] = End::Answered { agent, waited: at.since(day.calls[call].at) };
            events.push(Reverse((at + day.calls[call].talk, Event::Hangs { call })));
        }
    }
    ends
}
