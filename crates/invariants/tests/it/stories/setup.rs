//! The configuration of the simulated contact centre: a client with a tariff, and one with a single price for talk time.

use trunkline_agent_state_rules::{QueuePolicy, Roster};
use trunkline_directory_rules::Directory;
use trunkline_media_rules::{NextDestination, QueueTerms, Service};
use trunkline_model::facts::{Contract, DirectoryFact, Measure, Price, Queue, Tariff};
use trunkline_model::samples::{self, euros, id, phone};
use trunkline_model::vocabulary::{
    AgentId, CallbackTerms, CalledFirst, CallingHours, Cell, Destination, Exit, ExitCause, Key, Millis,
    Promise, QueueId, QueuePlan, Step, Timestamp,
};

/// Midnight at the end of March 2026 in Berlin, the operator's time zone.
pub const MONTH_END: Timestamp = Timestamp(1_774_994_400_000);
pub const OPENS_AT: Timestamp = Timestamp(MONTH_END.0 - 15 * 60_000);
/// The last call arrives before this.
pub const CLOSES_AT: Timestamp = Timestamp(MONTH_END.0 + 15 * 60_000);
pub const CODES: [&str; 2] = ["sale", "question"];

pub fn agents() -> [AgentId; 6] {
    ["anna", "ben", "cem", "dora", "emil", "fay"].map(|name| id(&format!("agt_{name}")))
}

pub fn queues() -> [QueueId; 3] {
    ["que_sales", "que_support", "que_orders"].map(id)
}

/// Sales overflows into support, which has no wrap-up. The keys 1 and 2 ask for a callback.
pub fn definitions() -> Vec<DirectoryFact> {
    let queue = |name, wrap_up_secs, steps| Queue {
        wrap_up_ms: Millis::from_secs(wrap_up_secs),
        miss_count_max: 0,
        plan: QueuePlan {
            steps,
            exits: vec![callback_exit(1, CalledFirst::Agent), callback_exit(2, CalledFirst::Caller)],
            ..QueuePlan::default()
        },
        ..samples::queue(name)
    };
    let to = Some(Destination::Queue(id("que_support")));
    let overflow = Step { after_ms: Millis::from_secs(12), to, ..Step::default() };
    let prices = vec![
        Price::new("minutes", Measure::ContactTime, euros("0.60")),
        Price::new("calls", Measure::Contacts, euros("1.00")),
    ];
    let tariff = Some(Box::new(Tariff { prices, ..Tariff::default() }));
    let mut facts = vec![
        samples::revision(1, 0),
        DirectoryFact::OperatorDefined(samples::operator()),
        DirectoryFact::CompanyDefined(samples::company("aurora")),
        DirectoryFact::CompanyDefined(samples::company("boreal")),
        DirectoryFact::QueueDefined(queue("sales", 25, vec![overflow])),
        DirectoryFact::QueueDefined(queue("support", 0, Vec::new())),
        DirectoryFact::QueueDefined(Queue {
            company_id: id("cmp_boreal"),
            ..queue("orders", 10, Vec::new())
        }),
        DirectoryFact::ContractDefined(Contract { tariff, ..samples::contract("aurora") }),
        DirectoryFact::ContractDefined(Contract {
            company_id: id("cmp_boreal"),
            ..samples::contract("boreal")
        }),
    ];
    let agent = |agent_id| DirectoryFact::AgentDefined(trunkline_model::facts::Agent::new(agent_id, Cell(0)));
    facts.extend(agents().map(agent));
    facts
}

fn callback_exit(digit: u8, first: CalledFirst) -> Exit {
    let terms = CallbackTerms {
        prompt: String::new(),
        first,
        attempts_max: 2,
        retry_ms: Millis::from_secs(60),
        ring_ms: Millis::from_secs(20),
        within_ms: Millis::from_secs(600),
        hours: CallingHours::ALWAYS,
        trunk_id: None,
    };
    let when = ExitCause::Key(Key::of_event(digit).unwrap());
    Exit { when, after_ms: Millis::ZERO, to: Destination::Callback(Box::new(terms)) }
}

pub fn roster(directory: &Directory) -> Roster {
    let policy = |queue: &Queue| {
        (queue.queue_id.clone(), QueuePolicy { wrap_up: queue.wrap_up_ms, ..QueuePolicy::default() })
    };
    Roster {
        revision: 1,
        agents: agents().map(|agent_id| (agent_id, Cell(0))).into(),
        queues: directory.last_queues(OPENS_AT).map(policy).collect(),
        ..Roster::default()
    }
}

pub fn service(directory: &Directory, queue_id: &QueueId) -> Box<Service> {
    let queue = directory.queue(queue_id, OPENS_AT).unwrap();
    Box::new(Service::straight(queue.company_id.clone(), QueueTerms::of(queue)))
}

pub fn promise(terms: CallbackTerms) -> Promise {
    Promise { number: phone("+4930111222"), time_zone: "UTC".to_owned(), terms, due_at: None, owner: None }
}

pub fn onward(directory: &Directory, to: Destination) -> NextDestination {
    match to {
        Destination::Queue(queue_id) => NextDestination::Queue(Box::new(service(directory, &queue_id).queue)),
        Destination::Callback(terms) => NextDestination::Callback(Box::new(promise(*terms))),
        Destination::End { prompt } => NextDestination::End { prompt },
        other => panic!("no queue here leads to {other:?}"),
    }
}
