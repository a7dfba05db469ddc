//! Seals and opens the personal fields of facts.
//!
//! ```text
//! U+FDD0 base64url( day u32, tree id u32, leaf u48, length u8, company, nonce, ciphertext, tag ) [ "#" caller digest in hex ]
//! ```

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use futures::stream::{BoxStream, FuturesUnordered, StreamExt as _};
use sha2::{Digest as _, Sha256};
use trunkline_model::contact::{PersonalMap, map_number};
use trunkline_model::facts::{AgentFact, AnyFact, ContactFact, Recorded};
use trunkline_model::vocabulary::{
    CallerDigest, CompanyId, ContactId, DIGEST_SEPARATOR, PhoneNumber, SEALED_PREFIX, Timestamp,
};

use super::cache::{CALLER_DEPTH, CONTACT_DEPTH};
use super::cipher::DataKey;
use super::objects::{TreeName, TreeUse};
use super::{KeyStore, KeyStoreError, NO_COMPANY, day_of};

/// The leaf of a contact in each day's tree.
pub(super) fn contact_leaf(contact_id: &str) -> u64 {
    first_u64(&Sha256::digest(contact_id)) >> (64 - 4 * CONTACT_DEPTH)
}

/// The leaf of a caller in the company's tree for digests.
pub(super) fn caller_leaf(digest: CallerDigest) -> u64 {
    digest.reveal() >> (64 - 4 * CALLER_DEPTH)
}

fn first_u64(bytes: &[u8]) -> u64 {
    bytes.iter().take(8).fold(0, |sum, byte| sum << 8 | u64::from(*byte))
}

struct SealedValue {
    company: String,
    tree: TreeName,
    leaf: u64,
    ciphertext: Vec<u8>,
}

impl SealedValue {
    fn encode(&self) -> String {
        let (day, id, leaf) =
            (self.tree.day.to_be_bytes(), self.tree.id.to_be_bytes(), self.leaf.to_be_bytes());
        // An id has at most 64 bytes.
        let len = [self.company.len() as u8];
        let parts: [&[u8]; 6] = [&day, &id, &leaf[2..], &len, self.company.as_bytes(), &self.ciphertext];
        let mut text = String::from(SEALED_PREFIX);
        URL_SAFE_NO_PAD.encode_string(parts.concat(), &mut text);
        text
    }

    fn decode(text: &str) -> Option<Self> {
        let bytes =
            URL_SAFE_NO_PAD.decode(text.strip_prefix(SEALED_PREFIX)?.split(DIGEST_SEPARATOR).next()?).ok()?;
        let (day, rest) = bytes.split_first_chunk()?;
        let (id, rest) = rest.split_first_chunk()?;
        let (leaf, rest) = rest.split_first_chunk::<6>()?;
        let (len, rest) = rest.split_first()?;
        let (company, ciphertext) = rest.split_at_checked(usize::from(*len))?;
        // The company becomes part of a path.
        let company = std::str::from_utf8(company)
            .ok()
            .filter(|it| *it == NO_COMPANY || CompanyId::parse(it).is_ok())?;
        let tree =
            TreeName { usage: TreeUse::Contacts, day: u32::from_be_bytes(*day), id: u32::from_be_bytes(*id) };
        Some(Self {
            company: company.to_owned(),
            tree,
            leaf: first_u64(leaf),
            ciphertext: ciphertext.to_vec(),
        })
    }
}

impl KeyStore {
    /// Seals a personal value of a contact under the tree of the day of `at`. Never waits. The text is returned as it is when it
    /// is empty or no key store is configured. It is empty when the contact is erased.
    pub fn seal(
        &self,
        company_id: Option<&CompanyId>,
        contact_id: &ContactId,
        at: Timestamp,
        text: &str,
    ) -> String {
        self.sealer(company_id, contact_id, at)(text)
    }

    /// As [`KeyStore::seal`], for several values at once. Deriving the key costs more than sealing, and is done once.
    pub fn sealer(
        &self,
        company_id: Option<&CompanyId>,
        contact_id: &ContactId,
        at: Timestamp,
    ) -> impl FnMut(&str) -> String {
        let (company, mut derived) = (company_id.map_or(NO_COMPANY, CompanyId::as_str), None);
        move |text: &str| {
            let Some(inner) = self.0.as_ref().filter(|_| !text.is_empty()) else { return text.to_owned() };
            let (leaf, key) = *derived.get_or_insert_with(|| {
                let (keys, leaf) = (inner.company(company), contact_leaf(contact_id.as_str()));
                (leaf, keys.writing_key(TreeUse::Contacts, day_of(at), leaf, || inner.wake.notify_one()))
            });
            let Some((tree, key)) = key else { return String::new() };
            let ciphertext = DataKey(key).seal("", text.as_bytes());
            SealedValue { company: company.to_owned(), tree, leaf, ciphertext }.encode()
        }
    }

    /// Seals the personal fields of a fact, and keys its caller digest. The writer calls it once, before the append. Never waits.
    pub fn seal_fact(&self, company_id: Option<&CompanyId>, recorded: &mut Recorded<ContactFact>) {
        if self.0.is_none() {
            return;
        }
        let Recorded { meta, fact } = recorded;
        let at = meta.occurred_at;
        let carried = match fact {
            ContactFact::ContactQueueRequested { company_id, caller_digest, .. }
            | ContactFact::BotStarted { company_id, caller_digest, .. } => {
                *caller_digest = caller_digest.and_then(|digest| self.keyed_digest(company_id, digest, at));
                return;
            }
            // Routing recognises the caller of a scheduled callback, and cannot open the number.
            ContactFact::CallbackPromised { company_id, number, due_at: Some(_), .. } => {
                self.keyed_digest(company_id, CallerDigest::of(company_id, number), at)
            }
            _ => None,
        };
        let contact_id = fact.contact_id().clone();
        let mut seal = self.sealer(company_id, &contact_id, at);
        fact.map_personal(&mut |_, text| match (seal(text), carried) {
            (sealed, Some(digest)) if !sealed.is_empty() => {
                format!("{sealed}{DIGEST_SEPARATOR}{:x}", digest.reveal())
            }
            (sealed, _) => sealed,
        });
    }

    /// A digest that cannot be computed from the number once the caller is erased.
    fn keyed_digest(
        &self,
        company_id: &CompanyId,
        digest: CallerDigest,
        at: Timestamp,
    ) -> Option<CallerDigest> {
        let inner = self.0.as_ref()?;
        let keys = inner.company(company_id.as_str());
        let (_, key) =
            keys.writing_key(TreeUse::Callers, day_of(at), caller_leaf(digest), || inner.wake.notify_one())?;
        let keyed = Sha256::new().chain_update(key).chain_update(digest.reveal().to_be_bytes()).finalize();
        CallerDigest::new(first_u64(&keyed))
    }

    /// Opens a value with the trees in memory; `None` when its tree is not. Clear text is returned as it is, and an erased value
    /// as the empty text.
    pub fn open_cached(&self, text: &str) -> Option<String> {
        if text.strip_prefix(SEALED_PREFIX) == Some("") {
            return Some(String::new());
        }
        let Some(value) = SealedValue::decode(text) else { return Some(text.to_owned()) };
        let key = self.0.as_ref()?.company(&value.company).reading_key(value.tree, value.leaf)?;
        let plain = key.and_then(|key| String::from_utf8(DataKey(key).open("", &value.ciphertext)?).ok());
        Some(plain.unwrap_or_default())
    }

    /// Opens a value. Clear text is returned as it is, and an erased value as the empty text.
    ///
    /// # Errors
    /// When its tree is not in memory and the key store cannot be read.
    pub async fn open(&self, text: &str) -> Result<String, KeyStoreError> {
        if let Some(opened) = self.open_cached(text) {
            return Ok(opened);
        }
        if let Some(SealedValue { company, tree, .. }) = SealedValue::decode(text) {
            let inner = self.inner()?;
            inner.company(&company).load_tree(&inner.objects, tree).await?;
        }
        Ok(self.open_cached(text).unwrap_or_default())
    }

    /// Opens every value that `map_personal` passes to its argument. `map_personal` runs twice if a tree has to be read.
    ///
    /// # Errors
    /// As of [`KeyStore::open`]. The values that could not be opened then stay sealed.
    pub async fn open_all<T: Clone + Send>(
        &self,
        values: &mut T,
        map_personal: impl Fn(&mut T, PersonalMap<'_>) + Send,
    ) -> Result<(), KeyStoreError> {
        let (sealed, mut missing) = (values.clone(), Vec::new());
        map_personal(values, &mut |_, text| {
            self.open_cached(text).unwrap_or_else(|| {
                missing.push(text.to_owned());
                text.to_owned()
            })
        });
        if missing.is_empty() {
            return Ok(());
        }
        for text in &missing {
            self.open(text).await?;
        }
        // From the start: a user's text may look sealed, and must not be opened a second time.
        *values = sealed;
        map_personal(values, &mut |_, text| self.open_cached(text).unwrap_or_default());
        Ok(())
    }

    /// As [`KeyStore::open_all`] for each of `many`. Those whose trees are in memory come first, in their order, and the others are
    /// read at the same time, so a key store that is silent holds up only these, and only once.
    pub fn open_each<'a, T: Clone + Send + 'a>(
        &'a self,
        many: impl IntoIterator<Item = T>,
        map_personal: fn(&mut T, PersonalMap<'_>),
    ) -> BoxStream<'a, (T, Result<(), KeyStoreError>)> {
        let open = |sealed: T| async move {
            let mut opened = sealed.clone();
            match self.open_all(&mut opened, map_personal).await {
                Ok(()) => (opened, Ok(())),
                Err(error) => (sealed, Err(error)),
            }
        };
        many.into_iter().map(open).collect::<FuturesUnordered<_>>().boxed()
    }

    /// Opens the personal fields of a fact.
    pub async fn open_fact(&self, fact: &mut ContactFact) -> Result<(), KeyStoreError> {
        if fact.has_sealed_value() { self.open_all(fact, ContactFact::map_personal).await } else { Ok(()) }
    }

    /// Opens the personal fields of a fact of any log.
    pub async fn open_any(&self, fact: &mut AnyFact) -> Result<(), KeyStoreError> {
        match fact {
            AnyFact::Contacts(fact) => self.open_fact(fact).await,
            AnyFact::Agents(
                AgentFact::ContactNoted { note, .. } | AgentFact::ScriptAnswered { answers: note, .. },
            ) => {
                *note = self.open(note).await?;
                Ok(())
            }
            // The other logs hold no customer's data.
            _ => Ok(()),
        }
    }

    /// Opens a number; `None` when it is erased.
    pub async fn open_number(&self, number: &PhoneNumber) -> Result<Option<PhoneNumber>, KeyStoreError> {
        let mut number = Some(number.clone());
        self.open_all(&mut number, |number, map| map_number("caller", number, map)).await?;
        Ok(number)
    }
}
