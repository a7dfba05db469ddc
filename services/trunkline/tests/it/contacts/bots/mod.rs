//! Calls with a voice bot, from the flow to the report and the invoice.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::bot::BotServer;
use crate::rtp::Rtp;
use crate::support::cluster::{Cluster, facts, int, list, text};
use crate::support::operator::{ALPHA, Answer, document_with, phone};
use crate::support::{hold, today, until};
use crate::ua::Ua;

const COMPANY: &str = "/v1/companies/cmp_alpha";
const SETTINGS: [&str; 2] = ["--set", "media.lookup_networks=127.0.0.1/32"];

fn document(url: &str) -> String {
    let flow = format!(
        "{{ id: flw_alpha, steps: [{{ name: bot, bot: {{ url: '{url}', silence: 1m }}, on: [{{ is: resolved, to: {{ end: '' }} }}] }}],"
    );
    document_with(&[
        ("    name: Alpha GmbH\n", "    name: Alpha GmbH\n    speech: { allow_bots: true }\n"),
        ("{ id: flw_alpha, greeting_prompt: hello,", &flow),
        (
            "        unit: talk_time\n        price: 0.12 EUR per minute\n        first_increment: 6s\n        increment: 6s\n",
            "        prices: [{ name: bot, measure: bot_time, price: 60 EUR per minute, increment: 1ms }]\n",
        ),
    ])
}

fn wait_for(cluster: &Cluster, name: &str, count: usize) {
    until(name, || {
        let found = facts(&cluster.data, "contacts")?.iter().filter(|it| text(it, "name") == name).count();
        hold(found == count, found)
    });
}

#[test]
fn the_report_and_the_invoice_agree_on_bot_calls_also_after_a_kill() {
    let (dir, runtime) = (TempDir::new().unwrap(), tokio::runtime::Runtime::new().unwrap());
    let (month, data) = (today("Europe/Berlin").strftime("%Y-%m").to_string(), dir.path().join("data"));
    let mut server = runtime.block_on(BotServer::new());
    let cluster = Cluster::start(&data, &SETTINGS);
    cluster.apply_text(dir.path(), &document(&server.url));
    // Media accepts the phone once it has read the document.
    let _phone = phone(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    runtime.block_on(async {
        let calls = [("1", Some("resolved")), ("2", Some("resolved")), ("1", Some("agent")), ("3", None)];
        let mut waiting_count = 0;
        for (count, (number, answer)) in (1..).zip(calls) {
            let (mut caller, sound) = (Ua::new(cluster.sip()).await, Rtp::new());
            let (invite, ok) = caller
                .call_with(
                    &format!("491713920000{number}"),
                    &ALPHA[1..],
                    &format!("bot-{count}"),
                    sound.sdp(),
                )
                .await;
            let mut bot = server.accept().await;
            bot.say(0x35, 300);
            bot.played().await;
            match answer {
                Some(answer) => bot.send("result", json!({"answer": answer, "note": "asks for order 4711"})),
                None => drop(bot),
            }
            if answer != Some("resolved") {
                waiting_count += 1;
                wait_for(&cluster, "ContactQueueRequested", waiting_count);
                caller.bye(&invite, &ok).await;
            }
            wait_for(&cluster, "ContactEnded", count);
        }
    });
    cluster.kill();

    let cluster = Cluster::start(&data, &SETTINGS);
    let total = until("the report", || {
        let total = cluster.get(&format!("{COMPANY}/bots?month={month}"))?["total"].clone();
        hold(int(&total, "call_count") == 4, &total).map(|()| total)
    });
    let calls = |query: &str| cluster.get(&format!("{COMPANY}/bots/calls?month={month}&{query}")).unwrap();
    let results =
        |page: &Value| list(page, "calls").iter().map(|it| text(it, "result").to_owned()).collect::<Vec<_>>();
    let first = calls("page_size=3");
    assert_eq!(results(&first), ["failed", "handed_over", "pending"]);
    assert_eq!(results(&calls(&format!("page_token={}", text(&first, "next_page_token")))), ["repeated"]);
    let failed = calls("result=failed&flow_id=flw_alpha");
    let failed: Vec<_> =
        list(&failed, "calls").iter().map(|it| (text(it, "failure"), int(it, "bot_ms"))).collect();
    assert_eq!(failed, [("the connection to the bot broke", 0)]);

    let bot_ms = int(&total, "bot_ms");
    assert!(bot_ms >= 3 * 280, "{total}");
    until("the bot time on the invoice", || {
        let statement = cluster.get(&format!("{COMPANY}/reconciliation?month={month}"))?;
        let rows = list(&statement, "sections").iter().flat_map(|it| list(it, "rows"));
        let ends = rows.filter(|it| it["kind"] == "counted" || it["kind"] == "billed");
        let ends: Vec<i64> = ends.map(|it| int(it, "duration_ms")).collect();
        let compared = list(&statement, "sections").iter().all(|it| it["source"] == "contacts");
        hold(
            ends == [bot_ms; 2] && compared && int(&statement, "unexplained_count") == 0,
            (bot_ms, &statement),
        )
    });
    cluster.stop_and_verify();
}
