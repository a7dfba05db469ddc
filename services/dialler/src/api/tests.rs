//! The dialler on the host.

use tonic::{Request, Status};
use trunkline_dialler_api::v1::campaign_service_server::CampaignService as _;
use trunkline_dialler_api::v1::gate_service_server::GateService as _;
use trunkline_dialler_api::v1::lead_data_service_server::LeadDataService as _;
use trunkline_dialler_api::v1::lead_service_server::LeadService as _;
use trunkline_dialler_api::v1::{
    CheckCallRequest, CheckPermitRequest, ExportLeadsRequest, GetCampaignStatusRequest,
    LiftSuppressionRequest, ListSuppressionsRequest, SuppressNumbersRequest, SwitchCampaignRequest,
};
use trunkline_dialler_rules::DoNotCallList;
use trunkline_dialler_rules::list::{Columns, ListedLead, NewRow};
use trunkline_model::facts::campaigns::{Campaign, CampaignPurpose, CloseReason, DialMode, RuleSet};
use trunkline_model::facts::{Company, DirectoryFact, Operator};
use trunkline_model::samples::{self, id};
use trunkline_proto::campaigns::v1::CallStage;
use trunkline_runtime_host::cell_host::testing::{NOW, TestCluster, until};
use trunkline_runtime_log::archive::JournalKind;

use super::{Context, DiallerApi};

#[tokio::test]
async fn a_number_stays_on_the_do_not_call_list_on_an_empty_disk() {
    let mut cluster = TestCluster::new([DirectoryFact::CompanyDefined(samples::company("aurora"))]);
    let (company_id, numbers) = ("cmp_aurora".to_owned(), vec!["+4930555001".to_owned()]);
    let list = ListSuppressionsRequest { company_id: company_id.clone(), ..Default::default() };
    let suppress = SuppressNumbersRequest { company_id, numbers, ..Default::default() };
    for added_count in [1, 0] {
        let api = DiallerApi::new(cluster.start(Context::new).await);
        let added = api.suppress_numbers(Request::new(suppress.clone())).await.unwrap().into_inner();
        let listed = api.list_suppressions(Request::new(list.clone())).await.unwrap().into_inner();
        let numbers: Vec<_> = listed.suppressions.into_iter().map(|it| it.number).collect();
        assert_eq!((added.added_count, &numbers), (added_count, &suppress.numbers));
    }
}

fn cluster_with_a_campaign() -> TestCluster {
    let campaigns = vec![Campaign::new(id("cpg_main"), id("que_sales"), CampaignPurpose::Survey)];
    TestCluster::new([
        DirectoryFact::CompanyDefined(Company { campaigns, ..samples::company("aurora") }),
        DirectoryFact::QueueDefined(samples::queue("sales")),
    ])
}

/// Suppresses 250 numbers, which takes two commands.
async fn suppress(api: &DiallerApi) -> Result<(), Status> {
    let numbers = (100..350).map(|it| format!("+4930555{it}")).collect();
    let request =
        SuppressNumbersRequest { company_id: "cmp_aurora".to_owned(), numbers, ..Default::default() };
    api.suppress_numbers(Request::new(request)).await.map(drop)
}

fn suppressed_count(api: &DiallerApi) -> usize {
    let (port, list) = api.do_not_call_list("cmp_aurora", "").unwrap();
    port.read(|index| index.entries(&list, "", usize::MAX).len()).unwrap()
}

async fn start(api: &DiallerApi) -> Result<(), Status> {
    let [company_id, campaign_id] = ["cmp_aurora", "cpg_main"].map(String::from);
    let request = SwitchCampaignRequest { company_id, campaign_id, running: true };
    api.switch_campaign(Request::new(request)).await.map(drop)
}

/// The rule that forbids an agent's call to a number.
async fn check_call(api: &DiallerApi, number: &str) -> Result<Option<String>, Status> {
    let [company_id, queue_id, contact_id, number] =
        ["cmp_aurora", "que_sales", "ctc_one", number].map(String::from);
    let request = CheckCallRequest {
        company_id,
        queue_id,
        contact_id,
        number,
        stage: CallStage::Dial.into(),
        ..Default::default()
    };
    Ok(api.check_call(Request::new(request)).await?.into_inner().refusal.map(|it| it.rule))
}

/// Whether the campaign runs, and since when records are lost.
async fn status(api: &DiallerApi) -> (bool, i64) {
    let [company_id, campaign_id] = ["cmp_aurora", "cpg_main"].map(String::from);
    let answer =
        api.get_campaign_status(Request::new(GetCampaignStatusRequest { company_id, campaign_id })).await;
    let status = answer.unwrap().into_inner().campaign.unwrap().status.unwrap();
    (status.running, status.lost_since_ms)
}

#[tokio::test]
async fn without_the_journal_a_suppression_holds_unacknowledged_and_the_next_owner_writes_it() {
    let mut cluster = cluster_with_a_campaign();
    cluster.mount_journal(false);
    let api = DiallerApi::new(cluster.start(Context::new).await);
    for _ in 0..2 {
        assert!(suppress(&api).await.unwrap_err().message().contains("the journal does not answer"));
        assert_eq!(suppressed_count(&api), 250);
    }
    start(&api).await.unwrap();

    cluster.start(Context::new).await;
    cluster.mount_journal(true);
    let (journal, kind) = (&cluster.platform.journal, JournalKind::Suppression);
    let names = until(async || journal.names(kind).await.ok().filter(|it| !it.is_empty())).await;
    let entry: serde_json::Value = journal.read(kind, names.first().unwrap()).await.unwrap();
    assert_eq!((names.len(), entry["suppressions"].as_array().unwrap().len()), (1, 250));
    assert!(!entry.to_string().contains("4930555"));
}

#[tokio::test]
async fn after_a_restore_a_campaign_starts_only_by_request_and_with_the_lost_suppressions() {
    let mut cluster = cluster_with_a_campaign();
    cluster.mount_journal(true);
    let api = DiallerApi::new(cluster.start(Context::new).await);
    start(&api).await.unwrap();
    cluster.recover(cluster.backup(), false).await;
    let api = DiallerApi::new(cluster.start(Context::new).await);
    assert_eq!(status(&api).await, (true, 0));

    let backup = cluster.backup();
    until(async || suppress(&api).await.ok()).await;
    cluster.recover(backup, true).await;
    cluster.mount_journal(false);
    let api = DiallerApi::new(cluster.start(Context::new).await);
    assert!(start(&api).await.unwrap_err().message().contains("not read from the journal yet"));
    assert_eq!((status(&api).await, suppressed_count(&api)), ((false, NOW.0), 0));
    assert!(
        check_call(&api, "+4930555100")
            .await
            .unwrap_err()
            .message()
            .contains("not read from the journal yet")
    );

    cluster.mount_journal(true);
    until(async || start(&api).await.ok()).await;
    assert_eq!(suppressed_count(&api), 250);
    assert_eq!(check_call(&api, "+4930555100").await.unwrap().unwrap(), "do_not_call");
    let api = DiallerApi::new(cluster.start(Context::new).await);
    assert_eq!(status(&api).await, (true, 0));
}

#[tokio::test]
async fn a_damaged_entry_keeps_campaigns_from_starting_until_it_is_set_aside() {
    let mut cluster = cluster_with_a_campaign();
    cluster.mount_journal(true);
    let api = DiallerApi::new(cluster.start(Context::new).await);
    let backup = cluster.backup();
    until(async || suppress(&api).await.ok()).await;
    // It comes before the intact entries.
    let (journal, kind, name) = (cluster.platform.journal.clone(), JournalKind::Suppression, "dialler-0-0");
    journal.write(kind, name, &"no entry").await.unwrap();
    cluster.recover(backup, true).await;

    let api = DiallerApi::new(cluster.start(Context::new).await);
    let advised = |it: &Status| it.message().contains(name) && it.message().contains("accept-loss journal");
    until(async || Some(start(&api).await.unwrap_err()).filter(advised)).await;
    assert_eq!((status(&api).await.0, suppressed_count(&api)), (false, 250));
    let (port, _) = api.company("cmp_aurora").unwrap();
    let health = &port.context().platform.health;
    until(async || health.remarks().into_iter().find(|(_, it)| it.contains(name))).await;

    journal.set_aside(kind, name).await.unwrap();
    until(async || start(&api).await.ok()).await;
}

#[tokio::test]
async fn the_accepted_loss_of_the_keys_pauses_a_campaign_once() {
    let mut cluster = cluster_with_a_campaign();
    cluster.check_stores();
    let api = DiallerApi::new(cluster.start(Context::new).await);
    start(&api).await.unwrap();
    let lost_at = cluster.accept_key_loss().await;
    until(async || (status(&api).await == (false, lost_at.0)).then_some(())).await;

    cluster.step();
    start(&api).await.unwrap();
    let api = DiallerApi::new(cluster.start(Context::new).await);
    assert_eq!(status(&api).await, (true, 0));
}

#[tokio::test]
async fn an_entry_under_a_misread_number_is_lifted_by_any_form_of_the_number() {
    let mut cluster = cluster_with_a_campaign();
    let api = DiallerApi::new(cluster.start(Context::new).await);
    for typed in ["+4903023125100", "+49 30 23125100"] {
        let (port, company_id) = api.company("cmp_aurora").unwrap();
        let keys = port.sealing_keys(&company_id).await.unwrap();
        let lift = LiftSuppressionRequest {
            company_id: company_id.to_string(),
            number: typed.to_owned(),
            ..Default::default()
        };
        port.run(move |it| it.suppress(&company_id, "+4903023125100", &keys)).await.unwrap();
        assert!(api.lift_suppression(Request::new(lift)).await.unwrap().into_inner().lifted);
        assert_eq!(suppressed_count(&api), 0);
    }
}

#[tokio::test]
async fn an_entry_under_a_misread_number_stops_a_permit_before_it_is_sent() {
    stops_a_permit(DoNotCallList::of_company(&id("cmp_aurora")), "+4903023125100").await;
}

#[tokio::test]
async fn an_entry_of_the_operator_stops_a_permit_before_it_is_sent() {
    stops_a_permit(DoNotCallList::OPERATOR, "+493023125100").await;
}

async fn stops_a_permit(list: DoNotCallList, entry: &'static str) {
    let campaigns = vec![Campaign {
        mode: DialMode::Agentless,
        inbox_id: Some(id("inb_sms")),
        ..Campaign::new(id("cpg_main"), id("que_sales"), CampaignPurpose::Notice)
    }];
    let rule_sets = vec![RuleSet::new(id("rul_any"))];
    let mut cluster = TestCluster::new([
        DirectoryFact::OperatorDefined(Operator { rule_sets, ..samples::operator() }),
        DirectoryFact::CompanyDefined(Company { campaigns, ..samples::company("aurora") }),
        DirectoryFact::QueueDefined(samples::queue("sales")),
    ]);
    let api = DiallerApi::new(cluster.start(Context::new).await);
    let ((port, company_id), campaign_id, list_id) =
        (api.company("cmp_aurora").unwrap(), id("cpg_main"), id("lst_a"));
    let lead = ListedLead { numbers: vec![samples::phone("+493023125100")], ..ListedLead::default() };
    let (columns, rows) = (Columns::new(&[], &[]), vec![NewRow::of(1, Ok(lead))]);
    let added = port.add_rows(&company_id, &campaign_id, &list_id, &columns, rows).await.unwrap();
    let keys = port.list_keys(&list).await.unwrap();
    let prepared = port.decide(move |it| {
        it.add_entry(&list, entry, &*keys);
        // Otherwise the worker might close the lead first.
        it.mark_scrubbed(it.index().unscrubbed_sequence().unwrap_or(0));
        it.finish_list(&company_id, &campaign_id, &list_id, String::new(), Vec::new())
    });
    prepared.await.unwrap();
    start(&api).await.unwrap();
    let state = || port.read(|index| index.lead(&added[0].lead_id).unwrap().state()).unwrap();
    assert_eq!(until(async || state().closed).await, CloseReason::Suppressed);
    assert_eq!(state().attempts, []);
}

#[tokio::test]
async fn an_entry_under_a_misread_number_stops_a_manual_call_and_a_notice_of_an_earlier_release() {
    let mut cluster = cluster_with_a_campaign();
    let api = DiallerApi::new(cluster.start(Context::new).await);
    assert_eq!(check_call(&api, "+493023125100").await.unwrap(), None);
    let (port, company_id) = api.company("cmp_aurora").unwrap();
    let keys = port.sealing_keys(&company_id).await.unwrap();
    port.run(move |it| {
        ["+4903023125100", "+4903023125101"].map(|number| it.suppress(&company_id, number, &keys))
    })
    .await
    .unwrap();
    assert_eq!(check_call(&api, "+493023125100").await.unwrap().unwrap(), "do_not_call");
    for (address, refused) in [("+493023125101", true), ("+493023125102", false)] {
        let [company_id, attempt_id, address] = ["cmp_aurora", "", address].map(String::from);
        let answer =
            api.check_permit(Request::new(CheckPermitRequest { company_id, attempt_id, address })).await;
        assert_eq!(answer.unwrap().into_inner().refusal.is_some(), refused);
    }
}

#[tokio::test]
async fn an_erasure_reaches_the_number_of_a_campaigns_entry_also_after_its_lift() {
    let mut cluster = cluster_with_a_campaign();
    let api = DiallerApi::new(cluster.start(Context::new).await);
    let [company_id, campaign_id, number] = ["cmp_aurora", "cpg_main", "+493023125100"].map(String::from);
    super::add_entries(api.do_not_call_list(&company_id, &campaign_id).unwrap(), vec![number.clone()])
        .await
        .unwrap();
    let export = ExportLeadsRequest {
        company_id: company_id.clone(),
        address: number.clone(),
        without_content: false,
    };
    let listed = api.export_leads(Request::new(export.clone())).await.unwrap().into_inner();
    assert!(listed.sealed.len() == 1 && listed.number_json.contains("cpg_main"), "{listed:?}");
    api.lift_suppression(Request::new(LiftSuppressionRequest { company_id, campaign_id, number }))
        .await
        .unwrap();
    let lifted = api.export_leads(Request::new(export)).await.unwrap().into_inner();
    assert_eq!((lifted.sealed, lifted.number_json.as_str()), (listed.sealed, ""));
}
