//! One log in the formats that editors, databases, spreadsheets and log rotation produce: all must give the same day.

use std::io::Read;

use trunkline_model::vocabulary::Millis;
use trunkline_replay::End;
use trunkline_replay::log::Log;
use trunkline_tables::text::Text;

/// Two members and three visits: one answered, one given up, one that times out and is answered in the next queue.
const LINES: &str = "\
1650000000|NONE|NONE|NONE|QUEUESTART|
1650000001|NONE|help|PJSIP/21|ADDMEMBER|
1650000001|NONE|desk|PJSIP/22|ADDMEMBER|
1650000010|c1|help|NONE|ENTERQUEUE||0201|1
1650000014|c1|help|PJSIP/21|CONNECT|4|x1|3
1650000020|c2|help|NONE|ENTERQUEUE||0202|1
1650000050|c2|help|NONE|ABANDON|1|1|30
1650000074|c1|help|PJSIP/21|COMPLETECALLER|4|60|1
1650000080|NONE|help|PJSIP/21|PAUSE|lunch
1650000100|c3|help|NONE|ENTERQUEUE||0203|1
1650000145|c3|help|NONE|EXITWITHTIMEOUT|1|1|45
1650000145|c3|desk|NONE|ENTERQUEUE||0203|1
1650000147|c3|desk|PJSIP/22|CONNECT|2|x3|1
1650000177|c3|desk|PJSIP/22|BLINDTRANSFER|99|office|2|30|1
1650000200|NONE|help|PJSIP/21|UNPAUSE|
";

#[track_caller]
pub fn log_of(text: &str) -> Log {
    Log::read(&[Text::of("log", text.as_bytes(), None).unwrap()], 1).unwrap()
}

fn read(files: &[Vec<u8>]) -> Result<Log, String> {
    let files = files.iter().enumerate().map(|(nth, bytes)| Text::of(&format!("log.{nth}"), bytes, None));
    let files = files.collect::<Result<Vec<_>, _>>().map_err(|fault| fault.to_string())?;
    Log::read(&files, 1).map_err(|fault| fault.to_string())
}

/// All figures of a log's day, in whole seconds.
fn figures(log: &Log) -> String {
    let s = |span: Millis| span.0.div_euclid(1_000);
    let calls = log.day.calls.iter().zip(&log.ends).zip(&log.talks).map(|((call, end), talk)| {
        let end = match end {
            End::Answered { agent, waited } => {
                format!("{} after {}", log.day.agents[*agent].name, s(*waited))
            }
            End::Abandoned { waited } => format!("gave up after {}", s(*waited)),
            End::FlowedOut { waited } => format!("flowed out after {}", s(*waited)),
            End::Left => "left".to_owned(),
        };
        let queue = &log.day.queues[call.queue].name;
        format!("{} {queue}: {end}, talked {:?}\n", call.at.0 / 1_000, talk.map(s))
    });
    let agents = log.day.agents.iter().map(|agent| {
        let shifts = agent.shifts.iter().map(|it| (it.from.0 / 1_000, it.until.0 / 1_000));
        format!("{} {:?} {:?}\n", agent.name, agent.skills, shifts.collect::<Vec<_>>())
    });
    calls.chain(agents).collect()
}

/// Each line as another program writes it.
fn lines(each: impl Fn(usize, Vec<&str>) -> String) -> String {
    let fields = |line: &'static str| line.split('|').collect();
    LINES.lines().enumerate().map(|(nth, line)| each(nth, fields(line)) + "\n").collect()
}

/// As a database exports its table, with these names of columns.
fn table(separator: &str, names: &str, each: impl Fn(usize, Vec<&str>) -> Vec<String>) -> String {
    let rows = lines(|nth, mut fields| {
        fields.resize(10, "");
        each(nth, fields).join(separator)
    });
    names.replace(',', separator) + "\n" + &rows
}

fn owned(fields: &[&str]) -> Vec<String> {
    fields.iter().map(|it| (*it).to_owned()).collect()
}

fn packed(text: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    flate2::read::GzEncoder::new(text.as_bytes(), flate2::Compression::fast())
        .read_to_end(&mut bytes)
        .unwrap();
    bytes
}

const NAMES: &str = "time,callid,queuename,agent,event,data1,data2,data3,data4,data5";

#[test]
fn a_log_gives_the_same_figures_in_every_form_that_people_have() {
    let plain = |_: usize, fields: Vec<&str>| owned(&fields);
    let (first, last) = LINES.split_at(LINES.find("1650000074").unwrap());
    let newest_first: String = LINES.lines().rev().map(|line| format!("{line}\n")).collect();
    let quoted = |text: String| {
        text.lines().map(|line| format!("\"{}\"\n", line.replace(';', "\";\""))).collect::<String>()
    };
    let one = |text: String| vec![text.into_bytes()];
    let clock = |seconds: &str| {
        let at = jiff::Timestamp::from_second(seconds.parse().unwrap()).unwrap();
        at.strftime("%Y-%m-%d %H:%M:%S").to_string()
    };
    let forms = [
        ("as it is", one(LINES.to_owned()), 0),
        (
            "a mark, Windows line ends, empty lines",
            one(format!("\u{feff}\r\n{}\r\n  \r\n", LINES.replace('\n', "\r\n"))),
            0,
        ),
        ("UTF-16", vec![format!("\u{feff}{LINES}").encode_utf16().flat_map(u16::to_le_bytes).collect()], 0),
        ("names above", one(format!("time|callid|queuename|agent|event|data\n{LINES}")), 0),
        ("a title above", one(format!("Queue log of April\n\n{LINES}")), 1),
        (
            "fractions of seconds",
            one(lines(|_, fields| format!("{}.25|{}", fields[0], fields[1..].join("|")))),
            0,
        ),
        ("milliseconds", one(lines(|_, fields| format!("{}000|{}", fields[0], fields[1..].join("|")))), 0),
        (
            "a name of a queue in other cases and letters",
            one(LINES.replacen("help", "HELP", 1).replacen("desk", "ｄｅｓｋ", 1)),
            0,
        ),
        ("the newest first", one(newest_first), 0),
        ("the later half first", one(format!("{last}{first}")), 0),
        ("rotated", vec![last.as_bytes().to_vec(), packed(first)], 0),
        ("the same lines in two files", vec![LINES.as_bytes().to_vec(), packed(first), Vec::new()], 0),
        ("a table", one(table(",", NAMES, plain)), 0),
        (
            "tabs, and nothing as a database writes it",
            one(table("\t", NAMES, |_, fields| {
                fields
                    .iter()
                    .map(|it| if it.is_empty() { "\\N".to_owned() } else { (*it).to_owned() })
                    .collect()
            })),
            0,
        ),
        ("quotation marks and semicolons", one(quoted(table(";", NAMES, plain))), 0),
        ("a spreadsheet's line above", one(format!("sep=;\n{}", table(";", NAMES, plain))), 0),
        ("a number in front, no names", one(lines(|nth, fields| format!("{nth}\t{}", fields.join("\t")))), 0),
        (
            "other names in another order",
            one(table(",", "Data3,Data2,Data1,Event,Agent,Queue Name,Call ID,TIME,remarks", |_, fields| {
                fields[..8].iter().rev().map(|it| (*it).to_owned()).chain(["seen".to_owned()]).collect()
            })),
            0,
        ),
        (
            "all data in one column",
            one(table(",", "time,callid,queuename,agent,event,data", |_, fields| {
                let mut row = owned(&fields[..5]);
                row.push(fields[5..].join("|"));
                row
            })),
            0,
        ),
        (
            "times of a clock",
            one(table(",", NAMES, |_, fields| {
                let mut row = owned(&fields);
                row[0] = clock(fields[0]);
                row
            })),
            0,
        ),
        (
            "joined tables",
            one(table(",", NAMES, plain)
                + "event,time,callid,queuename,agent\nQUEUESTART,1650000201,NONE,NONE,NONE\n"),
            0,
        ),
        ("lines that cannot be read", one(format!("0000|c0|help|PJSIP/21|COMPL\n{LINES}165000")), 2),
    ];
    let right = figures(&log_of(LINES));
    assert_eq!(
        right,
        "1650000010 help: PJSIP/21 after 4, talked Some(60)\n\
         1650000020 help: gave up after 30, talked None\n\
         1650000100 help: flowed out after 45, talked None\n\
         1650000145 desk: PJSIP/22 after 2, talked Some(30)\n\
         PJSIP/21 [\"help\"] [(1650000001, 1650000080), (1650000200, 1650000200)]\n\
         PJSIP/22 [\"desk\"] [(1650000001, 1650000200)]\n"
    );
    for (form, files, unread) in forms {
        let log = read(&files).unwrap_or_else(|said| panic!("{form}: {said}"));
        assert_eq!(figures(&log), right, "{form}");
        assert_eq!(log.unread.count, unread, "{form}: {:?}", log.unread);
    }
}

#[test]
fn what_is_passed_over_is_counted_and_named_with_its_cause() {
    let log = log_of(
        &LINES.replace("|4|60|1", "|4|long|1").replace("1650000050|c2|help|", "1650000050|c2|").replace(
            "QUEUESTART|\n",
            "QUEUESTART|\n1650000001|c1|help|NONE|SURVEY|5\n1650000001|c2|help|NONE|SURVEY|4\n",
        ),
    );
    let causes: Vec<_> = log.unread.causes.iter().map(|(fault, count)| (fault.to_string(), *count)).collect();
    assert_eq!(
        causes,
        [
            ("log: line 2: event: Asterisk has no `SURVEY`".to_owned(), 2),
            ("log: line 9: event: Asterisk has no `1`".to_owned(), 1),
            ("log: line 10: calltime: expected seconds, found `long`".to_owned(), 1),
        ]
    );
    assert_eq!(log.unread.lines, 17);
    // The last call still counts as answered; its talk time is unknown.
    assert!(figures(&log).starts_with("1650000010 help: PJSIP/21 after 4, talked None\n"));
}

#[test]
fn names_that_look_alike_are_pointed_out() {
    let log = log_of(&LINES.replacen("|help|PJSIP/21|ADD", "|help.|pjsip-21|ADD", 1));
    let pair = |one: &str, other: &str| (one.to_owned(), other.to_owned());
    assert_eq!(log.alike, [pair("help", "help."), pair("PJSIP/21", "pjsip-21")]);
    assert_eq!(log_of(LINES).alike, []);
}

#[test]
fn what_has_two_meanings_or_none_stops_with_its_place_and_a_remedy() {
    let bank = "vru+line,call_id,customer_id,priority,type,date,vru_entry,vru_exit,vru_time,q_start,q_exit,q_time,outcome,\
                ser_start,ser_exit,ser_time\n";
    for (files, says) in [
        (vec!["hello\nworld\n"], "log.0: line 1: this is neither a line of Asterisk's queue_log"),
        (vec![""], "log.0: this is empty"),
        (vec![bank], "log.0: line 1: among the columns of this table, `server` is missing"),
        (
            vec![LINES, "priority,type,date,vru_exit,q_start,q_time,outcome,ser_start,ser_time,server\n"],
            "log.1: this is a log of another kind than log.0",
        ),
        (
            vec!["time,callid,queue,agent,event\n03/04/2024 10:00:00,c,q,NONE,ENTERQUEUE\n"],
            "log.0: line 2: time: `03/04/2024` can be 2024-03-04 or 2024-04-03: write dates as year-month-day",
        ),
        (
            vec!["100|c|q|NONE|ENTERQUEUE||1|1\n200|c|q|NONE|ABANDON|1|1|1.234\n"],
            "log.0: line 2: waittime: `1.234` can be 1234 or 1 and a fraction",
        ),
        (
            vec!["time,callid,queue,agent,event\n1.65E+09,c,q,NONE,ENTERQUEUE\n"],
            "log.0: line 2: time: a spreadsheet has cut digits off `1.65E+09`: export the column as text; no other line can",
        ),
    ] {
        let files: Vec<_> = files.iter().map(|text| text.as_bytes().to_vec()).collect();
        let said = read(&files).map(|log| figures(&log)).unwrap_err();
        assert!(said.starts_with(says), "{said}");
    }
}

#[test]
fn seconds_since_1970_are_instants_and_dates_without_an_offset_those_of_a_clock() {
    for (time, instants) in
        [("1700000160", true), ("2023-11-14T22:16:00Z", true), ("2023-11-14 22:16:00", false)]
    {
        let log = format!("{time}|1.0|sales|NONE|ENTERQUEUE||1|1\n{time}|1.0|sales|NONE|ABANDON|1|1|5\n");
        assert_eq!(log_of(&log).instants, instants, "{time}");
    }
}
