//! Files for the week of Monday 1 March 2027, whose dates can be read in two orders.

use std::collections::BTreeMap;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::workforce::Shift;
use trunkline_model::facts::{Agent, DirectoryFact, Operator, StaffGroup};
use trunkline_model::kernel::replay;
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::Timestamp;
use trunkline_workforce_rules::roster::Planner;

use super::*;

const SHIFTS: &str = "anna Mon 08:00-16:30, anna Wed 22:00-06:00, ben Tue 09:00-17:00";

/// The draft that a file gives. Ben has leave on Wednesday, and with `drafted` Anna has a shift on each day.
fn import(bytes: &[u8], drafted: bool) -> Result<String, String> {
    let operator =
        Operator { staff_groups: vec![StaffGroup::new(id("stg_a"), Vec::new())], ..samples::operator() };
    let agent = |(name, full_name, number): (&str, &str, &str)| {
        DirectoryFact::AgentDefined(Agent {
            name: full_name.into(),
            staff_number: number.into(),
            ..samples::agent(name)
        })
    };
    let agents = [("anna", "Anna", "2"), ("ben", "Jörg", "1"), ("cleo", "Клео", "3")].map(agent);
    let facts = [samples::revision(1, 0), DirectoryFact::OperatorDefined(operator)];
    let directory: Directory = replay(&[&facts[..], &agents[..]].concat());
    let (mut rows, now) = (BTreeMap::new(), Timestamp(1_800_000_000_000));
    let planner = Planner::new(&rows, &directory, now);
    let week = planner.week(&id("stg_a"), "2027-03-01").unwrap();
    let mut facts =
        planner.request_leave(id("abs_one"), &id("agt_ben"), ["2027-03-03"; 2], true, "").unwrap();
    let shift = |day| Shift {
        agent_id: id("agt_anna"),
        from: week.at(day, 600),
        to: week.at(day, 660),
        activities: Vec::new(),
        pinned: false,
    };
    let added = (0..7).filter(|_| drafted).map(shift).collect();
    facts.push(planner.change(&week, &[], added, String::new()).unwrap());
    drop(planner);
    samples::record(now.0, 0, facts)
        .facts
        .iter()
        .for_each(|it| trunkline_workforce_rules::fold(&mut rows, it));
    let imported = sheet::read(&Planner::new(&rows, &directory, now), &week, &tables(&week, bytes)?, dates)
        .map_err(|it| it.to_string())?;
    let mut shifts = [imported.read, imported.kept].concat();
    shifts.sort();
    let local = |at: Timestamp| week.zone.to_datetime(jiff::Timestamp::from_millisecond(at.0).unwrap());
    let shown = |it: &Shift| {
        format!(
            "{} {}-{}",
            &it.agent_id.as_str()[4..],
            local(it.from).strftime("%a %H:%M"),
            local(it.to).strftime("%H:%M")
        )
    };
    Ok(Vec::from_iter(shifts.iter().map(shown)).join(", "))
}

/// Rows are separated by `|`.
fn read(rows: &str) -> Result<String, String> {
    import(rows.replace('|', "\n").as_bytes(), false)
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
fn a_grid_gives_the_same_shifts_however_it_is_laid_out() {
    let rows = "Anna;08:00-16:30;off;22:00-06:00|Jörg;;09:00-17:00;U";
    let under = |heading: &str| format!("{heading}|{rows}");
    for grid in [
        under("Agent;2027-03-01;2027-03-02;2027-03-03"),
        under("Name;01/03/2027;02/03/2027;03/03/2027"),
        under("Name;03/01/2027;03/02/2027;03/03/2027"),
        under(";Mon, 1 Mar;Tue, 2 Mar;Wed, 3 Mar"),
        under(";Mo 01.03.;Di 02.03.;Mi 03.03."),
        under(";46447;46448;46449"),
        under("ФИО;Пн;Вт;Ср"),
        under("Week;01.03.2027;07.03.2027|Agent;Monday;Tuesday;Wednesday"),
        under(";Mon;Tue;Wed|Agent;1 Mar 2027;2 Mar 2027;3 Mar 2027"),
        under("Agent;1 Mar 2027;2 Mar 2027;3 Mar 2027|;Mon;Tue;Wed|Team A;8.5;9.5;16") + "|Total;8.25;8.25;8",
under("08.01.2027;01.03.2027;02.03.2027;03.03.2027"),
        under(";22.02.2027;23.02.2027;24.02.2027|Anna;10-12;10-12;E|;01.03.2027;02.03.2027;03.03.2027"),
        // The rows' numbers are the other agent's staff numbers.
        "No.;Team;Agent;28.02.;01.03.;02.03.;03.03.;Hours|1;A;Anna;E;8.00 – 16.30;-;22-6;16.5|2;A;Jörg;;;9am-5pm;;8".to_owned(),
        "Staff;Mon;;Tue;;Wed;|;from;to;from;to;from;to|2;8:00;16:30;;;22:00;6:00|1;;;9:00 AM;5:00 PM;;".to_owned(),
    ] {
        assert_eq!(read(&grid).as_deref(), Ok(SHIFTS), "{grid}");
    }
}

#[test]
fn a_grid_replaces_only_its_own_days() {
    let drafted = import(b"Agent;Mon;Tue;Wed;Thu;Fri\nAnna;8-12;;;;", true);
    assert_eq!(drafted.unwrap(), "anna Mon 08:00-12:00, anna Sat 10:00-11:00, anna Sun 10:00-11:00");
    assert_eq!(
        import(b"agent,date,start,end\nAnna,2027-03-01,8:00,12:00", true).unwrap(),
        "anna Mon 08:00-12:00"
    );
}

#[test]
fn a_grid_that_could_be_misread_is_refused_with_its_line() {
    for (grid, expected) in [
        (";Mon;Tue|Anna;9-5;", "line 2: `9-5` on 2027-03-01 is not a shift"),
        (";Mon;Tue|Anna;8.5-12;", "line 2: `8.5-12` on 2027-03-01 is not a shift"),
        (";Mon;Tue|Anna;;U", "line 2: `U` on 2027-03-02 is not a shift"),
        (
            ";Mon;Tue|Anna;08:00-12:00 16:00-20:00;",
            "line 2: `08:00-12:00 16:00-20:00` on 2027-03-01 is not a shift",
        ),
        (";Mon;Tue|Anna;2027-08-12;2027-08-12", "line 2: `2027-08-12` on 2027-03-01 is not a shift"),
        (";Mon;Tue|Anna;8-12;|Dora;8-12;9-12", "line 3: `Dora` is not an agent's id"),
        (";;Mon;Tue|Anna;Jörg;8-12;", "line 2: `Anna, Jörg` names several agents"),
        (";Mon;Tue;Mon|Anna;;;8-12", "line 2: agt_anna has a second cell for 2027-03-01"),
        (
            ";Sun 1 Mar;Mon 2 Mar|Anna;8-12;",
            "line 1: `Sun 1 Mar` names another weekday than that of 2027-03-01",
        ),
        (
            ";01.03.2027;02.03.2027;03.03.2026|Anna;8-12;;8-12",
            "line 1: `03.03.2026` does not follow the date before it",
        ),
        // The first days of January, although the last could be 1 March.
        (
            ";01/01/2027;02/01/2027;03/01/2027|Anna;8-12;8-12;8-12",
            "the file has no shifts from 2027-03-01 to 2027-03-07",
        ),
        ("Agent;1;2;3|Anna;8-12;;", "no row has the headings"),
        ("Name;From;To|Anna;2027-03-01 08:00;2027-03-01 12:00", "no row has the headings"),
    ] {
        let refused = read(grid).unwrap_err();
        assert!(refused.starts_with(expected), "{grid}: {refused}");
    }
}

#[test]
fn a_file_gives_the_same_shifts_however_it_was_saved() {
    let in_code_page = |name, text: &str| encoding(name).unwrap().encode(text).0.into_owned();
    for plain in
        ["agent,date,start,end\nJörg,2027-03-01,08:00,12:00\n", "Agent,01.03.2027,02.03.2027\nJörg,8-12,\n"]
    {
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
            assert_eq!(import(&bytes, false).as_deref(), Ok("ben Mon 08:00-12:00"), "{plain}");
        }
    }
    let headings = trunkline_exports::LANGUAGES.map(|it| wording(it).unwrap().unwrap().headings.join(";"));
    for (heading, row) in headings
        .iter()
        .map(|it| (it.as_str(), "agt_cleo;01.03.2027;8:00;12:00"))
        .chain([("ФИО;01.03;02.03", "Клео;8-12;в")])
    {
        let read = import(&in_code_page("windows-1251", &format!("{heading}\n{row}")), false);
        assert_eq!(read.as_deref(), Ok("cleo Mon 08:00-12:00"), "{heading}");
    }
}
