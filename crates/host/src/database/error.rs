//! Errors of databases and their rows.

use std::io::ErrorKind;
use std::marker::PhantomData;
use std::path::{Path, PathBuf};

use trunkline_model::vocabulary::IdError;
use trunkline_proto::convert::DecodeError;

use super::Schema;

/// Why a database cannot be used. The schema names the database in the message.
#[derive(Debug, thiserror::Error)]
pub enum DatabaseError<S: Schema> {
    #[error("could not {action} the {}", S::NAME)]
    Database {
        action: &'static str,
        #[source]
        source: Box<redb::Error>,
    },
    #[error("could not read {what} in the {}", S::NAME)]
    Row {
        what: String,
        #[source]
        source: RowError,
    },
    #[error("the {} is of another version", S::NAME)]
    Version(PhantomData<S>),
    /// It failed before and could not be opened since.
    #[error("the {} is closed after a failure", S::NAME)]
    Closed,
    /// It was reopened or rebuilt since the session began, and may lack what the session wrote.
    #[error("the {} was replaced", S::NAME)]
    Replaced,
    /// The database panicked, as it may on a damaged file.
    #[error("could not use the {}: it panicked", S::NAME)]
    Panicked,
    /// A file could not be made, moved or copied.
    #[error("could not prepare {}", path.display())]
    File {
        path: PathBuf,
        #[source]
        source: std::io::Error,
    },
}

impl<S: Schema> DatabaseError<S> {
    pub fn database(action: &'static str, source: impl Into<redb::Error>) -> Self {
        Self::Database { action, source: Box::new(source.into()) }
    }

    pub fn file(path: &Path, source: std::io::Error) -> Self {
        Self::File { path: path.to_owned(), source }
    }

    pub fn is_damage(&self) -> bool {
        match self {
            Self::Row { .. } | Self::Panicked => true,
            Self::Database { source, .. } => match &**source {
                redb::Error::Corrupted(_) => true,
                // A file that is cut off, or begins with something else.
                redb::Error::Io(it) => matches!(it.kind(), ErrorKind::UnexpectedEof | ErrorKind::InvalidData),
                _ => false,
            },
            Self::Version(_) | Self::Closed | Self::Replaced | Self::File { .. } => false,
        }
    }

    pub(super) fn is_locked(&self) -> bool {
        matches!(self, Self::Database { source, .. } if matches!(**source, redb::Error::DatabaseAlreadyOpen))
    }
}

#[derive(Debug, thiserror::Error)]
pub enum RowError {
    #[error("row of version {found}, this program reads {current}")]
    Version {
        found: u8,
        /// The version that this program writes.
        current: u8,
    },
    /// Too short, or its checksum is wrong.
    #[error("row is damaged")]
    Damaged,
    #[error("row is no such fact")]
    Fact(#[from] DecodeError),
    #[error("row is no such state")]
    State,
    #[error("row is no such message")]
    Message(#[from] prost::DecodeError),
    #[error("row holds a bad id")]
    Id(#[from] IdError),
    #[error("row holds a bad {0}")]
    Field(&'static str),
}
