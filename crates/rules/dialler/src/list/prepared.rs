//! The digests and sealed texts of a row, made ahead of the owner's decision, which is what limits the speed of an import.

use trunkline_model::vocabulary::{LeadId, ListId, Timestamp};

use super::NewRow;
use crate::LeadKeys;
use crate::fold::short_name;
use crate::values::join_cells;

const DAY_MS: i64 = 86_400_000;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PreparedTexts {
    digests: Vec<(String, String)>,
    /// The lead and the day whose key has sealed them. A row that joins another lead is sealed again.
    sealed_for: Option<(LeadId, i64)>,
    sealed: Vec<(String, String)>,
}

impl NewRow {
    /// The id of its lead, unless it joins another.
    pub(crate) fn own_id(&self, list_id: &ListId) -> LeadId {
        if let Some((lead_id, _)) = &self.prepared.sealed_for {
            return lead_id.clone();
        }
        LeadId::from_name(&format!("{}-{:07}", short_name(list_id.as_str()), self.line_number))
            .expect("hex and a number are an id")
    }

    /// Does the cryptography that the row needs as a new lead.
    pub fn prepare(mut self, list_id: &ListId, at: Timestamp, keys: &dyn LeadKeys) -> Self {
        let (lead_id, key) = (self.own_id(list_id), self.lead.as_ref().ok().and_then(|it| it.key_text()));
        let numbers = self.addresses.iter().filter(|it| !it.contains('@')).cloned();
        let texts: Vec<String> = numbers.chain([join_cells(&self.cells)]).collect();
        self.prepared = PreparedTexts {
            digests: self.addresses.iter().cloned().chain(key).map(|it| (keys.digest(&it), it)).collect(),
            sealed: keys.seal_all(&lead_id, at, &texts).into_iter().zip(texts).collect(),
            sealed_for: Some((lead_id, at.0 / DAY_MS)),
        };
        self
    }
}

/// Answers from what is prepared, or else by the keys.
pub(crate) struct PreparedKeys<'a>(pub &'a PreparedTexts, pub &'a dyn LeadKeys);

fn made_of(results: &[(String, String)], text: &str) -> Option<String> {
    results.iter().find(|it| it.1 == text).map(|it| it.0.clone())
}

impl LeadKeys for PreparedKeys<'_> {
    fn digest(&self, text: &str) -> String {
        made_of(&self.0.digests, text).unwrap_or_else(|| self.1.digest(text))
    }

    fn seal(&self, lead_id: &LeadId, at: Timestamp, text: &str) -> String {
        let fits = self.0.sealed_for.as_ref().is_some_and(|it| it.0 == *lead_id && it.1 == at.0 / DAY_MS);
        made_of(&self.0.sealed, text).filter(|_| fits).unwrap_or_else(|| self.1.seal(lead_id, at, text))
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::id;

    use super::*;
    use crate::list::ListedLead;

    /// Answers with its name.
    struct NamedKeys(&'static str);

    impl LeadKeys for NamedKeys {
        fn digest(&self, _: &str) -> String {
            self.0.to_owned()
        }

        fn seal(&self, _: &LeadId, _: Timestamp, _: &str) -> String {
            self.0.to_owned()
        }
    }

    #[test]
    fn a_text_is_sealed_again_for_another_lead_or_day_so_that_its_erasure_reaches_it() {
        let (number, list_id) = ("+493023125100", id("lst_a"));
        let row = NewRow { addresses: vec![number.to_owned()], ..NewRow::of(1, Ok(ListedLead::default())) };
        let row = row.prepare(&list_id, Timestamp(1), &NamedKeys("ahead"));
        let (keys, own) = (PreparedKeys(&row.prepared, &NamedKeys("now")), row.own_id(&list_id));
        let sealed = [(&own, DAY_MS - 1), (&own, DAY_MS), (&id("led_other"), 1)]
            .map(|(it, at)| keys.seal(it, Timestamp(at), number));
        assert_eq!(sealed, ["ahead", "now", "now"]);
        assert_eq!([keys.digest(number), keys.digest("key:1")], ["ahead", "now"]);
    }
}
