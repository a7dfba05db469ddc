//! Lines and items as spreadsheets and programs read them.

use jiff::civil::date;
use jiff::tz::{TimeZone, offset};
use trunkline_invoices::csv::{Item, ItemFile, lines};
use trunkline_invoices::{Currency, Decimal, Unit};

use crate::sample;

#[test]
fn the_lines_add_up_and_text_stays_text() {
    let mut document = sample::invoice();
    document.lines[2].name = "=1+1".to_owned();
    document.lines[3].name = "Text messages, \"short\"\r\nones".to_owned();
    let text = lines(document.check().unwrap());
    let rows: Vec<&str> = text.split_terminator("\r\n").collect();
    assert_eq!(rows.len(), 1 + document.lines.len() + 1);
    assert_eq!(rows[0].split(',').count(), 18);
    assert_eq!(rows[3], "NW-2026-0412,3,\"'=1+1\",,,,,2941,6120,minute,0.04,1,0.00,244.80,EUR,S,19,line");
    assert_eq!(
        rows[4],
        "NW-2026-0412,4,\"Text messages, \"\"short\"\" ones\",,,,,1450,1450,message,0.06,1,0.00,87.00,EUR,S,19,line"
    );
    assert_eq!(
        rows[9],
        "NW-2026-0412,,Service level of 77.4 % instead of 80 %,,,,,,-4,percent,14236.15,100,,-569.45,EUR,S,19,allowance"
    );
}

#[test]
fn the_file_of_items_has_the_digest_of_its_bytes() {
    let zone = TimeZone::fixed(offset(1));
    let at = |minute, second| {
        date(2026, 12, 18).at(14, minute, second, 700_000_000).to_zoned_datetime(zone.clone()).unwrap()
    };
    let item = Item {
        id: "itm_1".to_owned(),
        line: "2".to_owned(),
        contact: "ctc_9".to_owned(),
        from: at(21, 29),
        to: at(25, 8),
        caller: "+49 171 39 ··· 57".to_owned(),
        queue: "Bookings".to_owned(),
        agent: "Wim".to_owned(),
        measured: Decimal::new(2_190, 1),
        free: Decimal::new(303, 1),
        free_because: "on hold".to_owned(),
        added: Decimal::new(33, 1),
        charged: Decimal::whole(192),
        unit: Unit::Second,
        amount: Decimal::new(1_856, 3),
    };
    let mut bytes = Vec::new();
    let mut file = ItemFile::new(&mut bytes, Currency::new("EUR").unwrap()).unwrap();
    file.push(&item).unwrap();
    let items = file.finish("items.csv").unwrap();
    let text = String::from_utf8(bytes).unwrap();
    let expected = "itm_1,2,ctc_9,2026-12-18T14:21:29.7+01:00,2026-12-18T14:25:08.7+01:00,\"'+49 171 39 ··· 57\",Bookings,Wim,\
                    219,30.3,on hold,3.3,192,second,1.856,EUR";
    assert_eq!(text.split_terminator("\r\n").nth(1), Some(expected));
    assert_eq!((items.count, items.file.as_str()), (1, "items.csv"));

    let path = crate::outside::folder("items").join("items.csv");
    std::fs::write(&path, text).unwrap();
    let sum = std::process::Command::new("sha256sum").arg(&path).output().unwrap();
    assert!(String::from_utf8(sum.stdout).unwrap().starts_with(&hex::encode(items.sha256)));
}
