//! Serves gRPC on the same port: the annotated RPCs, with the same keys.

use std::sync::Arc;

use axum::body::Body;
use axum::response::{IntoResponse, Response};
use futures::stream::unfold;
use http::header::CONTENT_TYPE;
use http::{HeaderMap, Method, Request, StatusCode};
use prost_reflect::DynamicMessage;
use tonic::server::Grpc;
use tonic::{Code, Status};
use tonic_web::GrpcWebLayer;
use tower::{Layer, ServiceExt};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::telemetry::Span;
use trunkline_runtime::telemetry::names::attribute;

use crate::Gateway;
use crate::api::stream_guard;
use crate::api::stream_guard::StreamItem;
use crate::auth::principal::Principal;
use crate::auth::roles::{Reach, reach};
use crate::problem::Problem;
use crate::surface::Route;
use crate::upstream::codec::DynamicCodec;

pub(crate) fn grpc(headers: &HeaderMap) -> bool {
    let kind = headers.get(CONTENT_TYPE).and_then(|kind| kind.to_str().ok()).unwrap_or_default();
    kind == "application/grpc" || kind.starts_with("application/grpc+proto")
}

pub(crate) fn grpc_web(headers: &HeaderMap) -> bool {
    headers.get(CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"application/grpc-web"))
}

/// Answers a gRPC-Web request: what gRPC has in trailers, which no browser reads, comes at the end of the body.
pub(crate) async fn handle_web(gateway: &Arc<Gateway>, request: Request<Body>, span: &Span) -> Response {
    if request.method() != Method::POST {
        return Problem::method_not_allowed(&[Method::POST.to_string()]).into_response();
    }
    let grpc = tower::service_fn(|request: Request<tonic::body::Body>| async {
        Ok::<_, !>(handle(gateway, request.map(Body::new), span).await)
    });
    match GrpcWebLayer::new().layer(grpc).oneshot(request).await {
        Ok(response) => response.map(Body::new),
        Err(never) => match never {},
    }
}

/// Answers a gRPC request: the same rules, the errors in gRPC's own form.
pub(crate) async fn handle(gateway: &Arc<Gateway>, request: Request<Body>, span: &Span) -> Response {
    let answer = match admitted(gateway, &request) {
        Err(status) => status.into_http::<tonic::body::Body>(),
        Ok((visitor, route)) if route.streams() => stream(gateway, request, visitor, route, span).await,
        Ok((visitor, route)) => {
            span.set(attribute::HTTP_ROUTE, &route.template);
            let call = tower::service_fn(|request: tonic::Request<DynamicMessage>| async {
                let mut message = request.into_inner();
                gateway.admit(&visitor, route, &mut message).map_err(|problem| refused(&problem))?;
                let answer = gateway.call(&visitor, route, message, &span.traceparent()).await;
                answer.map(tonic::Response::new).map_err(|status| outward(route, status))
            });
            let mut server = Grpc::new(DynamicCodec::decoding(route.rpc.input()))
                .max_decoding_message_size(route.body_bytes_max());
            // The deadline of the upstream bounds the call; this one bounds a client that sends its message slowly.
            let time_max = gateway.receive_time_max + gateway.upstreams.time_max(route.long_running);
            match deadline::timeout(time_max, server.unary(call, request)).await {
                Ok(response) => response,
                Err(_) => Status::deadline_exceeded("the message did not arrive in time").into_http(),
            }
        }
    };
    answer.map(Body::new)
}

/// The same for an RPC that answers with a stream: only the beginning has a deadline.
async fn stream(
    gateway: &Arc<Gateway>,
    request: Request<Body>,
    visitor: Principal,
    route: &Route,
    span: &Span,
) -> http::Response<tonic::body::Body> {
    let visitor = Arc::new(visitor);
    span.set(attribute::HTTP_ROUTE, &route.template);
    let call = tower::service_fn(|request: tonic::Request<DynamicMessage>| async {
        let mut message = request.into_inner();
        gateway.admit(&visitor, route, &mut message).map_err(|problem| refused(&problem))?;
        let opened = gateway.open(&visitor, route, &mut message, &span.traceparent()).await;
        let messages = opened.map_err(|status| outward(route, status))?;
        gateway.audit.call(&visitor.actor, route, &message, None);
        let state = (Arc::clone(gateway), Arc::clone(&visitor), Some(messages));
        Ok(tonic::Response::new(unfold(state, |(gateway, visitor, messages)| async move {
            let mut messages = messages?;
            let (told, rest) = match stream_guard::next(&gateway, &visitor, &mut messages).await {
                StreamItem::Message(message) => (Ok(message), Some(messages)),
                StreamItem::End => return None,
                StreamItem::SignedOut => (Err(refused(&Problem::signed_out())), None),
                StreamItem::Failed(status) => (Err(status), None),
            };
            Some((told, (gateway, visitor, rest)))
        })))
    });
    let mut server = Grpc::new(DynamicCodec::decoding(route.rpc.input()))
        .max_decoding_message_size(route.body_bytes_max());
    let time_max = gateway.receive_time_max + gateway.upstreams.time_max(route.long_running);
    match deadline::timeout(time_max, server.server_streaming(call, request)).await {
        Ok(response) => response,
        Err(_) => Status::deadline_exceeded("the message did not arrive in time").into_http(),
    }
}

/// The client and the RPC that it requests. An unknown RPC and one that the client may never use look the same.
fn admitted<'a>(gateway: &'a Gateway, request: &Request<Body>) -> Result<(Principal, &'a Route), Status> {
    // Each gRPC request is a POST, also one that only reads.
    let visitor = gateway
        .visitor(request.extensions(), request.headers(), true)
        .map_err(|problem| refused(&problem))?;
    match gateway.surface.rpc(request.uri().path()) {
        Some(route) if reach(&visitor.caller, route) != Reach::Nothing => Ok((visitor, route)),
        _ => Err(Status::unimplemented("this does not exist, or you have no access to it")),
    }
}

fn refused(problem: &Problem) -> Status {
    let (kind, reason) = match problem.status {
        StatusCode::UNAUTHORIZED => (RejectionKind::Unauthenticated, "UNAUTHENTICATED"),
        StatusCode::NOT_FOUND => (RejectionKind::NotFound, "NOT_FOUND"),
        StatusCode::FORBIDDEN => (RejectionKind::FailedPrecondition, "FORBIDDEN"),
        _ => (RejectionKind::Unavailable, "NOT_READY"),
    };
    status_of(kind, reason, problem.detail.clone())
}

fn nothing() -> Status {
    status_of(RejectionKind::NotFound, "NOT_FOUND", Problem::nothing().detail)
}

/// The status that a client gets for a service's status: no internal details, and never that something is forbidden.
fn outward(route: &Route, status: Status) -> Status {
    match status.code() {
        Code::PermissionDenied | Code::Unauthenticated => nothing(),
        Code::Unknown | Code::Internal | Code::DataLoss | Code::Unavailable | Code::Cancelled => {
            let problem = Problem::of(route.service.name(), &status);
            let code = match status.code() {
                Code::Cancelled => Code::DeadlineExceeded,
                Code::Unavailable => Code::Unavailable,
                _ => Code::Internal,
            };
            Status::new(code, problem.detail)
        }
        _ => status,
    }
}
