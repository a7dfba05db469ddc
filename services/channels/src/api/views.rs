//! Threads, messages, cases and files as the API shows them to each audience.

use bytes::Bytes;
use futures::future::try_join_all;
use tonic::Status;
use trunkline_channels_api::v1 as api;
use trunkline_channels_rules::{CaseRecord, LiveContact, MessageRecord, Phase, Rejection, ThreadRecord};
use trunkline_connectors::mail::render_html;
use trunkline_model::facts::{Inbox, InboxTransport, MessageKind};
use trunkline_model::stores::{RAW_PART, message_part};
use trunkline_model::vocabulary::ThreadId;
use trunkline_proto::convert::{case_status_number, delivery_status_number, message_kind_number};
use trunkline_runtime::grpc::MESSAGE_BYTES_MAX;

use crate::attributes::TAG;
use crate::inboxes::templates;
use crate::port::{Port, PortError, refused};
use crate::sender::sender;

const PAGE_LEN: usize = 200;
/// How many messages are read from the store at once.
const READ_COUNT: usize = 20;
const PREVIEW_LEN: usize = 120;
const PART_BYTES: usize = 256 * 1024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Audience {
    /// The operator's agents and supervisors.
    Staff,
    /// A client company's people and programs.
    Company,
    Visitor,
}

impl Audience {
    fn sees(self, kind: MessageKind) -> bool {
        self == Self::Staff || kind != MessageKind::Note
    }
}

pub(super) fn state(thread: &ThreadRecord, live: Option<&LiveContact>) -> api::ThreadState {
    match live.map(|contact| &contact.phase) {
        _ if thread.erased => api::ThreadState::Erased,
        None => api::ThreadState::Finished,
        Some(Phase::Unqueued) => api::ThreadState::Bot,
        Some(Phase::Waiting { .. }) => api::ThreadState::Waiting,
        Some(Phase::Active { .. }) => api::ThreadState::Active,
    }
}

pub(super) fn preview(content: &api::MessageContent) -> String {
    let file_name = content.files.first().map_or("", |file| file.file_name.as_str());
    let text = if content.text.trim().is_empty() { file_name } else { content.text.trim() };
    text.chars().take(PREVIEW_LEN).map(|it| if it.is_whitespace() { ' ' } else { it }).collect()
}

/// The customer, and the subject of the first message. A name or an e-mail address may come with a later message.
pub(super) async fn customer(
    port: &Port,
    thread: &ThreadRecord,
) -> Result<(api::Customer, String), PortError> {
    let (opted_out, blocked) = port.read(|index| {
        (index.opted_out(&thread.inbox_id, &thread.customer_id), index.is_blocked(&thread.customer_id))
    })?;
    let subject = port.content_of(thread, 1).await?.unwrap_or_default().subject;
    let naming = port.customer_content(thread).await?;
    let last = port.content_of(thread, thread.last_incoming_number).await?;
    let mut customer = api::Customer {
        customer_id: thread.customer_id.to_string(),
        opted_out,
        blocked,
        ..sender(naming, last)
    };
    if customer.name.is_empty() && !thread.erased {
        let profile = Box::pin(port.profile(&thread.company_id, &thread.customer_id)).await?;
        customer.name = profile.unwrap_or_default().name;
    }
    Ok((customer, subject))
}

pub(super) async fn thread(port: &Port, thread: &ThreadRecord) -> Result<api::Thread, PortError> {
    let mut view = Box::pin(listed_thread(port, thread)).await?;
    let offered = templates::of_inbox(port, &port.inbox(&thread.inbox_id)?).await?;
    view.capabilities.get_or_insert_default().templates = offered.iter().map(templates::view).collect();
    Ok(view)
}

/// A thread without its inbox's templates, which may be a thousand.
pub(super) async fn listed_thread(port: &Port, thread: &ThreadRecord) -> Result<api::Thread, PortError> {
    let thread_id = &thread.thread_id;
    let (work, live, case_record) =
        port.read(|index| (index.work(thread_id), index.live_of(thread_id), index.case_of(thread)))?;
    let inbox = port.inbox(&thread.inbox_id)?;
    let (customer, subject) = Box::pin(customer(port, thread)).await?;
    let case = match &case_record {
        Some(record) => Some(Box::pin(case(port, record)).await?),
        None => None,
    };
    let names = |ids: Vec<ThreadId>| ids.iter().map(ToString::to_string).collect();
    let related = port.read(|index| api::Thread {
        target_thread_id: index
            .merge_target(thread_id)
            .map(|it| it.thread_id.to_string())
            .unwrap_or_default(),
        merged_thread_ids: names(index.merged_thread_ids(thread_id)),
        source_thread_id: index.split_source_id(thread_id).map(|it| it.to_string()).unwrap_or_default(),
        split_thread_ids: names(index.split_thread_ids(thread_id)),
        ..api::Thread::default()
    })?;
    Ok(api::Thread {
        thread_id: thread_id.to_string(),
        company_id: thread.company_id.to_string(),
        inbox_id: thread.inbox_id.to_string(),
        inbox_kind: inbox.kind().as_str().to_owned(),
        customer: Some(customer),
        subject,
        state: state(thread, live.as_ref()).into(),
        contact_id: work.contact_id.map(|it| it.to_string()).unwrap_or_default(),
        last_number: thread.last_number,
        opened_at_ms: thread.opened_at.0,
        last_message_at_ms: thread.last_at.0,
        capabilities: Some(capabilities(&inbox, thread)),
        case,
        ..related
    })
}

fn capabilities(inbox: &Inbox, thread: &ThreadRecord) -> api::Capabilities {
    let limits = inbox.capabilities();
    api::Capabilities {
        character_count_max: limits.text_length_max,
        file_byte_count_max: limits.file_bytes_max.min(trunkline_channels_rules::reply::FILE_BYTES_MAX),
        window_ends_at_ms: thread.window_ends_at(inbox).map_or(0, |at| at.0),
        templates: Vec::new(),
    }
}

/// Reads what [`Port::store_case`] has stored.
pub(super) async fn case(port: &Port, case: &CaseRecord) -> Result<api::Case, PortError> {
    let content = port
        .content()
        .cached_message(&case.company_id, &case.thread_id, &case.content_id)
        .await?
        .unwrap_or_default();
    // A follow-up case shows neither the text nor the token of the closed one.
    let own = |text: String| if case.token_digest.is_empty() { String::new() } else { text };
    Ok(api::Case {
        case_number: case.case_number,
        thread_id: case.thread_id.to_string(),
        status: case_status_number(case.status),
        changed_at_ms: case.changed_at.0,
        due_at_ms: case.due_at.map_or(0, |at| at.0),
        title: content.subject,
        public_text: own(content.text),
        status_token: own(content.external_id),
        previous_case_number: case.previous_case_number,
        owner_agent_id: case.owner_id().map(ToString::to_string).unwrap_or_default(),
        snoozed_until_ms: case.snoozed_until().map_or(0, |at| at.0),
        tags: content.attributes.into_iter().filter(|it| it.key == TAG).map(|it| it.value).collect(),
    })
}

/// The messages after a number, as far as one response holds them.
pub(super) struct Page {
    pub messages: Vec<api::Message>,
    /// The number of the last entry that was read, also if the audience does not see it.
    pub last_number: u64,
    pub truncated: bool,
}

pub(super) async fn page(
    port: &Port,
    thread: &ThreadRecord,
    after_number: u64,
    audience: Audience,
) -> Result<Page, PortError> {
    let (mut page, mut byte_count) =
        (Page { messages: Vec::new(), last_number: after_number, truncated: false }, 0);
    while page.last_number < thread.last_number {
        let records = port.read(|index| index.messages(&thread.thread_id, page.last_number, READ_COUNT))?;
        let Some(last) = records.last() else { break };
        if page.messages.len() + READ_COUNT > PAGE_LEN || byte_count > MESSAGE_BYTES_MAX / 2 {
            page.truncated = true;
            break;
        }
        page.last_number = last.number;
        let mut reads = Vec::new();
        for record in &records {
            if audience.sees(record.kind) {
                reads.push(Box::pin(message(port, thread, record, audience)));
            }
        }
        for message in try_join_all(reads).await? {
            byte_count += prost::Message::encoded_len(&message);
            page.messages.push(message);
        }
    }
    Ok(page)
}

async fn message(
    port: &Port,
    thread: &ThreadRecord,
    record: &MessageRecord,
    audience: Audience,
) -> Result<api::Message, PortError> {
    let content = match thread.erased {
        true => None,
        false => {
            port.content().cached_message(&thread.company_id, &thread.thread_id, &record.message_id).await?
        }
    };
    let content = content.map(|content| match audience {
        Audience::Staff => content,
        // The gateway decides by the agent's id whether a company sees a name.
        Audience::Company if record.agent_id.is_some() => {
            let mail = content.mail.map(|it| api::MailFields { bcc: Vec::new(), ..it });
            api::MessageContent { sender_name: String::new(), mail, ..content }
        }
        Audience::Company => content,
        Audience::Visitor => api::MessageContent {
            text: content.text,
            sender_name: content.sender_name,
            files: content.files,
            external_id: if matches!(record.kind, MessageKind::Customer | MessageKind::Spam) {
                content.external_id
            } else {
                String::new()
            },
            ..api::MessageContent::default()
        },
    });
    let agent_id = record.agent_id.as_ref().filter(|_| audience != Audience::Visitor);
    Ok(api::Message {
        number: record.number,
        kind: message_kind_number(record.kind),
        added_at_ms: record.added_at.0,
        received_at_ms: record.clock_start().0,
        agent_id: agent_id.map(ToString::to_string).unwrap_or_default(),
        content,
        status: record.status.map_or(0, delivery_status_number),
        failure_reason: record.reason.clone(),
    })
}

/// A thread, a page of its messages, and whether more follow.
pub(super) async fn transcript(
    port: &Port,
    record: &ThreadRecord,
    after_number: u64,
    audience: Audience,
) -> Result<(Option<api::Thread>, Vec<api::Message>, bool), PortError> {
    let page = Box::pin(page(port, record, after_number, audience)).await?;
    Ok((Some(Box::pin(thread(port, record)).await?), page.messages, page.truncated))
}

/// A file of a message, or with `file_index` `None` its raw e-mail. Notes have neither, so every audience may ask.
pub(super) async fn file(
    port: &Port,
    thread: &ThreadRecord,
    number: u64,
    file_index: Option<u32>,
) -> Result<(api::FileInfo, Bytes), PortError> {
    let record =
        port.query(|index| index.message(&thread.thread_id, number).ok_or(Rejection::UnknownMessage))?;
    let content = port.content_of(thread, number).await?.ok_or(Rejection::UnknownMessage)?;
    let (suffix, info) = match file_index {
        Some(place) => (place.to_string(), content.files.get(place as usize).cloned()),
        None => {
            let info = api::FileInfo {
                file_name: "message.eml".to_owned(),
                media_type: "message/rfc822".to_owned(),
                byte_count: 0,
            };
            (RAW_PART.to_owned(), content.original_stored.then_some(info))
        }
    };
    let info = info.ok_or(Rejection::UnknownMessage)?;
    let name = message_part(&record.message_id, suffix);
    let bytes = port
        .content()
        .get(&thread.company_id, &thread.thread_id, &name)
        .await?
        .ok_or(Rejection::UnknownMessage)?;
    Ok((api::FileInfo { byte_count: bytes.len() as u64, ..info }, Bytes::from(bytes)))
}

pub(super) type Download<T> = tokio_stream::Iter<std::vec::IntoIter<Result<T, Status>>>;

/// Cuts a file into responses. The first has the file's description.
pub(super) fn download<T>(
    (info, mut bytes): (api::FileInfo, Bytes),
    part: impl Fn(api::FileInfo, Bytes) -> T,
) -> Download<T> {
    let (mut info, mut parts) = (Some(info), Vec::new());
    while info.is_some() || !bytes.is_empty() {
        let len = bytes.len().min(PART_BYTES);
        parts.push(Ok(part(info.take().unwrap_or_default(), bytes.split_to(len))));
    }
    tokio_stream::iter(parts)
}

/// An e-mail's HTML and the number of its blocked images. It is sanitised at each reading, so better rules reach old mail.
pub(super) async fn html(port: &Port, thread: &ThreadRecord, number: u64) -> Result<(String, u32), Status> {
    let (_, raw) = Box::pin(file(port, thread, number, None)).await?;
    let charset = match port.inbox(&thread.inbox_id)?.transport {
        InboxTransport::Email(mailbox) => mailbox.fallback_charset,
        _ => return Err(refused(Rejection::UnknownMessage)),
    };
    // The reader still has the text if the sanitiser fails.
    let rendered = tokio::task::spawn_blocking(move || render_html(&raw, &charset)).await.ok().flatten();
    Ok(rendered.map(|it| (it.html, it.blocked_image_count)).unwrap_or_default())
}
