//! Applies a company's retention: erases first a contact's caller, later the contact. Its visits stay, because figures are
//! computed from them and they name no caller.

use redb::{ReadableTable, WriteTransaction};
use trunkline_model::vocabulary::CompanyId;

use super::chunks::{HeadRow, present};
use super::tables::{CLOSED, ChunkKey, HEADS, IDS, LINES, NUMBERS, VOICEMAILS};
use super::{Store, StoreError, bad_row, failed};
use crate::rows::{FolderRow, StoredContact, seal, unseal};

/// A company's retention cut-offs, in days since the epoch (UTC); `None` erases nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RetentionDays {
    /// Callers of contacts that ended before this day are erased.
    pub callers_since: Option<i32>,
    /// Contacts that ended before this day are erased.
    pub contacts_since: Option<i32>,
}

impl Store {
    /// Applies retention to the company's next chunk with expired data. Returns whether there was one. Blocks.
    ///
    /// # Errors
    /// When the database fails or a row cannot be read; nothing is erased then.
    pub fn forget(&self, company_id: &CompanyId, kept: RetentionDays) -> Result<bool, StoreError> {
        let Some(company) = self.names.find(company_id.as_str()) else { return Ok(false) };
        let mut write = self.file.db()?.begin_write().map_err(failed("write"))?;
        write.set_quick_repair(true);
        let old = |since: Option<i32>, head: &HeadRow| since.is_some_and(|since| head.ended_day_max < since);
        let found = {
            let heads = write.open_table(HEADS).map_err(failed("read"))?;
            let mut found = None;
            for entry in
                heads.range((company, i32::MIN, 0)..=(company, i32::MAX, u32::MAX)).map_err(failed("read"))?
            {
                let (key, head) = entry.map_err(failed("read"))?;
                let head: HeadRow = unseal(head.value()).map_err(bad_row("a chunk"))?;
                let whole = old(kept.contacts_since, &head) && !head.forgotten;
                if whole || (old(kept.callers_since, &head) && !head.anonymous) {
                    found = Some((key.value(), head, whole));
                    break;
                }
            }
            found
        };
        let Some((key, mut head, whole)) = found else { return Ok(false) };
        head.anonymous = true;
        if whole {
            head.forgotten = true;
            head.gone_count = head.line_count;
        }
        forget_contacts(&write, key, whole)?;
        write
            .open_table(HEADS)
            .map_err(failed("write"))?
            .insert(key, seal(&head).as_slice())
            .map_err(failed("write"))?;
        write.commit().map_err(failed("write"))?;
        Ok(true)
    }
}

fn forget_contacts(write: &WriteTransaction, key: ChunkKey, whole: bool) -> Result<(), StoreError> {
    let mut lines = write.open_table(LINES).map_err(failed("write"))?;
    let mut ids = write.open_table(IDS).map_err(failed("write"))?;
    let mut closed = write.open_table(CLOSED).map_err(failed("write"))?;
    let mut voicemails = write.open_table(VOICEMAILS).map_err(failed("write"))?;
    write.open_table(NUMBERS).map_err(failed("write"))?.remove(key).map_err(failed("write"))?;
    let contacts: Vec<String> = {
        let (lines, ids) = (lines.get(key).map_err(failed("read"))?, ids.get(key).map_err(failed("read"))?);
        let Some((lines, ids)) = lines.zip(ids) else { return Ok(()) };
        present(lines.value(), ids.value()).map(str::to_owned).collect()
    };
    for contact_id in contacts {
        let row = closed.remove(contact_id.as_str()).map_err(failed("write"))?.map(|it| it.value().to_vec());
        let Some(row) = row else { continue };
        let row: FolderRow = unseal(&row).map_err(bad_row(&contact_id))?;
        let place = row.place;
        let mut folder = StoredContact::try_from(row).map_err(bad_row(&contact_id))?;
        let Some(record) = &mut folder.record else { continue };
        if whole {
            if let Some(voicemail) = &record.voicemail {
                let key = (key.0, voicemail.left_at.0, contact_id.as_str());
                voicemails.remove(key).map_err(failed("write"))?;
            }
            continue;
        }
        (record.caller, record.about) = (None, None);
        record.sip_call_id.clear();
        folder.work.values_mut().for_each(|it| it.notes.clear());
        // Its facts have the caller's number.
        folder.story.clear();
        let row = seal(&FolderRow::from(&folder).at(place));
        closed.insert(contact_id.as_str(), row.as_slice()).map_err(failed("write"))?;
    }
    if whole {
        lines.remove(key).map_err(failed("write"))?;
        ids.remove(key).map_err(failed("write"))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::{Company, DefinitionKind, DirectoryFact};
    use trunkline_model::kernel::Projection;
    use trunkline_model::samples;
    use trunkline_model::vocabulary::Timestamp;

    use super::*;
    use crate::book::ReportState;

    #[test]
    fn the_callers_of_a_removed_company_are_forgotten() {
        let company = Company { personal_day_count: 2, ..samples::company("aurora") };
        let retired =
            DirectoryFact::DefinitionRetired { kind: DefinitionKind::Company, key: "cmp_aurora".to_owned() };
        let facts = [
            samples::revision(1, 0),
            DirectoryFact::CompanyDefined(company),
            samples::revision(2, 1),
            retired,
        ];
        let mut book = ReportState::default();
        samples::record(0, 0, facts).facts.iter().for_each(|it| book.directory.fold(it));
        let kept = RetentionDays { callers_since: Some(7), contacts_since: None };
        assert_eq!(book.kept(Timestamp(9 * 86_400_000)), [(samples::id("cmp_aurora"), kept)]);
    }
}
