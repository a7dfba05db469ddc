//! A month's adjustments: fees, the top-up to a minimum, and service credits and bonuses.

use std::collections::BTreeSet;

use crate::tariff::bill::{BillLine, ContractMonth, LineKind, RatingError, Version};
use crate::tariff::proration::{Days, Proration, top_up};
use crate::tariff::sheet::Sheet;
use crate::tariff::surcharge::WHOLE;
use crate::tariff::usage::served_at;
use trunkline_model::facts::{Credit, Due, MinimumPeriod};
use trunkline_model::vocabulary::{Exact, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TermResult {
    pub term: String,
    /// What was agreed, in hundredths of a percent.
    pub target_basis_points: i64,
    /// What was reached, as the numerator and denominator that reporting published.
    pub reached: (u64, u64),
    /// Whether higher is better, as for service level; otherwise lower is, as for abandonment.
    pub more_is_better: bool,
}

impl TermResult {
    /// What was reached, rounded half-up to hundredths of a percent. For display: credits use the exact fraction.
    pub fn reached_basis_points(&self) -> i64 {
        let (above, below) = (u128::from(self.reached.0), u128::from(self.reached.1.max(1)));
        i64::try_from((above * 20_000 + below) / (below * 2)).unwrap_or(i64::MAX)
    }
}

/// How a credit or bonus was computed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ServiceBasis {
    /// Its index in the credits of the tariff.
    pub credit: usize,
    /// The charges at risk, in micro-units.
    pub at_risk_micros: i64,
    /// The exact fraction of them that is due, after the credit's own cap: 13/250 for 5.2 %.
    pub share: Exact,
    /// Whether the credit's cap, or that of all credits, reduced it.
    pub capped: bool,
}

/// Adds fees, the top-up and credits to the sheets of a month's versions.
pub(crate) fn close(
    month: &ContractMonth<'_>,
    zone: &str,
    bounds: (Timestamp, Timestamp),
    sheets: &mut [Sheet],
) -> Result<(), RatingError> {
    let proration = Proration::new(zone, bounds, month.spans).ok_or(RatingError::OutOfRange)?;
    let closing = Closing { month, zone, bounds, proration };
    closing.fees(sheets)?;
    if month.spans.iter().rev().find_map(|it| it.minimum).is_some_and(|it| it.after_credits) {
        closing.credits(sheets)?;
        closing.minimums(sheets)
    } else {
        closing.minimums(sheets)?;
        closing.credits(sheets)
    }
}

struct Closing<'a> {
    month: &'a ContractMonth<'a>,
    zone: &'a str,
    bounds: (Timestamp, Timestamp),
    proration: Proration,
}

impl Closing<'_> {
    fn day_count(&self, versions: &[Version<'_>]) -> i64 {
        versions.iter().filter_map(|it| self.proration.day_counts.get(it.span)).sum()
    }

    /// Charges each fee for the days of its versions. A fee that the next version keeps is one line, under that version.
    fn fees(&self, sheets: &mut [Sheet]) -> Result<(), RatingError> {
        let versions = self.month.versions;
        let first_month = (self.bounds.0..self.bounds.1).contains(&self.month.contract.0);
        let mut charged_once = BTreeSet::new();
        for (nth, (version, sheet)) in versions.iter().zip(sheets).enumerate() {
            for fee in &version.tariff.fees {
                // A line is at risk under one set of credits.
                let keeps =
                    |it: &Version<'_>| it.tariff.fees.contains(fee) && it.tariff.same_credits(version.tariff);
                if versions.get(nth + 1).is_some_and(keeps) {
                    continue;
                }
                let days = match fee.due {
                    Due::Once if first_month && charged_once.insert(&fee.name) => Days { count: 1, of: 1 },
                    Due::Once => continue,
                    Due::Monthly => {
                        let first = versions[..nth].iter().rposition(|it| !keeps(it)).map_or(0, |it| it + 1);
                        Days {
                            count: self.day_count(&versions[first..=nth]),
                            of: self.proration.whole(fee.prorated),
                        }
                    }
                };
                if days.count == 0 {
                    continue;
                }
                let whole = Exact::from_money(fee.price).checked_mul(i128::from(fee.unit_count));
                let exact =
                    whole.and_then(|it| it.part(days.count, days.of)).ok_or(RatingError::OutOfRange)?;
                let line = sheet.put(
                    &fee.name,
                    LineKind::Fee,
                    i64::from(fee.unit_count),
                    fee.price.micros,
                    exact,
                )?;
                line.days = (days.count != days.of).then_some(days);
            }
        }
        Ok(())
    }

    /// Tops the month up to its minimum, and the quarter too when it or the contract ends.
    fn minimums(&self, sheets: &mut [Sheet]) -> Result<(), RatingError> {
        let month = self.month;
        let monthly = self.proration.minimum(month.spans, MinimumPeriod::Month);
        top_up_to(monthly, month.rated_micros, sheets)?;
        let (first, last) = month.month.quarter();
        if month.month != last && month.contract.1 > self.bounds.1 {
            return Ok(());
        }
        let quarter = first.bounds(self.zone).zip(last.bounds(self.zone));
        let proration =
            quarter.and_then(|(first, last)| Proration::new(self.zone, (first.0, last.1), month.spans));
        let quarterly = proration.and_then(|it| it.minimum(month.spans, MinimumPeriod::Quarter));
        top_up_to(quarterly, month.rated_micros.saturating_add(month.earlier_micros), sheets)
    }

    /// Applies each version's credits to its own charges. Successive versions with the same credits count as one.
    fn credits(&self, sheets: &mut [Sheet]) -> Result<(), RatingError> {
        let versions = self.month.versions;
        let top_up_micros = sum(sheets, |it| it.kind == LineKind::Minimum)?;
        let mut first = 0;
        for run in versions.chunk_by(|one, next| one.tariff.same_credits(next.tariff)) {
            let of_run = &mut sheets[first..first + run.len()];
            first += run.len();
            let Some(last) = run.last() else { continue };
            let included_micros = if last.tariff.credits_include_top_up { top_up_micros } else { 0 };
            let included = Exact::new(i128::from(included_micros), 1)
                .and_then(|it| it.part(self.day_count(run), self.day_count(versions).max(1)));
            self.credit_run(last, included.ok_or(RatingError::OutOfRange)?, of_run)?;
        }
        Ok(())
    }

    /// Adds the credits and bonuses of `version` to the last of `sheets`. `top_up` is at risk beside their charges.
    fn credit_run(
        &self,
        version: &Version<'_>,
        top_up: Exact,
        sheets: &mut [Sheet],
    ) -> Result<(), RatingError> {
        let out_of_range = || RatingError::OutOfRange;
        let at_risk = |sheets: &[Sheet], names: &[String]| {
            let named = |it: &BillLine| names.is_empty() || names.contains(&it.name);
            let adjusts =
                |it: &BillLine| matches!(it.kind, LineKind::Minimum | LineKind::Credit | LineKind::Bonus);
            let charges = Exact::new(i128::from(sum(sheets, |it| named(it) && !adjusts(it))?), 1);
            charges.and_then(|it| it.checked_add(top_up)).ok_or_else(out_of_range)
        };
        let Some(last) = sheets.len().checked_sub(1) else { return Ok(()) };
        let mut left = match i64::from(version.tariff.credit_limit_basis_points) {
            0 => i64::MAX,
            most => sheets[last].round(at_risk(sheets, &[])?.part(most, WHOLE).ok_or_else(out_of_range)?)?,
        };
        for (index, credit) in version.tariff.credits.iter().enumerate() {
            let Some(kept) = version.kept.iter().find(|it| it.term == credit.term) else { continue };
            if credit.contact_count_max > 0 && self.contact_count(version) > credit.contact_count_max as usize
            {
                continue;
            }
            let risk = at_risk(sheets, &credit.prices)?;
            let (share, capped) = share_of(credit, kept).ok_or_else(out_of_range)?;
            let exact = times(risk, share).ok_or_else(out_of_range)?;
            let sheet = &mut sheets[last];
            let due = sheet.round(exact)?;
            let amount = if credit.bonus { due } else { due.min(left) };
            if amount <= 0 {
                continue;
            }
            let line = if credit.bonus {
                sheet.put(&credit.term, LineKind::Bonus, 1, amount, exact)?
            } else {
                left -= amount;
                let exact = Exact::new(-i128::from(amount), 1).ok_or_else(out_of_range)?;
                sheet.put(&credit.term, LineKind::Credit, 1, -amount, exact)?
            };
            let at_risk_micros = risk.round_half_up(1).ok_or_else(out_of_range)?;
            line.service =
                Some(ServiceBasis { credit: index, at_risk_micros, share, capped: capped || amount < due });
        }
        Ok(())
    }

    /// The contacts that were served in the whole month.
    fn contact_count(&self, version: &Version<'_>) -> usize {
        let served = version.contacts.iter().filter_map(|it| served_at(it));
        served.filter(|at| (self.bounds.0..self.bounds.1).contains(at)).count()
    }
}

fn sum(sheets: &[Sheet], of: impl Fn(&BillLine) -> bool) -> Result<i64, RatingError> {
    let lines = sheets.iter().flat_map(|it| &it.lines).filter(|it| of(it));
    lines.map(|it| it.amount_micros).try_fold(0_i64, i64::checked_add).ok_or(RatingError::OutOfRange)
}

/// Adds to the last sheet the amount by which all sheets plus `elsewhere_micros` fall short of `minimum`, which is `None` when
/// out of range.
fn top_up_to(minimum: Option<Exact>, elsewhere_micros: i64, sheets: &mut [Sheet]) -> Result<(), RatingError> {
    let minimum = minimum.ok_or(RatingError::OutOfRange)?;
    let spent = sum(sheets, |_| true)?.checked_add(elsewhere_micros);
    let rest = spent.and_then(|spent| top_up(minimum, spent)).ok_or(RatingError::OutOfRange)?;
    let Some(sheet) = sheets.last_mut() else { return Ok(()) };
    if sheet.round(rest)? != 0 {
        let shown = sheet.round(minimum)?;
        sheet.put("minimum", LineKind::Minimum, 1, shown, rest)?;
    }
    Ok(())
}

/// The exact fraction of the charges at risk that a credit takes off or a bonus adds, and whether its cap applies.
fn share_of(credit: &Credit, kept: &TermResult) -> Option<(Exact, bool)> {
    let (whole, denominator) = (i128::from(WHOLE), i128::from(kept.reached.1.max(1)));
    // Distances are in basis points times the denominator, which keeps them whole numbers.
    let above = i128::from(kept.reached.0) * whole - i128::from(kept.target_basis_points) * denominator;
    let distance = if kept.more_is_better == credit.bonus { above } else { -above }.max(0);
    let point = 100 * denominator;
    let distance = if credit.whole_points { distance / point * point } else { distance };
    let basis_points = distance.checked_mul(i128::from(credit.point_basis_points))?;
    let most = i128::from(credit.limit_basis_points) * point;
    let capped = most > 0 && basis_points > most;
    Some((Exact::new(if capped { most } else { basis_points }, point * whole)?, capped))
}

fn times(amount: Exact, share: Exact) -> Option<Exact> {
    let denominator = amount.denominator().checked_mul(share.denominator())?;
    Exact::new(amount.numerator().checked_mul(share.numerator())?, denominator)
}
