//! A Telegram inbox: long polling or a webhook, and its replies.

use std::convert::Infallible;
use std::time::Duration;

use tonic::Status;
use trunkline_channels_api::v1::ReceiveProviderWebhookRequest;
use trunkline_connectors::telegram::TelegramBot;
use trunkline_connectors::{ProviderError, ProviderMessage};
use trunkline_model::facts::TelegramInbox;

use super::health::Job;
use super::messenger::{self, Step, bad_signature, post_again, steps};
use super::outbox::{self, Accepted, Transport};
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
        () = outbox::run(task, &telegram) => {}
    }
}

pub(super) async fn receive_webhook(
    task: &InboxTask,
    settings: &TelegramInbox,
    request: &ReceiveProviderWebhookRequest,
) -> Result<String, Status> {
    let telegram = Telegram { task, settings };
    let bot = telegram.bot().await.map_err(post_again)?;
    if !bot.is_authentic(&request.signature) {
        return Err(bad_signature());
    }
    if let Some(message) = bot.read_webhook(&request.body) {
        telegram.store(&bot, message).await.map_err(post_again)?;
    }
    Ok(String::new())
}

impl Telegram<'_> {
    async fn bot(&self) -> Result<TelegramBot, ProviderError> {
        Ok(TelegramBot::new(&self.task.dialer, &self.settings.api_url, &self.task.secret("token").await?))
    }

    async fn receive(&self, failure_count: &mut u32) -> Result<Infallible, ProviderError> {
        let (webhook_url, mut offset) = (&self.settings.webhook_url, None);
        let mut bot = self.bot().await?;
        bot.set_webhook(webhook_url).await?;
        loop {
            if webhook_url.is_empty() {
                // The next poll acknowledges only what has been stored.
                for update in bot.poll(offset.take()).await? {
                    if let Some(message) = update.message {
                        self.store(&bot, message).await?;
                    }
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

    async fn store(&self, bot: &TelegramBot, message: ProviderMessage) -> Result<(), ProviderError> {
        Box::pin(messenger::store(self.task, message, |file_id| async move { bot.download(&file_id).await }))
            .await
    }
}

#[tonic::async_trait]
impl Transport for Telegram<'_> {
    const PARALLEL_COUNT: usize = 8;
    const IDEMPOTENT: bool = false;

    fn step_count(&self, reply: &OutgoingMessage) -> usize {
        steps(reply).len()
    }

    async fn send(&self, reply: &OutgoingMessage, step: usize) -> Result<Accepted, ProviderError> {
        let bot = self.bot().await?;
        match steps(reply).swap_remove(step) {
            Step::Text(text) => bot.send_text(&reply.address, text).await?,
            Step::File(name, content) => bot.send_file(&reply.address, name, content).await?,
        }
        Ok(Accepted::default())
    }
}
