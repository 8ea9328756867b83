// A popover with details and actions for the clicked item. Unavailable actions are disabled, not
// removed, so buttons keep their position and focus as the state changes.
import { button, byId, element, setText } from '../base/dom.ts';

export interface Offer {
  label: string;
  act: () => void;
  applies: boolean;
}
export interface Card {
  title: string;
  /** Fields without a value are hidden. */
  fields: [name: string, value: string | number | false][];
  offers: Offer[];
  address?: string;
}

const GAP = 8; // pixels

export class Menu {
  private read: () => Card | undefined = () => undefined;
  private offers: Offer[] = [];
  private fieldsShown = '';
  private readonly title = element('h2');
  private readonly address = element('code');
  private readonly choices = element('div', { class: 'choices' });
  private readonly fields = element('dl');
  readonly place = element(
    'div',
    { id: 'menu', popover: 'auto', role: 'dialog', tabindex: '0' },
    element('div', { class: 'head' }, this.title, this.address),
    this.choices,
    this.fields,
  );

  constructor() {
    // Suppress global shortcuts while the menu is open. The browser handles Escape.
    // A closed menu can keep the focus until the next frame.
    this.place.addEventListener('keydown', (event) => {
      if (this.isOpen) event.stopPropagation();
    });
  }

  get isOpen(): boolean {
    return this.place.matches(':popover-open');
  }

  /** `read` is called on each update. The menu closes if it returns undefined. */
  open(read: () => Card | undefined, at: DOMRect): void {
    this.place.hidePopover();
    this.read = read;
    this.place.showPopover();
    this.update();
    const { width, height } = this.place.getBoundingClientRect();
    // Beside its subject, on the side that points away from the middle of the ring; else below it.
    const ring = byId('ring').getBoundingClientRect();
    const sides = [at.left - GAP - width, at.right + GAP];
    if (at.left + at.right >= ring.left + ring.right - 2) sides.reverse();
    const side = sides.find((left) => left >= 0 && left + width <= innerWidth);
    const within = (place: number, most: number) => Math.max(GAP, Math.min(place, most - GAP));
    const left = side ?? within((at.left + at.right - width) / 2, innerWidth - width);
    const top = side === undefined ? at.bottom + GAP : at.top;
    this.place.style.left = `${left}px`;
    this.place.style.top = `${within(top, innerHeight - height)}px`;
    (this.choices.querySelector('button') ?? this.place).focus();
  }

  update(): void {
    if (!this.isOpen) return;
    const card = this.read();
    if (card) this.show(card);
    else this.place.hidePopover();
  }

  private show({ title, address, fields, offers }: Card): void {
    this.offers = offers;
    this.place.setAttribute('aria-label', offers.length > 0 ? `Actions on ${title}` : title);
    setText(this.title, title);
    setText(this.address, address ?? '');
    while (this.choices.children.length > offers.length) this.choices.lastChild?.remove();
    offers.forEach(({ label, applies }, at) => {
      if (at === this.choices.children.length) this.choices.append(button('', () => this.act(at)));
      setText(this.choices.children[at] as HTMLElement, label);
      this.choices.children[at].setAttribute('aria-disabled', String(!applies));
    });
    const shown = JSON.stringify(fields);
    if (shown === this.fieldsShown) return;
    this.fieldsShown = shown;
    this.fields.replaceChildren(
      ...fields
        .filter(([, value]) => value !== '' && value !== false)
        .flatMap(([name, value]) => [element('dt', {}, name), element('dd', {}, `${value}`)]),
    );
  }

  private act(at: number): void {
    const { act, applies } = this.offers[at];
    if (!applies) return;
    this.place.hidePopover(); // Uncover the diagram. This also restores the focus.
    act();
  }
}
