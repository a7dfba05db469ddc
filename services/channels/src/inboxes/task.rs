//! What the task of one inbox works with.

use std::time::Duration;

use trunkline_connectors::{Dialer, FailureKind, ProviderError};
use trunkline_model::facts::Inbox;
use trunkline_model::vocabulary::Timestamp;
use trunkline_proto::channels::v1::{Attribute, MessageContent};
use trunkline_webhooks::Sender;

use super::health::{InboxHealth, Job};
use crate::port::{Port, PortError};

/// The longest wait between two attempts to connect.
const RECONNECT_DELAY_MAX: Duration = Duration::from_secs(60);

/// An inbox with its port and its clients.
#[derive(Clone)]
pub(super) struct InboxTask {
    pub port: Port,
    pub inbox: Inbox,
    pub dialer: Dialer,
    pub webhooks: Sender,
    pub health: InboxHealth,
}

impl InboxTask {
    pub fn now(&self) -> Timestamp {
        self.port.platform().clock.now()
    }

    /// Reads a secret anew each time, so that a replaced file takes effect without a restart.
    pub async fn secret(&self, name: &str) -> Result<String, ProviderError> {
        let inbox_id = &self.inbox.inbox_id;
        match self.port.secret(inbox_id, name).await {
            Ok(secret) if !secret.is_empty() => Ok(secret),
            Ok(_) => Err(ProviderError::misconfigured(format!("the file {inbox_id}.{name} is empty"))),
            Err(error) => Err(ProviderError::misconfigured(format!(
                "could not read {inbox_id}.{name} in channels.secret_dir: {error}"
            ))),
        }
    }

    pub fn worked(&self, job: Job) {
        self.health.worked(&self.inbox.inbox_id, job);
    }

    pub fn failed(&self, job: Job, error: &ProviderError) {
        self.health.failed(&self.inbox.inbox_id, job, error);
    }

    /// Notes a failure to receive, and waits longer after each one in a row. A task never gives up.
    pub async fn back_off(&self, failure_count: &mut u32, error: &ProviderError) {
        self.failed(Job::Receive, error);
        tokio::time::sleep(retry_delay(*failure_count, error, RECONNECT_DELAY_MAX)).await;
        *failure_count += 1;
    }
}

/// One second, doubled for each earlier failure up to `delay_max`, or as long as the provider asks.
pub(super) fn retry_delay(failure_count: u32, error: &ProviderError, delay_max: Duration) -> Duration {
    let asked = error.retry_after.unwrap_or_default().min(Duration::from_secs(3_600));
    Duration::from_secs(1 << failure_count.min(16)).min(delay_max).max(asked)
}

/// The provider keeps what could not be stored, so the task tries again.
pub(super) fn not_stored(error: PortError) -> ProviderError {
    ProviderError::new(FailureKind::Transient, "not_stored", format!("could not store a message: {error}"))
}

/// The attributes that have a value.
pub(super) fn attributes<'a>(all: impl IntoIterator<Item = (&'a str, String)>) -> Vec<Attribute> {
    let stated = all.into_iter().filter(|(_, value)| !value.is_empty());
    stated.map(|(key, value)| Attribute { key: key.to_owned(), value }).collect()
}

/// The value of an attribute; empty if it is absent.
pub(super) fn attribute<'a>(content: &'a MessageContent, key: &str) -> &'a str {
    content.attributes.iter().find(|it| it.key == key).map_or("", |it| it.value.as_str())
}
