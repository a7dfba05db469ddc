//! Imports a file, or the leads of a request.
//!
//! A file's list has an id that follows from its rows, and stored lines are skipped. So the same file changes nothing, and
//! resumes an import that broke off. Its leads are called only after its last row.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use tonic::Status;
use trunkline_dialler_api::v1 as pb;
use trunkline_dialler_rules::list::{Columns, RowRefusal, RowRules};
use trunkline_dialler_rules::{ListRecord, NewRow, hex};
use trunkline_model::facts::InboxKind;
use trunkline_model::facts::campaigns::Campaign;
use trunkline_model::vocabulary::{CampaignId, CompanyId, ListId, PhoneNumber, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_tables::stream::NumberedRow;

use super::file::{FileKind, ListFile, chosen_roles, obstacle, with_country};
use super::results::{shown_remark, shown_row};
use super::{ListApi, blocking, invalid};
use crate::port::Port;

/// The rows that are read ahead while others are stored, and the most leads of one request.
const BATCH_ROW_COUNT: usize = 1_000;
const RUNNING_COUNT_MAX: usize = 4;
const TITLE_LEN_MAX: usize = 200;

/// The imports of this process that run or have failed. The store has their rows.
#[derive(Default)]
pub(super) struct Imports {
    files: Mutex<BTreeMap<ListId, (CampaignId, pb::LeadList)>>,
    /// Held by a request that adds leads, while it numbers their lines.
    adding: tokio::sync::Mutex<()>,
}

impl Imports {
    /// The lists of a campaign, newest first.
    pub fn lists(
        &self,
        port: &Port,
        campaign_id: &CampaignId,
    ) -> Result<Vec<(Timestamp, pb::LeadList)>, Status> {
        // Before the store, so that an import that ends meanwhile is in one of the two.
        let mut own = self.files.lock().clone();
        own.retain(|_, (of, _)| of == campaign_id);
        let stored = port.read(|index| index.lists(campaign_id))?;
        let mut lists = Vec::new();
        for list in &stored {
            let import =
                own.remove(&list.list_id).filter(|_| list.imported_at.or(list.withdrawn_at).is_none());
            let ListRecord { taken_count, merged_count, refused_count, .. } = *list;
            let progress = |(_, it)| pb::LeadList { taken_count, merged_count, refused_count, ..it };
            lists.push((list.opened_at, import.map_or_else(|| shown(list), progress)));
        }
        // An import that has stored nothing yet counts as the newest.
        lists.extend(own.into_values().map(|(_, it)| (Timestamp(i64::MAX), it)));
        Ok(lists)
    }

    /// Notes an import; `false` when it runs already.
    fn begin(&self, list_id: &ListId, campaign_id: &CampaignId, list: &pb::LeadList) -> Result<bool, Status> {
        let mut files = self.files.lock();
        if files.get(list_id).is_some_and(|(_, it)| it.error.is_empty()) {
            return Ok(false);
        }
        files.retain(|_, (of, it)| it.error.is_empty() || of != campaign_id);
        check_room(files.values().filter(|(_, it)| it.error.is_empty()).count())?;
        files.insert(list_id.clone(), (campaign_id.clone(), list.clone()));
        Ok(true)
    }

    fn end(&self, list_id: &ListId, result: Result<(), Status>) {
        let mut files = self.files.lock();
        match (result, files.get_mut(list_id)) {
            (Err(status), Some((_, list))) => {
                tracing::warn!(%list_id, cause = status.message(), "the import of a list broke off");
                (list.state, list.error) = ("failed".to_owned(), broke_off(status.message()));
            }
            _ => drop(files.remove(list_id)),
        }
    }
}

pub(super) fn check_room(running_count: usize) -> Result<(), Status> {
    if running_count >= RUNNING_COUNT_MAX {
        let message = format!("{RUNNING_COUNT_MAX} imports are running: try again when one has ended");
        return Err(status_of(RejectionKind::ResourceExhausted, "TOO_MANY_IMPORTS", message));
    }
    Ok(())
}

pub(super) fn check_title(title: &str) -> Result<(), Status> {
    if title.chars().count() > TITLE_LEN_MAX {
        return Err(invalid("TITLE_TOO_LONG", format!("a title has at most {TITLE_LEN_MAX} characters")));
    }
    Ok(())
}

fn broke_off(cause: &str) -> String {
    format!(
        "the import broke off ({cause}), and none of its leads is called: import the same file again to go on"
    )
}

/// A list that no import of this process is adding to.
fn shown(list: &ListRecord) -> pb::LeadList {
    let (state, error) = match (list.withdrawn_at, list.imported_at) {
        (Some(_), _) => ("withdrawn", String::new()),
        (None, Some(_)) => ("imported", String::new()),
        (None, None) => ("failed", broke_off("the dialler was restarted")),
    };
    pb::LeadList {
        list_id: list.list_id.to_string(),
        title: list.title.clone(),
        state: state.to_owned(),
        row_count: list.taken_count + list.merged_count + list.refused_count,
        taken_count: list.taken_count,
        merged_count: list.merged_count,
        refused_count: list.refused_count,
        imported_at_ms: list.imported_at.map_or(0, |it| it.0),
        error,
        columns: list.columns.clone(),
        remarks: list.remarks.iter().map(shown_remark).collect(),
    }
}

/// The campaign that rows go to, and how they are read.
pub(super) struct Destination {
    pub port: Port,
    pub company_id: CompanyId,
    pub campaign_id: CampaignId,
    pub format: pb::ListFormat,
    pub by_email: bool,
}

impl Destination {
    pub fn new(
        (port, company_id, campaign): (Port, CompanyId, Campaign),
        format: Option<pb::ListFormat>,
    ) -> Result<Self, Status> {
        let format = with_country(format, campaign.caller_id.as_ref().and_then(PhoneNumber::country))?;
        let by_email = port.context().with_directory(|directory, now| {
            let inbox = campaign.inbox_id.as_ref().and_then(|it| directory.inbox(it, now));
            inbox.is_some_and(|it| it.kind() == InboxKind::Email)
        });
        Ok(Self { port, company_id, campaign_id: campaign.campaign_id, format, by_email })
    }

    pub fn rules(&self, columns: Columns) -> RowRules {
        let now = self.port.context().platform.clock.now();
        RowRules { columns, country: self.format.country.clone(), by_email: self.by_email, now }
    }

    fn check(&self, columns: &Columns) -> Result<(), Status> {
        obstacle(columns, &self.format, self.by_email)
            .map_or(Ok(()), |why| Err(invalid("UNUSABLE_COLUMNS", why)))
    }

    /// The id of the list with this content, and the list if it exists. A withdrawn list makes room for a new one.
    pub async fn list(&self, content: &[u8]) -> Result<(ListId, Option<ListRecord>), Status> {
        // Keyed, because the plain hash of a short list would give its numbers away.
        let key = Box::pin(self.port.context().platform.keys.digest_key(&self.company_id)).await?;
        let mut generation = 0;
        loop {
            let digest = key.digest(&format!("list {} {generation}", self.campaign_id), content);
            let list_id =
                ListId::from_name(&hex(&digest, 10)).map_err(|error| Status::internal(error.to_string()))?;
            let list = self.port.read(|index| index.list(&list_id))?;
            if list.as_ref().is_none_or(|it| it.withdrawn_at.is_none()) {
                return Ok((list_id, list));
            }
            generation += 1;
        }
    }

    async fn finish(
        &self,
        list_id: &ListId,
        title: String,
        columns: Vec<String>,
    ) -> Result<ListRecord, Status> {
        let (company_id, campaign_id, list_id) =
            (self.company_id.clone(), self.campaign_id.clone(), list_id.clone());
        self.port.decide(move |it| it.finish_list(&company_id, &campaign_id, &list_id, title, columns)).await
    }

    /// Stores the rows of a file below the line `stored`, while a thread reads the next ones.
    async fn store(
        &self,
        file: ListFile,
        list_id: &ListId,
        title: String,
        stored: u64,
    ) -> Result<(), Status> {
        let (rules, columns) = (self.rules(file.columns.clone()), file.columns.clone());
        let (keys, own_id) = (self.port.sealing_keys(&self.company_id).await?, list_id.clone());
        let clock = self.port.context().platform.clock.clone();
        // Should the keys be replaced or a new day's be made meanwhile, `add_rows` refuses or stores them before any record.
        let mut batches = file.batches(BATCH_ROW_COUNT, move |row| {
            (row.0 as u64 > stored).then(|| new_row(&rules, row).prepare(&own_id, clock.now(), &keys))
        });
        while let Some(rows) = batches.next().await? {
            self.port.add_rows(&self.company_id, &self.campaign_id, list_id, &columns, rows).await?;
        }
        self.finish(list_id, title, columns.names).await.map(drop)
    }
}

pub(super) fn new_row(rules: &RowRules, (line, cells): NumberedRow) -> NewRow {
    match cells {
        Ok(cells) => rules.read(line as u64, cells),
        Err(_) => NewRow::of(line as u64, Err(RowRefusal::OpenQuote)),
    }
}

impl ListApi {
    pub(super) async fn import(
        &self,
        request: pb::ImportListRequest,
    ) -> Result<pb::ImportListResponse, Status> {
        let to =
            Destination::new(self.api.campaign(&request.company_id, &request.campaign_id)?, request.format)?;
        check_title(&request.title)?;
        let file =
            self.open(Some(&to.company_id), &request.upload_id, FileKind::CallList, &to.format).await?;
        to.check(&file.columns)?;
        let ((row_count, hash), file) = blocking(move || Ok((file.survey()?, file))).await?;
        let (list_id, stored) = to.list(&hash).await?;
        if let Some(list) = stored.as_ref().filter(|it| it.imported_at.is_some()) {
            self.uploads.forget(&request.upload_id);
            return Ok(pb::ImportListResponse { list: Some(shown(list)), repeated_import: true });
        }
        let list = pb::LeadList {
            list_id: list_id.to_string(),
            title: request.title.clone(),
            state: "importing".to_owned(),
            row_count,
            columns: file.columns.names.clone(),
            ..pb::LeadList::default()
        };
        let begun = self.imports.begin(&list_id, &to.campaign_id, &list)?;
        self.uploads.forget(&request.upload_id);
        if begun {
            let (imports, title, stored) =
                (self.imports.clone(), request.title, stored.map_or(0, |it| it.last_line_number));
            tokio::spawn(async move { imports.end(&list_id, to.store(file, &list_id, title, stored).await) });
        }
        Ok(pb::ImportListResponse { list: Some(list), repeated_import: !begun })
    }

    /// Appends to the campaign's one list for requests, whose columns grow with what the requests name.
    pub(super) async fn add(&self, request: pb::AddLeadsRequest) -> Result<pb::AddLeadsResponse, Status> {
        let to =
            Destination::new(self.api.campaign(&request.company_id, &request.campaign_id)?, request.format)?;
        if !(1..=BATCH_ROW_COUNT).contains(&request.leads.len()) {
            return Err(invalid("BAD_LEAD_COUNT", format!("a request has 1 to {BATCH_ROW_COUNT} leads")));
        }
        let _adding = self.imports.adding.lock().await;
        let (list_id, stored) = to.list(b"api").await?;
        let (mut names, last_line) = stored.map_or((Vec::new(), 0), |it| (it.columns, it.last_line_number));
        let mut named: Vec<&String> = request.leads.iter().flat_map(|it| it.values.keys()).collect();
        named.sort_unstable();
        named.dedup();
        named.retain(|it| !it.is_empty() && !names.contains(it));
        names.extend(named.into_iter().cloned());
        let rules = to.rules(Columns::new(&names, &chosen_roles(&to.format)?));
        to.check(&rules.columns)?;
        let row = |(line, lead): (u64, &pb::LeadValues)| {
            let cells = names.iter().map(|name| lead.values.get(name).map_or("", |it| it.trim()).to_owned());
            new_row(&rules, (line as usize, Ok(cells.collect())))
        };
        let rows = (last_line + 1..).zip(&request.leads).map(row).collect();
        let rows = to.port.add_rows(&to.company_id, &to.campaign_id, &list_id, &rules.columns, rows).await?;
        let list = to.finish(&list_id, "API".to_owned(), names).await?;
        Ok(pb::AddLeadsResponse {
            list: Some(shown(&list)),
            rows: rows.iter().map(|it| shown_row(it, Vec::new())).collect(),
        })
    }
}
