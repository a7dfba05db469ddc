//! The requests for the do-not-call files of a company, and for the operator's list.

use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as pb;
use trunkline_dialler_api::v1::do_not_call_service_server::DoNotCallService;
use trunkline_dialler_api::v1::operator_list_service_server::OperatorListService;

use super::ListApi;
use crate::api::{add_entries, address};

#[tonic::async_trait]
impl DoNotCallService for ListApi {
    async fn get_do_not_call_summary(
        &self,
        request: Request<pb::GetDoNotCallSummaryRequest>,
    ) -> Result<Response<pb::GetDoNotCallSummaryResponse>, Status> {
        let it = request.into_inner();
        let summary = Some(self.summary(&self.api.do_not_call_list(&it.company_id, &it.campaign_id)?)?);
        Ok(Response::new(pb::GetDoNotCallSummaryResponse { summary }))
    }

    async fn upload_do_not_call_part(
        &self,
        request: Request<pb::UploadDoNotCallPartRequest>,
    ) -> Result<Response<pb::UploadDoNotCallPartResponse>, Status> {
        let pb::UploadDoNotCallPartRequest { company_id, upload_id, byte_count, offset, content } =
            request.into_inner();
        let part = pb::UploadListPartRequest { upload_id, byte_count, offset, content, ..Default::default() };
        let pb::UploadListPartResponse { upload_id, received_byte_count } =
            self.store_part(Some(self.api.company(&company_id)?.1), part).await?;
        Ok(Response::new(pb::UploadDoNotCallPartResponse { upload_id, received_byte_count }))
    }

    async fn import_do_not_call_file(
        &self,
        request: Request<pb::ImportDoNotCallFileRequest>,
    ) -> Result<Response<pb::ImportDoNotCallFileResponse>, Status> {
        let it = request.into_inner();
        self.import_file(self.api.do_not_call_list(&it.company_id, &it.campaign_id)?, it)
            .await
            .map(Response::new)
    }

    async fn undo_do_not_call_file(
        &self,
        request: Request<pb::UndoDoNotCallFileRequest>,
    ) -> Result<Response<pb::UndoDoNotCallFileResponse>, Status> {
        let it = request.into_inner();
        let (port, list) = self.api.do_not_call_list(&it.company_id, &it.campaign_id)?;
        port.decide(move |owner| owner.undo_file(&list, &it.file_id)).await?;
        Ok(Response::new(pb::UndoDoNotCallFileResponse {}))
    }
}

#[tonic::async_trait]
impl OperatorListService for ListApi {
    async fn get_operator_list_summary(
        &self,
        _: Request<pb::GetOperatorListSummaryRequest>,
    ) -> Result<Response<pb::GetOperatorListSummaryResponse>, Status> {
        let summary = Some(self.summary(&self.api.operator_list()?)?);
        Ok(Response::new(pb::GetOperatorListSummaryResponse { summary }))
    }

    async fn upload_operator_list_part(
        &self,
        request: Request<pb::UploadOperatorListPartRequest>,
    ) -> Result<Response<pb::UploadOperatorListPartResponse>, Status> {
        let pb::UploadOperatorListPartRequest { upload_id, byte_count, offset, content } =
            request.into_inner();
        let part = pb::UploadListPartRequest { upload_id, byte_count, offset, content, ..Default::default() };
        let pb::UploadListPartResponse { upload_id, received_byte_count } =
            self.store_part(self.api.operator_list()?.1.company_id, part).await?;
        Ok(Response::new(pb::UploadOperatorListPartResponse { upload_id, received_byte_count }))
    }

    async fn import_operator_list_file(
        &self,
        request: Request<pb::ImportOperatorListFileRequest>,
    ) -> Result<Response<pb::ImportOperatorListFileResponse>, Status> {
        let pb::ImportOperatorListFileRequest { upload_id, format, title, dry_run } = request.into_inner();
        let it = pb::ImportDoNotCallFileRequest { upload_id, format, title, dry_run, ..Default::default() };
        let pb::ImportDoNotCallFileResponse { file_id, preview } =
            self.import_file(self.api.operator_list()?, it).await?;
        Ok(Response::new(pb::ImportOperatorListFileResponse { file_id, preview }))
    }

    async fn undo_operator_list_file(
        &self,
        request: Request<pb::UndoOperatorListFileRequest>,
    ) -> Result<Response<pb::UndoOperatorListFileResponse>, Status> {
        let it = request.into_inner();
        let (port, list) = self.api.operator_list()?;
        port.decide(move |owner| owner.undo_file(&list, &it.file_id)).await?;
        Ok(Response::new(pb::UndoOperatorListFileResponse {}))
    }

    async fn add_operator_entries(
        &self,
        request: Request<pb::AddOperatorEntriesRequest>,
    ) -> Result<Response<pb::AddOperatorEntriesResponse>, Status> {
        let (added_count, doubtful_numbers) =
            add_entries(self.api.operator_list()?, request.into_inner().numbers).await?;
        Ok(Response::new(pb::AddOperatorEntriesResponse { added_count, doubtful_numbers }))
    }

    async fn get_operator_entry(
        &self,
        request: Request<pb::GetOperatorEntryRequest>,
    ) -> Result<Response<pb::GetOperatorEntryResponse>, Status> {
        let (port, list) = self.api.operator_list()?;
        let digest = port.list_keys(&list).await?.digest(&address("number", &request.get_ref().number)?);
        let suppressed_at_ms =
            port.read(|index| index.entry(&list, &digest))?.map_or(0, |it| it.suppressed_at.0);
        Ok(Response::new(pb::GetOperatorEntryResponse { suppressed_at_ms }))
    }

    async fn lift_operator_entry(
        &self,
        request: Request<pb::LiftOperatorEntryRequest>,
    ) -> Result<Response<pb::LiftOperatorEntryResponse>, Status> {
        let (port, list) = self.api.operator_list()?;
        let digest = port.list_keys(&list).await?.digest(&address("number", &request.get_ref().number)?);
        let lifted = port.run(move |it| it.lift_entry(&list, &digest)).await?;
        Ok(Response::new(pb::LiftOperatorEntryResponse { lifted }))
    }
}
