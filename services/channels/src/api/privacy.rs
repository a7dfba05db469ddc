//! A person's export and erasure, for reporting.

use serde_json::{Value, json};
use tonic::{Request, Response, Status};
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::customer_data_service_server::CustomerDataService;
use trunkline_channels_rules::{Rejection, ThreadRecord, address};
use trunkline_model::vocabulary::{CompanyId, CustomerId, ThreadId, Timestamp};

use super::{ChannelsApi, id, invalid, text, views};
use crate::erasure;
use crate::port::{Port, PortError};

/// The customers with a typed address, and every thread that holds data of them or of those linked with them.
async fn find(
    port: &Port,
    company_id: &CompanyId,
    typed: &str,
) -> Result<(Vec<CustomerId>, Vec<ThreadId>), Status> {
    let (typed, mut found, mut addresses) = (text("address", typed, 1..=320)?, Vec::new(), Vec::new());
    if port.content().is_configured() {
        for candidate in address::candidates(&typed) {
            if let Some(customer_id) = port.content().find_customer(company_id, &candidate).await? {
                found.push(customer_id);
                addresses.push(candidate);
            }
        }
    }
    // The user 42 of a web site and the user 42 of Telegram are two people.
    if addresses.len() > 1 && address::universal(&typed).is_none() {
        let kinds: Vec<&str> = addresses.iter().filter_map(|it| it.split(':').next()).collect();
        let why = format!("several channels know this id: put `{}:` before it", kinds.join(":` or `"));
        return Err(invalid("AMBIGUOUS_ADDRESS", why));
    }
    let thread_ids = port.read(|index| {
        let person: Vec<CustomerId> = found.iter().flat_map(|it| index.person(it)).collect();
        index.personal_threads(&person).into_iter().collect()
    })?;
    Ok((found, thread_ids))
}

async fn export(port: &Port, thread: &ThreadRecord) -> Result<Value, PortError> {
    let (mut messages, mut cases) = (Vec::new(), Vec::new());
    let records = port.read(|index| index.messages(&thread.thread_id, 0, usize::MAX))?;
    for record in records {
        let content = port.content_of(thread, record.number).await?.unwrap_or_default();
        let file = |it: &api::FileInfo| json!({"name": it.file_name, "mediaType": it.media_type, "byteCount": it.byte_count});
        let attributes: serde_json::Map<String, Value> =
            content.attributes.into_iter().map(|it| (it.key, Value::String(it.value))).collect();
        messages.push(json!({
            "number": record.number,
            "kind": record.kind.as_str(),
            "at": record.added_at.to_string(),
            "senderName": content.sender_name,
            "senderAddress": content.sender_address,
            "aliases": content.aliases,
            "claimedEmail": content.claimed_email,
            "subject": content.subject,
            "text": content.text,
            "attributes": attributes,
            "files": content.files.iter().map(file).collect::<Vec<_>>(),
        }));
    }
    let mut next = port.read(|index| index.case_of(thread))?;
    while let Some(record) = next {
        let case = views::case(port, &record).await?;
        cases.push(json!({"number": case.case_number, "status": record.status.as_str(), "title": case.title, "publicText": case.public_text}));
        next = port.read(|index| index.case(&record.company_id, record.previous_case_number))?;
    }
    Ok(
        json!({"threadId": thread.thread_id.as_str(), "inboxId": thread.inbox_id.as_str(), "messages": messages, "cases": cases}),
    )
}

#[tonic::async_trait]
impl CustomerDataService for ChannelsApi {
    async fn export_customer(
        &self,
        request: Request<api::ExportCustomerRequest>,
    ) -> Result<Response<api::ExportCustomerResponse>, Status> {
        let it = request.into_inner();
        let company_id: CompanyId = id(&it.company_id)?;
        let port = self.of_company(&company_id, Rejection::UnknownThread)?;
        let (_, thread_ids) = Box::pin(find(&port, &company_id, &it.address)).await?;
        let (mut threads, mut contact_ids) = (Vec::new(), Vec::new());
        for thread_id in &thread_ids {
            let thread = port.query(|index| index.thread_of(&company_id, thread_id))?;
            contact_ids
                .extend(port.read(|index| index.thread_contacts(thread_id))?.iter().map(ToString::to_string));
            threads.push(Box::pin(export(&port, &thread)).await?);
        }
        let thread_ids = thread_ids.iter().map(ToString::to_string).collect();
        Ok(Response::new(api::ExportCustomerResponse {
            thread_ids,
            contact_ids,
            json: Value::Array(threads).to_string(),
        }))
    }

    async fn erase_customer(
        &self,
        request: Request<api::EraseCustomerRequest>,
    ) -> Result<Response<api::EraseCustomerResponse>, Status> {
        let it = request.into_inner();
        let company_id: CompanyId = id(&it.company_id)?;
        let port = self.of_company(&company_id, Rejection::UnknownThread)?;
        let (customer_ids, thread_ids) = match it.everyone {
            true => (
                Vec::new(),
                port.read(|index| index.threads_idle_since(&company_id, Timestamp(i64::MAX), usize::MAX))?,
            ),
            false => Box::pin(find(&port, &company_id, &it.address)).await?,
        };
        let erased_count = erasure::erase(&port, &company_id, &thread_ids).await?;
        Box::pin(erasure::purge(&port)).await?;
        // An address that an agent linked may have no thread of its own.
        for customer_id in &customer_ids {
            erasure::forget(&port, &company_id, customer_id).await?;
        }
        Ok(Response::new(api::EraseCustomerResponse {
            thread_count: u32::try_from(erased_count).unwrap_or(u32::MAX),
        }))
    }
}
