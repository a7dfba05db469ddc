//! The destinations that a queue or a flow leads to.

use trunkline_model::facts::{Flow, Queue};
use trunkline_model::vocabulary::{Destination, ExitCause, StepAction, StepTarget};

/// Every exit of a queue, with its path in the document, and whether a DTMF digit triggers it.
pub(crate) fn ways_of<'a>(path: &str, queue: &'a Queue) -> Vec<(String, bool, &'a Destination)> {
    let steps =
        queue.plan.steps.iter().enumerate().filter_map(|(index, step)| {
            Some((format!("{path}.steps[{index}].to"), false, step.to.as_ref()?))
        });
    let exits = queue.plan.exits.iter().enumerate().map(|(index, exit)| {
        (format!("{path}.exits[{index}].to"), matches!(exit.when, ExitCause::Key(_)), &exit.to)
    });
    steps.chain(exits).collect()
}

/// Likewise for a flow: its destination when closed, and the destinations of its steps.
pub(crate) fn ways_of_flow<'a>(path: &str, flow: &'a Flow) -> Vec<(String, bool, &'a Destination)> {
    let closed = flow.closed_to.iter().map(|to| (format!("{path}.closed_to"), false, to));
    let steps = flow.steps.iter().enumerate().flat_map(|(index, step)| {
        let (at, asks) = (format!("{path}.steps[{index}]"), matches!(step.act, StepAction::Menu(_)));
        step.all_ways().filter_map(move |(way, to)| match to {
            StepTarget::To(to) => Some((format!("{at}{way}.to"), asks && !way.is_empty(), to)),
            StepTarget::Step(_) => None,
        })
    });
    closed.chain(steps).collect()
}
