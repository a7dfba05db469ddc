//! Opens the cells of a list's leads for its filter and order. Only a flag and a position are stored for each lead.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tokio::runtime::Handle;
use tokio::time::{Instant, sleep, timeout};
use tonic::Status;
use trunkline_dialler_rules::{
    CheckedLead, LeadRecord, LeadValues, ListRecord, ListSettings, ListSorting, Quantity, rank_leads,
};
use trunkline_model::facts::campaigns::Comparison;
use trunkline_model::vocabulary::ListId;
use trunkline_runtime_host::cell_host::request::blocking;
use trunkline_tables::amount::{AmountError, WrittenAmount};
use trunkline_tables::datetime::{Moment, moment};
use trunkline_tables::notation::{Evidence, Notation};

use crate::port::Port;

const LOOK_EVERY: Duration = Duration::from_secs(1);
/// The leads of one command. Ticks run between commands.
const PART_LEN: usize = 250;
/// Each has all open leads of its list in memory.
const SORTING_COUNT_MAX: usize = 4;
/// So many rows, spread over a list, show how it writes numbers and dates.
const SAMPLE_COUNT: u64 = 200;
/// A list that keeps growing rests this many times as long as it was sorted.
const REST_FACTOR: u32 = 9;

/// Runs until the tenure ends.
pub(crate) async fn run(port: Port) {
    tokio::join!(Box::pin(sort_lists(&port)), Box::pin(check_late_leads(&port)));
}

async fn sort_lists(port: &Port) {
    let (mut running, mut busy, mut resting) =
        (FuturesUnordered::new(), BTreeSet::new(), Vec::<(ListSorting, Instant)>::new());
    loop {
        resting.retain(|it| it.1 > Instant::now());
        for sorting in port.read(|index| index.sortings()).unwrap_or_default() {
            let rests = resting
                .iter()
                .any(|(it, _)| (&it.list_id, it.revision) == (&sorting.list_id, sorting.revision));
            if !rests && busy.len() < SORTING_COUNT_MAX && busy.insert(sorting.list_id.clone()) {
                running.push(async move {
                    let began_at = Instant::now();
                    // The key store's health reports its outage, and the list waits.
                    let rest = Box::pin(sort(port, &sorting))
                        .await
                        .map_or(LOOK_EVERY, |()| began_at.elapsed() * REST_FACTOR);
                    (sorting, Instant::now() + rest)
                });
            }
        }
        match timeout(LOOK_EVERY, running.next()).await {
            Ok(Some(ended)) => {
                busy.remove(&ended.0.list_id);
                resting.push(ended);
            }
            Ok(None) => sleep(LOOK_EVERY).await,
            Err(_) => {}
        }
    }
}

/// Opening the leads is the first half of the progress, and queueing them the second.
async fn sort(port: &Port, sorting: &ListSorting) -> Result<(), Status> {
    let half = |done: u64, all: u64| (50 * done.min(all) / all.max(1)) as u32;
    let queue = async |leads: Vec<CheckedLead>, percent| {
        let sorting = sorting.clone();
        port.run(move |it| it.queue_sorted(&sorting, &leads, percent)).await
    };
    let (reader, mut checked) = (ListReader::new(port, &sorting.list_id).await?, Vec::new());
    let mut next = port
        .read(|index| index.open_count(&reader.list) > 0 && reader.list.withdrawn_at.is_none())?
        .then_some(0);
    while let Some(after) = next {
        if !queue(Vec::new(), half(after, reader.list.last_line_number)).await? {
            return Ok(());
        }
        let part = port.read(|index| index.list_part(&sorting.list_id, after, 4 * PART_LEN))?;
        checked.extend(reader.check(part.leads).await?);
        next = part.last_line_number;
    }
    let checked = blocking(move || {
        rank_leads(&mut checked, &reader.settings.selection);
        Ok(checked)
    })
    .await?;
    for (nth, part) in checked.chunks(PART_LEN).enumerate() {
        if !queue(part.to_vec(), 50 + half((nth * PART_LEN) as u64, checked.len() as u64)).await? {
            return Ok(());
        }
    }
    let sorting = sorting.clone();
    Ok(port.run(move |it| it.finish_sorting(&sorting)).await?)
}

async fn check_late_leads(port: &Port) {
    loop {
        let mut more = false;
        for list_id in port.read(|index| index.unchecked_lists()).unwrap_or_default() {
            more |= Box::pin(check_some(port, &list_id)).await.is_ok_and(|count| count == PART_LEN);
        }
        if !more {
            sleep(LOOK_EVERY).await;
        }
    }
}

async fn check_some(port: &Port, list_id: &ListId) -> Result<usize, Status> {
    let reader = ListReader::new(port, list_id).await?;
    let checked = reader.check(port.read(|index| index.unchecked_leads(&reader.list, PART_LEN))?).await?;
    let (count, ListReader { list, settings, .. }) = (checked.len(), reader);
    port.run(move |it| it.queue_late(&list, settings.revision, &checked)).await?;
    Ok(count)
}

#[derive(Clone)]
struct ListReader {
    port: Port,
    list: ListRecord,
    settings: ListSettings,
    notation: Notation,
}

impl ListReader {
    async fn new(port: &Port, list_id: &ListId) -> Result<Self, Status> {
        let (list, settings) = port.read(|index| (index.list(list_id), index.settings(list_id)))?;
        let (list, mut evidence) =
            (list.ok_or_else(|| Status::internal("the list has no row"))?, Evidence::default());
        let bounds = settings
            .selection
            .conditions
            .iter()
            .filter(|it| matches!(it.comparison, Comparison::AtLeast | Comparison::AtMost));
        let columns: Vec<&String> = bounds
            .map(|it| &it.column)
            .chain([&settings.selection.order_column])
            .filter(|it| !it.is_empty())
            .collect();
        let sample_count = if columns.is_empty() { 0 } else { SAMPLE_COUNT.min(list.last_line_number) };
        for nth in 1..=sample_count {
            let Some(row) =
                port.read(|index| index.rows(list_id, list.last_line_number * nth / sample_count, 1).pop())?
            else {
                break;
            };
            let values = LeadValues::new(list.columns.clone(), port.cells(&row.sealed_cells).await?);
            for cell in columns.iter().filter_map(|it| values.cell(it)) {
                evidence.date(cell);
                evidence.number(cell.trim_matches(|it: char| !it.is_ascii_digit()));
            }
        }
        Ok(Self { port: port.clone(), list, settings, notation: evidence.complete(Notation::default()) })
    }

    /// A closed lead is checked when it waits again.
    async fn check(&self, leads: Vec<LeadRecord>) -> Result<Vec<CheckedLead>, Status> {
        let (Self { port, settings: ListSettings { selection, .. }, notation, .. }, runtime) =
            (self.clone(), Handle::current());
        blocking(move || {
            let open = leads.iter().filter(|it| it.state().closed.is_none());
            let sealed: Vec<_> = port.read(|index| {
                open.map(|it| (it, selection.reads_cells().then(|| index.value_rows(it)))).collect()
            })?;
            let checked = sealed.into_iter().map(|(lead, rows)| {
                let values = runtime.block_on(port.values(&rows.unwrap_or_default()))?;
                Ok(CheckedLead::new(lead, &values, &selection, &|cell| quantity(cell, notation)))
            });
            checked.collect()
        })
        .await
    }
}

fn quantity(cell: &str, notation: Notation) -> Option<Quantity> {
    // A merged row may come from a file with another notation.
    let read = |mark| WrittenAmount::read(cell.trim_end_matches(['%', ' ']), mark);
    match read(None).or_else(|_| read(notation.decimal_mark)) {
        Ok(it) if !matches!(it.currency(None), Err(AmountError::UnknownCurrency(_))) => {
            return Some(Quantity::Number(it.micros));
        }
        Err(AmountError::DecimalMark { .. }) => return None,
        _ => {}
    }
    let local =
        match moment("cell", cell, Notation::default()).or_else(|_| moment("cell", cell, notation)).ok()? {
            Moment::Date(date) => date.into(),
            Moment::Local(local, _) => local,
            Moment::Instant(at) => {
                jiff::tz::Offset::UTC.to_datetime(jiff::Timestamp::from_millisecond(at.0).ok()?)
            }
            Moment::Time(_) => return None,
        };
    Some(Quantity::Moment(local))
}

#[cfg(test)]
mod tests {
    use trunkline_tables::notation::{DateOrder, DecimalMark};

    use super::*;

    #[test]
    fn a_cell_with_two_meanings_is_read_only_in_the_notation_of_its_list() {
        let american = Notation { date_order: Some(DateOrder::Mdy), decimal_mark: Some(DecimalMark::Point) };
        let (number, day) = (Some(Quantity::Number(1_500_000_000)), |day| {
            Some(Quantity::Moment(jiff::civil::date(2027, 3, day).into()))
        });
        for (cell, alone, in_list) in [
            ("1500", number, number),
            ("1.500,00 €", number, number),
            ("$1,500", None, number),
            ("2027-03-04", day(4), day(4)),
            ("14.03.2027", day(14), day(14)),
            ("3/4/2027", None, day(4)),
            ("B12", None, None),
            ("", None, None),
        ] {
            assert_eq!(
                [Notation::default(), american].map(|it| quantity(cell, it)),
                [alone, in_list],
                "{cell}"
            );
        }
    }
}
