//! The agent of a call sees what the caller has written to the same company.

use hmac::{Hmac, KeyInit as _, Mac as _};
use serde_json::{Value, json};
use sha2::Sha256;
use tempfile::TempDir;

use super::Centre;
use super::provider::{Provider, call_webhook};
use crate::support::cluster::{Cluster, list, text};
use crate::support::operator::{ALPHA, Answer, BETA, at_work, document_with};
use crate::support::sipp::call_and_stay;
use crate::support::{hold, until};

const MOBILE: &str = "+4917177700201";
const EMAIL: &str = "ute@home.example";

/// Alpha has a message from [`EMAIL`], whose thread is returned, and one by WhatsApp from a user with [`MOBILE`].
fn centre() -> (Centre, String) {
    let dir = TempDir::new().unwrap();
    std::fs::create_dir(dir.path().join("secrets")).unwrap();
    let centre = Centre::run_in(dir);
    for name in ["token", "app_secret", "verify_token"] {
        centre.write_secret(&format!("inb_wa.{name}"), "secret");
    }
    let cluster = &centre.cluster;
    let provider = Provider::start(|_, _| (200, "{}".to_owned()));
    let flows = "    flows:\n      - { id: flw_alpha,";
    let inboxes = format!(
        "      - {{ id: que_chat, name: Chat, channel: chat, offer_timeout: 60s }}\n    inboxes:\n      \
         - {{ id: inb_app, name: App, queue: que_chat, api: {{ files: true }} }}\n      \
         - {{ id: inb_wa, name: WhatsApp, queue: que_chat, whatsapp: {{ phone_number_id: \"17\", api_url: \"{}\" }} }}\n{flows}",
        provider.url
    );
    cluster.apply_text(centre.dir.path(), &document_with(&[(flows, inboxes.as_str())]));
    until("the agents", || hold(!cluster.agents()?.is_empty(), "none"));
    let message = json!({"externalId": "1", "address": EMAIL, "name": "Ute", "text": "by-app"});
    let added =
        until("the inbox", || cluster.post("/v1/companies/cmp_alpha/inboxes/inb_app/messages", &message));
    let message = json!({"id": "w1", "from": &MOBILE[1..], "from_user_id": "DE.1", "type": "text", "text": {"body": "by-whatsapp"}});
    let value = json!({"metadata": {"phone_number_id": "17"}, "messages": [message]});
    let body = json!({"entry": [{"changes": [{"value": value}]}]}).to_string();
    let mac = Hmac::<Sha256>::new_from_slice(b"secret").unwrap().chain_update(&body);
    let signature = format!("sha256={}", hex::encode(&mac.finalize().into_bytes()[..]));
    until("the webhook", || {
        let answer = call_webhook(
            cluster.http(),
            "/inboxes/inb_wa/webhook",
            ("X-Hub-Signature-256", &signature),
            &body,
        );
        hold(answer.0 == 200, &answer)
    });
    (centre, text(&added, "thread_id").to_owned())
}

/// Runs `check` with the path of a call at the desk of an agent, who signs out afterwards.
fn during_call(
    centre: &Centre,
    agent_id: &str,
    (from, to): (&str, &str),
    answered: bool,
    check: impl FnOnce(&Cluster, &str),
) {
    let (cluster, dir) = (&centre.cluster, centre.dir.path());
    let _phone = at_work(cluster, dir, agent_id, if answered { &[Answer::Talk] } else { &[Answer::Ring] });
    let mut caller = call_and_stay(dir, cluster.sip(), from, to);
    let desk = until("the call at the desk", || {
        let call = cluster.get(&format!("/v1/agents/{agent_id}/call"))?;
        let desk = format!("/v1/agents/{agent_id}/contacts/{}", text(&call["call"], "contact_id"));
        let read = cluster.get(&desk)?;
        hold(list(&read["contact"], "agent_segments").is_empty() != answered, &read)?;
        cluster.get(&format!("{desk}/timeline")).map(|_| desk)
    });
    check(cluster, &desk);
    caller.hang_up();
    until("the end of the access", || {
        let read = cluster.get(&format!("{desk}/timeline"));
        hold(read.as_ref().is_err_and(|it| it.contains("NOT_FOUND")), &read)
    });
    cluster.post(&format!("/v1/agents/{agent_id}:signOut"), &json!({})).unwrap();
}

/// The name, the linked addresses and the sorted items. A call has no preview.
fn card(cluster: &Cluster, desk: &str) -> Value {
    until("the whole timeline", || {
        let read = cluster.get(&format!("{desk}/timeline"))?;
        hold(read["callsMissing"] != true, &read)?;
        let linked: Vec<&str> =
            list(&read, "linked_customers").iter().map(|it| text(it, "address")).collect();
        let mut items: Vec<&str> = list(&read, "items").iter().map(|it| text(it, "preview")).collect();
        items.sort_unstable();
        Ok(json!([text(&read, "customer_name"), linked, items]))
    })
}

/// The name, address and subject of each entry that a company's list has for these contacts.
fn subjects(cluster: &Cluster, company_id: &str, contact_ids: [&str; 2]) -> Value {
    let query = contact_ids.join("&contactIds=");
    until("the subjects", || {
        let read = cluster.get(&format!("/v1/companies/{company_id}/contact-subjects?contactIds={query}"))?;
        hold(read["incomplete"] != true, &read)?;
        let row = |it: &Value| json!([it["customerName"], it["customerAddress"], it["subject"]]);
        Ok(list(&read, "subjects").iter().map(row).collect())
    })
}

fn link(cluster: &Cluster, desk: &str) -> Result<Value, String> {
    cluster.post(&format!("{desk}:link"), &json!({"address": EMAIL}))
}

#[track_caller]
fn refused(answer: Result<Value, String>, reason: &str) {
    let refusal = answer.unwrap_err();
    assert!(refusal.contains(reason), "{refusal}");
}

#[test]
fn a_call_shows_the_threads_of_its_number_and_links_only_to_its_agent_and_only_at_its_company() {
    let (centre, thread_id) = centre();
    let thread = |cluster: &Cluster, desk: &str| cluster.get(&format!("{desk}/thread?threadId={thread_id}"));
    during_call(&centre, "agt_1", (MOBILE, ALPHA), true, |cluster, desk| {
        assert_eq!(card(cluster, desk), json!(["", [], ["by-whatsapp"]]));
        refused(thread(cluster, desk), "NOT_FOUND");
        link(cluster, desk).unwrap();
        thread(cluster, desk).unwrap();
        let other = desk.replace("agt_1", "agt_2");
        refused(cluster.get(&format!("{other}/timeline")), "NOT_FOUND");
        refused(thread(cluster, &other), "NOT_FOUND");
        refused(link(cluster, &other), "NOT_THEIRS");
    });
    for (agent_id, numbers, reason) in
        [("agt_2", (MOBILE, BETA), "NOTHING_TO_LINK"), ("agt_3", ("anonymous", ALPHA), "NO_CALLER_NUMBER")]
    {
        during_call(&centre, agent_id, numbers, true, |cluster, desk| {
            assert_eq!(card(cluster, desk), json!(["", [], []]));
            refused(thread(cluster, desk), "NOT_FOUND");
            refused(link(cluster, desk), reason);
        });
    }

    let centre = centre.restart(|| {});
    during_call(&centre, "agt_4", (MOBILE, ALPHA), false, |cluster, desk| {
        assert_eq!(card(cluster, desk), json!(["Ute", [EMAIL], ["", "by-app", "by-whatsapp"]]));
        refused(link(cluster, desk), "NOT_THEIRS");
        let mail = thread(cluster, desk).unwrap();
        let listed = [desk.rsplit('/').next().unwrap(), text(&mail["thread"], "contact_id")];
        assert_eq!(
            subjects(cluster, "cmp_alpha", listed),
            json!([["Ute", "", ""], ["Ute", EMAIL, "by-app"]])
        );
        assert_eq!(subjects(cluster, "cmp_beta", listed), json!([]));
        let close = format!("/v1/companies/cmp_alpha/contacts/{}:close", text(&mail["thread"], "contact_id"));
        cluster.post(&close, &json!({})).unwrap();
        until("the erasure", || {
            cluster.post("/v1/companies/cmp_alpha/personal-data:erase", &json!({"address": EMAIL}))
        });
        assert_eq!(card(cluster, desk), json!(["", [], ["", "by-whatsapp"]]));
        assert_eq!(subjects(cluster, "cmp_alpha", listed), json!([]));
    });
}

#[test]
fn an_unlinked_number_without_a_thread_is_forgotten() {
    let (centre, _) = centre();
    during_call(&centre, "agt_1", (MOBILE, ALPHA), true, |cluster, desk| {
        let customer_ids = [(); 2].map(|()| {
            cluster.post(&format!("{desk}:link"), &json!({"address": "+493023125111"})).unwrap();
            let read = cluster.get(&format!("{desk}/timeline")).unwrap();
            let customer_id = text(&list(&read, "linked_customers")[0], "customer_id").to_owned();
            cluster.post(&format!("{desk}:link"), &json!({"unlinkCustomerId": customer_id})).unwrap();
            assert_eq!(card(cluster, desk), json!(["", [], ["by-whatsapp"]]));
            customer_id
        });
        assert_ne!(customer_ids[0], customer_ids[1]);
    });
}

#[test]
fn each_contact_of_a_thread_has_the_words_that_opened_it() {
    let (centre, thread_id) = centre();
    let (cluster, thread) = (&centre.cluster, centre.thread(&thread_id).unwrap());
    let first = text(&thread["thread"], "contact_id");
    cluster.post(&format!("/v1/companies/cmp_alpha/contacts/{first}:close"), &json!({})).unwrap();
    let message = json!({"externalId": "2", "address": EMAIL, "text": "again"});
    let added = cluster.post("/v1/companies/cmp_alpha/inboxes/inb_app/messages", &message).unwrap();
    assert_eq!(text(&added, "thread_id"), thread_id);
    assert_eq!(
        subjects(cluster, "cmp_alpha", [first, text(&added, "contact_id")]),
        json!([["Ute", EMAIL, "by-app"], ["Ute", EMAIL, "again"]])
    );
}
