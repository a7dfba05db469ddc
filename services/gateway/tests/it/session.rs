//! People sign in, stay signed in at every gateway until they sign out, and see what their role allows.
use crate::support;

use serde_json::json;
use support::{Answer, OPERATOR, Scene};
use trunkline_gateway::GatewayConfig;
use trunkline_model::facts::{DefinitionKind, DirectoryFact, Person, Role};
use trunkline_model::samples::{person, revision};

pub const PASSWORD: &str = "correct horse";

pub fn head(method: &str, target: &str, headers: &str, body: &str) -> String {
    let kind = if body.is_empty() { "" } else { "content-type: application/json\r\n" };
    let length = body.len();
    format!(
        "{method} {target} HTTP/1.1\r\nhost: x\r\nconnection: close\r\n{headers}{kind}content-length: {length}\r\n\r\n{body}"
    )
}

pub async fn sign_in(scene: &Scene, login: &str, password: &str) -> Answer {
    let body = json!({ "login": login, "password": password }).to_string();
    scene.raw(&head("POST", "/session", "", &body)).await
}

/// The header with the cookie that an answer has set.
pub fn cookie(answer: &Answer) -> String {
    let set = answer.headers.get("set-cookie").unwrap_or_else(|| panic!("no cookie in {answer:?}"));
    format!("cookie: other=1; {}\r\n", set.split(';').next().unwrap())
}

pub fn portal(cookie: &str) -> String {
    format!("{cookie}x-trunkline-portal: 1\r\n")
}

/// Polls until the response has this status: another gateway learns of a change a moment later.
async fn until(address: &str, request: &str, status: u16) -> Answer {
    let asked = async {
        loop {
            let answer = Scene::raw_to(address, request).await;
            if answer.status == status {
                return answer;
            }
        }
    };
    tokio::time::timeout(support::PATIENCE, asked).await.unwrap()
}

#[tokio::test]
async fn a_person_signs_in_and_out_and_that_counts_at_every_gateway() {
    let scene = Scene::new().await;
    let other = scene.second().await;
    let signed_in = sign_in(&scene, " Manager ", PASSWORD).await;
    let set = &signed_in.headers["set-cookie"];
    assert!(set.ends_with("; Max-Age=43200; HttpOnly; SameSite=Strict; Path=/"), "{set}");
    let told = signed_in.json();
    assert_eq!(
        (&told["role"], &told["scope"], &told["name"], &told["timeZone"], &told["operatorName"]),
        (
            &json!("manager"),
            &json!("company"),
            &json!("The manager"),
            &json!("Europe/Berlin"),
            &json!("Northwind")
        )
    );
    assert_eq!(told["companies"], json!([{"companyId": "cmp_aurora", "companyName": "aurora"}]));
    assert!(told["expiresAtMs"].as_i64().unwrap() > 0);

    let cookie = cookie(&signed_in);
    let whose = head("GET", "/session", &cookie, "");
    for address in [&scene.address, &other] {
        assert_eq!(Scene::raw_to(address, &whose).await.json(), told);
    }
    let elsewhere = scene.raw(&head("DELETE", "/session", &cookie, "")).await;
    assert_eq!(elsewhere.problem(), (403, "PORTAL_HEADER_NEEDED".to_owned()));
    assert_eq!(scene.raw(&whose).await.status, 200, "another site's page signs nobody out");

    let out = scene.raw(&head("DELETE", "/session", &portal(&cookie), "")).await;
    assert_eq!(out.status, 204);
    assert!(out.headers["set-cookie"].starts_with("trunkline_session=; Max-Age=0;"));
    assert_eq!(scene.raw(&whose).await.problem(), (401, "SIGNED_OUT".to_owned()));
    until(&other, &whose, 401).await;
}

#[tokio::test]
async fn a_changed_password_and_a_removed_person_end_the_session() {
    let scene = Scene::new().await;
    let directory = scene.directory.clone().unwrap();
    let ask = |answer: &Answer| head("GET", "/session", &cookie(answer), "");
    let [reader, manager, supervisor] = [
        ask(&sign_in(&scene, "reader", PASSWORD).await),
        ask(&sign_in(&scene, "manager", PASSWORD).await),
        ask(&sign_in(&scene, "supervisor", PASSWORD).await),
    ];
    let other = person("reader", Role::Reader).password_hash.replace("6Ir5", "7Ir5");
    directory.define(2, Person { password_hash: other, ..person("reader", Role::Reader) }).await;
    assert_eq!(until(&scene.address, &reader, 401).await.problem().1, "SIGNED_OUT");
    let (kind, key) = (DefinitionKind::Person, "manager".to_owned());
    directory.write(vec![revision(3, 0), DirectoryFact::DefinitionRetired { kind, key }]).await;
    until(&scene.address, &manager, 401).await;
    // A new role takes effect at once, and the session continues.
    directory.define(4, person("supervisor", Role::Reader)).await;
    let asked = async { while scene.raw(&supervisor).await.json()["role"] != "reader" {} };
    tokio::time::timeout(support::PATIENCE, asked).await.unwrap();
}

#[tokio::test]
async fn a_wrong_password_and_an_unknown_login_look_the_same_and_are_slowed_down() {
    let scene = Scene::new().await;
    let wrong = sign_in(&scene, "manager", "correct  horse").await;
    assert_eq!(wrong.problem(), (401, "SIGN_IN_REFUSED".to_owned()));
    assert!(!wrong.headers.contains_key("set-cookie"));
    assert_eq!(sign_in(&scene, "nobody", PASSWORD).await.body, wrong.body);
    // On a busy machine a wait may be over before the next attempt; the waits grow.
    let slowed = async {
        loop {
            let answer = sign_in(&scene, "MANAGER", "").await;
            if answer.status != 401 {
                return answer;
            }
        }
    };
    let slowed = tokio::time::timeout(support::PATIENCE, slowed).await.unwrap();
    assert_eq!(slowed.problem(), (429, "SIGN_IN_SLOWED_DOWN".to_owned()));
    assert!((1..=60).contains(&slowed.headers["retry-after"].parse::<u32>().unwrap()));
    assert_eq!(sign_in(&scene, "reader", PASSWORD).await.status, 200, "others sign in as ever");
    for body in
        ["{", "[]", r#"{"login":"reader"}"#, r#"{"login":"reader","password":"x","role":"administrator"}"#]
    {
        let answer = scene.raw(&head("POST", "/session", "", body)).await;
        assert_eq!(answer.problem(), (400, "INVALID_JSON".to_owned()), "{body}");
    }
}

#[tokio::test]
async fn corrected_typos_lock_no_one_out() {
    let scene = Scene::new().await;
    for _ in 0..60 {
        assert_eq!(sign_in(&scene, "manager", "correct hrose").await.status, 401);
        assert_eq!(sign_in(&scene, "manager", PASSWORD).await.status, 200);
    }
    assert_eq!(sign_in(&scene, "reader", PASSWORD).await.status, 200);
}

#[tokio::test]
async fn each_role_does_its_own_work_and_services_hear_who_it_was() {
    let scene = Scene::new().await;
    let mut cookies = Vec::new();
    for role in Role::ALL {
        cookies.push(portal(&cookie(&sign_in(&scene, role.as_str(), PASSWORD).await)));
    }
    let [administrator, supervisor, agent, manager, reader, evaluator] = cookies.try_into().unwrap();
    let apply = r#"{"document":"x","author":"somebody else"}"#;
    let boreal = "/v1/companies/cmp_boreal/live";
    for (cookie, method, target, body, status) in [
        (&administrator, "POST", "/v1/directory:apply", apply, 200),
        (&supervisor, "POST", "/v1/directory:apply", apply, 403),
        (&supervisor, "GET", boreal, "", 200),
        (&evaluator, "GET", boreal, "", 200),
        (&evaluator, "POST", "/v1/agents/agt_anna:force", "{}", 403),
        (&agent, "GET", boreal, "", 404),
        (&agent, "POST", "/v1/agents/agt_anna:signIn", "{}", 200),
        (&agent, "POST", "/v1/agents/agt_bert:signIn", "{}", 404),
        (&agent, "POST", "/v1/agents/agt_anna:force", "{}", 404),
        (&manager, "GET", "/v1/companies/cmp_aurora/live", "", 200),
        (&manager, "POST", "/v1/companies/cmp_aurora/contacts", "{}", 403),
        (&manager, "GET", "/v1/companies/cmp_aurora/contacts?caller=4915", "", 200),
        (&reader, "GET", "/v1/companies/cmp_aurora/live", "", 200),
        (&reader, "GET", "/v1/companies/cmp_aurora/contacts", "", 200),
        (&reader, "GET", "/v1/companies/cmp_aurora/contacts?caller=4915", "", 403),
        (&reader, "POST", "/v1/companies/cmp_aurora/exports", "{}", 403),
    ] {
        let answer = scene.raw(&head(method, target, cookie, body)).await;
        assert_eq!(answer.status, status, "{method} {target} {answer:?}");
    }
    let applied = scene.raw(&head("POST", "/v1/directory:apply", &administrator, apply)).await.json();
    assert_eq!(applied["problems"][0]["fileName"], "administrator", "the author is the person");
    let word = applied["problems"][0]["reason"].as_str().unwrap();
    assert!(word.starts_with("Bearer pass-") && !administrator.contains(&word[7..]), "{word}");
    let anyone = scene.raw(&head("GET", "/v1/queues", &format!("authorization: {word}\r\n"), "")).await;
    assert_eq!(anyone.status, 401, "a gateway takes no other gateway's word");
    let without = administrator.replace("x-trunkline-portal: 1", "x-trunkline-portal: 0");
    let forged = scene.raw(&head("POST", "/v1/directory:apply", &without, apply)).await;
    assert_eq!(forged.problem(), (403, "PORTAL_HEADER_NEEDED".to_owned()));

    scene.raw(&head("GET", "/v1/agents:watch", &agent, "")).await;
    assert!(scene.asked.last().ends_with(r#"agent_ids: ["agt_anna"] }"#), "{}", scene.asked.last());
}

#[tokio::test]
async fn other_sites_ask_with_a_key_alone_and_nobody_without_end() {
    let config = GatewayConfig {
        cors_origins: vec!["https://reports.example".to_owned()],
        requests_per_second_max: 2,
        ..GatewayConfig::default()
    };
    let scene = Scene::with(config).await;
    for (origin, allowed) in [("https://reports.example", true), ("https://elsewhere.example", false)] {
        let asks = format!("origin: {origin}\r\naccess-control-request-method: GET\r\n");
        let answer = scene.raw(&head("OPTIONS", "/v1/queues", &asks, "")).await;
        let told = answer.headers.get("access-control-allow-origin").map(String::as_str);
        assert_eq!(
            (told == Some(origin), answer.headers.contains_key("access-control-allow-credentials")),
            (allowed, false)
        );
    }
    // Thirty at a time, of which a second allows two.
    let ask = || scene.get(OPERATOR, "/v1/companies/cmp_aurora/live");
    let answers = futures::future::join_all((0..30).map(|_| ask())).await;
    let refused = answers.iter().find(|it| it.status != 200).unwrap();
    assert_eq!(refused.problem(), (429, "TOO_MANY_REQUESTS".to_owned()));
    assert_eq!(refused.headers["retry-after"], "1");
}

#[tokio::test]
async fn a_link_signs_its_person_in_once() {
    let scene = Scene::new().await;
    let made = scene.post(OPERATOR, "/session/links", r#"{"login":"supervisor"}"#).await;
    let link = scene.post("", "/session", &made.body).await;
    assert_eq!((link.status, &link.json()["role"]), (200, &json!("supervisor")));
    let again = scene.post("", "/session", &made.body).await;
    assert_eq!(again.problem(), (401, "SIGN_IN_REFUSED".to_owned()));
    let as_cookie = made.json()["link"].as_str().unwrap().to_owned();
    let used = head("GET", "/session", &format!("cookie: trunkline_session={as_cookie}\r\n"), "");
    assert_eq!(scene.raw(&used).await.status, 401, "a link is no session");
    let unknown = scene.post(OPERATOR, "/session/links", r#"{"login":"nobody"}"#).await;
    assert_eq!(unknown.problem(), (404, "PERSON_UNKNOWN".to_owned()));
    let of_company = scene.post(support::AURORA, "/session/links", r#"{"login":"supervisor"}"#).await;
    assert_eq!(of_company.problem(), (404, "NOT_FOUND".to_owned()));
}
