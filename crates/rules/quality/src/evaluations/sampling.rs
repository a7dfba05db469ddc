//! The random sample: for each agent and form, the parts of a week with the smallest keyed hash.
//!
//! The key is drawn when the week is over, so no agent can know which contact will be scored. The log has the key, so the
//! draw can be repeated.

use std::collections::BTreeMap;
use std::ops::Range;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::quality::{EvaluationForm, QualityFact};
use trunkline_model::kernel::rows::{Rows, read};
use trunkline_model::vocabulary::{AgentId, Channel, CompanyId, FormId, Millis, Timestamp};

use super::{ContactPart, assign, form_of};
use crate::contacts::each_served;
use crate::decision::digest;
use crate::periods::week_start;
use crate::{Decision, Rejection};

/// The target of the one low-rated contact that each draw adds for an agent.
const LOW_RATING: &str = "low_rating";
/// How long after a week's end its last facts may still be on their way.
const GRACE: Millis = Millis(60_000);

/// The bounds within which a draw may sample: the last complete week, or with `early` the time until now.
pub fn latest_period(directory: &Directory, now: Timestamp, early: bool) -> Option<Range<Timestamp>> {
    let monday = week_start(directory, now, now - GRACE)?;
    Some(week_start(directory, now, monday - Millis(1))?..if early { now } else { monday })
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sample {
    company_id: CompanyId,
    period: Range<Timestamp>,
    seed: String,
    part_counts: BTreeMap<FormId, u64>,
    /// By form, agent and target, the parts with the smallest hashes.
    chosen: BTreeMap<(FormId, AgentId, &'static str), BTreeMap<String, ContactPart>>,
}

impl Sample {
    /// Draws from the contacts of `latest` that no draw has covered. `None` when there is none.
    pub fn draw(
        rows: &dyn Rows,
        forms: &[EvaluationForm],
        latest: Range<Timestamp>,
        seed: String,
    ) -> Option<Self> {
        let company_id = forms.iter().find(|it| it.sample_count > 0)?.company_id.clone();
        let period = sampled_until(rows, &company_id).max(latest.start)..latest.end;
        if period.is_empty() {
            return None;
        }
        let part_counts =
            forms.iter().filter(|it| it.sample_count > 0).map(|it| (it.form_id.clone(), 0)).collect();
        let mut sample = Self {
            company_id: company_id.clone(),
            period: period.clone(),
            seed,
            part_counts,
            chosen: BTreeMap::new(),
        };
        let mut served = false;
        each_served(rows, company_id.as_str(), &period, |contact| {
            served = true;
            // A call without a recording cannot be scored. That of an imported call is in the system that it came from.
            let recorded = contact.channel != Channel::Voice
                || contact.recording_count > 0
                || contact.contact_id.imported();
            let Some(ended_at) = contact.ended_at.filter(|_| recorded) else { return };
            let low = contact.csat.is_some_and(|it| it <= 2) || contact.nps.is_some_and(|it| it <= 6);
            for (index, (agent_id, queue_id)) in contact.parts().into_iter().enumerate() {
                let Some(form) = form_of(forms, queue_id).filter(|it| it.sample_count > 0) else { continue };
                let (company_id, contact_id) = (company_id.clone(), contact.contact_id.clone());
                let part = ContactPart {
                    company_id,
                    contact_id,
                    agent_id: agent_id.clone(),
                    queue_id: queue_id.clone(),
                    ended_at,
                };
                *sample.part_counts.entry(form.form_id.clone()).or_default() += 1;
                if low && index == 0 {
                    sample.consider(form, part.clone(), LOW_RATING, 1);
                }
                sample.consider(form, part, "", form.sample_count as usize);
            }
        });
        served.then_some(sample)
    }

    fn consider(&mut self, form: &EvaluationForm, part: ContactPart, target: &'static str, count: usize) {
        let hash = digest(&[&self.seed, part.contact_id.as_str(), part.agent_id.as_str()]);
        let chosen = self.chosen.entry((form.form_id.clone(), part.agent_id.clone(), target)).or_default();
        chosen.insert(hash, part);
        if chosen.len() > count {
            chosen.pop_last();
        }
    }

    /// Records the draw and assigns its parts. Returns their number.
    ///
    /// # Errors
    /// When another draw came between, or a form was removed.
    pub fn record(self, decision: &mut Decision<'_>) -> Result<usize, Rejection> {
        if sampled_until(decision.rows(), &self.company_id) > self.period.start {
            return Err(Rejection::WrongState("period was sampled meanwhile"));
        }
        for (form_id, part_count) in self.part_counts {
            let (company_id, seed, Range { start: from, end: to }) =
                (self.company_id.clone(), self.seed.clone(), self.period.clone());
            decision.record(QualityFact::SampleDrawn { company_id, form_id, from, to, seed, part_count });
        }
        let mut assigned = std::collections::BTreeSet::new();
        for ((_, _, target), parts) in self.chosen {
            for part in parts.into_values() {
                assigned.insert(assign(decision, part, target)?);
            }
        }
        Ok(assigned.len())
    }
}

fn sampled_until(rows: &dyn Rows, company_id: &CompanyId) -> Timestamp {
    read(rows, &format!("sampled/{company_id}")).unwrap_or(Timestamp(0))
}
