//! The audio quality of legs in the store, by quarter-hour and peer.
//!
//! A store of an earlier release lacks the table and needs no rebuild, because that release could not read `LegMeasured`.

use std::collections::BTreeMap;

use prost::Message;
use redb::{ReadableTable, TableDefinition, TableError, WriteTransaction};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, Millis, Timestamp, TrunkId};
use trunkline_reporting_rules::{AudioPeer, AudioTotals, Mos, Quotient, WorstLeg};

use super::{DatabaseError, StoreSnapshot, bad_row, failed};
use crate::rows::{RowError, seal, unseal};

/// Totals by the start of their quarter-hour and their peer.
pub type AudioQuarters = BTreeMap<(Timestamp, AudioPeer), AudioTotals>;

/// The peer is the id of an agent or a trunk, or empty.
pub(super) const AUDIO_QUALITY: TableDefinition<(i64, &str), &[u8]> = TableDefinition::new("audio_quality");

#[derive(Clone, PartialEq, Message)]
pub struct AudioRow {
    #[prost(uint64, tag = "1")]
    leg_count: u64,
    #[prost(uint64, tag = "2")]
    poor_leg_count: u64,
    #[prost(int64, tag = "3")]
    duration_ms: i64,
    /// Numerator and denominator of MOS, inbound loss, outbound loss, jitter and round trip.
    #[prost(uint64, repeated, tag = "4")]
    quotients: Vec<u64>,
    #[prost(uint32, tag = "5")]
    peak_loss_basis_points: u32,
    #[prost(uint32, tag = "6")]
    worst_mos: u32,
    #[prost(string, optional, tag = "7")]
    worst_contact_id: Option<String>,
    #[prost(string, optional, tag = "8")]
    worst_company_id: Option<String>,
    /// Only between processes; the store has it in the key.
    #[prost(string, tag = "9")]
    peer: String,
}

impl AudioRow {
    pub fn new(peer: &AudioPeer, totals: &AudioTotals) -> Self {
        Self { peer: key_of(peer).to_owned(), ..encode(totals) }
    }

    pub fn into_totals(self) -> Result<(AudioPeer, AudioTotals), RowError> {
        Ok((peer_of(&self.peer), decode(self)?))
    }
}

fn encode(it: &AudioTotals) -> AudioRow {
    let quotients = [it.mos, it.inbound_loss, it.outbound_loss, it.jitter, it.round_trip];
    let worst = it.worst.as_ref();
    AudioRow {
        leg_count: it.leg_count,
        poor_leg_count: it.poor_leg_count,
        duration_ms: it.duration_ms.0,
        quotients: quotients.iter().flat_map(|it| [it.numerator, it.denominator]).collect(),
        peak_loss_basis_points: it.peak_loss_basis_points,
        worst_mos: worst.map_or(0, |it| it.mos.0),
        worst_contact_id: worst.map(|it| it.contact_id.to_string()),
        worst_company_id: worst.and_then(|it| it.company_id.as_ref()).map(ToString::to_string),
        peer: String::new(),
    }
}

fn decode(row: AudioRow) -> Result<AudioTotals, RowError> {
    let numbers: [u64; 10] = row.quotients.try_into().map_err(|_| RowError::Field("quotients"))?;
    let [mos, inbound_loss, outbound_loss, jitter, round_trip] =
        [0, 2, 4, 6, 8].map(|at| Quotient { numerator: numbers[at], denominator: numbers[at + 1] });
    let contact_id = row.worst_contact_id.as_deref().map(ContactId::parse).transpose()?;
    let company_id = row.worst_company_id.as_deref().map(CompanyId::parse).transpose()?;
    Ok(AudioTotals {
        leg_count: row.leg_count,
        poor_leg_count: row.poor_leg_count,
        duration_ms: Millis(row.duration_ms),
        mos,
        inbound_loss,
        outbound_loss,
        peak_loss_basis_points: row.peak_loss_basis_points,
        jitter,
        round_trip,
        worst: contact_id.map(|contact_id| WorstLeg { mos: Mos(row.worst_mos), contact_id, company_id }),
    })
}

fn key_of(peer: &AudioPeer) -> &str {
    match peer {
        AudioPeer::Agent(agent_id) => agent_id.as_str(),
        AudioPeer::Trunk(trunk_id) => trunk_id.as_ref().map_or("", TrunkId::as_str),
    }
}

fn peer_of(key: &str) -> AudioPeer {
    AgentId::parse(key).map_or_else(|_| AudioPeer::Trunk(TrunkId::parse(key).ok()), AudioPeer::Agent)
}

pub(super) fn add(write: &WriteTransaction, quarters: &AudioQuarters) -> Result<(), DatabaseError> {
    let mut table = write.open_table(AUDIO_QUALITY).map_err(failed("write"))?;
    for ((at, peer), added) in quarters {
        let key = (at.0, key_of(peer));
        let stored = table.get(key).map_err(failed("read"))?.map(|it| unseal(it.value()).and_then(decode));
        let mut totals = stored.transpose().map_err(bad_row("audio quality"))?.unwrap_or_default();
        totals.merge(added);
        table.insert(key, seal(&encode(&totals)).as_slice()).map_err(failed("write"))?;
    }
    Ok(())
}

impl StoreSnapshot {
    /// Adds the totals of the quarter-hours that begin in `from..to` to `sums`.
    pub fn add_audio_quality(
        &self,
        (from, to): (Timestamp, Timestamp),
        sums: &mut BTreeMap<AudioPeer, AudioTotals>,
    ) -> Result<(), DatabaseError> {
        let table = match self.read.open_table(AUDIO_QUALITY) {
            Err(TableError::TableDoesNotExist(_)) => return Ok(()),
            table => table.map_err(failed("read"))?,
        };
        for entry in table.range((from.0, "")..(to.0, "")).map_err(failed("read"))? {
            let (key, row) = entry.map_err(failed("read"))?;
            let totals =
                self.noted(unseal(row.value()).and_then(decode).map_err(bad_row("audio quality")))?;
            sums.entry(peer_of(key.value().1)).or_default().merge(&totals);
        }
        Ok(())
    }
}
