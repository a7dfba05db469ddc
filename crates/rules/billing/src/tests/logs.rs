//! Both input logs of billing, as the tests write them.

use crate::{Meter, Work};
use trunkline_model::facts::{AgentFact, ContactFact, ReleaseOutcome, UsageUnit};
use trunkline_model::samples::{Call, FactRecorder};
use trunkline_model::vocabulary::ContactEndCause;

/// A meter that folds each fact as it is written, with the work that it has found.
#[derive(Default)]
pub(crate) struct Logs {
    pen: FactRecorder,
    pub meter: Meter,
    pub work: Vec<Work>,
}

impl Logs {
    pub fn agents(&mut self, at: i64, facts: impl IntoIterator<Item = AgentFact>) -> &mut Self {
        self.work.extend(self.meter.fold_agents(&self.pen.outcome(at, facts)));
        self
    }

    pub fn contacts(&mut self, at: i64, facts: impl IntoIterator<Item = ContactFact>) -> &mut Self {
        for fact in facts {
            self.work.extend(self.meter.fold_contact(&self.pen.write(at, fact)));
        }
        self
    }

    /// The agent is reserved, unless it was before, accepts and is connected.
    pub fn answer(&mut self, at: i64, call: &Call) -> &mut Self {
        self.agents(at, [call.reserved(), call.accepted()]).contacts(at, [call.connected()])
    }

    /// The contact ends, and the agent is released without wrap-up.
    pub fn hang_up(&mut self, at: i64, call: &Call) -> &mut Self {
        self.contacts(at, [call.disconnected(), call.ended(ContactEndCause::Completed)]);
        self.agents(at, [call.released(ReleaseOutcome::Completed)])
    }

    /// The agent leaves the conversation at `at`, and ends its wrap-up at `until` with a code.
    pub fn wrap_up(&mut self, (at, until): (i64, i64), call: &Call, code: &str) -> &mut Self {
        let mut wrapped_up = call.wrapped_up();
        if let AgentFact::WrapUpEnded { wrap_up_code, .. } = &mut wrapped_up {
            code.clone_into(wrap_up_code);
        }
        self.contacts(at, [call.disconnected()]);
        self.agents(at, [call.released(ReleaseOutcome::Completed), call.wrapping_up(until)])
            .agents(until, [wrapped_up])
    }

    /// A whole conversation.
    pub fn talk(&mut self, from: i64, to: i64, call: &Call) -> &mut Self {
        self.answer(from, call).hang_up(to, call)
    }

    /// Takes out the work that was found so far.
    pub fn take(&mut self) -> Vec<Work> {
        std::mem::take(&mut self.work)
    }

    /// The work of one unit.
    pub fn of_unit(&self, unit: UsageUnit) -> Vec<Work> {
        self.work.iter().filter(|it| it.unit == Some(unit)).cloned().collect()
    }
}
