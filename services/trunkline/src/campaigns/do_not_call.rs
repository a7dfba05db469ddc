//! `trunkline leads do-not-call`: imports a do-not-call file.

use clap::Args;
use tonic::Status;
use trunkline_dialler_api::v1 as pb;
use trunkline_dialler_api::v1::do_not_call_service_client::DoNotCallServiceClient as CompanyClient;
use trunkline_dialler_api::v1::operator_list_service_client::OperatorListServiceClient as OperatorClient;
use trunkline_dialler_rules::list::remark_text;
use trunkline_proto::campaigns::v1::{DoNotCallFile, DoNotCallFileState};

use super::client::{
    DiallerArgs, DiallerChannel, FileArgs, import_interrupted, refused, report_and_wait, roles, rows,
};
use crate::Failure;

#[derive(Args)]
pub(crate) struct DoNotCallArgs {
    /// The company, `cmp_…`; or `operator` for all companies.
    owner: String,
    #[command(flatten)]
    file: FileArgs,
    /// Bar the numbers only for this campaign of the company, `cpg_…`.
    #[arg(long)]
    campaign: Option<String>,
    /// Show what the file would do, and import nothing.
    #[arg(long)]
    preview: bool,
    #[command(flatten)]
    dialler: DiallerArgs,
}

impl DoNotCallArgs {
    pub(super) async fn run(self) -> Result<(), Failure> {
        if self.ids().is_none() && self.campaign.is_some() {
            return Err(Failure::usage("--campaign needs its company in place of `operator`"));
        }
        let channel = self.dialler.channel()?;
        let upload_id = self.file.upload(|part| self.send(channel.clone(), part)).await?;
        let begun = self.import(channel.clone(), upload_id).await.map_err(refused)?;
        if let Some(it) = begun.preview {
            let (first, counts) =
                (if it.more { "the first " } else { "" }, self.counts(&it.counts.unwrap_or_default()));
            println!("{}\n{}\n{first}{counts}", roles(it.format), rows(&it.rows));
            return if it.obstacle.is_empty() { Ok(()) } else { Err(Failure::usage(it.obstacle)) };
        }
        let file = self.follow(&channel, &begun.file_id).await?;
        println!("file {}, {}", file.file_id, self.counts(&file));
        file.unreadable_rows
            .iter()
            .for_each(|it| println!("line {}: {}", it.line_number, remark_text(&it.remark)));
        // A nightly job must notice that some people are still called.
        if file.unreadable_count > 0 {
            return Err(Failure::usage(
                "the unreadable numbers are not on the list: mend their rows, and import them",
            ));
        }
        Ok(())
    }

    fn counts(
        &self,
        DoNotCallFile { row_count, added_count, stopped_count, unreadable_count, .. }: &DoNotCallFile,
    ) -> String {
        let stopped = self.ids().map(|_| format!(", {stopped_count} leads stopped")).unwrap_or_default();
        format!("{row_count} rows: {added_count} added{stopped}, {unreadable_count} unreadable")
    }

    async fn follow(&self, channel: &DiallerChannel, file_id: &str) -> Result<DoNotCallFile, Failure> {
        let mut reported = 0;
        loop {
            let imports =
                self.summary(channel.clone()).await.map_err(import_interrupted)?.unwrap_or_default().imports;
            let own = imports
                .into_iter()
                .find_map(|it| Some((it.file.filter(|it| it.file_id == file_id)?, it.error)));
            let (file, error) =
                own.ok_or_else(|| Failure::world("the file is no longer among the list's latest ones"))?;
            match file.state() {
                _ if !error.is_empty() => return Err(Failure::world(error)),
                DoNotCallFileState::Imported => return Ok(file),
                DoNotCallFileState::Importing => {
                    report_and_wait(&mut reported, file.read_count, file.row_count).await
                }
                _ => return Err(Failure::world("the file was undone")),
            }
        }
    }

    /// The company and the campaign; `None` for the operator.
    fn ids(&self) -> Option<(String, String)> {
        (self.owner != "operator").then(|| (self.owner.clone(), self.campaign.clone().unwrap_or_default()))
    }

    async fn send(&self, channel: DiallerChannel, part: pb::UploadListPartRequest) -> Result<String, Status> {
        let pb::UploadListPartRequest { upload_id, byte_count, offset, content, .. } = part;
        if let Some((company_id, _)) = self.ids() {
            let part = pb::UploadDoNotCallPartRequest { company_id, upload_id, byte_count, offset, content };
            return Ok(CompanyClient::new(channel)
                .upload_do_not_call_part(part)
                .await?
                .into_inner()
                .upload_id);
        }
        let part = pb::UploadOperatorListPartRequest { upload_id, byte_count, offset, content };
        Ok(OperatorClient::new(channel).upload_operator_list_part(part).await?.into_inner().upload_id)
    }

    async fn import(
        &self,
        channel: DiallerChannel,
        upload_id: String,
    ) -> Result<pb::ImportDoNotCallFileResponse, Status> {
        let (format, title, dry_run) = (Some(self.file.format()), self.file.title(), self.preview);
        if let Some((company_id, campaign_id)) = self.ids() {
            let request =
                pb::ImportDoNotCallFileRequest { company_id, campaign_id, upload_id, format, title, dry_run };
            return Ok(CompanyClient::new(channel).import_do_not_call_file(request).await?.into_inner());
        }
        let request = pb::ImportOperatorListFileRequest { upload_id, format, title, dry_run };
        let begun = OperatorClient::new(channel).import_operator_list_file(request).await?.into_inner();
        Ok(pb::ImportDoNotCallFileResponse { file_id: begun.file_id, preview: begun.preview })
    }

    async fn summary(&self, channel: DiallerChannel) -> Result<Option<pb::DoNotCallSummary>, Status> {
        if let Some((company_id, campaign_id)) = self.ids() {
            let request = pb::GetDoNotCallSummaryRequest { company_id, campaign_id };
            return Ok(CompanyClient::new(channel)
                .get_do_not_call_summary(request)
                .await?
                .into_inner()
                .summary);
        }
        let request = pb::GetOperatorListSummaryRequest {};
        Ok(OperatorClient::new(channel).get_operator_list_summary(request).await?.into_inner().summary)
    }
}
