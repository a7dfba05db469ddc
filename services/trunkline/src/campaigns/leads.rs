//! `trunkline leads`: imports a call list, and fetches its rows with their results.

use std::fs::File;
use std::io::{Read, Write};
use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use tonic::Status;
use tonic::service::interceptor::InterceptedService;
use trunkline_dialler_api::v1::lead_list_service_client::LeadListServiceClient;
use trunkline_dialler_api::v1::{
    DownloadListResultsRequest, ImportListRequest, LeadList, LeadRow, ListColumn, ListFormat,
    ListLeadListsRequest, ListRowsRequest, PreviewListRequest, PreviewListResponse, RemarkCount,
    UploadListPartRequest,
};
use trunkline_runtime::grpc::REQUEST_TIME_MAX;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::OwnerChannel;

use crate::billing::invoice::LoginName;
use crate::endpoints::{DATA_DIR, Target};
use crate::key::KeyArgs;
use crate::{Failure, table};

const PART_BYTES: u64 = 512 * 1024;
const POLL_EVERY: Duration = Duration::from_millis(250);

type Client = LeadListServiceClient<InterceptedService<OwnerChannel, LoginName>>;

#[derive(Subcommand)]
pub(crate) enum LeadsCommand {
    /// Import a CSV or XLSX file into a campaign. The same file again changes nothing.
    Import(ImportArgs),
    /// Write the rows of a list, in their order, with their results.
    Results(ResultsArgs),
    /// Say why a person was or was not called, now or at another instant.
    Explain(super::numbers::ExplainArgs),
    /// Load a company's copy of a do-not-call registry.
    Registry(super::numbers::RegistryArgs),
}

#[derive(Args)]
struct CampaignArgs {
    /// The company, `cmp_…`.
    company: String,
    /// The campaign, `cpg_…`.
    campaign: String,
    /// The data directory of the running cluster.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    data: PathBuf,
    /// Address of the dialler's gRPC or of a gateway, instead of looking into the data directory.
    #[arg(long)]
    server: Option<String>,
    #[command(flatten)]
    key: KeyArgs,
}

#[derive(Args)]
pub(crate) struct ImportArgs {
    #[command(flatten)]
    of: CampaignArgs,
    /// The list.
    file: PathBuf,
    /// The country of numbers without a country code, as DE; that of the caller id when absent.
    #[arg(long)]
    country: Option<String>,
    /// The code page of a file that is not UTF-8, as windows-1251.
    #[arg(long)]
    encoding: Option<String>,
    /// The sheet of a workbook; the first when absent.
    #[arg(long)]
    sheet: Option<String>,
    /// What a column holds: number, key, name, zone, region, consent, email, do_not_call, status, phone_code, area_code, country
    /// or other. May be repeated.
    #[arg(long, value_name = "ROLE=HEADER", value_parser = column)]
    column: Vec<ListColumn>,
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

fn column(text: &str) -> Result<ListColumn, String> {
    let (role, name) = text.split_once('=').ok_or("expected ROLE=HEADER, as number=Telefon")?;
    Ok(ListColumn { name: name.to_owned(), role: role.to_owned() })
}

pub(crate) async fn run(command: LeadsCommand) -> Result<(), Failure> {
    match command {
        LeadsCommand::Import(args) => Box::pin(args.run()).await,
        LeadsCommand::Explain(args) => Box::pin(args.run()).await,
        LeadsCommand::Registry(args) => Box::pin(args.run()).await,
        LeadsCommand::Results(args) => args.run().await,
    }
}

impl CampaignArgs {
    fn client(&self) -> Result<Client, Failure> {
        let dialler =
            Target::of(Identity::Dialler, self.server.as_ref(), (&self.data, None), REQUEST_TIME_MAX)?;
        Ok(LeadListServiceClient::with_interceptor(dialler.channel(), LoginName(self.key.read()?)))
    }
}

pub(super) fn refused(status: Status) -> Failure {
    use tonic::Code::{FailedPrecondition, InvalidArgument, NotFound};
    match status.code() {
        InvalidArgument | NotFound | FailedPrecondition => Failure::usage(status.message()),
        _ => Failure::world(format!("could not ask the dialler: {}", status.message())),
    }
}

impl ImportArgs {
    async fn run(self) -> Result<(), Failure> {
        let mut client = self.of.client()?;
        let upload_id = self.upload(&mut client).await?;
        let (company_id, campaign_id) = (self.of.company.clone(), self.of.campaign.clone());
        let format = Some(ListFormat {
            country: self.country.clone().unwrap_or_default(),
            encoding: self.encoding.clone().unwrap_or_default(),
            sheet: self.sheet.clone().unwrap_or_default(),
            columns: self.column.clone(),
        });
        if self.preview {
            let request = PreviewListRequest { company_id, campaign_id, upload_id, format };
            let preview = client.preview_list(request).await.map_err(refused)?.into_inner();
            let summary = summary(&preview);
            let columns = preview.format.unwrap_or_default().columns;
            let columns: Vec<_> = columns.into_iter().map(|it| vec![it.name, it.role]).collect();
            print!("{}\n{}\n{summary}", table::render(&["column", "role"], &columns), rows(&preview.rows));
            return if preview.obstacle.is_empty() { Ok(()) } else { Err(Failure::usage(preview.obstacle)) };
        }
        let title = self.file.file_name().unwrap_or_default().to_string_lossy().into_owned();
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

    async fn upload(&self, client: &mut Client) -> Result<String, Failure> {
        let unreadable = |error: std::io::Error| {
            Failure::usage(format!("could not read {}: {error}", self.file.display()))
        };
        let file = File::open(&self.file).map_err(unreadable)?;
        let byte_count = file.metadata().map_err(unreadable)?.len();
        let (mut upload_id, mut offset) = (String::new(), 0);
        loop {
            let mut content = Vec::new();
            (&file).take(PART_BYTES).read_to_end(&mut content).map_err(unreadable)?;
            let (company_id, campaign_id, content) =
                (self.of.company.clone(), self.of.campaign.clone(), content.into());
            let part =
                UploadListPartRequest { company_id, campaign_id, upload_id, byte_count, offset, content };
            let answer = client.upload_list_part(part).await.map_err(refused)?.into_inner();
            (upload_id, offset) = (answer.upload_id, answer.received_byte_count);
            if offset >= byte_count {
                return Ok(upload_id);
            }
        }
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
            let done = list.taken_count + list.merged_count + list.refused_count;
            let tenth = (done * 10).checked_div(list.row_count).unwrap_or_default();
            if std::mem::replace(&mut reported, tenth) < tenth {
                eprintln!("{done} of {} rows", list.row_count);
            }
            tokio::time::sleep(POLL_EVERY).await;
            let lists = client.list_lead_lists(request.clone()).await.map_err(refused)?.into_inner().lists;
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

fn rows(rows: &[LeadRow]) -> String {
    let line = |it: &LeadRow| {
        let said = [it.numbers.join(" "), it.remark_text.clone()].join(" ");
        format!("line {}, {}: {}\n", it.line_number, it.fate, said.trim())
    };
    rows.iter().map(line).collect()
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
