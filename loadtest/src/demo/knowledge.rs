//! The demo's knowledge base: Aurora's articles in two languages, and news.

use serde_json::{Value, json};
use trunkline_rig::{Cluster, Failure, until};

use crate::plan::OPERATOR_KEY;

const ARTICLES_PATH: &str = "/v1/companies/cmp_aurora/articles";

/// Language, title, keywords and text.
const ARTICLES: [[&str; 4]; 6] = [
    [
        "en",
        "Changing travel dates",
        "move flight, rebook, booking change",
        "The fee is for each traveller, plus any difference in fare.\n\n| When | Fee |\n|---|---|\n| Up to 14 days before | €35 |\n\
         | Later | €60 |\n| Strike or cancelled flight | free |\n\nThe hotel moves with the flight if it has a room. Seats must be chosen again.",
    ],
    [
        "en",
        "Luggage allowances",
        "baggage, suitcase",
        "- One suitcase of **23 kg** is included.\n- A pushchair and a car seat are free for each child. Hand them in at the gate.",
    ],
    [
        "en",
        "Cancellations and refunds",
        "money back",
        "1. Ask for the booking number.\n2. Say the fee **before** you cancel.\n\nA refund reaches the card within ten working days.",
    ],
    [
        "en",
        "Travel documents and names on tickets",
        "misspelt, visa, check-in",
        "The ticket must have the name in the passport. We correct up to three letters free of charge.\n\n\
         Online check-in opens 24 hours before the flight.",
    ],
    [
        "de",
        "Reisedaten ändern",
        "umbuchen",
        "Die Gebühr beträgt bis 14 Tage vor der Abreise 35 € je Person, danach 60 €.",
    ],
    [
        "de",
        "Gepäck",
        "Koffer",
        "Ein Koffer mit **23 kg** ist enthalten. Kinderwagen und Kindersitze reisen kostenlos mit.",
    ],
];

pub async fn start(cluster: &Cluster) -> Result<(), Failure> {
    let operator = cluster.rest(OPERATOR_KEY);
    let save = async |name: &str, properties: Value, body: &str| {
        let article = json!({"commandId": format!("cmd_{name}"), "properties": properties, "body": body, "author": "sven"});
        let saved =
            until("channels to take an article", async || operator.post(ARTICLES_PATH, &article).await)
                .await?;
        Ok::<_, Failure>(saved["article"]["articleId"].as_str().unwrap_or_default().to_owned())
    };
    for (nth, [language, title, keywords, body]) in ARTICLES.into_iter().enumerate() {
        save(
            &format!("article-{nth}"),
            json!({"title": title, "language": language, "keywords": keywords}),
            body,
        )
        .await?;
    }
    let news = |title: &str, important: bool| json!({"title": title, "language": "en", "news": {"confirmWithinMs": "28800000", "important": important}});
    let text = "From next month a second suitcase costs **€45**. Say so with every booking and every change.";
    let news_id = save("suitcase", news("A second suitcase costs €45", false), text).await?;
    for agent_id in ["agt_ben", "agt_hugo"] {
        operator
            .post(&format!("/v1/agents/{agent_id}/news/{news_id}:confirm"), &json!({"version": 1}))
            .await?;
    }
    // It waits for Aurora's approval, and so holds back no call.
    save(
        "strike",
        news("Strike at Lisbon airport on Friday", true),
        "Changes of Friday's flights are **free**.",
    )
    .await?;
    let search = json!({"companyId": "cmp_aurora", "query": "surfboard", "submitted": true});
    operator.post("/v1/agents/agt_ben/articles:search", &search).await?;
    Ok(())
}
