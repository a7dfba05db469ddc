//! Articles as the API shows them.

use trunkline_channels_api::v1::{ArticleState, ArticleView};
use trunkline_knowledge_rules::{ArticleRecord, KnowledgeBase, Publication, VersionRecord, VersionState};
use trunkline_model::facts::ProposalOutcome;
use trunkline_model::vocabulary::{AgentId, Timestamp};
use trunkline_proto::convert::article_properties;

/// A version for the company and the operator's staff.
pub(super) fn version_view(
    base: KnowledgeBase<'_>,
    article: &ArticleRecord,
    of: &VersionRecord,
) -> ArticleView {
    let in_force = article.in_force(base.now);
    // While a change waits, the receipts are still those of the news in force.
    let counted = in_force.as_ref().filter(|it| of.version == article.latest_version && it.due_at.is_some());
    let receipts = counted.map(|it| base.receipts(it)).unwrap_or_default();
    ArticleView {
        article_id: article.article_id.to_string(),
        state: state(article.state(of, base.now)).into(),
        published_version: in_force
            .as_ref()
            .filter(|it| !it.ended(base.now))
            .map_or(0, |it| it.version.version),
        reason: of.reason.clone(),
        due_at_ms: or_zero(counted.and_then(|it| it.due_at)),
        read_count: count(receipts.given.len()),
        unread_count: count(receipts.missing.len()),
        ..shared_view(base, of)
    }
}

/// The published version for an agent.
pub(super) fn desk_view(base: KnowledgeBase<'_>, it: &Publication, agent_id: &AgentId) -> ArticleView {
    let receipt = it.due_at.and_then(|_| base.receipt(it, agent_id));
    ArticleView {
        article_id: it.article_id.to_string(),
        state: ArticleState::Published.into(),
        published_version: it.version.version,
        due_at_ms: or_zero(it.due_at),
        receipt_required: receipt.is_none() && base.addresses(it, agent_id),
        read_at_ms: or_zero(receipt.map(|it| it.read_at)),
        ..shared_view(base, &it.version)
    }
}

fn shared_view(base: KnowledgeBase<'_>, of: &VersionRecord) -> ArticleView {
    ArticleView {
        company_id: base.company_id.to_string(),
        version: of.version,
        properties: article_properties(&of.properties),
        author_name: base.directory.person_name(&of.author, base.company_id, of.saved_at),
        saved_at_ms: of.saved_at.0,
        published_at_ms: or_zero(of.effective_at()),
        overridden: of.outcome == Some(ProposalOutcome::Overridden),
        ..ArticleView::default()
    }
}

pub(super) fn state(state: VersionState) -> ArticleState {
    match state {
        VersionState::Pending => ArticleState::Pending,
        VersionState::Rejected => ArticleState::Rejected,
        VersionState::Scheduled => ArticleState::Scheduled,
        VersionState::Published => ArticleState::Published,
        VersionState::Expired => ArticleState::Expired,
        VersionState::Archived => ArticleState::Archived,
        VersionState::Replaced => ArticleState::Replaced,
    }
}

pub(super) fn count(len: usize) -> u32 {
    u32::try_from(len).unwrap_or(u32::MAX)
}

fn or_zero(at: Option<Timestamp>) -> i64 {
    at.map_or(0, |at| at.0)
}
