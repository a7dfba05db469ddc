//! `ContactSubjectService`: the customer and the subject of each row of a list of contacts.

use futures::future::join_all;
use tonic::{Request, Response, Status};
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::contact_subject_service_server::ContactSubjectService;
use trunkline_channels_rules::{Rejection, ThreadRecord, address};
use trunkline_model::facts::InboxTransport;
use trunkline_model::vocabulary::{CompanyId, ContactId, MessageId};
use trunkline_runtime_host::guard::may_ask_about;

use super::{ChannelsApi, customer, id, invalid, views};
use crate::port::{Port, PortError};

const CONTACT_COUNT_MAX: usize = 100;
/// How many contacts are read at once.
const READ_COUNT: usize = 20;

#[tonic::async_trait]
impl ContactSubjectService for ChannelsApi {
    async fn get_contact_subjects(
        &self,
        request: Request<api::GetContactSubjectsRequest>,
    ) -> Result<Response<api::GetContactSubjectsResponse>, Status> {
        let it = request.get_ref();
        may_ask_about(&request, &it.company_id)?;
        if it.contact_ids.len() > CONTACT_COUNT_MAX {
            return Err(invalid(
                "TOO_MANY_CONTACTS",
                format!("ask for at most {CONTACT_COUNT_MAX} contacts"),
            ));
        }
        let company_id: CompanyId = id(&it.company_id)?;
        let contact_ids = it.contact_ids.iter().map(|it| id(it)).collect::<Result<Vec<ContactId>, _>>()?;
        let port = self.of_company(&company_id, Rejection::UnknownThread)?;
        let mut answer = api::GetContactSubjectsResponse::default();
        for part in contact_ids.chunks(READ_COUNT) {
            let mut reads = Vec::new();
            for contact_id in part {
                let thread = port.read(|index| index.thread(&index.contact(contact_id)?.thread_id))?;
                reads.push(Box::pin(subject(&port, &company_id, contact_id, thread)));
            }
            for read in join_all(reads).await {
                answer.incomplete |= read.is_err();
                answer.subjects.extend(read.ok().flatten());
            }
        }
        if answer.incomplete {
            tracing::warn!(%company_id, "a list of contacts lacks customers: reporting or the store did not answer");
        }
        Ok(Response::new(answer))
    }
}

async fn subject(
    port: &Port,
    company_id: &CompanyId,
    contact_id: &ContactId,
    thread: Option<ThreadRecord>,
) -> Result<Option<api::ContactSubject>, Status> {
    match thread {
        Some(thread) if thread.erased || thread.company_id != *company_id => Ok(None),
        Some(thread) => Ok(Some(Box::pin(of_thread(port, &thread, contact_id)).await?)),
        None if port.content().is_configured() => Box::pin(of_call(port, company_id, contact_id)).await,
        None => Ok(None),
    }
}

async fn of_thread(
    port: &Port,
    thread: &ThreadRecord,
    contact_id: &ContactId,
) -> Result<api::ContactSubject, PortError> {
    let (customer, _) = Box::pin(views::customer(port, thread)).await?;
    // A contact is named after the message that opened it. No message opens that of a thread that returns to its queue.
    let mut opening = None;
    if let Some(Ok(message_id)) = contact_id.as_str().strip_prefix("ctc_").map(MessageId::from_name) {
        opening = port.content().cached_message(&thread.company_id, &thread.thread_id, &message_id).await?;
    }
    let message = match opening {
        Some(message) => message,
        None => port.content_of(thread, 1).await?.unwrap_or_default(),
    };
    // These addresses are ids, which mean nothing to a reader.
    let opaque = matches!(
        port.inbox(&thread.inbox_id)?.transport,
        InboxTransport::WebChat(_) | InboxTransport::Telegram(_)
    );
    Ok(api::ContactSubject {
        contact_id: contact_id.to_string(),
        customer_name: customer.name,
        customer_address: if opaque { customer.claimed_email } else { customer.address },
        subject: if message.subject.is_empty() { views::preview(&message) } else { message.subject },
        case_number: thread.case_number,
    })
}

/// The number comes from reporting and never from the request, so a client cannot try numbers.
async fn of_call(
    port: &Port,
    company_id: &CompanyId,
    contact_id: &ContactId,
) -> Result<Option<api::ContactSubject>, Status> {
    let call = Box::pin(port.context().contact(port.cell(), company_id, contact_id)).await?;
    let Some(number) = call.and_then(|it| address::universal(&it.caller)) else { return Ok(None) };
    let name = Box::pin(customer::caller_name(port, company_id, &number)).await?;
    Ok(name.map(|customer_name| api::ContactSubject {
        contact_id: contact_id.to_string(),
        customer_name,
        ..api::ContactSubject::default()
    }))
}
