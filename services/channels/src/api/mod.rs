//! The gRPC interface: routing's offers, the contact routes, the channel API, the desk, visitors and erasure.

mod agent_messages;
mod cases;
mod contact_subjects;
mod contacts;
mod customer;
mod desk;
mod identity;
mod imports;
mod inbox_setup;
mod inboxes;
mod mail;
mod notices;
mod person;
mod privacy;
mod search;
mod streams;
#[cfg(test)]
mod test_support;
#[cfg(test)]
mod tests;
mod threads;
mod views;
mod visitor;

use std::ops::RangeInclusive;

use tonic::Status;
use tonic::service::Routes;
use trunkline_channels_api::v1::FileUpload;
use trunkline_channels_api::v1::agent_message_service_server::AgentMessageServiceServer;
use trunkline_channels_api::v1::case_service_server::CaseServiceServer;
use trunkline_channels_api::v1::contact_subject_service_server::ContactSubjectServiceServer;
use trunkline_channels_api::v1::customer_data_service_server::CustomerDataServiceServer;
use trunkline_channels_api::v1::desk_service_server::DeskServiceServer;
use trunkline_channels_api::v1::import_service_server::ImportServiceServer;
use trunkline_channels_api::v1::inbox_service_server::InboxServiceServer;
use trunkline_channels_api::v1::inbox_setup_service_server::InboxSetupServiceServer;
use trunkline_channels_api::v1::knowledge_desk_service_server::KnowledgeDeskServiceServer;
use trunkline_channels_api::v1::knowledge_service_server::KnowledgeServiceServer;
use trunkline_channels_api::v1::notice_service_server::NoticeServiceServer;
use trunkline_channels_api::v1::search_service_server::SearchServiceServer;
use trunkline_channels_api::v1::thread_service_server::ThreadServiceServer;
use trunkline_channels_api::v1::visitor_service_server::VisitorServiceServer;
use trunkline_channels_api::v1::webhook_service_server::WebhookServiceServer;
use trunkline_channels_rules::{Rejection, address, reply};
use trunkline_connectors::files::safe_name;
use trunkline_connectors::whatsapp;
use trunkline_media_api::v1::contact_service_server::ContactServiceServer;
use trunkline_media_api::v1::media_service_server::MediaServiceServer;
use trunkline_model::facts::{Inbox, InboxKind};
use trunkline_model::vocabulary::{AgentId, CompanyId, InboxId};
use trunkline_runtime::grpc::MESSAGE_BYTES_MAX;
use trunkline_runtime_host::cell_host::Cells;
use trunkline_runtime_host::cell_host::request::{id, invalid, optional_id};

use crate::context::Context;
use crate::knowledge::KnowledgeApi;
use crate::port::{Port, refused};

const REQUEST_BYTES_MAX: usize = 4 * MESSAGE_BYTES_MAX;

#[derive(Clone)]
struct ChannelsApi(Cells<Context>);

impl ChannelsApi {
    /// `unknown` is the answer when the configuration has no such company.
    fn of_company(&self, company_id: &CompanyId, unknown: Rejection) -> Result<Port, Status> {
        let cell = self.0.context().with_directory(|it, now| Some(it.last_company(company_id, now)?.cell));
        let port = self.0.port(self.0.known(cell, || refused(unknown))?)?;
        port.check_served(company_id)?;
        Ok(port)
    }

    fn of_agent(&self, agent_id: &AgentId) -> Result<Port, Status> {
        let cell = self.0.context().with_directory(|it, now| Some(it.last_agent(agent_id, now)?.cell));
        self.0.port(self.0.known(cell, || refused(Rejection::UnknownContact))?)
    }

    /// An inbox that is in effect, and the port of its cell.
    fn of_inbox(&self, inbox_id: &InboxId) -> Result<(Inbox, Port), Status> {
        let inbox = self.0.context().with_directory(|it, now| it.inbox(inbox_id, now).cloned());
        let inbox = self.0.known(inbox, || refused(Rejection::UnknownInbox))?;
        let port = self.of_company(&inbox.company_id, Rejection::UnknownInbox)?;
        Ok((inbox, port))
    }
}

pub(crate) fn routes(cells: &Cells<Context>) -> Routes {
    let api = ChannelsApi(cells.clone());
    let routes = Routes::new(MediaServiceServer::new(api.clone()))
        .add_service(ContactServiceServer::new(api.clone()))
        .add_service(ThreadServiceServer::new(api.clone()).max_decoding_message_size(REQUEST_BYTES_MAX))
        .add_service(DeskServiceServer::new(api.clone()).max_decoding_message_size(REQUEST_BYTES_MAX))
        .add_service(VisitorServiceServer::new(api.clone()).max_decoding_message_size(REQUEST_BYTES_MAX))
        .add_service(AgentMessageServiceServer::new(api.clone()))
        .add_service(CaseServiceServer::new(api.clone()))
        .add_service(ContactSubjectServiceServer::new(api.clone()))
        .add_service(ImportServiceServer::new(api.clone()))
        .add_service(InboxServiceServer::new(api.clone()))
        .add_service(InboxSetupServiceServer::new(api.clone()))
        .add_service(KnowledgeServiceServer::new(KnowledgeApi(cells.clone())))
        .add_service(KnowledgeDeskServiceServer::new(KnowledgeApi(cells.clone())))
        .add_service(SearchServiceServer::new(api.clone()))
        .add_service(NoticeServiceServer::new(api.clone()))
        .add_service(CustomerDataServiceServer::new(api));
    match cells.context().webhooks.clone() {
        Some(webhooks) => routes.add_service(WebhookServiceServer::new(webhooks)),
        None => routes,
    }
}

/// A text without outer white space, whose length in bytes is within bounds.
fn text(what: &str, text: &str, bounds: RangeInclusive<usize>) -> Result<String, Status> {
    match text.trim().len() {
        len if bounds.contains(&len) => Ok(text.trim().to_owned()),
        len => Err(invalid(
            "BAD_TEXT",
            format!("{what} has {len} bytes: expected {} to {}", bounds.start(), bounds.end()),
        )),
    }
}

/// An e-mail address, in lower case.
fn email(what: &str, typed: &str) -> Result<String, Status> {
    let email = address::email(&text(what, typed, 1..=320)?);
    email.ok_or_else(|| invalid("BAD_ADDRESS", format!("{what} is no e-mail address")))
}

fn check_content(inbox: &Inbox, text: &str, files: &[FileUpload]) -> Result<(), Status> {
    let sizes: Vec<u64> = files.iter().map(|file| file.content.len() as u64).collect();
    reply::check_content(inbox, text, &sizes).map_err(refused)?;
    // Meta would refuse the file after the text has left.
    let unfit = files.iter().find(|it| {
        inbox.kind() == InboxKind::WhatsApp && whatsapp::file_type(&it.file_name, &it.content).is_none()
    });
    unfit.map_or(Ok(()), |it| Err(refused(Rejection::FileTypeRefused(safe_name(&it.file_name)))))
}
