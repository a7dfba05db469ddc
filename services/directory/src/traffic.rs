//! Answers how traffic is divided among sites, and changes it.

use std::collections::BTreeMap;

use tonic::{Request, Response, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::traffic_service_server::TrafficService;
use trunkline_directory_rules::{Traffic, check_traffic};
use trunkline_model::facts::{AuditEntry, DirectoryFact, SiteShare};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::telemetry;
use trunkline_runtime_host::audit::{AUDITED, AuditTrail};
use trunkline_runtime_host::platform::Platform;

use crate::service::{OwnerHandle, OwnerRequest, author_of};

/// The pace when a request names none.
const PERCENT_PER_MINUTE: u32 = 10;

pub(crate) struct Sites {
    pub gate: OwnerHandle,
    pub platform: Platform,
    pub trail: AuditTrail,
}

fn told(shares: &BTreeMap<String, u32>) -> Vec<pb::SiteShare> {
    shares.iter().map(|(site, percent)| pb::SiteShare { site: site.clone(), percent: *percent }).collect()
}

fn answer(traffic: &Traffic, now: Timestamp) -> pb::GetTrafficResponse {
    pb::GetTrafficResponse {
        shares: told(&traffic.shares(now)),
        wanted: told(traffic.wanted()),
        percent_per_minute: traffic.percent_per_minute(),
    }
}

#[tonic::async_trait]
impl TrafficService for Sites {
    async fn get_traffic(
        &self,
        _: Request<pb::GetTrafficRequest>,
    ) -> Result<Response<pb::GetTrafficResponse>, Status> {
        let now = self.platform.clock.now();
        let read = move |state: &crate::owner::State| state.directory().traffic().map(|it| answer(it, now));
        Ok(Response::new(self.gate.inspect(read).await?.unwrap_or_default()))
    }

    async fn move_traffic(
        &self,
        request: Request<pb::MoveTrafficRequest>,
    ) -> Result<Response<pb::MoveTrafficResponse>, Status> {
        let (traceparent, audited) = (telemetry::extract(&request), request.metadata().contains_key(AUDITED));
        let it = request.into_inner();
        let author = author_of(&it.author)?;
        let percent_per_minute =
            if it.percent_per_minute == 0 { PERCENT_PER_MINUTE } else { it.percent_per_minute };
        let share = |it: pb::SiteShare| SiteShare { site: it.site, percent: it.percent };
        let shares: Vec<SiteShare> = it.shares.into_iter().map(share).collect();
        check_traffic(&shares, percent_per_minute)
            .map_err(|error| status_of(RejectionKind::InvalidArgument, "BAD_TRAFFIC", error.to_string()))?;
        let subject: Vec<_> = shares.iter().map(|it| format!("{} {} %", it.site, it.percent)).collect();
        let fact = DirectoryFact::TrafficMoved {
            shares,
            percent_per_minute,
            at_once: it.at_once,
            author: author.clone(),
            moved_at: self.platform.clock.now(),
        };
        self.gate.ask(|answer| OwnerRequest::Record { fact: Box::new(fact), traceparent, answer }).await?;
        // A gateway audits its own requests.
        if !audited {
            self.trail.note(AuditEntry {
                action: "traffic_moved".to_owned(),
                actor_kind: "command".to_owned(),
                actor: author,
                subject: subject.join(", "),
                ..AuditEntry::default()
            });
        }
        Ok(Response::new(pb::MoveTrafficResponse {}))
    }
}
