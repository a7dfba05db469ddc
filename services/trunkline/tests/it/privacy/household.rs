//! Ute and Olaf share a landline. A request takes the addresses that it names, and lists those that are joined with them.

use super::planting::company;
use super::*;

const UTE: &str = "ute@home.example";
const UTE_AT_WORK: &str = "ute@work.example";
const MOBILE: &str = "+4917177700201";
const OLAF: &str = "olaf@home.example";
const LANDLINE: &str = "+493023125111";

/// The three addresses write, and the agent links them. Ute is a lead, and a callback to her mobile was closed.
fn household(dir: &Path) -> Cluster {
    let cluster = Cluster::start(&dir.join("data"), &[]);
    let document = [
        ("$CARRIER", "127.0.0.1:9"),
        ("$PROVIDER", "https://provider.example"),
        ("$MAIL", "mail.example"),
        ("$YESTERDAY", "2020-01-01"),
        ("$LATER", "2020-01-02"),
        ("api: { files: true }", "api: { files: true, text_length_max: 100000 }"),
    ]
    .into_iter()
    .fold(include_str!("operator.yaml").to_owned(), |text, (name, value)| text.replace(name, value));
    cluster.apply_text(dir, &document);
    until("the agent", || hold(cluster.agents()?.len() == 1, "none"));
    let _phone = at_work(&cluster, dir, "agt_1", &[Answer::Talk]);
    let post = |path: &str, body: Value| until(path, || cluster.post(path, &body));
    let close = |it: &Value| post(&company(&format!("contacts/{}:close", text(it, "contact_id"))), json!({}));
    for (address, words, linked) in
        [(UTE, "her-order", LANDLINE), (OLAF, "his-diagnosis", LANDLINE), (UTE_AT_WORK, "her-invoice", UTE)]
    {
        let message =
            json!({"externalId": address, "address": address, "name": &address[..3], "text": words});
        let added = post(&company("inboxes/inb_app/messages"), message);
        let contact_id = text(&added, "contact_id");
        post(&format!("/v1/contacts/{contact_id}:take"), json!({"agentId": "agt_1"}));
        post(&format!("/v1/agents/agt_1/contacts/{contact_id}:link"), json!({"address": linked}));
        close(&added);
    }
    let lead = json!({"values": {"phone": MOBILE, "email": UTE, "name": "her-name"}});
    post(&company("campaigns/cpg_alpha/leads"), json!({"leads": [lead]}));
    // Without an agent, the callback waits.
    post("/v1/agents/agt_1:signOut", json!({}));
    close(&post(&company("callbacks"), json!({"queueId": "que_calls", "number": MOBILE, "author": "crm"})));
    until("the ended contacts at reporting", || {
        let page = cluster.get(&company("contacts"))?;
        let contacts = list(&page, "contacts");
        hold(contacts.iter().filter(|it| int(it, "ended_at_ms") > 0).count() == 4, contacts)
    });
    cluster
}

#[test]
fn a_request_takes_the_chosen_addresses_and_names_the_joined_ones_that_it_leaves() {
    let dir = TempDir::new().unwrap();
    let cluster = household(dir.path());
    let ask =
        |verb: &str, body: &Value| cluster.post(&company(&format!("personal-data:{verb}")), body).unwrap();
    let joined = |address: &str| {
        let row = |it: &Value| {
            let texts = ["address", "joined_by", "joined_with", "name", "subject"].map(|name| text(it, name));
            let counts = ["contact_count", "thread_count", "lead_count"].map(|name| int(it, name));
            format!("{} {counts:?}", texts.join("|"))
        };
        let mut rows: Vec<String> =
            list(&ask("find", &json!({"address": address})), "addresses").iter().map(row).collect();
        rows.sort();
        rows
    };
    assert_eq!(
        joined(UTE),
        [
            format!("{MOBILE}|lead|{UTE}|her-name| [1, 0, 1]"),
            format!("{LANDLINE}|link|{UTE}|| [0, 0, 0]"),
            format!("{OLAF}|link|{LANDLINE}|ola|his-diagnosis [1, 1, 0]"),
            format!("{UTE}|||ute|her-order [1, 1, 1]"),
            format!("{UTE_AT_WORK}|link|{UTE}|ute|her-invoice [1, 1, 0]"),
        ]
    );
    let shown = done(&cluster, &["erase", "cmp_alpha", UTE, "--also", MOBILE]);
    assert!(
        shown.starts_with("contacts: 2,") && shown.contains(OLAF) && shown.contains("her-order"),
        "{shown}"
    );

    let words = ["her-order", "her-name", "her-invoice", "his-diagnosis"];
    let exported = |request: &Value| words.map(|it| ask("export", request).to_string().contains(it));
    let ute = json!({"address": UTE, "otherAddresses": [UTE_AT_WORK, MOBILE]});
    assert_eq!(exported(&json!({"address": UTE})), [true, true, false, false]);
    assert_eq!(exported(&ute), [true, true, true, false]);
    let file = dir.path().join("ute.json");
    done(&cluster, &["erase", "cmp_alpha", UTE, "--export", file.to_str().unwrap()]);
    assert!(!std::fs::read_to_string(&file).unwrap().contains(OLAF));

    let first = ask("export", &json!({"address": UTE, "otherAddresses": [MOBILE], "pageSize": 1}));
    let callback = text(&list(&first, "contacts")[0]["contact"], "contact_id");
    assert!(list(&first, "contacts").len() == 1 && !text(&first, "next_page_token").is_empty(), "{first}");
    assert!(joined(callback).iter().any(|it| it.starts_with(&format!("{MOBILE}|contact|"))));

    // Two rows without a key or a name are merged by their landline.
    let row = |order: &str, mobile: &str| json!({"values": {"phone": "+493023125112", "phone2": mobile, "order": order}});
    let leads = json!({"leads": [row("row-eva", "+49 171 7770 0202"), row("row-tom", "+49 171 7770 0203")]});
    cluster.post(&company("campaigns/cpg_alpha/leads"), &leads).unwrap();
    for (address, expected, other_row_count) in
        [("+4917177700203", [false, true], 1), ("+493023125112", [true, true], 0)]
    {
        let request = json!({"address": address});
        let leads = text(&ask("export", &request), "leads_json").to_owned();
        assert_eq!(["row-eva", "row-tom"].map(|it| leads.contains(it)), expected, "{leads}");
        assert_eq!(leads.contains("0202"), expected[0], "{leads}");
        assert_eq!(int(&ask("find", &request), "other_row_count"), other_row_count);
    }

    let erased = ask("erase", &ute);
    assert_eq!(
        ["contact_count", "thread_count", "lead_count"].map(|it| int(&erased["erasure"], it)),
        [3, 2, 1]
    );
    assert_eq!(erased["leftAddresses"], json!([LANDLINE, OLAF]));
    assert_eq!(exported(&ute), [false; 4]);
    assert_eq!(exported(&json!({"address": OLAF})), [false, false, false, true]);
    assert_eq!(joined(OLAF).len(), 2, "his address and the landline");
    assert!(!readable(&cluster.data).contains(MOBILE));
    until("the links and the erasure in the audit log", || {
        let entries = done(&cluster, &["audit", "--json"]);
        let counts = ["customer_link_changed", "erasure_begun", "personal_data_erased"]
            .map(|it| entries.matches(it).count());
        hold(counts == [3, 1, 1], entries)
    });
    cluster.stop();
}

#[test]
fn an_export_of_more_messages_than_a_page_holds_has_each_once_and_then_the_contacts() {
    let dir = TempDir::new().unwrap();
    let cluster = household(dir.path());
    // 9 MB, in characters of three bytes.
    let letters: Vec<String> = (0..30).map(|nth| format!("{nth} {}", "手紙".repeat(49_990))).collect();
    for (nth, letter) in letters.iter().enumerate() {
        let message = json!({"externalId": format!("letter-{nth}"), "address": UTE, "text": letter});
        cluster.post(&company("inboxes/inb_app/messages"), &message).unwrap();
    }
    let request = json!({"address": UTE, "pagedThreads": true});
    let first = cluster.post(&company("personal-data:export"), &request).unwrap();
    assert!(list(&first, "contacts").is_empty() && !text(&first, "next_page_token").is_empty());

    let file = dir.path().join("ute.json");
    done(&cluster, &["erase", "cmp_alpha", UTE, "--export", file.to_str().unwrap()]);
    let exported: Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
    let messages = || list(&exported, "threads").iter().flat_map(|it| list(it, "messages"));
    let texts: Vec<&str> = messages().map(|it| text(it, "text")).collect();
    assert!(texts[0] == "her-order" && texts[1..] == letters, "{} messages", texts.len());
    assert!(!list(&exported, "contacts").is_empty());
    cluster.stop();
}
