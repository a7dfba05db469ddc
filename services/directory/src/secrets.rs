//! Records, lists and removes the secrets that were typed in. The directory has no key for them.

use tonic::{Request, Response, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::secret_service_server::SecretService;
use trunkline_model::facts::DirectoryFact;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager, TextKey};
use trunkline_runtime::telemetry;

use crate::service::{Decide, OwnerHandle, OwnerRequest, author_of};

pub(crate) struct SecretApi {
    pub gate: OwnerHandle,
}

#[tonic::async_trait]
impl SecretService for SecretApi {
    async fn list_secrets(
        &self,
        request: Request<pb::ListSecretsRequest>,
    ) -> Result<Response<pb::ListSecretsResponse>, Status> {
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        let page = self.gate.inspect(move |state| {
            let views = state.directory().secrets().map(|(name, it)| pb::SecretView {
                name: name.clone(),
                author: it.author.clone(),
                stored_at_ms: it.stored_at.0,
            });
            pager.page(views, |it| TextKey(it.name.clone()))
        });
        let (secrets, next_page_token) = page.await?;
        Ok(Response::new(pb::ListSecretsResponse { secrets, next_page_token }))
    }

    async fn remove_secret(
        &self,
        request: Request<pb::RemoveSecretRequest>,
    ) -> Result<Response<pb::RemoveSecretResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let pb::RemoveSecretRequest { name, author } = request.into_inner();
        let author = author_of(&author)?;
        let decide: Decide = Box::new(move |directory, _| match directory.secret(&name) {
            Some(_) => Ok(vec![DirectoryFact::SecretRemoved { name, author }]),
            None => Err(status_of(RejectionKind::NotFound, "SECRET_UNKNOWN", "no secret has this name")),
        });
        self.gate.ask(|answer| OwnerRequest::Decide { decide, traceparent, answer }).await?;
        Ok(Response::new(pb::RemoveSecretResponse {}))
    }

    async fn record_secret(
        &self,
        request: Request<pb::RecordSecretRequest>,
    ) -> Result<Response<pb::RecordSecretResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let pb::RecordSecretRequest { name, sealed, author } = request.into_inner();
        let author = author_of(&author)?;
        let decide: Decide = Box::new(move |_, stored_at| {
            Ok(vec![DirectoryFact::SecretStored { name, sealed, author, stored_at }])
        });
        self.gate.ask(|answer| OwnerRequest::Decide { decide, traceparent, answer }).await?;
        Ok(Response::new(pb::RecordSecretResponse {}))
    }
}
