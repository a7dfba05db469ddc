//! The products whose CDRs are known by their columns. Each module turns one row into a leg.

mod amazon_connect;
mod asterisk;
mod freeswitch;
mod generic;
mod vicidial;

pub(super) use self::generic::{is_yes_or_no, unknown_outcome};
use super::columns::Names;
use super::legs::Leg;
use super::row::Row;
use trunkline_tables::rows::Field;
use trunkline_tables::values::RowError;

/// A number with so many digits is external.
const EXTERNAL_DIGITS: usize = 7;

/// Which product wrote a table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Format {
    Generic,
    Asterisk,
    FreeSwitch,
    Vicidial,
    AmazonConnect,
}

impl Format {
    /// By the bare names of a header.
    pub(super) fn of(names: &[String]) -> Self {
        let has = |wanted: &str| wanted.split(' ').any(|wanted| names.iter().any(|it| it == wanted));
        if has("initiationtimestamp") {
            Self::AmazonConnect
        } else if has("lengthinsec talkepoch") {
            Self::Vicidial
        } else if has("startstamp startepoch ccmemberjoinedtime") {
            Self::FreeSwitch
        } else if has("dstchannel destinationchannel") {
            Self::Asterisk
        } else {
            Self::Generic
        }
    }

    /// The header of a file that a switch writes without one, if the row is from such a file.
    pub(super) fn implied_header(row: &[Field<'_>]) -> Option<Vec<Field<'static>>> {
        let names = asterisk::implied_header(row).or_else(|| freeswitch::implied_header(row))?;
        Some(names.split_whitespace().take(row.len()).map(|it| it.to_owned().into()).collect())
    }

    /// The product's own names. They replace the common names of the same columns.
    pub(super) fn names(self) -> Names {
        match self {
            Self::Generic => &[],
            Self::Asterisk => asterisk::NAMES,
            Self::FreeSwitch => freeswitch::NAMES,
            Self::Vicidial => vicidial::NAMES,
            Self::AmazonConnect => amazon_connect::NAMES,
        }
    }

    pub(super) fn title(self) -> &'static str {
        match self {
            Self::Generic => "a table of calls",
            Self::Asterisk => "Asterisk or FreePBX CDRs",
            Self::FreeSwitch => "FreeSWITCH CDRs",
            Self::Vicidial => "a VICIdial call log",
            Self::AmazonConnect => "Amazon Connect contact records",
        }
    }

    pub(super) fn leg(self, row: &Row<'_>) -> Result<Leg, RowError> {
        match self {
            Self::Generic => generic::leg(row),
            Self::Asterisk => asterisk::leg(row),
            Self::FreeSwitch => freeswitch::leg(row),
            Self::Vicidial => vicidial::leg(row),
            Self::AmazonConnect => amazon_connect::leg(row),
        }
    }
}
