//! A campaign of SMS notices: leads, the do-not-call list, explanations, a restart, and erasure.

use std::sync::Arc;

use parking_lot::Mutex;
use serde_json::{Value, json};

use super::Centre;
use super::provider::Provider;
use crate::support::cluster::{list, text, told, trunkline, verify};
use crate::support::{hold, until};

pub(super) const COMPANY: &str = "/v1/companies/cmp_alpha";
const ANNA: &str = "+4915123456701";
const BEN: &str = "+4915123456702";
const CARL: &str = "+4915123456703";
pub(super) const SENT: &str = "/2010-04-01/Accounts/AC1/Messages.json";

pub(super) fn start(provider: &Provider) -> Centre {
    let inbox = format!(
        "{{ id: inb_sms, name: SMS, queue: que_chat, sms: {{ url: \"{}\", account: AC1, sender: \"+4930123456\", \
         webhook_url: \"https://cc.example/inboxes/inb_sms/webhook\" }} }}",
        provider.url
    );
    let centre = Centre::start(&[inbox], &[("inb_sms.password", "token")]);
    let file = centre.dir.path().join("operator.yaml");
    let campaign = "    campaigns: [{ id: cpg_ready, queue: que_chat, purpose: notice, mode: agentless, inbox: inb_sms, \
                    text: \"{name}, your {car} is ready\" }]\n    inboxes:";
    let rules = "time_zone: UTC, rule_sets: [{ id: rul_de, regions: [DE], registry: robinson, registry_age_max: 30d }]";
    let document = std::fs::read_to_string(&file)
        .unwrap()
        .replace("    inboxes:", campaign)
        .replace("time_zone: UTC", rules);
    std::fs::write(&file, document).unwrap();
    centre.cluster.apply(&file);
    centre
}

pub(super) fn post(centre: &Centre, path: &str, body: Value) -> Value {
    until(path, || centre.cluster.post(&format!("{COMPANY}/{path}"), &body))
}

#[track_caller]
pub(super) fn explains(centre: &Centre, person: &str, words: &str) {
    until(words, || {
        let said =
            told(&trunkline(&["lead", "explain", "cmp_alpha", person, "--data", &centre.cluster.data()]));
        hold(said.1.contains(words), said)
    });
}

pub(super) fn load_registry(centre: &Centre, number: &str) {
    let copy = centre.dir.path().join("robinson.txt");
    std::fs::write(&copy, format!("Nummer\r\n{number}\r\n")).unwrap();
    let (copy, data) = (copy.to_str().unwrap(), centre.cluster.data());
    let dated = (jiff::Timestamp::now() - jiff::SignedDuration::from_hours(1)).to_string();
    let loaded = trunkline(&[
        "lead",
        "registry",
        "cmp_alpha",
        "robinson",
        copy,
        "--dated",
        &dated,
        "--country-code",
        "49",
        "--data",
        &data,
    ]);
    assert_eq!(told(&loaded).1, "loaded 1 numbers into robinson\n", "{:?}", told(&loaded));
}

#[test]
fn a_notice_goes_once_to_each_allowed_lead_also_across_a_restart_and_an_erased_lead_is_gone() {
    let provider = Provider::start(|_, _| (201, "{}".to_owned()));
    let centre = start(&provider);
    let lead = |name: &str, phone: &str| json!({"values": {"name": name, "phone": phone, "car": "Zastava"}});
    let leads = [lead("Anna", ANNA), lead("Ben", BEN), lead("Carl", CARL), lead("Dora", "+33199001234")];
    post(&centre, "do-not-call", json!({"numbers": [BEN]}));
    post(&centre, "campaigns/cpg_ready/leads", json!({"leads": leads}));
    load_registry(&centre, "0151 23456703");
    explains(&centre, ANNA, "not now: the campaign is paused");
    let refused = centre
        .cluster
        .post(&format!("{COMPANY}/do-not-call"), &json!({"numbers": [ANNA, "12"]}))
        .unwrap_err();
    assert!(refused.contains("numbers[1]"), "{refused}");

    post(&centre, "campaigns/cpg_ready/switch", json!({"running": true}));
    let sent = provider.request(SENT, 0);
    assert_eq!(["To", "Body"].map(|it| sent.form(it)), [ANNA, "Anna, your Zastava is ready"]);
    explains(&centre, ANNA, "the lead is closed: delivered");
    centre.comes_to(&centre.thread_with("Zastava"), &["receipt: Anna, your Zastava is ready sent"]);

    let centre = centre.restart(|| {});
    explains(&centre, BEN, "on the do-not-call list since");
    explains(&centre, CARL, "the number is in the registry robinson");
    explains(&centre, "+33199001234", "no rule set covers notice for FR");
    post(&centre, "do-not-call/lift", json!({"number": BEN}));
    assert_eq!(provider.request(SENT, 1).form("To"), BEN);

    let found = post(&centre, "leads/explain", json!({"number": CARL}));
    let lead_id = text(&list(&found, "leads")[0]["lead"], "lead_id");
    let exported = post(&centre, "personal-data:export", json!({"address": CARL}));
    assert!(text(&exported, "leads_json").contains("Carl"), "{exported}");
    assert_eq!(post(&centre, "personal-data:erase", json!({"address": CARL}))["erasure"]["leadCount"], 1);
    explains(&centre, CARL, "no list has this person");
    let erased = post(&centre, "leads/explain", json!({"leadId": lead_id})).to_string();
    assert!(!erased.contains("Carl") && !erased.contains(CARL), "{erased}");

    assert_eq!(provider.requests(SENT).len(), 2);
    let logged = format!("{:?}", crate::support::cluster::facts(&centre.cluster.data, "campaigns").unwrap());
    assert!(logged.contains("AttemptSettled") && !logged.contains("Zastava") && !logged.contains(&ANNA[3..]));
    let Centre { cluster, dir } = centre;
    cluster.stop();
    verify(&dir.path().join("data"));
}

#[test]
fn a_waiting_notice_is_cancelled_by_an_entry_and_returns_to_its_campaign_at_a_pause() {
    // `None` while the provider throttles.
    let accepted: Arc<Mutex<Option<Vec<String>>>> = Arc::default();
    let shared = Arc::clone(&accepted);
    let provider = Provider::start(move |request, _| {
        let taken = shared.lock().as_mut().map(|it| it.push(request.form("To")));
        (if taken.is_some() { 201 } else { 429 }, "{}".to_owned())
    });
    let centre = start(&provider);
    let lead = |phone: &str| json!({"values": {"name": "Tom", "phone": phone, "car": "Zastava"}});
    post(&centre, "campaigns/cpg_ready/leads", json!({"leads": ([ANNA, BEN].map(lead))}));
    load_registry(&centre, "0151 23456799");
    post(&centre, "campaigns/cpg_ready/switch", json!({"running": true}));
    for number in [ANNA, BEN] {
        until("a first try", || {
            hold(provider.requests(SENT).iter().any(|it| it.form("To") == number), number)
        });
    }
    post(&centre, "do-not-call", json!({"numbers": [BEN]}));
    post(&centre, "campaigns/cpg_ready/switch", json!({"running": false}));
    until("two unused permits", || {
        let settled = centre.streams_with("campaigns", "AttemptSettled")?;
        hold(settled.len() == 2, settled)
    });
    explains(&centre, BEN, "the lead is closed: suppressed");

    *accepted.lock() = Some(Vec::new());
    post(&centre, "campaigns/cpg_ready/switch", json!({"running": true}));
    explains(&centre, ANNA, "the lead is closed: delivered");
    assert_eq!(accepted.lock().clone().unwrap(), [ANNA]);
    verify(&centre.cluster.data);
}
