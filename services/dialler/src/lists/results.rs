//! The client's rows as it sent them, with what became of them.

use std::collections::BTreeMap;
use std::path::Path;

use futures::stream::BoxStream;
use tokio::runtime::Handle;
use tonic::Status;
use trunkline_dialler_api::v1 as pb;
use trunkline_dialler_rules::list::remark_text;
use trunkline_dialler_rules::{Index, ListRecord, RemarkTally, RowRecord};
use trunkline_exports::{Column, Kind, Table, Value};
use trunkline_model::facts::campaigns::{Campaign, LeadNumber, RowFate};
use trunkline_model::facts::decode_answers;
use trunkline_runtime::paging::{PageSizes, Pager};

use super::download::{Download, FilePart, FileWording};
use super::{READ_COUNT, blocking, invalid, zone_of};
use crate::port::Port;

const PAGE_SIZES: PageSizes = PageSizes::new(100, 1_000);

/// They follow the client's own columns. The answers of scripts follow them.
const RESULT_COLUMNS: [Column; 13] = [
    Column::new("list_line", Kind::Whole),
    Column::new("import_fate", Kind::Text),
    Column::new("import_remark", Kind::Text),
    Column::new("lead_id", Kind::Text),
    Column::new("lead_state", Kind::Text),
    Column::new("close_reason", Kind::Text),
    Column::new("attempt_count", Kind::Whole),
    Column::new("last_attempt_at", Kind::Time),
    Column::new("last_outcome", Kind::Text),
    Column::new("wrap_up_code", Kind::Text),
    Column::new("next_attempt_at", Kind::Time),
    Column::new("contact_id", Kind::Text),
    Column::new("do_not_call", Kind::Text),
];

/// They come last, so that the answers keep their places.
const CORRECTION_COLUMNS: [Column; 2] =
    [Column::new("added_numbers", Kind::Text), Column::new("wrong_numbers", Kind::Text)];

pub(super) fn shown_row(row: &RowRecord, cells: Vec<String>) -> pb::LeadRow {
    pb::LeadRow {
        line_number: row.line_number,
        fate: row.fate.as_str().to_owned(),
        remark: row.remarks.first().cloned().unwrap_or_default(),
        other_remarks: row.remarks.iter().skip(1).cloned().collect(),
        remark_text: remarks_text(row, &FileWording::default()),
        cells,
        numbers: Vec::new(),
        lead_id: if row.fate == RowFate::Refused { String::new() } else { row.lead_id.to_string() },
    }
}

fn remarks_text(row: &RowRecord, wording: &FileWording) -> String {
    let texts = row.remarks.iter().map(|it| wording.word("import_remark", it).unwrap_or(remark_text(it)));
    texts.collect::<Vec<_>>().join(" ")
}

pub(super) fn shown_remark(tally: &RemarkTally) -> pb::RemarkCount {
    pb::RemarkCount {
        fate: tally.fate.as_str().to_owned(),
        remark: tally.remark.clone(),
        remark_text: remark_text(&tally.remark).to_owned(),
        row_count: tally.row_count,
        first_line_number: tally.first_line_number,
    }
}

pub(super) async fn page(
    port: &Port,
    list: ListRecord,
    request: &pb::ListRowsRequest,
) -> Result<pb::ListRowsResponse, Status> {
    let fate = RowFate::parse(&request.fate);
    if fate.is_none() && !request.fate.is_empty() {
        return Err(invalid("UNKNOWN_FATE", "fate is taken, merged or refused"));
    }
    let pager = Pager::new(request.page_size, &request.page_token, PAGE_SIZES)?;
    let after = request.after_line_number.max(pager.after().copied().unwrap_or(0));
    let (reader, mut after, count) = (port.clone(), after.min(list.last_line_number), pager.read_count());
    let found = blocking(move || {
        let mut found = Vec::new();
        while found.len() < count {
            let rows = reader.read(|index| index.rows(&list.list_id, after + 1, READ_COUNT))?;
            let Some(last) = rows.last() else { break };
            after = last.line_number;
            found.extend(rows.into_iter().filter(|it| fate.is_none_or(|fate| it.fate == fate)));
        }
        Ok(found)
    });
    let (page, next_page_token) = pager.cut(found.await?, |it| it.line_number);
    let mut rows = Vec::new();
    for row in &page {
        rows.push(shown_row(row, port.cells(&row.sealed_cells).await?));
    }
    Ok(pb::ListRowsResponse { rows, more: !next_page_token.is_empty(), next_page_token })
}

pub(super) fn download(
    port: Port,
    campaign: &Campaign,
    list: ListRecord,
    path: &Path,
    format: &str,
    wording: FileWording,
) -> Result<BoxStream<'static, Result<FilePart, Status>>, Status> {
    let fields = answer_fields(&port, &list, campaign);
    let answers = fields.iter().map(|(name, label)| match wording.word("answer", "") {
        Some(answer) => Column::titled(&format!("{answer}: {}", wording.either(name, label))),
        None => Column::titled(&format!("answer_{name}")),
    });
    let columns = list
        .columns
        .iter()
        .map(|it| Column::titled(it))
        .chain(RESULT_COLUMNS)
        .chain(answers)
        .chain(CORRECTION_COLUMNS)
        .collect();
    let layout = wording.layout(Table { name: "results", columns, time_zone: zone_of(&port, campaign) });
    let stem = list.title.rsplit_once('.').map_or(list.title.as_str(), |(stem, _)| stem);
    let name = format!("{stem}-{}", layout.table.name.to_lowercase());
    let runtime = Handle::current();
    Download::start(path, (&name, format), layout, move |file| {
        let mut after = 0;
        loop {
            let rows = port.read(|index| {
                let rows = index.rows(&list.list_id, after + 1, READ_COUNT).into_iter();
                rows.map(|row| (result(index, &list, &row, &wording), row)).collect::<Vec<_>>()
            })?;
            let Some((_, last)) = rows.last() else { return Ok(()) };
            after = last.line_number;
            for ((result, sealed_answers, corrections), row) in rows {
                let mut cells = runtime.block_on(port.cells(&row.sealed_cells))?;
                // A refused row may have more cells than there are columns: the last column takes them.
                if let Some(last) = list.columns.len().checked_sub(1).filter(|last| *last < cells.len()) {
                    let rest = cells.split_off(last).join(" ");
                    cells.push(rest.trim_end().to_owned());
                }
                cells.resize(list.columns.len(), String::new());
                let mut answers = BTreeMap::new();
                for sealed in &sealed_answers {
                    answers.extend(decode_answers(&runtime.block_on(port.open(sealed))?));
                }
                let answers =
                    fields.iter().map(|it| Value::text(answers.get(&it.0).cloned().unwrap_or_default()));
                let mut values: Vec<Value> =
                    cells.into_iter().map(Value::text).chain(result).chain(answers).collect();
                for sealed in &corrections {
                    values.push(Value::text(runtime.block_on(port.numbers(sealed))?.join(", ")));
                }
                file.row(values)?;
            }
        }
    })
}

/// The values of [`RESULT_COLUMNS`]; the sealed answers of the lead's conversations, oldest first; and the numbers of
/// [`CORRECTION_COLUMNS`].
fn result(
    index: Index<'_>,
    list: &ListRecord,
    row: &RowRecord,
    wording: &FileWording,
) -> (Vec<Value>, Vec<String>, [Vec<LeadNumber>; 2]) {
    let mut values = vec![
        Value::count(row.line_number),
        Value::text(row.fate.as_str()),
        Value::text(remarks_text(row, wording)),
    ];
    let Some(lead) = index.lead(&row.lead_id).filter(|_| row.fate != RowFate::Refused) else {
        values.resize(RESULT_COLUMNS.len(), Value::Missing);
        return (values, Vec::new(), Default::default());
    };
    let state = lead.state();
    let suppression = lead
        .numbers
        .iter()
        .flat_map(|it| index.entries_of(&list.company_id, &it.digest))
        .find(|it| it.scope.covers(&lead.campaign_id));
    let open = state.closed.is_none() && list.withdrawn_at.is_none();
    let last = state.last_attempt_id.as_ref().and_then(|it| index.attempt(it));
    let called = last.as_ref().filter(|it| it.node_id.is_some()).map(|it| it.attempt_id.contact_id());
    let outcome =
        state.last_outcome.map_or("", |it| wording.word("outcome", it.as_str()).unwrap_or(it.as_str()));
    values.extend([
        Value::text(row.lead_id.as_str()),
        Value::text(if state.calling {
            "calling"
        } else if open {
            "waiting"
        } else {
            "closed"
        }),
        Value::text(state.closed.map_or(if open { "" } else { "withdrawn" }, |it| it.as_str())),
        Value::count(state.attempt_count.into()),
        Value::time(last.as_ref().map_or(0, |it| it.permitted_at.0)),
        Value::text(outcome),
        Value::text(wording.name(&state.last_code)),
        Value::time(if open && !state.calling { state.turn().1.0 } else { 0 }),
        Value::text(state.linked_contact_id.as_ref().or(called.as_ref()).map_or("", |it| it.as_str())),
        Value::text(suppression.map_or("", |it| it.source.as_str())),
    ]);
    (
        values,
        state.attempts.iter().flat_map(|(attempt_id, _)| index.answers(attempt_id)).collect(),
        [&state.added_numbers, &state.wrong_numbers].map(|it| lead.numbers_of(it)),
    )
}

/// The names and labels of the fields of the scripts that the campaign's agents see, each once.
fn answer_fields(port: &Port, list: &ListRecord, campaign: &Campaign) -> Vec<(String, String)> {
    port.context().with_directory(|directory, now| {
        let own = directory.scripts(now).filter(|it| it.company_id == list.company_id);
        let shown = own.filter(|it| it.queues.is_empty() || it.queues.contains(&campaign.queue_id));
        let mut names = Vec::<(String, String)>::new();
        for field in shown.flat_map(|it| it.fields()) {
            if names.iter().all(|it| it.0 != field.name) {
                names.push((field.name.clone(), field.label.clone()));
            }
        }
        names
    })
}

#[cfg(test)]
mod tests {
    use trunkline_dialler_rules::list::REMARKS;
    use trunkline_exports::{LANGUAGES, codes};
    use trunkline_model::facts::campaigns::{CloseReason, SuppressionSource};

    use super::*;

    #[test]
    fn every_column_and_code_has_a_text_in_every_language() {
        for language in LANGUAGES {
            let codes = [
                ("import_fate", codes!(RowFate)),
                ("import_remark", if language == "en" { Vec::new() } else { REMARKS.to_vec() }),
                ("lead_state", vec!["calling", "waiting", "closed"]),
                ("close_reason", codes!(CloseReason)),
                ("do_not_call", codes!(SuppressionSource)),
            ];
            let columns = RESULT_COLUMNS.into_iter().chain(CORRECTION_COLUMNS).collect();
            let table = Table { name: "results", columns, time_zone: jiff::tz::TimeZone::UTC };
            let layout = FileWording::new(language, "xlsx").unwrap().layout(table);
            // The outcome has the words of the file of attempts.
            let verbatim = "last_outcome wrap_up_code contact_id added_numbers wrong_numbers";
            assert_eq!(layout.gaps(&codes, verbatim), [""; 0], "{language}");
        }
    }
}
