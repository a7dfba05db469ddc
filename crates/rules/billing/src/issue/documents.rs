//! Issued invoices and credit notes, folded from the billing log.

use std::collections::BTreeMap;

use super::payment::Payment;
use trunkline_model::facts::{BillingFact, InvoiceLine, IssuedDocument, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{
    CompanyId, ContactId, Currency, DisputeId, EventId, InvoiceId, SellerId, Timestamp,
};

/// An issued invoice or credit note. Its content never changes; an invoice's credited amounts do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Document {
    pub invoice_id: InvoiceId,
    pub company_id: CompanyId,
    /// The invoice that it corrects; `None` for an invoice.
    pub corrects: Option<InvoiceId>,
    /// Its number in the series of its seller.
    pub number: u64,
    pub issued_at: Timestamp,
    pub currency: Currency,
    /// Whether this credit note cancels its invoice on request. Other credit notes are irrevocable refunds, even if they cover
    /// the whole invoice.
    pub cancellation: bool,
    /// The sum of its lines, in micro-units; on a credit note, the credited amount.
    pub net_micros: i64,
    pub item_count: u64,
    pub says: Box<IssuedDocument>,
    /// The credit notes that correct it, in the order of their numbers.
    pub credit_notes: Vec<InvoiceId>,
    pub cancelled: bool,
    /// The total of its credit notes, with VAT, in micro-units.
    pub credited_micros: i64,
    /// The dispute that this credit note answers.
    pub dispute_id: Option<DisputeId>,
    /// The one contact that this credit note credits.
    pub contact_id: Option<ContactId>,
    /// The cancelled invoice of the same month that this one replaces.
    pub replaces: Option<InvoiceId>,
    /// The invoice that replaces this cancelled one.
    pub replacement: Option<InvoiceId>,
    /// Its payment, once the operator has marked it as paid, or the invoice that it replaces.
    pub payment: Option<Payment>,
    /// The amount of that payment, with VAT, in micro-units.
    pub paid_micros: i64,
    /// How often it was marked as paid or unpaid.
    pub payment_mark_count: u64,
    /// The credited amount of each line, before VAT.
    credited: BTreeMap<String, i64>,
}

impl Document {
    /// The amount payable or credited, with VAT, in micro-units.
    pub fn total_micros(&self) -> i64 {
        self.net_micros.saturating_add(self.says.tax_micros)
    }

    /// Whether an act of services rendered goes with it.
    pub fn has_act(&self) -> bool {
        self.corrects.is_none() && self.says.seller.party.russian()
    }

    pub fn line(&self, line_id: &str) -> Option<&InvoiceLine> {
        self.says.lines.iter().find(|it| it.line_id == line_id)
    }

    /// The credited amount of a line, before VAT, in micro-units.
    pub fn credited_of(&self, line: &InvoiceLine) -> i64 {
        self.credited.get(&line.line_id).copied().unwrap_or_default()
    }

    /// The uncredited amount of a line, before VAT, in micro-units.
    pub fn left_of(&self, line: &InvoiceLine) -> i64 {
        line.amount_micros.saturating_sub(self.credited_of(line))
    }
}

/// The fold of all issued documents. If several facts carry a document's id, the first wins.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Documents {
    documents: BTreeMap<InvoiceId, Document>,
    by_company: BTreeMap<CompanyId, Vec<InvoiceId>>,
    last_numbers: BTreeMap<SellerId, u64>,
    /// Disputes with their contacts, by the fact that opened them, which a credit note names as its cause.
    causes: BTreeMap<EventId, (DisputeId, Option<ContactId>)>,
}

impl Projection for Documents {
    type Event = Recorded<BillingFact>;

    fn fold(&mut self, event: &Self::Event) {
        if let BillingFact::DisputeOpened { dispute_id, contact_id, .. }
        | BillingFact::ChargeDisputed { dispute_id, contact_id, .. } = &event.fact
        {
            self.causes.insert(event.meta.event_id.clone(), (dispute_id.clone(), contact_id.clone()));
        }
        self.apply(&event.fact, event.meta.occurred_at);
    }
}

impl Documents {
    /// Folds a fact that need not be recorded yet.
    pub(crate) fn apply(&mut self, fact: &BillingFact, issued_at: Timestamp) {
        // A fact without the document's content is skipped. Only the samples of the first schemas lack it.
        let document = match fact {
            BillingFact::InvoiceIssued {
                invoice_id,
                company_id,
                number,
                currency,
                total,
                item_count,
                document: Some(says),
                ..
            } => Document {
                currency: *currency,
                net_micros: total.micros,
                item_count: *item_count,
                ..issued(invoice_id, company_id, None, *number, issued_at, says, total.currency)
            },
            BillingFact::CreditNoteIssued {
                invoice_id,
                corrects,
                company_id,
                number,
                total,
                cause,
                document: Some(says),
            } => {
                let (dispute_id, contact_id) =
                    cause.as_ref().and_then(|it| self.causes.get(it)).cloned().unzip();
                Document {
                    cancellation: says.request_key.is_empty() && cause.is_none(),
                    net_micros: total.micros.saturating_neg(),
                    dispute_id,
                    contact_id: contact_id.flatten(),
                    ..issued(invoice_id, company_id, Some(corrects), *number, issued_at, says, total.currency)
                }
            }
            BillingFact::InvoicePaymentMarked { invoice_id, number, paid_on, reference, .. } => {
                let payment = Payment { paid_on: paid_on.clone(), reference: reference.clone() };
                return self.mark(invoice_id, *number, (!paid_on.is_empty()).then_some(payment));
            }
            _ => return,
        };
        self.take(document);
    }
}

fn issued(
    invoice_id: &InvoiceId,
    company_id: &CompanyId,
    corrects: Option<&InvoiceId>,
    number: u64,
    issued_at: Timestamp,
    says: &IssuedDocument,
    currency: Currency,
) -> Document {
    Document {
        invoice_id: invoice_id.clone(),
        company_id: company_id.clone(),
        corrects: corrects.cloned(),
        number,
        issued_at,
        currency,
        cancellation: false,
        net_micros: 0,
        item_count: 0,
        says: Box::new(says.clone()),
        credit_notes: Vec::new(),
        cancelled: false,
        credited_micros: 0,
        dispute_id: None,
        contact_id: None,
        replaces: None,
        replacement: None,
        payment: None,
        paid_micros: 0,
        payment_mark_count: 0,
        credited: BTreeMap::new(),
    }
}

impl Documents {
    /// The amount of a payment: the invoice's total less the credit notes that were issued up to its day.
    pub(super) fn paid_micros(&self, invoice: &Document, payment: Option<&Payment>) -> i64 {
        let Some(payment) = payment else { return 0 };
        let notes = invoice.credit_notes.iter().filter_map(|it| self.documents.get(it));
        let credits = notes.filter(|it| it.says.issued_on <= payment.paid_on).map(Document::total_micros);
        credits.fold(invoice.total_micros(), i64::saturating_sub).max(0)
    }

    fn mark(&mut self, invoice_id: &InvoiceId, number: u64, payment: Option<Payment>) {
        let Some(invoice) = self.documents.get(invoice_id).filter(|it| it.payment_mark_count < number) else {
            return;
        };
        let paid_micros = self.paid_micros(invoice, payment.as_ref());
        let mut next = Some(invoice_id.clone());
        // Replacements without a mark of their own follow.
        while let Some(invoice) = next.and_then(|it| self.documents.get_mut(&it)) {
            if invoice.invoice_id == *invoice_id {
                invoice.payment_mark_count = number;
            } else if invoice.payment_mark_count > 0 {
                break;
            }
            (invoice.payment, invoice.paid_micros) = (payment.clone(), paid_micros);
            next = invoice.replacement.clone();
        }
    }

    /// Links a new invoice with the last one of its month, and takes over the payment.
    fn replace(&mut self, invoice: &mut Document) {
        let same = |it: &&Document| it.corrects.is_none() && it.says.month == invoice.says.month;
        let last =
            self.of_company(&invoice.company_id).rfind(same).filter(|it| it.currency == invoice.currency);
        let Some(last) = last.map(|it| it.invoice_id.clone()).and_then(|it| self.documents.get_mut(&it))
        else {
            return;
        };
        last.replacement = Some(invoice.invoice_id.clone());
        invoice.replaces = Some(last.invoice_id.clone());
        (invoice.payment, invoice.paid_micros) = (last.payment.clone(), last.paid_micros);
    }

    fn take(&mut self, mut document: Document) {
        if self.documents.contains_key(&document.invoice_id) {
            return;
        }
        if document.corrects.is_none() {
            self.replace(&mut document);
        }
        let last = self.last_numbers.entry(document.says.seller.seller_id.clone()).or_default();
        *last = document.number.max(*last);
        if let Some(invoice) = document.corrects.as_ref().and_then(|it| self.documents.get_mut(it)) {
            invoice.credit_notes.push(document.invoice_id.clone());
            invoice.cancelled |= document.says.cancelling;
            invoice.credited_micros = invoice.credited_micros.saturating_add(document.total_micros());
            for line in &document.says.lines {
                let credited = invoice.credited.entry(line.line_id.clone()).or_default();
                *credited = credited.saturating_add(line.amount_micros);
            }
        }
        let of_company = self.by_company.entry(document.company_id.clone()).or_default();
        of_company.push(document.invoice_id.clone());
        self.documents.insert(document.invoice_id.clone(), document);
    }

    /// A company's document; `None` if it belongs to another company.
    pub fn get(&self, company_id: &CompanyId, invoice_id: &InvoiceId) -> Option<&Document> {
        self.documents.get(invoice_id).filter(|it| it.company_id == *company_id)
    }

    /// The documents of a company, in the order in which they were issued.
    pub fn of_company(&self, company_id: &CompanyId) -> impl DoubleEndedIterator<Item = &Document> {
        let of_company = self.by_company.get(company_id).into_iter().flatten();
        of_company.filter_map(|it| self.documents.get(it))
    }

    pub fn standing(&self, company_id: &CompanyId) -> impl DoubleEndedIterator<Item = &Document> {
        self.of_company(company_id).filter(|it| it.corrects.is_none() && !it.cancelled)
    }

    pub fn invoice_of(&self, company_id: &CompanyId, month: &str) -> Option<&Document> {
        self.standing(company_id).find(|it| it.says.month == month)
    }

    /// Raises a seller's last number to at least `number`: other companies' documents may not be loaded here.
    pub fn reach(&mut self, seller_id: &SellerId, number: u64) {
        let last = self.last_numbers.entry(seller_id.clone()).or_default();
        *last = number.max(*last);
    }

    /// The number that the next document of a seller gets, from 1.
    pub fn next_number(&self, seller_id: &SellerId) -> u64 {
        self.last_numbers.get(seller_id).copied().unwrap_or_default() + 1
    }
}
