//! The schema of interpreter lines.

use serde_saphyr::Spanned;

use super::Text;
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// A telephone interpreting service. [Interpreters](configure/interpreters.md) describes the call and its price.
    InterpreterLine at "companies[].interpreter_lines[]" {
        /// Its id. Its secrets `ID.account` and `ID.code` are [typed in](configure/secrets.md).
        id: Text = NEEDED, "`itp_…`";
        /// What desks call it.
        name: Text = NEEDED, "text";
        /// The service's number.
        number: Text = NEEDED, "`+493090012345`";
        /// The trunk through which it is called. Without it, the first.
        trunk: Option<Text> = NOTHING, "`trk_…`";
        /// What is sent as DTMF after the answer. A comma is a pause of a second.
        digits: Option<Text> = NOTHING, "`\",,{account}#,{language}#,{code}#\"`";
        /// The languages that agents choose from.
        languages: Vec<Spanned<InterpreterLanguage>> = NEEDED, "list, at most 300";
        /// Whether the service's invoice is passed on to the company, so that no price charges the time.
        passed_on: bool = "false", "`true` or `false`";
    }

    /// A language of an interpreter line.
    InterpreterLanguage at "companies[].interpreter_lines[].languages[]" {
        /// Its tag.
        language: Text = NEEDED, "`es` or `pt-BR`";
        /// What `{language}` stands for in the line's digits.
        digits: Option<Text> = NOTHING, "`\"24\"`";
    }
}
