//! The billing log, written as `services/billing/src/owner.rs` writes it.

use trunkline_billing_rules::{Ledger, Meter, Terms, unwritten};
use trunkline_invariants::History;
use trunkline_model::facts::{BillingFact, Delivered, Outcome};
use trunkline_model::kernel::{Projection, Rng, restored, saved};
use trunkline_model::samples::FactRecorder;
use trunkline_model::vocabulary::{Cell, InputPosition, LogName, Position, Timestamp};

use super::delivery::{Delivery, deliveries};
use crate::business::cluster::append;
use crate::business::planted::Fault;

#[derive(Clone, Default)]
pub struct BillingLog {
    pub terms: Terms,
    pub ledger: Ledger,
    pub records: Vec<(Cell, Delivered<BillingFact>)>,
    pen: FactRecorder,
}

impl BillingLog {
    /// Measures and prices all work. At a restart the billing log goes on, or goes back to a backup from the checkpoint.
    pub fn measure(history: &History, random: &mut Rng, fault: Option<Fault>) -> Self {
        let (mut log, mut meter, mut checkpoint) = (Self::default(), Meter::default(), None);
        let (mut read, mut now) = ([Position(0); 2], Timestamp(0));
        history.directory.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|it| log.terms.fold(it));
        for delivery in deliveries(history, random) {
            let finished = match delivery {
                Delivery::Contacts(nth) => {
                    read[0] = history.contacts[nth].1.position;
                    history.contacts[nth]
                        .1
                        .outcome
                        .facts
                        .iter()
                        .flat_map(|it| meter.fold_contact(it))
                        .collect()
                }
                Delivery::Agents(nth) => {
                    read[1] = history.agents[nth].1.position;
                    meter.fold_agents(&history.agents[nth].1.outcome)
                }
                Delivery::Checkpoint => {
                    checkpoint = Some((saved(&meter), read, random.percent(50).then(|| log.clone())));
                    continue;
                }
                Delivery::Restart => {
                    let (bytes, positions, backup) = checkpoint.take().unwrap();
                    (meter, read, log) = (restored(&bytes).unwrap(), positions, backup.unwrap_or(log));
                    continue;
                }
            };
            for mut work in finished {
                fault.inspect(|it| it.alter_work(&mut work));
                now = now.max(work.ended_at);
                let consumed = [LogName::Contacts, LogName::Agents].into_iter().zip(read);
                let consumed = consumed.map(|(log, position)| InputPosition { log, cell: Cell(0), position });
                log.write("billing/0", now, consumed.collect(), unwritten(&log.terms, &work, &log.ledger));
            }
        }
        log
    }

    pub fn write(
        &mut self,
        lane: &str,
        at: Timestamp,
        consumed: Vec<InputPosition>,
        facts: Vec<BillingFact>,
    ) {
        if !facts.is_empty() {
            let outcome = Outcome { consumed, ..self.pen.outcome(at.0, facts) };
            outcome.facts.iter().for_each(|it| self.ledger.fold(it));
            append(&mut self.records, lane, outcome);
        }
    }
}
