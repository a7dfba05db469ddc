//! A Telegram inbox: long polling or a webhook, and its replies.

use std::time::Duration;

use tonic::Status;
use trunkline_channels_api::v1::ReceiveProviderWebhookRequest;
use trunkline_channels_rules::SendPermit;
use trunkline_connectors::telegram::TelegramBot;
use trunkline_connectors::{ProviderError, ProviderEvent};
use trunkline_model::facts::TelegramInbox;

use super::health::Job;
use super::messenger::{self, Step, bad_signature, post_again, steps};
use super::outbox::{self, Accepted, Transport};
use super::parked::{self, ParkedEntry};
use super::task::InboxTask;
use crate::outbox::OutgoingMessage;

/// How often a webhook is registered again, which also shows whether the token still works.
const WEBHOOK_INTERVAL: Duration = Duration::from_secs(300);

struct Telegram<'a> {
    task: &'a InboxTask,
    settings: &'a TelegramInbox,
}

/// Runs until it is dropped.
pub(super) async fn run(task: &InboxTask, settings: &TelegramInbox) {
    let telegram = Telegram { task, settings };
    let receiving = async {
        let mut failure_count = 0;
        loop {
            let Err(error) = Box::pin(telegram.receive(&mut failure_count)).await;
            task.back_off(&mut failure_count, &error).await;
        }
    };
    tokio::select! {
        () = receiving => {}
        () = parked::keep_trying(task, |entry| telegram.retry(entry)) => {}
        () = outbox::run(task, &telegram) => {}
    }
}

pub(super) async fn receive_webhook(
    task: &InboxTask,
    settings: &TelegramInbox,
    request: &ReceiveProviderWebhookRequest,
) -> Result<(), Status> {
    let telegram = Telegram { task, settings };
    let bot = telegram.bot().await.map_err(post_again)?;
    if !bot.is_authentic(&request.signature) {
        return Err(bad_signature());
    }
    telegram.take(&bot, &request.body).await.map_err(post_again)
}

impl Telegram<'_> {
    async fn bot(&self) -> Result<TelegramBot, ProviderError> {
        Ok(TelegramBot::new(&self.task.dialer, &self.settings.api_url, &self.task.secret("token").await?))
    }

    async fn receive(&self, failure_count: &mut u32) -> Result<!, ProviderError> {
        let (webhook_url, mut offset) = (&self.settings.webhook_url, None);
        let mut bot = self.bot().await?;
        bot.set_webhook(webhook_url).await?;
        loop {
            if webhook_url.is_empty() {
                // The next poll acknowledges only what has been stored.
                for update in bot.poll(offset.take()).await? {
                    self.take(&bot, &update.body).await?;
                    offset = Some(update.next_offset);
                }
            }
            *failure_count = 0;
            self.task.worked(Job::Receive);
            if !webhook_url.is_empty() {
                tokio::time::sleep(WEBHOOK_INTERVAL).await;
                bot = self.bot().await?;
                bot.set_webhook(webhook_url).await?;
            }
        }
    }

    async fn take(&self, bot: &TelegramBot, update: &[u8]) -> Result<(), ProviderError> {
        let download = |file_id: String| async move { bot.download(&file_id).await };
        match bot.read_update(update) {
            Some(ProviderEvent::Message(message)) => {
                Box::pin(messenger::store(self.task, message, download)).await
            }
            Some(ProviderEvent::Unreadable) => Box::pin(parked::park_unreadable(self.task, update)).await,
            Some(ProviderEvent::Status(_)) | None => Ok(()),
        }
    }

    async fn retry(&self, entry: ParkedEntry) -> Result<bool, ProviderError> {
        let bot = &self.bot().await?;
        match entry.item.bytes() {
            Some(update) if bot.read_update(&update) == Some(ProviderEvent::Unreadable) => Ok(false),
            Some(update) => self.take(bot, &update).await.map(|()| true),
            None => {
                let download = |file_id: String| async move { bot.download(&file_id).await };
                messenger::store_parked_file(self.task, entry.item, download).await
            }
        }
    }
}

#[tonic::async_trait]
impl Transport for Telegram<'_> {
    const PARALLEL_COUNT: usize = 8;
    const IDEMPOTENT: bool = false;

    fn step_count(&self, reply: &OutgoingMessage) -> usize {
        steps(reply).len()
    }

    async fn send(
        &self,
        permit: &SendPermit,
        reply: &OutgoingMessage,
        step: usize,
    ) -> Result<Accepted, ProviderError> {
        let bot = self.bot().await?;
        match steps(reply).swap_remove(step) {
            Step::Text(text) => bot.send_text(permit, text).await?,
            Step::File(name, content) => bot.send_file(permit, name, content).await?,
        }
        Ok(Accepted::default())
    }
}
