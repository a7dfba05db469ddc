//! An SMS inbox: a link to an SMS centre, or an HTTP provider.

use std::convert::Infallible;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tonic::Status;
use trunkline_channels_api::v1::ReceiveProviderWebhookRequest;
use trunkline_connectors::sms::twilio::{self, TwilioAccount};
use trunkline_connectors::sms::{
    SmppAccount, SmppDelivery, SmppEvent, SmppLink, SmppSender, SmsAssembly, part_count, segments,
};
use trunkline_connectors::{ProviderError, ProviderEvent, ProviderStatus};
use trunkline_model::facts::SmsInbox;

use super::health::Job;
use super::messenger::{self, bad_signature, callback_id, post_again};
use super::outbox::{self, Accepted, Transport};
use super::task::{InboxTask, not_stored};
use crate::outbox::OutgoingMessage;

/// The name of the sealed state with the parts that have been acknowledged and are no message yet.
const PARTS_STATE: &str = "sms-parts";
const DELIVERY_COUNT_MAX: usize = 256;
/// A receipt can overtake the fact that names its id. It is tried this often, every [`RECEIPT_INTERVAL`].
const RECEIPT_ATTEMPTS_MAX: usize = 40;
const RECEIPT_INTERVAL: Duration = Duration::from_millis(250);

/// Runs until it is dropped.
pub(super) async fn run(task: &InboxTask, settings: &SmsInbox) {
    if settings.url.starts_with("smpp") {
        let centre = SmsCentre { task, settings, sender: Mutex::default() };
        tokio::select! {
            () = centre.stay_bound() => {}
            () = outbox::run(task, &centre) => {}
        }
    } else {
        let provider = HttpProvider { task, settings };
        tokio::select! {
            () = provider.watch_secret() => {}
            () = outbox::run(task, &provider) => {}
        }
    }
}

struct SmsCentre<'a> {
    task: &'a InboxTask,
    settings: &'a SmsInbox,
    /// `None` while the link is down.
    sender: Mutex<Option<SmppSender>>,
}

impl SmsCentre<'_> {
    async fn stay_bound(&self) {
        let mut failure_count = 0;
        loop {
            let Err(error) = Box::pin(self.session(&mut failure_count)).await;
            *self.sender.lock() = None;
            self.task.back_off(&mut failure_count, &error).await;
        }
    }

    async fn session(&self, failure_count: &mut u32) -> Result<Infallible, ProviderError> {
        let InboxTask { port, inbox, dialer, .. } = self.task;
        let stored =
            port.content().inbox_state(inbox, PARTS_STATE).await.map_err(not_stored)?.unwrap_or_default();
        let mut assembly: SmsAssembly = serde_json::from_slice(&stored).unwrap_or_default();
        let password = self.task.secret("password").await?;
        let account = SmppAccount {
            url: &self.settings.url,
            system_id: &self.settings.account,
            password: &password,
            system_type: &self.settings.system_type,
            decimal_receipt_ids: self.settings.decimal_receipt_ids,
        };
        let (link, sender) = SmppLink::bind(dialer, &account).await?;
        assembly.rebound(self.task.now().0);
        *self.sender.lock() = Some(sender);
        *failure_count = 0;
        self.task.worked(Job::Receive);
        let (delivered, deliveries) = mpsc::channel(DELIVERY_COUNT_MAX);
        tokio::select! {
            error = link.run(delivered) => Err(error),
            failed = Box::pin(self.store_deliveries(assembly, deliveries)) => failed,
        }
    }

    async fn store_deliveries(
        &self,
        mut assembly: SmsAssembly,
        mut deliveries: mpsc::Receiver<SmppDelivery>,
    ) -> Result<Infallible, ProviderError> {
        let mut receipts = JoinSet::new();
        loop {
            let delivery = tokio::select! {
                Some(_) = receipts.join_next() => continue,
                Some(delivery) = deliveries.recv(), if receipts.len() < DELIVERY_COUNT_MAX => Some(delivery),
                () = tokio::time::sleep(Duration::from_secs(1)) => None,
            };
            match delivery.map(|it| (it.event.clone(), it)) {
                Some((SmppEvent::Receipt(status), delivery)) => {
                    receipts.spawn(store_receipt(self.task.clone(), status, delivery));
                }
                Some((SmppEvent::Part(part), delivery)) => {
                    assembly.add(part, self.task.now().0);
                    self.save(&assembly).await?;
                    // A STOP blocks the address before the SMS centre hears that it has arrived.
                    if self.store_messages(&mut assembly).await? {
                        delivery.acknowledge();
                    }
                }
                None => _ = self.store_messages(&mut assembly).await?,
            }
        }
    }

    /// Returns whether the journal has each STOP. The link outlasts its outage, so that other messages and STOPs arrive.
    async fn store_messages(&self, assembly: &mut SmsAssembly) -> Result<bool, ProviderError> {
        let mut journaled = true;
        while let Some(message) = assembly.next_message(self.task.now().0) {
            assembly.remove(&message.id);
            let no_files = |_| std::future::ready(Err(ProviderError::rejected("file_unavailable")));
            match Box::pin(messenger::store(self.task, message, no_files)).await {
                Err(error) if error.code == messenger::NOT_JOURNALED => journaled = false,
                stored => stored?,
            }
            self.save(assembly).await?;
        }
        Ok(journaled)
    }

    async fn save(&self, assembly: &SmsAssembly) -> Result<(), ProviderError> {
        let state = serde_json::to_vec(assembly).expect("numbers, texts and lists are JSON");
        self.task
            .port
            .content()
            .set_inbox_state(&self.task.inbox, PARTS_STATE, &state)
            .await
            .map_err(not_stored)
    }
}

/// A receipt that stays unknown is about another program's message, and is acknowledged all the same.
async fn store_receipt(task: InboxTask, status: ProviderStatus, delivery: SmppDelivery) {
    for _ in 0..RECEIPT_ATTEMPTS_MAX {
        match messenger::report(&task, &status).await {
            Ok(true) => break,
            Ok(false) => tokio::time::sleep(RECEIPT_INTERVAL).await,
            Err(_) => return,
        }
    }
    delivery.acknowledge();
}

#[tonic::async_trait]
impl Transport for SmsCentre<'_> {
    const PARALLEL_COUNT: usize = 10;
    const IDEMPOTENT: bool = false;

    fn is_connected(&self) -> bool {
        self.sender.lock().is_some()
    }

    fn step_count(&self, reply: &OutgoingMessage) -> usize {
        part_count(&reply.content.text)
    }

    async fn send(&self, reply: &OutgoingMessage, step: usize) -> Result<Accepted, ProviderError> {
        let sender = self.sender.lock().clone();
        let sender =
            sender.ok_or_else(|| ProviderError::unavailable("the link to the SMS centre is down"))?;
        // Replies in a row have different numbers, so a handset does not mix their parts.
        let reference = reply.number.to_le_bytes()[0];
        let segment =
            segments(&self.settings.sender, &reply.address, &reply.content.text, reference).swap_remove(step);
        sender.submit(segment).await.map(|id| Accepted { provider_id: Some(id), reason: "" })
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

    async fn send(&self, reply: &OutgoingMessage, _: usize) -> Result<Accepted, ProviderError> {
        let (token, callback_id) = (self.task.secret("password").await?, callback_id(reply, true));
        let (account, from) = (self.account(&token), &self.settings.sender);
        account
            .send(&self.task.dialer, from, &reply.address, &reply.content.text, &callback_id)
            .await
            .map(|()| Accepted::default())
    }
}

pub(super) async fn receive_webhook(
    task: &InboxTask,
    settings: &SmsInbox,
    request: &ReceiveProviderWebhookRequest,
) -> Result<String, Status> {
    let (provider, token) =
        (HttpProvider { task, settings }, task.secret("password").await.map_err(post_again)?);
    let account = &provider.account(&token);
    if !account.is_authentic(&request.signature, &request.query, &request.body) {
        return Err(bad_signature());
    }
    let download = |url: String| async move { account.download(&task.dialer, &url).await };
    match twilio::read_webhook(&request.query, &request.body) {
        Some(ProviderEvent::Message(message)) => {
            Box::pin(messenger::store(task, message, download)).await.map_err(post_again)?
        }
        Some(ProviderEvent::Status(status)) => {
            messenger::report(task, &status).await.map(drop).map_err(post_again)?
        }
        None => {}
    }
    // An empty instruction: the provider sends no reply of its own.
    Ok("<Response/>".to_owned())
}
