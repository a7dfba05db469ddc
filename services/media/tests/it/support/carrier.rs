//! A queue with exits to external numbers, and the carrier of the operator's trunk.

use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;

use super::ua::Ua;
use super::{World, flow, id, number, sales};

pub const OUTSIDE: &str = "4930555555";

/// An operator whose trunk leads to this carrier.
pub fn operator_with(carrier: &Ua) -> Operator {
    operator_at(carrier.address.to_string())
}

fn operator_at(address: String) -> Operator {
    Operator { trunks: vec![Trunk::new(id("trk_carrier"), address)], ..samples::operator() }
}

/// Defines the trunk, and a queue in which callers may press these keys.
pub async fn define_ways_out(world: &World, carrier: &Ua, keys: Vec<(&str, Destination)>) {
    define_ways_to(world, carrier.address.to_string(), keys).await;
}

/// The same with the address of the trunk.
pub async fn define_ways_to(world: &World, address: String, keys: Vec<(&str, Destination)>) {
    let exit = |(key, to): (&str, Destination)| {
        let when = ExitCause::Key(key.parse().unwrap());
        Exit { when, after_ms: Millis::ZERO, to }
    };
    let plan = QueuePlan { exits: keys.into_iter().map(exit).collect(), ..QueuePlan::default() };
    let quiet = Flow { greeting_prompt: String::new(), ..flow("outside", "outside") };
    world
        .define(vec![
            samples::revision(2, 0),
            DirectoryFact::OperatorDefined(operator_at(address)),
            DirectoryFact::QueueDefined(Queue { queue_id: id("que_outside"), plan, ..sales() }),
            DirectoryFact::FlowDefined(quiet),
            number(OUTSIDE, "outside"),
        ])
        .await;
}
