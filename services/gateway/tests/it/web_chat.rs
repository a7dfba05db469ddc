//! What the gateway refuses visitors by itself. The chat as a whole is in the tests of `trunkline` and of the portal.

use trunkline_gateway::GatewayConfig;
use trunkline_model::facts::{ApiInbox, DirectoryFact, Inbox, InboxTransport, WebChatInbox};
use trunkline_model::samples::{id, revision};

use crate::support::{Answer, PATIENCE, Scene};

const SHOP: &str = "https://shop.example";
const TOKEN: &str = "x-visitor-token: 0123456789abcdef0123456789abcdef\r\n";

async fn with_inboxes(config: GatewayConfig) -> Scene {
    let scene = Scene::with(config).await;
    let inbox = |name: &str, transport| {
        DirectoryFact::InboxDefined(Inbox::new(id(name), id("cmp_aurora"), id("que_aurora"), transport))
    };
    let chat = WebChatInbox { origins: vec![SHOP.to_owned()], ..Default::default() };
    let facts = vec![
        revision(2, 0),
        inbox("inb_app", InboxTransport::Api(ApiInbox::default())),
        inbox("inb_site", InboxTransport::WebChat(chat)),
    ];
    scene.directory.as_ref().unwrap().write(facts).await;
    let defined = async {
        while scene.get("", "/chat/inb_site/config").await.status != 200 {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(PATIENCE, defined).await.unwrap();
    scene
}

async fn ask(scene: &Scene, line: &str, headers: &str, body: &str) -> Answer {
    scene.raw(&format!("{line} HTTP/1.1\r\nhost: x\r\nconnection: close\r\n{headers}\r\n{body}")).await
}

async fn post(scene: &Scene, inbox: &str, token: &str, body: &str) -> (u16, String) {
    let headers = format!("{token}content-type: application/json\r\ncontent-length: {}\r\n", body.len());
    ask(scene, &format!("POST /chat/{inbox}/messages"), &headers, body).await.problem()
}

#[tokio::test]
async fn only_the_origins_of_an_inbox_may_embed_its_chat() {
    let scene = with_inboxes(GatewayConfig::default()).await;
    for (origin, allowed) in [(SHOP, true), ("https://shop.example.other.example", false), ("null", false)] {
        let answer = ask(&scene, "GET /chat/inb_site/config", &format!("origin: {origin}\r\n"), "").await;
        let header = answer.headers.get("access-control-allow-origin").map(String::as_str);
        assert_eq!(header, allowed.then_some(origin));
        assert_eq!(answer.json()["textLengthMax"], 4_000);
    }
    let policy = &scene.get("", "/chat/inb_site").await.headers["content-security-policy"];
    assert!(policy.ends_with("; frame-ancestors 'self' https://shop.example"), "{policy}");
    for path in ["/chat/inb_app", "/chat/inb_app/config", "/chat/inb_none", "/chat/x/config"] {
        assert_eq!(scene.get("", path).await.status, 404, "{path}");
    }
}

#[tokio::test]
async fn bad_messages_and_floods_are_refused_before_channels_is_asked() {
    let scene =
        with_inboxes(GatewayConfig { visitor_messages_per_minute_max: 20, ..Default::default() }).await;
    for (inbox, token, body, status, reason) in [
        ("inb_app", TOKEN, "{}", 404, "NOT_FOUND"),
        ("inb_site", "", "{}", 400, "BAD_VISITOR_TOKEN"),
        ("inb_site", "x-visitor-token: short\r\n", "{}", 400, "BAD_VISITOR_TOKEN"),
        ("inb_site", TOKEN, r#"{"agentId": "agt_anna"}"#, 400, "INVALID_ARGUMENT"),
        ("inb_site", TOKEN, r#"{"files": [{"fileName": "a", "content": "?"}]}"#, 400, "INVALID_ARGUMENT"),
    ] {
        assert_eq!(post(&scene, inbox, token, body).await, (status, reason.to_owned()), "{body}");
    }
    // No body follows: the declared size is enough. It counts as 16 messages, so two of them exceed the minute's 20.
    let huge = format!("{TOKEN}content-type: application/json\r\ncontent-length: 99000000\r\n");
    assert_eq!(ask(&scene, "POST /chat/inb_site/messages", &huge, "").await.status, 413);
    let flood = ask(&scene, "POST /chat/inb_site/messages", &huge, "").await;
    assert_eq!((flood.status, flood.headers["retry-after"].as_str()), (429, "5"));
}

#[tokio::test]
async fn the_frame_for_mail_runs_no_script_and_loads_nothing() {
    let scene = Scene::new().await;
    let policy = &scene.get("", "/mail-frame").await.headers["content-security-policy"];
    assert!(policy.starts_with("default-src 'none'; style-src 'unsafe-inline'; img-src data:;"), "{policy}");
    assert!(policy.contains("; sandbox ") && !policy.contains("script"), "{policy}");
}
