//! How long a queue's contacts may wait.

use trunkline_model::facts::{Company, Queue};
use trunkline_model::vocabulary::{Channel, Millis, TermMetric};

/// Whether its contacts are worked off by a deadline, while the customer does not wait.
pub fn is_backlog(queue: &Queue) -> bool {
    matches!(queue.plan.channel, Channel::Email | Channel::Task)
}

/// The wait within which an answer is in time.
pub(crate) fn answer_time(company: &Company, queue: &Queue) -> Millis {
    deadline(company, queue).unwrap_or_else(|| company.service_goal(queue).definition.threshold_ms)
}

/// For e-mails and tasks: the threshold of the term about first responses, else the queue's own, else a day.
pub(crate) fn deadline(company: &Company, queue: &Queue) -> Option<Millis> {
    let terms = company.terms.iter().filter(|it| it.queues.is_empty() || it.queues.contains(&queue.queue_id));
    let agreed = terms
        .filter(|it| it.metric == TermMetric::FirstResponseInTime)
        .map(|it| it.service_level.threshold_ms);
    let set = agreed.chain([queue.service_level_threshold_ms]).find(|it| *it > Millis::ZERO);
    is_backlog(queue).then(|| set.unwrap_or(Millis::from_secs(86_400)))
}
