//! Opens, answers and withdraws disputes.

use std::borrow::Cow;

use super::evidence::{evidence, items_of_line};
use super::{Dispute, DisputeClaim, DisputeState, DisputeTarget, Disputes};
use crate::invoice::invoice;
use crate::issue::{
    ContactCharges, CreditLimits, Decision, Document, Documents, LineCredit, Note, Refused, TEXT_LEN_MAX,
    check_amount, check_text, correctable, credited, pinned_terms, price_of,
};
use crate::ledger::Ledger;
use crate::terms::Terms;
use trunkline_model::facts::{BillingFact, InvoiceLine};
use trunkline_model::vocabulary::{CompanyId, Currency, DisputeId, InvoiceId, Money, Month, Timestamp};

/// The maximum number of items stored as evidence.
const EVIDENCE_COUNT_MAX: usize = 1_000;
/// The maximum number of open disputes per company.
const OPEN_COUNT_MAX: usize = 1_000;

#[derive(Clone, Copy)]
pub struct DisputeInputs<'a> {
    pub terms: &'a Terms,
    /// The work of the [`disputed_month`].
    pub ledger: &'a Ledger,
    pub documents: &'a Documents,
    pub disputes: &'a Disputes,
}

/// The month whose charges a claim is about, and the invoice that has them, if there is one.
///
/// # Errors
/// When the claim names no invoice of the company.
pub fn disputed_month<'a>(
    documents: &'a Documents,
    company_id: &CompanyId,
    claim: &DisputeClaim,
) -> Result<(Month, Option<&'a Document>), Refused> {
    let (month, invoice) = match &claim.target {
        DisputeTarget::Month(month) => (*month, documents.invoice_of(company_id, &month.to_string())),
        DisputeTarget::Invoice(invoice_id) => {
            let invoice = correctable(documents, company_id, invoice_id)?;
            (Month::parse(&invoice.says.month).ok_or(Refused::OutOfRange)?, Some(invoice))
        }
    };
    Ok((claim.corrected().filter(|_| invoice.is_some()).map_or(month, |(month, _)| month), invoice))
}

/// The charges that a claim is about, and what is credited of them.
struct DisputedCharges<'a> {
    claim: &'a DisputeClaim,
    invoice: Option<&'a Document>,
    /// The lines of the invoice, or of the month so far.
    lines: Cow<'a, [InvoiceLine]>,
    currency: Currency,
    limits: CreditLimits,
    /// What the claim's contact costs now.
    contact: Option<ContactCharges>,
}

impl<'a> DisputedCharges<'a> {
    fn of(
        inputs: &DisputeInputs<'a>,
        company_id: &CompanyId,
        claim: &'a DisputeClaim,
    ) -> Result<Self, Refused> {
        let DisputeInputs { terms, ledger, documents, disputes } = *inputs;
        let (month, issued) = disputed_month(documents, company_id, claim)?;
        let (lines, currency, limits) = match issued {
            Some(it) if it.cancelled => return Err(Refused::Cancelled(it.says.printed_number.clone())),
            Some(it) => {
                let limits = CreditLimits::of_invoice(documents, it, &month.to_string());
                (Cow::Borrowed(it.says.lines.as_slice()), it.currency, limits)
            }
            None => {
                let so_far = invoice(terms, ledger, company_id, month)?;
                let mut limits = CreditLimits::of_running(documents, company_id, month, &so_far.lines);
                for it in disputes.of_company(company_id).filter(|it| it.objection.target == claim.target) {
                    limits.add(&it.objection.line_id, it.objection.contact_id.as_ref(), it.credited_micros);
                }
                (Cow::Owned(so_far.lines), so_far.currency.ok_or_else(|| unknown_line(claim))?, limits)
            }
        };
        let terms = issued.map_or(Cow::Borrowed(terms), |it| pinned_terms(terms, it));
        let contact =
            claim.contact_id.as_ref().map(|_| ContactCharges::of(&terms, ledger, company_id, month));
        Ok(Self { claim, invoice: issued, lines, currency, limits, contact: contact.transpose()? })
    }

    fn money(&self, micros: i64) -> Money {
        Money { currency: self.currency, micros }
    }

    /// The disputed line; without it, the lines of its price, because a band or a new version changes a line's id.
    fn disputed_lines(&self) -> Vec<&InvoiceLine> {
        if let Some(line) = self.lines.iter().find(|it| it.line_id == self.claim.line_id) {
            return vec![line];
        }
        let price = price_of(self.claim.own_line_id());
        let own =
            self.lines.iter().filter(|it| it.corrected_month.is_empty() && self.claim.corrected().is_none());
        own.filter(|it| price_of(&it.line_id) == price).collect()
    }

    /// Takes up to `micros` from `lines`, in their order, within all limits.
    fn spread(&self, lines: &[&InvoiceLine], micros: i64) -> Result<Vec<LineCredit>, Refused> {
        let mut rest = micros.min(self.limits.left_of_month());
        if let Some((charges, contact_id)) = self.contact.as_ref().zip(self.claim.contact_id.as_ref()) {
            let left =
                self.limits.left_of_contact(charges, contact_id, self.claim.own_line_id(), self.currency);
            rest = rest.min(left.ok_or(Refused::OutOfRange)?);
        }
        let (mut limits, mut credits) = (self.limits.clone(), Vec::new());
        for line in lines {
            let amount_micros = rest.min(limits.left_of_line(line));
            if amount_micros > 0 {
                limits.take(line, amount_micros);
                credits.push(LineCredit { line_id: line.line_id.clone(), amount_micros });
                rest -= amount_micros;
            }
        }
        Ok(credits)
    }

    /// The most that can be credited.
    fn left(&self) -> Result<i64, Refused> {
        Ok(self.spread(&self.disputed_lines(), i64::MAX)?.iter().map(|it| it.amount_micros).sum())
    }

    /// Refuses `asked` unless it can be paid and is at most `most`.
    fn check(&self, asked: i64, most: i64) -> Result<(), Refused> {
        check_amount(&self.claim.line_id, self.claim.contact_id.as_ref(), self.money(asked), most)
    }
}

/// Opens a dispute, or returns the same dispute if it is already open or answered. A month that has an invoice is disputed on
/// that invoice.
///
/// # Errors
/// When there is no such invoice, line or contact, the month has not begun, or the claim exceeds what can be credited.
pub fn object(
    inputs: &DisputeInputs<'_>,
    company_id: &CompanyId,
    objection: &DisputeClaim,
    dispute_id: &DisputeId,
    now: Timestamp,
) -> Result<Decision<DisputeId>, Refused> {
    let DisputeInputs { terms, ledger, documents, disputes } = *inputs;
    let DisputeClaim { line_id, contact_id, claim, claimed_micros, .. } = objection;
    let (month, issued) = disputed_month(documents, company_id, objection)?;
    let bounds = month.bounds(terms.time_zone()).unwrap_or_default();
    if issued.is_none() && now < terms.month_in_any_zone(company_id, month).unwrap_or(bounds).0 {
        return Err(Refused::MonthNotBegun(month));
    }
    check_text("claim", claim, TEXT_LEN_MAX)?;
    let target =
        issued.map_or(DisputeTarget::Month(month), |it| DisputeTarget::Invoice(it.invoice_id.clone()));
    if let Some(earlier) = repeated(disputes, company_id, &DisputeClaim { target, ..objection.clone() })? {
        return Ok(Decision::Stands(earlier));
    }
    let charges = DisputedCharges::of(inputs, company_id, objection)?;
    if !charges.lines.iter().any(|it| it.line_id == *line_id) {
        return Err(unknown_line(objection));
    }
    let mut evidence = match charges.invoice {
        Some(invoice) => evidence(terms, ledger, invoice, line_id, contact_id.as_ref())?,
        None => items_of_line(
            terms,
            ledger,
            company_id,
            (month, bounds),
            (line_id, line_id),
            contact_id.as_ref(),
        )?,
    };
    let mut most = charges.left()?;
    if let Some(contact_id) = contact_id {
        if evidence.is_empty() {
            return Err(Refused::UnknownContact);
        }
        let left =
            charges.limits.left_of_items(&evidence, contact_id, objection.own_line_id(), charges.currency);
        most = most.min(left.ok_or(Refused::OutOfRange)?);
    }
    let claimed = if *claimed_micros == 0 { most } else { *claimed_micros };
    charges.check(claimed, most)?;
    let evidence_count = evidence.len() as u64;
    evidence.truncate(EVIDENCE_COUNT_MAX);
    let (id, company_id, line_id) = (dispute_id.clone(), company_id.clone(), line_id.clone());
    let (contact_id, claim, claimed) = (contact_id.clone(), claim.trim().to_owned(), charges.money(claimed));
    let opened = match charges.invoice {
        Some(invoice) => BillingFact::DisputeOpened {
            dispute_id: id,
            company_id,
            invoice_id: invoice.invoice_id.clone(),
            line_id,
            contact_id,
            claim,
            claimed,
            evidence,
            evidence_count,
        },
        None => BillingFact::ChargeDisputed {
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

fn unknown_line(objection: &DisputeClaim) -> Refused {
    Refused::UnknownLine(objection.line_id.chars().take(80).collect())
}

/// The dispute that a claim repeats; `None` when a new one may be opened.
fn repeated(
    disputes: &Disputes,
    company_id: &CompanyId,
    claim: &DisputeClaim,
) -> Result<Option<DisputeId>, Refused> {
    let same = |it: &&Dispute| {
        let it = &it.objection;
        (&it.target, &it.line_id, &it.contact_id) == (&claim.target, &claim.line_id, &claim.contact_id)
    };
    for earlier in disputes.of_company(company_id).filter(same) {
        let claims = claim.claimed_micros == 0 || claim.claimed_micros == earlier.claimed.micros;
        let repeated = earlier.objection.claim == claim.claim.trim() && claims;
        match earlier.state {
            DisputeState::Withdrawn => {}
            _ if repeated => return Ok(Some(earlier.dispute_id.clone())),
            DisputeState::Open => return Err(Refused::Disputed(earlier.dispute_id.to_string())),
            DisputeState::Accepted | DisputeState::PartlyAccepted | DisputeState::Refused => {}
        }
    }
    let open_count = disputes.of_company(company_id).filter(|it| it.state == DisputeState::Open).count();
    if open_count >= OPEN_COUNT_MAX {
        return Err(Refused::TooManyDisputes(open_count));
    }
    Ok(None)
}

/// Answers a dispute with a credit of `credited_micros` before VAT, or with none. If there is no invoice yet, the credit note is
/// issued with it.
///
/// # Errors
/// When there is no such dispute, it already has a different answer, or the credit exceeds the claim or what is left to credit.
pub fn answer(
    inputs: &DisputeInputs<'_>,
    company_id: &CompanyId,
    dispute_id: &DisputeId,
    credited_micros: i64,
    answer: &str,
    credit_note_id: &InvoiceId,
    now: Timestamp,
) -> Result<Decision<DisputeId>, Refused> {
    let dispute = inputs.disputes.get(company_id, dispute_id).ok_or(Refused::UnknownDispute)?;
    if dispute.state != DisputeState::Open {
        let answered = dispute.state != DisputeState::Withdrawn;
        let same = dispute.credited_micros == credited_micros && dispute.answer == answer.trim();
        let stands = answered && same;
        return if stands { Ok(Decision::Stands(dispute_id.clone())) } else { Err(Refused::Closed) };
    }
    check_text("answer", answer, TEXT_LEN_MAX)?;
    let mut facts = Vec::new();
    if credited_micros != 0 {
        let claim = &dispute.objection;
        if let (DisputeTarget::Month(month), Some(_)) = (&claim.target, claim.corrected()) {
            return Err(Refused::NotReissued(*month));
        }
        let charges = DisputedCharges::of(inputs, company_id, claim)?;
        charges.check(credited_micros, charges.left()?.min(dispute.claimed.micros))?;
        if let Some(invoice) = charges.invoice {
            let credits = charges.spread(&charges.disputed_lines(), credited_micros)?;
            let lines = credited(inputs.documents, invoice, &credits)?;
            let note =
                Note { lines, reason: answer, request_key: "", cause: Some(dispute.opened_by.clone()) };
            facts.push(note.pin(inputs.documents, invoice, credit_note_id, now)?);
        }
    }
    let credit_note_id = (!facts.is_empty()).then(|| credit_note_id.clone());
    facts.push(BillingFact::DisputeAnswered {
        dispute_id: dispute_id.clone(),
        company_id: company_id.clone(),
        answer: answer.trim().to_owned(),
        credited: Money { currency: dispute.claimed.currency, micros: credited_micros },
        credit_note_id,
    });
    Ok(Decision::Decided(dispute_id.clone(), facts))
}

/// Appends to the facts of a new invoice one credit note for each credit that was granted on its month. The ledger has that month.
///
/// A volume band or a cap may have reduced the disputed line since. The rest of the credit then comes off the month's other
/// lines. Credits never exceed the month's charges, nor what a contact costs in the end.
///
/// # Errors
/// When a sum is out of range.
pub fn credit_granted(
    inputs: &DisputeInputs<'_>,
    facts: &mut Vec<BillingFact>,
    mut next_id: impl FnMut() -> InvoiceId,
    now: Timestamp,
) -> Result<(), Refused> {
    let Some(issued) = facts.first().cloned() else { return Ok(()) };
    let BillingFact::InvoiceIssued { company_id, document: Some(says), .. } = &issued else { return Ok(()) };
    let month = Month::parse(&says.month).map(DisputeTarget::Month);
    let granted = |it: &&Dispute| it.credited_micros > 0 && Some(&it.objection.target) == month.as_ref();
    let mut documents = inputs.documents.clone();
    documents.apply(&issued, now);
    for dispute in inputs.disputes.of_company(company_id).filter(granted) {
        // A credit that leaves nothing has cancelled it.
        let Some(invoice) = documents.invoice_of(company_id, &says.month) else { break };
        let claim = &dispute.objection;
        let charges =
            DisputedCharges::of(&DisputeInputs { documents: &documents, ..*inputs }, company_id, claim)?;
        let mut lines: Vec<_> = says.lines.iter().filter(|it| it.corrected_month.is_empty()).collect();
        lines.sort_by_key(|it| {
            (it.line_id != claim.line_id, price_of(&it.line_id) != price_of(&claim.line_id))
        });
        let credits = charges.spread(&lines, dispute.credited_micros)?;
        if credits.is_empty() {
            continue;
        }
        let (lines, cause) = (credited(&documents, invoice, &credits)?, Some(dispute.opened_by.clone()));
        let note = Note { lines, reason: &dispute.answer, request_key: "", cause };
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
