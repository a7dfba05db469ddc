import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import { useClient } from '../../app/client';
import { useNow } from '../../app/now';
import { roleOf, useSession } from '../../app/session';
import { useFormats, type WordingProps } from '../text';
import { piecesOf } from './pieces';

/** The kinds of ids that the lists of names have. */
const LISTED = /^(agt|cal|cmp|cpg|flw|inb|que|scr|sit|skl|tem)_/;

/** A translated message of the server with names for its ids, and times in the zone of the view. What has no name is code. */
export function wording({ text: message, name }: WordingProps): ReactNode {
  return piecesOf(message).map(({ kind, text, index }) => {
    if (kind === 'words') return text;
    if (kind === 'instant') return <Instant key={index} text={text} />;
    if (kind === 'id' && name) return <Name key={index} id={text} name={name} />;
    if (kind === 'id' && LISTED.test(text)) return <VisibleName key={index} id={text} />;
    return <code key={index}>{text}</code>;
  });
}

function Name({ id, name }: { id: string; name: (id: string) => string }): ReactNode {
  const found = name(id);
  return found && found !== id ? <bdi>{found}</bdi> : <code>{id}</code>;
}

/** A client's people read names only by company. */
function VisibleName({ id }: { id: string }): ReactNode {
  const [who, client] = [useSession(), useClient()];
  const ofClient = ['manager', 'reader'].includes(roleOf(who));
  return <Name id={id} name={useNames(ofClient ? client || who.companies[0]?.companyId : '')} />;
}

function Instant({ text }: { text: string }): ReactNode {
  const { clock, date } = useFormats();
  const [at, now] = [Date.parse(text), useNow(60_000)];
  // A user's text may only look like an instant.
  if (Number.isNaN(at)) return text;
  return date(at) === date(now) ? clock(at) : `${date(at)}, ${clock(at)}`;
}
