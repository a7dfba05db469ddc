//! What a grid does to a draft. The service has the tests of its spellings.

use trunkline_model::facts::Agent;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::Cell;

use super::{Centre, agent, definitions, germany};
use crate::roster::sheet::grid::{self, GridImport, GridSheet};
use crate::roster::{Rejection, Week};

/// Rows below the dates of Monday to Wednesday, separated by `|`.
fn import(centre: &mut Centre, week: &Week, rows: &str) -> Result<GridImport, Rejection> {
    let headings = format!("agent;{};{};{}", week.date(0), week.date(1), week.date(2));
    let cells = |row: &str| Ok(row.split(';').map(str::to_owned).collect());
    let rows = (1..).zip([headings.as_str()].into_iter().chain(rows.split('|')).map(cells)).collect();
    let sheets = [GridSheet { name: String::new(), rows }];
    let import = grid::read(&centre.planner(), week, &sheets, |text| [text.parse().ok(); 3])?;
    let shifts = import.draft(&centre.planner(), week)?;
    centre.draft(week, shifts);
    Ok(import)
}

#[test]
fn a_grid_replaces_only_its_cells_and_keeps_a_shift_whose_times_stay() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    let before = "anna,22,08:00,16:30,11:00-11:30,14:00-15:00|anna,23,08:00,12:00|anna,24,08:00,12:00|anna,25,08:00,12:00|\
                  ben,22,09:00,13:00";
    let shifts = centre.shifts(&week, before).unwrap();
    centre.draft(&week, shifts);
    centre.publish_draft(&week);

    import(&mut centre, &week, "anna;08:00-16:30;09:00-17:30;").unwrap();

    assert_eq!(
        centre.texts(&week, "anna", true),
        [
            "08:00-16:30 Break 11:00-11:30 Training 14:00-15:00",
            "09:00-17:30 Break 13:00-13:30",
            "08:00-12:00"
        ]
    );
    assert_eq!(centre.texts(&week, "ben", true), ["09:00-13:00"]);
}

#[test]
fn an_empty_row_is_a_week_off_only_among_rows_with_shifts() {
    for (rows, left) in [("anna;8-12|ben", 0), ("ben|anna;8-12", 0), ("anna;8-12|Approved by|ben", 1)] {
        let mut centre = Centre::new(germany());
        let week = centre.week();
        let shifts = centre.shifts(&week, "ben,22,09:00,13:00").unwrap();
        centre.draft(&week, shifts);

        import(&mut centre, &week, rows).unwrap();

        assert_eq!(centre.texts(&week, "ben", true).len(), left, "{rows}");
    }
}

#[test]
fn any_word_stands_for_approved_leave() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    centre.record_absence("anna", [23, 23]);

    import(&mut centre, &week, "anna;8-12;Urlaub (8h)").unwrap();

    assert_eq!(centre.texts(&week, "anna", true), ["08:00-12:00"]);
    let refused = import(&mut centre, &week, "anna;8-12;ОТ;ОТ").unwrap_err().to_string();
    assert!(refused.contains("line 2: 2027-03-24: `ОТ` is not a shift"), "{refused}");
}

#[test]
fn agents_of_other_staff_groups_are_left_out_and_named() {
    let agents = vec![agent("anna", 40), Agent { cell: Cell(1), ..agent("zoe", 40) }];
    let mut centre = Centre::of(&definitions(vec![germany()], Vec::new(), agents));
    let week = centre.week();

    let read = import(&mut centre, &week, "anna;8-12|zoe;F;8-12").unwrap();

    assert_eq!(Vec::from_iter(read.other_agent_ids), [id("agt_zoe")]);
    assert_eq!(centre.planner().roster(&week).shifts(true).len(), 1);
    let refused = import(&mut centre, &week, "zoe;8-12").unwrap_err().to_string();
    assert!(refused.contains("no agent of this staff group"), "{refused}");
}
