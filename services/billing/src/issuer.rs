//! The issuer: it numbers invoices and credit notes, and keeps disputes.
//!
//! A seller's numbers must have no gaps, and companies of all cells share the sellers. So one process issues all documents
//! sequentially, under a dedicated lease and lane in the first partition (docs/adr/0017-one-issuer.md). A number is assigned in
//! the same record as the document's content. An unwritten record uses no number, and a superseded issuer's record is void.
//!
//! A command is answered once its record is durable and has been read back. If that fails, the issuer restarts from the log, and
//! a retry of the command returns the earlier decision.
//!
//! A document's files are written to the log just before it, so an issued document has them. Files without a document are never
//! served. Documents that were issued without files get them while the issuer is idle, or when one is requested.
//!
//! A log that is lost takes its last documents with it. Each number is therefore noted in the archive before it is used, and a
//! recovery tells the issuer which numbers to skip.

use std::time::Duration;

use tokio::sync::mpsc;
use tonic::Status;
use trunkline_billing_rules::{
    Decision, DisputeClaim, DisputeInputs, InvoiceError, Ledger, Refused, Terms, answer, cancel, cost_item,
    credit, credit_granted, disputed_month, issue, mark_paid, object, pinned_terms, record_costs, withdraw,
};
use trunkline_model::facts::{BillingFact, FileFormat, FilePart, LogFact, Meta, Outcome, Recorded};
use trunkline_model::vocabulary::{Cell, CompanyId, Epoch, EventId, InvoiceId, LogName, SellerId, Timestamp};
use trunkline_runtime::deadline;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::owner::{ColdStandby, IdleReason, OwnerSpec, hold};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::LogError;
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::history::recoveries;

use crate::cells::BillingCells;
use crate::issued::{InvoiceMonth, IssuerCommand, IssuerRequest, IssuerResult, Purpose};
use crate::ledger_log::{LedgerLog, Stopped};
use crate::print::{Fonts, Printable};
use crate::query::{CompanyLedger, LedgerReadError};
use crate::service::refusal;
use crate::store::{CompanyDocuments, DatabaseError, Settling, Store};
use crate::view::SharedView;

/// The lease and the lane of the issuer.
pub(crate) const LANE: &str = "billing/documents";
/// Everything that was issued is in this partition, whatever the cell of its company.
pub(crate) const PARTITION: Cell = Cell(0);
const ORDER_COUNT_MAX: usize = 256;
/// The number of other writers' records after which the read position is saved to the store.
const PASSED_COUNT_MAX: u32 = 4_096;
/// The most bytes of files in one record: an eighth of what a record may have on Kafka by default.
const FILE_BYTES_MAX: usize = 128 * 1024;
/// How long the archive may take to note a number.
const RESERVED_WITHIN: Duration = Duration::from_secs(10);

/// Issues whenever no other process does, until `shutdown` begins. `store` is that of cell 0.
pub(crate) async fn run(cells: &BillingCells, store: &Store, shutdown: &Shutdown) {
    let BillingCells { platform, view, fonts, issuer_health: component, .. } = cells;
    let seat = OwnerSpec { resource: LANE.to_owned(), address: cells.address.clone(), ttl: cells.lease_ttl };
    let idle = |idle: IdleReason| {
        let elsewhere = matches!(idle, IdleReason::OwnedElsewhere { .. });
        view.lock().issuer_elsewhere = elsewhere;
        match elsewhere {
            true => component.ready_with(format!("stands by: {idle}")),
            false => component.not_ready(idle.to_string()),
        }
    };
    let tenure = |epoch| async move {
        let closing = Closing(view);
        view.lock().issuer_elsewhere = false;
        let store = store.session();
        let ended = own(platform, epoch, view, &store, fonts, || component.ready()).await;
        drop(closing);
        ended
    };
    hold(platform, &seat, shutdown, idle, ColdStandby::begin, |grant, _| tenure(grant.epoch)).await;
}

/// Closes the command channel when dropped, however the tenure ends.
struct Closing<'a>(&'a SharedView);

impl Drop for Closing<'_> {
    fn drop(&mut self) {
        self.0.lock().orders = None;
    }
}

/// Issues under `epoch` until the log or the store fails, or a newer issuer has begun.
///
/// # Errors
/// When the log cannot be read or appended to, the store cannot be used, or a newer issuer has begun.
pub(crate) async fn own(
    platform: &Platform,
    epoch: Epoch,
    view: &SharedView,
    store: &Store,
    fonts: &Fonts,
    ready: impl Fn(),
) -> Result<(), Stopped> {
    let (writer, fence) = FactWriter::open(&platform.log, PARTITION, LANE, epoch).await?;
    let mut log = LedgerLog::open_after(&platform.log, PARTITION, store, "documents", "ledger").await?;
    log.read_to(fence, |_| {}).await?;
    // Nothing is left to fold: this checks that the fence holds.
    log.reader.catch_up(&writer, fence, |_| {}).await?;
    let skipped = recoveries(&platform.log).await?.into_iter().flat_map(|it| it.skipped_numbers);
    let skipped =
        skipped.filter_map(|(seller, (_, last))| Some((SellerId::parse(&seller).ok()?, last))).collect();
    let mut without_files = store.run(|store| store.documents_without_files()).await?;
    let (sender, mut orders) = mpsc::channel(ORDER_COUNT_MAX);
    view.lock().orders = Some(sender);
    tracing::info!(%epoch, "documents are issued here");
    ready();
    let mut issuer = Issuer { platform, view, store, fonts, writer, log, skipped };
    let mut passed_count = 0;
    loop {
        tokio::select! {
            biased;
            asked = orders.recv() => match asked {
                Some(asked) => issuer.take(asked).await?,
                None => return Ok(()),
            },
            // Keeps reading, so that the next issuer starts from here.
            record = issuer.log.follow() => {
                let mut records = vec![record?];
                records.retain(|it| it.lane == LANE);
                passed_count += 1;
                if !records.is_empty() || passed_count >= PASSED_COUNT_MAX {
                    issuer.log.enter(records, Vec::new()).await?;
                    passed_count = 0;
                }
            }
            () = std::future::ready(()), if !without_files.is_empty() => {
                if let Some((company_id, invoice_id)) = without_files.pop() {
                    issuer.store_files(&company_id, &[invoice_id], &[], None).await?;
                }
            }
        }
    }
}

struct Issuer<'a> {
    platform: &'a Platform,
    view: &'a SharedView,
    store: &'a Store,
    fonts: &'a Fonts,
    writer: FactWriter<BillingFact>,
    /// Positioned after the last record that this issuer wrote.
    log: LedgerLog,
    /// The last numbers that recoveries skipped.
    skipped: Vec<(SellerId, u64)>,
}

impl Issuer<'_> {
    async fn take(&mut self, asked: IssuerRequest) -> Result<(), Stopped> {
        let IssuerRequest { company_id, order, answer } = asked;
        if let IssuerCommand::StoreFiles { invoice_id, requested } = &order {
            self.store_files(&company_id, std::slice::from_ref(invoice_id), &[], Some(*requested)).await?;
        }
        let now = self.platform.clock.now();
        let mut decided = match self.decide(&company_id, order, now).await? {
            Ok(decided) => decided,
            Err(unavailable) => {
                let _ = answer.send(Err(unavailable));
                return Ok(());
            }
        };
        if let Ok((Decision::Decided(_, facts), _)) = &decided
            && let Err(refused) = reserve_numbers(self.platform, facts).await
        {
            decided = Err(refused);
        }
        let settled = match decided {
            Ok((Decision::Stands(done), _)) => Ok(done),
            Ok((Decision::Decided(done, facts), settling)) => {
                let lines = facts.iter().find_map(|fact| match fact {
                    BillingFact::InvoiceIssued { document, .. } => {
                        document.as_ref().map(|it| it.lines.clone())
                    }
                    _ => None,
                });
                let issued: Vec<InvoiceId> = facts.iter().filter_map(issued_id).collect();
                let facts: Vec<_> = facts.into_iter().map(|fact| self.record(fact, now)).collect();
                if !issued.is_empty() {
                    self.store_files(&company_id, &issued, &facts, None).await?;
                }
                self.append(facts).await?;
                // Without an archive, the ledger is the only other place that knows the number.
                self.store.run(|store| store.sync()).await?;
                if let Some((settling, mut lines)) = settling.zip(lines) {
                    lines.retain(|it| it.corrected_month.is_empty());
                    self.store.run(move |store| store.settle(&settling, lines)).await?;
                }
                Ok(done)
            }
            Err(refused) => Err(refusal(&refused)),
        };
        // A client that has gone retries and gets the same result.
        let _ = answer.send(settled);
        Ok(())
    }

    /// Decides a command, unless a cell's ledger cannot be read.
    async fn decide(
        &mut self,
        company_id: &CompanyId,
        order: IssuerCommand,
        now: Timestamp,
    ) -> Result<Result<Decided, Status>, DatabaseError> {
        let company = match order {
            IssuerCommand::Issue { .. } | IssuerCommand::Object(_) | IssuerCommand::Answer { .. } => {
                CompanyLedger::open(self.view, company_id, now).await
            }
            // These need only the store of cell 0, so they go on while another cell is away.
            IssuerCommand::Cancel { .. }
            | IssuerCommand::Credit { .. }
            | IssuerCommand::MarkPaid { .. }
            | IssuerCommand::Withdraw { .. }
            | IssuerCommand::StoreFiles { .. }
            | IssuerCommand::Record(_) => Ok(CompanyLedger::empty(company_id)),
        };
        let company = match company {
            Ok(company) => company,
            Err(status) => return Ok(Err(status)),
        };
        let (terms, mint, skipped) =
            (self.view.lock().terms.clone(), self.platform.mint.clone(), self.skipped.clone());
        self.store
            .run(move |store| {
                LedgerReadError::nested(decide(&mint, store, &terms, &skipped, &company, &order, now))
            })
            .await
    }

    /// Writes the files that documents lack. `decision` has the facts that are about to issue them, if they are new.
    async fn store_files(
        &mut self,
        company_id: &CompanyId,
        invoice_ids: &[InvoiceId],
        decision: &[Recorded<BillingFact>],
        requested: Option<FileFormat>,
    ) -> Result<(), Stopped> {
        let whose = company_id.clone();
        let mut docs = self.store.run(move |store| store.company_documents(&whose)).await?;
        decision.iter().for_each(|it| docs.fold(it));
        for invoice_id in invoice_ids {
            let Some(document) = docs.documents.get(company_id, invoice_id) else { continue };
            let (printable, id) = (Printable::issued(&docs, document), invoice_id.clone());
            let stored = self.store.run(move |store| store.files(&id)).await?;
            let mut parts = Vec::new();
            // A stored act ends the rollback of billing. Unless its invoice does that too, it waits for its first download.
            let act = document.has_act() && (document.says.extended() || requested == Some(FileFormat::Act));
            let formats = FileFormat::ALL.into_iter().filter(|it| act || *it != FileFormat::Act);
            for format in formats.filter(|it| !stored.complete.contains_key(it)) {
                match printable.write(format, printable.language(), self.fonts).await {
                    Ok(content) => parts.extend(file_parts(format, &content)),
                    // A missing font, or a currency that XML cannot express, blocks no invoice. The download says why.
                    Err(_) => {
                        tracing::info!(%invoice_id, ?format, "a document cannot be written in this format")
                    }
                }
            }
            let (mut facts, mut byte_count) = (Vec::new(), 0);
            for (number, part) in (stored.last_number + 1..).zip(parts) {
                if byte_count + part.content.len() > FILE_BYTES_MAX {
                    self.append(std::mem::take(&mut facts)).await?;
                    byte_count = 0;
                }
                byte_count += part.content.len();
                let (invoice_id, company_id) = (invoice_id.clone(), company_id.clone());
                let fact = BillingFact::DocumentFileStored { invoice_id, company_id, number, part };
                facts.push(self.record(fact, self.platform.clock.now()));
            }
            if !facts.is_empty() {
                self.append(facts).await?;
            }
        }
        Ok(())
    }

    /// Writes one record, and reads it back.
    async fn append(&mut self, facts: Vec<Recorded<BillingFact>>) -> Result<(), Stopped> {
        let outcome = Outcome { epoch: self.writer.epoch(), consumed: Vec::new(), facts };
        let position = self.writer.append(&outcome)?.await?;
        let records = self.log.records_to(position).await?;
        let counted = records.last().is_some_and(|it| it.position == position);
        self.log.enter(records, Vec::new()).await?;
        if counted {
            return Ok(());
        }
        let current = self.log.reader.fence().lane(LANE).map_or(Epoch(0), |it| it.epoch);
        let (lane, epoch) = (LANE.to_owned(), self.writer.epoch());
        Err(LogError::Fenced { log: LogName::Billing, cell: PARTITION, lane, epoch, current }.into())
    }

    fn record(&self, fact: BillingFact, now: Timestamp) -> Recorded<BillingFact> {
        // The sequence in the stream: a document's number, or for a dispute whether it opens or closes.
        let (sequence, of) = match &fact {
            BillingFact::InvoiceIssued { number, invoice_id, .. }
            | BillingFact::CreditNoteIssued { number, invoice_id, .. } => (*number, invoice_id.as_str()),
            BillingFact::InvoicePaymentMarked { number, invoice_id, .. }
            | BillingFact::DocumentFileStored { number, invoice_id, .. } => (*number, invoice_id.as_str()),
            BillingFact::DisputeOpened { dispute_id, .. }
            | BillingFact::ChargeDisputed { dispute_id, .. } => (1, dispute_id.as_str()),
            BillingFact::DisputeAnswered { dispute_id, .. }
            | BillingFact::DisputeWithdrawn { dispute_id, .. } => (2, dispute_id.as_str()),
            BillingFact::CostRecorded { item_id, .. }
            | BillingFact::UsageRated { item_id, .. }
            | BillingFact::UsageUnrated { item_id, .. }
            | BillingFact::WorkMeasured { item_id, .. }
            | BillingFact::MessageCounted { item_id, .. }
            | BillingFact::AttemptCounted { item_id, .. }
            | BillingFact::ContactExempted { item_id, .. }
            | BillingFact::DeliveryUpdated { item_id, .. }
            | BillingFact::WorkReleased { item_id, .. } => (1, item_id.as_str()),
        };
        // The number of a payment mark or of a file's part may equal that of its document.
        let kind = match fact {
            BillingFact::InvoicePaymentMarked { .. } => "p",
            BillingFact::DocumentFileStored { .. } => "f",
            _ => "",
        };
        let name = format!("b-{}-{kind}{sequence}", of.replace('_', "-"));
        let event_id = EventId::from_name(&name).unwrap_or_else(|_| self.platform.mint.event());
        let causation_id = match &fact {
            BillingFact::CreditNoteIssued { cause, .. } => cause.clone(),
            _ => None,
        };
        let meta = Meta {
            event_id,
            cell: PARTITION,
            stream: fact.stream(),
            sequence,
            occurred_at: now,
            recorded_at: now,
            correlation_id: fact.contact().cloned(),
            causation_id,
            traceparent: String::new(),
        };
        Recorded { meta, fact }
    }
}

fn issued_id(fact: &BillingFact) -> Option<InvoiceId> {
    match fact {
        BillingFact::InvoiceIssued { invoice_id, .. } | BillingFact::CreditNoteIssued { invoice_id, .. } => {
            Some(invoice_id.clone())
        }
        _ => None,
    }
}

fn file_parts(format: FileFormat, content: &[u8]) -> Vec<FilePart> {
    let (offsets, byte_count) = ((0_u64..).step_by(FILE_BYTES_MAX), content.len() as u64);
    let parts = offsets.zip(content.chunks(FILE_BYTES_MAX));
    parts.map(|(offset, part)| FilePart { format, offset, byte_count, content: part.to_vec() }).collect()
}

/// Notes the numbers of new documents in the archive, if there is one.
async fn reserve_numbers(platform: &Platform, facts: &[BillingFact]) -> Result<(), Refused> {
    let Some(snapshots) = platform.log.snapshots() else { return Ok(()) };
    for fact in facts {
        if let BillingFact::InvoiceIssued { number, document: Some(says), .. }
        | BillingFact::CreditNoteIssued { number, document: Some(says), .. } = fact
        {
            let reserved = snapshots.archive().reserve_number(says.seller.seller_id.as_str(), *number);
            let reserved = deadline::timeout(RESERVED_WITHIN, reserved).await;
            let reserved =
                reserved.map_err(|_| Refused::NumberNotReserved("it does not answer".to_owned()))?;
            reserved.map_err(|error| Refused::NumberNotReserved(error.to_string()))?;
        }
    }
    Ok(())
}

/// The decision and, for an invoice, its month's reserved entry in the cache of settled months.
type Decided = Result<(Decision<IssuerResult>, Option<Settling>), Refused>;

/// Decides a command from everything that is known. Blocks.
fn decide(
    mint: &IdGenerator,
    store: &Store,
    terms: &Terms,
    skipped: &[(SellerId, u64)],
    company: &CompanyLedger,
    order: &IssuerCommand,
    now: Timestamp,
) -> Result<Decided, LedgerReadError> {
    let company_id = &company.company_id;
    let skip = |docs: &mut CompanyDocuments| {
        skipped.iter().for_each(|(seller_id, last)| docs.documents.reach(seller_id, *last))
    };
    if let IssuerCommand::Issue { month, without_figures } = order {
        let mut folio = InvoiceMonth::read(store, terms, company, *month, Purpose::Issue)?;
        skip(&mut folio.docs);
        let decision = issue(&folio.books(terms, *without_figures), company_id, *month, &mint.invoice(), now);
        let decision = decision.and_then(|mut decision| {
            if let Decision::Decided(_, facts) = &mut decision {
                let CompanyDocuments { documents, disputes } = &folio.docs;
                let inputs = DisputeInputs { terms, ledger: &folio.ledger, documents, disputes };
                credit_granted(&inputs, facts, || mint.invoice(), now)?;
            }
            Ok(decision)
        });
        return Ok(decision.map(|it| (it.map(IssuerResult::Document), folio.settling)));
    }
    let mut docs = store.company_documents(company_id)?;
    skip(&mut docs);
    let (documents, disputes) = (&docs.documents, &docs.disputes);
    let document = |it: Decision<_>| it.map(IssuerResult::Document);
    let dispute = |it: Decision<_>| it.map(IssuerResult::Dispute);
    let decision = match order {
        IssuerCommand::Issue { .. } => return Ok(Err(Refused::OutOfRange)),
        IssuerCommand::Cancel { invoice_id, reason } => {
            cancel(documents, company_id, invoice_id, reason, &mint.invoice(), now).map(document)
        }
        IssuerCommand::Credit { invoice_id, credits, reason, request_key } => {
            let (words, note) = ((reason.as_str(), request_key.as_str()), mint.invoice());
            credit(documents, company_id, invoice_id, credits, words, &note, now).map(document)
        }
        IssuerCommand::MarkPaid { invoice_id, payment } => {
            mark_paid(documents, company_id, invoice_id, payment.as_ref(), now).map(document)
        }
        IssuerCommand::StoreFiles { invoice_id, .. } => Ok(document(Decision::Stands(invoice_id.clone()))),
        IssuerCommand::Object(claim) => disputed_work(company, terms, &docs, claim)?.and_then(|ledger| {
            let inputs = DisputeInputs { terms, ledger: &ledger, documents, disputes };
            object(&inputs, company_id, claim, &mint.dispute(), now).map(dispute)
        }),
        IssuerCommand::Answer { dispute_id, credited_micros, answer: words } => {
            let work = match disputes.get(company_id, dispute_id).filter(|_| *credited_micros != 0) {
                Some(granted) => disputed_work(company, terms, &docs, &granted.objection)?,
                None => Ok(Ledger::default()),
            };
            work.and_then(|ledger| {
                let inputs = DisputeInputs { terms, ledger: &ledger, documents, disputes };
                answer(&inputs, company_id, dispute_id, *credited_micros, words, &mint.invoice(), now)
                    .map(dispute)
            })
        }
        IssuerCommand::Withdraw { dispute_id } => withdraw(disputes, company_id, dispute_id).map(dispute),
        IssuerCommand::Record(costs) => {
            let item_ids = costs.iter().filter_map(|it| cost_item(company_id, &it.reference));
            let known = store.measured(item_ids)?;
            let recorded = |it: &_| known.get(it).cloned();
            let facts = record_costs(terms, recorded, company_id, costs, now);
            facts.map_err(|(place, error)| Refused::Cost { place, error }).map(|facts| {
                let done = IssuerResult::Recorded(u32::try_from(facts.len()).unwrap_or(u32::MAX));
                if facts.is_empty() { Decision::Stands(done) } else { Decision::Decided(done, facts) }
            })
        }
    };
    Ok(decision.map(|it| (it, None)))
}

/// Reads the work of the month that a claim is about. Blocks.
fn disputed_work(
    company: &CompanyLedger,
    terms: &Terms,
    docs: &CompanyDocuments,
    claim: &DisputeClaim,
) -> Result<Result<Ledger, Refused>, Status> {
    let company_id = &company.company_id;
    let (month, invoice) = match disputed_month(&docs.documents, company_id, claim) {
        Ok(found) => found,
        Err(refused) => return Ok(Err(refused)),
    };
    let pinned = invoice.map(|it| pinned_terms(terms, it));
    let terms = pinned.as_deref().unwrap_or(terms);
    match terms.reach(company_id, month) {
        Some(reach) => company.within(month, reach).map(Ok),
        None => Ok(Err(InvoiceError::UnknownZone(terms.time_zone().to_owned()).into())),
    }
}
