//! Answers `IntervalImportService` (ADR 0111).

use std::cmp::Reverse;
use std::sync::Arc;

use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};
use trunkline_model::facts::workforce::{IntervalImport, WorkforceFact};
use trunkline_model::vocabulary::{CompanyId, ImportId};
use trunkline_proto::convert::workforce::{imported_days, interval_import};
use trunkline_replay::volumes::{Problem, TargetQueue};
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_workforce_api::v1 as api;
use trunkline_workforce_api::v1::interval_import_service_server::IntervalImportService;
use trunkline_workforce_rules::forecast::{ImportRecord, Imports, STAGED_DAY_COUNT_MAX, describe_import};

use super::api::AUTHOR_LEN_MAX;
use super::history::{day, unknown_company, zone_of};
use super::interval_file::{IntervalFile, refused};
use crate::api::{Answer, blocking, id, invalid};
use crate::service::Context;

const FILE_NAME_LEN_MAX: usize = 200;
const SMALL_BYTES_MAX: usize = 300_000;

pub(crate) struct ImportApi {
    context: Context,
    /// One small and one large file are read at a time: the largest takes some hundred megabytes, and holds up no small one.
    reading: [Arc<Semaphore>; 2],
}

#[tonic::async_trait]
impl IntervalImportService for ImportApi {
    async fn plan_interval_import(
        &self,
        request: Request<api::PlanIntervalImportRequest>,
    ) -> Answer<api::PlanIntervalImportResponse> {
        let request = request.into_inner();
        let file = self.read(&id(&request.company_id)?, request.file.unwrap_or_default()).await?;
        Ok(Response::new(file.answer()))
    }

    async fn import_intervals(
        &self,
        request: Request<api::ImportIntervalsRequest>,
    ) -> Answer<api::ImportIntervalsResponse> {
        let request = request.into_inner();
        let (company_id, file): (CompanyId, _) = (id(&request.company_id)?, request.file.unwrap_or_default());
        let file_name = file.file_name.chars().take(FILE_NAME_LEN_MAX).collect();
        let IntervalFile { kind, plan, .. } = self.read(&company_id, file).await?;
        if let Some(problem) = plan.problems.into_iter().next() {
            return Err(invalid("MALFORMED_IMPORT", problem.message));
        }
        let import_id: ImportId = id(&format!("{}_{}", ImportId::PREFIX, self.context.platform.mint.name()))?;
        let import = describe_import(import_id.clone(), company_id.clone(), kind, &plan.days);
        let import = import.ok_or_else(|| invalid("MALFORMED_IMPORT", "there are no contacts to import"))?;
        let import = IntervalImport {
            file_name,
            author: request.author.chars().take(AUTHOR_LEN_MAX).collect(),
            ..import
        };
        for days in plan.days.chunks(STAGED_DAY_COUNT_MAX) {
            let (import_id, company_id, days) = (import_id.clone(), company_id.clone(), days.to_vec());
            self.context
                .decide(|_, _, _| Ok(vec![WorkforceFact::IntervalsStaged { import_id, company_id, days }]))
                .await?;
        }
        let contact_count = import.contact_count;
        self.context
            .decide(|rows, directory, now| {
                Ok(vec![Imports(rows).commit(directory, now, import).map_err(refused)?])
            })
            .await?;
        Ok(Response::new(api::ImportIntervalsResponse { import_id: import_id.to_string(), contact_count }))
    }

    async fn list_interval_imports(
        &self,
        request: Request<api::ListIntervalImportsRequest>,
    ) -> Answer<api::ListIntervalImportsResponse> {
        let company_id: CompanyId = id(&request.get_ref().company_id)?;
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        self.context.read(|rows, directory, now| {
            directory.company(&company_id, now).ok_or_else(unknown_company)?;
            let key = |it: &ImportRecord| (Reverse(it.imported_at), it.import.import_id.to_string());
            let (page, next_page_token) = pager.sort(Imports(rows).of(&company_id).into_iter().rev(), key);
            let view = |ImportRecord { import, imported_at }| api::IntervalImportView {
                interval_import: interval_import(&import),
                imported_at_ms: imported_at.0,
                author_name: directory.person_name(&import.author, &company_id, now),
            };
            let imports = page.into_iter().map(view).collect();
            Ok(Response::new(api::ListIntervalImportsResponse { imports, next_page_token }))
        })
    }

    async fn withdraw_interval_import(
        &self,
        request: Request<api::WithdrawIntervalImportRequest>,
    ) -> Answer<api::WithdrawIntervalImportResponse> {
        let request = request.into_inner();
        let (company_id, import_id) = (id(&request.company_id)?, id(&request.import_id)?);
        let author = request.author.chars().take(AUTHOR_LEN_MAX).collect();
        self.context
            .decide(|rows, _, _| {
                Ok(vec![Imports(rows).withdraw(company_id, import_id, author).map_err(refused)?])
            })
            .await?;
        Ok(Response::new(api::WithdrawIntervalImportResponse {}))
    }

    async fn get_imported_history(
        &self,
        request: Request<api::GetImportedHistoryRequest>,
    ) -> Answer<api::GetImportedHistoryResponse> {
        let (context, request) = (self.context.clone(), request.into_inner());
        let company_id: CompanyId = id(&request.company_id)?;
        let span = (day("first_date", &request.first_date)?, day("last_date", &request.last_date)?);
        let days = blocking(move || {
            context.read(|rows, _, _| Ok(imported_days(&Imports(rows).history(&company_id, span))))
        });
        Ok(Response::new(api::GetImportedHistoryResponse { days: days.await? }))
    }
}

impl ImportApi {
    pub fn new(context: Context) -> Self {
        Self { context, reading: [(); 2].map(|()| Arc::new(Semaphore::new(1))) }
    }

    async fn read(&self, company_id: &CompanyId, file: api::IntervalFile) -> Result<IntervalFile, Status> {
        let (queues, zone, now) = self.context.read(|_, directory, now| {
            directory.company(company_id, now).ok_or_else(unknown_company)?;
            let own = directory.queues(now).filter(|it| it.company_id == *company_id);
            let queues = own.map(|it| TargetQueue {
                queue_id: it.queue_id.clone(),
                name: it.name.clone(),
                channel: it.plan.channel,
            });
            Ok((queues.collect::<Vec<_>>(), zone_of(directory, now)?, now))
        })?;
        let permit = Arc::clone(&self.reading[usize::from(file.content.len() > SMALL_BYTES_MAX)])
            .acquire_owned()
            .await;
        let read = blocking(move || {
            let _permit = permit;
            IntervalFile::read(&file, &queues, zone, now)
        });
        let mut file = read.await?;
        let (admitted, earlier) = self.context.read(|rows, _, _| {
            Ok((Imports(rows).admit(company_id, file.plan.days.len()), Imports(rows).of(company_id)))
        })?;
        file.note_overlaps(&earlier);
        file.plan.problems.extend(admitted.err().map(|why| Problem::new(None, why.to_string())));
        Ok(file)
    }
}
