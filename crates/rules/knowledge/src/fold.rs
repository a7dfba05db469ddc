//! Folds the facts of the knowledge base into rows.

use trunkline_model::facts::{Meta, ProposalOutcome, ThreadFact};
use trunkline_model::kernel::rows::{RowsMut, read, write};
use trunkline_model::vocabulary::{CompanyId, Timestamp};

use crate::article::{ArticleRecord, VersionRecord};
use crate::catalog::change_count;
use crate::news::NewsReceipt;
use crate::usage;

/// The keys of the rows. An article's id is derived from its company's, so it is unique among all companies.
pub(crate) mod key {
    use trunkline_model::vocabulary::{AgentId, ArticleId, CompanyId};

    pub(crate) fn change_count(company_id: &CompanyId) -> String {
        format!("knowledge/changes/{company_id}")
    }

    pub(crate) fn article_count(company_id: &CompanyId) -> String {
        format!("knowledge/count/{company_id}")
    }

    pub(crate) fn articles(company_id: &CompanyId) -> String {
        format!("knowledge/article/{company_id}/")
    }

    pub(crate) fn article(company_id: &CompanyId, article_id: &ArticleId) -> String {
        format!("{}{article_id}", articles(company_id))
    }

    pub(crate) fn body(article_id: &ArticleId, version: u32) -> String {
        format!("knowledge/body/{article_id}/{version}")
    }

    pub(crate) fn receipts(article_id: &ArticleId) -> String {
        format!("knowledge/receipt/{article_id}/")
    }

    pub(crate) fn receipt(article_id: &ArticleId, agent_id: &AgentId) -> String {
        format!("{}{agent_id}", receipts(article_id))
    }

    pub(crate) fn last_use(article_id: &ArticleId, agent_id: &AgentId) -> String {
        format!("knowledge/last-use/{article_id}/{agent_id}")
    }

    pub(crate) fn usage(company_id: &CompanyId, date: &str) -> String {
        format!("knowledge/usage/{company_id}/{date}/")
    }

    pub(crate) fn failed_searches(company_id: &CompanyId) -> String {
        format!("knowledge/failed/{company_id}/")
    }
}

pub fn fold(rows: &mut dyn RowsMut, meta: &Meta, fact: &ThreadFact) {
    let at = meta.occurred_at;
    match fact {
        ThreadFact::ArticleRevised {
            company_id,
            article_id,
            version,
            properties,
            body,
            author,
            imported,
            approval_required,
        } => {
            let mut versions = read(rows, &key::article(company_id, article_id))
                .map_or_else(Vec::new, |it: ArticleRecord| it.versions);
            if versions.is_empty() {
                let count: u32 = read(rows, &key::article_count(company_id)).unwrap_or(0);
                write(rows, &key::article_count(company_id), &(count + 1));
            }
            for pending in versions.iter_mut().filter(|it| it.outcome.is_none()) {
                decide(pending, ProposalOutcome::Superseded, "", at);
            }
            // After a recovery of the former cell, a moved company may bring a number for the second time.
            versions.retain(|it| it.version < *version);
            versions.push(VersionRecord {
                version: *version,
                properties: properties.clone(),
                author: author.clone(),
                saved_at: at,
                imported: *imported,
                outcome: (!approval_required).then_some(ProposalOutcome::Approved),
                decided_at: at,
                reason: String::new(),
            });
            write(rows, &key::body(article_id, *version), body);
            store(
                rows,
                company_id,
                &ArticleRecord { article_id: article_id.clone(), versions, latest_version: *version },
            );
        }
        ThreadFact::ArticleVersionDecided { company_id, article_id, version, outcome, reason, .. } => {
            let Some(mut article) = read::<ArticleRecord>(rows, &key::article(company_id, article_id)) else {
                return;
            };
            let withdrawn = *outcome == ProposalOutcome::Withdrawn;
            // A rejection and its reason stay in the history.
            let open =
                |it: &&mut VersionRecord| it.version == *version && (it.outcome.is_none() || !withdrawn);
            if let Some(decided) = article.versions.iter_mut().find(open) {
                decide(decided, *outcome, reason, at);
            }
            let approved_version = article.schedule().next().map(|(it, _)| it.version);
            article.latest_version = approved_version.filter(|_| withdrawn).unwrap_or(article.latest_version);
            store(rows, company_id, &article);
        }
        ThreadFact::NewsRead { article_id, version, agent_id, .. } => {
            let receipt = NewsReceipt { agent_id: agent_id.clone(), version: *version, read_at: at };
            write(rows, &key::receipt(article_id, agent_id), &receipt);
        }
        ThreadFact::ArticleUsed { .. } | ThreadFact::ArticleSearchFailed { .. } => {
            usage::fold(rows, meta, fact)
        }
        // The other facts are not about the knowledge base.
        _ => {}
    }
}

fn decide(version: &mut VersionRecord, outcome: ProposalOutcome, reason: &str, at: Timestamp) {
    (version.outcome, version.reason, version.decided_at) = (Some(outcome), reason.to_owned(), at);
}

fn store(rows: &mut dyn RowsMut, company_id: &CompanyId, article: &ArticleRecord) {
    let count = change_count(rows, company_id) + 1;
    write(rows, &key::change_count(company_id), &count);
    write(rows, &key::article(company_id, &article.article_id), article);
}
