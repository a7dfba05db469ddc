//! The connections to the services behind the gateway.

mod cells;
pub(crate) mod codec;
mod digital;
mod exports;
mod floor;
mod inboxes;
pub(crate) mod media_nodes;
mod rosters;
mod shift;
mod visitors;

use std::collections::BTreeMap;
use std::time::Duration;

use futures::stream::BoxStream;
use futures::{StreamExt, TryStreamExt};
use http::HeaderValue;
use http::header::AUTHORIZATION;
use prost_reflect::{DynamicMessage, Kind, MessageDescriptor, ReflectMessage, Value};
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::MetadataValue;
use tonic::transport::Channel;
use tonic::{Request, Response, Status, Streaming};
use trunkline_directory_api::v1::access_service_client::AccessServiceClient;
use trunkline_directory_api::v1::directory_service_client::DirectoryServiceClient;
use trunkline_directory_api::v1::{
    AdmitPersonRequest, EndPassRequest, SetPasswordRequest, SetUpClusterRequest,
};
use trunkline_media_api::v1::phone_service_client::PhoneServiceClient;
use trunkline_media_api::v1::{ConnectVisitorRequest, ConnectVisitorResponse};
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId, FlowId};
use trunkline_reporting_api::v1::reporting_service_client::ReportingServiceClient;
use trunkline_reporting_api::v1::{GetReportRequest, GetReportResponse};
use trunkline_routing_api::v1::{ListQueuesRequest, WatchQueuesRequest};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{DIRECTORY_ANSWER_BYTES_MAX, MESSAGE_BYTES_MAX, REQUEST_TIME_MAX};
use trunkline_runtime::telemetry;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_list::DeskStreams;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::audit::AUDITED;
use trunkline_runtime_host::owner_client::queues::QueueClient;
use trunkline_runtime_host::owner_client::{OwnerClient, addresses, select_cell};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::projection::SharedState;
use trunkline_runtime_host::session_token::SessionToken;

use crate::directory_copy::DirectoryCopy;
use crate::surface::{Route, Service};
use crate::upstream::codec::DynamicCodec;
use crate::upstream::exports::Reach;
use crate::upstream::media_nodes::MediaNodes;

/// The field that makes a retry recognisable.
const COMMAND_ID: &str = "command_id";

pub(crate) struct Messages(BoxStream<'static, Result<DynamicMessage, Status>>);

impl Messages {
    /// The next message; `None` at the end. Cancel-safe.
    pub(crate) async fn message(&mut self) -> Result<Option<DynamicMessage>, Status> {
        self.0.next().await.transpose()
    }

    /// Passes each message through a step that may wait or fail.
    pub(crate) fn and_then<F>(self, step: impl FnMut(DynamicMessage) -> F + Send + 'static) -> Self
    where
        F: Future<Output = Result<DynamicMessage, Status>> + Send + 'static,
    {
        Self(self.0.and_then(step).boxed())
    }
}

pub(crate) struct Upstreams {
    services: BTreeMap<Service, OwnerClient>,
    media: MediaNodes,
    channels: MediaNodes,
    agent_state: AgentStateClient,
    desks: DeskStreams,
    agents: tokio::sync::Mutex<floor::AgentsCopy>,
    directory: SharedState<DirectoryCopy>,
    platform: Platform,
    time_max: Duration,
}

impl Upstreams {
    pub(crate) fn new(
        platform: &Platform,
        directory: SharedState<DirectoryCopy>,
        time_max: Duration,
    ) -> Self {
        let endpoints = &platform.endpoints;
        let services = [
            (Service::Billing, Identity::Billing, "billing", addresses(&endpoints.billing)),
            (Service::Channels, Identity::Channels, "channels", Vec::new()),
            (Service::Directory, Identity::Directory, "directory", addresses(&endpoints.directory)),
            (Service::Reporting, Identity::Reporting, "reports", addresses(&endpoints.reporting)),
            (Service::Routing, Identity::Routing, "routing", endpoints.routing.clone()),
            (Service::Dialler, Identity::Dialler, "dialler", Vec::new()),
            (Service::Quality, Identity::Quality, "quality", Vec::new()),
            (Service::Workforce, Identity::Workforce, "workforce", Vec::new()),
        ];
        // The requests carry no `grpc-timeout`, which would run out in a pause. The gateway cancels each at its own deadline, before this.
        let deadline = time_max.max(REQUEST_TIME_MAX) + Duration::from_secs(1);
        let agent_state =
            AgentStateClient::new(&endpoints.agent_state, platform.mint.clone()).with_time_max(time_max);
        let services = services.map(|(service, identity, kind, configured)| {
            let owners = OwnerClient::new(identity, kind, configured, Some(agent_state.clone()), deadline);
            (service, owners.with_log(&platform.log))
        });
        Self {
            services: services.into(),
            media: MediaNodes::new(Identity::Media, agent_state.clone(), deadline),
            channels: MediaNodes::new(Identity::Channels, agent_state.clone(), deadline),
            desks: DeskStreams::new(agent_state.clone()),
            agent_state,
            agents: tokio::sync::Mutex::default(),
            directory,
            platform: platform.clone(),
            time_max,
        }
    }

    fn owners(&self, service: Service) -> Result<&OwnerClient, Status> {
        let owners =
            self.services.get(&service).ok_or_else(|| Status::internal("the service has no owners"))?;
        owners.expect_cells(self.platform.log.cell_count());
        Ok(owners)
    }

    /// The owners of channels, for a request that names no cell. Waits while the service starts.
    async fn channels(&self) -> Result<&MediaNodes, Status> {
        Box::pin(self.owners(Service::Channels)?.wait_for_address(self.time_max)).await;
        Ok(&self.channels)
    }

    /// The cell of a company, or else of an agent; `None` when the directory has neither.
    fn cell_of(&self, company_id: &str, agent_id: &str) -> Option<Cell> {
        let (copy, now) = (self.directory.read(), self.platform.clock.now());
        let directory = copy.directory();
        let company =
            CompanyId::parse(company_id).ok().and_then(|it| Some(directory.last_company(&it, now)?.cell));
        company.or_else(|| Some(directory.last_agent(&AgentId::parse(agent_id).ok()?, now)?.cell))
    }

    /// As [`Self::cell_of`]. A cluster of one cell has no media pools to choose from.
    fn media_cell(&self, company_id: &str, agent_id: &str) -> Option<Cell> {
        self.cell_of(company_id, agent_id).filter(|_| self.platform.log.cell_count() > 1)
    }

    /// Asks routing about the queues of all cells, on behalf of a client.
    fn queue_client(&self, traceparent: &str, key: Option<&HeaderValue>) -> Result<QueueClient, Status> {
        let mut request = Request::new(());
        telemetry::inject(&mut request, traceparent);
        show(&mut request, key);
        let owners = self.owners(Service::Routing)?.clone();
        Ok(QueueClient { owners, metadata: request.into_parts().0, time_max: self.time_max })
    }

    /// Sends a request to the one process that is to answer it.
    async fn ask<A, F>(
        &self,
        route: &Route,
        message: &DynamicMessage,
        attempt: impl Fn(Channel, Duration) -> F,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let time_max = self.time_max(route.long_running);
        if route.service == Service::Media {
            let cell = self.media_cell(&text(message, "company_id"), &text(message, "agent_id"));
            return self.media.ask(cell, &subject(message), attempt, time_max).await;
        }
        if !self.services.contains_key(&route.service) {
            if route.rpc.is_server_streaming() {
                let stale_ok = message.get_field_by_name("stale_ok").and_then(|it| it.as_bool());
                return self.agent_state.open_stream(stale_ok == Some(true), attempt).await;
            }
            let _turn = match route.rpc.name() {
                "KeepSession" => Some(self.agent_state.heartbeat_turn().await?),
                _ => None,
            };
            return self.agent_state.follow(attempt).await;
        }
        let owners = self.owners(route.service)?;
        if exports::reach(route) == Reach::Keeper {
            return owners.ask_until_found(time_max, attempt).await;
        }
        if route.service == Service::Workforce || route.rpc.parent_service().name() == "OperatorListService" {
            // Cell 0 has all staff groups, and the operator's do-not-call list.
            return owners.ask(Some(Cell(0)), time_max, attempt).await;
        }
        let cell = self.cell_of(&text(message, "company_id"), &text(message, "agent_id"));
        let by_cell = [Service::Channels, Service::Dialler, Service::Quality];
        if by_cell.contains(&route.service) && cell.is_none() {
            return owners.ask_until_found(time_max, attempt).await;
        }
        owners.ask(cell, time_max, attempt).await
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
        let send = |message: DynamicMessage, path: &PathAndQuery, cell: Option<Cell>, channel: Channel| {
            let mut request = Request::new(message);
            if let Some(cell) = cell {
                select_cell(&mut request, cell);
            }
            telemetry::inject(&mut request, traceparent);
            show(&mut request, key);
            if route.audited.is_some() {
                request.metadata_mut().insert(AUDITED, MetadataValue::from_static("1"));
            }
            unary(channel, request, path.clone(), route)
        };
        let attempt =
            |cell: Option<Cell>, channel: Channel, _: Duration| send(message.clone(), &path, cell, channel);
        let call = Box::pin(async {
            let anywhere = |channel: Channel, left: Duration| attempt(None, channel, left);
            match route.service {
                Service::Routing if route.rpc.name() == "ListQueues" => {
                    let request: ListQueuesRequest =
                        message.transcode_to().map_err(|error| Status::internal(error.to_string()))?;
                    dynamic(route.rpc.output(), &self.queue_client(traceparent, key)?.list(request).await?)
                }
                Service::Routing => {
                    let in_cell =
                        |cell: Cell, channel: Channel, left: Duration| attempt(Some(cell), channel, left);
                    self.owners(route.service)?.ask_any_cell(time_max, in_cell).await
                }
                Service::Media if digital::is_shared(route) => {
                    let digital_path = digital::path(route).unwrap_or_else(|| path.clone());
                    let at_channels =
                        |channel: Channel, _: Duration| send(message.clone(), &digital_path, None, channel);
                    Box::pin(self.ask_media_and_channels(route, &message, anywhere, at_channels)).await
                }
                Service::Dialler | Service::Quality if cells::spans_all(route, &message) => {
                    let (owners, send, path) = (self.owners(route.service)?, &send, &path);
                    let in_cell = |cell: Cell, request: DynamicMessage| {
                        owners.ask(Some(cell), time_max, move |channel, _| {
                            send(request.clone(), path, Some(cell), channel)
                        })
                    };
                    cells::list(&message, self.platform.log.cell_count(), in_cell).await
                }
                _ if exports::reach(route) == Reach::All => {
                    Ok(exports::join(route, self.owners(route.service)?.ask_all(time_max, anywhere).await?))
                }
                _ => self.ask(route, &message, anywhere).await,
            }
        });
        match deadline::timeout(time_max, call).await {
            Ok(answer) => answer,
            Err(_) => Err(Status::deadline_exceeded("no answer in time")),
        }
    }

    /// Opens the stream of a route; only its beginning has a deadline.
    pub(crate) async fn open(
        &self,
        route: &Route,
        message: &DynamicMessage,
        traceparent: &str,
        key: Option<&HeaderValue>,
    ) -> Result<Messages, Status> {
        let time_max = self.time_max(route.long_running);
        let path = format!("/{}/{}", route.rpc.parent_service().full_name(), route.rpc.name());
        let path = PathAndQuery::try_from(path).map_err(|error| Status::internal(error.to_string()))?;
        let attempt = |channel: Channel, _: Duration| {
            let mut request = Request::new(message.clone());
            telemetry::inject(&mut request, traceparent);
            show(&mut request, key);
            streaming(channel, request, path.clone(), DynamicCodec::decoding(route.rpc.output()))
        };
        let opened = Box::pin(async {
            let output = route.rpc.output();
            if route.rpc.name() == "WatchAgents"
                && let Some(request) = message.transcode_to().ok().filter(DeskStreams::takes)
            {
                let watching = self.desks.watch(request).await?;
                return Ok(Messages(watching.map(move |answer| dynamic(output.clone(), &answer?)).boxed()));
            }
            if route.service != Service::Routing {
                return Ok(Messages(self.ask(route, message, attempt).await?.boxed()));
            }
            let (company_id, after_position) = (text(message, "company_id"), text(message, "after_position"));
            let watching =
                self.queue_client(traceparent, key)?.watch(WatchQueuesRequest { company_id, after_position });
            Ok(Messages(watching.await?.map(move |answer| dynamic(output.clone(), &answer?)).boxed()))
        });
        match deadline::timeout(time_max, opened).await {
            Ok(answer) => answer,
            Err(_) => Err(Status::deadline_exceeded("no answer in time")),
        }
    }

    /// Has the directory record that a session token is revoked.
    pub(crate) async fn end_pass(&self, pass: &SessionToken) -> Result<(), Status> {
        let ask = |channel: Channel, _: Duration| {
            let (pass_id, expires_at_ms) = (pass.pass_id.clone(), pass.expires_at.0);
            let request = Request::new(EndPassRequest { pass_id, expires_at_ms });
            async move { DirectoryServiceClient::new(channel).end_pass(request).await }
        };
        self.directory(ask).await.map(drop)
    }

    /// Has the directory set the password that the person of a link chose; returns the login.
    pub(crate) async fn set_password(&self, link: &str, password_hash: &str) -> Result<String, Status> {
        let ask = |channel: Channel, _: Duration| {
            let (link, password_hash) = (link.to_owned(), password_hash.to_owned());
            let request = Request::new(SetPasswordRequest { link, password_hash });
            async move { AccessServiceClient::new(channel).set_password(request).await }
        };
        self.directory(ask).await.map(|answer| answer.login)
    }

    /// Has the directory apply the first revision; returns the administrator's login.
    pub(crate) async fn set_up(&self, setup: &SetUpClusterRequest) -> Result<String, Status> {
        let ask = |channel: Channel, _: Duration| {
            let request = Request::new(setup.clone());
            async move { AccessServiceClient::new(channel).set_up_cluster(request).await }
        };
        self.directory(ask).await.map(|answer| answer.login)
    }

    /// Has the directory admit a person as an identity provider describes it; returns the login.
    pub(crate) async fn admit(
        &self,
        person: &AdmitPersonRequest,
        word: &HeaderValue,
    ) -> Result<String, Status> {
        let ask = |channel: Channel, _: Duration| {
            let mut request = Request::new(person.clone());
            show(&mut request, Some(word));
            async move { AccessServiceClient::new(channel).admit_person(request).await }
        };
        self.directory(ask).await.map(|answer| answer.login)
    }

    /// Connects the visitor of a call button, and returns the SDP answer. A button's visitors go to the same node first, so that
    /// its limits hold for the cluster.
    pub(crate) async fn connect_visitor(
        &self,
        visitor: ConnectVisitorRequest,
    ) -> Result<ConnectVisitorResponse, Status> {
        let ask = |channel: Channel, _: Duration| {
            let request = Request::new(visitor.clone());
            async move { PhoneServiceClient::new(channel).connect_visitor(request).await }
        };
        let company_id = FlowId::parse(&visitor.flow_id).ok().and_then(|it| {
            Some(
                self.directory
                    .read()
                    .directory()
                    .flow(&it, self.platform.clock.now())?
                    .company_id
                    .to_string(),
            )
        });
        let cell = self.media_cell(&company_id.unwrap_or_default(), "");
        let asked =
            deadline::timeout(self.time_max, self.media.ask(cell, &visitor.flow_id, ask, self.time_max))
                .await;
        asked.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time")))
    }

    /// Calls an RPC of the directory that is no public route.
    async fn directory<A, F>(&self, ask: impl Fn(Channel, Duration) -> F) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        Box::pin(self.owners(Service::Directory)?.ask(None, self.time_max, ask)).await
    }

    /// Sends a client's request to any process of a service that can answer it, with the client's credential.
    pub(crate) async fn on_behalf<R: Clone, A, F>(
        &self,
        service: Service,
        (route, key): (&Route, Option<&HeaderValue>),
        message: R,
        send: impl Fn(Channel, Request<R>) -> F,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let ask = |channel: Channel, _: Duration| {
            let mut request = Request::new(message.clone());
            show(&mut request, key);
            send(channel, request)
        };
        Box::pin(self.owners(service)?.ask(None, self.time_max(route.long_running), ask)).await
    }

    /// Asks reporting for a report on behalf of a client.
    pub(crate) async fn report(
        &self,
        report: &GetReportRequest,
        key: Option<&HeaderValue>,
    ) -> Result<GetReportResponse, Status> {
        let ask = |channel: Channel, _: Duration| {
            let mut request = Request::new(report.clone());
            show(&mut request, key);
            let mut client =
                ReportingServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            async move { client.get_report(request).await }
        };
        let cell = self.cell_of(&report.company_id, "");
        Box::pin(self.owners(Service::Reporting)?.ask(cell, self.time_max(true), ask)).await
    }

    /// How long a call may take. A long-running one gets as long as a service works on any request.
    pub(crate) fn time_max(&self, long_running: bool) -> Duration {
        if long_running { self.time_max.max(REQUEST_TIME_MAX) } else { self.time_max }
    }

    /// A command without an id gets one here, so that the attempts of this request are one command.
    fn name_command(&self, message: &mut DynamicMessage) {
        let Some(field) = message.descriptor().get_field_by_name(COMMAND_ID) else { return };
        if field.kind() == Kind::String && !message.has_field(&field) {
            message.set_field(&field, Value::String(self.platform.mint.command().to_string()));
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
    let mut named = ["contact_id", "reference"].into_iter().map(|field| text(message, field));
    named.find(|text| !text.is_empty()).unwrap_or_default()
}

/// A text field of a message; empty when it has none.
fn text(message: &DynamicMessage, field: &str) -> String {
    message.get_field_by_name(field).and_then(|value| value.as_str().map(str::to_owned)).unwrap_or_default()
}

/// An answer of a generated client, as the output of a route.
pub(crate) fn dynamic(
    output: MessageDescriptor,
    answer: &impl prost::Message,
) -> Result<DynamicMessage, Status> {
    let mut message = DynamicMessage::new(output);
    message.transcode_from(answer).map_err(|error| Status::internal(error.to_string()))?;
    Ok(message)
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
    route: &Route,
) -> Result<Response<DynamicMessage>, Status> {
    let bytes_max =
        if route.service == Service::Directory { DIRECTORY_ANSWER_BYTES_MAX } else { 4 * MESSAGE_BYTES_MAX };
    let mut client = Grpc::new(channel).max_decoding_message_size(bytes_max);
    client.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
    client.unary(request, path, DynamicCodec::decoding(route.rpc.output())).await
}
