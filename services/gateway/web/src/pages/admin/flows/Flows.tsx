import { Link } from '@tanstack/react-router';
import { lazy, Suspense, useState, type ReactNode } from 'react';

import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { useSetup } from '../changes/context';
import { Findings } from '../changes/Differences';
import { partsOf, titleOf, type Fields, type Item } from '../changes/edits';
import { ReviewButton } from '../changes/Review';
import { useWords } from '../changes/words';
import { Options } from '../fields/Fields';
import { Form } from '../fields/scope';
import { useAddress } from '../lists/address';
import { Editable, ItemActions, Tag } from '../lists/ItemParts';
import { ItemList } from '../lists/ListPage';
import { NewItem } from '../lists/NewItem';
import { Diagram, Outline } from './Diagram';
import { FlowFields, StepFields } from './StepFields';
import { ACTIONS, compact, explicit, inserted, treesOf, type Action, type FlowNode } from './steps';

const Trial = lazy(() => import('./Trial').then((it) => ({ default: it.Trial })));

export function Flows(): ReactNode {
  const t = useText();
  const [{ id = '' }, go] = useAddress();
  const chosen = useSetup().item('flow', id);
  useTitle(chosen ? titleOf(chosen) : t('setup.nav.flows'));
  if (chosen) return <Flow key={id} of={chosen} />;
  return (
    <main id="main" className="pane column">
      <div className="heading">
        <h1>{t('setup.nav.flows')}</h1>
        <div className="acts">
          <NewItem kind="flow" done={(key) => go({ id: key })} />
          <ReviewButton />
        </div>
      </div>
      <ItemList kind="flow" />
    </main>
  );
}

/** One flow: its diagram, and beside it the fields of the chosen step or a trial. */
function Flow({ of }: { of: Item }): ReactNode {
  const t = useText();
  const { option } = useWords();
  const { items, name, update, problems, read } = useSetup();
  const [{ view }, go] = useAddress();
  const [chosen, setChosen] = useState<Pick<FlowNode, 'id' | 'step' | 'way'>>({
    id: 'call',
    step: -1,
    way: { step: -1, on: -1 },
  });
  const [trying, setTrying] = useState(false);
  const steps = explicit(of.value);
  const store = (next: Fields[]) => update(of, { steps: compact(next, of.value) });
  const select = (step: number) => setChosen({ id: step < 0 ? 'call' : `step ${step}`, step, way: { step, on: -1 } });
  const blanks: Record<Action, Fields> = {
    menu: { menu: {}, on: [{ is: '1', to: { queue: of.value.queue } }] },
    say: { say: '' },
    digits: { digits: { most: 8 } },
    rating: { rating: { scale: 'csat' } },
    hours: { hours: items('calendar')[0]?.key ?? '', on: [{ is: 'closed', to: { end: '' } }] },
    number: { number: 'caller' },
    lookup: { lookup: { url: '' } },
    bot: { bot: { url: '' }, on: [{ is: 'resolved', to: { end: '' } }] },
    language: { language: 'en' },
    priority: { priority: -1 },
  };
  const addStep = (action: Action) => {
    const way = steps[chosen.way.step] ? chosen.way : { step: -1, on: -1 };
    store(inserted(steps, of.value, way, blanks[action]));
    select(way.step + 1);
    setTrying(false);
  };
  // The step's fields see every way spelt out.
  const spelt = { ...of, value: { ...of.value, steps }, saved: of.saved && { ...of.saved, steps: explicit(of.saved) } };
  const Picture = view === 'list' ? Outline : Diagram;
  const add = t('setup.flow.add');
  return (
    <main id="main" className="with-side">
      <section className="pane column">
        <div className="heading">
          <p className="small quiet">
            <Link to="/setup/flows">{t('setup.nav.flows')}</Link> / {name(of.companyId)}
          </p>
          <ItemActions of={of} />
        </div>
        <div className="heading">
          <h1 className="large">
            {titleOf(of)} <Tag of={of} />
          </h1>
          <div className="acts">
            <select
              className="menu-button"
              aria-label={add}
              value=""
              disabled={of.change === 'removed'}
              onChange={({ target }) => addStep(target.value as Action)}
            >
              <Options of={[['', `+ ${add}`], ...ACTIONS.map((it) => [it, option(`step_${it}`)] as const)]} />
            </select>
            <button type="button" aria-pressed={trying} onClick={() => setTrying(!trying)}>
              {t('setup.trial.title')}
            </button>
            <ReviewButton />
          </div>
        </div>
        <div className="acts">
          <div className="switch">
            <button type="button" aria-pressed={view !== 'list'} onClick={() => go({ view: undefined })}>
              {t('setup.flow.diagram')}
            </button>
            <button type="button" aria-pressed={view === 'list'} onClick={() => go({ view: 'list' })}>
              {t('setup.flow.list')}
            </button>
          </div>
          <span className="small quiet">{t('setup.flow.hint')}</span>
        </div>
        <Late of={read} />
        <div className="grows flow-frame">
          <Picture
            flow={of}
            trees={treesOf(of.value)}
            chosen={chosen.id}
            choose={(node) => {
              setChosen(node);
              setTrying(false);
            }}
          />
        </div>
        <Findings of={problems(of)} className="bad" />
      </section>
      <section className="pane column side-form">
        {trying ? (
          <Suspense>
            <Trial flow={of} />
          </Suspense>
        ) : steps[chosen.step] && of.change !== 'removed' ? (
          <Form key={chosen.step} item={spelt} write={(patch) => store(partsOf(patch.steps))}>
            <StepFields index={chosen.step} steps={steps} store={store} removed={() => select(-1)} />
          </Form>
        ) : (
          <Form item={of}>
            <Editable of={of}>
              <FlowFields />
            </Editable>
          </Form>
        )}
      </section>
    </main>
  );
}
