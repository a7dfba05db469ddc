//! The people present in each cell of each demand curve, and what a changed day costs there.

use std::ops::Range;

use crate::problem::{Choice, Demand, Problem};

/// One person's changed day, as the cover sees it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CoverChange {
    pub day: usize,
    pub old: Choice,
    pub new: Choice,
    pub profile: usize,
    /// The profile of a person who makes the opposite change. The curves of both stay as they are.
    pub opposite: Option<usize>,
}

impl CoverChange {
    pub fn reversed(self) -> Self {
        Self { old: self.new, new: self.old, ..self }
    }
}

pub(crate) struct Cover<'a> {
    problem: &'a Problem,
    curves: Vec<Curve<'a>>,
    /// Whether a profile counts in a curve, by profile and curve.
    counted: Vec<bool>,
    /// The cells that the last change leaves, and those that it joins.
    cells: [Vec<Range<usize>>; 2],
}

struct Curve<'a> {
    demand: &'a [Demand],
    present: Vec<i32>,
    /// The change in cost when one person leaves a cell, and when one joins it. A rejected move only adds these up.
    marginals: [Vec<i32>; 2],
}

impl<'a> Cover<'a> {
    /// A cover without any person, and its cost.
    pub fn new(problem: &'a Problem) -> (Self, i64) {
        let curve = |demand: &'a Vec<Demand>| Curve {
            demand,
            present: vec![0; demand.len()],
            marginals: [
                demand.iter().map(|it| -it.marginal(-1)).collect(),
                demand.iter().map(|it| it.marginal(0)).collect(),
            ],
        };
        let counted =
            problem.profiles.iter().flat_map(|it| (0..problem.demand.len()).map(|curve| it.contains(&curve)));
        let cover = Self {
            problem,
            curves: problem.demand.iter().map(curve).collect(),
            counted: counted.collect(),
            cells: Default::default(),
        };
        let cells = problem.demand.iter().flatten();
        (cover, cells.flat_map(|it| (0..it.count).map(|present| -i64::from(it.marginal(present)))).sum())
    }

    /// The most that one changed day can save.
    pub fn gain_max(&self) -> i64 {
        let Problem { demand, shifts, people, .. } = self.problem;
        let gain = |cells: &Vec<Range<usize>>| -> i64 {
            let cells = demand.iter().flat_map(|curve| cells.iter().flat_map(|it| &curve[it.clone()]));
            cells.map(|it| i64::from(it.marginal(0).abs() + it.marginal(people.len() as i32).abs())).sum()
        };
        shifts.iter().flat_map(|it| &it.cells).map(gain).max().unwrap_or(0)
    }

    /// What [`Cover::apply`] would return. Estimates add up exactly for changes that touch different cells.
    #[inline]
    pub fn estimate(&mut self, change: CoverChange) -> i64 {
        self.find_cells(change);
        let mut cost = 0;
        for curve in changed_curves(self.problem, &self.counted, change) {
            for (cells, marginals) in self.cells.iter().zip(&self.curves[curve].marginals) {
                for cells in cells {
                    cost += i64::from(marginals[cells.clone()].iter().sum::<i32>());
                }
            }
        }
        cost
    }

    /// Moves a person from the cells of one shift to those of another, and returns the change in cost.
    #[inline]
    pub fn apply(&mut self, change: CoverChange) -> i64 {
        self.find_cells(change);
        let mut cost = 0;
        for curve in changed_curves(self.problem, &self.counted, change) {
            let Curve { demand, present, marginals: [leave, join] } = &mut self.curves[curve];
            for cell in self.cells[0].iter().cloned().flatten() {
                cost += i64::from(leave[cell]);
                present[cell] -= 1;
                (leave[cell], join[cell]) = (-demand[cell].marginal(present[cell] - 1), -leave[cell]);
            }
            for cell in self.cells[1].iter().cloned().flatten() {
                cost += i64::from(join[cell]);
                present[cell] += 1;
                (leave[cell], join[cell]) = (-join[cell], demand[cell].marginal(present[cell]));
            }
        }
        cost
    }

    #[inline]
    fn find_cells(&mut self, CoverChange { day, old, new, .. }: CoverChange) {
        let [old, new] = [old, new].map(|it| &self.problem.shifts[usize::from(it)].cells[day]);
        difference(old, new, &mut self.cells[0]);
        difference(new, old, &mut self.cells[1]);
    }
}

#[inline]
fn changed_curves<'a>(
    problem: &'a Problem,
    counted: &'a [bool],
    change: CoverChange,
) -> impl Iterator<Item = usize> + 'a {
    let kept =
        move |curve: usize| change.opposite.is_some_and(|it| counted[it * problem.demand.len() + curve]);
    problem.profiles[change.profile].iter().copied().filter(move |curve| !kept(*curve))
}

/// Replaces `rest` by the cells of `all` that are not in `others`.
#[inline]
fn difference(all: &[Range<usize>], others: &[Range<usize>], rest: &mut Vec<Range<usize>>) {
    rest.clear();
    for cells in all {
        let mut start = cells.start;
        for other in others.iter().filter(|it| it.start < cells.end && cells.start < it.end) {
            rest.extend((start < other.start).then_some(start..other.start));
            start = other.end;
        }
        rest.extend((start < cells.end).then_some(start..cells.end));
    }
}
