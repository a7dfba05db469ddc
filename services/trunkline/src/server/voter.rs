//! Runs the voter of a process, and starts it again after a full disk has stopped it.
//!
//! A voter stops at its first failed write. Ending the process for that would cut the calls of a media node in it, and the
//! restarted process would find the disk as full.

use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;

use trunkline_agent_state::{AgentStateError, Config};
use trunkline_runtime::error_chain;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::platform::Platform;

use crate::server::disk::Disk;

/// The pause between two looks for room, and the time that the tasks of a stopped voter have to end.
const PAUSE: Duration = Duration::from_secs(1);

/// `own_log` is whether the other voters have other logs.
pub(crate) async fn run(
    config: Config,
    listener: TcpListener,
    own_log: bool,
    disk: Arc<Disk>,
    platform: Platform,
    shutdown: Shutdown,
) -> Result<(), AgentStateError> {
    loop {
        let tasks = Shutdown::new();
        let mut voter = Box::pin(async {
            let (config, listener, platform, tasks) =
                (config.clone(), listener.try_clone()?, platform.clone(), tasks.clone());
            match own_log {
                true => trunkline_agent_state::run_with_own_log(config, listener, platform, tasks).await,
                false => trunkline_agent_state::run(config, listener, platform, tasks).await,
            }
        });
        let ended = tokio::select! {
            ended = &mut voter => ended,
            () = shutdown.begun() => {
                tasks.begin();
                voter.await
            }
        };
        tasks.drained(2 * PAUSE).await;
        let reason = match ended {
            Err(error) if disk.was_full() => error_chain(&error),
            ended => return ended,
        };
        tracing::error!(reason, "the voter has stopped, and starts again when its disk has room");
        platform
            .health
            .component("agent-state/raft")
            .not_ready(format!("waits for room on its disk: {reason}"));
        loop {
            if tokio::time::timeout(PAUSE, shutdown.begun()).await.is_ok() {
                return Ok(());
            }
            if disk.writable() {
                break;
            }
        }
    }
}
