//! Destroys the keys and objects of the threads that a recovery lost. No log names them, so no erasure or retention would.

use trunkline_model::vocabulary::{CompanyId, LogName, ThreadId, Timestamp};
use trunkline_runtime::id_generator::time_of;
use trunkline_runtime_log::history::Recovery;

use crate::port::{Port, PortError};

/// Sweeps each company of the cell once after the latest recovery that lost records. A company that the recovery lost too is swept
/// when it is defined again.
pub(crate) async fn destroy(port: &Port) -> Result<(), PortError> {
    let Some(recovery) = port.lossy_recovery().filter(|_| port.content().is_configured()) else {
        return Ok(());
    };
    let (cell, recovered_at) = (port.cell(), Timestamp(recovery.at_ms));
    let mut company_ids: Vec<CompanyId> = port.context().with_directory(|directory, now| {
        directory.last_companies(now).filter(|it| it.cell == cell).map(|it| it.company_id.clone()).collect()
    });
    port.read(|index| company_ids.retain(|it| !index.is_swept(it, recovered_at)))?;
    if company_ids.is_empty() {
        return Ok(());
    }
    // A log that ends before the recovery's marker is only partly restored, and may yet get the threads.
    let end = port.platform().log.end(LogName::Threads, cell).await;
    let end = end.map_err(|error| PortError::Unavailable(error.to_string()))?;
    if end.is_none_or(|it| it.0 < recovery.kept_count(LogName::Threads, cell)) {
        return Ok(());
    }
    for company_id in company_ids {
        let lost = lost_threads(port, &company_id, recovery).await?;
        for thread_id in &lost {
            port.content().purge(&company_id, thread_id).await?;
        }
        if !lost.is_empty() {
            tracing::info!(%company_id, thread_count = lost.len(), "destroyed the threads that a recovery lost");
        }
        port.content().delete_erased_addresses(&company_id).await?;
        port.act(move |it| it.swept(&company_id, recovered_at)).await?;
    }
    Ok(())
}

async fn lost_threads(
    port: &Port,
    company_id: &CompanyId,
    recovery: &Recovery,
) -> Result<Vec<ThreadId>, PortError> {
    // The stores before the index: a thread is in the log before it has a key, so one that is being opened is never taken.
    let mut threads = port.content().stored_threads(company_id).await?;
    port.read(|index| threads.retain(|it| index.thread(it).is_none()))?;
    Ok(port.context().with_directory(|directory, _| {
        let opened_here = |at: Timestamp| match directory.last_company(company_id, at) {
            // A company that has moved left its threads in the log of the other cell.
            Some(company) => company.cell == port.cell(),
            None => at.0 > recovery.known_until_ms,
        };
        let lost =
            |it: &&ThreadId| time_of(it.as_str()).is_some_and(|at| at.0 <= recovery.at_ms && opened_here(at));
        threads.iter().filter(lost).cloned().collect()
    }))
}
