/** Builds elements. Visitors' pages do without React, which weighs ten times as much as they do. A string always becomes text. */

type Child = Node | string | false | undefined;

export function element<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  properties: Partial<HTMLElementTagNameMap[K]> = {},
  ...children: Child[]
): HTMLElementTagNameMap[K] {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children.filter((it): it is Node | string => Boolean(it)));
  return made;
}

export function button(title: string, className: string, act: () => unknown, iconPath?: string): HTMLButtonElement {
  const made = element('button', { type: 'button', className }, iconPath ? icon(iconPath) : title);
  if (iconPath) Object.assign(made, { ariaLabel: title, title });
  made.addEventListener('click', act);
  return made;
}

function icon(d: string): SVGElement {
  const NAMESPACE = 'http://www.w3.org/2000/svg';
  const svg = document.createElementNS(NAMESPACE, 'svg');
  svg.setAttribute('viewBox', '0 0 16 16');
  svg.ariaHidden = 'true';
  svg.appendChild(document.createElementNS(NAMESPACE, 'path')).setAttribute('d', d);
  return svg;
}

/** Changes a text only if it differs, so that a screen reader does not repeat a live region. */
export function setText(of: HTMLElement, text: string): void {
  if (of.textContent !== text) of.textContent = text;
}

/** A text whose web addresses are links. */
export const withLinks = (text: string): Child[] =>
  text
    .split(/(https?:\/\/[^\s<>"]*[^\s<>".,;:!?)])/)
    .map((it, index) => (index % 2 ? element('a', { href: it, target: '_blank', rel: 'noreferrer' }, it) : it));
