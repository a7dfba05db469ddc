//! `trunkline invoice`: the invoice of a company for a month, on the screen or as a file; and what is done with invoices.

mod action;
mod file;
pub(crate) mod show;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use tonic::metadata::MetadataValue;
use tonic::service::Interceptor;
use tonic::service::interceptor::InterceptedService;
use trunkline_billing_api::v1::billing_service_client::BillingServiceClient;
use trunkline_billing_api::v1::reconciliation_service_client::ReconciliationServiceClient;
use trunkline_billing_api::v1::{
    GetInvoiceRequest, GetRunningInvoiceRequest, Invoice, InvoiceFormat, InvoiceKind, InvoiceState,
    ListInvoicesRequest,
};
use trunkline_runtime::grpc::REQUEST_TIME_MAX;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::audit::AUTHOR;
use trunkline_runtime_host::owner_client::OwnerChannel;

use crate::Failure;
use crate::endpoints::{DATA_DIR, Target};
use crate::key::{Key, KeyArgs};

/// How an invoice begins that has no number: it is not issued.
const PREVIEW: &str = "preview";
const PAGE_SIZE: u32 = 500;

#[derive(Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub(crate) struct InvoiceArgs {
    #[command(subcommand)]
    action: Option<Action>,
    /// The company, `cmp_…`.
    #[arg(required = true)]
    company: Option<String>,
    /// The month in the operator's time zone, as 2026-12; this one when absent. Or an issued document: its number or `inv_…`.
    #[arg(default_value = "")]
    month: String,
    #[command(flatten)]
    form: Form,
    /// Write to this file, or into this folder; else to the standard output.
    #[arg(long)]
    out: Option<PathBuf>,
    /// The language of the PDF: en, de or ru; the company's when absent.
    #[arg(long, default_value = "", requires = "pdf")]
    language: String,
    #[command(flatten)]
    server: Server,
}

/// What it is printed as; a table when absent.
#[derive(Args)]
#[group(multiple = false)]
struct Form {
    /// Write a Factur-X/ZUGFeRD PDF. A month that is not issued is marked as such.
    #[arg(long)]
    pdf: bool,
    /// Write the act of services rendered, a PDF. Only of an issued invoice of a seller in Russia.
    #[arg(long)]
    act: bool,
    /// Write EN 16931 XML, as UBL 2.1 in the company's profile. Only of an issued document.
    #[arg(long)]
    ubl: bool,
    /// Print the lines as CSV.
    #[arg(long)]
    csv: bool,
    /// Print all items behind the lines as CSV.
    #[arg(long)]
    items: bool,
    /// Write all items behind the lines as a workbook.
    #[arg(long)]
    xlsx: bool,
    /// Print JSON.
    #[arg(long)]
    json: bool,
}

impl Form {
    /// The file that billing writes; `None` for what is printed here.
    fn file(&self) -> Option<InvoiceFormat> {
        let forms = [
            (self.pdf, InvoiceFormat::Pdf),
            (self.act, InvoiceFormat::Act),
            (self.ubl, InvoiceFormat::Ubl),
            (self.csv, InvoiceFormat::Csv),
            (self.items, InvoiceFormat::Items),
            (self.xlsx, InvoiceFormat::ItemsXlsx),
        ];
        forms.into_iter().find_map(|(wanted, format)| wanted.then_some(format))
    }
}

#[derive(Args)]
pub(crate) struct Server {
    /// The data directory of the running cluster.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    data: PathBuf,
    /// Address of billing's gRPC, instead of looking into the data directory.
    #[arg(long)]
    server: Option<String>,
    #[command(flatten)]
    key: KeyArgs,
}

#[derive(Subcommand)]
enum Action {
    /// Issue the invoice of a month that is over. Repeating the command returns the same invoice.
    Issue(action::Issue),
    /// Cancel an invoice with a full credit note. Its month can be issued again.
    Cancel(action::Cancel),
    /// Issue a credit note for a part of an invoice.
    Credit(action::Credit),
    /// List the issued invoices and credit notes of a company.
    List(action::List),
}

pub(crate) async fn run(args: InvoiceArgs) -> Result<(), Failure> {
    match args.action {
        Some(Action::Issue(it)) => return it.run().await,
        Some(Action::Cancel(it)) => return it.run().await,
        Some(Action::Credit(it)) => return it.run().await,
        Some(Action::List(it)) => return it.run().await,
        None => {}
    }
    let company = args.company.expect("clap asks for it where there is no action");
    let mut billing = Billing::find(&args.server)?;
    let issued = billing.issued(&company, &args.month).await?;
    if let Some(format) = args.form.file() {
        let (invoice_id, month) = match issued {
            Some(invoice) => (invoice.invoice_id, String::new()),
            None => (PREVIEW.to_owned(), args.month),
        };
        let wanted = file::FileRequest { company, invoice_id, month, format, language: args.language };
        return file::write(&mut billing, wanted, args.out.as_deref()).await;
    }
    let text = match (issued, args.form.json) {
        (Some(invoice), true) => format!("{}\n", show::issued_json(&invoice)),
        (Some(invoice), false) => show::issued(&invoice),
        (None, json) => {
            let request =
                GetRunningInvoiceRequest { company_id: company, month: args.month, language: String::new() };
            let answer = billing.client.get_running_invoice(request).await;
            let invoice = answer.map_err(|status| billing.refused(&status))?.into_inner();
            if json { format!("{}\n", show::running_json(&invoice)) } else { show::running(&invoice) }
        }
    };
    match &args.out {
        Some(path) => file::put(path, text.as_bytes()),
        None => {
            print!("{text}");
            Ok(())
        }
    }
}

pub(crate) struct Billing {
    address: String,
    pub client: BillingServiceClient<InterceptedService<OwnerChannel, LoginName>>,
    pub reconciliation: ReconciliationServiceClient<InterceptedService<OwnerChannel, LoginName>>,
}

/// Adds to each request the name of the user, for the audit log, and the key if there is one.
#[derive(Clone)]
pub(crate) struct LoginName(pub Key);

impl Interceptor for LoginName {
    fn call(&mut self, mut request: tonic::Request<()>) -> Result<tonic::Request<()>, tonic::Status> {
        let author = trunkline_runtime::command::author(None);
        request.metadata_mut().insert_bin(AUTHOR, MetadataValue::from_bytes(author.as_bytes()));
        self.0.call(request)
    }
}

impl Billing {
    pub fn find(server: &Server) -> Result<Self, Failure> {
        // A whole month may take a busy service longer than other requests do.
        let billing =
            Target::of(Identity::Billing, server.server.as_ref(), (&server.data, None), REQUEST_TIME_MAX)?;
        let login = LoginName(server.key.read()?);
        let client = BillingServiceClient::with_interceptor(billing.channel(), login.clone());
        let reconciliation = ReconciliationServiceClient::with_interceptor(billing.channel(), login);
        Ok(Self { address: billing.address, client, reconciliation })
    }

    pub fn refused(&self, status: &tonic::Status) -> Failure {
        use tonic::Code::{FailedPrecondition, InvalidArgument, NotFound};
        match status.code() {
            InvalidArgument | NotFound | FailedPrecondition => Failure::usage(status.message().to_owned()),
            _ => Failure::world(format!("could not ask billing at {}: {}", self.address, status.message())),
        }
    }

    async fn all(&mut self, company: &str) -> Result<Vec<Invoice>, Failure> {
        let (mut all, mut page_token) = (Vec::new(), String::new());
        loop {
            let request =
                ListInvoicesRequest { company_id: company.to_owned(), page_size: PAGE_SIZE, page_token };
            let answer = self.client.list_invoices(request).await;
            let page = answer.map_err(|status| self.refused(&status))?.into_inner();
            all.extend(page.invoices);
            page_token = page.next_page_token;
            if page_token.is_empty() {
                return Ok(all);
            }
        }
    }

    async fn get(&mut self, company: &str, invoice_id: &str) -> Result<Option<Invoice>, Failure> {
        let request = GetInvoiceRequest {
            company_id: company.to_owned(),
            invoice_id: invoice_id.to_owned(),
            language: String::new(),
        };
        let answer = self.client.get_invoice(request).await;
        Ok(answer.map_err(|status| self.refused(&status))?.into_inner().invoice)
    }

    /// The document with this number or id, or the invoice of this month that stands; `None` when the month has none.
    async fn issued(&mut self, company: &str, which: &str) -> Result<Option<Invoice>, Failure> {
        if which.is_empty() {
            return Ok(None);
        }
        if which.starts_with("inv_") {
            return self.get(company, which).await;
        }
        let stands = |it: &Invoice| {
            it.month == which && it.kind() == InvoiceKind::Invoice && it.state() != InvoiceState::Cancelled
        };
        let all = self.all(company).await?;
        let Some(found) = all.into_iter().find(|it| it.number == which || stands(it)) else {
            return Ok(None);
        };
        // A list does not have the lines.
        self.get(company, &found.invoice_id).await
    }

    /// The invoice with this number or id, or of this month.
    async fn invoice(&mut self, company: &str, which: &str) -> Result<Invoice, Failure> {
        let found = self.issued(company, which).await?;
        found.ok_or_else(|| Failure::usage(format!("{company} has no issued invoice {which}")))
    }
}
