use trunkline_model::facts::{
    Activity, BankAccount, BillingFact, ChargedDay, ExchangeRate, FileFormat, FilePart, InvoiceLine,
    InvoiceLineKind, InvoiceProfile, Invoicing, IssuedDocument, LegalParty, LineDetails, PassedCost,
    RatedItem, Seller, ServiceCredit, UsageUnit, VatSum, WorkSpan,
};
use trunkline_model::vocabulary::{Channel, Currency, Millis, Money, Timestamp};

use super::{NOON, Sample, euros, id};

pub fn billing() -> Vec<Sample<BillingFact>> {
    vec![
        (
            "",
            BillingFact::UsageRated {
                item_id: id("itm_talk-01jnf9h3zqv7e0w1m2x4k5t6r8-1"),
                company_id: id("cmp_aurora"),
                contract_id: id("ctr_aurora"),
                contract_version: 1,
                unit: UsageUnit::TalkTime,
                contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8")),
                agent_id: Some(id("agt_anna")),
                session_id: None,
                measured_ms: Millis(61_007),
                billed_ms: Millis(62_000),
                outage_ms: Millis::ZERO,
                sliced: false,
                price: euros(890_000),
                price_per_ms: Millis(60_000),
                occurred_at: NOON,
                causes: vec![
                    id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-9"),
                    id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-10"),
                ],
            },
            "talk time of 61.007 s measured, 62 s billed to cmp_aurora by ctr_aurora version 1",
        ),
        (
            "bare",
            BillingFact::UsageRated {
                item_id: id("itm_session-01jnf9gzy0a1b2c3d4e5f6g7h8"),
                company_id: id("cmp_cobalt"),
                contract_id: id("ctr_cobalt"),
                contract_version: 2,
                unit: UsageUnit::SignedInTime,
                contact_id: None,
                agent_id: None,
                session_id: Some(id("ses_01jnf9gzy0a1b2c3d4e5f6g7h8")),
                measured_ms: Millis(28_800_000),
                billed_ms: Millis(28_800_000),
                outage_ms: Millis::ZERO,
                sliced: false,
                price: euros(31_500_000),
                price_per_ms: Millis(3_600_000),
                occurred_at: NOON,
                causes: vec![],
            },
            "signed-in time of 28800 s measured, 28800 s billed to cmp_cobalt by ctr_cobalt version 2",
        ),
        (
            "",
            BillingFact::WorkMeasured {
                item_id: id("itm_w-01jnf9h3zqv7e0w1m2x4k5t6r8"),
                company_id: id("cmp_aurora"),
                contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8")),
                agent_id: Some(id("agt_anna")),
                session_id: None,
                queue_id: Some(id("que_aurora")),
                wrap_up_code: "sale".to_owned(),
                spans: vec![
                    WorkSpan::new(Activity::Ring, NOON, NOON + Millis(4_000)),
                    WorkSpan {
                        activity: Activity::Talk,
                        from: NOON + Millis(4_000),
                        to: NOON + Millis(61_007),
                        at_once: 3,
                        place: 1,
                    },
                ],
                began_at: NOON + Millis(4_000),
                ended_at: NOON + Millis(61_007),
                causes: vec![id("evt_a-anna-9"), id("evt_a-anna-10")],
                channel: Channel::Voice,
                sliced: false,
            },
            "work of 61.007 s measured for cmp_aurora",
        ),
        (
            "bare",
            BillingFact::WorkMeasured {
                item_id: id("itm_l-01jnf9h3zqv7e0w1m2x4k5t6r8"),
                company_id: id("cmp_aurora"),
                contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8")),
                agent_id: None,
                session_id: None,
                queue_id: None,
                wrap_up_code: String::new(),
                spans: vec![WorkSpan::new(Activity::Automated, NOON, NOON + Millis(2_500))],
                began_at: NOON,
                ended_at: NOON + Millis(2_500),
                causes: vec![id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-2")],
                channel: Channel::Voice,
                sliced: false,
            },
            "work of 2.500 s measured for cmp_aurora",
        ),
        (
            "written",
            BillingFact::WorkMeasured {
                item_id: id("itm_w-01jnf9h3zqv7e0w1m2x4k5t6r9"),
                company_id: id("cmp_aurora"),
                contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r9")),
                agent_id: Some(id("agt_anna")),
                session_id: None,
                queue_id: Some(id("que_letters")),
                wrap_up_code: String::new(),
                spans: vec![WorkSpan::new(Activity::Talk, NOON, NOON + Millis(90_000))],
                began_at: NOON,
                ended_at: NOON + Millis(90_000),
                causes: vec![id("evt_a-anna-11"), id("evt_a-anna-12")],
                channel: Channel::Email,
                sliced: false,
            },
            "work of 90 s measured for cmp_aurora",
        ),
        (
            "",
            BillingFact::CostRecorded {
                item_id: id("itm_c-9f86d081884c7d659a2feaa0c55ad015"),
                company_id: id("cmp_aurora"),
                cost: Box::new(PassedCost {
                    price_name: "carrier".to_owned(),
                    reference: "INV-4711/2".to_owned(),
                    description: "Toll-free numbers, February".to_owned(),
                    amount: Money { currency: Currency::parse("USD").unwrap(), micros: 16_094_700_000 },
                    exchange: Some(ExchangeRate {
                        currency: Currency::parse("EUR").unwrap(),
                        billionths: 913_700_000,
                        date: "2026-02-27".to_owned(),
                    }),
                }),
                occurred_at: NOON,
            },
            "cost of 16094.70 USD recorded for cmp_aurora at the rate of 2026-02-27 to EUR: carrier",
        ),
        (
            "",
            BillingFact::UsageUnrated {
                item_id: id("itm_talk-01jnf9h3zqv7e0w1m2x4k5t6r8-1"),
                company_id: id("cmp_aurora"),
                reason: "no contract in force".to_owned(),
                causes: vec![id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-10")],
            },
            "itm_…r8-1 of cmp_aurora could not be priced: no contract in force",
        ),
        (
            "sliced",
            BillingFact::UsageRated {
                item_id: id("itm_w-01jnf9h3zqv7e0w1m2x4k5t6r8"),
                company_id: id("cmp_aurora"),
                contract_id: id("ctr_aurora"),
                contract_version: 1,
                unit: UsageUnit::WorkTime,
                contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8")),
                agent_id: Some(id("agt_anna")),
                session_id: None,
                measured_ms: Millis(4_200),
                billed_ms: Millis(5_000),
                outage_ms: Millis(9_300),
                sliced: true,
                price: euros(890_000),
                price_per_ms: Millis(60_000),
                occurred_at: NOON,
                causes: vec![id("evt_a-anna-11"), id("evt_a-anna-12")],
            },
            "work time of 4.200 s measured, 5 s billed to cmp_aurora by ctr_aurora version 1",
        ),
        (
            "sliced",
            BillingFact::WorkMeasured {
                item_id: id("itm_w-01jnf9h3zqv7e0w1m2x4k5t6r9"),
                company_id: id("cmp_aurora"),
                contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r9")),
                agent_id: Some(id("agt_anna")),
                session_id: None,
                queue_id: Some(id("que_letters")),
                wrap_up_code: String::new(),
                spans: vec![WorkSpan {
                    place: 1,
                    ..WorkSpan::new(Activity::Talk, NOON, NOON + Millis(9_000))
                }],
                began_at: NOON,
                ended_at: NOON + Millis(9_000),
                causes: vec![id("evt_a-anna-11"), id("evt_a-anna-12")],
                channel: Channel::Chat,
                sliced: true,
            },
            "work of 9 s measured for cmp_aurora",
        ),
        (
            "",
            BillingFact::WorkReleased {
                item_id: id("itm_s-01jnf9gzy0a1b2c3d4e5f6g7h8"),
                company_id: id("cmp_aurora"),
                charged: true,
                measured_ms: Millis(28_800_000),
                occurred_at: NOON,
                reason: "The desktop had crashed.".to_owned(),
                causes: vec![id("evt_a-anna-10")],
            },
            "itm_…g7h8 of cmp_aurora released: 28800 s are charged. The desktop had crashed",
        ),
        (
            "",
            BillingFact::InvoiceIssued {
                invoice_id: id("inv_2026-17"),
                company_id: id("cmp_aurora"),
                number: 17,
                period_from: Timestamp(1_772_319_600_000),
                period_to: Timestamp(1_774_994_400_000),
                currency: Currency::parse("EUR").unwrap(),
                total: euros(1_234_560_000),
                item_count: 412,
                document: None,
            },
            "invoice 17 issued to cmp_aurora: 1234.56 EUR for 412 items",
        ),
        (
            "",
            BillingFact::CreditNoteIssued {
                invoice_id: id("inv_2026-18"),
                corrects: id("inv_2026-17"),
                company_id: id("cmp_aurora"),
                number: 18,
                total: euros(-890_000),
                cause: Some(id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-10")),
                document: None,
            },
            "credit note 18 issued to cmp_aurora: -0.89 EUR, corrects inv_2026-17",
        ),
        (
            "document",
            BillingFact::InvoiceIssued {
                invoice_id: id("inv_2026-19"),
                company_id: id("cmp_aurora"),
                number: 19,
                period_from: Timestamp(1_772_319_600_000),
                period_to: Timestamp(1_774_994_400_000),
                currency: Currency::parse("EUR").unwrap(),
                total: euros(4_680_000),
                item_count: 12,
                document: Some(Box::new(document())),
            },
            "invoice 19 issued to cmp_aurora: 4.68 EUR for 12 items",
        ),
        (
            "document",
            BillingFact::CreditNoteIssued {
                invoice_id: id("inv_2026-20"),
                corrects: id("inv_2026-19"),
                company_id: id("cmp_aurora"),
                number: 20,
                total: euros(-4_680_000),
                cause: None,
                document: Some(Box::new(IssuedDocument {
                    printed_number: "NW-000020".to_owned(),
                    due_on: String::new(),
                    corrected_number: "NW-000019".to_owned(),
                    corrected_issued_on: "2026-04-01".to_owned(),
                    reason: "the wrong price".to_owned(),
                    request_key: "claim-7".to_owned(),
                    cancelling: true,
                    ..document()
                })),
            },
            "credit note 20 issued to cmp_aurora: -4.68 EUR, corrects inv_2026-19",
        ),
        (
            "russian",
            BillingFact::CreditNoteIssued {
                invoice_id: id("inv_2026-20"),
                corrects: id("inv_2026-19"),
                company_id: id("cmp_aurora"),
                number: 20,
                total: euros(-130_000),
                cause: None,
                document: Some(Box::new(russian_document())),
            },
            "credit note 20 issued to cmp_aurora: -0.13 EUR, corrects inv_2026-19",
        ),
        (
            "explained",
            BillingFact::CreditNoteIssued {
                invoice_id: id("inv_2026-20"),
                corrects: id("inv_2026-19"),
                company_id: id("cmp_aurora"),
                number: 20,
                total: euros(-130_000),
                cause: None,
                document: Some(Box::new(explained_document())),
            },
            "credit note 20 issued to cmp_aurora: -0.13 EUR, corrects inv_2026-19",
        ),
        (
            "",
            BillingFact::DisputeOpened {
                dispute_id: id("dsp_2026-1"),
                company_id: id("cmp_aurora"),
                invoice_id: id("inv_2026-19"),
                line_id: "ctr_aurora/1/talk_time".to_owned(),
                contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8")),
                claim: "The line was dead.".to_owned(),
                claimed: euros(890_000),
                evidence: vec![RatedItem {
                    item_id: id("itm_talk-01jnf9h3zqv7e0w1m2x4k5t6r8-1"),
                    line_id: "ctr_aurora/1/talk_time".to_owned(),
                    contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8")),
                    agent_id: Some(id("agt_anna")),
                    measured_ms: Millis(58_007),
                    billed_ms: Millis(60_000),
                    occurred_at: NOON,
                    causes: vec![id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-9")],
                    exact_amount: "890000/1".to_owned(),
                }],
                evidence_count: 1,
            },
            "cmp_aurora disputes ctc_…t6r8 on ctr_aurora/1/talk_time of inv_2026-19: wants 0.89 EUR back",
        ),
        (
            "",
            BillingFact::DisputeAnswered {
                dispute_id: id("dsp_2026-1"),
                company_id: id("cmp_aurora"),
                answer: "You are right.".to_owned(),
                credited: euros(890_000),
                credit_note_id: Some(id("inv_2026-20")),
            },
            "dsp_2026-1 answered: 0.89 EUR given back by inv_2026-20",
        ),
        (
            "refused",
            BillingFact::DisputeAnswered {
                dispute_id: id("dsp_2026-2"),
                company_id: id("cmp_aurora"),
                answer: "The recording has both voices.".to_owned(),
                credited: euros(0),
                credit_note_id: None,
            },
            "dsp_2026-2 refused",
        ),
        (
            "",
            BillingFact::DisputeWithdrawn { dispute_id: id("dsp_2026-3"), company_id: id("cmp_aurora") },
            "dsp_2026-3 withdrawn",
        ),
        (
            "",
            BillingFact::ChargeDisputed {
                dispute_id: id("dsp_2026-4"),
                company_id: id("cmp_aurora"),
                month: "2026-12".to_owned(),
                line_id: "ctr_aurora/1/talk_time".to_owned(),
                contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8")),
                claim: "A test call.".to_owned(),
                claimed: euros(890_000),
                evidence: Vec::new(),
                evidence_count: 1,
            },
            "cmp_aurora disputes ctc_…t6r8 on ctr_aurora/1/talk_time of 2026-12: wants 0.89 EUR back",
        ),
        (
            "",
            BillingFact::InvoicePaymentMarked {
                invoice_id: id("inv_2026-19"),
                company_id: id("cmp_aurora"),
                number: 1,
                paid_on: "2026-12-14".to_owned(),
                reference: "statement 212".to_owned(),
            },
            "inv_2026-19 paid on 2026-12-14",
        ),
        (
            "",
            BillingFact::DocumentFileStored {
                invoice_id: id("inv_2026-19"),
                company_id: id("cmp_aurora"),
                number: 2,
                part: FilePart {
                    format: FileFormat::Pdf,
                    offset: 8,
                    byte_count: 13,
                    content: b"%%EOF".to_vec(),
                },
            },
            "5 of 13 bytes of inv_2026-19.pdf stored",
        ),
        (
            "act",
            BillingFact::DocumentFileStored {
                invoice_id: id("inv_2026-19"),
                company_id: id("cmp_aurora"),
                number: 4,
                part: FilePart {
                    format: FileFormat::Act,
                    offset: 0,
                    byte_count: 4,
                    content: b"%PDF".to_vec(),
                },
            },
            "4 of 4 bytes of inv_2026-19.pdf stored",
        ),
    ]
}

fn russian_document() -> IssuedDocument {
    let mut document = IssuedDocument { lines: Vec::new(), vat: Vec::new(), days: Vec::new(), ..document() };
    let Seller { party, account, .. } = &mut document.seller;
    [party.kpp, party.signatory, party.signatory_position, party.accountant] =
        ["770101001", "Орлов П. С.", "Директор", "Белова А. И."].map(str::to_owned);
    [account.bank, account.correspondent, document.invoicing.contract] =
        ["Банк", "30101810400000000225", "Договор № 14"].map(str::to_owned);
    document
}

/// A document with an XML profile, and one line with every detail.
fn explained_document() -> IssuedDocument {
    let mut document = document();
    document.invoicing.profile = InvoiceProfile::Peppol;
    document.lines.truncate(1);
    document.lines[0].details = Some(Box::new(LineDetails {
        subject: "calls".to_owned(),
        surcharges: vec!["nights + Sundays".to_owned()],
        added_basis_points: -2_500,
        band_above_ms: Millis(60_000),
        band_up_to_ms: Millis(120_000),
        band_above_count: 3,
        band_up_to_count: 4,
        volume_priced: true,
        activities: vec![Activity::Talk, Activity::Hold],
        unshared: false,
        day_count: 10,
        period_day_count: 31,
        base_micros: 5_000_000,
        minimum_micros: 6_000_000,
        service_credit: Some(ServiceCredit {
            measured_basis_points: 6_960,
            target_basis_points: 8_000,
            point_basis_points: 200,
            whole_points: true,
            limit_basis_points: 1_000,
            total_limit_basis_points: 1_500,
            applied_billionths: 100_000_000,
        }),
    }));
    document
}

/// An invoice with one line of every kind.
fn document() -> IssuedDocument {
    let party = |name: &str| LegalParty {
        name: name.to_owned(),
        street: "Hauptstr. 1".to_owned(),
        postcode: "10115".to_owned(),
        city: "Berlin".to_owned(),
        country: "DE".to_owned(),
        vat_id: "DE136695976".to_owned(),
        ..LegalParty::default()
    };
    let lines = InvoiceLineKind::ALL.into_iter().zip(1..).map(|(kind, nth)| InvoiceLine {
        item_count: 12,
        measured_ms: Millis(61_007),
        billed_ms: Millis(62_000),
        piece_count: 2,
        price_micros: 890_000,
        price_per_ms: Millis(60_000),
        price_per_count: 1,
        factor_basis_points: 12_500,
        corrected_month: "2026-02".to_owned(),
        vat_category: "S".to_owned(),
        vat_rate_milli_percent: 19_000,
        ..InvoiceLine::new(format!("2026-02/ctr_aurora/{nth}/x"), kind, "Calls".to_owned(), nth * 130_000)
    });
    IssuedDocument {
        printed_number: "NW-000019".to_owned(),
        seller: Seller {
            seller_id: id("sel_northwind"),
            party: party("Northwind GmbH"),
            account: BankAccount {
                holder: "Northwind GmbH".to_owned(),
                number: "DE89370400440532013000".to_owned(),
                bic: "COBADEFFXXX".to_owned(),
                ..BankAccount::default()
            },
            number_prefix: "NW-".to_owned(),
        },
        invoicing: Invoicing {
            seller_id: id("sel_northwind"),
            party: party("Aurora AG"),
            language: "de".to_owned(),
            reference: "K-17".to_owned(),
            payment_day_count: 14,
            vat_category: "S".to_owned(),
            vat_rate_milli_percent: 19_000,
            vat_reason: String::new(),
            contract: String::new(),
            profile: Default::default(),
        },
        company_name: "Aurora".to_owned(),
        month: "2026-03".to_owned(),
        time_zone: "Europe/Berlin".to_owned(),
        issued_on: "2026-04-01".to_owned(),
        due_on: "2026-04-15".to_owned(),
        lines: lines.collect(),
        vat: vec![VatSum {
            category: "S".to_owned(),
            rate_milli_percent: 19_000,
            taxable_micros: 4_680_000,
            tax_micros: 890_000,
            reason: "none".to_owned(),
        }],
        tax_micros: 890_000,
        days: vec![ChargedDay { date: "2026-03-02".to_owned(), amount_micros: 4_680_000 }],
        items_hash: "00ff".to_owned(),
        items_sequence: 512,
        balance: Vec::new(),
        pinned: vec!["ctr_aurora/1".to_owned(), "tzdb/2026b".to_owned()],
        corrected_number: String::new(),
        corrected_issued_on: String::new(),
        reason: String::new(),
        request_key: String::new(),
        cancelling: false,
    }
}
