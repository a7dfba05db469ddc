//! Checks the draft of an evaluation form, and scores answers with it.

use tonic::Status;
use trunkline_directory_document::read_form;
use trunkline_proto::convert::quality::evaluation_form;
use trunkline_quality_api::v1::{FormProblem, PreviewFormRequest, PreviewFormResponse};
use trunkline_quality_rules::evaluations::{Score, asked, fitting};

use super::evaluations::answers;
use super::views;
use crate::api::{id, invalid};

/// More than a form has with the most questions, choices and guidance.
const DRAFT_BYTES_MAX: usize = 1 << 20;

pub(super) fn preview(request: PreviewFormRequest) -> Result<PreviewFormResponse, Status> {
    if request.json.len() > DRAFT_BYTES_MAX {
        return Err(invalid("BAD_DRAFT", format!("a draft has at most {DRAFT_BYTES_MAX} bytes")));
    }
    let keys = serde_json::from_str(&request.json)
        .map_err(|it| invalid("BAD_DRAFT", format!("expected a JSON object: {it}")))?;
    let form = match read_form(&keys, &id(&request.company_id)?) {
        Ok(form) => form,
        Err(problems) => {
            let problems = problems.into_iter().map(|it| FormProblem { field: it.path, reason: it.reason });
            return Ok(PreviewFormResponse { problems: problems.collect(), ..Default::default() });
        }
    };
    let answers = fitting(&form, &answers(request.answers)?);
    Ok(PreviewFormResponse {
        problems: Vec::new(),
        group_share_basis_points: form.group_shares(),
        score: Some(views::score(&Score::of(&form, &answers))),
        asked_keys: asked(&form, &answers).iter().map(|it| it.key.clone()).collect(),
        form: evaluation_form(&form),
    })
}
