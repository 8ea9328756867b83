// The live view of a real cluster. It polls `snowflk demo` for events and sends it commands.
import type { Viewer } from '../app/viewer.ts';
import { button, byId, element, setText } from '../base/dom.ts';
import type { Run } from '../model/run.ts';
import type { MenuAction } from '../stage/menu.ts';
import { KeyForm, textOfValue } from './key_form.ts';
import { fetchRun, fetchState, sendAction, errorMessage, type Member, type State } from './demo.ts';
import { LoadPanel } from './load.ts';

const POLL_MS = 200; // milliseconds
const OUTAGE_SHOWN_MS = 1000; // milliseconds
const NODES = 9;

const pause = () => new Promise((go) => setTimeout(go, POLL_MS));

function bannerOf({ banner, load, silence_ms }: State): string {
  if (silence_ms < OUTAGE_SHOWN_MS) return banner.replace('. ', '.\n');
  const symptom = load ? 'No write was acknowledged' : 'No node has answered';
  return `${banner}\n${symptom} for ${Math.floor(silence_ms / 1000)} s.`;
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
  private readonly keyForm = new KeyForm(() => this.viewer.follow());
  private readonly load = new LoadPanel((action) => this.sendAction(action));

  constructor(private readonly viewer: Viewer) {
    const members = element(
      'div',
      { id: 'members' },
      element('span', { class: 'soft' }, 'Click a node to act on it.'),
      button('Add a member', () => this.sendAction('add')),
    );
    byId('side').append(this.keyForm.container, this.load.container, members);
    byId('side').classList.add('live');
    // Return to the present, because actions apply to the node's current state.
    viewer.stage.onChoose = ({ kind }) => kind === 'node' && !viewer.hasEnded && viewer.follow();
    viewer.stage.actionsOn = (subject) => {
      const member = this.nodes.find(({ id }) => subject.kind === 'node' && id === subject.node);
      return { menuActions: member ? this.menuActionsOf(member) : [], address: member?.redis_cli };
    };
  }

  private menuActionsOf({ id, standing, cut_off }: Member): MenuAction[] {
    const offer = (label: string, action: string, enabled = true) => ({
      label,
      enabled,
      act: () => this.sendAction(action, id),
    });
    const isRunning = standing !== 'down';
    return [
      isRunning ? offer('Kill', 'kill') : offer('Restart', 'restart'),
      standing === 'paused' ? offer('Resume', 'resume') : offer('Pause', 'pause', isRunning),
      cut_off ? offer('Reconnect', 'join') : offer('Cut off', 'cut', isRunning),
      offer('Make leader', 'transfer', standing === 'follower' && !cut_off),
      offer('Flip a byte', 'flip', !isRunning),
      offer('Remove', 'remove'),
    ];
  }

  update(state: State): void {
    this.nodes = state.nodes;
    this.keyForm.container.hidden = this.load.container.hidden = !state.has_keys;
    this.keyForm.update(state.nodes);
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
    this.viewer.showStatus('The demo has ended.');
  }

  private sendAction(action: string, node?: number): void {
    this.viewer.follow();
    sendAction(action, node).then(
      () => this.viewer.showStatus(''),
      (error) => this.viewer.showStatus(errorMessage(error)),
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
