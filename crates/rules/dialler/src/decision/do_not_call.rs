//! Changes do-not-call lists: single entries, files, and the copies of the operator's entries.

use trunkline_model::facts::campaigns::{
    CampaignFact, DoNotCallFile, DoNotCallFileState as State, SuppressionSource,
};
use trunkline_model::kernel::rows::{Order, below, write};
use trunkline_model::vocabulary::{CompanyId, LeadId, Timestamp};

use super::{Decision, LeadKeys};
use crate::index::key;
use crate::{DigestPair, DoNotCallList, DoNotCallRow, Rejection};

/// How many entries of an undone file one command lifts.
const LIFTED_COUNT_MAX: usize = 200;

/// The name under which the number of a do-not-call entry is sealed and erased.
pub fn suppression_key_id(digest: &str) -> LeadId {
    LeadId::from_name(&format!("dnc-{}", crate::fold::short_name(digest))).expect("a word and hex are an id")
}

impl Decision<'_> {
    /// Puts a number on a list, and closes its leads. Returns whether it is new there.
    pub fn add_entry(&mut self, list: &DoNotCallList, number: &str, keys: &dyn LeadKeys) -> bool {
        let digest = keys.digest(number);
        let sealed = keys.seal(&suppression_key_id(&digest), self.now, number);
        self.record_entry(list, &digest, sealed, list.source(), "")
    }

    /// As [`Decision::add_entry`], for the company's own list.
    pub fn suppress(&mut self, company_id: &CompanyId, number: &str, keys: &dyn LeadKeys) -> bool {
        self.add_entry(&DoNotCallList::of_company(company_id), number, keys)
    }

    pub(super) fn suppress_digest(
        &mut self,
        company_id: &CompanyId,
        digest: &str,
        sealed_number: String,
        source: SuppressionSource,
    ) {
        self.record_entry(&DoNotCallList::of_company(company_id), digest, sealed_number, source, "");
    }

    pub(super) fn record_entry(
        &mut self,
        list: &DoNotCallList,
        digest: &str,
        sealed_number: String,
        source: SuppressionSource,
        file_id: &str,
    ) -> bool {
        // An earlier request may have left the entry for the journal.
        self.suppresses = true;
        let known = self.index().entry(list, digest);
        let (sealed_number, file_id) = match &known {
            None => (sealed_number, file_id.to_owned()),
            Some(it) if it.file_id.is_empty() || it.file_id == file_id => return false,
            // The entry has a second cause now, so undoing its file must not lift it.
            Some(_) => Default::default(),
        };
        let (DoNotCallList { company_id, scope }, number_digest) = (list.clone(), digest.to_owned());
        self.record(CampaignFact::NumberSuppressed {
            company_id,
            scope,
            number_digest,
            sealed_number,
            source,
            file_id,
        });
        self.review_holders(digest);
        known.is_none()
    }

    /// Takes a number off a list, and reopens the leads that nothing else bars. Returns whether it was there.
    pub fn lift_entry(&mut self, list: &DoNotCallList, digest: &str) -> bool {
        let listed = self.index().entry(list, digest).is_some();
        if listed {
            let DoNotCallList { company_id, scope } = list.clone();
            self.record(CampaignFact::SuppressionLifted {
                company_id,
                scope,
                number_digest: digest.to_owned(),
            });
            self.review_holders(digest);
        }
        listed
    }

    /// Begins an import with the first row, also of a file that the list has had: its numbers may have been lifted since.
    pub fn begin_file(&mut self, list: &DoNotCallList, file_id: String, title: String, row_count: u64) {
        let earlier = self
            .index()
            .do_not_call_file(list, &file_id)
            .filter(|it| matches!(it.state, State::Importing | State::Imported));
        let DoNotCallFile { added_count, stopped_count, .. } = earlier.unwrap_or_default();
        self.record_file(
            list,
            DoNotCallFile {
                file_id,
                title,
                begun_at: self.now,
                row_count,
                added_count,
                stopped_count,
                ..Default::default()
            },
        );
    }

    /// Adds the next rows of a file. Their numbers are barred at once.
    ///
    /// # Errors
    /// When the file is not being imported any more.
    pub fn add_file_rows(
        &mut self,
        list: &DoNotCallList,
        file_id: &str,
        rows: &[DoNotCallRow],
        keys: &dyn LeadKeys,
    ) -> Result<(), Rejection> {
        let mut file = self.importing_file(list, file_id)?;
        rows.iter().for_each(|row| row.count_in(&mut file));
        for address in rows.iter().flat_map(|it| &it.addresses) {
            let digest = keys.digest(address);
            let (sealed, open) = (
                keys.seal(&suppression_key_id(&digest), self.now, address),
                self.index().open_leads(list, &digest),
            );
            if self.record_entry(list, &digest, sealed, list.source(), file_id) {
                file.added_count += 1;
                file.stopped_count += open.len() as u64;
            }
            self.end_long_record();
        }
        self.record_file(list, file);
        Ok(())
    }

    /// Completes a file whose numbers the journal has.
    ///
    /// # Errors
    /// When the file is not being imported any more.
    pub fn finish_file(&mut self, list: &DoNotCallList, file_id: &str) -> Result<(), Rejection> {
        let file = self.importing_file(list, file_id)?;
        self.record_file(list, DoNotCallFile { state: State::Imported, ..file });
        Ok(())
    }

    /// Ends a file's import. [`Decision::lift_undone_entries`] does the rest.
    ///
    /// # Errors
    /// When the list has no such file.
    pub fn undo_file(&mut self, list: &DoNotCallList, file_id: &str) -> Result<(), Rejection> {
        let file = self.index().do_not_call_file(list, file_id).ok_or(Rejection::UnknownFile)?;
        if matches!(file.state, State::Importing | State::Imported) {
            self.record_file(list, DoNotCallFile { state: State::Undoing, ..file });
        }
        Ok(())
    }

    /// Lifts some of the entries whose only cause is a file that is being undone.
    pub fn lift_undone_entries(&mut self) {
        let Some((list, file_id)) = self.index().undoing_file() else { return };
        if list.company_id.as_ref().is_some_and(|it| self.postpones(it, &key::undoing(&file_id))) {
            return;
        }
        let digests: Vec<String> =
            below(&*self.rows, &key::file_entry(&file_id, ""), Order::Ascending, LIFTED_COUNT_MAX);
        for digest in &digests {
            self.lift_entry(&list, digest);
            self.end_long_record();
        }
        if let Some(file) =
            self.index().do_not_call_file(&list, &file_id).filter(|_| digests.len() < LIFTED_COUNT_MAX)
        {
            self.record_file(&list, DoNotCallFile { state: State::Undone, ..file });
        }
    }

    fn importing_file(&self, list: &DoNotCallList, file_id: &str) -> Result<DoNotCallFile, Rejection> {
        self.index()
            .do_not_call_file(list, file_id)
            .filter(|it| it.state == State::Importing)
            .ok_or(Rejection::UnknownFile)
    }

    fn record_file(&mut self, list: &DoNotCallList, file: DoNotCallFile) {
        let DoNotCallList { company_id, scope } = list.clone();
        self.record(CampaignFact::DoNotCallFileChanged { company_id, scope, file });
    }

    /// Makes or lifts the companies' copies of the operator's entries for these addresses.
    pub fn follow_operator_list(&mut self, pairs: &[DigestPair]) {
        for pair in pairs {
            if self.index().is_on_operator_list(pair) {
                self.record_entry(
                    &pair.copies(),
                    &pair.of_company,
                    String::new(),
                    SuppressionSource::Operator,
                    "",
                );
            } else {
                self.lift_entry(&pair.copies(), &pair.of_company);
            }
            self.end_long_record();
        }
    }

    /// Notes that all leads were compared with the operator's list. This is no fact: a new owner compares them again.
    pub fn mark_scrubbed(&mut self, sequence: u64) {
        write(self.rows, key::SCRUBBED, &sequence);
    }

    /// Tells the other cells that cell 0 has read the journal.
    pub fn confirm_operator_list(&mut self, recovered_at: Timestamp) {
        if !self.index().is_operator_list_restored(recovered_at) {
            self.record(CampaignFact::OperatorListRestored { recovered_at });
        }
    }
}
