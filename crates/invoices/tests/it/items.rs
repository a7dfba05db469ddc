//! The sample's item file, whose counts and sums match its lines.

use jiff::ToSpan;
use jiff::tz::{TimeZone, offset};
use trunkline_invoices::csv::{Item, ItemFile};
use trunkline_invoices::{Decimal, Document, Items, Line, Unit};

/// The bytes of the file, and what belongs into the document.
pub fn file(document: &Document) -> (Vec<u8>, Items) {
    let mut bytes = Vec::new();
    let mut file = ItemFile::new(&mut bytes, document.currency).unwrap();
    for line in &document.lines {
        for item in items(document, line) {
            file.push(&item).unwrap();
        }
    }
    let items = file.finish(&format!("{}-items.csv", document.number)).unwrap();
    (bytes, items)
}

/// Calls in steps of six seconds, shifts in quarters of an hour, messages one by one.
fn items(document: &Document, line: &Line) -> Vec<Item> {
    let quantity: f64 = line.quantity.to_string().parse().unwrap();
    let price: f64 = line.price.to_string().parse().unwrap();
    // How many steps there are, how many seconds one is, and what it costs in thousandths.
    let (steps, seconds, cost) = match line.unit {
        Unit::Minute => (quantity * 10.0, 6, price * 100.0),
        Unit::Second => (quantity / 900.0, 900, price * 250.0),
        _ => (quantity, 0, price * 1_000.0),
    };
    #[expect(clippy::cast_possible_truncation, reason = "whole numbers, all below a million")]
    let (steps, cost) = (steps.round() as i64, cost.round() as i64);
    let period = line.period.unwrap_or(document.period);
    let zone = TimeZone::fixed(offset(1));
    let first = period.first.at(8, 0, 0, 0).to_zoned_datetime(zone).unwrap();
    let days = (period.last - period.first).get_days() + 1;
    let shares = shares(steps, i64::try_from(line.item_count).unwrap());
    let item = |(index, share): (usize, i64)| {
        let number = i32::try_from(index).unwrap();
        let from = first.checked_add((number % days).days().seconds(number / days * 211)).unwrap();
        let (charged, unit) = if seconds == 0 { (share, line.unit) } else { (share * seconds, Unit::Second) };
        let added = if seconds == 6 { i64::from(number % 6) } else { 0 };
        let free = if seconds == 6 && number % 9 == 0 { 21 } else { 0 };
        Item {
            id: format!("itm_{}_{index:05}", line.id),
            line: line.id.clone(),
            contact: format!("{}_{}{index:05}", if seconds == 900 { "ses" } else { "ctc" }, line.id),
            to: from.checked_add((charged + free - added).seconds()).unwrap(),
            from,
            caller: if seconds == 900 {
                String::new()
            } else {
                format!("+49 171 39 ··· {:02}", number * 37 % 100)
            },
            queue: if index % 3 == 0 { "Changes".to_owned() } else { "Bookings".to_owned() },
            agent: ["Wim", "Mira", "Karim", "Ute"][index % 4].to_owned(),
            measured: Decimal::whole(charged + free - added),
            free: Decimal::whole(free),
            free_because: if free > 0 { "on hold".to_owned() } else { String::new() },
            added: Decimal::whole(added),
            charged: Decimal::whole(charged),
            unit,
            amount: Decimal::new(share * cost, 3),
        }
    };
    shares.into_iter().enumerate().map(item).collect()
}

/// Splits `total` into `count` integers of at least 1, with adjacent ones different.
fn shares(total: i64, count: i64) -> Vec<i64> {
    let mut shares: Vec<i64> =
        (0..count).map(|index| total / count + i64::from(index < total % count)).collect();
    for (index, pair) in shares.as_chunks_mut::<2>().0.iter_mut().enumerate() {
        let difference = i64::try_from(index).unwrap() * 7_919 % (pair[1] / 2 + 1);
        pair[0] += difference;
        pair[1] -= difference;
    }
    shares
}

#[test]
fn the_items_add_up_to_their_lines() {
    let document = crate::sample::invoice();
    let (bytes, items) = file(&document);
    assert_eq!(items.count, document.lines.iter().map(|line| line.item_count).sum::<u64>());
    let mut thousandths: std::collections::BTreeMap<String, i64> = std::collections::BTreeMap::new();
    for row in String::from_utf8(bytes).unwrap().split_terminator("\r\n").skip(1) {
        let cells: Vec<&str> = row.split(',').collect();
        let [measured, free, _, added, charged] = cells[8..13] else { panic!("{row}") };
        let whole = |cell: &str| cell.parse::<i64>().unwrap();
        assert_eq!(whole(measured) - whole(free) + whole(added), whole(charged), "{row}");
        let (units, rest) = cells[14].split_once('.').unwrap_or((cells[14], ""));
        *thousandths.entry(cells[1].to_owned()).or_default() +=
            whole(units) * 1_000 + whole(&format!("{rest:0<3}"));
    }
    for line in document.lines.iter().filter(|line| line.item_count > 0) {
        // Half up, once, as the line does.
        assert_eq!((thousandths[&line.id] + 5) / 10, line.net.0, "{}", line.name);
    }
}
