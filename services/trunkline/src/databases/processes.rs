//! Finds the processes that have a database. Each has its own.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::ValueEnum;
use futures::future::join_all;
use tonic::Status;
use tonic::transport::Channel;
use trunkline_model::vocabulary::Cell;
use trunkline_proto::stores::v1::store_service_client::StoreServiceClient;
use trunkline_proto::stores::v1::{GetStoreRequest, GetStoreResponse};
use trunkline_runtime::tls::Identity;

use crate::Failure;
use crate::endpoints::Target;
use crate::history::Source;

/// How long a process may take to say that it is there.
const STATE_TIME_MAX: Duration = Duration::from_secs(10);
/// How long a process may take to read its whole database, or to delete its copies.
const WORK_TIME_MAX: Duration = Duration::from_secs(600);

/// A service that answers from a database.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum DatabaseKind {
    /// Reports, contact lists and timesheets.
    Reporting,
    /// The ledger.
    Billing,
}

impl DatabaseKind {
    pub(super) fn service(self) -> Identity {
        match self {
            Self::Reporting => Identity::Reporting,
            Self::Billing => Identity::Billing,
        }
    }

    pub(super) fn store_name(self) -> &'static str {
        match self {
            Self::Reporting => "report store",
            Self::Billing => "ledger",
        }
    }

    /// Its files in a data directory.
    pub(super) fn files(self, data: &Path, cell_count: u32) -> Vec<PathBuf> {
        let path_of = match self {
            Self::Reporting => trunkline_reporting::store_path,
            Self::Billing => trunkline_billing::ledger_path,
        };
        (0..cell_count).map(|it| path_of(data, Cell(it))).filter(|it| it.exists()).collect()
    }
}

pub(super) struct DatabaseProcess {
    pub address: String,
    pub channel: Channel,
}

impl DatabaseProcess {
    pub(super) async fn state(&self) -> Result<GetStoreResponse, Status> {
        let mut client = StoreServiceClient::new(self.channel.clone());
        let answer = tokio::time::timeout(STATE_TIME_MAX, client.get_store(GetStoreRequest {})).await;
        Ok(answer.map_err(|_| Status::deadline_exceeded("no answer in time"))??.into_inner())
    }
}

/// The `named` processes, or else all that are known, but for the one at `except`. Each comes once, with its state.
pub(super) async fn find(
    service: Identity,
    named: &[String],
    source: &Source,
    except: Option<&str>,
) -> Result<Vec<(DatabaseProcess, Result<GetStoreResponse, Status>)>, Failure> {
    let target = Target::find(service, named, (&source.data, source.config.as_deref()), WORK_TIME_MAX)?;
    let known =
        target.owners.processes().await.into_iter().filter(|(address, _)| Some(address.as_str()) != except);
    let known: Vec<_> = known.map(|(address, channel)| DatabaseProcess { address, channel }).collect();
    let states = join_all(known.iter().map(DatabaseProcess::state)).await;
    let mut seen = std::collections::BTreeSet::new();
    let once = known
        .into_iter()
        .zip(states)
        .filter(|(_, state)| state.as_ref().map_or(true, |it| seen.insert(it.node_id.clone())));
    Ok(once.collect())
}
