//! The route to which Telegram, WhatsApp and SMS providers post. It needs no key: channels checks the provider's signature.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::response::{IntoResponse, Response};
use http::header::{CONTENT_LENGTH, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use http::{Method, Request, StatusCode};
use tonic::Code;
use trunkline_channels_api::v1::ReceiveProviderWebhookRequest;
use trunkline_model::facts::InboxTransport;
use trunkline_model::vocabulary::InboxId;

use crate::Gateway;
use crate::json_body::receive_bytes;
use crate::problem::Problem;

/// Meta posts up to 3 MB.
const BODY_BYTES_MAX: usize = 3 << 20;
/// A body up to this size does not count against the memory for strangers' uploads.
const SMALL_BODY_BYTES: usize = 64 << 10;

pub(crate) async fn receive(
    State(gateway): State<Arc<Gateway>>,
    Path(inbox_id): Path<String>,
    request: Request<Body>,
) -> Result<Response, Problem> {
    let signature_header = signature_header(&gateway, &inbox_id)?;
    let (head, body) = request.into_parts();
    let declared: Option<usize> =
        head.headers.get(CONTENT_LENGTH).and_then(|it| it.to_str().ok()?.parse().ok());
    let byte_count = declared.unwrap_or(BODY_BYTES_MAX).clamp(SMALL_BODY_BYTES, BODY_BYTES_MAX);
    let _memory =
        (byte_count > SMALL_BODY_BYTES).then(|| gateway.visitor_limits.memory(byte_count)).transpose()?;
    let request = ReceiveProviderWebhookRequest {
        inbox_id,
        forwarding: true,
        verifying: head.method != Method::POST,
        query: head.uri.query().unwrap_or_default().to_owned(),
        signature: head
            .headers
            .get(signature_header)
            .and_then(|it| it.to_str().ok())
            .unwrap_or_default()
            .to_owned(),
        body: receive_bytes(byte_count, gateway.receive_time_max, &head.headers, body).await?,
    };
    match gateway.upstreams.provider_webhook(request).await {
        Ok(answer) => {
            let headers =
                [(CONTENT_TYPE, answer.content_type), (X_CONTENT_TYPE_OPTIONS, "nosniff".to_owned())];
            Ok((headers, answer.body).into_response())
        }
        Err(status) if status.code() == Code::Unauthenticated => Err(Problem::new(
            StatusCode::FORBIDDEN,
            "BAD_SIGNATURE",
            "the request is not signed by the provider",
        )),
        // Every provider repeats a request after 503. The cause is the operator's business, and stands in /readyz of channels.
        Err(_) => Err(unavailable()),
    }
}

fn unavailable() -> Problem {
    Problem::new(
        StatusCode::SERVICE_UNAVAILABLE,
        "UNAVAILABLE",
        "the request could not be stored: send it again",
    )
}

/// The header in which the provider of an inbox signs its requests.
fn signature_header(gateway: &Gateway, inbox_id: &str) -> Result<&'static str, Problem> {
    if !gateway.following.is_ready() {
        return Err(unavailable());
    }
    let (copy, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let inbox = InboxId::parse(inbox_id).ok().and_then(|it| copy.directory().inbox(&it, now));
    match inbox.map(|it| &it.transport) {
        Some(InboxTransport::Telegram(it)) if !it.webhook_url.is_empty() => {
            Ok("x-telegram-bot-api-secret-token")
        }
        Some(InboxTransport::WhatsApp(_)) => Ok("x-hub-signature-256"),
        Some(InboxTransport::Sms(it)) if it.url.starts_with("http") => Ok("x-twilio-signature"),
        _ => Err(Problem::nothing()),
    }
}
