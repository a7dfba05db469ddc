//! From the rows of a campaign's lists to its results.

use trunkline_dialler_api::v1 as pb;
use trunkline_dialler_rules::{LeadTally, ListRecord};

use super::Counts;

/// Each lead leaves the funnel at the first step that it has not reached. Lists whose import is incomplete do not count.
pub(super) fn funnel(lists: &[ListRecord], tallies: &[LeadTally]) -> pb::GetFunnelResponse {
    let [mut no_lead, mut barred, mut untried, mut unreached, mut results] = <[Counts; 5]>::default();
    let mut row_count = 0;
    for list in lists.iter().filter(|it| it.imported_at.is_some()) {
        row_count += list.taken_count + list.merged_count + list.refused_count;
        no_lead.add("merged", list.merged_count);
        no_lead.add("refused", list.refused_count);
        for LeadTally { class, count, .. } in tallies.iter().filter(|it| it.list_id == list.list_id) {
            let closed = class.closed.map(|it| it.as_str()).or(list.withdrawn_at.map(|_| "withdrawn"));
            match closed {
                _ if class.reached => results.add(&class.last_code, *count),
                _ if class.attempted => unreached.add(closed.unwrap_or("to_retry"), *count),
                Some(reason) => barred.add(reason, *count),
                None => untried.add("not_tried", *count),
            }
        }
    }
    let mut count = row_count;
    let steps = [("leads", no_lead), ("callable", barred), ("dialled", untried), ("reached", unreached)].map(
        |(name, losses)| {
            count = count.saturating_sub(losses.sum());
            pb::FunnelStep { name: name.to_owned(), count, losses: losses.listed() }
        },
    );
    pb::GetFunnelResponse { row_count, steps: steps.into(), results: results.listed() }
}
