//! Splits the ledger of an earlier release, which has all cells in the file of cell 0.
//!
//! That file is replaced last, so a split that is interrupted begins again. Published figures are read from their logs again:
//! the old ledger has only the newest revision of all cells.

use std::collections::BTreeMap;
use std::path::Path;

use redb::{ReadableTable, TableDefinition};
use trunkline_model::facts::{BillingFact, Recorded};
use trunkline_model::vocabulary::{Cell, CompanyId, Timestamp};
use trunkline_runtime::files::rename_into_place;
use trunkline_runtime_host::database::admin::is_rebuilding;
use trunkline_runtime_host::database::{discard_unfinished, rebuild_path};

use super::enter::{Companies, mark_name};
use super::rows::fact_of;
use super::tables::{COMPANIES, DOCUMENTS, FILES, KINDS, MARKS, OPEN_WORK, SERIES, table_of};
use super::{DatabaseError, Store, Waiting, bad_row, failed, ledger_path};

/// Rows in one transaction.
const BATCH_LEN: usize = 8_192;

/// Takes the percentage of entries that are copied. An error ends the split.
type Progress<'a> = &'a dyn Fn(u64) -> Result<(), DatabaseError>;

/// Splits the ledger in a data directory if it has several cells. Blocks.
pub fn split(data_dir: &Path, cell_count: u32, progress: Progress<'_>) -> Result<(), DatabaseError> {
    let path = ledger_path(data_dir, Cell(0));
    discard_unfinished(&path).map_err(|error| DatabaseError::file(&path, error))?;
    if !path.exists() {
        return Ok(());
    }
    let whole = Store::open(&path)?;
    if !whole.has_other_cells(Cell(0))? {
        return Ok(());
    }
    tracing::info!(cell_count, "splits the ledger by cell");
    let cells = || (0..cell_count).map(Cell);
    let unfinished = |cell: Cell| ledger_path(data_dir, cell).with_extension("split");
    let remove_unfinished = || cells().for_each(|cell| drop(std::fs::remove_file(unfinished(cell))));
    remove_unfinished();
    let copied = whole.guarded(|whole| {
        let parts = cells().map(|cell| Ok((cell, Store::open(&unfinished(cell))?)));
        whole.distribute(&parts.collect::<Result<_, DatabaseError>>()?, progress)
    });
    copied.inspect_err(|_| remove_unfinished())?;
    let rebuilding = whole.outdated() || is_rebuilding(&path);
    drop(whole);
    for cell in cells().rev() {
        let path = ledger_path(data_dir, cell);
        let install = || {
            discard_unfinished(&path)?;
            if rebuilding {
                std::fs::write(rebuild_path(&path), b"")?;
            }
            rename_into_place(&unfinished(cell), &path)
        };
        install().map_err(|error| DatabaseError::file(&path, error))?;
    }
    tracing::info!(cell_count, "split the ledger by cell");
    Ok(())
}

impl Store {
    /// Whether it has read a log of another cell than `own`.
    pub fn has_other_cells(&self, own: Cell) -> Result<bool, DatabaseError> {
        let marks = self.reading()?.open_table(MARKS).map_err(failed("read"))?;
        for row in marks.iter().map_err(failed("read"))? {
            if !row.map_err(failed("read"))?.0.value().ends_with(&mark_name("", own)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn distribute(&self, parts: &BTreeMap<Cell, Store>, progress: Progress<'_>) -> Result<(), DatabaseError> {
        let (company_ids, first) = (self.companies_by_number()?, &parts[&Cell(0)]);
        // Documents are keyed by the numbers of their companies, so cell 0 keeps these.
        first.write(|write| {
            let mut companies = Companies::open(write)?;
            company_ids.iter().try_for_each(|it| companies.get(it).map(drop))
        })?;
        self.copy_table(first, DOCUMENTS, |_| true)?;
        self.copy_table(first, FILES, |_| true)?;
        self.copy_table(first, SERIES, |_| true)?;
        self.distribute_entries(parts, progress)?;
        for company_id in &company_ids {
            let mut after = (Timestamp(i64::MIN), String::new());
            loop {
                progress(100)?;
                let page = self.waiting(company_id, &after, true, BATCH_LEN)?;
                let Some(last) = page.last() else { break };
                after = last.place();
                enter_by_cell(parts, Vec::new(), page)?;
            }
        }
        for (cell, part) in parts {
            self.copy_table(part, OPEN_WORK, |key| key == cell.to_string())?;
            self.copy_table(part, MARKS, |key| {
                ["ledger", "documents"].iter().any(|it| key == mark_name(it, *cell))
            })?;
            part.sync()?;
        }
        Ok(())
    }

    fn distribute_entries(
        &self,
        parts: &BTreeMap<Cell, Store>,
        progress: Progress<'_>,
    ) -> Result<(), DatabaseError> {
        let (total, mut count, mut facts) = (self.totals()?.item_count, 0, Vec::new());
        for kind in KINDS {
            let entries = self.reading()?.open_table(table_of(kind)).map_err(failed("read"))?;
            for row in entries.iter().map_err(failed("read"))? {
                let (key, row) = row.map_err(failed("read"))?;
                facts.push(fact_of(row.value()).map_err(bad_row(key.value().2))?);
                count += 1;
                if facts.len() == BATCH_LEN {
                    enter_by_cell(parts, std::mem::take(&mut facts), Vec::new())?;
                    progress(count * 100 / total.max(count))?;
                }
            }
        }
        enter_by_cell(parts, facts, Vec::new())
    }

    fn companies_by_number(&self) -> Result<Vec<CompanyId>, DatabaseError> {
        let companies = self.reading()?.open_table(COMPANIES).map_err(failed("read"))?;
        let mut numbered = BTreeMap::new();
        for row in companies.iter().map_err(failed("read"))? {
            let (name, row) = row.map_err(failed("read"))?;
            let company_id = CompanyId::parse(name.value()).map_err(|it| bad_row(name.value())(it.into()))?;
            numbered.insert(row.value().0, company_id);
        }
        Ok(numbered.into_values().collect())
    }

    fn copy_table<K: redb::Key + 'static, V: redb::Value + 'static>(
        &self,
        to: &Store,
        table: TableDefinition<'_, K, V>,
        wanted: impl Fn(K::SelfType<'_>) -> bool,
    ) -> Result<(), DatabaseError> {
        let source = self.reading()?.open_table(table).map_err(failed("read"))?;
        to.write(|write| {
            let mut target = write.open_table(table).map_err(failed("write"))?;
            for row in source.iter().map_err(failed("read"))? {
                let (key, value) = row.map_err(failed("read"))?;
                if wanted(key.value()) {
                    target.insert(key.value(), value.value()).map_err(failed("write"))?;
                }
            }
            Ok(())
        })
    }
}

/// Leaves out the rows of a cell that the logs do not have.
fn enter_by_cell(
    parts: &BTreeMap<Cell, Store>,
    mut facts: Vec<Recorded<BillingFact>>,
    mut waiting: Vec<Waiting>,
) -> Result<(), DatabaseError> {
    for (cell, part) in parts {
        let facts: Vec<_> = facts.extract_if(.., |it| it.meta.cell == *cell).collect();
        let waiting: Vec<_> = waiting.extract_if(.., |it| it.cell == *cell).collect();
        if !facts.is_empty() || !waiting.is_empty() {
            part.enter_rows(&facts, &waiting)?;
            // Only a durable commit frees the pages that this batch has replaced.
            part.sync()?;
        }
    }
    Ok(())
}
