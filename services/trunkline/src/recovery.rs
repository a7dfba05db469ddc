//! What `trunkline backup verify`, `recover` and `doctor` need of the rest of the program.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use trunkline_agent_state::{LOG_MISMATCH, VOTERS_MISMATCH};
use trunkline_agent_state_api::v1::ListLeasesRequest;
use trunkline_backup::VoterState;
use trunkline_invariants::{Findings, INVARIANTS, RecoveryBoundary, verify};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::history::recoveries;

use crate::Failure;
use crate::key::KeyArgs;
use crate::log_stream::LogStream;
use crate::voters::VoterArgs;

/// How long and how often the voters are asked whether they serve: an election may be under way.
const ASK_TIME_MAX: Duration = Duration::from_secs(2);
const ASK_COUNT: usize = 3;

pub(crate) async fn ask_voters(data: &Path, config: Option<&Path>) -> VoterState {
    let voters = VoterArgs {
        data: data.to_owned(),
        config: config.map(Path::to_owned),
        voters: Vec::new(),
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
