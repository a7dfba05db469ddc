//! Checks whether a history is linearizable. Each operation must fit at one instant between its call and its return,
//! and a single machine that takes the operations in the order of those instants must give the same answers.
//!
//! The search follows Wing and Gong (1993) with Lowe's memory of configurations (2017), as porcupine does. It goes
//! depth first over the operations that may come next, and never enters a set of placed operations twice with the same
//! state. Linearizability is local (Herlihy and Wing, 1990, theorem 1), so the search takes each key alone.
//!
//! An operation with an unknown fate stays open for ever: it may take effect at any time after its call, or never. The
//! search tries such an operation last, and only where it changes the state.

use std::collections::{BTreeMap, HashSet};
use std::fmt::{Debug, Display};
use std::hash::Hash;

use crate::explain::UnplacedOperation;
use crate::history::{Operation, OperationResult};

/// Configurations that the search of one key may visit, by default.
pub const CONFIGURATION_COUNT_MAX: usize = 2_000_000;

/// The sequential specification: the replies of one machine that runs one operation at a time.
pub trait Model {
    /// The key that partitions the state into independent parts.
    type Key: Ord + Clone + Display;
    type State: Clone + Eq + Hash + Debug;
    type Call: Debug;
    type Reply: Debug;

    /// The state of a key before any request.
    fn initial(key: &Self::Key) -> Self::State;

    /// The state after a call of `client` that got this reply; `None` if the model would have replied differently. Without a
    /// reply, the state after the call took effect.
    fn step(
        state: &Self::State,
        client: u32,
        call: &Self::Call,
        reply: Option<&Self::Reply>,
    ) -> Option<Self::State>;

    /// The model's reply to the call in that state, as text.
    fn expected(state: &Self::State, client: u32, call: &Self::Call) -> String;
}

pub type OperationOf<M> = Operation<<M as Model>::Key, <M as Model>::Call, <M as Model>::Reply>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// A valid order exists.
    Linearizable {
        /// Configurations visited, over all keys.
        visited: usize,
    },
    Violation(Box<UnplacedOperation>),
    /// The search of a key reached its limit. This is not a pass.
    Unknown {
        key: String,
        /// Configurations visited there.
        visited: usize,
    },
}

/// Checks a history key by key, visiting at most `configuration_count_max` configurations per key. A violation takes precedence
/// over an abandoned search.
pub fn check<M: Model>(history: &[OperationOf<M>], configuration_count_max: usize) -> Verdict {
    let mut keys: BTreeMap<&M::Key, Vec<usize>> = BTreeMap::new();
    for (place, operation) in history.iter().enumerate() {
        if !matches!(operation.fate, OperationResult::Fail) {
            keys.entry(&operation.key).or_default().push(place);
        }
    }
    let (mut visited_count, mut given_up) = (0, None);
    for (key, places) in keys {
        let mut search = Search::<M>::new(history, places);
        let found = search.run(M::initial(key), configuration_count_max);
        let visited = search.visited.len();
        visited_count += visited;
        match found {
            SearchResult::Order => {}
            SearchResult::NoOrder => return Verdict::Violation(Box::new(search.misfit(key))),
            SearchResult::GivenUp => {
                given_up.get_or_insert(Verdict::Unknown { key: key.to_string(), visited });
            }
        }
    }
    given_up.unwrap_or(Verdict::Linearizable { visited: visited_count })
}

enum SearchResult {
    Order,
    NoOrder,
    GivenUp,
}

/// The placed operations of a key: a bit set, stored as a prefix and its exceptions. At most one operation per client is ahead
/// of the first unplaced one, so this stays short however long the history is.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
struct PlacedSet {
    /// All answered operations before this one, in call order, are placed.
    before: u32,
    /// The placed operations after `before`, in order.
    ahead: Vec<u32>,
    /// The placed operations without a reply, in order.
    unanswered: Vec<u32>,
}

impl PlacedSet {
    fn answered(&self, number: u32) -> bool {
        number < self.before || self.ahead.binary_search(&number).is_ok()
    }

    fn with(&self, next: Candidate) -> Self {
        let mut placed = self.clone();
        match next {
            Candidate::Answered(number) if number == placed.before => {
                placed.before += 1;
                let run = (placed.before..).zip(&placed.ahead).take_while(|(next, it)| next == *it).count();
                placed.ahead.drain(..run);
                placed.before += run as u32;
            }
            Candidate::Answered(number) => {
                let at = placed.ahead.partition_point(|it| *it < number);
                placed.ahead.insert(at, number);
            }
            Candidate::Unanswered(number) => {
                let at = placed.unanswered.partition_point(|it| *it < number);
                placed.unanswered.insert(at, number);
            }
        }
        placed
    }
}

/// An operation that may be placed next, by its number among its kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Candidate {
    Answered(u32),
    Unanswered(u32),
}

struct Step<M: Model> {
    placed: PlacedSet,
    state: M::State,
    /// The operation placed to reach this step; `None` at the start.
    last: Option<Candidate>,
    candidates: std::vec::IntoIter<Candidate>,
}

/// The furthest point in time that the search reached: no order could place the operation that returned then.
struct DeepestPoint<S> {
    returned_at: u64,
    path: Vec<Candidate>,
    state: S,
    stuck: u32,
}

struct Search<'a, M: Model> {
    history: &'a [OperationOf<M>],
    /// History indexes of the answered operations, in call order.
    answered: Vec<usize>,
    /// History indexes of the unanswered operations, in call order.
    unanswered: Vec<usize>,
    visited: HashSet<(PlacedSet, M::State)>,
    furthest: Option<DeepestPoint<M::State>>,
}

impl<'a, M: Model> Search<'a, M> {
    fn new(history: &'a [OperationOf<M>], places: Vec<usize>) -> Self {
        let (mut answered, mut unanswered): (Vec<usize>, Vec<usize>) =
            places.into_iter().partition(|place| history[*place].reply().is_some());
        answered.sort_by_key(|place| history[*place].called_at);
        unanswered.sort_by_key(|place| history[*place].called_at);
        Self { history, answered, unanswered, visited: HashSet::new(), furthest: None }
    }

    fn run(&mut self, initial: M::State, visited_count_max: usize) -> SearchResult {
        let mut steps = Vec::new();
        let Some(first) = self.enter(&steps, PlacedSet::default(), initial, None) else {
            return SearchResult::Order;
        };
        steps.push(first);
        while let Some(step) = steps.last_mut() {
            let Some(next) = step.candidates.next() else {
                steps.pop();
                continue;
            };
            let operation = &self.history[self.place(next)];
            let state = M::step(&step.state, operation.client, &operation.call, operation.reply());
            let unanswered = operation.reply().is_none();
            // An unanswered operation that changes nothing need not be placed, and stays open.
            let Some(state) = state.filter(|state| !unanswered || *state != step.state) else { continue };
            let placed = step.placed.with(next);
            if !self.visited.insert((placed.clone(), state.clone())) {
                continue;
            }
            if self.visited.len() > visited_count_max {
                return SearchResult::GivenUp;
            }
            match self.enter(&steps, placed, state, Some(next)) {
                Some(step) => steps.push(step),
                None => return SearchResult::Order,
            }
        }
        SearchResult::NoOrder
    }

    fn place(&self, next: Candidate) -> usize {
        match next {
            Candidate::Answered(number) => self.answered[number as usize],
            Candidate::Unanswered(number) => self.unanswered[number as usize],
        }
    }

    /// The search step for this set of placed operations; `None` when every answered operation is placed.
    fn enter(
        &mut self,
        steps: &[Step<M>],
        placed: PlacedSet,
        state: M::State,
        last: Option<Candidate>,
    ) -> Option<Step<M>> {
        let (stuck, candidates) = self.candidates(&placed)?;
        let returned_at = self.returned_at(stuck);
        let far = (returned_at, steps.len());
        if self.furthest.as_ref().is_none_or(|it| far > (it.returned_at, it.path.len())) {
            let path = steps.iter().filter_map(|step| step.last).chain(last).collect();
            self.furthest = Some(DeepestPoint { returned_at, path, state: state.clone(), stuck });
        }
        Some(Step { placed, state, last, candidates: candidates.into_iter() })
    }

    /// The unplaced operation that returned first, and the candidates to place now: all that were called before that return,
    /// ordered by return time.
    fn candidates(&self, placed: &PlacedSet) -> Option<(u32, Vec<Candidate>)> {
        let (mut open, mut first): (Vec<u32>, Option<u32>) = (Vec::new(), None);
        for number in placed.before..self.answered.len() as u32 {
            if placed.answered(number) {
                continue;
            }
            let called_at = self.history[self.answered[number as usize]].called_at;
            if first.is_some_and(|first| called_at > self.returned_at(first)) {
                break;
            }
            if first.is_none_or(|first| self.returned_at(number) < self.returned_at(first)) {
                first = Some(number);
            }
            open.push(number);
        }
        let first = first?;
        let until = self.returned_at(first);
        open.retain(|number| self.history[self.answered[*number as usize]].called_at <= until);
        open.sort_by_key(|number| self.returned_at(*number));
        let unanswered = (0..self.unanswered.len() as u32)
            .take_while(|number| self.history[self.unanswered[*number as usize]].called_at <= until)
            .filter(|number| placed.unanswered.binary_search(number).is_err());
        let all = open.iter().copied().map(Candidate::Answered).chain(unanswered.map(Candidate::Unanswered));
        Some((first, all.collect()))
    }

    fn returned_at(&self, number: u32) -> u64 {
        self.history[self.answered[number as usize]].returned_at().unwrap_or(u64::MAX)
    }

    /// Why there is no order, after a search that found none.
    fn misfit(&self, key: &M::Key) -> UnplacedOperation {
        let (path, state, stuck) = match &self.furthest {
            Some(it) => (it.path.clone(), it.state.clone(), it.stuck),
            None => (Vec::new(), M::initial(key), 0),
        };
        let misfit = self.answered[stuck as usize];
        let until = self.returned_at(stuck);
        let placed: Vec<usize> = path.iter().map(|next| self.place(*next)).collect();
        let open = self.answered.iter().chain(&self.unanswered).copied();
        let open: Vec<usize> = open
            .filter(|place| {
                *place != misfit && self.history[*place].called_at <= until && !placed.contains(place)
            })
            .collect();
        UnplacedOperation::describe::<M>(self.history, key, placed, &state, misfit, &open)
    }
}
