//! The order in which a reader gets the contacts log and the agents log.

use trunkline_invariants::History;
use trunkline_model::kernel::Rng;

#[derive(Debug, Clone, Copy)]
pub enum Delivery {
    /// The record of the contacts log with this index.
    Contacts(usize),
    Agents(usize),
    /// The reader saves its state.
    Checkpoint,
    /// The reader starts again from its checkpoint, and gets the records after that again.
    Restart,
}

/// Both logs in bursts of any length, each in its own order. Some records come twice.
pub fn deliveries(history: &History, random: &mut Rng) -> Vec<Delivery> {
    let (lens, burst_max) = ([history.contacts.len(), history.agents.len()], random.one_of(&[1, 8, 64]));
    let (mut next, mut checkpoint, mut restarts_left, mut all) = ([0, 0], None, 2, Vec::new());
    while next != lens {
        let log = random.index(2);
        let record = [Delivery::Contacts, Delivery::Agents][log];
        for _ in 0..(1 + random.index(burst_max)).min(lens[log] - next[log]) {
            all.extend(std::iter::repeat_n(record(next[log]), if random.percent(5) { 2 } else { 1 }));
            next[log] += 1;
            if checkpoint.is_none() && restarts_left > 0 && random.percent(2) {
                checkpoint = Some(next);
                all.push(Delivery::Checkpoint);
            } else if let Some(saved) = checkpoint.take_if(|_| random.percent(10)) {
                (next, restarts_left) = (saved, restarts_left - 1);
                all.push(Delivery::Restart);
                break;
            }
        }
    }
    all
}
