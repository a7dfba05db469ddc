use rust_xlsxwriter::{ExcelDateTime, Format, Workbook};

use super::{encoding, import, read};

const TWO_SHIFTS: &str = "anna Mon 08:00-12:00, anna Tue 13:00-17:00";

#[track_caller]
fn assert_refused(rows: &str, says: &str) {
    let read = read(rows);
    assert!(read.as_ref().is_err_and(|it| it.contains(says)), "{rows}: {read:?}");
}

#[test]
fn the_days_have_dates_in_every_spelling() {
    for headings in [
        "Agent;2027-03-01;2027-03-02",
        ";01.03.2027;02.03.2027",
        "Week 9;3/1/27;3/2/27",
        "Name;1/3/2027;2/3/2027",
        "Name;Mon 1 Mar;Tue 2 Mar",
        "Name;Monday, March 1st, 2027;Tuesday, March 2nd, 2027",
        "Mitarbeiter;Mo, 01.03.;Di, 02.03.",
        "Name;1.3;2.3",
        "Name;46447;46448",
        "Name;2027-03-01 00:00:00;2027-03-02 00:00:00",
        ";Mon;Tue|Name;01.03.;02.03.",
        "Name;Mon;Tue|;01.03.2027;02.03.2027",
        ";01.03.2027;02.03.2027|Name;Mon;Tue",
        "Marketing, March 2027|Printed 09.01.2027|Name;1;2",
        "График на март 2027 г.|ФИО;1;2|;пн;вт",
        "Dienstplan 03.2027|Name;Mo 1;Di 2",
        "2027-03-01|Name;1st;2nd",
        "Name;1 марта 2027 г.;2 марта 2027 г.",
        "Name;01.03.2027;02.03.2027|;M;T",
        "Март 2027|Утверждено 25 февраля 2027|ФИО;1;2|1;2;3",
        "Rota March 2027 (updated 20 Feb)|Shifts may change|Name;1;2",
        "01.03.2027 - 31.03.2027|Name;1;2",
    ] {
        assert_eq!(read(&format!("{headings}|Anna;8-12;13-17")).as_deref(), Ok(TWO_SHIFTS), "{headings}");
    }
}

#[test]
fn only_the_days_of_the_week_are_read() {
    let month = |title: &str, first: usize| {
        let days = (first..=28).chain(1..=2).map(|it| it.to_string());
        format!("{title}|Name;{}|Anna;{}8-12;13-17", Vec::from_iter(days).join(";"), "F;".repeat(29 - first))
    };
    for rows in [
        &month("February / March 2027", 22),
        &month("March 2027", 22),
        "March 2027|Team A;1;2;3;4;5|Jörg;off|Team B;1;2;3;4;5|Anna;8-12;13-17",
        "Dienstplan 2026|Name;01.03.;02.03.|Anna;9-13;9-13|Dienstplan 2027|Name;01.03.;02.03.|Anna;8-12;13-17",
        "Name;28.02.2027;01.03.2027;02.03.2027;Total|Anna;F;8-12;13-17;8|Left Us;8-16;;;8",
        "Name;22.02.;23.02.|Anna;9-13;9-13|Name;01.03.;02.03.|Anna;8-12;13-17|Name;08.03.;09.03.|Anna;9-13;9-13",
        "February 2027|Name;1;2|Anna;9-13;9-13|March 2027|Name;1;2|Anna;8-12;13-17",
    ] {
        assert_eq!(read(rows).as_deref(), Ok(TWO_SHIFTS), "{rows}");
    }
    assert_refused(&month("Printed 15 March 2027", 22), "line 2: the days are only numbers");
}

#[test]
fn a_cell_has_its_times_in_every_spelling() {
    let cell = |text: &str| read(&format!("Name;01.03.2027;02.03.2027|Anna;\"{text}\";off"));
    for (texts, shift) in [
        (
            &["08:00-16:00", "8.00 – 16.00", "8-16", "0800-1600", "8am-4pm", "8:00 AM - 4:00 P.M.", "8a-4p"]
                [..],
            "08:00-16:00",
        ),
        (
            &["08:00 to 16:00", "с 8 до 16", "8-16 Uhr", "08:00|16:00", "8:00\u{a0}-\u{a0}16:00"],
            "08:00-16:00",
        ),
        (&["22-6", "22:00-06:00", "10pm-6am"], "22:00-06:00"),
        (&["16-24", "16:00-00:00", "4pm-12am"], "16:00-00:00"),
        (&["02:00-10:00", "2am-10am"], "02:00-10:00"),
        (&["08:00-08:00"], "08:00-08:00"),
        (&["8-12, 16-20", "08:00-12:00 / 16:00-20:00", "8-12|16-20"], "08:00-12:00 16:00-20:00"),
    ] {
        for text in texts {
            assert_eq!(cell(text), Ok(format!("anna Mon {shift}")), "{text}");
        }
    }
    for (texts, says) in [
        (&["9-5", "9:00-5:00", "1-9pm", "9am-5", "2-10", "8-8", "12:30-9:00"][..], "can be read in two ways"),
        (
            &["8", "8:00", "8.5-17", "8,5", "25-8", "8-16 HO", "8-12-16", "24-8", "13pm-9pm"],
            "is not a shift: expected",
        ),
        (&["F", "Urlaub", "x"], "record the leave first"),
        (&["08:00-16:30 12:00-12:30"], "within 24 hours"),
    ] {
        for text in texts {
            let said = cell(text).unwrap_err();
            assert!(said.contains("line 2: 2027-03-01: ") && said.contains(says), "{text}: {said}");
        }
    }
}

#[test]
fn a_day_has_several_columns() {
    for rows in [
        "Name;01.03.2027;;02.03.2027;|Anna;08:00;12:00;13:00;17:00",
        "Name;01.03.2027;;02.03.2027;|;von;bis;von;bis|Anna;8;12;13;17",
        "Name;01.03.2027;01.03.2027;02.03.2027;02.03.2027|Anna;8:00 AM;12:00 PM;1:00 PM;5:00 PM",
        "Name;01.03.2027;;02.03.2027;;Sum|Anna;8-12;4;13-17;4;8",
        "Name;01.03.2027;;;02.03.2027;;|;Beginn;Ende;Pause;Beginn;Ende;Pause|Anna;8:00;12:00;0:15;13:00;17:00|Jörg;00:00;00:00",
        "Name;01.03.2027;;;02.03.2027;;|;Start;End;Hours;Start;End;Hours|Anna;8:00;12:00;4:00;13:00;17:00;4:00",
    ] {
        assert_eq!(read(rows).as_deref(), Ok(TWO_SHIFTS), "{rows}");
    }
    for (headings, row) in [
        ("Beginn;Dauer", "06:00;08:00"),
        ("Shift;On call", "8-12;18-22"),
        ("Shift;Hours", ";8"),
        ("From;To", "8.25;16.25"),
    ] {
        assert_refused(
            &format!("Name;01.03.2027;;02.03.2027|;{headings};{headings}|Anna;{row};13-17"),
            "2027-03-01: `",
        );
    }
    for row in ["08:00;12:00;0:30", "6;8;", "08:00;;", "8-12;training;"] {
        assert_refused(&format!("Name;01.03.2027;;;02.03.2027|Anna;{row};13-17"), "is not a shift");
    }
}

#[test]
fn the_headings_say_which_column_names_the_agent() {
    let with = |headings: &str, labels: &str| format!("{headings};01.03.2027;02.03.2027|{labels};8-12;");
    for (headings, labels, agent) in [
        ("No.;Name;Team lead", "1;Anna;Jörg", "anna"),
        ("ID;Name", "1;Anna", "anna"),
        ("Last name;First name", "Weber;Dana", "dana"),
        ("Name;Vorname;Hours", "Weber;Dana;30-40", "dana"),
        ("Employee", "Weber,  DANA", "dana"),
        ("Staff no.;Name", "6;Sam Lee", "finn"),
        ("Таб. №;ФИО", "4;Вебер Д.", "dana"),
        (";Team A", ";agt_eli", "eli"),
    ] {
        assert_eq!(read(&with(headings, labels)), Ok(format!("{agent} Mon 08:00-12:00")), "{headings}");
    }
    assert_refused(&with("No.;Colleague", "1;Anna"), "line 1: no column before the dates has the heading");
    assert_refused(&with("No.;Name", "1;Zoe"), "line 2: `Zoe` is not an agent's");
    assert_refused(&with("Staff no.;Name", "1;Anna"), "the staff number `1` is not that of `Anna`");
    assert_refused(&with("Name", "Sam Lee"), "names several agents");
}

#[test]
fn titles_and_sums_are_skipped_and_anything_like_a_shift_is_not() {
    let with = |rows: &str| format!("Name;01.03.2027;02.03.2027;03.03.2027|{rows}");
    for rows in [
        "Team A|Anna;8-12;13-17|Total;1;1;0",
        "Hours;7.5;8.5;9.5|Agents;1;2;3|;Team A|Anna;8-12;13-17",
        "Anna;8-12;13-17|Anna;4;4|;4:00;4:00",
        "Jörg|Next review;05.04.2027;06.04.2027|Anna;8-12;13-17",
        "Anna;;|Jörg|Team B|Anna;8-12;13-17|Ist/Soll;3/4;3/5",
    ] {
        assert_eq!(read(&with(rows)).as_deref(), Ok(TWO_SHIFTS), "{rows}");
    }
    for (rows, says) in [
        ("Anna;8-12|Zoe;8-12;9-12", "line 3: `Zoe` is not an agent's"),
        ("Anna;8-12|Zoe;F;F", "line 3: `Zoe` is not an agent's"),
        ("Anna;8-12|;16-20", "line 3: the row names no agent"),
        ("Anna;8-12|Anna;16-20", "line 3: 2027-03-01: another row gives agt_anna a different day"),
        ("Anna;8-12|Anna;frei", "another row gives agt_anna a different day"),
        ("Anna;8-12|Week 10|Anna;8-12;13-17", "2027-03-02: another row gives agt_anna a different day"),
        ("Anna;8-12;;;13-17", "the shift `13-17` stands under no date"),
        ("Anna;2027-12-08;2027-12-09|Jörg;8-12", "`2027-12-08` is not a shift"),
        ("Anna;8-12|Name;Mon;Tue|Jörg;8-12;8-12", "line 4: the shifts stand under no row of dates"),
        ("Anna;off", "the file has no shifts"),
    ] {
        assert_refused(&with(rows), says);
    }
}

#[test]
fn doubtful_dates_are_refused() {
    for (headings, says) in [
        ("Name;Mon;Tue;Wed", "under no row of dates"),
        ("Name;1;2;3", "the days are only numbers"),
        ("March 2027|April 2027|Name;1;2;3", "the days are only numbers"),
        ("KW 03/2027|Name;1;2;3", "the days are only numbers"),
        ("March 2026|Name;1;2;3", "no agent's day from 2027-03-01 to 2027-03-07"),
        ("Mar-26|Name;1;2;3", "no agent's day from 2027-03-01 to 2027-03-07"),
        ("March 2027|Name;1;2|Jörg;8-12|Name;1;2;3", "line 4: the days are only numbers"),
        ("Name;Sun 1 Mar;Mon 2 Mar;Tue 3 Mar", "`Sun 1 Mar` is not the weekday of 2027-03-01"),
        ("March|Name;1;2;3|;So;Mo;Di", "`So` is not the weekday of 2027-03-01"),
        ("Name;01.03.2027;02.03.2027;03.04.2027", "the date `03.04.2027` does not follow `02.03.2027`"),
        ("Name;01.03.2027;02.03.2027;03.03.2027|;S;M;T", "`S` is not the weekday of 2027-03-01"),
        ("Name;01.03.;;03.03.;04.03.", "`13-17` stands under no date"),
        ("Name;01.03.;02.03.;02.03.;04.03.", "`9-13` stands under no date"),
        ("Name;01.33.2027;02.03.2027;03.03.2027", "`8-12` stands under no date"),
        ("Name;01.03.2027;02.03.2027;Wednesday", "`9-13` stands under no date"),
    ] {
        assert_refused(&format!("{headings}|Anna;8-12;13-17;9-13"), says);
    }
}

#[test]
fn a_grid_gives_the_same_shifts_however_it_was_saved() {
    let in_code_page = |name, text: &str| encoding(name).unwrap().encode(text).0.into_owned();
    for (name, agent, code_page) in [("Jörg", "ben", "windows-1252"), ("Клео", "cleo", "windows-1251")] {
        let plain = format!("Name,1 Mar 2027,2 Mar 2027\n{name},8-12,\n");
        let saved = format!("Week 9;;\r\n\r\n{}", plain.replace(',', ";").replace('\n', "\r\n"));
        let tabs = format!("\u{feff}{}", plain.replace(',', "\t"));
        for bytes in [
            plain.into_bytes(),
            format!("\u{feff}{saved}").into_bytes(),
            tabs.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            in_code_page(code_page, &saved),
        ] {
            assert_eq!(import(&bytes), Ok(format!("{agent} Mon 08:00-12:00")));
        }
    }
}

#[test]
fn a_workbook_is_read_with_all_sheets_and_merged_cells() {
    let book = |last: &str| {
        let (mut book, plain) = (Workbook::new(), Format::new());
        book.add_worksheet().write_row(0, 0, ["Early", "06:00-14:00"]).unwrap();
        for name in ["February", "March"] {
            let sheet = book.add_worksheet().set_name(name).unwrap();
            sheet.write(0, 0, "Name").unwrap().write_row(0, 1, [1, 2, 3]).unwrap();
            sheet.merge_range(1, 0, 1, 3, "Team A", &plain).unwrap().write(2, 0, "Anna").unwrap();
            sheet.merge_range(2, 1, 2, 2, if name == "March" { "8-12" } else { "9-13" }, &plain).unwrap();
        }
        let sheet = book.add_worksheet().set_name("Team B").unwrap();
        let [date, time] = ["ddd d.m.", "h:mm"].map(|it| Format::new().set_num_format(it));
        sheet.merge_range(0, 0, 1, 0, "Name", &plain).unwrap().write(2, 0, last).unwrap();
        for (column, day) in [(1, 6), (3, 7)] {
            sheet.merge_range(0, column, 0, column + 1, "", &date).unwrap();
            sheet
                .write_with_format(0, column, ExcelDateTime::from_ymd(2027, 3, day).unwrap(), &date)
                .unwrap();
            sheet.write_row(1, column, ["Start", "End"]).unwrap();
        }
        for (column, hour) in [(1, 2), (2, 10)] {
            sheet.write_with_format(2, column, ExcelDateTime::from_hms(hour, 0, 0).unwrap(), &time).unwrap();
        }
        sheet.merge_range(2, 3, 2, 4, "off", &plain).unwrap();
        if last.is_empty() {
            book.add_worksheet().write_row(0, 0, ["Agent", "Date", "Start", "End"]).unwrap();
        }
        import(&book.save_to_buffer().unwrap())
    };
    assert_eq!(
        book("Jörg").as_deref(),
        Ok("anna Mon 08:00-12:00, anna Tue 08:00-12:00, ben Sat 02:00-10:00")
    );
    assert!(book("").unwrap_err().contains("[February] is a grid and [Sheet5] is a list"));
    assert!(book("Zoe").unwrap_err().contains("sheet `Team B`, line 3: `Zoe` is not"));
}
