//! The sets of rounds that have a name.

/// `./dev test --extended` plays the short and the extended rounds, and `./dev test --long` all.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Length {
    Short,
    Extended,
    Long,
}

impl Length {
    /// The length that a word of the command line selects. The rounds of `--long` are `all`, and some by name.
    pub fn named(word: &str) -> Option<Self> {
        match word {
            "short" => Some(Self::Short),
            "extended" => Some(Self::Extended),
            _ => None,
        }
    }

    /// What follows a round in the list.
    pub fn remark(self) -> &'static str {
        match self {
            Self::Short => " (short)",
            Self::Extended => " (extended)",
            Self::Long => "",
        }
    }
}
