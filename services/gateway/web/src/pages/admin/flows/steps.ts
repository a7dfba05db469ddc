/** The steps of a flow as a graph: edits that keep its ways whole, and the tree that the diagram shows. */

import { isFields, partOf, partsOf, same, textOf, unused, type Fields } from '../changes/edits';

export const ACTIONS = [
  'menu',
  'say',
  'digits',
  'rating',
  'hours',
  'number',
  'lookup',
  'bot',
  'language',
  'priority',
] as const;
export type Action = (typeof ACTIONS)[number];

export const actionOf = (step: Fields): Action => ACTIONS.find((it) => step[it] !== undefined) ?? 'say';

const targetOf = ({ next, to }: Fields): Fields => ({ next, to });

/** Where a step leads when it does not say: to the next one, and after the last to the flow's queue. */
const implied = (steps: Fields[], index: number, flow: Fields): Fields =>
  steps[index + 1] ? { next: steps[index + 1]?.name } : { to: { queue: flow.queue } };

/** The steps with every way spelt out, so that their order matters only for the first. */
export const explicit = (flow: Fields): Fields[] =>
  partsOf(flow.steps).map((step, index, steps) =>
    step.next || step.to ? step : Object.assign({}, step, implied(steps, index, flow)),
  );

/** The inverse: as the server prints them, so that an edit that leads back compares equal. */
export function compact(steps: Fields[], flow: Fields): Fields[] | undefined {
  const plain = (step: Fields, index: number) =>
    same(targetOf(step), implied(steps, index, flow)) ? { ...step, next: undefined, to: undefined } : step;
  return steps.length > 0 ? steps.map(plain) : undefined;
}

/** A way out of a step: one of `on`, or with -1 the way for all other results. With `step` -1, the start of the steps. */
export interface Way {
  step: number;
  on: number;
}

function redirect(steps: Fields[], from: unknown, to: Fields): Fields[] {
  const mend = (way: Fields) => (way.next === from ? { ...way, ...targetOf(to) } : way);
  return steps.map((step) => Object.assign({}, mend(step), step.on && { on: partsOf(step.on).map(mend) }));
}

/** Puts a new step on a way. It leads on to where that way led. */
export function inserted(steps: Fields[], flow: Fields, { step, on }: Way, action: Fields): Fields[] {
  const name = unused(actionOf(action), (it) => steps.some((other) => other.name === it));
  const before = steps[step];
  if (!before) return [{ name, ...action, ...implied(steps, -1, flow) }, ...steps];
  const ways = partsOf(before.on);
  const link = { next: name, to: undefined };
  const linked = on < 0 ? { ...before, ...link } : { ...before, on: ways.with(on, { ...ways[on], ...link }) };
  return steps.toSpliced(step, 1, linked, { name, ...action, ...targetOf(ways[on] ?? before) });
}

/** Takes a step out. The ways to it lead on to where it led. */
export function without(steps: Fields[], index: number, flow: Fields): Fields[] {
  const gone = steps[index] ?? {};
  const rest = redirect(
    steps.toSpliced(index, 1),
    gone.name,
    gone.next === gone.name ? { to: { queue: flow.queue } } : gone,
  );
  const first = index === 0 ? rest.find((it) => it.name === gone.next) : undefined;
  return first ? [first, ...rest.filter((it) => it !== first)] : rest;
}

export function renamed(steps: Fields[], index: number, name: string): Fields[] {
  const all = redirect(steps, steps[index]?.name, { next: name });
  return all.with(index, { ...all[index], name });
}

export interface FlowNode {
  id: string;
  /** A `fallback` is the flow's queue below a bot, which no branch can change. */
  kind: 'call' | 'calendar' | 'greeting' | 'closed' | 'step' | 'jump' | 'destination' | 'fallback';
  /** The result that leads here, as `1` or `closed`; `otherwise` for all other results. */
  when?: string;
  /** The step, or the destination. */
  part: Fields;
  /** The step that the node is, or that it is an end of; -1 for the flow itself. */
  step: number;
  /** Where a step that is added at this node goes. */
  way: Way;
  children: FlowNode[];
}

/** The flow as trees: the first begins with the call, and any others with steps that no way leads to. */
export function treesOf(flow: Fields): FlowNode[] {
  const steps = explicit(flow);
  const seen = new Set<number>();
  const start = { step: -1, on: -1 };
  const plain = (kind: FlowNode['kind'], children: FlowNode[], when?: string): FlowNode => ({
    id: kind,
    kind,
    when,
    part: flow,
    step: -1,
    way: start,
    children,
  });
  const follow = (target: Fields, way: Way, when?: string): FlowNode => {
    const index = steps.findIndex((it) => it.name === target.next);
    const step = steps[index];
    const end = { id: `end ${way.step} ${way.on}`, when, step: way.step, way, children: [] };
    if (!step || seen.has(index))
      return target.next
        ? { ...end, kind: 'jump', part: target }
        : { ...end, kind: 'destination', part: partOf(target.to) };
    seen.add(index);
    const ways = partsOf(step.on).map((it, on) => follow(it, { step: index, on }, textOf(it.is)));
    const own = { step: index, on: -1 };
    const fallback = { ...plain('fallback', []), id: `fallback ${index}`, part: { queue: flow.queue }, way: own };
    return {
      id: `step ${index}`,
      kind: 'step',
      when,
      part: step,
      step: index,
      way: own,
      children: [
        ...ways,
        follow(step, own, ways.length > 0 ? 'otherwise' : undefined),
        ...(step.bot && flow.queue ? [fallback] : []),
      ],
    };
  };
  let top = follow(implied(steps, -1, flow), start);
  if (flow.greeting_prompt) top = plain('greeting', [top]);
  if (flow.calendar) {
    const closed = { ...plain('closed', [], 'closed'), part: isFields(flow.closed_to) ? flow.closed_to : { end: '' } };
    top = plain('calendar', [{ ...top, when: 'open' }, closed]);
  }
  const trees = [plain('call', [top])];
  for (const [index, step] of steps.entries()) if (!seen.has(index)) trees.push(follow({ next: step.name }, start));
  return trees;
}

export interface Placed {
  node: FlowNode;
  parent?: Placed;
  column: number;
  row: number;
}

/** Gives each node a place. A node stands over the middle of its children, but business hours over the open branch. */
export function layOut(trees: FlowNode[]): Placed[] {
  const all: Placed[] = [];
  // The first free column of each row: a short branch may stand above the ends of a long one.
  const free: number[] = [];
  const place = (node: FlowNode, row: number, parent?: Placed): Placed => {
    const placed: Placed = { node, parent, row, column: 0 };
    const first = all.push(placed);
    const columns = node.children.map((it) => place(it, row + 1, placed).column);
    const wanted = node.kind === 'calendar' ? (columns[0] ?? 0) : ((columns[0] ?? 0) + (columns.at(-1) ?? 0)) / 2;
    placed.column = Math.max(wanted, free[row] ?? 0);
    if (columns.length > 0) for (const below of all.slice(first)) below.column += placed.column - wanted;
    for (const it of all.slice(first - 1)) free[it.row] = Math.max(free[it.row] ?? 0, it.column + 1);
    return placed;
  };
  for (const tree of trees) place(tree, 0);
  return all;
}
