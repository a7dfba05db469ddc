//! The cells that a media node serves. Nodes with the same cells form a pool, and take over each other's contacts.

use std::collections::BTreeSet;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::Trunk;
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId, Timestamp};

/// Without any cell it is the one pool of a cluster, which also serves cells that are added later.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MediaPool(BTreeSet<Cell>);

/// The cell of a request that is for another pool.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("cell {0} belongs to another media pool")]
pub struct OtherPool(pub Cell);

impl MediaPool {
    pub fn of(cells: &[u32]) -> Self {
        Self(cells.iter().copied().map(Cell).collect())
    }

    pub fn serves_all(&self) -> bool {
        self.0.is_empty()
    }

    pub fn serves(&self, cell: Cell) -> bool {
        self.serves_all() || self.0.contains(&cell)
    }

    /// Whether a node of this pool takes every call that a node of `other` takes.
    pub fn covers(&self, other: &Self, cell_count: u32) -> bool {
        (0..cell_count).map(Cell).all(|cell| self.serves(cell) || !other.serves(cell))
    }

    pub fn admit(&self, cell: Cell) -> Result<(), OtherPool> {
        self.serves(cell).then_some(()).ok_or(OtherPool(cell))
    }

    /// Every pool admits an undefined company, so that the request gets its usual refusal.
    pub fn admit_company(
        &self,
        directory: &Directory,
        company_id: &CompanyId,
        at: Timestamp,
    ) -> Result<(), OtherPool> {
        directory.company(company_id, at).map_or(Ok(()), |it| self.admit(it.cell))
    }

    /// As [`Self::admit_company`].
    pub fn admit_agent(
        &self,
        directory: &Directory,
        agent_id: &AgentId,
        at: Timestamp,
    ) -> Result<(), OtherPool> {
        directory.agent(agent_id, at).map_or(Ok(()), |it| self.admit(it.cell))
    }

    /// Whether the pool's nodes register a trunk's account. The carrier sends the calls of the account's number to them then.
    pub fn registers(&self, directory: &Directory, trunk: &Trunk, at: Timestamp) -> bool {
        let number = trunk.number.as_ref().and_then(|it| directory.number(it, at));
        trunk.registers && number.is_none_or(|it| self.admit_company(directory, &it.company_id, at).is_ok())
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::{Company, DirectoryFact, Number};
    use trunkline_model::kernel::Decider;
    use trunkline_model::samples::{self, id, phone};

    use super::*;

    #[test]
    fn a_pool_covers_another_only_with_all_of_its_cells() {
        for (own, other, covers) in [
            (&[][..], &[1][..], true),
            (&[0, 1], &[1], true),
            (&[1], &[0, 1], false),
            (&[0, 1], &[], false),
            (&[0, 1, 2], &[], true),
        ] {
            assert_eq!(MediaPool::of(own).covers(&MediaPool::of(other), 3), covers, "{own:?} {other:?}");
        }
    }

    #[test]
    fn an_account_with_a_number_is_registered_by_the_pool_of_that_number() {
        let (mut directory, number) = (Directory::default(), "+493023125100");
        directory.evolve(&DirectoryFact::CompanyDefined(Company { cell: Cell(1), ..samples::company("a") }));
        directory.evolve(&DirectoryFact::NumberDefined(Number {
            company_id: id("cmp_a"),
            ..samples::number(number, "a")
        }));
        let by_pool = |registers, number: Option<&str>| {
            let trunk = Trunk {
                registers,
                number: number.map(phone),
                ..Trunk::new(id("trk_a"), "192.0.2.1".to_owned())
            };
            [0, 1].map(|cell| MediaPool::of(&[cell]).registers(&directory, &trunk, Timestamp(1)))
        };
        assert_eq!(by_pool(true, Some(number)), [false, true]);
        assert_eq!((by_pool(true, None), by_pool(false, Some(number))), ([true, true], [false, false]));
    }
}
