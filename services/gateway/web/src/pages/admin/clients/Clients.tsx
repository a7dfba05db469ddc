import { Link, useNavigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { SettingsLink } from '../../../app/routes/SettingsLink';
import { useTitle } from '../../../app/title';
import { phone } from '../../../format/names';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { useSetup } from '../changes/context';
import { textOf, titleOf, type Item, type Kind } from '../changes/edits';
import { ReviewButton } from '../changes/Review';
import { SECTIONS } from '../changes/words';
import { Form } from '../fields/scope';
import { agentsOf } from '../fields/Skills';
import { ContractForm, InterpreterFields } from '../forms/lazyForms';
import { HoursFields } from '../forms/SmallForms';
import { useAddress } from '../lists/address';
import { Editable, ItemActions, Tag } from '../lists/ItemParts';
import { ItemList } from '../lists/ListPage';
import { NewItem } from '../lists/NewItem';
import { ClientFields, Terms, WrapUpCodes } from './ClientFields';
import { OversightFields } from './OversightFields';

const QUALITY_PAGES = ['forms', 'reasons', 'phrases', 'exam'] as const;

export function Clients(): ReactNode {
  const t = useText();
  const [{ id = '' }, go] = useAddress();
  const chosen = useSetup().item('company', id);
  useTitle(chosen ? titleOf(chosen) : t('setup.nav.clients'));
  if (chosen) return <Client key={id} of={chosen} />;
  return (
    <main id="main" className="pane column">
      <div className="heading">
        <h1>{t('setup.nav.clients')}</h1>
        <div className="acts">
          <NewItem kind="company" title={t('setup.client.add')} done={(key) => go({ id: key })} />
          <ReviewButton />
        </div>
      </div>
      <ItemList kind="company" />
    </main>
  );
}

/** All that belongs to one client. */
function Client({ of }: { of: Item }): ReactNode {
  const t = useText();
  const { city } = useFormats();
  const { items, name, read } = useSetup();
  const own = (kind: Kind) => items(kind).filter((it) => it.companyId === of.key);
  const calendars = items('calendar').filter((it) =>
    own('flow').some((flow) => JSON.stringify(flow.value).includes(`"${it.key}"`)),
  );
  const contracts = own('contract');
  return (
    <main id="main" className="client-page">
      <header className="pane heading">
        <div>
          <p className="small">
            <Link to="/setup/clients">{t('setup.nav.clients')}</Link>
          </p>
          <h1 className="large">
            {titleOf(of)} <Tag of={of} />
          </h1>
          <Late of={read} />
        </div>
        <div className="acts">
          <ItemActions of={of} />
          <ReviewButton />
        </div>
      </header>
      <Form item={of}>
        <div className="pane">
          <Editable of={of}>
            <Owned
              client={of.key}
              kind="number"
              title={t('setup.nav.numbers')}
              add={t('setup.client.addNumber')}
              about={(it) => `→ ${name(textOf(it.value.flow))}`}
            />
            <Owned
              client={of.key}
              kind="flow"
              title={t('setup.nav.flows')}
              add={t('setup.client.addFlow')}
              about={(it) => `→ ${name(textOf(it.value.queue))}`}
            />
            <Owned
              client={of.key}
              kind="queue"
              title={t('setup.nav.queues')}
              add={t('setup.client.addQueue')}
              about={(it) => t('setup.agentCount', { count: agentsOf(it, items('agent')).length })}
            />
            {calendars.map((it) => (
              <section key={it.key} className="area">
                <div className="spread">
                  <h2>{t('setup.nav.hours')}</h2>
                  <Link className="small" to="/setup/$section" params={{ section: 'hours' }} search={{ id: it.key }}>
                    {titleOf(it)}, {city(textOf(it.value.time_zone))}
                  </Link>
                </div>
                <Form item={it}>
                  <HoursFields />
                </Form>
              </section>
            ))}
            <Owned
              client={of.key}
              kind="inbox"
              title={t('setup.nav.inboxes')}
              add={t('setup.client.addInbox')}
              about={() => ''}
            />
            <Owned
              client={of.key}
              kind="script"
              title={t('setup.nav.scripts')}
              add={t('setup.client.addScript')}
              about={() => ''}
            />
            <WrapUpCodes />
            <InterpreterFields />
            <ClientFields />
            <OversightFields />
            {of.saved && (
              <p className="block small page-links">
                {t('settings.elsewhere')}
                {QUALITY_PAGES.map((it) => (
                  <SettingsLink key={it} to={it} company={of.key} />
                ))}
              </p>
            )}
          </Editable>
        </div>
        {of.change !== 'removed' && (
          <div className="pane">
            <section className="area">
              <div className="spread">
                <h2>{t('setup.client.contract')}</h2>
                {contracts.length === 0 && (
                  <NewItem kind="contract" client={of.key} title={t('setup.client.addContract')} done={() => {}} />
                )}
              </div>
              {contracts.length === 0 && <p className="quiet">{t('setup.client.noContract')}</p>}
              {contracts.map((it) => (
                <Form key={textOf(it.value.id)} item={it}>
                  <Editable of={it}>
                    <ContractForm />
                  </Editable>
                </Form>
              ))}
            </section>
            <Terms />
          </div>
        )}
      </Form>
    </main>
  );
}

interface OwnedProps {
  client: string;
  kind: Kind;
  title: string;
  add: string;
  about: (item: Item) => string;
}

/** The client's definitions of one kind, each with a link to its form. */
function Owned({ client, kind, title, add, about }: OwnedProps): ReactNode {
  const navigate = useNavigate();
  const own = useSetup()
    .items(kind)
    .filter((it) => it.companyId === client);
  const params = { section: SECTIONS[kind] };
  return (
    <section className="area">
      <div className="spread">
        <h2>{title}</h2>
        <NewItem
          kind={kind}
          client={client}
          title={add}
          done={(id) => void navigate({ to: '/setup/$section', params, search: { id } })}
        />
      </div>
      <ul className="owned">
        {own.map((it) => (
          <li key={it.key}>
            <Link to="/setup/$section" params={params} search={{ id: it.key }}>
              {phone(titleOf(it))}
            </Link>
            <Tag of={it} />
            <span className="figure quiet">{about(it)}</span>
          </li>
        ))}
      </ul>
    </section>
  );
}
