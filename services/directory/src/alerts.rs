//! Records the acknowledgements of alerts. The gateways decide which alerts there are.

use std::ops::RangeInclusive;

use tonic::{Request, Response, Status};
use trunkline_directory_api::v1::alert_service_server::AlertService;
use trunkline_directory_api::v1::{AcknowledgeAlertsRequest, AcknowledgeAlertsResponse};
use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::{IdError, Millis, Timestamp};
use trunkline_proto::convert::alert_kind;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::telemetry;

use crate::service::{OwnerHandle, OwnerRequest, author_of};

const USUAL_SPAN: Millis = Millis::from_secs(15 * 60);
const SPAN_MS: RangeInclusive<i64> = 60_000..=12 * 3_600_000;
const SUBJECT_COUNT_MAX: usize = 10_000;

pub(crate) struct AlertApi {
    pub gate: OwnerHandle,
    pub clock: Clock,
}

#[tonic::async_trait]
impl AlertService for AlertApi {
    async fn acknowledge_alerts(
        &self,
        request: Request<AcknowledgeAlertsRequest>,
    ) -> Result<Response<AcknowledgeAlertsResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let (fact, expires_at) = acknowledgement(request.get_ref(), self.clock.now())?;
        self.gate.ask(|answer| OwnerRequest::Record { fact: Box::new(fact), traceparent, answer }).await?;
        Ok(Response::new(AcknowledgeAlertsResponse { expires_at_ms: expires_at.0 }))
    }
}

fn invalid(message: impl Into<String>) -> Status {
    status_of(RejectionKind::InvalidArgument, "MALFORMED_ACKNOWLEDGEMENT", message.into())
}

fn ids<T: std::str::FromStr<Err = IdError>>(texts: &[String]) -> Result<Vec<T>, Status> {
    texts.iter().map(|text| text.parse().map_err(|error: IdError| invalid(error.to_string()))).collect()
}

fn acknowledgement(
    request: &AcknowledgeAlertsRequest,
    now: Timestamp,
) -> Result<(DirectoryFact, Timestamp), Status> {
    let kind = alert_kind(request.kind).ok_or_else(|| invalid("kind: expected the kind of an alert"))?;
    let (field, subjects, others) = if kind.about_queues() {
        ("queue_ids", &request.queue_ids, &request.agent_ids)
    } else {
        ("agent_ids", &request.agent_ids, &request.queue_ids)
    };
    if !(1..=SUBJECT_COUNT_MAX).contains(&subjects.len()) || !others.is_empty() {
        return Err(invalid(format!("this kind needs 1 to {SUBJECT_COUNT_MAX} {field}, and no other ids")));
    }
    let expires_at = match request.for_ms {
        _ if request.withdrawn => now,
        0 => now + USUAL_SPAN,
        span if SPAN_MS.contains(&span) => now + Millis(span),
        _ => return Err(invalid("for_ms: expected one minute to 12 hours")),
    };
    let (queue_ids, agent_ids) = (ids(&request.queue_ids)?, ids(&request.agent_ids)?);
    let author = author_of(&request.author)?;
    Ok((DirectoryFact::AlertsAcknowledged { kind, queue_ids, agent_ids, author, expires_at }, expires_at))
}

#[cfg(test)]
mod tests {
    use trunkline_directory_api::v1::AlertKind;

    use super::*;

    #[test]
    fn an_acknowledgement_names_subjects_of_its_kind_and_a_bounded_time() {
        let good = AcknowledgeAlertsRequest {
            kind: AlertKind::LongBreak.into(),
            agent_ids: vec!["agt_anna".to_owned()],
            author: "sven".to_owned(),
            ..Default::default()
        };
        let check = |change: fn(&mut AcknowledgeAlertsRequest), expected: Result<i64, &str>| {
            let mut request = good.clone();
            change(&mut request);
            let outcome = acknowledgement(&request, Timestamp(5));
            assert_eq!(outcome.as_ref().map(|(_, at)| at.0).map_err(Status::message), expected);
        };
        check(|_| {}, Ok(900_005));
        check(|it| it.for_ms = 60_000, Ok(60_005));
        check(|it| it.withdrawn = true, Ok(5));
        check(|it| it.for_ms = i64::MAX, Err("for_ms: expected one minute to 12 hours"));
        check(|it| it.kind = 0, Err("kind: expected the kind of an alert"));
        check(
            |it| it.kind = AlertKind::LongWait.into(),
            Err("this kind needs 1 to 10000 queue_ids, and no other ids"),
        );
    }
}
