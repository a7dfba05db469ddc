//! Finds what the threads hold of one person.

use std::collections::BTreeSet;

use futures::{StreamExt as _, TryStreamExt as _, stream};
use tonic::Status;
use trunkline_channels_api::v1::MessageContent;
use trunkline_channels_rules::{MessageParties, MessageRecord, PartyRole, ThreadRecord, address};
use trunkline_model::vocabulary::{CompanyId, ContactId, CustomerId, ThreadId};

use super::{invalid, text};
use crate::mail::recipients;
use crate::port::{Port, PortError};

/// So many threads are read at a time, and so many messages of each. Each message is an object, and a bucket answers slowly.
const READ_COUNT_MAX: usize = 8;

pub(super) struct Person {
    /// The customers that the request names.
    pub named_ids: Vec<CustomerId>,
    /// Those, and the customers that have no other threads than the person's.
    pub customer_ids: BTreeSet<CustomerId>,
    /// In the order of their ids.
    pub threads: Vec<PersonalThread>,
    /// The other customers whose threads are merged with the person's, or were split from them, and their former customers.
    pub related_ids: BTreeSet<CustomerId>,
}

/// A thread that holds data of the person.
pub(super) struct PersonalThread {
    pub record: ThreadRecord,
    /// Whether the person is its customer. It is then erased whole.
    pub own: bool,
    /// All of an own thread; of another, those in which the person has a role.
    pub messages: Vec<PersonalMessage>,
}

pub(super) struct PersonalMessage {
    pub record: MessageRecord,
    pub content: MessageContent,
    pub role: Option<PartyRole>,
    pub exported: bool,
}

/// The person whom these addresses or contacts name. Links are not followed: two people may be linked with one number.
pub(super) async fn find(
    port: &Port,
    company_id: &CompanyId,
    all_typed: &[String],
) -> Result<Person, Status> {
    let (mut customer_ids, mut thread_ids) = (Vec::new(), BTreeSet::new());
    for typed in all_typed {
        let typed = text("address", typed, 1..=320)?;
        match ContactId::parse(&typed) {
            _ if !port.content().is_configured() => {}
            Ok(contact_id) => {
                let (visitor_id, thread_id) = of_contact(port, company_id, &contact_id).await?;
                customer_ids.extend(visitor_id);
                thread_ids.extend(thread_id);
            }
            Err(_) => customer_ids.extend(Box::pin(of_address(port, company_id, &typed)).await?),
        }
    }
    let (mut addresses, mut own_ids) = (BTreeSet::new(), thread_ids.clone());
    for customer_id in &customer_ids {
        addresses.extend(shown_address(port, company_id, customer_id).await?.filter(|it| !it.is_empty()));
        own_ids.extend(port.read(|index| index.customer_threads(customer_id, usize::MAX))?);
    }
    thread_ids.extend(port.read(|index| index.personal_threads(&customer_ids))?);
    let mut person = Person {
        customer_ids: customer_ids.iter().cloned().collect(),
        named_ids: customer_ids,
        threads: Vec::new(),
        related_ids: BTreeSet::new(),
    };
    let mut reads = Vec::new();
    for thread_id in &thread_ids {
        let record = port.query(|index| index.thread_of(company_id, thread_id))?;
        reads.push(Box::pin(read(port, record, own_ids.contains(thread_id), &addresses)));
    }
    person.threads = stream::iter(reads).buffered(READ_COUNT_MAX).try_collect().await?;
    person.threads.retain(|it| it.own || !it.messages.is_empty());
    Box::pin(follow_merges(port, &mut person, &addresses)).await?;
    own_ids.extend(person.threads.iter().filter(|it| it.own).map(|it| it.record.thread_id.clone()));
    // The customer of a thread that was found by an alias or a contact goes too, unless another thread needs it.
    for owner in person.threads.iter().filter(|it| it.own).map(|it| &it.record.customer_id) {
        if !person.customer_ids.contains(owner)
            && port.read(|index| index.personal_threads(std::slice::from_ref(owner)).is_subset(&own_ids))?
        {
            person.customer_ids.insert(owner.clone());
        }
    }
    Ok(person)
}

/// Adds the threads that are merged with the person's own or were split from them, if they have the same customer. Another person's
/// thread is never taken.
async fn follow_merges(
    port: &Port,
    person: &mut Person,
    addresses: &BTreeSet<String>,
) -> Result<(), PortError> {
    let own = || person.threads.iter().filter(|it| it.own).map(|it| &it.record);
    let owner_ids: BTreeSet<CustomerId> = own().map(|it| it.customer_id.clone()).collect();
    let related: Vec<ThreadRecord> =
        port.read(|index| own().flat_map(|it| index.related_threads(&it.thread_id)).collect())?;
    for thread in own() {
        if port.read(|index| index.customer_number(&thread.thread_id))? > 1 {
            let first_sender = port.content_of(thread, 1).await?.unwrap_or_default().sender_address;
            person.related_ids.extend(port.content().find_customer(&thread.company_id, &first_sender).await?);
        }
    }
    for thread in related {
        let place = person.threads.binary_search_by(|it| it.record.thread_id.cmp(&thread.thread_id));
        if place.is_ok_and(|at| person.threads[at].own) {
            continue;
        }
        if !owner_ids.contains(&thread.customer_id)
            && !Box::pin(is_own_visit(port, &thread, &owner_ids, addresses)).await?
        {
            person.related_ids.insert(thread.customer_id);
            continue;
        }
        let thread = Box::pin(read(port, thread, true, addresses)).await?;
        match place {
            Ok(at) => person.threads[at] = thread,
            Err(at) => person.threads.insert(at, thread),
        }
    }
    Ok(())
}

/// Whether a thread is an anonymous visitor's that an agent has taken for the person: it is merged with the person's threads alone, the
/// person is no visitor too, and it gives no other address.
async fn is_own_visit(
    port: &Port,
    thread: &ThreadRecord,
    owner_ids: &BTreeSet<CustomerId>,
    addresses: &BTreeSet<String>,
) -> Result<bool, PortError> {
    let mut others = port.read(|index| index.merge_group(&thread.thread_id))?;
    others.retain(|it| it.customer_id != thread.customer_id);
    let known = port.content().address_of(&thread.company_id, &thread.customer_id).await?;
    let typed = Box::pin(self::addresses(port, &thread.company_id, &thread.other_customer_ids)).await?;
    Ok(known.is_some_and(|it| address::is_anonymous(&it))
        && !addresses.is_empty()
        && !others.is_empty()
        && others.iter().all(|it| owner_ids.contains(&it.customer_id))
        && typed.iter().all(|it| addresses.contains(it)))
}

/// The customers with a typed address.
async fn of_address(port: &Port, company_id: &CompanyId, typed: &str) -> Result<Vec<CustomerId>, Status> {
    let (mut found, mut addresses) = (Vec::new(), Vec::new());
    for candidate in address::candidates(typed) {
        if let Some(customer_id) = port.content().find_customer(company_id, &candidate).await? {
            found.push(customer_id);
            addresses.push(candidate);
        }
    }
    // The user 42 of a web site and the user 42 of Telegram are two people.
    if addresses.len() > 1 && address::universal(typed).is_none() {
        let kinds: Vec<&str> = addresses.iter().filter_map(|it| it.split(':').next()).collect();
        let why = format!("several channels know this id: put `{}:` before it", kinds.join(":` or `"));
        return Err(invalid("AMBIGUOUS_ADDRESS", why));
    }
    Ok(found)
}

/// A contact names its thread. It is also the only name of an anonymous visitor.
async fn of_contact(
    port: &Port,
    company_id: &CompanyId,
    contact_id: &ContactId,
) -> Result<(Option<CustomerId>, Option<ThreadId>), PortError> {
    let thread =
        port.read(|index| index.thread_of(company_id, &index.contact(contact_id)?.thread_id).ok())?;
    let Some(thread) = thread.filter(|it| !it.erased) else { return Ok(Default::default()) };
    let known = port.content().address_of(company_id, &thread.customer_id).await?;
    let visitor = known.is_some_and(|it| address::is_anonymous(&it)).then_some(thread.customer_id);
    Ok((visitor, Some(thread.thread_id)))
}

/// The addresses by which a request can name these customers. An erased customer has none.
pub(super) async fn addresses(
    port: &Port,
    company_id: &CompanyId,
    customer_ids: &[CustomerId],
) -> Result<Vec<String>, PortError> {
    let mut addresses = Vec::new();
    for customer_id in customer_ids {
        addresses.extend(match port.content().address_of(company_id, customer_id).await? {
            Some(known) if address::is_anonymous(&known) => port.read(|index| {
                let thread_id = index.customer_threads(customer_id, 1).pop()?;
                index.thread_contacts(&thread_id).pop().map(|it| it.to_string())
            })?,
            known => known,
        });
    }
    Ok(addresses)
}

async fn shown_address(
    port: &Port,
    company_id: &CompanyId,
    customer_id: &CustomerId,
) -> Result<Option<String>, PortError> {
    Ok(port.content().address_of(company_id, customer_id).await?.map(|it| address::shown(&it).to_owned()))
}

async fn read(
    port: &Port,
    record: ThreadRecord,
    mut own: bool,
    addresses: &BTreeSet<String>,
) -> Result<PersonalThread, PortError> {
    let owner = shown_address(port, &record.company_id, &record.customer_id).await?;
    let (mut all, mut of_owner) = (Vec::new(), addresses.clone());
    let messages = port.read(|index| index.messages(&record.thread_id, 0, usize::MAX))?;
    let reads: Vec<_> = messages.iter().map(|it| port.content_of(&record, it.number)).collect();
    let contents: Vec<_> = stream::iter(reads).buffered(READ_COUNT_MAX).try_collect().await?;
    for (message, content) in messages.into_iter().zip(contents) {
        let Some(content) = content else { continue };
        let aliases = content.aliases.iter().chain([&content.claimed_email]);
        let parties = MessageParties {
            kind: message.kind,
            sender: content.sender_address.clone(),
            aliases: aliases.filter_map(|it| address::universal(it)).collect(),
            recipients: recipients::of(&content),
        };
        if let Some(owner) = owner.as_ref().filter(|it| **it == parties.sender) {
            own |= parties.identifies(owner, addresses);
            of_owner.extend(parties.aliases.iter().chain([owner]).cloned());
        }
        all.push((message, content, parties));
    }
    let customer_number = port.read(|index| index.customer_number(&record.thread_id))?;
    let messages = all.into_iter().filter_map(|(record, mut content, parties)| {
        if let Some(mail) = &mut content.mail {
            mail.bcc.retain(|it| addresses.contains(it));
        }
        // A reply from before a correction belongs to its recipient.
        let early = record.number < customer_number;
        let role =
            (early && parties.is_to(addresses)).then_some(PartyRole::Sender).or(parties.role_of(addresses));
        let to_former = early && parties.is_to_others(&of_owner);
        let exported = if own {
            !parties.is_from_other(&of_owner) && !to_former
        } else {
            role == Some(PartyRole::Sender)
        };
        (own || role.is_some()).then_some(PersonalMessage { record, content, role, exported })
    });
    Ok(PersonalThread { messages: messages.collect(), record, own })
}
