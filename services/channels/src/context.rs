//! What all cells of a process share.

use std::io;
use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use tonic::transport::Channel;
use tonic::{Code, Status};
use trunkline_channels_api::v1::MessageContent;
use trunkline_channels_rules::Index;
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId, ContactId, MessageId, ThreadId};
use trunkline_reporting_api::v1::reporting_service_client::ReportingServiceClient;
use trunkline_reporting_api::v1::{
    ContactRecord, GetDeskContactRequest, ListContactsRequest, LookUpContactRequest,
};
use trunkline_runtime::grpc::DEADLINE_DEFAULT;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::cell_host::ServiceContext;
use trunkline_runtime_host::owner_client::{OwnerClient, addresses};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::search_index::SearchIndex;
use trunkline_runtime_places::Place;
use trunkline_webhooks::{PersonalData, SecretSource, Sender, ThreadLookup, Webhooks};

use crate::config::ChannelsConfig;
use crate::content::ContentStore;
use crate::inboxes::Inboxes;
use crate::port::Port;
use crate::secrets::SecretReader;

/// How long a timeline waits for a customer's calls.
const CALLS_TIME_MAX: Duration = Duration::from_secs(2);

pub(crate) struct Context {
    host: ServiceContext,
    pub place: Option<Arc<dyn Place>>,
    pub inboxes: Inboxes,
    pub secrets: Arc<dyn SecretSource>,
    /// `None` without a place.
    pub webhooks: Option<Webhooks>,
    pub search_index: SearchIndex,
    pub dialler: OwnerClient,
    pub directory_owner: OwnerClient,
    reporting: OwnerClient,
}

impl Deref for Context {
    type Target = ServiceContext;

    fn deref(&self) -> &Self::Target {
        &self.host
    }
}

impl Context {
    pub fn new(
        mut config: ChannelsConfig,
        place: Option<Arc<dyn Place>>,
        platform: &Platform,
    ) -> io::Result<Self> {
        if config.secret_dir.as_os_str().is_empty() {
            config.secret_dir = platform.data_dir.join("secrets");
        }
        let host = ServiceContext::new(platform, "channels");
        let configured = addresses(&platform.endpoints.reporting);
        let reporting = host.owners(Identity::Reporting, "reports", configured, DEADLINE_DEFAULT);
        let sender = Sender::new(config.networks().map_err(io::Error::other)?)?;
        let secrets = Arc::new(SecretReader { host: host.clone(), dir: config.secret_dir.clone() });
        let webhooks = place.clone().map(|store| {
            let values = WebhookValues {
                content: ContentStore::new(Some(Arc::clone(&store)), &host.platform),
                reporting: reporting.clone(),
                host: host.clone(),
            };
            Webhooks::new(trunkline_webhooks::Context {
                platform: host.platform.clone(),
                sender,
                store,
                secrets: secrets.clone(),
                personal_data: Arc::new(values),
            })
        });
        let inboxes = Inboxes::new(&config, &host.platform)?;
        let dialler = host.owners(Identity::Dialler, "dialler", Vec::new(), DEADLINE_DEFAULT);
        let directory_owner = host.owners(
            Identity::Directory,
            "directory",
            addresses(&platform.endpoints.directory),
            DEADLINE_DEFAULT,
        );
        let search_index = SearchIndex::new(platform.data_dir.join("channels").join("search"));
        Ok(Self {
            host,
            place,
            inboxes,
            secrets,
            webhooks,
            search_index,
            dialler,
            directory_owner,
            reporting,
        })
    }

    /// A contact that the agent is offered, serves or wraps up. Any other is refused as not found.
    pub async fn desk_contact(
        &self,
        cell: Cell,
        agent_id: &AgentId,
        contact_id: &ContactId,
    ) -> Result<Option<ContactRecord>, Status> {
        let ask = |channel: Channel, _: Duration| {
            let request =
                GetDeskContactRequest { agent_id: agent_id.to_string(), contact_id: contact_id.to_string() };
            async move { ReportingServiceClient::new(channel).get_desk_contact(request).await }
        };
        Ok(Box::pin(self.reporting.ask(Some(cell), DEADLINE_DEFAULT, ask)).await?.contact)
    }

    pub async fn contact(
        &self,
        cell: Cell,
        company_id: &CompanyId,
        contact_id: &ContactId,
    ) -> Result<Option<ContactRecord>, Status> {
        look_up_contact(&self.reporting, Some(cell), company_id, contact_id).await
    }

    /// The latest calls from and to a number, newest first.
    pub async fn calls(
        &self,
        cell: Cell,
        company_id: &CompanyId,
        number: &str,
    ) -> Result<Vec<ContactRecord>, Status> {
        let ask = |channel: Channel, _: Duration| {
            let request = ListContactsRequest {
                company_id: company_id.to_string(),
                caller: number.to_owned(),
                page_size: 20,
                ..ListContactsRequest::default()
            };
            async move { ReportingServiceClient::new(channel).list_contacts(request).await }
        };
        let mut contacts = Box::pin(self.reporting.ask(Some(cell), CALLS_TIME_MAX, ask)).await?.contacts;
        // The filter also matches longer numbers.
        contacts.retain(|contact| contact.caller == number);
        Ok(contacts)
    }
}

async fn look_up_contact(
    reporting: &OwnerClient,
    cell: Option<Cell>,
    company_id: &CompanyId,
    contact_id: &ContactId,
) -> Result<Option<ContactRecord>, Status> {
    let ask = |channel: Channel, _: Duration| {
        let request =
            LookUpContactRequest { company_id: company_id.to_string(), contact_id: contact_id.to_string() };
        async move { ReportingServiceClient::new(channel).look_up_contact(request).await }
    };
    match Box::pin(reporting.ask(cell, DEADLINE_DEFAULT, ask)).await {
        Err(status) if status.code() == Code::NotFound => Ok(None),
        answer => Ok(answer?.contact),
    }
}

#[tonic::async_trait]
impl ThreadLookup for Port {
    async fn thread_of(&self, contact_id: &ContactId) -> Result<Option<ThreadId>, String> {
        let find = |index: Index<'_>, id: &ContactId| index.contact(id).map(|it| it.thread_id);
        if let Ok(Some(thread_id)) = self.read(|index| find(index, contact_id)) {
            return Ok(Some(thread_id));
        }
        // A reader of the log may see a record before the rows have it.
        let contact_id = contact_id.clone();
        self.act(move |it| find(it.index(), &contact_id)).await.map_err(|error| error.to_string())
    }
}

/// The personal values that webhooks add at delivery.
struct WebhookValues {
    content: ContentStore,
    reporting: OwnerClient,
    host: ServiceContext,
}

#[tonic::async_trait]
impl PersonalData for WebhookValues {
    async fn contact(
        &self,
        company_id: &CompanyId,
        contact_id: &ContactId,
    ) -> Result<Option<ContactRecord>, String> {
        let cell = self.host.with_directory(|it, now| Some(it.last_company(company_id, now)?.cell));
        let contact = look_up_contact(&self.reporting, cell, company_id, contact_id).await;
        contact.map_err(|status| format!("reporting does not answer: {}", status.message()))
    }

    async fn message(
        &self,
        company_id: &CompanyId,
        thread_id: &ThreadId,
        message_id: &MessageId,
    ) -> Result<Option<MessageContent>, String> {
        self.content.message(company_id, thread_id, message_id).await.map_err(|error| error.to_string())
    }
}
