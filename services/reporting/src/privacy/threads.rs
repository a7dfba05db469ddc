//! Asks the service `channels` about a person's threads.

use std::time::Duration;

use tonic::transport::Channel;
use tonic::{Request, Status};
use trunkline_channels_api::v1::customer_data_service_client::CustomerDataServiceClient;
use trunkline_channels_api::v1::{EraseCustomerRequest, ExportCustomerRequest, ExportCustomerResponse};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::grpc::MESSAGE_BYTES_MAX;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::{OwnerClient, has_run};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::SharedLog;

/// The deadline of one request. It leaves a third of a long-running request's time for the contacts.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(20);

/// The owners of the cells of `channels`.
#[derive(Clone)]
pub(super) struct ThreadClient {
    owners: OwnerClient,
    log: SharedLog,
}

fn timed<T>(message: T, time_max: Duration) -> Request<T> {
    let mut request = Request::new(message);
    request.set_timeout(time_max);
    request
}

impl ThreadClient {
    pub fn new(platform: &Platform) -> Self {
        let owners = OwnerClient::by_lease(platform, Identity::Channels, "channels", REQUEST_TIME_MAX);
        Self { owners, log: platform.log.clone() }
    }

    pub async fn export(
        &self,
        cell: Cell,
        request: ExportCustomerRequest,
    ) -> Result<ExportCustomerResponse, Status> {
        if !has_run(&self.log, LogName::Threads, cell).await? {
            return Ok(ExportCustomerResponse { exact: true, ..Default::default() });
        }
        let ask = |channel: Channel, time_max| {
            let request = timed(request.clone(), time_max);
            let mut client =
                CustomerDataServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            async move { client.export_customer(request).await }
        };
        Box::pin(self.owners.ask(Some(cell), REQUEST_TIME_MAX, ask)).await
    }

    pub async fn erase(&self, cell: Cell, request: EraseCustomerRequest) -> Result<(), Status> {
        if !has_run(&self.log, LogName::Threads, cell).await? {
            return Ok(());
        }
        let ask = |channel: Channel, time_max| {
            let request = timed(request.clone(), time_max);
            async move { CustomerDataServiceClient::new(channel).erase_customer(request).await }
        };
        Box::pin(self.owners.ask(Some(cell), REQUEST_TIME_MAX, ask)).await.map(drop)
    }
}
