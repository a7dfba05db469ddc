//! What planners and clients have entered about volume.

use trunkline_directory_rules::Directory;
use trunkline_model::facts::workforce::{AdjustmentKind, ForecastAdjustment, WorkforceFact};
use trunkline_model::kernel::rows::{Rows, RowsMut, read, write};
use trunkline_model::vocabulary::{AdjustmentId, CompanyId, Millis, QueueId, Timestamp};

const DAY_MS: i64 = 86_400_000;
const SPAN_DAY_COUNT_MAX: i64 = 93;
const REASON_LEN_MAX: usize = 200;
/// The adjustments of one company that are not over, at most.
const PENDING_COUNT_MAX: usize = 200;

/// The adjustments of all companies. Withdrawn ones stay, because the track record judges what was known at the time.
///
/// An id is unique within its company. A withdrawal names no company: it applies to that of the id's latest `ForecastAdjusted`.
#[derive(Clone, Copy)]
pub struct Adjustments<'a>(pub &'a dyn Rows);

/// An adjustment and the time in which it was in force.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AdjustmentRecord {
    pub adjustment: ForecastAdjustment,
    pub made_at: Timestamp,
    pub withdrawn_at: Option<Timestamp>,
}

trunkline_model::saved_records!(AdjustmentRecord { adjustment, made_at, withdrawn_at });

/// Why an adjustment is not made or withdrawn.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AdjustmentRejection {
    #[error("the company has no queue {0}")]
    UnknownQueue(QueueId),
    #[error("the company has no adjustment {0}")]
    UnknownAdjustment(AdjustmentId),
    #[error("{0} names another adjustment")]
    IdTaken(AdjustmentId),
    /// A field is out of range; the text names it.
    #[error("{0}")]
    Invalid(&'static str),
}

impl Adjustments<'_> {
    pub fn fold(rows: &mut dyn RowsMut, fact: &WorkforceFact, at: Timestamp) {
        let (company_id, all) = match fact {
            WorkforceFact::ForecastAdjusted { adjustment } => {
                write(rows, &format!("adjustment/{}", adjustment.adjustment_id), &adjustment.company_id);
                let mut all = Adjustments(&*rows).of(&adjustment.company_id);
                if all.iter().any(|it| it.adjustment.adjustment_id == adjustment.adjustment_id) {
                    return;
                }
                all.push(AdjustmentRecord {
                    adjustment: adjustment.clone(),
                    made_at: at,
                    withdrawn_at: None,
                });
                (adjustment.company_id.clone(), all)
            }
            WorkforceFact::AdjustmentWithdrawn { adjustment_id, .. } => {
                let Some(company_id) = Adjustments(&*rows).company_of(adjustment_id) else { return };
                let mut all = Adjustments(&*rows).of(&company_id);
                let named = all.iter_mut().filter(|it| it.adjustment.adjustment_id == *adjustment_id);
                named.for_each(|it| it.withdrawn_at = Some(at));
                (company_id, all)
            }
            // The other facts are about imports and rosters.
            _ => return,
        };
        write(rows, &format!("adjustments/{company_id}"), &all);
    }

    /// Every adjustment of a company, in the order in which they were made.
    pub fn of(self, company_id: &CompanyId) -> Vec<AdjustmentRecord> {
        read(self.0, &format!("adjustments/{company_id}")).unwrap_or_default()
    }

    /// Those that are not withdrawn.
    pub fn in_force(self, company_id: &CompanyId) -> Vec<ForecastAdjustment> {
        self.of(company_id)
            .into_iter()
            .filter(|it| it.withdrawn_at.is_none())
            .map(|it| it.adjustment)
            .collect()
    }

    fn company_of(self, adjustment_id: &AdjustmentId) -> Option<CompanyId> {
        read(self.0, &format!("adjustment/{adjustment_id}"))
    }

    /// Decides on a new adjustment. A retry gives no fact.
    ///
    /// # Errors
    /// When a field is out of range, a queue is another company's, or the company has used the id.
    pub fn adjust(
        self,
        directory: &Directory,
        now: Timestamp,
        adjustment: ForecastAdjustment,
    ) -> Result<Vec<WorkforceFact>, AdjustmentRejection> {
        let all = self.of(&adjustment.company_id).into_iter();
        match all.map(|it| it.adjustment).find(|it| it.adjustment_id == adjustment.adjustment_id) {
            Some(same) if same == adjustment => return Ok(Vec::new()),
            Some(_) => return Err(AdjustmentRejection::IdTaken(adjustment.adjustment_id)),
            None => {}
        }
        let own =
            |it: &&QueueId| directory.queue(it, now).is_some_and(|it| it.company_id == adjustment.company_id);
        if let Some(queue_id) = adjustment.queue_ids.iter().find(|it| !own(it)) {
            return Err(AdjustmentRejection::UnknownQueue(queue_id.clone()));
        }
        let pending_count = self.in_force(&adjustment.company_id).iter().filter(|it| it.to > now).count();
        match fault(&adjustment, now, pending_count) {
            Some(why) => Err(AdjustmentRejection::Invalid(why)),
            None => Ok(vec![WorkforceFact::ForecastAdjusted { adjustment }]),
        }
    }

    /// Decides on a withdrawal. A client withdraws only promotions.
    ///
    /// # Errors
    /// When the company has no such adjustment.
    pub fn withdraw(
        self,
        company_id: &CompanyId,
        adjustment_id: AdjustmentId,
        by_client: bool,
        author: String,
    ) -> Result<Vec<WorkforceFact>, AdjustmentRejection> {
        let named = self.of(company_id).into_iter().find(|it| it.adjustment.adjustment_id == adjustment_id);
        match named.filter(|it| it.adjustment.promotion || !by_client) {
            None => Err(AdjustmentRejection::UnknownAdjustment(adjustment_id)),
            Some(it) if it.withdrawn_at.is_some() => Ok(Vec::new()),
            Some(AdjustmentRecord { adjustment, .. }) => {
                // If another company has used the id since, repeating the adjustment points the withdrawal at this one.
                let reused = self.company_of(&adjustment_id).as_ref() != Some(company_id);
                let repeated = reused.then_some(WorkforceFact::ForecastAdjusted { adjustment });
                Ok(repeated
                    .into_iter()
                    .chain([WorkforceFact::AdjustmentWithdrawn { adjustment_id, author }])
                    .collect())
            }
        }
    }
}

fn fault(it: &ForecastAdjustment, now: Timestamp, pending_count: usize) -> Option<&'static str> {
    let (excludes, multiplies) = (it.kind == AdjustmentKind::Exclusion, it.kind == AdjustmentKind::Factor);
    let counts = !excludes && !multiplies;
    let faults = [
        (it.to <= it.from, "the span ends before it begins"),
        (
            it.to.since(it.from) > Millis(SPAN_DAY_COUNT_MAX * DAY_MS + 3_600_000),
            "last_date: at most 92 days after the first",
        ),
        (
            it.to <= now && !excludes,
            "the span is over: only its exclusion from the history can change a forecast",
        ),
        (excludes && it.promotion, "kind: a promotion is of kind FACTOR, EXTRA or TOTAL"),
        (
            multiplies && !(1..=1_000_000).contains(&it.factor_basis_points),
            "factor_basis_points: expected 1 to 1,000,000",
        ),
        (!multiplies && it.factor_basis_points != 0, "factor_basis_points: only for kind FACTOR"),
        (it.contact_count > 10_000_000, "contact_count: expected at most 10,000,000"),
        (it.kind == AdjustmentKind::Extra && it.contact_count == 0, "contact_count: expected more than zero"),
        (!counts && it.contact_count != 0, "contact_count: only for the kinds EXTRA and TOTAL"),
        (!(0..=DAY_MS / 3).contains(&it.handle_ms.0), "handle_ms: expected at most 8 hours"),
        (it.reason.trim().is_empty(), "reason: say why"),
        (it.reason.chars().count() > REASON_LEN_MAX, "reason: expected at most 200 characters"),
        (it.queue_ids.len() > 1_000, "queue_ids: expected at most 1,000"),
        (
            pending_count >= PENDING_COUNT_MAX,
            "the company has 200 adjustments that are not over: withdraw one",
        ),
    ];
    faults.into_iter().find(|(holds, _)| *holds).map(|(_, why)| why)
}
