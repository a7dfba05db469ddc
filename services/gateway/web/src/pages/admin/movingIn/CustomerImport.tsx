import { keepPreviousData, useMutation, useQuery } from '@tanstack/react-query';
import { useMemo, useState, type ReactNode } from 'react';

import { base64 } from '../../../api/admin/configuration';
import { planCustomerImport, type CustomerPlan } from '../../../api/admin/imports';
import { useText } from '../../../i18n/text';
import { FilePicker } from '../../../parts/FilePicker';
import { Failed, Refusal } from '../../../parts/Why';
import { Options, type Option } from '../fields/Fields';
import { CODE_PAGES, readSpreadsheet, SPREADSHEET_FILES, type Spreadsheet } from '../lists/spreadsheet';
import { CustomerRows, RowCounts } from './CustomerRows';
import { useBatches } from './useBatches';

const FILE_BYTES_MAX = 3_000_000;
const FIELDS = ['name', 'first_name', 'last_name', 'email', 'phone', 'attribute'];

/** Customers from a spreadsheet. */
export function CustomerImport({ companyId }: { companyId: string }): ReactNode {
  const t = useText();
  const [sending, setSending] = useState(false);
  const opening = useMutation({
    mutationFn: (file: File) =>
      file.size > FILE_BYTES_MAX ? Promise.reject(new Refusal(t('movingIn.tooLarge'))) : readSpreadsheet(file),
    gcTime: 0,
  });
  const file = opening.data;
  return (
    <section aria-labelledby="customers">
      <h2 id="customers">{t('movingIn.customers')}</h2>
      <p className="quiet">{t('movingIn.customersLead')}</p>
      <fieldset disabled={sending}>
        {file && <b className="token">{file.name} </b>}
        <FilePicker className={file ? 'link' : 'drop'} accept={SPREADSHEET_FILES} pick={opening.mutate}>
          {t(file ? 'setup.import.replace' : 'setup.import.drop')}
        </FilePicker>
      </fieldset>
      <Failed of={opening} />
      {file && <Preview key={file.chosenAt} {...{ companyId, file, setSending }} />}
    </section>
  );
}

function Preview(props: { companyId: string; file: Spreadsheet; setSending: (sending: boolean) => void }): ReactNode {
  const { companyId, file, setSending } = props;
  const t = useText();
  const [country, setCountry] = useState('');
  const [encoding, setEncoding] = useState(file.codePage);
  // With their headings, so that a choice that the server refuses can be taken back.
  const [chosen, setChosen] = useState<CustomerPlan['columns']>();
  const format = { country, encoding, columns: chosen?.map((it) => it.field) ?? [] };
  const read = useQuery({
    queryKey: ['customer import', companyId, file.chosenAt, format],
    queryFn: ({ signal }) => planCustomerImport(companyId, { ...format, content: base64(file.bytes) }, signal),
    placeholderData: keepPreviousData,
    structuralSharing: false,
    // A second reading would begin the batches anew.
    staleTime: 'static',
    retry: false,
    gcTime: 0,
  });
  const plan = read.data;
  const profiles = useMemo(() => plan?.rows.flatMap((it) => it.profile ?? []) ?? [], [plan]);
  const { added, replaced, sending, stop } = useBatches(companyId, profiles, setSending);
  const [done, total] = [added + replaced, profiles.length];
  const finished = total > 0 && done === total;
  const columns = chosen ?? plan?.columns ?? [];
  const fields: Option[] = [
    ['', t('setup.import.skipped')],
    ...FIELDS.map((field): Option => [field, t('movingIn.field', { field })]),
  ];
  const recode = (next: string) => {
    setEncoding(next);
    setChosen(undefined);
  };
  return (
    <>
      {plan && (
        <p className="small quiet">
          {plan.sheet && `${t('setup.import.sheet', { name: plan.sheet })} `}
          {t('setup.import.headings', { row: plan.headingRowNumber })}
        </p>
      )}
      <fieldset disabled={sending.isPending}>
        <div className="controls">
          <label>
            {t('movingIn.country')}
            <input
              size={3}
              maxLength={2}
              autoComplete="off"
              onChange={({ target }) => target.value.length !== 1 && setCountry(target.value.toUpperCase())}
            />
          </label>
          {file.codePage && (
            <label>
              {t('movingIn.encoding')}
              <select value={encoding} onChange={({ target }) => recode(target.value)}>
                <Options of={CODE_PAGES.map((it) => [it, it])} />
              </select>
            </label>
          )}
        </div>
        <div className="controls" role="group" aria-label={t('campaign.upload.roles')}>
          {columns.map(({ heading, field }, index) => (
            // oxlint-disable-next-line react/no-array-index-key -- headings may repeat
            <label key={index}>
              <span className="cut">{heading || t('movingIn.column', { number: index + 1 })}</span>
              <select
                value={field}
                onChange={({ target }) => setChosen(columns.with(index, { heading, field: target.value }))}
              >
                <Options of={fields} />
              </select>
            </label>
          ))}
        </div>
      </fieldset>
      <Failed of={read} />
      {plan && <RowCounts of={plan} />}
      <div className="acts">
        {plan && !finished && (
          <button
            type="button"
            className={sending.isPending ? '' : 'main'}
            disabled={total === 0 || read.isFetching}
            onClick={() => (sending.isPending ? stop() : sending.mutate())}
          >
            {sending.isPending
              ? t('movingIn.stop')
              : t(done > 0 ? 'movingIn.continue' : 'movingIn.import', { count: total - done })}
          </button>
        )}
        {!finished && (sending.isPending || done > 0) && (
          <progress aria-label={t('movingIn.customers')} value={done} max={total} />
        )}
        <p role="status" className={finished ? 'lead' : ''}>
          {read.isFetching && t('setup.import.reading')}
          {finished && t('movingIn.imported', { added, replaced })}
          {!finished && (sending.isPending || done > 0) && t('movingIn.sent', { done, total })}{' '}
          {sending.isPending && t('movingIn.stay')}
        </p>
      </div>
      <Failed of={sending} />
      {plan && <CustomerRows of={plan} />}
    </>
  );
}
