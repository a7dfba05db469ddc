//! Ratings of chats, from the widget and from a link to the figures of quality.

use jiff::Timestamp;
use serde_json::{Value, json};

use super::provider::{Provider, call_webhook};
use super::results::{complete, waiting};
use super::threads::{VISITOR, post, visitor_sees};
use super::{Centre, lines};
use crate::support::cluster::{ask, list, text, verify};
use crate::support::{hold, until};

fn answer(centre: &Centre, words: &str) -> Value {
    let thread = waiting(centre, words);
    centre.reply(&thread, json!({"text": "Here"})).unwrap();
    complete(centre, &thread, "UNSPECIFIED").unwrap();
    thread
}

/// The status of the answer, and the code of a refusal.
fn rate(centre: &Centre, token: &str, rating: u32) -> (u16, String) {
    let body = json!({"rating": rating, "comment": "Quick, card 4111111111111111"}).to_string();
    until("channels", || {
        let (status, answer) = call_webhook(centre.cluster.http(), &format!("/rate/{token}"), VISITOR, &body);
        let code = serde_json::from_str::<Value>(&answer).map(|it| text(&it, "reason").to_owned());
        hold(status < 500, answer).map(|()| (status, code.unwrap_or_default()))
    })
}

#[test]
fn ratings_from_the_widget_and_from_a_link_outlast_the_process_and_count_in_csat() {
    let app = Provider::start(|_, _| (200, "{}".to_owned()));
    let inboxes = [
        "{ id: inb_site, name: Site, queue: que_chat, survey: { question: Satisfied? }, web_chat: {} }"
            .to_owned(),
        format!(
            "{{ id: inb_app, name: App, queue: que_chat, survey: {{ question: Satisfied?, url: \"https://cc.example\" }}, \
             api: {{ url: \"{}/replies\" }} }}",
            app.url
        ),
    ];
    let centre =
        Centre::start(&inboxes, &[("inb_app.webhook_secret", "whsec_c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0")]);
    centre.go_to_work();
    until("the chat", || {
        let sent = call_webhook(
            centre.cluster.http(),
            "/chat/inb_site/messages",
            VISITOR,
            r#"{"id": "one", "text": "Where?"}"#,
        );
        hold(sent.0 == 200, sent)
    });
    assert_eq!(visitor_sees(centre.cluster.http(), "")["survey"], Value::Null);
    let chat = answer(&centre, "Where?");
    let of_chat = text(&visitor_sees(centre.cluster.http(), "")["survey"], "token").to_owned();
    post(centre.cluster.http(), "ann@example.com", "When?").unwrap();
    let thread = answer(&centre, "When?");
    let request = app.request("/replies", 1).json().to_string();
    let of_link = request.split("https://cc.example/rate/").nth(1).unwrap().split('"').next().unwrap();
    let asked =
        centre.comes_to(&thread, &["customer: When?", "agent: Here sent", "receipt: Satisfied? sent"]);
    assert!(!asked.to_string().contains(of_link), "{asked}");

    assert_eq!(rate(&centre, &of_chat, 5), (204, String::new()));
    let centre = centre.restart(|| {});
    let forged = format!("{}.{}", of_link.split('.').next().unwrap(), of_chat.split('.').nth(1).unwrap());
    for (token, rating, code) in [
        (of_chat.as_str(), 5, ""),
        (&of_chat, 1, "ALREADY_RATED"),
        (&forged, 5, "NOT_FOUND"),
        (of_link, 6, "BAD_RATING"),
        (of_link, 2, ""),
    ] {
        assert_eq!(rate(&centre, token, rating).1, code, "{rating}");
    }
    let (_, page) = ask(centre.cluster.http(), "GET", &format!("/rate/{of_link}/status"), "", None).unwrap();
    assert_eq!(
        page,
        json!({"companyName": "Alpha", "question": "Satisfied?", "language": "", "rating": 2, "expired": false})
    );
    let rated = centre.thread(text(&chat["thread"], "thread_id")).unwrap();
    assert_eq!(lines(&rated)[2..], ["automatic: Quick, card ************1111"]);

    until("the figures", || {
        let month = |at_ms: &str| {
            Timestamp::from_millisecond(at_ms.parse().unwrap()).unwrap().strftime("%Y-%m").to_string()
        };
        let mut months = vec![
            month(text(&rated["thread"], "opened_at_ms")),
            month(text(&asked["thread"], "last_message_at_ms")),
        ];
        months.dedup();
        let mut sums = [0; 4];
        for month in months {
            let of_month = centre.cluster.get(&format!("/v1/companies/cmp_alpha/quality?month={month}"))?;
            let number = |it: &Value, key| text(it, key).parse::<u64>().unwrap_or(0);
            let csat =
                list(&of_month, "figures").iter().find(|it| it["metric"] == "csat").ok_or("no CSAT")?;
            let satisfied = csat["basisPoints"].as_u64().unwrap_or(0) * number(csat, "sample_count") / 10_000;
            let counts = [
                number(&of_month, "digital_surveyed_count"),
                number(&of_month, "digital_rated_count"),
                number(csat, "sample_count"),
                satisfied,
            ];
            sums = std::array::from_fn(|place| sums[place] + counts[place]);
        }
        hold(sums == [2, 2, 2, 1], sums)
    });
    verify(&centre.cluster.data);
}
