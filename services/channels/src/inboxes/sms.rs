//! An SMS inbox at an HTTP provider.

use std::time::Duration;

use tonic::Status;
use trunkline_channels_api::v1::ReceiveProviderWebhookRequest;
use trunkline_channels_rules::SendPermit;
use trunkline_connectors::sms::twilio::{self, TwilioAccount};
use trunkline_connectors::{ProviderError, ProviderEvent};
use trunkline_model::facts::SmsInbox;

use super::health::Job;
use super::messenger::{self, bad_signature, callback_id, post_again};
use super::outbox::{self, Accepted, Transport};
use super::parked::{self, ParkedEntry};
use super::task::InboxTask;
use crate::outbox::OutgoingMessage;

/// Runs until it is dropped.
pub(super) async fn run(task: &InboxTask, settings: &SmsInbox) {
    let provider = HttpProvider { task, settings };
    tokio::select! {
        () = provider.watch_secret() => {}
        () = parked::keep_trying(task, |entry| provider.retry(entry)) => {}
        () = outbox::run(task, &provider) => {}
    }
}

struct HttpProvider<'a> {
    task: &'a InboxTask,
    settings: &'a SmsInbox,
}

impl HttpProvider<'_> {
    fn account<'a>(&'a self, token: &'a str) -> TwilioAccount<'a> {
        let SmsInbox { url, account, webhook_url, .. } = self.settings;
        TwilioAccount { api_url: url, account, token, webhook_url }
    }

    async fn take(&self, account: &TwilioAccount<'_>, query: &str, body: &[u8]) -> Result<(), ProviderError> {
        let task = self.task;
        let download = |url: String| async move { account.download(&task.dialer, &url).await };
        match twilio::read_webhook(query, body) {
            Some(ProviderEvent::Message(message)) => {
                Box::pin(messenger::store(task, message, download)).await
            }
            Some(ProviderEvent::Status(status)) => messenger::report(task, &status).await.map(drop),
            Some(ProviderEvent::Unreadable) => Box::pin(parked::park_unreadable(task, body)).await,
            None => Ok(()),
        }
    }

    async fn retry(&self, entry: ParkedEntry) -> Result<bool, ProviderError> {
        let token = self.task.secret("password").await?;
        let account = &self.account(&token);
        match entry.item.bytes() {
            Some(body) if twilio::read_webhook("", &body) == Some(ProviderEvent::Unreadable) => Ok(false),
            Some(body) => self.take(account, "", &body).await.map(|()| true),
            None => {
                let download = |url: String| async move { account.download(&self.task.dialer, &url).await };
                messenger::store_parked_file(self.task, entry.item, download).await
            }
        }
    }

    /// Without its secret the inbox can check no signature, and so receives nothing.
    async fn watch_secret(&self) {
        loop {
            match self.task.secret("password").await {
                Ok(_) => self.task.worked(Job::Receive),
                Err(error) => self.task.failed(Job::Receive, &error),
            }
            tokio::time::sleep(Duration::from_secs(30)).await;
        }
    }
}

#[tonic::async_trait]
impl Transport for HttpProvider<'_> {
    const PARALLEL_COUNT: usize = 10;
    const IDEMPOTENT: bool = false;

    async fn send(
        &self,
        permit: &SendPermit,
        reply: &OutgoingMessage,
        _: usize,
    ) -> Result<Accepted, ProviderError> {
        let (token, callback_id) = (self.task.secret("password").await?, callback_id(reply, true));
        let (account, from) = (self.account(&token), &self.settings.sender);
        account
            .send(&self.task.dialer, from, permit, &reply.content.text, &callback_id)
            .await
            .map(|()| Accepted::default())
    }
}

pub(super) async fn receive_webhook(
    task: &InboxTask,
    settings: &SmsInbox,
    request: &ReceiveProviderWebhookRequest,
) -> Result<(), Status> {
    let (provider, token) =
        (HttpProvider { task, settings }, task.secret("password").await.map_err(post_again)?);
    let account = &provider.account(&token);
    if !account.is_authentic(&request.signature, &request.query, &request.body) {
        return Err(bad_signature());
    }
    provider.take(account, &request.query, &request.body).await.map_err(post_again)
}
