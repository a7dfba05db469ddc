//! FreeSWITCH's CDRs: mod_cdr_csv, mod_json_cdr, and the variables and events of mod_callcenter.
//!
//! A record is one channel. The caller's leg names the agent's leg in `bleg_uuid`.

use trunkline_model::vocabulary::Millis;

use super::EXTERNAL_DIGITS;
use crate::cdr::call::{Handling, Outcome};
use crate::cdr::columns::{Column, Names};
use crate::cdr::legs::{Leg, LegKind, Link};
use crate::cdr::row::Row;
use trunkline_tables::rows::{Field, bare};
use trunkline_tables::values::RowError;

pub(super) const NAMES: Names = &[
    (Column::CallId, "uuid xml_cdr_uuid cc_member_session_uuid"),
    (Column::LinkedId, "cc_member_session_uuid originating_leg_uuid call_uuid"),
    (Column::PeerChannel, "bleg_uuid last_bridge_to"),
    (Column::Start, "start_epoch start_stamp"),
    (Column::QueuedAt, "cc_queue_joined_epoch cc_member_joined_time"),
    (Column::AcdAnsweredAt, "cc_queue_answered_epoch cc_agent_answered_time"),
    (Column::AnsweredAt, "answer_epoch answer_stamp"),
    (Column::End, "cc_member_leaving_time end_epoch end_stamp"),
    (Column::Hold, "hold_accum_seconds hold"),
    (Column::Queue, "cc_queue queue"),
    (Column::Agent, "cc_agent agent"),
    (Column::Caller, "cc_member_cid_number caller_id_number caller_caller_id_number sip_from_user"),
    (Column::Dialled, "destination_number caller_destination_number sip_to_user"),
    (Column::Application, "last_app"),
    // `direction` is that of the channel, not of the call, and `status` is no outcome.
    (Column::Direction, ""),
    (Column::Outcome, ""),
];

/// The columns of the default template of mod_cdr_csv, which writes no header.
pub(super) fn implied_header(row: &[Field<'_>]) -> Option<String> {
    let [_, _, _, _, start, _, end, duration, billsec, cause, _, ..] = row else { return None };
    let number = |it: &str| it.parse::<u32>().is_ok();
    let is_cause = !cause.is_empty() && cause.bytes().all(|it| it.is_ascii_uppercase() || it == b'_');
    let names = "caller_id_name caller_id_number destination_number context start_stamp answer_stamp end_stamp duration \
                 billsec hangup_cause uuid bleg_uuid accountcode read_codec write_codec";
    (start.contains(':') && end.contains(':') && number(duration) && number(billsec) && is_cause)
        .then(|| names.to_owned())
}

pub(super) fn leg(row: &Row<'_>) -> Result<Leg, RowError> {
    let mut timing = row.timing(None)?;
    let queued = row.time(Column::QueuedAt, None)?.is_some();
    if queued {
        // mod_callcenter answers the caller's channel, so the channel's own lengths include the wait.
        timing.answer = row.time(Column::AcdAnsweredAt, timing.start)?;
        (timing.billsec, timing.duration) = (None, None);
    }
    let never_answered = timing.answer.is_none() && (queued || row.header.has(Column::AnsweredAt));
    let (queue, peer) = (row.text(Column::Queue), row.text(Column::PeerChannel));
    let application = bare(row.text(Column::Application));
    let bridged =
        queued || !peer.is_empty() || !["voicemail", "ivr", "playback"].contains(&application.as_str());
    let segment = if never_answered || timing.billsec == Some(Millis::ZERO) || !bridged {
        timing.unanswered(queue, Outcome::Abandoned)?
    } else {
        // billsec includes hold.
        let hold = timing.hold.unwrap_or_default();
        timing.talk = timing.talk.or(timing.billsec.map(|it| (it - hold).max(Millis::ZERO)));
        let named = row.text(Column::Agent);
        // An external number names no agent, and must not become part of an id.
        let extension = Some(row.text(Column::Dialled)).filter(|it| it.len() < EXTERNAL_DIGITS);
        let agent = if named.is_empty() { extension.unwrap_or_default() } else { named }.to_owned();
        let result = row.text(Column::Result).to_owned();
        timing
            .answered(queue, Handling { agent, endpoint: named.is_empty(), result, ..Handling::default() })?
    };
    let id = row.text(Column::CallId);
    let mut leg = Leg::new(id, row.text(Column::Caller), segment);
    leg.kind = if bridged || application == "voicemail" { LegKind::Channel } else { LegKind::Ivr };
    (leg.channel, leg.peer) = (id.to_owned(), peer.to_owned());
    leg.links.extend([peer, row.text(Column::LinkedId)].into_iter().filter_map(Link::id));
    Ok(leg)
}
