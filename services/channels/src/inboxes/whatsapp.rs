//! A WhatsApp inbox: Meta's webhook, and its replies.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use tonic::Status;
use trunkline_channels_api::v1::{ReceiveProviderWebhookRequest, ReceiveProviderWebhookResponse};
use trunkline_channels_rules::SendPermit;
use trunkline_channels_rules::template::{TemplateComponent, TemplateLayout};
use trunkline_connectors::whatsapp::{self, TemplateValue, WhatsAppContent, WhatsAppNumber};
use trunkline_connectors::{ProviderError, ProviderEvent};
use trunkline_model::facts::{Inbox, InboxTransport, WhatsAppInbox};

use super::health::Job;
use super::messenger::{self, Step, bad_signature, callback_id, post_again, steps};
use super::outbox::{self, Accepted, Transport};
use super::parked::{self, Parked, ParkedEntry};
use super::task::{InboxTask, not_stored};
use super::templates;
use crate::outbox::OutgoingMessage;

/// How often the token is tried. Without it, no file can be fetched and no reply sent.
const CHECK_INTERVAL: Duration = Duration::from_secs(300);

struct WhatsApp<'a> {
    task: &'a InboxTask,
    settings: &'a WhatsAppInbox,
}

/// Runs until it is dropped.
pub(super) async fn run(task: &InboxTask, settings: &WhatsAppInbox) {
    let whatsapp = WhatsApp { task, settings };
    let checking = async {
        let mut failure_count = 0;
        loop {
            match Box::pin(whatsapp.check()).await {
                Err(error) => task.back_off(&mut failure_count, &error).await,
                Ok(()) => {
                    failure_count = 0;
                    task.worked(Job::Receive);
                    tokio::time::sleep(CHECK_INTERVAL).await;
                }
            }
        }
    };
    tokio::select! {
        () = checking => {}
        () = templates::keep_fetching(task, settings) => {}
        () = parked::keep_trying(task, |entry| whatsapp.retry(entry)) => {}
        () = outbox::run(task, &whatsapp) => {}
    }
}

pub(super) async fn verify_webhook(task: &InboxTask, query: &str) -> Result<String, Status> {
    let verify_token = task.secret("verify_token").await.map_err(post_again)?;
    whatsapp::challenge(&verify_token, query).ok_or_else(bad_signature)
}

/// Meta has one webhook for all numbers of an app. The gateway passes the events of other cells on.
pub(super) async fn receive_webhook(
    task: &InboxTask,
    request: &ReceiveProviderWebhookRequest,
) -> Result<ReceiveProviderWebhookResponse, Status> {
    let app_secret = task.secret("app_secret").await.map_err(post_again)?;
    if !whatsapp::is_authentic(&app_secret, &request.signature, &request.body) {
        return Err(bad_signature());
    }
    match Box::pin(take(task, &request.body)).await {
        (others, Some(failure)) if others.is_empty() => Err(post_again(failure)),
        (others, _) if !others.is_empty() && !request.forwarding => {
            Err(Status::unavailable("the request has events for another cell"))
        }
        (other_inbox_ids, failure) => Ok(ReceiveProviderWebhookResponse {
            content_type: "text/plain".to_owned(),
            body: String::new(),
            other_inbox_ids,
            incomplete: failure.is_some(),
        }),
    }
}

/// Stores what it can, and returns an inbox of each other cell that has events. After a failure Meta must post the request again,
/// which it does for seven days.
async fn take(task: &InboxTask, body: &[u8]) -> (Vec<String>, Option<ProviderError>) {
    let (mut others, mut failure) = (BTreeMap::new(), None);
    for (number_id, event) in whatsapp::read_webhook(body) {
        let taken = async {
            if event == ProviderEvent::Unreadable {
                return Box::pin(parked::park_unreadable(task, body)).await;
            }
            let Some(addressed) = task_of_number(task, &number_id).await? else {
                if matches!(event, ProviderEvent::Status(_)) {
                    return Ok(());
                }
                let reason = format!("no inbox of this app has the phone_number_id {number_id}");
                Box::pin(parked::park(task, Parked::Destination { number: number_id }, reason.clone()))
                    .await?;
                return Err(ProviderError::misconfigured(reason));
            };
            let Inbox { inbox_id, company_id, transport: InboxTransport::WhatsApp(settings), .. } =
                &addressed.inbox
            else {
                return Ok(());
            };
            if addressed.is_in_other_cell() {
                let cell =
                    task.port.context().with_directory(|it, now| Some(it.company(company_id, now)?.cell));
                others.insert(cell, inbox_id.to_string());
                return Ok(());
            }
            task.port.check_served(company_id).map_err(not_stored)?;
            Box::pin(WhatsApp { task: &addressed, settings }.store(event)).await
        };
        // One client's fault must not hold up the messages of another.
        failure = Box::pin(taken).await.err().or(failure);
    }
    (others.into_values().collect(), failure)
}

/// The inbox of a number, if it has the same app secret as this task's.
async fn task_of_number(task: &InboxTask, number_id: &str) -> Result<Option<InboxTask>, ProviderError> {
    let has_number = |it: &&Inbox| matches!(&it.transport, InboxTransport::WhatsApp(it) if it.phone_number_id == number_id);
    let found = task.port.context().with_directory(|it, now| it.inboxes(now).find(has_number).cloned());
    let Some(addressed) = found.map(|inbox| task.of(inbox)) else { return Ok(None) };
    Ok((addressed.secret("app_secret").await? == task.secret("app_secret").await?).then_some(addressed))
}

impl WhatsApp<'_> {
    async fn number(&self) -> Result<WhatsAppNumber, ProviderError> {
        let WhatsAppInbox { api_url, phone_number_id, .. } = self.settings;
        Ok(WhatsAppNumber::new(
            &self.task.dialer,
            api_url,
            phone_number_id,
            &self.task.secret("token").await?,
        ))
    }

    async fn check(&self) -> Result<(), ProviderError> {
        self.task.secret("app_secret").await?;
        self.number().await?.check().await
    }

    async fn download(&self, media_id: String) -> Result<Bytes, ProviderError> {
        self.number().await?.download(&media_id).await
    }

    async fn store(&self, event: ProviderEvent) -> Result<(), ProviderError> {
        match event {
            ProviderEvent::Message(message) => {
                Box::pin(messenger::store(self.task, message, |it| self.download(it))).await
            }
            // An unknown status is about a message that another program sent from this number.
            ProviderEvent::Status(status) => messenger::report(self.task, &status).await.map(drop),
            ProviderEvent::Unreadable => Ok(()),
        }
    }

    async fn retry(&self, entry: ParkedEntry) -> Result<bool, ProviderError> {
        if let Some(body) = entry.item.bytes() {
            let readable = whatsapp::read_webhook(&body).iter().all(|it| it.1 != ProviderEvent::Unreadable);
            return Ok(readable && Box::pin(take(self.task, &body)).await == (Vec::new(), None));
        }
        match entry.item {
            Parked::Destination { number } => {
                Ok(task_of_number(self.task, &number).await.is_ok_and(|it| it.is_some()))
            }
            file => messenger::store_parked_file(self.task, file, |it| self.download(it)).await,
        }
    }
}

/// The values of a reply with their places in its template. Those of a template that has changed since go into the body.
fn template_values<'a>(layout: Option<&'a TemplateLayout>, texts: &'a [String]) -> Vec<TemplateValue<'a>> {
    let parameters =
        layout.map(|it| &it.parameters[..]).filter(|it| it.len() == texts.len()).unwrap_or_default();
    let values = texts.iter().enumerate().map(|(place, text)| {
        let parameter = parameters.get(place);
        let component = match parameter.map(|it| it.component) {
            Some(TemplateComponent::Header) => ("header", 0),
            Some(TemplateComponent::Button(place)) => ("button", place),
            Some(TemplateComponent::Body) | None => ("body", 0),
        };
        TemplateValue { component, name: parameter.map_or("", |it| &it.name), text }
    });
    values.collect()
}

#[tonic::async_trait]
impl Transport for WhatsApp<'_> {
    const PARALLEL_COUNT: usize = 16;
    const IDEMPOTENT: bool = false;

    fn step_count(&self, reply: &OutgoingMessage) -> usize {
        if reply.content.template.is_some() { 1 } else { steps(reply).len() }
    }

    async fn send(
        &self,
        permit: &SendPermit,
        reply: &OutgoingMessage,
        step: usize,
    ) -> Result<Accepted, ProviderError> {
        let template = reply.content.template.as_ref();
        let layout = match template {
            Some(it) => {
                let offered =
                    templates::of_inbox(&self.task.port, &self.task.inbox).await.map_err(not_stored)?;
                TemplateLayout::find(&offered, &it.template, &it.language)
            }
            None => None,
        };
        let values = template.map(|it| template_values(layout.as_ref(), &it.parameters)).unwrap_or_default();
        let content = match template {
            Some(it) => {
                WhatsAppContent::Template { name: &it.template, language: &it.language, values: &values }
            }
            None => match steps(reply).swap_remove(step) {
                Step::Text(text) => WhatsAppContent::Text(text),
                Step::File(name, content) => WhatsAppContent::File { name, content },
            },
        };
        let callback_id = callback_id(reply, step + 1 == self.step_count(reply));
        self.number().await?.send(permit, content, &callback_id).await.map(|()| Accepted::default())
    }
}
