//! Tables of calls as people and spreadsheets save them, and the account of their rows.

use jiff::tz::TimeZone;
use rust_xlsxwriter::{ExcelDateTime, Format, Workbook};
use trunkline_model::vocabulary::Millis;
use trunkline_replay::cdr::{Call, CallRecords, Options, Outcome, RepeatedHour, Segment};
use trunkline_tables::duration::DurationFormat;
use trunkline_tables::notation::{DateOrder, DecimalMark};
use trunkline_tables::text::Text;

pub fn options(zone: &str) -> Options {
    Options::in_zone(TimeZone::get(zone).unwrap())
}

pub fn read_with(files: &[&str], options: &Options) -> Result<CallRecords, String> {
    let text = |(nth, file): (usize, &&str)| Text::of(&format!("f{nth}"), file.as_bytes(), None).unwrap();
    let files: Vec<Text> = files.iter().enumerate().map(text).collect();
    CallRecords::read(&files, options).map_err(|fault| fault.to_string())
}

#[track_caller]
pub fn read(file: &str) -> CallRecords {
    read_with(&[file], &options("UTC")).unwrap()
}

/// A line a call: its start in UTC, then for each segment the queue, the wait, and the agent with talk+hold+wrap-up and result.
pub fn shown(records: &CallRecords) -> Vec<String> {
    let s = |length: Millis| length.0 as f64 / 1_000.0;
    let segment = |it: &Segment| {
        let end = match &it.outcome {
            Outcome::Answered(it) => {
                format!("{} {}+{}+{} {}", it.agent, s(it.talk), s(it.hold), s(it.wrap_up), it.result)
            }
            Outcome::Abandoned => "abandoned".to_owned(),
            Outcome::FlowedOut => "flowed out".to_owned(),
        };
        format!(" [{}] {} {}", it.queue, s(it.wait), end.trim())
    };
    let call = |it: &Call| {
        let segments: String = it.segments.iter().map(segment).collect();
        format!("{}{}{segments}", &it.started_at.to_string()[5..19], if it.outbound { " out" } else { "" })
    };
    records.calls.iter().map(call).collect()
}

const TWO_CALLS: [&str; 2] =
    ["05-04T07:05:00 [help] 12 Zoë 1290+30+15 sale", "05-21T19:40:00 [help] 45 abandoned"];

#[test]
fn a_table_gives_the_same_calls_however_it_was_saved() {
    for (how, text) in [
        (
            "native names",
            "start,queue,agent,wait,talk,hold,wrap_up,outcome,result\n\
             2026-05-04 09:05:00,help,Zoë,12,1290,30,15,answered,sale\n2026-05-21 21:40:00,help,,45,,,,abandoned,\n",
        ),
        (
            "a German spreadsheet with a title",
            "\u{feff}Anrufe im Mai;;\r\n\r\nDatum;Uhrzeit;Warteschlange;Mitarbeiter;Wartezeit;Gesprächsdauer;Haltezeit;ACW;Ergebnis\r\n\
             4.5.26;9:05;help;Zoë;12,0;1.290;30;15;sale\r\n21.5.26;21:40;help;;45;0;0;0;\r\n",
        ),
        (
            "a US spreadsheet, whose second date shows the order",
            "Start time,Skill,Agent name,Wait time,Talk time,Hold duration,Wrap-up time,Disposition\n\
             5/4/26 9:05 AM,help,Zoë,0:00:12,0:21:30,12:00:30 AM,15 s,sale\n5/21/26 9:40 PM,help,,0:00:45,0:00:45,,,Missed\n",
        ),
        (
            "units in the names",
            "Start (UTC)\tqueue\tagent\twait_ms\tTalk (min)\tHold [mm:ss]\twrapUpSeconds\tresult\n\
             2026-05-04 07:05\thelp\tZoë\t12000\t21.5\t0:30\t15\tsale\n2026-05-21 19:40\thelp\t\t45000\t0\t-\t-\t\n",
        ),
        (
            "a row of units, and serial numbers",
            "start,queue,agent,wait,talk,hold,acw,result,Answered\n,,,s,min,s,s,,\n\
             46146.378472222,help,Zoë,12,21.5,30,15,sale,yes\n46163.902777778,help,,45,0.75,,,,no\n",
        ),
        (
            "three times instead of durations",
            "date,start,answer,end,queue,agent,hold,wrap_up,result\n\
             2026-05-04,9:05:00,9:05:12,9:27:12,help,Zoë,30,15,sale\n2026-05-21,21:40:00,,21:40:45,help,,,,\n",
        ),
        (
            "two exports joined, the newer first",
            "wait,talk,queue,start\n45,0,help,2026-05-21T19:40:00Z\n\
             answered_at,queue,agent,waited,talk,hold,wrap_up,wrap_up_code\n1777878312,help,Zoë,12,1290,30,15,sale\n",
        ),
    ] {
        let records =
            read_with(&[text], &options("Europe/Berlin")).unwrap_or_else(|it| panic!("{how}: {it}"));
        assert_eq!(shown(&records), TWO_CALLS, "{how}");
        assert_eq!((records.report.used_count, records.report.row_count()), (2, 2), "{how}");
    }
}

#[test]
fn a_workbook_is_read_by_its_cells_and_a_sheet_without_calls_is_named() {
    let mut book = Workbook::new();
    book.add_worksheet().set_name("Summary").unwrap().write(0, 0, "May").unwrap();
    let sheet = book.add_worksheet().set_name("Calls").unwrap();
    let (date, length) =
        (Format::new().set_num_format("m/d/yy h:mm"), Format::new().set_num_format("[h]:mm:ss"));
    sheet.write_row(2, 1, ["start", "talk", "wait", "agent"]).unwrap();
    for (row, start) in [(3, "2026-05-04 09:05:00"), (4, "2026-05-05 00:00:00")] {
        sheet
            .write_datetime_with_format(row, 1, ExcelDateTime::parse_from_str(start).unwrap(), &date)
            .unwrap();
        sheet.write_number_with_format(row, 2, 90.0 / 86_400.0, &length).unwrap();
        sheet.write(row, 3, 1.125).unwrap().write(row, 4, "Lee, \"Al\"").unwrap();
    }
    sheet.write(5, 1, "Total").unwrap().write(5, 2, 180).unwrap();
    let sheets = Text::sheets_of("may.xlsx", &book.save_to_buffer().unwrap(), None).unwrap();
    let records = CallRecords::read(&sheets, &options("UTC")).unwrap();
    assert_eq!(
        shown(&records),
        ["05-04T09:05:00 [] 1.125 Lee, \"Al\" 90+0+0", "05-05T00:00:00 [] 1.125 Lee, \"Al\" 90+0+0"]
    );
    let account = records.report.to_string();
    assert!(
        account.contains("may.xlsx[Summary]: skipped") && account.contains("may.xlsx[Calls]: line 6: start"),
        "{account}"
    );
}

#[test]
fn every_row_is_used_a_duplicate_or_refused_with_its_line() {
    let first = "call id,start,agent,talk,outcome,Ticket\n\
                 a,2026-05-04 09:00:00,ann,60,answered,T1\n\
                 a,2026-05-04 09:00:00,ann,60,answered,T1\n\
                 b,2026-05-04 09:10:00,ann,#REF!,answered,T2\n\
                 c,2026-05-04 09:20:00,ann,,answered,T3\n\
                 d,2026-05-04 09:30:00,ann,1,5,answered,T4\n\
                 e,2026-05-04 09:4\n";
    let second = "start;call id;agent;talk\n04.05.2026 09:00;a;ann;60\n04.05.2026 09:50;f;ann;30\n";
    let records = read_with(&[first, second], &options("UTC")).unwrap();
    assert_eq!(
        records.report.to_string(),
        "f0: read as a table of calls\n\
         f0: columns not used: `Ticket` (--column MEANING=HEADER reads one)\n\
         f1: read as a table of calls\n\
         8 rows: 2 used, 2 duplicate, 4 refused\n  \
         f0: line 4: talk: expected seconds or H:MM:SS, found `#REF!`\n  \
         f0: line 5: the call was answered, but its talk time is empty\n  \
         f0: line 6: expected 6 fields, found 7\n  \
         f0: line 7: expected 6 fields, found 2\n"
    );
}

#[test]
fn equal_anonymous_rows_are_two_calls_in_one_file_and_the_same_calls_in_another() {
    let file = "start,talk\n2026-05-04 09:00,60\n2026-05-04 09:00,60\n";
    let records = read_with(&[file, file], &options("UTC")).unwrap();
    assert_eq!((records.calls.len(), records.report.duplicate_count), (2, 2));
}

#[test]
fn rows_with_one_id_are_one_call_unless_the_id_is_used_again_later() {
    let records = read(
        "call_id,start,queue,agent,wait,talk,outcome\n\
         1,2026-05-04 09:00:00,help,ann,15,0,no answer\n\
         1,2026-05-04 09:00:15,help,bob,15,0,busy\n\
         1,2026-05-04 09:00:30,backup,cem,5,60,answered\n\
         1,2026-05-04 09:01:35,sales,,20,0,abandoned\n\
         1,2026-05-05 09:00:00,help,ann,1,30,answered\n",
    );
    assert_eq!(
        shown(&records),
        [
            "05-04T09:00:00 [help] 30 flowed out [backup] 5 cem 60+0+0 [sales] 20 abandoned",
            "05-05T09:00:00 [help] 1 ann 30+0+0"
        ]
    );
}

#[test]
fn a_result_that_sounds_like_a_failure_is_still_a_conversation() {
    let records = read("start,duration,result\n2026-05-04 09:00,60,cancel\n2026-05-04 10:00,20,Missed\n");
    assert_eq!(shown(&records), ["05-04T09:00:00 [] 0 60+0+0 cancel", "05-04T10:00:00 [] 20 abandoned"]);
    let records = read(
        "start,duration,status,disposition\n2026-05-04 09:00,60,Completed,lost\n2026-05-04 10:00,20,Abandoned,\n",
    );
    assert_eq!(shown(&records), ["05-04T09:00:00 [] 0 60+0+0 lost", "05-04T10:00:00 [] 20 abandoned"]);
}

#[test]
fn an_ambiguous_value_is_refused_with_the_flag_that_settles_it() {
    type Settle = fn(&mut Options);
    let cases: [(&str, &str, Settle, &str); 5] = [
        (
            "04/05/2026 09:00,60",
            "--date-order",
            |it| it.notation.date_order = Some(DateOrder::Dmy),
            "05-04T07:00:00 [] 0 60+0+0",
        ),
        (
            "2026-05-04 09:00,1.500",
            "--decimal-mark",
            |it| it.notation.decimal_mark = Some(DecimalMark::Comma),
            "05-04T07:00:00 [] 0 1500+0+0",
        ),
        (
            "2026-05-04 09:00,2:30",
            "--duration-format",
            |it| it.duration_format = Some(DurationFormat::MinutesSeconds),
            "05-04T07:00:00 [] 0 150+0+0",
        ),
        (
            "2026-10-25 02:30,60",
            "--repeated-hour",
            |it| it.repeated_hour = Some(RepeatedHour::Second),
            "10-25T01:30:00 [] 0 60+0+0",
        ),
        (
            "2026-05-04 09:00 EDT,60",
            "--time-zone",
            |it| it.zone = TimeZone::get("America/New_York").unwrap(),
            "05-04T13:00:00 [] 0 60+0+0",
        ),
    ];
    for (row, flag, settle, call) in cases {
        let (file, mut options) = (format!("start,talk\n{row}\n"), options("Europe/Berlin"));
        let said = read_with(&[&file], &options).unwrap_err();
        assert!(said.starts_with("f0: line 2: ") && said.contains(flag), "{said}");
        settle(&mut options);
        assert_eq!(shown(&read_with(&[&file], &options).unwrap()), [call]);
    }
}

#[test]
fn unknown_columns_are_listed_and_can_be_mapped() {
    let file = "Début;Conversation;Garde\n2026-05-04 09:00;60;10\n";
    let said = read_with(&[file], &options("UTC")).unwrap_err();
    assert!(
        said.contains("--column start=HEADER; the columns here are `Début`, `Conversation`, `Garde`"),
        "{said}"
    );
    let mapped = |columns: &[&str]| {
        let columns = columns.iter().map(|it| it.parse().unwrap()).collect();
        read_with(&[file], &Options { columns, ..options("UTC") }).map(|it| shown(&it))
    };
    assert_eq!(
        mapped(&["start=début", "talk=Conversation", "Garde=hold"]).unwrap(),
        ["05-04T09:00:00 [] 0 60+10+0"]
    );
    let said = mapped(&["start=Début", "talk=Conversation", "hold=Grade"]).unwrap_err();
    assert!(said.contains("--column names `Grade`, but no table has such a column"), "{said}");
}

#[test]
fn a_file_without_calls_says_why() {
    for (file, says) in [
        ("", "f0: this has no rows of calls"),
        ("start,talk\n", "f0: this has no rows of calls"),
        ("start,talk,Talk\n", "f0: line 1: two columns are called `Talk`"),
        ("start,talk\n2026-05-04,60\n", "f0: line 2: start: `2026-05-04` has no time of day; no other line"),
        (
            "start,talk\n2026-03-29 02:30,60\n",
            "f0: line 2: 2026-03-29 02:30:00 does not exist in Europe/Berlin",
        ),
        (
            "start,talk\n2026-05-04 09:00,0.000694444\n",
            "f0: line 2: talk: `0.000694444` can be seconds or a spreadsheet's",
        ),
        ("eventtype,eventtime\nCHAN_START,2026-05-04 09:00:00\n", "f0: these are Asterisk's channel events"),
    ] {
        let said = read_with(&[file], &options("Europe/Berlin")).unwrap_err();
        assert!(said.starts_with(says), "{said}");
    }
}
