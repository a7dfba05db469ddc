//! A router on a test bench. Its logs are lists, and its outputs are lines of text.

use std::ops::Range;

use super::*;
use trunkline_model::facts::*;
use trunkline_model::kernel::{Engine, restored, saved};
use trunkline_model::samples::{self, Call, id, leased, record, revision};
use trunkline_model::vocabulary::*;

pub(crate) const QUEUE: &str = "aurora";
pub(crate) const NODE: &str = "one";

/// One routing partition, the logs it reads, and all its outputs.
pub(crate) struct RouterFixture {
    pub router: Router,
    pub now: Timestamp,
    pub own: Vec<Outcome<RoutingFact>>,
    pub contacts: Vec<Outcome<ContactFact>>,
    pub agents: Vec<Outcome<AgentFact>>,
    pub directory: Vec<Outcome<DirectoryFact>>,
    pub outputs: Vec<Output>,
    lines: Vec<String>,
}

pub(crate) fn contact_id(name: &str) -> ContactId {
    ContactId::from_name(name).unwrap()
}
pub(crate) fn agent_id(name: &str) -> AgentId {
    AgentId::from_name(name).unwrap()
}
pub(crate) fn offer_id(name: &str) -> OfferId {
    OfferId::from_name(name).unwrap()
}
pub(crate) fn node_id(name: &str) -> NodeId {
    NodeId::from_name(name).unwrap()
}
/// Clauses from texts such as `german`, `german >= 5` or `german or not dutch`.
pub(crate) fn clauses(names: &[&str]) -> Vec<Clause> {
    let condition = |text: &str| match text.strip_prefix("not ") {
        Some(rest) => format!("not skl_{rest}"),
        None => format!("skl_{text}"),
    };
    let clause = |text: &str| text.split(" or ").map(condition).collect::<Vec<_>>().join(" or ");
    names.iter().map(|text| clause(text).parse().unwrap()).collect()
}
/// Skills from texts such as `german` or `german 7`.
pub(crate) fn skill_levels(names: &[&str]) -> Vec<SkillLevel> {
    names.iter().map(|name| format!("skl_{name}").parse().unwrap()).collect()
}

/// A queue whose offers ring for 15 s. An agent who missed a contact is offered it again after 30 s.
pub(crate) fn queue(name: &str) -> DirectoryFact {
    DirectoryFact::QueueDefined(samples::queue(name))
}

/// The same queue with room for `waiting_count_max` contacts.
pub(crate) fn queue_for(name: &str, waiting_count_max: u32) -> DirectoryFact {
    DirectoryFact::QueueDefined(Queue { waiting_count_max, ..samples::queue(name) })
}

pub(crate) fn queue_with(name: &str, plan: QueuePlan) -> DirectoryFact {
    DirectoryFact::QueueDefined(Queue { plan, ..samples::queue(name) })
}

pub(crate) fn agent(name: &str, skills: &[&str]) -> DirectoryFact {
    DirectoryFact::AgentDefined(Agent { skills: skill_levels(skills), ..samples::agent(name) })
}

pub(crate) fn call(name: &str) -> Call {
    Call { queue_id: id("que_aurora"), ..samples::call(name) }
}

/// The same call, with an offer of it to an agent.
fn offered(name: &str, offer: &str, agent: &str) -> Call {
    Call { offer_id: offer_id(offer), agent_id: agent_id(agent), ..call(name) }
}

pub(crate) fn requested(name: &str, priority: i32, at: Timestamp, skills: &[&str]) -> ContactFact {
    Call { priority, enqueued_at: at, required_skills: clauses(skills), ..call(name) }.requested()
}

/// A contact that comes to the queue of this name.
pub(crate) fn to_queue(name: &str, queue: &str, at: Timestamp) -> ContactFact {
    again(name, 1, queue, at)
}

/// The same contact on another visit.
pub(crate) fn again(name: &str, visit: u32, queue: &str, at: Timestamp) -> ContactFact {
    Call { queue_id: id(&format!("que_{queue}")), visit, enqueued_at: at, ..call(name) }.requested()
}

pub(crate) fn overflowed(name: &str) -> ContactFact {
    call(name).flowed_out(FlowOutReason::Overflowed)
}

pub(crate) fn abandoned(name: &str) -> ContactFact {
    call(name).abandoned()
}

pub(crate) fn flowed_out(name: &str) -> ContactFact {
    call(name).flowed_out(FlowOutReason::QueueFull)
}

pub(crate) fn connected(name: &str, offer: &str, agent: &str) -> ContactFact {
    offered(name, offer, agent).connected()
}

pub(crate) fn declined(name: &str, offer: &str, agent: &str) -> ContactFact {
    offered(name, offer, agent).declined()
}

pub(crate) fn unanswered(name: &str, offer: &str, agent: &str) -> ContactFact {
    offered(name, offer, agent).unanswered()
}

pub(crate) fn ended(name: &str) -> ContactFact {
    call(name).ended(ContactEndCause::MediaLost)
}

pub(crate) fn registered(name: &str) -> AgentFact {
    samples::registered(&agent_id(name), &node_id(NODE))
}

pub(crate) fn unregistered(name: &str) -> AgentFact {
    samples::unregistered(&agent_id(name))
}

pub(crate) fn signed_in(name: &str) -> AgentFact {
    samples::signed_in(&agent_id(name))
}

pub(crate) fn ready(name: &str) -> AgentFact {
    AgentFact::AgentBecameReady { agent_id: agent_id(name) }
}

pub(crate) fn signed_out(name: &str) -> AgentFact {
    samples::signed_out(&agent_id(name))
}

pub(crate) fn not_ready(name: &str) -> AgentFact {
    AgentFact::AgentBecameNotReady { agent_id: agent_id(name), reason: "lunch".to_owned(), until: None }
}

pub(crate) fn reserved(name: &str, offer: &str, contact: &str, token: u64, routing_epoch: u64) -> AgentFact {
    Call { token, routing_epoch: Epoch(routing_epoch), ..offered(contact, offer, name) }.reserved()
}

pub(crate) fn released(
    name: &str,
    offer: &str,
    contact: &str,
    token: u64,
    outcome: ReleaseOutcome,
) -> AgentFact {
    Call { token, ..offered(contact, offer, name) }.released(outcome)
}

pub(crate) fn accepted(name: &str, offer: &str, contact: &str, token: u64) -> AgentFact {
    Call { token, ..offered(contact, offer, name) }.accepted()
}

pub(crate) fn node_granted(epoch: u64) -> AgentFact {
    leased(&node_id(NODE), epoch, &format!("{NODE}:1"))
}

pub(crate) fn node_lapsed(epoch: u64) -> AgentFact {
    AgentFact::LeaseLapsed {
        resource: format!("media/nod_{NODE}"),
        holder: node_id(NODE),
        epoch: Epoch(epoch),
    }
}

impl RouterFixture {
    /// A partition that is taken under `epoch` and has caught up. Its logs hold only these definitions and
    /// one media node.
    pub(crate) fn new(epoch: u64, definitions: Vec<DirectoryFact>) -> Self {
        let mut bench = Self::empty();
        bench.define(std::iter::once(revision(1, 0)).chain(definitions).collect());
        bench.tell_agents(vec![node_granted(1)]);
        bench.take(epoch);
        bench.lines.clear();
        bench
    }

    fn empty() -> Self {
        Self {
            router: Router::new(Cell(0)),
            now: Timestamp(0),
            own: Vec::new(),
            contacts: Vec::new(),
            agents: Vec::new(),
            directory: Vec::new(),
            outputs: Vec::new(),
            lines: Vec::new(),
        }
    }

    fn take(&mut self, epoch: u64) {
        self.give(Input::Taken { owner: node_id("owner"), epoch: Epoch(epoch) });
        self.give(Input::CaughtUp);
    }

    /// The partition after its owner died and another node took it. The new owner begins with a snapshot from the
    /// middle of the logs, and reads what came since.
    pub(crate) fn restarted(self, epoch: u64) -> Self {
        let mut bench = Self::empty();
        bench.now = self.now;
        let (own, agents) = (self.own.len() / 2, self.agents.len() / 2);
        let read = |router: &mut Router, own: Range<usize>, agents: Range<usize>| {
            for outcome in &self.own[own] {
                router.handle(self.now, Input::Own(outcome.clone()));
            }
            for index in agents {
                let (position, outcome) = (Position(index as u64), self.agents[index].clone());
                router.handle(self.now, Input::Agents { cell: Cell(0), position, outcome });
            }
        };
        read(&mut bench.router, 0..own, 0..agents);
        let bytes = saved(&bench.router);
        let before = std::mem::replace(&mut bench.router, restored(&bytes).expect("a router"));
        assert_eq!(bench.router.state_hash(), before.state_hash());
        assert!(saved(&bench.router) == bytes);
        read(&mut bench.router, own..self.own.len(), agents..self.agents.len());
        bench.own = self.own;
        bench.give(Input::directory(&self.directory));
        (bench.directory, bench.agents) = (self.directory, self.agents);
        bench.give(Input::Taken { owner: node_id("owner"), epoch: Epoch(epoch) });
        // From the start: the router knows from its own log which records it has consumed, and skips them.
        for (index, outcome) in self.contacts.iter().enumerate() {
            let position = Position(index as u64);
            bench.give(Input::Contacts { position, outcome: outcome.clone() });
        }
        bench.contacts = self.contacts;
        bench.give(Input::CaughtUp);
        bench
    }

    pub(crate) fn give(&mut self, input: Input) {
        self.router.handle(self.now, input);
        self.take_outputs();
    }

    /// Collects the outputs of a supervisor command.
    pub(crate) fn take_outputs(&mut self) {
        while let Some(output) = self.router.poll() {
            self.lines.extend(lines(&output));
            if let Output::Append(outcome) = &output {
                self.own.push(outcome.clone());
            }
            self.outputs.push(output);
        }
    }

    pub(crate) fn define(&mut self, facts: Vec<DirectoryFact>) {
        let outcome = record(self.now.0, self.directory.len() as u64, facts);
        self.directory.push(outcome);
        self.give(Input::directory(&self.directory));
    }

    pub(crate) fn tell_agents(&mut self, facts: Vec<AgentFact>) {
        let position = Position(self.agents.len() as u64);
        let outcome = record(self.now.0, self.agents.len() as u64, facts);
        self.agents.push(outcome.clone());
        self.give(Input::Agents { cell: Cell(0), position, outcome });
    }

    pub(crate) fn tell_contacts(&mut self, facts: Vec<ContactFact>) {
        let position = Position(self.contacts.len() as u64);
        let outcome = record(self.now.0, self.contacts.len() as u64, facts);
        self.contacts.push(outcome.clone());
        self.give(Input::Contacts { position, outcome });
    }

    /// Appends to the agents log without telling the router.
    pub(crate) fn log_agents(&mut self, facts: Vec<AgentFact>) {
        self.agents.push(record(self.now.0, self.agents.len() as u64, facts));
    }

    /// Appends to the contacts log without telling the router.
    pub(crate) fn log_contacts(&mut self, facts: Vec<ContactFact>) {
        self.contacts.push(record(self.now.0, self.contacts.len() as u64, facts));
    }

    /// An agent signs in, registers a phone and becomes ready.
    pub(crate) fn comes(&mut self, name: &str) {
        self.tell_agents(vec![signed_in(name), registered(name), ready(name)]);
    }

    pub(crate) fn queues(&mut self, name: &str, skills: &[&str]) {
        let fact = requested(name, 0, self.now, skills);
        self.tell_contacts(vec![fact]);
    }

    pub(crate) fn granted(&mut self, offer: &str, token: u64) {
        self.give(Input::ReservationsAnswered { answers: vec![(offer_id(offer), Ok(token))] });
    }

    pub(crate) fn refused(&mut self, offer: &str, code: &str) {
        self.give(Input::ReservationsAnswered { answers: vec![(offer_id(offer), Err(code.to_owned()))] });
    }

    /// Lets time pass, and wakes the router whenever a timer is due.
    pub(crate) fn wait(&mut self, span: Millis) {
        let until = self.now + span;
        while let Some(at) = self.router.next_timeout().filter(|at| *at <= until) {
            self.now = self.now.max(at);
            self.give(Input::Tick);
        }
        self.now = until;
    }

    /// The router's outputs since the last call, one line each.
    pub(crate) fn told(&mut self) -> String {
        std::mem::take(&mut self.lines).iter().map(|line| format!("{line}\n")).collect()
    }

    pub(crate) fn last_offer(&self) -> OfferCommand {
        let offer = self.outputs.iter().rev().find_map(|output| match output {
            Output::Offer(command) => Some(command.clone()),
            _ => None,
        });
        offer.unwrap()
    }
}

fn lines(output: &Output) -> Vec<String> {
    match output {
        Output::Append(outcome) if outcome.facts.is_empty() => vec!["consumed".to_owned()],
        Output::Append(outcome) => outcome.facts.iter().map(|fact| fact_line(&fact.fact)).collect(),
        Output::Reserve(wishes) => wishes
            .iter()
            .map(|it| {
                format!(
                    "→ reserve {} for {} until {}: {}",
                    it.agent_id, it.contact_id, it.expires_at.0, it.offer_id
                )
            })
            .collect(),
        Output::Offer(it) => vec![format!("→ offer {} of {} to {}", it.offer_id, it.contact_id, it.agent_id)],
        Output::TurnAway(it) => match &it.way_out {
            WayOut { reason: FlowOutReason::QueueDrained, .. } => {
                vec![format!("→ turn away {} from a drained queue", it.contact_id)]
            }
            WayOut { to, .. } if *to == Destination::end() => {
                vec![format!("→ turn away {} at {}", it.contact_id, it.address)]
            }
            WayOut { to, .. } => vec![format!("→ send {} to {to} at {}", it.contact_id, it.address)],
        },
        Output::Cancel(it) => vec![format!("→ cancel {}", it.offer_id)],
        Output::Release(it) => vec![format!("→ release {} token {}", it.agent_id, it.token)],
    }
}

fn fact_line(fact: &RoutingFact) -> String {
    match fact {
        RoutingFact::ContactQueued { contact_id, place, wanted: None, .. } => {
            format!("queued {contact_id} at {place}")
        }
        RoutingFact::ContactQueued { contact_id, place, wanted: Some(it), .. } => {
            format!("queued {contact_id} at {place}, wants {} until {}", it.agent_id, it.until.0)
        }
        RoutingFact::AgentWanted { contact_id, wanted, author, .. } => {
            format!("{contact_id} wants {} until {} by {author}", wanted.agent_id, wanted.until.0)
        }
        RoutingFact::ContactOpened { contact_id, agent_id, reason, .. } => {
            format!("opened {contact_id}, not {agent_id} alone: {}", reason.as_str())
        }
        RoutingFact::ContactReplanned {
            contact_id, priority, required_skills, waited_ms, author, ..
        } => {
            let needs: Vec<String> = required_skills.iter().map(ToString::to_string).collect();
            let waited_s = waited_ms.0 / 1_000;
            let needs = needs.join(", ");
            format!(
                "replanned {contact_id} after {waited_s} s by {author}: priority {priority}, needs {needs}"
            )
        }
        RoutingFact::StepBegan { contact_id, step, priority, required_skills, waited_ms, .. } => {
            let needs: Vec<String> = required_skills.iter().map(ToString::to_string).collect();
            let waited_s = waited_ms.0 / 1_000;
            format!(
                "step {step} of {contact_id} after {waited_s} s: priority {priority}, needs {}",
                needs.join(", ")
            )
        }
        RoutingFact::ReservationRefused { agent_id, contact_id, reason, .. } => {
            format!("refused {agent_id} for {contact_id}: {reason}")
        }
        RoutingFact::OfferMade { contact_id, agent_id, round, passed_over, claim, .. } => {
            let over = passed_over.iter().map(|it| format!(", not {} ({})", it.agent_id, it.reason.as_str()));
            let claim = if *claim == Claim::InOrder { String::new() } else { format!(", {claim:?}") };
            format!("offered {contact_id} to {agent_id}, round {round}{}{claim}", over.collect::<String>())
        }
        RoutingFact::OfferAccepted { contact_id, agent_id, .. } => {
            format!("accepted {contact_id} by {agent_id}")
        }
        RoutingFact::OfferEnded { offer_id, end, .. } => format!("ended {offer_id} {end:?}"),
        RoutingFact::ContactDequeued { contact_id, reason, .. } => format!("left {contact_id} {reason:?}"),
        RoutingFact::ContactTurnedAway { contact_id, waiting_count, way_out, room, .. } => {
            match way_out.reason {
                FlowOutReason::QueueFull if *room != CapacityLimit::Queue => {
                    format!("turned away {contact_id}, {waiting_count} wait in its {room:?}")
                }
                FlowOutReason::QueueFull | FlowOutReason::QueueDrained => {
                    format!("turned away {contact_id}, {waiting_count} wait")
                }
                reason => format!("turned away {contact_id}, {waiting_count} wait: {}", reason.as_str()),
            }
        }
        RoutingFact::QueueSwitched { queue_id, mode, author, .. } => {
            format!("{queue_id} is {} by {author}", mode.as_str())
        }
        RoutingFact::CallbackArranged { queue_id, callback_id, .. } => {
            format!("{queue_id} will call back by {callback_id}")
        }
        RoutingFact::PartitionTaken { epoch, .. } => format!("taken {epoch}"),
    }
}
