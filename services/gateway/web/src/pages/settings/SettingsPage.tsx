import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import { changeSettings, settingsQuery, type Settings, type SettingsSection } from '../../api/settings';
import { Missing } from '../../app/routes/Missing';
import { useMay, type Feature } from '../../app/session';
import { useTitle } from '../../app/title';
import type { MessageId } from '../../i18n/languages';
import { useText } from '../../i18n/text';
import { Late } from '../../parts/Late';
import { partOf, partsOf, same, textOf, type Fields } from '../admin/changes/edits';
import { useWorkRuleOptions } from '../admin/fields/workRules';
import { ProposalNotice } from './ProposalNotice';
import { SettingsForm } from './SettingsForm';
import { useDraft } from './useDraft';

const FEATURES: Record<SettingsSection, Feature> = {
  quality: 'configureQuality',
  exam: 'configureExam',
  scorecards: 'configureScorecards',
  planning: 'configurePlanning',
};

interface Props {
  section: SettingsSection;
  /** The section's keys that this page edits. */
  keys: string[];
  title: MessageId;
  /** What the settings are for. */
  lead: MessageId;
  savedText?: MessageId;
  /** The part of the values that the client approves, where that is less than the `approvalKeys`. */
  approved?: (values: Fields) => Fields;
  children: ReactNode;
}

const parsed = (json: string) => JSON.parse(json || '{}') as Fields;
const differ = (one: Fields, other: Fields, keys: string[]) => keys.some((key) => !same(one[key], other[key]));

/** Empty on the operator's pages. */
export const useCompany = (): string => useParams({ strict: false }).company ?? '';

/** A page that edits some keys of a company or of the operator. */
export function SettingsPage(props: Props): ReactNode {
  const t = useText();
  const allowed = useMay(FEATURES[props.section]);
  const read = useQuery({ ...settingsQuery(props.section, useCompany()), enabled: allowed });
  useTitle(t(props.title));
  if (!allowed) return <Missing />;
  return (
    <main id="main" className="page">
      <h1>{t(props.title)}</h1>
      <p className="lead quiet settings-lead">{t(props.lead)}</p>
      <Late of={read} />
      {read.data && <Editor {...props} of={read.data} />}
    </main>
  );
}

function Editor(props: Props & { of: Settings }): ReactNode {
  const { of, section, keys, savedText = 'settings.saved', approved = (it) => it, children } = props;
  const t = useText();
  const [company, queries] = [useCompany(), useQueryClient()];
  const draft = useDraft({
    saved: parsed(of.json),
    save: (change) => changeSettings(section, company, change),
    refresh: () => {
      // Schedules, reports and certifications show these settings too.
      void queries.invalidateQueries({ refetchType: 'none' });
      return queries.invalidateQueries(settingsQuery(section, company));
    },
  });
  const name = useDraftNames(company, [draft.saved, draft.item.value]);
  const inForce = parsed(of.inForceJson);
  const take = (values: Fields) => draft.update(Object.fromEntries(keys.map((key) => [key, values[key]])));
  // Several pages share a section. A change here joins a pending proposal of any of them.
  const own = of.proposal && differ(parsed(of.proposal.json), inForce, keys);
  const needsApproval =
    Boolean(draft.item.change) && differ(approved(draft.item.value), approved(inForce), of.approvalKeys);
  return (
    <SettingsForm {...{ draft, keys, name, needsApproval }} savedText={t(savedText)} commented>
      {(own || !of.proposal?.rejectedBy) && <ProposalNotice of={of} resume={take} revert={own ? take : undefined} />}
      {children}
    </SettingsForm>
  );
}

/** The server's names, and those of the staff groups and work rules in these settings. */
function useDraftNames(company: string, versions: [saved: Fields, edited: Fields]): (id: string) => string {
  const t = useText();
  const [name, workRuleOptions] = [useNames(company), useWorkRuleOptions()];
  const own = new Map(
    versions.flatMap((it) => [
      ...partsOf(it.staff_groups).map((group) => [textOf(group.id), textOf(group.name)] as const),
      ...workRuleOptions(partOf(it.rosters).work_rules),
    ]),
  );
  return (id) => own.get(id) ?? (id.startsWith('stg_') ? t('settings.groups.removed') : name(id));
}
