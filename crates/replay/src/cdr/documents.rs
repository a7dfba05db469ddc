//! Flattens records that are not tables into rows: JSON objects, and FreeSWITCH's events as plain text.

use std::collections::HashMap;

use percent_encoding::percent_decode_str;
use serde_json::Value;

use trunkline_tables::rows::{Field, clean};

/// A record's line, and its values or why it has none.
pub(super) type Record<T> = (usize, Result<Vec<T>, String>);

/// The names and the rows of a text of JSON objects or events; `None` when the text is neither.
pub(super) fn flatten(text: &str) -> Option<(Vec<Field<'static>>, Vec<Record<Field<'static>>>)> {
    let records = if text.trim_start().trim_start_matches('[').trim_start().starts_with('{') {
        objects(text)
    } else if text.trim_start().starts_with("Event-Name: ") {
        events(text)
    } else {
        return None;
    };
    let (mut names, mut places) = (Vec::new(), HashMap::new());
    let mut row = |pairs: Vec<(String, String)>| {
        let mut row: Vec<Field<'static>> = Vec::new();
        for (name, value) in pairs {
            let name = name.strip_prefix("variable_").unwrap_or(&name);
            let place = *places.entry(name.to_owned()).or_insert_with(|| {
                names.push(Field::Owned(name.to_owned()));
                names.len() - 1
            });
            row.resize(row.len().max(place + 1), Field::default());
            row[place] = clean(&value).into_owned().into();
        }
        row
    };
    let mut rows: Vec<Record<Field<'static>>> =
        records.into_iter().map(|(line, it)| (line, it.map(&mut row))).collect();
    for row in rows.iter_mut().filter_map(|(_, row)| row.as_mut().ok()) {
        row.resize(names.len(), Field::default());
    }
    Some((names, rows))
}

/// Objects in an array, one to a line, or back to back as Kinesis Firehose writes them.
fn objects(text: &str) -> Vec<Record<(String, String)>> {
    let (mut records, mut rest, mut line, mut counted) = (Vec::new(), text, 1, 0);
    loop {
        rest = rest.trim_start_matches(|it: char| it.is_whitespace() || "[],".contains(it));
        let offset = text.len() - rest.len();
        line += text[counted..offset].matches('\n').count();
        counted = offset;
        let mut values = serde_json::Deserializer::from_str(rest).into_iter::<Value>();
        match values.next() {
            None => return records,
            Some(Ok(value)) => {
                records.push((line, Ok(pairs(&value))));
                rest = &rest[values.byte_offset()..];
            }
            Some(Err(error)) => {
                let what = if error.is_eof() { "is cut off" } else { "is not valid JSON" };
                records.push((line, Err(format!("the record that begins here {what}"))));
                rest = rest.find("\n{").map_or("", |next| &rest[next..]);
            }
        }
    }
}

fn pairs(record: &Value) -> Vec<(String, String)> {
    let mut pairs = Vec::new();
    // mod_json_cdr keeps the CDR in `variables`, with percent-encoded values.
    let variables = record.get("variables");
    collect("", variables.unwrap_or(record), &mut pairs);
    if variables.is_some() {
        pairs.iter_mut().for_each(|(_, value)| *value = percent_decoded(value));
    }
    pairs
}

fn collect(path: &str, value: &Value, pairs: &mut Vec<(String, String)>) {
    match value {
        Value::Object(fields) => {
            let dot = if path.is_empty() { "" } else { "." };
            fields.iter().for_each(|(name, value)| collect(&format!("{path}{dot}{name}"), value, pairs));
        }
        Value::String(text) => pairs.push((path.to_owned(), text.clone())),
        Value::Null => pairs.push((path.to_owned(), String::new())),
        other => pairs.push((path.to_owned(), other.to_string())),
    }
}

/// Lines of `Name: value`; each event begins with its `Event-Name`.
fn events(text: &str) -> Vec<Record<(String, String)>> {
    let mut records: Vec<Record<(String, String)>> = Vec::new();
    for (line, (name, value)) in
        (1..).zip(text.lines()).filter_map(|(line, it)| Some((line, it.split_once(": ")?)))
    {
        if name == "Event-Name" {
            let ends_call = ["CHANNEL_HANGUP_COMPLETE", "CUSTOM"].contains(&value.trim());
            records.push((
                line,
                if ends_call { Ok(Vec::new()) } else { Err(format!("event {value} is no CDR")) },
            ));
        }
        if let Some((_, Ok(pairs))) = records.last_mut() {
            pairs.push((name.to_owned(), percent_decoded(value)));
        }
    }
    records
}

fn percent_decoded(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}
