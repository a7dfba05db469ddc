//! Finds the table of agents in a file: its sheet, its separator, its headings and what they mean.

use trunkline_tables::text::Text;
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

const ROW_COUNT_MAX: usize = 10_000;
const COLUMN_COUNT_MAX: usize = 200;
/// The most rows of title and notes above the headings.
const TITLE_ROW_COUNT_MAX: usize = 20;

/// Each field with the headings that stand for it, as [`folded`] makes them.
pub(super) const FIELDS: [(&str, &str); 13] = [
    ("id", "agentid idоператора"),
    (
        "staff_number",
        "staffnumber staffno staffid employeeid employeenumber employeeno personnelnumber personalnummer табельныиномер табномер",
    ),
    ("name", "name fullname agent agentname employee displayname mitarbeiter фио оператор сотрудник"),
    ("first_name", "firstname givenname forename vorname имя"),
    ("last_name", "lastname surname familyname nachname фамилия"),
    ("public_name", "publicname nameforcustomers offentlichername имядляклиентов публичноеимя псевдоним"),
    ("email", "email emailaddress mail workmail workemail login почта электроннаяпочта элпочта"),
    ("team", "team teamname group gruppe группа команда"),
    ("site", "site location office standort площадка"),
    ("skills", "skills skill skillsandlevels навыки навыкииуровни"),
    ("channels", "channels channel kanale kanal каналы канал"),
    ("extension", "extension ext sipuser durchwahl nebenstelle добавочныи внутренниномер внутреннииномер"),
    ("password", "password sippassword phonepassword passwort пароль"),
];

/// A row with its number; the cause instead of the cells when it cannot be split.
pub(super) type Row = (usize, Result<Vec<String>, String>);

pub(super) struct Sheet {
    /// Empty unless the workbook has several.
    pub name: String,
    pub heading_row: usize,
    pub headings: Vec<String>,
    pub rows: Vec<Row>,
}

/// Letters and digits alone, in lower case and without accents: the form in which names are compared.
pub(super) fn folded(text: &str) -> String {
    let letters = text.nfkd().filter(|it| !is_combining_mark(*it));
    letters.filter(|it| it.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// The field that a heading stands for; empty for none.
pub(super) fn field_of(heading: &str) -> &'static str {
    let heading = folded(heading);
    FIELDS.iter().find(|(_, words)| words.split(' ').any(|it| it == heading)).map_or("", |(field, _)| field)
}

impl Sheet {
    pub(super) fn read(bytes: &[u8]) -> Result<Self, String> {
        // It could unpack to gigabytes.
        if bytes.starts_with(&[0x1f, 0x8b]) {
            return Err("this is a compressed file: unpack it".to_owned());
        }
        let texts = Text::sheets_of("", bytes, None).map_err(|fault| match fault.line {
            Some(line) => format!("line {line} is not UTF-8: save the file as CSV UTF-8, or as XLSX"),
            None => fault.reason,
        })?;
        // The headings are the row with the most known ones, and among equals the first with the most cells.
        let mut best: Option<((usize, usize), &Text, char, usize)> = None;
        for text in &texts {
            for separator in Text::SEPARATORS {
                for (index, (_, cells)) in text.rows(separator).take(TITLE_ROW_COUNT_MAX).enumerate() {
                    let cells = cells.unwrap_or_default();
                    let known = cells.iter().filter(|it| !field_of(it).is_empty()).count();
                    let score = (known, cells.iter().filter(|it| !it.is_empty()).count());
                    if best.is_none_or(|(best, ..)| score > best) {
                        best = Some((score, text, separator, index));
                    }
                }
            }
        }
        let (_, text, separator, index) = best.ok_or("the file is empty")?;
        let mut rows = text.rows(separator).skip(index);
        let (heading_row, headings) = rows.next().ok_or("the file is empty")?;
        let mut headings = headings?;
        while headings.pop_if(|it| it.is_empty()).is_some() {}
        if headings.len() > COLUMN_COUNT_MAX {
            return Err(format!("the table has more than {COLUMN_COUNT_MAX} columns"));
        }
        // Printed lists and joined files repeat their headings.
        let repeated = |(_, cells): &Row| cells.as_ref().is_ok_and(|it| it.starts_with(&headings));
        let rows: Vec<Row> = rows.filter(|it| !repeated(it)).take(ROW_COUNT_MAX + 1).collect();
        if rows.len() > ROW_COUNT_MAX {
            return Err(format!("the table has more than {ROW_COUNT_MAX} rows: split it"));
        }
        let name =
            text.name.strip_prefix('[').and_then(|it| it.strip_suffix(']')).unwrap_or_default().to_owned();
        Ok(Self { name, heading_row, headings, rows })
    }
}
