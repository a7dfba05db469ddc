//! The lists of cases of all companies that an agent reaches.

use futures::future::try_join_all;
use tonic::Status;
use trunkline_channels_api::v1 as api;
use trunkline_channels_rules::{CaseList, CaseScope, ListQuery, ListRow, Ownership, ThreadRecord, tags};
use trunkline_model::vocabulary::{AgentId, CompanyId};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::{agent_name, company_name};
use crate::api::{optional_id, views};
use crate::case_texts::composed;
use crate::content::ContentError;
use crate::port::{Port, PortError, refused};

const PAGE_SIZES: PageSizes = PageSizes::new(30, 100);
/// A count stops here, because every agent asks for all counts regularly.
const COUNT_MAX: usize = 100;
/// How many rows are read from the store at once.
const READ_COUNT: usize = 20;
const LISTS: [(api::CaseList, CaseList); 9] = [
    (api::CaseList::Open, CaseList::Open),
    (api::CaseList::Waiting, CaseList::Waiting),
    (api::CaseList::Snoozed, CaseList::Snoozed),
    (api::CaseList::Overdue, CaseList::Overdue),
    (api::CaseList::Undelivered, CaseList::Undelivered),
    (api::CaseList::Solved, CaseList::Solved),
    (api::CaseList::Filed, CaseList::Filed),
    (api::CaseList::Spam, CaseList::Spam),
    (api::CaseList::Blocked, CaseList::Blocked),
];

/// A company that is still arriving in the cell is left out.
pub(super) fn companies(port: &Port, agent_id: &AgentId) -> Result<Vec<CompanyId>, PortError> {
    Ok(port.moves(|moves| {
        let mut companies = CaseScope { directory: moves.directory, now: moves.now }.companies(agent_id);
        companies.retain(|it| moves.serves(it));
        companies
    })?)
}

pub(super) async fn page(
    port: &Port,
    agent_id: &AgentId,
    it: &api::ListDeskCasesRequest,
) -> Result<api::ListDeskCasesResponse, Status> {
    let pager = Pager::<(i64, String)>::new(it.page_size, &it.page_token, PAGE_SIZES)?;
    let list = LISTS.iter().find(|(named, _)| *named == it.list()).map_or(CaseList::Open, |it| it.1);
    let ownership = match it.ownership() {
        api::CaseOwnership::Unspecified => Ownership::Any,
        api::CaseOwnership::Own => Ownership::Agent(agent_id),
        api::CaseOwnership::Unowned => Ownership::Unowned,
    };
    let (only, tag) =
        (optional_id::<CompanyId>(&it.company_id)?, tags::normalised(&composed(&it.tag)).map_err(refused)?);
    let (mut found, now) = (Vec::new(), port.platform().clock.now());
    for company_id in
        companies(port, agent_id)?.iter().filter(|it| only.as_ref().is_none_or(|only| only == *it))
    {
        let digest = match tag.as_str() {
            "" => None,
            tag => Some(port.tag_digest(company_id, tag).await?),
        };
        let after = pager.after().map(|(rank, thread_id)| (*rank, thread_id.as_str()));
        let query = ListQuery { company_id, list, ownership, tag_digest: digest.as_deref(), after, now };
        port.read(|index| found.extend(index.case_list(query).take(pager.read_count())))?;
    }
    let (found, next_page_token) = pager.sort(found, |it: &ListRow| (it.rank, it.thread_id.to_string()));
    let threads: Vec<ThreadRecord> =
        port.read(|index| found.iter().filter_map(|it| index.thread(&it.thread_id)).collect())?;
    let mut rows = Vec::new();
    for part in threads.chunks(READ_COUNT) {
        let mut reads = Vec::new();
        for thread in part {
            reads.push(Box::pin(row(port, thread)));
        }
        rows.extend(try_join_all(reads).await?);
    }
    Ok(api::ListDeskCasesResponse { rows, next_page_token })
}

async fn row(port: &Port, thread: &ThreadRecord) -> Result<api::CaseRow, PortError> {
    let (case, live) = port.read(|index| (index.case_of(thread), index.live_of(&thread.thread_id)))?;
    let bare = api::CaseRow {
        company_id: thread.company_id.to_string(),
        company_name: company_name(port, &thread.company_id),
        thread_id: thread.thread_id.to_string(),
        inbox_kind: port.inbox(&thread.inbox_id)?.kind().as_str().to_owned(),
        owner_name: agent_name(port, case.as_ref().and_then(|it| it.owner_id())),
        state: views::state(thread, live.as_ref()).into(),
        undelivered: thread.undelivered_number > 0,
        last_message_at_ms: thread.last_at.0,
        ..api::CaseRow::default()
    };
    let read = async {
        let (customer, subject) = Box::pin(views::customer(port, thread)).await?;
        let case = match &case {
            Some(case) => Some(Box::pin(views::case(port, case)).await?),
            None => None,
        };
        let preview = views::preview(&port.content_of(thread, 1).await?.unwrap_or_default());
        let first_given =
            |texts: [String; 3]| texts.into_iter().find(|it| !it.is_empty()).unwrap_or_default();
        let title = case.as_ref().map(|it| it.title.clone()).unwrap_or_default();
        Ok(api::CaseRow {
            customer_name: first_given([customer.name, customer.claimed_email, customer.address]),
            subject: first_given([title, subject, preview]),
            case,
            ..bare.clone()
        })
    };
    match Box::pin(read).await {
        // One damaged object must not hide the other cases.
        Err(PortError::Content(error @ ContentError::Damaged(_))) => {
            tracing::warn!(%error, "a list of cases shows a thread without its texts");
            Ok(bare)
        }
        read => read,
    }
}

pub(super) fn counts(port: &Port, agent_id: &AgentId) -> Result<Vec<api::CaseCount>, PortError> {
    let (mut counts, now) = (Vec::new(), port.platform().clock.now());
    for company_id in &companies(port, agent_id)? {
        for (named, list) in LISTS.into_iter().filter(|it| it.1 != CaseList::Solved) {
            let [total_count, own_count, unowned_count] = port.read(|index| {
                [Ownership::Any, Ownership::Agent(agent_id), Ownership::Unowned].map(|ownership| {
                    let query = ListQuery { company_id, list, ownership, tag_digest: None, after: None, now };
                    index.case_list(query).take(COUNT_MAX).map(|_| 1).sum::<u32>()
                })
            })?;
            if total_count > 0 {
                let (company_id, list) = (company_id.to_string(), named.into());
                counts.push(api::CaseCount { company_id, list, total_count, own_count, unowned_count });
            }
        }
    }
    Ok(counts)
}
