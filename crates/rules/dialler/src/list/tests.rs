use trunkline_model::vocabulary::Timestamp;

use super::*;

/// 12 January 2027, 12:00 UTC.
const NOW: Timestamp = Timestamp(1_799_755_200_000);

fn cells(row: &str) -> Vec<String> {
    row.split('\t').map(str::to_owned).collect()
}

fn read(header: &str, country: &str, row: &str) -> Result<ListedLead, RowRefusal> {
    let columns = Columns::new(&cells(header), &[]);
    RowRules { columns, country: country.to_owned(), by_email: false, now: NOW }.read(&cells(row))
}

#[test]
fn numbers_are_read_as_people_write_them_and_no_digit_is_guessed() {
    let mut wrong = Vec::new();
    for (country, cell, expected) in [
        ("RU", "8 (912) 345-67-89", "+79123456789"),
        ("RU", "9123456789", "+79123456789"),
        ("RU", "79123456789", "+79123456789"),
        ("RU", "7,91235E+10", "digits_lost"),
        ("RU", "7,9E+10", "digits_lost"),
        ("RU", "7.9123500000E+10", "digits_lost"),
        ("RU", "7.9123456789E+10", "+79123456789"),
        ("RU", "79123456789,0", "+79123456789"),
        ("RU", "89123456780, 89123456781", "+79123456780 +79123456781"),
        ("RU", "89123456780 89123456781", "+79123456780 +79123456781"),
        ("RU", "89123456780/89123456781", "+79123456780 +79123456781"),
        ("RU", "тел. 8 912 345-67-89 доб. 12", "+79123456789 extension_dropped"),
        ("RU", "8912345678", "invalid_number"),
        ("DE", "3023125100", "+493023125100 zero_restored"),
        ("DE", "030/23125100", "+493023125100"),
        ("DE", "030 23125100/101", "+493023125100 number_skipped"),
        ("DE", "+49 (0)30 23125100", "+493023125100"),
        ("DE", "+49 33203/12345", "+493320312345"),
        ("DE", "+49 30 23125100/101", "+493023125100 number_skipped"),
        ("DE", "=\"03023125100\"", "+493023125100"),
        ("SE", "468123456", "ambiguous_number"),
        ("DE", "493023125100", "+493023125100"),
        ("DE", "0044 20 7946 0958", "+442079460958"),
        ("DE", "442079460958", "invalid_number"),
        ("DE", "030 2312510O", "invalid_number"),
        ("US", "(212) 555-0100 x7", "+12125550100 extension_dropped"),
        ("", "030 23125100", "no_country"),
        ("DE", "unknown", "no_number"),
    ] {
        let said = match read("phone", country, cell) {
            Ok(lead) => {
                let numbers = lead.numbers.iter().map(|it| it.reveal());
                numbers.chain(lead.notice.map(RowNotice::as_str)).collect::<Vec<_>>().join(" ")
            }
            Err(refusal) => refusal.as_str().to_owned(),
        };
        wrong.extend((said != expected).then(|| format!("{cell}: {said}")));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn only_yes_or_a_past_date_is_a_consent() {
    let new_year = Some(Timestamp(1_798_761_600_000));
    for (cell, consent_at, noted) in [
        ("Да", Some(NOW), false),
        ("2027-01-01", new_year, false),
        ("1.1.2027 09:30", new_year, false),
        ("", None, false),
        ("no", None, true),
        ("revoked 2027-01-01", None, true),
        ("2028-01-01", None, true),
    ] {
        let lead = read("Phone\tOpt-in", "DE", &format!("030 23125100\t{cell}")).unwrap();
        assert_eq!((lead.consent_at, lead.notice.is_some()), (consent_at, noted), "{cell}");
    }
}

#[test]
fn a_row_names_its_zone_and_region_or_is_refused() {
    let read =
        |row: &str| read("ID\tPhone 1\tTime zone\tState", "US", row).map(|it| (it.key, it.zone, it.region));
    let florida = ("k1".to_owned(), "America/Chicago".to_owned(), "US-FL".to_owned());
    assert_eq!(read("k1\t850 555 0100\tamerica/chicago\tfl"), Ok(florida));
    assert_eq!(read("k1\t850 555 0100\tCentral"), Err(RowRefusal::UnknownZone));
    assert_eq!(read("k1\t850 555 0100\t\t\tshifted"), Err(RowRefusal::TooManyCells));
}

#[test]
fn the_header_is_found_below_titles_with_unknown_names_and_when_there_is_none() {
    for (rows, header_line, columns) in [
        (&["Renewals 01.03.2027", "Name\tTelefon", "Anna\t030 23125100"][..], 2, "Name:name Telefon:number"),
        (&["Renewals", "Wer\tWo", "Anna\t030 23125100"], 2, "Wer:other Wo:number"),
        (&["Anna\t030 23125100", "Ben\t030 23125101"], 0, "column 1:other column 2:number"),
        (&["Anna\t4,93E+11", "Ben\t030 23125101"], 0, "column 1:other column 2:number"),
        (&["Tel\t\tTel", "030 23125100"], 1, "Tel:number column 2:other Tel 3:number"),
    ] {
        let rows: Vec<_> = (1..).zip(rows.iter().map(|it| cells(it))).collect();
        let start = TableStart::find(&rows, "DE", &[]).unwrap();
        let said = start.columns.names.iter().zip(&start.columns.roles);
        let said: Vec<String> = said.map(|(name, role)| format!("{name}:{}", role.as_str())).collect();
        assert_eq!((start.header_line, said.join(" ").as_str()), (header_line, columns));
    }
}
