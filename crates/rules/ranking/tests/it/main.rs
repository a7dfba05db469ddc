#![allow(clippy::unwrap_used, clippy::disallowed_methods, clippy::disallowed_macros, reason = "reads data")]

use std::collections::BTreeMap;

use proptest::prelude::*;
use trunkline_ranking::{Document, RankedIndex, excerpt};

fn text<'a>(language: &'a str, text: &'a str) -> Document<'a> {
    Document { language, title: "", keywords: "", text }
}

#[test]
fn a_query_finds_the_forms_of_its_words_but_no_stop_words() {
    let mut index = RankedIndex::default();
    index.insert("text", &text("en", "The refund of a cancellation"));
    index.insert("title", &Document { title: "Refunds", ..text("en-gb", "What is paid back, and when") });
    index.insert("de", &text("de", "Die Gebühr der Rechnung war neu: The Who, Hauptstraße"));
    index.insert("ru", &text("ru", "Счёт за звонки"));
    index.insert("fr", &text("fr", "L'abonnement Wi-Fi du café"));
    index.insert("ja", &text("ja", "請求書の再発行について"));
    for (queries, found) in [
        ("refunded|refu|who has the refund?", "title text"),
        ("cancellat", "text"),
        ("Rechnungen|Gebuehr|Gebühren|gebue|hauptstrasse|neuen", "de"),
        ("счета|звонок за счет", "ru"),
        ("abonnements|wifi|wi fi|cafe|cafe\u{301}", "fr"),
        ("再発行", "ja"),
        ("what is", "title"),
        ("|?|ref|Ware|where is the parcel|was ist die Lieferzeit", ""),
    ] {
        queries.split('|').for_each(|it| assert_eq!(index.search(it, None, 9).join(" "), found, "{it}"));
    }
    assert_eq!(index.search("refund Rechnung", Some("de-at"), 9), ["de"]);
}

#[test]
fn an_excerpt_surrounds_most_of_the_words() {
    let filler = "some filler ".repeat(40);
    let long = format!("Refund. {filler}Refunds take\nten days. {filler}");
    let found = excerpt(&long, "en", "the refund day");
    assert!(found.starts_with('…') && found.contains(" Refunds take ten days. some"), "{found}");
    assert_eq!(excerpt(&long, "en", "parcel"), format!("Refund. {}…", filler[..192].trim()));
    assert_eq!(excerpt(&"語".repeat(900), "ja", "").chars().count(), 201);
    assert_eq!(excerpt("", "en", "refund"), "");
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..Default::default() })]
    #[test]
    fn an_edited_index_agrees_with_a_fresh_one(
        edits in prop::collection::vec(("[a-f]", prop::option::of(("en|de|xx", "((the|die|fund|cart)(s|ed|en)? ){0,6}"))), 0..30),
        query in "((the|die|fund|cart)(s|e)? ){1,3}",
    ) {
        let (mut edited, mut fresh) = (RankedIndex::default(), RankedIndex::default());
        for (id, edit) in &edits {
            match edit {
                Some((language, body)) => edited.insert(id, &text(language, body)),
                None => edited.remove(id),
            }
        }
        for (id, last) in BTreeMap::from_iter(edits) {
            last.inspect(|(language, body)| fresh.insert(&id, &text(language, body)));
        }
        prop_assert_eq!(edited.search(&query, None, 9), fresh.search(&query, None, 9));
    }
}

#[test]
#[ignore = "needs the outside data"]
fn the_questions_of_xquad_find_their_paragraphs() {
    let root = std::env::var("TRUNKLINE_DATA")
        .unwrap_or_else(|_| concat!(env!("CARGO_MANIFEST_DIR"), "/../../../../shared/data").to_owned());
    for (language, ndcg_min) in [("en", 0.955), ("ru", 0.94)] {
        let file = std::fs::read(format!("{root}/knowledge-search/xquad.{language}.json")).unwrap();
        let set: serde_json::Value = serde_json::from_slice(&file).unwrap();
        let list = |value: &serde_json::Value, key: &str| value[key].as_array().unwrap().clone();
        let (mut index, mut questions) = (RankedIndex::default(), Vec::new());
        for (id, paragraph) in list(&set, "data").iter().flat_map(|it| list(it, "paragraphs")).enumerate() {
            index.insert(&id.to_string(), &text(language, paragraph["context"].as_str().unwrap()));
            questions.extend(list(&paragraph, "qas").into_iter().map(|it| (id.to_string(), it)));
        }
        let ranks = questions.iter().filter_map(|(id, it)| {
            index.search(it["question"].as_str().unwrap(), None, 10).iter().position(|it| it == id)
        });
        let ndcg = ranks.map(|at| 1.0 / (at as f64 + 2.0).log2()).sum::<f64>() / questions.len() as f64;
        println!("{language}: nDCG@10 {ndcg:.4} over {} questions", questions.len());
        assert!(ndcg >= ndcg_min);
    }
}
