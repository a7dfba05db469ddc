//! Workforce on the host.

use tonic::{Code, Request};
use trunkline_model::facts::DirectoryFact;
use trunkline_model::samples;
use trunkline_runtime_host::cell_host::testing::TestCluster;
use trunkline_workforce_api::v1::shift_request_service_server::ShiftRequestService as _;
use trunkline_workforce_api::v1::{ListAgentShiftsRequest, RequestLeaveRequest};

use super::RosterApi;
use crate::service::{Context, Workforce};

#[tokio::test]
async fn requested_leave_is_listed_and_cannot_be_requested_again_on_an_empty_disk() {
    let mut cluster = TestCluster::new([DirectoryFact::AgentDefined(samples::agent("anna"))]);
    let [agent_id, first_date, last_date, author] =
        ["agt_anna", "2027-02-01", "2027-02-05", "anna"].map(String::from);
    let leave = RequestLeaveRequest {
        agent_id: agent_id.clone(),
        first_date,
        last_date,
        author,
        ..Default::default()
    };
    let api = RosterApi { context: Context(cluster.start(Workforce::new).await), runs: Default::default() };
    let request_id = api.request_leave(Request::new(leave.clone())).await.unwrap().into_inner().request_id;

    let api = RosterApi { context: Context(cluster.start(Workforce::new).await), ..api };
    assert_eq!(api.request_leave(Request::new(leave)).await.unwrap_err().code(), Code::FailedPrecondition);
    let listed = api.list_agent_shifts(Request::new(ListAgentShiftsRequest { agent_id })).await.unwrap();
    assert_eq!(
        listed.into_inner().requests.into_iter().map(|it| it.request_id).collect::<Vec<_>>(),
        [request_id]
    );
}
