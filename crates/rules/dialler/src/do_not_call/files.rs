//! The files of a do-not-call list, and what one would do.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use trunkline_model::facts::campaigns::{CampaignFact, DoNotCallFile, DoNotCallFileState, UnreadableRow};
use trunkline_model::kernel::rows::{Order, RowsMut, below, read, write};
use trunkline_model::vocabulary::LeadId;

use super::DoNotCallList;
use crate::LeadKeys;
use crate::index::{Index, key};
use crate::list::RowRefusal;

const UNREADABLE_COUNT_MAX: usize = 100;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DoNotCallRow {
    pub line_number: u64,
    /// Its readable numbers and e-mail addresses.
    pub addresses: Vec<String>,
    /// Why the row, or a part of it, cannot be read.
    pub refusal: Option<RowRefusal>,
}

impl DoNotCallRow {
    pub(crate) fn count_in(&self, file: &mut DoNotCallFile) {
        file.read_count += 1;
        let Some(refusal) = self.refusal else { return };
        file.unreadable_count += 1;
        if file.unreadable_rows.len() < UNREADABLE_COUNT_MAX {
            file.unreadable_rows
                .push(UnreadableRow { line_number: self.line_number, remark: refusal.as_str().to_owned() });
        }
    }
}

/// What an import would make of rows.
#[derive(Debug, Default)]
pub struct DoNotCallPreview {
    pub counts: DoNotCallFile,
    added: BTreeSet<String>,
    stopped: BTreeSet<LeadId>,
}

impl DoNotCallPreview {
    pub fn add(&mut self, index: Index<'_>, list: &DoNotCallList, row: &DoNotCallRow, keys: &dyn LeadKeys) {
        row.count_in(&mut self.counts);
        for digest in
            row.addresses.iter().map(|it| keys.digest(it)).filter(|it| index.entry(list, it).is_none())
        {
            self.stopped.extend(index.open_leads(list, &digest));
            self.added.insert(digest);
        }
        self.counts.row_count += 1;
        (self.counts.added_count, self.counts.stopped_count) =
            (self.added.len() as u64, self.stopped.len() as u64);
    }
}

impl Index<'_> {
    pub fn do_not_call_file(self, list: &DoNotCallList, file_id: &str) -> Option<DoNotCallFile> {
        read(self.0, &key::file(list, file_id))
    }

    /// The latest files of a list, newest first.
    pub fn do_not_call_files(self, list: &DoNotCallList, count_max: usize) -> Vec<DoNotCallFile> {
        let mut files: Vec<DoNotCallFile> = below(self.0, &key::file(list, ""), Order::Ascending, usize::MAX);
        files.sort_by_key(|it| Reverse(it.begun_at));
        files.truncate(count_max);
        files
    }

    /// A file that is being undone, with its list.
    pub fn undoing_file(self) -> Option<(DoNotCallList, String)> {
        below(self.0, &key::undoing(""), Order::Ascending, 1).pop()
    }

    /// The leads that a new entry stops.
    pub(crate) fn open_leads(self, list: &DoNotCallList, digest: &str) -> Vec<LeadId> {
        let covered = self.holders(digest).into_iter().filter(|it| list.scope.covers(&it.campaign_id));
        covered.filter(|it| it.state().closed.is_none()).map(|it| it.lead_id).collect()
    }
}

pub(crate) fn fold_file(rows: &mut dyn RowsMut, fact: &CampaignFact) {
    let CampaignFact::DoNotCallFileChanged { company_id, scope, file } = fact else { return };
    let list = DoNotCallList { company_id: company_id.clone(), scope: scope.clone() };
    write(rows, &key::file(&list, &file.file_id), file);
    if file.state == DoNotCallFileState::Undoing {
        write(rows, &key::undoing(&file.file_id), &(list, file.file_id.clone()));
    } else {
        rows.remove(&key::undoing(&file.file_id));
    }
}
