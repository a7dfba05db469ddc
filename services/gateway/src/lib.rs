//! The edge: REST/JSON from the annotations of the schemas, gRPC passthrough, API keys, people and their roles, the portal.
//!
//! What it serves is read from the schemas when it starts ([`surface`]): an RPC with a `google.api.http` annotation and a
//! permission can be called, every other one cannot. It holds no state but a fold of the directory, for keys, people and alerts.
//!
//! A key of one company sees `/v1/companies/{its company}/…` and nothing else; whatever else it asks for, there or not,
//! is the same 404. Each role and key has a set of permissions ([`roles`]).

mod api;
mod auth;
mod call_button;
mod directory_copy;
mod edge;
mod floor;
mod json_body;
mod page;
mod problem;
mod provider_webhook;
mod server;
mod setup;
mod shift_feed;
mod surface;
mod upstream;
mod web_chat;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use axum::extract::State;
use axum::middleware::map_response_with_state;
use axum::response::Response;
use axum::routing::{get, post};
use bytes::Bytes;
use http::{HeaderValue, Request};
use parking_lot::Mutex;
use prost_reflect::DynamicMessage;
use serde::Deserialize;
use tonic::Status;
use trunkline_model::vocabulary::{LogName, Millis};
use trunkline_runtime::config::within;
use trunkline_runtime::health::Component;
use trunkline_runtime::network::Network;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::audit::AuditTrail;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};
use trunkline_runtime_host::projection::{ProjectionHost, SharedState};
use trunkline_runtime_host::session_token::LIFE_MAX;
use trunkline_runtime_host::sources::Sources;

pub use auth::providers::ProviderConfig;
pub use surface::{Surface, SurfaceError};

use api::display_names::ServingAgents;
use auth::audit::Audit;
use auth::page_tokens;
use auth::principal::Principal;
use auth::providers::Provider;
use auth::rate_limit::Rates;
use auth::scope::{self, SupervisorScopes};
use auth::session::SignIns;
use directory_copy::DirectoryCopy;
use floor::FloorCache;
use surface::{Route, Service};
use upstream::{Messages, Upstreams};
use web_chat::VisitorLimits;

/// The largest request body taken, in bytes.
pub const BODY_BYTES_MAX: usize = 1024 * 1024;
/// The same for a change set, which may list thousands of agents.
const CHANGE_SET_BYTES_MAX: usize = 4 * 1024 * 1024;
/// The largest message of a thread, or table of intervals: 10 MB of files in base64, and its text.
const MESSAGE_WITH_FILES_BYTES_MAX: usize = 15 * 1024 * 1024;

/// Section `gateway`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct GatewayConfig {
    /// Where REST, gRPC and the page are served.
    pub http_listen: SocketAddr,
    /// How long a service may take to answer before the client gets 504, in ms, 100 to 60,000. Invoices, margins and reports get
    /// at least 30,000.
    pub request_ms_max: u64,
    /// How long a client may take to send its request's head, and then its body, in ms, 100 to 60,000.
    pub receive_ms_max: u64,
    /// Connections at a time, 1 to 100,000; further ones wait.
    pub connection_count_max: usize,
    /// How long a person stays signed in, in ms, 60,000 to 604,800,000.
    pub session_ms_max: i64,
    /// The networks of proxies in front, such as `10.1.0.0/16`. What they say in `X-Forwarded-For` is taken as the
    /// client's address.
    pub proxies: Vec<String>,
    /// Requests a second from one API key or one person, after which it gets 429; 0 for no limit.
    pub requests_per_second_max: u32,
    /// Web chat messages a minute from one IP address, and its open chats; it may make ten times as many requests. 0 for no limit.
    pub visitor_messages_per_minute_max: u32,
    /// The sites whose pages may ask with an API key, such as `https://reports.example`.
    pub cors_origins: Vec<String>,
    /// The address of the portal as people see it, such as `https://portal.example`. Identity providers redirect back to it.
    pub public_address: String,
    /// Whether people sign in with a password of their own.
    pub passwords: bool,
    /// The identity providers through which people sign in.
    pub providers: Vec<ProviderConfig>,
}

impl Default for GatewayConfig {
    fn default() -> Self {
        Self {
            http_listen: SocketAddr::from(([127, 0, 0, 1], 7400)),
            request_ms_max: 5_000,
            receive_ms_max: 10_000,
            connection_count_max: 1_024,
            session_ms_max: 12 * 3_600_000,
            proxies: Vec::new(),
            requests_per_second_max: 0,
            visitor_messages_per_minute_max: 120,
            cors_origins: Vec::new(),
            public_address: String::new(),
            passwords: true,
            providers: Vec::new(),
        }
    }
}

impl GatewayConfig {
    pub fn check(&self) -> Result<(), String> {
        within("request_ms_max", self.request_ms_max, 100..=60_000)?;
        within("receive_ms_max", self.receive_ms_max, 100..=60_000)?;
        within("connection_count_max", self.connection_count_max, 1..=100_000)?;
        within("session_ms_max", self.session_ms_max, 60_000..=LIFE_MAX.0)?;
        self.origins()?;
        if !self.providers.is_empty() {
            edge::origin(&self.public_address).map_err(|error| format!("public_address: {error}"))?;
        }
        for (place, provider) in self.providers.iter().enumerate() {
            provider.check().map_err(|error| format!("providers: {error}"))?;
            if self.providers[..place].iter().any(|it| it.id == provider.id) {
                return Err(format!("providers: two have the id {}", provider.id));
            }
        }
        self.networks().map(drop)
    }

    fn origins(&self) -> Result<Vec<HeaderValue>, String> {
        self.cors_origins
            .iter()
            .map(|text| edge::origin(text))
            .collect::<Result<_, _>>()
            .map_err(|error| format!("cors_origins: {error}"))
    }

    fn networks(&self) -> Result<Vec<Network>, String> {
        let network = |text: &String| Network::parse(text).map_err(|error| format!("proxies: {error}"));
        self.proxies.iter().map(network).collect()
    }
}

#[derive(Debug, thiserror::Error)]
pub enum GatewayError {
    #[error("could not serve the annotations of the schemas")]
    Surface(#[from] SurfaceError),
    #[error("could not listen for HTTP")]
    Listen(#[source] std::io::Error),
}

struct Gateway {
    surface: Surface,
    openapi: Bytes,
    upstreams: Arc<Upstreams>,
    keys: SharedState<DirectoryCopy>,
    /// Ready while `keys` follows the directory.
    following: Component,
    platform: Platform,
    receive_time_max: Duration,
    sign_ins: SignIns,
    audit: Audit,
    serving_agents: ServingAgents,
    scopes: SupervisorScopes,
    floor: FloorCache,
    session_lasts: Millis,
    proxies: Vec<Network>,
    public_address: String,
    passwords: bool,
    providers: Vec<Provider>,
    rates: Mutex<Rates>,
    visitor_limits: VisitorLimits,
    /// Ends the streams.
    shutdown: Shutdown,
}

impl Gateway {
    fn provider(&self, id: &str) -> Option<&Provider> {
        self.providers.iter().find(|it| it.config.id == id)
    }

    /// Answers a unary request of any protocol: checks its scope, calls the service, audits, and hides what the client may not see.
    async fn call(
        &self,
        visitor: &Principal,
        route: &Route,
        mut request: DynamicMessage,
        traceparent: &str,
    ) -> Result<DynamicMessage, Status> {
        let filter = Box::pin(scope::admit(&self.upstreams, visitor, route, &mut request)).await?;
        page_tokens::open(&self.keys.read(), route, &mut request)?;
        let mut answer = match route.service {
            Service::Gateway if route.rpc.parent_service().name() == "FloorService" => {
                Box::pin(floor::answer(self, visitor.scope.as_deref(), route, &request)).await?
            }
            Service::Gateway if route.rpc.parent_service().name() == "SetupService" => {
                let answer = Box::pin(setup::answer(self, visitor, route, &request)).await?;
                self.audit.call(&visitor.actor, route, &request, Some(&answer));
                answer
            }
            Service::Gateway => api::display_names::answer(self, visitor, route, &request).await?,
            _ => {
                let answer =
                    self.upstreams.call(route, &request, traceparent, visitor.credential.as_ref()).await;
                let mut answer = answer.map_err(|status| filter.refusal(status))?;
                self.audit.call(&visitor.actor, route, &request, Some(&answer));
                self.cover(&visitor.caller, &mut answer);
                answer
            }
        };
        Box::pin(filter.apply(&self.upstreams, &mut answer)).await?;
        if filter.drops_rows() {
            page_tokens::seal(&self.keys.read(), route, &mut answer)?;
        }
        Ok(answer)
    }

    /// Opens the stream of a request of any protocol, with the same check and filter.
    async fn open(
        &self,
        visitor: &Principal,
        route: &Route,
        request: &mut DynamicMessage,
        traceparent: &str,
    ) -> Result<Messages, Status> {
        let filter = Box::pin(scope::admit(&self.upstreams, visitor, route, request)).await?;
        let messages = self.upstreams.open(route, request, traceparent, visitor.credential.as_ref()).await;
        let messages = messages.map_err(|status| filter.refusal(status))?;
        let upstreams = Arc::clone(&self.upstreams);
        Ok(messages.and_then(move |mut message| {
            let (filter, upstreams) = (filter.clone(), Arc::clone(&upstreams));
            async move { filter.apply(&upstreams, &mut message).await.map(|()| message) }
        }))
    }
}

/// Serves on an open socket until shutdown begins, then finishes the requests under way.
pub fn run(
    config: GatewayConfig,
    listener: std::net::TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<GatewayError> {
    Box::pin(async move {
        let platform = platform.for_service("gateway");
        let surface = Surface::of_schemas()?;
        let keys = SharedState::<DirectoryCopy>::default();
        let following = platform.health.component("gateway/directory");
        let fold = ProjectionHost {
            log: platform.log.clone(),
            sources: Sources::all_cells(&platform.log, &[LogName::Directory]),
            state: keys.clone(),
            component: following.clone(),
            shutdown: shutdown.clone(),
        };
        shutdown.spawn("gateway/directory", fold.run_retrying());
        let trail = AuditTrail::open(&platform, "gateway");
        shutdown.spawn(
            "gateway/audit",
            trail.clone().carry(platform.endpoints.directory.clone(), shutdown.clone()),
        );
        let refused = |error: String| GatewayError::Listen(std::io::Error::other(error));
        let origins = config.origins().map_err(refused)?;
        let provider = |it: &ProviderConfig| Provider::new(it.clone(), &config.public_address);
        let providers: Result<Vec<_>, _> = config.providers.iter().map(provider).collect();
        let gateway = Arc::new(Gateway {
            openapi: Bytes::from(api::openapi::document(&surface).to_string()),
            upstreams: Arc::new(Upstreams::new(
                &platform,
                keys.clone(),
                Duration::from_millis(config.request_ms_max),
            )),
            surface,
            keys,
            following,
            receive_time_max: Duration::from_millis(config.receive_ms_max),
            sign_ins: SignIns::default(),
            audit: Audit::new(trail),
            serving_agents: ServingAgents::default(),
            scopes: SupervisorScopes::default(),
            floor: FloorCache::default(),
            session_lasts: Millis(config.session_ms_max),
            proxies: config.networks().map_err(refused)?,
            public_address: config.public_address.clone(),
            passwords: config.passwords,
            providers: providers.map_err(refused)?,
            rates: Mutex::new(Rates::new(config.requests_per_second_max)),
            visitor_limits: VisitorLimits::new(
                config.visitor_messages_per_minute_max,
                config.connection_count_max,
            ),
            shutdown: shutdown.clone(),
            platform,
        });
        server::serve(&config, listener, edge::around(router(gateway), origins), &shutdown)
            .await
            .map_err(GatewayError::Listen)
    })
}

fn router(gateway: Arc<Gateway>) -> Router {
    Router::new()
        .route("/", get(page::index))
        .route("/assets/{*name}", get(page::asset))
        .route("/call/{flow_id}", get(call_button::document))
        .route("/call/{flow_id}/button", get(call_button::describe).post(call_button::connect))
        .merge(web_chat::routes())
        .route("/inboxes/{inbox_id}/webhook", get(provider_webhook::receive).post(provider_webhook::receive))
        .route("/shifts/{token}/calendar.ics", get(shift_feed::get))
        .route("/mail-frame", get(page::mail_frame))
        .route("/mailbox-sign-in", get(page::mailbox_sign_in))
        .route("/openapi.json", get(api::rest::openapi))
        .route("/session", get(auth::session::get).post(auth::session::post).delete(auth::session::delete))
        .route("/session/ways", get(auth::session::ways))
        .route("/session/links", post(auth::session::link))
        .route("/session/invitation", post(auth::welcome::check_invitation))
        .route("/session/password", post(auth::welcome::set_password))
        .route("/session/setup", get(auth::welcome::check_setup).post(auth::welcome::set_up))
        .route("/session/start", get(auth::oidc::start))
        .route("/session/callback", get(auth::oidc::back))
        .fallback(anything_else)
        .layer(map_response_with_state(gateway.platform.clock.clone(), edge::with_time))
        .with_state(gateway)
}

async fn anything_else(state: State<Arc<Gateway>>, request: Request<Body>) -> Response {
    if page::is_view(&request) {
        return page::index(request.into_parts().0.headers).await;
    }
    Box::pin(api::rest::handle(state, request)).await
}
