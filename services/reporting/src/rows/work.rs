//! The rows of the agents' work for a contact: slices, notes and the answers to scripts.

use prost::Message;
use trunkline_model::vocabulary::{AgentId, OfferId, Timestamp};
use trunkline_reporting_rules::{Annotations, ContactWork, OfferWork, SavedAnswers};
use trunkline_work::{Share, WorkActivity, WorkSlice};

use super::RowError;

#[derive(Clone, PartialEq, Message)]
pub(super) struct WorkRow {
    #[prost(message, repeated, tag = "1")]
    offers: Vec<OfferRow>,
    #[prost(message, repeated, tag = "2")]
    annotations: Vec<AnnotationsRow>,
}

#[derive(Clone, PartialEq, Message)]
struct OfferRow {
    #[prost(string, tag = "1")]
    agent_id: String,
    #[prost(string, tag = "2")]
    offer_id: String,
    #[prost(string, tag = "3")]
    queue_id: String,
    #[prost(string, optional, tag = "4")]
    session_id: Option<String>,
    #[prost(message, repeated, tag = "5")]
    slices: Vec<SliceRow>,
    #[prost(int64, optional, tag = "6")]
    accepted_at: Option<i64>,
    #[prost(int64, optional, tag = "7")]
    joined_at: Option<i64>,
    #[prost(int64, optional, tag = "8")]
    left_at: Option<i64>,
    #[prost(int64, optional, tag = "9")]
    ended_at: Option<i64>,
    #[prost(string, tag = "10")]
    wrap_up_code: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Message)]
struct SliceRow {
    /// From the end of the slice before it; of the first, from the epoch.
    #[prost(sint64, tag = "1")]
    gap_ms: i64,
    #[prost(int64, tag = "2")]
    ms: i64,
    /// The position in [`WorkActivity::ALL`].
    #[prost(uint32, tag = "3")]
    activity: u32,
    #[prost(uint32, tag = "4")]
    at_once: u32,
    #[prost(uint32, tag = "5")]
    place: u32,
}

#[derive(Clone, PartialEq, Message)]
struct AnnotationsRow {
    #[prost(string, tag = "1")]
    agent_id: String,
    #[prost(string, tag = "2")]
    offer_id: String,
    #[prost(message, repeated, tag = "3")]
    notes: Vec<NoteRow>,
    #[prost(message, repeated, tag = "4")]
    answers: Vec<AnswersRow>,
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct NoteRow {
    #[prost(int64, tag = "1")]
    noted_at: i64,
    #[prost(string, tag = "2")]
    text: String,
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct AnswersRow {
    #[prost(string, tag = "1")]
    script_id: String,
    #[prost(int64, tag = "2")]
    saved_at: i64,
    #[prost(string, tag = "3")]
    page: String,
    #[prost(string, tag = "4")]
    answers: String,
}

impl From<&ContactWork> for WorkRow {
    fn from(it: &ContactWork) -> Self {
        Self {
            offers: it.offers.iter().map(offer_row).collect(),
            annotations: it.annotations.iter().map(annotations_row).collect(),
        }
    }
}

impl TryFrom<WorkRow> for ContactWork {
    type Error = RowError;

    fn try_from(row: WorkRow) -> Result<Self, RowError> {
        let mut work = Self::default();
        for it in row.offers {
            work.offers.insert((it.agent_id.parse()?, it.offer_id.parse()?), offer(it)?);
        }
        for it in row.annotations {
            let key = (it.agent_id.parse()?, it.offer_id.parse()?);
            work.annotations.insert(key, annotations(it.notes, it.answers)?);
        }
        Ok(work)
    }
}

fn offer_row(((agent_id, offer_id), it): (&(AgentId, OfferId), &OfferWork)) -> OfferRow {
    let mut end = Timestamp(0);
    let slice = |it: &WorkSlice| SliceRow {
        gap_ms: it.from.0 - std::mem::replace(&mut end, it.to).0,
        ms: it.contact_ms().0,
        activity: it.activity as u32,
        at_once: it.share.at_once,
        place: it.share.place,
    };
    OfferRow {
        agent_id: agent_id.to_string(),
        offer_id: offer_id.to_string(),
        queue_id: it.queue_id.to_string(),
        session_id: it.session_id.as_ref().map(ToString::to_string),
        slices: it.slices.iter().map(slice).collect(),
        accepted_at: it.accepted_at.map(|at| at.0),
        joined_at: it.joined_at.map(|at| at.0),
        left_at: it.left_at.map(|at| at.0),
        ended_at: it.ended_at.map(|at| at.0),
        wrap_up_code: it.wrap_up_code.clone(),
    }
}

fn offer(row: OfferRow) -> Result<OfferWork, RowError> {
    let mut slices: Vec<WorkSlice> = Vec::new();
    for SliceRow { gap_ms, ms, activity, at_once, place } in row.slices {
        let from = Timestamp(slices.last().map_or(0, |it| it.to.0) + gap_ms);
        let activity = *WorkActivity::ALL.get(activity as usize).ok_or(RowError::Field("activity"))?;
        slices.push(WorkSlice {
            from,
            to: Timestamp(from.0 + ms),
            activity,
            share: Share { at_once, place },
        });
    }
    Ok(OfferWork {
        queue_id: row.queue_id.parse()?,
        session_id: row.session_id.map(|it| it.parse()).transpose()?,
        slices,
        accepted_at: row.accepted_at.map(Timestamp),
        joined_at: row.joined_at.map(Timestamp),
        left_at: row.left_at.map(Timestamp),
        ended_at: row.ended_at.map(Timestamp),
        wrap_up_code: row.wrap_up_code,
    })
}

fn annotations_row(((agent_id, offer_id), it): (&(AgentId, OfferId), &Annotations)) -> AnnotationsRow {
    let answers = it.answers.iter().map(|(script_id, it)| AnswersRow {
        script_id: script_id.to_string(),
        saved_at: it.saved_at.0,
        page: it.page.clone(),
        answers: it.answers.clone(),
    });
    AnnotationsRow {
        agent_id: agent_id.to_string(),
        offer_id: offer_id.to_string(),
        notes: it.notes.iter().map(|(at, text)| NoteRow { noted_at: at.0, text: text.clone() }).collect(),
        answers: answers.collect(),
    }
}

pub(super) fn annotations(notes: Vec<NoteRow>, answers: Vec<AnswersRow>) -> Result<Annotations, RowError> {
    let answer = |it: AnswersRow| {
        let saved = SavedAnswers { saved_at: Timestamp(it.saved_at), page: it.page, answers: it.answers };
        Ok((it.script_id.parse()?, saved))
    };
    Ok(Annotations {
        notes: notes.into_iter().map(|it| (Timestamp(it.noted_at), it.text)).collect(),
        answers: answers.into_iter().map(answer).collect::<Result<_, RowError>>()?,
    })
}
