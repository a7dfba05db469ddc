use trunkline_model::vocabulary::Timestamp;

use super::*;

/// 12 January 2027, 12:00 UTC.
const NOW: Timestamp = Timestamp(1_799_755_200_000);

fn cells(row: &str) -> Vec<String> {
    row.split('\t').map(str::to_owned).collect()
}

fn read(header: &str, country: &str, row: &str) -> Result<ListedLead, RowRefusal> {
    new_row(header, country, row).lead
}

/// The numbers and notices of a row, or why it is refused.
fn said(header: &str, country: &str, row: &str) -> String {
    let row = new_row(header, country, row);
    let words = match &row.lead {
        Ok(it) => {
            it.numbers.iter().map(|it| it.reveal()).chain(it.notices.iter().map(|it| it.as_str())).collect()
        }
        Err(refusal) => vec![refusal.as_str()],
    };
    words.into_iter().chain(row.objection.notices().map(|it| it.as_str())).collect::<Vec<_>>().join(" ")
}

fn new_row(header: &str, country: &str, row: &str) -> NewRow {
    let columns = Columns::new(&cells(header), &[]);
    RowRules { columns, country: country.to_owned(), by_email: false, now: NOW }.read(1, cells(row))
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
        ("DE", "01.02.1980", "invalid_number"),
        ("DE", "030 555019 9-17 Uhr", "invalid_number"),
        ("SE", "468123456", "ambiguous_number"),
        ("DE", "493023125100", "+493023125100"),
        ("DE", "0044 20 7946 0958", "+442079460958"),
        ("DE", "442079460958", "invalid_number"),
        ("DE", "030 2312510O", "invalid_number"),
        ("US", "(212) 555-0100 x7", "+12125550100 extension_dropped"),
        ("", "030 23125100", "no_country"),
        ("DE", "unknown", "no_number"),
    ] {
        let said = said("phone", country, cell);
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
        let NewRow { lead, objection, .. } = new_row("Phone\tOpt-in", "DE", &format!("030 23125100\t{cell}"));
        let lead = lead.unwrap();
        assert_eq!(
            (lead.consent_at, objection.consent_denied || !lead.notices.is_empty()),
            (consent_at, noted),
            "{cell}"
        );
    }
}

#[test]
fn a_row_names_its_zone_and_region_unless_its_cells_are_shifted() {
    let read =
        |row: &str| read("ID\tPhone 1\tTime zone\tState", "US", row).map(|it| (it.key, it.zone, it.region));
    let florida = ("k1".to_owned(), "america/chicago".to_owned(), "US-FL".to_owned());
    assert_eq!(read("k1\t850 555 0100\tamerica/chicago\tfl"), Ok(florida));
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

#[test]
fn a_row_s_own_country_or_area_code_completes_its_numbers() {
    for (header, country, row, expected) in [
        ("phone_code\tphone", "US", "44\t2079460001", "+442079460001 zero_restored country_from_row"),
        ("phone_code\tphone", "US", "01144\t442079460001", "+442079460001 country_from_row"),
        ("phone_code\tphone", "US", "1.0\t2079460001", "+12079460001"),
        ("phone_code\tphone", "US", "\t2079460001", "+12079460001"),
        ("phone_code\tphone", "US", "999\t2079460001", "unknown_phone_code"),
        ("phone_code\tphone", "US", "999\t+442079460001", "+442079460001"),
        ("country_code\tphone_code\tphone", "US", "USA\t44\t02079460001", "+442079460001 country_from_row"),
        ("Country\tphone", "DE", "United Kingdom\t020 7946 0001", "+442079460001 country_from_row"),
        ("Land\tphone", "DE", "Österreich\t01 5550100", "+4315550100 country_from_row"),
        ("Country/Region\tphone", "DE", "UK\t020 7946 0001", "+442079460001 country_from_row"),
        (
            "Vorwahl\tTel\tVorwahl Mobil\tMobil",
            "DE",
            "089\t555004-123\t0171\t3920001",
            "+4989555004123 +491713920001",
        ),
        ("Land\tphone", "DE", "Deutschland\t030 23125100", "+493023125100"),
        ("Country\tphone", "DE", "40\t030 23125100", "+493023125100 country_unread"),
        ("Vorwahl\tRufnummer\tHandy", "DE", "030\t23125100\t0171 3920001", "+493023125100 +491713920001"),
        ("Vorwahl\tRufnummer", "DE", "+44\t020 7946 0001", "+442079460001 country_from_row"),
        ("Area code\tphone\tcell", "US", "212\t555-0100\t3125550100", "+12125550100 +13125550100"),
    ] {
        assert_eq!(said(header, country, row), expected, "{row}");
    }
}

#[test]
fn a_row_s_no_is_read_and_an_unclear_one_refuses_the_row() {
    for (header, row, expected) in [
        ("Do not call", "YES", "+493023125100 do_not_call"),
        ("Werbesperre", "x", "+493023125100 do_not_call"),
        ("Opt-out", "2026-05-01", "+493023125100 do_not_call"),
        ("Do_Not_Call__c", "true", "+493023125100 do_not_call"),
        ("Contact: Do Not Call", "ja laut Anruf", "+493023125100 do_not_call"),
        ("Do not allow Phone Calls", "Do Not Allow", "+493023125100 do_not_call"),
        ("Do not allow Phone Calls", "Allow", "+493023125100"),
        ("Status", "DNC - customer request", "+493023125100 do_not_call"),
        ("Status", "DNC: no", "+493023125100"),
        ("Mobil", "0171 3920001 (nicht anrufen)", "+493023125100 +491713920001 do_not_call"),
        ("Opt-in Telefon", "nein, nur E-Mail", "+493023125100 consent_denied"),
        ("Consent", "no answer", "+493023125100 consent_unread"),
        ("DNC checked", "2026-05-01", "+493023125100 column_unused"),
        ("Note", "sagt\nTom;030 23125101;TV 55", "+493023125100 rows_in_cell"),
        ("DNC", "0", "+493023125100"),
        ("DNC", "maybe", "do_not_call_unread"),
        ("status", "DNCL", "+493023125100 do_not_call"),
        ("status", "N", "+493023125100"),
        ("Consent", "widerrufen am 1.5.2026", "+493023125100 consent_denied"),
        ("Consent\tOpt-in", "yes\tno", "+493023125100 consent_denied"),
        ("DNC\tOpt-out", "yes\tmaybe", "do_not_call_unread do_not_call"),
        ("DNC", "1\tshifted", "too_many_cells"),
    ] {
        assert_eq!(
            said(&format!("Phone\t{header}"), "DE", &format!("030 23125100\t{row}")),
            expected,
            "{header}"
        );
    }
}

#[test]
fn a_whole_row_is_never_taken_for_a_column_of_numbers() {
    for (file, roles) in [
        (
            "Name;Tel. privat;Tel. mobil;Einwilligung\nA;030 23125100;0171 3920001;ja",
            "name number number consent",
        ),
        ("Name,Primary contact,Secondary contact\nA,030 23125100,0171 3920001", "name other other"),
        ("Name, Vorname;Erste;Zweite\nBeck, Ute;030 23125100;0171 3920001", "name other other"),
        ("Name, Vorname, Titel;Telefon\nBeck, Ute, Dr.;030 23125100", "other number"),
        ("Tel. privat;Tel. mobil\n030 23125100;0171 3920001", "number number"),
        ("Beck, Ute;030 23125100", "other number"),
        ("10020030|030 23125100", "other other"),
        ("Wer~Wo\nUte~030 23125100", "other"),
        ("030 23125100\n030 23125101", "number"),
        ("Business number\tWork phone no.\n1\t030 23125100", "other number"),
    ] {
        let starts = [',', ';', '\t', '|'].map(|separator| {
            let split = |line: &str| line.split(separator).map(|it| it.trim().to_owned()).collect();
            let rows: Vec<_> = (1..).zip(file.lines().map(split)).collect();
            let start = TableStart::find(&rows, "DE", &[]).unwrap();
            (start.rank(&rows), start.columns.roles)
        });
        let (_, found) = starts.into_iter().max_by(|one, other| one.0.cmp(&other.0)).unwrap();
        assert_eq!(found.iter().map(|it| it.as_str()).collect::<Vec<_>>().join(" "), roles, "{file}");
    }
}

#[test]
fn each_number_of_a_do_not_call_file_is_barred_or_reported() {
    for (country, file, expected) in [
        ("DE", "Phone\tDNC\tState\n+49 (0)30 23125100\tno\tNowhere", "+493023125100"),
        ("DE", "Phone\tMobile\n030 23125100\t4,91714E+11", "+493023125100 digits_lost"),
        ("DE", "Phone\tE-mail\n030 23125100\tLea@Example.org", "+493023125100 lea@example.org"),
        ("DE", "lea1234567@example.org\n030 23125100", "lea1234567@example.org +493023125100"),
        ("DE", "E-mail\nlea at example.org", "no_email"),
        ("DE", "DNC\n030 23125100", "+493023125100"),
        ("DE", "phone_code\tphone_number\n44\t2079460001", "+442079460001"),
        ("DE", "Name\tPhone\nBeck\tUte\t030 23125101", "+493023125101 too_many_cells"),
        ("DE", "phone_code\tphone\taddress3\n1\t2125550100\t2125550101", "+12125550100 number_elsewhere"),
        ("DE", "030 23125100 und 0171 3920001", "+493023125100 ambiguous_number"),
        ("DE", "030 23125100 oder 0171 3920001", "+493023125100 +491713920001"),
        ("DE", "030 23125100 seit 12.03.2026", "+493023125100"),
        ("DE", "Name\tPhone\nLea\t", "no_number"),
        ("DE", "Sperrliste\nStand 31.12.2026 10:30\nTel. 030 23125100", "+493023125100"),
        ("DE", "4,93055E+11\n030 23125100", "digits_lost +493023125100"),
        (
            "DE",
            "030 23125100\tkeine\n030 23125101\t0171 3920001",
            "+493023125100 +493023125101 +491713920001",
        ),
        ("US", "212\t5550100\t2026-12-01\n305\t5550101\t2026-12-01", "+12125550100 +13055550101"),
        ("DE", "Ortsnetz\tRufnummer\n030\t23125100", "+493023125100"),
        ("DE", "44\t2079460001", "+492079460001 number_elsewhere"),
        ("DE", "Phone\tNote\n030 23125100\talso 0171 3920001", "+493023125100 number_elsewhere"),
        ("DE", "ID\tPhone\tOrder\tSince\n00471100\t030 23125100\t4711000\t01.03.2026", "+493023125100"),
        ("DE", "Phone\tCountry\n020 79460001\tGrossbrit.", "+492079460001 unknown_phone_code"),
        ("DE", "030 231251xx\n030 23125100 / 23125101", "invalid_number +493023125100 ambiguous_number"),
    ] {
        let rows: Vec<_> = (1..).zip(file.split('\n').map(cells)).collect();
        let TableStart { columns, header_line } = TableStart::of_do_not_call(&rows, country, &[]).unwrap();
        let rules = RowRules { columns, country: country.to_owned(), by_email: false, now: NOW };
        let read = rows[header_line..].iter().map(|(_, cells)| rules.read_do_not_call(1, cells));
        let words: Vec<_> = read
            .flat_map(|it| it.addresses.into_iter().chain(it.refusal.map(|it| it.as_str().to_owned())))
            .collect();
        assert_eq!(words.join(" "), expected, "{file}");
    }
}
