//! Issues both months' invoices in May, and plays the disputes, reissues and payments of the story.

use trunkline_billing_rules::{
    self as rules, Decision, DisputeClaim, DisputeInputs, DisputeTarget, Disputes, Document, Documents,
    InvoiceInputs, Payment, Problem, Refused, Settled, Unpriced,
};
use trunkline_model::facts::BillingFact;
use trunkline_model::kernel::Projection;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{ContactId, DisputeId, InvoiceId, Millis, Timestamp};

use super::billing::BillingLog;
use crate::business::centre::Company;
use crate::business::cluster::setup::MONTH_END;
use crate::business::figures::{Figures, Month, Subject};
use crate::business::oracle::{DisputedItem, DisputedItems};
use crate::business::planted::Fault;
use crate::business::story::{AccountStep, Episode, Story};

const CENT_MICROS: i64 = 10_000;

struct Issuer<'a> {
    log: &'a mut BillingLog,
    documents: Documents,
    disputes: Disputes,
    now: Timestamp,
    id_count: u32,
    fault: Option<Fault>,
}

pub fn add_accounts(
    story: &Story,
    log: &mut BillingLog,
    (contacts, disputed): (&[Option<ContactId>], &DisputedItems),
    fault: Option<Fault>,
    figures: &mut Figures,
) {
    let (documents, disputes, now) =
        (Documents::default(), Disputes::default(), MONTH_END + Millis::from_secs(32 * 86_400));
    let mut issuer = Issuer { log, documents, disputes, now, id_count: 0, fault };
    let invoices = Company::ALL.into_iter().flat_map(|company| Month::ALL.map(|month| (company, month)));
    for (company, month) in invoices.clone() {
        issuer.issue(company, month);
        for line in issuer.invoice(company, month).iter().flat_map(|it| &it.says.lines) {
            let subject = Subject::InvoiceLine(month, line.line_id.clone());
            figures.add(subject.clone(), "the quantity", line.billed_ms.0 + line.piece_count as i64);
            figures.add(subject, "the amount in cents", line.amount_micros / CENT_MICROS);
        }
    }
    for (_, episode) in &story.episodes {
        let &Episode::Account(company, step) = episode else { continue };
        for month in Month::ALL {
            let item = disputed.get(&(company, month));
            issuer.take(company, month, step, item.map(|it| (it, contacts[it.contact].clone())));
        }
    }
    invoices.for_each(|(company, month)| issuer.add_account(company, month, figures));
}

fn name(month: Month) -> &'static str {
    ["2026-03", "2026-04"][month as usize]
}

impl Issuer<'_> {
    fn take(
        &mut self,
        company: Company,
        month: Month,
        step: AccountStep,
        item: Option<(&DisputedItem, Option<ContactId>)>,
    ) {
        let Some(invoice_id) = self.invoice(company, month).map(|it| it.invoice_id.clone()) else { return };
        let disputes = matches!(step, AccountStep::Dispute | AccountStep::DisputeAcrossReissue);
        let dispute_id = item
            .filter(|_| disputes)
            .and_then(|(it, contact_id)| self.object(company, month, it, contact_id));
        if matches!(step, AccountStep::Reissue | AccountStep::DisputeAcrossReissue) {
            let note_id = self.next_id("inv");
            self.record(rules::cancel(
                &self.documents,
                &company.id(),
                &invoice_id,
                "A wrong address",
                &note_id,
                self.now,
            ))
            .unwrap();
            self.issue(company, month);
        }
        if step == AccountStep::Payment {
            let payment = Payment { paid_on: "2026-05-02".to_owned(), reference: String::new() };
            self.record(rules::mark_paid(
                &self.documents,
                &company.id(),
                &invoice_id,
                Some(&payment),
                self.now,
            ))
            .unwrap();
        }
        if let Some(dispute_id) = dispute_id {
            self.grant(company, &dispute_id);
        }
    }

    fn issue(&mut self, company: Company, month: Month) {
        let invoice_id: InvoiceId = self.next_id("inv");
        let books = InvoiceInputs {
            terms: &self.log.terms,
            ledger: &self.log.ledger,
            documents: &self.documents,
            settled: &Settled::new(),
            unpriced: &Unpriced::default(),
            without_figures: false,
            tzdb: "2026x",
        };
        let month = rules::Month::parse(name(month)).unwrap();
        match rules::issue(&books, &company.id(), month, &invoice_id, self.now) {
            Err(Refused::Problems(problems)) if problems == [Problem::Nothing] => {}
            decision => drop(self.record(decision).unwrap()),
        }
    }

    /// Claims all that may be claimed, in new words each time. A refusal shows in the figures if it is wrong.
    fn object(
        &mut self,
        company: Company,
        month: Month,
        item: &DisputedItem,
        contact_id: Option<ContactId>,
    ) -> Option<DisputeId> {
        let dispute_id: DisputeId = self.next_id("dsp");
        let invoice = self.invoice(company, month)?;
        let claim = DisputeClaim {
            target: DisputeTarget::Invoice(invoice.invoice_id.clone()),
            line_id: item.line_id.clone(),
            contact_id,
            claim: format!("Wrong, says {dispute_id}"),
            claimed_micros: 0,
        };
        self.record(rules::object(&self.dispute_inputs(), &company.id(), &claim, &dispute_id, self.now)).ok()
    }

    fn grant(&mut self, company: Company, dispute_id: &DisputeId) {
        let (company_id, note_id) = (company.id(), self.next_id("inv"));
        let micros = self.disputes.get(&company_id, dispute_id).unwrap().claimed.micros;
        self.record(rules::answer(
            &self.dispute_inputs(),
            &company_id,
            dispute_id,
            micros,
            "Granted",
            &note_id,
            self.now,
        ))
        .ok();
    }

    fn add_account(&self, company: Company, month: Month, figures: &mut Figures) {
        let company_id = company.id();
        let mut add =
            |name, micros: i64| figures.add(Subject::Account(company, month), name, micros / CENT_MICROS);
        for it in self.documents.of_company(&company_id).filter(|it| it.says.month == name(month)) {
            let sign = if it.corrects.is_some() { -1 } else { 1 };
            add("the sum of all documents in cents", sign * it.net_micros);
            add(
                "the credit in cents",
                if it.corrects.is_some() && !it.cancellation { it.net_micros } else { 0 },
            );
            add("the outstanding amount in cents", it.outstanding_micros());
        }
    }

    fn dispute_inputs(&self) -> DisputeInputs<'_> {
        let Self { log, documents, disputes, .. } = self;
        DisputeInputs { terms: &log.terms, ledger: &log.ledger, documents, disputes }
    }

    fn invoice(&self, company: Company, month: Month) -> Option<&Document> {
        self.documents.invoice_of(&company.id(), name(month))
    }

    fn next_id<Id: std::str::FromStr<Err = trunkline_model::vocabulary::IdError>>(
        &mut self,
        prefix: &str,
    ) -> Id {
        self.id_count += 1;
        id(&format!("{prefix}_{:03}", self.id_count))
    }

    fn record<Id>(&mut self, decision: Result<Decision<Id>, Refused>) -> Result<Id, Refused> {
        let (id, facts) = match decision? {
            Decision::Stands(id) => return Ok(id),
            Decision::Decided(id, facts) => (id, facts),
        };
        self.now = self.now + Millis(1_000);
        self.log.write("billing/documents", self.now, Vec::new(), facts);
        for it in &self.log.records.last().unwrap().1.outcome.facts {
            let forgetting = self.fault == Some(Fault::CreditedAgain);
            if !(forgetting && matches!(it.fact, BillingFact::DisputeOpened { .. })) {
                self.documents.fold(it);
            }
            let stranding = self.fault == Some(Fault::DisputeStranded);
            if !(stranding
                && matches!(
                    it.fact,
                    BillingFact::InvoiceIssued { .. } | BillingFact::CreditNoteIssued { .. }
                ))
            {
                self.disputes.fold(it);
            }
        }
        Ok(id)
    }
}
