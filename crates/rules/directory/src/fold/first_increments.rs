//! Agreed contract versions whose first increment is 1 s, because their document gave none and that was the default.

use crate::{DesiredState, Directory, Problem, span_text};
use trunkline_model::vocabulary::Millis;

const FORMER_DEFAULT: Millis = Millis::from_secs(1);

impl DesiredState {
    /// Gives such versions their agreed first increment, so that their document still applies. Returns a notice for each
    /// time price that no later version replaces.
    pub fn keep_first_increments(&mut self, directory: &Directory) -> Vec<Problem> {
        let listed = self.contracts.iter().map(|it| &it.wanted.contract);
        let listed: Vec<_> = listed.map(|it| (it.contract_id.clone(), it.version)).collect();
        let mut notices = Vec::new();
        for placed in &mut self.contracts {
            let (contract, implied) = (&mut placed.wanted.contract, &placed.wanted.implied_first_increments);
            let (contract_id, version) = (&contract.contract_id, contract.version);
            let known = directory.contract_version(contract_id, version).and_then(|it| it.tariff.as_ref());
            let Some((known, tariff)) = known.zip(contract.tariff.as_mut()) else { continue };
            let replaced = listed.iter().any(|(id, later)| id == contract_id && *later > version);
            for (nth, (price, agreed)) in tariff.prices.iter_mut().zip(&known.prices).enumerate() {
                let differs =
                    agreed.steps.first_ms == FORMER_DEFAULT && price.steps.first_ms != FORMER_DEFAULT;
                if !differs || !implied.contains(&price.name) {
                    continue;
                }
                price.steps.first_ms = FORMER_DEFAULT;
                if replaced || !price.measure.timed() {
                    continue;
                }
                let step = price.steps.next_ms;
                let [second, third] = [step, step + step].map(|it| span_text(FORMER_DEFAULT + it));
                let reason = format!(
                    "version {version} of {contract_id} was agreed with a first increment of 1s and keeps it: `{}` bills \
                     1s, {second}, {third} and so on. Add version {} to bill in steps of {}, or write \
                     `first_increment: 1s` to confirm it",
                    price.name,
                    version + 1,
                    span_text(step)
                );
                notices.push(Problem {
                    path: format!("{}.prices[{nth}].increment", placed.path),
                    reason,
                    other: None,
                });
            }
        }
        notices
    }
}
