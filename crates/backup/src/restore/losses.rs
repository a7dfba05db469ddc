//! Finds the contacts, sessions and campaigns that a disaster interrupted.

use std::collections::{BTreeSet, VecDeque};

use trunkline_agent_state_rules::LoggedState;
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::{AgentFact, ContactFact};
use trunkline_model::vocabulary::{AgentId, Cell, ContactId, Millis, OfferId, Timestamp};
use trunkline_runtime::command::Failure;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::history::AGENTS_LANE;
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};

use crate::failed;

/// Conversations that began at most this long before the agents log ends are looked up in it. Clocks differ by far less.
const LOOK_BACK: Millis = Millis::from_secs(600);
/// How many ids a line of the report names. The report is one record.
const NAMED_COUNT_MAX: usize = 2_000;

/// The state at the ends of the logs.
#[derive(Debug, Default)]
pub(super) struct Interrupted {
    live: BTreeSet<ContactId>,
    /// Answered calls whose reservation the agents log lacks, so that their work time cannot be measured.
    unmeasured: BTreeSet<ContactId>,
    signed_in: BTreeSet<AgentId>,
}

impl Interrupted {
    /// Reads the agents and contacts logs from their beginnings, in memory that does not grow with them.
    pub(super) async fn read(whole: &SharedLog) -> Result<Self, LogError> {
        let (mut found, mut agents) = (Self::default(), LoggedState::default());
        for cell in (0..whole.cell_count()).map(Cell) {
            let (mut accepted, mut last_at) = (VecDeque::<(Timestamp, OfferId)>::new(), Timestamp(0));
            let mut reader = FactReader::<AgentFact>::open(whole, cell, ReadFrom::Start).await?;
            let fold = reader.fold_to_end(|delivered| {
                for it in delivered.outcome.facts {
                    if delivered.lane == AGENTS_LANE {
                        agents.fold(&it);
                    }
                    last_at = last_at.max(it.meta.occurred_at);
                    if let AgentFact::ReservationAccepted { offer_id, .. } = it.fact {
                        accepted.push_back((it.meta.occurred_at, offer_id));
                    }
                }
                while accepted.front().is_some_and(|(at, _)| *at + LOOK_BACK + LOOK_BACK < last_at) {
                    accepted.pop_front();
                }
            });
            fold.await?;
            let accepted: BTreeSet<OfferId> = accepted.into_iter().map(|(_, offer_id)| offer_id).collect();
            let mut reader = FactReader::<ContactFact>::open(whole, cell, ReadFrom::Start).await?;
            let fold = reader.fold_to_end(|delivered| {
                for it in delivered.outcome.facts {
                    match it.fact {
                        // The contacts of threads go on after a recovery.
                        ContactFact::ContactArrived { node_id, .. } if node_id.channels_cell().is_some() => {}
                        ContactFact::ContactArrived { contact_id, .. } => drop(found.live.insert(contact_id)),
                        ContactFact::ContactEnded { contact_id, .. } => drop(found.live.remove(&contact_id)),
                        ContactFact::ContactConnected { contact_id, offer_id, .. }
                            if it.meta.occurred_at + LOOK_BACK > last_at && !accepted.contains(&offer_id) =>
                        {
                            found.unmeasured.insert(contact_id);
                        }
                        _ => {}
                    }
                }
            });
            fold.await?;
        }
        found.signed_in = agents.signed_in().cloned().collect();
        Ok(found)
    }

    /// The lines of the report. `until` is the last moment that the logs know of.
    pub(super) fn lines(&self, until: Timestamp) -> Vec<String> {
        [
            line(
                "contacts in progress, which end at that time unless their media node still has them",
                &self.live,
            ),
            line("answered calls whose work time is lost, unless the voters still have it", &self.unmeasured),
            line(
                &format!("agents who are signed out at {until}, unless the voters still have their sessions"),
                &self.signed_in,
            ),
        ]
        .into_iter()
        .flatten()
        .collect()
    }
}

/// The line about the campaigns that a loss of records pauses: the dialler no longer knows whom they have called.
pub(super) async fn paused_line(whole: &SharedLog) -> Result<String, Failure> {
    let mut campaigns = BTreeSet::new();
    for cell in (0..whole.cell_count()).map(Cell) {
        let mut reader =
            FactReader::<CampaignFact>::open(whole, cell, ReadFrom::Start).await.map_err(failed)?;
        let fold = reader.fold_to_end(|delivered| {
            for it in delivered.outcome.facts {
                match it.fact {
                    CampaignFact::CampaignSwitched { campaign_id, running: true, .. } => {
                        _ = campaigns.insert(campaign_id)
                    }
                    CampaignFact::CampaignSwitched { campaign_id, .. } => _ = campaigns.remove(&campaign_id),
                    _ => {}
                }
            }
        });
        fold.await.map_err(failed)?;
    }
    let running =
        line("those that were running", &campaigns).unwrap_or_else(|| "none was running".to_owned());
    Ok(format!("paused: every campaign and notice, until a manager starts it again; {running}"))
}

fn line(what: &str, ids: &BTreeSet<impl ToString>) -> Option<String> {
    let named: Vec<String> = ids.iter().take(NAMED_COUNT_MAX).map(ToString::to_string).collect();
    let more = if ids.len() > named.len() { " …" } else { "" };
    (!ids.is_empty()).then(|| format!("{what} ({}): {}{more}", ids.len(), named.join(" ")))
}
