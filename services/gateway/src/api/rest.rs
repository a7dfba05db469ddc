//! Handles a request over HTTP: identifies the caller, finds the route, asks the service and writes the response.

use std::sync::Arc;
use std::time::Instant;

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use http::header::CONTENT_TYPE;
use http::{HeaderMap, Method, Request, StatusCode};
use trunkline_runtime::telemetry::names::{self, attribute, span};
use trunkline_runtime::telemetry::{Span, TRACEPARENT, Traceparent};
use trunkline_runtime_host::credentials::Caller;

use crate::Gateway;
use crate::api::{etag, events, files, passthrough, recording_masking, transcode};
use crate::auth::principal::changes;
use crate::auth::roles::{Access, access};
use crate::json_body::{fresh_json, receive_up_to};
use crate::problem::Problem;
use crate::surface::{Body as BodyRule, Bound, Route, RouteMatch};

/// The OpenAPI document. It needs no key, because it contains no client data.
pub(crate) async fn openapi(State(gateway): State<Arc<Gateway>>, headers: HeaderMap) -> Response {
    let document = &gateway.openapi;
    etag::answer(&headers, document, || {
        ([(CONTENT_TYPE, "application/json")], document.clone()).into_response()
    })
}

/// Everything else: gRPC by its content type, REST by the annotations.
pub(crate) async fn handle(State(gateway): State<Arc<Gateway>>, request: Request<Body>) -> Response {
    let started = Instant::now();
    let method = request.method().to_string();
    let span = gateway.platform.telemetry.server_span(span::HTTP_REQUEST, &traceparent(request.headers()));
    span.set(attribute::HTTP_METHOD, &method);
    let response = if passthrough::grpc(request.headers()) {
        passthrough::handle(&gateway, request, &span).await
    } else if passthrough::grpc_web(request.headers()) {
        passthrough::handle_web(&gateway, request, &span).await
    } else {
        rest(&gateway, request, &span).await.unwrap_or_else(Problem::into_response)
    };
    let status = response.status();
    span.set_number(attribute::HTTP_STATUS, i64::from(status.as_u16()));
    if status.is_server_error() {
        span.fail(status.as_str());
    }
    // Only known methods become labels, so that a client cannot create metric series.
    let method = if gateway.surface.routes.iter().any(|route| route.method == *method) {
        method
    } else {
        "other".to_owned()
    };
    let telemetry = &gateway.platform.telemetry;
    telemetry.counter(names::HTTP_REQUESTS, &[("method", &method), ("status", status.as_str())]).inc();
    telemetry.histogram(names::HTTP_REQUEST_DURATION, &[("method", &method)]).observe(started.elapsed());
    response
}

async fn rest(gateway: &Arc<Gateway>, request: Request<Body>, span: &Span) -> Result<Response, Problem> {
    let (head, body) = request.into_parts();
    let visitor = gateway.visitor(&head.extensions, &head.headers, changes(&head.method))?;
    let caller = &visitor.caller;
    let (route, bound) = match gateway.surface.find(&head.method, head.uri.path()) {
        RouteMatch::Route(route, bound) => match may_use(caller, route, &bound) {
            Access::Granted => (route, bound),
            Access::Forbidden => return Err(Problem::forbidden()),
            Access::Hidden => return Err(Problem::nothing()),
        },
        RouteMatch::OtherMethods(routes, bound)
            if routes.iter().any(|route| may_use(caller, route, &bound) == Access::Granted) =>
        {
            let allow: Vec<String> = routes.iter().map(|route| route.method.to_string()).collect();
            return Err(Problem::method_not_allowed(&allow));
        }
        RouteMatch::OtherMethods(..) | RouteMatch::Nothing => return Err(Problem::nothing()),
    };
    span.set(attribute::HTTP_ROUTE, &route.template);
    let body = match route.body {
        BodyRule::None => Bytes::new(),
        BodyRule::Whole | BodyRule::Field(_) => {
            receive_up_to(route.body_bytes_max(), gateway, &head.headers, body).await?
        }
    };
    let mut message = transcode::request(route, &bound, head.uri.query().unwrap_or_default(), &body)?;
    gateway.admit(&visitor, route, &mut message)?;
    let service = route.service.name();
    if route.streams() {
        events::resume(&mut message, &head.headers)?;
        let masking =
            Box::pin(recording_masking::header(gateway, &visitor, route, &message, &span.traceparent()))
                .await;
        let opened = gateway.open(&visitor, route, &mut message, &span.traceparent()).await;
        let messages = opened.map_err(|status| Problem::of(service, &status))?;
        let Some(content) = &route.content else {
            return Ok(events::response(gateway, route, visitor, messages));
        };
        let mut file = files::response(gateway, route, content, messages).await?;
        file.headers_mut().extend(masking.map(|it| (recording_masking::MASKING, it)));
        gateway.audit.call(&visitor.actor, route, &message, None);
        return Ok(file);
    }
    let answer = gateway.call(&visitor, route, message, &span.traceparent()).await;
    let answer = answer.map_err(|status| Problem::of(service, &status))?;
    let text = transcode::json(&answer).map_err(|error| {
        tracing::error!(service, %error, "could not put an answer into JSON");
        Problem::new(
            StatusCode::INTERNAL_SERVER_ERROR,
            "INTERNAL",
            format!("{service} answered something strange"),
        )
    })?;
    if route.method != Method::GET {
        return Ok(fresh_json(text));
    }
    let content = Bytes::from(text);
    Ok(etag::answer(&head.headers, &content, || fresh_json(content.clone())))
}

fn may_use(caller: &Caller, route: &Route, bound: &Bound) -> Access {
    let company_id = bound.iter().find(|(field, _)| field == "company_id").map(|(_, text)| text.as_str());
    access(caller, route, company_id)
}

/// The client's trace context; empty when it sends none.
fn traceparent(headers: &HeaderMap) -> String {
    let text = headers.get(TRACEPARENT).and_then(|value| value.to_str().ok()).unwrap_or_default();
    Traceparent::parse(text).map(|it| it.to_string()).unwrap_or_default()
}
