//! Runs a command, and measures it.

use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use serde::Serialize;
use tokio::process::Command;
use trunkline_rig::{Failure, children_cpu_ms, memory_kib_max};

/// Memory that a command takes later than this before its end is not seen.
const POLL_EVERY: Duration = Duration::from_millis(10);

#[derive(Debug, Clone, Copy, Serialize)]
pub struct Usage {
    pub wall_ms: u128,
    pub cpu_ms: u64,
    pub memory_mib: u64,
}

/// The command's output goes to `log`. No other child of this process may end meanwhile.
pub async fn measure(command: &mut Command, log: &Path) -> Result<Usage, Failure> {
    let output = std::fs::File::create(log)?;
    command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output).kill_on_drop(true);
    let (began, cpu_before, mut memory_kib) = (Instant::now(), children_cpu_ms(), 0);
    let mut child = command.spawn()?;
    let status = loop {
        memory_kib = child.id().and_then(memory_kib_max).unwrap_or(memory_kib);
        if let Ok(status) = tokio::time::timeout(POLL_EVERY, child.wait()).await {
            break status?;
        }
    };
    if !status.success() {
        return Err(Failure::new(format!(
            "{:?} ended with {status}; see {}",
            command.as_std(),
            log.display()
        )));
    }
    let cpu_ms = children_cpu_ms().zip(cpu_before).map(|(after, before)| after - before);
    let cpu_ms = cpu_ms.ok_or_else(|| Failure::new("could not read the processor time"))?;
    Ok(Usage { wall_ms: began.elapsed().as_millis(), cpu_ms, memory_mib: memory_kib >> 10 })
}
