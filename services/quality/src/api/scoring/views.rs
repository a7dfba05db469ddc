//! Evaluations and scores as responses have them.

use tonic::Status;
use trunkline_directory_api::v1 as definitions;
use trunkline_model::facts::quality::{Assessment, ErrorClass, QuestionAnswer};
use trunkline_model::vocabulary::ContactId;
use trunkline_proto::convert::quality as convert;
use trunkline_quality_api::v1 as api;
use trunkline_quality_rules::contact;
use trunkline_quality_rules::evaluations::{self, Evaluation, EvaluationState, Review, ReviewKind, Score};

use super::open_texts;
use crate::port::Port;

pub(super) fn score(it: &Score) -> api::Score {
    let number = |class| match class {
        ErrorClass::Customer => definitions::ErrorClass::Customer as i32,
        ErrorClass::Business => definitions::ErrorClass::Business as i32,
        ErrorClass::Compliance => definitions::ErrorClass::Compliance as i32,
    };
    api::Score {
        basis_points: it.value(),
        before_fatal_basis_points: it.before_fatal,
        critical_basis_points: it.critical,
        passed: it.passed,
        fatal: it.fatal,
        errors: ErrorClass::ALL
            .into_iter()
            .filter(|class| it.error(*class) == Some(true))
            .map(number)
            .collect(),
        groups: it
            .groups
            .iter()
            .map(|it| api::GroupScore { point_count: it.0, point_count_max: it.1 })
            .collect(),
    }
}

/// An evaluation in a list: without logins, answers and texts.
pub(super) fn summary(it: &Evaluation) -> api::Evaluation {
    let state = match it.state {
        EvaluationState::Assigned => api::EvaluationState::Assigned,
        EvaluationState::Submitted => api::EvaluationState::Submitted,
        EvaluationState::Released => api::EvaluationState::Released,
        EvaluationState::Appealed => api::EvaluationState::Appealed,
        EvaluationState::Cancelled => api::EvaluationState::Cancelled,
    };
    api::Evaluation {
        evaluation_id: it.evaluation_id.to_string(),
        company_id: it.company_id.to_string(),
        contact_id: it.contact_id.to_string(),
        agent_id: it.agent_id.to_string(),
        queue_id: it.queue_id.to_string(),
        ended_at_ms: it.ended_at.0,
        target: it.target.clone(),
        state: state.into(),
        score: it.score.as_ref().map(score),
        form_version: it.form_version,
        appeal_until_ms: it.appeal_until.0,
        revision: it.revision(),
        open_reviews: it.open_appeals().map(|it| review_kind(it.kind)).collect(),
        ..api::Evaluation::default()
    }
}

/// An evaluation with its form, and with its texts opened.
pub(super) async fn whole(port: &Port, mut it: Evaluation) -> Result<api::Evaluation, Status> {
    open_texts(port, it.comments_mut()).await?;
    let (form_id, version) = (it.form_id.clone(), it.form_version);
    let form = port.read(move |rows| evaluations::form(rows, &form_id, version)).await?;
    let (thread_id, recording_count) = sources(port, it.contact_id.clone()).await?;
    let summary = summary(&it);
    let (appeal, now) = (current_appeal(&it), port.context().platform.clock.now());
    let available = ReviewKind::ALL.into_iter().filter(|kind| it.admits(*kind, now).is_ok());
    let available_reviews = available.map(review_kind).collect();
    let first_answers = answers(it.assessment.answers.clone());
    // A program that knows no `reviews` takes the answers of a decided appeal, or else those of the assessment.
    if appeal.as_ref().is_none_or(|it| it.answers.is_empty()) {
        it.assessment.answers = it.answers().to_vec();
    }
    let name = |login: &str| port.person_name(login, &it.company_id);
    let notes = it.notes.into_iter().map(|(author, at, comment)| api::CoachingNote {
        author_name: name(&author),
        author,
        added_at_ms: at.0,
        comment,
    });
    let reviews = it.reviews.into_iter().map(review).map(|it| api::Review {
        appellant_name: name(&it.appellant),
        author_name: name(&it.author),
        ..it
    });
    Ok(api::Evaluation {
        thread_id,
        recording_count,
        form: form.as_ref().and_then(convert::evaluation_form),
        author: it.author,
        assessment: convert::assessment(&it.assessment),
        appeal,
        reviews: reviews.collect(),
        available_reviews,
        first_answers,
        notes: notes.collect(),
        ..summary
    })
}

pub(super) async fn for_client(port: &Port, it: Evaluation) -> Result<api::Evaluation, Status> {
    let unnamed = port
        .context()
        .with_directory(|directory, now| directory.operator(now).is_some_and(|it| it.agents_unnamed));
    whole(port, it.for_client(unnamed)).await
}

fn review_kind(kind: ReviewKind) -> i32 {
    i32::from(match kind {
        ReviewKind::AgentAppeal => api::ReviewKind::AgentAppeal,
        ReviewKind::ClientAppeal => api::ReviewKind::ClientAppeal,
        ReviewKind::Correction => api::ReviewKind::Correction,
    })
}

fn review(it: Review) -> api::Review {
    let Review { kind, raised_at, keys, grounds, appellant, decision, .. } = it;
    let decided = decision.map(|it| api::Review {
        decided_at_ms: it.decided_at.0,
        author: it.author,
        decision: it.comment,
        answers: answers(it.answers),
        changed_keys: it.changed_keys,
        previous_score: it.previous_score.as_ref().map(score),
        score: it.score.as_ref().map(score),
        ..api::Review::default()
    });
    api::Review {
        kind: review_kind(kind),
        raised_at_ms: raised_at.0,
        keys,
        grounds,
        appellant,
        ..decided.unwrap_or_default()
    }
}

/// The open appeal that is decided next, or else the latest one.
fn current_appeal(it: &Evaluation) -> Option<api::Appeal> {
    let latest = || it.reviews.iter().rfind(|it| it.kind != ReviewKind::Correction);
    let api::Review { keys, grounds, author, decision, decided_at_ms, previous_score, .. } =
        review(it.open_appeals().next().or_else(latest)?.clone());
    let answers = if decided_at_ms == 0 { Vec::new() } else { answers(it.answers().to_vec()) };
    let first_score = previous_score.or_else(|| it.score.as_ref().map(score));
    Some(api::Appeal { keys, grounds, author, decision, answers, first_score })
}

fn answers(answers: Vec<QuestionAnswer>) -> Vec<api::QuestionAnswer> {
    convert::assessment(&Assessment { answers, ..Assessment::default() }).unwrap_or_default().answers
}

/// What an evaluator reads or hears of a contact: its thread, and the number of its recordings.
pub(super) async fn sources(port: &Port, contact_id: ContactId) -> Result<(String, u32), Status> {
    let found = port.read(move |rows| contact(rows, &contact_id)).await?;
    Ok(found
        .map(|it| (it.thread_id.map(|it| it.to_string()).unwrap_or_default(), it.recording_count))
        .unwrap_or_default())
}
