// DOM helpers. User-supplied strings are always inserted as text, never as HTML.
type Child = Node | string;

export function element<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: Record<string, string> = {},
  ...children: Child[]
): HTMLElementTagNameMap[K] {
  const created = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, value);
  created.append(...children);
  return created;
}

export function shape(tag: string, attributes: Record<string, string | number>): SVGElement {
  const created = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, String(value));
  return created;
}

/** Skips no-op updates, which would clear the selection and trigger screen readers. */
export function setText(container: HTMLElement, text: string): void {
  if (container.textContent !== text) container.textContent = text;
}

export function button(text: string, act: () => void, attributes: Record<string, string> = {}) {
  const created = element('button', { type: 'button', ...attributes }, text);
  created.addEventListener('click', act);
  return created;
}

export function byId<T extends HTMLElement = HTMLElement>(id: string): T {
  const found = document.getElementById(id);
  if (found === null) throw new Error(`no element ${id}`);
  return found as T;
}

export function contextOf(canvas: HTMLCanvasElement, settings?: CanvasRenderingContext2DSettings) {
  const context = canvas.getContext('2d', settings);
  if (context === null) throw new Error('the browser cannot draw on a canvas');
  return context;
}

/** "1.203456 s" */
export function secondsOf(microseconds: number): string {
  return `${(microseconds / 1e6).toFixed(6)} s`;
}
