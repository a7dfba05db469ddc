//! E-mails the replies of a web chat that its visitor has not read.

use std::time::Duration;

use trunkline_channels_api::v1::{FileUpload, MessageContent};
use trunkline_channels_rules::reply::FILE_BYTES_MAX;
use trunkline_channels_rules::{MessageRecord, NewMessage, ThreadRecord, ThreadSigns};
use trunkline_model::facts::Inbox;
use trunkline_model::vocabulary::CustomerId;

use crate::port::{Port, PortError};

const CHECK_EVERY: Duration = Duration::from_secs(5);

/// Runs until it is dropped. After a failure the replies are still due in the next round.
pub(crate) async fn run(port: Port) {
    let mut failing = false;
    loop {
        let mut result = Ok(());
        for chat in port.act(|it| it.unread_chats()).await.unwrap_or_default() {
            result = result.and(Box::pin(mail(&port, &chat)).await);
        }
        if let (Err(error), false) = (&result, failing) {
            tracing::warn!(%error, "could not e-mail a chat's unread replies; trying again");
        }
        failing = result.is_err();
        tokio::time::sleep(CHECK_EVERY).await;
    }
}

async fn mail(port: &Port, chat: &ThreadRecord) -> Result<(), PortError> {
    let (thread_id, _customers) = (chat.thread_id.clone(), port.customers().read().await);
    let unread = port.read(|index| index.unread_replies(&thread_id))?;
    let Some((inbox, customer_id, content)) = Box::pin(addressed(port, chat)).await? else {
        let numbers: Vec<u64> = unread.iter().map(|it| it.number).collect();
        return port.decide(move |it| it.mail_replies(&thread_id, &numbers, None)).await.map(drop);
    };
    let digests = port.content().digests(&inbox.company_id, &inbox.inbox_id).await?;
    let reference = digests.reference(&format!("{thread_id} {customer_id}"));
    // The visitor stays the customer, because a typed address links to no history.
    let signs = ThreadSigns {
        customer_id: chat.customer_id.clone(),
        reference_digests: vec![reference.clone()],
        case_number: None,
        automatic: false,
    };
    let thread = port.thread_for(&inbox, signs).await?;
    let (numbers, text, files) = Box::pin(replies(port, chat, &unread)).await?;
    let stored =
        Box::pin(port.store_outgoing(&thread, &digests, MessageContent { text, ..content }, files)).await?;
    let mut message = NewMessage { customer_ids: vec![customer_id], ..stored };
    message.reference_digests.push(reference);
    let stored_ids = [message.message_id.to_string()].into();
    let mail = Some((thread.thread_id.clone(), message));
    let mailed = port.decide(move |it| it.mail_replies(&thread_id, &numbers, mail)).await;
    // No erasure would find an object that no fact names.
    if matches!(mailed, Ok(false) | Err(PortError::Rejected(_))) {
        port.content().delete_messages(&thread.company_id, &thread.thread_id, &stored_ids).await?;
    }
    port.purge_if_erased(&thread, mailed).await.map(drop)
}

/// The inbox that sends the e-mail, the customer of the visitor's last address, and the e-mail without its text. `None` if the inbox
/// is removed or the address erased.
async fn addressed(
    port: &Port,
    chat: &ThreadRecord,
) -> Result<Option<(Inbox, CustomerId, MessageContent)>, PortError> {
    let site = port.inbox(&chat.inbox_id)?;
    let found = port.context().with_directory(|directory, now| {
        let inbox = directory.inbox(chat.answering_inbox(&site)?, now)?;
        Some((inbox.clone(), directory.company(&chat.company_id, now)?.name.clone()))
    });
    let Some((inbox, subject)) = found else { return Ok(None) };
    for number in (1..=chat.last_number).rev() {
        let Some(it) = port.content_of(chat, number).await?.filter(|it| !it.claimed_email.is_empty()) else {
            continue;
        };
        let customer_id = port.content().find_customer(&chat.company_id, &it.claimed_email).await?;
        let (sender_address, claimed_email) = (it.sender_address, it.claimed_email);
        let content = MessageContent { subject, sender_address, claimed_email, ..MessageContent::default() };
        return Ok(customer_id.map(|customer_id| (inbox, customer_id, content)));
    }
    Ok(None)
}

/// The first replies whose files fit one e-mail: their numbers, their text and their files. The visitor's own words are left out, or
/// anyone could have a text sent to any address.
async fn replies(
    port: &Port,
    chat: &ThreadRecord,
    unread: &[MessageRecord],
) -> Result<(Vec<u64>, String, Vec<FileUpload>), PortError> {
    let (mut numbers, mut paragraphs, mut files) = (Vec::new(), Vec::new(), Vec::new());
    let (mut byte_count, mut author) = (0, String::new());
    for record in unread {
        let content = port.content_of(chat, record.number).await?.unwrap_or_default();
        byte_count += content.files.iter().map(|it| it.byte_count).sum::<u64>();
        if byte_count > FILE_BYTES_MAX && !numbers.is_empty() {
            break;
        }
        let stored = match port.files_of(chat, record, &content).await {
            // A file that the store has lost must not hold back the text.
            Err(PortError::Rejected(_)) => Vec::new(),
            stored => stored?,
        };
        for (info, bytes) in stored {
            files.push(FileUpload { file_name: info.file_name, content: bytes });
        }
        let named = std::mem::replace(&mut author, content.sender_name) != author && !author.is_empty();
        paragraphs.push(if named { format!("{author}:\n{}", content.text) } else { content.text });
        numbers.push(record.number);
    }
    Ok((numbers, paragraphs.join("\n\n"), files))
}
