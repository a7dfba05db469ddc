import { useMutation } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';

import { exportPerson, type Found } from '../../../api/admin/privacy';
import { useNames } from '../../../api/names';
import { phone } from '../../../format/names';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Figures } from '../../../parts/Figures';
import { Failed } from '../../../parts/Why';
import { download } from '../lists/download';

interface Props {
  companyId: string;
  companyName: string;
  address: string;
  found: Found;
  /** Absent when the client's data cannot be erased. */
  erase: (() => Promise<unknown>) | undefined;
}

/** What is held about one person, with its export and its erasure. */
export function Person({ companyId, companyName, address, found, erase }: Props): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const columns = useColumns(companyId);
  const saving = useMutation({
    mutationFn: async () => download('personal-data.json', await exportPerson(companyId, address)),
  });
  const contacted = Number(found.contactCount) > 0 || found.threadCount > 0;
  // An erasure keeps consents.
  const erasable = contacted || found.leadCount > 0 || found.doNotCall;
  const held = erasable || found.consentCount > 0;
  const open = found.openContactIds.length;
  return (
    <section>
      <h2>{phone(address)}</h2>
      {!held && <p className="quiet">{t('privacy.nothing')}</p>}
      {held && (
        <Figures
          of={[
            { word: t('privacy.contacts'), figure: number(found.contactCount) },
            { word: t('privacy.notes'), figure: number(found.noteCount) },
            { word: t('privacy.voicemails'), figure: number(found.voicemailCount) },
            { word: t('privacy.threads'), figure: number(found.threadCount) },
            { word: t('privacy.leads'), figure: number(found.leadCount) },
            { word: t('privacy.consents'), figure: number(found.consentCount) },
          ]}
        />
      )}
      {contacted && <p className="quiet">{t('privacy.uncounted')}</p>}
      {found.doNotCall && <p>{t('privacy.doNotCall')}</p>}
      {found.blocklisted && <p className="quiet">{t('privacy.blocklisted')}</p>}
      {open > 0 && <p className="late">{t('privacy.open', { count: open })}</p>}
      {held && (
        <div className="acts">
          <button type="button" disabled={saving.isPending} onClick={() => saving.mutate()}>
            {t('privacy.export')}
          </button>
          {erase && erasable && open === 0 && (
            <Action
              title={t('privacy.erase')}
              about={phone(address)}
              effect={t('privacy.eraseEffect', { client: companyName })}
              act={erase}
              signed={false}
            />
          )}
        </div>
      )}
      <Failed of={saving} />
      {found.contacts.length > 0 && (
        <DataTable label={t('privacy.contacts')} columns={columns} rows={found.contacts} id={(it) => it.contactId} />
      )}
    </section>
  );
}

function useColumns(company: string): Column<Found['contacts'][number]>[] {
  const t = useText();
  const name = useNames();
  const { moment, number } = useFormats();
  return useMemo(
    () => [
      {
        id: 'at',
        title: t('audit.when'),
        cell: (it) => (
          <Link to="/$company/calls/$contact" params={{ company, contact: it.contactId }} data-row="">
            {moment(it.arrivedAtMs)}
            {it.endedAtMs === '0' && `, ${t('privacy.inProgress')}`}
          </Link>
        ),
      },
      { id: 'queue', title: t('privacy.queue'), cell: (it) => name(it.queueId) || '–' },
      { id: 'agent', title: t('privacy.agent'), cell: (it) => name(it.agentId) || '–', wide: true },
      { id: 'notes', title: t('privacy.notes'), cell: (it) => number(it.notes.length), figure: true },
    ],
    [t, name, moment, number, company],
  );
}
