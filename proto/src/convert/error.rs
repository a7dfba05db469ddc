//! The reasons why bytes are not a record that this program understands.

use trunkline_model::vocabulary::{IdError, LogName, MoneyError, PhoneNumberError, SkillError};

/// Why a record, or a field of it, cannot be read. `field` is `Message.field`, as in the schema.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    #[error("could not parse {message}")]
    Malformed {
        message: &'static str,
        #[source]
        source: prost::DecodeError,
    },
    /// A newer program wrote it. Nothing of it was read.
    #[error("record of log {log} has schema version {found}, this program knows up to {known}")]
    FutureSchema {
        log: LogName,
        found: u32,
        /// The highest known.
        known: u32,
    },
    #[error("expected a record of log {expected}, found one of {found}")]
    WrongLog { expected: LogName, found: LogName },
    /// The arm that is set, if any, is not one this program knows.
    #[error("{field} holds no known arm")]
    UnknownArm {
        /// The oneof.
        field: &'static str,
    },
    #[error("{field} has the unknown value {value}")]
    UnknownValue { field: &'static str, value: i32 },
    #[error("{field} is missing")]
    Missing { field: &'static str },
    #[error("{field} is no key of a telephone")]
    BadKey { field: &'static str },
    #[error("{field} is not a valid id")]
    BadId {
        field: &'static str,
        #[source]
        source: IdError,
    },
    #[error("{field} does not say what an agent can do")]
    BadSkill {
        field: &'static str,
        #[source]
        source: SkillError,
    },
    /// A text is not a telephone number. The number itself is not repeated.
    #[error("{field} is not a telephone number")]
    BadPhoneNumber {
        field: &'static str,
        #[source]
        source: PhoneNumberError,
    },
    #[error("{field} is not a currency")]
    BadCurrency {
        field: &'static str,
        #[source]
        source: MoneyError,
    },
    #[error("{field} is out of range: {value}")]
    OutOfRange { field: &'static str, value: u64 },
}
