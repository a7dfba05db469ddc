//! What the commands of the program share.

use std::io::{ErrorKind, Write as _};

/// The data directory used when none is named.
pub const DATA_DIR: &str = "data/dev";
/// Wrong usage or configuration, as BSD's sysexits has it.
pub const EXIT_USAGE: u8 = 64;

/// Why a command failed, in one sentence, and with which exit code.
pub struct Failure {
    pub code: u8,
    /// One sentence, lower case, without a full stop.
    pub message: String,
}

impl Failure {
    /// Wrong usage or configuration: exit code 64.
    pub fn usage(message: impl Into<String>) -> Self {
        Self { code: EXIT_USAGE, message: message.into() }
    }

    /// The world failed: exit code 1.
    pub fn world(message: impl Into<String>) -> Self {
        Self { code: 1, message: message.into() }
    }
}

impl From<std::io::Error> for Failure {
    fn from(error: std::io::Error) -> Self {
        Self::world(error.to_string())
    }
}

/// The author of a change: the named one, or else the login name.
pub fn author(named: Option<&String>) -> String {
    let login = || ["USER", "LOGNAME"].iter().find_map(|name| std::env::var(name).ok());
    named.cloned().or_else(login).unwrap_or_else(|| "unknown".to_owned())
}

/// Writes to the standard output. When the reader has left, as `head` does, the command still finishes its work. Any other failure
/// ends the process, because a file would be incomplete.
pub fn print(text: std::fmt::Arguments<'_>) {
    if let Err(error) = std::io::stdout().write_fmt(text)
        && error.kind() != ErrorKind::BrokenPipe
    {
        eprintln!("trunkline: could not write to the standard output: {error}");
        std::process::exit(1);
    }
}

/// Replaces `std::print!`, which panics, with [`command::print`](crate::command::print).
#[macro_export]
macro_rules! print {
    ($($argument:tt)*) => {{ $crate::command::print(format_args!($($argument)*)); }};
}

/// As [`print!`], with a line break.
#[macro_export]
macro_rules! println {
    () => { $crate::print!("\n") };
    ($($argument:tt)*) => {{ $crate::print!("{}\n", format_args!($($argument)*)); }};
}
