//! Stores what a merge, a split or a corrected customer needs, and has the rules decide.

use bytes::Bytes;
use tonic::Status;
use trunkline_channels_api::v1 as api;
use trunkline_channels_rules::mail::Recipients;
use trunkline_channels_rules::{
    CaseScope, NewMessage, Rejection, ThreadRecord, ThreadSigns, address, reply, tags,
};
use trunkline_model::stores::{RAW_PART, message_part};
use trunkline_model::vocabulary::{AgentId, ThreadId};

use super::change;
use crate::api::{email, mail, text, views};
use crate::attributes::{CUSTOMER, RULES, THIRD_PARTY, attributes};
use crate::case_texts::CaseTexts;
use crate::mail::recipients::is_own;
use crate::port::{Port, PortError, refused};

pub(super) async fn merge(
    port: &Port,
    agent_id: AgentId,
    thread: &ThreadRecord,
    target: &ThreadRecord,
) -> Result<(), Status> {
    if !port.query(|index| index.check_merge(thread, target))? {
        return Ok(());
    }
    let (case, own) = port.read(|index| (index.unclosed_case(thread), index.unclosed_case(target)))?;
    let mut change = None;
    if let Some(case) = case {
        let case = views::case(port, &case).await?;
        let own_tags = match &own {
            Some(own) => views::case(port, own).await?.tags,
            None => Vec::new(),
        };
        let request = api::ChangeCaseRequest {
            title: Some(case.title).filter(|it| {
                own.is_none()
                    && thread.customer_id == target.customer_id
                    && !it.is_empty()
                    && it.chars().count() <= CaseTexts::TITLE_LEN_MAX
            }),
            add_tags: tags::first_fitting(own_tags.iter().chain(&case.tags)),
            ..api::ChangeCaseRequest::default()
        };
        change = Some(Box::pin(change::prepare(port, target, own, request)).await?);
    }
    let (thread_id, target_id) = (thread.thread_id.clone(), target.thread_id.clone());
    let merged = port.decide(move |it| it.merge(&agent_id, (&thread_id, &target_id), change)).await;
    Ok(port.purge_if_erased(target, merged).await?)
}

/// Returns the new thread.
pub(super) async fn split(
    port: &Port,
    agent_id: AgentId,
    source: &ThreadRecord,
    request: &api::SplitThreadRequest,
) -> Result<ThreadId, Status> {
    check_mail_thread(port, &agent_id, source).map_err(|error| match error {
        PortError::Rejected(Rejection::NotMail) => Rejection::NotSplittable.into(),
        error => error,
    })?;
    let original = port.query(|index| index.splittable_message(source, request.number))?;
    let (inbox, subject) = (port.inbox(&source.inbox_id)?, mail::subject(&request.subject)?);
    reply::check_length(&subject, CaseTexts::TITLE_LEN_MAX).map_err(refused)?;
    let digests = port.content().digests(&source.company_id, &source.inbox_id).await?;
    let dedup_digest = match request.command_id.as_str() {
        "" => String::new(),
        command_id => {
            digests.of("split", &format!("{agent_id}/{}/{}/{command_id}", source.thread_id, request.number))
        }
    };
    if let Some(added) = port.read(|index| index.added_before(&dedup_digest))? {
        return Ok(added.thread_id);
    }
    let _customers = port.customers().read().await;
    let mut content =
        port.content_of(source, request.number).await?.ok_or_else(|| refused(Rejection::UnknownMessage))?;
    // It is not made anew, so that a split cannot bring an erased sender back. The offline form of a web chat has no address.
    let customer_id = match address::universal(&content.sender_address) {
        Some(sender) => port.content().find_customer(&source.company_id, &sender).await?,
        None => Some(source.customer_id.clone()),
    };
    let customer_id = customer_id.ok_or_else(|| refused(Rejection::UnknownMessage))?;
    let customer_ids = Box::pin(port.other_customers(&inbox, &content)).await?;
    let files = port.files_of(source, &original, &content).await?.into_iter();
    let files = files.map(|(info, content)| api::FileUpload { file_name: info.file_name, content }).collect();
    let raw_name = message_part(&original.message_id, RAW_PART);
    let raw = port.content().get(&source.company_id, &source.thread_id, &raw_name).await?.map(Bytes::from);
    content.attributes.retain(|it| ![RULES, THIRD_PARTY].contains(&it.key.as_str()));
    content.subject.clone_from(&subject);

    let signs =
        ThreadSigns { customer_id, reference_digests: Vec::new(), case_number: None, automatic: false };
    let thread = port.thread_for(&inbox, signs).await?;
    let stored = Box::pin(port.store(&thread, content, files, raw)).await?;
    let case =
        Box::pin(port.store_case(&thread, CaseTexts { title: subject, ..CaseTexts::default() })).await?;
    let (source_id, thread_id) = (source.thread_id.clone(), thread.thread_id.clone());
    let copy = NewMessage { dedup_digest, customer_ids, ..stored };
    let stored_ids = [copy.message_id.to_string(), case.content_id.to_string()].into();
    let split = port
        .decide(move |it| it.split(&agent_id, (&source_id, original.number), &thread_id, (copy, case)))
        .await;
    // The source was erased meanwhile, and no erasure would find an object that no fact names.
    if matches!(split, Err(PortError::Rejected(_))) {
        port.content().delete_messages(&thread.company_id, &thread.thread_id, &stored_ids).await?;
    }
    Ok(port.purge_if_erased(&thread, split).await?)
}

pub(super) async fn change_customer(
    port: &Port,
    agent_id: AgentId,
    thread: &ThreadRecord,
    request: &api::ChangeThreadCustomerRequest,
) -> Result<(), Status> {
    check_mail_thread(port, &agent_id, thread)?;
    let (inbox, address) = (port.inbox(&thread.inbox_id)?, email("address", &request.address)?);
    Recipients { to: vec![address.clone()], ..Recipients::default() }
        .check(|it| is_own(&inbox, it))
        .map_err(refused)?;
    let name = text("name", &request.name.replace(char::is_control, " "), 0..=200)?;
    let present = port.customer_content(thread).await?;
    if present.sender_address == address && present.sender_name == name {
        return Ok(());
    }
    let _customers = port.customers().read().await;
    let customer_id = port.content().customer(&thread.company_id, &address).await?;
    let note = api::MessageContent {
        sender_name: name,
        sender_address: address,
        attributes: attributes([(CUSTOMER, "true".to_owned())]),
        ..api::MessageContent::default()
    };
    let (thread_id, note) =
        (thread.thread_id.clone(), Box::pin(port.store(thread, note, Vec::new(), None)).await?);
    let changed = port.decide(move |it| it.change_customer(&agent_id, &thread_id, customer_id, note)).await;
    Ok(port.purge_if_erased(thread, changed).await?)
}

/// Before anything is stored.
fn check_mail_thread(port: &Port, agent_id: &AgentId, thread: &ThreadRecord) -> Result<(), PortError> {
    port.context().with_directory(|directory, now| {
        port.query(|index| {
            CaseScope { directory, now }.mail_thread(index, agent_id, &thread.thread_id).map(drop)
        })
    })
}
