//! Refuses a document that recipients or tax offices would refuse.

use std::fmt;
use std::ops::Deref;

use trunkline_model::vocabulary;

use crate::text::blank;
use crate::totals::totals;
use crate::{
    Account, Adjustment, Amount, Decimal, Document, Effect, Kind, Party, Period, Totals, Vat, VatCategory,
    codes,
};

/// A document that passed validation. Only these can be written.
#[derive(Debug, Clone, Copy)]
pub struct Checked<'a>(&'a Document);

impl Deref for Checked<'_> {
    type Target = Document;
    fn deref(&self) -> &Document {
        self.0
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Broken {
    /// Its name: `BR-…` of EN 16931, `PEPPOL-…` of Peppol BIS Billing 3.0, `TL-…` our own. `docs/reference/invoices.md` lists them.
    pub rule: &'static str,
    /// Where: `line 3`.
    pub place: String,
    pub problem: String,
}

/// Every rule that a document breaks.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub struct Refused(pub Vec<Broken>);

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, Broken { rule, place, problem }) in self.0.iter().enumerate() {
            write!(f, "{}{place}: {problem} ({rule})", if index == 0 { "" } else { "; " })?;
        }
        Ok(())
    }
}

impl Document {
    /// The document with the sums that follow from its lines, adjustments and what was paid.
    ///
    /// # Errors
    /// When an amount leaves the range of 64 bits.
    pub fn total(mut self) -> Result<Self, Refused> {
        self.totals = totals(&self)?;
        Ok(self)
    }

    /// Validates the document: its sums are correct, and it has everything that the law and EN 16931 require.
    ///
    /// # Errors
    /// With every rule that is broken, and where.
    pub fn check(&self) -> Result<Checked<'_>, Refused> {
        let mut findings = Findings(Vec::new());
        findings.head(self);
        findings.party("the seller", &self.seller, "BR-06");
        findings.party("the buyer", &self.buyer, "BR-07");
        findings.lines(self);
        for (index, adjustment) in self.adjustments.iter().enumerate() {
            findings.adjustment(&format!("adjustment {}", index + 1), adjustment);
        }
        findings.vat(self);
        findings.payment(self);
        match totals(self) {
            Ok(expected) => findings.sums(&expected, &self.totals),
            Err(Refused(broken)) => findings.0.extend(broken),
        }
        if findings.0.is_empty() { Ok(Checked(self)) } else { Err(Refused(findings.0)) }
    }
}

struct Findings(Vec<Broken>);

impl Findings {
    fn expect(&mut self, holds: bool, rule: &'static str, place: &str, problem: impl Into<String>) {
        if !holds {
            self.0.push(Broken { rule, place: place.to_owned(), problem: problem.into() });
        }
    }

    fn head(&mut self, document: &Document) {
        let place = "the document";
        let issued = document.kind != Kind::Preview;
        self.expect(!issued || !blank(&document.number), "BR-02", place, "it has no number");
        self.expect(issued || blank(&document.number), "TL-10", place, "it has a number and is not issued");
        self.expect(ordered(document.period), "BR-29", place, "its period ends before it begins");
        self.expect(!document.lines.is_empty(), "BR-16", place, "it has no lines");
        let corrects = document.kind != Kind::CreditNote || !document.preceding.is_empty();
        self.expect(corrects, "TL-01", place, "a credit note must name the invoice that it corrects");
        for preceding in &document.preceding {
            self.expect(
                !blank(&preceding.number),
                "BR-55",
                place,
                "a document that it corrects has no number",
            );
        }
        for definition in &document.definitions {
            let said = !blank(&definition.term) && !blank(&definition.meaning);
            self.expect(said, "TL-02", place, "a definition lacks its term or its meaning");
        }
        if let Some(tax) = &document.tax_currency {
            let other = tax.currency != document.currency;
            self.expect(
                other,
                "PEPPOL-EN16931-R005",
                place,
                format!("VAT is stated twice in {}", tax.currency),
            );
        }
        let days = &document.days;
        let within = days.iter().all(|day| document.period.first <= day.on && day.on <= document.period.last);
        self.expect(
            within && days.is_sorted_by(|a, b| a.on < b.on),
            "TL-03",
            place,
            "its days are not the days of its period, in order",
        );
    }

    fn party(&mut self, place: &str, party: &Party, name_rule: &'static str) {
        self.expect(!blank(&party.name), name_rule, place, "it has no name");
        let country = &party.address.country;
        self.expect(
            vocabulary::country(country),
            "BR-CL-14",
            place,
            format!("`{country}` is not a country of ISO 3166-1"),
        );
        if let Some(id) = &party.vat_id {
            let prefix = id.get(..2).unwrap_or_default();
            let known = (prefix == "EL" || vocabulary::country(prefix)) && id.len() > 2;
            self.expect(
                known,
                "BR-CO-09",
                place,
                format!("VAT id `{id}` does not begin with the code of a country"),
            );
        }
        if let Some(endpoint) = &party.endpoint {
            let scheme = &endpoint.scheme;
            self.expect(
                codes::contains(codes::ENDPOINTS, scheme),
                "BR-CL-25",
                place,
                format!("`{scheme}` is not a scheme of electronic addresses"),
            );
            self.expect(!blank(&endpoint.address), "BR-62", place, "its electronic address is empty");
        }
    }

    fn lines(&mut self, document: &Document) {
        for (index, line) in document.lines.iter().enumerate() {
            let place = format!("line {}", index + 1);
            let place = place.as_str();
            self.expect(!blank(&line.id), "BR-21", place, "it has no id");
            let unique = document.lines[..index].iter().all(|earlier| earlier.id != line.id);
            self.expect(unique, "TL-04", place, format!("an earlier line has the id `{}` too", line.id));
            self.expect(!blank(&line.name), "BR-25", place, "it has no name");
            self.expect(!line.price.negative(), "BR-27", place, "its price is negative");
            self.expect(
                line.per.positive(),
                "PEPPOL-EN16931-R121",
                place,
                "its price is not for a positive quantity",
            );
            if let Some(period) = line.period {
                self.expect(ordered(period), "BR-30", place, "its period ends before it begins");
                let within = document.period.first <= period.first && period.last <= document.period.last;
                self.expect(
                    within,
                    "PEPPOL-EN16931-R110",
                    place,
                    "its period is not within that of the document",
                );
            }
            for adjustment in &line.adjustments {
                self.adjustment(place, adjustment);
                self.expect(
                    adjustment.vat == line.vat,
                    "TL-05",
                    place,
                    "an adjustment is taxed in another way than its line",
                );
            }
            match line.expected_net(document.currency) {
                Ok(net) => {
                    let problem = || {
                        format!(
                            "quantity times price makes {}, the line says {}",
                            plain(net),
                            plain(line.net)
                        )
                    };
                    if net != line.net {
                        self.expect(false, "PEPPOL-EN16931-R120", place, problem());
                    }
                }
                Err(_) if !line.per.positive() => {}
                Err(Refused(broken)) => {
                    self.0.extend(broken.into_iter().map(|it| Broken { place: place.to_owned(), ..it }))
                }
            }
        }
    }

    fn adjustment(&mut self, place: &str, adjustment: &Adjustment) {
        let (reason_rule, list, list_rule) = match adjustment.effect {
            Effect::Allowance => ("BR-33", codes::ALLOWANCES, "BR-CL-19"),
            Effect::Charge => ("BR-38", codes::CHARGES, "BR-CL-20"),
        };
        self.expect(!blank(&adjustment.reason), reason_rule, place, "an allowance or charge has no reason");
        if let Some(code) = &adjustment.reason_code {
            self.expect(
                codes::contains(list, code),
                list_rule,
                place,
                format!("`{code}` is not a code for its reason"),
            );
        }
        self.expect(
            adjustment.amount.0 >= 0,
            "TL-06",
            place,
            "an allowance or charge is negative; the other of the two says the same",
        );
        if let Some(share) = adjustment.share {
            let amount =
                Decimal::whole(share.of.0).times_over(share.percent, Decimal::whole(100), 0).map(Amount);
            let problem = format!("an allowance or charge is not {} % of {}", share.percent, plain(share.of));
            self.expect(amount == Some(adjustment.amount), "PEPPOL-EN16931-R040", place, problem);
        }
    }

    fn vat(&mut self, document: &Document) {
        let (seller, buyer) = (&document.seller, &document.buyer);
        let identified = seller.vat_id.is_some() || seller.registration.is_some();
        self.expect(identified, "BR-CO-26", "the seller", "it has neither a VAT id nor a registration");
        for total in &document.totals.vat {
            let Vat { category, rate } = total.vat;
            let place = format!("VAT category {}", category.code());
            let place = place.as_str();
            let taxed = category == VatCategory::Standard;
            let rate_holds = if taxed { rate.positive() } else { rate == Decimal::whole(0) };
            let [rate_rule, seller_rule, buyer_rule, reason_rule] = category.rules();
            self.expect(rate_holds, rate_rule, place, format!("{rate} % is no rate of this category"));
            if category == VatCategory::OutsideScope {
                let alone = document.totals.vat.len() == 1;
                self.expect(alone, "BR-O-11", place, "the document has other categories too");
                // The XML leaves the VAT ids out (BR-O-02).
                self.expect(
                    seller.registration.is_some(),
                    "BR-CO-26",
                    place,
                    "the seller has no registration",
                );
            } else {
                let known = seller.vat_id.is_some()
                    || (seller.tax_number.is_some() && category != VatCategory::Export);
                self.expect(known, seller_rule, place, "the seller has no VAT id");
            }
            let buyer_known = category != VatCategory::ReverseCharge
                || buyer.vat_id.is_some()
                || buyer.registration.is_some();
            self.expect(buyer_known, buyer_rule, place, "the buyer, which owes the tax, has no VAT id");
            let free = !matches!(category, VatCategory::Standard | VatCategory::Zero);
            let reasoned = total.reason.as_ref().is_some_and(|it| !blank(it));
            self.expect(
                free == reasoned,
                reason_rule,
                place,
                if free { "it lacks the reason of the exemption" } else { "it has a reason of exemption" },
            );
        }
    }

    fn payment(&mut self, document: &Document) {
        let place = "the payment";
        let payment = &document.payment;
        let said = document.kind == Kind::Preview || payment.due_on.is_some() || !blank(&payment.terms);
        self.expect(
            said || document.totals.payable.0 <= 0,
            "BR-CO-25",
            place,
            "it has neither a date nor terms",
        );
        if let Some(Account { number, holder, .. }) = &payment.account {
            self.expect(!blank(number), "BR-50", place, "its account has no number");
            self.expect(!blank(holder), "TL-07", place, "its account has no holder");
            self.expect(
                iban_holds(number),
                "TL-08",
                place,
                format!("the check digits of IBAN `{number}` are wrong"),
            );
        }
        if let Some(items) = &document.items {
            self.expect(!blank(&items.file), "BR-52", "the items", "their file has no name");
        }
    }

    fn sums(&mut self, expected: &Totals, stated: &Totals) {
        for (rule, what, expected, stated) in [
            ("BR-CO-10", "the sum of the lines", expected.lines, stated.lines),
            ("BR-CO-11", "the sum of the allowances", expected.allowances, stated.allowances),
            ("BR-CO-12", "the sum of the charges", expected.charges, stated.charges),
            ("BR-CO-13", "the sum before VAT", expected.net, stated.net),
            ("BR-CO-14", "the VAT", expected.tax, stated.tax),
            ("BR-CO-15", "the sum with VAT", expected.gross, stated.gross),
            ("BR-CO-16", "the sum to pay", expected.payable, stated.payable),
        ] {
            self.expect(
                expected == stated,
                rule,
                "the totals",
                format!("{what} is {}, they say {}", plain(expected), plain(stated)),
            );
        }
        let ways = |totals: &Totals| totals.vat.iter().map(|it| it.vat).collect::<Vec<_>>();
        if ways(expected) != ways(stated) {
            return self.expect(
                false,
                "BR-CO-18",
                "the totals",
                "VAT is not stated by the categories and rates of the lines",
            );
        }
        for (expected, stated) in expected.vat.iter().zip(&stated.vat) {
            let place = format!("VAT category {}", stated.vat.category.code());
            let taxable = format!(
                "{} is taxed at {} %, it says {}",
                plain(expected.taxable),
                stated.vat.rate,
                plain(stated.taxable)
            );
            self.expect(expected.taxable == stated.taxable, "BR-S-08", &place, taxable);
            self.expect(
                expected.tax == stated.tax,
                "BR-CO-17",
                &place,
                format!("the tax is {}, it says {}", plain(expected.tax), plain(stated.tax)),
            );
        }
    }
}

impl VatCategory {
    /// By UNTDID 5305.
    pub(crate) fn code(self) -> &'static str {
        match self {
            VatCategory::Standard => "S",
            VatCategory::Zero => "Z",
            VatCategory::Exempt => "E",
            VatCategory::ReverseCharge => "AE",
            VatCategory::Export => "G",
            VatCategory::OutsideScope => "O",
        }
    }

    /// The EN 16931 rules for the rate, the seller, the buyer and the reason.
    fn rules(self) -> [&'static str; 4] {
        match self {
            VatCategory::Standard => ["BR-S-05", "BR-S-02", "BR-S-02", "BR-S-10"],
            VatCategory::Zero => ["BR-Z-05", "BR-Z-02", "BR-Z-02", "BR-Z-10"],
            VatCategory::Exempt => ["BR-E-05", "BR-E-02", "BR-E-02", "BR-E-10"],
            VatCategory::ReverseCharge => ["BR-AE-05", "BR-AE-02", "BR-AE-02", "BR-AE-10"],
            VatCategory::Export => ["BR-G-05", "BR-G-02", "BR-G-02", "BR-G-10"],
            VatCategory::OutsideScope => ["BR-O-05", "BR-O-02", "BR-O-02", "BR-O-10"],
        }
    }
}

fn ordered(period: Period) -> bool {
    period.first <= period.last
}

/// In the smallest unit: the message must be exact, not pretty.
fn plain(amount: Amount) -> i64 {
    amount.0
}

/// ISO 13616: with the country code and check digits moved to the end, the number is 1 modulo 97. A number that does not begin
/// like an IBAN is another kind of account.
fn iban_holds(number: &str) -> bool {
    if !looks_like_iban(number) {
        return true;
    }
    let compact: Vec<u8> = number.bytes().filter(|b| *b != b' ').collect();
    let rest = compact[4..].iter().chain(&compact[..4]).try_fold(0_u32, |rest, b| match b {
        b'0'..=b'9' => Some((rest * 10 + u32::from(b - b'0')) % 97),
        b'A'..=b'Z' => Some((rest * 100 + u32::from(b - b'A') + 10) % 97),
        _ => None,
    });
    rest == Some(1)
}

/// Whether an account number begins as an IBAN: two capital letters, two digits.
pub(crate) fn looks_like_iban(number: &str) -> bool {
    let compact: Vec<u8> = number.bytes().filter(|b| *b != b' ').collect();
    compact.len() > 4
        && compact[..2].iter().all(u8::is_ascii_uppercase)
        && compact[2..4].iter().all(u8::is_ascii_digit)
}
