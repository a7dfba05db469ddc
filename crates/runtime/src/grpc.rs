//! Builds gRPC servers and clients with deadlines, and holds the only map from rejections to statuses.

pub mod in_process;

use std::time::Duration;

use axum::extract::Request;
use axum::middleware::map_request;
use http::Uri;
use tonic::metadata::MetadataValue;
use tonic::service::{InterceptorLayer, Routes};
use tonic::transport::server::TcpIncoming;
use tonic::transport::{Channel, Endpoint, Server};
use tonic::{Code, Status};
use tonic_health::ServingStatus;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_client::HealthClient;

use self::in_process::Registration;
use crate::health::Health;
use crate::rehearsal;
use crate::shutdown::Shutdown;
use crate::tls::{self, ConnectionInfo, Identity, Mode, Tls};

/// The largest message a server decodes, in bytes; also tonic's default. A generated server that takes large messages sets it
/// with `max_decoding_message_size(MESSAGE_BYTES_MAX)`.
pub const MESSAGE_BYTES_MAX: usize = 4 * 1024 * 1024;
/// The same for a request with a configuration document. It is above the document's own limit, which has the clearer error.
pub const DOCUMENT_BYTES_MAX: usize = 80 << 20;
/// The largest answer of directory. A revision lists each definition before and after, which is several times the size of a document.
pub const DIRECTORY_ANSWER_BYTES_MAX: usize = 256 << 20;
/// How long a server works on one request before it answers with CANCELLED, unless the request's own deadline is shorter.
pub const REQUEST_TIME_MAX: Duration = Duration::from_secs(30);
/// The deadline of a request whose caller sets none.
pub const DEADLINE_DEFAULT: Duration = Duration::from_secs(5);
/// How long a stopping server waits for requests in flight. A request from a peer that vanished without closing the connection
/// stays in flight for ever.
pub const DRAIN_TIME_MAX: Duration = Duration::from_secs(5);
/// The interval between keep-alive pings on a connection, and the timeout for their answers.
const ALIVE_EVERY: Duration = Duration::from_secs(20);
const ALIVE_WITHIN: Duration = Duration::from_secs(5);
pub const CONNECT_TIME_MAX: Duration = Duration::from_secs(2);
/// The metadata key of the machine-readable reason.
pub const REASON_KEY: &str = "trunkline-reason";

#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    #[error("could not listen for gRPC")]
    Listen(#[source] std::io::Error),
    #[error("could not serve gRPC")]
    Serve(#[source] tonic::transport::Error),
}

/// Serves `routes` and `grpc.health.v1.Health` on an open socket until shutdown begins, then finishes what is under way,
/// for no longer than [`DRAIN_TIME_MAX`].
///
/// The health service reports `health` for the whole process (empty service name). A process with a certificate accepts both TLS
/// and plaintext connections.
pub async fn serve(
    listener: std::net::TcpListener,
    routes: Routes,
    health: &Health,
    shutdown: &Shutdown,
) -> Result<(), ServeError> {
    serve_as(Tls::of_process(), listener, routes, health, shutdown).await
}

/// As [`serve`], with this certificate.
pub async fn serve_as(
    tls: Option<&Tls>,
    listener: std::net::TcpListener,
    routes: Routes,
    health: &Health,
    shutdown: &Shutdown,
) -> Result<(), ServeError> {
    listener.set_nonblocking(true).map_err(ServeError::Listen)?;
    let listener = tokio::net::TcpListener::from_std(listener).map_err(ServeError::Listen)?;
    let (reporter, health_server) = tonic_health::server::health_reporter();
    let mut ready = health.watch();
    let report = async {
        loop {
            let status =
                if *ready.borrow_and_update() { ServingStatus::Serving } else { ServingStatus::NotServing };
            reporter.set_service_status("", status).await;
            if ready.changed().await.is_err() {
                return std::future::pending::<()>().await;
            }
        }
    };
    let routes = routes.add_service(health_server);
    // With TLS a client is known by its certificate, so it needs a connection.
    let registration = listener.local_addr().ok().filter(|_| tls.is_none() && in_process::is_enabled());
    let registration = registration.map(|address| Registration::new(address, routes.clone()));
    let mut server = Server::builder()
        .timeout(REQUEST_TIME_MAX)
        .initial_connection_window_size(UNREAD_BYTES_MAX)
        // Streams reset before they are accepted come from our own clients under overload, not from an attacker, so tolerate
        // many.
        .http2_max_pending_accept_reset_streams(Some(UNHEARD_COUNT_MAX))
        .http2_max_local_error_reset_streams(None)
        .http2_keepalive_interval(Some(ALIVE_EVERY))
        .http2_keepalive_timeout(Some(ALIVE_WITHIN))
        .trace_fn(|request| tracing::debug_span!("rpc", method = request.uri().path()))
        .layer(InterceptorLayer::new(refuse_rehearsal));
    let server = async {
        match tls {
            Some(tls) => {
                let routes = Routes::from(routes.into_axum_router().layer(map_request(with_addresses)));
                let incoming = tls::incoming(listener, tls.clone());
                server.add_routes(routes).serve_with_incoming_shutdown(incoming, shutdown.begun()).await
            }
            None => {
                // The builder's own setting counts only for sockets it binds itself; without it a small answer waits 40 ms for an ACK.
                let incoming = TcpIncoming::from(listener).with_nodelay(Some(true));
                server.add_routes(routes).serve_with_incoming_shutdown(incoming, shutdown.begun()).await
            }
        }
    };
    let overdue = async {
        shutdown.begun().await;
        drop(registration);
        tokio::time::sleep(DRAIN_TIME_MAX).await;
    };
    tokio::select! {
        biased;
        served = server => served.map_err(ServeError::Serve),
        () = report => Ok(()),
        () = overdue => {
            tracing::warn!("ends with connections that a client neither uses nor closes");
            Ok(())
        }
    }
}

/// A rehearsal whose settings name the real voters would take their leases and reserve their agents.
fn refuse_rehearsal(request: tonic::Request<()>) -> Result<tonic::Request<()>, Status> {
    let agent = request.metadata().get("user-agent").map_or(&[][..], MetadataValue::as_bytes);
    if agent.starts_with(rehearsal::USER_AGENT.as_bytes()) && rehearsal::check().is_ok() {
        return Err(Status::unavailable("this is the real cluster; give the rehearsal its own `endpoints`"));
    }
    Ok(request)
}

/// Where tonic looks for the addresses of a connection.
async fn with_addresses(mut request: Request) -> Request {
    if let Some(ConnectionInfo { tcp, .. }) = request.extensions().get::<ConnectionInfo>() {
        let tcp = tcp.clone();
        request.extensions_mut().insert(tcp);
    }
    request
}

/// A connection to `host:port`, made when first used and again when lost. Requests have [`DEADLINE_DEFAULT`] unless they
/// carry a shorter one ([`tonic::Request::set_timeout`]).
///
/// An invalid address gives a channel on which every request fails with UNAVAILABLE; configuration refuses such addresses before
/// ([`address_error`]).
pub fn channel(address: &str) -> Channel {
    channel_with_deadline(address, DEADLINE_DEFAULT)
}

/// As [`channel`], with another default deadline.
pub fn channel_with_deadline(address: &str, deadline: Duration) -> Channel {
    endpoint(address, deadline).connect_lazy()
}

/// As [`channel_with_deadline`], to a service of this cluster. If this process has a certificate, it uses TLS and requires that
/// service's certificate from the peer.
pub fn channel_to(service: Identity, address: &str, deadline: Duration) -> Channel {
    channel_as(Tls::of_process(), service, address, deadline)
}

/// As [`channel_to`], with this certificate.
pub fn channel_as(tls: Option<&Tls>, service: Identity, address: &str, deadline: Duration) -> Channel {
    connect(tls, service, &endpoint(address, deadline))
}

/// As [`channel_to`], but drops the connection when the peer has been silent for `silent_max`, as after a network partition: TCP
/// alone would keep retransmitting at ever longer intervals.
pub fn channel_given_up_after(service: Identity, address: &str, silent_max: Duration) -> Channel {
    let endpoint = endpoint(address, DEADLINE_DEFAULT)
        .http2_keep_alive_interval(silent_max / 2)
        .keep_alive_timeout(silent_max / 2)
        .connect_timeout(silent_max);
    connect(Tls::of_process(), service, &endpoint)
}

/// Resolves once the server has answered a health check in any way, or the connection has failed. So it stays pending only while the
/// server's process hangs or its machine is out of reach.
pub async fn probe(channel: Channel) {
    let _ = HealthClient::new(channel).check(HealthCheckRequest::default()).await;
}

fn connect(tls: Option<&Tls>, service: Identity, endpoint: &Endpoint) -> Channel {
    match tls.filter(|tls| tls.mode() != Mode::Offer) {
        Some(tls) => endpoint.connect_with_connector_lazy(tls.clone().connector(service)),
        None => endpoint.connect_lazy(),
    }
}

/// The HTTP/2 receive window of a connection. h2 closes a connection whose unread small messages, at 256 bytes a frame, come to half
/// of this. With its default of 1 MiB, 5,000 requests that a busy process had not read yet would end all calls on the connection.
const UNREAD_BYTES_MAX: u32 = 32 << 20;

/// The most requests per connection that may be cancelled before the server accepts them; beyond that the library closes the
/// connection.
const UNHEARD_COUNT_MAX: usize = 100_000;

/// How many cancelled requests per connection are remembered, because their responses may still arrive.
const GIVEN_UP_COUNT_MAX: usize = 1_024;

fn endpoint(address: &str, deadline: Duration) -> Endpoint {
    let uri = uri_of(address).unwrap_or_else(|| Uri::from_static("http://address.invalid:1"));
    let endpoint = match rehearsal::check() {
        Ok(()) => Endpoint::from(uri),
        Err(_) => {
            Endpoint::from(uri).user_agent(rehearsal::USER_AGENT).expect("it has only letters and a hyphen")
        }
    };
    endpoint
        .connect_timeout(CONNECT_TIME_MAX)
        .timeout(deadline)
        .tcp_nodelay(true)
        .http2_keep_alive_interval(ALIVE_EVERY)
        .keep_alive_timeout(ALIVE_WITHIN)
        // A response that comes after its client gave up may count as a stream error, and after a thousand of them h2 closes the
        // connection with all other calls on it. That limit is meant for untrusted peers.
        .initial_connection_window_size(UNREAD_BYTES_MAX)
        .http2_max_concurrent_reset_streams(GIVEN_UP_COUNT_MAX)
        .http2_max_local_error_reset_streams(None)
}

fn uri_of(address: &str) -> Option<Uri> {
    let uri: Uri = format!("http://{address}/").parse().ok()?;
    (uri.host().is_some_and(|host| !host.is_empty()) && uri.port_u16().is_some() && uri.path() == "/")
        .then_some(uri)
}

/// What is wrong with an address that should be `host:port`; `None` when nothing is.
pub fn address_error(address: &str) -> Option<String> {
    uri_of(address).is_none().then(|| format!("`{address}` is not an address of the form host:port"))
}

/// The class of a rejection, as far as a client acts on it. Closed: a new kind changes the wire contract.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RejectionKind {
    /// It does not exist, or the caller may not know that it does.
    NotFound,
    /// The request is wrong whatever the state.
    InvalidArgument,
    /// The state does not allow it now; another request must come first.
    FailedPrecondition,
    AlreadyExists,
    /// A concurrent change came first; read again and decide again.
    Conflict,
    PermissionDenied,
    Unauthenticated,
    /// A named limit is reached.
    ResourceExhausted,
    /// It cannot be answered now and may be later; the same request may be sent again.
    Unavailable,
}

impl RejectionKind {
    pub const ALL: [RejectionKind; 9] = [
        RejectionKind::NotFound,
        RejectionKind::InvalidArgument,
        RejectionKind::FailedPrecondition,
        RejectionKind::AlreadyExists,
        RejectionKind::Conflict,
        RejectionKind::PermissionDenied,
        RejectionKind::Unauthenticated,
        RejectionKind::ResourceExhausted,
        RejectionKind::Unavailable,
    ];

    /// The gRPC code. The one map; no catch-all arm.
    pub const fn code(self) -> Code {
        match self {
            RejectionKind::NotFound => Code::NotFound,
            RejectionKind::InvalidArgument => Code::InvalidArgument,
            RejectionKind::FailedPrecondition => Code::FailedPrecondition,
            RejectionKind::AlreadyExists => Code::AlreadyExists,
            RejectionKind::Conflict => Code::Aborted,
            RejectionKind::PermissionDenied => Code::PermissionDenied,
            RejectionKind::Unauthenticated => Code::Unauthenticated,
            RejectionKind::ResourceExhausted => Code::ResourceExhausted,
            RejectionKind::Unavailable => Code::Unavailable,
        }
    }
}

/// A rejection of a service's rules that can go over the wire. Its `Display` is the message.
pub trait Refusal: std::fmt::Display {
    fn kind(&self) -> RejectionKind;
    /// The machine-readable reason, upper snake case, as `OFFER_EXPIRED`. Part of the contract: never changed.
    fn reason(&self) -> &'static str;
}

pub fn refuse(refusal: &impl Refusal) -> Status {
    status_of(refusal.kind(), refusal.reason(), refusal.to_string())
}

/// The status of a rejection of `kind`, with `reason` (upper snake case, as `OFFER_EXPIRED`) in the metadata
/// `trunkline-reason` and `message` in words.
pub fn status_of(kind: RejectionKind, reason: &'static str, message: impl Into<String>) -> Status {
    debug_assert!(well_formed(reason), "a reason is upper snake case: {reason}");
    let mut status = Status::new(kind.code(), message);
    if let Ok(value) = MetadataValue::try_from(reason) {
        status.metadata_mut().insert(REASON_KEY, value);
    }
    status
}

/// Whether a machine-readable reason is upper snake case: words of capital letters and digits joined by single underscores,
/// starting with a letter.
pub fn well_formed(reason: &str) -> bool {
    reason.starts_with(|first: char| first.is_ascii_uppercase())
        && reason.split('_').all(|word| {
            !word.is_empty() && word.bytes().all(|it| it.is_ascii_uppercase() || it.is_ascii_digit())
        })
}

/// The machine-readable reason of a status; `None` when it has none.
pub fn reason_of(status: &Status) -> Option<&str> {
    status.metadata().get(REASON_KEY)?.to_str().ok()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_kind_has_its_own_code_and_carries_its_reason() {
        let codes: BTreeSet<i32> = RejectionKind::ALL.iter().map(|kind| kind.code() as i32).collect();
        assert_eq!(codes.len(), RejectionKind::ALL.len());
        let status = status_of(RejectionKind::FailedPrecondition, "NOT_READY", "agent is not ready");
        assert_eq!((status.code(), status.message()), (Code::FailedPrecondition, "agent is not ready"));
        assert_eq!(reason_of(&status), Some("NOT_READY"));
        assert_eq!(reason_of(&Status::internal("x")), None);
    }

    #[test]
    fn a_reason_is_upper_snake_case() {
        for good in ["NOT_READY", "OVERLOADED", "TTL_OUT_OF_BOUNDS", "Q850"] {
            assert!(well_formed(good), "{good}");
        }
        for bad in
            ["", "not_ready", "Not_Ready", "NOT-READY", "NOT__READY", "_NOT", "NOT_", "8_BIT", "NOT READY"]
        {
            assert!(!well_formed(bad), "{bad}");
        }
    }

    #[test]
    fn an_address_is_a_host_and_a_port() {
        for good in ["127.0.0.1:7401", "[::1]:7401", "routing.trunkline.svc:80"] {
            assert_eq!(address_error(good), None, "{good}");
        }
        for bad in ["", "127.0.0.1", "a b:1", ":80", "host:port", "host:99999", "host:1/path"] {
            assert!(address_error(bad).is_some(), "{bad}");
        }
    }
}
