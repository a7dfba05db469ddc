//! Tells the directory which agents are overdue with important news, so that routing passes them over.

use std::collections::BTreeSet;
use std::time::Duration;

use tonic::Status;
use trunkline_directory_api::v1::RecordNewsHoldsRequest;
use trunkline_directory_api::v1::certification_service_client::CertificationServiceClient;
use trunkline_knowledge_rules::HoldChange;
use trunkline_model::vocabulary::{AgentId, CompanyId};
use trunkline_runtime_host::cell_host::request::blocking;

use super::CompanyPort;
use crate::port::Port;

/// Due times and changes of the configuration wake nothing, and are noticed this much later.
const CHECK_EVERY: Duration = Duration::from_secs(5);
/// Each report makes routing rebuild its pools, so the receipts of this time share one.
const REPORT_EVERY_MIN: Duration = Duration::from_secs(1);
const REQUEST_TIME_MAX: Duration = Duration::from_secs(2);
const AGENT_COUNT_MAX: usize = 2_000;

/// Runs for as long as the tenure.
pub(crate) async fn report_holds(port: Port) {
    let mut failing = false;
    loop {
        let result = Box::pin(report(&port)).await;
        if let (Err(status), false) = (&result, failing) {
            tracing::warn!(cell = %port.cell(), reason = status.message(), "could not report unread news; trying again");
        }
        failing = result.is_err();
        tokio::time::sleep(REPORT_EVERY_MIN).await;
        let changed = port.knowledge().news_changed.notified();
        tokio::time::timeout(CHECK_EVERY - REPORT_EVERY_MIN, changed).await.ok();
    }
}

async fn report(port: &Port) -> Result<(), Status> {
    let owner = port.clone();
    // A tenure that has ended has nothing to report, and rows that cannot be read are logged there.
    for (company_id, change) in blocking(move || changes(&owner)).await.unwrap_or_default() {
        let ids = |part: &[AgentId]| part.iter().map(AgentId::to_string).collect::<Vec<_>>();
        let releases = change.released.chunks(AGENT_COUNT_MAX).map(|it| (Vec::new(), ids(it)));
        let holds = change.held.chunks(AGENT_COUNT_MAX).map(|it| (ids(it), Vec::new()));
        for (held_agent_ids, released_agent_ids) in releases.chain(holds).collect::<Vec<_>>() {
            let request = RecordNewsHoldsRequest {
                company_id: company_id.to_string(),
                held_agent_ids,
                released_agent_ids,
            };
            let ask = |channel, _| async {
                CertificationServiceClient::new(channel).record_news_holds(request.clone()).await
            };
            Box::pin(port.context().directory_owner.ask(None, REQUEST_TIME_MAX, ask)).await?;
        }
    }
    Ok(())
}

fn changes(port: &Port) -> Result<Vec<(CompanyId, HoldChange)>, Status> {
    let change = |company: CompanyPort| {
        let catalog = company.catalog()?;
        let mut overdue = BTreeSet::new();
        for news in catalog.holding_news(port.platform().clock.now()) {
            overdue.extend(company.read(|it| it.receipts(news).missing)?);
        }
        let change = company.read(|it| it.hold_change(overdue))?;
        Ok((company.company_id, change))
    };
    CompanyPort::all(port)?.into_iter().map(change).collect()
}
