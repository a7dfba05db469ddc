//! A conversation between a caller and Anna, with a carrier and the colleague Ben at hand.

use trunkline_media::MediaConfig;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::*;
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;

use super::carrier::operator_with;
use super::phone::offer;
use super::rtp::Rtp;
use super::ua::Ua;
use super::{ANNA_PASSWORD, Node, PATIENCE, SALES, World, id, names};

/// What each side says.
pub const CALLER: u8 = 0x21;
pub const ANNA: u8 = 0x35;
pub const OTHER: u8 = 0x47;

pub struct Desk {
    pub ua: Ua,
    pub sound: Rtp,
    /// The INVITE that media sent.
    pub ringing: Message,
}

/// A caller who talks to Anna.
pub struct Centre {
    pub world: World,
    pub node: Node,
    pub carrier: Ua,
    pub contact_id: ContactId,
    pub caller: Ua,
    pub invite: Message,
    pub ok: Message,
    pub sound: Rtp,
    pub anna: Desk,
    offers: u32,
}

pub async fn register(world: &World, node: &Node, name: &str) -> Ua {
    let ua = Ua::new(node.sip).await;
    let registered = AgentFact::DeviceRegistered {
        agent_id: id(&format!("agt_{name}")),
        device_id: id(&format!("dev_{name}")),
        contact_uri: format!("sip:{name}@{}", ua.address),
        node_id: world.node_id.clone(),
        expires_at: Timestamp(i64::MAX),
    };
    world.agent_state.tell(registered).await;
    ua
}

/// Routing offers the contact to an agent.
async fn offer_to(node: &mut Node, contact_id: &ContactId, ua: &Ua, name: &str, number: u32, visit: u32) {
    let request = OfferContactRequest {
        agent_id: format!("agt_{name}"),
        device_uri: format!("sip:{name}@{}", ua.address),
        visit,
        ..offer(contact_id, number, 1)
    };
    node.rpc.offer_contact(request).await.unwrap();
}

/// Offers the contact to an agent. Returns the INVITE at its phone.
async fn rings(
    node: &mut Node,
    contact_id: &ContactId,
    ua: &Ua,
    name: &str,
    number: u32,
    visit: u32,
) -> Message {
    offer_to(node, contact_id, ua, name, number, visit).await;
    ua.request(Method::Invite).await
}

async fn answers(ua: Ua, ringing: Message) -> Desk {
    let sound = ua.pick_up(&ringing, Rtp::new()).await;
    Desk { ua, sound, ringing }
}

impl Centre {
    pub async fn new() -> Self {
        Self::of(World::new().await, Vec::new()).await
    }

    /// With more definitions.
    pub async fn of(world: World, more: Vec<DirectoryFact>) -> Self {
        let carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
        let rule = |prefix: &str, allowed| CallRule { prefix: prefix.to_owned(), allowed };
        let call_rules = vec![rule("+49", true), rule("+49900", false)];
        let operator = Operator { call_rules, ..operator_with(&carrier) };
        let ben = Agent { skills: vec!["skl_sales".parse().unwrap()], ..samples::agent("ben") };
        let facts = vec![
            samples::revision(2, 0),
            DirectoryFact::OperatorDefined(operator),
            DirectoryFact::AgentDefined(ben),
        ];
        world.define([facts, more].concat()).await;
        // Agents' phones are outside the networks of the trunks.
        let config =
            MediaConfig { trunks: vec!["127.0.0.2".to_owned()], feature_keys: true, ..world.config() };
        // Before the start, so that the node has read it.
        let mut anna = Ua::new(carrier.peer).await;
        super::phone::register(&world, &anna).await;
        let mut node = world.start(config).await;
        anna.peer = node.sip;
        let (mut caller, mut sound) = (Ua::at("127.0.0.2", node.sip).await, Rtp::new());
        let (invite, ok) = caller.call_with("4930111111", SALES, "handed-on", sound.sdp()).await;
        sound.to(&ok);
        let contact_id = world.queued().await;
        let ringing = rings(&mut node, &contact_id, &anna, "anna", 1, 1).await;
        let mut anna = answers(anna, ringing).await;
        world.fact("ContactConnected").await;
        assert!(sound.reaches(&anna.sound, CALLER) && anna.sound.reaches(&sound, ANNA));
        let mut carrier = carrier;
        carrier.peer = node.sip;
        Self { world, node, carrier, contact_id, caller, invite, ok, sound, anna, offers: 1 }
    }

    pub async fn offer_to_ben(&mut self, ben: &Ua, visit: u32) -> Message {
        self.offers += 1;
        rings(&mut self.node, &self.contact_id, ben, "ben", self.offers, visit).await
    }

    /// An offer to Ben, whose phone has a call for the contact already.
    pub async fn offer_without_invite(&mut self, ben: &Ua, visit: u32) {
        self.offers += 1;
        offer_to(&mut self.node, &self.contact_id, ben, "ben", self.offers, visit).await;
    }

    pub async fn ben_answers(&mut self, ben: Ua, visit: u32) -> Desk {
        let ringing = self.offer_to_ben(&ben, visit).await;
        answers(ben, ringing).await
    }

    /// Anna's phone calls another person, with its password.
    pub async fn second_call(&mut self, to: &str, sound: &Rtp) -> Message {
        // The agents log has no reservation of Anna, as when it is late: the node knows her call by itself.
        let mut invite = self.anna.ua.invite("anna", to, "second-call");
        invite.body = sound.sdp();
        self.anna.ua.with_password(invite, "anna", ANNA_PASSWORD).await
    }

    pub fn transfer(&self) -> TransferCallRequest {
        let (contact_id, agent_id) = (self.contact_id.to_string(), "agt_anna".to_owned());
        TransferCallRequest { contact_id, agent_id, ..TransferCallRequest::default() }
    }

    pub fn consult(&self) -> ConsultCallRequest {
        let (contact_id, agent_id) = (self.contact_id.to_string(), "agt_anna".to_owned());
        ConsultCallRequest { contact_id, agent_id, ..ConsultCallRequest::default() }
    }

    /// Anna consults Ben. Media learns from the agents log that he has a phone.
    pub async fn consult_ben(&mut self) -> Desk {
        let ben = register(&self.world, &self.node, "ben").await;
        let request = ConsultCallRequest { to_agent_id: "agt_ben".to_owned(), ..self.consult() };
        let ask = async {
            while let Err(status) = self.node.calls.consult_call(request.clone()).await {
                assert!(status.message().contains("without a phone"), "{status}");
            }
        };
        tokio::time::timeout(PATIENCE, ask).await.unwrap();
        let ContactFact::ConsultationRequested { visit, .. } =
            self.world.fact("ConsultationRequested").await.fact
        else {
            panic!()
        };
        self.ben_answers(ben, visit).await
    }

    /// Ben, whose phone media knows: Anna has asked for him and gone back to the caller.
    pub async fn known_ben(&mut self) -> Ua {
        let ben = register(&self.world, &self.node, "ben").await;
        let request = ConsultCallRequest { to_agent_id: "agt_ben".to_owned(), ..self.consult() };
        let ask = async { while self.node.calls.consult_call(request.clone()).await.is_err() {} };
        tokio::time::timeout(PATIENCE, ask).await.unwrap();
        let resume =
            ResumeCallRequest { contact_id: self.contact_id.to_string(), agent_id: "agt_anna".to_owned() };
        self.node.calls.resume_call(resume).await.unwrap();
        ben
    }

    /// Anna's phone holds the caller, or retrieves it.
    pub async fn anna_holds(&mut self, direction: &str, cseq: u32) {
        let sdp = [self.anna.sound.sdp(), format!("a={direction}\r\n").into_bytes()].concat();
        let invite = self.anna.ua.inside_called(Method::Invite, &self.anna.ringing, cseq);
        self.anna.ua.send(&invite.with_body("application/sdp", sdp)).await;
        let ok = self.anna.ua.answer(Method::Invite).await;
        assert_eq!(ok.status(), Some(200));
        let ack = self.anna.ua.inside_called(Method::Ack, &self.anna.ringing, cseq);
        self.anna.ua.send(&ack).await;
    }

    pub async fn ends(mut self, names_behind: &[&str]) {
        self.caller.bye(&self.invite, &self.ok).await;
        let facts = self.world.ended(1).await;
        let told: Vec<_> =
            names(&facts).into_iter().skip_while(|name| *name != "ContactConnected").skip(1).collect();
        assert_eq!(told, names_behind);
        self.node.stop().await;
    }
}
