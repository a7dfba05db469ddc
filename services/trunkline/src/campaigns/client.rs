//! The connection to the dialler, and the upload of files.

use std::fs::File;
use std::io::Read;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use tonic::Status;
use tonic::service::interceptor::InterceptedService;
use trunkline_dialler_api::v1::{LeadRow, ListColumn, ListFormat, UploadListPartRequest};
use trunkline_runtime::grpc::REQUEST_TIME_MAX;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::OwnerChannel;

use crate::billing::invoice::LoginName;
use crate::endpoints::{DATA_DIR, Target};
use crate::key::KeyArgs;
use crate::{Failure, table};

const PART_BYTES: u64 = 512 * 1024;
const POLL_EVERY: Duration = Duration::from_millis(250);

pub(super) type DiallerChannel = InterceptedService<OwnerChannel, LoginName>;

#[derive(Args)]
pub(super) struct DiallerArgs {
    /// The data directory of the running cluster.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    data: PathBuf,
    /// Address of the dialler's gRPC or of a gateway, instead of looking into the data directory.
    #[arg(long)]
    server: Option<String>,
    #[command(flatten)]
    key: KeyArgs,
}

impl DiallerArgs {
    pub fn channel(&self) -> Result<DiallerChannel, Failure> {
        let dialler =
            Target::of(Identity::Dialler, self.server.as_ref(), (&self.data, None), REQUEST_TIME_MAX)?;
        Ok(InterceptedService::new(dialler.channel(), LoginName(self.key.read()?)))
    }
}

pub(super) fn refused(status: Status) -> Failure {
    use tonic::Code::{FailedPrecondition, InvalidArgument, NotFound};
    match status.code() {
        InvalidArgument | NotFound | FailedPrecondition => Failure::usage(status.message()),
        _ => Failure::world(format!("could not ask the dialler: {}", status.message())),
    }
}

pub(super) fn import_interrupted(status: Status) -> Failure {
    let cause = status.message();
    Failure::world(format!("could not follow the import ({cause}): run the command again to go on"))
}

#[derive(Args)]
pub(super) struct FileArgs {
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
}

fn column(text: &str) -> Result<ListColumn, String> {
    let (role, name) = text.split_once('=').ok_or("expected ROLE=HEADER, as number=Telefon")?;
    Ok(ListColumn { name: name.to_owned(), role: role.to_owned() })
}

impl FileArgs {
    pub fn format(&self) -> ListFormat {
        let [country, encoding, sheet] =
            [&self.country, &self.encoding, &self.sheet].map(|it| it.clone().unwrap_or_default());
        ListFormat { country, encoding, sheet, columns: self.column.clone() }
    }

    pub fn title(&self) -> String {
        self.file.file_name().unwrap_or_default().to_string_lossy().into_owned()
    }

    /// Gives each part to `send`, which returns the id of the upload.
    pub async fn upload<F: Future<Output = Result<String, Status>>>(
        &self,
        send: impl Fn(UploadListPartRequest) -> F,
    ) -> Result<String, Failure> {
        let unreadable = |error: std::io::Error| {
            Failure::usage(format!("could not read {}: {error}", self.file.display()))
        };
        let file = File::open(&self.file).map_err(unreadable)?;
        let byte_count = file.metadata().map_err(unreadable)?.len();
        let (mut upload_id, mut offset) = (String::new(), 0);
        loop {
            let mut content = Vec::new();
            let len = (&file).take(PART_BYTES).read_to_end(&mut content).map_err(unreadable)?;
            let part = UploadListPartRequest {
                upload_id,
                byte_count,
                offset,
                content: content.into(),
                ..Default::default()
            };
            upload_id = send(part).await.map_err(refused)?;
            offset += len as u64;
            if offset >= byte_count {
                return Ok(upload_id);
            }
        }
    }
}

/// Reports each tenth of an import once, and waits until it is time to ask again.
pub(super) async fn report_and_wait(reported_tenth: &mut u64, done_count: u64, row_count: u64) {
    let tenth = (done_count * 10).checked_div(row_count).unwrap_or_default();
    if std::mem::replace(reported_tenth, tenth) < tenth {
        eprintln!("{done_count} of {row_count} rows");
    }
    tokio::time::sleep(POLL_EVERY).await;
}

pub(super) fn roles(format: Option<ListFormat>) -> String {
    let columns: Vec<_> =
        format.unwrap_or_default().columns.into_iter().map(|it| vec![it.name, it.role]).collect();
    table::render(&["column", "role"], &columns)
}

pub(super) fn rows(rows: &[LeadRow]) -> String {
    let line = |it: &LeadRow| {
        let said = [it.numbers.join(" "), it.remark_text.clone()].join(" ");
        format!("line {}, {}: {}\n", it.line_number, it.fate, said.trim())
    };
    rows.iter().map(line).collect()
}
