//! A call between two agents. No company pays for it, so it is no contact. Agent-state keeps both busy and records its end.

use std::collections::VecDeque;

use crate::contact::{AgentCall, CallPhase, CallRole};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{Millis, Timestamp};

/// How long each of the two phones may ring.
const RING_TIME_MAX: Millis = Millis(45_000);
/// Frees the ports of two phones that have died without session timers.
const LENGTH_MAX: Millis = Millis(4 * 3_600_000);
/// How often agent-state is told that the call goes on.
const REPORT_EVERY: Millis = Millis(60_000);
/// How long one report keeps the agents busy. It frees them when the call's media node dies.
const BUSY_FOR: Millis = Millis(150_000);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InternalParty {
    /// The agent that placed the call.
    Caller,
    Callee,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InternalInput {
    /// The call was placed from a desk: the caller's own phone rings first.
    Placed,
    /// A party is on the line. A phone that dialled the call is there from the start.
    Answered(InternalParty),
    /// A leg ended or failed, or the node stops.
    Ended,
    /// Nothing but time passed.
    Tick,
}

/// What media does for an internal call, in order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InternalOutput {
    /// Tell agent-state that both agents are busy for this long.
    ReportBusy(Millis),
    /// Call a party's devices.
    Dial(InternalParty),
    Ringback,
    Connect,
    /// End both legs, and tell agent-state how long the two talked. Comes out once, and last.
    End(Millis),
}

#[derive(Debug, Default)]
pub struct InternalCall {
    outputs: VecDeque<InternalOutput>,
    phase: Phase,
    report_at: Option<Timestamp>,
}

#[derive(Debug, Default, Clone, Copy)]
enum Phase {
    #[default]
    New,
    Ringing(InternalParty, Timestamp),
    Talking(Timestamp),
    Over,
}

impl InternalCall {
    /// The call as a party sees it. `None` while the party's phone does not ring yet, and after the end.
    pub fn view(&self, party: InternalParty) -> Option<AgentCall> {
        let (phase, since) = match self.phase {
            Phase::Ringing(rings, since) if rings == party => (CallPhase::Ringing, since),
            Phase::Ringing(InternalParty::Callee, since) => (CallPhase::Dialling, since),
            Phase::Talking(since) => (CallPhase::Talking, since),
            Phase::New | Phase::Ringing(..) | Phase::Over => return None,
        };
        Some(AgentCall::new(CallRole::Colleague, phase, Some(since)))
    }

    fn deadline(&self) -> Option<Timestamp> {
        match self.phase {
            Phase::Ringing(_, since) => Some(since + RING_TIME_MAX),
            Phase::Talking(since) => Some(since + LENGTH_MAX),
            Phase::New | Phase::Over => None,
        }
    }
}

impl Engine for InternalCall {
    type Input = InternalInput;
    type Output = InternalOutput;

    fn handle(&mut self, now: Timestamp, input: InternalInput) {
        use InternalParty::{Callee, Caller};
        if matches!(self.phase, Phase::Over) {
            return;
        }
        if input == InternalInput::Ended || self.deadline().is_some_and(|at| at <= now) {
            let talked = if let Phase::Talking(since) = self.phase { now.since(since) } else { Millis::ZERO };
            (self.phase, self.report_at) = (Phase::Over, None);
            return self.outputs.push_back(InternalOutput::End(talked));
        }
        if self.report_at.is_none_or(|at| at <= now) {
            self.report_at = Some(now + REPORT_EVERY);
            self.outputs.push_back(InternalOutput::ReportBusy(BUSY_FOR));
        }
        match (self.phase, input) {
            (Phase::New, InternalInput::Placed) => {
                self.phase = Phase::Ringing(Caller, now);
                self.outputs.push_back(InternalOutput::Dial(Caller));
            }
            (Phase::New | Phase::Ringing(Caller, _), InternalInput::Answered(Caller)) => {
                self.phase = Phase::Ringing(Callee, now);
                self.outputs.extend([InternalOutput::Dial(Callee), InternalOutput::Ringback]);
            }
            (Phase::Ringing(Callee, _), InternalInput::Answered(Callee)) => {
                self.phase = Phase::Talking(now);
                self.outputs.push_back(InternalOutput::Connect);
            }
            _ => {}
        }
    }

    fn poll(&mut self) -> Option<InternalOutput> {
        self.outputs.pop_front()
    }

    fn next_timeout(&self) -> Option<Timestamp> {
        self.deadline().into_iter().chain(self.report_at).min()
    }
}

#[cfg(test)]
mod tests {
    use super::InternalInput::{Answered, Ended, Placed, Tick};
    use super::InternalParty::{Callee, Caller};
    use super::*;

    #[test]
    fn both_agents_are_busy_from_the_first_ring_until_the_end() {
        let talk = [
            (0, Placed),
            (1_000, Answered(Caller)),
            (5_000, Answered(Callee)),
            (60_000, Tick),
            (65_000, Ended),
        ];
        let unanswered = [(0, Answered(Caller)), (45_000, Tick), (45_001, Answered(Callee))];
        for (script, outputs) in [
            (
                &talk[..],
                "ReportBusy(150000ms) Dial(Caller) Dial(Callee) Ringback Connect ReportBusy(150000ms) End(60000ms)",
            ),
            (&unanswered[..], "ReportBusy(150000ms) Dial(Callee) Ringback End(0ms)"),
        ] {
            let mut call = InternalCall::default();
            script.iter().for_each(|(at, input)| call.handle(Timestamp(*at), *input));
            let found: Vec<String> = std::iter::from_fn(|| call.poll()).map(|it| format!("{it:?}")).collect();
            assert_eq!((found.join(" ").as_str(), call.next_timeout()), (outputs, None));
        }
    }
}
