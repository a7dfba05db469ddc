//! How well a model's answers to one question agree with those of evaluators that could not see them.

use std::collections::BTreeMap;

use trunkline_model::facts::quality::DraftAnswer;
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, below, write};
use trunkline_model::vocabulary::{CompanyId, FormId};

use crate::contacts::dated;
use crate::evaluations::Evaluation;

pub const COMPARED_COUNT_MIN: u32 = 50;
pub const KAPPA_BASIS_POINTS_MIN: i32 = 6_000;
/// Only the latest contacts count, so that a good past does not hide a model that has got worse.
const COMPARED_COUNT_MAX: usize = 200;

/// The model's points and the evaluator's; `None` is N/A.
type Comparison = (Option<u16>, Option<u16>);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Agreement {
    pub compared_count: u32,
    pub agreed_count: u32,
    /// Cohen's kappa, rounded down. `None` when both always gave one and the same answer, which proves nothing.
    pub kappa_basis_points: Option<i32>,
    /// The most frequent one.
    pub difference: Option<Difference>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Difference {
    pub model: Option<u16>,
    pub evaluator: Option<u16>,
    pub count: u32,
}

impl Agreement {
    pub fn read(rows: &dyn Rows, company_id: &CompanyId, form_id: &FormId, setup: &str) -> Self {
        let prefix = format!("{}/", list(company_id, form_id, setup));
        Self::of(&below::<Comparison>(rows, &prefix, Order::Descending, COMPARED_COUNT_MAX))
    }

    pub(crate) fn of(comparisons: &[Comparison]) -> Self {
        let (mut totals, mut differences) = (BTreeMap::<_, (i64, i64)>::new(), BTreeMap::<_, u32>::new());
        for &(model, evaluator) in comparisons {
            totals.entry(model).or_default().0 += 1;
            totals.entry(evaluator).or_default().1 += 1;
            if model != evaluator {
                *differences.entry((model, evaluator)).or_default() += 1;
            }
        }
        let compared_count = comparisons.len() as u32;
        let agreed_count = compared_count - differences.values().sum::<u32>();
        // Kappa is (observed − chance) / (1 − chance), with each share multiplied by n².
        let (n, chance) = (i64::from(compared_count), totals.values().map(|it| it.0 * it.1).sum::<i64>());
        let kappa = (10_000 * (n * i64::from(agreed_count) - chance)).checked_div_euclid(n * n - chance);
        let difference = differences.into_iter().max_by_key(|it| it.1);
        Self {
            compared_count,
            agreed_count,
            kappa_basis_points: kappa.map(|it| it as i32),
            difference: difference.map(|((model, evaluator), count)| Difference { model, evaluator, count }),
        }
    }

    /// Whether the question's drafts are shown.
    pub fn sufficient(&self) -> bool {
        self.compared_count >= COMPARED_COUNT_MIN && self.kappa_basis_points >= Some(KAPPA_BASIS_POINTS_MIN)
    }
}

fn list(company_id: &CompanyId, form_id: &FormId, setup: &str) -> String {
    format!("draft/compared/{company_id}/{form_id}/{setup}")
}

/// Compares the hidden answers with those that count in a released evaluation, after its appeals and corrections.
pub(super) fn compare(rows: &mut dyn RowsMut, it: &Evaluation, answers: &[DraftAnswer]) {
    for answer in answers.iter().filter(|answer| it.released() && !answer.shown) {
        let key =
            dated(&list(&it.company_id, &it.form_id, &answer.setup), it.ended_at, it.evaluation_id.as_str());
        match it.answers().iter().find(|given| given.key == answer.key) {
            Some(given) => write(rows, &key, &(answer.point_count, given.point_count)),
            None => rows.remove(&key),
        }
    }
}
