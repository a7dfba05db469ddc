//! Disputes: a company objects to a line of an invoice, or to one contact on it, and the operator answers.
//!
//! A month can be disputed before it is invoiced. The dispute moves to the invoice when that is issued, and a credit granted by
//! then is issued with it as a credit note ([`credit_granted`]). VAT and corrections therefore treat all credits alike. An open
//! dispute of a cancelled invoice goes back to its month, and so reaches the invoice that replaces it.

mod decisions;
mod evidence;

pub use decisions::{DisputeInputs, answer, credit_granted, disputed_month, object, withdraw};
pub use evidence::{evidence, late_items};

use std::collections::BTreeMap;

use trunkline_model::facts::{BillingFact, RatedItem, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{
    CompanyId, ContactId, DisputeId, EventId, InvoiceId, Money, Month, Timestamp,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DisputeClaim {
    pub target: DisputeTarget,
    pub line_id: String,
    /// One contact on the line; `None` for the whole line.
    pub contact_id: Option<ContactId>,
    /// Why, in the company's words.
    pub claim: String,
    /// The claimed amount, before VAT, in micro-units; zero claims the full amount.
    pub claimed_micros: i64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DisputeTarget {
    Invoice(InvoiceId),
    /// The charges of a month that has no invoice yet.
    Month(Month),
}

impl DisputeTarget {
    pub fn invoice_id(&self) -> Option<&InvoiceId> {
        match self {
            Self::Invoice(invoice_id) => Some(invoice_id),
            Self::Month(_) => None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DisputeState {
    /// The operator has to answer.
    Open,
    Accepted,
    PartlyAccepted,
    /// Nothing is.
    Refused,
    Withdrawn,
}

/// A dispute, with a snapshot of its evidence and its outcome.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Dispute {
    pub dispute_id: DisputeId,
    pub company_id: CompanyId,
    /// The claim; here `claimed_micros` is always the actual amount.
    pub objection: DisputeClaim,
    pub claimed: Money,
    /// The first of the disputed items.
    pub evidence: Vec<RatedItem>,
    pub evidence_count: u64,
    pub opened_at: Timestamp,
    pub opened_by: EventId,
    pub state: DisputeState,
    pub closed_at: Option<Timestamp>,
    /// The operator's answer; empty until given.
    pub answer: String,
    /// The credited amount, before VAT, in micro-units. It is less than was granted if the charge fell before its invoice.
    pub credited_micros: i64,
    pub credit_note_id: Option<InvoiceId>,
}

impl DisputeClaim {
    /// The month that the line corrects, if it is a correction, and the id that the line has on that month's own invoice.
    fn corrected(&self) -> Option<(Month, &str)> {
        let (month, line_id) = self.line_id.split_once('/')?;
        Some((Month::parse(month)?, line_id))
    }

    fn own_line_id(&self) -> &str {
        self.corrected().map_or(&self.line_id, |(_, line_id)| line_id)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Disputes {
    disputes: BTreeMap<DisputeId, Dispute>,
    by_company: BTreeMap<CompanyId, Vec<DisputeId>>,
}

impl Projection for Disputes {
    type Event = Recorded<BillingFact>;

    fn fold(&mut self, event: &Self::Event) {
        let at = event.meta.occurred_at;
        match &event.fact {
            BillingFact::DisputeOpened {
                dispute_id,
                company_id,
                line_id,
                contact_id,
                claim,
                claimed,
                evidence,
                evidence_count,
                ..
            }
            | BillingFact::ChargeDisputed {
                dispute_id,
                company_id,
                line_id,
                contact_id,
                claim,
                claimed,
                evidence,
                evidence_count,
                ..
            } if !self.disputes.contains_key(dispute_id) => {
                let Some(target) = target_of(&event.fact) else { return };
                let objection = DisputeClaim {
                    target,
                    line_id: line_id.clone(),
                    contact_id: contact_id.clone(),
                    claim: claim.clone(),
                    claimed_micros: claimed.micros,
                };
                let dispute = Dispute {
                    dispute_id: dispute_id.clone(),
                    company_id: company_id.clone(),
                    objection,
                    claimed: *claimed,
                    evidence: evidence.clone(),
                    evidence_count: *evidence_count,
                    opened_at: at,
                    opened_by: event.meta.event_id.clone(),
                    state: DisputeState::Open,
                    closed_at: None,
                    answer: String::new(),
                    credited_micros: 0,
                    credit_note_id: None,
                };
                self.by_company.entry(company_id.clone()).or_default().push(dispute_id.clone());
                self.disputes.insert(dispute_id.clone(), dispute);
            }
            BillingFact::DisputeAnswered { dispute_id, answer, credited, credit_note_id, .. } => {
                let Some(dispute) = self.open(dispute_id) else { return };
                dispute.state = match credited.micros {
                    0 => DisputeState::Refused,
                    some if some < dispute.claimed.micros => DisputeState::PartlyAccepted,
                    _ => DisputeState::Accepted,
                };
                dispute.closed_at = Some(at);
                dispute.answer.clone_from(answer);
                dispute.credited_micros = credited.micros;
                dispute.credit_note_id.clone_from(credit_note_id);
            }
            BillingFact::DisputeWithdrawn { dispute_id, .. } => {
                let Some(dispute) = self.open(dispute_id) else { return };
                (dispute.state, dispute.closed_at) = (DisputeState::Withdrawn, Some(at));
            }
            BillingFact::InvoiceIssued { invoice_id, company_id, document: Some(says), .. } => {
                let Some(month) = Month::parse(&says.month).map(DisputeTarget::Month) else { return };
                let of_company = self.disputes.values_mut().filter(|it| it.company_id == *company_id);
                for dispute in of_company.filter(|it| it.objection.target.invoice_id().is_none()) {
                    // The corrections of a cancelled invoice are on the next one, of whichever month.
                    let claim = &dispute.objection;
                    let corrects = claim.corrected().is_some()
                        && says.lines.iter().any(|it| it.line_id == claim.line_id);
                    if claim.target == month || corrects {
                        dispute.objection.target = DisputeTarget::Invoice(invoice_id.clone());
                        // The credit note that follows says what the invoice leaves to credit.
                        dispute.credited_micros = 0;
                    }
                }
            }
            BillingFact::CreditNoteIssued { invoice_id, corrects, total, cause, document, .. } => {
                let cancelled =
                    document.as_ref().filter(|it| it.cancelling).and_then(|it| Month::parse(&it.month));
                for dispute in self.disputes.values_mut() {
                    if cause.as_ref() == Some(&dispute.opened_by) {
                        dispute.credit_note_id = Some(invoice_id.clone());
                        dispute.credited_micros = total.micros.saturating_neg();
                    } else if let Some(month) = cancelled
                        && dispute.state == DisputeState::Open
                        && dispute.objection.target.invoice_id() == Some(corrects)
                    {
                        dispute.objection.target = DisputeTarget::Month(month);
                    }
                }
            }
            _ => {}
        }
    }
}

fn target_of(opened: &BillingFact) -> Option<DisputeTarget> {
    match opened {
        BillingFact::DisputeOpened { invoice_id, .. } => Some(DisputeTarget::Invoice(invoice_id.clone())),
        BillingFact::ChargeDisputed { month, .. } => Month::parse(month).map(DisputeTarget::Month),
        _ => None,
    }
}

impl Disputes {
    fn open(&mut self, dispute_id: &DisputeId) -> Option<&mut Dispute> {
        self.disputes.get_mut(dispute_id).filter(|it| it.state == DisputeState::Open)
    }

    /// A company's dispute; `None` if it belongs to another company.
    pub fn get(&self, company_id: &CompanyId, dispute_id: &DisputeId) -> Option<&Dispute> {
        self.disputes.get(dispute_id).filter(|it| it.company_id == *company_id)
    }

    /// The disputes of a company, in the order in which they were opened.
    pub fn of_company(&self, company_id: &CompanyId) -> impl DoubleEndedIterator<Item = &Dispute> {
        let of_company = self.by_company.get(company_id).into_iter().flatten();
        of_company.filter_map(|it| self.disputes.get(it))
    }
}
