//! Issuing over a log: no gaps in the numbers and no duplicates, however issuers stop or compete.

use futures::TryStreamExt as _;
use trunkline_billing_api::v1::reconciliation_service_server::ReconciliationService as _;
use trunkline_billing_api::v1::{
    AnswerDisputeRequest, CancelInvoiceRequest, CreditInvoiceRequest, DisputeState, DownloadInvoiceRequest,
    GetBillingOverviewRequest, GetDisputeRequest, GetInvoiceRequest, Invoice, InvoiceFormat, InvoiceState,
    IssueInvoiceRequest, LineCredit, ListContactAmountsRequest, ListDisputesRequest, ListInvoicesRequest,
    MarkInvoicePaidRequest, OpenDisputeRequest, PreviewInvoiceRequest,
};
use trunkline_billing_rules::Month;
use trunkline_model::facts::{
    BankAccount, Company, FileFormat, FilePart, Invoicing, LegalParty, Operator, Seller,
};

use super::*;
use crate::issuer;

/// 2026-02-02T09:00:00Z: January is over.
const FEBRUARY: i64 = START + 32 * 86_400_000;
const JANUARY: &str = "2026-01";

impl World {
    async fn to_invoice(dir: &Path) -> Self {
        Self::in_february(dir, 1).await.0
    }

    /// Two companies with one call each in January, and all that an invoice needs. Also returns their invoicing settings.
    pub(super) async fn in_february(dir: &Path, cell_count: u32) -> (Self, Invoicing) {
        let mut world = World::of_cells(dir, cell_count).await;
        world.platform.clock = Clock::manual(Timestamp(FEBRUARY)).0;
        world.define(-2_000).await;
        let party = LegalParty {
            name: "Northwind GmbH".to_owned(),
            street: "Hauptstr. 1".to_owned(),
            postcode: "10115".to_owned(),
            city: "Berlin".to_owned(),
            country: "DE".to_owned(),
            vat_id: "DE136695976".to_owned(),
            ..LegalParty::default()
        };
        let seller = Seller {
            seller_id: id("sel_northwind"),
            party: party.clone(),
            account: BankAccount::default(),
            number_prefix: "NW-".to_owned(),
        };
        let invoicing = Invoicing {
            seller_id: id("sel_northwind"),
            party,
            language: "en".to_owned(),
            reference: String::new(),
            payment_day_count: 14,
            vat_category: "S".to_owned(),
            vat_rate_milli_percent: 19_000,
            vat_reason: String::new(),
            contract: String::new(),
            profile: Default::default(),
        };
        let operator = Operator { sellers: vec![seller], ..samples::operator() };
        let companies = [UsageUnit::TalkTime, UsageUnit::WorkTime].map(|unit| {
            let invoicing = Some(Box::new(invoicing.clone()));
            DirectoryFact::CompanyDefined(Company { invoicing, ..samples::company(&name(unit)) })
        });
        let facts = [revision(2, START - 1_000), DirectoryFact::OperatorDefined(operator)];
        world.directory.write(-1_000, facts.into_iter().chain(companies)).await;
        world.call(1, 0, UsageUnit::TalkTime).await;
        world.call(2, 100_000, UsageUnit::WorkTime).await;
        (world, invoicing)
    }

    /// A process that prices and issues under an epoch.
    async fn issuing(&self, epoch: u64) -> Issuing {
        let owned = self.own(epoch);
        owned.until_items(2).await;
        let (platform, view) = (self.platform.clone(), owned.view.clone());
        let issuer = tokio::spawn(async move {
            let store = view.lock().stores[&Cell(0)].session();
            issuer::own(&platform, Epoch(epoch), &view, &store, &Default::default(), || {}).await.unwrap_err()
        });
        Issuing { bills: BillingApi::new(owned.view.clone(), self.platform.clock.clone()), owned, issuer }
    }

    /// Checks that the seller's numbers are 1, 2, 3 … in the log, and that no month is on two invoices; returns the documents by
    /// number.
    async fn check_numbers(&self) -> Vec<String> {
        let mut written = Vec::new();
        let mut standing: BTreeMap<(CompanyId, String), String> = BTreeMap::new();
        let mut with_files = Vec::new();
        for it in self.billed().await {
            if let BillingFact::InvoiceIssued { invoice_id, .. }
            | BillingFact::CreditNoteIssued { invoice_id, .. } = &it.fact
            {
                assert!(
                    with_files.contains(invoice_id),
                    "{invoice_id} was issued before its files were stored"
                );
            }
            match it.fact {
                BillingFact::DocumentFileStored { invoice_id, part, .. }
                    if part.format == FileFormat::Csv =>
                {
                    with_files.push(invoice_id);
                }
                BillingFact::InvoiceIssued { invoice_id, company_id, number, document, .. } => {
                    written.push(invoice_id.to_string());
                    assert_eq!((number, it.meta.sequence), (written.len() as u64, number));
                    let key = (company_id, document.unwrap().month);
                    let before = standing.insert(key, invoice_id.to_string());
                    assert_eq!(before, None, "{invoice_id} is the second of its month");
                }
                BillingFact::CreditNoteIssued { invoice_id, corrects, number, document, .. } => {
                    written.push(invoice_id.to_string());
                    assert_eq!((number, it.meta.sequence), (written.len() as u64, number));
                    if document.unwrap().cancelling {
                        standing.retain(|_, invoice_id| invoice_id != corrects.as_str());
                    }
                }
                _ => {}
            }
        }
        written
    }
}

struct Issuing {
    owned: Owned,
    issuer: JoinHandle<Stopped>,
    bills: BillingApi,
}

impl Issuing {
    async fn ready(self) -> Self {
        while self.owned.view.lock().orders.is_none() {
            assert!(!self.issuer.is_finished());
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        self
    }

    async fn issue(&self, unit: UsageUnit) -> Result<Invoice, tonic::Status> {
        let request = IssueInvoiceRequest {
            company_id: company(unit).to_string(),
            month: JANUARY.into(),
            without_figures: false,
        };
        let answer = self.bills.issue_invoice(Request::new(request)).await?;
        Ok(answer.into_inner().invoice.unwrap())
    }

    async fn cancel(&self, invoice: &Invoice) -> Result<Invoice, tonic::Status> {
        let request = CancelInvoiceRequest {
            company_id: invoice.company_id.clone(),
            invoice_id: invoice.invoice_id.clone(),
            reason: "wrong".into(),
        };
        let answer = self.bills.cancel_invoice(Request::new(request)).await?;
        Ok(answer.into_inner().credit_note.unwrap())
    }

    async fn download(&self, of: &Invoice, format: InvoiceFormat, language: &str) -> (String, Vec<u8>) {
        let request = DownloadInvoiceRequest {
            company_id: of.company_id.clone(),
            invoice_id: of.invoice_id.clone(),
            format: format.into(),
            language: language.to_owned(),
            month: String::new(),
        };
        let parts = self.bills.download_invoice(Request::new(request)).await.unwrap().into_inner();
        let parts: Vec<_> = parts.try_collect().await.unwrap();
        (parts[0].file_name.clone(), parts.iter().flat_map(|it| it.content.to_vec()).collect())
    }

    async fn kill(self) {
        self.issuer.abort();
        let _ = self.issuer.await;
        self.owned.kill().await;
    }
}

#[tokio::test]
async fn an_issuer_killed_at_any_moment_leaves_no_gap_and_nothing_twice() {
    let dir = tempfile::tempdir().unwrap();
    let world = World::to_invoice(dir.path()).await;
    let mut answered = Vec::new();
    for round in 1..=12_u64 {
        let issuing = world.issuing(round).await;
        // Some rounds end before the issuer has read the log.
        let issuing = if round % 3 == 0 { issuing } else { issuing.ready().await };
        // On a busy machine every cut may come before the first answer.
        if round % 6 == 1 {
            let invoice = issuing.issue(UsageUnit::TalkTime).await.unwrap();
            answered.extend([invoice.clone(), issuing.cancel(&invoice).await.unwrap()]);
        }
        {
            let work = async {
                while !issuing.issuer.is_finished() {
                    let Ok(invoice) = issuing.issue(UsageUnit::TalkTime).await else {
                        tokio::task::yield_now().await;
                        continue;
                    };
                    answered.push(invoice.clone());
                    answered.extend(issuing.cancel(&invoice).await);
                }
            };
            // Each round is interrupted at a different point: while the issuer reads, decides, or waits for the log.
            let cut = async {
                for _ in 0..round * 5 {
                    tokio::task::yield_now().await;
                }
                tokio::time::sleep(Duration::from_micros(round * 7_919 % 40_000)).await;
            };
            tokio::select! {
                () = work => {}
                () = cut => {}
            }
        }
        issuing.kill().await;
        world.check_numbers().await;
    }
    let issuing = world.issuing(100).await.ready().await;
    let first = issuing.issue(UsageUnit::TalkTime).await.unwrap();
    answered.push(first.clone());
    let written = world.check_numbers().await;
    assert!(written.len() > 2, "only {written:?} were issued");
    for it in &answered {
        let number: usize = it.number.trim_start_matches("NW-").parse().unwrap();
        assert_eq!(written[number - 1], it.invoice_id, "what was answered is in the log");
    }
    issuing.kill().await;
    let again = world.issuing(101).await.ready().await;
    assert_eq!(again.issue(UsageUnit::TalkTime).await.unwrap(), first);
    assert_eq!(world.check_numbers().await, written);
    again.kill().await;
}

#[tokio::test]
async fn of_two_issuers_only_the_newer_one_gives_numbers() {
    let dir = tempfile::tempdir().unwrap();
    let world = World::to_invoice(dir.path()).await;
    let old = world.issuing(1).await.ready().await;
    let first = old.issue(UsageUnit::TalkTime).await.unwrap();
    let new = world.issuing(2).await.ready().await;
    // Both are asked at once. The older one does not know yet that it is superseded.
    let (stale, fresh) = tokio::join!(old.issue(UsageUnit::WorkTime), new.issue(UsageUnit::WorkTime));
    let (stale, fresh) = (stale.unwrap_err(), fresh.unwrap());
    assert_eq!(stale.code(), Code::Unavailable, "{stale}");
    assert_eq!((first.number.as_str(), fresh.number.as_str()), ("NW-000001", "NW-000002"));
    let ended = old.issuer.await.unwrap();
    assert!(matches!(ended, Stopped::Log(LogError::Fenced { .. })), "{ended}");
    assert_eq!(new.issue(UsageUnit::TalkTime).await.unwrap(), first);
    assert_eq!(world.check_numbers().await.len(), 2);
    new.kill().await;
}

#[tokio::test]
async fn documents_are_issued_shown_credited_and_disputed_through_the_service() {
    let dir = tempfile::tempdir().unwrap();
    let world = World::to_invoice(dir.path()).await;
    let issuing = world.issuing(1).await.ready().await;
    let bills = &issuing.bills;
    let company_id = company(UsageUnit::TalkTime).to_string();
    let preview = async |month: &str| {
        let request = PreviewInvoiceRequest {
            company_id: company_id.clone(),
            month: month.into(),
            language: String::new(),
        };
        bills.preview_invoice(Request::new(request)).await.unwrap().into_inner()
    };
    let ready = preview("").await;
    assert_eq!(ready.problems, Vec::<String>::new());
    let month = Month::parse("2026-02").unwrap();
    assert_eq!(preview(&month.to_string()).await.problems.len(), 1);

    // 31 s in steps of 6 s at 0.48 EUR a minute are 0.288 EUR.
    let invoice = issuing.issue(UsageUnit::TalkTime).await.unwrap();
    assert_eq!((invoice.net_micros, invoice.tax_micros, invoice.total_micros), (290_000, 60_000, 350_000));
    assert_eq!((invoice.month.as_str(), invoice.issued_on.as_str()), (JANUARY, "2026-02-02"));
    assert_eq!(Some(invoice.lines.clone()), ready.invoice.map(|it| it.lines));

    let credit = |cents: i64, request_key: &str| {
        let line_id = invoice.lines[0].line_id.clone();
        Request::new(CreditInvoiceRequest {
            company_id: company_id.clone(),
            invoice_id: invoice.invoice_id.clone(),
            credits: vec![LineCredit { line_id, amount_micros: cents * 10_000 }],
            reason: "a favour".into(),
            request_key: request_key.into(),
        })
    };
    let note = bills.credit_invoice(credit(9, "one")).await.unwrap().into_inner().credit_note.unwrap();
    let same = bills.credit_invoice(credit(9, "one")).await.unwrap().into_inner().credit_note.unwrap();
    assert_eq!((note.number.as_str(), &note), ("NW-000002", &same));
    let refused = bills.credit_invoice(credit(21, "two")).await.unwrap_err();
    assert_eq!((refused.code(), refused.message().contains("0.20 EUR")), (Code::FailedPrecondition, true));

    let dispute = OpenDisputeRequest {
        company_id: company_id.clone(),
        invoice_id: invoice.invoice_id.clone(),
        line_id: invoice.lines[0].line_id.clone(),
        contact_id: call(1).contact_id.to_string(),
        claim: "The line was dead.".into(),
        ..OpenDisputeRequest::default()
    };
    let stranger =
        OpenDisputeRequest { company_id: company(UsageUnit::WorkTime).to_string(), ..dispute.clone() };
    assert_eq!(bills.open_dispute(Request::new(stranger)).await.unwrap_err().code(), Code::NotFound);
    let opened = bills.open_dispute(Request::new(dispute)).await.unwrap().into_inner().dispute.unwrap();
    assert_eq!((opened.claimed_micros, opened.evidence.len()), (200_000, 1));
    let answer = AnswerDisputeRequest {
        company_id: company_id.clone(),
        dispute_id: opened.dispute_id.clone(),
        credited_micros: 200_000,
        answer: "You are right.".into(),
    };
    let answered = bills.answer_dispute(Request::new(answer)).await.unwrap().into_inner().dispute.unwrap();
    assert_eq!(answered.state(), DisputeState::Accepted);
    let (invoice_id, language) = (answered.credit_note_id.clone(), String::new());
    let asked = GetInvoiceRequest { company_id: company_id.clone(), invoice_id, language };
    let note = bills.get_invoice(Request::new(asked)).await.unwrap().into_inner().invoice.unwrap();
    assert_eq!((&note.dispute_id, &note.credited_items), (&opened.dispute_id, &opened.evidence));
    let xml = String::from_utf8(issuing.download(&note, InvoiceFormat::Ubl, "").await.1).unwrap();
    assert!(xml.contains(&format!("Credited: contact {}, ended 2026-01-01 ", call(1).contact_id)), "{xml}");
    let asked = GetDisputeRequest { company_id: company_id.clone(), dispute_id: opened.dispute_id };
    let read = bills.get_dispute(Request::new(asked)).await.unwrap().into_inner().dispute.unwrap();
    assert_eq!((&read, read.evidence.len()), (&answered, 1));
    let list = ListDisputesRequest {
        company_id: company_id.clone(),
        invoice_id: String::new(),
        ..Default::default()
    };
    assert_eq!(bills.list_disputes(Request::new(list)).await.unwrap().into_inner().disputes.len(), 1);

    // Nothing is left, and so the month can be issued again.
    let asked = |company_id: &str, invoice_id: &str| {
        let (company_id, invoice_id) = (company_id.to_owned(), invoice_id.to_owned());
        Request::new(GetInvoiceRequest { company_id, invoice_id, language: String::new() })
    };
    let after = bills.get_invoice(asked(&company_id, &invoice.invoice_id)).await.unwrap().into_inner();
    let after = after.invoice.unwrap();
    assert_eq!((after.state(), after.credited_micros), (InvoiceState::Cancelled, 350_000));
    let other = company(UsageUnit::WorkTime).to_string();
    let hidden = bills.get_invoice(asked(&other, &invoice.invoice_id)).await.unwrap_err();
    assert_eq!(hidden.code(), Code::NotFound);
    assert_eq!(issuing.issue(UsageUnit::TalkTime).await.unwrap().number, "NW-000004");

    // Page by page, newest first.
    let (mut numbers, mut page_token) = (Vec::new(), String::new());
    loop {
        let request = ListInvoicesRequest { company_id: company_id.clone(), page_size: 3, page_token };
        let page = bills.list_invoices(Request::new(request)).await.unwrap().into_inner();
        numbers.extend(page.invoices.into_iter().map(|it| it.number));
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }
    assert_eq!(numbers, ["NW-000004", "NW-000003", "NW-000002", "NW-000001"]);
    assert_eq!(world.check_numbers().await.len(), 4);
    issuing.kill().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_overview_follows_a_month_from_its_dispute_to_its_payment_across_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let world = World::to_invoice(dir.path()).await;
    let issuing = world.issuing(1).await.ready().await;
    let overview = async |it: &Issuing| {
        let request = Request::new(GetBillingOverviewRequest::default());
        it.bills.get_billing_overview(request).await.unwrap().into_inner()
    };
    let company_id = company(UsageUnit::TalkTime).to_string();
    let preview = PreviewInvoiceRequest { company_id: company_id.clone(), ..Default::default() };
    let preview = issuing.bills.preview_invoice(Request::new(preview)).await.unwrap().into_inner();
    let dispute = OpenDisputeRequest {
        company_id: company_id.clone(),
        month: JANUARY.into(),
        line_id: preview.invoice.unwrap().lines[0].line_id.clone(),
        claim: "A test call.".into(),
        ..Default::default()
    };
    issuing.bills.open_dispute(Request::new(dispute)).await.unwrap();
    let before = overview(&issuing).await;
    assert_eq!((before.month.as_str(), before.invoices.len()), (JANUARY, 0));
    assert!(before.uninvoiced_company_ids.contains(&company_id), "{before:?}");
    let open = &before.open_disputes[0];
    assert_eq!((open.month.as_str(), open.invoice_id.as_str(), open.currency.as_str()), (JANUARY, "", "EUR"));
    let answer = AnswerDisputeRequest {
        company_id: company_id.clone(),
        dispute_id: open.dispute_id.clone(),
        credited_micros: 100_000,
        answer: "Agreed.".into(),
    };
    issuing.bills.answer_dispute(Request::new(answer)).await.unwrap();

    let invoice = issuing.issue(UsageUnit::TalkTime).await.unwrap();
    assert_eq!((invoice.credited_micros, invoice.outstanding_micros), (120_000, 230_000));
    let issued = overview(&issuing).await;
    assert!(!issued.uninvoiced_company_ids.contains(&company_id) && issued.open_disputes.is_empty());
    assert_eq!(
        (issued.receivables[0].outstanding_micros, issued.receivables[0].overdue_micros),
        (230_000, 0)
    );
    let paid = MarkInvoicePaidRequest { company_id, invoice_id: invoice.invoice_id, ..Default::default() };
    issuing.bills.mark_invoice_paid(Request::new(paid)).await.unwrap();
    issuing.kill().await;

    let issuing = world.issuing(2).await.ready().await;
    let after = overview(&issuing).await;
    let documents: Vec<_> =
        after.invoices.iter().map(|it| (it.number.as_str(), it.paid_on.as_str())).collect();
    assert_eq!(documents, [("NW-000002", ""), ("NW-000001", "2026-02-02")]);
    assert_eq!((after.receivables.len(), world.check_numbers().await.len()), (0, 2));
    issuing.kill().await;
}

#[tokio::test]
async fn stored_files_are_served_and_a_document_without_files_gets_them_once() {
    let (dir, earlier_dir) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let earlier = World::to_invoice(earlier_dir.path()).await;
    let issuing = earlier.issuing(1).await.ready().await;
    let invoice = issuing.issue(UsageUnit::TalkTime).await.unwrap();
    let xml = issuing.download(&invoice, InvoiceFormat::Ubl, "").await;
    issuing.kill().await;

    // The same invoice in another log, with a PDF that this program would not write, and without other files.
    let world = World::to_invoice(dir.path()).await;
    let mut facts = earlier.billed().await;
    facts.retain(|it| match &it.fact {
        BillingFact::DocumentFileStored { number, .. } => *number == 1,
        fact => !fact.of_ledger(),
    });
    if let BillingFact::DocumentFileStored { part, .. } = &mut facts[0].fact {
        *part = FilePart { format: FileFormat::Pdf, offset: 0, byte_count: 4, content: b"sent".to_vec() };
    }
    let opened = FactWriter::<BillingFact>::open(&world.platform.log, Cell(0), issuer::LANE, Epoch(1));
    let (mut writer, _) = opened.await.unwrap();
    writer.append(&Outcome { epoch: Epoch(1), consumed: Vec::new(), facts }).unwrap().await.unwrap();

    for epoch in [2, 3] {
        let issuing = world.issuing(epoch).await.ready().await;
        let pdf = issuing.download(&invoice, InvoiceFormat::Pdf, "en").await;
        assert_eq!(pdf, ("NW-000001.pdf".to_owned(), b"sent".to_vec()));
        assert_eq!(issuing.download(&invoice, InvoiceFormat::Ubl, "").await, xml);
        let (name, translated) = issuing.download(&invoice, InvoiceFormat::Pdf, "de").await;
        assert!(name == "NW-000001-de.pdf" && translated.starts_with(b"%PDF"), "{name}");
        issuing.kill().await;
    }
    let stored = world.billed().await.into_iter().filter_map(|it| match it.fact {
        BillingFact::DocumentFileStored { part, .. } => Some((it.meta.sequence, part.format)),
        _ => None,
    });
    assert_eq!(
        stored.collect::<Vec<_>>(),
        [(1, FileFormat::Pdf), (2, FileFormat::Ubl), (3, FileFormat::Csv)]
    );
}

#[tokio::test]
async fn a_preview_says_what_open_sessions_add_to_the_month() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::to_invoice(dir.path()).await;
    let (_, end) = Month::parse(JANUARY).unwrap().bounds("Europe/Berlin").unwrap();
    world.agents.write(end.0 - START - 7_200_000, [signed_in(&id("agt_anna"))]).await;
    let issuing = world.issuing(1).await.ready().await;
    for (unit, micros) in [(UsageUnit::SignedInTime, 43_000_000), (UsageUnit::TalkTime, 0)] {
        let (company_id, month) = (company(unit).to_string(), JANUARY.to_owned());
        let request = PreviewInvoiceRequest { company_id, month, language: String::new() };
        let preview = issuing.bills.preview_invoice(Request::new(request)).await.unwrap().into_inner();
        assert_eq!(preview.open_sessions_micros, micros);
    }
    issuing.kill().await;
}

#[tokio::test]
async fn late_work_is_among_the_items_of_the_invoice_that_corrects_its_month() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::to_invoice(dir.path()).await;
    let issuing = world.issuing(1).await.ready().await;
    let (bills, company_id) = (&issuing.bills, company(UsageUnit::TalkTime).to_string());
    let january = issuing.issue(UsageUnit::TalkTime).await.unwrap();
    world.call(3, 200_000, UsageUnit::TalkTime).await;
    issuing.owned.until_items(3).await;
    let charged_contacts = async || {
        let api = crate::service::ReconciliationApi::new(Arc::new(BillingApi::new(
            issuing.owned.view.clone(),
            world.platform.clock.clone(),
        )));
        let request = ListContactAmountsRequest {
            company_id: company_id.clone(),
            month: JANUARY.into(),
            contact_ids: Vec::new(),
        };
        let parts = api.list_contact_amounts(Request::new(request)).await.unwrap().into_inner();
        let parts: Vec<_> = parts.try_collect().await.unwrap();
        parts.into_iter().flat_map(|it| it.amounts).map(|it| it.contact_id).collect::<Vec<_>>()
    };
    assert_eq!(charged_contacts().await, ["ctc_c1"]);

    let request = IssueInvoiceRequest {
        company_id: company_id.clone(),
        month: "2025-12".into(),
        without_figures: false,
    };
    let next = bills.issue_invoice(Request::new(request)).await.unwrap().into_inner().invoice.unwrap();
    for (invoice, row) in [
        (january, "itm_t-c1,ctr_talk-time/1/talk_time,ctc_c1"),
        (next, "itm_t-c3,2026-01/ctr_talk-time/1/talk_time,ctc_c3"),
    ] {
        let file = String::from_utf8(issuing.download(&invoice, InvoiceFormat::Items, "").await.1).unwrap();
        let rows = file.lines().skip(1).map(|it| it.split(',').take(3).collect::<Vec<_>>().join(","));
        assert_eq!(rows.collect::<Vec<_>>(), [row]);
    }
    assert_eq!(charged_contacts().await, ["ctc_c1", "ctc_c3"]);
    issuing.kill().await;
}
