//! Random changes to one or two rows.

use crate::problem::{Choice, OFF};
use crate::row::Row;

/// The generator wyrand.
pub(crate) struct Random(pub u64);

impl Random {
    /// A number from `0..bound`.
    #[inline]
    pub fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_add(0xa076_1d64_78bd_642f);
        let product = u128::from(self.0).wrapping_mul(u128::from(self.0 ^ 0xe703_7ed1_a0b4_28db));
        let bits = (product >> 64) as u64 ^ product as u64;
        ((bits >> 32).wrapping_mul(bound as u64) >> 32) as usize
    }

    /// A length from `1..=most`; short ones are likelier.
    #[inline]
    fn length(&mut self, most: usize) -> usize {
        let bound = 1 + self.below(most);
        1 + self.below(bound)
    }
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Change {
    /// An index into [`Move::people`].
    pub side: usize,
    pub day: usize,
    pub old: Choice,
    pub new: Choice,
}

/// Changes to different days of one person, or an exchange of days between two.
#[derive(Debug, Default)]
pub(crate) struct Move {
    pub people: [usize; 2],
    pub changes: Vec<Change>,
}

impl Move {
    pub fn person_count(&self) -> usize {
        1 + usize::from(self.people[0] != self.people[1])
    }

    /// Draws a move of one person; `None` when it changes nothing or makes a forbidden choice.
    #[inline]
    pub fn draw_own(&mut self, random: &mut Random, person: usize, row: &Row<'_>) -> Option<()> {
        self.people = [person; 2];
        self.changes.clear();
        let (days, day_count) = (&row.days, row.days.len());
        let length = random.length(day_count.min(6));
        let from = random.below(day_count - length + 1);
        let block = from..from + length;
        let shift = *row.shifts.get(random.below(row.shifts.len()))?;
        match random.below(16) {
            0 => block.into_iter().try_for_each(|day| self.put(0, row, day, OFF))?,
            1 | 2 => block.into_iter().try_for_each(|day| self.put(0, row, day, shift))?,
            3..=5 => {
                block.filter(|day| days[*day] != OFF).try_for_each(|day| self.put(0, row, day, shift))?
            }
            // Moves a block by one day.
            6..=8 => {
                let span = (length + 1 + random.below(6)).min(day_count - from);
                let step = if random.below(2) == 0 { 1 } else { span - 1 };
                (0..span)
                    .try_for_each(|nth| self.put(0, row, from + nth, days[from + (nth + step) % span]))?;
            }
            // Moves work elsewhere, as it is or as another shift.
            kind => {
                let to = random.below(day_count - length + 1);
                if to.abs_diff(from) < length {
                    return None;
                }
                for (one, other) in block.zip(to..) {
                    let neighbour = days[if kind % 2 == 0 {
                        one.saturating_sub(1)
                    } else {
                        (from + length).min(day_count - 1)
                    }];
                    let moved = match days[other] {
                        same if same == OFF || kind < 12 => same,
                        _ if neighbour == OFF => shift,
                        _ => neighbour,
                    };
                    self.put(0, row, one, moved)?;
                    self.put(0, row, other, days[one])?;
                }
            }
        }
        (!self.changes.is_empty()).then_some(())
    }

    /// Draws an exchange of one or two blocks of days between two people. The second block can restore their hours.
    #[inline]
    pub fn draw_exchange(&mut self, random: &mut Random, people: [usize; 2], rows: &[Row<'_>]) -> Option<()> {
        self.people = people;
        self.changes.clear();
        let (one, other) = (&rows[people[0]], &rows[people[1]]);
        let day_count = one.days.len();
        let mut taken = 0..0;
        let (block_count, longest) = [(1, 7), (1, 28), (2, 7)][random.below(3)];
        for _ in 0..block_count {
            let length = random.length(day_count.min(longest));
            // Blocks may begin before the first day, so that the edges are exchanged as often as the middle.
            let end = 1 + random.below(day_count + length - 1);
            let block = end.saturating_sub(length)..end.min(day_count);
            for day in block.clone().filter(|day| !taken.contains(day)) {
                self.put(0, one, day, other.days[day])?;
                self.put(1, other, day, one.days[day])?;
            }
            taken = block;
        }
        (!self.changes.is_empty()).then_some(())
    }

    #[inline]
    fn put(&mut self, side: usize, row: &Row<'_>, day: usize, new: Choice) -> Option<()> {
        let old = row.days[day];
        if old != new {
            row.cost(day, new)?;
            self.changes.push(Change { side, day, old, new });
        }
        Some(())
    }
}
