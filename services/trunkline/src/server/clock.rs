//! Compares the machine's clock with the cluster's time, reports a difference, and keeps the agreed time for the next run.

use std::path::Path;
use std::time::Duration;

use trunkline_agent_state_api::v1::ListLeasesRequest;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::clock::SKEW_MAX;
use trunkline_runtime::files::write_atomically;
use trunkline_runtime::telemetry::names;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::platform::Platform;

/// Under the data directory. It holds a Unix time in ms.
const AGREED_TIME_FILE: &str = "agreed_time";
const SAVED_EVERY: Millis = Millis::from_secs(3_600);
const COMPARED_EVERY: Duration = Duration::from_secs(5);
/// The pause until the first comparison and the first lease.
const STARTING_PAUSE: Duration = Duration::from_millis(500);

/// The agreed time of the previous run, if it left one.
pub(crate) fn last_agreed(data: &Path) -> Option<Timestamp> {
    std::fs::read_to_string(data.join(AGREED_TIME_FILE)).ok()?.trim().parse().ok().map(Timestamp)
}

/// Never returns.
pub(crate) async fn watch(platform: Platform) {
    let Platform { clock, telemetry, data_dir, .. } = &platform;
    let client = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
    let (component, machine) = (platform.health.component("clock"), || clock.afresh().now());
    component.ready();
    let (mut saved, mut round_count) = (None::<Timestamp>, 0);
    loop {
        round_count += 1;
        tokio::time::sleep(if round_count <= 10 { STARTING_PAUSE } else { COMPARED_EVERY }).await;
        if let Some(agreed) = clock.agreed().map(|it| it.get())
            && saved.is_none_or(|at| agreed.0.abs_diff(at.0) > SAVED_EVERY.0.unsigned_abs())
        {
            let path = data_dir.join(AGREED_TIME_FILE);
            let save = move || write_atomically(&path, format!("{}\n", agreed.0));
            // A disk that cannot be written has its own alert.
            saved = matches!(tokio::task::spawn_blocking(save).await, Ok(Ok(()))).then_some(agreed);
        }
        let (asked_at, own_time) = (machine(), clock.now());
        let listed = client.list_leases(ListLeasesRequest { stale_ok: false }).await;
        let Some(cluster) = listed.ok().map(|it| Timestamp(it.now_ms)).filter(|it| it.0 > 0) else {
            continue;
        };
        clock.not_before(cluster);
        let (offset, jump) = (offset(asked_at, cluster, machine()), clock.pending_jump());
        telemetry.gauge(names::CLOCK_OFFSET, &[]).set(offset.0 / 1_000);
        telemetry.gauge(names::CLOCK_JUMP, &[]).set(jump.map_or(0, |it| it.0 / 1_000));
        // With a margin, so that a clock at the limit does not toggle.
        let ahead = own_time.since(cluster) > SKEW_MAX + SKEW_MAX;
        match (remark(offset, jump), ahead) {
            // The clock of a process never goes back, so only a restart gets it a lease.
            (_, true) if offset <= SKEW_MAX => {
                component.fail("the process began with a clock that was ahead, and needs a restart");
            }
            (Some(remark), true) => component.not_ready(remark),
            (Some(remark), false) => component.ready_with(remark),
            (None, _) => component.ready(),
        }
    }
}

/// How far the machine is surely ahead of the `cluster`, by its readings before and after the request. A slow answer shows no offset.
fn offset(asked_at: Timestamp, cluster: Timestamp, answered_at: Timestamp) -> Millis {
    asked_at.since(cluster).max(Millis::ZERO) + answered_at.since(cluster).min(Millis::ZERO)
}

fn remark(offset: Millis, jump: Option<Millis>) -> Option<String> {
    let seconds = offset.0.abs() / 1_000;
    match jump {
        _ if offset > SKEW_MAX => {
            Some(format!("this machine's clock is {seconds} s ahead of the cluster's time"))
        }
        _ if offset.0 < -SKEW_MAX.0 => {
            Some(format!("this machine's clock is {seconds} s behind the cluster's time"))
        }
        Some(jump) => {
            let day_count = jump.0 / Millis::DAY.0;
            Some(format!(
                "the time has jumped {day_count} days ahead: retention waits for process.clock_jump_wait_ms"
            ))
        }
        None => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slow_answer_is_no_wrong_clock() {
        let remark =
            |asked, answered| remark(offset(Timestamp(asked), Timestamp(0), Timestamp(answered)), None);
        assert_eq!(remark(-60_000, 60_000), None);
        assert_eq!(remark(5_000, 5_100), None);
        assert_eq!(remark(7_000, 9_000).unwrap(), "this machine's clock is 7 s ahead of the cluster's time");
        assert_eq!(remark(-9_000, -7_000).unwrap(), "this machine's clock is 7 s behind the cluster's time");
    }
}
