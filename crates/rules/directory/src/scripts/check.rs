//! Checks the pages of a script: every way through it ends, and uses only answers that were given before.

use std::collections::BTreeSet;

use trunkline_model::facts::{Script, ScriptBranch, ScriptField, ScriptFieldKind as Kind, ScriptPage};

use super::answer::{ONE, matches, normalise, number, number_text};
use super::default_target;

const PAGE_COUNT_MAX: usize = 100;
const BRANCH_COUNT_MAX: usize = 100;
const FIELD_COUNT_MAX: usize = 200;
const OPTION_COUNT_MAX: usize = 200;
const NAME_LEN_MAX: usize = 64;
const LABEL_LEN_MAX: usize = 500;
const TEXT_LEN_MAX: usize = 20_000;
/// The placeholders that the desk fills, besides fields and `lead.…`.
const PLACEHOLDERS: [&str; 3] = ["agent", "company", "caller"];

/// The problems of a script's pages, each with its path below the script.
pub(crate) fn page_problems(script: &Script) -> Vec<(String, String)> {
    let mut check = PageCheck { script, problems: Vec::new() };
    if script.pages.len() > PAGE_COUNT_MAX || script.fields().count() > FIELD_COUNT_MAX {
        return vec![(
            "pages".to_owned(),
            format!("a script has at most {PAGE_COUNT_MAX} pages and {FIELD_COUNT_MAX} fields"),
        )];
    }
    check.parts();
    // The ways are only as sound as the names in them.
    if check.problems.is_empty() && !script.pages.is_empty() {
        check.ways();
    }
    check.problems
}

struct PageCheck<'a> {
    script: &'a Script,
    problems: Vec<(String, String)>,
}

impl<'a> PageCheck<'a> {
    fn unless(&mut self, holds: bool, path: String, reason: impl Into<String>) {
        if !holds {
            self.problems.push((path, reason.into()));
        }
    }

    fn parts(&mut self) {
        let (script, mut pages, mut fields) = (self.script, BTreeSet::new(), BTreeSet::new());
        for (index, page) in script.pages.iter().enumerate() {
            let at = format!("pages[{index}]");
            self.name(&at, &page.name, &[ScriptPage::END], &mut pages);
            self.unless(
                page.title.len() <= LABEL_LEN_MAX,
                format!("{at}.title"),
                format!("a title has at most {LABEL_LEN_MAX} bytes"),
            );
            self.unless(
                page.text.len() <= TEXT_LEN_MAX,
                format!("{at}.text"),
                format!("a text has at most {TEXT_LEN_MAX} bytes"),
            );
            for (index, field) in page.fields.iter().enumerate() {
                let at = format!("{at}.fields[{index}]");
                self.name(&at, &field.name, &PLACEHOLDERS, &mut fields);
                self.field(&at, field);
            }
            let few = page.branches.len() <= BRANCH_COUNT_MAX;
            self.unless(
                few,
                format!("{at}.branches"),
                format!("a page has at most {BRANCH_COUNT_MAX} branches"),
            );
            for (index, branch) in page.branches.iter().enumerate().take(BRANCH_COUNT_MAX) {
                self.branch(&format!("{at}.branches[{index}]"), branch);
            }
            if !page.next.is_empty() {
                self.target(format!("{at}.next"), &page.next);
            }
        }
    }

    fn name(&mut self, at: &str, name: &'a str, reserved: &[&str], used: &mut BTreeSet<&'a str>) {
        let plain = (1..=NAME_LEN_MAX).contains(&name.len())
            && name.chars().all(|it| it.is_alphanumeric() || it == '_');
        self.unless(
            plain,
            format!("{at}.name"),
            format!("a name has letters, digits and `_`, in at most {NAME_LEN_MAX} bytes"),
        );
        self.unless(!reserved.contains(&name), format!("{at}.name"), format!("`{name}` is reserved"));
        self.unless(used.insert(name), format!("{at}.name"), format!("`{name}` stands twice"));
    }

    fn field(&mut self, at: &str, field: &ScriptField) {
        let short = field.label.len().max(field.initial.len()) <= LABEL_LEN_MAX;
        self.unless(short, at.to_owned(), format!("label and initial have at most {LABEL_LEN_MAX} bytes"));
        if matches!(field.kind, Kind::Choice | Kind::MultipleChoice) {
            let counted = (1..=OPTION_COUNT_MAX).contains(&field.options.len());
            self.unless(
                counted,
                format!("{at}.options"),
                format!("a choice has 1 to {OPTION_COUNT_MAX} options"),
            );
        } else {
            self.unless(
                field.options.is_empty(),
                format!("{at}.options"),
                "only choice and multiple_choice have options",
            );
        }
        let mut seen = BTreeSet::new();
        for (index, option) in field.options.iter().enumerate().take(OPTION_COUNT_MAX) {
            let at = format!("{at}.options[{index}]");
            let plain = !option.is_empty()
                && option.trim() == option
                && !option.contains(|it: char| it == ';' || it.is_control());
            let reason = format!(
                "an option is one line of at most {LABEL_LEN_MAX} bytes, without `;` and without spaces around it"
            );
            self.unless(plain && option.len() <= LABEL_LEN_MAX, at.clone(), reason);
            self.unless(seen.insert(option.to_lowercase()), at, format!("`{option}` stands twice"));
        }
        self.bounds(at, field, &field.at_least, &field.at_most);
        if !field.initial.is_empty() && !field.initial.contains("{{") {
            self.value(format!("{at}.initial"), field, &field.initial);
        }
    }

    fn bounds(&mut self, at: &str, field: &ScriptField, at_least: &str, at_most: &str) {
        for (key, bound) in
            [("at_least", at_least), ("at_most", at_most)].into_iter().filter(|it| !it.1.is_empty())
        {
            let numeric = matches!(field.kind, Kind::Integer | Kind::Number);
            self.unless(
                numeric,
                format!("{at}.{key}"),
                format!("`{}` is neither an integer nor a number", field.name),
            );
            self.unless(number(bound).is_some(), format!("{at}.{key}"), format!("`{bound}` is not a number"));
        }
        let ordered = number(at_least).zip(number(at_most)).is_none_or(|(least, most)| least <= most);
        self.unless(ordered, format!("{at}.at_most"), "it is less than at_least");
    }

    fn value(&mut self, at: String, field: &ScriptField, value: &str) {
        if let Err(error) = normalise(field, value) {
            self.problems.push((at, format!("`{}` cannot be `{value}`: {error}", field.name)));
        }
    }

    fn branch(&mut self, at: &str, branch: &ScriptBranch) {
        let script = self.script;
        self.target(format!("{at}.to"), &branch.to);
        let Some(field) = script.fields().find(|it| it.name == branch.field) else {
            return self
                .problems
                .push((format!("{at}.field"), format!("the script has no field `{}`", branch.field)));
        };
        for (index, value) in branch.is.iter().enumerate() {
            self.value(format!("{at}.is[{index}]"), field, value);
        }
        self.bounds(at, field, &branch.at_least, &branch.at_most);
    }

    fn target(&mut self, at: String, name: &str) {
        let known = name == ScriptPage::END || self.script.pages.iter().any(|it| it.name == name);
        self.unless(known, at, format!("the script has no page `{name}`"));
    }

    fn ways(&mut self) {
        let pages = &self.script.pages;
        let from_start = self.reachable(0, None);
        let after: Vec<_> = (0..pages.len()).map(|index| self.reachable(index, None)).collect();
        // The pages that can be reached without passing each page.
        let avoiding: Vec<_> = (0..pages.len()).map(|index| self.reachable(0, Some(index))).collect();
        for (index, page) in pages.iter().enumerate() {
            let at = format!("pages[{index}]");
            self.unless(
                index == 0 || from_start.contains(&index),
                at.clone(),
                format!("no branch or page leads to `{}`", page.name),
            );
            self.unless(
                !after[index].contains(&index),
                at.clone(),
                format!("`{}` leads back to itself", page.name),
            );
            let before = (0..pages.len()).filter(|it| *it == index || after[*it].contains(&index));
            let known: Vec<&ScriptField> = before.clone().flat_map(|it| &pages[it].fields).collect();
            self.references(&at, page, &known);
            if default_target(self.script, index).is_none() {
                let passed = before.filter(|it| *it == index || !avoiding[*it].contains(&index));
                let mut required = passed.flat_map(|it| &pages[it].fields).filter(|it| it.required);
                let reason = "dead end: add `next`, or a branch for every answer to a required field";
                self.unless(required.any(|it| covers(&page.branches, it)), format!("{at}.branches"), reason);
            }
        }
    }

    /// The pages that can follow the one at `from`, without going on from `avoided`.
    fn reachable(&self, from: usize, avoided: Option<usize>) -> BTreeSet<usize> {
        let (pages, mut found, mut open) = (&self.script.pages, BTreeSet::new(), vec![from]);
        while let Some(at) = open.pop() {
            if Some(at) != avoided {
                let names =
                    pages[at].branches.iter().map(|it| it.to.as_str()).chain(default_target(self.script, at));
                let targets = names.filter_map(|name| pages.iter().position(|it| it.name == name));
                open.extend(targets.filter(|it| found.insert(*it)));
            }
        }
        found
    }

    fn references(&mut self, at: &str, page: &ScriptPage, known: &[&ScriptField]) {
        let answered = |name: &str| known.iter().any(|it| it.name == name);
        for (index, branch) in page.branches.iter().enumerate() {
            let reason = format!("`{}` is not asked on this page or before it", branch.field);
            self.unless(answered(&branch.field), format!("{at}.branches[{index}].field"), reason);
        }
        let mut texts = vec![("title".to_owned(), &page.title), ("text".to_owned(), &page.text)];
        for (index, field) in page.fields.iter().enumerate() {
            texts.extend([
                (format!("fields[{index}].label"), &field.label),
                (format!("fields[{index}].initial"), &field.initial),
            ]);
        }
        for (key, text) in texts {
            for name in text.split("{{").skip(1).filter_map(|it| Some(it.split_once("}}")?.0.trim())) {
                let valid = answered(name)
                    || PLACEHOLDERS.contains(&name)
                    || name.strip_prefix("lead.").is_some_and(|it| !it.is_empty());
                let reason = format!(
                    "`{name}` is no field of this page or an earlier one, nor agent, company, caller or lead.COLUMN"
                );
                self.unless(valid, format!("{at}.{key}"), reason);
            }
        }
    }
}

/// Whether every answer to a field matches a branch. For numbers it is enough to try those next to each bound.
fn covers(branches: &[ScriptBranch], field: &ScriptField) -> bool {
    let own = || branches.iter().filter(|it| it.field == field.name);
    let mut answers = match field.kind {
        Kind::YesNo => vec!["yes".to_owned(), "no".to_owned()],
        Kind::Choice | Kind::MultipleChoice => field.options.clone(),
        Kind::Integer | Kind::Number => {
            let step = if field.kind == Kind::Integer { ONE } else { 1 };
            let named = own().flat_map(|it| it.is.iter().chain([&it.at_least, &it.at_most]));
            let bounds =
                named.chain([&field.at_least, &field.at_most]).filter_map(|it| number(it)).chain([0]);
            bounds.flat_map(|it| [-1, 0, 1].map(|steps| number_text((it / step + steps) * step))).collect()
        }
        _ => return own().any(|it| it.is.is_empty()),
    };
    answers.retain(|it| normalise(field, it).is_ok());
    answers.iter().all(|value| own().any(|it| matches(it, field, value)))
}
