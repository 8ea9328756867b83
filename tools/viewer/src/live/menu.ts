// The actions on one node, in a popover at that node. Each button keeps its place and its focus
// while the node changes: one that does not apply is only marked as disabled.
import { button, byId, element, setText } from '../dom.ts';
import type { Member } from './demo.ts';

interface Offer {
  label: string;
  action: string;
  applies: boolean;
}
const offer = (label: string, action: string, applies = true): Offer => ({
  label,
  action,
  applies,
});

function offersOf({ standing, cut_off }: Member): Offer[] {
  const runs = standing !== 'down';
  return [
    runs ? offer('Kill', 'kill') : offer('Restart', 'restart'),
    standing === 'paused' ? offer('Resume', 'resume') : offer('Pause', 'pause', runs),
    cut_off ? offer('Reconnect', 'join') : offer('Cut off', 'cut', runs),
    offer('Make leader', 'transfer', standing === 'follower' && !cut_off),
    offer('Flip a byte', 'flip', !runs),
    offer('Remove', 'remove'),
  ];
}

const GAP = 8; // pixels

export class Menu {
  private member: Member | undefined;
  private readonly title = element('h2');
  private readonly address = element('code');
  private readonly choices = element('div', { class: 'choices' });
  readonly place = element(
    'div',
    { id: 'menu', popover: 'auto', role: 'dialog' },
    element('div', { class: 'head' }, this.title, this.address),
    this.choices,
  );

  constructor(private readonly order: (action: string, node: number) => void) {
    // The keys of the page are not meant while a menu is open. The browser handles Escape.
    this.place.addEventListener('keydown', (event) => event.stopPropagation());
  }

  open(member: Member, at: Element): void {
    this.place.hidePopover();
    this.show(member);
    this.place.showPopover();
    const node = at.getBoundingClientRect();
    const { width, height } = this.place.getBoundingClientRect();
    // Beside the node, on the side that points away from the middle of the ring; else below it.
    const ring = byId('ring').getBoundingClientRect();
    const sides = [node.left - GAP - width, node.right + GAP];
    if (node.left + node.right >= ring.left + ring.right - 2) sides.reverse();
    const side = sides.find((left) => left >= 0 && left + width <= innerWidth);
    const within = (place: number, most: number) => Math.max(GAP, Math.min(place, most - GAP));
    const left = side ?? within((node.left + node.right - width) / 2, innerWidth - width);
    const top = side === undefined ? node.bottom + GAP : (node.top + node.bottom - height) / 2;
    this.place.style.left = `${left}px`;
    this.place.style.top = `${within(top, innerHeight - height)}px`;
    this.choices.querySelector('button')?.focus();
  }

  update(nodes: Member[]): void {
    const member = nodes.find((node) => node.id === this.member?.id);
    if (member) this.show(member);
    else this.place.hidePopover();
  }

  private show(member: Member): void {
    this.member = member;
    this.place.setAttribute('aria-label', `Actions on n${member.id}`);
    setText(this.title, `n${member.id}`);
    setText(this.address, member.redis_cli);
    offersOf(member).forEach(({ label, applies }, at) => {
      if (at === this.choices.children.length) this.choices.append(button('', () => this.act(at)));
      setText(this.choices.children[at] as HTMLElement, label);
      this.choices.children[at].setAttribute('aria-disabled', String(!applies));
    });
  }

  private act(at: number): void {
    if (!this.member) return;
    const { action, applies } = offersOf(this.member)[at];
    if (!applies) return;
    this.order(action, this.member.id);
    this.place.hidePopover(); // It would hide what happens. The focus returns to the node.
  }
}
