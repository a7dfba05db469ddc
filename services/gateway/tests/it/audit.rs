//! The audit log records who signed in, viewed and changed what, and nothing about overviews.
use crate::support;

use serde_json::json;
use support::directory::definitions;
use support::{AURORA, Scene};
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime_host::credentials::Credentials;
use trunkline_runtime_host::session_token::{PassKind, SessionToken};

use crate::session::{PASSWORD, cookie, head, portal, sign_in};

#[tokio::test]
async fn who_signs_in_and_looks_at_a_contact_is_noted_with_role_and_address() {
    let scene = Scene::new().await;
    let directory = scene.directory.clone().unwrap();
    assert_eq!(sign_in(&scene, "supervisor", "wrong").await.status, 401);
    let cookie = portal(&cookie(&sign_in(&scene, "supervisor", PASSWORD).await));
    let get = async |headers: &str, target: &str| scene.raw(&head("GET", target, headers, "")).await.status;
    assert_eq!(get(&cookie, "/v1/companies/cmp_boreal/contacts").await, 200);
    assert_eq!(get(&cookie, "/v1/companies/cmp_boreal/contacts/ctc_b").await, 200);
    let key = format!("authorization: Bearer {AURORA}\r\n");
    for _ in 0..2 {
        assert_eq!(get(&key, "/v1/companies/cmp_aurora/contacts/ctc_a").await, 200);
    }
    assert_eq!(get(&key, "/v1/companies/cmp_boreal/contacts/ctc_b").await, 404);
    assert_eq!(scene.raw(&head("DELETE", "/session", &cookie, "")).await.status, 204);
    let expected = [
        "supervisor sign_in_refused",
        "supervisor signed_in",
        "supervisor contact_viewed ctc_b",
        "key-of-aurora key_used",
        "key-of-aurora contact_viewed ctc_a",
        "key-of-aurora contact_viewed ctc_a",
        "supervisor signed_out",
    ];
    assert_eq!(directory.audited(expected.len()).await, expected);
    let entries = directory.audited.lock().clone();
    let it = &entries[2];
    let told = [&it.source, &it.actor_kind, &it.role, &it.address, &it.company_id].map(String::as_str);
    assert_eq!(told, ["nod_a/gateway", "person", "supervisor", "127.0.0.1", "cmp_boreal"]);
    assert!(entries.windows(2).all(|two| two[0].note_number < two[1].note_number), "{entries:?}");
}

/// No request waits for the audit log, and the entries of an outage are written when it is back.
#[tokio::test]
async fn requests_go_on_while_the_audit_log_is_away() {
    let scene = Scene::new().await;
    let directory = scene.directory.clone().unwrap();
    directory.away.store(true, std::sync::atomic::Ordering::Relaxed);
    for _ in 0..5 {
        assert_eq!(scene.get(AURORA, "/v1/companies/cmp_aurora/contacts/ctc_a").await.status, 200);
    }
    assert!(directory.audited.lock().is_empty());
    directory.away.store(false, std::sync::atomic::Ordering::Relaxed);
    let told = directory.audited(6).await;
    assert_eq!(told.iter().filter(|it| it.ends_with("contact_viewed ctc_a")).count(), 5, "{told:?}");
}

#[tokio::test]
async fn a_link_sets_a_password_and_signs_its_person_in() {
    let scene = Scene::new().await;
    let mut keys = Credentials::default();
    definitions().iter().for_each(|fact| keys.take(fact));
    let now = Clock::system().now();
    let link = |login: &str, expires_at: Timestamp| {
        let (kind, pass_id, login) = (PassKind::Password, "1".repeat(26), login.to_owned());
        keys.sign(&SessionToken { kind, pass_id, login, minted_at: now, expires_at }).unwrap()
    };
    let set = async |link: &str, password: &str| {
        let body = json!({ "link": link, "password": password }).to_string();
        scene.raw(&head("POST", "/session/password", "x-trunkline-portal: 1\r\n", &body)).await
    };
    let check = async |link: &str| {
        scene.raw(&head("POST", "/session/invitation", "", &json!({ "link": link }).to_string())).await
    };
    let good = link("reader", now + Millis(600_000));
    assert_eq!(check(&good).await.json(), json!({ "login": "reader" }));
    assert_eq!(set(&good, "short").await.problem(), (400, "PASSWORD_TOO_SHORT".to_owned()));
    let late = link("reader", now);
    for void in [late.as_str(), "pass-1", "", &good.replace("pass", "past")] {
        assert_eq!(set(void, "a long sentence").await.problem(), (401, "LINK_VOID".to_owned()), "{void}");
        assert_eq!(check(void).await.problem(), (401, "LINK_VOID".to_owned()), "{void}");
    }
    let answer = set(&good, "a long sentence").await;
    assert_eq!((answer.status, &answer.json()["role"]), (200, &json!("reader")), "{answer:?}");
    assert_eq!(scene.raw(&head("GET", "/session", &cookie(&answer), "")).await.status, 200);
    assert_eq!(sign_in(&scene, "reader", PASSWORD).await.status, 401);
    assert_eq!(sign_in(&scene, "reader", "a long sentence").await.status, 200);
    assert_eq!(set(&good, "another sentence").await.problem().1, "LINK_VOID", "it counts once");
    assert_eq!(check(&good).await.problem().1, "LINK_VOID");
}
