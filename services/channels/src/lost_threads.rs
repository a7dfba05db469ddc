//! Destroys the keys and objects of the threads and customers that a recovery lost. No log names them, so no retention would.

use std::collections::BTreeSet;

use trunkline_model::facts::Company;
use trunkline_model::vocabulary::{CompanyId, CustomerId, LogName, Millis, Timestamp};
use trunkline_runtime::clock::AgreedTime;
use trunkline_runtime::id_generator::time_of;
use trunkline_runtime_log::history::Recovery;

use crate::content::ContentError;
use crate::erasure::forget;
use crate::port::{Port, PortError};

/// How long lost threads stay, so that the operator can still recover their logs from a newer source.
pub(crate) const GRACE_PERIOD: Millis = Millis(7 * Millis::DAY.0);

fn recovery(port: &Port) -> Option<&Recovery> {
    port.lossy_recovery().filter(|_| port.content().is_configured())
}

/// Sweeps the companies of the cell whose grace period is over. A company that the recovery lost too is swept when it is defined
/// again. `cleaned` has the companies of which this tenure has deleted the erased addresses, which have no grace period.
pub(crate) async fn destroy_due(
    port: &Port,
    agreed: AgreedTime,
    cleaned: &mut BTreeSet<CompanyId>,
) -> Result<(), PortError> {
    let Some(recovery) = recovery(port) else { return Ok(()) };
    let mut companies: Vec<(CompanyId, bool)> = port.moves(|moves| {
        let here = moves.directory.last_companies(moves.now).filter(|it| moves.serves(&it.company_id));
        here.map(|it| (it.company_id.clone(), is_due(it, recovery, agreed.get()))).collect()
    })?;
    port.read(|index| companies.retain(|(it, _)| !index.is_swept(it, Timestamp(recovery.at_ms))))?;
    for (company_id, due) in companies {
        if due {
            Box::pin(destroy(port, &company_id)).await?;
        } else if !cleaned.contains(&company_id) {
            port.content().delete_erased_addresses(&company_id).await?;
            cleaned.insert(company_id);
        }
    }
    Ok(())
}

fn is_due(company: &Company, recovery: &Recovery, now: Timestamp) -> bool {
    let expired = company.personal_data_kept_from(now).is_some_and(|it| it.0 >= recovery.known_until_ms);
    !company.recordings_held && (expired || now.since(Timestamp(recovery.at_ms)) >= GRACE_PERIOD)
}

/// Sweeps a company, once after the latest recovery that lost records.
pub(crate) async fn destroy(port: &Port, company_id: &CompanyId) -> Result<(), PortError> {
    let Some(recovery) = recovery(port) else { return Ok(()) };
    let (cell, recovered_at) = (port.cell(), Timestamp(recovery.at_ms));
    if port.read(|index| index.is_swept(company_id, recovered_at))? {
        return Ok(());
    }
    // A log that ends before the recovery's marker is only partly restored, and may yet get the threads.
    let end = port.platform().log.end(LogName::Threads, cell).await;
    let end = end.map_err(|error| PortError::Unavailable(error.to_string()))?;
    if end.is_none_or(|it| it.0 < recovery.kept_count(LogName::Threads, cell)) {
        return Ok(());
    }
    // The stores before the index: a thread is in the log before it has a key, so one that is being opened is never taken.
    let mut threads = port.content().stored_threads(company_id).await?;
    port.read(|index| threads.retain(|it| index.thread(it).is_none()))?;
    threads.retain(|it| began_here(port, company_id, recovery, it.as_str()));
    for thread_id in &threads {
        port.content().purge(company_id, thread_id).await?;
    }
    for customer_id in lost_customers(port, company_id, recovery).await? {
        Box::pin(forget(port, company_id, &customer_id)).await?;
    }
    if !threads.is_empty() {
        tracing::info!(%company_id, thread_count = threads.len(), "destroyed the threads that a recovery lost");
    }
    port.content().delete_erased_addresses(company_id).await?;
    let company_id = company_id.clone();
    port.act(move |it| it.swept(&company_id, recovered_at)).await
}

/// The customers that no thread names.
async fn lost_customers(
    port: &Port,
    company_id: &CompanyId,
    recovery: &Recovery,
) -> Result<Vec<CustomerId>, PortError> {
    let keys = port.platform().keys.key_ids(company_id, "customers").await.map_err(ContentError::from)?;
    let mut customer_ids: Vec<CustomerId> = keys.iter().filter_map(|it| it.parse().ok()).collect();
    port.read(|index| customer_ids.retain(|it| !index.is_in_use(it)))?;
    customer_ids.retain(|it| began_here(port, company_id, recovery, it.as_str()));
    Ok(customer_ids)
}

/// Whether the id of a thread or a customer was generated before the recovery, in a cell whose threads this one has.
fn began_here(port: &Port, company_id: &CompanyId, recovery: &Recovery, id: &str) -> bool {
    let Some(at) = time_of(id).filter(|at| at.0 <= recovery.at_ms) else { return false };
    port.context().with_directory(|directory, now| match directory.last_company(company_id, at) {
        // A move of an earlier release left the threads in the log of the other cell.
        Some(company) => {
            company.cell == port.cell()
                || directory
                    .moves(LogName::Threads, company_id, now)
                    .iter()
                    .any(|it| it.from == company.cell && (at..=now).contains(&it.at))
        }
        None => at.0 > recovery.known_until_ms,
    })
}
