//! The knowledge base: articles, news and their search (docs/configure/knowledge.md, ADR 0106).

mod cache;
mod company_api;
mod desk_api;
mod holds;
mod views;

use tonic::{Request, Status};
use trunkline_knowledge_rules::{KnowledgeBase, KnowledgeRejection};
use trunkline_model::facts::ThreadFact;
use trunkline_model::vocabulary::CompanyId;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::PageSizes;
use trunkline_runtime_host::cell_host::Cells;
use trunkline_runtime_host::cell_host::request::{blocking, id};
use trunkline_runtime_host::guard::may_ask_about;

pub(crate) use self::cache::{KnowledgeCache, build_indexes};
pub(crate) use self::holds::report_holds;
use crate::context::Context;
use crate::port::Port;

const PAGE_SIZES: PageSizes = PageSizes::new(100, 500);

#[derive(Clone)]
pub(crate) struct KnowledgeApi(pub Cells<Context>);

impl KnowledgeApi {
    fn company<T>(&self, request: &Request<T>, company_id: &str) -> Result<CompanyPort, Status> {
        may_ask_about(request, company_id)?;
        let company_id: CompanyId = id(company_id)?;
        let port = self.0.of_company(&company_id)?.traced(request);
        port.check_served(&company_id)?;
        Ok(CompanyPort { port, company_id })
    }
}

/// The way to one company's knowledge base.
#[derive(Clone)]
struct CompanyPort {
    port: Port,
    company_id: CompanyId,
}

impl CompanyPort {
    /// Of the companies that a cell serves.
    fn all(port: &Port) -> Result<Vec<Self>, Status> {
        Ok(port.moves(|moves| {
            let served = moves.directory.companies(moves.now).filter(|it| moves.serves(&it.company_id));
            served.map(|it| Self { port: port.clone(), company_id: it.company_id.clone() }).collect()
        })?)
    }

    /// Holds the configuration meanwhile, so the query must be short.
    fn read<T>(&self, query: impl FnOnce(KnowledgeBase<'_>) -> T) -> Result<T, Status> {
        let Self { port, company_id } = self;
        let read =
            |directory: &_, now| port.rows(|rows| query(KnowledgeBase { rows, directory, company_id, now }));
        Ok(port.context().with_directory(read)?)
    }

    /// Runs work on a thread that may block.
    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        let company = self.clone();
        blocking(move || work(&company)).await
    }

    /// Returns whether the command had a fact, once that is durable.
    async fn change(
        &self,
        command: impl FnOnce(KnowledgeBase<'_>) -> Result<Option<ThreadFact>, KnowledgeRejection> + Send + 'static,
    ) -> Result<bool, Status> {
        let company_id = self.company_id.clone();
        self.port.run(move |it| it.change_knowledge(&company_id, command)).await?.map_err(refused)
    }
}

fn refused(rejection: KnowledgeRejection) -> Status {
    use KnowledgeRejection as R;
    let kind = match rejection {
        R::UnknownArticle => RejectionKind::NotFound,
        R::NotTheAgent => RejectionKind::PermissionDenied,
        R::ArticleChanged(_) => RejectionKind::Conflict,
        R::BadTitle(_)
        | R::EmptyBody
        | R::LongBody(_)
        | R::BadKeywords(_)
        | R::BadLanguage
        | R::BadDates
        | R::BadConfirmationTime
        | R::UnknownQueue(_)
        | R::KindChanged
        | R::BadReason(_)
        | R::BadPeriod(_) => RejectionKind::InvalidArgument,
        R::TooManyArticles(_) | R::TooManyVersions(_) | R::NotPending | R::NotInAudience => {
            RejectionKind::FailedPrecondition
        }
    };
    status_of(kind, rejection.code(), rejection.to_string())
}
