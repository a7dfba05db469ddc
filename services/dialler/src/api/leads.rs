//! Single leads, do-not-call lists, consents and registries. No error repeats a number, because errors are logged.

use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as api;
use trunkline_dialler_api::v1::lead_service_server::LeadService;
use trunkline_dialler_rules::{
    DoNotCallList, LeadKeys as _, LeadRecord, Rejection, Suppression, stored_digests,
};
use trunkline_model::vocabulary::{CompanyId, LeadId, ListId, PhoneNumber, PhoneNumberError, Timestamp};
use trunkline_runtime::paging::{Cursor, PageSizes, Pager};

use super::explain::{call_check_view, explain, suppression_view};
use super::{DiallerApi, id, invalid};
use crate::port::{Port, refused};
use crate::scrubbing::scrub_lead;

const EXPLAINED_COUNT_MAX: usize = 20;
const CALL_CHECK_COUNT_MAX: usize = 50;
const SUPPRESSED_COUNT_MAX: usize = 1_000;
const REGISTRY_PART_LEN_MAX: usize = 10_000;
/// The numbers of one command. Ticks run between commands.
const COMMAND_LEN_MAX: usize = 200;
const PAGE_SIZES: PageSizes = PageSizes::new(200, 1_000);
const TEXT_LEN_MAX: usize = 200;
/// The year 3000.
const TIME_MS_MAX: i64 = 32_503_680_000_000;

/// A number in E.164 form, or an e-mail address in lower case.
pub(crate) fn address(place: &str, typed: &str) -> Result<String, Status> {
    let typed = typed.trim();
    if typed.contains('@') && typed.len() <= 320 && !typed.contains(char::is_whitespace) {
        return Ok(typed.to_lowercase());
    }
    let number = PhoneNumber::parse(typed)
        .map_err(|error| invalid("MALFORMED_NUMBER", format!("{place}: {error}")))?;
    Ok(number.reveal().to_owned())
}

fn addresses(typed: &[String], count_max: usize) -> Result<Vec<String>, Status> {
    if typed.len() > count_max {
        return Err(invalid("TOO_MANY_NUMBERS", format!("a request has at most {count_max} numbers")));
    }
    typed.iter().enumerate().map(|(place, it)| address(&format!("numbers[{place}]"), it)).collect()
}

fn time(place: &str, ms: i64) -> Result<Option<Timestamp>, Status> {
    match ms {
        0 => Ok(None),
        1..=TIME_MS_MAX => Ok(Some(Timestamp(ms))),
        _ => Err(invalid("MALFORMED_TIME", format!("{place} is no Unix time in milliseconds"))),
    }
}

/// The leads that a request names, and the digests by which it does.
async fn find(
    port: &Port,
    company_id: &CompanyId,
    number: &str,
    key: &str,
    lead_id: &str,
) -> Result<(Vec<LeadRecord>, Vec<String>), Status> {
    let sign = match (number, key.trim(), lead_id) {
        ("", "", lead_id) if !lead_id.is_empty() => {
            let lead_id: LeadId = id(lead_id)?;
            return Ok((
                vec![port.read(|index| index.lead_of(company_id, &lead_id))?.map_err(refused)?],
                Vec::new(),
            ));
        }
        (number, "", "") if !number.is_empty() => address("number", number)?,
        ("", key, "") if !key.is_empty() => format!("key:{key}"),
        _ => return Err(invalid("PERSON_UNNAMED", "expected exactly one of number, key and lead_id")),
    };
    let digests = stored_digests(&sign, &port.keys(company_id).await?);
    Ok((port.read(|index| index.holders(&digests[0]))?, digests))
}

/// Returns how many numbers are new on the list, and those that no call list would take.
pub(crate) async fn add_entries(
    (port, list): (Port, DoNotCallList),
    typed: Vec<String>,
) -> Result<(u32, Vec<String>), Status> {
    let numbers = addresses(&typed, SUPPRESSED_COUNT_MAX)?;
    let (keys, mut added_count) = (port.list_keys(&list).await?, 0);
    // All parts take effect, also while the journal is away.
    let owner = port.without_journal_wait();
    for part in numbers.chunks(COMMAND_LEN_MAX) {
        let (part, list, keys) = (part.to_vec(), list.clone(), keys.clone());
        let added = owner.run(move |it| {
            part.iter().map(|number| u32::from(it.add_entry(&list, number, &*keys))).sum::<u32>()
        });
        added_count += added.await?;
    }
    port.journaled().await?;
    let doubtful = |text: &String| PhoneNumber::parse(text).is_ok_and(|it| it.check().is_err());
    Ok((added_count, typed.into_iter().filter(doubtful).collect()))
}

/// A number's entries in the lists of a company's campaigns, and in the operator's.
async fn other_entries(
    port: &Port,
    company_id: &CompanyId,
    number: String,
) -> Result<Vec<Suppression>, Status> {
    let digest = port.cached_keys(company_id).await?.digest(&number);
    let pair = port.digest_pairs(company_id, &[number]).await?.pop();
    port.read(|index| {
        let of_campaigns =
            index.entries_of(company_id, &digest).into_iter().filter(|it| it.scope.campaign_id().is_some());
        of_campaigns
            .chain(pair.and_then(|it| index.entry(&DoNotCallList::OPERATOR, &it.of_operator)))
            .collect()
    })
}

#[tonic::async_trait]
impl LeadService for DiallerApi {
    async fn explain_lead(
        &self,
        request: Request<api::ExplainLeadRequest>,
    ) -> Result<Response<api::ExplainLeadResponse>, Status> {
        let it = request.into_inner();
        let ((port, company_id), asked_at) = (self.company(&it.company_id)?, time("at_ms", it.at_ms)?);
        let (mut found, digests) = find(&port, &company_id, &it.number, &it.key, &it.lead_id).await?;
        found.retain(|lead| it.campaign_id.is_empty() || lead.campaign_id.as_str() == it.campaign_id);
        found.sort_by_key(|lead| std::cmp::Reverse(lead.added_at));
        found.truncate(EXPLAINED_COUNT_MAX);
        for lead in &mut found {
            scrub_lead(&port, &lead.lead_id).await?;
            *lead = port.read(|index| index.lead_of(&company_id, &lead.lead_id))?.map_err(refused)?;
        }
        let at = asked_at.unwrap_or_else(|| self.context.platform.clock.now());
        let mut answer = api::ExplainLeadResponse { at_ms: at.0, ..Default::default() };
        for lead in &found {
            answer.leads.push(explain(&port, lead, at, asked_at.is_none()).await?);
        }
        if let Some(entry) =
            port.read(|index| digests.iter().find_map(|it| index.suppression(&company_id, it)))?
        {
            answer.suppression = Some(suppression_view(&port, entry).await?);
        }
        if !it.number.is_empty() {
            for entry in other_entries(&port, &company_id, address("number", &it.number)?).await? {
                answer.other_suppressions.push(suppression_view(&port, entry).await?);
            }
        }
        if let Some(digest) = digests.first() {
            let checks = port.read(|index| index.call_checks(digest, at, CALL_CHECK_COUNT_MAX))?;
            answer.call_checks = checks.into_iter().map(call_check_view).collect();
        }
        Ok(Response::new(answer))
    }

    async fn withdraw_lead(
        &self,
        request: Request<api::WithdrawLeadRequest>,
    ) -> Result<Response<api::WithdrawLeadResponse>, Status> {
        let it = request.into_inner();
        let (port, company_id, campaign) = self.campaign(&it.company_id, &it.campaign_id)?;
        let (mut found, _) = find(&port, &company_id, &it.number, &it.key, &it.lead_id).await?;
        found.retain(|lead| lead.campaign_id == campaign.campaign_id);
        if found.is_empty() {
            return Err(refused(Rejection::UnknownLead));
        }
        let withdrawn = port.decide(move |it| {
            found.iter().map(|lead| it.withdraw_lead(&company_id, &lead.lead_id).map(u32::from)).sum()
        });
        Ok(Response::new(api::WithdrawLeadResponse { withdrawn_count: withdrawn.await? }))
    }

    async fn withdraw_list(
        &self,
        request: Request<api::WithdrawListRequest>,
    ) -> Result<Response<api::WithdrawListResponse>, Status> {
        let it = request.into_inner();
        let ((port, company_id, campaign), list_id) =
            (self.campaign(&it.company_id, &it.campaign_id)?, id::<ListId>(&it.list_id)?);
        if port
            .read(|index| index.list(&list_id))?
            .is_none_or(|list| list.campaign_id != campaign.campaign_id)
        {
            return Err(refused(Rejection::UnknownList));
        }
        port.decide(move |it| it.withdraw_list(&company_id, &list_id)).await?;
        Ok(Response::new(api::WithdrawListResponse {}))
    }

    async fn suppress_numbers(
        &self,
        request: Request<api::SuppressNumbersRequest>,
    ) -> Result<Response<api::SuppressNumbersResponse>, Status> {
        let it = request.into_inner();
        let (added_count, doubtful_numbers) =
            add_entries(self.do_not_call_list(&it.company_id, &it.campaign_id)?, it.numbers).await?;
        Ok(Response::new(api::SuppressNumbersResponse { added_count, doubtful_numbers }))
    }

    async fn list_suppressions(
        &self,
        request: Request<api::ListSuppressionsRequest>,
    ) -> Result<Response<api::ListSuppressionsResponse>, Status> {
        let it = request.into_inner();
        let (port, list) = self.do_not_call_list(&it.company_id, &it.campaign_id)?;
        let pager = Pager::<NumberDigest>::new(it.page_size, &it.page_token, PAGE_SIZES)?;
        let after = pager.after().map_or("", |it| &it.0);
        let rest = port.read(|index| index.entries(&list, after, pager.read_count()))?;
        let (page, next_page_token) = pager.cut(rest, |it| NumberDigest(it.number_digest.clone()));
        let mut suppressions = Vec::new();
        for entry in page {
            suppressions.push(suppression_view(&port, entry).await?);
        }
        Ok(Response::new(api::ListSuppressionsResponse { suppressions, next_page_token }))
    }

    async fn lift_suppression(
        &self,
        request: Request<api::LiftSuppressionRequest>,
    ) -> Result<Response<api::LiftSuppressionResponse>, Status> {
        let it = request.into_inner();
        let ((port, list), number) =
            (self.do_not_call_list(&it.company_id, &it.campaign_id)?, address("number", &it.number)?);
        let digests = stored_digests(&number, &port.keys(&id(&it.company_id)?).await?);
        let lifting =
            port.run(move |it| digests.iter().filter(|digest| it.lift_entry(&list, digest)).count());
        let lifted = lifting.await? > 0;
        Ok(Response::new(api::LiftSuppressionResponse { lifted }))
    }

    async fn record_consent(
        &self,
        request: Request<api::RecordConsentRequest>,
    ) -> Result<Response<api::RecordConsentResponse>, Status> {
        let api::RecordConsentRequest { company_id, number, granted, given_at_ms, proof } =
            request.into_inner();
        let ((port, company_id), given_at) = (self.company(&company_id)?, time("given_at_ms", given_at_ms)?);
        let number = address("number", &number)?;
        if let Err(error @ PhoneNumberError::Ambiguous) =
            PhoneNumber::parse(&number).and_then(|it| it.check())
        {
            return Err(invalid("MALFORMED_NUMBER", format!("number: {error}")));
        }
        if proof.trim().is_empty() || proof.len() > TEXT_LEN_MAX {
            return Err(invalid("BAD_TEXT", format!("proof: expected 1 to {TEXT_LEN_MAX} bytes")));
        }
        let digest = port.keys(&company_id).await?.digest(&number);
        port.decide(move |it| {
            let given_at = given_at.unwrap_or(it.now);
            it.record_consent(&company_id, &digest, granted, given_at, proof)
        })
        .await?;
        Ok(Response::new(api::RecordConsentResponse {}))
    }

    async fn load_registry(
        &self,
        request: Request<api::LoadRegistryRequest>,
    ) -> Result<Response<api::LoadRegistryResponse>, Status> {
        let api::LoadRegistryRequest { company_id, registry, dated_at_ms, numbers, last } =
            request.into_inner();
        let ((port, company_id), numbers) =
            (self.company(&company_id)?, addresses(&numbers, REGISTRY_PART_LEN_MAX)?);
        let dated_at = time("dated_at_ms", dated_at_ms)?
            .ok_or_else(|| invalid("MALFORMED_TIME", "dated_at_ms is missing"))?;
        if registry.is_empty()
            || !self
                .context
                .with_directory(|it, now| it.rule_sets(now).iter().any(|it| it.registry == registry))
        {
            return Err(invalid("UNKNOWN_REGISTRY", "no rule set names this registry"));
        }
        let keys = port.keys(&company_id).await?;
        let parts = numbers
            .chunks(5 * COMMAND_LEN_MAX)
            .map(|part| (part.iter().map(|it| keys.digest(it)).collect(), false));
        let parts: Vec<(Vec<String>, bool)> = parts.chain([(Vec::new(), last)]).collect();
        let owner = port.without_journal_wait();
        for (digests, last) in parts {
            let (company_id, registry) = (company_id.clone(), registry.clone());
            let loaded =
                owner.try_run(move |it| it.load_registry(&company_id, &registry, dated_at, digests, last));
            loaded.await?.map_err(refused)?;
        }
        port.journaled().await?;
        Ok(Response::new(api::LoadRegistryResponse {}))
    }
}

/// The key of the do-not-call list.
struct NumberDigest(String);

impl Cursor for NumberDigest {
    fn to_token(&self) -> String {
        self.0.clone()
    }

    fn from_token(token: &str) -> Option<Self> {
        (token.len() <= TEXT_LEN_MAX && token.bytes().all(|it| it.is_ascii_hexdigit()))
            .then(|| Self(token.to_owned()))
    }
}
