//! Opens the numbers of the calls that no campaign made, so that the rules can link them to leads and count them.

use std::collections::BTreeSet;
use std::time::Duration;

use tonic::Status;
use trunkline_dialler_rules::LeadKeys as _;
use trunkline_model::vocabulary::{CompanyId, PhoneNumber};

use crate::port::Port;

const OPEN_EVERY: Duration = Duration::from_secs(1);
const CALL_COUNT_MAX: usize = 500;

/// Runs until the tenure ends.
pub(crate) async fn run(port: Port) {
    loop {
        // The key store's health reports its outage, and the calls wait.
        if !Box::pin(open_some(&port)).await.is_ok_and(|count| count >= CALL_COUNT_MAX) {
            tokio::time::sleep(OPEN_EVERY).await;
        }
    }
}

/// `None` after the number's erasure, and for a company without campaigns.
pub(crate) async fn digest_of(
    port: &Port,
    company_id: &CompanyId,
    number: Option<&PhoneNumber>,
) -> Result<Option<String>, Status> {
    let context = port.context();
    let dials = context
        .with_directory(|it, now| it.company(company_id, now).is_some_and(|it| !it.campaigns.is_empty()));
    let Some(number) = number.filter(|_| dials && context.platform.keys.is_configured()) else {
        return Ok(None);
    };
    let (number, keys) = (port.open(number.reveal()).await?, port.cached_keys(company_id).await?);
    Ok((!number.is_empty()).then(|| keys.digest(&number)))
}

async fn open_some(port: &Port) -> Result<usize, Status> {
    let (unmatched, uncounted) =
        port.read(|index| (index.unmatched_calls(CALL_COUNT_MAX), index.uncounted_calls(CALL_COUNT_MAX)))?;
    let (mut matched, mut counted, mut failing) = (Vec::new(), Vec::new(), BTreeSet::new());
    // A company whose keys are missing holds up no other.
    for call in unmatched {
        if !failing.contains(&call.company_id) {
            match digest_of(port, &call.company_id, call.number.as_ref()).await {
                Ok(digest) => matched.push((call, digest.unwrap_or_default())),
                Err(_) => _ = failing.insert(call.company_id),
            }
        }
    }
    for call in uncounted {
        if !failing.contains(&call.company_id) {
            match digest_of(port, &call.company_id, Some(&call.number)).await {
                Ok(digest) => counted.push((call, digest)),
                Err(_) => _ = failing.insert(call.company_id),
            }
        }
    }
    let (count, owner) = (matched.len() + counted.len(), port.without_journal_wait());
    if count > 0 {
        // In one command, so that no limit sees a manual call without its link.
        let taken = owner.run(move |it| {
            matched.into_iter().for_each(|(call, digest)| it.match_call(&call, digest));
            counted.into_iter().for_each(|(call, digest)| it.count_other_call(call, digest));
        });
        taken.await?;
    }
    Ok(count)
}
