//! The sites of a spreadsheet. An id is in Latin letters, so a new site keeps what was typed as its name.

use serde_json::{Value, json};
use trunkline_directory_api::v1 as pb;
use trunkline_model::facts::{Operator, Site};
use trunkline_model::text::search_key;
use trunkline_model::vocabulary::SiteId;

use super::edit;
use super::names::{key, slug};

const NAME_BYTES_MAX: usize = 200;

pub(super) struct Sites<'a> {
    operator: &'a Operator,
    /// The operator's, then the new ones.
    all: Vec<Site>,
}

impl<'a> Sites<'a> {
    pub(super) fn new(operator: &'a Operator) -> Self {
        Self { operator, all: operator.sites.clone() }
    }

    pub(super) fn id_of(&self, typed: &str) -> Result<SiteId, &'static str> {
        let wanted = key(typed);
        let alike = || self.all.iter().find(|it| search_key(&key(&it.name)) == search_key(&wanted));
        match self.all.iter().find(|it| key(&it.name) == wanted).or_else(alike) {
            Some(site) => Ok(site.site_id.clone()),
            None if typed.len() > NAME_BYTES_MAX => Err("the name of the site is too long"),
            None => SiteId::parse(typed)
                .or_else(|_| SiteId::from_name(&slug(typed)))
                .map_err(|_| "write the site in Latin or Cyrillic letters"),
        }
    }

    /// Names the site of an accepted row, unless it has a name or the row gave its id.
    pub(super) fn name(&mut self, typed: &str) {
        if let Ok(site_id) = self.id_of(typed)
            && site_id.as_str() != typed
            && self.all.iter().all(|it| it.site_id != site_id)
        {
            self.all.push(Site { site_id, name: typed.to_owned() });
        }
    }

    /// The edit that lists the new sites, if there are any.
    pub(super) fn edit(&self) -> Option<pb::Edit> {
        let keys = |sites: &[Site]| {
            let listed: Value =
                sites.iter().map(|it| json!({"id": it.site_id.as_str(), "name": it.name})).collect();
            json!({"sites": if sites.is_empty() { Value::Null } else { listed }})
        };
        let (id, old) = (self.operator.operator_id.as_str(), &self.operator.sites);
        (self.all != *old)
            .then(|| edit("operator", id, pb::ChangeKind::Changed, &keys(&self.all), &keys(old)))
    }
}
