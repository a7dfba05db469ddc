//! A person's export and erasure, for reporting. Reporting destroys the keys.

use serde_json::{Map, Value, json};
use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as api;
use trunkline_dialler_api::v1::lead_data_service_server::LeadDataService;
use trunkline_dialler_rules::{Consent, LeadKeys as _, LeadRecord, Suppression, suppression_key_id};
use trunkline_model::vocabulary::{CompanyId, LeadId, Timestamp};

use super::DiallerApi;
use super::explain::{attempts, lead_view};
use super::leads::address;
use crate::erasures::withdraw_lists;
use crate::port::Port;

/// The leads, the consents and the do-not-call entry of a number, an e-mail address or a client's key.
async fn find(
    port: &Port,
    company_id: &CompanyId,
    typed: &str,
) -> Result<(Vec<LeadRecord>, Vec<Consent>, Option<Suppression>), Status> {
    if !port.context().platform.keys.is_configured() {
        return Ok((Vec::new(), Vec::new(), None));
    }
    let sign = address("address", typed).unwrap_or_else(|_| format!("key:{}", typed.trim()));
    let digest = port.keys(company_id).await?.digest(&sign);
    port.read(|index| {
        (index.personal_leads(&digest), index.consents(&digest), index.suppression(company_id, &digest))
    })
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
        let ((leads, consents, suppression), now) =
            (find(&port, &company_id, &it.address).await?, self.context.platform.clock.now());
        let (mut answer, mut exported) = (api::ExportLeadsResponse::default(), Vec::new());
        for lead in &leads {
            let view = lead_view(&port, lead, now).await?;
            let cells: Map<String, Value> =
                view.cells.into_iter().map(|it| (it.column, it.text.into())).collect();
            let attempts = port.read(|index| attempts(index, lead, now))?.into_iter().map(|it| {
                json!({"at": it.permitted_at.to_string(), "outcome": it.settlement.map(|it| it.outcome.as_str())})
            });
            exported.push(json!({
                "leadId": view.lead_id,
                "campaignId": view.campaign_id,
                "numbers": view.numbers,
                "cells": cells,
                "regions": view.regions,
                "timeZones": view.time_zones,
                "attempts": attempts.collect::<Vec<_>>(),
            }));
            answer.sealed.push(sealed(&lead.lead_id, lead.added_at, lead.merged_at));
        }
        let mut do_not_call = Value::Null;
        if let Some(it) = suppression {
            let (number, at) = (port.open(&it.sealed_number).await?, it.suppressed_at);
            // An entry whose number is erased already is nothing to erase.
            if !number.is_empty() {
                answer.sealed.push(sealed(&suppression_key_id(&it.number_digest), at, at));
            }
            do_not_call = json!({"number": number, "at": at.to_string(), "source": it.source.as_str()});
        }
        if !consents.is_empty() || !do_not_call.is_null() {
            let consent = |it: &Consent| json!({"givenAt": it.given_at.to_string(), "granted": it.granted, "proof": it.proof});
            let consents: Vec<Value> = consents.iter().map(consent).collect();
            answer.number_json = json!({"consents": consents, "doNotCall": do_not_call}).to_string();
        }
        answer.lead_count = u32::try_from(leads.len()).unwrap_or(u32::MAX);
        answer.json = Value::Array(exported).to_string();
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
            let (leads, ..) = find(&port, &company_id, &it.address).await?;
            port.run(move |it| leads.iter().for_each(|lead| it.erase_lead(&lead.lead_id))).await?;
        }
        Ok(Response::new(api::EraseLeadsResponse {}))
    }
}
