//! Folds the requests for ratings, and the ratings. After a move they may be in different cells, and so come in any order.

use trunkline_model::facts::{ContactFact, Recorded};
use trunkline_model::vocabulary::Timestamp;

use crate::case_lists::relist;
use crate::index::Index;
use crate::records::SurveyRecord;
use crate::rows::{RowsMut, key, read, write};

pub(super) fn fold_survey(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<ContactFact>) {
    let (thread_id, due_at, rating) = match fact {
        ContactFact::RatingRequested { thread_id, due_at, .. } => (thread_id, *due_at, None),
        ContactFact::RatingGiven { thread_id, rating, .. } => (thread_id, None, Some(*rating)),
        _ => return,
    };
    let (contact_id, at, index) = (fact.contact_id(), meta.occurred_at, Index(&*rows));
    let mut survey = SurveyRecord {
        contact_id: contact_id.clone(),
        thread_id: thread_id.clone(),
        ended_at: at,
        due_at,
        rating,
    };
    if let Some(known) = index.survey(contact_id) {
        survey.ended_at = at.min(known.ended_at);
        survey.due_at = due_at.and(known.due_at);
        survey.rating = rating.or(known.rating);
    }
    // A contact's first fact about its survey has the time of its end. A cell's own facts come in their order.
    let newest = index.last_survey(thread_id).is_none_or(|it| it.ended_at <= survey.ended_at);
    write(rows, &key::survey(contact_id), &survey);
    if newest {
        write(rows, &key::last_survey(thread_id), contact_id);
    }
    if due_at.is_none() && rating.is_none() {
        let asked_at = read::<Timestamp>(&*rows, &key::last_asked(thread_id)).map_or(at, |it| it.max(at));
        write(rows, &key::last_asked(thread_id), &asked_at);
    }
    relist(rows, thread_id);
}
