//! The commands of the owner of a cell.

mod attempts;
mod desk;
mod do_not_call;
mod gate;
mod leads;
mod legacy;
mod links;
mod marks;
mod moves;
mod notices;
mod numbers;
mod objections;
mod pace;
mod queue;
mod recovery;
mod steering;

use std::collections::{BTreeMap, BTreeSet};

use trunkline_directory_rules::Directory;
use trunkline_model::facts::campaigns::{CampaignFact, PERMIT_MS};
use trunkline_model::facts::{LogFact, Meta, Recorded};
use trunkline_model::kernel::rows::{RowsMut, read};
use trunkline_model::vocabulary::{
    AgentId, AttemptId, CampaignId, Cell, CompanyId, Epoch, EventId, LeadId, Timestamp,
};

pub use self::attempts::{DialAnswer, Permit};
pub use self::do_not_call::suppression_key_id;
pub use self::legacy::stored_digests;
pub use self::marks::DeskContact;
use self::pace::CampaignPace;
pub use self::pace::{CampaignStatus, Constraint, NodeReport, POLL_MS, PoolReport, StandByDemand};
pub use self::recovery::RECOVERY_ALARM;
pub use self::steering::ListChange;
use crate::fold::{fold_campaigns, short_name};
use crate::index::{Index, key};
use crate::{CampaignAt, Rejection, SuppressionChange};

const LONG_RECORD_LEN: usize = 500;

/// A company's keys, with which a decision keeps personal data out of the log.
pub trait LeadKeys {
    /// The keyed digest of a number (E.164), an e-mail address in lower case, or `key:` and the client's key.
    fn digest(&self, text: &str) -> String;
    /// Encrypts a text so that it can be erased with a lead, under the keys of the day of `at`.
    fn seal(&self, lead_id: &LeadId, at: Timestamp, text: &str) -> String;

    /// As [`LeadKeys::seal`] for each text.
    fn seal_all(&self, lead_id: &LeadId, at: Timestamp, texts: &[String]) -> Vec<String> {
        texts.iter().map(|it| self.seal(lead_id, at, it)).collect()
    }
}

/// What the owner of a cell knows besides the rows. It lasts for one tenure, and no promise depends on it.
#[derive(Debug)]
pub struct DiallerState {
    cell: Cell,
    epoch: Epoch,
    started_at: Timestamp,
    /// The time of the last fact of earlier owners, from the first decision on.
    resumed_from: Option<Timestamp>,
    permit_count: u64,
    nodes: Vec<NodeReport>,
    campaigns: BTreeMap<CampaignId, CampaignPace>,
    /// When a node was last asked about a permit without a call.
    inquiries: BTreeMap<AttemptId, Timestamp>,
    /// The unsettled notices that an inbox has confirmed. None of them is lost, however far behind the threads log is read.
    queued_notices: BTreeSet<AttemptId>,
    /// The lead that each agent looks at, and until when.
    previews: BTreeMap<AgentId, (LeadId, Timestamp)>,
    demands: Vec<StandByDemand>,
    demanded_at: Timestamp,
    needs_nodes: bool,
}

impl DiallerState {
    pub fn new(cell: Cell, epoch: Epoch, now: Timestamp) -> Self {
        Self {
            cell,
            epoch,
            started_at: now,
            resumed_from: None,
            permit_count: 0,
            nodes: Vec::new(),
            campaigns: BTreeMap::new(),
            inquiries: BTreeMap::new(),
            queued_notices: BTreeSet::new(),
            previews: BTreeMap::new(),
            demands: Vec::new(),
            demanded_at: Timestamp(0),
            needs_nodes: false,
        }
    }

    /// The status of each campaign at the last tick.
    pub fn statuses(&self) -> impl Iterator<Item = (&CampaignId, &CampaignStatus)> {
        self.campaigns.iter().map(|(id, it)| (id, &it.status))
    }

    /// Whether a campaign that calls was running at the last tick. Otherwise the next one needs no reports.
    pub fn needs_nodes(&self) -> bool {
        self.needs_nodes
    }
}

/// A request to another service. It is sent when the facts of its decision are durable.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// Places the call or sends the notice. The result goes to [`Decision::answer`].
    Dial(Box<Permit>),
    /// Asks the permit's node again about an expired permit whose call is in no log. A refusal goes to [`Decision::answer`], but
    /// only after the contacts log was read to its end.
    Inquire(Box<crate::AttemptRecord>),
    /// Tells routing how many agents all campaigns of the cell want.
    StandBys(Vec<StandByDemand>),
}

#[derive(Debug, Default)]
pub struct Outputs {
    /// The records of the campaigns log, in order. The facts of one record are written together or not at all.
    pub records: Vec<Vec<Recorded<CampaignFact>>>,
    /// To be carried out when all of them are durable.
    pub effects: Vec<Effect>,
}

pub struct Decision<'a> {
    pub state: &'a mut DiallerState,
    pub directory: &'a Directory,
    /// The time. It is never before the latest fact, which a verdict would otherwise overlook.
    pub now: Timestamp,
    /// Whether the clock is so far behind the latest fact that calling hours cannot be trusted.
    clock_behind: bool,
    suppresses: bool,
    met_moving_company: bool,
    rows: &'a mut dyn RowsMut,
    record: Vec<Recorded<CampaignFact>>,
    outputs: Outputs,
}

impl<'a> Decision<'a> {
    pub fn new(
        state: &'a mut DiallerState,
        rows: &'a mut dyn RowsMut,
        directory: &'a Directory,
        now: Timestamp,
    ) -> Self {
        let latest: Timestamp = read(&*rows, key::LATEST).unwrap_or_default();
        state.resumed_from.get_or_insert(latest);
        let clock_behind = latest.since(now) > PERMIT_MS;
        Self {
            state,
            directory,
            now: now.max(latest),
            clock_behind,
            suppresses: false,
            met_moving_company: false,
            rows,
            record: Vec::new(),
            outputs: Outputs::default(),
        }
    }

    /// Reads the state, with everything decided so far.
    pub fn index(&self) -> Index<'_> {
        Index(&*self.rows)
    }

    /// Whether the command has barred a number, or found it barred. Its client is answered once the journal has that.
    pub fn suppresses(&self) -> bool {
        self.suppresses
    }

    pub fn finish(mut self) -> Outputs {
        self.end_record();
        if self.met_moving_company {
            self.outputs.effects.clear();
        }
        self.outputs
    }

    fn campaign(
        &self,
        company_id: &CompanyId,
        campaign_id: &CampaignId,
    ) -> Result<CampaignAt<'a>, Rejection> {
        CampaignAt::of(self.directory, company_id, campaign_id, self.now).ok_or(Rejection::UnknownCampaign)
    }

    /// Starts or pauses a campaign. Calls under way go on.
    ///
    /// # Errors
    /// When the company has no such campaign.
    pub fn switch(
        &mut self,
        company_id: &CompanyId,
        campaign_id: &CampaignId,
        running: bool,
    ) -> Result<(), Rejection> {
        self.campaign(company_id, campaign_id)?;
        let present = self.index().switch(campaign_id, self.now);
        if present.running != running || !present.alarm.is_empty() {
            let (campaign_id, company_id) = (campaign_id.clone(), company_id.clone());
            self.state.campaigns.entry(campaign_id.clone()).or_default().forget_outcomes();
            self.record(CampaignFact::CampaignSwitched {
                campaign_id,
                company_id,
                running,
                alarm: String::new(),
            });
        }
        Ok(())
    }

    fn record(&mut self, fact: CampaignFact) {
        // No request that was under way can add a fact that the new cell would miss.
        if !matches!(fact, CampaignFact::MoveAdvanced { .. }) && !self.holds(fact.company_id()) {
            self.met_moving_company = true;
            return;
        }
        self.suppresses |= SuppressionChange::of(&fact, self.now).is_some();
        let stream = fact.stream();
        let (name, sequence) = (short_name(&stream), self.index().sequence(&stream) + 1);
        let meta = Meta {
            event_id: EventId::from_name(&format!("o-{name}-{sequence}"))
                .expect("hex and a number are an id"),
            cell: self.state.cell,
            stream,
            sequence,
            occurred_at: self.now,
            recorded_at: self.now,
            correlation_id: fact.contact().cloned(),
            causation_id: None,
            traceparent: String::new(),
        };
        let recorded = Recorded { meta, fact };
        fold_campaigns(self.rows, &recorded);
        self.record.push(recorded);
    }

    /// Any of many numbers may have hundreds of leads, and the log limits the size of a record.
    fn end_long_record(&mut self) {
        if self.record.len() >= LONG_RECORD_LEN {
            self.end_record();
        }
    }

    /// Keeps records small: what follows does not depend on what came before.
    fn end_record(&mut self) {
        if !self.record.is_empty() {
            self.outputs.records.push(std::mem::take(&mut self.record));
        }
    }
}
