//! Writes a document as EN 16931 XML, in the syntax of UBL 2.1.
//!
//! Programs of the recipient read it. The order of the elements is that of the UBL 2.1 schemas.

use crate::check::{Broken, Refused};
use crate::en16931;
use crate::xml::Xml;
use crate::{
    Adjustment, Amount, Checked, Currency, Decimal, Document, Effect, Kind, Line, Party, Payment, Period,
    TaxCurrency, Totals, Vat,
};

const AGGREGATE: &str = "urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2";
const BASIC: &str = "urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2";

/// The rules that the recipient asks for, beyond EN 16931 itself.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Profile {
    /// None.
    #[default]
    En16931,
    /// Peppol BIS Billing 3.0: the network over which most of Europe's e-invoices travel.
    Peppol,
    /// XRechnung 3.0: German authorities, and companies that follow them.
    XRechnung,
}

/// The document as XML.
///
/// # Errors
/// When the profile asks for more than the document says, or an amount has more than two places after the point, which
/// EN 16931 cannot express: some amounts in KWD, for example.
pub fn write(document: Checked<'_>, profile: Profile) -> Result<String, Refused> {
    let mut broken = profile.lacks(&document);
    broken.extend(en16931::inexpressible(&document));
    if !broken.is_empty() {
        return Err(Refused(broken));
    }
    let (root, schema) = match document.kind {
        Kind::CreditNote => ("CreditNote", "urn:oasis:names:specification:ubl:schema:xsd:CreditNote-2"),
        Kind::Invoice | Kind::Preview => {
            ("Invoice", "urn:oasis:names:specification:ubl:schema:xsd:Invoice-2")
        }
    };
    let namespaces = [("xmlns", schema), ("xmlns:cac", AGGREGATE), ("xmlns:cbc", BASIC)];
    Ok(Xml::document(root, &namespaces, |xml| {
        head(xml, &document, profile);
        references(xml, &document);
        xml.group("cac:AccountingSupplierParty", |xml| party(xml, &document, &document.seller, profile));
        xml.group("cac:AccountingCustomerParty", |xml| party(xml, &document, &document.buyer, profile));
        payment(xml, &document);
        let currency = document.currency;
        for it in &document.adjustments {
            adjustment(xml, it, currency, Some(it.vat), profile);
        }
        taxes(xml, &document.totals, currency, document.tax_currency.as_ref());
        totals(xml, &document.totals, document.paid, currency);
        for it in &document.lines {
            line(xml, it, document.kind, currency, profile);
        }
    }))
}

fn head(xml: &mut Xml, document: &Document, profile: Profile) {
    let (customization, process) = profile.ids();
    xml.text("cbc:CustomizationID", customization);
    xml.optional("cbc:ProfileID", process);
    xml.text("cbc:ID", &document.number);
    xml.text("cbc:IssueDate", document.issued_on.to_string());
    match document.kind {
        Kind::Invoice | Kind::Preview => {
            xml.optional("cbc:DueDate", document.payment.due_on.map(|it| it.to_string()));
            xml.text("cbc:InvoiceTypeCode", "380");
        }
        Kind::CreditNote => xml.text("cbc:CreditNoteTypeCode", "381"),
    }
    xml.text("cbc:Note", en16931::note(document));
    xml.text("cbc:DocumentCurrencyCode", document.currency.code());
    xml.optional("cbc:TaxCurrencyCode", document.tax_currency.as_ref().map(|it| it.currency.code()));
    xml.optional("cbc:BuyerReference", document.buyer_reference.as_ref());
    period(xml, document.period);
}

fn references(xml: &mut Xml, document: &Document) {
    xml.group("cac:OrderReference", |xml| xml.optional("cbc:ID", document.order.as_ref()));
    for preceding in &document.preceding {
        xml.group("cac:BillingReference", |xml| {
            xml.group("cac:InvoiceDocumentReference", |xml| {
                xml.text("cbc:ID", &preceding.number);
                xml.text("cbc:IssueDate", preceding.issued_on.to_string());
            });
        });
    }
    xml.group("cac:ContractDocumentReference", |xml| xml.optional("cbc:ID", en16931::contract(document)));
    if let Some(items) = &document.items {
        xml.group("cac:AdditionalDocumentReference", |xml| {
            xml.text("cbc:ID", &items.file);
            xml.text("cbc:DocumentDescription", en16931::items_description(items));
        });
    }
}

fn period(xml: &mut Xml, period: Period) {
    xml.group("cac:InvoicePeriod", |xml| {
        xml.text("cbc:StartDate", period.first.to_string());
        xml.text("cbc:EndDate", period.last.to_string());
    });
}

fn party(xml: &mut Xml, document: &Document, party: &Party, profile: Profile) {
    xml.group("cac:Party", |xml| {
        if let Some(endpoint) = &party.endpoint {
            xml.text_with("cbc:EndpointID", &[("schemeID", &endpoint.scheme)], &endpoint.address);
        }
        xml.group("cac:PartyName", |xml| xml.optional("cbc:Name", party.trading_name.as_ref()));
        let address = &party.address;
        xml.group("cac:PostalAddress", |xml| {
            xml.text("cbc:StreetName", &address.street);
            xml.optional("cbc:AdditionalStreetName", address.extra.as_ref());
            xml.text("cbc:CityName", &address.city);
            xml.text("cbc:PostalZone", &address.postcode);
            xml.optional("cbc:CountrySubentity", address.region.as_ref());
            xml.group("cac:Country", |xml| xml.text("cbc:IdentificationCode", &address.country));
        });
        for (number, scheme) in
            [(en16931::vat_id(document, party), "VAT"), (en16931::tax_number(document, party), "FC")]
        {
            if let Some(number) = number {
                xml.group("cac:PartyTaxScheme", |xml| {
                    xml.text("cbc:CompanyID", number);
                    xml.group("cac:TaxScheme", |xml| xml.text("cbc:ID", scheme));
                });
            }
        }
        xml.group("cac:PartyLegalEntity", |xml| {
            xml.text("cbc:RegistrationName", &party.name);
            let scheme = profile.register(&address.country).map(|it| ("schemeID", it));
            xml.text_with(
                "cbc:CompanyID",
                scheme.as_slice(),
                party.registration.as_deref().unwrap_or_default(),
            );
        });
        if let Some(contact) = &party.contact {
            xml.group("cac:Contact", |xml| {
                xml.text("cbc:Name", &contact.name);
                xml.text("cbc:Telephone", &contact.phone);
                xml.text("cbc:ElectronicMail", &contact.email);
            });
        }
    });
}

fn payment(xml: &mut Xml, document: &Document) {
    let Payment { due_on, terms, account } = &document.payment;
    // An invoice has an element of its own for the date.
    let credit = document.kind == Kind::CreditNote;
    if let Some(means) = en16931::payment_means(document) {
        xml.group("cac:PaymentMeans", |xml| {
            xml.text("cbc:PaymentMeansCode", means);
            xml.optional("cbc:PaymentDueDate", due_on.filter(|_| credit).map(|it| it.to_string()));
            xml.text("cbc:PaymentID", &document.number);
            if let Some(account) = account {
                xml.group("cac:PayeeFinancialAccount", |xml| {
                    xml.text("cbc:ID", account.number.replace(' ', ""));
                    xml.text("cbc:Name", &account.holder);
                    xml.group("cac:FinancialInstitutionBranch", |xml| {
                        xml.optional("cbc:ID", account.bic.as_ref());
                    });
                });
            }
        });
    }
    xml.group("cac:PaymentTerms", |xml| xml.text("cbc:Note", terms));
}

fn adjustment(
    xml: &mut Xml,
    adjustment: &Adjustment,
    currency: Currency,
    vat: Option<Vat>,
    profile: Profile,
) {
    let share = adjustment.share.filter(|_| !profile.refuses_rounding(currency));
    xml.group("cac:AllowanceCharge", |xml| {
        xml.text("cbc:ChargeIndicator", if adjustment.effect == Effect::Charge { "true" } else { "false" });
        xml.optional("cbc:AllowanceChargeReasonCode", adjustment.reason_code.as_ref());
        xml.text("cbc:AllowanceChargeReason", &adjustment.reason);
        xml.optional("cbc:MultiplierFactorNumeric", share.map(|it| it.percent.to_string()));
        money(xml, "cbc:Amount", adjustment.amount, currency);
        if let Some(share) = share {
            money(xml, "cbc:BaseAmount", share.of, currency);
        }
        if let Some(vat) = vat {
            category(xml, "cac:TaxCategory", vat);
        }
    });
}

fn taxes(xml: &mut Xml, totals: &Totals, currency: Currency, other: Option<&TaxCurrency>) {
    xml.group("cac:TaxTotal", |xml| {
        money(xml, "cbc:TaxAmount", totals.tax, currency);
        for total in &totals.vat {
            xml.group("cac:TaxSubtotal", |xml| {
                money(xml, "cbc:TaxableAmount", total.taxable, currency);
                money(xml, "cbc:TaxAmount", total.tax, currency);
                xml.group("cac:TaxCategory", |xml| {
                    xml.text("cbc:ID", total.vat.category.code());
                    // Also the zero of category O: German rules want a rate in every breakdown (BR-DE-14).
                    xml.text("cbc:Percent", total.vat.rate.to_string());
                    xml.optional("cbc:TaxExemptionReasonCode", total.vat.category.exemption_code());
                    xml.optional("cbc:TaxExemptionReason", total.reason.as_ref());
                    xml.group("cac:TaxScheme", |xml| xml.text("cbc:ID", "VAT"));
                });
            });
        }
    });
    if let Some(other) = other {
        xml.group("cac:TaxTotal", |xml| money(xml, "cbc:TaxAmount", other.tax, other.currency));
    }
}

fn category(xml: &mut Xml, name: &str, vat: Vat) {
    xml.group(name, |xml| {
        xml.text("cbc:ID", vat.category.code());
        xml.optional("cbc:Percent", vat.percent());
        xml.group("cac:TaxScheme", |xml| xml.text("cbc:ID", "VAT"));
    });
}

fn totals(xml: &mut Xml, totals: &Totals, paid: Amount, currency: Currency) {
    xml.group("cac:LegalMonetaryTotal", |xml| {
        money(xml, "cbc:LineExtensionAmount", totals.lines, currency);
        money(xml, "cbc:TaxExclusiveAmount", totals.net, currency);
        money(xml, "cbc:TaxInclusiveAmount", totals.gross, currency);
        for (name, amount) in [
            ("cbc:AllowanceTotalAmount", totals.allowances),
            ("cbc:ChargeTotalAmount", totals.charges),
            ("cbc:PrepaidAmount", paid),
        ] {
            if amount != Amount(0) {
                money(xml, name, amount, currency);
            }
        }
        money(xml, "cbc:PayableAmount", totals.payable, currency);
    });
}

fn line(xml: &mut Xml, line: &Line, kind: Kind, currency: Currency, profile: Profile) {
    let (name, quantity) = match kind {
        Kind::Invoice | Kind::Preview => ("cac:InvoiceLine", "cbc:InvoicedQuantity"),
        Kind::CreditNote => ("cac:CreditNoteLine", "cbc:CreditedQuantity"),
    };
    let unit = [("unitCode", line.unit.code())];
    xml.group(name, |xml| {
        xml.text("cbc:ID", &line.id);
        xml.text_with(quantity, &unit, line.quantity.to_string());
        money(xml, "cbc:LineExtensionAmount", line.net, currency);
        if let Some(days) = line.period {
            period(xml, days);
        }
        for it in &line.adjustments {
            adjustment(xml, it, currency, None, profile);
        }
        if profile.refuses_rounding(currency) {
            rounding(xml, line, currency);
        }
        xml.group("cac:Item", |xml| {
            xml.optional("cbc:Description", line.description.as_ref());
            xml.text("cbc:Name", &line.name);
            category(xml, "cac:ClassifiedTaxCategory", line.vat);
            for (name, value) in en16931::attributes(line) {
                property(xml, name, &value);
            }
        });
        xml.group("cac:Price", |xml| {
            xml.text_with("cbc:PriceAmount", &[("currencyID", currency.code())], line.price.to_string());
            if line.per != Decimal::whole(1) {
                xml.text_with("cbc:BaseQuantity", &unit, line.per.to_string());
            }
        });
    });
}

/// States what rounding to a whole unit of the currency added to a line or took off, to two places.
fn rounding(xml: &mut Xml, line: &Line, currency: Currency) {
    let product = |places| line.quantity.times_over(line.price, line.per, places);
    let hundredths =
        product(0).zip(product(2)).and_then(|(whole, fine)| whole.checked_mul(100)?.checked_sub(fine));
    let Some(hundredths) = hundredths.filter(|it| *it != 0) else { return };
    xml.group("cac:AllowanceCharge", |xml| {
        xml.text("cbc:ChargeIndicator", if hundredths > 0 { "true" } else { "false" });
        xml.text("cbc:AllowanceChargeReason", "Rounding");
        xml.text_with("cbc:Amount", &[("currencyID", currency.code())], Amount(hundredths.abs()).plain(2));
    });
}

fn property(xml: &mut Xml, name: &str, value: &str) {
    xml.group("cac:AdditionalItemProperty", |xml| {
        xml.text("cbc:Name", name);
        xml.text("cbc:Value", value);
    });
}

fn money(xml: &mut Xml, name: &str, amount: Amount, currency: Currency) {
    xml.text_with(name, &[("currencyID", currency.code())], en16931::amount(amount, currency));
}

impl Profile {
    /// What `CustomizationID` and `ProfileID` say.
    fn ids(self) -> (&'static str, Option<&'static str>) {
        let billing = "urn:fdc:peppol.eu:2017:poacc:billing:01:1.0";
        match self {
            Profile::En16931 => (en16931::SPECIFICATION, None),
            Profile::Peppol => {
                ("urn:cen.eu:en16931:2017#compliant#urn:fdc:peppol.eu:2017:poacc:billing:3.0", Some(billing))
            }
            Profile::XRechnung => {
                ("urn:cen.eu:en16931:2017#compliant#urn:xeinkauf.de:kosit:xrechnung_3.0", Some(billing))
            }
        }
    }

    /// Whether amounts rounded to the currency's smallest unit can break the profile, which allows a product to be 0.02 off
    /// (PEPPOL-EN16931-R040, R120).
    fn refuses_rounding(self, currency: Currency) -> bool {
        self != Profile::En16931 && currency.places() == 0
    }

    /// The ISO 6523 code of a country's register of companies, where Peppol's national rules require it (DK-R-014, IS-R-002, NL-R-003).
    fn register(self, country: &str) -> Option<&'static str> {
        match (self, country) {
            (Profile::Peppol, "DK") => Some("0184"),
            (Profile::Peppol, "IS") => Some("0196"),
            (Profile::Peppol, "NL") => Some("0106"),
            _ => None,
        }
    }

    fn lacks(self, document: &Document) -> Vec<Broken> {
        let (seller, buyer) = (&document.seller, &document.buyer);
        let contact = seller.contact.as_ref();
        let said = |it: Option<&String>| it.is_some_and(|it| !it.trim().is_empty());
        let german = [
            (
                "BR-DE-1",
                "the payment",
                document.payment.account.is_some() || document.kind == Kind::CreditNote,
                "an account",
            ),
            ("BR-DE-3", "the seller", said(Some(&seller.address.city)), "a town"),
            ("BR-DE-4", "the seller", said(Some(&seller.address.postcode)), "a postal code"),
            ("BR-DE-5", "the seller", said(contact.map(|it| &it.name)), "the name of a contact"),
            ("BR-DE-6", "the seller", said(contact.map(|it| &it.phone)), "the phone number of a contact"),
            ("BR-DE-7", "the seller", said(contact.map(|it| &it.email)), "the e-mail address of a contact"),
            ("BR-DE-8", "the buyer", said(Some(&buyer.address.city)), "a town"),
            ("BR-DE-9", "the buyer", said(Some(&buyer.address.postcode)), "a postal code"),
            ("BR-DE-15", "the document", said(document.buyer_reference.as_ref()), "the buyer's reference"),
        ];
        let reference = said(document.buyer_reference.as_ref()) || said(document.order.as_ref());
        let peppol = [
            ("PEPPOL-EN16931-R003", "the document", reference, "the buyer's reference or order"),
            ("PEPPOL-EN16931-R010", "the buyer", buyer.endpoint.is_some(), "an electronic address"),
            ("PEPPOL-EN16931-R020", "the seller", seller.endpoint.is_some(), "an electronic address"),
        ];
        let asked: Vec<_> = match self {
            Profile::En16931 => Vec::new(),
            // Peppol includes the German rules for invoices within Germany.
            Profile::Peppol if seller.address.country != "DE" || buyer.address.country != "DE" => {
                peppol.into()
            }
            Profile::Peppol | Profile::XRechnung => german.into_iter().chain(peppol).collect(),
        };
        let lacking = asked.into_iter().filter(|(_, _, there, _)| !there);
        lacking
            .map(|(rule, place, _, what)| Broken {
                rule,
                place: place.to_owned(),
                problem: format!("it lacks {what}"),
            })
            .collect()
    }
}
