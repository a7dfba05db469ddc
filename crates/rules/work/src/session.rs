//! A session as a whole, for contracts that charge signed-in time.

use crate::slice::{WorkActivity, WorkSlice};
use crate::work::{Mark, Work};
use trunkline_model::vocabulary::{AgentId, SessionId};

/// An agent's time from sign-in to sign-out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Session {
    pub agent_id: AgentId,
    pub session_id: SessionId,
    /// The sign-in; `None` if the log has only the sign-out.
    pub began: Option<Mark>,
    /// The sign-out, or the next sign-in; `None` while the session goes on.
    pub ended: Option<Mark>,
    /// Whether a sign-out ended it.
    pub signed_out: bool,
    /// In order, without gap or overlap: idle, paused, outage, and talk for all work on contacts that the agent accepted.
    pub slices: Vec<WorkSlice>,
    /// Trace context of the last fact.
    pub traceparent: String,
}

/// A session that is not finished: it goes on, or some of its work waits for the contacts log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct OpenSession {
    pub session: Session,
    pub open_work_count: u32,
}

impl Session {
    /// Takes over the outages of work that had a share of the session.
    pub(crate) fn take_outages(&mut self, work: &Work) {
        let outage =
            |it: &&WorkSlice| it.activity == WorkActivity::Outage && it.share.place < it.share.at_once;
        for outage in work.slices.iter().filter(outage) {
            for slice in std::mem::take(&mut self.slices) {
                let parts = [
                    slice.within(slice.from, outage.from),
                    slice
                        .within(outage.from, outage.to)
                        .map(|it| WorkSlice { activity: outage.activity, ..it }),
                    slice.within(outage.to, slice.to),
                ];
                parts.into_iter().flatten().for_each(|it| it.append_to(&mut self.slices));
            }
        }
    }
}

trunkline_model::saved_records! {
    Session { agent_id, session_id, began, ended, signed_out, slices, traceparent }
    OpenSession { session, open_work_count }
}
