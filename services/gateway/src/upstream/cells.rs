//! Joins the lists of all cells, for a request that names neither a company nor an agent.

use futures::future::try_join_all;
use prost_reflect::{DynamicMessage, ReflectMessage, Value};
use tonic::Status;
use trunkline_model::vocabulary::Cell;
use trunkline_runtime::paging::{Cursor, PageSizes, Pager, TextKey, malformed_token};

use super::text;
use crate::surface::Route;

/// Whether the request lists what all cells have. A list without pages is of the configuration, which every cell knows.
pub(super) fn spans_all(route: &Route, request: &DynamicMessage) -> bool {
    route.rpc.name().starts_with("List")
        && request.descriptor().get_field_by_name("page_token").is_some()
        && ["company_id", "agent_id"].iter().all(|it| text(request, it).is_empty())
}

/// The lists of the cells, one after the other. A token has a cell and that cell's own token.
pub(super) async fn list<F>(
    request: &DynamicMessage,
    cell_count: u32,
    ask: impl Fn(Cell, DynamicMessage) -> F,
) -> Result<DynamicMessage, Status>
where
    F: Future<Output = Result<DynamicMessage, Status>>,
{
    let page_size = request.get_field_by_name("page_size").and_then(|it| it.as_u32()).unwrap_or(0);
    let pager = Pager::<(u32, TextKey)>::new(page_size, &text(request, "page_token"), PageSizes::WHOLE)?;
    if pager.whole() {
        return join(try_join_all((0..cell_count).map(|cell| ask(Cell(cell), request.clone()))).await?);
    }
    let (mut cell, TextKey(mut token)) = pager.after().cloned().unwrap_or((0, TextKey(String::new())));
    if cell >= cell_count {
        return Err(malformed_token());
    }
    let (mut answers, mut room) = (Vec::new(), pager.size());
    while cell < cell_count && room > 0 {
        let mut request = request.clone();
        request.set_field_by_name("page_size", Value::U32(u32::try_from(room).unwrap_or(0)));
        request.set_field_by_name("page_token", Value::String(token));
        let answer = ask(Cell(cell), request).await?;
        let row_count = answer.fields().filter_map(|(_, value)| value.as_list()).map(<[Value]>::len).sum();
        (token, room) = (text(&answer, "next_page_token"), room.saturating_sub(row_count));
        answers.push(answer);
        if !token.is_empty() {
            break;
        }
        cell += 1;
    }
    let next = if cell < cell_count { (cell, TextKey(token)).to_token() } else { String::new() };
    let mut joined = join(answers)?;
    joined.set_field_by_name("next_page_token", Value::String(next));
    Ok(joined)
}

/// The first answer, with the lists of the others appended to its own.
fn join(answers: Vec<DynamicMessage>) -> Result<DynamicMessage, Status> {
    let mut answers = answers.into_iter();
    let mut joined = answers.next().ok_or_else(|| Status::internal("the cluster has no cell"))?;
    for mut answer in answers {
        for (field, value) in answer.take_fields() {
            if let Value::List(entries) = value
                && let Some(list) = joined.get_field_mut(&field).as_list_mut()
            {
                list.extend(entries);
            }
        }
    }
    Ok(joined)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::upstream::dynamic;
    use prost_reflect::DescriptorPool;
    use trunkline_quality_api::v1::{Kpi, ListKpisRequest, ListKpisResponse};
    const CELLS: [&[&str]; 3] = [&["agt_c", "agt_d", "agt_e"], &[], &["agt_a", "agt_b"]];

    async fn page(page_size: u32, page_token: &str) -> Result<ListKpisResponse, Status> {
        let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
        let message = |name: &str| pool.get_message_by_name(&format!("trunkline.quality.v1.{name}")).unwrap();
        let ask = |cell: Cell, request: DynamicMessage| {
            let request: ListKpisRequest = request.transcode_to().unwrap();
            let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE).unwrap();
            let all =
                CELLS[cell.0 as usize].iter().map(|it| Kpi { agent_id: (*it).to_owned(), ..Kpi::default() });
            let (kpis, next_page_token) = pager.page(all, |it| it.agent_id.clone());
            std::future::ready(dynamic(
                message("ListKpisResponse"),
                &ListKpisResponse { kpis, next_page_token },
            ))
        };
        let request = ListKpisRequest { page_size, page_token: page_token.to_owned(), ..Default::default() };
        let request = dynamic(message("ListKpisRequest"), &request)?;
        Ok(list(&request, 3, ask).await?.transcode_to().unwrap())
    }

    #[tokio::test]
    async fn full_pages_run_through_the_cells_in_the_order_of_the_whole_list() {
        for (page_size, expected) in
            [(0, "cdeab"), (1, "c d e a b"), (2, "cd ea b"), (3, "cde ab"), (9, "cdeab")]
        {
            let (mut pages, mut token) = (Vec::new(), String::new());
            while pages.is_empty() || !token.is_empty() {
                let answer = page(page_size, &token).await.unwrap();
                pages.push(answer.kpis.iter().map(|it| &it.agent_id["agt_".len()..]).collect::<String>());
                token = answer.next_page_token;
            }
            assert_eq!(pages.join(" "), expected);
        }
        for token in ["3.", "agt_c"] {
            assert_eq!(page(1, token).await.unwrap_err().code(), tonic::Code::InvalidArgument, "{token}");
        }
    }
}
