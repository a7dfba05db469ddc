//! The handle through which requests and workers reach a cell's owner.

use std::ops::Deref;

use tokio::sync::watch;
use tonic::Status;
use trunkline_channels_api::v1::thread_service_client::ThreadServiceClient;
use trunkline_channels_api::v1::{GetTranscriptRequest, GetTranscriptResponse};
use trunkline_model::kernel::rows::Rows;
use trunkline_model::vocabulary::{CompanyId, ContactId, SEALED_PREFIX};
use trunkline_quality_rules::{Decision, contact};
use trunkline_runtime::grpc::{MESSAGE_BYTES_MAX, REQUEST_TIME_MAX, RejectionKind, status_of};
use trunkline_runtime_host::cell_host::CellPort;
use trunkline_runtime_host::cell_host::request::blocking;

use crate::service::Context;
use crate::speech::IndexProgress;

#[derive(Clone)]
pub(crate) struct Port {
    pub host: CellPort<Context>,
    pub index: watch::Sender<IndexProgress>,
}

impl Deref for Port {
    type Target = CellPort<Context>;

    fn deref(&self) -> &Self::Target {
        &self.host
    }
}

impl Port {
    /// Reads the rows on a thread that may block.
    pub async fn read<T: Send + 'static>(
        &self,
        query: impl FnOnce(&dyn Rows) -> T + Send + 'static,
    ) -> Result<T, Status> {
        let port = self.clone();
        blocking(move || Ok(port.rows(query)?)).await
    }

    /// Has the owner run a command. Returns when its facts are durable. A command that fails records nothing.
    pub async fn decide<T: Send + 'static>(
        &self,
        command: impl FnOnce(&mut Decision<'_>) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        self.try_run(command).await?
    }

    /// The name of an author, as the company may read it.
    pub fn person_name(&self, login: &str, company_id: &CompanyId) -> String {
        self.context().with_directory(|directory, now| directory.person_name(login, company_id, now))
    }

    /// Asks channels for a page of a contact's thread.
    pub async fn transcript_page(
        &self,
        request: &GetTranscriptRequest,
    ) -> Result<GetTranscriptResponse, Status> {
        let page = self.context().channels.ask(Some(self.cell()), REQUEST_TIME_MAX, |channel, _| async {
            let mut client =
                ThreadServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            client.get_transcript(request.clone()).await
        });
        Box::pin(page).await
    }

    /// Masks card numbers in texts about a contact, and seals them with the contact's key, so that they are erased with it.
    pub async fn seal(
        &self,
        company_id: &CompanyId,
        contact_id: &ContactId,
        texts: Vec<&mut String>,
    ) -> Result<(), Status> {
        let wanted = contact_id.clone();
        let found = self.read(move |rows| contact(rows, &wanted)).await?;
        let Some(found) = found.filter(|it| it.company_id.as_ref() == Some(company_id)) else {
            return Err(status_of(
                RejectionKind::NotFound,
                "UNKNOWN_CONTACT",
                "no agent served such a contact",
            ));
        };
        let (keys, at) = (&self.context().platform.keys, found.arrived_at);
        let erased = keys.is_erased(company_id.as_str(), contact_id.as_str(), at);
        keys.load(company_id, at..=at).await?;
        for text in texts {
            // Without a key store, a text that looks sealed would be taken for it.
            let clear = if erased { "" } else { text.trim_start_matches(SEALED_PREFIX) };
            *text = keys.seal(Some(company_id), contact_id, at, clear);
        }
        Ok(keys.flush().await?)
    }
}
