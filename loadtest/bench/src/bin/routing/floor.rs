//! A simulated cell: agents with skills, queues that require some of them, and contacts that come and go.
//!
//! It plays agent-state, the media nodes and the logs, and gives the router the input that it would read from them.

#[cfg(test)]
mod flood;

use trunkline_model::facts::{Agent, AgentFact, ContactFact, DirectoryFact, Operator, Queue, ReleaseOutcome};
use trunkline_model::kernel::Engine;
use trunkline_model::kernel::Rng;
use trunkline_model::samples::{self, Call, id, leased, record, registered, revision, signed_in};
use trunkline_model::vocabulary::{
    AgentId, Cell, Clause, ContactEndCause, ContactId, Epoch, Millis, OfferId, Position, QueueId, SkillId,
    SkillLevel, Timestamp,
};
use trunkline_routing_rules::{Input, Router};

#[derive(Debug, Clone, Copy)]
pub struct Size {
    pub agents: usize,
    pub waiting: usize,
    pub skills: usize,
    pub queues: usize,
    /// The most contacts that may wait; zero for the default limit.
    pub room: u32,
}

const SKILLS_OF_AGENT: usize = 5;
const CELL: Cell = Cell(0);
const EPOCH: Epoch = Epoch(7);

/// The simulated logs, with their agents and contacts.
pub struct Logs {
    pub now: Timestamp,
    pub agents: Vec<AgentId>,
    /// What all calls have in common.
    call: Call,
    queues: Vec<(QueueId, Vec<Clause>)>,
    positions: [u64; 3],
    contact_count: u64,
    token: u64,
}

impl Logs {
    /// A router that owns a cell of this size, with every agent ready and no contact waiting.
    pub fn begin(size: Size, rng: &mut Rng) -> (Router, Self) {
        let skills: Vec<SkillId> = (0..size.skills).map(|nth| id(&format!("skl_{nth:03}"))).collect();
        let mut some = |count: usize| {
            let mut chosen: Vec<SkillId> = Vec::new();
            while chosen.len() < count.min(skills.len()) {
                let skill = &skills[rng.index(skills.len())];
                if !chosen.contains(skill) {
                    chosen.push(skill.clone());
                }
            }
            chosen
        };
        let queues = (0..size.queues)
            .map(|nth| {
                (id(&format!("que_{nth:04}")), some(1 + nth % 2).into_iter().map(Clause::has).collect())
            })
            .collect();
        let agents: Vec<AgentId> = (0..size.agents).map(|nth| id(&format!("agt_{nth:08}"))).collect();
        let mut logs = Self {
            now: Timestamp(1_800_000_000_000),
            agents,
            call: Call { routing_epoch: EPOCH, ..samples::call("one") },
            queues,
            positions: [0; 3],
            contact_count: 0,
            token: 0,
        };
        let operator = Operator { waiting_count_max: size.room, ..samples::operator() };
        let mut facts = vec![revision(1, 0), DirectoryFact::OperatorDefined(operator)];
        facts.extend(logs.queues.iter().map(|(queue_id, required)| logs.queue(queue_id, required)));
        for agent_id in &logs.agents {
            facts.push(DirectoryFact::AgentDefined(Agent {
                skills: some(SKILLS_OF_AGENT).into_iter().map(SkillLevel::whole).collect(),
                ..Agent::new(agent_id.clone(), CELL)
            }));
        }
        let mut router = Router::new(CELL);
        let defined = Input::directory([&record(logs.now.0, 0, facts)]);
        router.handle(logs.now, defined);
        let lease = logs.agents_record(vec![leased(&logs.call.node_id, 3, "127.0.0.1:1")]);
        router.handle(logs.now, lease);
        for nth in 0..logs.agents.len() {
            // One after the other, so that one is idle longer than the next.
            logs.now = logs.now + Millis(1);
            let input = logs.comes(nth);
            router.handle(logs.now, input);
        }
        router.handle(logs.now, Input::Taken { owner: logs.call.node_id.clone(), epoch: EPOCH });
        router.handle(logs.now, Input::CaughtUp);
        (router, logs)
    }

    fn queue(&self, queue_id: &QueueId, required: &[Clause]) -> DirectoryFact {
        DirectoryFact::QueueDefined(Queue {
            required_skills: required.to_vec(),
            ..Queue::new(queue_id.clone(), self.call.company_id.clone())
        })
    }

    fn position(&mut self, log: usize) -> u64 {
        self.positions[log] += 1;
        self.positions[log]
    }

    fn agents_record(&mut self, facts: Vec<AgentFact>) -> Input {
        let position = self.position(0);
        let outcome = record(self.now.0, position, facts);
        Input::Agents { cell: CELL, position: Position(position), outcome }
    }

    fn contacts_record(&mut self, fact: ContactFact) -> Input {
        let position = self.position(1);
        let outcome = record(self.now.0, position, [fact]);
        Input::Contacts { position: Position(position), outcome }
    }

    /// An agent signs in, has a telephone and becomes ready.
    fn comes(&mut self, nth: usize) -> Input {
        let agent_id = self.agents[nth].clone();
        let registered = registered(&agent_id, &self.call.node_id);
        self.agents_record(vec![signed_in(&agent_id), registered, AgentFact::AgentBecameReady { agent_id }])
    }

    /// A contact comes to some queue.
    pub fn arrives(&mut self, rng: &mut Rng) -> Input {
        self.contact_count += 1;
        let (queue_id, required_skills) = self.queues[rng.index(self.queues.len())].clone();
        let call = Call {
            contact_id: id(&format!("ctc_{:010}", self.contact_count)),
            queue_id,
            enqueued_at: self.now,
            required_skills,
            ..self.call.clone()
        };
        self.contacts_record(call.requested())
    }

    /// Agent-state grants a reservation, and says so in its log.
    pub fn grants(
        &mut self,
        contact_id: ContactId,
        queue_id: QueueId,
        agent_id: AgentId,
        offer_id: OfferId,
    ) -> (Call, Input) {
        self.token += 1;
        let call = Call { contact_id, queue_id, agent_id, offer_id, token: self.token, ..self.call.clone() };
        let input = self.agents_record(vec![call.reserved()]);
        (call, input)
    }

    /// The agent answers: the facts of agent-state and of the media node.
    pub fn answers(&mut self, call: &Call) -> [Input; 2] {
        [self.agents_record(vec![call.accepted()]), self.contacts_record(call.connected())]
    }

    /// A conversation ends: the facts of the media node and of agent-state, after which the agent is free.
    pub fn ends(&mut self, call: &Call) -> [Input; 2] {
        let (ended, released) =
            (call.ended(ContactEndCause::Completed), call.released(ReleaseOutcome::Completed));
        [self.contacts_record(ended), self.agents_record(vec![released])]
    }
}
