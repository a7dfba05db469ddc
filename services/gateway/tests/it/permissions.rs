//! Permissions hold over every protocol, the session lists them, and each role gets the names that it needs.
use crate::support;

use serde_json::{Value, json};
use support::{AURORA, OPERATOR, PATIENCE, Scene};
use tonic::{Code, Request};
use trunkline_gateway::GatewayConfig;
use trunkline_media_api::v1::GetVoicemailRequest;
use trunkline_media_api::v1::voicemail_service_client::VoicemailServiceClient;
use trunkline_model::facts::{DefinitionKind, DirectoryFact, Queue};
use trunkline_model::samples::{agent, id, queue, revision};
use trunkline_model::vocabulary::Clause;
use trunkline_runtime::grpc;

use crate::session::{PASSWORD, cookie, head, portal, sign_in};

#[tokio::test]
async fn a_reader_gets_no_voicemail_audio_over_rest_grpc_or_grpc_web() {
    let scene = Scene::new().await;
    let signed_in = sign_in(&scene, "reader", PASSWORD).await;
    let permissions = json!([
        "names.read",
        "knowledge.read",
        "certifications.read",
        "approvals.read",
        "trials.read",
        "reports.read",
        "views.use",
        "quality.read",
        "campaigns.read",
        "contacts.read",
        "exports.read",
        "invoices.read",
        "forecasts.read",
    ]);
    assert_eq!(signed_in.json()["permissions"], permissions);
    let reader = portal(&cookie(&signed_in));
    let get = async |target: &str| scene.raw(&head("GET", target, &reader, "")).await.status;
    assert_eq!(get("/v1/companies/cmp_aurora/voicemails").await, 200);
    assert_eq!(get("/v1/companies/cmp_aurora/voicemails/ctc_a").await, 403);

    let mut request = Request::new(GetVoicemailRequest {
        company_id: "cmp_aurora".to_owned(),
        contact_id: "ctc_a".to_owned(),
    });
    let cookies = reader.lines().next().unwrap().trim_start_matches("cookie: ");
    request.metadata_mut().insert("cookie", cookies.parse().unwrap());
    request.metadata_mut().insert("x-trunkline-portal", "1".parse().unwrap());
    let refused =
        VoicemailServiceClient::new(grpc::channel_with_deadline(&scene.address, grpc::REQUEST_TIME_MAX))
            .get_voicemail(request)
            .await;
    assert_eq!(refused.unwrap_err().code(), Code::Unimplemented);

    let request = head(
        "POST",
        "/trunkline.media.v1.VoicemailService/GetVoicemail",
        &reader,
        "\0\0\0\0\x0c\n\ncmp_aurora",
    );
    let refused = scene.raw(&request.replace("application/json", "application/grpc-web+proto")).await;
    let unimplemented =
        refused.headers.get("grpc-status").map_or(refused.body.contains("grpc-status:12"), |it| it == "12");
    assert!(unimplemented, "{refused:?}");
}

fn ids(answer: &Value) -> String {
    let ids = answer["names"].as_array().unwrap().iter().map(|it| it["id"].as_str().unwrap());
    ids.collect::<Vec<_>>().join(" ")
}

#[tokio::test]
async fn each_role_gets_the_names_of_the_ids_that_it_sees_and_no_others() {
    let scene = Scene::new().await;
    let loans = Queue {
        company_id: id("cmp_boreal"),
        required_skills: vec![Clause::has(id("skl_loans"))],
        ..queue("loans")
    };
    let facts = vec![
        revision(2, 0),
        DirectoryFact::QueueDefined(Queue { company_id: id("cmp_aurora"), ..queue("orders") }),
        DirectoryFact::QueueDefined(loans),
        DirectoryFact::AgentDefined(agent("anna")),
        DirectoryFact::AgentDefined(agent("bert")),
        revision(3, 1),
        DirectoryFact::DefinitionRetired { kind: DefinitionKind::Agent, key: "agt_anna".to_owned() },
    ];
    scene.directory.as_ref().unwrap().write(facts).await;
    let all = "cmp_aurora cmp_boreal que_loans que_orders agt_anna agt_bert";
    let folded = async { while ids(&scene.get(OPERATOR, "/v1/names").await.json()) != all {} };
    tokio::time::timeout(PATIENCE, folded).await.unwrap();

    let aurora = "/v1/companies/cmp_aurora/names";
    for (role, target, expected) in [
        ("supervisor", "/v1/names", Ok(all)),
        ("supervisor", aurora, Ok("cmp_aurora que_orders agt_anna agt_bert")),
        ("supervisor", "/v1/companies/cmp_none/names", Err(404)),
        ("agent", "/v1/names", Ok("cmp_aurora que_orders agt_anna agt_bert")),
        ("agent", "/v1/names?agentId=agt_bert", Err(404)),
        ("manager", aurora, Ok("cmp_aurora que_orders agt_anna")),
        ("manager", "/v1/names", Err(404)),
        ("reader", aurora, Ok("cmp_aurora que_orders agt_anna")),
        ("reader", "/v1/companies/cmp_boreal/names", Err(404)),
    ] {
        let cookie = cookie(&sign_in(&scene, role, PASSWORD).await);
        let answer = scene.raw(&head("GET", target, &cookie, "")).await;
        let found = if answer.status == 200 { Ok(ids(&answer.json())) } else { Err(answer.status) };
        assert_eq!(found, expected.map(str::to_owned), "{role} {target}");
    }
    let names = &scene.get(AURORA, aurora).await.json()["names"];
    assert_eq!((&names[2]["name"], &names[2]["removed"]), (&json!("anna"), &json!(true)));
    assert_eq!(names[1]["companyId"], "cmp_aurora");
}

#[tokio::test]
async fn a_proxy_may_forward_the_address_with_a_port() {
    let scene =
        Scene::with(GatewayConfig { proxies: vec!["127.0.0.0/8".to_owned()], ..GatewayConfig::default() })
            .await;
    let forwarded =
        ["198.51.100.1, 203.0.113.7:4711", "[2001:db8::7]:4711", "[2001:db8::8]", "2001:db8::9", "unknown"];
    let body = json!({"login": "reader", "password": PASSWORD}).to_string();
    for value in forwarded {
        let headers = format!("x-forwarded-for: {value}\r\n");
        assert_eq!(scene.raw(&head("POST", "/session", &headers, &body)).await.status, 200);
    }
    let directory = scene.directory.as_ref().unwrap();
    directory.audited(forwarded.len()).await;
    let addresses: Vec<_> = directory.audited.lock().iter().map(|it| it.address.clone()).collect();
    assert_eq!(addresses, ["203.0.113.7", "2001:db8::7", "2001:db8::8", "2001:db8::9", "127.0.0.1"]);
}
