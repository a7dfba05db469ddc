//! `trunkline rebuild`: has every process of a service build its database anew from the logs.

use std::time::Duration;

use clap::Args;
use tonic::metadata::MetadataValue;
use tonic::{Request, Status};
use trunkline_billing_api::v1::RebuildLedgerRequest;
use trunkline_billing_api::v1::ledger_service_client::LedgerServiceClient;
use trunkline_reporting_api::v1::RebuildReportStoreRequest;
use trunkline_reporting_api::v1::report_store_service_client::ReportStoreServiceClient;
use trunkline_runtime::command::author;
use trunkline_runtime_host::audit::AUTHOR;

use super::processes::{DatabaseKind, DatabaseProcess, find};
use crate::Failure;
use crate::history::Source;
use crate::key::{Key, KeyArgs};

/// How often a process is asked whether its rebuild has ended.
const LOOK_EVERY: Duration = Duration::from_millis(250);

#[derive(Args)]
pub(crate) struct RebuildArgs {
    /// The service.
    service: DatabaseKind,
    /// A process of the service, instead of all that the settings and the leases name. May be repeated.
    #[arg(long, value_name = "HOST:PORT")]
    server: Vec<String>,
    /// The author to record; the login name when absent, or `unknown`.
    #[arg(long, env = "TRUNKLINE_AUTHOR")]
    author: Option<String>,
    #[command(flatten)]
    key: KeyArgs,
    #[command(flatten)]
    source: Source,
}

/// Waits until the new databases answer. A rebuild goes on when the command is interrupted.
pub(crate) async fn run(args: RebuildArgs) -> Result<(), Failure> {
    let (kind, key, author) = (args.service, args.key.read()?, author(args.author.as_ref()));
    let (name, mut begun, mut failed) = (kind.store_name(), Vec::new(), Vec::new());
    for (process, state) in find(kind.service(), &args.server, &args.source, None).await? {
        let asked = match state {
            Ok(_) => request(kind, &process, key.clone(), &author).await,
            Err(status) => Err(status),
        };
        match asked {
            Ok(()) => {
                println!(
                    "the {name} at {} is being rebuilt; the old one answers until then",
                    process.address
                );
                begun.push(process);
            }
            Err(status) => failed.push(format!("at {}: {}", process.address, status.message())),
        }
    }
    if begun.is_empty() && failed.is_empty() {
        return Err(Failure::world(format!("no process of {} is running", kind.service().name())));
    }
    for process in begun {
        match finished(&process).await {
            Ok(()) => println!("the new {name} answers at {}", process.address),
            Err(status) => {
                failed.push(format!("at {}, where it goes on: {}", process.address, status.message()))
            }
        }
    }
    match failed.is_empty() {
        true => Ok(()),
        false => {
            Err(Failure::world(format!("the rebuild of the {name} is not complete {}", failed.join("; "))))
        }
    }
}

async fn request(
    kind: DatabaseKind,
    process: &DatabaseProcess,
    key: Key,
    author: &str,
) -> Result<(), Status> {
    fn signed<T>(message: T, author: &str) -> Request<T> {
        let mut request = Request::new(message);
        request.metadata_mut().insert_bin(AUTHOR, MetadataValue::from_bytes(author.as_bytes()));
        request
    }
    let channel = process.channel.clone();
    match kind {
        DatabaseKind::Reporting => {
            let mut client = ReportStoreServiceClient::with_interceptor(channel, key);
            client.rebuild_report_store(signed(RebuildReportStoreRequest {}, author)).await.map(drop)
        }
        DatabaseKind::Billing => {
            let mut client = LedgerServiceClient::with_interceptor(channel, key);
            client.rebuild_ledger(signed(RebuildLedgerRequest {}, author)).await.map(drop)
        }
    }
}

async fn finished(process: &DatabaseProcess) -> Result<(), Status> {
    while process.state().await?.rebuilding {
        tokio::time::sleep(LOOK_EVERY).await;
    }
    Ok(())
}
