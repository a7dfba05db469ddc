//! A person's export and erasure, for reporting. Reporting destroys the keys.

use serde_json::{Map, Value, json};
use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as api;
use trunkline_dialler_api::v1::lead_data_service_server::LeadDataService;
use trunkline_dialler_rules::{
    Consent, LeadRecord, LeadValues, RefusedRow, Suppression, stored_digests, suppression_key_id,
};
use trunkline_model::facts::campaigns::SuppressionScope;
use trunkline_model::vocabulary::{CampaignId, CompanyId, LeadId, Timestamp};

use super::explain::attempts;
use super::leads::address;
use super::{DiallerApi, lead_rows};
use crate::erasures::withdraw_lists;
use crate::port::Port;

/// From this many addresses on, those of further leads are not named. It is more than a search lists.
const LISTED_COUNT_MAX: usize = 1_000;

#[derive(Default)]
struct PersonalRecords {
    leads: Vec<LeadRecord>,
    refused_rows: Vec<RefusedRow>,
    consents: Vec<Consent>,
    suppressions: Vec<Suppression>,
    lifted: Vec<Suppression>,
}

/// What is stored under a number, an e-mail address or a client's key.
async fn find(port: &Port, company_id: &CompanyId, typed: &str) -> Result<PersonalRecords, Status> {
    if !port.context().platform.keys.is_configured() {
        return Ok(PersonalRecords::default());
    }
    let sign = address("address", typed).unwrap_or_else(|_| format!("key:{}", typed.trim()));
    let digests = stored_digests(&sign, &port.keys(company_id).await?);
    port.read(|index| PersonalRecords {
        leads: digests.iter().flat_map(|it| index.personal_leads(it)).collect(),
        lifted: digests.iter().flat_map(|it| index.lifted_entries(it)).collect(),
        refused_rows: index.refused_rows(&digests[0]),
        consents: digests.iter().flat_map(|it| index.consents(it)).collect(),
        suppressions: digests.iter().flat_map(|it| index.entries_of(company_id, it)).collect(),
    })
}

/// Adds the person's part of a lead to an answer, and returns it for the export.
async fn describe(
    port: &Port,
    lead: &LeadRecord,
    wanted: &str,
    answer: &mut api::ExportLeadsResponse,
) -> Result<Value, Status> {
    let mut rows = vec![lead_rows::open(port, &lead.list_id, lead.line_number).await?];
    let lines = port.read(|index| index.merged_rows(&lead.lead_id))?;
    for (list_id, line_number) in &lines {
        rows.push(lead_rows::open(port, list_id, *line_number).await?);
    }
    let state = lead.state();
    let (of_strangers, of_lead): (Vec<_>, Vec<_>) =
        lead.numbers.iter().cloned().partition(|it| state.is_strangers(&it.digest));
    let strangers = port.numbers(&of_strangers).await?;
    if strangers.iter().any(|it| it == wanted) {
        // The rows are another person's, but an erasure of the number has to take them.
        answer.other_rows.extend(rows.into_iter().map(|it| it.name));
        return Ok(describe_bare(&lead.lead_id, &lead.campaign_id, LeadValues::default(), "wrongPerson"));
    }
    // A cell without `+` or `@` is left out: any number would pass for a telephone number.
    let cells = rows.iter().flat_map(|it| &it.values.0).map(|(_, text)| text.trim());
    let cells = cells.filter(|it| it.starts_with('+') || it.contains('@'));
    let mut addresses: Vec<String> =
        cells.filter_map(|it| address("cell", it).ok()).filter(|it| !strangers.contains(it)).collect();

    // The client's key says that all rows are one person's.
    let keyed = lead.numbers.iter().all(|it| it.digest != lead.person_digest);
    let whole = keyed || !rows.iter().any(|it| it.has(wanted));
    let (own, others): (Vec<_>, Vec<_>) = rows.into_iter().partition(|it| whole || it.has(wanted));
    let (mut numbers, mut digests) = (Vec::new(), Vec::new());
    for it in &of_lead {
        let number = port.open(&it.sealed).await?;
        if others.is_empty() || own.iter().any(|row| row.has(&number)) {
            digests.push(&it.digest);
            numbers.extend(Some(number.clone()).filter(|it| !it.is_empty()));
        }
        addresses.extend(Some(number).filter(|it| !it.is_empty()));
    }
    let mut attempts = port.read(|index| attempts(index, lead, port.context().platform.clock.now()))?;
    attempts.retain(|it| digests.contains(&&it.number_digest));

    answer.contact_ids.extend(attempts.iter().map(|it| it.attempt_id.contact_id().to_string()));
    if answer.addresses.len() < LISTED_COUNT_MAX {
        answer.addresses.extend(addresses);
    }
    if answer.name.is_empty() {
        answer.name = own[0].values.name();
    }
    if !lines.is_empty() {
        answer.own_rows.extend(own.iter().map(|it| it.name.clone()));
        answer.other_rows.extend(others.into_iter().map(|it| it.name));
    }
    let mut cells = own.into_iter().map(|it| cells_json(it.values));
    let attempts = attempts.into_iter().map(|it| {
        json!({"at": it.permitted_at.to_string(), "outcome": it.settlement.map(|it| it.outcome.as_str())})
    });
    Ok(json!({
        "leadId": lead.lead_id.as_str(),
        "campaignId": lead.campaign_id.as_str(),
        "numbers": numbers,
        "cells": cells.next(),
        "mergedRows": cells.collect::<Vec<_>>(),
        "regions": lead.place.regions,
        "timeZones": lead.place.zones.keys().collect::<Vec<_>>(),
        "attempts": attempts.collect::<Vec<_>>(),
    }))
}

/// It has the keys of a lead, which programs expect of every entry.
fn describe_bare(lead_id: &LeadId, campaign_id: &CampaignId, values: LeadValues, flag: &str) -> Value {
    json!({
        "leadId": lead_id.as_str(),
        "campaignId": campaign_id.as_str(),
        "numbers": [],
        "cells": cells_json(values),
        "mergedRows": [],
        "regions": [],
        "timeZones": [],
        "attempts": [],
        flag: true,
    })
}

fn cells_json(values: LeadValues) -> Map<String, Value> {
    values.0.into_iter().map(|(column, text)| (column, text.into())).collect()
}

fn sealed(lead_id: &LeadId, first_at: Timestamp, last_at: Timestamp) -> api::SealedLeadData {
    api::SealedLeadData {
        key_id: lead_id.key_id().to_string(),
        first_at_ms: first_at.0,
        last_at_ms: last_at.0,
    }
}

#[tonic::async_trait]
impl LeadDataService for DiallerApi {
    async fn export_leads(
        &self,
        request: Request<api::ExportLeadsRequest>,
    ) -> Result<Response<api::ExportLeadsResponse>, Status> {
        let it = request.into_inner();
        let (port, company_id) = self.company(&it.company_id)?;
        let PersonalRecords { leads, refused_rows, consents, suppressions, lifted } =
            find(&port, &company_id, &it.address).await?;
        let (mut answer, mut exported) = (api::ExportLeadsResponse::default(), Vec::new());
        let wanted = address("address", &it.address).unwrap_or_else(|_| it.address.trim().to_owned());
        for lead in &leads {
            answer.sealed.push(sealed(&lead.lead_id, lead.added_at, lead.merged_at));
            let described = Box::pin(describe(&port, lead, &wanted, &mut answer)).await?;
            exported.extend((!it.without_content).then_some(described));
        }
        for row in &refused_rows {
            let values = lead_rows::open(&port, &row.list_id, row.line_number).await?.values;
            if !values.0.is_empty() {
                answer.sealed.push(sealed(&row.lead_id, row.added_at, row.added_at));
                exported.push(describe_bare(&row.lead_id, &row.campaign_id, values, "refused"));
            }
        }
        answer.lead_count = u32::try_from(answer.sealed.len()).unwrap_or(u32::MAX);
        for it in suppressions.iter().chain(&lifted) {
            // An entry whose number is erased already is nothing to erase.
            if !port.open(&it.sealed_number).await?.is_empty() {
                answer.sealed.push(sealed(
                    &suppression_key_id(&it.number_digest),
                    it.suppressed_at,
                    it.suppressed_at,
                ));
            }
        }
        let (mut do_not_call, mut others) = (Value::Null, Vec::new());
        for it in suppressions {
            let (number, at) = (port.open(&it.sealed_number).await?, it.suppressed_at);
            let mut entry = json!({"number": number, "at": at.to_string(), "source": it.source.as_str()});
            if it.scope == SuppressionScope::Company {
                do_not_call = entry;
            } else {
                entry["list"] = it.scope.as_str().into();
                others.push(entry);
            }
        }
        if !consents.is_empty() || !do_not_call.is_null() || !others.is_empty() {
            let consent = |it: &Consent| json!({"givenAt": it.given_at.to_string(), "granted": it.granted, "proof": it.proof});
            let consents: Vec<Value> = consents.iter().map(consent).collect();
            answer.number_json =
                json!({"consents": consents, "doNotCall": do_not_call, "otherDoNotCall": others}).to_string();
        }
        if !it.without_content {
            answer.json = Value::Array(exported).to_string();
        }
        Ok(Response::new(answer))
    }

    async fn erase_leads(
        &self,
        request: Request<api::EraseLeadsRequest>,
    ) -> Result<Response<api::EraseLeadsResponse>, Status> {
        let it = request.into_inner();
        let (port, company_id) = self.company(&it.company_id)?;
        if it.everyone {
            withdraw_lists(&port, company_id, Timestamp(i64::MAX)).await?;
        } else {
            let leads = find(&port, &company_id, &it.address).await?.leads;
            port.run(move |it| leads.iter().for_each(|lead| it.erase_lead(&lead.lead_id))).await?;
        }
        Ok(Response::new(api::EraseLeadsResponse {}))
    }
}
