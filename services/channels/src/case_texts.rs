//! The texts of a case. They are stored as a message: the title as its subject, the public text as its text, the token of the status
//! page as its external id, and the tags as attributes.

use trunkline_channels_api::v1::{Attribute, MessageContent};
use trunkline_channels_rules::{CaseContent, ThreadRecord, hex_digest};
use trunkline_model::vocabulary::CompanyId;
use unicode_normalization::UnicodeNormalization as _;

use crate::attributes::TAG;
use crate::content::ContentError;
use crate::port::{Port, PortError};

#[derive(Debug, Default)]
pub(crate) struct CaseTexts {
    pub title: String,
    pub public_text: String,
    /// Empty for a new one.
    pub status_token: String,
    pub tags: Vec<String>,
}

impl CaseTexts {
    /// In characters.
    pub const TITLE_LEN_MAX: usize = 200;
}

impl Port {
    pub async fn store_case(
        &self,
        thread: &ThreadRecord,
        texts: CaseTexts,
    ) -> Result<CaseContent, PortError> {
        let (mut tags, mut tag_digests) = (Vec::new(), Vec::new());
        for tag in texts.tags.iter().map(|it| composed(it)) {
            tag_digests.push(self.tag_digest(&thread.company_id, &tag).await?);
            tags.push(Attribute { key: TAG.to_owned(), value: tag });
        }
        let mint = &self.platform().mint;
        let token = match texts.status_token.as_str() {
            "" => format!("{:016x}{:016x}", mint.random(), mint.random()),
            _ => texts.status_token,
        };
        let token_digest = hex_digest(&token);
        let content = MessageContent {
            subject: texts.title,
            text: texts.public_text,
            external_id: token,
            attributes: tags,
            ..MessageContent::default()
        };
        let content_id = Box::pin(self.store(thread, content, Vec::new(), None)).await?.message_id;
        Ok(CaseContent { content_id, token_digest, tag_digests })
    }

    pub async fn tag_digest(&self, company_id: &CompanyId, tag: &str) -> Result<String, ContentError> {
        let key = self.platform().keys.digest_key(company_id).await?;
        Ok(hex::encode(&key.digest("case tag", tag.as_bytes())[..16]))
    }
}

/// Some keyboards and files spell an accented letter as two characters.
pub(crate) fn composed(typed: &str) -> String {
    typed.nfc().collect()
}
