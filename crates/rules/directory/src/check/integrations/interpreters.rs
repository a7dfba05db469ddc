//! Rules for interpreter lines, and for the languages of their prices.

use std::collections::BTreeSet;

use crate::Located;
use crate::check::Check;
use trunkline_model::facts::{InterpreterLine, Measure, Price};
use trunkline_model::vocabulary::DialString;

const LINE_COUNT_MAX: usize = 10;
const LANGUAGE_COUNT_MAX: usize = 300;

impl Check<'_> {
    pub(super) fn interpreter_lines(&mut self) {
        let mut ids = Vec::new();
        for placed in &self.wanted.companies {
            let (path, lines) =
                (format!("{}.interpreter_lines", placed.path), &placed.wanted.interpreter_lines);
            if lines.len() > LINE_COUNT_MAX {
                self.problem(&path, format!("a company has at most {LINE_COUNT_MAX} interpreter lines"));
            }
            for (index, line) in lines.iter().enumerate() {
                let path = format!("{path}[{index}]");
                self.interpreter_line(&path, line);
                ids.push(Located { path, wanted: &line.line_id });
            }
        }
        // The id names the secrets, so it is unique among all companies.
        self.unique(&ids, "id", "interpreter line", ToString::to_string);
    }

    fn interpreter_line(&mut self, at: &str, line: &InterpreterLine) {
        self.name(at, &line.name);
        self.external_number(at, &line.number, line.trunk_id.as_ref());
        let placeholders = InterpreterLine::SECRETS.into_iter().chain(["language"]);
        match line.dial_string(placeholders.map(|it| (it, ""))) {
            None => self.problem(
                format!("{at}.digits"),
                "expected 0-9, *, #, A-D, a comma for a pause, {account}, {code} and {language}",
            ),
            Some(digits) => self.digit_count(at, &digits),
        }
        if line.digits.matches('{').count() > 8 {
            self.problem(format!("{at}.digits"), "at most 8 placeholders can be sent");
        }
        if !(1..=LANGUAGE_COUNT_MAX).contains(&line.languages.len()) {
            let reason = format!("an interpreter line has 1 to {LANGUAGE_COUNT_MAX} languages");
            return self.problem(format!("{at}.languages"), reason);
        }
        let mut seen = BTreeSet::new();
        for (index, it) in line.languages.iter().enumerate() {
            let at = format!("{at}.languages[{index}]");
            self.interpreter_language(format!("{at}.language"), &it.language);
            if !seen.insert(&it.language) {
                self.problem(format!("{at}.language"), format!("language {} is defined twice", it.language));
            }
            match DialString::parse(&it.digits) {
                None => {
                    self.problem(format!("{at}.digits"), "expected 0-9, *, #, A-D, and a comma for a pause")
                }
                Some(digits) if digits.is_empty() && line.uses("language") => {
                    self.problem(at, "the line's digits have {language}, so each language needs `digits`");
                }
                Some(digits) if !digits.is_empty() && !line.uses("language") => {
                    self.problem(
                        format!("{at}.digits"),
                        "these would never be sent: the line's digits have no {language}",
                    );
                }
                Some(digits) => self.digit_count(&at, &digits),
            }
        }
    }

    fn digit_count(&mut self, at: &str, digits: &DialString) {
        if digits.len() > InterpreterLine::DIGIT_COUNT_MAX {
            let reason =
                format!("at most {} digits and pauses can be sent", InterpreterLine::DIGIT_COUNT_MAX);
            self.problem(format!("{at}.digits"), reason);
        }
    }

    /// Prices compare tags as they are written, so each has one spelling: that of RFC 5646 §2.1.1.
    fn interpreter_language(&mut self, path: String, tag: &str) {
        let mut parts = tag.split('-');
        let lower = |it: &str| it.bytes().all(|it| it.is_ascii_lowercase());
        let language = parts.next().is_some_and(|it| (2..=3).contains(&it.len()) && lower(it));
        let subtag = |it: &str| match it.as_bytes() {
            [first, second] => first.is_ascii_uppercase() && second.is_ascii_uppercase(),
            [first, _, _, _] => first.is_ascii_uppercase() && lower(&it[1..]),
            [_, _, _] => lower(it) || it.bytes().all(|it| it.is_ascii_digit()),
            _ => false,
        };
        if !(language && tag.len() <= 16 && parts.all(subtag)) {
            self.problem(path, format!("`{tag}` is not a language such as de or pt-BR"));
        }
    }

    pub(in crate::check) fn price_languages(&mut self, path: &str, price: &Price) {
        if price.measure != Measure::InterpreterTime && !price.languages.is_empty() {
            return self.problem(format!("{path}.languages"), "only interpreter_time has languages");
        }
        for (index, tag) in price.languages.iter().enumerate() {
            self.interpreter_language(format!("{path}.languages[{index}]"), tag);
        }
    }
}
