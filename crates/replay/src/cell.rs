//! One routing partition with stubs around it: an agent-state that grants every request, and a media node that connects at once.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use trunkline_model::facts::{
    self, AgentFact, ContactFact, DirectoryFact, LogFact, Meta, Outcome, Recorded, ReleaseOutcome, WrapUpMode,
};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{
    self, AgentId, Channel, Clause, CompanyId, ContactEndCause, ContactId, Destination, DeviceId, Epoch,
    EventId, IdError, LegId, Millis, NodeId, OfferId, Party, Position, QueueId, SessionId, SkillId,
    SkillLevel, Timestamp,
};
use trunkline_routing_rules::{ExpectedWait, Input, Output, ReservationRequest, Router};

use crate::day::{Call, Day};

const CELL: vocabulary::Cell = vocabulary::Cell(0);
const EPOCH: Epoch = Epoch(1);

#[derive(Debug, Clone, Copy)]
pub(crate) struct AnsweredCall {
    pub at: Timestamp,
    pub call: usize,
    pub agent: usize,
}

/// A conversation under way.
struct Talk {
    queue_id: QueueId,
    offer_id: OfferId,
    agent: usize,
    token: u64,
}

pub(crate) struct Cell {
    router: Router,
    now: Timestamp,
    company: CompanyId,
    node: NodeId,
    queues: Vec<facts::Queue>,
    agents: Vec<AgentId>,
    agent_places: BTreeMap<AgentId, usize>,
    talks: BTreeMap<usize, Talk>,
    wrap_ups: BTreeMap<usize, OfferId>,
    agents_position: u64,
    contacts_position: u64,
    token: u64,
    /// The calls that routing has sent away, until the day takes them.
    pub exits: Vec<QueueExit>,
}

/// A call that its queue sends away.
#[derive(Debug, Clone, Copy)]
pub(crate) struct QueueExit {
    pub at: Timestamp,
    pub call: usize,
    /// The index of its next queue, with the number of that visit; `None` when it leaves routing.
    pub next: Option<(usize, u32)>,
}

fn call_of(contact_id: &ContactId) -> Option<usize> {
    contact_id.as_str().rsplit('_').next()?.parse().ok()
}

fn id<T>(make: impl Fn(&str) -> Result<T, IdError>, name: &str) -> T {
    make(name).expect("1 to 60 small letters, digits and dashes are an id")
}

/// An id made from an index. Names cannot serve as ids: two names that differ only in characters invalid in an id would collide.
fn numbered<T>(make: impl Fn(&str) -> Result<T, IdError>, place: usize) -> T {
    id(make, &format!("{place:09}"))
}

fn contact_id(call: usize) -> ContactId {
    numbered(ContactId::from_name, call)
}

fn outcome<F: LogFact>(at: Timestamp, position: u64, facts: Vec<F>) -> Outcome<F> {
    let recorded = |(ordinal, fact): (usize, F)| Recorded {
        meta: Meta {
            event_id: id(EventId::from_name, &format!("{position}-{ordinal}")),
            cell: CELL,
            stream: fact.stream(),
            sequence: 1,
            occurred_at: at,
            recorded_at: at,
            correlation_id: fact.contact().cloned(),
            causation_id: None,
            traceparent: String::new(),
        },
        fact,
    };
    let facts = facts.into_iter().enumerate().map(recorded).collect();
    Outcome { epoch: EPOCH, consumed: Vec::new(), facts }
}

impl Cell {
    /// Creates the partition with the queues and agents of a day. No agent is signed in yet.
    pub(crate) fn new(day: &Day, now: Timestamp) -> Self {
        let named = day.queues.iter().map(|it| &it.skills).chain(day.agents.iter().map(|it| &it.skills));
        let named: BTreeSet<&String> = named.flatten().collect();
        let named: BTreeMap<&String, SkillId> =
            named.into_iter().zip(0..).map(|(name, nth)| (name, numbered(SkillId::from_name, nth))).collect();
        let skills = |names: &[String]| -> Vec<SkillId> {
            names.iter().filter_map(|name| named.get(name).cloned()).collect()
        };
        let needs =
            |names: &[String]| -> Vec<Clause> { skills(names).into_iter().map(Clause::has).collect() };
        let queues = day.queues.iter().enumerate().map(|(nth, it)| facts::Queue {
            required_skills: needs(&it.skills),
            wrap_up_mode: WrapUpMode::None,
            plan: day.plan.clone(),
            ..facts::Queue::new(numbered(QueueId::from_name, nth), id(CompanyId::from_name, "replayed"))
        });
        let agents = day.agents.iter().enumerate().map(|(nth, it)| facts::Agent {
            name: it.name.clone(),
            skills: skills(&it.skills).into_iter().map(SkillLevel::whole).collect(),
            ..facts::Agent::new(numbered(AgentId::from_name, nth), CELL)
        });
        Self::defined(Vec::new(), queues.collect(), agents.collect(), now)
    }

    /// Creates the partition from definitions of cell 0. A day's indexes refer to `queues` and `agents`.
    pub(crate) fn defined(
        others: Vec<DirectoryFact>,
        queues: Vec<facts::Queue>,
        agents: Vec<facts::Agent>,
        now: Timestamp,
    ) -> Self {
        let agent_ids: Vec<AgentId> = agents.iter().map(|it| it.agent_id.clone()).collect();
        let mut cell = Self {
            router: Router::new(CELL),
            now,
            company: id(CompanyId::from_name, "replayed"),
            node: id(NodeId::from_name, "replayed"),
            queues,
            agent_places: agent_ids.iter().cloned().zip(0..).collect(),
            agents: agent_ids,
            talks: BTreeMap::new(),
            wrap_ups: BTreeMap::new(),
            agents_position: 0,
            contacts_position: 0,
            token: 0,
            exits: Vec::new(),
        };
        let mut definitions = vec![DirectoryFact::RevisionApplied {
            revision: 1,
            author: "replay".to_owned(),
            effective_at: Timestamp(i64::MIN),
            source_sha256: String::new(),
        }];
        definitions.extend(others);
        definitions.extend(cell.queues.iter().cloned().map(DirectoryFact::QueueDefined));
        definitions.extend(agents.into_iter().map(DirectoryFact::AgentDefined));
        let outcome = outcome(now, 0, definitions);
        let mut heard = Vec::new();
        cell.give(Input::directory([&outcome]), &mut heard);
        let lease = AgentFact::LeaseGranted {
            resource: format!("media/{}", cell.node),
            holder: cell.node.clone(),
            epoch: EPOCH,
            expires_at: Timestamp(i64::MAX),
            address: "replayed:1".to_owned(),
        };
        cell.tell_agents(vec![lease], &mut heard);
        let owner = cell.node.clone();
        cell.give(Input::Taken { owner, epoch: EPOCH }, &mut heard);
        cell.give(Input::CaughtUp, &mut heard);
        cell
    }

    pub(crate) fn next_timeout(&self) -> Option<Timestamp> {
        self.router.next_timeout()
    }

    pub(crate) fn passes(&mut self, at: Timestamp, heard: &mut Vec<AnsweredCall>) {
        self.now = self.now.max(at);
        self.give(Input::Tick, heard);
    }

    /// An agent signs in and is ready.
    pub(crate) fn begins(&mut self, at: Timestamp, agent: usize, heard: &mut Vec<AnsweredCall>) {
        self.now = at;
        let agent_id = self.agents[agent].clone();
        let facts = vec![
            AgentFact::AgentSignedIn {
                agent_id: agent_id.clone(),
                session_id: id(SessionId::from_name, &at.0.to_string()),
                site_id: None,
            },
            AgentFact::DeviceRegistered {
                agent_id: agent_id.clone(),
                device_id: id(DeviceId::from_name, "replayed"),
                contact_uri: String::new(),
                node_id: self.node.clone(),
                expires_at: Timestamp(i64::MAX),
            },
            AgentFact::AgentBecameReady { agent_id },
        ];
        self.tell_agents(facts, heard);
    }

    /// An agent takes no more contacts.
    pub(crate) fn leaves(&mut self, at: Timestamp, agent: usize, heard: &mut Vec<AnsweredCall>) {
        self.now = at;
        let agent_id = self.agents[agent].clone();
        let fact = AgentFact::AgentBecameNotReady { agent_id, reason: "shift over".to_owned(), until: None };
        self.tell_agents(vec![fact], heard);
    }

    pub(crate) fn comes(&mut self, at: Timestamp, call: usize, it: &Call, heard: &mut Vec<AnsweredCall>) {
        self.now = at;
        self.requests(call, it, (it.queue, 1), it.priority, heard);
    }

    /// A call goes on to another queue, and keeps the time that it has waited.
    pub(crate) fn moves(
        &mut self,
        call: usize,
        it: &Call,
        next: (usize, u32),
        heard: &mut Vec<AnsweredCall>,
    ) {
        self.requests(call, it, next, self.queues[next.0].priority, heard);
    }

    fn requests(
        &mut self,
        call: usize,
        it: &Call,
        (queue, visit): (usize, u32),
        priority: i32,
        heard: &mut Vec<AnsweredCall>,
    ) {
        let queue = &self.queues[queue];
        let fact = ContactFact::ContactQueueRequested {
            contact_id: contact_id(call),
            company_id: queue.company_id.clone(),
            queue_id: queue.queue_id.clone(),
            visit,
            priority,
            enqueued_at: it.at - it.head_start,
            required_skills: queue.required_skills.clone(),
            node_id: self.node.clone(),
            caller_digest: None,
            owner: None,
            keeps_place: false,
            caller_absent: false,
        };
        self.tell_contacts(vec![fact], heard);
    }

    pub(crate) fn expected(&self, call: usize) -> Option<ExpectedWait> {
        self.router.expected_wait(&contact_id(call))
    }

    /// A caller abandons, or its queue sends it elsewhere; either way it leaves routing.
    pub(crate) fn gives_up(&mut self, at: Timestamp, call: usize, heard: &mut Vec<AnsweredCall>) {
        self.now = at;
        let ended = self.ended(call, ContactEndCause::Abandoned);
        self.tell_contacts(vec![ended], heard);
    }

    /// Ends a conversation. Its agent is free at once or after wrap-up; in the second case the agent is returned.
    pub(crate) fn hangs(
        &mut self,
        at: Timestamp,
        call: usize,
        wrap_up: Millis,
        heard: &mut Vec<AnsweredCall>,
    ) -> Option<usize> {
        self.now = at;
        let Talk { queue_id, offer_id, agent, token } = self.talks.remove(&call)?;
        let ended = self.ended(call, ContactEndCause::Completed);
        self.tell_contacts(vec![ended], heard);
        let released = AgentFact::ReservationReleased {
            agent_id: self.agents[agent].clone(),
            offer_id: offer_id.clone(),
            contact_id: contact_id(call),
            token,
            outcome: ReleaseOutcome::Completed,
        };
        if wrap_up == Millis::ZERO {
            self.tell_agents(vec![released], heard);
            return None;
        }
        let started = AgentFact::WrapUpStarted {
            agent_id: self.agents[agent].clone(),
            offer_id: offer_id.clone(),
            contact_id: contact_id(call),
            company_id: self.company.clone(),
            queue_id,
            ends_at: Some(at + wrap_up),
            channel: Channel::Voice,
        };
        self.tell_agents(vec![started, released], heard);
        self.wrap_ups.insert(call, offer_id);
        Some(agent)
    }

    /// A wrap-up is over.
    pub(crate) fn free(&mut self, at: Timestamp, agent: usize, call: usize, heard: &mut Vec<AnsweredCall>) {
        self.now = at;
        let Some(offer_id) = self.wrap_ups.remove(&call) else { return };
        let ended = AgentFact::WrapUpEnded {
            agent_id: self.agents[agent].clone(),
            offer_id,
            contact_id: contact_id(call),
            finished_by_agent: false,
            wrap_up_code: String::new(),
        };
        self.tell_agents(vec![ended], heard);
    }

    fn ended(&self, call: usize, cause: ContactEndCause) -> ContactFact {
        ContactFact::ContactEnded {
            contact_id: contact_id(call),
            company_id: Some(self.company.clone()),
            cause,
            by: Party::Caller,
            sip_status: None,
            rtp_received_count: 0,
            rtp_sent_count: 0,
        }
    }

    fn tell_agents(&mut self, facts: Vec<AgentFact>, heard: &mut Vec<AnsweredCall>) {
        let input = self.agents_record(facts);
        self.give(input, heard);
    }

    fn agents_record(&mut self, facts: Vec<AgentFact>) -> Input {
        self.agents_position += 1;
        let position = Position(self.agents_position);
        Input::Agents { cell: CELL, position, outcome: outcome(self.now, position.0, facts) }
    }

    fn tell_contacts(&mut self, facts: Vec<ContactFact>, heard: &mut Vec<AnsweredCall>) {
        let input = self.contacts_record(facts);
        self.give(input, heard);
    }

    fn contacts_record(&mut self, facts: Vec<ContactFact>) -> Input {
        self.contacts_position += 1;
        let position = Position(self.contacts_position);
        Input::Contacts { position, outcome: outcome(self.now, position.0, facts) }
    }

    /// Gives routing an input, and carries out all its outputs at once.
    fn give(&mut self, input: Input, heard: &mut Vec<AnsweredCall>) {
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            self.router.handle(self.now, input);
            while let Some(output) = self.router.poll() {
                match output {
                    Output::Reserve(wishes) => inputs.extend(self.grant(wishes)),
                    Output::Offer(offer) => {
                        let (contact_id, offer_id) = (offer.contact_id, offer.offer_id);
                        inputs.extend(self.connect(contact_id, offer_id, offer.agent_id, offer.token, heard));
                    }
                    Output::TurnAway(command) => {
                        let to = |it: &facts::Queue| matches!(&command.way_out.to, Destination::Queue(to) if *to == it.queue_id);
                        let next = self.queues.iter().position(to).map(|queue| (queue, command.visit + 1));
                        let at = self.now;
                        self.exits.extend(call_of(&command.contact_id).map(|call| QueueExit {
                            at,
                            call,
                            next,
                        }));
                    }
                    // Nothing here is lost or late, so there is nothing to take back.
                    Output::Append(_) | Output::Cancel(_) | Output::Release(_) => {}
                }
            }
        }
    }

    /// Grants every request: routing only requests free agents.
    fn grant(&mut self, wishes: Vec<ReservationRequest>) -> Vec<Input> {
        let mut answers = Vec::new();
        let mut reserved = Vec::new();
        for wish in wishes {
            self.token += 1;
            answers.push((wish.offer_id.clone(), Ok(self.token)));
            reserved.push(AgentFact::AgentReserved {
                agent_id: wish.agent_id,
                offer_id: wish.offer_id,
                contact_id: wish.contact_id,
                company_id: wish.company_id,
                queue_id: wish.queue_id,
                token: self.token,
                node_id: wish.node_id,
                routing_epoch: EPOCH,
                expires_at: wish.expires_at,
                channel: wish.channel,
            });
        }
        vec![self.agents_record(reserved), Input::ReservationsAnswered { answers }]
    }

    /// The agent answers as soon as it is called.
    fn connect(
        &mut self,
        contact_id: ContactId,
        offer_id: OfferId,
        agent_id: AgentId,
        token: u64,
        heard: &mut Vec<AnsweredCall>,
    ) -> Vec<Input> {
        let call = call_of(&contact_id);
        let (Some(call), Some(agent)) = (call, self.agent_places.get(&agent_id).copied()) else {
            return Vec::new();
        };
        let queue_id = self.router.book().waiting(&contact_id).map(|waiting| waiting.queue_id.clone());
        let Some(queue_id) = queue_id else { return Vec::new() };
        let talk = Talk { queue_id: queue_id.clone(), offer_id: offer_id.clone(), agent, token };
        self.talks.insert(call, talk);
        heard.push(AnsweredCall { at: self.now, call, agent });
        let accepted = AgentFact::ReservationAccepted {
            agent_id: agent_id.clone(),
            offer_id: offer_id.clone(),
            contact_id: contact_id.clone(),
            token,
        };
        let connected = ContactFact::ContactConnected {
            contact_id,
            company_id: self.company.clone(),
            queue_id,
            visit: 1,
            offer_id,
            agent_id,
            leg_id: id(LegId::from_name, "replayed"),
            waited_ms: Millis::ZERO,
        };
        vec![self.agents_record(vec![accepted]), self.contacts_record(vec![connected])]
    }
}
