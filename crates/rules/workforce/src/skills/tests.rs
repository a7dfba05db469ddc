use trunkline_model::kernel::Rng;

use super::sets::find;

/// Each skill's holders, from the skills of each profile as bits.
fn holders(skill_count: usize, profiles: &[u64]) -> Vec<Vec<bool>> {
    (0..skill_count).map(|skill| profiles.iter().map(|it| it >> skill & 1 == 1).collect()).collect()
}

#[test]
fn the_sets_of_up_to_six_skills_are_short_whenever_any_subset_is() {
    let mut short_count = 0;
    for seed in 0..2_000 {
        let mut rng = Rng(seed);
        let skill_count = 1 + seed as usize % 6;
        let all = (1_u64 << skill_count) - 1;
        let agents: Vec<u64> = (0..12).map(|_| rng.next_u64() & rng.next_u64() & all).collect();
        let loads: Vec<u64> = (0..skill_count).map(|_| rng.next_u64() % 5).collect();
        let short = |set: u64| {
            let load: u64 =
                loads.iter().enumerate().filter(|(skill, _)| set >> skill & 1 == 1).map(|it| it.1).sum();
            load > agents.iter().filter(|it| *it & set != 0).count() as u64
        };
        let (sets, _) = find(&holders(skill_count, &agents), &[1; 12]);
        let found = sets.iter().any(|it| short(it.skills.iter().map(|skill| 1 << skill).sum()));
        assert_eq!(found, (1..=all).any(short), "seed {seed}");
        short_count += usize::from(found);

        let pools = sets.iter().enumerate().filter(|(nth, it)| it.pool == *nth);
        let mut pooled: Vec<usize> = pools.flat_map(|(_, it)| it.skills.clone()).collect();
        pooled.sort_unstable();
        assert!(pooled.into_iter().eq(0..skill_count), "seed {seed}: each skill is in one pool");
    }
    assert!((400..1_600).contains(&short_count), "{short_count}");
}

#[test]
fn of_forty_skills_the_sets_are_bounded_and_have_the_work_of_a_large_team() {
    let pairs = (0..40).flat_map(|one| (0..40).map(move |other| 1 << one | 1 << other));
    let profiles: Vec<u64> = pairs.chain([0b1111 << 20]).collect();
    let day_counts: Vec<usize> =
        profiles.iter().map(|it| if it.count_ones() == 4 { 100 } else { 1 }).collect();
    let (sets, _) = find(&holders(40, &profiles), &day_counts);
    assert!(sets.iter().any(|it| it.skills == [20, 21, 22, 23]) && sets.len() <= 40 + 1 + 32 + 64);
    assert_eq!(sets[sets[0].pool].skills.len(), 40);
}
