//! The operator's configuration document: the whole desired configuration, in YAML.
//!
//! A document states everything: what it leaves out is removed. Its keys are defined in `schema.rs`, from which also the
//! [`reference`] comes; `docs/configure/document.md` has an example. A key that is not there is refused, with its line.

mod campaigns;
mod contracts;
mod draft;
mod external;
mod flows;
mod fragment;
mod inboxes;
mod keys;
mod lower;
mod numbers;
mod parties;
mod people;
mod places;
mod plans;
mod print;
mod scalars;
mod schema;
mod secrets;
mod source;
mod terms;
mod webhooks;

use serde_saphyr::budget::BudgetBreach;
use serde_saphyr::granit_parser::ErrorKind;
use serde_saphyr::options::{DuplicateKeyPolicy, MergeKeyPolicy};
use serde_saphyr::{DefaultMessageFormatter, ExternalMessageSource, Location, MessageFormatter};
use trunkline_directory_rules::{DesiredState, Problem};

pub use draft::read_contract;
pub use fragment::{read_form, read_fragment};
pub use keys::{Key, NEEDED, NOTHING, Part};
pub use places::PlacedProblem;
use places::Places;
pub use print::print;
pub use print::{excerpt, fields};
pub use scalars::{percent, span};
pub use secrets::KeptSecrets;
pub use secrets::sip_digests;
pub use source::{DocumentSource, IncludedFile, decode};
pub use trunkline_directory_rules::company_of;

/// With the files that it includes.
pub const DOCUMENT_BYTES_MAX: usize = 64 << 20;

/// Every part of a document with its keys, for people who write one.
pub fn reference() -> impl Iterator<Item = &'static Part> {
    let parts = schema::PARTS.iter().chain(schema::QUEUE_PARTS);
    parts
        .chain(schema::CONTRACT_PARTS)
        .chain(schema::TERM_PARTS)
        .chain(schema::rostering::PARTS)
        .chain(schema::OVERSIGHT_PARTS)
        .chain(schema::staffing::PARTS)
        .chain(schema::quality::PARTS)
        .chain(schema::campaign::PARTS)
        .chain(schema::WEBHOOK_PARTS)
        .chain(schema::interpreter::PARTS)
        .chain(schema::script::PARTS)
        .chain(schema::PARTY_PARTS)
        .chain(schema::FLOW_PARTS)
        .chain(schema::inbox::PARTS)
}

/// A parsed document: the desired state, and the source location of each part.
#[derive(Debug)]
pub struct Document {
    /// What the configuration shall be.
    pub wanted: DesiredState,
    /// The revision that it was printed from; zero if it does not say.
    pub known_revision: u64,
    /// The definitions whose secrets are placeholders.
    pub kept_secrets: KeptSecrets,
    places: Places,
}

impl Document {
    /// Reads a document that includes no files.
    ///
    /// # Errors
    /// The first problem of syntax or shape; or, when there is none, every value that cannot be understood, by place.
    pub fn read(text: &str) -> Result<Self, Vec<PlacedProblem>> {
        source::read(text, &[])
    }

    /// Locates the rules' problems in the document, sorted by location.
    pub fn place(&self, problems: &[Problem]) -> Vec<PlacedProblem> {
        self.places.place(problems)
    }
}

fn check_size(byte_count: usize) -> Result<(), Vec<PlacedProblem>> {
    if byte_count <= DOCUMENT_BYTES_MAX {
        return Ok(());
    }
    let reason = format!("a document has at most {DOCUMENT_BYTES_MAX} bytes, this has {byte_count}");
    Err(vec![PlacedProblem::new(0, 0, reason)])
}

fn parse<T: serde::de::DeserializeOwned>(text: &str) -> Result<T, Vec<PlacedProblem>> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    check_size(text.len())?;
    // An old Mac ends lines with a carriage return alone.
    let text = &*text.replace("\r\n", "\n").replace('\r', "\n");
    if text.lines().all(|line| line.trim().is_empty() || line.trim_start().starts_with('#')) {
        let reason = "the document is empty".to_owned();
        return Err(vec![PlacedProblem::new(1, 1, reason)]);
    }
    // Each node takes far more memory than text. No definition is as terse as this allows.
    let node_count_max = (text.len() / 5).max(1_000_000);
    let options = |strict: bool| {
        serde_saphyr::options! {
            strict_indentation: strict,
            with_snippet: false,
            // Templates and other programs write numbers in quotes.
            coerce_quoted_scalars: true,
            duplicate_keys: DuplicateKeyPolicy::Error,
            merge_keys: MergeKeyPolicy::Error,
            budget: serde_saphyr::budget! {
                max_depth: 16,
                max_nodes: node_count_max,
                max_events: 2 * node_count_max,
                max_documents: 1,
                max_anchors: 1_000,
                max_aliases: 1_000,
            },
            alias_limits: serde_saphyr::alias_limits! {
                max_total_replayed_events: 20_000,
                max_replay_stack_depth: 4,
            },
        }
    };
    let read = |strict| serde_saphyr::from_str_with_options(text, options(strict));
    // Only strict indentation finds a missing quotation mark near its line. But it also refuses a `]` that stands under its key.
    match read(true) {
        Err(error) if !is_open_quotation(&error) => read(false),
        read => read,
    }
    .map_err(|error| vec![cause(text, &error)])
}

fn is_open_quotation(error: &serde_saphyr::Error) -> bool {
    let serde_saphyr::Error::ExternalMessage { source, .. } = error else { return false };
    matches!(&**source, ExternalMessageSource::Parser(it) if matches!(it.kind(), ErrorKind::InvalidQuotedScalarIndent))
}

fn at(location: Location) -> (u32, u32) {
    let number = |number: u64| u32::try_from(number).unwrap_or(0);
    (number(location.line()), number(location.column()))
}

/// Reports a syntax or shape error, or an invisible character before it that causes it.
fn cause(text: &str, error: &serde_saphyr::Error) -> PlacedProblem {
    let told = shape(error);
    let found = (1..).zip(text.lines()).find_map(|(line_number, line)| {
        let (column, reason) = unseen(line)?;
        let column_number = u32::try_from(line[..column].chars().count() + 1).unwrap_or(0);
        Some(PlacedProblem::new(line_number, column_number, reason.to_owned()))
    });
    found.filter(|found| found.line_number <= told.line_number + 1).unwrap_or(told)
}

/// Finds characters in a line that look like blanks but are not, or that were copied along from a web page.
fn unseen(line: &str) -> Option<(usize, &'static str)> {
    if line.trim_start().starts_with("```") {
        return Some((0, "this line marks code on a page and is no part of the document: remove it"));
    }
    // YAML does not say how wide a tab is.
    let tab = line.trim_start_matches(' ').starts_with('\t') && !line.trim().is_empty();
    if let Some(column) = line.find('\t').filter(|_| tab) {
        return Some((column, "a tab stands here: indent with spaces"));
    }
    let column = line.find(['\u{a0}', '\u{2007}', '\u{202f}'])?;
    // Within a value it is text.
    let syntax = line[..column].trim_end().is_empty() || line[..column].ends_with([':', '-', ',', '{', '[']);
    syntax.then_some((column, "a non-breaking space stands here: type an ordinary one"))
}

/// A syntax or shape error, reworded where serde's message uses Rust terms.
fn shape(error: &serde_saphyr::Error) -> PlacedProblem {
    use serde_saphyr::Error as E;
    let error = error.without_snippet();
    let (line_number, column_number) = error.location().map_or((0, 0), at);
    let reason = match error {
        E::SerdeUnknownField { field, expected, .. } => {
            format!("unknown key `{field}`; known here: {}", expected.join(", "))
        }
        E::DuplicateMappingKey { key: Some(key), .. } => format!("key `{key}` stands twice"),
        E::NullIntoString { .. } => "a value is missing".to_owned(),
        E::Eof { .. } => "the document is empty".to_owned(),
        E::MultipleDocuments { .. } | E::Budget { breach: BudgetBreach::Documents { .. }, .. } => {
            "a second document begins here: a file has one".to_owned()
        }
        E::Budget { .. }
        | E::AliasReplayLimitExceeded { .. }
        | E::AliasExpansionLimitExceeded { .. }
        | E::AliasReplayStackDepthExceeded { .. }
        | E::AliasReplayCounterOverflow { .. } => {
            "the document is too deep or has too many aliases".to_owned()
        }
        E::Unexpected { expected: "mapping start", .. } => "expected keys with values".to_owned(),
        E::Unexpected { expected: "sequence start", .. } => "expected a list".to_owned(),
        E::Unexpected { expected: "string scalar", .. } => "expected a text".to_owned(),
        E::InvalidScalar { ty: "i64", .. } => "expected a whole number".to_owned(),
        E::InvalidScalar { .. } | E::InvalidBooleanStrict { .. } => "expected true or false".to_owned(),
        E::MergeKeyNotAllowed { .. } => "`<<` is not read here: write the keys out".to_owned(),
        E::UnknownAnchor { .. } => "`*` refers to a value that no `&` names".to_owned(),
        E::AliasError { error, .. } => shape(error).reason,
        other => DefaultMessageFormatter.format_message(other).into_owned(),
    };
    PlacedProblem::new(line_number, column_number, reason)
}
