//! A company changes its cell with its threads, cases and campaigns.

use std::sync::atomic::{AtomicBool, Ordering};

use serde_json::json;

use super::notices::{self, SENT, explains, load_registry};
use super::provider::Provider;
use super::threads::{found, post, texts};
use super::{Centre, threads};
use crate::support::cluster::{ask, facts, int, list, text, told, trunkline, verify};
use crate::support::{hold, until};

const ANN: &str = "ann@example.com";

impl Centre {
    fn move_to(&self, cell: u32) {
        let mut document = std::fs::read_to_string(self.dir.path().join("operator.yaml")).unwrap();
        for name in ["name: Alpha\n", "name: One\n"] {
            document = document.replace(name, &format!("{name}    cell: {cell}\n"));
        }
        let file = self.dir.path().join("moved.yaml");
        std::fs::write(&file, document).unwrap();
        self.cluster.apply(&file);
    }

    #[track_caller]
    fn has_arrived(&self, log: &str, cell: i64) {
        until("the company in its new cell", || {
            let mut steps = facts(&self.cluster.data, log)?;
            steps.retain(|it| it["name"] == "MoveAdvanced" && int(it, "cell") == cell);
            hold(
                steps.last().is_some_and(|it| {
                    ["arrived", "finished"].iter().any(|stage| text(it, "text").contains(stage))
                }),
                &steps,
            )
        });
    }

    /// Kills the process, and starts it without the rows of a service.
    fn restart_without(self, service: &str) -> Self {
        let folder = self.cluster.data.join(service);
        self.restart(|| {
            let files = std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
            let rows: Vec<_> = files.filter(|it| it.extension().is_some_and(|it| it == "redb")).collect();
            assert!(!rows.is_empty());
            rows.iter().for_each(|it| std::fs::remove_file(it).unwrap());
        })
    }
}

#[test]
fn threads_and_cases_pass_through_three_cells_and_no_message_is_lost_or_doubled() {
    let centre = threads::start();
    centre.cluster.raise_cells_to(3);
    centre.go_to_work();
    let (gateway, moving) = (centre.cluster.http(), AtomicBool::new(true));
    until("the inbox", || post(gateway, ANN, "my lamp is broken"));
    let thread = centre.take(&centre.thread_with("lamp"));
    let open_case = |centre: &Centre, thread| {
        let path =
            format!("/v1/agents/agt_1/contacts/{}/case", text(&centre.take(thread)["thread"], "contact_id"));
        centre
            .cluster
            .post(
                &path,
                &json!({ "status": "CASE_STATUS_OPEN", "title": "Lamp", "publicText": "On its way" }),
            )
            .unwrap()["case"]
            .take()
    };
    let status_page = format!("/case/{}/status", text(&open_case(&centre, &thread), "status_token"));

    let sent = std::thread::scope(|scope| {
        let customer = scope.spawn(|| {
            let ids = (0..150)
                .map(|nth| format!("line {nth}"))
                .take_while(|it| it == "line 0" || moving.load(Ordering::Relaxed));
            ids.inspect(|id| drop(until("a message", || post(gateway, "ben@example.com", id))))
                .collect::<Vec<_>>()
        });
        centre.move_to(1);
        centre.has_arrived("threads", 1);
        moving.store(false, Ordering::Relaxed);
        customer.join().unwrap()
    });
    until("the end of the moved agent's session", || {
        hold(centre.cluster.agents()?["agt_1"] == "signed_out", "signed in")
    });
    centre.go_to_work();
    until("the reply", || centre.reply(&thread, json!({ "commandId": "reply-1", "text": "We replace it" })));
    let of_ben = centre.thread_with("line 0");
    assert_eq!(int(&open_case(&centre, &of_ben), "case_number"), 2);

    // Neither the second move nor the kill waits for the move before.
    centre.move_to(2);
    centre.move_to(0);
    let centre = centre.restart(|| {});
    centre.has_arrived("threads", 0);
    let centre = centre.restart_without("channels");
    let gateway = centre.cluster.http();
    until("a repeated message", || post(gateway, ANN, "my lamp is broken"));
    let threads = until("both threads in their queue", || {
        let threads = centre.threads()?;
        hold(threads.iter().all(|it| it["thread"]["state"] == "THREAD_STATE_WAITING"), &threads)
            .map(|()| threads)
    });
    assert_eq!(
        threads.iter().map(texts).collect::<Vec<_>>(),
        [vec!["my lamp is broken", "We replace it"], sent.iter().map(String::as_str).collect()]
    );
    assert_eq!(centre.streams_with("contacts", "ContactMessageAdded").unwrap().len(), sent.len() + 2);
    assert_eq!(
        list(&until("the cases", || centre.cluster.get("/v1/companies/cmp_alpha/cases")), "cases").len(),
        2
    );
    let (mut page, mut events) = (json!({ "more": true, "cursor": "" }), String::new());
    while page["more"] == true {
        page = until("the feed", || {
            centre.cluster.get(&format!("/v1/companies/cmp_alpha/events?after={}", text(&page, "cursor")))
        });
        events += &page["events"].to_string();
    }
    assert_eq!(
        ["message.received", "case.changed"].map(|it| events.matches(it).count()),
        [sent.len() + 1, 2]
    );
    assert_eq!(found(&centre, "replace"), [0, 0, 1]);
    assert_eq!(ask(gateway, "GET", &status_page, "", None).unwrap().0, 200);

    let contact_id = text(&threads[0]["thread"], "contact_id");
    notices::post(&centre, &format!("contacts/{contact_id}:close"), json!({}));
    notices::post(&centre, "personal-data:erase", json!({ "address": ANN }));
    // The cells that the company has left still have the case in their rows.
    until("the end of the status page", || {
        hold(ask(gateway, "GET", &status_page, "", None)?.0 == 404, "still there")
    });
    verify(&centre.cluster.data);
}

#[test]
fn a_restore_that_undoes_a_move_keeps_the_objections_of_the_other_cell() {
    let provider = Provider::start(|_, _| (201, "{}".to_owned()));
    let Centre { cluster, dir } = notices::start(&provider);
    cluster.raise_cells_to(2);
    let (data, place) = (cluster.data(), dir.path().join("backup"));
    cluster.stop();
    std::fs::create_dir(&place).unwrap();
    let setting = format!("backup.place=file://{}", place.display());
    let run = |args: &[&str]| {
        let said = told(&trunkline(&[args, &["--data", &data, "--set", &setting]].concat()));
        assert_eq!(said.0, Some(0), "{said:?}");
    };
    let (centre, number) = (Centre::run_with(dir, Some(&setting)), "+4915123456701");
    notices::post(
        &centre,
        "campaigns/cpg_ready/leads",
        json!({"leads": [{"values": {"name": "Tom", "phone": number, "car": "Zastava"}}]}),
    );
    run(&["backup"]);
    centre.move_to(1);
    centre.has_arrived("campaigns", 1);
    notices::post(&centre, "do-not-call", json!({"numbers": [number]}));
    centre.cluster.kill();
    std::fs::remove_dir_all(&data).unwrap();
    run(&["recover", "--no-later-invoices"]);
    let centre = Centre::run_with(centre.dir, Some(&setting));
    explains(&centre, number, "on the do-not-call list since");
    assert_eq!(centre.streams_with("campaigns", "MoveAdvanced").unwrap(), [] as [String; 0]);
    assert_eq!(centre.streams_with("campaigns", "NumberSuppressed").unwrap().len(), 1);
}

#[test]
#[ignore = "needs --long: a pause of the machine would outlast the provider's timeout"]
fn a_move_waits_for_the_answer_to_a_message_that_is_being_sent() {
    let (answer, answered) = std::sync::mpsc::channel::<()>();
    let answered = parking_lot::Mutex::new(answered);
    let provider = Provider::start(move |request, _| {
        if request.path == SENT {
            answered.lock().recv().ok();
        }
        (201, "{}".to_owned())
    });
    let centre = notices::start(&provider);
    centre.cluster.raise_cells_to(2);
    notices::post(
        &centre,
        "campaigns/cpg_ready/leads",
        json!({"leads": [{"values": {"name": "Tom", "phone": "+4915123456701", "car": "Zastava"}}]}),
    );
    load_registry(&centre, "0151 23456704");
    notices::post(&centre, "campaigns/cpg_ready/switch", json!({"running": true}));
    let thread =
        centre.comes_to(&centre.thread_with("Zastava"), &["receipt: Tom, your Zastava is ready sending"]);
    centre.move_to(1);
    centre.readiness_says("leaves for cell 1", true);
    drop(answer);
    centre.comes_to(&thread, &["receipt: Tom, your Zastava is ready sent"]);
    explains(&centre, "+4915123456701", "the lead is closed: delivered");
    assert_eq!(provider.requests(SENT).len(), 1);
}

#[test]
fn a_campaign_goes_on_in_each_cell_with_its_leads_and_its_do_not_call_list() {
    let provider = Provider::start(|_, _| (201, "{}".to_owned()));
    let mut centre = notices::start(&provider);
    centre.cluster.raise_cells_to(2);
    let numbers = ["+4915123456701", "+4915123456702", "+4915123456703", "+4915123456704"];
    let leads = numbers.map(|phone| json!({"values": {"name": "Tom", "phone": phone, "car": "Zastava"}}));
    notices::post(&centre, "do-not-call", json!({"numbers": numbers[1..3]}));
    notices::post(&centre, "campaigns/cpg_ready/leads", json!({ "leads": leads }));
    load_registry(&centre, "0151 23456704");
    notices::post(&centre, "campaigns/cpg_ready/switch", json!({"running": true}));
    explains(&centre, numbers[0], "the lead is closed: delivered");
    for (cell, number) in [(1, numbers[1]), (0, numbers[2])] {
        centre.move_to(cell);
        centre.has_arrived("campaigns", cell.into());
        centre = centre.restart_without("dialler");
        explains(&centre, number, "on the do-not-call list since");
        notices::post(&centre, "do-not-call/lift", json!({ "number": number }));
        explains(&centre, number, "the lead is closed: delivered");
    }
    explains(&centre, numbers[3], "the number is in the registry robinson");
    assert_eq!(provider.requests(SENT).iter().map(|it| it.form("To")).collect::<Vec<_>>(), numbers[..3]);
    verify(&centre.cluster.data);
}
