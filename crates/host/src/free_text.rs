//! Masks card numbers in the fields of a request that have the option `free_text`, before any service reads them.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use axum::body::Body;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use bytes::Bytes;
use prost::Message as _;
use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, Value};
use tonic::Status;
use tonic::service::Routes;
use trunkline_model::card_number::mask_typed_cards;
use trunkline_runtime::grpc::{DOCUMENT_BYTES_MAX, MESSAGE_BYTES_MAX};

use crate::grpc_frame;
use crate::platform::descriptors;

const OPTION: &str = "trunkline.common.v1.free_text";
/// A longer request is masked on another thread. No service has checked its limits yet, and this thread may serve calls.
const INLINE_LEN_MAX: usize = 8 * 1024;

/// The request of each RPC that has free text, by path.
type Requests = BTreeMap<String, MessageDescriptor>;

pub(crate) fn mask_requests(routes: Routes, schemas: &[u8]) -> Routes {
    static REQUESTS: OnceLock<Requests> = OnceLock::new();
    let layer = from_fn_with_state(REQUESTS.get_or_init(|| requests(schemas)), intercept);
    Routes::from(routes.into_axum_router().layer(layer))
}

async fn intercept(State(requests): State<&'static Requests>, request: Request, next: Next) -> Response {
    let Some(descriptor) = requests.get(request.uri().path()) else { return next.run(request).await };
    let (mut head, body) = request.into_parts();
    head.headers.remove(http::header::CONTENT_LENGTH);
    match read_masked(descriptor, body).await {
        Ok(sent) => next.run(Request::from_parts(head, Body::from(sent))).await,
        Err(status) => Status::into_http::<Body>(status),
    }
}

async fn read_masked(descriptor: &'static MessageDescriptor, body: Body) -> Result<Bytes, Status> {
    let has_document = descriptor.get_field_by_name("included_files").is_some();
    let bytes_max = if has_document { DOCUMENT_BYTES_MAX } else { MESSAGE_BYTES_MAX };
    let sent = grpc_frame::read_request(body, bytes_max).await?;
    if sent.len() <= INLINE_LEN_MAX {
        return Ok(masked(descriptor, sent));
    }
    let masking = tokio::task::spawn_blocking(move || masked(descriptor, sent));
    masking.await.map_err(|_| Status::internal("masking the request broke off"))
}

fn requests(schemas: &[u8]) -> Requests {
    let mut requests = BTreeMap::new();
    for service in descriptors(schemas).services() {
        for rpc in service.methods() {
            if text_fields(&rpc.input(), &mut Vec::new()).iter().any(is_free_text) {
                requests.insert(format!("/{}/{}", service.full_name(), rpc.name()), rpc.input());
            }
        }
    }
    requests
}

/// The text fields of a message at any depth.
fn text_fields(message: &MessageDescriptor, seen: &mut Vec<MessageDescriptor>) -> Vec<FieldDescriptor> {
    seen.push(message.clone());
    let mut fields = Vec::new();
    for field in message.fields() {
        match field.kind() {
            Kind::String => fields.push(field),
            Kind::Message(inner) if !seen.contains(&inner) => fields.extend(text_fields(&inner, seen)),
            _ => {}
        }
    }
    fields
}

fn is_free_text(field: &FieldDescriptor) -> bool {
    field.parent_pool().get_extension_by_name(OPTION).is_some_and(|it| field.options().has_extension(&it))
}

/// A request that cannot be decoded stays as it is, and its service refuses it.
fn masked(descriptor: &MessageDescriptor, sent: Bytes) -> Bytes {
    let Some(mut message) = grpc_frame::first_message(descriptor.clone(), &sent) else { return sent };
    if mask(&mut message) { grpc_frame::of(&message.encode_to_vec()) } else { sent }
}

/// Returns whether there was a card number.
fn mask(message: &mut DynamicMessage) -> bool {
    let mut found = false;
    for (field, value) in message.fields_mut() {
        let values = match value {
            Value::List(list) => list.as_mut_slice(),
            value => std::slice::from_mut(value),
        };
        for value in values {
            match value {
                Value::Message(inner) => found |= mask(inner),
                Value::String(text) if is_free_text(&field) => {
                    let masked = mask_typed_cards(text);
                    found |= masked != *text;
                    *text = masked;
                }
                _ => {}
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::guard::{self, rpc_kinds};

    /// The text of changes that is not masked here, by reason. A name is that of a field, a message, or both.
    const NOT_FREE: [(&str, &str); 6] = [
        (
            "channels masks a message where it stores it",
            "AddNoteRequest ChangeCaseRequest ChangeThreadCustomerRequest FileUpload HandOverThreadRequest MailFields \
             PostMessageRequest SaveCaseRequest SendBotReplyRequest SendReplyRequest SplitThreadRequest StartMailThreadRequest \
             Template CustomerProfile Attribute",
        ),
        (
            "an address, or a value by which another system finds a record",
            "address author key link login number numbers other_addresses owner proof recipients reference request_key \
             to_number",
        ),
        (
            "the operator's or the company's own data",
            "AddPersonRequest AdmitPersonRequest ChangePersonRequest Edit ValuesEntry ListColumn SheetCell AddApiKeyRequest.name \
             RevokeApiKeyRequest.name RotateApiKeyRequest.name ChangeCampaignSettingsRequest document file_name \
             RecordSecretRequest RemoveSecretRequest SealSecretRequest StoreSecretRequest SendInvitationRequest SendMailRequest \
             SettingsChange.json SettingsChange.previous_json PreviewFormRequest.json IncludedFile.path \
             FinishMailboxSignInRequest StartMailboxSignInRequest StartMailImportRequest PlanCustomerImportRequest \
             ArticleProperties ImportArticleRequest PreviewArticleRequest SaveArticleRequest PreviewPromptRequest \
             SampleValue IntervalFile QueueMapping",
        ),
        (
            "a date, or the name of something that is defined",
            "ChooseContactReasonRequest.reason CreateExportRequest CreateScheduleRequest ListFormat cluster columns \
             confirmed_removals currency date digest due_date everyone_of field first_date keys last_date month page \
             page_token paid_on price_name rate_date registry site week wrap_up_codes CallInterpreterRequest.language",
        ),
        (
            "a filter or a question",
            "LeadCondition LeadSelection ListContactsRequest Recycling SearchDeskThreadsRequest SearchThreadsRequest SearchTranscriptsRequest TryFlowRequest \
             SaveViewRequest.query SearchArticlesRequest SearchDeskArticlesRequest",
        ),
        ("signalling", "ConnectPhoneRequest.offer SendDtmfRequest.digits"),
    ];

    #[test]
    fn each_text_field_of_a_change_is_free_text_or_listed_with_a_reason() {
        let (kinds, mut undecided) = (rpc_kinds(trunkline_schemas::DESCRIPTOR), BTreeSet::new());
        let listed: BTreeSet<&str> = NOT_FREE.iter().flat_map(|(_, names)| names.split(' ')).collect();
        for service in descriptors(trunkline_schemas::DESCRIPTOR).services() {
            let path = |name: &str| format!("/{}/{name}", service.full_name());
            for rpc in
                service.methods().filter(|it| matches!(kinds[&path(it.name())], guard::Kind::Change(_)))
            {
                for field in text_fields(&rpc.input(), &mut Vec::new()).iter().filter(|it| !is_free_text(it))
                {
                    let (name, message) = (field.name(), field.parent_message().name());
                    let whole = format!("{message}.{name}");
                    let is_id = name == "id" || name.ends_with("_id") || name.ends_with("_ids");
                    if !is_id && ![name, &whole, message].iter().any(|it| listed.contains(it)) {
                        undecided.insert(whole);
                    }
                }
            }
        }
        assert_eq!(undecided, BTreeSet::new(), "see \"Adding an RPC\" in proto/README.md");
    }

    #[test]
    fn a_card_is_masked_in_free_text_at_any_depth_and_stays_in_other_fields() {
        let requests = requests(trunkline_schemas::DESCRIPTOR);
        for (rpc, sent, expected) in [
            (
                "media.v1.ContactService/ScheduleCallback",
                r#"{"reference":"4111111111111111","subject":"４１１１１１１１１１１１１１１１"}"#,
                r#"{"reference":"4111111111111111","subject":"************１１１１"}"#,
            ),
            (
                "reporting.v1.ScriptService/SaveScriptAnswers",
                r#"{"answers":[{"value":"Ada"},{"value":"cvv 737"}]}"#,
                r#"{"answers":[{"value":"Ada"},{"value":"cvv ***"}]}"#,
            ),
        ] {
            let descriptor = &requests[&format!("/trunkline.{rpc}")];
            let [sent, expected] = [sent, expected].map(|json| {
                let json = &mut serde_json::Deserializer::from_str(json);
                grpc_frame::of(
                    &DynamicMessage::deserialize(descriptor.clone(), json).unwrap().encode_to_vec(),
                )
            });
            assert_eq!(masked(descriptor, sent), expected, "{rpc}");
        }
    }
}
