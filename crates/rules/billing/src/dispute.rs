//! Disputes: a company objects to a line of an issued invoice, or to one contact on it, and the operator answers.

use std::collections::BTreeMap;

use crate::invoice::{InvoiceError, measured_items};
use crate::issue::{
    Decision, Document, Documents, LineCredit, Note, Refused, TEXT_LEN_MAX, check_text, correctable,
    credited, issued_terms,
};
use crate::ledger::Ledger;
use crate::segments::invoiced_items;
use crate::tariff::month::Month;
use crate::terms::Terms;
use trunkline_model::facts::{BillingFact, InvoiceLine, RatedItem, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{
    CompanyId, ContactId, DisputeId, EventId, Exact, InvoiceId, Money, Timestamp,
};

/// So many items are kept as evidence.
const EVIDENCE_COUNT_MAX: usize = 1_000;
/// So many disputes of one company may be open.
const OPEN_COUNT_MAX: usize = 1_000;

/// What a company objects to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DisputeClaim {
    /// The invoice.
    pub invoice_id: InvoiceId,
    /// The line.
    pub line_id: String,
    /// One contact on it; the whole line without.
    pub contact_id: Option<ContactId>,
    /// Why, in the company's words.
    pub claim: String,
    /// What it wants back, before VAT, in micro-units; zero for all of it.
    pub claimed_micros: i64,
}

/// Where a dispute stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DisputeState {
    /// The operator has to answer.
    Open,
    /// All that was claimed is given back.
    Accepted,
    /// A part of it is.
    PartlyAccepted,
    /// Nothing is.
    Refused,
    /// The company took it back.
    Withdrawn,
}

/// An objection, with the evidence as it stood and what came of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Dispute {
    /// Its id.
    pub dispute_id: DisputeId,
    /// The company.
    pub company_id: CompanyId,
    /// To what; `claimed_micros` is the amount in any case.
    pub objection: DisputeClaim,
    /// In what it is claimed.
    pub claimed: Money,
    /// The first of the items that it is about.
    pub evidence: Vec<RatedItem>,
    /// How many items it is about.
    pub evidence_count: u64,
    /// When it was opened.
    pub opened_at: Timestamp,
    /// The fact that it was.
    pub opened_by: EventId,
    /// Where it stands.
    pub state: DisputeState,
    /// When it was answered or withdrawn.
    pub closed_at: Option<Timestamp>,
    /// The operator's words; empty until then.
    pub answer: String,
    /// What was given back, before VAT, in micro-units.
    pub credited_micros: i64,
    /// By which credit note.
    pub credit_note_id: Option<InvoiceId>,
}

/// The fold of all disputes.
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
                invoice_id,
                line_id,
                contact_id,
                claim,
                claimed,
                evidence,
                evidence_count,
            } if !self.disputes.contains_key(dispute_id) => {
                let objection = DisputeClaim {
                    invoice_id: invoice_id.clone(),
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
            _ => {}
        }
    }
}

impl Disputes {
    fn open(&mut self, dispute_id: &DisputeId) -> Option<&mut Dispute> {
        self.disputes.get_mut(dispute_id).filter(|it| it.state == DisputeState::Open)
    }

    /// A dispute of a company. That of another company is not found.
    pub fn get(&self, company_id: &CompanyId, dispute_id: &DisputeId) -> Option<&Dispute> {
        self.disputes.get(dispute_id).filter(|it| it.company_id == *company_id)
    }

    /// The disputes of a company, in the order in which they were opened.
    pub fn of_company(&self, company_id: &CompanyId) -> impl DoubleEndedIterator<Item = &Dispute> {
        let of_company = self.by_company.get(company_id).into_iter().flatten();
        of_company.filter_map(|it| self.disputes.get(it))
    }
}

/// The items behind a line of an invoice, or those of one contact, as they stand now; by time, then id.
///
/// # Errors
/// When the month cannot be added up.
pub fn evidence(
    terms: &Terms,
    ledger: &Ledger,
    invoice: &Document,
    line_id: &str,
    contact_id: Option<&ContactId>,
) -> Result<Vec<RatedItem>, InvoiceError> {
    let says = &invoice.says;
    let line = invoice.line(line_id).map(|it| it.corrected_month.as_str()).unwrap_or_default();
    let (month, of_month) = match line {
        "" => (says.month.as_str(), line_id),
        month => (month, line_id.split_once('/').map_or("", |(_, of_month)| of_month)),
    };
    let Some(month) = Month::parse(month) else { return Ok(Vec::new()) };
    let terms = issued_terms(terms, invoice);
    let (from, to) = month.bounds(&says.time_zone).unwrap_or_default();
    let items = invoiced_items(&terms, &[ledger], &invoice.company_id, from, to);
    let wanted = |of: &Option<ContactId>| contact_id.is_none() || of.as_ref() == contact_id;
    let priced = items.into_iter().filter(|it| it.line_id() == of_month && wanted(&it.contact_id));
    let priced = priced.map(|it| RatedItem {
        item_id: it.item_id.clone(),
        line_id: line_id.to_owned(),
        contact_id: it.contact_id.clone(),
        agent_id: it.agent_id.clone(),
        measured_ms: it.measured_ms,
        billed_ms: it.billed_ms,
        occurred_at: it.occurred_at,
        causes: it.causes.clone(),
        exact_amount: text(it.amount()),
    });
    let measured = measured_items(&terms, ledger, &invoice.company_id, month)?;
    let measured = measured.into_iter().filter(|it| it.line_id == of_month && wanted(&it.work.contact_id));
    let measured = measured.map(|it| RatedItem {
        item_id: it.work.item_id.clone(),
        line_id: line_id.to_owned(),
        contact_id: it.work.contact_id.clone(),
        agent_id: it.work.agent_id.clone(),
        measured_ms: it.measured_ms(),
        billed_ms: it.billed_ms,
        occurred_at: it.work.ended_at,
        causes: it.work.causes.clone(),
        exact_amount: text(it.amount),
    });
    let mut found: Vec<RatedItem> = priced.chain(measured).collect();
    found.sort_by(|left, right| (left.occurred_at, &left.item_id).cmp(&(right.occurred_at, &right.item_id)));
    Ok(found)
}

fn text(amount: Exact) -> String {
    format!("{}/{}", amount.numerator(), amount.denominator())
}

fn exact(text: &str) -> Option<Exact> {
    let (numerator, denominator) = text.split_once('/')?;
    Exact::new(numerator.parse().ok()?, denominator.parse().ok()?)
}

/// Opens a dispute; finds the same one when it is open or has an answer. `evidence` is what [`evidence`] found.
///
/// # Errors
/// When there is no such invoice, line or contact, or more is claimed than there is.
pub fn object(
    documents: &Documents,
    disputes: &Disputes,
    company_id: &CompanyId,
    objection: &DisputeClaim,
    mut evidence: Vec<RatedItem>,
    dispute_id: &DisputeId,
) -> Result<Decision<DisputeId>, Refused> {
    let DisputeClaim { invoice_id, line_id, contact_id, claim, claimed_micros } = objection;
    let invoice = correctable(documents, company_id, invoice_id)?;
    check_text("claim", claim, TEXT_LEN_MAX)?;
    let line =
        invoice.line(line_id).ok_or_else(|| Refused::UnknownLine(line_id.chars().take(80).collect()))?;
    let same = |it: &&Dispute| {
        let it = &it.objection;
        (&it.invoice_id, &it.line_id, &it.contact_id) == (invoice_id, line_id, contact_id)
    };
    for earlier in disputes.of_company(company_id).filter(same) {
        let claims = *claimed_micros == 0 || *claimed_micros == earlier.claimed.micros;
        let repeated = earlier.objection.claim == claim.trim() && claims;
        match earlier.state {
            DisputeState::Withdrawn => {}
            _ if repeated => return Ok(Decision::Stands(earlier.dispute_id.clone())),
            DisputeState::Open => return Err(Refused::Disputed(earlier.dispute_id.to_string())),
            DisputeState::Accepted | DisputeState::PartlyAccepted | DisputeState::Refused => {}
        }
    }
    let open_count = disputes.of_company(company_id).filter(|it| it.state == DisputeState::Open).count();
    if open_count >= OPEN_COUNT_MAX {
        return Err(Refused::TooManyDisputes(open_count));
    }
    let most = most(invoice, line, contact_id.as_ref(), &evidence)?;
    let money = |micros| Money { currency: invoice.currency, micros };
    let smallest = invoice.currency.smallest_micros();
    let claimed = if *claimed_micros == 0 { most } else { *claimed_micros };
    if claimed <= 0 || claimed % smallest != 0 {
        let (amount, smallest) = (money(claimed), money(smallest));
        return Err(Refused::Amount { line_id: line_id.clone(), amount, smallest });
    }
    if claimed > most {
        return Err(Refused::TooMuch { line_id: line_id.clone(), asked: money(claimed), most: money(most) });
    }
    let evidence_count = evidence.len() as u64;
    evidence.truncate(EVIDENCE_COUNT_MAX);
    let opened = BillingFact::DisputeOpened {
        dispute_id: dispute_id.clone(),
        company_id: company_id.clone(),
        invoice_id: invoice_id.clone(),
        line_id: line_id.clone(),
        contact_id: contact_id.clone(),
        claim: claim.trim().to_owned(),
        claimed: money(claimed),
        evidence,
        evidence_count,
    };
    Ok(Decision::Decided(dispute_id.clone(), vec![opened]))
}

/// The most that can be given back: what is left of the line, and of that no more than the contact costs.
fn most(
    invoice: &Document,
    line: &InvoiceLine,
    contact_id: Option<&ContactId>,
    evidence: &[RatedItem],
) -> Result<i64, Refused> {
    let left = invoice.left_of(line).max(0);
    if contact_id.is_none() {
        return Ok(left);
    }
    if evidence.is_empty() {
        return Err(Refused::UnknownContact);
    }
    let amounts = evidence.iter().map(|it| exact(&it.exact_amount));
    let cost = amounts.into_iter().try_fold(Exact::ZERO, |sum, it| sum.checked_add(it?));
    let cost = cost.and_then(|it| it.round_half_up(invoice.currency.smallest_micros()));
    Ok(cost.ok_or(Refused::OutOfRange)?.min(left))
}

/// Answers a dispute: gives `credited_micros` back before VAT, with a credit note, or nothing.
///
/// # Errors
/// When there is no such dispute, it has another answer, or more would be given back than was claimed.
#[allow(
    clippy::too_many_arguments,
    reason = "the two folds, the request, and the id and time that come from outside"
)]
pub fn answer(
    documents: &Documents,
    disputes: &Disputes,
    company_id: &CompanyId,
    dispute_id: &DisputeId,
    credited_micros: i64,
    answer: &str,
    credit_note_id: &InvoiceId,
    now: Timestamp,
) -> Result<Decision<DisputeId>, Refused> {
    let dispute = disputes.get(company_id, dispute_id).ok_or(Refused::UnknownDispute)?;
    if dispute.state != DisputeState::Open {
        let answered = dispute.state != DisputeState::Withdrawn;
        let same = dispute.credited_micros == credited_micros && dispute.answer == answer.trim();
        let stands = answered && same;
        return if stands { Ok(Decision::Stands(dispute_id.clone())) } else { Err(Refused::Closed) };
    }
    check_text("answer", answer, TEXT_LEN_MAX)?;
    let objection = &dispute.objection;
    let money = |micros| Money { currency: dispute.claimed.currency, micros };
    if credited_micros > dispute.claimed.micros {
        let (line_id, asked) = (objection.line_id.clone(), money(credited_micros));
        return Err(Refused::TooMuch { line_id, asked, most: dispute.claimed });
    }
    let mut facts = Vec::new();
    if credited_micros != 0 {
        let invoice = correctable(documents, company_id, &objection.invoice_id)?;
        let credit = LineCredit { line_id: objection.line_id.clone(), amount_micros: credited_micros };
        let note = Note {
            lines: credited(invoice, &[credit])?,
            reason: answer,
            request_key: "",
            cause: Some(dispute.opened_by.clone()),
        };
        facts.push(note.pin(documents, invoice, credit_note_id, now)?);
    }
    let credit_note_id = (credited_micros != 0).then(|| credit_note_id.clone());
    facts.push(BillingFact::DisputeAnswered {
        dispute_id: dispute_id.clone(),
        company_id: company_id.clone(),
        answer: answer.trim().to_owned(),
        credited: money(credited_micros),
        credit_note_id,
    });
    Ok(Decision::Decided(dispute_id.clone(), facts))
}

/// Takes a dispute back.
///
/// # Errors
/// When there is no such dispute, or it has an answer.
pub fn withdraw(
    disputes: &Disputes,
    company_id: &CompanyId,
    dispute_id: &DisputeId,
) -> Result<Decision<DisputeId>, Refused> {
    let dispute = disputes.get(company_id, dispute_id).ok_or(Refused::UnknownDispute)?;
    match dispute.state {
        DisputeState::Withdrawn => Ok(Decision::Stands(dispute_id.clone())),
        DisputeState::Open => {
            let (company_id, id) = (company_id.clone(), dispute_id.clone());
            let withdrawn = BillingFact::DisputeWithdrawn { dispute_id: id.clone(), company_id };
            Ok(Decision::Decided(id, vec![withdrawn]))
        }
        DisputeState::Accepted | DisputeState::PartlyAccepted | DisputeState::Refused => Err(Refused::Closed),
    }
}
