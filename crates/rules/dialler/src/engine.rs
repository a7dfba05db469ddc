//! The dialler of one cell with its rows in memory, for simulations and tests.

use std::collections::{BTreeMap, VecDeque};

use trunkline_directory_rules::Directory;
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::{AgentFact, ContactFact, Recorded, ThreadFact};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{AttemptId, Cell, Epoch, Timestamp};

use crate::{
    Decision, DialAnswer, DiallerState, Effect, Index, NodeReport, POLL_MS, fold_agents, fold_campaigns,
    fold_contacts, fold_threads,
};

#[derive(Debug, Clone)]
#[allow(clippy::large_enum_variant, reason = "handled one at a time")]
pub enum Input {
    /// A fact of an earlier owner. A new owner reads all of them before anything else.
    Campaign(Recorded<CampaignFact>),
    Contact(Recorded<ContactFact>),
    Agent(AgentFact),
    Thread(Recorded<ThreadFact>),
    /// The tick, with the reports of the media nodes that take calls.
    Nodes(Vec<NodeReport>),
    /// The answer to [`Effect::Dial`] or [`Effect::Inquire`].
    Answer(AttemptId, DialAnswer),
}

/// What the shell does, in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    Append(Vec<Recorded<CampaignFact>>),
    /// Carries this out once all records before it are durable.
    Effect(Effect),
}

pub struct Dialler {
    pub directory: Directory,
    /// What the tenure knows besides the rows.
    pub state: DiallerState,
    pub(crate) rows: BTreeMap<String, Vec<u8>>,
    outputs: VecDeque<Output>,
    tick_at: Timestamp,
}

impl Dialler {
    /// An owner that has read nothing yet.
    pub fn new(directory: Directory, cell: Cell, epoch: Epoch, now: Timestamp) -> Self {
        let state = DiallerState::new(cell, epoch, now);
        Self { directory, state, rows: BTreeMap::new(), outputs: VecDeque::new(), tick_at: now }
    }

    pub fn index(&self) -> Index<'_> {
        Index(&self.rows)
    }

    /// Runs a command. Its outputs come from [`Engine::poll`].
    pub fn decide<T>(&mut self, now: Timestamp, command: impl FnOnce(&mut Decision<'_>) -> T) -> T {
        let mut decision = Decision::new(&mut self.state, &mut self.rows, &self.directory, now);
        let result = command(&mut decision);
        let outputs = decision.finish();
        self.outputs.extend(outputs.records.into_iter().map(Output::Append));
        self.outputs.extend(outputs.effects.into_iter().map(Output::Effect));
        result
    }
}

impl Engine for Dialler {
    type Input = Input;
    type Output = Output;

    fn handle(&mut self, now: Timestamp, input: Input) {
        match input {
            Input::Campaign(fact) => fold_campaigns(&mut self.rows, &fact),
            Input::Contact(fact) => fold_contacts(&mut self.rows, &fact),
            Input::Agent(fact) => fold_agents(&mut self.rows, &fact),
            Input::Thread(fact) => fold_threads(&mut self.rows, &fact),
            Input::Nodes(nodes) => {
                self.tick_at = now + POLL_MS;
                self.decide(now, |it| it.tick(nodes));
            }
            Input::Answer(attempt_id, answer) => self.decide(now, |it| it.answer(&attempt_id, answer)),
        }
    }

    fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// When the shell should send [`Input::Nodes`].
    fn next_timeout(&self) -> Option<Timestamp> {
        Some(self.tick_at)
    }
}
