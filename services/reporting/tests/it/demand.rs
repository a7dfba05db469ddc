//! The history that forecasts learn from.

use trunkline_model::facts::{About, AgentFact, ContactFact, DirectoryFact, ReleaseOutcome};
use trunkline_model::samples::{self, Call, id, revision};
use trunkline_model::vocabulary::{Channel, ContactEndCause, Timestamp};
use trunkline_reporting::ReportingConfig;
use trunkline_reporting_api::v1::GetDemandRequest;
use trunkline_reporting_api::v1::demand_service_client::DemandServiceClient;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;

use crate::support::*;

const DAY: i64 = 86_400_000;

#[tokio::test(flavor = "multi_thread")]
async fn e_mails_that_are_open_together_and_during_a_call_have_less_agent_time_than_handle_time() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut logs = LogWriters::open(&log).await;
    let mut queue = samples::queue("letters");
    queue.plan.channel = Channel::Email;
    logs.directory.write(-500, [revision(2, START - 500), DirectoryFact::QueueDefined(queue)]).await;
    let mails = [1, 2].map(|nth| Call { queue_id: id("que_letters"), ..call(nth) });
    for mail in &mails {
        let about = About { channel: Channel::Email, ..About::default() };
        let described = ContactFact::ContactDescribed { contact_id: mail.contact_id.clone(), about };
        let mut reserved = mail.reserved();
        if let AgentFact::AgentReserved { channel, .. } = &mut reserved {
            *channel = Channel::Email;
        }
        logs.contacts.write(10_000, [mail.arrived(), described, mail.requested(), mail.connected()]).await;
        logs.agents.write(10_000, [reserved, mail.accepted()]).await;
    }
    logs.call(3, 20_000).await;
    for mail in &mails {
        logs.contacts.write(100_000, [mail.disconnected(), mail.ended(ContactEndCause::Completed)]).await;
        logs.agents.write(100_000, [mail.released(ReleaseOutcome::Completed)]).await;
    }
    logs.call(4, 3 * DAY).await;
    let request = GetDemandRequest {
        company_id: company().to_string(),
        first_date: "2026-01-01".to_owned(),
        day_count: 1,
        earlier_day_count: 0,
    };

    // The second process reads the day from the store.
    for _ in 0..2 {
        let clock = Clock::manual(Timestamp(START + 4 * DAY)).0;
        let running = Running::with(&log, dir.path(), ReportingConfig::default(), clock).await;
        let channel = grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX);
        let days =
            DemandServiceClient::new(channel).get_demand(request.clone()).await.unwrap().into_inner().days;
        let times = days.iter().map(|it| (it.queue_id.as_str(), it.handle_ms.iter().sum(), it.overlap_ms));
        // Of their 90 s, the call takes 30, and its wrap-up a third of 10.
        assert_eq!(Vec::from_iter(times), [("que_letters", 180_000_i64, 123_333), ("que_orders", 40_000, 0)]);
        running.stop().await;
    }
}
