//! What media has found out about answering machines, and how often agents agreed.

use std::collections::BTreeMap;

use trunkline_model::facts::campaigns::AttemptOutcome;
use trunkline_model::facts::{AnsweredBy, ContactFact};
use trunkline_model::kernel::rows::{RowsMut, read, write};
use trunkline_model::saved_records;
use trunkline_model::vocabulary::AttemptId;

use crate::Settlement;
use crate::index::{Index, key};
use crate::records::PastCall;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct MachineRecord {
    /// The last verdict of the detection.
    pub answered_by: Option<AnsweredBy>,
    /// Whether the campaign's `machine_prompt` was to be played.
    prompt_requested: bool,
    message_left: bool,
}

saved_records! {
    MachineRecord { answered_by, prompt_requested, message_left }
}

impl MachineRecord {
    /// Whether a machine took an agentless call, and has not got its flow.
    pub(crate) fn missed_flow(self) -> bool {
        self.answered_by == Some(AnsweredBy::Machine) && (self.prompt_requested || !self.message_left)
    }

    /// Whether a machine got the whole message; `None` unless it was to get one.
    pub fn message_left(self, settlement: &Settlement) -> Option<bool> {
        let due = settlement.outcome == AttemptOutcome::Machine
            && (self.prompt_requested || settlement.agent_id.is_none());
        (due || self.message_left).then_some(self.message_left)
    }
}

impl Index<'_> {
    pub fn machine(self, attempt_id: &AttemptId) -> MachineRecord {
        read(self.0, &key::machine(attempt_id)).unwrap_or_default()
    }

    /// A mailbox that has got the whole flow is settled as `answered`. For the calling rules, a machine has answered.
    pub(crate) fn outcome_on_line(self, call: &PastCall) -> AttemptOutcome {
        let by_machine = call.outcome == AttemptOutcome::Answered
            && AttemptId::of_contact(&call.contact_id)
                .is_some_and(|it| self.machine(&it).answered_by == Some(AnsweredBy::Machine));
        if by_machine { AttemptOutcome::Machine } else { call.outcome }
    }
}

pub(crate) fn fold_machine(rows: &mut dyn RowsMut, fact: &ContactFact) {
    let Some(attempt_id) = AttemptId::of_contact(fact.contact_id()) else { return };
    let before = || Index(&*rows).machine(&attempt_id);
    let record = match fact {
        ContactFact::AnswerClassified { answered_by, .. } => {
            MachineRecord { answered_by: Some(*answered_by), ..before() }
        }
        ContactFact::MachineMessageRequested { .. } => MachineRecord { prompt_requested: true, ..before() },
        ContactFact::MachineMessageLeft { .. } => MachineRecord { message_left: true, ..before() },
        _ => return,
    };
    write(rows, &key::machine(&attempt_id), &record);
}

/// The verdicts and messages of a period.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct MachineTally {
    pub verdicts: BTreeMap<AnsweredBy, VerdictTally>,
    pub message_left_count: u64,
    pub message_missed_count: u64,
}

/// The calls with one verdict, and what their agents met. A call that its agent has not marked counts as a person.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct VerdictTally {
    pub call_count: u64,
    pub person_count: u64,
    pub machine_count: u64,
}

impl MachineTally {
    pub fn add(&mut self, record: MachineRecord, settlement: &Settlement) {
        let left = record.message_left(settlement);
        self.message_left_count += u64::from(left == Some(true));
        self.message_missed_count += u64::from(left == Some(false));
        let Some(tally) = record.answered_by.map(|it| self.verdicts.entry(it).or_default()) else { return };
        tally.call_count += 1;
        tally.person_count += u64::from(settlement.outcome == AttemptOutcome::Connected);
        tally.machine_count +=
            u64::from(settlement.outcome == AttemptOutcome::Machine && settlement.agent_id.is_some());
    }

    /// The calls in which the agent agreed, and all in which it got the hint `person` or `machine`.
    pub fn agreement(&self) -> (u64, u64) {
        let [person, machine] = [AnsweredBy::Person, AnsweredBy::Machine]
            .map(|it| self.verdicts.get(&it).copied().unwrap_or_default());
        let agreed_count = person.person_count + machine.machine_count;
        (agreed_count, agreed_count + person.machine_count + machine.person_count)
    }
}
