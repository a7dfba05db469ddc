//! Finds the invoice numbers that lost records may have used.

use std::collections::BTreeMap;

use trunkline_model::facts::BillingFact;
use trunkline_model::vocabulary::{Cell, SellerId};
use trunkline_runtime::event_log::history::recoveries;
use trunkline_runtime::event_log::{LogError, ReadFrom, SharedLog};
use trunkline_runtime::facts::FactReader;

/// The highest number of each seller that is known from outside the log.
#[derive(Debug, Default)]
pub(super) struct UsedNumbers(BTreeMap<String, u64>);

/// Reads `SELLER=NUMBER`.
pub(super) fn parse(text: &str) -> Result<(String, u64), String> {
    let (seller, number) = text.split_once('=').ok_or("expected SELLER=NUMBER, as `sel_main=117`")?;
    let seller = SellerId::parse(seller).map_err(|error| error.to_string())?;
    let number = number
        .parse::<u32>()
        .map_err(|_| format!("`{number}` is not an invoice number without its prefix"))?;
    Ok((seller.to_string(), number.into()))
}

impl UsedNumbers {
    pub(super) fn add(&mut self, numbers: impl IntoIterator<Item = (String, u64)>) {
        for (seller, number) in numbers {
            let highest = self.0.entry(seller).or_default();
            *highest = number.max(*highest);
        }
    }

    /// The first and the last number to skip, for each seller whose last document in the log has a lower one. A range includes
    /// those of earlier recoveries that no document has followed.
    pub(super) async fn missing_in(
        mut self,
        whole: &SharedLog,
    ) -> Result<BTreeMap<String, (u64, u64)>, LogError> {
        for recovery in recoveries(whole).await? {
            self.add(recovery.skipped_numbers.into_iter().map(|(seller, (_, last))| (seller, last)));
        }
        let mut logged = Self::default();
        if !self.0.is_empty() {
            let mut reader = FactReader::<BillingFact>::open(whole, Cell(0), ReadFrom::Start).await?;
            let numbered = |fact: BillingFact| match fact {
                BillingFact::InvoiceIssued { number, document: Some(says), .. }
                | BillingFact::CreditNoteIssued { number, document: Some(says), .. } => {
                    Some((says.seller.seller_id.to_string(), number))
                }
                _ => None,
            };
            reader
                .fold_to_end(|it| logged.add(it.outcome.facts.into_iter().filter_map(|it| numbered(it.fact))))
                .await?;
        }
        let missing = self.0.into_iter().map(|(seller, last)| {
            let first = logged.0.get(&seller).map_or(1, |it| it + 1);
            (seller, (first, last))
        });
        Ok(missing.filter(|(_, (first, last))| first <= last).collect())
    }
}
