import { useQuery } from '@tanstack/react-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';

import { isChanging, summaryQuery } from '../../../api/campaigns/doNotCall';
import { useMay } from '../../../app/session';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { FileButton } from '../FilePreview';
import { AddNumbers } from './AddNumbers';
import { Entries, OperatorEntry } from './Entries';
import { Files } from './Files';
import { FileUpload } from './FileUpload';
import { ScopeChoice, useScopes, type Scope } from './scopes';

/** The do-not-call lists that apply to a client; without a client, the operator's. */
export function DoNotCall({ company }: { company: string }): ReactNode {
  const { list } = useSearch({ strict: false });
  const scopes = useScopes(company);
  const scope = scopes.find((it) => it.id === list) ?? scopes[0];
  return scope && <ChosenList key={company} scope={scope} scopes={scopes} />;
}

function ChosenList({ scope, scopes }: { scope: Scope; scopes: Scope[] }): ReactNode {
  const t = useText();
  const navigate = useNavigate();
  const writes = useMay('changeLeads');
  const [file, setFile] = useState<File>();
  const read = useQuery(summaryQuery(scope));
  const { count, files = [] } = read.data ?? {};
  const show = (next = scope) => {
    setFile(undefined);
    void navigate({ to: '.', search: { list: next.id }, replace: true, resetScroll: false });
  };
  return (
    <section className="do-not-call" aria-label={t('campaign.doNotCall.title')}>
      <h1>{t('campaign.doNotCall.title')}</h1>
      {file ? (
        <FileUpload file={file} scopes={scopes} initial={scope} done={show} />
      ) : (
        <>
          <div className="controls">
            <ScopeChoice of={scopes} value={scope} pick={show} />
            {count !== undefined && <b>{t('campaign.doNotCall.count', { count })}</b>}
          </div>
          <div key={scope.id}>
            {writes && (
              <div className="acts">
                <FileButton title={t('campaign.doNotCall.upload')} pick={setFile} />
                <AddNumbers scope={scope} title={t('campaign.doNotCall.add')} />
              </div>
            )}
            <Late of={read} />
            <Files scope={scope} of={files} />
            {!scope.company && <OperatorEntry scope={scope} count={count} />}
            {scope.company && <Entries scope={scope} count={files.some(isChanging) ? undefined : count} />}
          </div>
        </>
      )}
    </section>
  );
}
