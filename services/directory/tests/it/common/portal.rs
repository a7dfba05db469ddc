//! The requests of the portal's forms.

use serde_json::Value;
use tonic::Status;
use tonic::transport::Channel;
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::configuration_service_client::ConfigurationServiceClient;
use trunkline_runtime::grpc;

use super::world::Process;

fn edit(subject: &str, change: pb::ChangeKind, json: String) -> pb::Edit {
    let mut words = subject.split(' ').map(str::to_owned);
    let [kind, key, company_id] = [(); 3].map(|()| words.next().unwrap_or_default());
    pb::Edit { kind, key, company_id, change: change.into(), json, previous_json: String::new() }
}

/// `subject` is the kind, the key and perhaps the company: `queue que_a cmp_a`.
pub fn add(subject: &str, keys: &Value) -> pb::Edit {
    edit(subject, pb::ChangeKind::Added, keys.to_string())
}

pub fn change(subject: &str, keys: &Value) -> pb::Edit {
    edit(subject, pb::ChangeKind::Changed, keys.to_string())
}

pub fn retire(subject: &str) -> pb::Edit {
    edit(subject, pb::ChangeKind::Retired, String::new())
}

impl Process {
    pub fn portal(&self) -> ConfigurationServiceClient<Channel> {
        ConfigurationServiceClient::new(grpc::channel_with_deadline(&self.address, grpc::REQUEST_TIME_MAX))
            .max_decoding_message_size(64 << 20)
    }

    pub async fn plan_edits(&self, edits: Vec<pb::Edit>) -> pb::ChangeSetPlan {
        let request = pb::PlanChangeSetRequest { edits, effective_at_ms: 0 };
        self.portal().plan_change_set(request).await.unwrap().into_inner().plan.unwrap()
    }

    pub async fn try_edits(
        &self,
        edits: Vec<pb::Edit>,
        removals: &[&str],
    ) -> Result<pb::ApplyChangeSetResponse, Status> {
        let request = pb::ApplyChangeSetRequest {
            edits,
            effective_at_ms: 0,
            author: "sven".to_owned(),
            comment: "as agreed".to_owned(),
            confirmed_removals: removals.iter().map(|it| (*it).to_owned()).collect(),
        };
        Ok(self.portal().apply_change_set(request).await?.into_inner())
    }

    /// Applies a change set that has no problem, and returns its changes in words.
    pub async fn apply_edits(&self, edits: Vec<pb::Edit>, removals: &[&str]) -> Vec<String> {
        let applied = self.try_edits(edits, removals).await.unwrap();
        assert_ne!(applied.revision, 0, "{:?}", applied.plan);
        super::world::told(&applied.changes)
    }

    pub async fn document(&self, revision: u64) -> String {
        self.portal().get_document(pb::GetDocumentRequest { revision }).await.unwrap().into_inner().document
    }
}
