//! The report of audio quality by agent and by trunk, and the figures of one leg.

use std::collections::BTreeMap;

use tonic::Status;
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_reporting_api::v1::{
    self as api, AudioQualityRow, GetAudioQualityRequest, GetAudioQualityResponse, MeasuredLeg,
};
use trunkline_reporting_rules::{AudioPeer, AudioRating, AudioTotals, INTERVAL, Mos};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::cells::{BookQuery, Emit, QueryContext, QueryRow, period_args};
use super::report::EVER;
use super::{ReportingApi, unreadable};
use crate::rows::{RowError, party_word};
use crate::store::AudioRow;

/// The longest period: a quarter of a year.
const PERIOD_MAX: Millis = Millis(93 * 86_400_000);

impl ReportingApi {
    pub(super) fn audio_quality(
        &self,
        request: &GetAudioQualityRequest,
    ) -> Result<GetAudioQualityResponse, Status> {
        let to_ms = if request.to_ms == 0 { self.clock.now().0 + 1 } else { request.to_ms };
        let ordered = 0 < request.from_ms && request.from_ms < to_ms && to_ms < EVER;
        if !ordered || to_ms - request.from_ms > PERIOD_MAX.0 {
            let message = "from_ms must be before to_ms, and at most 93 days before it";
            return Err(status_of(RejectionKind::InvalidArgument, "MALFORMED_PERIOD", message));
        }
        let (from, to) = (Timestamp(request.from_ms).floor_to(INTERVAL), Timestamp(to_ms));
        let mut sums: BTreeMap<AudioPeer, AudioTotals> = BTreeMap::new();
        let (cells, args) = (self.all_cells(), period_args((from, to)));
        let read: Vec<_> = cells.chunks(1).map(|it| self.rows(it, &AUDIO_QUALITY, &args)).collect();
        if let Some(Err(status)) = read.first().filter(|_| read.iter().all(Result::is_err)) {
            return Err(status.clone());
        }
        let partial = read.iter().any(Result::is_err);
        read.into_iter()
            .flatten()
            .flatten()
            .for_each(|(peer, totals)| sums.entry(peer).or_default().merge(&totals));
        let mut sums: Vec<_> = sums.into_iter().collect();
        sums.sort_by_key(|(_, totals)| totals.mean_mos().unwrap_or(Mos(u32::MAX)));
        let mut answer = GetAudioQualityResponse { partial, ..GetAudioQualityResponse::default() };
        for (peer, totals) in sums {
            let row = row(&totals);
            match peer {
                AudioPeer::Agent(id) => {
                    answer.agents.push(AudioQualityRow { agent_id: id.to_string(), ..row })
                }
                AudioPeer::Trunk(id) => {
                    answer.trunks.push(AudioQualityRow { trunk_id: text(id.as_ref()), ..row })
                }
            }
        }
        Ok(answer)
    }
}

pub(super) const AUDIO_QUALITY: BookQuery<(AudioPeer, AudioTotals)> =
    BookQuery(api::CellQuery::AudioQuality, totals);

fn totals(cell: QueryContext<'_>, emit: Emit<'_, (AudioPeer, AudioTotals)>) -> Result<(), Status> {
    let ((from, to), book) = (cell.period(), cell.book.lock());
    let (past, _) = book.whole().map_err(|error| unreadable(&error))?;
    let mut sums: BTreeMap<AudioPeer, AudioTotals> = BTreeMap::new();
    for ((_, peer), totals) in
        book.unstored_audio(past.as_ref()).filter(|((at, _), _)| (from..to).contains(at))
    {
        sums.entry(peer.clone()).or_default().merge(totals);
    }
    drop(book);
    if let Some(past) = past {
        past.add_audio_quality((from, to), &mut sums).map_err(|error| unreadable(&error))?;
    }
    sums.into_iter().try_for_each(emit)
}

impl QueryRow for (AudioPeer, AudioTotals) {
    type Wire = AudioRow;

    fn into_wire(self) -> AudioRow {
        AudioRow::new(&self.0, &self.1)
    }

    fn from_wire(row: AudioRow) -> Result<Self, RowError> {
        row.into_totals()
    }
}

/// The leg that a fact measures. `None` for every other fact.
pub fn measured_leg(fact: &ContactFact) -> Option<MeasuredLeg> {
    let ContactFact::LegMeasured { leg_id, party, agent_id, trunk_id, quality, .. } = fact else {
        return None;
    };
    Some(MeasuredLeg {
        leg_id: leg_id.to_string(),
        party: party_word(*party).to_owned(),
        agent_id: text(agent_id.as_ref()),
        trunk_id: text(trunk_id.as_ref()),
        codec: quality.codec.clone(),
        encrypted: quality.encrypted,
        quality: Some(figures(&AudioTotals::of_leg(quality))),
    })
}

fn row(totals: &AudioTotals) -> AudioQualityRow {
    let worst = totals.worst.as_ref();
    AudioQualityRow {
        leg_count: totals.leg_count,
        poor_leg_count: totals.poor_leg_count,
        quality: Some(figures(totals)),
        worst_contact_id: text(worst.map(|it| &it.contact_id)),
        worst_company_id: text(worst.and_then(|it| it.company_id.as_ref())),
        worst_mos_hundredths: worst.map_or(0, |it| it.mos.0),
        ..AudioQualityRow::default()
    }
}

fn figures(totals: &AudioTotals) -> api::AudioQuality {
    let rating = match totals.mean_mos().map(Mos::rating) {
        None => api::AudioRating::Unspecified,
        Some(AudioRating::Good) => api::AudioRating::Good,
        Some(AudioRating::Fair) => api::AudioRating::Fair,
        Some(AudioRating::Poor) => api::AudioRating::Poor,
    };
    let [inbound_loss_basis_points, outbound_loss_basis_points] = totals.loss_basis_points();
    api::AudioQuality {
        duration_ms: totals.duration_ms.0,
        mos_hundredths: totals.mean_mos().map(|it| it.0),
        rating: rating.into(),
        inbound_loss_basis_points,
        outbound_loss_basis_points,
        peak_loss_basis_points: totals.peak_loss_basis_points,
        jitter_ms: totals.mean_jitter().0,
        round_trip_ms: totals.mean_round_trip().map(|it| it.0),
    }
}

fn text(id: Option<&impl ToString>) -> String {
    id.map(ToString::to_string).unwrap_or_default()
}
