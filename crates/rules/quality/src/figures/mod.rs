//! The figures of quality. A contact counts in the period in which it ended, and for the last agent that was in charge.

pub mod contests;
pub mod kpis;
pub mod reasons;
pub mod terms;

use std::collections::BTreeMap;
use std::ops::Range;

use trunkline_model::facts::quality::ErrorClass;
use trunkline_model::kernel::rows::Rows;
use trunkline_model::vocabulary::{AgentId, Channel, CompanyId, ContactId, QueueId, TermMetric, Timestamp};

use crate::ContactSummary;
use crate::contacts::each_served;
use crate::evaluations::{self, Evaluation, EvaluationState, basis_points};

const ACCURACIES: [(TermMetric, ErrorClass); 3] = [
    (TermMetric::CustomerAccuracy, ErrorClass::Customer),
    (TermMetric::BusinessAccuracy, ErrorClass::Business),
    (TermMetric::ComplianceAccuracy, ErrorClass::Compliance),
];

/// What was counted over some contacts and their evaluations.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct QualityFigures {
    /// The released evaluations of the random sample that have a score.
    pub evaluation_count: u64,
    /// The sampled evaluations that are not released yet.
    pub open_count: u64,
    pub cancelled_count: u64,
    pub served_count: u64,
    pub call_count: u64,
    pub surveyed_count: u64,
    pub rated_count: u64,
    /// The digital contacts whose customer was asked for a rating, and those that got one.
    pub digital_surveyed_count: u64,
    pub digital_rated_count: u64,
    score_sum: u64,
    /// Whether a contact has an error of a class. Two agents' errors in one contact count once.
    errors: BTreeMap<(ErrorClass, ContactId), bool>,
    /// Numerator and denominator of the customers' figures.
    tallies: BTreeMap<TermMetric, (u64, u64)>,
}

#[derive(Debug, Clone)]
pub struct ContactSelection {
    pub company_id: CompanyId,
    /// The queues; all when empty.
    pub queues: Vec<QueueId>,
    /// When the contacts ended.
    pub period: Range<Timestamp>,
}

impl ContactSelection {
    /// The evaluations in any state, oldest first.
    pub fn evaluations(&self, rows: &dyn Rows) -> Vec<Evaluation> {
        let mut all = evaluations::of_period(rows, self.company_id.as_str(), &self.period);
        all.retain(|it| self.queues.is_empty() || self.queues.contains(&it.queue_id));
        all
    }

    /// Calls `each` for every served contact with its last agent, oldest first.
    pub fn each_contact(&self, rows: &dyn Rows, mut each: impl FnMut(&ContactSummary, &AgentId)) {
        each_served(rows, self.company_id.as_str(), &self.period, |contact| {
            let last = contact.parts().first().copied();
            if let Some((agent_id, _)) =
                last.filter(|it| self.queues.is_empty() || self.queues.contains(it.1))
            {
                each(&contact, agent_id);
            }
        });
    }

    /// Counts what one metric needs.
    pub fn figures_for(&self, rows: &dyn Rows, metric: TermMetric) -> QualityFigures {
        let mut figures = QualityFigures::default();
        match metric.of_evaluations() {
            true => self.evaluations(rows).iter().for_each(|it| figures.add_evaluation(it)),
            false => self.each_contact(rows, |contact, _| figures.add_contact(contact)),
        }
        figures
    }
}

impl QualityFigures {
    /// The figures of a company's contacts that ended from one instant until another. No queue means all.
    pub fn of(
        rows: &dyn Rows,
        company_id: &CompanyId,
        queues: &[QueueId],
        from: Timestamp,
        to: Timestamp,
    ) -> Self {
        let selection =
            ContactSelection { company_id: company_id.clone(), queues: queues.to_vec(), period: from..to };
        let mut figures = selection.figures_for(rows, TermMetric::QualityScore);
        selection.each_contact(rows, |contact, _| figures.add_contact(contact));
        figures
    }

    /// Counts an evaluation. A targeted pick changes nothing.
    pub fn add_evaluation(&mut self, it: &Evaluation) {
        if it.target.is_empty() && !it.released() {
            *if it.state == EvaluationState::Cancelled {
                &mut self.cancelled_count
            } else {
                &mut self.open_count
            } += 1;
        }
        let Some((score, value)) = it.counted().and_then(|score| Some((score, score.value()?))) else {
            return;
        };
        self.evaluation_count += 1;
        self.score_sum += u64::from(value);
        for (class, failed) in &score.classes {
            *self.errors.entry((*class, it.contact_id.clone())).or_default() |= *failed;
        }
    }

    pub fn add_contact(&mut self, contact: &ContactSummary) {
        let rated = contact.csat.is_some() || contact.nps.is_some();
        self.served_count += 1;
        self.call_count += u64::from(contact.channel == Channel::Voice);
        let (surveyed_count, rated_count) = match contact.channel {
            Channel::Voice => (&mut self.surveyed_count, &mut self.rated_count),
            _ => (&mut self.digital_surveyed_count, &mut self.digital_rated_count),
        };
        *surveyed_count += u64::from(contact.surveyed || rated);
        *rated_count += u64::from(rated);
        for metric in [TermMetric::Csat, TermMetric::Nps, TermMetric::FirstContactResolution] {
            if let Some(contribution) = contribution(metric, contact) {
                let tally = self.tallies.entry(metric).or_default();
                *tally = (tally.0 + contribution, tally.1 + 1);
            }
        }
    }

    /// Numerator and denominator in a form that adds up over days: NPS has the denominator added to its numerator.
    pub fn tally(&self, metric: TermMetric) -> (u64, u64) {
        if let Some((_, class)) = ACCURACIES.iter().find(|it| it.0 == metric) {
            let of_class = self.errors.iter().filter(|(key, _)| key.0 == *class);
            return of_class.fold((0, 0), |sum, (_, failed)| (sum.0 + u64::from(!failed), sum.1 + 1));
        }
        match metric {
            TermMetric::QualityScore => (self.score_sum, self.evaluation_count * 10_000),
            _ => self.tallies.get(&metric).copied().unwrap_or_default(),
        }
    }

    /// Numerator and denominator of a term; a negative NPS is zero. `None` for a metric of reporting.
    pub fn ratio(&self, metric: TermMetric) -> Option<(u64, u64)> {
        let (above, below) = self.tally(metric);
        metric
            .of_quality()
            .then_some((if metric == TermMetric::Nps { above.saturating_sub(below) } else { above }, below))
    }

    /// The value in hundredths of a percent; `None` when there was nothing to measure.
    pub fn value(&self, metric: TermMetric) -> Option<i32> {
        let (above, below) = self.tally(metric);
        Some(
            i32::try_from(basis_points(above, below)?).ok()?
                - if metric == TermMetric::Nps { 10_000 } else { 0 },
        )
    }

    /// The evaluations, contacts or ratings on which a figure rests.
    pub fn sample_count(&self, metric: TermMetric) -> u64 {
        if metric == TermMetric::QualityScore { self.evaluation_count } else { self.tally(metric).1 }
    }

    /// The 95 % Wilson interval of a figure that is a share of contacts.
    pub fn interval(&self, metric: TermMetric) -> Option<(u32, u32)> {
        const Z: f64 = 1.959_964;
        let (above, below) = self.tally(metric);
        if below == 0 || matches!(metric, TermMetric::QualityScore | TermMetric::Nps) {
            return None;
        }
        let (share, count) = (above as f64 / below as f64, below as f64);
        let middle = share + Z * Z / (2.0 * count);
        let half = Z * (share * (1.0 - share) / count + Z * Z / (4.0 * count * count)).sqrt();
        let bound = |it: f64| (it / (1.0 + Z * Z / count) * 10_000.0).round() as u32;
        Some((bound(middle - half), bound(middle + half)))
    }
}

/// What a contact adds to the numerator of a customers' figure; `None` when it does not count. Zero counts against the figure.
pub fn contribution(metric: TermMetric, contact: &ContactSummary) -> Option<u64> {
    match metric {
        TermMetric::Csat => contact.csat.map(|it| u64::from(it >= 4)),
        TermMetric::Nps => contact.nps.map(|it| u64::from(it >= 7) + u64::from(it >= 9)),
        TermMetric::FirstContactResolution => contact.resolvable().then_some(u64::from(!contact.returned)),
        _ => None,
    }
}

/// Whether an evaluation counts against a figure: it failed, or has a critical error of that class.
pub fn counts_against(metric: TermMetric, evaluation: &Evaluation) -> bool {
    evaluation.counted().is_some_and(|score| match ACCURACIES.iter().find(|it| it.0 == metric) {
        Some((_, class)) => score.error(*class) == Some(true),
        None => score.value().is_some() && !score.passed,
    })
}
