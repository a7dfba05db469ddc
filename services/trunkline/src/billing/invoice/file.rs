//! Downloads a file from billing, and writes it atomically to its destination.

use std::io::{IsTerminal as _, Write as _};
use std::path::Path;

use trunkline_billing_api::v1::{DownloadInvoiceRequest, InvoiceFormat};

use super::Billing;
use crate::Failure;

pub(super) struct FileRequest {
    pub company: String,
    pub invoice_id: String,
    pub month: String,
    pub format: InvoiceFormat,
    pub language: String,
}

/// Writes the file to `out`, or into it when it is a folder; to the standard output when there is none.
pub(super) async fn write(
    billing: &mut Billing,
    wanted: FileRequest,
    out: Option<&Path>,
) -> Result<(), Failure> {
    let binary = match wanted.format {
        InvoiceFormat::Pdf | InvoiceFormat::Act => Some("PDF"),
        InvoiceFormat::ItemsXlsx => Some("workbook"),
        _ => None,
    };
    if let Some(kind) = binary.filter(|_| out.is_none() && std::io::stdout().is_terminal()) {
        let message = format!("a terminal cannot show a {kind}: name a file or folder with --out");
        return Err(Failure::usage(message));
    }
    let request = DownloadInvoiceRequest {
        company_id: wanted.company,
        invoice_id: wanted.invoice_id,
        format: wanted.format.into(),
        language: wanted.language,
        month: wanted.month,
    };
    let answer = billing.client.download_invoice(request).await;
    let mut parts = answer.map_err(|status| billing.refused(&status))?.into_inner();
    let (mut name, mut content, mut byte_count) = (String::new(), Vec::new(), 0);
    while let Some(part) = parts.message().await.map_err(|status| billing.refused(&status))? {
        if name.is_empty() {
            (name, byte_count) = (part.file_name, part.byte_count);
        }
        content.extend(part.content);
    }
    if content.len() as u64 != byte_count {
        return Err(Failure::world(format!("{name} is incomplete: {} of {byte_count} bytes", content.len())));
    }
    match out {
        None => {
            std::io::stdout().lock().write_all(&content)?;
            Ok(())
        }
        Some(folder) if folder.is_dir() => {
            let path = folder.join(&name);
            put(&path, &content)?;
            println!("{}", path.display());
            Ok(())
        }
        Some(path) => put(path, &content),
    }
}

/// Writes a file whole or not at all.
pub(super) fn put(path: &Path, content: &[u8]) -> Result<(), Failure> {
    let written = trunkline_runtime::files::write_atomically(path, content);
    written.map_err(|error| Failure::world(format!("could not write {}: {error}", path.display())))
}
