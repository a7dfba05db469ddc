//! Sets of time, as sorted lists of spans that do not touch.

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Span {
    pub from_ms: i64,
    /// Its end, exclusive.
    pub to_ms: i64,
}

impl Span {
    pub const fn new(from_ms: i64, to_ms: i64) -> Self {
        Self { from_ms, to_ms }
    }

    pub const fn length_ms(self) -> i64 {
        self.to_ms - self.from_ms
    }

    /// The time that it shares with another; `None` when there is none.
    pub fn overlap(self, other: Self) -> Option<Self> {
        Some(Self::new(self.from_ms.max(other.from_ms), self.to_ms.min(other.to_ms)))
            .filter(|it| it.length_ms() > 0)
    }
}

/// The set that any spans cover, with the gaps of at most `gap_ms_max` closed.
pub fn union(mut spans: Vec<Span>, gap_ms_max: i64) -> Vec<Span> {
    spans.retain(|it| it.length_ms() > 0);
    spans.sort_unstable();
    spans.dedup_by(|next, kept| {
        let joined = next.from_ms - kept.to_ms <= gap_ms_max;
        if joined {
            kept.to_ms = kept.to_ms.max(next.to_ms);
        }
        joined
    });
    spans
}

/// The time that is in both sets.
pub fn intersection(left: &[Span], right: &[Span]) -> Vec<Span> {
    let shared = |it: &Span| {
        let (it, first) = (*it, right.partition_point(|other| other.to_ms <= it.from_ms));
        right[first..].iter().map_while(move |other| it.overlap(*other))
    };
    left.iter().flat_map(shared).collect()
}

/// The time of the first set that is not in the second.
pub fn difference(left: &[Span], right: &[Span]) -> Vec<Span> {
    let starts = [i64::MIN].into_iter().chain(right.iter().map(|it| it.to_ms));
    let ends = right.iter().map(|it| it.from_ms).chain([i64::MAX]);
    intersection(left, &starts.zip(ends).map(|(from_ms, to_ms)| Span { from_ms, to_ms }).collect::<Vec<_>>())
}

pub fn total_ms(spans: &[Span]) -> i64 {
    spans.iter().map(|it| it.length_ms()).sum()
}
