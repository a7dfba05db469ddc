//! Signs people in and out: `/session`. A signed-in person has a session token in a cookie (docs/adr/0018).

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use axum::body::Body;
use axum::extract::{RawQuery, State};
use axum::response::{IntoResponse, Response};
use http::header::SET_COOKIE;
use http::{Extensions, HeaderMap, HeaderValue, Request, StatusCode};
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::json;
use tokio::sync::{Semaphore, SemaphorePermit};
use trunkline_model::facts::{Person, Role};
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::deadline;
use trunkline_runtime::password;
use trunkline_runtime_host::credentials::Caller;
use trunkline_runtime_host::session_token::{PassKind, SessionToken};

use crate::Gateway;
use crate::auth::audit::Actor;
use crate::auth::login_attempts::Attempts;
use crate::auth::principal::{COOKIE_NAME, Peer, cookie, cookie_named, from_portal, masked};
use crate::auth::providers::Provider;
use crate::json_body::{fresh_json, receive};
use crate::problem::Problem;

/// Passwords checked at a time: each takes a core and 19 MiB or more.
const CHECKS_MAX: usize = 2;
/// How often and how long the gateway polls its copy of the directory for a change that it has made.
const HEARD_EVERY: Duration = Duration::from_millis(5);
const HEARD_WITHIN: Duration = Duration::from_secs(2);

/// The cookie with the ID token of the sign-in at a provider. Okta ends its own session only when it gets the token back.
const ID_TOKEN_COOKIE: &str = "trunkline_id_token";
/// A longer token is not kept: nginx refuses a response with more than 4 kB of headers.
const ID_TOKEN_BYTES_MAX: usize = 2_800;

#[derive(Deserialize)]
#[serde(deny_unknown_fields, untagged)]
enum SignIn {
    Password { login: String, password: String },
    Link { link: String },
}

/// A person whom a link shall sign in.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct LinkFor {
    login: String,
}

/// The gateway's sign-in state. None of it outlives the process.
pub(crate) struct SignIns {
    attempts: Mutex<Attempts>,
    checks: Semaphore,
    links_used: Mutex<BTreeSet<String>>,
}

impl Default for SignIns {
    fn default() -> Self {
        let (attempts, links_used) = (Mutex::default(), Mutex::default());
        Self { attempts, checks: Semaphore::new(CHECKS_MAX), links_used }
    }
}

impl SignIns {
    /// Acquires a permit to hash one password.
    pub(super) async fn check(&self, gateway: &Gateway) -> Result<SemaphorePermit<'_>, Problem> {
        match deadline::timeout(gateway.receive_time_max, self.checks.acquire()).await {
            Ok(Ok(check)) => Ok(check),
            _ => Err(Problem::too_many("SIGN_IN_BUSY", "too many people sign in at a time", 1)),
        }
    }
}

/// What the gateway knows of a client, and what it may see.
pub(crate) async fn get(
    State(gateway): State<Arc<Gateway>>,
    extensions: Extensions,
    headers: HeaderMap,
) -> Response {
    let visitor = match gateway.visitor(&extensions, &headers, false) {
        Ok(visitor) => visitor,
        Err(problem) => return problem.into_response(),
    };
    let key = gateway.keys.read().name_of_key(&headers, gateway.platform.clock.now()).map(str::to_owned);
    let expires_at = visitor.pass.map_or(Timestamp(0), |(pass, _)| pass.expires_at);
    fresh_json(told(&gateway, &visitor.caller, key.as_deref(), expires_at))
}

/// The sign-in methods, for the page that offers them. Needs no authentication.
pub(crate) async fn ways(State(gateway): State<Arc<Gateway>>) -> Response {
    let provider = |it: &Provider| json!({ "id": it.config.id, "name": it.config.name });
    let providers: Vec<_> = gateway.providers.iter().map(provider).collect();
    let empty = gateway.following.is_ready() && gateway.keys.read().directory().revision() == 0;
    fresh_json(json!({ "password": gateway.passwords, "providers": providers, "empty": empty }).to_string())
}

pub(crate) async fn post(State(gateway): State<Arc<Gateway>>, request: Request<Body>) -> Response {
    sign_in(&gateway, request).await.unwrap_or_else(Problem::into_response)
}

/// Signs a person out. Unless the query has `shift=keep`, it also ends the shift of an agent without a phone.
pub(crate) async fn delete(
    State(gateway): State<Arc<Gateway>>,
    RawQuery(query): RawQuery,
    extensions: Extensions,
    headers: HeaderMap,
) -> Response {
    let person = cookie(&headers).and_then(|text| {
        let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
        keys.person(PassKind::SignedIn, text, now).map(|(_, person)| person.clone())
    });
    let ended = match cookie(&headers) {
        Some(_) if !from_portal(&headers) => return Problem::from_elsewhere().into_response(),
        Some(text) => end(&gateway, PassKind::SignedIn, text).await,
        None => Ok(()),
    };
    if let (Ok(()), Some(person)) = (&ended, &person) {
        let address = gateway.address(&extensions, &headers);
        gateway.audit.action("signed_out", &Actor::person(&person.login, person.role.as_str(), address));
    }
    let keeps_shift = query.is_some_and(|it| it.split('&').any(|pair| pair == "shift=keep"));
    if let Some(agent_id) = person.as_ref().and_then(|it| it.agent_id.as_ref()).filter(|_| !keeps_shift)
        && let Err(status) = Box::pin(gateway.upstreams.end_unattended_shift(agent_id)).await
    {
        tracing::warn!(%agent_id, code = ?status.code(), "could not end the shift at a sign-out");
    }
    let id_token = cookie_named(&headers, ID_TOKEN_COOKIE);
    let there = match person.and_then(|it| gateway.provider(it.subject.split(':').next()?)) {
        Some(provider) => provider.sign_out_at(&gateway.public_address, id_token).await,
        None => None,
    };
    let mut response = match (ended, there) {
        (Ok(()), Some(there)) => fresh_json(json!({ "signOutAt": there }).to_string()),
        (Ok(()), None) => StatusCode::NO_CONTENT.into_response(),
        (Err(problem), _) => problem.into_response(),
    };
    if id_token.is_some() {
        keep_id_token(&gateway, &mut response, "");
    }
    // Also when a copy of the session token stays valid: this browser forgets it.
    set_cookie(&mut response, &headers, "", Millis::ZERO);
    response
}

/// Makes a link that signs a person in once, for a browser on this machine.
pub(crate) async fn link(State(gateway): State<Arc<Gateway>>, request: Request<Body>) -> Response {
    make_link(&gateway, request).await.unwrap_or_else(Problem::into_response)
}

async fn make_link(gateway: &Gateway, request: Request<Body>) -> Result<Response, Problem> {
    let (head, body) = request.into_parts();
    let visitor = gateway.visitor(&head.extensions, &head.headers, true)?;
    if visitor.caller != Caller::Operator || !local(head.extensions.get::<Peer>()) {
        return Err(Problem::nothing());
    }
    let LinkFor { login } = read(&receive(gateway, &head.headers, body).await?)?;
    let unknown = || Problem::new(StatusCode::NOT_FOUND, "PERSON_UNKNOWN", "no person has this login");
    let (_, link) = pass(gateway, PassKind::Link, &login.trim().to_lowercase()).ok_or_else(unknown)?;
    Ok(fresh_json(json!({ "link": link }).to_string()))
}

async fn sign_in(gateway: &Gateway, request: Request<Body>) -> Result<Response, Problem> {
    let (head, body) = request.into_parts();
    knows_people(gateway)?;
    let address = gateway.address(&head.extensions, &head.headers);
    let login = match read(&receive(gateway, &head.headers, body).await?)? {
        SignIn::Password { .. } if !gateway.passwords => return Err(refused()),
        SignIn::Password { login, password } => by_password(gateway, address, &login, password).await?,
        SignIn::Link { link } if local(head.extensions.get::<Peer>()) => by_link(gateway, &link).await?,
        SignIn::Link { .. } => return Err(refused()),
    };
    entered(gateway, &head.headers, &login, address)
}

/// The answer to a person who has just signed in.
pub(super) fn entered(
    gateway: &Gateway,
    headers: &HeaderMap,
    login: &str,
    address: IpAddr,
) -> Result<Response, Problem> {
    let mut response = fresh_json(String::new());
    let (pass, person) = enter(gateway, headers, login, address, &mut response)?;
    *response.body_mut() = Body::from(told(gateway, &Caller::Person(person.into()), None, pass.expires_at));
    Ok(response)
}

/// Signs a person in: puts a session token into the response, and notes it for the audit log.
pub(crate) fn enter(
    gateway: &Gateway,
    headers: &HeaderMap,
    login: &str,
    address: IpAddr,
    response: &mut Response,
) -> Result<(SessionToken, Person), Problem> {
    let (pass, text) = pass(gateway, PassKind::SignedIn, login).ok_or_else(refused)?;
    let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let person = keys.directory().person(login, now).cloned().ok_or_else(refused)?;
    drop(keys);
    tracing::info!(role = person.role.as_str(), "a person signed in");
    gateway.audit.action("signed_in", &Actor::person(login, person.role.as_str(), address));
    set_cookie(response, headers, &text, gateway.session_lasts);
    Ok((pass, person))
}

/// The login of the person with this password.
async fn by_password(
    gateway: &Gateway,
    address: IpAddr,
    login: &str,
    password: String,
) -> Result<String, Problem> {
    let login = login.trim().to_lowercase();
    let now = gateway.platform.clock.now();
    let hash = gateway.keys.read().directory().person(&login, now).map(|it| it.password_hash.clone());
    let hash = hash.filter(|hash| !hash.is_empty());
    let known = hash.is_some();
    let attempts = || gateway.sign_ins.attempts.lock();
    attempts().begin(&login, known, address, now).map_err(|wait| {
        let seconds = (wait.0 + 999) / 1_000;
        Problem::too_many("SIGN_IN_SLOWED_DOWN", format!("too many attempts: wait {seconds} s"), seconds)
    })?;
    let _check = gateway.sign_ins.check(gateway).await?;
    let checked = tokio::task::spawn_blocking(move || match &hash {
        Some(hash) => password::matches(hash, &password),
        // An unknown login takes as long as a wrong password.
        None => {
            password::matches(&NOBODY, &password);
            false
        }
    });
    if !checked.await.unwrap_or(false) {
        tracing::info!("a sign-in was refused");
        // An unknown login may be a password that was typed into the wrong field.
        gateway.audit.action("sign_in_refused", &Actor::person(if known { &login } else { "" }, "", address));
        return Err(refused());
    }
    attempts().right(&login, address);
    Ok(login)
}

/// The login that a link is for. It signs in once.
async fn by_link(gateway: &Gateway, link: &str) -> Result<String, Problem> {
    let now = gateway.platform.clock.now();
    let pass = gateway.keys.read().person(PassKind::Link, link, now).map(|(pass, _)| pass);
    let pass = pass.ok_or_else(refused)?;
    let used = || gateway.sign_ins.links_used.lock();
    if !used().insert(pass.pass_id.clone()) {
        return Err(refused());
    }
    let ended = end(gateway, PassKind::Link, link).await;
    if ended.is_err() {
        used().remove(&pass.pass_id);
    }
    ended.map(|()| pass.login)
}

/// The hash of no one's password.
static NOBODY: LazyLock<String> = LazyLock::new(|| password::hash("").unwrap_or_default());

/// Revokes a session token at every gateway. A token that is no longer valid needs no revoking.
async fn end(gateway: &Gateway, kind: PassKind, text: &str) -> Result<(), Problem> {
    let counts = || {
        let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
        keys.person(kind, text, now).map(|(pass, _)| pass)
    };
    let Some(pass) = counts() else { return Ok(()) };
    gateway.upstreams.end_pass(&pass).await.map_err(|status| {
        tracing::warn!(code = ?status.code(), "could not end a pass");
        let detail = "the directory does not answer now: copies of this session may go on until they expire";
        Problem::new(StatusCode::SERVICE_UNAVAILABLE, "SESSION_NOT_ENDED", detail)
    })?;
    caught_up(|| counts().is_none()).await;
    Ok(())
}

/// Waits a short while for this gateway's copy of the directory to show a change that is in the log.
pub(super) async fn caught_up(shown: impl Fn() -> bool) {
    let heard = async {
        while !shown() {
            tokio::time::sleep(HEARD_EVERY).await;
        }
    };
    let _ = deadline::timeout(HEARD_WITHIN, heard).await;
}

fn pass(gateway: &Gateway, kind: PassKind, login: &str) -> Option<(SessionToken, String)> {
    let (minted_at, lasts) = (gateway.platform.clock.now(), gateway.session_lasts);
    let pass_id = gateway.platform.mint.name();
    let pass =
        SessionToken { kind, pass_id, login: login.to_owned(), minted_at, expires_at: minted_at + lasts };
    let text = gateway.keys.read().sign(&pass)?;
    Some((pass, text))
}

/// One answer for an unknown login, a wrong password and a link that was used.
pub(super) fn refused() -> Problem {
    Problem::new(StatusCode::UNAUTHORIZED, "SIGN_IN_REFUSED", "no person signs in with this")
}

/// A gateway that has not read the directory would take a valid password or link for a wrong one.
pub(super) fn knows_people(gateway: &Gateway) -> Result<(), Problem> {
    if !gateway.following.is_ready() {
        let detail = "the gateway does not know the people now";
        return Err(Problem::new(StatusCode::SERVICE_UNAVAILABLE, "NOT_READY", detail));
    }
    Ok(())
}

pub(super) fn read<T: for<'a> Deserialize<'a>>(body: &[u8]) -> Result<T, Problem> {
    // serde's message could repeat what was typed.
    let wrong =
        |_| Problem::invalid("INVALID_JSON", "expected an object with login and password, or with link");
    serde_json::from_slice(body).map_err(wrong)
}

/// Whether the other end of the connection is on this machine.
fn local(peer: Option<&Peer>) -> bool {
    peer.is_some_and(|Peer(peer)| peer.ip().to_canonical().is_loopback())
}

fn set_cookie(response: &mut Response, headers: &HeaderMap, text: &str, lasts: Millis) {
    let https = headers.get("x-forwarded-proto").is_some_and(|it| it == "https");
    let secure = if https { "; Secure" } else { "" };
    let seconds = lasts.0 / 1_000;
    let cookie =
        format!("{COOKIE_NAME}={text}; Max-Age={seconds}; HttpOnly; SameSite=Strict; Path=/{secure}");
    if let Ok(cookie) = HeaderValue::try_from(cookie) {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
}

/// Has the browser keep an ID token until the sign-out; an empty one deletes the cookie.
pub(crate) fn keep_id_token(gateway: &Gateway, response: &mut Response, id_token: &str) {
    let id_token = if id_token.len() <= ID_TOKEN_BYTES_MAX { id_token } else { "" };
    let seconds = if id_token.is_empty() { 0 } else { gateway.session_lasts.0 / 1_000 };
    let secure = if gateway.public_address.starts_with("https:") { "; Secure" } else { "" };
    let cookie = format!(
        "{ID_TOKEN_COOKIE}={id_token}; Max-Age={seconds}; HttpOnly; SameSite=Strict; Path=/session{secure}"
    );
    if let Ok(cookie) = HeaderValue::try_from(cookie) {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
}

/// The `/session` response for a client. `key` is the name of its key.
fn told(gateway: &Gateway, caller: &Caller, key: Option<&str>, expires_at: Timestamp) -> String {
    let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let operator = keys.directory().operator(now);
    let (role, name, language, agent_id) = match caller {
        Caller::Operator => (Role::Administrator, key.unwrap_or_default(), "", None),
        Caller::Company(_) => (Role::Reader, key.unwrap_or_default(), "", None),
        Caller::Person(it) => (it.role, it.name.as_str(), it.language.as_str(), it.agent_id.as_ref()),
    };
    let scope = match caller {
        Caller::Person(person) => gateway.scopes.of(keys.directory(), person, now),
        Caller::Operator | Caller::Company(_) => None,
    };
    let permissions =
        caller.grant().permissions.iter().filter(|it| scope.as_ref().is_none_or(|scope| scope.allows(**it)));
    let companies = keys.companies(caller, now).into_iter();
    let companies = companies.filter(|(id, _)| scope.as_ref().is_none_or(|scope| scope.covers(id)));
    let companies: Vec<_> =
        companies.map(|(id, name)| json!({ "companyId": id, "companyName": name })).collect();
    json!({
        // The scope as it was before people existed: the operator's side, or a company's.
        "scope": if caller.of_client() { "company" } else { "operator" },
        "companies": companies,
        "role": role.as_str(),
        "permissions": permissions.map(|it| it.as_str()).collect::<Vec<_>>(),
        "limited": scope.is_some(),
        "requestMsMax": gateway.upstreams.time_max(false).as_millis() as u64,
        "longRequestMsMax": gateway.upstreams.time_max(true).as_millis() as u64,
        "name": name,
        "language": language,
        "timeZone": operator.map_or("", |it| it.time_zone.as_str()),
        "operatorName": operator.map_or("", |it| it.name.as_str()),
        "agentId": agent_id.map(ToString::to_string).unwrap_or_default(),
        "expiresAtMs": expires_at.0,
        "callersMasked": masked(caller, &keys, now),
    })
    .to_string()
}
