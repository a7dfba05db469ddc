//! Redeems the one-time links with which a person chooses a password: an invitation, and the set-up link of an empty cluster.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::State;
use axum::response::Response;
use http::request::Parts;
use http::{Request, StatusCode};
use serde::Deserialize;
use serde_json::json;
use tonic::Code;
use trunkline_directory_api::v1::SetUpClusterRequest;
use trunkline_runtime::password;
use trunkline_runtime_host::session_token::PassKind;

use super::audit::Actor;
use super::session::{caught_up, entered, knows_people, read, refused};
use crate::Gateway;
use crate::json_body::{fresh_json, receive};
use crate::problem::Problem;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Invitation {
    link: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct NewPassword {
    link: String,
    password: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct ClusterSetup {
    link: String,
    operator_name: String,
    time_zone: String,
    name: String,
    login: String,
    password: String,
    #[serde(default)]
    language: String,
}

fn link_void() -> Problem {
    let detail = "this link was used, is too old, or was replaced: ask for another one";
    Problem::new(StatusCode::UNAUTHORIZED, "LINK_VOID", detail)
}

fn invited_login(gateway: &Gateway, link: &str) -> Result<String, Problem> {
    if !gateway.passwords {
        return Err(refused());
    }
    knows_people(gateway)?;
    let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let (token, _) = keys.person(PassKind::Password, link, now).ok_or_else(link_void)?;
    Ok(token.login)
}

/// Answers with the login that an invitation is for, and leaves the link valid. A POST keeps the link out of access logs.
pub(crate) async fn check_invitation(
    State(gateway): State<Arc<Gateway>>,
    request: Request<Body>,
) -> Result<Response, Problem> {
    let (head, body) = request.into_parts();
    let Invitation { link } = read(&receive(&gateway, &head.headers, body).await?)?;
    Ok(fresh_json(json!({ "login": invited_login(&gateway, &link)? }).to_string()))
}

/// Sets the password that an invited person chose, and signs the person in.
pub(crate) async fn set_password(
    State(gateway): State<Arc<Gateway>>,
    request: Request<Body>,
) -> Result<Response, Problem> {
    let (head, body) = request.into_parts();
    let NewPassword { link, password } = read(&receive(&gateway, &head.headers, body).await?)?;
    // Check the link before hashing the password, so that a stranger cannot keep the gateway busy.
    invited_login(&gateway, &link)?;
    let hash = hashed(&gateway, password).await?;
    let login = gateway.upstreams.set_password(&link, &hash).await.map_err(|status| match status.code() {
        Code::FailedPrecondition => link_void(),
        _ => Problem::of("directory", &status),
    })?;
    sign_in(&gateway, &head, "password_set", &login, &hash).await
}

/// Refuses once the cluster has a configuration.
pub(crate) async fn check_setup(State(gateway): State<Arc<Gateway>>) -> Result<Response, Problem> {
    if gateway.keys.read().directory().revision() > 0 {
        return Err(Problem::new(
            StatusCode::CONFLICT,
            "ALREADY_SET_UP",
            "the cluster is set up already: sign in",
        ));
    }
    Ok(fresh_json(json!({}).to_string()))
}

/// Gives an empty cluster its operator and its first administrator, and signs that person in.
pub(crate) async fn set_up(
    State(gateway): State<Arc<Gateway>>,
    request: Request<Body>,
) -> Result<Response, Problem> {
    check_setup(State(gateway.clone())).await?;
    if !gateway.passwords {
        let detail = "gateway.passwords is off: set the cluster up with `trunkline apply`";
        return Err(Problem::new(StatusCode::FORBIDDEN, "PASSWORDS_OFF", detail));
    }
    let (head, body) = request.into_parts();
    let malformed = |_| {
        let detail = "expected an object with link, operatorName, timeZone, name, login and password";
        Problem::invalid("INVALID_JSON", detail)
    };
    let ClusterSetup { link, operator_name, time_zone, name, login, password, language } =
        read(&receive(&gateway, &head.headers, body).await?).map_err(malformed)?;
    let password_hash = hashed(&gateway, password).await?;
    let setup = SetUpClusterRequest { link, operator_name, time_zone, name, login, password_hash, language };
    let login = gateway.upstreams.set_up(&setup).await.map_err(|status| match status.code() {
        Code::FailedPrecondition => {
            let detail = "this link was used, or directory has restarted: take the newest link from its log";
            Problem::new(StatusCode::UNAUTHORIZED, "SETUP_LINK_VOID", detail)
        }
        _ => Problem::of("directory", &status),
    })?;
    sign_in(&gateway, &head, "cluster_set_up", &login, &setup.password_hash).await
}

async fn hashed(gateway: &Gateway, password: String) -> Result<String, Problem> {
    if let Some(detail) = password::too_weak(&password) {
        return Err(Problem::invalid("PASSWORD_TOO_SHORT", detail));
    }
    let _check = gateway.sign_ins.check(gateway).await?;
    let hash = tokio::task::spawn_blocking(move || password::hash(&password)).await;
    let failed =
        || Problem::new(StatusCode::INTERNAL_SERVER_ERROR, "INTERNAL", "the password was not hashed");
    hash.map_err(|_| failed())?.map_err(|_| failed())
}

/// Audits `action`, and signs the person in once this gateway knows the password, to which a session token is bound.
async fn sign_in(
    gateway: &Gateway,
    head: &Parts,
    action: &str,
    login: &str,
    hash: &str,
) -> Result<Response, Problem> {
    let address = gateway.address(&head.extensions, &head.headers);
    gateway.audit.action(action, &Actor::person(login, "", address));
    let known = || {
        let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
        keys.directory().person(login, now).is_some_and(|it| it.password_hash == hash)
    };
    caught_up(known).await;
    if !known() {
        let detail =
            "the password is set, but this gateway does not know it yet: sign in with it in a moment";
        return Err(Problem::new(StatusCode::SERVICE_UNAVAILABLE, "NOT_READY", detail));
    }
    entered(gateway, &head.headers, login, address)
}
