//! Judges a roster by the benchmark's own words. It shares no code with the solver.

use super::instance::{Employee, Instance};

/// The cost of a roster, or the first hard rule that it breaks.
pub(super) fn cost(instance: &Instance, rows: &[Vec<usize>]) -> Result<i64, String> {
    if rows.len() != instance.staff.len() || rows.iter().any(|it| it.len() != instance.day_count) {
        return Err("the roster has the wrong size".to_owned());
    }
    for (number, (employee, row)) in instance.staff.iter().zip(rows).enumerate() {
        if let Some(rule) = broken_rule(instance, employee, row) {
            return Err(format!("person {number} breaks the rule of {rule}"));
        }
    }
    let unmet = instance.requests.iter().filter(|it| (rows[it.employee][it.day] == it.shift) != it.wanted);
    let cover = instance.covers.iter().map(|it| {
        let present = rows.iter().filter(|row| row[it.day] == it.shift).count() as i32;
        (it.count - present).max(0) * it.under + (present - it.count).max(0) * it.over
    });
    Ok(unmet.map(|it| it.weight).chain(cover).map(i64::from).sum())
}

fn broken_rule(instance: &Instance, it: &Employee, row: &[usize]) -> Option<&'static str> {
    let minutes: i32 = row.iter().map(|shift| instance.minutes[*shift]).sum();
    let count = |shift: usize| row.iter().filter(|it| **it == shift).count() as i32;
    let runs: Vec<(bool, usize)> =
        row.chunk_by(|a, b| (*a == 0) == (*b == 0)).map(|run| (run[0] != 0, run.len())).collect();
    let inner = runs.get(1..runs.len() - 1).unwrap_or_default();
    let weekends = row.chunks(7).filter(|week| week.iter().skip(5).any(|it| *it != 0)).count();
    let rules = [
        ("successions", row.windows(2).any(|pair| instance.forbidden.contains(&(pair[0], pair[1])))),
        (
            "shifts of a type",
            (1..instance.minutes.len()).any(|shift| count(shift) > it.shift_count_max[shift]),
        ),
        ("minutes", minutes < it.minutes_min || minutes > it.minutes_max),
        ("long runs", runs.iter().any(|(worked, length)| *worked && *length > it.run_max)),
        (
            "short runs",
            inner.iter().any(|(worked, length)| *length < if *worked { it.run_min } else { it.off_min }),
        ),
        ("weekends", weekends > it.weekend_count_max),
        ("days off", it.days_off.iter().any(|day| row[*day] != 0)),
    ];
    rules.into_iter().find(|(_, broken)| *broken).map(|(rule, _)| rule)
}

#[cfg(test)]
mod tests {
    use super::*;

    const WEEK: &str = "SECTION_HORIZON\n7\nSECTION_SHIFTS\nE,480,\nL,480,E\nSECTION_STAFF\nA,E=7|L=2,2400,960,4,2,2,0\n\
        SECTION_DAYS_OFF\nA,0\nSECTION_SHIFT_ON_REQUESTS\nA,1,L,3\nSECTION_SHIFT_OFF_REQUESTS\nA,2,E,2\n\
        SECTION_COVER\n1,E,2,100,1\n2,E,0,100,1\n";

    #[test]
    fn the_check_names_a_broken_rule_or_counts_the_cost() {
        let instance = Instance::parse(WEEK).unwrap();
        for (row, expected) in [
            ("0110000", Ok(106)),
            ("0210000", Err("successions")),
            ("0222000", Err("shifts of a type")),
            ("0100000", Err("minutes")),
            ("0111110", Err("long runs")),
            ("0100100", Err("short runs")),
            ("0000110", Err("weekends")),
            ("1100000", Err("days off")),
        ] {
            let rows = [row.bytes().map(|it| usize::from(it - b'0')).collect()];
            let expected = expected.map_err(|rule| format!("person 0 breaks the rule of {rule}"));
            assert_eq!(cost(&instance, &rows), expected, "{row}");
        }
    }

    #[test]
    fn the_solver_and_the_check_agree_on_the_best_roster() {
        let instance = Instance::parse(WEEK).unwrap();
        let solution = trunkline_solver::solve(&instance.problem((30.0, 0.5)), 1, 50_000, |_| true).unwrap();
        assert_eq!((cost(&instance, &crate::roster::rows(&solution)), solution.cost), (Ok(103), 103));
    }
}
