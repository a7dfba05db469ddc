//! Answers `trunkline.media.v1.PhoneService`: checks an offer, and hands its connection to a phone.

use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use tokio::sync::{mpsc, oneshot};
use tonic::{Request, Response, Status};
use trunkline_media_api::v1 as api;
use trunkline_media_api::v1::phone_service_server::PhoneService;
use trunkline_media_rules::browser::VisitorRefusal;
use trunkline_model::vocabulary::{AgentId, FlowId};
use trunkline_runtime::grpc::RejectionKind::{
    self, FailedPrecondition, InvalidArgument, NotFound, ResourceExhausted, Unavailable,
};
use trunkline_runtime::grpc::status_of;
use trunkline_runtime::telemetry::names;

use super::config::BrowserCodec;
use super::connection::{Negotiated, negotiate};
use super::phone::Owner;
use super::{BrowserPhones, Command, registration, turn};
use crate::node::pool::not_owned;

const INSTANCE_ID_LEN_MAX: usize = 64;

pub(crate) struct PhoneApi(pub Arc<BrowserPhones>);

impl PhoneApi {
    fn refuse(&self, kind: RejectionKind, reason: &'static str, message: impl Into<String>) -> Status {
        self.0
            .context
            .node
            .platform
            .telemetry
            .counter(names::WEBRTC_OFFERS_REFUSED, &[("reason", reason)])
            .inc();
        status_of(kind, reason, message)
    }

    fn negotiate(&self, offer: &str, wants_opus: bool) -> Result<(Negotiated, String), Status> {
        let node = &self.0.context.node;
        let opus = match node.config.webrtc.codec {
            BrowserCodec::G711 => false,
            BrowserCodec::Opus => true,
            BrowserCodec::Auto => wants_opus,
        };
        negotiate(offer, self.0.candidate, opus, &node.platform.mint)
            .map_err(|why| self.refuse(InvalidArgument, "BAD_OFFER", format!("offer: {why}")))
    }

    /// The agent's phone on this node, new if need be. On NOT_FOUND and UNAVAILABLE the gateway asks the next node.
    fn phone_of(&self, agent_id: &AgentId) -> Result<mpsc::UnboundedSender<Command>, Status> {
        let (node, now) = (&self.0.context.node, self.0.context.node.now());
        let login = {
            let directory = node.directory.read();
            if directory.agent(agent_id, now).is_none() {
                return Err(self.refuse(
                    InvalidArgument,
                    "UNKNOWN_AGENT",
                    format!("{agent_id} is not defined"),
                ));
            }
            let person = directory.person_of_agent(agent_id, now);
            person.map(|it| it.login.clone())
        };
        if let Some(phone) = self.0.registry.lock().by_agent.get(agent_id) {
            return Ok(phone.clone());
        }
        node.admit_agent(agent_id).map_err(not_owned)?;
        if registration::phone_elsewhere(node, agent_id).is_some()
            || node.site_of_phone(agent_id, now).is_some()
        {
            return Err(status_of(NotFound, "OTHER_NODE", "another media node serves this phone"));
        }
        let mut registry = self.0.registry.lock();
        if let Some(phone) = registry.by_agent.get(agent_id) {
            return Ok(phone.clone());
        }
        if node.draining.load(Ordering::Acquire)
            || registry.by_user.len() >= node.config.webrtc.connection_count_max
        {
            return Err(self.refuse(Unavailable, "NO_ROOM", "this media node takes no more browsers"));
        }
        Ok(self.0.spawn(&mut registry, Owner::Agent(agent_id.clone(), login)))
    }

    async fn hand_over(
        &self,
        phone: &mpsc::UnboundedSender<Command>,
        negotiated: Negotiated,
        instance: String,
        take_over: bool,
    ) -> Result<(), Status> {
        let (admitted, verdict) = oneshot::channel();
        let _ =
            phone.send(Command::Connect { negotiated: Box::new(negotiated), instance, take_over, admitted });
        match verdict.await {
            Ok(true) => Ok(()),
            Ok(false) => {
                Err(self.refuse(FailedPrecondition, "PHONE_ELSEWHERE", "another browser has this phone"))
            }
            Err(_) => Err(status_of(Unavailable, "PHONE_ENDED", "the phone has just ended; connect again")),
        }
    }
}

#[tonic::async_trait]
impl PhoneService for PhoneApi {
    async fn connect_phone(
        &self,
        request: Request<api::ConnectPhoneRequest>,
    ) -> Result<Response<api::ConnectPhoneResponse>, Status> {
        let api::ConnectPhoneRequest { agent_id, instance_id, offer, take_over, opus } = request.into_inner();
        let agent_id = AgentId::parse(&agent_id)
            .map_err(|error| self.refuse(InvalidArgument, "BAD_ID", format!("agent_id: {error}")))?;
        if !(1..=INSTANCE_ID_LEN_MAX).contains(&instance_id.len()) {
            let message = format!("instance_id: expected 1 to {INSTANCE_ID_LEN_MAX} bytes");
            return Err(self.refuse(InvalidArgument, "BAD_ID", message));
        }
        let (negotiated, answer) = self.negotiate(&offer, opus)?;
        let phone = self.phone_of(&agent_id)?;
        self.hand_over(&phone, negotiated, instance_id, take_over).await?;
        let node = &self.0.context.node;
        let ice_servers = turn::ice_servers(&node.config.webrtc, agent_id.as_str(), node.now());
        Ok(Response::new(api::ConnectPhoneResponse { answer, ice_servers }))
    }

    async fn locate_phones(
        &self,
        request: Request<api::LocatePhonesRequest>,
    ) -> Result<Response<api::LocatePhonesResponse>, Status> {
        let agent_id = AgentId::parse(&request.get_ref().agent_id)
            .map_err(|error| status_of(InvalidArgument, "BAD_ID", format!("agent_id: {error}")))?;
        let node = &self.0.context.node;
        node.admit_agent(&agent_id).map_err(not_owned)?;
        Ok(Response::new(api::LocatePhonesResponse { device_uris: node.phones_of(&agent_id) }))
    }

    async fn connect_visitor(
        &self,
        request: Request<api::ConnectVisitorRequest>,
    ) -> Result<Response<api::ConnectVisitorResponse>, Status> {
        let api::ConnectVisitorRequest { flow_id, offer, client_address } = request.into_inner();
        let (node, now) = (&self.0.context.node, self.0.context.node.now());
        let address: IpAddr = client_address.parse().map_err(|_| {
            self.refuse(InvalidArgument, "BAD_ADDRESS", "client_address: expected an IP address")
        })?;
        let button = FlowId::parse(&flow_id).ok().and_then(|flow_id| {
            let directory = node.directory.read();
            let flow = directory.flow(&flow_id, now)?;
            Some((flow_id, flow.company_id.clone(), flow.call_button.as_ref()?.call_limit()))
        });
        let (flow_id, company_id, limit) =
            button.ok_or_else(|| self.refuse(NotFound, "NO_BUTTON", "there is no such button"))?;
        node.admit_company(&company_id).map_err(not_owned)?;
        {
            let count_max = node.config.webrtc.connection_count_max;
            let mut registry = self.0.registry.lock();
            let full = registry.by_user.len() >= count_max || registry.visitors.live_count() >= count_max / 4;
            if full || node.admitting_writer().is_none() {
                return Err(self.refuse(Unavailable, "NO_ROOM", "this media node takes no more visitors"));
            }
            // The limits come before the offer is read, so that malformed offers count against an address too.
            registry.visitors.admit(now, &flow_id, limit, address).map_err(|refusal| match refusal {
                VisitorRefusal::Busy => self.refuse(ResourceExhausted, "BUTTON_BUSY", "all lines are busy"),
                VisitorRefusal::TooOften => {
                    self.refuse(ResourceExhausted, "TOO_OFTEN", "try again in a minute")
                }
            })?;
        }
        let (negotiated, answer) = self
            .negotiate(&offer, false)
            .inspect_err(|_| self.0.registry.lock().visitors.release(&flow_id))?;
        // The visitors of a button are one TURN user, so that its quota keeps them from taking the agents' allocations.
        let ice_servers = turn::ice_servers(&node.config.webrtc, flow_id.as_str(), now);
        let phone = self.0.spawn(&mut self.0.registry.lock(), Owner::Visitor(flow_id));
        self.hand_over(&phone, negotiated, String::new(), false).await?;
        Ok(Response::new(api::ConnectVisitorResponse { answer, ice_servers }))
    }
}
