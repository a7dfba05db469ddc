//! Compares leads with the operator's do-not-call list, and lifts the entries of undone files.
//!
//! The worker only keeps the counts and the queue right. What prevents a call is [`scrub_lead`], just before it leaves.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::{Instant, sleep};
use tonic::Status;
use trunkline_dialler_rules::{DigestPair, LeadRecord};
use trunkline_model::facts::campaigns::LeadNumber;
use trunkline_model::vocabulary::{CompanyId, LeadId};

use crate::port::Port;

const LOOK_EVERY: Duration = Duration::from_secs(1);
const RETRY_AFTER: Duration = Duration::from_secs(60);
const PAGE_LEN: usize = 200;

/// Closes or reopens a lead as the operator's list says. Returns whether that has any of its numbers.
pub(crate) async fn scrub_lead(port: &Port, lead_id: &LeadId) -> Result<bool, Status> {
    let Some(lead) = port.read(|index| index.lead(lead_id))? else { return Ok(false) };
    port.follow_operator_list(Box::pin(pairs_of(port, &lead.company_id, &lead.numbers)).await?).await
}

async fn pairs_of(
    port: &Port,
    company_id: &CompanyId,
    numbers: &[LeadNumber],
) -> Result<Vec<DigestPair>, Status> {
    if !port.read(|index| index.has_operator_list(company_id))? {
        return Ok(Vec::new());
    }
    port.digest_pairs(company_id, &port.numbers(numbers).await?).await
}

/// Runs until the tenure ends.
pub(crate) async fn undo_files(port: Port) {
    loop {
        let undoing = port.read(|index| index.undoing_file().is_some()).unwrap_or(false);
        if !undoing || port.run(|it| it.lift_undone_entries()).await.is_err() {
            sleep(LOOK_EVERY).await;
        }
    }
}

/// Runs until the tenure ends.
pub(crate) async fn run(port: Port) {
    let mut seen = None;
    loop {
        sleep(LOOK_EVERY).await;
        let unscrubbed = port.read(|index| index.unscrubbed_sequence()).ok().flatten();
        // One pass follows a whole file, and none runs on a list that a recovery has left incomplete.
        let settled = std::mem::replace(&mut seen, unscrubbed) == unscrubbed && port.is_journal_applied();
        if let Some(sequence) = unscrubbed.filter(|_| settled)
            && !Box::pin(scrub_all(&port, sequence)).await.unwrap_or(false)
        {
            // The key store's health reports its outage.
            sleep(RETRY_AFTER).await;
        }
    }
}

/// Returns whether the leads of every company could be opened. One whose keys are missing holds up no other.
async fn scrub_all(port: &Port, sequence: u64) -> Result<bool, Status> {
    let (mut after, mut failing) = (None, BTreeSet::new());
    loop {
        let (begun, mut numbers) = (Instant::now(), BTreeMap::<CompanyId, Vec<LeadNumber>>::new());
        let (leads, Some(last)) = port.read(|index| index.leads_to_scrub(after.as_ref(), PAGE_LEN))? else {
            break;
        };
        for LeadRecord { company_id, numbers: own, .. } in
            leads.into_iter().filter(|it| !failing.contains(&it.company_id))
        {
            numbers.entry(company_id).or_default().extend(own);
        }
        port.moves(|moves| numbers.retain(|it, _| moves.holds(it)))?;
        for (company_id, numbers) in numbers {
            match pairs_of(port, &company_id, &numbers).await {
                Ok(pairs) => _ = port.follow_operator_list(pairs).await?,
                Err(_) => _ = failing.insert(company_id),
            }
        }
        after = Some(last);
        // Half of the time is left to the calls.
        sleep(begun.elapsed().min(LOOK_EVERY)).await;
    }
    if failing.is_empty() {
        port.run(move |it| it.mark_scrubbed(sequence)).await?;
    }
    Ok(failing.is_empty())
}
