//! Writes histories for the tests.

use std::collections::BTreeMap;

use trunkline_billing_rules::{Meter, Terms, Work, rate};
use trunkline_invariants::History;
use trunkline_model::facts::{
    AgentFact, CallFailure, ContactFact, Contract, Delivered, DequeueReason, DirectoryFact, FlowOutReason,
    LogFact, OfferEnd, Outcome, Queue, ReleaseOutcome, RoutingFact, UsageUnit, WayOut,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, Call, id, phone, revision, signed_in};
use trunkline_model::vocabulary::{
    AgentId, CallbackTerms, CalledFirst, CallingHours, CapacityLimit, Cell, ContactEndCause, ContactId,
    Destination, Epoch, InputPosition, LogName, Millis, NodeId, Position, QueueId, QueuePlan, Ring, Step,
    Timestamp,
};

pub const CELL: Cell = Cell(0);

pub fn contact(n: u32) -> ContactId {
    id(&format!("ctc_c{n}"))
}
pub fn agent(n: u32) -> AgentId {
    id(&format!("agt_a{n}"))
}
pub fn queue() -> QueueId {
    id("que_orders")
}
pub fn node() -> NodeId {
    id("nod_one")
}
/// A contact, an offer of it, and the agent who gets that.
pub fn call(c: u32, o: u32, a: u32) -> Call {
    Call {
        priority: 10,
        offer_id: id(&format!("ofr_o{o}")),
        agent_id: agent(a),
        token: u64::from(o),
        routing_epoch: Epoch(5),
        ..samples::call(&format!("c{c}"))
    }
}

#[derive(Default)]
pub struct HistoryBuilder {
    pub history: History,
    facts: samples::FactRecorder,
    positions: BTreeMap<LogName, u64>,
}

impl HistoryBuilder {
    pub fn record<F: LogFact>(&mut self, at: i64, facts: Vec<F>) -> (Cell, Delivered<F>) {
        let position = self.positions.entry(F::LOG).or_default();
        *position += 1;
        let position = Position(*position);
        let outcome = Outcome { epoch: Epoch(5), ..self.facts.outcome(at, facts) };
        (CELL, Delivered { position, lane: format!("{}/0", F::LOG), outcome })
    }

    /// Simulates a fact that was written but reached no log.
    pub fn lose<F: LogFact>(&mut self, at: i64, fact: F) {
        let _ = self.facts.write(at, fact);
    }

    pub fn directory(&mut self, at: i64, facts: Vec<DirectoryFact>) {
        let record = self.record(at, facts);
        self.history.directory.push(record);
    }
    pub fn contacts(&mut self, at: i64, facts: Vec<ContactFact>) {
        let record = self.record(at, facts);
        self.history.contacts.push(record);
    }
    pub fn routing(&mut self, at: i64, facts: Vec<RoutingFact>) {
        let record = self.record(at, facts);
        self.history.routing.push(record);
    }
    pub fn agents(&mut self, at: i64, facts: Vec<AgentFact>) {
        let record = self.record(at, facts);
        self.history.agents.push(record);
    }

    pub fn define(&mut self) {
        let contract = |unit: UsageUnit, name: &str| {
            DirectoryFact::ContractDefined(Contract { unit, ..samples::contract(name) })
        };
        let queue = Queue {
            priority: 10,
            offer_timeout_ms: Millis(20_000),
            wrap_up_ms: Millis(10_000),
            miss_count_max: 3,
            ..samples::queue("orders")
        };
        let facts = vec![
            revision(1, 0),
            DirectoryFact::OperatorDefined(samples::operator()),
            DirectoryFact::CompanyDefined(samples::company("aurora")),
            DirectoryFact::QueueDefined(queue),
            contract(UsageUnit::TalkTime, "talk"),
            contract(UsageUnit::WorkTime, "work"),
        ];
        self.directory(0, facts);
    }

    pub fn sign_in(&mut self, at: i64, n: u32) {
        self.agents(at, vec![signed_in(&agent(n))]);
        self.agents(at, vec![AgentFact::AgentBecameReady { agent_id: agent(n) }]);
    }

    pub fn arrive(&mut self, at: i64, n: u32) {
        let call = Call { enqueued_at: Timestamp(at), ..call(n, 0, 0) };
        self.contacts(at, vec![call.arrived(), call.requested()]);
        self.routing(at, vec![call.queued()]);
    }

    pub fn offer(&mut self, at: i64, c: u32, o: u32, a: u32) {
        self.agents(at, vec![reserved(c, o, a, at + 20_000)]);
        self.routing(at, vec![offer_made(c, o, a)]);
    }

    pub fn unanswered(&mut self, at: i64, c: u32, o: u32, a: u32) {
        self.agents(at, vec![call(c, o, a).released(ReleaseOutcome::Unanswered)]);
        self.routing(at, vec![call(c, o, a).missed(OfferEnd::Unanswered)]);
    }

    pub fn answer(&mut self, at: i64, c: u32, o: u32, a: u32) {
        let call = call(c, o, a);
        self.agents(at, vec![call.accepted()]);
        self.contacts(at, vec![call.connected()]);
        self.routing(at, vec![call.taken(), call.dequeued(DequeueReason::Answered)]);
    }

    pub fn hang_up(&mut self, at: i64, c: u32, o: u32, a: u32) {
        let call = call(c, o, a);
        self.contacts(at, vec![call.disconnected(), call.ended(ContactEndCause::Completed)]);
        self.agents(at, vec![call.released(ReleaseOutcome::Completed), call.wrapping_up(1)]);
        self.agents(at + 10_000, vec![call.wrapped_up()]);
    }

    /// Prices what the logs hold, as billing does.
    pub fn bill(&mut self) {
        let mut terms = Terms::default();
        for (_, record) in &self.history.directory {
            record.outcome.facts.iter().for_each(|it| terms.fold(it));
        }
        let mut meter = Meter::default();
        let mut work: Vec<Work> = Vec::new();
        for (_, record) in &self.history.contacts {
            work.extend(record.outcome.facts.iter().flat_map(|it| meter.fold_contact(it)));
        }
        for (_, record) in &self.history.agents {
            work.extend(meter.fold_agents(&record.outcome));
        }
        let consumed = [LogName::Contacts, LogName::Agents].map(|log| InputPosition {
            log,
            cell: CELL,
            position: Position(self.positions[&log]),
        });
        for work in work {
            let mut record = self.record(work.ended_at.0, rate(&terms, &work));
            record.1.outcome.consumed = consumed.to_vec();
            self.history.billing.push(record);
        }
    }
}

pub fn queue_requested(n: u32, visit: u32, at: i64) -> ContactFact {
    Call { visit, enqueued_at: Timestamp(at), ..call(n, 0, 0) }.requested()
}
pub fn abandoned(n: u32) -> ContactFact {
    call(n, 0, 0).abandoned()
}
pub fn flowed_out(n: u32, visit: u32, reason: FlowOutReason) -> ContactFact {
    Call { visit, ..call(n, 0, 0) }.flowed_out(reason)
}
pub fn ended(n: u32, cause: ContactEndCause) -> ContactFact {
    call(n, 0, 0).ended(cause)
}
/// A callback with at most two attempts within a minute.
pub fn callback_promised(n: u32) -> ContactFact {
    ContactFact::CallbackPromised {
        contact_id: contact(n),
        company_id: id("cmp_aurora"),
        queue_id: queue(),
        visit: 1,
        number: phone("+4930111111"),
        time_zone: "UTC".into(),
        terms: CallbackTerms {
            prompt: String::new(),
            first: CalledFirst::Agent,
            attempts_max: 2,
            retry_ms: Millis(10_000),
            ring_ms: Millis(20_000),
            within_ms: Millis(60_000),
            hours: CallingHours::ALWAYS,
            trunk_id: None,
        },
        due_at: None,
        owner: None,
    }
}
pub fn callback_begun(n: u32, attempt: u32) -> ContactFact {
    let leg_id = id(&format!("leg_back-{attempt}"));
    ContactFact::CallbackBegun { contact_id: contact(n), leg_id, attempt }
}
pub fn callback_failed(n: u32, reason: CallFailure) -> ContactFact {
    ContactFact::CallbackFailed {
        contact_id: contact(n),
        leg_id: id("leg_one"),
        reason,
        rang_ms: Millis(5_000),
    }
}
pub fn outside_connected(n: u32) -> ContactFact {
    ContactFact::OutsideConnected {
        contact_id: contact(n),
        company_id: id("cmp_aurora"),
        queue_id: queue(),
        visit: 1,
        leg_id: id("leg_one"),
        rang_ms: Millis(0),
        dialog: None,
    }
}
/// There was no room in its queue.
pub fn turned_away(n: u32, visit: u32) -> RoutingFact {
    RoutingFact::ContactTurnedAway {
        contact_id: contact(n),
        queue_id: queue(),
        visit,
        node_id: node(),
        waiting_count: 5,
        way_out: WayOut { reason: FlowOutReason::QueueFull, to: Destination::end() },
        room: CapacityLimit::Queue,
    }
}
pub fn offer_made(c: u32, o: u32, a: u32) -> RoutingFact {
    call(c, o, a).offered()
}
/// An offer beside which others may ring.
pub fn offer_made_to_many(c: u32, o: u32, a: u32, its_round: u32) -> RoutingFact {
    let mut fact = offer_made(c, o, a);
    if let RoutingFact::OfferMade { round, ring_many, .. } = &mut fact {
        (*round, *ring_many) = (its_round, true);
    }
    fact
}
/// A new plan that changes how many phones may ring for the contact.
pub fn replanned(c: u32, ring: Ring) -> RoutingFact {
    planned(c, QueuePlan { ring, ..QueuePlan::default() })
}
/// The contact is sent to another queue, and has not gone.
pub fn sent_on(c: u32) -> RoutingFact {
    let step = Step { to: Some(Destination::Queue(queue())), ..Step::default() };
    planned(c, QueuePlan { steps: vec![step], ..QueuePlan::default() })
}
fn planned(c: u32, plan: QueuePlan) -> RoutingFact {
    RoutingFact::ContactReplanned {
        contact_id: contact(c),
        queue_id: queue(),
        visit: 1,
        priority: 10,
        required_skills: vec![],
        plan,
        waited_ms: Millis(1),
        author: "ada".into(),
        reason: "test".into(),
    }
}
pub fn reserved(c: u32, o: u32, a: u32, expires_at: i64) -> AgentFact {
    Call { expires_at: Timestamp(expires_at), ..call(c, o, a) }.reserved()
}
pub fn accepted(c: u32, o: u32, a: u32) -> AgentFact {
    call(c, o, a).accepted()
}
