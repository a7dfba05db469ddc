//! The handle through which requests and tasks reach a cell's owner.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::Arc;

use parking_lot::Mutex;
use tonic::Status;
use trunkline_dialler_rules::list::Columns;
use trunkline_dialler_rules::{
    CampaignAt, CampaignStatus, Decision, DigestPair, DoNotCallList, Index, LeadKeys, LeadValues, ListRecord,
    NewRow, Rejection, RowMatcher, RowRecord, SealedRow, hex, split_cells,
};
use trunkline_model::facts::campaigns::LeadNumber;
use trunkline_model::vocabulary::{CampaignId, CompanyId, LeadId, ListId, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_host::cell_host::CellPort;
use trunkline_runtime_host::cell_host::request::id;
use trunkline_runtime_keys::{DigestKey, KeyStore};

use crate::context::Context;

/// The most rows and about the most bytes in one record. Ticks run between records.
const RECORD_ROW_COUNT_MAX: usize = 500;
const RECORD_BYTES_MAX: usize = 256 * 1024;

pub(crate) fn refused(rejection: Rejection) -> Status {
    use Rejection as R;
    let kind = match &rejection {
        R::UnknownCampaign
        | R::UnknownList
        | R::UnknownFile
        | R::UnknownLead
        | R::UnknownAttempt
        | R::UnknownCallback
        | R::UnknownNumber => RejectionKind::NotFound,
        R::BadCallbackTime
        | R::CallbackOutsideHours { .. }
        | R::FutureDate
        | R::UnusableNumber(_)
        | R::BadListSettings(_)
        | R::BadRecycling(_) => RejectionKind::InvalidArgument,
        R::NoNode => RejectionKind::Unavailable,
        R::ListWithdrawn
        | R::NoPreview
        | R::PreviewExpired
        | R::NotAllowed(_)
        | R::Settled
        | R::NotServed
        | R::LeadClosed(_)
        | R::OlderCopy => RejectionKind::FailedPrecondition,
    };
    status_of(kind, rejection.code(), rejection.to_string())
}

#[derive(Clone)]
pub(crate) struct CompanyKeys {
    company_id: CompanyId,
    store: KeyStore,
    digests: DigestKey,
}

impl LeadKeys for CompanyKeys {
    fn digest(&self, text: &str) -> String {
        hex(&self.digests.digest("lead", text.as_bytes()), 12)
    }

    fn seal(&self, lead_id: &LeadId, at: Timestamp, text: &str) -> String {
        self.store.seal(Some(&self.company_id), &lead_id.key_id(), at, text)
    }

    fn seal_all(&self, lead_id: &LeadId, at: Timestamp, texts: &[String]) -> Vec<String> {
        let key_id = lead_id.key_id();
        texts.iter().map(String::as_str).map(self.store.sealer(Some(&self.company_id), &key_id, at)).collect()
    }
}

/// Seals nothing: no company's erasure or retention would reach a number on the operator's list.
struct OperatorKeys(DigestKey);

impl LeadKeys for OperatorKeys {
    fn digest(&self, text: &str) -> String {
        hex(&self.0.digest("do not call", text.as_bytes()), 12)
    }

    fn seal(&self, _: &LeadId, _: Timestamp, _: &str) -> String {
        String::new()
    }
}

pub(crate) type ListKeys = Arc<dyn LeadKeys + Send + Sync>;

#[derive(Clone)]
pub(crate) struct Port {
    host: CellPort<Context>,
    statuses: Arc<Mutex<BTreeMap<CampaignId, CampaignStatus>>>,
    /// Held from opening the leads that rows may join until the rows are stored, so that no other list adds one in between.
    matching: Arc<tokio::sync::Mutex<()>>,
}

impl Deref for Port {
    type Target = CellPort<Context>;

    fn deref(&self) -> &Self::Target {
        &self.host
    }
}

impl Port {
    pub fn new(host: CellPort<Context>) -> Self {
        Self { host, statuses: Arc::default(), matching: Arc::default() }
    }

    /// A campaign at the last tick.
    pub fn status(&self, campaign_id: &CampaignId) -> CampaignStatus {
        self.statuses.lock().get(campaign_id).cloned().unwrap_or_default()
    }

    pub fn set_statuses(&self, statuses: BTreeMap<CampaignId, CampaignStatus>) {
        *self.statuses.lock() = statuses;
    }

    pub fn read<T>(&self, query: impl FnOnce(Index<'_>) -> T) -> Result<T, Status> {
        Ok(self.rows(|rows| query(Index(rows)))?)
    }

    /// Reads the rows with a campaign as it is defined now.
    pub fn read_campaign<T>(
        &self,
        company_id: &CompanyId,
        campaign_id: &CampaignId,
        query: impl FnOnce(Index<'_>, CampaignAt<'_>) -> T,
    ) -> Result<T, Status> {
        self.context().with_directory(|directory, now| {
            let subject = CampaignAt::of(directory, company_id, campaign_id, now);
            let subject = subject.ok_or_else(|| refused(Rejection::UnknownCampaign))?;
            self.read(|index| query(index, subject))
        })
    }

    pub fn list(&self, campaign_id: &CampaignId, list_id: &str) -> Result<ListRecord, Status> {
        let list_id: ListId = id(list_id)?;
        let list = self.read(|index| index.list(&list_id))?.filter(|it| it.campaign_id == *campaign_id);
        list.ok_or_else(|| {
            status_of(RejectionKind::NotFound, "UNKNOWN_LIST", "the campaign has no such list")
        })
    }

    /// Has the owner run a command that the rules may refuse. Returns when its facts are durable.
    pub async fn decide<T: Send + 'static>(
        &self,
        command: impl FnOnce(&mut Decision<'_>) -> Result<T, Rejection> + Send + 'static,
    ) -> Result<T, Status> {
        self.try_run(command).await?.map_err(refused)
    }

    /// A company's keys, for a request. Nothing is acknowledged under the keys of a store that was just replaced.
    pub async fn keys(&self, company_id: &CompanyId) -> Result<CompanyKeys, Status> {
        self.context().platform.keys.read_marker().await;
        self.cached_keys(company_id).await
    }

    /// As [`Port::keys`], without the request for the store's marker.
    pub async fn cached_keys(&self, company_id: &CompanyId) -> Result<CompanyKeys, Status> {
        let store = self.context().platform.keys.clone();
        let digests = Box::pin(store.digest_key(company_id)).await?;
        Ok(CompanyKeys { company_id: company_id.clone(), store, digests })
    }

    /// A company's keys, for sealing. Today's key is stored first: a lead under a key that dies with the process would be lost.
    pub async fn sealing_keys(&self, company_id: &CompanyId) -> Result<CompanyKeys, Status> {
        let (keys, platform) = (self.keys(company_id).await?, &self.context().platform);
        if platform.health.disk_full() {
            return Err(status_of(RejectionKind::Unavailable, "DISK_FULL", "the disk is full"));
        }
        platform.keys.prepare(company_id, platform.clock.now());
        Box::pin(platform.keys.flush()).await?;
        Ok(keys)
    }

    /// The keys of a do-not-call list, for a request.
    pub async fn list_keys(&self, list: &DoNotCallList) -> Result<ListKeys, Status> {
        if let Some(company_id) = &list.company_id {
            return Ok(Arc::new(self.sealing_keys(company_id).await?));
        }
        self.context().platform.keys.read_marker().await;
        Ok(Arc::new(self.operator_keys().await?))
    }

    async fn operator_keys(&self) -> Result<OperatorKeys, Status> {
        Ok(OperatorKeys(Box::pin(self.context().platform.keys.operator_digest_key()).await?))
    }

    /// What compares a company's addresses with the operator's do-not-call list; nothing without such a list.
    pub async fn digest_pairs(
        &self,
        company_id: &CompanyId,
        addresses: &[String],
    ) -> Result<Vec<DigestPair>, Status> {
        if !self.read(|index| index.has_operator_list(company_id))? {
            return Ok(Vec::new());
        }
        let (own, operator) = (self.cached_keys(company_id).await?, self.operator_keys().await?);
        let pair = |it: &String| DigestPair {
            company_id: company_id.clone(),
            of_company: own.digest(it),
            of_operator: operator.digest(it),
        };
        Ok(addresses.iter().map(pair).collect())
    }

    /// Brings the copies of the operator's entries up to date. Returns whether its list has any of the addresses.
    pub async fn follow_operator_list(&self, mut pairs: Vec<DigestPair>) -> Result<bool, Status> {
        let listed = self.read(|index| {
            let listed = pairs.iter().any(|it| index.is_on_operator_list(it));
            pairs.retain(|it| index.is_copy_outdated(it));
            listed
        })?;
        if !pairs.is_empty() {
            self.without_journal_wait().run(move |it| it.follow_operator_list(&pairs)).await?;
        }
        Ok(listed)
    }

    /// Adds rows to a list, a record at a time. Returns those that the list did not have.
    pub async fn add_rows(
        &self,
        company_id: &CompanyId,
        campaign_id: &CampaignId,
        list_id: &ListId,
        columns: &Columns,
        rows: Vec<NewRow>,
    ) -> Result<Vec<RowRecord>, Status> {
        let (keys, mut rows, mut added) =
            (self.sealing_keys(company_id).await?, rows.into_iter(), Vec::new());
        loop {
            let (mut part, mut byte_count) = (Vec::new(), 0);
            while part.len() < RECORD_ROW_COUNT_MAX
                && byte_count < RECORD_BYTES_MAX
                && let Some(row) = rows.next()
            {
                byte_count += row.recorded_byte_count();
                part.push(row);
            }
            if part.is_empty() {
                return Ok(added);
            }
            let addresses: Vec<String> = part.iter().flat_map(|it| it.addresses.clone()).collect();
            self.follow_operator_list(self.digest_pairs(company_id, &addresses).await?).await?;
            let _matching = self.matching.lock().await;
            let mut matcher = RowMatcher::new(list_id.clone(), columns.clone());
            self.open_candidates(&mut matcher, campaign_id, &part, &keys).await?;
            let (keys, campaign_id) = (keys.clone(), campaign_id.clone());
            // Finishing the list waits for the journal.
            let owner = self.without_journal_wait();
            let adding =
                owner.try_run(move |it| it.add_rows(&keys.company_id, &campaign_id, matcher, part, &keys));
            added.extend(adding.await?.map_err(refused)?);
        }
    }

    /// Gives a matcher the values of the leads that these rows may join.
    pub async fn open_candidates(
        &self,
        matcher: &mut RowMatcher,
        campaign_id: &CampaignId,
        rows: &[NewRow],
        keys: &CompanyKeys,
    ) -> Result<(), Status> {
        let leads = self.read_campaign(&keys.company_id, campaign_id, |index, subject| {
            matcher.to_open(index, subject, rows, keys)
        })?;
        for (lead_id, sealed) in leads {
            matcher.learn(lead_id, self.values(&sealed).await?);
        }
        Ok(())
    }

    /// Opens the rows of a lead, oldest first; no values after their erasure.
    pub async fn values(&self, rows: &[SealedRow]) -> Result<LeadValues, Status> {
        let mut values = LeadValues::default();
        for row in rows {
            let cells = self.cells(&row.sealed_cells).await?;
            if !cells.is_empty() {
                values.update(LeadValues::new(row.columns.clone(), cells));
            }
        }
        Ok(values)
    }

    /// Opens a sealed text; empty after its erasure.
    pub async fn open(&self, sealed: &str) -> Result<String, Status> {
        Ok(Box::pin(self.context().platform.keys.open(sealed)).await?)
    }

    /// Opens those of a lead's numbers that are not erased.
    pub async fn numbers(&self, sealed: &[LeadNumber]) -> Result<Vec<String>, Status> {
        let mut numbers = Vec::new();
        for number in sealed {
            numbers.extend(Some(self.open(&number.sealed).await?).filter(|it| !it.is_empty()));
        }
        Ok(numbers)
    }

    /// Opens the cells of a row; none after their erasure.
    pub async fn cells(&self, sealed_cells: &str) -> Result<Vec<String>, Status> {
        Ok(split_cells(&self.open(sealed_cells).await?))
    }
}
