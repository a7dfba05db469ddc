//! The keys of a document: the types that they are read into, and the reference of what they mean.

use serde_saphyr::{Location, Spanned};

/// A key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Key {
    /// Its name.
    pub name: &'static str,
    /// What a value looks like, with its bounds.
    pub form: &'static str,
    /// The default: a value as a document has it, or [`NEEDED`], [`NOTHING`].
    pub default: &'static str,
    /// What it says.
    pub meaning: &'static str,
}

/// A part of a document: a mapping of keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Part {
    /// Its path, such as `companies[].queues[]`.
    pub place: &'static str,
    /// What it is.
    pub meaning: &'static str,
    /// Its keys, in the order in which they are usually written.
    pub keys: &'static [Key],
}

/// A part without this key is refused.
pub const NEEDED: &str = "needed";
/// The key is optional and has no default.
pub const NOTHING: &str = "–";

/// The placeholder for a missing key. For a required key it is a value without a source location.
pub(super) trait MissingKey {
    fn absent() -> Self;
}

impl MissingKey for Spanned<String> {
    fn absent() -> Self {
        Spanned::new(String::new(), Location::UNKNOWN, Location::UNKNOWN)
    }
}

impl MissingKey for Spanned<i64> {
    fn absent() -> Self {
        Spanned::new(0, Location::UNKNOWN, Location::UNKNOWN)
    }
}

impl<T> MissingKey for Spanned<Vec<T>> {
    fn absent() -> Self {
        Spanned::new(Vec::new(), Location::UNKNOWN, Location::UNKNOWN)
    }
}

impl<T> MissingKey for Vec<T> {
    fn absent() -> Self {
        Vec::new()
    }
}

impl<T> MissingKey for Option<T> {
    fn absent() -> Self {
        None
    }
}

impl MissingKey for bool {
    fn absent() -> Self {
        false
    }
}

pub(super) fn absent<T: MissingKey>() -> T {
    T::absent()
}

/// The parts of a document, each with its place and its keys: a type to read it into, and its part of the reference.
macro_rules! parts {
    ($($(#[doc = $what:literal])+ $part:ident at $place:literal {
        $($(#[doc = $meaning:literal])+ $key:ident: $type:ty = $default:tt, $form:literal;)+
    })+) => {
        $(
            $(#[doc = $what])+
            #[derive(serde::Deserialize)]
            #[serde(deny_unknown_fields)]
            pub(crate) struct $part {
                $(
                    $(#[doc = $meaning])+
                    #[serde(default = "crate::keys::absent")]
                    pub $key: $type,
                )+
            }
        )+

        /// The reference of these parts.
        pub(crate) const PARTS: &[crate::keys::Part] = &[$(
            crate::keys::Part {
                place: $place,
                meaning: concat!($($what),+),
                keys: &[$(crate::keys::Key {
                    name: stringify!($key),
                    form: $form,
                    default: $default,
                    meaning: concat!($($meaning),+),
                }),+],
            }
        ),+];
    };
}

pub(super) use parts;
