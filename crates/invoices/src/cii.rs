//! Writes a document as EN 16931 XML in the syntax of the UN/CEFACT Cross Industry Invoice, which Factur-X and ZUGFeRD embed in a PDF.
//!
//! The order of the elements is that of the schema of the Factur-X profile EN 16931.

use jiff::civil::Date;

use crate::check::{Refused, looks_like_iban};
use crate::en16931::{self, amount};
use crate::xml::Xml;
use crate::{
    Adjustment, Amount, Checked, Currency, Decimal, Document, Effect, Kind, Line, Party, Period, Vat,
};

const NAMESPACES: [(&str, &str); 4] = [
    ("xmlns:rsm", "urn:un:unece:uncefact:data:standard:CrossIndustryInvoice:100"),
    ("xmlns:ram", "urn:un:unece:uncefact:data:standard:ReusableAggregateBusinessInformationEntity:100"),
    ("xmlns:qdt", "urn:un:unece:uncefact:data:standard:QualifiedDataType:100"),
    ("xmlns:udt", "urn:un:unece:uncefact:data:standard:UnqualifiedDataType:100"),
];

/// `CCYYMMDD`, by UNTDID 2379.
const DATE_FORMAT: [(&str, &str); 1] = [("format", "102")];

/// The document as XML.
///
/// # Errors
/// When it is not issued, or an amount has more than two places after the point.
pub fn write(document: Checked<'_>) -> Result<String, Refused> {
    let broken = en16931::inexpressible(&document);
    if !broken.is_empty() {
        return Err(Refused(broken));
    }
    Ok(Xml::document("rsm:CrossIndustryInvoice", &NAMESPACES, |xml| {
        xml.group("rsm:ExchangedDocumentContext", |xml| {
            xml.group("ram:GuidelineSpecifiedDocumentContextParameter", |xml| {
                xml.text("ram:ID", en16931::SPECIFICATION)
            });
        });
        xml.group("rsm:ExchangedDocument", |xml| {
            xml.text("ram:ID", &document.number);
            xml.text("ram:TypeCode", if document.kind == Kind::CreditNote { "381" } else { "380" });
            date(xml, "ram:IssueDateTime", document.issued_on);
            xml.group("ram:IncludedNote", |xml| xml.text("ram:Content", en16931::note(&document)));
        });
        xml.group("rsm:SupplyChainTradeTransaction", |xml| {
            for it in &document.lines {
                xml.group("ram:IncludedSupplyChainTradeLineItem", |xml| line(xml, it, document.currency));
            }
            xml.group("ram:ApplicableHeaderTradeAgreement", |xml| agreement(xml, &document));
            // The schema requires the group. A continuous service is supplied when its period ends.
            xml.group("ram:ApplicableHeaderTradeDelivery", |xml| {
                xml.group("ram:ActualDeliverySupplyChainEvent", |xml| {
                    date(xml, "ram:OccurrenceDateTime", document.period.last)
                });
            });
            xml.group("ram:ApplicableHeaderTradeSettlement", |xml| settlement(xml, &document));
        });
    }))
}

fn line(xml: &mut Xml, line: &Line, currency: Currency) {
    let unit = [("unitCode", line.unit.code())];
    xml.group("ram:AssociatedDocumentLineDocument", |xml| xml.text("ram:LineID", &line.id));
    xml.group("ram:SpecifiedTradeProduct", |xml| {
        xml.text("ram:Name", &line.name);
        xml.optional("ram:Description", line.description.as_ref());
        for (name, value) in en16931::attributes(line) {
            xml.group("ram:ApplicableProductCharacteristic", |xml| {
                xml.text("ram:Description", name);
                xml.text("ram:Value", value);
            });
        }
    });
    xml.group("ram:SpecifiedLineTradeAgreement", |xml| {
        xml.group("ram:NetPriceProductTradePrice", |xml| {
            xml.text("ram:ChargeAmount", line.price.to_string());
            if line.per != Decimal::whole(1) {
                xml.text_with("ram:BasisQuantity", &unit, line.per.to_string());
            }
        });
    });
    xml.group("ram:SpecifiedLineTradeDelivery", |xml| {
        xml.text_with("ram:BilledQuantity", &unit, line.quantity.to_string())
    });
    xml.group("ram:SpecifiedLineTradeSettlement", |xml| {
        category(xml, "ram:ApplicableTradeTax", line.vat);
        if let Some(days) = line.period {
            period(xml, days);
        }
        for it in &line.adjustments {
            adjustment(xml, it, currency, None);
        }
        xml.group("ram:SpecifiedTradeSettlementLineMonetarySummation", |xml| {
            xml.text("ram:LineTotalAmount", amount(line.net, currency));
        });
    });
}

fn agreement(xml: &mut Xml, document: &Document) {
    xml.optional("ram:BuyerReference", document.buyer_reference.as_ref());
    xml.group("ram:SellerTradeParty", |xml| party(xml, document, &document.seller));
    xml.group("ram:BuyerTradeParty", |xml| party(xml, document, &document.buyer));
    for (name, id) in [
        ("ram:BuyerOrderReferencedDocument", document.order.as_ref()),
        ("ram:ContractReferencedDocument", en16931::contract(document)),
    ] {
        xml.group(name, |xml| xml.optional("ram:IssuerAssignedID", id));
    }
    if let Some(items) = &document.items {
        xml.group("ram:AdditionalReferencedDocument", |xml| {
            xml.text("ram:IssuerAssignedID", &items.file);
            // A related document, by UNTDID 1001.
            xml.text("ram:TypeCode", "916");
            xml.text("ram:Name", en16931::items_description(items));
        });
    }
}

fn party(xml: &mut Xml, document: &Document, party: &Party) {
    xml.text("ram:Name", &party.name);
    xml.group("ram:SpecifiedLegalOrganization", |xml| {
        xml.optional("ram:ID", party.registration.as_ref());
        xml.optional("ram:TradingBusinessName", party.trading_name.as_ref());
    });
    if let Some(contact) = &party.contact {
        xml.group("ram:DefinedTradeContact", |xml| {
            xml.text("ram:PersonName", &contact.name);
            xml.group("ram:TelephoneUniversalCommunication", |xml| {
                xml.text("ram:CompleteNumber", &contact.phone)
            });
            xml.group("ram:EmailURIUniversalCommunication", |xml| xml.text("ram:URIID", &contact.email));
        });
    }
    let address = &party.address;
    xml.group("ram:PostalTradeAddress", |xml| {
        xml.text("ram:PostcodeCode", &address.postcode);
        xml.text("ram:LineOne", &address.street);
        xml.optional("ram:LineTwo", address.extra.as_ref());
        xml.text("ram:CityName", &address.city);
        xml.text("ram:CountryID", &address.country);
        xml.optional("ram:CountrySubDivisionName", address.region.as_ref());
    });
    if let Some(endpoint) = &party.endpoint {
        xml.group("ram:URIUniversalCommunication", |xml| {
            xml.text_with("ram:URIID", &[("schemeID", &endpoint.scheme)], &endpoint.address);
        });
    }
    for (number, scheme) in
        [(en16931::vat_id(document, party), "VA"), (en16931::tax_number(document, party), "FC")]
    {
        if let Some(number) = number {
            xml.group("ram:SpecifiedTaxRegistration", |xml| {
                xml.text_with("ram:ID", &[("schemeID", scheme)], number)
            });
        }
    }
}

fn settlement(xml: &mut Xml, document: &Document) {
    let currency = document.currency;
    xml.text("ram:PaymentReference", &document.number);
    xml.optional("ram:TaxCurrencyCode", document.tax_currency.as_ref().map(|it| it.currency.code()));
    xml.text("ram:InvoiceCurrencyCode", currency.code());
    xml.group("ram:SpecifiedTradeSettlementPaymentMeans", |xml| payment_means(xml, document));
    for total in &document.totals.vat {
        xml.group("ram:ApplicableTradeTax", |xml| {
            xml.text("ram:CalculatedAmount", amount(total.tax, currency));
            xml.text("ram:TypeCode", "VAT");
            xml.optional("ram:ExemptionReason", total.reason.as_ref());
            xml.text("ram:BasisAmount", amount(total.taxable, currency));
            xml.text("ram:CategoryCode", total.vat.category.code());
            xml.optional("ram:ExemptionReasonCode", total.vat.category.exemption_code());
            xml.optional("ram:RateApplicablePercent", total.vat.percent());
        });
    }
    period(xml, document.period);
    for it in &document.adjustments {
        adjustment(xml, it, currency, Some(it.vat));
    }
    xml.group("ram:SpecifiedTradePaymentTerms", |xml| {
        xml.text("ram:Description", &document.payment.terms);
        if let Some(due_on) = document.payment.due_on {
            date(xml, "ram:DueDateDateTime", due_on);
        }
    });
    xml.group("ram:SpecifiedTradeSettlementHeaderMonetarySummation", |xml| totals(xml, document));
    for preceding in &document.preceding {
        xml.group("ram:InvoiceReferencedDocument", |xml| {
            xml.text("ram:IssuerAssignedID", &preceding.number);
            xml.group("ram:FormattedIssueDateTime", |xml| {
                xml.text_with("qdt:DateTimeString", &DATE_FORMAT, digits(preceding.issued_on));
            });
        });
    }
}

fn payment_means(xml: &mut Xml, document: &Document) {
    xml.optional("ram:TypeCode", en16931::payment_means(document));
    let Some(account) = &document.payment.account else { return };
    let (number, iban) = (account.number.replace(' ', ""), looks_like_iban(&account.number));
    xml.group("ram:PayeePartyCreditorFinancialAccount", |xml| {
        xml.optional("ram:IBANID", iban.then_some(&number));
        xml.text("ram:AccountName", &account.holder);
        xml.optional("ram:ProprietaryID", (!iban).then_some(&number));
    });
    xml.group("ram:PayeeSpecifiedCreditorFinancialInstitution", |xml| {
        xml.optional("ram:BICID", account.bic.as_ref())
    });
}

fn totals(xml: &mut Xml, document: &Document) {
    let (totals, currency) = (&document.totals, document.currency);
    let if_any = |sum: Amount| (sum != Amount(0)).then(|| amount(sum, currency));
    // A sum is required whenever there is an allowance or charge, even of zero (BR-CO-11, BR-CO-12).
    let adjusted = |effect: Effect, sum: Amount| {
        document.adjustments.iter().any(|it| it.effect == effect).then(|| amount(sum, currency))
    };
    xml.text("ram:LineTotalAmount", amount(totals.lines, currency));
    xml.optional("ram:ChargeTotalAmount", adjusted(Effect::Charge, totals.charges));
    xml.optional("ram:AllowanceTotalAmount", adjusted(Effect::Allowance, totals.allowances));
    xml.text("ram:TaxBasisTotalAmount", amount(totals.net, currency));
    let other = document.tax_currency.as_ref().map(|it| (it.tax, it.currency));
    for (tax, currency) in std::iter::once((totals.tax, currency)).chain(other) {
        xml.text_with("ram:TaxTotalAmount", &[("currencyID", currency.code())], amount(tax, currency));
    }
    xml.text("ram:GrandTotalAmount", amount(totals.gross, currency));
    xml.optional("ram:TotalPrepaidAmount", if_any(document.paid));
    xml.text("ram:DuePayableAmount", amount(totals.payable, currency));
}

fn adjustment(xml: &mut Xml, adjustment: &Adjustment, currency: Currency, vat: Option<Vat>) {
    xml.group("ram:SpecifiedTradeAllowanceCharge", |xml| {
        xml.group("ram:ChargeIndicator", |xml| {
            xml.text("udt:Indicator", if adjustment.effect == Effect::Charge { "true" } else { "false" });
        });
        if let Some(share) = adjustment.share {
            xml.text("ram:CalculationPercent", share.percent.to_string());
            xml.text("ram:BasisAmount", amount(share.of, currency));
        }
        xml.text("ram:ActualAmount", amount(adjustment.amount, currency));
        xml.optional("ram:ReasonCode", adjustment.reason_code.as_ref());
        xml.text("ram:Reason", &adjustment.reason);
        if let Some(vat) = vat {
            category(xml, "ram:CategoryTradeTax", vat);
        }
    });
}

fn category(xml: &mut Xml, name: &str, vat: Vat) {
    xml.group(name, |xml| {
        xml.text("ram:TypeCode", "VAT");
        xml.text("ram:CategoryCode", vat.category.code());
        xml.optional("ram:RateApplicablePercent", vat.percent());
    });
}

fn period(xml: &mut Xml, period: Period) {
    xml.group("ram:BillingSpecifiedPeriod", |xml| {
        date(xml, "ram:StartDateTime", period.first);
        date(xml, "ram:EndDateTime", period.last);
    });
}

fn date(xml: &mut Xml, name: &str, date: Date) {
    xml.group(name, |xml| xml.text_with("udt:DateTimeString", &DATE_FORMAT, digits(date)));
}

fn digits(date: Date) -> String {
    format!("{:04}{:02}{:02}", date.year(), date.month(), date.day())
}
