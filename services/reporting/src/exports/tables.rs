//! The columns of each table, and how a row fills them. Columns are added at the end, never renamed: files of different days
//! are read together. `layout.rs` fills the columns of names.

use jiff::tz::TimeZone;
use trunkline_exports::{Column, Kind, Table, Value};
use trunkline_model::vocabulary::{Channel, ResponseKind};
use trunkline_reporting_api::v1::{ContactRecord, IntervalCell, TermState, TermValue, TimesheetLine};

use super::record::ExportTable;

const fn column(name: &'static str, kind: Kind) -> Column {
    Column::new(name, kind)
}

const CONTACTS: [Column; 47] = [
    column("contact_id", Kind::Text),
    column("arrived_at", Kind::Time),
    column("ended_at", Kind::Time),
    column("channel", Kind::Text),
    column("caller", Kind::Text),
    column("dialled", Kind::Text),
    column("queue_id", Kind::Text),
    column("agent_id", Kind::Text),
    column("outcome", Kind::Text),
    column("flow_out_reason", Kind::Text),
    column("cause", Kind::Text),
    column("ended_by", Kind::Text),
    column("waited", Kind::Duration),
    column("talked", Kind::Duration),
    column("connected_at", Kind::Time),
    column("offer_count", Kind::Whole),
    column("reference", Kind::Text),
    column("subject", Kind::Text),
    column("origin", Kind::Text),
    column("wrap_up_code", Kind::Text),
    column("notes", Kind::Text),
    column("queue_ids", Kind::Text),
    column("agent_ids", Kind::Text),
    column("transfer_count", Kind::Whole),
    column("talk", Kind::Duration),
    column("hold", Kind::Duration),
    column("wrap_up", Kind::Duration),
    column("first_response", Kind::Duration),
    column("next_response_count", Kind::Whole),
    column("next_response", Kind::Duration),
    column("resolution", Kind::Duration),
    column("customer_message_count", Kind::Whole),
    column("agent_message_count", Kind::Whole),
    column("bot_message_count", Kind::Whole),
    column("voicemail", Kind::Duration),
    column("dialling", Kind::Duration),
    column("outage", Kind::Duration),
    column("completion_result", Kind::Text),
    column("amount", Kind::Decimal { places: 6 }),
    column("currency", Kind::Text),
    column("queue_name", Kind::Text),
    column("agent_name", Kind::Text),
    column("wrap_up_name", Kind::Text),
    column("queue_names", Kind::Text),
    column("agent_names", Kind::Text),
    column("interpreter_languages", Kind::Text),
    column("interpreter", Kind::Duration),
];

const INTERVALS: [Column; 40] = [
    column("from_time", Kind::Time),
    column("queue_id", Kind::Text),
    column("entered_count", Kind::Whole),
    column("answered_count", Kind::Whole),
    column("abandoned_count", Kind::Whole),
    column("flowed_out_count", Kind::Whole),
    column("waiting_count", Kind::Whole),
    column("answered_within_threshold_count", Kind::Whole),
    column("abandoned_within_threshold_count", Kind::Whole),
    column("answered_wait", Kind::Duration),
    column("abandoned_wait", Kind::Duration),
    column("wait_max", Kind::Duration),
    column("talk", Kind::Duration),
    column("wrap_up", Kind::Duration),
    column("callback_count", Kind::Whole),
    column("callback_answered_count", Kind::Whole),
    column("callback_talk", Kind::Duration),
    column("callback_wrap_up", Kind::Duration),
    column("hold", Kind::Duration),
    column("callback_hold", Kind::Duration),
    column("outbound_count", Kind::Whole),
    column("outbound_answered_count", Kind::Whole),
    column("handled_count", Kind::Whole),
    column("transferred_count", Kind::Whole),
    column("first_response_count", Kind::Whole),
    column("first_response", Kind::Duration),
    column("next_response_count", Kind::Whole),
    column("next_response", Kind::Duration),
    column("resolution_count", Kind::Whole),
    column("resolution", Kind::Duration),
    column("voice_count", Kind::Whole),
    column("chat_count", Kind::Whole),
    column("email_count", Kind::Whole),
    column("task_count", Kind::Whole),
    column("dialling", Kind::Duration),
    column("outage", Kind::Duration),
    column("no_answer_needed_count", Kind::Whole),
    column("spam_count", Kind::Whole),
    column("closed_unanswered_count", Kind::Whole),
    column("queue_name", Kind::Text),
];

const TIMESHEETS: [Column; 7] = [
    column("day", Kind::Text),
    column("agent_id", Kind::Text),
    column("activity", Kind::Text),
    column("channel", Kind::Text),
    column("duration", Kind::Duration),
    column("contact_time", Kind::Duration),
    column("agent_name", Kind::Text),
];

/// The value of a term is a share or a time, so each has two columns.
const TERMS: [Column; 12] = [
    column("day", Kind::Text),
    column("term", Kind::Text),
    column("metric", Kind::Text),
    column("version", Kind::Whole),
    column("period", Kind::Text),
    column("agreed_share", Kind::Share),
    column("agreed_time", Kind::Duration),
    column("day_share", Kind::Share),
    column("day_time", Kind::Duration),
    column("period_share", Kind::Share),
    column("period_time", Kind::Duration),
    column("verdict", Kind::Text),
];

/// A row for each answer, so that the columns stay the same when a script changes.
const ANSWERS: [Column; 16] = [
    column("contact_id", Kind::Text),
    column("arrived_at", Kind::Time),
    column("caller", Kind::Text),
    column("queue_id", Kind::Text),
    column("agent_id", Kind::Text),
    column("wrap_up_code", Kind::Text),
    column("script_id", Kind::Text),
    column("script_state", Kind::Text),
    column("saved_at", Kind::Time),
    column("field", Kind::Text),
    column("value", Kind::Text),
    column("queue_name", Kind::Text),
    column("agent_name", Kind::Text),
    column("wrap_up_name", Kind::Text),
    column("script_name", Kind::Text),
    column("field_name", Kind::Text),
];

pub(super) fn table(what: ExportTable, time_zone: TimeZone) -> Table {
    let columns = match what {
        ExportTable::Contacts => CONTACTS.to_vec(),
        ExportTable::Intervals | ExportTable::CompanyIntervals => INTERVALS.to_vec(),
        ExportTable::Timesheets => TIMESHEETS.to_vec(),
        ExportTable::Terms => TERMS.to_vec(),
        ExportTable::Answers => ANSWERS.to_vec(),
    };
    Table { name: what.as_str(), columns, time_zone }
}

fn joined<'a>(parts: impl Iterator<Item = &'a String>, separator: &str) -> Value {
    Value::text(parts.map(String::as_str).collect::<Vec<_>>().join(separator))
}

/// `amount` is in micro-units, with its currency.
pub(super) fn contact(it: &ContactRecord, amount: Option<(i64, String)>) -> Vec<Value> {
    // As in lists, a contact that reached an agent is answered, however a later wait ended.
    let outcome = match it.queue_segments.last() {
        _ if !it.agent_id.is_empty() => "answered",
        last => last.map_or("", |visit| visit.outcome.as_str()),
    };
    let about = it.about.as_ref();
    let interpreted = || it.interpreter_calls.iter().filter(|call| call.joined_at_ms != 0);
    let times = |kind: ResponseKind| it.responses.iter().filter(move |time| time.kind == kind.as_str());
    let total = |kind| {
        times(kind)
            .map(|time| time.duration_ms)
            .reduce(|sum, ms| sum + ms)
            .map_or(Value::Missing, Value::Duration)
    };
    vec![
        Value::text(&it.contact_id),
        Value::Time(it.arrived_at_ms),
        Value::time(it.ended_at_ms),
        Value::text(&it.channel),
        Value::text(&it.caller),
        Value::text(&it.dialled),
        Value::text(&it.queue_id),
        Value::text(&it.agent_id),
        Value::text(outcome),
        Value::text(&it.flow_out_reason),
        Value::text(&it.cause),
        Value::text(&it.ended_by),
        Value::Duration(it.waited_ms),
        Value::Duration(it.talked_ms),
        Value::time(it.connected_at_ms),
        Value::count(it.offer_count.into()),
        Value::text(about.map_or("", |about| about.reference.as_str())),
        Value::text(about.map_or("", |about| about.subject.as_str())),
        Value::text(&it.origin),
        Value::text(&it.wrap_up_code),
        joined(it.notes.iter().map(|note| &note.text), "\n"),
        joined(it.queue_segments.iter().map(|visit| &visit.queue_id), " "),
        joined(it.agent_segments.iter().map(|segment| &segment.agent_id), " "),
        Value::count(it.transfer_count.into()),
        Value::Duration(it.talk_ms),
        Value::Duration(it.hold_ms),
        Value::Duration(it.wrap_up_ms),
        total(ResponseKind::First),
        Value::count(times(ResponseKind::Next).count() as u64),
        total(ResponseKind::Next),
        total(ResponseKind::Resolution),
        Value::count(it.customer_message_count.into()),
        Value::count(it.agent_message_count.into()),
        Value::count(it.bot_message_count.into()),
        it.voicemail_ms.map_or(Value::Missing, Value::Duration),
        Value::Duration(it.dialling_ms),
        Value::Duration(it.outage_ms),
        Value::text(&it.completion_result),
        amount.as_ref().map_or(Value::Missing, |(micros, _)| Value::Decimal(*micros)),
        amount.map_or(Value::Missing, |(_, currency)| Value::Text(currency)),
        joined(interpreted().map(|call| &call.language), " "),
        interpreted()
            .map(|call| call.interpreted_ms)
            .reduce(|sum, ms| sum + ms)
            .map_or(Value::Missing, Value::Duration),
    ]
}

pub(super) fn answers(contact: &ContactRecord) -> impl Iterator<Item = Vec<Value>> {
    contact.script_answers.iter().flat_map(move |script| {
        script.answers.iter().map(move |it| {
            vec![
                Value::text(&contact.contact_id),
                Value::Time(contact.arrived_at_ms),
                Value::text(&contact.caller),
                Value::text(&contact.queue_id),
                Value::text(&contact.agent_id),
                Value::text(&contact.wrap_up_code),
                Value::text(&script.script_id),
                Value::text(if script.completed { "completed" } else { "partial" }),
                Value::Time(script.saved_at_ms),
                Value::text(&it.field),
                Value::text(&it.value),
            ]
        })
    })
}

pub(super) fn interval(it: &IntervalCell) -> Vec<Value> {
    let mut row = vec![
        Value::Time(it.from_ms),
        Value::text(it.queue_id.as_str()),
        Value::count(it.entered_count),
        Value::count(it.answered_count),
        Value::count(it.abandoned_count),
        Value::count(it.flowed_out_count),
        Value::count(it.waiting_count),
        Value::count(it.answered_within_threshold_count),
        Value::count(it.abandoned_within_threshold_count),
        Value::Duration(it.answered_wait_ms),
        Value::Duration(it.abandoned_wait_ms),
        Value::Duration(it.wait_ms_max),
        Value::Duration(it.talk_ms),
        Value::Duration(it.wrap_up_ms),
        Value::count(it.callback_count),
        Value::count(it.callback_answered_count),
        Value::Duration(it.callback_talk_ms),
        Value::Duration(it.callback_wrap_up_ms),
        Value::Duration(it.hold_ms),
        Value::Duration(it.callback_hold_ms),
        Value::count(it.outbound_count),
        Value::count(it.outbound_answered_count),
        Value::count(it.handled_count),
        Value::count(it.transferred_count),
    ];
    for kind in ResponseKind::ALL {
        let figures = it.responses.iter().find(|it| it.kind == kind.as_str());
        row.push(Value::count(figures.map_or(0, |it| it.answered_count)));
        row.push(Value::Duration(figures.map_or(0, |it| it.total_ms)));
    }
    for channel in Channel::ALL {
        let counts = it.channels.iter().find(|it| it.channel == channel.as_str());
        row.push(Value::count(counts.map_or(0, |it| it.entered_count)));
    }
    row.extend([it.dialling_ms, it.outage_ms].map(Value::Duration));
    let resolution = it.responses.iter().find(|it| it.kind == ResponseKind::Resolution.as_str());
    let closed_count = resolution.map_or(0, |it| it.closed_unanswered_count);
    row.extend([it.no_answer_needed_count, it.spam_count, closed_count].map(Value::count));
    row
}

pub(super) fn timesheet(day: &str, it: &TimesheetLine) -> Vec<Value> {
    vec![
        Value::text(day),
        Value::text(it.agent_id.as_str()),
        Value::text(it.activity.as_str()),
        Value::text(it.channel.as_str()),
        Value::Duration(it.duration_ms),
        Value::Duration(it.contact_time_ms),
    ]
}

pub(super) fn term(day: &str, it: &TermState) -> Vec<Value> {
    let about_share = it.unit == "share";
    let share = |it: &Option<TermValue>| match it {
        // An agreed value has no counts, only the rounded share.
        Some(it) if about_share && it.denominator == 0 => {
            Value::Share { part: it.basis_points.into(), of: 10_000 }
        }
        Some(it) if about_share => Value::Share { part: it.numerator, of: it.denominator },
        _ => Value::Missing,
    };
    let time = |it: &Option<TermValue>| match it {
        Some(it) if !about_share => Value::Duration(it.value_ms),
        _ => Value::Missing,
    };
    vec![
        Value::text(day),
        Value::text(it.term.as_str()),
        Value::text(it.metric.as_str()),
        Value::count(it.version.into()),
        Value::text(it.period.as_str()),
        share(&it.agreed),
        time(&it.agreed),
        share(&it.today),
        time(&it.today),
        share(&it.so_far),
        time(&it.so_far),
        Value::text(it.verdict.as_str()),
    ]
}

#[cfg(test)]
mod tests {
    use trunkline_exports::{Format, TableFile};

    use super::super::layout::Layout;
    use super::super::names::ExportNames;
    use super::*;

    /// Writes one row, and returns it under its columns.
    #[track_caller]
    fn check(what: ExportTable, row: Vec<Value>, expected: [&str; 2]) {
        let file = tempfile::NamedTempFile::new().unwrap();
        let layout = Layout::new(table(what, TimeZone::UTC), ExportNames::default(), "");
        let mut table = TableFile::create(file.path(), Format::Csv, layout.shown.table.clone()).unwrap();
        table.write(&layout.row(&row)).unwrap();
        table.finish().unwrap();
        let text = std::fs::read_to_string(file.path()).unwrap();
        assert_eq!(text.lines().collect::<Vec<_>>(), expected);
    }

    #[test]
    fn a_contact_with_a_voicemail_has_its_length() {
        let place = CONTACTS.iter().position(|it| *it == column("voicemail", Kind::Duration)).unwrap();
        let exported = |voicemail_ms| {
            contact(&ContactRecord { voicemail_ms, ..ContactRecord::default() }, None).remove(place)
        };
        assert!(matches!(exported(Some(4_200)), Value::Duration(4_200)));
        assert!(matches!(exported(None), Value::Missing));
    }

    #[test]
    fn every_value_stands_under_its_column() {
        let worked = TimesheetLine {
            agent_id: "agt_a".to_owned(),
            activity: "talk".to_owned(),
            channel: "voice".to_owned(),
            duration_ms: 1_000,
            contact_time_ms: 2_000,
            ..TimesheetLine::default()
        };
        check(
            ExportTable::Timesheets,
            timesheet("2026-12-24", &worked),
            [
                "day,agent_id,activity,channel,duration_ms,contact_time_ms,agent_name",
                "2026-12-24,agt_a,talk,voice,1000,2000,a",
            ],
        );
        let value = |basis_points, numerator, denominator| {
            Some(TermValue { basis_points, numerator, denominator, ..TermValue::default() })
        };
        let kept = TermState {
            term: "80 % within 20 s".to_owned(),
            metric: "service_level".to_owned(),
            version: 2,
            period: "month".to_owned(),
            unit: "share".to_owned(),
            agreed: value(8_000, 0, 0),
            today: None,
            so_far: value(6_667, 2, 3),
            verdict: "missed".to_owned(),
            ..TermState::default()
        };
        check(
            ExportTable::Terms,
            term("2026-12-24", &kept),
            [
                "day,term,metric,version,period,agreed_share,agreed_time_ms,day_share,day_time_ms,period_share,period_time_ms,verdict",
                "2026-12-24,80 % within 20 s,service_level,2,month,0.800000,,,,0.666667,,missed",
            ],
        );
    }
}
