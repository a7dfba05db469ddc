//! Rules for evaluation forms, reasons for contact, scorecards, and terms about quality.

mod oversight;

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use trunkline_model::facts::Company;
use trunkline_model::facts::quality::{
    AnswerKind, EvaluationForm, EvaluationQuestion, KpiMetric, ReasonGroup, Scorecard,
};
use trunkline_model::vocabulary::TermMetric;

use super::{Check, NAME_LEN_MAX};

/// These three keep the fraction of a score within 128 bits.
const GROUP_COUNT_MAX: usize = 12;
const QUESTION_COUNT_MAX: usize = 100;
const POINT_COUNT_MAX: usize = 20;
const CHOICE_COUNT_MAX: usize = 10;
const GUIDANCE_LEN_MAX: usize = 2_000;
const WHOLE: usize = 10_000;

impl Check<'_> {
    pub(super) fn quality(&mut self) {
        let wanted = self.wanted;
        let mut ids = BTreeSet::new();
        for placed in &wanted.companies {
            let (path, company) = (&placed.path, &placed.wanted);
            let mut covered = BTreeSet::new();
            self.count_within(
                format!("{path}.evaluation_forms"),
                "forms",
                company.evaluation_forms.len(),
                0..=50,
            );
            for (index, form) in company.evaluation_forms.iter().enumerate() {
                let at = format!("{path}.evaluation_forms[{index}]");
                if !ids.insert(form.form_id.as_str()) {
                    self.problem(format!("{at}.id"), format!("form {} is defined twice", form.form_id));
                }
                for (index, queue_id) in form.queues.iter().enumerate() {
                    let queue = wanted.queues.iter().find(|it| it.wanted.queue_id == *queue_id);
                    // The author may be limited to this company, so another's queue gets the answer of an unknown one.
                    if queue.is_none_or(|it| it.wanted.company_id != company.company_id) {
                        self.problem(
                            format!("{at}.queues[{index}]"),
                            format!("{} has no queue {queue_id}", company.company_id),
                        );
                    }
                }
                self.covered_once(
                    &at,
                    "queues",
                    form.queues.iter().map(|it| it.as_str()).collect(),
                    &mut covered,
                );
                self.evaluation_form(&at, form);
            }
            self.contact_reasons(&format!("{path}.contact_reasons"), &company.contact_reasons);
            self.quality_terms(path, company);
        }
        let mut covered = BTreeSet::new();
        for (index, card) in wanted.operator.wanted.scorecards.iter().enumerate() {
            let at = format!("{}.scorecards[{index}]", wanted.operator.path);
            if !ids.insert(card.scorecard_id.as_str()) {
                self.problem(format!("{at}.id"), format!("scorecard {} is defined twice", card.scorecard_id));
            }
            self.covered_once(&at, "teams", card.teams.iter().map(|it| it.as_str()).collect(), &mut covered);
            self.scorecard(&at, card);
        }
    }

    /// A queue has one form, and a team one scorecard. An empty list stands for all that no other list names.
    fn covered_once<'a>(&mut self, at: &str, key: &str, ids: Vec<&'a str>, covered: &mut BTreeSet<&'a str>) {
        if ids.is_empty() && !covered.insert("") {
            self.problem(at, format!("an earlier entry has no `{key}` either, so it covers the same {key}"));
        }
        for (index, id) in ids.into_iter().enumerate() {
            if !covered.insert(id) {
                self.problem(format!("{at}.{key}[{index}]"), format!("{id} is listed twice"));
            }
        }
    }

    fn count_within(&mut self, path: String, what: &str, count: usize, range: RangeInclusive<usize>) {
        if !range.contains(&count) {
            self.problem(path, format!("expected {} to {} {what}, not {count}", range.start(), range.end()));
        }
    }

    fn label_text(&mut self, path: String, text: &str) {
        self.count_within(path, "characters", text.trim().chars().count(), 1..=NAME_LEN_MAX);
    }

    pub(super) fn evaluation_form(&mut self, at: &str, form: &EvaluationForm) {
        self.label_text(format!("{at}.title"), &form.title);
        if form.pass_basis_points as usize > WHOLE {
            self.problem(format!("{at}.pass"), "a score is at most 100 %");
        }
        self.count_within(format!("{at}.sample"), "contacts a week", form.sample_count as usize, 0..=50);
        self.count_within(format!("{at}.groups"), "groups", form.groups.len(), 1..=GROUP_COUNT_MAX);
        self.count_within(
            format!("{at}.groups"),
            "questions",
            form.questions().count(),
            0..=QUESTION_COUNT_MAX,
        );
        let mut earlier = Vec::new();
        for (index, group) in form.groups.iter().enumerate() {
            let at = format!("{at}.groups[{index}]");
            self.label_text(format!("{at}.title"), &group.title);
            self.count_within(format!("{at}.weight"), "as the weight", group.weight as usize, 1..=100);
            if group.questions.is_empty() {
                self.problem(format!("{at}.questions"), "a group needs a question");
            }
            for (index, question) in group.questions.iter().enumerate() {
                self.evaluation_question(&format!("{at}.questions[{index}]"), question, &earlier);
                earlier.push(question);
            }
        }
    }

    fn evaluation_question(&mut self, at: &str, it: &EvaluationQuestion, earlier: &[&EvaluationQuestion]) {
        let plain = it.key.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_' || byte == b'-');
        if !plain || !(1..=40).contains(&it.key.len()) {
            self.problem(format!("{at}.key"), "a key is 1 to 40 of a-z, A-Z, 0-9, `-`, `_`");
        } else if earlier.iter().any(|other| other.key == it.key) {
            self.problem(format!("{at}.key"), format!("question {} is defined twice", it.key));
        }
        self.label_text(format!("{at}.text"), &it.text);
        // The points of a multiple-choice question are those of its best choice, where a fault is reported.
        if it.answer != AnswerKind::Choice {
            self.count_within(
                format!("{at}.points"),
                "points",
                usize::from(it.point_count_max),
                1..=POINT_COUNT_MAX,
            );
        }
        if it.critical.is_some() && it.answer == AnswerKind::Scale {
            self.problem(
                format!("{at}.critical"),
                "a critical question is answered with yes or no, or has choices",
            );
        }
        self.count_within(
            format!("{at}.guidance"),
            "characters",
            it.guidance.chars().count(),
            0..=GUIDANCE_LEN_MAX,
        );
        self.choices(at, it);
        let decides = |other: &&EvaluationQuestion| other.key == it.condition_key && other.answer.yes_or_no();
        if !it.condition_key.is_empty() && !earlier.iter().any(decides) {
            let key = if it.condition_yes { "if_yes" } else { "if_no" };
            self.problem(
                format!("{at}.{key}"),
                format!("no yes/no question {} comes before this one", it.condition_key),
            );
        }
    }

    fn choices(&mut self, at: &str, it: &EvaluationQuestion) {
        if it.answer != AnswerKind::Choice {
            if !it.choices.is_empty() {
                self.problem(format!("{at}.choices"), "only a question with `answer: choice` has choices");
            }
            return;
        }
        self.count_within(format!("{at}.choices"), "choices", it.choices.len(), 2..=CHOICE_COUNT_MAX);
        let mut seen = BTreeSet::new();
        for (index, choice) in it.choices.iter().enumerate() {
            let at = format!("{at}.choices[{index}]");
            self.label_text(format!("{at}.text"), &choice.text);
            self.count_within(
                format!("{at}.points"),
                "points",
                usize::from(choice.point_count),
                0..=POINT_COUNT_MAX,
            );
            if !seen.insert(choice.point_count) {
                self.problem(format!("{at}.points"), "an earlier choice has the same points");
            }
        }
        if let Some(best) = seen.last().filter(|best| **best != it.point_count_max) {
            self.problem(
                format!("{at}.points"),
                format!("the best choice has {best} points: leave `points` out"),
            );
        }
    }

    fn contact_reasons(&mut self, at: &str, groups: &[ReasonGroup]) {
        for (index, group) in groups.iter().enumerate() {
            self.label_text(format!("{at}[{index}].topic"), &group.topic);
            if group.topic.contains('/') {
                self.problem(
                    format!("{at}[{index}].topic"),
                    "a topic has no `/`, which separates it from its reason",
                );
            }
            for (nth, reason) in group.reasons.iter().enumerate() {
                self.label_text(format!("{at}[{index}].reasons[{nth}]"), reason);
            }
        }
        let (choices, mut seen) = (ReasonGroup::choices(groups), BTreeSet::new());
        self.count_within(at.to_owned(), "reasons", choices.len(), 0..=500);
        for twice in choices.iter().filter(|it| !seen.insert(*it)) {
            self.problem(at, format!("`{twice}` is listed twice; every list ends with `other` by itself"));
        }
    }

    fn quality_terms(&mut self, path: &str, company: &Company) {
        for (index, term) in company.terms.iter().enumerate().filter(|(_, it)| it.metric.of_quality()) {
            let (at, metric) = (format!("{path}.terms[{index}]"), term.metric.as_str());
            if term.calendar_id.is_some() {
                self.problem(
                    format!("{at}.calendar"),
                    format!("{metric} counts contacts at all hours: leave it out"),
                );
            }
            if term.metric.of_evaluations() && company.evaluation_forms.is_empty() {
                self.problem(format!("{at}.metric"), format!("{metric} needs one of `evaluation_forms`"));
            }
            if term.metric == TermMetric::FirstContactResolution
                && (1..7).contains(&company.personal_day_count)
            {
                self.problem(
                    format!("{at}.metric"),
                    format!("{metric} needs `retention.personal` of at least 7d"),
                );
            }
        }
    }

    fn scorecard(&mut self, at: &str, card: &Scorecard) {
        self.label_text(format!("{at}.title"), &card.title);
        for (index, team_id) in card.teams.iter().enumerate() {
            if !self.wanted.teams.iter().any(|it| it.wanted.team_id == *team_id) {
                self.problem(format!("{at}.teams[{index}]"), format!("no team {team_id} is defined"));
            }
        }
        let pay = self.wanted.operator.wanted.pay_rules.first().map(|it| it.price.currency);
        match (card.bonus, pay) {
            (Some(bonus), _) if bonus.micros < 0 => {
                self.problem(format!("{at}.bonus"), "an amount cannot be negative")
            }
            (Some(bonus), Some(pay)) if bonus.currency != pay => {
                self.problem(
                    format!("{at}.bonus"),
                    format!("this is in {}, and agents are paid in {pay}", bonus.currency),
                );
            }
            _ => {}
        }
        self.count_within(format!("{at}.parts"), "parts", card.parts.len(), 1..=10);
        for (index, part) in card.parts.iter().enumerate() {
            let (at, counted) = (format!("{at}.parts[{index}]"), part.metric == KpiMetric::Results);
            let (floor, target) = (part.floor_hundredths, part.target_hundredths);
            self.count_within(format!("{at}.weight"), "as the weight", part.weight as usize, 1..=100);
            let less_is_better = part.metric == KpiMetric::MissedOffers;
            if floor == target || (target < floor) != less_is_better {
                let side = if less_is_better { "below" } else { "above" };
                self.problem(
                    format!("{at}.target"),
                    format!("the target of {} is {side} its floor", part.metric.as_str()),
                );
            } else if !counted && floor.max(target) as usize > WHOLE {
                self.problem(at.clone(), "a share is at most 100 %");
            }
            if counted == part.wrap_up_codes.is_empty() {
                self.problem(at, "`results` needs `wrap_up_codes`, and no other metric has them");
            }
        }
    }
}
