//! The knowledge base through a whole process: import, approval, search, news that holds contacts back, a move and a kill.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{Browser, apply};
use crate::support::cluster::{Cluster, ask, facts, int, list, text};
use crate::support::operator::{ALPHA_KEY, go_ready, sign_in};
use crate::support::{hold, until};

const ALPHA: &str = "/v1/companies/cmp_alpha";
const ARTICLES: &str = "/v1/companies/cmp_alpha/articles";
const DESK: &str = "/v1/agents/agt_1";

fn import(cluster: &Cluster, path: &str, content: &str) -> Value {
    let file = json!({"path": path, "content": STANDARD.encode(content), "language": "en"});
    until("the import", || cluster.post(&format!("{ARTICLES}:import"), &file))
}

fn titles(found: &Value) -> Vec<&str> {
    list(found, "hits").iter().map(|it| text(it, "title")).collect()
}

#[test]
fn an_agent_finds_what_the_client_has_approved_and_the_client_sees_its_use() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    let alpha = "    approvals: [articles]\n    inboxes: [{ id: inb_api, name: Desk, queue: que_letters, api: {} }]\n";
    apply(&cluster, dir.path(), alpha, &[]);
    let (agent, ines) = (Browser::sign_in(&cluster, "one"), Browser::sign_in(&cluster, "ines"));
    let page = "<html lang=de><h1>Rechnung</h1><p>Die Gebühr ist <b>3 €</b>.<script>alert(1)</script>";
    let imported = [
        import(&cluster, "de\\rechnung.html", page),
        import(&cluster, "refunds.md", "# Refunds\r\nWe refund <lamps>."),
    ];
    assert_eq!(import(&cluster, "de/rechnung.html", page)["changed"], false);
    let message = json!({"externalId": "1", "address": "quill@example.com", "text": "My lamp is broken"});
    let posted = until("the inbox", || cluster.post(&format!("{ALPHA}/inboxes/inb_api/messages"), &message));
    let contact_id = text(&posted, "contact_id");
    sign_in(&cluster, "agt_1");
    go_ready(&cluster, "agt_1");
    until("the offer", || {
        cluster.post(&format!("/v1/contacts/{contact_id}:take"), &json!({"agentId": "agt_1"}))
    });
    until("the contact at the desk", || cluster.get(&format!("{DESK}/contacts/{contact_id}")));
    let search = |query: &str, contact_id: &str| {
        let body = json!({"companyId": "cmp_alpha", "query": query, "submitted": query.contains("wanted"), "contactId": contact_id});
        agent.ask(&cluster, &format!("{DESK}/articles:search"), Some(body)).unwrap()
    };
    assert_eq!(titles(&search("refund", "")), [""; 0]);
    let [bill, refunds] = imported.each_ref().map(|it| text(&it["article"], "article_id"));
    assert!(
        agent
            .ask(&cluster, &format!("{DESK}/articles/{bill}"), None)
            .unwrap_err()
            .contains("UNKNOWN_ARTICLE")
    );

    let approve = json!({"version": 1, "approved": true, "author": "ines"});
    for path in [bill, refunds].map(|it| format!("{ARTICLES}/{it}:decide")) {
        assert!(cluster.post(&path, &approve).is_err(), "the operator's key cannot pass for the manager");
        assert_ne!(ask(cluster.http(), "POST", &path, ALPHA_KEY, Some(&approve)).unwrap().0, 200);
        ines.ask(&cluster, &path, Some(approve.clone())).unwrap();
    }
    assert_eq!(titles(&search("Gebühren auf Rechnungen", "")), ["Rechnung"]);
    assert_eq!(titles(&search("Can I get my lamp refunded?", "")), ["Refunds"]);
    let html = |id: &str| {
        text(&agent.ask(&cluster, &format!("{DESK}/articles/{id}"), None).unwrap(), "html").trim().to_owned()
    };
    assert_eq!(
        [html(bill), html(refunds)],
        ["<p>Die Gebühr ist <strong>3 €</strong>.</p>", "<p>We refund &lt;lamps&gt;.</p>"]
    );

    for kind in ["ARTICLE_USE_OPENED", "ARTICLE_USE_OPENED", "ARTICLE_USE_HELPFUL"] {
        agent.ask(&cluster, &format!("{DESK}/articles/{refunds}:use"), Some(json!({"kind": kind}))).unwrap();
    }
    search("Quill wanted", contact_id);
    search("skis wanted 4917139200077", "");
    let failed = |expected: &[&str]| {
        until("the failed searches", || {
            let usage = ines.ask(&cluster, &format!("{ALPHA}/knowledge-usage"), None)?;
            let mut queries: Vec<_> =
                list(&usage, "failed_searches").iter().map(|it| text(it, "query")).collect();
            queries.sort_unstable();
            hold(queries == expected, &usage).map(|()| usage.clone())
        })
    };
    let usage = failed(&["quill wanted", "skis wanted"]);
    let [used] = list(&usage, "articles") else { panic!("{usage}") };
    assert_eq!(
        (text(used, "title"), int(used, "opened_count"), int(used, "helpful_count")),
        ("Refunds", 1, 1)
    );

    cluster.post(&format!("{ALPHA}/contacts/{contact_id}:close"), &json!({})).unwrap();
    until("the end at reporting", || {
        let found = cluster.get(&format!("{ALPHA}/contacts/{contact_id}"))?;
        hold(int(&found["contact"], "ended_at_ms") > 0, &found)
    });
    cluster.post(&format!("{ALPHA}/personal-data:erase"), &json!({"address": "quill@example.com"})).unwrap();
    failed(&["skis wanted"]);
    cluster.stop_and_verify();
}

#[test]
fn important_news_holds_a_contact_back_until_it_is_read_also_after_a_move_and_a_kill() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::start(&data, &[]);
    cluster.raise_cells_to(2);
    apply(&cluster, dir.path(), "", &[]);
    // The longest text must fit the records that a move copies.
    let long = "lamp shade ".repeat(9_090);
    (0..3).for_each(|nth| drop(import(&cluster, &format!("lamp {nth}.md"), &long)));
    let properties = json!({"title": "New prices", "language": "en", "news": {"important": true}});
    let saved =
        cluster.post(ARTICLES, &json!({"properties": properties, "body": "A bulb costs €45."})).unwrap();
    assert_eq!(saved["article"]["state"], "ARTICLE_STATE_PENDING");
    let news_id = text(&saved["article"], "article_id");
    cluster
        .post(&format!("{ARTICLES}/{news_id}:override"), &json!({"version": 1, "reason": "Agreed by phone"}))
        .unwrap();

    let document = std::fs::read_to_string(dir.path().join("overseen.yaml")).unwrap();
    let moved = document
        .replace("name: Alpha GmbH\n", "name: Alpha GmbH\n    cell: 1\n")
        .replace("agt_1, name: One,", "agt_1, name: One, cell: 1,");
    cluster.apply_text(dir.path(), &moved);
    until("the audience of the new cell", || {
        let listed = cluster.get(&format!("{ARTICLES}/{news_id}/receipts"))?;
        hold(matches!(list(&listed, "receipts"), [only] if only["overdue"] == true), &listed)
    });
    until("the hold", || {
        hold(facts(&data, "directory")?.iter().any(|it| it["name"] == "NewsHoldsChanged"), "none")
    });
    cluster.kill();
    std::fs::remove_dir_all(data.join("channels")).unwrap();

    let cluster = Cluster::start(&data, &[]);
    let found =
        until("the search", || cluster.post(&format!("{ARTICLES}:search"), &json!({"query": "shades"})));
    assert_eq!(titles(&found).len(), 3);
    sign_in(&cluster, "agt_1");
    go_ready(&cluster, "agt_1");
    let open = json!({"queueId": "que_letters", "reference": "T-1", "subject": "A lamp", "author": "desk"});
    let opened = until("the queue", || cluster.post(&format!("{ALPHA}/contacts"), &open));
    let contact = format!("/v1/contacts/{}", text(&opened, "contact_id"));
    until("the unread news", || {
        let why = cluster.get(&format!("{contact}/explain"))?;
        hold(text(&why, "reason") == "unread_news", &why)
    });
    let agent = Browser::sign_in(&cluster, "one");
    let unread = || agent.ask(&cluster, &format!("{DESK}/news?unread=true"), None).unwrap();
    assert_eq!(list(&unread(), "news").len(), 1);
    agent.ask(&cluster, &format!("{DESK}/news/{news_id}:confirm"), Some(json!({"version": 1}))).unwrap();
    until("the offer", || cluster.post(&format!("{contact}:take"), &json!({"agentId": "agt_1"})));
    assert_eq!(list(&unread(), "news").len(), 0);

    let ines = Browser::sign_in(&cluster, "ines");
    let listed = ines.ask(&cluster, &format!("{ARTICLES}?news=true"), None).unwrap();
    let [news] = list(&listed, "articles") else { panic!("{listed}") };
    assert_eq!(
        (int(news, "read_count"), int(news, "unread_count"), text(news, "reason")),
        (1, 0, "Agreed by phone")
    );
    assert!(
        ines.ask(&cluster, &format!("{ARTICLES}/{news_id}/receipts"), None).is_err(),
        "a client sees only counts"
    );
    cluster.stop_and_verify();
}
