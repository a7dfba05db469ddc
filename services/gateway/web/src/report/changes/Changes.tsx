import './changes.css';

import type { ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { inOrder } from '../scriptText';
import { compare, isUnchanged, type PartRow, type Row } from './compare';
import type { Fields } from './json';
import type { Shape, Wording } from './shape';
import { Fold, Value } from './Sides';

/** How many of the folded rows their heading names. */
const NAMED_COUNT_MAX = 3;

interface Props {
  words: Wording;
  shape: Shape;
  before: Fields;
  after: Fields;
}

/** Every difference between two objects, as a reader without technical knowledge understands it. The rest is folded. */
export function Changes({ words, shape, before, after }: Props): ReactNode {
  return (
    <div className="before-after">
      <Rows of={compare(words, shape, [before], [after])} folding />
    </div>
  );
}

function Rows({ of, folding }: { of: Row[]; folding: boolean }): ReactNode {
  const t = useText();
  const folded = folding ? of.filter(isUnchanged) : [];
  const names = folded
    .slice(0, NAMED_COUNT_MAX)
    .map((it) => ('note' in it ? '' : ('title' in it && it.title) || it.label));
  return (
    <>
      {inOrder(folding ? of.filter((it) => !isUnchanged(it)) : of, (row) => {
        if ('note' in row) return <p className="note">{row.note}</p>;
        if ('rows' in row) return <Part of={row} />;
        return (
          <dl>
            <dt>{row.label}</dt>
            <dd>
              <Value of={row} />
            </dd>
          </dl>
        );
      })}
      {folded.length > 0 && (
        <Fold title={t('changes.unchanged', { names: names.join(' · '), more: folded.length - names.length })}>
          <Rows of={folded} folding={false} />
        </Fold>
      )}
    </>
  );
}

function Part({ of }: { of: PartRow }): ReactNode {
  const t = useText();
  const { label, title, status, moved, rows } = of;
  const Title = status === 'added' ? 'ins' : status === 'removed' ? 'del' : 'span';
  return (
    <div role="group" aria-label={title || label} className={`part part-${moved ? 'changed' : status}`}>
      <p>
        {title && <span className="quiet">{label}: </span>}
        <b>
          <Title>{title || label}</Title>
        </b>{' '}
        {status !== 'same' && <span className="status">{t(`changes.${status}`)}</span>}{' '}
        {moved && <span className="status">{t('changes.movedFrom', moved)}</span>}
      </p>
      <Rows of={rows} folding={!of.unfolded && !isUnchanged(of)} />
    </div>
  );
}
