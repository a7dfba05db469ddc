//! A WhatsApp inbox: Meta's webhook, and its replies.

use std::time::Duration;

use tonic::Status;
use tracing::warn;
use trunkline_channels_api::v1::ReceiveProviderWebhookRequest;
use trunkline_connectors::whatsapp::{self, WhatsAppContent, WhatsAppNumber};
use trunkline_connectors::{ProviderError, ProviderEvent};
use trunkline_model::facts::{InboxTransport, WhatsAppInbox};

use super::health::Job;
use super::messenger::{self, Step, bad_signature, callback_id, post_again, steps};
use super::outbox::{self, Accepted, Transport};
use super::task::InboxTask;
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
        () = outbox::run(task, &whatsapp) => {}
    }
}

/// Meta has one webhook for all numbers of an app. An event goes to the inbox of its number, if that inbox has the same app secret.
pub(super) async fn receive_webhook(
    task: &InboxTask,
    request: &ReceiveProviderWebhookRequest,
) -> Result<String, Status> {
    if request.verifying {
        let verify_token = task.secret("verify_token").await.map_err(post_again)?;
        return whatsapp::challenge(&verify_token, &request.query).ok_or_else(bad_signature);
    }
    let app_secret = task.secret("app_secret").await.map_err(post_again)?;
    if !whatsapp::is_authentic(&app_secret, &request.signature, &request.body) {
        return Err(bad_signature());
    }
    let inboxes: Vec<_> = task.port.context().with_directory(|it, now| {
        it.inboxes(now).filter(|it| matches!(it.transport, InboxTransport::WhatsApp(_))).cloned().collect()
    });
    let mut answer = Ok(String::new());
    for (number_id, event) in whatsapp::read_webhook(&request.body) {
        let addressed = inboxes.iter().find_map(|inbox| match &inbox.transport {
            InboxTransport::WhatsApp(settings) if settings.phone_number_id == number_id => {
                Some((inbox, settings))
            }
            _ => None,
        });
        let addressed =
            addressed.map(|(inbox, settings)| (InboxTask { inbox: inbox.clone(), ..task.clone() }, settings));
        match addressed {
            Some((task, settings)) if task.secret("app_secret").await.map_err(post_again)? == app_secret => {
                if let Err(error) = task.port.check_served(&task.inbox.company_id) {
                    warn!(inbox_id = %task.inbox.inbox_id, "a WhatsApp event came to the webhook of another cell; Meta will post it again");
                    answer = Err(error.into());
                    continue;
                }
                Box::pin(WhatsApp { task: &task, settings }.store(event)).await.map_err(post_again)?;
            }
            _ => {
                warn!(inbox_id = %task.inbox.inbox_id, number_id, "a WhatsApp event is for a number without an inbox of this app")
            }
        }
    }
    answer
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

    async fn store(&self, event: ProviderEvent) -> Result<(), ProviderError> {
        let download = |media_id: String| async move { self.number().await?.download(&media_id).await };
        match event {
            ProviderEvent::Message(message) => Box::pin(messenger::store(self.task, message, download)).await,
            // An unknown status is about a message that another program sent from this number.
            ProviderEvent::Status(status) => messenger::report(self.task, &status).await.map(drop),
        }
    }
}

#[tonic::async_trait]
impl Transport for WhatsApp<'_> {
    const PARALLEL_COUNT: usize = 16;
    const IDEMPOTENT: bool = false;

    fn step_count(&self, reply: &OutgoingMessage) -> usize {
        if reply.content.template.is_some() { 1 } else { steps(reply).len() }
    }

    async fn send(&self, reply: &OutgoingMessage, step: usize) -> Result<Accepted, ProviderError> {
        let content = match &reply.content.template {
            Some(it) => WhatsAppContent::Template {
                name: &it.template,
                language: &it.language,
                parameters: &it.parameters,
            },
            None => match steps(reply).swap_remove(step) {
                Step::Text(text) => WhatsAppContent::Text(text),
                Step::File(name, content) => WhatsAppContent::File { name, content },
            },
        };
        let callback_id = callback_id(reply, step + 1 == self.step_count(reply));
        self.number().await?.send(&reply.address, content, &callback_id).await.map(|()| Accepted::default())
    }
}
