//! What `trunkline backup verify`, `recover` and `doctor` need of the rest of the program.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use futures::future::OptionFuture;
use http::Request;
use serde_json::Value;
use trunkline_agent_state::{LOG_MISMATCH, VOTERS_MISMATCH};
use trunkline_agent_state_api::v1::ListLeasesRequest;
use trunkline_backup::{ClusterState, Readiness, VoterState};
use trunkline_https::HttpClient;
use trunkline_invariants::{Findings, INVARIANTS, RecoveryBoundary, verify};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::history::recoveries;
use trunkline_runtime_log::settings::LogKind;

use crate::Failure;
use crate::endpoints::Addresses;
use crate::key::KeyArgs;
use crate::log_stream::LogStream;
use crate::voters::VoterArgs;

/// How long and how often the voters are asked whether they serve: an election may be under way.
const ASK_TIME_MAX: Duration = Duration::from_secs(2);
const ASK_COUNT: usize = 3;
const READINESS_TIME_MAX: Duration = Duration::from_secs(30);

pub(crate) async fn ask_cluster(data: &Path, config: Option<&Path>, kind: LogKind) -> ClusterState {
    let addresses = Addresses::newest(data);
    let own_voter = addresses
        .iter()
        .filter(|_| kind == LogKind::Embedded)
        .filter_map(|it| it.service("agent-state").ok());
    let voters = ask_voters_at(data, config, own_voter.collect()).await;
    let process = OptionFuture::from(addresses.as_ref().map(|it| readiness(&it.ops))).await.flatten();
    ClusterState { voters, process }
}

async fn readiness(address: &str) -> Option<Readiness> {
    let request = Request::get(format!("http://{address}/readyz")).body(Default::default()).ok()?;
    let response = HttpClient::new().ok()?.send(request, READINESS_TIME_MAX, 1 << 20).await.ok()?;
    let answer: Value = serde_json::from_slice(response.body()).ok()?;
    let by_component = |list: &str, field: &str| {
        let entry = |it: &Value| Some((it["component"].as_str()?.to_owned(), it[field].as_str()?.to_owned()));
        answer[list].as_array().into_iter().flatten().filter_map(entry).collect()
    };
    Some(Readiness { reasons: by_component("reasons", "reason"), remarks: by_component("remarks", "remark") })
}

pub(crate) async fn ask_voters(data: &Path, config: Option<&Path>) -> VoterState {
    ask_voters_at(data, config, Vec::new()).await
}

/// Without `voters`, asks those that the settings name.
async fn ask_voters_at(data: &Path, config: Option<&Path>, voters: Vec<String>) -> VoterState {
    let voters = VoterArgs {
        data: data.to_owned(),
        config: config.map(Path::to_owned),
        voters,
        key: KeyArgs::default(),
    };
    // A stopped all-in-one process leaves no address.
    let Ok(voters) = voters.read() else { return VoterState::Unknown };
    let client = voters.client(ASK_TIME_MAX);
    // A question may end at a follower, which does not say why its leader refuses.
    for _ in 0..ASK_COUNT {
        let Err(status) = client.list_leases(ListLeasesRequest { stale_ok: false }).await else {
            return VoterState::Serving;
        };
        let cause = status.message().split(';').next().unwrap_or_default().to_owned();
        match reason_of(&status) {
            Some(LOG_MISMATCH) => return VoterState::AheadOfLog(cause),
            Some(VOTERS_MISMATCH) => return VoterState::Lost(cause),
            _ => {}
        }
    }
    VoterState::NoLeader
}

/// The backup of a running cluster ends in the middle of contacts, which explains what it would explain after a restore.
pub(crate) async fn check_invariants(log: &SharedLog, scratch: &Path) -> Result<Vec<String>, Failure> {
    let partitions =
        LogName::ALL.into_iter().flat_map(|name| (0..log.cell_count()).map(move |cell| (name, Cell(cell))));
    let end = RecoveryBoundary {
        kept_counts: partitions.map(|it| (it, u64::MAX)).collect(),
        skipped_numbers: BTreeMap::new(),
    };
    let earlier = recoveries(log).await.map_err(|error| Failure::world(error.to_string()))?;
    let cuts = earlier.iter().map(|it| crate::inspect::verify::cut(it, log.cell_count())).chain([end]);
    let cuts: Vec<RecoveryBoundary> = cuts.collect();
    let stream = LogStream::open(log, scratch).await?;
    let Findings { violations, explained, remarks } =
        stream.read(move |logs, scratch| verify(logs, INVARIANTS, &cuts, scratch)).await?;
    remarks.iter().for_each(|line| println!("{line}"));
    let violations = violations.iter().filter(|violation| !explained.iter().any(|it| it.covers(violation)));
    let violations = violations.map(|it| it.to_string()).collect();
    println!("checked: {} invariants", INVARIANTS.len());
    Ok(violations)
}
