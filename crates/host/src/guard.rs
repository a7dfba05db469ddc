//! Requires an operator's key from users on other machines, and a certificate from processes there.
//!
//! A user may send every RPC that has a `google.api.http` annotation. The gateway requires a key from each client and forwards
//! it; for a signed-in user it sends its own token. A client that bypasses the gateway must present the key here if the RPC
//! changes anything, unless it is on the same machine. Commands between processes carry epochs and tokens instead
//! (docs/adr/0009).
//!
//! In a cluster whose services have certificates ([`trunkline_runtime::tls`]), a process may call what the table of callers allows, and a
//! user without a certificate needs the key for read-only RPCs too.

use std::collections::BTreeMap;
use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use http::HeaderMap;
use http::header::AUTHORIZATION;
use prost::Message;
use tonic::Status;
use tonic::service::Routes;
use tonic::transport::server::TcpConnectInfo;
use trunkline_directory_rules::{Grant, Permission};
use trunkline_model::facts::DirectoryFact;
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::LogName;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::{self, RejectionKind, status_of};
use trunkline_runtime::health::{Component, Health};
use trunkline_runtime::network::Network;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::tls::{ConnectionInfo, Identity, Mode, Tls};

use crate::credentials::{Caller, Credentials};
use crate::platform::Platform;
use crate::projection::{ProjectionHost, SharedState};
use crate::sources::{Input, Sources};
use crate::{callers, free_text};

/// The paths that a company's key may use begin with this.
const COMPANY_SCOPE: &str = "/v1/companies/{company_id}/";
/// Internal RPCs that act for an administrator. They need an operator's key also in a cluster without certificates.
const PRIVILEGED: [&str; 4] = [
    "/trunkline.directory.v1.AccessService/AdmitPerson",
    "/trunkline.directory.v1.SecretService/RecordSecret",
    "/trunkline.reporting.v1.SetupSupportService/SealSecret",
    "/trunkline.reporting.v1.SetupSupportService/SendMail",
];
/// How much later than others this process may learn of a new key.
const KNOWN_WITHIN: Duration = Duration::from_millis(500);
/// The pause before the directory log is read again after a failure.
const AGAIN_AFTER: Duration = Duration::from_secs(1);

/// The kind of API key that an RPC requires.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RequiredKey {
    Operator,
    /// That of the company which the request names, or an operator's.
    Company,
}

/// The access class of an RPC, from the schemas.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Internal,
    /// A read-only RPC that users may send.
    Question,
    /// A mutating RPC that users may send.
    Change(RequiredKey),
}

/// The access rules of a cluster whose services have certificates.
struct Secured {
    mode: Mode,
    callers: BTreeMap<String, &'static [Identity]>,
}

/// The credentials without the agents, who are most of a large directory and have no part in access.
#[derive(Clone, Default)]
struct GuardKeys(Credentials);

impl Projection for GuardKeys {
    type Event = Input;

    fn fold(&mut self, input: &Input) {
        let Input::Directory(_, record) = input else { return };
        let facts =
            record.outcome.facts.iter().filter(|it| !matches!(it.fact, DirectoryFact::AgentDefined(_)));
        facts.for_each(|it| self.0.take_recorded(it));
    }
}

struct Guard {
    /// By path.
    rpcs: BTreeMap<String, Kind>,
    secured: Option<Secured>,
    keyless: Vec<Network>,
    keys: SharedState<GuardKeys>,
    /// Ready while `keys` follows the directory.
    following: Component,
    clock: Clock,
}

impl Platform {
    /// As [`grpc::serve`]. Users on other machines need an operator's key for every mutating RPC. Card numbers in free text are
    /// masked.
    pub async fn serve(
        &self,
        listener: TcpListener,
        routes: Routes,
        shutdown: &Shutdown,
    ) -> Result<(), grpc::ServeError> {
        let address = listener.local_addr().map_err(grpc::ServeError::Listen)?;
        let routes = free_text::mask_requests(routes, self.schemas);
        let routes = match address.ip().to_canonical().is_loopback() {
            true => routes,
            false => {
                let mode = Tls::of_process().map(Tls::mode);
                let needed = match mode {
                    Some(Mode::Require) => "a certificate of this cluster, or an operator's key",
                    Some(Mode::Offer | Mode::Prefer) | None => {
                        "an operator's key for changes, and nothing for questions"
                    }
                };
                tracing::info!(%address, needed, "gRPC is open to other machines");
                let guard = Arc::new(Guard::follow(self, shutdown));
                Routes::from(routes.into_axum_router().layer(from_fn_with_state(guard, admit)))
            }
        };
        grpc::serve(listener, routes, &self.health, shutdown).await
    }
}

/// Refuses a company's key that asks about another company. Requests without a key have been admitted for another reason.
///
/// # Errors
/// NOT_FOUND, as if the other company were not there.
pub fn may_ask_about<T>(request: &tonic::Request<T>, company_id: &str) -> Result<(), Status> {
    match request.extensions().get::<Caller>() {
        Some(caller) if !caller.sees(company_id) => Err(status_of(
            RejectionKind::NotFound,
            "NOT_FOUND",
            "this does not exist, or you have no access to it",
        )),
        _ => Ok(()),
    }
}

async fn admit(State(guard): State<Arc<Guard>>, request: Request, next: Next) -> Response {
    let (mut head, body) = request.into_parts();
    let sockets = head.extensions.get::<TcpConnectInfo>();
    let sockets = sockets.and_then(|it| Some((it.remote_addr()?, it.local_addr()?)));
    let link = head.extensions.get::<ConnectionInfo>();
    let mut caller = guard.caller(head.uri.path(), sockets, link, &head.headers);
    if caller.is_err() && head.headers.contains_key(AUTHORIZATION) {
        // A new key may have reached the gateway before it reaches this process.
        tokio::time::sleep(KNOWN_WITHIN).await;
        caller = guard.caller(head.uri.path(), sockets, link, &head.headers);
    }
    match caller {
        Ok(caller) => {
            caller.map(|caller| head.extensions.insert(caller));
            next.run(Request::from_parts(head, body)).await
        }
        Err(status) => status.into_http::<Body>(),
    }
}

impl Guard {
    fn follow(platform: &Platform, shutdown: &Shutdown) -> Self {
        let guard = Self {
            rpcs: rpc_kinds(platform.schemas),
            secured: Tls::of_process().map(|tls| Secured { mode: tls.mode(), callers: callers::by_path() }),
            keyless: platform.endpoints.keyless.clone(),
            keys: SharedState::default(),
            // Not part of the process's health: everything else works without the keys.
            following: Health::new().component("keys"),
            clock: platform.clock.clone(),
        };
        let (log, keys, component, stop) =
            (platform.log.clone(), guard.keys.clone(), guard.following.clone(), shutdown.clone());
        shutdown.spawn("keys", async move {
            loop {
                let fold = ProjectionHost {
                    log: log.clone(),
                    sources: Sources::all_cells(&log, &[LogName::Directory]),
                    state: keys.clone(),
                    component: component.clone(),
                    shutdown: stop.clone(),
                };
                let Err(error) = fold.run().await else { return };
                tracing::warn!(
                    error = trunkline_runtime::error_chain(&error),
                    "could not follow the keys; trying again"
                );
                if !Backoff::fixed(AGAIN_AFTER).wait(stop.begun()).await {
                    return;
                }
                keys.change(|keys| *keys = GuardKeys::default());
            }
        });
        guard
    }

    /// The caller that the request's key identifies, if it needs one. `sockets` are the client's and ours.
    fn caller(
        &self,
        path: &str,
        sockets: Option<(SocketAddr, SocketAddr)>,
        link: Option<&ConnectionInfo>,
        headers: &HeaderMap,
    ) -> Result<Option<Caller>, Status> {
        if sockets.is_some_and(|(client, own)| self.keyless(client, own)) {
            return Ok(None);
        }
        // The health service is not in Trunkline's schemas.
        let Some(kind) = self.rpcs.get(path) else { return Ok(None) };
        let needs = match (&self.secured, kind) {
            (Some(secured), kind) => secured.needs(path, *kind, link)?,
            (None, Kind::Change(needs)) => Some(*needs),
            (None, Kind::Question | Kind::Internal) => None,
        };
        let Some(needs) = needs else { return Ok(None) };
        let refuse = |what: &str| {
            let reason = format!(
                "{what}; from another machine this needs an operator's API key, as `authorization: Bearer KEY` \
                 (trunkline: --key-file)"
            );
            Err(status_of(RejectionKind::Unauthenticated, "OPERATOR_KEY_NEEDED", reason))
        };
        if !headers.contains_key(AUTHORIZATION) {
            return refuse("the request has no key");
        }
        if !self.following.is_ready() {
            let reason = "this process cannot check access now";
            return Err(status_of(RejectionKind::Unavailable, "NOT_READY", reason));
        }
        let (keys, now) = (&self.keys.read().0, self.clock.now());
        match keys.caller(headers, now) {
            None if keys.vouched(headers, now) => Ok(Some(Caller::Operator)),
            None => refuse("the key is unknown"),
            Some(Caller::Company(_)) if needs == RequiredKey::Operator => refuse("the key is a company's"),
            Some(caller) => Ok(Some(caller)),
        }
    }

    /// Whether a client is on this machine, or in a network from which no key is needed.
    fn keyless(&self, client: SocketAddr, own: SocketAddr) -> bool {
        let (client, own) = (client.ip().to_canonical(), own.ip().to_canonical());
        client.is_loopback() || client == own || self.keyless.iter().any(|network| network.contains(client))
    }
}

impl Secured {
    /// The kind of key that a request over this connection needs; refuses a service that may not send it.
    fn needs(
        &self,
        path: &str,
        kind: Kind,
        link: Option<&ConnectionInfo>,
    ) -> Result<Option<RequiredKey>, Status> {
        let change = match kind {
            Kind::Change(needs) => Some(needs),
            Kind::Question | Kind::Internal => None,
        };
        let clients = link.map(|link| &*link.client).unwrap_or_default();
        if !clients.is_empty() {
            let callers = self.callers.get(path).copied().unwrap_or_default();
            if clients.iter().any(|client| callers.contains(client)) {
                // A change on behalf of a user needs that user's key as well.
                return Ok(change);
            }
            let clients: Vec<_> = clients.iter().map(|client| client.name()).collect();
            let reason = format!("{} may not call {path}", clients.join(" and "));
            return Err(status_of(RejectionKind::PermissionDenied, "NOT_A_CALLER", reason));
        }
        if self.mode != Mode::Require {
            return Ok(change);
        }
        let refuse =
            |reason: &str| Err(status_of(RejectionKind::Unauthenticated, "CERTIFICATE_NEEDED", reason));
        match kind {
            _ if !link.is_some_and(|link| link.secured) => refuse(
                "from another machine this port takes encrypted connections only; people ask the gateway",
            ),
            Kind::Internal => refuse("this needs the certificate of a service of the cluster"),
            Kind::Question => Ok(Some(RequiredKey::Operator)),
            Kind::Change(needs) => Ok(Some(needs)),
        }
    }
}

/// Every Trunkline RPC, by path.
pub(crate) fn rpc_kinds(schemas: &[u8]) -> BTreeMap<String, Kind> {
    let kind = |Options { http, permission, .. }| {
        let Some(Http { put, post, delete, patch }) = http else { return Kind::Internal };
        let granted = Permission::parse(&permission).is_some_and(|it| Grant::COMPANY_KEY.allows(it));
        match [put, post, delete, patch].into_iter().find(|it| !it.is_empty()) {
            None => Kind::Question,
            Some(path) if granted && path.starts_with(COMPANY_SCOPE) => Kind::Change(RequiredKey::Company),
            Some(_) => Kind::Change(RequiredKey::Operator),
        }
    };
    let mut kinds: BTreeMap<_, _> =
        rpc_options(schemas).into_iter().map(|(path, options)| (path, kind(options))).collect();
    kinds.extend(PRIVILEGED.map(|path| (path.to_owned(), Kind::Change(RequiredKey::Operator))));
    kinds
}

/// The audit action of each audited RPC that changes something, by path.
pub(crate) fn audited_changes(schemas: &[u8]) -> BTreeMap<String, String> {
    let changes = |it: &Options| it.http.as_ref().is_some_and(|http| *http != Http::default());
    let audited = rpc_options(schemas).into_iter().filter(|(_, it)| changes(it) && !it.audited.is_empty());
    audited.map(|(path, options)| (path, options.audited)).collect()
}

fn rpc_options(schemas: &[u8]) -> Vec<(String, Options)> {
    let schemas = Schemas::decode(schemas).expect("the build has written the descriptors: a test reads them");
    let mut all = Vec::new();
    for File { package, services } in schemas.files {
        for Service { name: service, rpcs } in services {
            for Rpc { name, options } in rpcs {
                all.push((format!("/{package}.{service}/{name}"), options.unwrap_or_default()));
            }
        }
    }
    all
}

/// The part of `google.protobuf.FileDescriptorSet` that is read here.
#[derive(Clone, PartialEq, Message)]
struct Schemas {
    #[prost(message, repeated, tag = "1")]
    files: Vec<File>,
}

#[derive(Clone, PartialEq, Message)]
struct File {
    #[prost(string, tag = "2")]
    package: String,
    #[prost(message, repeated, tag = "6")]
    services: Vec<Service>,
}

#[derive(Clone, PartialEq, Message)]
struct Service {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(message, repeated, tag = "2")]
    rpcs: Vec<Rpc>,
}

#[derive(Clone, PartialEq, Message)]
struct Rpc {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(message, optional, tag = "4")]
    options: Option<Options>,
}

#[derive(Clone, PartialEq, Message)]
struct Options {
    /// The extension `google.api.http`.
    #[prost(message, optional, tag = "72295728")]
    http: Option<Http>,
    /// The extension `trunkline.common.v1.audited`.
    #[prost(string, tag = "50002")]
    audited: String,
    /// The extension `trunkline.common.v1.permission`.
    #[prost(string, tag = "50003")]
    permission: String,
}

/// The path fields of `google.api.HttpRule`, one per HTTP method; only one is set.
#[derive(Clone, PartialEq, Message)]
struct Http {
    #[prost(string, tag = "3")]
    put: String,
    #[prost(string, tag = "4")]
    post: String,
    #[prost(string, tag = "5")]
    delete: String,
    #[prost(string, tag = "6")]
    patch: String,
}

#[cfg(test)]
mod tests {
    use sha2::{Digest, Sha256};
    use trunkline_model::facts::{ApiKey, Delivered, DirectoryFact, Role};
    use trunkline_model::samples;
    use trunkline_model::vocabulary::{Cell, CompanyId, Millis, Position, Timestamp};

    use super::*;
    use crate::session_token::{PassKind, SessionToken};

    const APPLY: &str = "/trunkline.directory.v1.DirectoryService/ApplyDirectory";
    const SIGN_IN: &str = "/trunkline.agent_state.v1.AgentStateService/SignIn";
    const OPEN: &str = "/trunkline.media.v1.ContactService/OpenContact";
    const TAKE: &str = "/trunkline.media.v1.ContactService/TakeContact";
    const LIST_AGENTS: &str = "/trunkline.agent_state.v1.AgentStateService/ListAgents";
    const RESERVE: &str = "/trunkline.agent_state.v1.AgentStateService/ReserveAgents";
    const ADD_VOTER: &str = "/trunkline.agent_state.v1.RaftAdminService/AddVoter";

    #[test]
    fn what_a_person_changes_is_guarded_and_what_processes_say_is_not() {
        let schemas = rpc_kinds(trunkline_schemas::DESCRIPTOR);
        for (path, kind) in [
            (APPLY, Some(Kind::Change(RequiredKey::Operator))),
            (SIGN_IN, Some(Kind::Change(RequiredKey::Operator))),
            (ADD_VOTER, Some(Kind::Change(RequiredKey::Operator))),
            ("/trunkline.directory.v1.AccessService/AdmitPerson", Some(Kind::Change(RequiredKey::Operator))),
            ("/trunkline.directory.v1.SecretService/RecordSecret", Some(Kind::Change(RequiredKey::Operator))),
            (
                "/trunkline.reporting.v1.SetupSupportService/SendMail",
                Some(Kind::Change(RequiredKey::Operator)),
            ),
            (TAKE, Some(Kind::Change(RequiredKey::Operator))),
            (OPEN, Some(Kind::Change(RequiredKey::Company))),
            (LIST_AGENTS, Some(Kind::Question)),
            (RESERVE, Some(Kind::Internal)),
            ("/trunkline.media.v1.MediaService/OfferContact", Some(Kind::Internal)),
            ("/grpc.health.v1.Health/Check", None),
        ] {
            assert_eq!(schemas.get(path).copied(), kind, "{path}");
        }
    }

    /// Knows the key `ours` of the operator and the key `theirs` of a company.
    fn guard() -> Guard {
        let (at, author) = (Timestamp(0), "ada".to_owned());
        let key = |name: &str, company_id| {
            let key_sha256 = hex::encode(Sha256::digest(name));
            DirectoryFact::ApiKeyDefined(ApiKey {
                name: name.to_owned(),
                key_sha256,
                company_id,
                ..ApiKey::default()
            })
        };
        let (revision, source_sha256) = (1, String::new());
        let facts = [
            DirectoryFact::RevisionApplied { revision, author, effective_at: at, source_sha256 },
            DirectoryFact::PersonDefined(samples::person("ada", Role::Administrator)),
            DirectoryFact::PassKeyMinted { secret: "1".repeat(64), minted_at: at },
            key("ours", None),
            key("theirs", Some(CompanyId::parse("cmp_aurora").unwrap())),
        ];
        let record =
            Delivered { position: Position(0), lane: String::new(), outcome: samples::record(0, 0, facts) };
        let keys = SharedState::<GuardKeys>::default();
        keys.change(|keys| keys.fold(&Input::Directory(Cell(0), record)));
        let following = Health::new().component("keys");
        following.ready();
        let keyless = vec![Network::parse("10.9.0.0/16").unwrap()];
        Guard {
            rpcs: rpc_kinds(trunkline_schemas::DESCRIPTOR),
            secured: None,
            keyless,
            keys,
            following,
            clock: Clock::system(),
        }
    }

    #[test]
    fn another_machine_needs_an_operator_s_key_and_this_one_none() {
        let (guard, own) = (guard(), "10.1.0.1:7500");
        let ask = |path: &str, from: &str, key: &str| {
            let mut headers = HeaderMap::new();
            if !key.is_empty() {
                headers.insert(AUTHORIZATION, format!("Bearer {key}").parse().unwrap());
            }
            let sockets = (from.parse().unwrap(), own.parse().unwrap());
            match guard.caller(path, Some(sockets), None, &headers) {
                Ok(_) => "goes on".to_owned(),
                Err(status) => {
                    assert_eq!(grpc::reason_of(&status), Some("OPERATOR_KEY_NEEDED"));
                    status.message().split(';').next().unwrap().to_owned()
                }
            }
        };
        let other = "10.1.0.2:40000";
        for (path, from, key, answer) in [
            (APPLY, "127.0.0.1:40000", "", "goes on"),
            (APPLY, "[::ffff:127.0.0.1]:40000", "", "goes on"),
            (APPLY, "10.1.0.1:40000", "", "goes on"),
            (APPLY, "10.9.3.3:40000", "", "goes on"),
            (APPLY, other, "", "the request has no key"),
            (APPLY, other, "guessed", "the key is unknown"),
            (APPLY, other, "theirs", "the key is a company's"),
            (APPLY, other, "ours", "goes on"),
            (OPEN, other, "theirs", "goes on"),
            (OPEN, other, "", "the request has no key"),
            ("/trunkline.agent_state.v1.AgentStateService/RenewLease", other, "", "goes on"),
        ] {
            assert_eq!(ask(path, from, key), answer, "{path} {from} {key}");
        }
        assert!(guard.caller(APPLY, None, None, &HeaderMap::new()).is_err());
    }

    #[test]
    fn with_certificates_a_service_calls_what_it_may_and_others_show_a_key_for_all() {
        let secured = |mode| Some(Secured { mode, callers: callers::by_path() });
        let mut guard = Guard { secured: secured(Mode::Require), ..guard() };
        let ask = |guard: &Guard, path: &str, client: &[Identity], encrypted: bool, key: &str| {
            let mut headers = HeaderMap::new();
            if !key.is_empty() {
                headers.insert(AUTHORIZATION, format!("Bearer {key}").parse().unwrap());
            }
            let (client_at, own) = ("10.1.0.2:40000".parse().unwrap(), "10.1.0.1:7500".parse().unwrap());
            let tcp = TcpConnectInfo { local_addr: Some(own), remote_addr: Some(client_at) };
            let link = ConnectionInfo { tcp, secured: encrypted, client: client.into() };
            match guard.caller(path, Some((client_at, own)), Some(&link), &headers) {
                Ok(_) => "goes on".to_owned(),
                Err(status) => grpc::reason_of(&status).unwrap().to_owned(),
            }
        };
        use Identity::{Gateway, Media, Routing};
        for (path, client, encrypted, key, answer) in [
            (RESERVE, &[Routing][..], true, "", "goes on"),
            (RESERVE, &[Media], true, "", "NOT_A_CALLER"),
            (RESERVE, &[Media, Routing], true, "", "goes on"),
            (RESERVE, &[], true, "ours", "CERTIFICATE_NEEDED"),
            (LIST_AGENTS, &[Gateway], true, "", "goes on"),
            (LIST_AGENTS, &[Identity::Billing], true, "ours", "NOT_A_CALLER"),
            (LIST_AGENTS, &[], true, "", "OPERATOR_KEY_NEEDED"),
            (LIST_AGENTS, &[], true, "theirs", "OPERATOR_KEY_NEEDED"),
            (LIST_AGENTS, &[], true, "ours", "goes on"),
            (LIST_AGENTS, &[], false, "ours", "CERTIFICATE_NEEDED"),
            (APPLY, &[Gateway], true, "", "OPERATOR_KEY_NEEDED"),
            (APPLY, &[Gateway], true, "ours", "goes on"),
            ("/grpc.health.v1.Health/Check", &[], false, "", "goes on"),
        ] {
            let said = ask(&guard, path, client, encrypted, key);
            assert_eq!(said, answer, "{path} {client:?} {encrypted} {key}");
        }
        // During the migration, clients without a certificate are treated as before, and services with one are restricted by it.
        guard.secured = secured(Mode::Offer);
        assert_eq!(ask(&guard, RESERVE, &[], false, ""), "goes on");
        assert_eq!(ask(&guard, LIST_AGENTS, &[], false, ""), "goes on");
        assert_eq!(ask(&guard, APPLY, &[], false, ""), "OPERATOR_KEY_NEEDED");
        assert_eq!(ask(&guard, RESERVE, &[Media], true, ""), "NOT_A_CALLER");
    }

    /// A user's session token is accepted only by gateways, which know the roles.
    #[test]
    fn a_gateway_vouches_for_people_and_they_cannot_for_themselves() {
        let guard = guard();
        let (keys, now) = (guard.keys.read(), guard.clock.now());
        let ada = SessionToken {
            kind: PassKind::SignedIn,
            pass_id: "1".repeat(26),
            login: "ada".to_owned(),
            minted_at: now,
            expires_at: now + Millis(60_000),
        };
        let word = keys.0.vouch("2".repeat(26), now).unwrap();
        let of_ada = format!("Bearer {}", keys.0.sign(&ada).unwrap());
        for (authorization, admitted) in [(&word, true), (&of_ada, false)] {
            let headers = HeaderMap::from_iter([(AUTHORIZATION, authorization.parse().unwrap())]);
            let sockets = ("10.1.0.2:40000".parse().unwrap(), "10.1.0.1:7500".parse().unwrap());
            let caller = guard.caller(APPLY, Some(sockets), None, &headers);
            assert_eq!(caller.ok() == Some(Some(Caller::Operator)), admitted, "{authorization}");
        }
    }

    #[test]
    fn a_company_s_key_asks_about_that_company_alone() {
        let mut request = tonic::Request::new(());
        assert!(may_ask_about(&request, "cmp_boreal").is_ok());
        request.extensions_mut().insert(Caller::Company(CompanyId::parse("cmp_aurora").unwrap()));
        assert!(may_ask_about(&request, "cmp_aurora").is_ok());
        assert!(may_ask_about(&request, "cmp_boreal").is_err());
    }
}
