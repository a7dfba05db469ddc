//! Interval reports as products and planners write them.

use std::collections::BTreeMap;
use std::fmt::Write;

use jiff::tz::TimeZone;
use rust_xlsxwriter::{ExcelDateTime, Format, Workbook};
use trunkline_model::facts::workforce::{ImportedDay, IntervalImportKind};
use trunkline_model::kernel::Rng;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{Channel, Millis, Timestamp};
use trunkline_replay::volumes::{Basis, ImportPlan, IntervalReport, Meaning, Options, Remedy, TargetQueue};
use trunkline_tables::duration::Unit;
use trunkline_tables::notation::DateOrder;
use trunkline_tables::text::Text;

use crate::cdr::{options, read_with};

fn history() -> Options {
    Options::new(IntervalImportKind::History, TimeZone::get("Europe/Berlin").unwrap())
}

fn read(bytes: impl AsRef<[u8]>, options: &Options) -> IntervalReport {
    IntervalReport::read(&Text::sheets_of("", bytes.as_ref(), None).unwrap(), options)
}

fn queues() -> [TargetQueue; 2] {
    [("que_sales", Channel::Voice), ("que_chat", Channel::Chat)].map(|(queue_id, channel)| TargetQueue {
        queue_id: id(queue_id),
        name: "Verkauf".to_owned(),
        channel,
    })
}

/// For a company with one queue.
fn plan(report: &IntervalReport) -> ImportPlan {
    report.plan(IntervalImportKind::History, &queues()[..1], &BTreeMap::new(), None)
}

/// A line a day: its first quarter-hour, and the contacts and seconds of each that has any.
fn shown(days: &[ImportedDay]) -> Vec<String> {
    let day = |it: &ImportedDay| {
        let slots = (it.first_quarter_number..).zip(it.contact_hundredths.iter().zip(&it.handle_ms));
        let slots = slots.filter(|(_, (count, _))| **count > 0).map(|(slot, (count, ms))| {
            let at = if it.daily { "day".to_owned() } else { format!("{}:{:02}", slot / 4, slot % 4 * 15) };
            format!(" {at}={}/{}", f64::from(*count) / 100.0, ms / 1_000)
        });
        format!("{}{}", it.date, slots.collect::<String>())
    };
    days.iter().map(day).collect()
}

#[track_caller]
fn days(text: &str, options: &Options) -> Vec<String> {
    let report = read(text, options);
    assert_eq!((&report.problems, &report.unreadable), (&Vec::new(), &Vec::new()), "{text}");
    shown(&report.days(&id("que_sales"), &report.queues.iter().collect::<Vec<_>>(), None))
}

const TWO_HALF_HOURS: [&str; 1] = ["2026-01-14 9:00=20/300 9:15=20/300 9:30=600/240 9:45=600/240"];

const LAYOUTS: [(&str, &str); 13] = [
    ("", "date,start,queue,offered,aht\n2026-01-14,09:00,sales,40,300\n2026-01-14,09:30,sales,1200,240\n"),
    (
        "iex",
        "#fields:date|period|TZ|custID|ctID|ctName|fcstContactsReceived|fcstAHT|actContactsReceived|actContactsHandled|actAHT\n\
         #sort:date,period\n01142026|03:00|America/New_York|1|7|Verkauf|55.25|280|40|38|300\n\
         1142026|03:30|America/New_York|1|7|Verkauf|990|280|1200|1100|240\n",
    ),
    (
        "genesys",
        "Interval Start UTC Date,Queue,Media Type,Skill Set,Language,Offered,Interactions Handled,Total Handle Time (Seconds)\n\
         2026-01-14T08:00:00Z,Verkauf,Voice,a|||b,German,30,20,5000\n2026-01-14T08:00:00Z,Verkauf,Voice,a,English,10,10,4000\n\
         2026-01-14T08:30:00.000Z,Verkauf,Voice,a,German,1200,1000,240000\n",
    ),
    (
        "genesys",
        "Interval Start,Interval End,Media Type,Queue Id,Queue Name,Offer,Answer,Answer %,Handle,Avg Talk,Avg Handle,Total Handle\n\
         1/14/26 9:00 AM,1/14/26 9:30 AM,voice,9f2,Verkauf,40,38,0.95,38, 00:04:00.000, 00:05:00.000, 03:10:00.000\n\
         1/14/26 9:30 AM,1/14/26 10:00 AM,voice,9f2,Verkauf,1200,900,0.75,900, 00:03:00.000, 00:04:00.000, 60:00:00.000\n",
    ),
    (
        "amazon_connect",
        "QueueName,QueueId,ChannelType,TimeStamp,IntervalDuration,IncomingContactVolume,AverageHandleTime,ContactsHandled\n\
         Verkauf,1a,VOICE,2026-01-14T08:00:00Z,30mins,40,300.0,38\nVerkauf,1a,VOICE,2026-01-14T08:30:00Z,30mins,1200,240,900\n",
    ),
    (
        "amazon_connect",
        "\"Queue\",\"StartInterval\",\"EndInterval\",\"Average after contact work time\",\"Average agent interaction time\",\
         \"Average customer hold time\",\"Contacts abandoned\",\"Contacts handled\"\n\
         \"Verkauf\",\"2026-01-14T09:00:00.000+01:00\",\"2026-01-14T09:30:00.000+01:00\",\"40\",\"240\",\"20\",\"2\",\"38\"\n\
         \"Verkauf\",\"2026-01-14T09:30:00.000+01:00\",\"2026-01-14T10:00:00.000+01:00\",\"40\",\"200\",\"\",\"200\",\"1000\"\n",
    ),
    (
        "",
        "\u{feff}Intervallbericht Januar;;\r\n\r\nDatum;Intervall;Anrufe;Ø Bearbeitungszeit (min)\r\n14.01.26;09:00 - 09:30;40;5,0\r\n\
         ;09:30 - 10:00;1.200;4,0\r\n;;1.240;4,1\r\nSumme;;1.240;4,1\r\n",
    ),
    (
        "",
        "Дата\tВремя\tПоступило звонков\tСреднее время обработки, сек\n14 янв 2026\t9:00\t40\t300\n14 янв 2026\t9:30\t1 200\t240\n",
    ),
    (
        "",
        "Day,Period,Calls,AHT\n20260114,900,40,5:00\n20260114,930,\"1,200\",4:00\n20260114,1000,0,#DIV/0!\n",
    ),
    (
        "",
        "Date,Interval End,Volume,AHT\n2026-01-14,09:30,40,0.003472222\n2026-01-14,10:00,1200,0.002777778\n",
    ),
    ("", "Timestamp (UTC),NCO,AHT (ms)\n46036.333333333,40,300000\n46036.354166667,1200,240000\n"),
    (
        "",
        "Time,Offered,AHT\n2026-01-14 09:00,40,300\nTime,Offered,AHT\n2026-01-14 09:00,40,300\n2026-01-14 09:30,1200,240\n",
    ),
    (
        "",
        "Date,Time,Calls Offered,Calls Answered,Talk Time,Hold Time,ACW\n2026-01-14,09:00,40,38,240,20,40\n\
         2026-01-14,09:30,1200,1100,200,,40\n",
    ),
];

#[test]
fn every_layout_gives_the_same_quarter_hours_and_is_never_taken_for_calls() {
    for (layout, text) in LAYOUTS {
        let report = read(text, &history());
        assert_eq!((&report.problems, &report.unreadable), (&Vec::new(), &Vec::new()), "{text}");
        let plan = plan(&report);
        assert_eq!(shown(&plan.days), TWO_HALF_HOURS, "{text}");
        assert_eq!(
            (report.layout.map_or("", |it| it.as_str()), plan.problems),
            (layout, Vec::new()),
            "{text}"
        );
        let refusal = read_with(&[text], &options("UTC")).unwrap_err();
        assert!(refusal.contains("this is an interval report"), "{refusal}: {text}");
    }
}

#[test]
fn a_workbook_is_read_from_the_sheet_with_the_table() {
    let mut book = Workbook::new();
    book.add_worksheet().write(0, 0, "Notes").unwrap();
    let sheet = book.add_worksheet();
    sheet.write_row(2, 0, ["Date", "Time", "Offered", "AHT"]).unwrap();
    let [date, time] = ["dd.mm.yyyy", "hh:mm:ss"].map(|it| Format::new().set_num_format(it));
    for (row, minute, count, handle) in [(3, 0, 40, 5), (4, 30, 1_200, 4)] {
        sheet.write_with_format(row, 0, ExcelDateTime::from_ymd(2026, 1, 14).unwrap(), &date).unwrap();
        sheet.write_with_format(row, 1, ExcelDateTime::from_hms(9, minute, 0).unwrap(), &time).unwrap();
        sheet.write(row, 2, count).unwrap();
        sheet.write_with_format(row, 3, ExcelDateTime::from_hms(0, handle, 0).unwrap(), &time).unwrap();
    }
    let report = read(book.save_to_buffer().unwrap(), &history());
    assert_eq!(
        (shown(&plan(&report).days), report.heading_line),
        (TWO_HALF_HOURS.map(String::from).to_vec(), 3)
    );
}

#[test]
fn any_table_is_read_through_a_mapping() {
    let rows = "14.01.2026;09:00;7;40;300\n14.01.2026;09:30;7;1200;240\n";
    let columns = vec![
        Some(Meaning::Date),
        Some(Meaning::Start),
        None,
        Some(Meaning::Offered),
        Some(Meaning::HandleTime),
    ];
    for text in [format!("Data;Ora;Sede;Chiamate;TMG\n{rows}"), rows.to_owned()] {
        let report = read(&text, &history());
        assert_eq!(
            (report.problems[0].remedy, &report.columns[3].samples[..]),
            (Some(Remedy::Columns), &["40".into(), "1200".into()][..])
        );
        assert_eq!(days(&text, &Options { columns: columns.clone(), ..history() }), TWO_HALF_HOURS);
    }
}

#[test]
fn intervals_of_any_length_and_grids_become_quarter_hours() {
    for (text, expected) in [
        (
            "Date,Hour,Calls\n2026-01-14,9,4\n2026-01-14,10,0\n",
            &["2026-01-14 9:00=1/0 9:15=1/0 9:30=1/0 9:45=1/0"][..],
        ),
        (
            "Time,Calls\n2026-01-14 9:00,1\n2026-01-14 9:10,2\n2026-01-14 9:20,4\n",
            &["2026-01-14 9:00=2/0 9:15=5/0"],
        ),
        ("Date,Calls\n2026-01-14,800\n2026-01-16,700\n", &["2026-01-14 day=800/0", "2026-01-16 day=700/0"]),
        (
            "TimeStamp,IntervalDuration,IncomingContactVolume\n2026-01-14T05:00:00Z,daily,800\n2026-01-14T23:00:00Z,daily,9\n",
            &["2026-01-14 day=800/0", "2026-01-15 day=9/0"],
        ),
        (
            ";09:00;09:15;09:30;09:45;Total\n14.01.2026;1;2;;4;7\nTotal;1;2;0;4;7\n",
            &["2026-01-14 9:00=1/0 9:15=2/0 9:45=4/0"],
        ),
        (
            "Time,1/13/2026,1/14/2026,1/15/2026,1/16/2026\n9:00,1,,,\n9:15,,,,2\n",
            &["2026-01-13 9:00=1/0", "2026-01-14", "2026-01-15", "2026-01-16 9:15=2/0"],
        ),
    ] {
        assert_eq!(days(text, &history()), expected, "{text}");
    }
}

#[test]
fn each_queue_and_day_has_its_own_length_of_intervals() {
    let text = "Time,Queue,Calls\n2026-01-14 9:00,a,1\n2026-01-14 9:15,a,0\n2026-01-14 9:30,a,0\n2026-01-15 9:00,a,4\n\
                2026-01-15 9:30,a,0\n2026-01-15 10:00,a,0\n2026-01-16 9:00,b,4\n2026-01-16 10:00,b,0\n2026-01-16 11:00,b,0\n";
    let expected = [
        "2026-01-14 9:00=1/0",
        "2026-01-15 9:00=2/0 9:15=2/0",
        "2026-01-16 9:00=1/0 9:15=1/0 9:30=1/0 9:45=1/0",
    ];
    assert_eq!(days(text, &history()), expected);
}

#[test]
fn every_way_to_write_a_time_gives_the_same_quarter_hours() {
    let (noon, night) = ("2026-01-14 12:45=1/50 13:00=2/50", "2026-01-14 23:30=1/50 23:45=2/50");
    for (headings, one, next, expected) in [
        ("Time,,", "12:45,-,1:00PM", "1:00,-,1:15PM", noon),
        ("Time", "12:45- 1:00PM", "1:00- 1:15PM", noon),
        ("Time,AM/PM", "12:45,PM", "1:00,pm", noon),
        ("Time (Europe/London)", "11:45", "12:00", noon),
        ("Time", "45", "100", "2026-01-14 0:45=1/50 1:00=2/50"),
        ("Interval End", "23:45", "00:00", night),
        ("Time", "23:45", "24:00", night),
    ] {
        let text = format!("Date,{headings},Calls,AHT\n2026-01-14,{one},1,:50\n2026-01-14,{next},2,:50\n");
        assert_eq!(days(&text, &history()), [expected], "{text}");
    }
}

#[test]
fn an_end_at_midnight_is_on_the_same_day_for_every_queue_and_in_both_directions() {
    for (other, expected) in [
        ("00:15", &["2026-01-13 23:45=2/0", "2026-01-14 0:00=4/0"][..]),
        ("23:45", &["2026-01-14 23:30=4/0 23:45=2/0"]),
    ] {
        let mut rows =
            ["00:00,a,1".to_owned(), "00:00,b,1".to_owned(), format!("{other},a,2"), format!("{other},b,2")];
        for _ in 0..2 {
            let text = format!("Date,End,Queue,Calls\n2026-01-14,{}\n", rows.join("\n2026-01-14,"));
            assert_eq!(days(&text, &history()), expected, "{text}");
            rows.reverse();
        }
    }
}

#[test]
fn the_sums_of_one_queue_do_not_cost_another_its_midnight() {
    let sums = [14, 15]
        .map(|day| format!("2026-01-{day},a,8\n2026-01-{day} 9:00,a,3\n2026-01-{day} 9:15,a,5\n"))
        .concat();
    let report =
        read(format!("Interval,Queue,Calls\n{sums}2026-01-14 0:00,b,50\n2026-01-14 0:15,b,7\n"), &history());
    assert_eq!(report.queues.iter().map(|it| it.total.contacts).collect::<Vec<_>>(), [16.0, 57.0]);
}

#[test]
fn rows_of_sums_without_a_label_are_left_out() {
    for text in [
        "Interval,Calls\n2026-01-14,8\n2026-01-14 9:00,3\n2026-01-14 9:15,5\n",
        "Time,Queue,Calls\n2026-01-14 9:00,a,1\n2026-01-14 9:00,b,2\n2026-01-14 9:00,,3\n2026-01-14 9:15,a,5\n2026-01-14 9:15,,5\n",
    ] {
        assert_eq!(days(text, &history()), ["2026-01-14 9:00=3/0 9:15=5/0"], "{text}");
    }
}

#[test]
fn rows_of_one_queue_and_interval_are_added_up_only_by_the_users_choice() {
    let text = "Time,Queue,Site,Direction,Calls\n2026-01-14 9:00,Sales,Cork,In,3\n2026-01-14 9:00,Sales,Cork,Out,5\n\
                2026-01-14 9:15,Sales+,Cork,In,1\n2026-01-14 9:00,Sales,Cork,In,4\n";
    let report = read(text, &history());
    let labels: Vec<&str> = report.queues.iter().map(|it| it.label.as_str()).collect();
    assert_eq!(
        (labels, plan(&report).targets),
        (vec!["Sales (In)", "Sales (Out)", "Sales+ (In)"], vec![None; 3])
    );
    assert_eq!(report.unreadable, [(5, "line 2 has other figures for this queue and interval".to_owned())]);
}

#[test]
fn the_hour_that_comes_twice_is_added_up_in_any_zone() {
    let expected = ["2026-10-25 2:00=6/0 2:15=1/0 3:00=5/0"];
    for text in [
        "Time,Calls\n2026-10-25 02:00,3\n2026-10-25 02:15,1\n2026-10-25 02:00,3\n2026-10-25 03:00,5\n",
        "Time,Calls\n2026-10-25T00:00Z,3\n2026-10-25T00:15Z,1\n2026-10-25T01:00Z,3\n2026-10-25T02:00Z,5\n",
    ] {
        assert_eq!(days(text, &history()), expected, "{text}");
    }
}

#[test]
fn history_has_the_actual_figures_that_are_over_and_a_forecast_the_others() {
    let text = "Time,Forecast,Actual\n2026-01-14 09:00,2.5,4\n2026-01-14 09:15,3.5,1\n";
    let now = Some(Timestamp("2026-01-14T08:20:00Z".parse::<jiff::Timestamp>().unwrap().as_millisecond()));
    assert_eq!(days(text, &Options { now, ..history() }), ["2026-01-14 9:00=4/0"]);
    let forecast = Options { kind: IntervalImportKind::ClientForecast, now, ..history() };
    assert_eq!(days(text, &forecast), ["2026-01-14 9:00=2.5/0 9:15=3.5/0"]);
}

/// Two days of half-hours with 2 to 9 contacts of 200 s.
fn report_of(headings: &str, duration: fn(u32) -> u32) -> String {
    (0..96).fold(format!("{headings}\n"), |mut text, nth| {
        let count = 2 + nth % 8;
        writeln!(
            text,
            "2026-01-{} {}:{:02},{count},{}",
            14 + nth / 48,
            nth % 48 / 2,
            nth % 2 * 30,
            duration(count)
        )
        .unwrap();
        text
    })
}

#[test]
fn a_duration_that_grows_with_its_contacts_is_a_total() {
    for duration in [|_| 200, |count| 200 * count] {
        let report = read(report_of("Time,Handled,Handle Time", duration), &history());
        assert_eq!(plan(&report).total.handle(), Some(Millis(200_000)), "{:?}", report.notices);
    }
}

#[test]
fn a_table_of_intervals_with_unknown_headings_is_not_taken_for_calls_unless_it_names_them() {
    let text = report_of("start,Chiamate,talk", |_| 200);
    assert!(read_with(&[&text], &options("UTC")).unwrap_err().contains("this is an interval report"));
    let mut named = options("UTC");
    named.columns.push("call_id=Chiamate".parse().unwrap());
    assert_eq!(read_with(&[&text], &named).unwrap().report.used_count, 96);
}

#[test]
fn what_the_file_does_not_show_is_asked_for() {
    type Answer = fn(&mut Options);
    let cases: [(&str, Remedy, &str, Answer); 5] = [
        ("Date,Calls\n03/02/2026,5\n", Remedy::DateOrder, "line 2: Date: `03/02/2026`", |it| {
            it.notation.date_order = Some(DateOrder::Dmy)
        }),
        ("Date,Calls,AHT\n2026-02-03,5,240000\n", Remedy::DurationUnit, "would be 240000 s", |it| {
            it.duration_unit = Some(Unit::Millis(1))
        }),
        ("Date,Calls,AHT\n2026-02-03,5,4\n", Remedy::DurationUnit, "would be 4 s", |it| {
            it.duration_unit = Some(Unit::Millis(60_000))
        }),
        ("Date,Calls,Talk\n2026-02-03,5,600\n", Remedy::DurationBasis, "`Talk` can be", |it| {
            it.duration_basis = Some(Basis::Total)
        }),
        ("Time,TZ,Calls\n2026-02-03 9:00,Central,5\n", Remedy::TimeZone, "`Central`", |it| {
            it.file_zone = Some(TimeZone::UTC)
        }),
    ];
    for (text, remedy, said, answer) in cases {
        let (mut options, problem) = (history(), read(text, &history()).problems.remove(0));
        assert!(problem.remedy == Some(remedy) && problem.message.contains(said), "{problem:?}");
        answer(&mut options);
        assert!(days(text, &options)[0].starts_with("2026-02-03"), "{text}");
    }
}

#[test]
fn what_is_no_interval_report_says_why() {
    for (text, said) in [
        ("", "the file is empty"),
        ("Date,Time,Calls\n2026-01-14,12:30,1\n2026-01-14,1:00,1\n", "no AM or PM"),
        ("Call ID,Time,Talk\na1,2026-01-14 9:01,60\n", "single calls"),
        ("Date,Time (EST),Calls\n2026-01-14,9:00,1\n", "`EST` is not a time zone"),
        ("Date,Calls\n", "no row of the table can be read"),
        ("Date,Queue\n2026-01-14,a\n", "no column has the number of contacts"),
        ("Queue,Calls\na,5\n", "no column has the date"),
        ("Time,Calls\n09:00,5\n", "line 2: Time: `09:00` has no date"),
        ("Time,Calls\n2026-01-14 09:01:12,1\n2026-01-14 09:03:40,1\n", "single calls"),
        ("Date,Calls\n2026-01-05,900\n2026-01-12,900\n", "neither days nor at most 4 hours"),
    ] {
        let problems = read(text, &history()).problems;
        assert!(problems[0].message.contains(said), "{text}: {problems:?}");
    }
}

#[test]
fn a_bad_row_has_its_line_and_cause_and_the_others_are_read() {
    let text = "Time,Calls,AHT\n2026-01-14 09:00,40,300\n2026-01-14 09:07,1,300\n2026-01-14 10:00,-3,300\n2026-02-30 10:00,1,300\n\
                2026-01-14 10:30,5,long\n2026-01-14 11:00,1,200,300\n2026-01-14 11:30,5\n2026-01-14 09:30,1200,240\n";
    let report = read(text, &history());
    let rows: Vec<String> = report.unreadable.iter().map(|(line, why)| format!("{line} {why}")).collect();
    assert_eq!(
        rows,
        [
            "3 Time: `2026-01-14 09:07` is not the start of an interval",
            "4 Calls: expected a number of contacts, found `-3`",
            "5 Time: expected a date and time, found `2026-02-30 10:00`",
            "6 AHT: expected seconds or H:MM:SS, found `long`",
            "7 expected 3 fields, found 4",
            "8 expected 3 fields, found 2",
        ]
    );
    assert_eq!(shown(&plan(&report).days), TWO_HALF_HOURS);
}

#[test]
fn each_queue_of_a_table_needs_a_namesake_of_its_channel_or_a_choice_and_a_handle_time() {
    let text = "Time,Queue,Channel,Calls,AHT\n2026-01-14 9:00,verkauf,voice,2,100\n2026-01-14 9:00,Verkauf,chat,4,\n\
                2026-01-14 9:00,Old,voice,6,300\n2026-01-14 9:15,Idle,voice,0,\n";
    let report = read(text, &history());
    let plan = |chosen: &[(&str, Option<&str>)], handle| {
        let chosen = chosen.iter().map(|(label, it)| ((*label).to_owned(), it.map(id))).collect();
        let plan = report.plan(IntervalImportKind::History, &queues(), &chosen, handle);
        (shown(&plan.days), plan.problems.iter().map(|it| it.remedy.unwrap()).collect::<Vec<_>>())
    };
    assert_eq!(plan(&[], None).1, [Remedy::HandleTime, Remedy::Queues]);
    let (chat, handle) = ("2026-01-14 9:00=4/600".to_owned(), Some(Millis(600_000)));
    assert_eq!(
        plan(&[("Old (voice)", None)], handle),
        (vec![chat.clone(), "2026-01-14 9:00=2/100".into()], vec![])
    );
    assert_eq!(
        plan(&[("Old (voice)", Some("que_sales"))], handle),
        (vec![chat, "2026-01-14 9:00=8/250".into()], vec![])
    );
}

#[test]
fn a_damaged_file_gives_whole_days_or_a_problem() {
    let mut rng = Rng(3);
    let pieces = [
        ",",
        ";",
        "\n",
        "\"",
        ":",
        "-",
        "–",
        "9",
        "0",
        "24:00",
        "é",
        " ",
        "Total",
        "1e15",
        "9999-12-31",
        "99999999999999",
    ];
    for _ in 0..2_000 {
        let mut text: Vec<String> = rng.one_of(&LAYOUTS).1.chars().map(String::from).collect();
        for _ in 0..=rng.below(4) {
            let at = rng.index(text.len());
            text[at] = if rng.one_in(3) { String::new() } else { rng.one_of(&pieces).to_owned() };
        }
        for day in plan(&read(text.concat(), &history())).days {
            let count = day.contact_hundredths.len();
            assert!(
                count == day.handle_ms.len()
                    && (1..=96).contains(&(day.first_quarter_number as usize + count)),
                "{}",
                text.concat()
            );
        }
    }
}
