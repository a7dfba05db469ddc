//! Finds the invoice numbers that lost records may have used.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{BillingFact, DirectoryFact};
use trunkline_model::vocabulary::{Cell, LogName, Position, SellerId};
use trunkline_proto::convert::WireFact as _;
use trunkline_runtime_log::archive::Archive;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::history::recoveries;
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog, parts};

/// The highest number of each seller that is known from outside the log.
#[derive(Debug, Default)]
pub(super) struct UsedNumbers(BTreeMap<String, u64>);

/// Reads `SELLER=NUMBER`.
pub(super) fn parse(text: &str) -> Result<(String, u64), String> {
    let (seller, number) = text.split_once('=').ok_or("expected SELLER=NUMBER, as `sel_main=117`")?;
    let seller = SellerId::parse(seller).map_err(|error| error.to_string())?;
    let number = number
        .parse::<u32>()
        .map_err(|_| format!("`{number}`: expected the number without its prefix, such as 117"))?;
    Ok((seller.to_string(), number.into()))
}

/// The sellers of the newest configuration, which is in the log or in the archive with the most of the directory log.
pub(crate) async fn sellers(
    whole: Option<&SharedLog>,
    archives: &[&Archive],
) -> Result<BTreeSet<String>, LogError> {
    let mut sellers = BTreeSet::new();
    let mut fold = |fact: &DirectoryFact| {
        if let DirectoryFact::OperatorDefined(operator) = fact {
            sellers = operator.sellers.iter().map(|it| it.seller_id.to_string()).collect();
        }
    };
    let mut next = 0;
    if let Some(whole) = whole {
        let mut reader = FactReader::<DirectoryFact>::open(whole, Cell(0), ReadFrom::Start).await?;
        // The log may end amid the parts of a revision, so the archives are read from its last whole one on.
        let read = reader.fold_to_end(|it| {
            it.outcome.facts.iter().for_each(|it| fold(&it.fact));
            next = it.position.0 + 1;
        });
        read.await?;
    }
    let mut pending = Vec::new();
    for archive in archives {
        let mut reader = archive.reader(LogName::Directory, Cell(0), Position(next)).await?;
        while let Some(records) = reader.next().await? {
            for stored in records {
                next = stored.position.0 + 1;
                // Fence records hold no facts.
                let outcome = DirectoryFact::decode_outcome(&stored.record.payload);
                let facts = outcome.into_iter().flat_map(|it| it.facts).map(|it| it.fact);
                let operators = facts.filter(|it| matches!(it, DirectoryFact::OperatorDefined(_)));
                match parts::number(&stored.record) {
                    Some(1) => pending = operators.collect(),
                    Some(_) => pending.extend(operators),
                    None if parts::is_last(&stored.record) => {
                        pending.drain(..).chain(operators).for_each(|it| fold(&it))
                    }
                    None => operators.for_each(|it| fold(&it)),
                }
            }
        }
    }
    Ok(sellers)
}

/// Refuses `--last-invoice` unless it names every seller: a mistyped id would leave the real seller's numbers free.
pub(super) fn check_named(sellers: &BTreeSet<String>, named: &[(String, u64)]) -> Result<(), String> {
    let unnamed = sellers.iter().filter(|seller| named.iter().all(|(it, _)| it != *seller));
    match unnamed.cloned().collect::<Vec<_>>().as_slice() {
        [] => Ok(()),
        unnamed => Err(format!(
            "--last-invoice names no number for {}; name each seller, with 0 for one that has issued nothing",
            unnamed.join(", ")
        )),
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistyped_seller_does_not_stand_for_the_real_one() {
        let sellers = BTreeSet::from(["sel_north".to_owned(), "sel_south".to_owned()]);
        let check = |flags: &[&str]| {
            check_named(&sellers, &Vec::from_iter(flags.iter().map(|it| parse(it).unwrap())))
        };
        assert!(check(&["sel_nort=7", "sel_south=2"]).unwrap_err().contains("no number for sel_north;"));
        assert_eq!(check(&["sel_north=7", "sel_south=0"]), Ok(()));
        // A seller that only the lost records defined.
        assert_eq!(check(&["sel_north=7", "sel_south=0", "sel_new=1"]), Ok(()));
    }
}
