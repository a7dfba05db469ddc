//! The contact centre of the random calls: a client with a tariff, and one with a single price for talk time.

use trunkline_model::facts::{Contract, DirectoryFact, Measure, Price, Queue, Tariff};
use trunkline_model::samples::{self, euros, id};
use trunkline_model::vocabulary::{
    AgentId, CalledFirst, Cell, Destination, Millis, QueueId, QueuePlan, Step,
};

use crate::business::cluster::setup::callback_exit;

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
