//! Tables as files, and their delivery.
//!
//! [`TableFile`] writes rows into a CSV, XLSX or Parquet file in bounded memory. [`deliver()`] brings a file into a folder, a
//! bucket or a mailbox. [`Schedule`] says when a regular export is due, and [`Attempts`] when a failed delivery is tried
//! again. [`TranslatedTable`] puts a table into the reader's language.
//!
//! It depends on no other crate of ours, so that it builds in parallel with them.

mod attempts;
mod deliver;
mod schedule;
mod table;
mod translation;
mod write;

pub use attempts::{Attempts, Failure, State};
pub use deliver::{
    ATTACHMENT_BYTES_MAX, Bucket, BucketError, BucketSettings, DeliveryError, Email, ExportFile, FolderError,
    Key, KeyError, LetterError, MailError, MailServer, Security, Target, deliver, mail_address,
};
pub use schedule::{Due, Frequency, Schedule};
pub use table::{Column, Kind, Table, Value};
pub use translation::{LANGUAGES, LanguageError, TranslatedTable, Translation};
pub use write::{Format, TableFile, WriteError, Written};
