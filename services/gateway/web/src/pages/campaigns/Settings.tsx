import '../staff/staff.css';
import './campaigns.css';

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { Link, useBlocker } from '@tanstack/react-router';
import { useState, type FormEvent, type ReactNode } from 'react';

import { campaignsQuery } from '../../api/campaigns/campaigns';
import { changeSettings, settingsQuery, type CampaignSettings } from '../../api/campaigns/settings';
import { useNames, useResultNames } from '../../api/names';
import { Problem } from '../../api/problem';
import { useMay } from '../../app/session';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { Failed } from '../../parts/Why';
import { CampaignFields } from '../admin/campaigns/CampaignFields';
import { FieldSourceContext } from '../admin/changes/context';
import { edited, idOf, same, set, type Edit, type Edits, type Fields, type Item } from '../admin/changes/edits';
import { useWords } from '../admin/changes/words';
import { Problems } from '../admin/fields/Fields';
import { Form } from '../admin/fields/scope';
import { CampaignFrame, useCampaignPath } from './CampaignFrame';

const NO_EDITS: Edits = new Map();

/** The settings of one campaign that a supervisor may change. They count at once, without a change set. */
export function Settings(): ReactNode {
  const t = useText();
  const path = useCampaignPath();
  const read = useQuery(settingsQuery(path));
  return (
    <CampaignFrame title={t('campaign.settings')}>
      <Late of={read} />
      {read.data && <SettingsForm key={path.campaign_id} of={read.data} />}
    </CampaignFrame>
  );
}

function useDraft(value: Fields) {
  const path = useCampaignPath();
  const queries = useQueryClient();
  const [edits, setEdits] = useState(NO_EDITS);
  // A campaign is a part of its company's definition.
  const saved: Item = { kind: 'company', key: path.company_id, companyId: '', value, saved: value };
  const edit = edits.get(idOf(saved));
  const saving = useMutation({
    mutationFn: (it: Pick<Edit, 'fields' | 'previous'>) => changeSettings(path, it.fields, it.previous),
    onSettled: async (answer) => {
      void queries.invalidateQueries(campaignsQuery(path.company_id));
      await queries.invalidateQueries(settingsQuery(path));
      if (answer?.problems.length === 0) setEdits(NO_EDITS);
    },
  });
  const stale = saving.error instanceof Problem && saving.error.reason === 'SETTINGS_CHANGED';
  const conflicts = Object.keys((stale && edit?.previous) || {}).filter((it) => !same(edit?.previous[it], value[it]));
  // The form shows the present values of the conflicts, so the next request replaces those.
  const seen = Object.fromEntries(conflicts.map((key) => [key, value[key] ?? null]));
  return {
    item: (edit && edited(saved, edit)) ?? saved,
    saving,
    conflicts,
    update: (_: Item, patch: Fields) => {
      const next = new Map(edits);
      set(next, saved, saved, patch);
      setEdits(next);
      if (next.size === 0) saving.reset();
    },
    submit: (event: FormEvent) => {
      event.preventDefault();
      if (edit) saving.mutate({ fields: edit.fields, previous: { ...edit.previous, ...seen } });
    },
    discard: () => {
      setEdits(NO_EDITS);
      saving.reset();
    },
  };
}

function SettingsForm({ of }: { of: CampaignSettings }): ReactNode {
  const t = useText();
  const { company_id: company, campaign_id: campaign } = useCampaignPath();
  const [name, meaning, configures] = [useNames(company), useResultNames(company), useMay('configure')];
  const saved = JSON.parse(of.json) as Fields;
  const { item, saving, conflicts, update, submit, discard } = useDraft(saved);
  useBlocker({
    shouldBlockFn: ({ current, next }) => current.pathname !== next.pathname && !confirm(t('campaign.settings.leave')),
    disabled: !item.change,
  });
  const problems = saving.data?.problems ?? [];
  const fixed = (field: string) => !of.changeableKeys.includes(field.split(/[.[]/)[0] ?? '');
  return (
    // oxlint-disable-next-line react/jsx-no-constructed-context-values -- it changes with every edit
    <FieldSourceContext value={{ name, update, problems: () => problems }}>
      <div className="campaign-settings">
        <form className="campaign-form" onSubmit={submit}>
          <fieldset disabled={saving.isPending}>
            <Form item={item}>
              <CampaignFields
                keys={of.changeableKeys}
                numbers={of.numbers}
                codes={of.wrapUpCodes.map((it) => [it, meaning(it)])}
              />
            </Form>
          </fieldset>
          <footer>
            <Failed of={saving} />
            {conflicts.length > 0 && <Values of={saved} keys={conflicts} />}
            <Problems of={problems.filter((it) => fixed(it.field)).map((it) => it.reason)} />
            <div className="acts">
              <button type="submit" className="main" disabled={!item.change || saving.isPending}>
                {t('campaign.settings.save')}
              </button>
              <button type="button" disabled={!item.change || saving.isPending} onClick={discard}>
                {t('campaign.settings.discard')}
              </button>
              <p role="status" className={problems.length > 0 ? 'missed' : 'quiet'}>
                {problems.length > 0 && t('campaign.settings.refused', { count: problems.length })}
                {saving.isSuccess && !item.change && t('campaign.settings.saved')}
              </p>
            </div>
          </footer>
        </form>
        <div>
          <h2>{t('campaign.settings.fixed')}</h2>
          <Values of={saved} keys={Object.keys(saved).filter((it) => it !== 'id' && fixed(it))} />
          {configures && (
            <Link to="/setup/campaigns" search={{ client: company, id: campaign }}>
              {t('campaign.settings.inSetup')}
            </Link>
          )}
        </div>
      </div>
    </FieldSourceContext>
  );
}

function Values({ of, keys }: { of: Fields; keys: string[] }): ReactNode {
  const words = useWords();
  return (
    <dl className="pairs">
      {keys.map((key) => (
        <div key={key}>
          <dt>{words.label(key)}</dt>
          <dd className="token">{words.value(key, of[key])}</dd>
        </div>
      ))}
    </dl>
  );
}
