//! The connections to the services behind the gateway.

pub(crate) mod codec;
mod floor;
pub(crate) mod media_nodes;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use http::HeaderValue;
use http::header::AUTHORIZATION;
use prost_reflect::{DynamicMessage, Kind, ReflectMessage, Value};
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::MetadataValue;
use tonic::transport::Channel;
use tonic::{Code, Request, Response, Status, Streaming};
use trunkline_proto::directory::v1::access_service_client::AccessServiceClient;
use trunkline_proto::directory::v1::directory_service_client::DirectoryServiceClient;
use trunkline_proto::directory::v1::{AdmitPersonRequest, EndPassRequest, SetPasswordRequest};
use trunkline_proto::media::v1::ConnectVisitorRequest;
use trunkline_proto::media::v1::phone_service_client::PhoneServiceClient;
use trunkline_proto::reporting::v1::reporting_service_client::ReportingServiceClient;
use trunkline_proto::reporting::v1::{GetReportRequest, GetReportResponse};
use trunkline_runtime::agent_state_client::AgentStateClient;
use trunkline_runtime::audit::AUDITED;
use trunkline_runtime::grpc::{self, MESSAGE_BYTES_MAX, REQUEST_TIME_MAX};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::platform::Platform;
use trunkline_runtime::session_token::SessionToken;
use trunkline_runtime::telemetry;
use trunkline_runtime::tls::Identity;

use crate::surface::{Route, Service};
use crate::upstream::codec::DynamicCodec;
use crate::upstream::media_nodes::MediaNodes;

/// The field that makes a retry recognisable.
const COMMAND_ID: &str = "command_id";

/// The processes of one service, and which of them answered last.
struct Replicas {
    channels: Vec<Channel>,
    last: AtomicUsize,
}

impl Replicas {
    /// Asks the replica that answered last; while replicas are unavailable, tries the others in turn, each once.
    async fn ask<A, F>(
        &self,
        attempt: impl Fn(Channel, Duration) -> F,
        time_max: Duration,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let first = self.last.load(Ordering::Relaxed);
        let mut refused = Status::unavailable("no address of the service is known");
        for place in (first..).take(self.channels.len()).map(|place| place % self.channels.len()) {
            match attempt(self.channels[place].clone(), time_max).await {
                Ok(answer) => {
                    self.last.store(place, Ordering::Relaxed);
                    return Ok(answer.into_inner());
                }
                // The instance is down, or is a standby.
                Err(status) if status.code() == Code::Unavailable => refused = status,
                Err(status) => return Err(status),
            }
        }
        Err(refused)
    }
}

/// Connections to every service.
pub(crate) struct Upstreams {
    services: BTreeMap<Service, Replicas>,
    media: MediaNodes,
    channels: MediaNodes,
    agent_state: AgentStateClient,
    mint: IdGenerator,
    time_max: Duration,
}

impl Upstreams {
    pub(crate) fn new(platform: &Platform, time_max: Duration) -> Self {
        let endpoints = &platform.endpoints;
        let one = std::slice::from_ref;
        let reporting: Vec<String> = endpoints.reporting.split(',').map(|it| it.trim().to_owned()).collect();
        let services = [
            (Service::Billing, Identity::Billing, one(&endpoints.billing)),
            (Service::Directory, Identity::Directory, one(&endpoints.directory)),
            (Service::Reporting, Identity::Reporting, reporting.as_slice()),
            (Service::Routing, Identity::Routing, endpoints.routing.as_slice()),
        ];
        // Our own deadline expires first, so that the error is the same whichever side notices.
        let deadline = time_max.max(REQUEST_TIME_MAX) + Duration::from_secs(1);
        let replicas = |identity, addresses: &[String]| Replicas {
            channels: addresses.iter().map(|it| grpc::channel_to(identity, it, deadline)).collect(),
            last: AtomicUsize::new(0),
        };
        let agent_state =
            AgentStateClient::new(&endpoints.agent_state, platform.mint.clone()).with_time_max(time_max);
        Self {
            services: services
                .map(|(service, identity, addresses)| (service, replicas(identity, addresses)))
                .into(),
            media: MediaNodes::new(Identity::Media, agent_state.clone(), time_max + Duration::from_secs(1)),
            channels: MediaNodes::new(Identity::Channels, agent_state.clone(), deadline),
            agent_state,
            mint: platform.mint.clone(),
            time_max,
        }
    }

    /// Calls the service of a route, at most for the time a request has.
    ///
    /// # Errors
    /// The service's refusal, UNAVAILABLE or DEADLINE_EXCEEDED.
    pub(crate) async fn call(
        &self,
        route: &Route,
        message: &DynamicMessage,
        traceparent: &str,
        key: Option<&HeaderValue>,
    ) -> Result<DynamicMessage, Status> {
        let (mut message, time_max) = (message.clone(), self.time_max(route.long_running));
        self.name_command(&mut message);
        let path = format!("/{}/{}", route.rpc.parent_service().full_name(), route.rpc.name());
        let path = PathAndQuery::try_from(path).map_err(|error| Status::internal(error.to_string()))?;
        let attempt = |channel: Channel, time_max: Duration| {
            let mut request = Request::new(message.clone());
            request.set_timeout(time_max);
            telemetry::inject(&mut request, traceparent);
            show(&mut request, key);
            if route.audited.is_some() {
                request.metadata_mut().insert(AUDITED, MetadataValue::from_static("1"));
            }
            unary(channel, request, path.clone(), DynamicCodec::decoding(route.rpc.output()))
        };
        let call = async {
            match self.services.get(&route.service) {
                _ if route.service == Service::Media => {
                    self.media.ask(&subject(&message), attempt, time_max).await
                }
                _ if route.service == Service::Channels => self.channels.ask("", attempt, time_max).await,
                Some(replicas) => replicas.ask(attempt, time_max).await,
                None => self.agent_state.follow(attempt).await,
            }
        };
        match tokio::time::timeout(time_max, call).await {
            Ok(answer) => answer,
            Err(_) => Err(Status::deadline_exceeded("no answer in time")),
        }
    }

    /// Opens the stream of a route; only its beginning has a deadline.
    ///
    /// # Errors
    /// As of [`Upstreams::call`].
    pub(crate) async fn open(
        &self,
        route: &Route,
        message: &DynamicMessage,
        traceparent: &str,
        key: Option<&HeaderValue>,
    ) -> Result<Streaming<DynamicMessage>, Status> {
        let time_max = self.time_max(route.long_running);
        let path = format!("/{}/{}", route.rpc.parent_service().full_name(), route.rpc.name());
        let path = PathAndQuery::try_from(path).map_err(|error| Status::internal(error.to_string()))?;
        let attempt = |channel: Channel, _: Duration| {
            let mut request = Request::new(message.clone());
            telemetry::inject(&mut request, traceparent);
            show(&mut request, key);
            streaming(channel, request, path.clone(), DynamicCodec::decoding(route.rpc.output()))
        };
        let opened = async {
            match self.services.get(&route.service) {
                _ if route.service == Service::Media => {
                    self.media.ask(&subject(message), attempt, time_max).await
                }
                _ if route.service == Service::Channels => self.channels.ask("", attempt, time_max).await,
                Some(replicas) => replicas.ask(attempt, time_max).await,
                None => self.agent_state.follow(attempt).await,
            }
        };
        match tokio::time::timeout(time_max, opened).await {
            Ok(answer) => answer,
            Err(_) => Err(Status::deadline_exceeded("no answer in time")),
        }
    }

    /// Has the directory record that a session token is revoked.
    ///
    /// # Errors
    /// As of [`Upstreams::call`].
    pub(crate) async fn end_pass(&self, pass: &SessionToken) -> Result<(), Status> {
        let ask = |channel: Channel, time_max: Duration| {
            let (pass_id, expires_at_ms) = (pass.pass_id.clone(), pass.expires_at.0);
            let mut request = Request::new(EndPassRequest { pass_id, expires_at_ms });
            request.set_timeout(time_max);
            async move { DirectoryServiceClient::new(channel).end_pass(request).await }
        };
        self.directory(ask).await.map(drop)
    }

    /// Has the directory set the password that the person of a link chose; returns the login.
    ///
    /// # Errors
    /// As of [`Upstreams::call`].
    pub(crate) async fn set_password(&self, link: &str, password_hash: &str) -> Result<String, Status> {
        let ask = |channel: Channel, time_max: Duration| {
            let (link, password_hash) = (link.to_owned(), password_hash.to_owned());
            let mut request = Request::new(SetPasswordRequest { link, password_hash });
            request.set_timeout(time_max);
            async move { AccessServiceClient::new(channel).set_password(request).await }
        };
        self.directory(ask).await.map(|answer| answer.login)
    }

    /// Has the directory admit a person as an identity provider describes it; returns the login.
    ///
    /// # Errors
    /// As of [`Upstreams::call`].
    pub(crate) async fn admit(
        &self,
        person: &AdmitPersonRequest,
        word: &HeaderValue,
    ) -> Result<String, Status> {
        let ask = |channel: Channel, time_max: Duration| {
            let mut request = Request::new(person.clone());
            request.set_timeout(time_max);
            show(&mut request, Some(word));
            async move { AccessServiceClient::new(channel).admit_person(request).await }
        };
        self.directory(ask).await.map(|answer| answer.login)
    }

    /// Connects the visitor of a call button, and returns the SDP answer. A button's visitors go to the same node first, so that
    /// its limits hold for the cluster.
    ///
    /// # Errors
    /// As of [`Upstreams::call`].
    pub(crate) async fn connect_visitor(&self, visitor: ConnectVisitorRequest) -> Result<String, Status> {
        let ask = |channel: Channel, time_max: Duration| {
            let mut request = Request::new(visitor.clone());
            request.set_timeout(time_max);
            async move { PhoneServiceClient::new(channel).connect_visitor(request).await }
        };
        let asked =
            tokio::time::timeout(self.time_max, self.media.ask(&visitor.flow_id, ask, self.time_max)).await;
        asked.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time"))).map(|it| it.answer)
    }

    /// Calls an RPC of the directory that is no public route.
    async fn directory<A, F>(&self, ask: impl Fn(Channel, Duration) -> F) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let Some(directory) = self.services.get(&Service::Directory) else {
            return Err(Status::unavailable("no address of the directory is known"));
        };
        let asked = tokio::time::timeout(self.time_max, directory.ask(ask, self.time_max)).await;
        asked.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time")))
    }

    /// Asks reporting for a report on behalf of a client.
    ///
    /// # Errors
    /// As of [`Upstreams::call`].
    pub(crate) async fn report(
        &self,
        report: &GetReportRequest,
        key: Option<&HeaderValue>,
    ) -> Result<GetReportResponse, Status> {
        let Some(reporting) = self.services.get(&Service::Reporting) else {
            return Err(Status::unavailable("no address of reporting is known"));
        };
        let ask = |channel: Channel, time_max: Duration| {
            let mut request = Request::new(report.clone());
            request.set_timeout(time_max);
            show(&mut request, key);
            let mut client =
                ReportingServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            async move { client.get_report(request).await }
        };
        let time_max = self.time_max(true);
        let asked = tokio::time::timeout(time_max, reporting.ask(ask, time_max)).await;
        asked.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time")))
    }

    /// How long a call may take. A long-running one gets as long as a service works on any request.
    pub(crate) fn time_max(&self, long_running: bool) -> Duration {
        if long_running { self.time_max.max(REQUEST_TIME_MAX) } else { self.time_max }
    }

    /// A command without an id gets one here, so that the attempts of this request are one command.
    fn name_command(&self, message: &mut DynamicMessage) {
        let Some(field) = message.descriptor().get_field_by_name(COMMAND_ID) else { return };
        if field.kind() == Kind::String && !message.has_field(&field) {
            message.set_field(&field, Value::String(self.mint.command().to_string()));
        }
    }
}

/// Passes the client's key on: services on other machines ask for it as well.
fn show<T>(request: &mut Request<T>, key: Option<&HeaderValue>) {
    let value = key.and_then(|key| MetadataValue::try_from(key.as_bytes()).ok());
    if let Some(value) = value {
        request.metadata_mut().insert(AUTHORIZATION.as_str(), value);
    }
}

/// The subject of a request: a contact, or the reference that a new one is to have.
fn subject(message: &DynamicMessage) -> String {
    let text = |field| message.get_field_by_name(field).and_then(|value| value.as_str().map(str::to_owned));
    let named = ["contact_id", "reference"].into_iter().filter_map(text).find(|text| !text.is_empty());
    named.unwrap_or_default()
}

async fn streaming(
    channel: Channel,
    request: Request<DynamicMessage>,
    path: PathAndQuery,
    codec: DynamicCodec,
) -> Result<Response<Streaming<DynamicMessage>>, Status> {
    let mut client = Grpc::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
    client.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
    client.server_streaming(request, path, codec).await
}

async fn unary(
    channel: Channel,
    request: Request<DynamicMessage>,
    path: PathAndQuery,
    codec: DynamicCodec,
) -> Result<Response<DynamicMessage>, Status> {
    let mut client = Grpc::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
    client.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
    client.unary(request, path, codec).await
}
