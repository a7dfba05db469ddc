//! The "call us" button of a flow: its page, which other sites may frame, and the request that connects a visitor. Neither needs a key.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::response::Response;
use http::header::CONTENT_SECURITY_POLICY;
use http::{HeaderMap, HeaderValue, Request};
use serde::Deserialize;
use serde_json::json;
use trunkline_media_api::v1::{ConnectVisitorRequest, ConnectVisitorResponse};
use trunkline_model::vocabulary::FlowId;

use crate::json_body::{fresh_json, receive};
use crate::problem::Problem;
use crate::{Gateway, page};

/// What visitors may know of a button.
struct Button {
    company_name: String,
    origins: Vec<String>,
}

#[derive(Deserialize)]
struct Offer {
    offer: String,
}

fn find(gateway: &Gateway, flow_id: &str) -> Option<Button> {
    let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let flow = keys.directory().flow(&FlowId::parse(flow_id).ok()?, now)?;
    let company_name = keys.directory().company(&flow.company_id, now)?.name.clone();
    Some(Button { company_name, origins: flow.call_button.as_ref()?.origins.clone() })
}

/// The portal's document, which the button's origins may frame. Without a button the page says so itself.
pub(crate) async fn document(
    State(gateway): State<Arc<Gateway>>,
    Path(flow_id): Path<String>,
    headers: HeaderMap,
) -> Response {
    let mut response = page::index(headers).await;
    let origins = find(&gateway, &flow_id).map(|button| button.origins).unwrap_or_default();
    let policy = response.headers().get(CONTENT_SECURITY_POLICY).and_then(|it| it.to_str().ok());
    let framed = policy.filter(|_| !origins.is_empty()).and_then(|policy| {
        let ancestors = format!("frame-ancestors {}", origins.join(" "));
        HeaderValue::try_from(policy.replace("frame-ancestors 'none'", &ancestors)).ok()
    });
    if let Some(policy) = framed {
        response.headers_mut().insert(CONTENT_SECURITY_POLICY, policy);
    }
    response
}

/// The name that the page shows.
pub(crate) async fn describe(
    State(gateway): State<Arc<Gateway>>,
    Path(flow_id): Path<String>,
) -> Result<Response, Problem> {
    let button = find(&gateway, &flow_id).ok_or_else(Problem::nothing)?;
    Ok(fresh_json(json!({ "companyName": button.company_name }).to_string()))
}

/// Passes a visitor's offer to a media node, which limits the calls of each button and address.
pub(crate) async fn connect(
    State(gateway): State<Arc<Gateway>>,
    Path(flow_id): Path<String>,
    request: Request<Body>,
) -> Result<Response, Problem> {
    find(&gateway, &flow_id).ok_or_else(Problem::nothing)?;
    let (head, body) = request.into_parts();
    let body = receive(&gateway, &head.headers, body).await?;
    let Offer { offer } = serde_json::from_slice(&body)
        .map_err(|_| Problem::invalid("BAD_OFFER", "expected an object with the text `offer`"))?;
    let client_address = gateway.address(&head.extensions, &head.headers).to_string();
    let answer =
        gateway.upstreams.connect_visitor(ConnectVisitorRequest { flow_id, offer, client_address }).await;
    let ConnectVisitorResponse { answer, ice_servers } =
        answer.map_err(|status| Problem::of("media", &status))?;
    let ice_servers: Vec<_> = ice_servers
        .iter()
        .map(|it| json!({ "urls": it.urls, "username": it.username, "credential": it.credential }))
        .collect();
    Ok(fresh_json(json!({ "answer": answer, "iceServers": ice_servers }).to_string()))
}
