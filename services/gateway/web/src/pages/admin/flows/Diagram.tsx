/** A flow as a diagram that lays itself out, and as a list for screen readers. */

import type { KeyboardEvent, ReactNode } from 'react';

import { phone } from '../../../format/names';
import { useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { partOf, same, textOf, textsOf, type Fields, type Item } from '../changes/edits';
import { useWords } from '../changes/words';
import { agentsOf } from '../fields/Skills';
import { actionOf, explicit, layOut, type FlowNode, type Placed } from './steps';

const [WIDTH, HEIGHT, COLUMN, ROW] = [188, 60, 212, 108];

const SPEAKER = 'M2 6h2.5L8 3v10L4.5 10H2zM10.5 5.5a3.5 3.5 0 0 1 0 5';
const CLOCK = 'M2 8a6 6 0 1 0 12 0A6 6 0 0 0 2 8M8 4.5V8l2.5 1.5';
const HANDSET =
  'M3 2h2.6l1.2 3.2-1.6 1.2a8.5 8.5 0 0 0 4.4 4.4l1.2-1.6L14 10.4V13a1 1 0 0 1-1 1A11 11 0 0 1 2 3a1 1 0 0 1 1-1z';
const KEYPAD = 'M4 4h.1M8 4h.1M12 4h.1M4 8h.1M8 8h.1M12 8h.1M4 12h.1M8 12h.1M12 12h.1';
const LINES = 'M2.5 4h11M2.5 8h11M2.5 12h7';
const ARROW = 'M2 12.5V10a4 4 0 0 1 4-4h8M10.5 2.5 14 6l-3.5 3.5';
const ROBOT = 'M2.5 5.5h11v8h-11zM8 5.5v-3M6 9v1M10 9v1';
const ICONS: Record<string, string> = {
  say: SPEAKER,
  hours: CLOCK,
  menu: KEYPAD,
  digits: KEYPAD,
  rating: KEYPAD,
  number: HANDSET,
  bot: ROBOT,
};

interface Look {
  icon: string;
  title: string;
  detail: string;
  pending: boolean;
  faulty?: boolean;
}

interface Props {
  flow: Item;
  trees: FlowNode[];
  chosen: string;
  choose: (node: FlowNode) => void;
}

/** What each node says, and the words on the way to it. */
function useLooks(flow: Item): { look: (node: FlowNode) => Look; way: (node: FlowNode, parent?: FlowNode) => string } {
  const t = useText();
  const words = useWords();
  const { items, item, name, promptTitle, problems } = useSetup();
  const { value, saved } = flow;
  const [steps, before] = [explicit(value), explicit(saved ?? {})];
  const differs = (...keys: string[]) => saved !== undefined && keys.some((key) => !same(value[key], saved[key]));
  const play = (prompt: unknown) => t('setup.flow.play', { name: promptTitle(String(prompt)) });
  const hours = (id: string) => (textsOf(item('calendar', id)?.value.open).length > 0 ? name(id) : '');
  const destination = (to: Fields): Omit<Look, 'pending'> => {
    const [kind = 'end'] = Object.keys(to);
    const queue = item('queue', textOf(to.queue));
    if (queue)
      return {
        icon: LINES,
        title: name(queue.key),
        detail: `${words.kind('queue')}, ${t('setup.agentCount', { count: agentsOf(queue, items('agent')).length })}`,
      };
    if (kind === 'flow' || kind === 'queue')
      return { icon: ARROW, title: name(textOf(to[kind])), detail: words.kind(kind) };
    const prompt = textOf(to.end ?? partOf(to[kind]).prompt);
    return {
      icon: HANDSET,
      title: words.option(`to_${kind}`),
      detail: prompt ? play(prompt) : phone(textOf(partOf(to.number).number)),
    };
  };
  const look = ({ kind, part, step }: FlowNode): Look => {
    const pending = step < 0 ? differs('queue') : saved !== undefined && !before.some((it) => same(it, steps[step]));
    switch (kind) {
      case 'call': {
        const numbers = items('number').filter((it) => it.value.flow === flow.key && it.change !== 'removed');
        const title = numbers.map((it) => phone(it.key)).join(', ') || t('setup.flow.noNumber');
        const faulty = problems(flow).some((it) => !it.field.startsWith('steps['));
        return {
          icon: HANDSET,
          title,
          detail: t('setup.flow.incoming'),
          pending: differs('name', 'music', 'survey', 'call_button'),
          faulty,
        };
      }
      case 'calendar':
        return {
          icon: CLOCK,
          title: t('setup.flow.openNow'),
          detail: hours(textOf(value.calendar)),
          pending: differs('calendar'),
        };
      case 'greeting':
        return {
          icon: SPEAKER,
          title: play(value.greeting_prompt),
          detail: words.label('greeting_prompt'),
          pending: differs('greeting_prompt'),
        };
      case 'closed': {
        const then = destination(part);
        const spoken = value.closed_prompt && {
          icon: SPEAKER,
          title: play(value.closed_prompt),
          detail: `→ ${then.title}`,
        };
        return { ...(spoken || then), pending: differs('closed_prompt', 'closed_to') };
      }
      case 'jump':
        return { icon: ARROW, title: t('setup.flow.goTo', { name: textOf(part.next) }), detail: '', pending: false };
      case 'destination':
      case 'fallback':
        return { ...destination(part), pending: step < 0 && pending };
      default: {
        const action = actionOf(part);
        const about = textOf(partOf(part[action]).prompt ?? partOf(part[action]).url ?? part[action]);
        const faulty = problems(flow).some((it) => it.field.startsWith(`steps[${step}]`));
        const key = partOf(part[action]).prompt ? 'prompt' : action;
        const detail = [words.option(`step_${action}`), about && words.value(key, about)].filter(Boolean).join(': ');
        return { icon: ICONS[action] ?? ARROW, title: textOf(part.name), detail, pending, faulty };
      }
    }
  };
  const way = ({ kind, when = '' }: FlowNode, parent?: FlowNode) => {
    if (kind === 'fallback') return t('setup.flow.botFallback');
    if (!parent?.part.menu || parent.kind !== 'step' || !when) return words.option(when);
    return when === 'otherwise' ? t('setup.flow.noKey') : t('setup.flow.key', { key: when });
  };
  return { look, way };
}

function NodeButton({ look, ...rest }: { look: Look } & React.ComponentProps<'button'>): ReactNode {
  const t = useText();
  return (
    <button
      type="button"
      className={`flow-node ${look.pending ? 'edited' : ''} ${look.faulty ? 'faulty' : ''}`}
      {...rest}
    >
      <span className="cut">
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d={look.icon} />
        </svg>{' '}
        <b>{look.title}</b>
      </span>{' '}
      <span className={`cut small ${look.faulty ? 'missed' : 'quiet'}`}>
        {look.faulty ? t('setup.tag.faulty') : look.detail}
      </span>
    </button>
  );
}

export function Diagram({ flow, trees, chosen, choose }: Props): ReactNode {
  const { look, way } = useLooks(flow);
  const placed = layOut(trees);
  const width = Math.max(...placed.map((it) => it.column)) * COLUMN + WIDTH;
  const height = Math.max(...placed.map((it) => it.row)) * ROW + HEIGHT;
  const walk = (event: KeyboardEvent<HTMLElement>, from: Placed) => {
    const row = placed.filter((it) => it.row === from.row);
    const ways: Record<string, Placed | undefined> = {
      ArrowUp: from.parent,
      ArrowDown: placed.find((it) => it.parent === from),
      ArrowLeft: row[row.indexOf(from) - 1],
      ArrowRight: row[row.indexOf(from) + 1],
    };
    const to = ways[event.key];
    if (!to) return;
    event.preventDefault();
    event.currentTarget.parentElement?.querySelectorAll('button')[placed.indexOf(to)]?.focus();
    choose(to.node);
  };
  return (
    <div className="flow-canvas" style={{ width, height }}>
      <svg width={width} height={height} aria-hidden="true">
        {placed.map(({ node, parent, column, row }) => {
          if (!parent) return null;
          const [from, x, y] = [parent.column * COLUMN + WIDTH / 2, column * COLUMN + WIDTH / 2, row * ROW];
          return (
            <g key={node.id}>
              <path d={`M${from} ${y - ROW + HEIGHT}v16H${x}V${y}m-4 -6l4 6l4 -6`} />
              <text x={x + 8} y={y - 11}>
                {way(node, parent.node)}
              </text>
            </g>
          );
        })}
      </svg>
      {placed.map((it) => (
        <NodeButton
          key={it.node.id}
          look={look(it.node)}
          aria-current={it.node.id === chosen}
          style={{ left: it.column * COLUMN, top: it.row * ROW }}
          onClick={() => choose(it.node)}
          onKeyDown={(event) => walk(event, it)}
        />
      ))}
    </div>
  );
}

export function Outline({ flow, trees, chosen, choose }: Props): ReactNode {
  const { look, way } = useLooks(flow);
  const list = (nodes: FlowNode[], parent?: FlowNode): ReactNode => (
    <ol className="flow-outline">
      {nodes.map((node) => (
        <li key={node.id}>
          <p className="small">{way(node, parent)}</p>
          <NodeButton look={look(node)} aria-current={node.id === chosen} onClick={() => choose(node)} />
          {node.children.length > 0 && list(node.children, node)}
        </li>
      ))}
    </ol>
  );
  return list(trees);
}
