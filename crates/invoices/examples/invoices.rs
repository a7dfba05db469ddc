//! Writes a sample of each document into a folder: `cargo run -p trunkline-invoices --example invoices -- FOLDER`.

#![allow(clippy::unwrap_used, reason = "an example stops at the first mistake")]

#[path = "../tests/it/items.rs"]
mod items;
#[path = "../tests/it/sample.rs"]
mod sample;

use std::path::PathBuf;

use trunkline_invoices::pdf::Settings;
use trunkline_invoices::ubl::Profile;
use trunkline_invoices::{Language, csv, pdf, ubl};

fn main() {
    let folder = PathBuf::from(std::env::args_os().nth(1).unwrap_or_else(|| "invoices".into()));
    std::fs::create_dir_all(&folder).unwrap();
    let mut invoice = sample::invoice();
    let (rows, items) = items::file(&invoice);
    std::fs::write(folder.join(&items.file), rows).unwrap();
    invoice.items = Some(items);
    let documents =
        [("invoice", invoice), ("credit-note", sample::credit_note()), ("preview", sample::preview())];
    for (name, document) in documents {
        let document = document.check().unwrap();
        let write = |end: &str, bytes: Vec<u8>| {
            let path = folder.join(format!("{name}{end}"));
            std::fs::write(&path, bytes).unwrap();
            println!("{}", path.display());
        };
        // A draft has no XML.
        if let Ok(xml) = ubl::write(document, Profile::XRechnung) {
            write(".xml", xml.into_bytes());
        }
        write(".csv", csv::lines(document).into_bytes());
        for (end, language) in
            [("-en.pdf", Language::English), ("-de.pdf", Language::German), ("-ru.pdf", Language::Russian)]
        {
            write(end, pdf::write(document, Settings { language, fonts: &[] }).unwrap());
        }
    }
}
