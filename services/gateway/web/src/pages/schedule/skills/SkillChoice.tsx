import { useNavigate } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import type { Roster, SkillCover } from '../../../api/rosters';
import { useText } from '../../../i18n/text';
import { midnight, useRosterFormats } from '../figures';
import { skillsOf, stateOf, worstSkillsFirst } from './skills';

/** With “All skills”, two rows on a laptop. */
const SHOWN_COUNT = 7;

/** Chooses all skills or one. Each shows its state, and the worst come first. */
export function SkillChoice(props: { roster: Roster; chosen: SkillCover | undefined; now: number }): ReactNode {
  const { roster, chosen } = props;
  const t = useText();
  const { hours } = useRosterFormats();
  const navigate = useNavigate({ from: '/schedule' });
  const [unfolded, setUnfolded] = useState(false);
  const skills = worstSkillsFirst(skillsOf(roster));
  if (skills.length === 0) return null;
  const shown = skills.filter((it, nth) => unfolded || nth < SHOWN_COUNT || it === chosen);
  // The server counts from the current quarter-hour on, so every past week would look covered.
  const over = midnight(roster, 7) <= props.now;
  const button = (skill: SkillCover | undefined, state: string, short: boolean) => (
    <button
      key={skill?.queueIds[0]}
      type="button"
      title={skill?.name}
      aria-pressed={skill === chosen}
      onClick={() => void navigate({ search: (it) => ({ ...it, skill: skill?.queueIds[0] }), resetScroll: false })}
    >
      <span className="skill-name">{skill?.name ?? t('roster.allSkills')}</span>{' '}
      {!over && <span className={short ? 'small short missed' : 'small quiet'}>{state}</span>}
    </button>
  );
  const whole =
    roster.neededCount.length > 0
      ? t('roster.shortfallCount', { count: roster.shortfallCount })
      : t('roster.skillState', { state: 'unknown', hours: '' });
  return (
    <section>
      <fieldset className="skill-choice" aria-label={t('roster.skill')}>
        {button(undefined, whole, roster.shortfallCount > 0)}
        {shown.map((it) => {
          const { state, ms } = stateOf(it);
          return button(it, t('roster.skillState', { state, hours: hours(ms) }), ms > 0);
        })}
      </fieldset>
      <p className="quiet small">
        {t('roster.skillCounting')}{' '}
        {skills.length > SHOWN_COUNT && (
          <button type="button" className="link" aria-expanded={unfolded} onClick={() => setUnfolded(!unfolded)}>
            {unfolded ? t('roster.showFewer') : t('roster.showAll', { count: skills.length })}
          </button>
        )}
      </p>
    </section>
  );
}
