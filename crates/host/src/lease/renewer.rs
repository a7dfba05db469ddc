//! Renews a lease until it is lost.

use tonic::{Code, Status};
use trunkline_agent_state_api::v1::RenewLeaseRequest;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::{ExpiryPolicy, Standalone, Tenure, ahead, call_time_max, judged_time};
use crate::agent_state_client::AgentStateClient;

/// Renewals fall on multiples of this wall time, so that those of all leases share one Raft entry and one sync.
const RENEWAL_GRID: Millis = Millis(333);

pub(super) struct LeaseRenewer {
    pub client: AgentStateClient,
    pub request: RenewLeaseRequest,
    /// As configured.
    pub ttl: Millis,
    pub standalone: Standalone,
    pub tenure: Tenure,
}

impl LeaseRenewer {
    pub async fn keep(self, granted_at: Timestamp, mut until: Timestamp) {
        let clock = &self.tenure.0.clock;
        let lasts = self.tenure.0.doubt == ExpiryPolicy::Lasts;
        // A lease that stays in doubt never ends by expiry alone.
        let over_at = |until| if lasts { None } else { Some(until) };
        let pause = Millis(self.ttl.0 / 3);
        let mut renew_at = renewal_after(granted_at, pause);
        loop {
            tokio::select! {
                biased;
                () = clock.sleep_until(over_at(until)) => return self.tenure.end(Some("it ran out unrenewed")),
                () = clock.sleep_until(Some(renew_at)) => {}
            }
            let (sent_at, ttl) = (clock.now(), self.standalone.ttl(self.ttl));
            // A renewal that shortens the lease does so also when its answer is lost.
            if sent_at + ttl < until {
                until = sent_at + ttl;
                self.tenure.prolong(until);
            }
            let (client, judged_at) = (self.client.with_time_max(call_time_max(ttl)), judged_time(clock));
            let answer = tokio::select! {
                biased;
                () = clock.sleep_until(over_at(until)) => return self.tenure.end(Some("it ran out unrenewed")),
                answer = client.renew_lease(RenewLeaseRequest { ttl_ms: ttl.0, ..self.request.clone() }) => answer,
            };
            match answer {
                Ok(renewed) => {
                    self.tenure.learn_feature_level(renewed.feature_level);
                    if let Some(by) = ahead(judged_at, renewed.expires_at_ms, ttl) {
                        // The clock was set forward, so this renewal does not extend the tenure.
                        tracing::warn!(
                            resource = self.request.resource,
                            ahead_ms = by.0,
                            "this clock is ahead of agent-state's"
                        );
                        renew_at = sent_at + pause;
                        continue;
                    }
                    let moved = clock.not_before(Timestamp(renewed.expires_at_ms) - ttl);
                    clock.confirm(Timestamp(renewed.expires_at_ms) - ttl, ttl);
                    until = sent_at + moved + ttl;
                    if !self.tenure.prolong(until) {
                        return;
                    }
                    renew_at = renewal_after(sent_at + moved, pause);
                }
                Err(status) if unreachable(&status) => {
                    renew_at = clock.now() + Millis((pause.0 / 4).max(5));
                }
                Err(status) => return self.tenure.end(Some(status.message())),
            }
        }
    }
}

/// When a lease that was renewed at `last` is renewed again: after `pause` at the latest.
fn renewal_after(last: Timestamp, pause: Millis) -> Timestamp {
    if pause.0 >= 2 * RENEWAL_GRID.0 { (last + pause).floor_to(RENEWAL_GRID) } else { last + pause }
}

/// Whether no replica that can decide has answered. The lease then stays valid until it expires.
fn unreachable(status: &Status) -> bool {
    status.metadata().contains_key(crate::agent_state_client::LEADER_KEY)
        || matches!(
            status.code(),
            Code::Unavailable
                | Code::ResourceExhausted
                | Code::DeadlineExceeded
                | Code::Unknown
                | Code::Internal
                | Code::Cancelled
        )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renewals_of_different_leases_meet_and_none_comes_later_than_its_pause() {
        for pause in [666, 1_000, 1_666].map(Millis) {
            for last in (1_000_000..1_001_000).map(Timestamp) {
                let next = renewal_after(last, pause);
                assert_eq!(next.0 % RENEWAL_GRID.0, 0);
                assert!(next > last + Millis(pause.0 / 2) && next <= last + pause, "{last:?} {pause:?}");
            }
        }
        assert_eq!(renewal_after(Timestamp(1_001), Millis(100)), Timestamp(1_101));
    }
}
