//! Lays rows out for a file. Software gets ids and names under stable column names; people get names alone, in their language.

use trunkline_directory_rules::AgentNumbers;
use trunkline_exports::{Column, Kind, Table, TranslatedTable, Translation, Value};

use super::TRANSLATIONS;
use super::names::ExportNames;
use super::record::ExportTable;

#[derive(Clone, Copy)]
enum Lookup {
    /// Ids with spaces between them.
    Ids,
    WrapUpCode,
    ScriptField,
}

/// Each column of ids, and the column with their names. The rows of `tables.rs` leave the second out.
const NAME_COLUMNS: [(&str, &str, Lookup); 7] = [
    ("queue_id", "queue_name", Lookup::Ids),
    ("agent_id", "agent_name", Lookup::Ids),
    ("queue_ids", "queue_names", Lookup::Ids),
    ("agent_ids", "agent_names", Lookup::Ids),
    ("wrap_up_code", "wrap_up_name", Lookup::WrapUpCode),
    ("script_id", "script_name", Lookup::Ids),
    ("field", "field_name", Lookup::ScriptField),
];

pub(super) struct Layout {
    pub(super) shown: TranslatedTable,
    /// The columns of the rows that come in.
    sources: Vec<String>,
    /// For each column that `shown` takes: its place in `sources`, and whether it shows names.
    cells: Vec<(usize, Option<Lookup>)>,
    names: ExportNames,
}

impl Layout {
    pub(super) fn new(mut table: Table, names: ExportNames, language: &str) -> Self {
        let translation = Translation::of(TRANSLATIONS, language);
        let (mut sources, mut cells) = (Vec::<String>::new(), Vec::new());
        for column in std::mem::take(&mut table.columns) {
            let Some((ids, _, lookup)) = NAME_COLUMNS.into_iter().find(|it| it.1 == column.name()) else {
                cells.push((sources.len(), None));
                sources.push(column.name().to_owned());
                // Software knows the day as a text.
                let dated = translation.is_some() && column.name() == "day";
                table.columns.push(if dated { Column::new("day", Kind::Date) } else { column });
                continue;
            };
            let place =
                sources.iter().position(|it| it == ids).expect("names follow their ids in every table");
            if translation.is_some() {
                cells[place].1 = Some(lookup);
            } else {
                cells.push((place, Some(lookup)));
                table.columns.push(column);
            }
        }
        let totals = table.name == ExportTable::CompanyIntervals.as_str();
        let shown = TranslatedTable::new(table, translation, if totals { &["queue_id"] } else { &[] });
        Self { shown, sources, cells, names }
    }

    pub(super) fn row(&self, row: &[Value]) -> Vec<Value> {
        assert_eq!(row.len(), self.sources.len(), "a row has a value for each column");
        let cell = |&(place, lookup): &(usize, Option<Lookup>)| {
            let Value::Text(text) = &row[place] else { return row[place].clone() };
            let shown = match lookup {
                None => None,
                Some(Lookup::Ids) => {
                    return Value::text(
                        text.split(' ').map(|id| self.name(id)).collect::<Vec<_>>().join("; "),
                    );
                }
                Some(Lookup::WrapUpCode) => self.names.wrap_up_codes.get(text).map(String::as_str),
                Some(Lookup::ScriptField) => self.label(row, text),
            };
            Value::text(shown.filter(|it| !it.is_empty()).unwrap_or(text))
        };
        self.shown.row(self.cells.iter().map(cell).collect())
    }

    fn word(&self, column: &str, code: &str) -> Option<&str> {
        self.shown.translation.as_ref()?.code(column, code)
    }

    fn name(&self, id: &str) -> String {
        if let Some(name) = self.names.by_id.get(id).filter(|it| !it.is_empty()) {
            return name.clone();
        }
        if let Some(number) = AgentNumbers::number_of(id) {
            return format!("{} {number}", self.word("agent", "numbered").unwrap_or("Agent"));
        }
        if id == AgentNumbers::OTHER {
            return self.word("agent", "other").unwrap_or("Another agent").to_owned();
        }
        // Imported calls have agents and queues that were never defined. Their ids are made of the names in the file.
        id.split_once('_').map_or(id, |(_, name)| name).to_owned()
    }

    fn label(&self, row: &[Value], field: &str) -> Option<&str> {
        let Value::Text(script_id) = &row[self.sources.iter().position(|it| it == "script_id")?] else {
            return None;
        };
        self.names.fields.get(script_id)?.get(field).map(String::as_str)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use jiff::tz::TimeZone;
    use trunkline_exports::{LANGUAGES, codes};
    use trunkline_model::contact::Origin;
    use trunkline_model::facts::{CompletionResult, FlowOutReason};
    use trunkline_model::vocabulary::{Channel, ContactEndCause, Party, TermMetric, TermPeriod};
    use trunkline_reporting_rules::Verdict;
    use trunkline_work::WorkActivity;

    use super::super::tables::table;
    use super::*;

    fn layout(what: ExportTable, language: &str) -> Layout {
        let map = |pairs: &[(&str, &str)]| -> BTreeMap<_, _> {
            pairs.iter().map(|(key, name)| ((*key).to_owned(), (*name).to_owned())).collect()
        };
        let names = ExportNames {
            by_id: map(&[("que_a", "Заказы"), ("agt_a", "Ёлкина Алёна"), ("scr_a", "Опрос")]),
            wrap_up_codes: map(&[("sale", "Продажа"), ("plain", "")]),
            fields: [("scr_a".to_owned(), map(&[("city", "Город")]))].into(),
        };
        Layout::new(table(what, TimeZone::UTC), names, language)
    }

    /// Lays out a row with these texts, and compares the cells that are not empty.
    #[track_caller]
    fn check(what: ExportTable, language: &str, given: &[(&str, &str)], expected: &str) {
        let layout = layout(what, language);
        let value =
            |column: &String| Value::text(given.iter().find(|it| it.0 == column).map_or("", |it| it.1));
        let row = layout.row(&layout.sources.iter().map(value).collect::<Vec<_>>());
        let cells = layout.shown.table.columns.iter().zip(row).filter_map(|(column, value)| match value {
            Value::Text(text) => Some(format!("{}={text}", column.name())),
            _ => None,
        });
        assert_eq!(cells.collect::<Vec<_>>().join(", "), expected);
    }

    #[test]
    fn software_gets_names_after_the_ids_and_people_get_them_instead() {
        let given = [("queue_id", "que_a"), ("outcome", "answered"), ("wrap_up_code", "sale")];
        let stable =
            "queue_id=que_a, outcome=answered, wrap_up_code=sale, queue_name=Заказы, wrap_up_name=Продажа";
        check(ExportTable::Contacts, "", &given, stable);
        check(ExportTable::Contacts, "ru", &given, "Очередь=Заказы, Итог=принято, Результат=Продажа");
        let answer = [("script_id", "scr_a"), ("field", "city"), ("value", "que_a")];
        check(ExportTable::Answers, "en", &answer, "Script=Опрос, Question=Город, Answer=que_a");
    }

    #[test]
    fn a_cell_without_a_name_is_never_empty_and_a_users_text_is_never_translated() {
        let given = [
            ("subject", "spam"),
            ("wrap_up_code", "plain"),
            ("agent_ids", "agt_a agt_no-3 agt_other agt_1007"),
        ];
        let expected =
            "Тема=spam, Результат=plain, Все операторы=Ёлкина Алёна; Оператор 3; Другой оператор; 1007";
        check(ExportTable::Contacts, "ru", &given, expected);
    }

    #[test]
    fn only_software_gets_the_day_as_a_text_and_totals_with_a_column_for_the_queue() {
        let columns =
            |what, place: usize| ["", "ru"].map(|it| layout(what, it).shown.table.columns.remove(place));
        assert_eq!(columns(ExportTable::Terms, 0).map(|it| it.kind()), [Kind::Text, Kind::Date]);
        assert_eq!(
            columns(ExportTable::CompanyIntervals, 1).each_ref().map(Column::name),
            ["queue_id", "Поступило"]
        );
    }

    #[test]
    fn every_sheet_column_and_code_has_a_text_in_every_language() {
        let codes = [
            ("channel", codes!(Channel)),
            ("flow_out_reason", codes!(FlowOutReason)),
            ("cause", codes!(ContactEndCause)),
            ("origin", codes!(Origin)),
            ("completion_result", codes!(CompletionResult)),
            ("activity", codes!(WorkActivity)),
            ("metric", codes!(TermMetric)),
            ("period", codes!(TermPeriod)),
            ("ended_by", codes!(Party: Caller Agent System Outside => crate::rows::party_word)),
            ("verdict", codes!(Verdict: Kept Missed Open)),
            ("outcome", vec!["answered", "abandoned", "flowed_out", "waiting"]),
            ("script_state", vec!["completed", "partial"]),
        ];
        let names = NAME_COLUMNS.map(|it| it.0).join(" ");
        let verbatim = names
            + " contact_id caller dialled reference subject notes currency term value interpreter_languages";
        for what in ExportTable::ALL {
            for language in LANGUAGES {
                assert_eq!(layout(what, language).shown.gaps(&codes, &verbatim), [""; 0], "{language}");
            }
        }
    }
}
