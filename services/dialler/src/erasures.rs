//! Closes the leads that the key store's erasures cover: after an interrupted request, and in logs from an older backup.

use tonic::Status;
use trunkline_model::vocabulary::{CompanyId, LeadId, Timestamp};
use trunkline_runtime_keys::Erasure;

use crate::port::Port;

/// Applies each erasure once, until the tenure ends.
pub(crate) async fn repeat_recorded(port: Port) {
    let (port, keys) = (&port, &port.context().platform.keys);
    keys.follow_erasures("close erased leads", None, |it| async move { finish(port, &it).await }).await;
}

pub(crate) async fn finish(port: &Port, erasure: &Erasure) -> Result<(), Status> {
    let Ok(company_id) = CompanyId::parse(&erasure.company_id) else { return Ok(()) };
    // The cell that takes the company on repeats its erasures.
    if !port.moves(|it| it.holds(&company_id))? {
        return Ok(());
    }
    let erased_at = Timestamp(erasure.erased_at_ms);
    if erasure.everyone {
        return withdraw_lists(port, company_id, erased_at).await;
    }
    // The reverse of `LeadId::key_id`.
    let names = erasure.contacts.iter().filter_map(|it| it.contact_id.strip_prefix("ctc_led-"));
    let mut lead_ids: Vec<LeadId> = names.filter_map(|it| LeadId::from_name(it).ok()).collect();
    port.read(|index| {
        lead_ids.retain(|it| {
            index.lead_of(&company_id, it).is_ok_and(|it| !it.erased && it.added_at <= erased_at)
        });
    })?;
    if !lead_ids.is_empty() {
        port.run(move |it| lead_ids.iter().for_each(|lead_id| it.erase_lead(lead_id))).await?;
    }
    Ok(())
}

/// Withdraws the company's lists that were opened until a time.
pub(crate) async fn withdraw_lists(
    port: &Port,
    company_id: CompanyId,
    until: Timestamp,
) -> Result<(), Status> {
    port.decide(move |it| {
        let campaigns =
            it.directory.last_company(&company_id, it.now).into_iter().flat_map(|it| &it.campaigns);
        let lists: Vec<_> = campaigns.flat_map(|campaign| it.index().lists(&campaign.campaign_id)).collect();
        lists
            .iter()
            .filter(|list| list.opened_at <= until)
            .try_for_each(|list| it.withdraw_list(&company_id, &list.list_id))
    })
    .await
}
