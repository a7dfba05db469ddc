//! A queue with exits to external numbers, and the carrier of the operator's trunk.

use trunkline_media::sip::message::{Message, Method};
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;

use super::rtp::Rtp;
use super::ua::Ua;
use super::{Node, World, flow, id, number, sales};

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
async fn define_ways_to(world: &World, address: String, keys: Vec<(&str, Destination)>) {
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

/// A world whose callers reach an external number with the key 3, through the trunk at `address`.
pub async fn world_with_trunk(address: String) -> World {
    let world = World::new().await;
    let number = OutsideNumber {
        number: PhoneNumber::parse("+4930777777").unwrap(),
        trunk_id: None,
        ring_ms: Millis(30_000),
        otherwise: Destination::Queue(id("que_sales")),
    };
    define_ways_to(&world, address, vec![("3", Destination::Number(Box::new(number)))]).await;
    world
}

/// A caller presses 3. Returns what [`Node::caller`] does, and the INVITE that the carrier gets.
pub async fn sent_outside(
    world: &World,
    node: &Node,
    carrier: &mut Ua,
) -> (Ua, Rtp, Message, Message, Message) {
    carrier.peer = node.sip;
    let (caller, mut sound, invite, ok) = node.caller("4930111111", OUTSIDE, "sent-outside").await;
    world.fact("ContactQueueRequested").await;
    sound.press("3".parse().unwrap());
    (caller, sound, invite, ok, carrier.request(Method::Invite).await)
}
