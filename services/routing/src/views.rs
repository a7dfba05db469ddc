//! Converts the router's state to the messages of `trunkline.routing.v1`.

use trunkline_model::facts::QueueMode;
use trunkline_model::vocabulary::{CompanyId, ContactId, QueueId, WantedBecause};
use trunkline_routing_api::v1 as pb;
use trunkline_routing_rules::{ExpectedWait, Explanation, Router, Switch, Waiting};

const LISTED_MAX: usize = 100;

/// The queues of a company, or of all, by id, with their waiting contacts.
pub(crate) fn queues(router: &Router, company_id: Option<&CompanyId>) -> Vec<pb::QueueView> {
    let ours = |view: &pb::QueueView| company_id.is_none_or(|only| only.as_str() == view.company_id);
    let queue_ids = router.queue_ids();
    let views =
        queue_ids.iter().filter_map(|queue_id| Some((queue_id, queue(router, queue_id).filter(ours)?)));
    let views = views.map(|(queue_id, mut view)| {
        let waiting = router.book().in_queue(queue_id).take(LISTED_MAX);
        view.waiting = waiting.map(|(contact_id, waiting)| listed(contact_id, waiting)).collect();
        view
    });
    views.collect()
}

/// One queue without its waiting contacts; `None` when it is not defined.
pub(crate) fn queue(router: &Router, queue_id: &QueueId) -> Option<pb::QueueView> {
    let board = router.queue_board(queue_id)?;
    Some(pb::QueueView {
        queue_id: queue_id.to_string(),
        company_id: board.company_id.to_string(),
        name: board.name.to_owned(),
        waiting_count: board.waiting_count,
        offered_count: board.offered_count,
        longest_waiting_since_ms: board.longest_waiting_since.map_or(0, |since| since.0),
        ready_agent_count: board.available_count,
        waiting: Vec::new(),
        expected_wait: board.expected.map(expected),
        switched: board.switch.map(|it| switch(router, board.company_id, it)),
    })
}

fn listed(contact_id: &ContactId, waiting: &Waiting) -> pb::WaitingContact {
    pb::WaitingContact {
        contact_id: contact_id.to_string(),
        enqueued_at_ms: waiting.enqueued_at.0,
        offer_id: waiting.offers.first().map(ToString::to_string).unwrap_or_default(),
        round_count: waiting.round,
        ringing_count: u32::try_from(waiting.offers.len()).unwrap_or(u32::MAX),
    }
}

/// Why a contact waits; `None` when it does not.
pub(crate) fn explained(router: &Router, contact_id: &ContactId) -> Option<pb::ExplainContactResponse> {
    let explanation = router.explain(contact_id)?;
    let releases = explanation.releases();
    let Explanation { waiting, place, why, staffing, candidates, nobody_has, expected: wait, share, .. } =
        explanation;
    Some(pb::ExplainContactResponse {
        contact_id: contact_id.to_string(),
        company_id: waiting.company_id.to_string(),
        queue_id: waiting.queue_id.to_string(),
        visit: waiting.visit,
        enqueued_at_ms: waiting.enqueued_at.0,
        queued_at_ms: waiting.queued_at.0,
        place,
        priority: waiting.priority,
        step: waiting.step,
        required_skills: waiting.want.required.iter().map(ToString::to_string).collect(),
        strategy: waiting.want.selection.strategy.as_str().to_owned(),
        round_count: waiting.round,
        reason: why.as_str().to_owned(),
        releases,
        staffing: Some(pb::Staffing {
            able_count: staffing.able,
            available_count: staffing.available,
            no_device_count: staffing.no_device,
            busy_count: staffing.busy,
            not_ready_count: staffing.not_ready,
        }),
        candidates: candidates
            .iter()
            .map(|it| pb::Candidate {
                agent_id: it.agent_id.to_string(),
                reason: it.reason.as_str().to_owned(),
            })
            .collect(),
        nobody_has: nobody_has.iter().map(ToString::to_string).collect(),
        expected_wait: wait.map(expected),
        wanted: waiting.wanted.as_ref().map(|wanted| pb::WantedAgent {
            agent_id: wanted.agent_id.to_string(),
            because: because(wanted.because).into(),
            until_ms: wanted.until.0,
            wait_if_busy: wanted.wait_if_busy,
        }),
        switched: router.book().switch(&waiting.queue_id).map(|it| switch(router, &waiting.company_id, it)),
        share: share.decides().unwrap_or_default(),
    })
}

fn switch(router: &Router, company_id: &CompanyId, switch: &Switch) -> pb::QueueSwitch {
    let mode = match switch.mode {
        QueueMode::Open => pb::QueueMode::Open,
        QueueMode::Paused => pb::QueueMode::Paused,
        QueueMode::Drained => pb::QueueMode::Drained,
    };
    pb::QueueSwitch {
        mode: mode.into(),
        author: switch.author.clone(),
        author_name: router.directory().person_name(&switch.author, company_id, switch.since),
        reason: switch.reason.clone(),
        since_ms: switch.since.0,
    }
}

fn because(because: WantedBecause) -> pb::WantedBecause {
    match because {
        WantedBecause::LastAgent => pb::WantedBecause::LastAgent,
        WantedBecause::Owner => pb::WantedBecause::Owner,
        WantedBecause::Pushed => pb::WantedBecause::Pushed,
        WantedBecause::Pulled => pb::WantedBecause::Pulled,
        WantedBecause::Promised => pb::WantedBecause::Promised,
        WantedBecause::Consulted => pb::WantedBecause::Consulted,
        WantedBecause::Transferred => pb::WantedBecause::Transferred,
        WantedBecause::CaseOwner => pb::WantedBecause::CaseOwner,
    }
}

fn expected(wait: ExpectedWait) -> pb::ExpectedWait {
    pb::ExpectedWait { p50_ms: wait.p50_ms.0, p80_ms: wait.p80_ms.0, p95_ms: wait.p95_ms.0 }
}
