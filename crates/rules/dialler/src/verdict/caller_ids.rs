//! Which caller id a lead sees.

use trunkline_model::facts::campaigns::PooledCallerId;
use trunkline_model::vocabulary::PhoneNumber;

use super::PlaceRules;
use crate::fold::short_name;

/// Those of a campaign's caller ids that the rule sets of a lead allow. The choice among them needs the called number in the clear.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallerIds {
    own: Option<PhoneNumber>,
    pool: Vec<PooledCallerId>,
}

impl CallerIds {
    /// The pool's number with the longest matching prefix, or else the campaign's own, or else any of the pool.
    ///
    /// Numbers that fit equally share the leads by rendezvous hashing. So a person sees the same one in every attempt, also when
    /// another leaves the pool.
    pub fn shown_to(&self, called: &str) -> Option<&PhoneNumber> {
        let fit = |it: &PooledCallerId| {
            it.prefixes.iter().filter(|it| called.starts_with(*it)).map(String::len).max()
        };
        let best = self.pool.iter().filter_map(fit).max();
        self.own.as_ref().filter(|_| best.is_none()).or_else(|| {
            let fitting = self.pool.iter().filter(|it| fit(it) == best).map(|it| &it.number);
            fitting.max_by_key(|it| short_name(&format!("{} {called}", it.reveal())))
        })
    }
}

impl PlaceRules<'_> {
    pub(super) fn allows_caller_id(&self, number: &PhoneNumber) -> bool {
        let mut ranges = self.rule_sets.iter().map(|it| &it.prefixes).filter(|it| !it.is_empty());
        ranges.all(|prefixes| prefixes.iter().any(|it| number.reveal().starts_with(it)))
    }

    pub fn caller_ids(&self) -> CallerIds {
        let campaign = self.subject.campaign;
        CallerIds {
            own: campaign.caller_id.clone().filter(|it| self.allows_caller_id(it)),
            pool: campaign
                .caller_id_pool
                .iter()
                .filter(|it| self.allows_caller_id(&it.number))
                .cloned()
                .collect(),
        }
    }
}
