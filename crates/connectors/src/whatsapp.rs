//! The WhatsApp Cloud API.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use hmac::{Hmac, KeyInit as _, Mac as _};
use http::Request;
use serde::Deserialize as _;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use trunkline_channels_rules::SendPermit;
use trunkline_https::retry_after;

use crate::dialer::{DOWNLOAD_TIMEOUT, FILE_BYTES_MAX, REQUEST_TIMEOUT, RESPONSE_BYTES_MAX, UPLOAD_TIMEOUT};
use crate::whatsapp_templates::ListedTemplate;
use crate::{
    DeliveryState, Dialer, FailureKind, Notice, ProviderError, ProviderEvent, ProviderMessage,
    ProviderStatus, RemoteFile, files,
};

const API_URL: &str = "https://graph.facebook.com/v23.0";
/// A changed number, a reaction, a chat that was merely opened, and a deleted message.
const AUTOMATIC_TYPES: [&str; 4] = ["system", "reaction", "request_welcome", "revoke"];
const IMAGE_BYTES_MAX: usize = 5_000_000;
/// The desk gets all templates with each thread.
const TEMPLATE_COUNT_MAX: usize = 1_000;
/// A page is asked for 100 templates, and may have fewer.
const TEMPLATE_PAGE_COUNT_MAX: usize = 40;

/// Whether Meta signed the raw body of a webhook request.
pub fn is_authentic(app_secret: &str, signature_header: &str, body: &[u8]) -> bool {
    let mut mac =
        Hmac::<Sha256>::new_from_slice(app_secret.as_bytes()).expect("HMAC takes a key of any length");
    mac.update(body);
    let signature = signature_header.strip_prefix("sha256=").and_then(|it| hex::decode(it).ok());
    signature.is_some_and(|it| mac.verify_slice(&it).is_ok())
}

/// The text to echo when Meta verifies a webhook. `None` if the query has another token.
pub fn challenge(verify_token: &str, query: &str) -> Option<String> {
    let field = |name: &str| {
        form_urlencoded::parse(query.as_bytes())
            .find(|(it, _)| it == name)
            .map(|(_, value)| value.into_owned())
    };
    // Comparing digests takes the same time however much of the token is right.
    let verified = Sha256::digest(field("hub.verify_token")?) == Sha256::digest(verify_token);
    field("hub.challenge").filter(|_| verified && field("hub.mode").is_some_and(|it| it == "subscribe"))
}

/// The events of a webhook request, each with the id of the business number that it is for. Messages are in the order of sending.
pub fn read_webhook(body: &[u8]) -> Vec<(String, ProviderEvent)> {
    let Ok(body) = serde_json::from_slice::<Value>(body) else {
        return vec![(String::new(), ProviderEvent::Unreadable)];
    };
    let mut events = Vec::new();
    for change in list(&body["entry"]).iter().flat_map(|entry| list(&entry["changes"])) {
        let value = &change["value"];
        let number_id = text(&value["metadata"]["phone_number_id"]);
        // A reaction without an emoji takes an earlier one back.
        let retracts = |it: &Value| it["type"] == "reaction" && text(&it["reaction"]["emoji"]).is_empty();
        let messages = list(&value["messages"]).iter().filter(|it| !retracts(it)).map(|it| {
            message(it, list(&value["contacts"])).map_or(ProviderEvent::Unreadable, ProviderEvent::Message)
        });
        let statuses = list(&value["statuses"]).iter().filter_map(status);
        let all = messages.chain(statuses.map(ProviderEvent::Status));
        events.extend(all.map(|it| (number_id.to_owned(), it)));
    }
    events.sort_by_key(|(_, event)| match event {
        ProviderEvent::Message(it) => it.sent_at_s,
        ProviderEvent::Status(_) | ProviderEvent::Unreadable => None,
    });
    events
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn message(message: &Value, contacts: &[Value]) -> Option<ProviderMessage> {
    let (number, user_id) = (message["from"].as_str(), message["from_user_id"].as_str());
    let is_sender = |it: &&Value| {
        user_id.is_some_and(|id| it["user_id"] == id) || number.is_some_and(|id| it["wa_id"] == id)
    };
    let contact = contacts.iter().find(is_sender).unwrap_or(&Value::Null);
    let kind = text(&message["type"]);
    let content = &message[kind];
    let body = match kind {
        "text" | "system" => text(&content["body"]).to_owned(),
        "button" => text(&content["text"]).to_owned(),
        "interactive" => text(&content[text(&content["type"])]["title"]).to_owned(),
        "reaction" => text(&content["emoji"]).to_owned(),
        "location" => {
            format!("geo:{},{} {}", content["latitude"], content["longitude"], text(&content["name"]))
        }
        "contacts" => {
            let card = |it: &Value| {
                format!("{} {}", text(&it["name"]["formatted_name"]), text(&it["phones"][0]["phone"]))
            };
            list(content).iter().map(card).collect::<Vec<_>>().join("\n")
        }
        _ => text(&content["caption"]).to_owned(),
    };
    let file_id =
        content["id"].as_str().filter(|_| ["image", "document", "audio", "video", "sticker"].contains(&kind));
    let automatic = AUTOMATIC_TYPES.contains(&kind);
    let body = if automatic && body.is_empty() { format!("[{}]", kind.replace('_', " ")) } else { body };
    Some(ProviderMessage {
        id: message["id"].as_str()?.to_owned(),
        // The number may be hidden or change its form, as in Brazil. The user id stays.
        address: user_id.or(contact["user_id"].as_str()).or(number).filter(|it| !it.is_empty())?.to_owned(),
        name: text(&contact["profile"]["name"]).to_owned(),
        aliases: number.filter(|it| is_number(it)).map(|it| format!("+{it}")).into_iter().collect(),
        sent_at_s: text(&message["timestamp"]).parse().ok().or(message["timestamp"].as_i64()),
        notice: (body.is_empty() && file_id.is_none()).then_some(Notice::Unsupported),
        text: body.trim_end().to_owned(),
        files: file_id
            .map(|id| RemoteFile { id: id.to_owned(), name: text(&content["filename"]).to_owned() })
            .into_iter()
            .collect(),
        edited: false,
        overtaken: false,
        automatic,
    })
}

fn is_number(address: &str) -> bool {
    !address.is_empty() && address.bytes().all(|it| it.is_ascii_digit())
}

fn status(status: &Value) -> Option<ProviderStatus> {
    let state = match text(&status["status"]) {
        "sent" => DeliveryState::Sent,
        "delivered" => DeliveryState::Delivered,
        "read" | "played" => DeliveryState::Read,
        "failed" => match status["errors"][0]["code"].as_u64() {
            Some(code) if is_account_fault(code) => DeliveryState::AccountFault(failure_code(code)),
            code => DeliveryState::Failed(failure_code(code.unwrap_or(0))),
        },
        _ => return None,
    };
    let message_id = status["biz_opaque_callback_data"].as_str().or(status["id"].as_str())?;
    Some(ProviderStatus { message_id: message_id.to_owned(), state })
}

/// Meta reports some of these in its answer, and some in a later status.
fn is_account_fault(code: u64) -> bool {
    let token = matches!(code, 0 | 3 | 10 | 190 | 200..=299 | 131_005);
    let number_unusable = matches!(code, 33 | 131_037 | 131_045 | 133_010);
    // A block for a policy, a lock, an unpaid bill, the limit for spam, maintenance.
    token || number_unusable || matches!(code, 368 | 131_031 | 131_042 | 131_048 | 131_057)
}

fn failure_code(code: u64) -> String {
    if code == 131_047 { "window_closed".to_owned() } else { format!("whatsapp_{code}") }
}

/// The type of the message that carries a file, and the media type under which it is uploaded. `None` if Meta refuses such a file.
pub fn file_type(name: &str, content: &[u8]) -> Option<(&'static str, &'static str)> {
    // The content alone does not tell every Office file from a ZIP archive, nor text in a code page from other bytes.
    let extension = name.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
    let media_type = match (files::media_type(content), extension.as_str()) {
        ("application/zip", "docx") => {
            "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
        }
        ("application/zip", "xlsx") => "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
        ("application/zip", "pptx") => {
            "application/vnd.openxmlformats-officedocument.presentationml.presentation"
        }
        ("application/octet-stream", "txt" | "csv") => "text/plain",
        (found, _) => found,
    };
    Some(match media_type {
        "image/jpeg" | "image/png" if content.len() <= IMAGE_BYTES_MAX => ("image", media_type),
        "audio/aac" | "audio/amr" | "audio/mpeg" => ("audio", media_type),
        "audio/m4a" => ("audio", "audio/mp4"),
        "audio/opus" => ("audio", "audio/ogg"),
        "video/mp4" => ("video", media_type),
        "text/plain"
        | "application/pdf"
        | "application/msword"
        | "application/vnd.ms-excel"
        | "application/vnd.ms-powerpoint" => ("document", media_type),
        _ if media_type.starts_with("application/vnd.openxmlformats-officedocument.") => {
            ("document", media_type)
        }
        _ => return None,
    })
}

#[derive(Debug, Clone, Copy)]
pub enum WhatsAppContent<'a> {
    Text(&'a str),
    Template { name: &'a str, language: &'a str, values: &'a [TemplateValue<'a>] },
    File { name: &'a str, content: &'a [u8] },
}

/// The value of a template's parameter.
#[derive(Debug, Clone, Copy)]
pub struct TemplateValue<'a> {
    /// `header`, `body` or `button`, and a button's place from 0.
    pub component: (&'static str, usize),
    /// Empty for a numbered parameter.
    pub name: &'a str,
    pub text: &'a str,
}

fn components(values: &[TemplateValue<'_>]) -> Vec<Value> {
    let parameter = |it: &TemplateValue<'_>| match it.name {
        "" => json!({"type": "text", "text": it.text}),
        name => json!({"type": "text", "parameter_name": name, "text": it.text}),
    };
    let component = |values: &[TemplateValue<'_>]| {
        let parameters: Vec<Value> = values.iter().map(parameter).collect();
        match values[0].component {
            ("button", place) => {
                json!({"type": "button", "sub_type": "url", "index": place.to_string(), "parameters": parameters})
            }
            (kind, _) => json!({"type": kind, "parameters": parameters}),
        }
    };
    values.chunk_by(|one, next| one.component == next.component).map(component).collect()
}

pub struct WhatsAppNumber {
    dialer: Dialer,
    api_url: String,
    phone_number_id: String,
    authorization: String,
}

impl WhatsAppNumber {
    /// A client for the Graph API at `api_url`, or for Meta's if it is empty.
    pub fn new(dialer: &Dialer, api_url: &str, phone_number_id: &str, token: &str) -> Self {
        Self {
            dialer: dialer.clone(),
            api_url: if api_url.is_empty() { API_URL } else { api_url.trim_end_matches('/') }.to_owned(),
            phone_number_id: phone_number_id.to_owned(),
            authorization: format!("Bearer {token}"),
        }
    }

    /// Asks for the number, to find out whether the token still works.
    pub async fn check(&self) -> Result<(), ProviderError> {
        let request = Request::get(format!("{}/{}", self.api_url, self.phone_number_id));
        self.call(request, Vec::new(), REQUEST_TIMEOUT).await.map(drop)
    }

    /// The templates of a WhatsApp Business Account by name and language, and an error beside them if it has more than are read.
    ///
    /// # Errors
    /// When any page cannot be fetched or read: a part of the list would look as if templates were deleted.
    pub async fn templates(
        &self,
        account_id: &str,
    ) -> Result<(Vec<ListedTemplate>, Option<ProviderError>), ProviderError> {
        let unreadable = || ProviderError::unavailable("WhatsApp answered with no list of templates");
        let first_url = format!(
            "{}/{account_id}/message_templates?fields=name,language,status,category,components&limit=100",
            self.api_url
        );
        let (mut url, mut found) = (first_url.clone(), BTreeMap::new());
        for _ in 0..TEMPLATE_PAGE_COUNT_MAX {
            let page = self.call(Request::get(&url), Vec::new(), REQUEST_TIMEOUT).await?;
            for listed in Vec::<ListedTemplate>::deserialize(&page["data"]).map_err(|_| unreadable())? {
                let key = (listed.name.clone(), listed.language.clone());
                if found.len() == TEMPLATE_COUNT_MAX && !found.contains_key(&key) {
                    let reason = format!("only the first {TEMPLATE_COUNT_MAX} templates are read");
                    return Ok((found.into_values().collect(), Some(ProviderError::misconfigured(reason))));
                }
                // A deleted template stays listed for a while, perhaps beside its successor.
                if found.get(&key).is_none_or(|it: &ListedTemplate| it.obstacle().is_some()) {
                    found.insert(key, listed);
                }
            }
            if page["paging"]["next"].is_null() {
                return Ok((found.into_values().collect(), None));
            }
            // The URL in `next` is never requested, so the token goes to no host but the inbox's.
            let cursor = page["paging"]["cursors"]["after"].as_str().ok_or_else(unreadable)?;
            url = format!(
                "{first_url}&after={}",
                form_urlencoded::byte_serialize(cursor.as_bytes()).collect::<String>()
            );
        }
        Err(ProviderError::unavailable(format!(
            "the list of templates has more than {TEMPLATE_PAGE_COUNT_MAX} pages"
        )))
    }

    /// Sends a message. Each of its statuses names `callback_id`, so a status also settles a send that got no answer.
    pub async fn send(
        &self,
        permit: &SendPermit,
        content: WhatsAppContent<'_>,
        callback_id: &str,
    ) -> Result<(), ProviderError> {
        let to = permit.recipient();
        let (kind, value) = match content {
            WhatsAppContent::Text(text) => ("text", json!({"body": text})),
            WhatsAppContent::Template { name, language, values } => {
                let components = components(values);
                ("template", json!({"name": name, "language": {"code": language}, "components": components}))
            }
            WhatsAppContent::File { name, content } => {
                let (kind, media_type) =
                    file_type(name, content).ok_or_else(|| ProviderError::rejected("file_type_refused"))?;
                let id = self.upload(name, media_type, content).await?;
                (
                    kind,
                    if kind == "document" { json!({"id": id, "filename": name}) } else { json!({"id": id}) },
                )
            }
        };
        let mut message =
            json!({"messaging_product": "whatsapp", "type": kind, "biz_opaque_callback_data": callback_id});
        message[kind] = value;
        message[if is_number(to) { "to" } else { "recipient" }] = to.into();
        let request = self.post("messages", "application/json");
        self.call(request, message.to_string().into_bytes(), REQUEST_TIMEOUT).await.map(drop)
    }

    /// # Errors
    /// With the code `file_too_large` above 20 MB, and when Meta cannot be reached or refuses.
    pub async fn download(&self, media_id: &str) -> Result<Bytes, ProviderError> {
        let media_id: String = form_urlencoded::byte_serialize(media_id.as_bytes()).collect();
        let media = self
            .call(Request::get(format!("{}/{media_id}", self.api_url)), Vec::new(), DOWNLOAD_TIMEOUT)
            .await?;
        let request = Request::get(text(&media["url"]))
            .header("authorization", &self.authorization)
            .header("user-agent", "Trunkline");
        let response = self.dialer.request(request, Bytes::new(), DOWNLOAD_TIMEOUT, FILE_BYTES_MAX).await?;
        if response.status().is_success() {
            Ok(response.into_body())
        } else {
            Err(ProviderError::of_response(&response))
        }
    }

    async fn upload(&self, name: &str, media_type: &str, content: &[u8]) -> Result<String, ProviderError> {
        let fields = [("messaging_product", "whatsapp"), ("type", media_type)];
        let (content_type, body) = files::form_data(&fields, "file", (name, media_type), content);
        match self.call(self.post("media", &content_type), body, UPLOAD_TIMEOUT).await {
            Ok(uploaded) => Ok(text(&uploaded["id"]).to_owned()),
            // An upload reaches no customer, so it may be repeated.
            Err(error) if error.kind == FailureKind::Unconfirmed => {
                Err(ProviderError::unavailable(error.to_string()))
            }
            Err(error) => Err(error),
        }
    }

    fn post(&self, edge: &str, content_type: &str) -> http::request::Builder {
        Request::post(format!("{}/{}/{edge}", self.api_url, self.phone_number_id))
            .header("content-type", content_type)
    }

    async fn call(
        &self,
        request: http::request::Builder,
        body: Vec<u8>,
        timeout: Duration,
    ) -> Result<Value, ProviderError> {
        let request = request.header("authorization", &self.authorization);
        let response = self.dialer.request(request, body, timeout, RESPONSE_BYTES_MAX).await?;
        let body: Value = serde_json::from_slice(response.body()).unwrap_or_default();
        if response.status().is_success() {
            return Ok(body);
        }
        let Some(code) = body["error"]["code"].as_u64() else {
            return Err(ProviderError::of_response(&response));
        };
        let kind = match code {
            _ if is_account_fault(code) => FailureKind::Misconfigured,
            // The business number does not exist.
            100 if body["error"]["error_subcode"] == 33 => FailureKind::Misconfigured,
            // Rate limits and outages.
            1 | 2 | 4 | 80_007 | 130_429 | 131_000 | 131_016 | 131_056 | 133_004 => FailureKind::Transient,
            _ => FailureKind::Rejected,
        };
        let mut error =
            ProviderError::new(kind, failure_code(code), format!("WhatsApp answered with error {code}"));
        // Meta allows one message in 6 s to the same person.
        error.of_recipient = code == 131_056;
        error.retry_after =
            retry_after(response.headers()).or(error.of_recipient.then_some(Duration::from_secs(6)));
        Err(error)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_a_customer_wrote_asks_for_an_answer_and_nothing_vanishes() {
        for (message, expected) in [
            (json!({"type": "text", "text": {"body": "Hi"}}), "Hi"),
            (json!({"type": "order", "order": {}}), ""),
            (json!({"type": "system", "system": {"body": "Number changed"}}), "automatic Number changed"),
            (json!({"type": "reaction", "reaction": {"emoji": "👍"}}), "automatic 👍"),
            (json!({"type": "request_welcome"}), "automatic [request welcome]"),
            (json!({"type": "reaction", "reaction": {}}), "none"),
            (json!({"type": "text", "from": null}), "unreadable"),
        ] {
            let mut whole = json!({"id": "wamid.1", "from": "4915100"});
            whole.as_object_mut().unwrap().extend(message.as_object().unwrap().clone());
            let body = json!({"entry": [{"changes": [{"value": {"messages": [whole]}}]}]}).to_string();
            let read = match read_webhook(body.as_bytes()).pop() {
                Some((_, ProviderEvent::Message(it))) if it.automatic => format!("automatic {}", it.text),
                Some((_, ProviderEvent::Message(it))) => it.text,
                Some(_) => "unreadable".to_owned(),
                None => "none".to_owned(),
            };
            assert_eq!(read, expected);
        }
    }

    #[test]
    fn a_name_settles_the_type_of_a_file_only_where_its_content_cannot() {
        let zip = b"PK\x03\x04\x14\0\0\0";
        for (name, content, kind) in [
            ("offer.DOCX", &zip[..], Some("document")),
            ("offer.zip", zip, None),
            ("list.txt", b"\xc4\xe0", Some("document")),
            ("list.txt", b"GIF89a\x01", None),
            ("photo", b"\x89PNG\r\n\x1a\n\0\0", Some("image")),
        ] {
            assert_eq!(file_type(name, content).map(|it| it.0), kind, "{name}");
        }
    }

    #[test]
    fn a_status_tells_an_unpaid_bill_from_a_number_without_whatsapp() {
        let state = |code: u64| {
            let failed = json!({"id": "wamid.1", "status": "failed", "errors": [{"code": code}]});
            status(&failed).map(|it| it.state)
        };
        assert_eq!(state(131_042), Some(DeliveryState::AccountFault("whatsapp_131042".to_owned())));
        assert_eq!(state(131_026), Some(DeliveryState::Failed("whatsapp_131026".to_owned())));
    }
}
