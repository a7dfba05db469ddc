//! SMS through an HTTP provider with the interface of Twilio's Programmable Messaging.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use hmac::{Hmac, KeyInit as _, Mac as _};
use http::Request;
use serde_json::Value;
use sha1::Sha1;
use trunkline_channels_rules::SendPermit;

use crate::dialer::{DOWNLOAD_TIMEOUT, FILE_BYTES_MAX, REQUEST_TIMEOUT, RESPONSE_BYTES_MAX};
use crate::{
    DeliveryState, Dialer, FailureKind, ProviderError, ProviderEvent, ProviderMessage, ProviderStatus,
    RemoteFile,
};

const MEDIA_COUNT_MAX: usize = 10;

pub struct TwilioAccount<'a> {
    /// The provider's base URL.
    pub api_url: &'a str,
    pub account: &'a str,
    pub token: &'a str,
    /// The public URL to which the provider posts.
    pub webhook_url: &'a str,
}

impl TwilioAccount<'_> {
    /// Whether the provider signed a webhook request: the public URL with its query, then the sorted fields of the form.
    pub fn is_authentic(&self, signature_header: &str, query: &str, body: &[u8]) -> bool {
        let mut mac =
            Hmac::<Sha1>::new_from_slice(self.token.as_bytes()).expect("HMAC takes a key of any length");
        mac.update(self.callback_url(query).as_bytes());
        let mut fields: Vec<_> = form_urlencoded::parse(body).collect();
        fields.sort();
        for (name, value) in fields {
            mac.update(name.as_bytes());
            mac.update(value.as_bytes());
        }
        STANDARD.decode(signature_header).is_ok_and(|it| mac.verify_slice(&it).is_ok())
    }

    /// Sends a text. Each of its statuses names `callback_id`, so a status also settles a send that got no answer.
    pub async fn send(
        &self,
        dialer: &Dialer,
        from: &str,
        permit: &SendPermit,
        text: &str,
        callback_id: &str,
    ) -> Result<(), ProviderError> {
        let callback = self.callback_url(&format!("message={callback_id}"));
        let fields = [
            ("From", from),
            ("To", permit.recipient()),
            ("Body", text),
            ("StatusCallback", callback.as_str()),
        ];
        let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
        let request = Request::post(format!(
            "{}/2010-04-01/Accounts/{}/Messages.json",
            self.api_url.trim_end_matches('/'),
            self.account
        ))
        .header("authorization", self.authorization())
        .header("content-type", "application/x-www-form-urlencoded");
        let response = dialer.request(request, form, REQUEST_TIMEOUT, RESPONSE_BYTES_MAX).await?;
        if response.status().is_success() {
            return Ok(());
        }
        let mut error = ProviderError::of_response(&response);
        let body: Value = serde_json::from_slice(response.body()).unwrap_or_default();
        match body["code"].as_u64() {
            Some(code) if is_account_fault(code) => {
                let description = format!("the provider answered with error {code}");
                error = ProviderError::new(FailureKind::Misconfigured, failure_code(code), description);
            }
            Some(code) if error.kind == FailureKind::Rejected => {
                error = ProviderError::rejected(failure_code(code))
            }
            // The URL names the account and no recipient.
            None if matches!(response.status().as_u16(), 402..=404) => {
                error.kind = FailureKind::Misconfigured
            }
            _ => {}
        }
        Err(error)
    }

    /// Fetches a file of an MMS. The provider redirects once to its storage, which gets no credentials.
    ///
    /// # Errors
    /// When the URL is not the provider's, and when the provider cannot be reached or refuses.
    pub async fn download(&self, dialer: &Dialer, url: &str) -> Result<Bytes, ProviderError> {
        if !url.starts_with(&format!("{}/", self.api_url.trim_end_matches('/'))) {
            return Err(ProviderError::rejected("file_unavailable"));
        }
        let request = Request::get(url).header("authorization", self.authorization());
        let mut response = dialer.request(request, Bytes::new(), DOWNLOAD_TIMEOUT, FILE_BYTES_MAX).await?;
        let location = response.headers().get("location").and_then(|it| it.to_str().ok()).map(str::to_owned);
        if let Some(location) = location.filter(|_| response.status().is_redirection()) {
            response = dialer
                .request(Request::get(location), Bytes::new(), DOWNLOAD_TIMEOUT, FILE_BYTES_MAX)
                .await?;
        }
        if response.status().is_success() {
            Ok(response.into_body())
        } else {
            Err(ProviderError::of_response(&response))
        }
    }

    fn callback_url(&self, query: &str) -> String {
        let base = self.webhook_url.split('?').next().unwrap_or_default();
        if query.is_empty() { base.to_owned() } else { format!("{base}?{query}") }
    }

    fn authorization(&self) -> String {
        format!("Basic {}", STANDARD.encode(format!("{}:{}", self.account, self.token)))
    }
}

/// The event of a webhook request; `None` for a status that changes nothing.
pub fn read_webhook(query: &str, body: &[u8]) -> Option<ProviderEvent> {
    let find = |form: &[u8], name: &str| {
        form_urlencoded::parse(form).find(|(it, _)| it == name).map(|(_, value)| value.into_owned())
    };
    let field = |name: &str| find(body, name);
    let Some(id) = field("MessageSid").or_else(|| field("SmsSid")) else {
        return Some(ProviderEvent::Unreadable);
    };
    let state = match field("MessageStatus").or_else(|| field("SmsStatus")).as_deref() {
        None | Some("received") => {
            let Some(address) = field("From").filter(|it| !it.is_empty()) else {
                return Some(ProviderEvent::Unreadable);
            };
            let urls = (0..MEDIA_COUNT_MAX).map_while(|index| field(&format!("MediaUrl{index}")));
            return Some(ProviderEvent::Message(ProviderMessage {
                id,
                address,
                text: field("Body").unwrap_or_default(),
                files: urls.map(|id| RemoteFile { id, name: String::new() }).collect(),
                ..ProviderMessage::default()
            }));
        }
        Some("sent") => DeliveryState::Sent,
        Some("delivered") => DeliveryState::Delivered,
        Some("read") => DeliveryState::Read,
        Some("failed" | "undelivered") => {
            match field("ErrorCode").and_then(|it| it.parse().ok()).unwrap_or(0) {
                code if is_account_fault(code) => DeliveryState::AccountFault(failure_code(code)),
                code => DeliveryState::Failed(failure_code(code)),
            }
        }
        Some(_) => return None,
    };
    Some(ProviderEvent::Status(ProviderStatus {
        message_id: find(query.as_bytes(), "message").unwrap_or(id),
        state,
    }))
}

fn is_account_fault(code: u64) -> bool {
    let inactive = matches!(code, 10_001 | 20_003 | 20_005 | 20_404 | 30_002);
    let sender_refused = matches!(code, 21_212 | 21_606 | 21_659..=21_661 | 30_032 | 30_034);
    let daily_limit = matches!(code, 30_023 | 30_027 | 63_038);
    inactive || sender_refused || daily_limit
}

fn failure_code(code: u64) -> String {
    match code {
        21_610 => "opted_out".to_owned(),
        21_211 | 21_614 => "invalid_address".to_owned(),
        _ => format!("sms_{code}"),
    }
}
