//! The rows of the agents fold.

use std::collections::BTreeMap;

use prost::Message;
use trunkline_model::kernel::{restored, saved};
use trunkline_model::vocabulary::{AgentId, Channel, Millis, Timestamp};
use trunkline_reporting_rules::{Account, ActivitySpan, Quarter, SpanActivity, Timesheet};
use trunkline_work::{AgentState, WorkActivity};

use super::RowError;
use super::work_v9::{self, SessionRow};

/// An agent's timesheet, and what the fold of work holds of the agent.
#[derive(Clone, PartialEq, Message)]
pub struct SheetRow {
    /// Up to store version 9.
    #[prost(uint64, tag = "1")]
    sequence: u64,
    /// Up to store version 9.
    #[prost(message, optional, tag = "2")]
    session: Option<SessionRow>,
    #[prost(message, repeated, tag = "3")]
    booked: Vec<BookedRow>,
    #[prost(string, repeated, tag = "5")]
    devices: Vec<String>,
    #[prost(message, repeated, tag = "6")]
    contact_time: Vec<BookedRow>,
    /// A saved [`AgentState`].
    #[prost(bytes = "vec", optional, tag = "7")]
    state: Option<Vec<u8>>,
}

#[derive(Clone, PartialEq, Message)]
struct BookedRow {
    #[prost(string, tag = "1")]
    activity: String,
    #[prost(string, tag = "2")]
    reason: String,
    #[prost(string, optional, tag = "3")]
    company_id: Option<String>,
    #[prost(int64, tag = "4")]
    ms: i64,
    #[prost(string, optional, tag = "5")]
    channel: Option<String>,
}

fn channel(word: &str) -> Result<Channel, RowError> {
    Channel::ALL.into_iter().find(|it| it.as_str() == word).ok_or(RowError::Field("channel"))
}

fn booked(accounts: &BTreeMap<Account, Millis>) -> Vec<BookedRow> {
    let row = |(account, ms): (&Account, &Millis)| BookedRow {
        activity: account.activity.as_str().to_owned(),
        reason: account.reason.clone(),
        company_id: account.company_id.as_ref().map(ToString::to_string),
        ms: ms.0,
        channel: account.channel.map(|it| it.to_string()),
    };
    accounts.iter().map(row).collect()
}

fn accounts(rows: Vec<BookedRow>) -> Result<BTreeMap<Account, Millis>, RowError> {
    let account = |it: BookedRow| {
        let company_id = it.company_id.map(|it| it.parse()).transpose()?;
        let channel = it.channel.as_deref().map(channel).transpose()?;
        let account = Account { activity: activity(&it.activity)?, reason: it.reason, channel, company_id };
        Ok((account, Millis(it.ms)))
    };
    rows.into_iter().map(account).collect()
}

fn activity(word: &str) -> Result<WorkActivity, RowError> {
    WorkActivity::ALL.into_iter().find(|it| it.as_str() == word).ok_or(RowError::Field("activity"))
}

impl SheetRow {
    pub fn new(sheet: &Timesheet, state: &AgentState) -> Self {
        Self {
            booked: booked(&sheet.booked),
            contact_time: booked(&sheet.contact_time),
            devices: sheet.devices.iter().map(ToString::to_string).collect(),
            state: Some(saved(state)),
            ..Self::default()
        }
    }

    pub fn decode(self, agent_id: &AgentId) -> Result<(Timesheet, AgentState), RowError> {
        let state = match self.state {
            Some(state) => restored(&state).ok_or(RowError::Field("state"))?,
            None => work_v9::agent_state(agent_id, self.sequence, self.session)?,
        };
        let sheet = Timesheet {
            booked: accounts(self.booked)?,
            contact_time: accounts(self.contact_time)?,
            devices: self.devices.iter().map(|it| it.parse()).collect::<Result<_, _>>()?,
        };
        Ok((sheet, state))
    }
}

#[derive(Clone, PartialEq, Message)]
pub struct QuarterRow {
    #[prost(message, repeated, tag = "1")]
    booked: Vec<BookedRow>,
    #[prost(message, repeated, tag = "2")]
    contact_time: Vec<BookedRow>,
    /// Empty in rows from before there were rosters.
    #[prost(message, repeated, tag = "3")]
    spans: Vec<SpanRow>,
}

#[derive(Clone, PartialEq, Message)]
struct SpanRow {
    #[prost(int64, tag = "1")]
    from: i64,
    #[prost(int64, tag = "2")]
    ms: i64,
    #[prost(string, tag = "3")]
    activity: String,
    #[prost(string, tag = "4")]
    reason: String,
}

impl From<&Quarter> for QuarterRow {
    fn from(it: &Quarter) -> Self {
        let span = |it: &ActivitySpan| {
            let (activity, reason) = match &it.activity {
                SpanActivity::Engaged => (WorkActivity::Talk, ""),
                SpanActivity::Outage => (WorkActivity::Outage, ""),
                SpanActivity::Paused(reason) => (WorkActivity::Paused, reason.as_str()),
                SpanActivity::Idle => (WorkActivity::Idle, ""),
            };
            let (activity, reason) = (activity.as_str().to_owned(), reason.to_owned());
            SpanRow { from: it.from.0, ms: it.to.since(it.from).0, activity, reason }
        };
        Self {
            booked: booked(&it.booked),
            contact_time: booked(&it.contact_time),
            spans: it.spans.iter().map(span).collect(),
        }
    }
}

impl TryFrom<QuarterRow> for Quarter {
    type Error = RowError;

    fn try_from(row: QuarterRow) -> Result<Self, RowError> {
        let span = |it: SpanRow| {
            let (from, to) = (Timestamp(it.from), Timestamp(it.from + it.ms));
            let activity = match activity(&it.activity)? {
                WorkActivity::Outage => SpanActivity::Outage,
                WorkActivity::Paused => SpanActivity::Paused(it.reason),
                WorkActivity::Idle => SpanActivity::Idle,
                _ => SpanActivity::Engaged,
            };
            Ok(ActivitySpan { from, to, activity })
        };
        let spans = row.spans.into_iter().map(span).collect::<Result<_, RowError>>()?;
        Ok(Self { booked: accounts(row.booked)?, contact_time: accounts(row.contact_time)?, spans })
    }
}
