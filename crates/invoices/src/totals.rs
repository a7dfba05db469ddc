//! The sums of a document.

use crate::check::{Broken, Refused};
use crate::{
    Adjustment, Amount, Currency, Decimal, Document, Effect, Kind, Line, Totals, Vat, VatCategory, VatTotal,
};

/// The reason of category O when the document states none.
pub(crate) const OUTSIDE_SCOPE: &str = "Not subject to VAT";

/// The sums as they follow from lines, adjustments and what was paid.
///
/// Tax is computed per category and rate on the taxable sum, never per line (BR-CO-17). Exemption reasons are copied from the
/// document.
pub(crate) fn totals(document: &Document) -> Result<Totals, Refused> {
    let lines = sum("BR-CO-10", document.lines.iter().map(|line| line.net))?;
    let allowances = sum("BR-CO-11", amounts(&document.adjustments, Effect::Allowance))?;
    let charges = sum("BR-CO-12", amounts(&document.adjustments, Effect::Charge))?;
    let net = sum("BR-CO-13", [lines, minus(allowances), charges])?;

    let mut vat: Vec<VatTotal> = Vec::new();
    for way in document.lines.iter().map(|line| line.vat).chain(document.adjustments.iter().map(|it| it.vat))
    {
        if vat.iter().any(|total| total.vat == way) {
            continue;
        }
        let of_lines = document.lines.iter().filter(|line| line.vat == way).map(|line| line.net);
        let adjustments = document.adjustments.iter().filter(|it| it.vat == way).map(signed);
        let taxable = sum("BR-S-08", of_lines.chain(adjustments))?;
        let tax = Decimal::whole(taxable.0)
            .times_over(way.rate, Decimal::whole(100), 0)
            .ok_or_else(|| out_of_range("BR-CO-17"))?;
        let stated = document.totals.vat.iter().find(|total| total.vat == way);
        let reason = stated.and_then(|total| total.reason.clone()).or_else(|| usual_reason(way));
        // An invoice and its credit notes must sum to zero, so a credit note may round differently.
        let rest = stated
            .map(|total| total.tax)
            .filter(|it| document.kind == Kind::CreditNote && it.0.abs_diff(tax) <= 1);
        vat.push(VatTotal { vat: way, taxable, tax: rest.unwrap_or(Amount(tax)), reason });
    }
    vat.sort_by_key(|total| total.vat.category);

    let tax = sum("BR-CO-14", vat.iter().map(|total| total.tax))?;
    let gross = sum("BR-CO-15", [net, tax])?;
    let payable = sum("BR-CO-16", [gross, minus(document.paid)])?;
    Ok(Totals { lines, allowances, charges, net, vat, tax, gross, payable })
}

impl Line {
    /// What the line comes to: `quantity × price / per`, rounded once, half away from zero, and its own adjustments.
    ///
    /// # Errors
    /// When `per` is zero, or the amount overflows 64 bits.
    pub fn expected_net(&self, currency: Currency) -> Result<Amount, Refused> {
        let rule = "PEPPOL-EN16931-R120";
        let places = u32::from(currency.places());
        let used =
            self.quantity.times_over(self.price, self.per, places).ok_or_else(|| out_of_range(rule))?;
        sum(rule, self.adjustments.iter().map(signed).chain([Amount(used)]))
    }
}

/// The legally required wording. Every category without tax needs one, except zero-rated.
fn usual_reason(vat: Vat) -> Option<String> {
    match vat.category {
        VatCategory::ReverseCharge => Some("Reverse charge".to_owned()),
        VatCategory::Export => Some("Export outside the EU".to_owned()),
        VatCategory::OutsideScope => Some(OUTSIDE_SCOPE.to_owned()),
        VatCategory::Standard | VatCategory::Zero | VatCategory::Exempt => None,
    }
}

fn amounts(adjustments: &[Adjustment], effect: Effect) -> impl Iterator<Item = Amount> {
    adjustments.iter().filter(move |it| it.effect == effect).map(|it| it.amount)
}

impl Effect {
    pub(crate) fn signed(self, amount: Amount) -> Amount {
        match self {
            Effect::Allowance => minus(amount),
            Effect::Charge => amount,
        }
    }

    pub(crate) fn word(self) -> &'static str {
        match self {
            Effect::Allowance => "allowance",
            Effect::Charge => "charge",
        }
    }
}

fn signed(adjustment: &Adjustment) -> Amount {
    adjustment.effect.signed(adjustment.amount)
}

fn minus(amount: Amount) -> Amount {
    Amount(amount.0.saturating_neg())
}

fn sum(rule: &'static str, amounts: impl IntoIterator<Item = Amount>) -> Result<Amount, Refused> {
    // 2^64 amounts of 64 bits cannot leave 128 bits.
    let total: i128 = amounts.into_iter().map(|it| i128::from(it.0)).sum();
    i64::try_from(total).map(Amount).map_err(|_| out_of_range(rule))
}

fn out_of_range(rule: &'static str) -> Refused {
    Refused(vec![Broken {
        rule,
        place: "the document".to_owned(),
        problem: "an amount is out of range".to_owned(),
    }])
}
