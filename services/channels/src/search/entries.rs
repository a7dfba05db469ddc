//! Reads a thread's content, and makes the entries that the index lacks.

use std::sync::Arc;

use trunkline_channels_api::v1::{Customer, MessageContent};
use trunkline_channels_rules::search::{Document, IndexedThread};
use trunkline_channels_rules::{MessageRecord, ThreadRecord};
use trunkline_model::facts::MessageKind;
use trunkline_model::vocabulary::MessageId;
use trunkline_runtime_keys::Erasure;

use super::index_key;
use crate::content::ContentError;
use crate::port::{Port, PortError};
use crate::sender::sender;

/// How many messages of a thread are in memory at once.
const PAGE_LEN: usize = 16;

pub(crate) fn customer_document(it: &Customer) -> Document {
    Document::of_customer([&it.name, &it.address, &it.claimed_email].into_iter().chain(&it.aliases))
}

/// A note has no words, because a company's people search the same index.
pub(crate) fn message_document(record: &MessageRecord, content: MessageContent) -> Document {
    if record.kind == MessageKind::Note {
        return Document::default();
    }
    let file_names = content.files.into_iter().map(|it| it.file_name);
    Document::of_message([content.text, content.subject].into_iter().chain(file_names).collect())
}

pub(super) struct ThreadReader<'a> {
    pub port: &'a Port,
    pub thread: &'a ThreadRecord,
    /// Their objects may not be deleted yet.
    pub erasures: &'a [Arc<Erasure>],
}

impl ThreadReader<'_> {
    pub async fn missing_entries(self, indexed: &IndexedThread) -> Result<Vec<u8>, PortError> {
        let (port, thread, thread_id) = (self.port, self.thread, &self.thread.thread_id);
        let covers =
            |it: &Arc<Erasure>| it.company_id == thread.company_id.as_str() && it.covers(thread_id.as_str());
        if self.erasures.iter().any(covers) {
            return Ok(Vec::new());
        }
        let key = index_key(port, &thread.company_id).await?;
        let customer_number = port.read(|index| index.customer_number(thread_id))?;
        let (first, last) =
            (self.numbered(customer_number).await?, self.numbered(thread.last_incoming_number).await?);
        let customer = customer_document(&sender(first, Some(last)));
        let mut entries = vec![customer.customer_entry(key, thread)];
        for case in port.read(|index| index.thread_cases(thread))? {
            let title = self.content(&case.content_id).await?.subject;
            entries.push(customer.clone().with_case(&case, title).case_entry(key, thread, &case));
        }
        entries.retain(|it| !indexed.headers.contains(it));
        for after_number in (indexed.last_number..thread.last_number).step_by(PAGE_LEN) {
            let mut records = port.read(|index| index.messages(thread_id, after_number, PAGE_LEN))?;
            // A later message may rename the customer.
            records.retain(|it| it.number <= thread.last_number);
            let (mut page, thread_id) = (Vec::new(), thread_id.clone());
            for record in records {
                page.push((message_document(&record, self.content(&record.message_id).await?), record));
            }
            let hashed = tokio::task::spawn_blocking(move || {
                page.iter().map(|(it, record)| it.message_entry(key, &thread_id, record)).collect::<Vec<_>>()
            });
            entries.extend(hashed.await.map_err(|error| PortError::Unavailable(error.to_string()))?);
        }
        Ok(entries.concat())
    }

    async fn numbered(&self, number: u64) -> Result<MessageContent, PortError> {
        match self.port.read(|index| index.message(&self.thread.thread_id, number))? {
            Some(record) => Ok(self.content(&record.message_id).await?),
            None => Ok(MessageContent::default()),
        }
    }

    /// Adds nothing to the cache of messages: that would displace live chats, and could outlast an erasure that runs meanwhile.
    async fn content(&self, message_id: &MessageId) -> Result<MessageContent, ContentError> {
        let (store, ThreadRecord { company_id, thread_id, .. }) = (self.port.content(), self.thread);
        let mut erased = self.erasures.iter().filter_map(|it| it.messages.get(thread_id.as_str()));
        if erased.any(|it| it.contains(message_id.as_str())) {
            return Ok(MessageContent::default());
        }
        if let Some(content) = store.message_in_memory(message_id) {
            return Ok(content);
        }
        match Box::pin(store.message(company_id, thread_id, message_id)).await {
            Err(error @ ContentError::Damaged(_)) => {
                tracing::warn!(%error, "a message is left out of the search index");
                Ok(MessageContent::default())
            }
            content => Ok(content?.unwrap_or_default()),
        }
    }
}
