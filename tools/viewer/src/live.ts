// The page over a real cluster: `snowflk demo` serves it, tells what happens, and takes commands.
import { button, element } from './dom.ts';
import { nodesAt } from './moment.ts';
import { readRun, Unreadable, type Run } from './run.ts';

const EVERY = 400; // milliseconds

export async function fetchRun(): Promise<Run> {
  const answer = await fetch(`/run${location.search}`);
  if (!answer.ok) throw new Unreadable(await answer.text());
  return readRun(await answer.arrayBuffer());
}

/** Calls `show` with the run so far, again and again. Calls `lost` once the demo has ended. */
export async function follow(show: (run: Run) => void, lost: () => void): Promise<void> {
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, EVERY));
    try {
      show(await fetchRun());
    } catch {
      return lost();
    }
  }
}

/** What can be done to each node now. */
function actionsOf(run: Run): [node: number, actions: string[]][] {
  return nodesAt(run, run.events).map((state) => {
    if (state.standing === 'down') return [state.node, ['restart']];
    const pause = state.standing === 'paused' ? 'resume' : 'pause';
    return [state.node, ['kill', pause, state.cutOffFrom.length > 0 ? 'join' : 'cut']];
  });
}

const MEANINGS: Record<string, string> = {
  kill: 'kill',
  restart: 'restart',
  pause: 'pause',
  resume: 'resume',
  cut: 'cut off',
  join: 'join again',
};

/** The buttons for each node. They are made anew only when they change, so that focus stays. */
export class Controls {
  readonly place = element('div', { id: 'controls' });
  private shown = '';

  constructor(private readonly say: (text: string) => void) {}

  update(run: Run): void {
    const actions = actionsOf(run);
    if (JSON.stringify(actions) === this.shown) return;
    this.shown = JSON.stringify(actions);
    const groups = actions.map(([node, names]) => {
      const group = element('span', { role: 'group', 'aria-label': `node ${node}` }, `n${node} `);
      for (const name of names) {
        group.append(
          button(MEANINGS[name], () => this.act(name, node)),
          ' ',
        );
      }
      return group;
    });
    this.place.replaceChildren(...groups);
  }

  private async act(action: string, node: number): Promise<void> {
    const query = `${location.search}&action=${action}&node=${node}`;
    const answer = await fetch(`/do${query}`, { method: 'POST' }).catch(() => undefined);
    this.say(answer?.ok ? '' : ((await answer?.text()) ?? 'The demo has ended.'));
  }
}
