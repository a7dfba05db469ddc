//! Asterisk's CDRs: `Master.csv` of cdr_csv and cdr_custom, and the `cdr` table that FreePBX exports.
//!
//! A row is one pair of channels, so a call has a row for each ring attempt and each transfer. `billsec` starts when the
//! caller's channel is answered, which a queue or an IVR does before any agent. A row is therefore a conversation only when its
//! disposition is ANSWERED and it has a destination channel.

use trunkline_model::vocabulary::{Millis, Timestamp};

use super::EXTERNAL_DIGITS;
use crate::cdr::call::{Handling, Outcome};
use crate::cdr::columns::{Column, Names};
use crate::cdr::legs::{Leg, LegKind, Link};
use crate::cdr::row::Row;
use trunkline_tables::rows::{Field, bare};
use trunkline_tables::values::RowError;

pub(super) const NAMES: Names = &[
    (Column::CallId, "uniqueid"),
    (Column::LinkedId, "linkedid"),
    (Column::Channel, "channel srcchannel source_channel"),
    (Column::PeerChannel, "dstchannel destination_channel"),
    (Column::Application, "lastapp"),
    (Column::ApplicationData, "lastdata"),
    (Column::Context, "dcontext"),
    (Column::Outcome, "disposition"),
    (Column::Caller, "src source"),
    (Column::Dialled, "dst destination"),
];

const DISPOSITIONS: [&str; 6] = ["answered", "noanswer", "busy", "failed", "congestion", "cancel"];

/// The columns of a file without a header, by the position of the row's disposition.
pub(super) fn implied_header(row: &[Field<'_>]) -> Option<String> {
    let at = |place: usize| row.get(place).map_or("", AsRef::as_ref);
    let fits = |time: usize, disposition: usize| {
        at(time).contains(':') && DISPOSITIONS.contains(&bare(at(disposition)).as_str())
    };
    let (channels, lengths) =
        ("channel dstchannel lastapp lastdata", "duration billsec disposition amaflags");
    if fits(9, 14) {
        // cdr_csv appends uniqueid, userfield and the last three columns by separate settings.
        let has_id = created_at(at(16)).is_some();
        let rest = match row.len() {
            17 if !has_id => "userfield",
            19 if created_at(at(17)).is_some() => "peeraccount linkedid sequence",
            20 if has_id => "uniqueid peeraccount linkedid sequence",
            20 => "userfield peeraccount linkedid sequence",
            21.. => "uniqueid userfield peeraccount linkedid sequence",
            _ => "uniqueid userfield",
        };
        Some(format!("accountcode src dst dcontext clid {channels} start answer end {lengths} {rest}"))
    } else if fits(8, 13) {
        Some(format!(
            "clid src dst dcontext {channels} start answer end {lengths} accountcode uniqueid userfield"
        ))
    } else if fits(0, 11) {
        Some(format!("calldate clid src dst dcontext {channels} {lengths} accountcode uniqueid userfield"))
    } else {
        None
    }
}

pub(super) fn leg(row: &Row<'_>) -> Result<Leg, RowError> {
    let (id, channel, peer) =
        (row.text(Column::CallId), row.text(Column::Channel), row.text(Column::PeerChannel));
    let (data, dialled) = (row.text(Column::ApplicationData), row.text(Column::Dialled));
    let application = bare(row.text(Column::Application));
    let disposition = bare(row.text(Column::Outcome));
    if row.header.has(Column::Outcome) && !DISPOSITIONS.contains(&disposition.as_str()) {
        let found = row.text(Column::Outcome);
        return Err(
            format!("disposition: expected ANSWERED, NO ANSWER, BUSY or FAILED, found `{found}`").into()
        );
    }
    let mut timing = row.timing(created_at(id))?;
    // A later row of a channel may repeat the channel's first answer.
    if timing.answer.is_some() && timing.answer < timing.start {
        timing.answer = timing.start;
        timing.billsec = timing.billsec.min(timing.duration.or(timing.billsec));
    }
    let queue = match row.text(Column::Queue) {
        "" if application == "queue" => data.split([',', '|']).next().unwrap_or_default().to_lowercase(),
        named => named.to_owned(),
    };
    let local = channel.starts_with("Local/");
    let external = application == "dial" && dials_out(dialled, data);
    let from_phone =
        row.text(Column::Context).starts_with("from-internal") || is_extension(endpoint(channel));
    let outbound = external && !local && from_phone;
    let answered = disposition == "answered" || disposition.is_empty();
    let (kind, segment) = if answered && !peer.is_empty() && timing.talk_time() != Some(Millis::ZERO) {
        let agent = match row.text(Column::Agent) {
            // The peer of an external call is the trunk, so the agent is at the other end.
            "" if external && (local || outbound) => endpoint(channel),
            "" => endpoint(peer),
            named => named,
        };
        let (agent, result) = (agent.to_owned(), row.text(Column::Result).to_owned());
        let handling = Handling { agent, result, endpoint: true, ..Handling::default() };
        (LegKind::Channel, timing.answered(&queue, handling)?)
    } else {
        let mut segment = timing.unanswered(&queue, Outcome::Abandoned)?;
        if application == "voicemail" {
            segment.wait = Millis::ZERO;
        }
        let wanted_agent =
            ["", "queue", "dial", "voicemail"].contains(&application.as_str()) || !peer.is_empty();
        (if answered && !wanted_agent { LegKind::Ivr } else { LegKind::Channel }, segment)
    };
    let linked = row.text(Column::LinkedId);
    let customer = if outbound { dialled } else { row.text(Column::Caller) };
    let mut leg =
        Leg { kind, outbound, ..Leg::new(if linked.is_empty() { id } else { linked }, customer, segment) };
    if leg.segment.handling().is_some() {
        peer.clone_into(&mut leg.answered_channel);
    }
    // The two halves of a Local channel have different ids, and end in `;1` and `;2`.
    leg.channel = channel.strip_suffix(";2").or(channel.strip_suffix(",2")).unwrap_or_default().to_owned();
    leg.peer = peer.strip_suffix(";1").or(peer.strip_suffix(",1")).unwrap_or_default().to_owned();
    let halves = [channel.strip_suffix(";1").unwrap_or_default(), &leg.channel, &leg.peer];
    let mut links: Vec<Link> = halves.into_iter().filter_map(Link::channel).collect();
    if leg.links.is_empty() {
        links.extend(Link::channel(channel));
    }
    leg.links.extend(links);
    Ok(leg)
}

/// The Unix time in a uniqueid such as `1700000100.42` or `pbx1-1700000100.42`.
fn created_at(id: &str) -> Option<Timestamp> {
    let (seconds, _) = id.rsplit('-').next()?.split_once('.')?;
    seconds.parse::<u32>().ok().filter(|_| seconds.len() == 10).map(|it| Timestamp(i64::from(it) * 1_000))
}

/// `201` of `PJSIP/201-0000002a` and of `Local/201@from-queue-00000005;1`.
fn endpoint(channel: &str) -> &str {
    let name = channel.split_once('/').map_or(channel, |(_, name)| name);
    name.split_once('@').or_else(|| name.rsplit_once('-')).map_or(name, |(name, _)| name)
}

fn is_extension(name: &str) -> bool {
    (1..EXTERNAL_DIGITS).contains(&name.len()) && name.bytes().all(|it| it.is_ascii_digit())
}

/// Whether the arguments of Dial pass the dialled number on, as they do for a trunk.
fn dials_out(dialled: &str, data: &str) -> bool {
    let tail = dialled.len().checked_sub(EXTERNAL_DIGITS).and_then(|from| dialled.get(from..));
    tail.is_some_and(|tail| tail.bytes().all(|it| it.is_ascii_digit()) && data.contains(tail))
}
