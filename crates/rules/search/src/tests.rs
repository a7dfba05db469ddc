use super::*;

#[test]
fn the_index_finds_what_the_transcript_has() {
    let speakers = [
        vec!["I want a refund for my", "cancelled trip, booking 482913."],
        vec!["Оформим возврат по e-mail."],
    ];
    for (query, found) in [
        ("REFUND", true),
        ("cancel возвр", true),
        ("cancelled", true),
        ("cancellation", false),
        ("ref", false),
        ("\"my cancelled trip\"", true),
        ("«trip cancelled»", false),
        ("“482913 оформим”", false),
        ("e-mail 482913", true),
        ("refund voucher", false),
    ] {
        let query = Query::parse(query, Codes::ByPrefix).unwrap();
        assert_eq!(query.find(&speakers).is_some(), found, "{query:?}");
        for key in [None, Some(7)] {
            let entry = entry(5, "ctc_a", 2, key, Codes::ByPrefix, &speakers);
            let (mut candidates, file) = (Vec::new(), [&entry[..], &entry[..entry.len() - 1]].concat());
            let read_len = scan(&file, Some(&query.probe(Some(7))), &mut |it| {
                candidates.push((it.at_ms, it.id.to_vec(), it.number));
            });
            assert_eq!(read_len, entry.len(), "a torn entry is not read");
            assert_eq!(candidates, Vec::from_iter(found.then(|| (5, b"ctc_a".to_vec(), 2))), "{query:?}");
        }
    }
    assert_eq!(
        (Query::parse(" \"\" ?", Codes::Whole), Query::parse(&"a".repeat(201), Codes::Whole)),
        (Err(QueryError::Empty), Err(QueryError::TooLong))
    );
}

#[test]
fn whole_codes_make_no_candidates_of_their_neighbours() {
    let order =
        |it: u32| entry(0, "a", it, Some(7), Codes::Whole, &[vec![&format!("Orders 20270101{it:04}")]]);
    let file: Vec<u8> = (0..1_000).flat_map(order).collect();
    let query = |text| Query::parse(text, Codes::Whole).unwrap();
    let probe = query("\"order 202701010042\"").probe(Some(7)).or(query("202701010777").probe(Some(7)));
    let mut numbers = Vec::new();
    scan(&file, Some(&probe), &mut |it| numbers.push(it.number));
    assert_eq!(numbers, [42, 777]);
    assert_eq!(query("20270101").find(&[vec!["202701010042"]]), None);
}
