//! Explains in a few lines why a history has no valid order.

use std::fmt;

use crate::check::{Model, OperationOf};
use crate::history::OperationResult;

/// How many operations before the unplaced one are printed.
const SHOWN_COUNT_MAX: usize = 10;

/// The operation that fits in no order. Operations called after it returned are irrelevant. Without it, all earlier ones have a
/// valid order, such as `placed`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnplacedOperation {
    pub key: String,
    /// The history index of the operation that fits in no order.
    pub misfit: usize,
    /// The longest linearizable part of the history, as history indexes in linearization order.
    pub placed: Vec<usize>,
    pub state: String,
    lines: Vec<String>,
}

impl UnplacedOperation {
    pub(crate) fn describe<M: Model>(
        history: &[OperationOf<M>],
        key: &M::Key,
        placed: Vec<usize>,
        state: &M::State,
        misfit: usize,
        open: &[usize],
    ) -> Self {
        let mut lines = Vec::new();
        let hidden = placed.len().saturating_sub(SHOWN_COUNT_MAX);
        if hidden > 0 {
            lines.push(format!("  {hidden} operations before these have an order"));
        }
        lines.extend(placed[hidden..].iter().map(|place| format!("  then {}", line::<M>(&history[*place]))));
        lines.push(format!("  and the state is {state:?}"));
        let wrong = &history[misfit];
        let expected = M::expected(state, wrong.client, &wrong.call);
        lines.push(format!("  fits nowhere: {}; here it would be answered {expected}", line::<M>(wrong)));
        lines.extend(open.iter().map(|place| format!("  open beside it: {}", line::<M>(&history[*place]))));
        Self { key: key.to_string(), misfit, placed, state: format!("{state:?}"), lines }
    }
}

impl fmt::Display for UnplacedOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} is not linearizable:", self.key)?;
        self.lines.iter().try_for_each(|line| write!(f, "\n{line}"))
    }
}

/// An operation on one line: time, client, call and result.
pub fn line<M: Model>(operation: &OperationOf<M>) -> String {
    let (until, reply) = match &operation.fate {
        OperationResult::Ok { reply, returned_at } => {
            (format!("{:.3}", ms(*returned_at)), format!("{reply:?}"))
        }
        OperationResult::Fail => (String::new(), "failed".to_owned()),
        OperationResult::Unknown => (String::new(), "unknown".to_owned()),
    };
    let (from, client) = (ms(operation.called_at), operation.client);
    format!("[{from:.3}..{until} ms] client {client}: {:?} -> {reply}", operation.call)
}

fn ms(ns: u64) -> f64 {
    ns as f64 / 1e6
}
