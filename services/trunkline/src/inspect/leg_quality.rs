//! The audio quality of a contact's legs, as `trunkline contact` prints it.

use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{ContactId, Party};
use trunkline_reporting_rules::AudioTotals;

use crate::table;

pub(super) struct MeasuredLeg {
    party: &'static str,
    /// The agent or the trunk.
    peer: Option<String>,
    codec: String,
    totals: AudioTotals,
}

impl MeasuredLeg {
    /// `None` unless the fact measures a leg of this contact.
    pub(super) fn of(fact: &ContactFact, wanted: &ContactId) -> Option<Self> {
        let ContactFact::LegMeasured { contact_id, party, agent_id, trunk_id, quality, .. } = fact else {
            return None;
        };
        (contact_id == wanted).then(|| Self {
            party: match party {
                Party::Caller => "caller",
                Party::Agent => "agent",
                Party::Outside | Party::System => "external",
            },
            peer: agent_id
                .as_ref()
                .map(ToString::to_string)
                .or_else(|| trunk_id.as_ref().map(ToString::to_string)),
            codec: quality.codec.clone(),
            totals: AudioTotals::of_leg(quality),
        })
    }

    pub(super) fn json(&self) -> serde_json::Value {
        let [inbound, outbound] = self.totals.loss_basis_points();
        serde_json::json!({
            "party": self.party, "peer": self.peer, "codec": self.codec, "mos_hundredths": self.totals.mean_mos().map(|it| it.0),
            "inbound_loss_basis_points": inbound, "outbound_loss_basis_points": outbound,
            "jitter_ms": self.totals.mean_jitter().0, "round_trip_ms": self.totals.mean_round_trip().map(|it| it.0),
        })
    }

    fn row(&self) -> Vec<String> {
        let known = |text: Option<String>| text.unwrap_or_else(|| "-".to_owned());
        let hundredths = |value: Option<u32>| known(value.map(|it| format!("{}.{:02}", it / 100, it % 100)));
        let [inbound, outbound] = self.totals.loss_basis_points().map(hundredths);
        vec![
            self.party.to_owned(),
            known(self.peer.clone()),
            self.codec.clone(),
            hundredths(self.totals.mean_mos().map(|it| it.0)),
            inbound,
            outbound,
            self.totals.mean_jitter().0.to_string(),
            known(self.totals.mean_round_trip().map(|it| it.0.to_string())),
        ]
    }
}

/// Prints nothing for a contact without audio.
pub(super) fn print(legs: &[MeasuredLeg]) {
    if !legs.is_empty() {
        let rows: Vec<Vec<String>> = legs.iter().map(MeasuredLeg::row).collect();
        let head = [
            "leg",
            "agent or trunk",
            "codec",
            "MOS",
            "loss in %",
            "loss out %",
            "jitter ms",
            "round trip ms",
        ];
        print!("{}", table::render(&head, &rows));
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::LegQuality;
    use trunkline_model::samples::id;

    use super::*;

    #[test]
    fn a_row_has_the_figures_of_its_leg_and_a_dash_for_what_is_unknown() {
        let fact = ContactFact::LegMeasured {
            contact_id: id("ctc_1"),
            company_id: None,
            leg_id: id("leg_1"),
            party: Party::Caller,
            agent_id: None,
            trunk_id: Some(id("trk_main")),
            quality: LegQuality {
                codec: "G722".to_owned(),
                inbound_expected_count: 1_000,
                inbound_lost_count: 5,
                ..LegQuality::default()
            },
        };
        assert_eq!(
            MeasuredLeg::of(&fact, &id("ctc_1")).unwrap().row().join(" "),
            "caller trk_main G722 4.35 0.50 - 0 -"
        );
        assert!(MeasuredLeg::of(&fact, &id("ctc_2")).is_none());
    }
}
