//! `trunkline leads`: imports a call list, and fetches its rows with their results.

use std::fs::File;
use std::io::Write;
use std::path::PathBuf;

use clap::{Args, Subcommand};
use trunkline_dialler_api::v1::lead_list_service_client::LeadListServiceClient;
use trunkline_dialler_api::v1::{
    DownloadListResultsRequest, ImportListRequest, LeadList, ListLeadListsRequest, ListRowsRequest,
    PreviewListRequest, PreviewListResponse, RemarkCount, UploadListPartRequest,
};

use super::client::{
    DiallerArgs, DiallerChannel, FileArgs, import_interrupted, refused, report_and_wait, roles, rows,
};
use crate::Failure;

type Client = LeadListServiceClient<DiallerChannel>;

#[derive(Subcommand)]
pub(crate) enum LeadsCommand {
    /// Import a CSV or XLSX file into a campaign. The same file again changes nothing.
    Import(ImportArgs),
    /// Write the rows of a list, in their order, with their results.
    Results(ResultsArgs),
    /// Say why a person was or was not called, now or at another instant.
    Explain(super::numbers::ExplainArgs),
    /// Put the numbers of a CSV or XLSX file on the do-not-call list of a campaign, a company or the operator.
    DoNotCall(super::do_not_call::DoNotCallArgs),
    /// Load a company's copy of a do-not-call registry.
    Registry(super::numbers::RegistryArgs),
}

#[derive(Args)]
struct CampaignArgs {
    /// The company, `cmp_…`.
    company: String,
    /// The campaign, `cpg_…`.
    campaign: String,
    #[command(flatten)]
    dialler: DiallerArgs,
}

#[derive(Args)]
pub(crate) struct ImportArgs {
    #[command(flatten)]
    of: CampaignArgs,
    #[command(flatten)]
    file: FileArgs,
    /// Show what would become of the rows, and import nothing.
    #[arg(long)]
    preview: bool,
}

#[derive(Args)]
pub(crate) struct ResultsArgs {
    #[command(flatten)]
    of: CampaignArgs,
    /// The list, `lst_…`.
    list: String,
    /// The file to write.
    #[arg(long)]
    out: PathBuf,
    /// csv, csv_spreadsheet or xlsx; by the name of the file when absent.
    #[arg(long)]
    format: Option<String>,
}

pub(crate) async fn run(command: LeadsCommand) -> Result<(), Failure> {
    match command {
        LeadsCommand::Import(args) => Box::pin(args.run()).await,
        LeadsCommand::Explain(args) => Box::pin(args.run()).await,
        LeadsCommand::DoNotCall(args) => Box::pin(args.run()).await,
        LeadsCommand::Registry(args) => Box::pin(args.run()).await,
        LeadsCommand::Results(args) => args.run().await,
    }
}

impl CampaignArgs {
    fn client(&self) -> Result<Client, Failure> {
        self.dialler.channel().map(Client::new)
    }
}

impl ImportArgs {
    async fn run(self) -> Result<(), Failure> {
        let mut client = self.of.client()?;
        let upload_id = self
            .file
            .upload(|part| {
                let (mut client, company_id, campaign_id) =
                    (client.clone(), self.of.company.clone(), self.of.campaign.clone());
                async move {
                    Ok(client
                        .upload_list_part(UploadListPartRequest { company_id, campaign_id, ..part })
                        .await?
                        .into_inner()
                        .upload_id)
                }
            })
            .await?;
        let (company_id, campaign_id) = (self.of.company.clone(), self.of.campaign.clone());
        let format = Some(self.file.format());
        if self.preview {
            let request = PreviewListRequest { company_id, campaign_id, upload_id, format };
            let preview = client.preview_list(request).await.map_err(refused)?.into_inner();
            let summary = summary(&preview);
            print!("{}\n{}\n{summary}", roles(preview.format), rows(&preview.rows));
            return if preview.obstacle.is_empty() { Ok(()) } else { Err(Failure::usage(preview.obstacle)) };
        }
        let title = self.file.title();
        let request = ImportListRequest { company_id, campaign_id, upload_id, format, title };
        let begun = client.import_list(request).await.map_err(refused)?.into_inner();
        let list = self.follow(&mut client, begun.list.unwrap_or_default()).await?;
        let LeadList { list_id, row_count, taken_count, merged_count, refused_count, .. } = list;
        let again = if begun.repeated_import { " was imported before, and nothing has changed" } else { "" };
        println!(
            "{list_id}{again}: {row_count} rows = {taken_count} taken + {merged_count} merged + {refused_count} refused"
        );
        if refused_count > 0 {
            let (company_id, campaign_id, fate) = (self.of.company, self.of.campaign, "refused".to_owned());
            let request = ListRowsRequest {
                company_id,
                campaign_id,
                list_id,
                fate,
                after_line_number: 0,
                ..Default::default()
            };
            let page = client.list_rows(request).await.map_err(refused)?.into_inner();
            print!("{}", rows(&page.rows));
            if page.more {
                println!("`trunkline leads results` gives all rows");
            }
        }
        print!("{}", remarks(&list.remarks));
        Ok(())
    }

    /// Waits for the end of an import, and reports each tenth of it.
    async fn follow(&self, client: &mut Client, mut list: LeadList) -> Result<LeadList, Failure> {
        let request = ListLeadListsRequest {
            company_id: self.of.company.clone(),
            campaign_id: self.of.campaign.clone(),
            ..Default::default()
        };
        let mut reported = 0;
        while list.state == "importing" {
            report_and_wait(
                &mut reported,
                list.taken_count + list.merged_count + list.refused_count,
                list.row_count,
            )
            .await;
            let lists =
                client.list_lead_lists(request.clone()).await.map_err(import_interrupted)?.into_inner().lists;
            let lost =
                || Failure::world("the dialler was restarted during the import: run the command again");
            list = lists.into_iter().find(|it| it.list_id == list.list_id).ok_or_else(lost)?;
        }
        if list.state == "failed" { Err(Failure::usage(list.error)) } else { Ok(list) }
    }
}

fn summary(preview: &PreviewListResponse) -> String {
    if preview.repeated_import {
        return "this file was imported before, so an import changes nothing\n".to_owned();
    }
    let PreviewListResponse { taken_count, merged_count, refused_count, more, .. } = *preview;
    let (first, count) = (if more { "the first " } else { "" }, taken_count + merged_count + refused_count);
    let sum = format!(
        "{first}{count} rows = {taken_count} taken + {merged_count} merged + {refused_count} refused\n"
    );
    let closed = preview.closed_leads.iter();
    let closed =
        closed.map(|it| format!("{} of the leads would not be called: {}\n", it.lead_count, it.reason));
    [sum, remarks(&preview.remarks)].into_iter().chain(closed).collect()
}

fn remarks(remarks: &[RemarkCount]) -> String {
    let line = |it: &RemarkCount| {
        format!("{} {}, first in line {}: {}\n", it.row_count, it.fate, it.first_line_number, it.remark_text)
    };
    remarks.iter().map(line).collect()
}

impl ResultsArgs {
    async fn run(self) -> Result<(), Failure> {
        let mut client = self.of.client()?;
        let by_name = if self.out.extension().is_some_and(|it| it == "xlsx") { "xlsx" } else { "csv" };
        let request = DownloadListResultsRequest {
            company_id: self.of.company,
            campaign_id: self.of.campaign,
            list_id: self.list,
            format: self.format.unwrap_or_else(|| by_name.to_owned()),
            language: String::new(),
        };
        let mut parts = client.download_list_results(request).await.map_err(refused)?.into_inner();
        // The file gets its name only when it is whole.
        let partial = self.out.with_extension("part");
        let unwritable =
            |error: std::io::Error| Failure::world(format!("could not write {}: {error}", partial.display()));
        let mut file = File::create(&partial).map_err(unwritable)?;
        while let Some(part) = parts.message().await.map_err(refused)? {
            file.write_all(&part.content).map_err(unwritable)?;
        }
        Ok(std::fs::rename(&partial, &self.out)?)
    }
}
