//! Anna's phone, and offers that ring there.

use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::OfferContactRequest;
use trunkline_model::facts::{AgentFact, ContactFact};
use trunkline_model::vocabulary::{ContactId, Timestamp};

use super::ua::Ua;
use super::{Node, World, id};

/// Anna's phone, registered without a REGISTER.
pub async fn phone(world: &World, node: &Node) -> Ua {
    let phone = Ua::new(node.sip).await;
    register(world, &phone).await;
    phone
}

pub async fn register(world: &World, phone: &Ua) {
    world
        .agent_state
        .tell(AgentFact::DeviceRegistered {
            agent_id: id("agt_anna"),
            device_id: id("dev_anna"),
            contact_uri: phone.uri("anna"),
            node_id: world.node_id.clone(),
            expires_at: Timestamp(i64::MAX),
        })
        .await;
}

pub fn offer(contact_id: &ContactId, number: u32, epoch: u64) -> OfferContactRequest {
    OfferContactRequest {
        offer_id: format!("ofr_{number}"),
        contact_id: contact_id.to_string(),
        agent_id: "agt_anna".to_owned(),
        token: 7,
        cell: 0,
        routing_epoch: epoch,
        expires_at_ms: i64::MAX,
        visit: 1,
        device_uri: String::new(),
    }
}

/// Offers the contact until the phone rings. The registration first has to pass through the log.
pub async fn offer_until_it_rings(
    world: &World,
    node: &mut Node,
    phone: &Ua,
    contact_id: &ContactId,
) -> Message {
    offer_in_visit(1, world, node, phone, contact_id).await
}

/// Offers the contact in a later visit until the phone rings.
pub async fn offer_in_visit(
    visit: u32,
    world: &World,
    node: &mut Node,
    phone: &Ua,
    contact_id: &ContactId,
) -> Message {
    for number in 1..200 {
        let offer = OfferContactRequest { visit, ..offer(contact_id, number, 1) };
        node.rpc.offer_contact(offer).await.unwrap();
        let failed = format!("ofr_{number}");
        let reached = tokio::select! {
            invite = phone.request(Method::Invite) => Some(invite),
            _ = world.facts_until("offer failed", |facts| facts.iter().any(|f| matches!(
                &f.fact, ContactFact::OfferFailed { offer_id, .. } if offer_id.as_str() == failed))) => None,
        };
        if let Some(invite) = reached {
            return invite;
        }
    }
    panic!("the phone never rang");
}
