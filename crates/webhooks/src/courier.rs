//! One attempt: reads the secret, adds personal values, and sends. Neither is kept afterwards, so a rotation or an erasure applies to
//! the next attempt.

use std::time::Duration;

use serde_json::{Map, Value, json};
use trunkline_model::facts::{EventType, Webhook};
use trunkline_model::vocabulary::{ContactId, MessageId, Millis, ThreadId};
use trunkline_reporting_api::v1::ContactRecord;
use trunkline_webhooks_rules::{Attempt, AttemptResult, DefinedEndpoint, Event};

use crate::sender::{Failure, Outcome};
use crate::signature::Secrets;
use crate::{Context, bitrix24};

/// How long after an event reporting may still not know its contact. Later, retention has deleted the contact.
const REPORTING_LAG_MAX: Millis = Millis::from_secs(600);

/// An attempt that was made or is not needed.
pub(crate) struct Sent {
    pub result: AttemptResult,
    /// The id that a CRM gave to the contact.
    pub reference: Option<String>,
}

/// No request could be made, for a reason on our side. It uses up no attempt.
pub(crate) struct Postponed {
    /// Empty for a wait that is no fault.
    pub reason: String,
    pub pause: Duration,
}

impl Postponed {
    /// Reporting reads the same log, and is a moment behind.
    pub fn reporting_lag() -> Self {
        Self { reason: String::new(), pause: Duration::from_millis(200) }
    }

    fn because(reason: String) -> Self {
        Self { reason, pause: Duration::from_secs(2) }
    }
}

/// A webhook's secret.
pub(crate) enum Credential {
    Signing(Secrets),
    Bitrix24Code(String),
}

/// Reads a webhook's secret; an error is a reason for the operator.
pub(crate) async fn credential(context: &Context, webhook: &Webhook) -> Result<Credential, String> {
    let name = format!("{}.secret", webhook.webhook_id);
    let text = context.secrets.read(&name).await.map_err(|error| error.to_string())?;
    match (&webhook.bitrix24, text.trim()) {
        (None, _) => {
            Secrets::parse(&text).map(Credential::Signing).map_err(|error| format!("{name}: {error}"))
        }
        (Some(_), code) if !code.is_empty() && code.bytes().all(|b| b.is_ascii_alphanumeric()) => {
            Ok(Credential::Bitrix24Code(code.to_owned()))
        }
        (Some(_), _) => Err(format!("{name}: expected the code of an inbound webhook, letters and digits")),
    }
}

pub(crate) async fn deliver(
    context: &Context,
    endpoint: &DefinedEndpoint,
    event: &Event,
    mut reference: Option<String>,
) -> Result<Sent, Postponed> {
    let (webhook, clock) = (&endpoint.webhook, &context.platform.clock);
    let credential = credential(context, webhook).await.map_err(Postponed::because)?;
    let at = clock.now();
    let answer = match credential {
        Credential::Signing(secrets) => {
            let body = payload(context, endpoint, event).await?.to_string();
            match context.sender.post(&webhook.url, &secrets, event.id.as_str(), clock.now(), body).await {
                Outcome::Delivered { status } => Ok(status),
                Outcome::Gone => Err(Failure::of_status(410)),
                Outcome::Failed(failure) => Err(failure),
            }
        }
        Credential::Bitrix24Code(code) => {
            let portal = bitrix24::Portal::new(&context.sender, webhook, &code);
            let contact = contact(context, endpoint, event).await?;
            match portal.report(event, contact.as_ref(), &mut reference).await? {
                Some(answer) => answer.map(|()| 200),
                None => return Ok(Sent { result: AttemptResult::Skipped, reference }),
            }
        }
    };
    let pause = answer.as_ref().err().and_then(|it| it.retry_after);
    let pause = pause.map(|it| Millis(i64::try_from(it.as_millis()).unwrap_or(i64::MAX)));
    let (status, failure) = answer.map_or_else(|it| (it.status, it.reason), |status| (status, String::new()));
    let attempt = Attempt { at, duration_ms: clock.now().since(at), status, failure };
    let result = match pause {
        Some(pause) => AttemptResult::Throttled(attempt, pause),
        None => AttemptResult::Made(attempt),
    };
    Ok(Sent { result, reference })
}

async fn payload(context: &Context, endpoint: &DefinedEndpoint, event: &Event) -> Result<Value, Postponed> {
    let shown = if endpoint.agents_hidden { event.clone().without_agents() } else { event.clone() };
    let mut data: Map<String, Value> =
        shown.data.into_iter().map(|(key, value)| (key, value.into())).collect();
    if endpoint.webhook.personal_data {
        let mut values: Vec<(&str, String)> = Vec::new();
        if let Some(it) = contact(context, endpoint, event).await? {
            if event.event_type() == Some(EventType::ScriptCompleted) {
                let saved = it.script_answers.into_iter().find(|it| it.script_id == event.value("scriptId"));
                let behind = saved.as_ref().is_none_or(|it| it.saved_at_ms < event.at.0);
                if behind && context.platform.clock.now() < event.at + REPORTING_LAG_MAX {
                    return Err(Postponed::reporting_lag());
                }
                let answers = saved.into_iter().flat_map(|it| it.answers);
                data.extend(answers.map(|it| (format!("answers.{}", it.field), it.value.into())));
            }
            let reference = it.about.map(|it| it.reference).unwrap_or_default();
            values.extend([
                ("channel", it.channel),
                ("caller", it.caller),
                ("dialled", it.dialled),
                ("reference", reference),
            ]);
        }
        if let (Ok(thread_id), Ok(message_id)) =
            (event.value("threadId").parse::<ThreadId>(), event.value("messageId").parse::<MessageId>())
        {
            let message = context.personal_data.message(&endpoint.company_id, &thread_id, &message_id).await;
            if let Some(it) = message.map_err(Postponed::because)? {
                let hidden = endpoint.agents_hidden && !event.value("agentId").is_empty();
                values.extend([
                    ("text", it.text),
                    ("subject", it.subject),
                    ("senderName", if hidden { String::new() } else { it.sender_name }),
                    ("senderAddress", it.sender_address),
                ]);
            }
        }
        data.extend(
            values
                .into_iter()
                .filter(|it| !it.1.is_empty())
                .map(|(key, value)| (key.to_owned(), value.into())),
        );
    }
    Ok(
        json!({ "id": event.id.as_str(), "type": event.type_name, "timestamp": event.at.to_string(), "data": data }),
    )
}

/// The record of the event's contact; `None` for an event without one, and for a contact that is no longer kept.
async fn contact(
    context: &Context,
    endpoint: &DefinedEndpoint,
    event: &Event,
) -> Result<Option<ContactRecord>, Postponed> {
    let Ok(contact_id) = event.value("contactId").parse::<ContactId>() else { return Ok(None) };
    // A message or a case has the values of its thread, and need not wait for reporting.
    if event.of_thread() && event.event_type() != Some(EventType::MessageFailed) {
        return Ok(None);
    }
    let found = context.personal_data.contact(&endpoint.company_id, &contact_id).await;
    match found.map_err(Postponed::because)? {
        None if context.platform.clock.now() < event.at + REPORTING_LAG_MAX => {
            Err(Postponed::reporting_lag())
        }
        found => Ok(found),
    }
}
