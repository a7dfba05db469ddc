//! The page on which a customer rates a contact. Its token is all that the customer needs.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::response::Response;
use http::request::Parts;
use http::{HeaderMap, Request, StatusCode};
use serde::Deserialize;
use serde_json::json;
use trunkline_channels_api::v1::{GetSurveyRequest, SubmitRatingRequest};
use trunkline_model::vocabulary::CompanyId;

use super::{TEXT_BYTES_MAX, count, parse, refusal};
use crate::Gateway;
use crate::json_body::{fresh_json, receive_up_to};
use crate::problem::Problem;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct PostedRating {
    rating: u32,
    comment: String,
}

/// It is the same document for every token.
pub(super) async fn page(headers: HeaderMap) -> Response {
    crate::page::answer("rate.html", &headers, "no-cache")
}

pub(super) async fn status(
    State(gateway): State<Arc<Gateway>>,
    Path(survey_token): Path<String>,
    head: Parts,
) -> Result<Response, Problem> {
    count(&gateway, &head)?;
    let request = GetSurveyRequest { survey_token };
    let asked = gateway.upstreams.for_visitor(request, |mut to, it| async move { to.get_survey(it).await });
    let found = asked.await.map_err(refusal)?;
    let (copy, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let company = CompanyId::parse(&found.company_id).ok().and_then(|it| copy.directory().company(&it, now));
    let (company, survey) = company.zip(found.survey).ok_or_else(Problem::nothing)?;
    let shown = json!({
        "companyName": company.name,
        "question": survey.question,
        "language": found.language,
        "rating": survey.rating_number,
        "expired": survey.expired,
    });
    Ok(fresh_json(shown.to_string()))
}

pub(super) async fn rate(
    State(gateway): State<Arc<Gateway>>,
    Path(survey_token): Path<String>,
    request: Request<Body>,
) -> Result<StatusCode, Problem> {
    let (head, body) = request.into_parts();
    count(&gateway, &head)?;
    let PostedRating { rating, comment } =
        parse(&receive_up_to(TEXT_BYTES_MAX, &gateway, &head.headers, body).await?)?;
    let request = SubmitRatingRequest { survey_token, rating_number: rating, comment };
    let asked =
        gateway.upstreams.for_visitor(request, |mut to, it| async move { to.submit_rating(it).await });
    asked.await.map_err(refusal)?;
    Ok(StatusCode::NO_CONTENT)
}
