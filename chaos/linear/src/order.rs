//! Checks that the Raft indexes in the answers agree with real time.
//!
//! The checker of linearizability takes each key alone. It cannot see an answer that shows the whole group at an older
//! index than an earlier answer did. This check covers all keys: an operation that was called after another had
//! returned must have the higher index.

use crate::history::{Index, Operation};

/// Two operations, as history indexes, whose Raft indexes contradict the order in which clients saw them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Contradiction {
    /// It had returned before the other was called.
    pub earlier: usize,
    /// Its reply has a Raft index that is too low.
    pub later: usize,
}

/// The first contradiction, by the time of the later call; `None` when there is none.
pub fn contradiction<K, C, R>(history: &[Operation<K, C, R>]) -> Option<Contradiction> {
    let told = |place: &usize| history[*place].index.is_some();
    let mut called: Vec<usize> = (0..history.len()).filter(told).collect();
    let mut returned = called.clone();
    called.sort_by_key(|place| history[*place].called_at);
    returned.retain(|place| history[*place].returned_at().is_some());
    returned.sort_by_key(|place| history[*place].returned_at());
    let mut returned = returned.into_iter().peekable();
    // The highest Raft index seen so far.
    let mut highest: Option<(u64, usize)> = None;
    for later in called {
        let before = |place: &usize| history[*place].returned_at() < Some(history[later].called_at);
        while let Some(earlier) = returned.next_if(before) {
            let index = history[earlier].index.map_or(0, number);
            if highest.is_none_or(|(highest, _)| index > highest) {
                highest = Some((index, earlier));
            }
        }
        let Some((highest, earlier)) = highest else { continue };
        let wrong = match history[later].index {
            // An entry proposed after an index was returned must have a higher index.
            Some(Index::Entry(index)) => index <= highest,
            Some(Index::Through(index)) => index < highest,
            None => false,
        };
        if wrong {
            return Some(Contradiction { earlier, later });
        }
    }
    None
}

fn number(index: Index) -> u64 {
    match index {
        Index::Entry(index) | Index::Through(index) => index,
    }
}
