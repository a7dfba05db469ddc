//! Audits changes that bypass the gateway, such as those from the command line.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use tonic::Status;
use tonic::metadata::MetadataMap;
use tonic::service::Routes;
use tonic::transport::server::TcpConnectInfo;
use trunkline_model::facts::AuditEntry;
use trunkline_runtime::shutdown::Shutdown;

use super::{AUDITED, AUTHOR, AuditTrail, describe_call};
use crate::grpc_frame::{first_message, read_request};
use crate::guard::audited_changes;
use crate::platform::{Platform, descriptors};

struct DirectAudit {
    trail: AuditTrail,
    schemas: &'static [u8],
    /// The audit action of each RPC, by path.
    actions: BTreeMap<String, String>,
}

impl Platform {
    /// Wraps a service's routes, so that each successful change with the option `audited` is in the audit log. Requests
    /// from a gateway pass unchanged: the gateway knows their client, and audits them itself.
    pub fn audit_direct_calls(&self, service: &'static str, routes: Routes, shutdown: &Shutdown) -> Routes {
        let trail = self.audit_trail(service, shutdown);
        let state =
            Arc::new(DirectAudit { trail, schemas: self.schemas, actions: audited_changes(self.schemas) });
        Routes::from(routes.into_axum_router().layer(from_fn_with_state(state, intercept)))
    }

    /// Opens a trail whose name is unique in this process, and sends its entries until shutdown.
    pub fn audit_trail(&self, name: &str, shutdown: &Shutdown) -> AuditTrail {
        // Outside a service's own folder, which an operator may delete to rebuild or replace its state.
        let dir = self.data_dir.join("audit").join(name);
        let trail = AuditTrail::at(&dir, format!("{}/{name}", self.node_id), self);
        shutdown.spawn("audit", trail.clone().carry(self.endpoints.directory.clone(), shutdown.clone()));
        trail
    }
}

async fn intercept(State(audit): State<Arc<DirectAudit>>, request: Request, next: Next) -> Response {
    match audit.actions.get(request.uri().path()) {
        Some(action) if !request.headers().contains_key(AUDITED) => {
            audit.call(action, request, next).await.unwrap_or_else(Status::into_http::<Body>)
        }
        _ => next.run(request).await,
    }
}

impl DirectAudit {
    async fn call(&self, action: &str, request: Request, next: Next) -> Result<Response, Status> {
        let (head, body) = request.into_parts();
        let path = head.uri.path().to_owned();
        let peer = head.extensions.get::<TcpConnectInfo>().and_then(TcpConnectInfo::remote_addr);
        let user =
            MetadataMap::from_headers(head.headers.clone()).get_bin(AUTHOR).and_then(|it| it.to_bytes().ok());
        let user = String::from_utf8_lossy(&user.unwrap_or_default()).into_owned();
        let sent = read_request(body, trunkline_runtime::grpc::MESSAGE_BYTES_MAX).await?;
        let (head, body) = next.run(Request::from_parts(head, Body::from(sent.clone()))).await.into_parts();
        // A refusal has its status in the headers, and no body.
        if head.headers.contains_key("grpc-status") {
            return Ok(Response::from_parts(head, body));
        }
        let body = body.collect().await.map_err(|_| Status::internal("the response broke off"))?;
        let trailers = body.trailers().cloned();
        let answered = body.to_bytes();
        if let Some(entry) = describe(self.schemas, &path, &user, &sent, &answered) {
            self.trail.note(AuditEntry {
                action: action.to_owned(),
                actor_kind: "command".to_owned(),
                address: peer.map(|it| it.ip().to_canonical().to_string()).unwrap_or_default(),
                ..entry
            });
        }
        let body = Full::new(answered).with_trailers(std::future::ready(trailers.map(Ok)));
        Ok(Response::from_parts(head, Body::new(body)))
    }
}

/// The entry of a call, whose actor is the request's author, or else `user`.
fn describe(schemas: &[u8], path: &str, user: &str, request: &Bytes, response: &Bytes) -> Option<AuditEntry> {
    let (service, method) = path.strip_prefix('/')?.split_once('/')?;
    let rpc = descriptors(schemas).get_service_by_name(service)?.methods().find(|it| it.name() == method)?;
    let request = first_message(rpc.input(), request)?;
    let entry = describe_call(&request, first_message(rpc.output(), response).as_ref())?;
    let author = request.get_field_by_name("author");
    let actor = author.as_deref().and_then(|it| it.as_str()).unwrap_or(user).trim().to_owned();
    Some(AuditEntry { actor, ..entry })
}
