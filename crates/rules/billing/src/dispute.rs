//! Disputes: a company objects to a line of an invoice, or to one contact on it, and the operator answers.
//!
//! A month can be disputed before it is invoiced. The dispute moves to the invoice when that is issued, and a credit granted by
//! then is issued with it as a credit note ([`credit_granted`]). VAT and corrections therefore treat all credits alike.

use std::collections::BTreeMap;

use crate::invoice::{InvoiceError, invoice, measured_items};
use crate::issue::{
    Decision, Document, Documents, LineCredit, Note, Refused, TEXT_LEN_MAX, check_text, correctable,
    credited, issued_terms,
};
use crate::ledger::Ledger;
use crate::segments::invoiced_items;
use crate::terms::Terms;
use trunkline_model::facts::{BillingFact, RatedItem, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{
    CompanyId, ContactId, DisputeId, EventId, Exact, InvoiceId, Money, Month, Timestamp,
};

/// The maximum number of items stored as evidence.
const EVIDENCE_COUNT_MAX: usize = 1_000;
/// The maximum number of open disputes per company.
const OPEN_COUNT_MAX: usize = 1_000;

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
    /// The credited amount, before VAT, in micro-units.
    pub credited_micros: i64,
    pub credit_note_id: Option<InvoiceId>,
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
                for dispute in of_company.filter(|it| it.objection.target == month) {
                    dispute.objection.target = DisputeTarget::Invoice(invoice_id.clone());
                }
            }
            BillingFact::CreditNoteIssued { invoice_id, cause: Some(cause), .. } => {
                if let Some(dispute) = self.disputes.values_mut().find(|it| it.opened_by == *cause) {
                    dispute.credit_note_id = Some(invoice_id.clone());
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

/// The current items of an invoice line, or those of one contact; by time, then id.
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
    let bounds = month.bounds(&says.time_zone).unwrap_or_default();
    items_of_line(&terms, ledger, &invoice.company_id, (month, bounds), (line_id, of_month), contact_id)
}

/// `of_month` is the id that the line `line_id` has on the invoice of `month` itself.
fn items_of_line(
    terms: &Terms,
    ledger: &Ledger,
    company_id: &CompanyId,
    (month, (from, to)): (Month, (Timestamp, Timestamp)),
    (line_id, of_month): (&str, &str),
    contact_id: Option<&ContactId>,
) -> Result<Vec<RatedItem>, InvoiceError> {
    let items = invoiced_items(terms, &[ledger], company_id, from, to);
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
    let measured = measured_items(terms, ledger, company_id, month)?;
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

/// Opens a dispute, or returns the same dispute if it is already open or answered. `evidence` is the result of [`evidence`].
///
/// # Errors
/// When there is no such invoice, line or contact, or the claim exceeds what can be credited.
pub fn object(
    documents: &Documents,
    disputes: &Disputes,
    company_id: &CompanyId,
    objection: &DisputeClaim,
    evidence: Vec<RatedItem>,
    dispute_id: &DisputeId,
) -> Result<Decision<DisputeId>, Refused> {
    let invoice_id = objection.target.invoice_id().ok_or(Refused::UnknownInvoice)?;
    let invoice = correctable(documents, company_id, invoice_id)?;
    let line = invoice.line(&objection.line_id).ok_or_else(|| unknown_line(objection))?;
    let left = Money { currency: invoice.currency, micros: invoice.left_of(line) };
    open_dispute(disputes, company_id, objection, left, evidence, dispute_id)
}

/// Opens a dispute about the charges so far of a month without an invoice. `ledger` has the work of that month.
///
/// # Errors
/// As [`object`], and when the month has not begun.
pub fn object_running(
    (terms, ledger): (&Terms, &Ledger),
    disputes: &Disputes,
    company_id: &CompanyId,
    objection: &DisputeClaim,
    dispute_id: &DisputeId,
    now: Timestamp,
) -> Result<Decision<DisputeId>, Refused> {
    let DisputeTarget::Month(month) = objection.target else { return Err(Refused::UnknownInvoice) };
    let so_far = invoice(terms, ledger, company_id, month)?;
    let bounds = month.bounds(terms.time_zone()).unwrap_or_default();
    if now < bounds.0 {
        return Err(Refused::MonthNotBegun(month));
    }
    let line_id = objection.line_id.as_str();
    let line = so_far.lines.iter().find(|it| it.line_id == line_id);
    let (line, currency) = line.zip(so_far.currency).ok_or_else(|| unknown_line(objection))?;
    let on_line = |it: &&Dispute| it.objection.target == objection.target && it.objection.line_id == line_id;
    let granted = disputes.of_company(company_id).filter(on_line).map(|it| it.credited_micros);
    let left = Money { currency, micros: granted.fold(line.amount_micros, i64::saturating_sub) };
    let contact_id = objection.contact_id.as_ref();
    let evidence = items_of_line(terms, ledger, company_id, (month, bounds), (line_id, line_id), contact_id)?;
    open_dispute(disputes, company_id, objection, left, evidence, dispute_id)
}

fn unknown_line(objection: &DisputeClaim) -> Refused {
    Refused::UnknownLine(objection.line_id.chars().take(80).collect())
}

/// `left` is the uncredited amount of the disputed line.
fn open_dispute(
    disputes: &Disputes,
    company_id: &CompanyId,
    objection: &DisputeClaim,
    left: Money,
    mut evidence: Vec<RatedItem>,
    dispute_id: &DisputeId,
) -> Result<Decision<DisputeId>, Refused> {
    let DisputeClaim { target, line_id, contact_id, claim, claimed_micros } = objection;
    check_text("claim", claim, TEXT_LEN_MAX)?;
    let same = |it: &&Dispute| {
        let it = &it.objection;
        (&it.target, &it.line_id, &it.contact_id) == (target, line_id, contact_id)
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
    let most = most(left, contact_id.as_ref(), &evidence)?;
    let money = |micros| Money { currency: left.currency, micros };
    let smallest = left.currency.smallest_micros();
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
    let (id, company_id, line_id) = (dispute_id.clone(), company_id.clone(), line_id.clone());
    let (contact_id, claim, claimed) = (contact_id.clone(), claim.trim().to_owned(), money(claimed));
    let opened = match target {
        DisputeTarget::Invoice(invoice_id) => BillingFact::DisputeOpened {
            dispute_id: id,
            company_id,
            invoice_id: invoice_id.clone(),
            line_id,
            contact_id,
            claim,
            claimed,
            evidence,
            evidence_count,
        },
        DisputeTarget::Month(month) => BillingFact::ChargeDisputed {
            dispute_id: id,
            company_id,
            month: month.to_string(),
            line_id,
            contact_id,
            claim,
            claimed,
            evidence,
            evidence_count,
        },
    };
    Ok(Decision::Decided(dispute_id.clone(), vec![opened]))
}

/// The maximum credit: the uncredited amount of the line, capped at the contact's charges.
fn most(left: Money, contact_id: Option<&ContactId>, evidence: &[RatedItem]) -> Result<i64, Refused> {
    let (left, smallest) = (left.micros.max(0), left.currency.smallest_micros());
    if contact_id.is_none() {
        return Ok(left);
    }
    if evidence.is_empty() {
        return Err(Refused::UnknownContact);
    }
    let amounts = evidence.iter().map(|it| exact(&it.exact_amount));
    let cost = amounts.into_iter().try_fold(Exact::ZERO, |sum, it| sum.checked_add(it?));
    let cost = cost.and_then(|it| it.round_half_up(smallest));
    Ok(cost.ok_or(Refused::OutOfRange)?.min(left))
}

/// Answers a dispute with a credit of `credited_micros` before VAT, or with none. If there is no invoice yet, the credit note is
/// issued with it.
///
/// # Errors
/// When there is no such dispute, it already has a different answer, or the credit exceeds the claim.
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
    let smallest = dispute.claimed.currency.smallest_micros();
    if credited_micros < 0 || credited_micros % smallest != 0 {
        let (line_id, amount) = (objection.line_id.clone(), money(credited_micros));
        return Err(Refused::Amount { line_id, amount, smallest: money(smallest) });
    }
    if let Some(invoice_id) = objection.target.invoice_id().filter(|_| credited_micros != 0) {
        let invoice = correctable(documents, company_id, invoice_id)?;
        let credit = LineCredit { line_id: objection.line_id.clone(), amount_micros: credited_micros };
        let note = Note {
            lines: credited(invoice, &[credit])?,
            reason: answer,
            request_key: "",
            cause: Some(dispute.opened_by.clone()),
        };
        facts.push(note.pin(documents, invoice, credit_note_id, now)?);
    }
    let credit_note_id = (!facts.is_empty()).then(|| credit_note_id.clone());
    facts.push(BillingFact::DisputeAnswered {
        dispute_id: dispute_id.clone(),
        company_id: company_id.clone(),
        answer: answer.trim().to_owned(),
        credited: money(credited_micros),
        credit_note_id,
    });
    Ok(Decision::Decided(dispute_id.clone(), facts))
}

/// Appends to the facts of a new invoice one credit note for each credit that was granted on its month.
///
/// A volume band or a cap may have reduced the disputed line since. The rest of the credit then comes off the month's other
/// lines. Credits never exceed the month's charges.
///
/// # Errors
/// When a sum is out of range.
pub fn credit_granted(
    documents: &Documents,
    disputes: &Disputes,
    facts: &mut Vec<BillingFact>,
    mut next_id: impl FnMut() -> InvoiceId,
    now: Timestamp,
) -> Result<(), Refused> {
    let Some(issued) = facts.first().cloned() else { return Ok(()) };
    let BillingFact::InvoiceIssued { invoice_id, company_id, document: Some(says), .. } = &issued else {
        return Ok(());
    };
    let month = Month::parse(&says.month).map(DisputeTarget::Month);
    let granted = |it: &&Dispute| it.credited_micros > 0 && Some(&it.objection.target) == month.as_ref();
    let mut documents = documents.clone();
    documents.apply(&issued, now);
    for dispute in disputes.of_company(company_id).filter(granted) {
        let invoice = correctable(&documents, company_id, invoice_id)?;
        let mut lines: Vec<_> = says.lines.iter().filter(|it| it.corrected_month.is_empty()).collect();
        lines.sort_by_key(|it| it.line_id != dispute.objection.line_id);
        let left = lines.iter().map(|it| invoice.left_of(it)).fold(0, i64::saturating_add);
        let (mut rest, mut credits) = (dispute.credited_micros.min(left), Vec::new());
        for line in lines {
            let amount_micros = rest.min(invoice.left_of(line));
            if amount_micros > 0 {
                credits.push(LineCredit { line_id: line.line_id.clone(), amount_micros });
                rest -= amount_micros;
            }
        }
        if credits.is_empty() {
            break;
        }
        let cause = Some(dispute.opened_by.clone());
        let note =
            Note { lines: credited(invoice, &credits)?, reason: &dispute.answer, request_key: "", cause };
        let note = note.pin(&documents, invoice, &next_id(), now)?;
        documents.apply(&note, now);
        facts.push(note);
    }
    Ok(())
}

/// Withdraws a dispute.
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
