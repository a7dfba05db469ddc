//! What the two syntaxes of EN 16931, UBL and CII, have in common: codes, amounts, and what neither can express.

use crate::check::{Broken, looks_like_iban};
use crate::{
    Adjustment, Amount, Currency, Document, Items, Kind, Line, Party, Totals, Unit, Vat, VatCategory,
};

/// The identifier of the standard itself (BT-24).
pub(crate) const SPECIFICATION: &str = "urn:cen.eu:en16931:2017";

/// Places after the point that EN 16931 allows an amount, whatever the currency (BR-DEC).
const PLACES_MAX: u8 = 2;

/// Why a document has no XML; empty when it has.
pub(crate) fn inexpressible(document: &Document) -> Vec<Broken> {
    let mut broken = too_fine(document);
    if document.kind == Kind::Preview {
        let (place, problem) =
            ("the document".to_owned(), "programs would book it: it is not issued".to_owned());
        broken.push(Broken { rule: "TL-09", place, problem });
    }
    broken
}

/// Amounts that need more than two decimal places.
fn too_fine(document: &Document) -> Vec<Broken> {
    let fine = |amount: Amount, currency: Currency| amount.in_units(currency.places()).places() > PLACES_MAX;
    let own = |amount: &Amount| fine(*amount, document.currency);
    let adjusted = |it: &Adjustment| own(&it.amount) || it.share.is_some_and(|share| own(&share.of));
    let Totals { lines, allowances, charges, net, vat, tax, gross, payable } = &document.totals;
    let sums = [lines, allowances, charges, net, tax, gross, payable, &document.paid].into_iter().any(own)
        || vat.iter().any(|it| own(&it.taxable) || own(&it.tax))
        || document.tax_currency.as_ref().is_some_and(|it| fine(it.tax, it.currency))
        || document.adjustments.iter().any(adjusted);
    let lines = document.lines.iter().enumerate();
    let of_lines = lines
        .filter(|(_, it)| own(&it.net) || it.adjustments.iter().any(adjusted))
        .map(|(index, _)| format!("line {}", index + 1));
    sums.then(|| "the totals".to_owned())
        .into_iter()
        .chain(of_lines)
        .map(|place| Broken {
            rule: "BR-DEC",
            place,
            problem: "EN 16931 allows an amount two places after the point".to_owned(),
        })
        .collect()
}

/// An amount of a document that is not [`inexpressible`], so any place after the second is zero.
pub(crate) fn amount(amount: Amount, currency: Currency) -> String {
    let mut text = amount.plain(currency.places());
    for _ in PLACES_MAX..currency.places() {
        text.pop();
    }
    text
}

/// Peppol allows one note, so all notes are joined.
pub(crate) fn note(document: &Document) -> String {
    let definitions = document.definitions.iter().map(|it| format!("{}: {}", it.term, it.meaning));
    let tax = document.tax_currency.iter().map(|it| it.rate.clone());
    let parts: Vec<String> = document.notes.iter().cloned().chain(definitions).chain(tax).collect();
    parts.join("\n")
}

/// The description of the file of items (BT-123).
pub(crate) fn items_description(items: &Items) -> String {
    let digest: String = items.sha256.iter().map(|byte| format!("{byte:02x}")).collect();
    format!("{} items, SHA-256 {digest}", items.count)
}

/// The attributes of a line (BG-32): name and value.
pub(crate) fn attributes(line: &Line) -> impl Iterator<Item = (&'static str, String)> {
    let version = line.contract_version.map(|it| ("Contract version", it.to_string()));
    version.into_iter().chain((line.item_count > 0).then(|| ("Items", line.item_count.to_string())))
}

/// The VAT id of a party. A document outside the scope of VAT must have none (BR-O-02).
pub(crate) fn vat_id<'a>(document: &Document, party: &'a Party) -> Option<&'a String> {
    let outside_scope = document.totals.vat.iter().any(|it| it.vat.category == VatCategory::OutsideScope);
    party.vat_id.as_ref().filter(|_| !outside_scope)
}

/// The tax number of `party`, which is borrowed from `document`. The standard has one only for the seller (BT-32).
pub(crate) fn tax_number<'a>(document: &Document, party: &'a Party) -> Option<&'a String> {
    party.tax_number.as_ref().filter(|_| std::ptr::eq(party, &document.seller))
}

/// The contract reference (BT-12).
pub(crate) fn contract(document: &Document) -> Option<&String> {
    document.contract.as_ref().or(document.contract_id.as_ref())
}

/// How the document is paid, by UNTDID 4461 (BT-81). German rules want a credit note to say so, too.
pub(crate) fn payment_means(document: &Document) -> Option<&'static str> {
    match &document.payment.account {
        // SEPA credit transfer, and any other.
        Some(it) if document.currency.code() == "EUR" && looks_like_iban(&it.number) => Some("58"),
        Some(_) => Some("30"),
        // Not defined.
        None => (document.kind == Kind::CreditNote).then_some("1"),
    }
}

impl Vat {
    /// The rate in percent. Category O has none (BR-O-05 to BR-O-07).
    pub(crate) fn percent(self) -> Option<String> {
        (self.category != VatCategory::OutsideScope).then(|| self.rate.to_string())
    }
}

impl VatCategory {
    /// Why there is no tax, as a code of the VATEX list (BT-121).
    pub(crate) fn exemption_code(self) -> Option<&'static str> {
        match self {
            VatCategory::ReverseCharge => Some("VATEX-EU-AE"),
            VatCategory::Export => Some("VATEX-EU-G"),
            VatCategory::OutsideScope => Some("VATEX-EU-O"),
            VatCategory::Standard | VatCategory::Zero | VatCategory::Exempt => None,
        }
    }
}

impl Unit {
    /// By UN/ECE Recommendation 20. It has no code of its own for what contact centres count.
    pub(crate) fn code(self) -> &'static str {
        match self {
            Unit::Second => "SEC",
            Unit::Minute => "MIN",
            Unit::Hour => "HUR",
            Unit::Day => "DAY",
            Unit::Month => "MON",
            Unit::Call | Unit::Message | Unit::Piece => "C62",
            Unit::Percent => "P1",
            Unit::LumpSum => "LS",
        }
    }
}
