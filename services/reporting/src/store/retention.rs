//! Applies a company's retention: erases first a contact's caller, later the contact. Its visits stay, because figures are
//! computed from them and they name no caller.

use redb::{ReadableTable, WriteTransaction};
use trunkline_model::vocabulary::{CompanyId, ContactId, PhoneNumber, is_sealed};
use trunkline_runtime_keys::Erasure;

use super::chunks::{HeadRow, intact, present, read_head};
use super::read::StoreSnapshot;
use super::tables::{CLOSED, ChunkKey, HEADS, IDS, LINES, NUMBERS, VOICEMAILS};
use super::{DatabaseError, Store, bad_row, failed};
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
    pub fn forget(&self, company_id: &CompanyId, kept: RetentionDays) -> Result<bool, DatabaseError> {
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
        self.numbers.remove(key);
        Ok(true)
    }

    /// Removes what the rows of an erasure's contacts hold in the clear, because an earlier release wrote their facts. Blocks.
    ///
    /// # Errors
    /// When the database fails or a row cannot be read; nothing is removed then.
    pub fn forget_erased(&self, erasure: &Erasure) -> Result<(), DatabaseError> {
        let mut clear = Vec::new();
        for contact_id in erasure.contacts.iter().filter_map(|it| ContactId::parse(&it.contact_id).ok()) {
            clear.extend(
                self.closed(&contact_id)?.filter(|it| has_clear_value(&it.folder)).map(|it| (contact_id, it)),
            );
        }
        if clear.is_empty() {
            return Ok(());
        }
        let mut write = self.file.db()?.begin_write().map_err(failed("write"))?;
        write.set_quick_repair(true);
        for (contact_id, mut stored) in clear {
            let (place, key) = (stored.place, (stored.place.company, stored.place.day, stored.place.chunk));
            remove_personal(&mut stored.folder);
            let row = seal(&FolderRow::from(&stored.folder).at(Some(place)));
            let mut closed = write.open_table(CLOSED).map_err(failed("write"))?;
            closed.insert(contact_id.as_str(), row.as_slice()).map_err(failed("write"))?;
            let mut heads = write.open_table(HEADS).map_err(failed("write"))?;
            let mut numbers = write.open_table(NUMBERS).map_err(failed("write"))?;
            let mut head = read_head(&heads, key)?;
            let column = numbers.get(key).map_err(failed("read"))?.map(|it| it.value().to_vec());
            let Some(mut column) = column else { continue };
            intact(&column, head.numbers_sum)?;
            if let Some(number) = column.as_chunks_mut::<8>().0.get_mut(place.line as usize) {
                number.fill(0);
            }
            head.numbers_sum = Some(crc32c::crc32c(&column));
            numbers.insert(key, column.as_slice()).map_err(failed("write"))?;
            heads.insert(key, seal(&head).as_slice()).map_err(failed("write"))?;
        }
        write.commit().map_err(failed("write"))
    }
}

impl StoreSnapshot {
    /// A company's closed contacts that arrived before a day, and ended on it or later.
    pub fn ended_since(&self, company_id: &CompanyId, day: i32) -> Result<Vec<ContactId>, DatabaseError> {
        let Some(company) = self.names.find(company_id.as_str()) else { return Ok(Vec::new()) };
        let table = |definition| self.read.open_table(definition).map_err(failed("read"));
        let (heads, lines, ids) = (table(HEADS)?, table(LINES)?, table(IDS)?);
        let mut contacts = Vec::new();
        for entry in heads.range((company, i32::MIN, 0)..(company, day, 0)).map_err(failed("read"))? {
            let (key, head) = entry.map_err(failed("read"))?;
            let (key, head): (ChunkKey, HeadRow) =
                (key.value(), unseal(head.value()).map_err(bad_row("a chunk"))?);
            if head.ended_day_max < day {
                continue;
            }
            let columns = lines.get(key).map_err(failed("read"))?.zip(ids.get(key).map_err(failed("read"))?);
            let Some((lines, ids)) = columns else { continue };
            for contact_id in present(lines.value(), ids.value()).filter_map(|it| ContactId::parse(it).ok()) {
                let end = self.folder(&contact_id)?.and_then(|it| it.record?.end);
                if end.is_some_and(|end| super::day_of(end.at) >= day) {
                    contacts.push(contact_id);
                }
            }
        }
        Ok(contacts)
    }
}

fn has_clear_value(folder: &StoredContact) -> bool {
    let mut values: Vec<&str> =
        folder.work.annotations.values().flat_map(|it| &it.notes).map(|(_, text)| text.as_str()).collect();
    values.extend(
        folder.work.annotations.values().flat_map(|it| it.answers.values()).map(|it| it.answers.as_str()),
    );
    if let Some(record) = &folder.record {
        values.extend(record.caller.iter().chain(&record.callback_number).map(PhoneNumber::reveal));
        values.extend(
            record.about.iter().flat_map(|it| [&it.reference, &it.subject, &it.link]).map(String::as_str),
        );
    }
    values.into_iter().any(|it| !it.is_empty() && !is_sealed(it))
}

fn remove_personal(folder: &mut StoredContact) {
    if let Some(record) = &mut folder.record {
        (record.caller, record.callback_number, record.about) = (None, None, None);
        record.sip_call_id.clear();
    }
    folder.work.annotations.clear();
    // Its facts have the caller's number.
    folder.story.clear();
}

fn forget_contacts(write: &WriteTransaction, key: ChunkKey, whole: bool) -> Result<(), DatabaseError> {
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
        let Some(record) = &folder.record else { continue };
        if whole {
            if let Some(voicemail) = &record.voicemail {
                let key = (key.0, voicemail.left_at.0, contact_id.as_str());
                voicemails.remove(key).map_err(failed("write"))?;
            }
            continue;
        }
        remove_personal(&mut folder);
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
    use trunkline_model::samples;
    use trunkline_model::vocabulary::Timestamp;

    use super::*;
    use crate::configuration::Configuration;

    /// By a process whose own clock is a year further.
    fn kept_on_day_nine(configuration: &Configuration) -> Vec<(CompanyId, RetentionDays)> {
        let (clock, _) = trunkline_runtime::clock::Clock::manual(Timestamp(9 * 86_400_000));
        configuration.kept(Timestamp(374 * 86_400_000), clock.agreed().unwrap())
    }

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
        let mut configuration = Configuration::default();
        samples::record(0, 0, facts).facts.iter().for_each(|it| configuration.define(it));
        let kept = RetentionDays { callers_since: Some(7), contacts_since: None };
        assert_eq!(kept_on_day_nine(&configuration), [(samples::id("cmp_aurora"), kept)]);
    }

    #[test]
    fn legal_hold_suspends_retention() {
        let company = Company { personal_day_count: 2, recordings_held: true, ..samples::company("aurora") };
        let facts = [samples::revision(1, 0), DirectoryFact::CompanyDefined(company)];
        let mut configuration = Configuration::default();
        samples::record(0, 0, facts).facts.iter().for_each(|it| configuration.define(it));
        assert!(kept_on_day_nine(&configuration).is_empty());
    }
}
