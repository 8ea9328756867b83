// The panel beside the ring: the challenge, commands, switches, and the choice of a cluster.
import { button, element, setText } from '../base/dom.ts';
import type { Cursor } from '../model/cursor.ts';
import { answerOf } from '../model/describe.ts';
import { leaderAmong, nodesAt, type NodeState } from '../model/moment.ts';
import type { Play } from '../model/run.ts';
import { command, defaultTarget } from './actions.ts';
import { CHALLENGES } from './challenges.ts';
import { markAt } from './explanations.ts';
import { lastAnswer } from './headline.ts';
import { IMPLEMENTATIONS, isExample, type Step } from './setups.ts';

export interface PlaygroundCommands {
  act(steps: Step[]): void;
  /** Starts a challenge, or free play for 0. */
  challenge(number: number): void;
  find(): void;
  listMessages(): void;
}

const options = (all: string[][]) => all.map(([value, text]) => element('option', { value }, text));
const select = (name: string, all: string[][]) =>
  element('select', { 'aria-label': name }, ...options(all));
const line = (...parts: HTMLElement[]) => element('div', { class: 'line' }, ...parts);

export class Controls {
  readonly code = select('What the nodes run', Object.entries(IMPLEMENTATIONS));
  readonly size = select(
    'Size of the cluster',
    [5, 3].map((nodes) => [`${nodes}`, `${nodes} nodes`]),
  );
  private readonly challenge = select('Challenge', [
    ['0', 'Free play, or choose a challenge'],
    ...CHALLENGES.map(({ title }, at) => [`${at + 1}`, `Challenge ${at + 1}: ${title}`]),
  ]);
  private readonly goal = element('p', { id: 'goal', role: 'status' });
  private readonly hint = element('p');
  private readonly help = element('details', {}, element('summary', {}, 'Hint'), this.hint);
  private readonly next = button(
    'Next challenge',
    () => this.commands.challenge(+this.challenge.value + 1),
    { class: 'main' },
  );
  private readonly words = element('input', {
    'aria-label': 'Command',
    value: 'SET x 1',
    maxlength: '1000',
    required: '',
    autocapitalize: 'off',
    spellcheck: 'false',
  });
  private readonly to = select('Node that gets the command', []);
  private readonly answer = element('p', { id: 'answer' });
  private readonly heal = button('Heal all links', () =>
    this.commands.act([{ note: 'You heal all links.', heal: 'all' }]),
  );
  private readonly add = button('Add a member', () => this.addMember());
  private readonly switches = {
    chaos: this.toggle('Random faults', (on) => [
      {
        note: on ? 'Random faults are on.' : 'Random faults are off.',
        chaos: on ? '700ms' : '0s',
      },
    ]),
    timers: this.toggle('Hold timers', (on) => [
      {
        note: on ? 'A timer fires only when you fire it.' : 'Timers fire by themselves.',
        manual: this.manualControls(on, this.mark?.by_hand.includes('messages')),
      },
    ]),
    messages: this.toggle('Hold messages', (on) => [
      {
        note: on
          ? 'New messages wait until you deliver them.'
          : 'Messages are delivered automatically.',
        manual: this.manualControls(this.mark?.by_hand.includes('timers'), on),
      },
      ...(on ? [] : [{ release: 'any', optional: true }]),
    ]),
  };
  private readonly preVote: HTMLButtonElement = button(
    'Pre-vote',
    () => this.preVote.setAttribute('aria-checked', `${this.skipsPreVote}`),
    {
      role: 'switch',
      'aria-checked': 'true',
      title: 'Whether a timer that you fire starts with a pre-vote. Other timers always do',
    },
  );
  private readonly setup = element(
    'div',
    {},
    line(this.code),
    line(
      this.size,
      button('Find it for me', () => this.commands.find(), {
        title: 'Play a prepared run that exposes the mistake. Without a mistake, try random runs',
      }),
    ),
  );
  readonly parts: HTMLElement[];
  private states: NodeState[] = [];
  private mark: Play['marks'][number] | undefined;
  private spare: number | undefined;

  constructor(private readonly commands: PlaygroundCommands) {
    const send = element('button', { type: 'submit', class: 'main' }, 'Send');
    const form = element(
      'form',
      { class: 'card', 'aria-label': 'Send a command' },
      line(this.words, this.to, send),
      this.answer,
    );
    form.onsubmit = (event) => {
      event.preventDefault();
      commands.act(command(this.words.value, +this.to.value || defaultTarget(this.states)));
    };
    const begin = () => commands.challenge(+this.challenge.value);
    for (const choice of [this.challenge, this.code, this.size]) choice.onchange = begin;
    this.parts = [
      element(
        'div',
        { class: 'card' },
        line(this.challenge, button('Reset', begin)),
        this.setup,
        this.goal,
        this.help,
        this.next,
      ),
      form,
      element(
        'div',
        { class: 'pairs' },
        this.heal,
        this.switches.chaos,
        this.add,
        this.switches.timers,
        button('List messages', () => commands.listMessages()),
        this.switches.messages,
        this.preVote,
      ),
    ];
  }

  /** The example Raft has no pre-vote. */
  get hasPreVote(): boolean {
    return !isExample(this.code.value);
  }
  get skipsPreVote(): boolean {
    return this.hasPreVote && this.preVote.ariaChecked === 'false';
  }

  private toggle(name: string, stepsOf: (on: boolean) => Step[]): HTMLElement {
    const created: HTMLElement = button(
      name,
      () => this.commands.act(stepsOf(created.ariaChecked !== 'true')),
      { role: 'switch', 'aria-checked': 'false' },
    );
    return created;
  }
  private manualControls(timers = false, messages = false): string[] {
    return [...(timers ? ['timers'] : []), ...(messages ? ['messages'] : [])];
  }
  private addMember(): void {
    const note = `You ask to add n${this.spare}. It is a learner until you make it a voter.`;
    this.commands.act([{ note, change: `add ${this.spare}` }]);
  }

  setChallenge(number: number): void {
    this.challenge.value = `${number}`;
    this.help.open = false;
  }

  showGoal(number: number, isSolved: boolean): void {
    const { goal = '', hint = '', takeaway = '' } = CHALLENGES[number - 1] ?? {};
    setText(this.goal, isSolved ? `✓ Solved. ${takeaway}` : goal);
    setText(this.hint, hint);
    this.goal.classList.toggle('passed', isSolved);
    this.setup.hidden = number !== 0;
    this.help.hidden = number === 0 || isSolved;
    this.next.hidden = !isSolved || number === CHALLENGES.length;
  }

  show(cursor: Cursor, play: Play, nodes: number): void {
    const { run } = cursor;
    const states = nodesAt(run, cursor.moment);
    this.states = states;
    this.mark = markAt(cursor, play);
    this.preVote.hidden = !this.hasPreVote;
    const isMember = (node: number) =>
      states.some(({ voters, learners }) => [...voters, ...learners].includes(node));
    this.spare = states.find(
      ({ node, status }) => node > play.founders && status === 'waiting' && !isMember(node),
    )?.node;
    this.add.disabled = !this.spare || !leaderAmong(states);
    this.heal.disabled = states.every(({ unreachable }) => unreachable.length === 0);
    this.switches.chaos.ariaChecked = `${this.mark?.chaos === true}`;
    this.switches.timers.ariaChecked = `${this.mark?.by_hand.includes('timers') === true}`;
    this.switches.messages.ariaChecked = `${this.mark?.holds === true}`;
    if (this.to.length !== nodes + 1) {
      const named = states.slice(0, nodes).map(({ node }) => [`${node}`, `to n${node}`]);
      this.to.replaceChildren(...options([['0', 'to leader'], ...named]));
    }
    const answered = lastAnswer(cursor);
    const examples = play.whole
      ? 'Try GET x, INCR n, or SET lock me NX PX 2000.'
      : 'These nodes take SET key value.';
    setText(this.answer, answered ? `Last answer: ${answerOf(run, answered)}` : examples);
  }
}
