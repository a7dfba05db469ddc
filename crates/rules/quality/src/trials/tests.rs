use std::collections::BTreeMap;

use trunkline_model::facts::{Company, DirectoryFact};
use trunkline_model::kernel::replay;
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::{Cell, Millis, TermMetric, TermPeriod};

use super::*;

/// 2026-03-20T23:30:00Z, which is the 21st in Berlin.
const NOW: Timestamp = Timestamp(1_774_049_400_000);

fn march() -> Trial {
    let [first_date, last_date] = ["2026-03-01", "2026-03-31"].map(str::to_owned);
    Trial { trial_id: id("trl_march"), first_date, last_date, terms: Vec::new(), evaluation_count_min: 10 }
}

struct Month {
    directory: Directory,
    rows: BTreeMap<String, Vec<u8>>,
}

impl Month {
    /// A trial with one blocking defect.
    fn new() -> Self {
        let facts = [
            samples::revision(1, 0),
            DirectoryFact::OperatorDefined(samples::operator()),
            DirectoryFact::CompanyDefined(Company {
                trial: Some(Box::new(march())),
                ..samples::company("aurora")
            }),
            DirectoryFact::PersonDefined(samples::person("ines", Role::Manager)),
            DirectoryFact::PersonDefined(samples::person("ada", Role::Administrator)),
        ];
        let mut month = Self { directory: replay(&facts), rows: BTreeMap::new() };
        month.raise("dfc_one").unwrap();
        month
    }

    fn decision(&mut self) -> Decision<'_> {
        Decision::new(&mut self.rows, &self.directory, Cell(0), NOW)
    }

    fn raise(&mut self, defect_id: &str) -> Result<Defect, TrialRejection> {
        let [title, owner, due_date, author] =
            ["Old prices", "sven", "2026-03-20", "ines"].map(str::to_owned);
        let new = NewDefect {
            defect_id: id(defect_id),
            severity: DefectSeverity::Blocking,
            title,
            owner,
            due_date,
            examples: Vec::new(),
            author,
        };
        raise_defect(&mut self.decision(), &id("cmp_aurora"), new)
    }

    fn change(&mut self, author: &str, change: DefectChange) -> Result<DefectStatus, TrialRejection> {
        change_defect(
            &mut self.decision(),
            (&id("cmp_aurora"), &id("dfc_one")),
            change,
            String::new(),
            author.to_owned(),
        )
        .map(|it| it.status())
    }

    fn decide(
        &mut self,
        author: &str,
        verdict: TrialVerdict,
        last_date: &str,
    ) -> Result<String, TrialRejection> {
        let [last_date, comment, author] = [last_date, "", author].map(str::to_owned);
        let command = DecideTrial {
            company_id: id("cmp_aurora"),
            trial_id: id("trl_march"),
            verdict,
            last_date,
            comment,
            author,
        };
        let figures = TrialFigures { evaluation_count: 9, ..TrialFigures::default() };
        decide_trial(&mut self.decision(), command, &figures).map(|it| it.last_date)
    }

    fn state(&self) -> TrialState {
        TrialState::of(&self.rows, &id("cmp_aurora"), Some(&march()), None).unwrap()
    }

    /// Whether the criteria on evaluations and on defects are met, with ten evaluations.
    fn met(&self) -> Vec<bool> {
        let figures = TrialFigures { evaluation_count: 10, ..TrialFigures::default() };
        self.state().criteria(&figures).iter().map(|it| it.met).collect()
    }
}

#[test]
fn a_blocking_defect_blocks_until_the_client_closes_it() {
    let fix = || DefectChange::Update { fixed: true, owner: String::new(), due_date: String::new() };
    let mut month = Month::new();
    assert!(month.raise("dfc_one").unwrap().overdue(&local_date(&month.directory, NOW)));
    assert_eq!((month.change("ada", fix()), month.met()), (Ok(DefectStatus::Fixed), vec![true, false]));
    assert_eq!(month.change("ada", DefectChange::Review { closed: true }), Err(TrialRejection::NotManager));
    assert_eq!(month.change("ines", DefectChange::Review { closed: true }), Ok(DefectStatus::Closed));
    assert_eq!(
        (month.change("ada", fix()), month.met()),
        (Err(TrialRejection::DefectClosed), vec![true, true])
    );
    assert_eq!(month.change("ines", DefectChange::Review { closed: false }), Ok(DefectStatus::Open));
    assert_eq!(month.state().defects.len(), 1);
}

#[test]
fn a_final_decision_freezes_its_figures_and_outlives_the_definition() {
    let mut month = Month::new();
    assert_eq!(month.decide("ada", TrialVerdict::GoOn, ""), Err(TrialRejection::NotManager));
    for _ in 0..2 {
        assert_eq!(month.decide("ines", TrialVerdict::GoOn, "").as_deref(), Ok("2026-03-21"));
    }
    month.change("ines", DefectChange::Review { closed: true }).unwrap();
    assert_eq!((month.met(), month.state().decisions.len()), (vec![false, false], 1));
    assert_eq!(month.decide("ines", TrialVerdict::Stop, ""), Err(TrialRejection::NoTrial));
    assert_eq!(month.raise("dfc_two"), Err(TrialRejection::NoTrial));
    assert_eq!(TrialState::of(&month.rows, &id("cmp_aurora"), None, None), Some(month.state()));
}

#[test]
fn a_trial_with_another_id_inherits_the_defects_that_are_not_closed() {
    let (month, renamed) = (Month::new(), Trial { trial_id: id("trl_april"), ..march() });
    let state = TrialState::of(&month.rows, &id("cmp_aurora"), Some(&renamed), None).unwrap();
    assert_eq!(
        state.criteria(&TrialFigures::default()).last().map(|it| (it.value_number, it.met)),
        Some((1, false))
    );
}

#[test]
fn an_extension_moves_the_last_day_across_the_change_of_clocks() {
    let mut month = Month::new();
    for bad in ["2026-03-31", "2027-03-02", "15.04.2026"] {
        assert!(
            matches!(month.decide("ines", TrialVerdict::Extend, bad), Err(TrialRejection::BadDate(_))),
            "{bad}"
        );
    }
    month.decide("ines", TrialVerdict::Extend, "2026-04-15").unwrap();
    let (from, to) = month.state().period("Europe/Berlin").unwrap();
    assert_eq!((to.since(from), month.met()), (Millis((46 * 24 - 1) * 3_600_000), vec![true, false]));
}

#[test]
fn a_term_is_judged_exactly_and_missed_when_nothing_was_measured() {
    let level = Term {
        target_basis_points: 8_000,
        ..Term::new("level", TermMetric::ServiceLevel, TermPeriod::Month)
    };
    let speed = Term {
        target_ms: Millis(20_000),
        ..Term::new("speed", TermMetric::AverageSpeedOfAnswer, TermPeriod::Month)
    };
    for (term, ratio, value, met) in [
        (&level, Some((4, 5)), 8_000, true),
        (&level, Some((79_999, 100_000)), 7_999, false),
        (&level, Some((0, 0)), 0, false),
        (&speed, Some((60_000, 3)), 20_000, true),
        (&speed, Some((60_001, 3)), 20_001, false),
        (&speed, None, 0, false),
    ] {
        let criterion = term_criterion(term, ratio);
        assert_eq!((criterion.value_number, criterion.met), (value, met), "{ratio:?}");
    }
}
