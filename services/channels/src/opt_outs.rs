//! Finds opt-outs by address, and records those of earlier releases, which name only a customer, under their addresses.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use tonic::Status;
use trunkline_channels_rules::{OptOut, ThreadRecord, address};
use trunkline_model::facts::Inbox;
use trunkline_model::vocabulary::{CompanyId, CustomerId};
use trunkline_runtime::retry::Backoff;

use crate::port::{Port, PortError};
use crate::recovery;

const PAGE_LEN: usize = 1_000;
const BACKOFF: Backoff = Backoff::doubling(Duration::from_secs(1), Duration::from_secs(60));

impl Port {
    /// The ids under which the forms of an address opt out, its own first.
    pub async fn address_ids(&self, inbox: &Inbox, address: &str) -> Result<Vec<CustomerId>, PortError> {
        let mut ids = Vec::new();
        for form in address::forms(inbox.kind(), address) {
            let digest = self.content().address_digest(&inbox.company_id, &form).await?;
            ids.extend(address::opt_out_id(&digest));
        }
        Ok(ids)
    }

    /// Records an opt-out wherever the log lacks it: for its customer, for the address with this digest, and for that address's
    /// present customer.
    pub async fn complete_opt_out(&self, opt_out: OptOut, digest: Option<&str>) -> Result<(), PortError> {
        let mut other_ids: Vec<CustomerId> = digest.and_then(address::opt_out_id).into_iter().collect();
        let lacking = self.read(|index| {
            let mut ids = other_ids.iter().chain([&opt_out.customer_id]);
            ids.any(|id| index.lacks_opt_out(&OptOut { customer_id: id.clone(), ..opt_out.clone() }))
        })?;
        if !lacking || !self.moves(|it| it.holds(&opt_out.company_id))? {
            return Ok(());
        }
        if let Some(digest) = digest.filter(|_| !other_ids.is_empty()) {
            other_ids.extend(self.content().find_by_digest(&opt_out.company_id, digest).await?);
        }
        let owner = self.without_journal_wait();
        Ok(owner.run(move |it| it.complete_opt_out(&opt_out, &other_ids)).await?)
    }

    /// Deletes a customer's address, once its opt-outs no longer depend on it. The caller holds [`Port::customers`] exclusively.
    pub async fn forget_customer(
        &self,
        company_id: &CompanyId,
        customer_id: &CustomerId,
    ) -> Result<(), PortError> {
        let inboxes: Vec<Inbox> = self.context().with_directory(|it, now| {
            it.inboxes(now).filter(|it| it.company_id == *company_id).cloned().collect()
        });
        for Inbox { inbox_id, .. } in inboxes {
            let Some(recorded_at) = self.read(|index| index.opted_out_at(&inbox_id, customer_id))? else {
                continue;
            };
            let digest = self.content().address_digest_of(company_id, customer_id).await?;
            let (company_id, customer_id) = (company_id.clone(), customer_id.clone());
            let opt_out = OptOut { company_id, inbox_id, customer_id, recorded_at };
            Box::pin(self.complete_opt_out(opt_out, digest.as_deref())).await?;
        }
        Ok(Box::pin(self.content().forget_customer(company_id, customer_id)).await?)
    }
}

/// Checks each thread once for a file of rows.
pub(crate) async fn migrate(port: Port) {
    let again = |status: &Status| {
        let reason = status.message();
        tracing::warn!(cell = %port.cell(), reason, "could not record opt-outs by address; it is tried again");
        true
    };
    BACKOFF.retry(|| Box::pin(check_threads(port.clone())), again).await.ok();
}

async fn check_threads(port: Port) -> Result<(), Status> {
    let mut journaled: Option<BTreeMap<String, String>> = None;
    loop {
        let threads = port.read(|index| index.threads_to_check(PAGE_LEN))?;
        let Some(last) = threads.last().map(|it| it.thread_id.clone()) else { return Ok(()) };
        for ThreadRecord { company_id, inbox_id, customer_id, .. } in threads {
            let Some(recorded_at) = port.read(|index| index.opted_out_at(&inbox_id, &customer_id))? else {
                continue;
            };
            let mut digest = port.content().address_digest_of(&company_id, &customer_id).await?;
            if digest.is_none() {
                // The customer is erased.
                if journaled.is_none() {
                    journaled = Some(recovery::address_digests(&port).await?);
                }
                digest = journaled.as_ref().and_then(|it| it.get(customer_id.as_str())).cloned();
            }
            let opt_out = OptOut { company_id, inbox_id, customer_id, recorded_at };
            Box::pin(port.complete_opt_out(opt_out, digest.as_deref())).await?;
        }
        port.act(move |it| it.opt_outs_checked(&last)).await?;
    }
}
