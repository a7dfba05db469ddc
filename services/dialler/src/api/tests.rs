//! The dialler on the host.

use tonic::Request;
use trunkline_dialler_api::v1::lead_service_server::LeadService as _;
use trunkline_dialler_api::v1::{ListSuppressionsRequest, SuppressNumbersRequest};
use trunkline_model::facts::DirectoryFact;
use trunkline_model::samples;
use trunkline_runtime_host::cell_host::testing::TestCluster;

use super::{Context, DiallerApi};

#[tokio::test]
async fn a_number_stays_on_the_do_not_call_list_on_an_empty_disk() {
    let mut cluster = TestCluster::new([DirectoryFact::CompanyDefined(samples::company("aurora"))]);
    let (company_id, numbers) = ("cmp_aurora".to_owned(), vec!["+4930555001".to_owned()]);
    let list = ListSuppressionsRequest { company_id: company_id.clone(), ..Default::default() };
    let suppress = SuppressNumbersRequest { company_id, numbers };
    for added_count in [1, 0] {
        let api = DiallerApi::new(cluster.start(Context::new).await);
        let added = api.suppress_numbers(Request::new(suppress.clone())).await.unwrap().into_inner();
        let listed = api.list_suppressions(Request::new(list.clone())).await.unwrap().into_inner();
        let numbers: Vec<_> = listed.suppressions.into_iter().map(|it| it.number).collect();
        assert_eq!((added.added_count, &numbers), (added_count, &suppress.numbers));
    }
}
