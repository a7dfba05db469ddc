//! Shows what an import would make of a file.

use std::ops::ControlFlow;

use tokio::runtime::Handle;
use tonic::Status;
use trunkline_dialler_api::v1 as pb;
use trunkline_dialler_rules::list::NewRow;
use trunkline_dialler_rules::{ListPreview, RowMatcher, RowRecord};
use trunkline_model::facts::campaigns::{ListRow, RowFate};

use super::file::{FileKind, ListFile, obstacle};
use super::import::{Destination, new_row};
use super::results::{shown_remark, shown_row};
use super::{ListApi, blocking};
use crate::api::id;
use crate::port::CompanyKeys;

pub(super) const SHOWN_ROW_COUNT: usize = 20;
/// Their leads stay in memory, and the portal asks again after each choice of a role.
pub(super) const COUNTED_ROW_COUNT: usize = 10_000;
/// The rows for which the directory stays locked.
const PART_LEN: usize = 100;

impl ListApi {
    pub(super) async fn preview(
        &self,
        request: pb::PreviewListRequest,
    ) -> Result<pb::PreviewListResponse, Status> {
        let to =
            Destination::new(self.api.campaign(&request.company_id, &request.campaign_id)?, request.format)?;
        let file =
            self.open(Some(&to.company_id), &request.upload_id, FileKind::CallList, &to.format).await?;
        let (keys, runtime) = (to.port.keys(&to.company_id).await?, Handle::current());
        blocking(move || preview(&to, file, &keys, &runtime)).await
    }
}

fn preview(
    to: &Destination,
    file: ListFile,
    keys: &CompanyKeys,
    runtime: &Handle,
) -> Result<pb::PreviewListResponse, Status> {
    let (rules, mut read, mut more) = (to.rules(file.columns.clone()), Vec::new(), false);
    file.rows(|row| {
        more = read.len() == COUNTED_ROW_COUNT;
        if more {
            return ControlFlow::Break(());
        }
        read.push(new_row(&rules, row));
        ControlFlow::Continue(())
    })?;
    let mut preview = ListPreview::new(RowMatcher::new(id("lst_preview")?, file.columns.clone()));
    let mut rows = Vec::new();
    let addresses: Vec<String> = read.iter().flat_map(|it| it.addresses.clone()).collect();
    let pairs = runtime.block_on(to.port.digest_pairs(&to.company_id, &addresses))?;
    to.port.read(|index| preview.follow_operator_list(index, pairs))?;
    for part in read.chunks(PART_LEN) {
        runtime.block_on(to.port.open_candidates(&mut preview.matcher, &to.campaign_id, part, keys))?;
        let placed: Vec<ListRow> =
            to.port.read_campaign(&to.company_id, &to.campaign_id, |index, subject| {
                part.iter().map(|it| preview.add(index, subject, it, keys)).collect()
            })?;
        rows.extend(part.iter().zip(&placed).take(SHOWN_ROW_COUNT - rows.len()).map(previewed));
    }
    let repeated_import = !more
        && !read.is_empty()
        && runtime.block_on(to.list(&file.survey()?.1))?.1.is_some_and(|it| it.imported_at.is_some());
    let count = |fate| preview.fates.get(&fate).copied().unwrap_or(0);
    let closed = preview.closed_leads().into_iter();
    let obstacle = obstacle(&file.columns, &to.format, to.by_email).unwrap_or_default();
    Ok(pb::PreviewListResponse {
        format: Some(file.format()),
        sheets: file.sheets,
        rows,
        obstacle,
        taken_count: count(RowFate::Taken),
        merged_count: count(RowFate::Merged),
        refused_count: count(RowFate::Refused),
        more,
        repeated_import,
        remarks: preview.remarks.iter().map(shown_remark).collect(),
        closed_leads: closed
            .map(|(reason, lead_count)| pb::ClosedLeadCount {
                reason: reason.as_str().to_owned(),
                lead_count,
            })
            .collect(),
    })
}

fn previewed((new, row): (&NewRow, &ListRow)) -> pb::LeadRow {
    let numbers = new.lead.iter().filter(|_| row.fate != RowFate::Refused).flat_map(|it| &it.numbers);
    pb::LeadRow {
        numbers: numbers.map(|it| it.reveal().to_owned()).collect(),
        lead_id: String::new(),
        ..shown_row(&RowRecord::from(row), new.cells.clone())
    }
}
