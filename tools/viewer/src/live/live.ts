// The live view of a real cluster. It polls `snowflk demo` for events and sends it commands.
import type { Viewer } from '../app/viewer.ts';
import { button, byId, element, setText } from '../base/dom.ts';
import type { Run } from '../model/run.ts';
import type { Offer } from '../stage/menu.ts';
import { Box, textOfValue } from './box.ts';
import { fetchRun, fetchState, order, sentenceOf, type Member, type State } from './demo.ts';
import { Load } from './load.ts';

const EVERY = 200; // milliseconds
const SILENCE_SHOWN = 1000; // milliseconds
const NODES = 9;

const pause = () => new Promise((go) => setTimeout(go, EVERY));

function bannerOf({ banner, load, silence_ms }: State): string {
  if (silence_ms < SILENCE_SHOWN) return banner.replace('. ', '.\n');
  const lacks = load ? 'No write was acknowledged' : 'No node has answered';
  return `${banner}\n${lacks} for ${Math.floor(silence_ms / 1000)} s.`;
}

function answerOf(member: Member | undefined): string {
  if (!member?.value) return '';
  const { outcome, expires_in_ms: left } = member.value;
  if (outcome !== 'ok') return 'no answer';
  return (
    textOfValue(member.value) +
    (left === undefined ? '' : ` for ${Math.max(0, Math.ceil(left / 1000))} s`)
  );
}

/** The controls beside the ring, and on its nodes. */
class Controls {
  private nodes: Member[] = [];
  private readonly box = new Box(() => this.viewer.follow());
  private readonly load = new Load((action) => this.order(action));

  constructor(private readonly viewer: Viewer) {
    const members = element(
      'div',
      { id: 'members' },
      element('span', { class: 'soft' }, 'Click a node to act on it.'),
      button('Add a member', () => this.order('add')),
    );
    byId('side').append(this.box.place, this.load.place, members);
    byId('side').classList.add('live');
    // Return to the present, because actions apply to the node's current state.
    viewer.stage.onChoose = ({ kind }) => kind === 'node' && !viewer.hasEnded && viewer.follow();
    viewer.stage.actionsOn = (subject) => {
      const member = this.nodes.find(({ id }) => subject.kind === 'node' && id === subject.node);
      return { offers: member ? this.offersOf(member) : [], address: member?.redis_cli };
    };
  }

  private offersOf({ id, standing, cut_off }: Member): Offer[] {
    const offer = (label: string, action: string, applies = true) => ({
      label,
      applies,
      act: () => this.order(action, id),
    });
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

  update(state: State): void {
    this.nodes = state.nodes;
    this.box.place.hidden = this.load.place.hidden = !state.has_keys;
    this.box.update(state.nodes);
    this.load.update(state);
    this.viewer.setBanner(bannerOf(state));
    for (let node = 1; node <= NODES; ++node) {
      // Hide current values while paused, because the view shows an earlier state.
      const member = this.viewer.follows ? state.nodes.find(({ id }) => id === node) : undefined;
      const slot = this.viewer.stage.slotOf(node);
      setText(slot, answerOf(member));
      slot.title = member?.value ? `GET ${state.key}: ${member.value.text ?? 'no such key'}` : '';
      slot.dataset.outcome = member?.value?.outcome ?? '';
    }
  }

  end(): void {
    this.nodes = [];
    byId('side').inert = true;
    this.viewer.hasEnded = true;
    this.viewer.setBanner('The demo has ended.');
    this.viewer.say('The demo has ended.');
  }

  private order(action: string, node?: number): void {
    this.viewer.follow();
    order(action, node).then(
      () => this.viewer.say(''),
      (error) => this.viewer.say(sentenceOf(error)),
    );
  }
}

/** `show` builds the page of a run. Returns when the demo has ended. */
export async function startLive(show: (run: Run) => Viewer): Promise<void> {
  let first = await fetchRun();
  for (; first.events === 0; first = await fetchRun()) await pause();
  const viewer = show(first);
  const controls = new Controls(viewer);
  for (let failures = 0; failures < 3; await pause()) {
    // Do not refetch the run while paused: the demo may have dropped the events on screen.
    const asked = Promise.all([fetchState(), viewer.follows ? fetchRun() : undefined]);
    const [state, run] = await asked.catch(() => []);
    failures = state ? 0 : failures + 1;
    if (state) controls.update(state);
    if (run && viewer.follows) viewer.replaceRun(run);
  }
  controls.end();
}
