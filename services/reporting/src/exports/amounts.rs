//! What invoices charge for the contacts of an export. Billing adds up a month at a time.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use tokio::runtime::Handle;
use tonic::Status;
use trunkline_billing_api::v1::ListContactAmountsRequest;
use trunkline_billing_api::v1::reconciliation_service_client::ReconciliationServiceClient;
use trunkline_model::vocabulary::{CompanyId, Millis, Month, Timestamp};
use trunkline_reporting_api::v1::ContactRecord;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::REQUEST_TIME_MAX;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::{OwnerClient, addresses};
use trunkline_runtime_host::platform::Platform;

/// A contract's month begins within this time of the month in UTC.
const ZONE_OFFSET_MAX: Millis = Millis::from_secs(14 * 3_600);

/// The way to billing.
#[derive(Clone)]
pub(super) struct BillingClient {
    /// `None` when no address is configured.
    owners: Option<OwnerClient>,
    clock: Clock,
    runtime: Handle,
    shutdown: Shutdown,
}

/// The amounts for one export, whose contacts come in the order of arrival.
pub(super) struct ContactAmounts<'a> {
    billing: &'a BillingClient,
    company_id: &'a CompanyId,
    /// The contacts that billing is asked for; empty for all.
    contact_ids: &'a [String],
    /// The months that the present contact and later ones may be charged in; `None` where billing did not answer.
    months: BTreeMap<Month, Option<MonthAmounts>>,
}

#[derive(Default)]
struct MonthAmounts {
    currency: String,
    /// The time up to which billing had rated the month's work, by this process's clock.
    rated_until_ms: i64,
    /// In micro-units, by contact.
    amounts: BTreeMap<String, i64>,
}

impl BillingClient {
    /// Must be called within a runtime, which then runs its requests.
    pub(super) fn new(platform: &Platform, shutdown: &Shutdown) -> Self {
        let configured = addresses(&platform.endpoints.billing);
        let owners = (!configured.is_empty()).then(|| {
            let agent_state = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
            OwnerClient::new(Identity::Billing, "billing", configured, Some(agent_state), REQUEST_TIME_MAX)
        });
        Self { owners, clock: platform.clock.clone(), runtime: Handle::current(), shutdown: shutdown.clone() }
    }

    /// Blocks. An export does not fail with billing: its other columns are what recipients wait for.
    fn month(&self, company_id: &CompanyId, month: Month, contact_ids: &[String]) -> Option<MonthAmounts> {
        let mut client = ReconciliationServiceClient::new(self.owners.as_ref()?.channel(REQUEST_TIME_MAX));
        let request = ListContactAmountsRequest {
            company_id: company_id.to_string(),
            month: month.to_string(),
            contact_ids: contact_ids.to_vec(),
        };
        let read = async {
            let (mut parts, mut all) =
                (client.list_contact_amounts(request).await?.into_inner(), MonthAmounts::default());
            while let Some(part) = parts.message().await? {
                all.currency = part.currency;
                all.rated_until_ms = self.clock.now().0 - part.age_ms;
                all.amounts.extend(part.amounts.into_iter().map(|it| (it.contact_id, it.amount_micros)));
            }
            Ok::<_, Status>(all)
        };
        let read = self.runtime.block_on(async {
            tokio::select! {
                biased;
                // The export is written again after the restart.
                () = self.shutdown.begun() => None,
                read = tokio::time::timeout(2 * REQUEST_TIME_MAX, read) => Some(read),
            }
        });
        let read = read?.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time")));
        read.inspect_err(|status| tracing::warn!(%company_id, %month, reason = status.message(), "contacts have no amounts")).ok()
    }
}

impl<'a> ContactAmounts<'a> {
    pub(super) fn new(billing: &'a BillingClient, company_id: &'a CompanyId) -> Self {
        Self { billing, company_id, contact_ids: &[], months: BTreeMap::new() }
    }

    pub(super) fn only(self, contact_ids: &'a [String]) -> Self {
        Self { contact_ids, ..self }
    }

    /// The time up to which billing had rated all of the present months; `None` if it did not answer for one.
    pub(super) fn rated_until(&self) -> Option<Timestamp> {
        self.months.values().map(|it| Some(Timestamp(it.as_ref()?.rated_until_ms))).min()?
    }

    /// What all invoices charge for a contact, in micro-units, and the currency. `None` when that is not known. Blocks.
    pub(super) fn of(&mut self, contact: &ContactRecord) -> Option<(i64, String)> {
        let now = self.billing.clock.now();
        let ended_at = if contact.ended_at_ms == 0 {
            now
        } else {
            Timestamp(contact.ended_at_ms) + Millis(contact.wrap_up_ms)
        };
        let first = Month::of(Timestamp(contact.arrived_at_ms) - ZONE_OFFSET_MAX, "UTC")?;
        let last = Month::of(ended_at + ZONE_OFFSET_MAX, "UTC")?;
        self.months.retain(|month, _| first <= *month);
        for month in std::iter::successors(Some(first), |it| it.next()).take_while(|it| *it <= last) {
            if let Entry::Vacant(entry) = self.months.entry(month) {
                entry.insert(self.billing.month(self.company_id, month, self.contact_ids));
            }
        }
        let months: Option<Vec<&MonthAmounts>> =
            self.months.range(..=last).map(|(_, it)| it.as_ref()).collect();
        total(&months?, &contact.contact_id)
    }
}

/// `None` without a contract, and for amounts in two currencies.
fn total(months: &[&MonthAmounts], contact_id: &str) -> Option<(i64, String)> {
    let charged = || months.iter().filter_map(|it| Some((&it.currency, *it.amounts.get(contact_id)?)));
    let of_contract = || months.iter().map(|it| &it.currency).rfind(|it| !it.is_empty());
    let currency = charged().map(|(currency, _)| currency).next().or_else(of_contract)?;
    charged()
        .all(|(it, _)| it == currency)
        .then(|| (charged().map(|(_, micros)| micros).sum(), currency.clone()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_contact_costs_what_all_months_charge_for_it_in_one_currency() {
        let month = |currency: &str, amounts: &[(&str, i64)]| MonthAmounts {
            currency: currency.to_owned(),
            rated_until_ms: 0,
            amounts: amounts.iter().map(|(id, micros)| ((*id).to_owned(), *micros)).collect(),
        };
        let (none, may) = (month("", &[]), month("EUR", &[("ctc_a", 5), ("ctc_b", 1)]));
        let (june, dollars) = (month("EUR", &[("ctc_a", 7)]), month("USD", &[("ctc_a", 7)]));
        let euros = |micros| Some((micros, "EUR".to_owned()));
        assert_eq!(total(&[&may, &june], "ctc_a"), euros(12));
        assert_eq!(total(&[&none, &may], "ctc_abandoned"), euros(0));
        assert_eq!(total(&[&may, &dollars], "ctc_b"), euros(1));
        assert_eq!(total(&[&may, &dollars], "ctc_a"), None);
        assert_eq!(total(&[&none], "ctc_a"), None);
    }
}
