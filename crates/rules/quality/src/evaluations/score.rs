//! What answers to a form amount to. The arithmetic is exact, and rounds once.

use trunkline_model::facts::quality::{
    AnswerKind, ErrorClass, EvaluationForm, EvaluationQuestion, QuestionAnswer,
};

use crate::Rejection;

/// The score of some answers, in hundredths of a percent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Score {
    /// The score without the rule for fatal errors; `None` when no question applies.
    pub before_fatal: Option<u32>,
    /// The share of the points of critical questions, without weights.
    pub critical: Option<u32>,
    /// Whether the exact score reaches the pass mark.
    pub passed: bool,
    /// Whether a fatal question has less than its best answer.
    pub fatal: bool,
    /// The class of each critical question that applies, and whether the question failed.
    pub classes: Vec<(ErrorClass, bool)>,
    /// The points earned and possible in each group.
    pub groups: Vec<(u32, u32)>,
}

trunkline_model::saved_records! {
    Score { before_fatal, critical, passed, fatal, classes, groups }
}

impl Score {
    /// Scores answers that [`checked`] has passed. A question without points leaves numerator and denominator.
    pub fn of(form: &EvaluationForm, answers: &[QuestionAnswer]) -> Self {
        let (mut groups, mut classes, mut fatal, mut critical) = (Vec::new(), Vec::new(), false, (0, 0));
        // The sum of weight × points, or of weight × points / possible, as a fraction; and what it is divided by.
        let (mut sum, mut whole) = ((0_u128, 1_u128), 0_u128);
        for group in &form.groups {
            let (mut earned, mut possible) = (0, 0);
            for question in &group.questions {
                let Some(points) = points(answers, &question.key).map(u32::from) else { continue };
                let best = u32::from(question.point_count_max);
                (earned, possible) = (earned + points, possible + best);
                fatal |= question.fatal && points < best;
                if let Some(class) = question.critical {
                    classes.push((class, points < best));
                    critical = (critical.0 + u128::from(points), critical.1 + u128::from(best));
                }
            }
            groups.push((earned, possible));
            let [weight, earned, possible] = [group.weight, earned, possible].map(u128::from);
            if form.shares && possible > 0 {
                (sum, whole) =
                    ((sum.0 * possible + weight * earned * sum.1, sum.1 * possible), whole + weight);
            } else if !form.shares {
                (sum.0, whole) = (sum.0 + weight * earned, whole + weight * possible);
            }
        }
        let (above, below) = (sum.0, sum.1 * whole);
        let passed = below > 0 && !fatal && above * 10_000 >= below * u128::from(form.pass_basis_points);
        let (before_fatal, critical) = (basis_points(above, below), basis_points(critical.0, critical.1));
        Self { before_fatal, critical, passed, fatal, classes, groups }
    }

    /// The score that counts; `None` when no question applies, which is not zero.
    pub fn value(&self) -> Option<u32> {
        self.before_fatal.map(|it| if self.fatal { 0 } else { it })
    }

    /// Whether there is a critical error of a class; `None` when no question of that class applies.
    pub fn error(&self, class: ErrorClass) -> Option<bool> {
        self.classes.iter().filter(|it| it.0 == class).map(|it| it.1).max()
    }
}

/// A share in hundredths of a percent, rounded half-up; `None` of nothing.
pub(crate) fn basis_points(above: impl Into<u128>, below: impl Into<u128>) -> Option<u32> {
    let (above, below) = (above.into(), below.into());
    u32::try_from((above * 20_000 + below).checked_div(2 * below)?).ok()
}

pub(super) fn points(answers: &[QuestionAnswer], key: &str) -> Option<u16> {
    answers.iter().find(|it| it.key == key)?.point_count
}

/// The questions that are asked after some answers: those without a condition, and those whose condition holds.
pub fn asked<'a>(form: &'a EvaluationForm, answers: &[QuestionAnswer]) -> Vec<&'a EvaluationQuestion> {
    let mut asked: Vec<&EvaluationQuestion> = Vec::new();
    for question in form.questions() {
        let said_yes = |it: &&EvaluationQuestion| {
            Some((points(answers, &it.key)? > 0) == (it.answer == AnswerKind::Yes))
        };
        let said = asked.iter().find(|it| it.key == question.condition_key).and_then(said_yes);
        if question.condition_key.is_empty() || said == Some(question.condition_yes) {
            asked.push(question);
        }
    }
    asked
}

/// The answers to the questions that are asked, in the form's order. With `complete`, each of those needs one.
///
/// # Errors
/// For the first answer that is missing, repeated, or impossible for its question.
pub fn checked(
    form: &EvaluationForm,
    answers: &[QuestionAnswer],
    complete: bool,
) -> Result<Vec<QuestionAnswer>, Rejection> {
    for (index, answer) in answers.iter().enumerate() {
        let refuse = |reason: String| Err(Rejection::answer(&answer.key, reason));
        let Some(question) = form.questions().find(|it| it.key == answer.key) else {
            return refuse("the form has no such question".to_owned());
        };
        if answers[..index].iter().any(|it| it.key == answer.key) {
            return refuse("it is answered twice".to_owned());
        }
        if let Some(reason) = impossible(question, answer.point_count) {
            return refuse(reason);
        }
    }
    let answer = |question: &EvaluationQuestion| match answers.iter().find(|it| it.key == question.key) {
        None if complete => Some(Err(Rejection::answer(&question.key, "it has no answer"))),
        answer => answer.cloned().map(Ok),
    };
    asked(form, answers).into_iter().filter_map(answer).collect()
}

/// The answers that still fit a form that was edited after they were given, as [`checked`] returns them.
pub fn fitting(form: &EvaluationForm, answers: &[QuestionAnswer]) -> Vec<QuestionAnswer> {
    let possible = |question: &EvaluationQuestion| {
        let answer = answers.iter().find(|it| it.key == question.key)?;
        impossible(question, answer.point_count).is_none().then(|| answer.clone())
    };
    let answers: Vec<QuestionAnswer> = form.questions().filter_map(possible).collect();
    asked(form, &answers).into_iter().filter_map(possible).collect()
}

/// Why a question cannot have an answer; `None` when it can.
fn impossible(question: &EvaluationQuestion, point_count: Option<u16>) -> Option<String> {
    let best = question.point_count_max;
    match (point_count, question.answer) {
        (None, _) if !question.optional => Some("N/A is not allowed".to_owned()),
        (Some(points), AnswerKind::Scale) if points > best => Some(format!("expected 0 to {best} points")),
        (Some(points), AnswerKind::Choice) if !question.choices.iter().any(|it| it.point_count == points) => {
            Some(format!("no choice has {points} points"))
        }
        (Some(points), AnswerKind::Yes | AnswerKind::No) if points != 0 && points != best => {
            Some(format!("expected 0 or {best} points"))
        }
        _ => None,
    }
}
