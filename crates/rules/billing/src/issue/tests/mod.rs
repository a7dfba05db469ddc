mod corrected;
mod credits;
mod details;
mod figures;
mod payments;
mod properties;
mod running_disputes;
mod zones;

use expect_test::{Expect, expect};

use crate::*;
use trunkline_model::facts::{
    Activity, Band, BankAccount, BillingFact, Company, Contract, DirectoryFact, Invoicing, LegalParty,
    Measure, Minimum, MinimumPeriod, Operator, Price, Recorded, Seller, Steps, Tariff, UsageUnit, WorkSpan,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, FactRecorder, euros, id, revision};
use trunkline_model::vocabulary::{
    Channel, CompanyId, DisputeId, InvoiceId, ItemId, Millis, Money, Timestamp,
};

const HOUR: i64 = 3_600_000;
const DAY: i64 = 24 * HOUR;
/// 2026-03-01T00:00 in Berlin.
const MARCH: i64 = 1_772_319_600_000;
/// 2026-04-01T00:00 in Berlin, after the clocks went forward.
const APRIL: i64 = 1_774_994_400_000;
const MAY: i64 = APRIL + 30 * DAY;
const JUNE: i64 = MAY + 31 * DAY;

fn company() -> CompanyId {
    id("cmp_aurora")
}

fn month(text: &str) -> Month {
    Month::parse(text).unwrap()
}

fn invoicing(category: &str, rate_milli_percent: u32) -> Invoicing {
    Invoicing {
        seller_id: id("sel_northwind"),
        party: LegalParty { name: "Aurora AG".to_owned(), ..LegalParty::default() },
        language: "en".to_owned(),
        reference: String::new(),
        payment_day_count: 14,
        vat_category: category.to_owned(),
        vat_rate_milli_percent: rate_milli_percent,
        vat_reason: String::new(),
        contract: String::new(),
        profile: Default::default(),
    }
}

/// Test fixture: the inputs of issuing, and the writer that records its decisions.
struct Desk {
    terms: Terms,
    ledger: Ledger,
    documents: Documents,
    disputes: Disputes,
    unpriced: Unpriced,
    settled: Settled,
    without_figures: bool,
    pen: FactRecorder,
    made: u32,
}

impl Desk {
    fn new(contract: Contract) -> Self {
        let seller = Seller {
            seller_id: id("sel_northwind"),
            party: LegalParty { name: "Northwind GmbH".to_owned(), ..LegalParty::default() },
            account: BankAccount::default(),
            number_prefix: "NW-".to_owned(),
        };
        let mut desk = Self {
            terms: Terms::default(),
            ledger: Ledger::default(),
            documents: Documents::default(),
            disputes: Disputes::default(),
            unpriced: Unpriced::default(),
            settled: Settled::new(),
            without_figures: false,
            pen: FactRecorder::default(),
            made: 0,
        };
        let operator = Operator { sellers: vec![seller], ..samples::operator() };
        desk.define(0, DirectoryFact::OperatorDefined(operator));
        desk.invoiced(0, Some(invoicing("S", 19_000)));
        desk.define(0, DirectoryFact::ContractDefined(contract));
        desk
    }

    fn define(&mut self, at: i64, fact: DirectoryFact) {
        for fact in [revision(1, at), fact] {
            self.terms.fold(&self.pen.write(at, fact));
        }
    }

    fn invoiced(&mut self, at: i64, invoicing: Option<Invoicing>) {
        let invoicing = invoicing.map(Box::new);
        let company = Company { invoicing, ..samples::company("aurora") };
        self.define(at, DirectoryFact::CompanyDefined(company));
    }

    fn record(&mut self, at: i64, fact: BillingFact) {
        let fact = self.pen.write(at, fact);
        self.ledger.fold(&fact);
        self.documents.fold(&fact);
        self.disputes.fold(&fact);
    }

    fn books(&self) -> InvoiceInputs<'_> {
        InvoiceInputs {
            terms: &self.terms,
            ledger: &self.ledger,
            documents: &self.documents,
            settled: &self.settled,
            unpriced: &self.unpriced,
            without_figures: self.without_figures,
            tzdb: "2026x",
        }
    }

    fn disputing(&self) -> DisputeInputs<'_> {
        let Self { terms, ledger, documents, disputes, .. } = self;
        DisputeInputs { terms, ledger, documents, disputes }
    }

    fn next_id(&mut self) -> InvoiceId {
        self.made += 1;
        id(&format!("inv_{}", self.made))
    }

    fn settle<Id>(&mut self, at: i64, decision: Result<Decision<Id>, Refused>) -> Result<Id, Refused> {
        Ok(match decision? {
            Decision::Stands(id) => id,
            Decision::Decided(id, facts) => {
                facts.into_iter().for_each(|fact| self.record(at, fact));
                id
            }
        })
    }

    fn issue(&mut self, of: &str, at: i64) -> Result<Document, Refused> {
        let invoice_id = self.next_id();
        let mut decision = issue(&self.books(), &company(), month(of), &invoice_id, Timestamp(at));
        if let Ok(Decision::Decided(_, facts)) = &mut decision {
            let mut made = self.made;
            let next_id = || {
                made += 1;
                id(&format!("inv_{made}"))
            };
            credit_granted(&self.disputing(), facts, next_id, Timestamp(at))?;
            self.made = made;
        }
        self.settle(at, decision).map(|it| self.document(&it))
    }

    fn cancel(&mut self, invoice: &Document, at: i64) -> Result<Document, Refused> {
        let (note, of) = (self.next_id(), &invoice.invoice_id);
        let decision = cancel(&self.documents, &company(), of, "wrong", &note, Timestamp(at));
        self.settle(at, decision).map(|it| self.document(&it))
    }

    fn credit(
        &mut self,
        invoice: &Document,
        line: usize,
        cents: i64,
        key: &str,
    ) -> Result<Document, Refused> {
        let note = self.next_id();
        let line_id = invoice.says.lines.get(line).map_or("none".to_owned(), |it| it.line_id.clone());
        let credits = [LineCredit { line_id, amount_micros: cents * 10_000 }];
        let words = ("a favour", key);
        let of = &invoice.invoice_id;
        let decision = credit(&self.documents, &company(), of, &credits, words, &note, Timestamp(MAY));
        self.settle(MAY, decision).map(|it| self.document(&it))
    }

    fn document(&self, invoice_id: &InvoiceId) -> Document {
        self.documents.get(&company(), invoice_id).unwrap().clone()
    }
}

/// A minute of talk costs 1.00 EUR, and a month at least 10.00 EUR.
fn simple() -> Contract {
    Contract { price: euros("1"), monthly_minimum: euros("10"), ..samples::contract("aurora") }
}

/// The first ten minutes cost 1.00 EUR each, all further ones 0.50 EUR; a month costs at least 12.00 EUR.
fn banded() -> Contract {
    let band =
        Band { above_ms: Millis::from_secs(600), above_count: 0, price: euros("0.50"), flat: euros("0") };
    let price = Price {
        per_ms: Millis::from_secs(60),
        steps: Steps::EXACT,
        bands: vec![band],
        ..Price::new("talk", Measure::ContactTime, euros("1"))
    };
    let minimum =
        Minimum { amount: euros("12"), period: MinimumPeriod::Month, prorated: false, after_credits: false };
    let tariff = Tariff { prices: vec![price], minimum: Some(minimum), ..Tariff::default() };
    Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") }
}

/// `minutes` of talk, priced as a single item.
fn talk(name: &str, at: i64, minutes: i64) -> BillingFact {
    BillingFact::UsageRated {
        item_id: id::<ItemId>(&format!("itm_{name}")),
        company_id: company(),
        contract_id: id("ctr_aurora"),
        contract_version: 1,
        unit: UsageUnit::TalkTime,
        contact_id: Some(id(&format!("ctc_{name}"))),
        agent_id: Some(id("agt_anna")),
        session_id: None,
        measured_ms: Millis(minutes * 60_000),
        billed_ms: Millis(minutes * 60_000),
        outage_ms: Millis::ZERO,
        price: euros("1"),
        price_per_ms: Millis(60_000),
        occurred_at: Timestamp(at),
        sliced: true,
        causes: Vec::new(),
    }
}

fn measured(name: &str, at: i64, minutes: i64) -> BillingFact {
    let (from, to) = (Timestamp(at), Timestamp(at + minutes * 60_000));
    BillingFact::WorkMeasured {
        item_id: id(&format!("itm_{name}")),
        company_id: company(),
        contact_id: Some(id(&format!("ctc_{name}"))),
        agent_id: Some(id("agt_anna")),
        session_id: None,
        queue_id: None,
        wrap_up_code: String::new(),
        spans: vec![WorkSpan::new(Activity::Talk, from, to)],
        began_at: from,
        ended_at: to,
        sliced: true,
        causes: Vec::new(),
        channel: Channel::Voice,
        language: String::new(),
    }
}

fn cents(micros: i64) -> String {
    Money { micros, ..euros("0") }.to_string()
}

fn shown(document: &Document) -> String {
    let says = &document.says;
    let mut text = format!("{} of {}, {}", says.printed_number, says.month, says.issued_on);
    if !says.due_on.is_empty() {
        text += &format!(", due {}", says.due_on);
    }
    for line in &says.lines {
        text += &format!("\n  {}: {}", line.line_id, cents(line.amount_micros));
    }
    for vat in &says.vat {
        let rate = f64::from(vat.rate_milli_percent) / 1_000.0;
        let (taxable, tax) = (cents(vat.taxable_micros), cents(vat.tax_micros));
        text += &format!("\n  {} {rate} % of {taxable}: {tax}", vat.category);
    }
    text + &format!("\n  = {}\n", cents(document.total_micros()))
}

#[track_caller]
fn shows(document: &Document, expected: Expect) {
    expected.assert_eq(&shown(document));
}

#[track_caller]
fn refused<T: std::fmt::Debug>(result: Result<T, Refused>, expected: &str) {
    assert_eq!(result.unwrap_err().to_string(), expected);
}

#[test]
fn an_issued_invoice_says_everything_and_is_issued_once() {
    let mut desk = Desk::new(simple());
    desk.record(MARCH + DAY, talk("a", MARCH + DAY, 12));
    desk.record(MARCH + DAY, talk("b", MARCH + 3 * DAY, 3));
    let invoice = desk.issue("2026-03", APRIL).unwrap();
    shows(
        &invoice,
        expect![[r#"
        NW-000001 of 2026-03, 2026-04-01, due 2026-04-15
          ctr_aurora/1/talk_time: 15.00 EUR
          S 19 % of 15.00 EUR: 2.85 EUR
          = 17.85 EUR
    "#]],
    );
    let says = &invoice.says;
    assert_eq!(says.pinned, ["ctr_aurora/1", "tzdb/2026x", "rules/2"]);
    assert_eq!((invoice.item_count, says.items_sequence, says.time_zone.as_str()), (2, 2, "Europe/Berlin"));
    let days: Vec<_> = says.days.iter().map(|it| (it.date.as_str(), it.amount_micros)).collect();
    assert_eq!(days, [("2026-03-02", 12_000_000), ("2026-03-04", 3_000_000)]);
    assert_eq!(
        (says.seller.party.name.as_str(), says.invoicing.party.name.as_str()),
        ("Northwind GmbH", "Aurora AG")
    );

    // The invoice is unchanged, even if later facts or contracts would change it.
    desk.record(APRIL, talk("late", MARCH + DAY, 1));
    desk.invoiced(APRIL, None);
    assert_eq!(desk.issue("2026-03", MAY).unwrap(), invoice);
}

#[test]
fn what_keeps_an_invoice_from_being_issued_is_said() {
    let mut desk = Desk::new(simple());
    desk.record(MARCH, talk("a", MARCH + DAY, 12));
    refused(desk.issue("2026-03", APRIL - 1), "2026-03 is not over: it ends at 2026-03-31T22:00:00.000Z");
    let count = Count { work_count: 3, measured_ms: Millis(9) };
    desk.unpriced.put(company(), month("2026-03"), Some(UsageUnit::WorkTime), count);
    refused(
        desk.issue("2026-03", APRIL),
        "work_time of 3 pieces of work has no price: no contract was in force for it",
    );
    desk.unpriced = Unpriced::default();
    desk.invoiced(1, Some(Invoicing { seller_id: id("sel_gone"), ..invoicing("S", 19_000) }));
    refused(desk.issue("2026-03", APRIL), "the operator's document has no seller sel_gone");
    desk.invoiced(2, None);
    refused(
        desk.issue("2026-03", APRIL),
        "the company has no `invoicing` in the operator's document: address, seller and VAT are missing; enter them under Set-up, Clients",
    );
    desk.invoiced(3, Some(invoicing("S", 19_000)));
    let francs = Money { currency: trunkline_model::vocabulary::Currency::parse("CHF").unwrap(), micros: 1 };
    let mut foreign = talk("f", MARCH + DAY, 1);
    if let BillingFact::UsageRated { price, .. } = &mut foreign {
        *price = francs;
    }
    desk.record(MARCH, foreign);
    let draft = draft(&desk.books(), &company(), month("2026-03"), Timestamp(APRIL)).unwrap();
    let problems: Vec<String> = draft.problems.iter().map(ToString::to_string).collect();
    assert_eq!(
        (problems, draft.lines),
        (vec!["2026-03: the month has items in EUR and CHF".to_owned()], vec![])
    );
    let stranger = id("cmp_nobody");
    let made = issue(&desk.books(), &stranger, month("2026-03"), &id("inv_x"), Timestamp(APRIL));
    refused(made, "no such company");
}

#[test]
fn late_work_is_a_correction_on_the_next_invoice_and_on_no_other() {
    let mut desk = Desk::new(banded());
    desk.record(MARCH, measured("a", MARCH + DAY, 9));
    desk.record(APRIL, measured("b", APRIL + DAY, 20));
    let march = desk.issue("2026-03", APRIL).unwrap();
    shows(
        &march,
        expect![[r#"
        NW-000001 of 2026-03, 2026-04-01, due 2026-04-15
          ctr_aurora/1/talk: 9.00 EUR
          ctr_aurora/1/minimum: 3.00 EUR
          S 19 % of 12.00 EUR: 2.28 EUR
          = 14.28 EUR
    "#]],
    );
    // Nine minutes were charged as twelve euros. With the late ones there are fourteen: 10.00 + 2.00, which is the minimum.
    desk.record(APRIL, measured("late", MARCH + 2 * DAY, 5));
    // The VAT rate has changed since; March keeps its own rate.
    desk.invoiced(APRIL, Some(invoicing("S", 7_000)));
    let april = desk.issue("2026-04", MAY).unwrap();
    shows(
        &april,
        expect![[r#"
        NW-000002 of 2026-04, 2026-05-01, due 2026-05-15
          ctr_aurora/1/talk: 10.00 EUR
          ctr_aurora/1/talk/2: 5.00 EUR
          2026-03/ctr_aurora/1/minimum: -3.00 EUR
          2026-03/ctr_aurora/1/talk: 1.00 EUR
          2026-03/ctr_aurora/1/talk/2: 2.00 EUR
          S 7 % of 15.00 EUR: 1.05 EUR
          S 19 % of 0.00 EUR: 0.00 EUR
          = 16.05 EUR
    "#]],
    );
    desk.record(MAY, measured("later", MARCH + 2 * DAY, 2));
    desk.record(MAY, measured("c", MAY + DAY, 20));
    let may = desk.issue("2026-05", JUNE).unwrap();
    shows(
        &may,
        expect![[r#"
        NW-000003 of 2026-05, 2026-06-01, due 2026-06-15
          ctr_aurora/1/talk: 10.00 EUR
          ctr_aurora/1/talk/2: 5.00 EUR
          2026-03/ctr_aurora/1/talk/2: 1.00 EUR
          S 7 % of 15.00 EUR: 1.05 EUR
          S 19 % of 1.00 EUR: 0.19 EUR
          = 17.24 EUR
    "#]],
    );
    let april_again = draft(&desk.books(), &company(), month("2026-04"), Timestamp(JUNE)).unwrap();
    assert_eq!(april_again.problems.len(), 1, "{:?}", april_again.problems);
}

#[test]
fn a_cancelled_month_can_be_issued_again_without_charging_corrections_twice() {
    let mut desk = Desk::new(simple());
    desk.record(MARCH, talk("a", MARCH + DAY, 12));
    let march = desk.issue("2026-03", APRIL).unwrap();
    desk.record(APRIL, talk("late", MARCH + DAY, 5));
    desk.record(APRIL, talk("b", APRIL + DAY, 30));
    desk.issue("2026-04", MAY).unwrap();
    let note = desk.cancel(&march, MAY).unwrap();
    shows(
        &note,
        expect![[r#"
        NW-000003 of 2026-03, 2026-05-01
          ctr_aurora/1/talk_time: 12.00 EUR
          S 19 % of 12.00 EUR: 2.28 EUR
          = 14.28 EUR
    "#]],
    );
    assert_eq!((note.says.cancelling, note.says.corrected_number.as_str()), (true, "NW-000001"));
    assert_eq!(desk.cancel(&march, JUNE).unwrap(), note);
    refused(desk.credit(&march, 0, 1, "k"), "NW-000001 is cancelled");
    refused(desk.cancel(&note, JUNE), "NW-000003 is a credit note");
    // All of March is 17.00 EUR, of which the invoice of April charged five.
    let again = desk.issue("2026-03", JUNE).unwrap();
    shows(
        &again,
        expect![[r#"
        NW-000004 of 2026-03, 2026-06-01, due 2026-06-15
          ctr_aurora/1/talk_time: 17.00 EUR
          2026-03/ctr_aurora/1/talk_time: -5.00 EUR
          S 19 % of 12.00 EUR: 2.28 EUR
          = 14.28 EUR
    "#]],
    );
}

#[test]
fn a_part_of_a_line_is_given_back_and_no_more_than_is_left() {
    let mut desk = Desk::new(simple());
    desk.record(MARCH, talk("a", MARCH + DAY, 12));
    let invoice = desk.issue("2026-03", APRIL).unwrap();
    let note = desk.credit(&invoice, 0, 500, "one").unwrap();
    shows(
        &note,
        expect![[r#"
        NW-000002 of 2026-03, 2026-05-01
          ctr_aurora/1/talk_time: 5.00 EUR
          S 19 % of 5.00 EUR: 0.95 EUR
          = 5.95 EUR
    "#]],
    );
    assert_eq!(desk.credit(&invoice, 0, 700, "one").unwrap(), note);
    let line = "line `ctr_aurora/1/talk_time`";
    refused(
        desk.credit(&invoice, 0, 701, "two"),
        &format!("{line}: 7.01 EUR is more than 7.00 EUR, which is left"),
    );
    refused(
        desk.credit(&invoice, 0, 0, "two"),
        &format!("{line}: 0.00 EUR cannot be credited: expected a multiple of 0.01 EUR above zero"),
    );
    refused(desk.credit(&invoice, 9, 1, "two"), "the invoice has no line `none`");
    refused(desk.credit(&invoice, 0, 1, ""), "request_key needs 1 to 100 characters");
    let rest = desk.cancel(&invoice, JUNE).unwrap();
    assert_eq!((rest.net_micros, rest.says.tax_micros), (7_000_000, 1_330_000));
    let after = desk.document(&invoice.invoice_id);
    assert_eq!((after.credited_micros, after.cancelled), (invoice.total_micros(), true));
}

#[test]
fn a_dispute_keeps_its_evidence_and_is_answered_once() {
    let mut desk = Desk::new(simple());
    desk.record(MARCH, talk("a", MARCH + DAY, 12));
    desk.record(MARCH, talk("b", MARCH + DAY, 3));
    let invoice = desk.issue("2026-03", APRIL).unwrap();
    let about = |contact: &str, claim: &str, cents: i64| DisputeClaim {
        target: DisputeTarget::Invoice(invoice.invoice_id.clone()),
        line_id: "ctr_aurora/1/talk_time".to_owned(),
        contact_id: (!contact.is_empty()).then(|| id(contact)),
        claim: claim.to_owned(),
        claimed_micros: cents * 10_000,
    };
    let open = |desk: &mut Desk, whose: &CompanyId, name: &str, objection: &DisputeClaim| {
        let dispute_id = id::<DisputeId>(&format!("dsp_{name}"));
        let decision = object(&desk.disputing(), whose, objection, &dispute_id, Timestamp(MAY));
        desk.settle(MAY, decision)
    };
    let mine = company();
    let dead = about("ctc_b", "The line was dead.", 0);
    let first = open(&mut desk, &mine, "1", &dead).unwrap();
    assert_eq!(open(&mut desk, &mine, "2", &dead).unwrap(), first);
    refused(
        open(&mut desk, &mine, "2", &about("ctc_b", "Another reason", 0)),
        "dsp_1 is open about the same",
    );
    refused(open(&mut desk, &mine, "2", &about("ctc_z", "?", 0)), "the line has no item of this contact");
    refused(
        open(&mut desk, &mine, "2", &about("ctc_a", "Too long", 1_201)),
        "line `ctr_aurora/1/talk_time`: 12.01 EUR is more than 12.00 EUR, which is left",
    );
    refused(open(&mut desk, &mine, "2", &about("", " ", 0)), "claim needs 1 to 2000 characters");
    refused(
        open(&mut desk, &mine, "2", &about("", &"x".repeat(2_001), 0)),
        "claim needs 1 to 2000 characters",
    );
    refused(open(&mut desk, &id("cmp_other"), "2", &dead), "no such invoice");

    // Later facts do not change the evidence.
    desk.record(MAY, talk("c", MARCH + DAY, 3));
    let dispute = desk.disputes.get(&mine, &first).unwrap();
    assert_eq!((dispute.evidence.len(), dispute.claimed), (1, euros("3")));
    let reply = |desk: &mut Desk, whose: &CompanyId, cents: i64, words: &str| {
        let note = desk.next_id();
        let (id, now) = (id("dsp_1"), Timestamp(MAY));
        let decision = answer(&desk.disputing(), whose, &id, cents * 10_000, words, &note, now);
        desk.settle(MAY, decision)
    };
    refused(reply(&mut desk, &id("cmp_other"), 100, "Yes"), "no such dispute");
    refused(
        reply(&mut desk, &mine, 301, "Yes"),
        "line `ctr_aurora/1/talk_time`: 3.01 EUR is more than 3.00 EUR, which is left",
    );
    reply(&mut desk, &mine, 100, "A third of it.").unwrap();
    reply(&mut desk, &mine, 100, "A third of it.").unwrap();
    refused(reply(&mut desk, &mine, 200, "More."), "the dispute is closed");
    refused(desk.disputes_withdraw("dsp_1"), "the dispute is closed");
    let dispute = desk.disputes.get(&mine, &first).unwrap();
    assert_eq!((dispute.state, dispute.credited_micros), (DisputeState::PartlyAccepted, 1_000_000));
    let note = desk.document(dispute.credit_note_id.as_ref().unwrap());
    assert_eq!(
        (note.net_micros, note.says.tax_micros, note.says.reason.as_str()),
        (1_000_000, 190_000, "A third of it.")
    );

    // A second one, which is withdrawn, can be opened again.
    let long = about("", "Too much", 200);
    let second = open(&mut desk, &mine, "2", &long).unwrap();
    desk.disputes_withdraw(second.as_str()).unwrap();
    desk.disputes_withdraw(second.as_str()).unwrap();
    assert_eq!(open(&mut desk, &mine, "3", &long).unwrap(), id("dsp_3"));
}

impl Desk {
    fn disputes_withdraw(&mut self, dispute_id: &str) -> Result<DisputeId, Refused> {
        let decision = withdraw(&self.disputes, &company(), &id(dispute_id));
        self.settle(MAY, decision)
    }
}

/// The balance of all charges and credits, without and with VAT.
fn balance(desk: &Desk) -> (i64, i64) {
    let sign = |it: &Document| if it.corrects.is_some() { -1 } else { 1 };
    let whose = company();
    let of_company = || desk.documents.of_company(&whose);
    (
        of_company().map(|it| sign(it) * it.net_micros).sum(),
        of_company().map(|it| sign(it) * it.total_micros()).sum(),
    )
}
