//! Files for the week of Monday 1 March 2027, whose dates can be read in two orders.

mod grid;

use std::collections::BTreeMap;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::workforce::PlannedKind;
use trunkline_model::facts::{Agent, DirectoryFact, Operator, StaffGroup};
use trunkline_model::kernel::replay;
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::Timestamp;

use super::*;

/// The shifts that a file gives.
fn import(bytes: &[u8]) -> Result<String, String> {
    let queue = samples::queue("support");
    let group = StaffGroup::new(id("stg_a"), vec![queue.queue_id.clone()]);
    let operator = Operator { staff_groups: vec![group], ..samples::operator() };
    let agent = |(name, full_name, number): (&str, &str, &str)| {
        DirectoryFact::AgentDefined(Agent {
            name: full_name.into(),
            staff_number: number.into(),
            ..samples::agent(name)
        })
    };
    let agents = [
        ("anna", "Anna", "2"),
        ("ben", "Jörg", "1"),
        ("cleo", "Клео", "3"),
        ("dana", "Dana Weber", "4"),
        ("eli", "Sam Lee", "5"),
        ("finn", "Sam Lee", "6"),
    ]
    .map(agent);
    let facts = [
        samples::revision(1, 0),
        DirectoryFact::OperatorDefined(operator),
        DirectoryFact::QueueDefined(queue),
    ];
    let directory: Directory = replay(&[&facts[..], &agents[..]].concat());
    let stored = BTreeMap::new();
    let planner = Planner::new(&stored, &directory, Timestamp(1_800_000_000_000));
    let week = planner.week(&id("stg_a"), "2027-03-01").unwrap();
    let read = RosterFile::new(&week, bytes)?.read(&planner, &week);
    let shifts = read.and_then(|it| it.draft(&planner, &week)).map_err(|it| it.to_string())?;
    let local = |at: Timestamp| week.zone.to_datetime(jiff::Timestamp::from_millisecond(at.0).unwrap());
    let shown = |it: &Shift| {
        let gaps = it.activities.iter().filter(|it| it.kind == PlannedKind::Gap);
        let gaps = gaps
            .map(|it| format!("{} {}-", local(it.from).strftime("%H:%M"), local(it.to).strftime("%H:%M")));
        format!(
            "{} {}-{}{}",
            &it.agent_id.as_str()[4..],
            local(it.from).strftime("%a %H:%M"),
            String::from_iter(gaps),
            local(it.to).strftime("%H:%M")
        )
    };
    Ok(Vec::from_iter(shifts.iter().map(shown)).join(", "))
}

/// Rows are separated by `|`.
fn read(rows: &str) -> Result<String, String> {
    import(rows.replace('|', "\n").as_bytes())
}

#[test]
fn a_list_has_dates_in_every_spelling() {
    for date in [
        "2027-03-02",
        "02.03.2027",
        "3/2/27",
        "2/3/2027",
        "2 Mar 2027",
        "2-Mar-27",
        "Tue, March 2nd, 2027",
        "46448",
        "20270302",
        "2027-03-02 00:00:00.000",
        "2027-03-02T00:00:00Z",
        "Di. 02.03.2027",
        "02.03.2027 г.",
        "2 марта 2027",
        "02.03.",
    ] {
        let read = read(&format!("agent;date;start;end|Anna;{date};08:00;12:00"));
        assert_eq!(read.as_deref(), Ok("anna Tue 08:00-12:00"), "{date}");
    }
}

#[test]
fn a_file_gives_the_same_shifts_however_it_was_saved() {
    let in_code_page = |name, text: &str| encoding(name).unwrap().encode(text).0.into_owned();
    for plain in [
        "agent,date,start,end\nJörg,2027-03-01,08:00,12:00\n",
        "Agent,Date,Start,End\nJörg,1 Mar 2027,8:00,12:00\n",
    ] {
        let saved = format!("Week 9;;;\r\n\r\n{}", plain.replace(',', ";").replace('\n', "\r\n"));
        let utf16 = format!("\u{feff}{}", plain.replace(',', "\t"))
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect();
        for bytes in [
            plain.into(),
            format!("\u{feff}{saved}").into_bytes(),
            utf16,
            in_code_page("windows-1252", &saved),
        ] {
            assert_eq!(import(&bytes).as_deref(), Ok("ben Mon 08:00-12:00"), "{plain}");
        }
    }
    let headings = trunkline_exports::LANGUAGES.map(|it| wording(it).unwrap().unwrap().headings.join(";"));
    for (heading, row) in headings.iter().map(|it| (it.as_str(), "agt_cleo;01.03.2027;8:00;12:00")) {
        let read = import(&in_code_page("windows-1251", &format!("{heading}\n{row}")));
        assert_eq!(read.as_deref(), Ok("cleo Mon 08:00-12:00"), "{heading}");
    }
}
