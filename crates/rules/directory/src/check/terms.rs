//! Rules about what companies agreed on besides prices.

use super::Check;
use crate::{Problem, percent_text};
use trunkline_model::facts::Company;
use trunkline_model::vocabulary::{Millis, Term, TermMetric};

const HOUR: Millis = Millis(3_600_000);
/// An e-mail may wait longer than a caller.
const WEEK: Millis = Millis(7 * 24 * HOUR.0);
/// A report lists them all.
const TERM_COUNT_MAX: usize = 100;
/// A hundred years.
const DAY_COUNT_MAX: u32 = 36_500;
const WHOLE: u32 = 10_000;

impl Check<'_> {
    pub(super) fn agreements(&mut self) {
        for placed in &self.wanted.companies {
            let (company, path) = (&placed.wanted, format!("{}.terms", placed.path));
            self.retention(&format!("{}.retention", placed.path), company);
            if company.terms.len() > TERM_COUNT_MAX {
                let why =
                    format!("{} terms are agreed, at most {TERM_COUNT_MAX} can be", company.terms.len());
                self.problem(&path, why);
            }
            for (index, term) in company.terms.iter().enumerate() {
                let at = format!("{path}[{index}]");
                if let Some(first) = company.terms[..index].iter().position(|it| it.name == term.name) {
                    self.problems.push(Problem {
                        path: format!("{at}.name"),
                        reason: format!("term `{}` is agreed twice", term.name),
                        other: Some(format!("{path}[{first}].name")),
                    });
                }
                self.term(&at, company, term);
            }
        }
    }

    fn term(&mut self, at: &str, company: &Company, term: &Term) {
        self.name(at, &term.name);
        let target = format!("{at}.target");
        if !term.metric.share() {
            self.span(target, term.target_ms, Millis::from_secs(1), WEEK);
        } else if term.metric.more_is_better() {
            self.share_of_all(target, term.target_basis_points, 1);
        } else {
            self.share_of_all(target, term.target_basis_points, 0);
        }
        if term.metric == TermMetric::IntervalsKept {
            self.share_of_all(format!("{at}.interval_target"), term.interval_basis_points, 1);
        }
        let in_time = term.metric.response().is_some() && term.metric.share();
        if in_time && term.service_level.threshold_ms == Millis::ZERO {
            let reason =
                format!("{} needs `threshold`: the longest time that is in time", term.metric.as_str());
            self.problem(at, reason);
        }
        self.span(format!("{at}.threshold"), term.service_level.threshold_ms, Millis::ZERO, WEEK);
        self.span(format!("{at}.short_abandons"), term.service_level.short_ms, Millis::ZERO, HOUR);
        for (index, queue_id) in term.queues.iter().enumerate() {
            let path = format!("{at}.queues[{index}]");
            let queue = self.wanted.queues.iter().find(|it| it.wanted.queue_id == *queue_id);
            let owner = queue.map(|queue| &queue.wanted.company_id);
            self.owned(&path, "queue", queue_id.as_str(), owner, &company.company_id);
            if term.queues[..index].contains(queue_id) {
                self.problem(path, format!("{queue_id} is listed twice"));
            }
        }
        self.calendar_known(&format!("{at}.calendar"), term.calendar_id.as_ref());
    }

    fn share_of_all(&mut self, path: String, basis_points: u32, least: u32) {
        if !(least..=WHOLE).contains(&basis_points) {
            let [given, least, most] = [basis_points, least, WHOLE].map(percent_text);
            self.problem(path, format!("{given} is outside {least} to {most}"));
        }
    }

    fn retention(&mut self, path: &str, company: &Company) {
        let (personal, contacts) = (company.personal_day_count, company.contact_day_count);
        let recordings = company.recording_day_count;
        for (key, days) in [("personal", personal), ("contacts", contacts), ("recordings", recordings)] {
            if days > DAY_COUNT_MAX {
                self.problem(format!("{path}.{key}"), format!("{days}d is outside 0d to {DAY_COUNT_MAX}d"));
            }
        }
        if contacts > 0 && personal > contacts {
            let why = format!("the contacts are gone after {contacts}d, and their personal parts with them");
            self.problem(format!("{path}.personal"), why);
        }
    }
}
