//! The rows of the contacts fold.

use prost::Message;
use trunkline_model::facts::{About, CompletionResult};
use trunkline_model::kernel::{restored, saved};
use trunkline_model::vocabulary::{ContactEndCause, Millis, Party, PhoneNumber, Timestamp};
use trunkline_proto::contacts::v1 as wire;
use trunkline_proto::convert;
use trunkline_reporting_rules::{
    CallerTimes, ContactEnd, ContactRecord, LeftVoicemail, MessageHistory, PromisedCallback,
};

use super::RowError;
use super::contact_v6::{self, ConversationRow, VisitRow};

#[derive(Clone, PartialEq, Message)]
pub struct ContactRow {
    #[prost(string, tag = "1")]
    contact_id: String,
    #[prost(uint64, tag = "2")]
    sequence: u64,
    #[prost(string, optional, tag = "3")]
    company_id: Option<String>,
    #[prost(string, optional, tag = "4")]
    pub caller: Option<String>,
    #[prost(string, optional, tag = "17")]
    pub callback_number: Option<String>,
    #[prost(string, optional, tag = "5")]
    dialled: Option<String>,
    #[prost(string, tag = "6")]
    sip_call_id: String,
    #[prost(int64, tag = "7")]
    pub arrived_at: i64,
    #[prost(message, repeated, tag = "8")]
    visits: Vec<VisitRow>,
    #[prost(string, repeated, tag = "9")]
    offers: Vec<String>,
    #[prost(message, repeated, tag = "10")]
    conversations: Vec<ConversationRow>,
    #[prost(message, optional, tag = "11")]
    end: Option<EndRow>,
    #[prost(bool, tag = "12")]
    called_back: bool,
    #[prost(message, optional, tag = "13")]
    about: Option<wire::About>,
    #[prost(message, optional, tag = "14")]
    promised: Option<PromisedRow>,
    #[prost(message, optional, tag = "15")]
    voicemail: Option<VoicemailRow>,
    /// The channel and the history in their `Saved` form. Empty before version 7, which no longer writes `visits`,
    /// `conversations` and `called_back`.
    #[prost(bytes = "vec", tag = "16")]
    history: Vec<u8>,
    /// The messages in their `Saved` form; empty without any, as before version 8.
    #[prost(bytes = "vec", tag = "30")]
    messages: Vec<u8>,
    #[prost(string, optional, tag = "31")]
    completion_result: Option<String>,
    /// In their `Saved` form; empty without any.
    #[prost(bytes = "vec", tag = "32")]
    delayed_replies: Vec<u8>,
    /// In their `Saved` form; empty without any.
    #[prost(bytes = "vec", tag = "33")]
    caller_times: Vec<u8>,
}

#[derive(Clone, PartialEq, Message)]
struct PromisedRow {
    #[prost(int64, tag = "1")]
    due_at: i64,
    #[prost(string, tag = "2")]
    agent_id: String,
    #[prost(uint32, tag = "3")]
    attempt_count: u32,
    #[prost(string, optional, tag = "4")]
    queue_id: Option<String>,
}

#[derive(Clone, PartialEq, Message)]
struct VoicemailRow {
    #[prost(int64, tag = "1")]
    left_at: i64,
    #[prost(string, optional, tag = "2")]
    queue_id: Option<String>,
    #[prost(string, tag = "3")]
    node_id: String,
    #[prost(int64, tag = "4")]
    recorded_ms: i64,
    #[prost(uint64, tag = "5")]
    byte_count: u64,
    #[prost(string, tag = "6")]
    sha256: String,
}

#[derive(Clone, PartialEq, Message)]
struct EndRow {
    #[prost(int64, tag = "1")]
    at: i64,
    #[prost(string, tag = "2")]
    cause: String,
    #[prost(string, tag = "3")]
    by: String,
    #[prost(uint32, optional, tag = "4")]
    sip_status: Option<u32>,
}

pub fn party_word(party: Party) -> &'static str {
    match party {
        Party::Caller => "caller",
        Party::Agent => "agent",
        Party::System => "system",
        Party::Outside => "outside",
    }
}

impl From<&ContactRecord> for ContactRow {
    fn from(it: &ContactRecord) -> Self {
        let number = |it: &Option<PhoneNumber>| it.as_ref().map(|it| it.reveal().to_owned());
        Self {
            contact_id: it.contact_id.to_string(),
            sequence: it.sequence,
            company_id: it.company_id.as_ref().map(ToString::to_string),
            caller: number(&it.caller),
            callback_number: number(&it.callback_number),
            dialled: number(&it.dialled),
            sip_call_id: it.sip_call_id.clone(),
            arrived_at: it.arrived_at.0,
            called_back: false,
            history: saved(&(it.channel, it.history.clone())),
            messages: if it.messages == MessageHistory::default() { Vec::new() } else { saved(&it.messages) },
            delayed_replies: if it.delayed_replies.is_empty() {
                Vec::new()
            } else {
                saved(&it.delayed_replies)
            },
            caller_times: if it.caller_times == CallerTimes::default() {
                Vec::new()
            } else {
                saved(&it.caller_times)
            },
            completion_result: it.completion_result.map(|it| it.as_str().to_owned()),
            about: it.about.as_ref().and_then(convert::about),
            promised: it.promised.as_ref().map(|it| PromisedRow {
                due_at: it.due_at.0,
                agent_id: it.agent_id.as_ref().map(ToString::to_string).unwrap_or_default(),
                attempt_count: it.attempt_count,
                queue_id: it.queue_id.as_ref().map(ToString::to_string),
            }),
            visits: Vec::new(),
            offers: it.offers.iter().map(ToString::to_string).collect(),
            conversations: Vec::new(),
            voicemail: it.voicemail.as_ref().map(|it| VoicemailRow {
                left_at: it.left_at.0,
                queue_id: it.queue_id.as_ref().map(ToString::to_string),
                node_id: it.node_id.to_string(),
                recorded_ms: it.recorded_ms.0,
                byte_count: it.byte_count,
                sha256: it.sha256.clone(),
            }),
            end: it.end.as_ref().map(|end| EndRow {
                at: end.at.0,
                cause: end.cause.as_str().to_owned(),
                by: party_word(end.by).to_owned(),
                sip_status: end.sip_status.map(u32::from),
            }),
        }
    }
}

impl TryFrom<ContactRow> for ContactRecord {
    type Error = RowError;

    fn try_from(row: ContactRow) -> Result<Self, RowError> {
        let number = |it: Option<String>| {
            it.map(|it| PhoneNumber::stored(&it)).transpose().map_err(|_| RowError::Field("number"))
        };
        let result = |word: String| {
            let known = CompletionResult::ALL.into_iter().find(|it| it.as_str() == word);
            known.ok_or(RowError::Field("completion result"))
        };
        let about: Option<About> =
            row.about.map(convert::read_about).transpose().map_err(|_| RowError::Field("about"))?;
        let (channel, history) = if row.history.is_empty() {
            let channel = about.as_ref().map(|it| it.channel).unwrap_or_default();
            (channel, contact_v6::history(row.called_back, &row.visits, &row.conversations)?)
        } else {
            restored(&row.history).ok_or(RowError::Field("history"))?
        };
        Ok(Self {
            contact_id: row.contact_id.parse()?,
            sequence: row.sequence,
            company_id: row.company_id.map(|it| it.parse()).transpose()?,
            caller: number(row.caller)?,
            callback_number: number(row.callback_number)?,
            dialled: number(row.dialled)?,
            sip_call_id: row.sip_call_id,
            arrived_at: Timestamp(row.arrived_at),
            channel,
            about,
            promised: row.promised.map(PromisedCallback::try_from).transpose()?,
            history,
            messages: match row.messages.as_slice() {
                [] => MessageHistory::default(),
                bytes => restored(bytes).ok_or(RowError::Field("messages"))?,
            },
            delayed_replies: match row.delayed_replies.as_slice() {
                [] => Vec::new(),
                bytes => restored(bytes).ok_or(RowError::Field("delayed_replies"))?,
            },
            caller_times: match row.caller_times.as_slice() {
                [] => CallerTimes::default(),
                bytes => restored(bytes).ok_or(RowError::Field("caller_times"))?,
            },
            completion_result: row.completion_result.map(result).transpose()?,
            offers: row.offers.iter().map(|it| it.parse()).collect::<Result<_, _>>()?,
            voicemail: row.voicemail.map(LeftVoicemail::try_from).transpose()?,
            end: row.end.map(ContactEnd::try_from).transpose()?,
        })
    }
}

impl TryFrom<PromisedRow> for PromisedCallback {
    type Error = RowError;

    fn try_from(row: PromisedRow) -> Result<Self, RowError> {
        let agent_id = (!row.agent_id.is_empty()).then(|| row.agent_id.parse()).transpose()?;
        let queue_id = row.queue_id.map(|it| it.parse()).transpose()?;
        Ok(Self { due_at: Timestamp(row.due_at), agent_id, queue_id, attempt_count: row.attempt_count })
    }
}

impl TryFrom<VoicemailRow> for LeftVoicemail {
    type Error = RowError;

    fn try_from(row: VoicemailRow) -> Result<Self, RowError> {
        Ok(Self {
            left_at: Timestamp(row.left_at),
            queue_id: row.queue_id.map(|it| it.parse()).transpose()?,
            node_id: row.node_id.parse()?,
            recorded_ms: Millis(row.recorded_ms),
            byte_count: row.byte_count,
            sha256: row.sha256,
        })
    }
}

impl TryFrom<EndRow> for ContactEnd {
    type Error = RowError;

    fn try_from(row: EndRow) -> Result<Self, RowError> {
        let cause = ContactEndCause::ALL.into_iter().find(|it| it.as_str() == row.cause);
        let by = [Party::Caller, Party::Agent, Party::System, Party::Outside]
            .into_iter()
            .find(|it| party_word(*it) == row.by);
        let sip_status = row.sip_status.map(u16::try_from).transpose();
        Ok(Self {
            at: Timestamp(row.at),
            cause: cause.ok_or(RowError::Field("cause"))?,
            by: by.ok_or(RowError::Field("party"))?,
            sip_status: sip_status.map_err(|_| RowError::Field("SIP status"))?,
        })
    }
}
