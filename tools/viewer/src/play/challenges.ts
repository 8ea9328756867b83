// Playground exercises whose goals are checked automatically.
import { leaderAmong, nodesAt } from '../model/moment.ts';
import type { Run } from '../model/run.ts';
import { cluster, type Scenario } from './setups.ts';

export interface Challenge {
  title: string;
  goal: string;
  hint: string;
  /** The takeaway shown once it is solved. */
  takeaway: string;
  scenario: Scenario;
  /** The first event at which the goal is reached. */
  reachedAt(run: Run): number | undefined;
}

function withNode(scenario: Scenario, node: Scenario['node']): Scenario {
  return { ...scenario, node: { ...scenario.node, ...node } };
}
const withTimersHeld = (scenario: Scenario): Scenario => ({
  ...scenario,
  script: [...scenario.script, { manual: ['timers'] }],
});

const violationAt = (run: Run) =>
  run.failed && run.head.run.verdict !== 'liveness' ? run.events : undefined;

export const CHALLENGES: Challenge[] = [
  {
    title: 'Outlive the leader',
    goal: 'Crash the leader. Then get an OK for a SET while it is still down.',
    hint: 'Click the leader, and choose Crash. Wait for a new leader, and press Send.',
    takeaway: 'A majority is enough to elect a leader and to commit.',
    scenario: cluster('core', 3, 1),
    reachedAt: (run) =>
      [...run.column('call_returned')].find((event) => {
        if (!/^M?SET.*: ok, OK$/is.test(run.textOf(event))) return false;
        const states = nodesAt(run, event);
        const isDown = (won: number) => won < event && states[run.node[won] - 1].status === 'down';
        return leaderAmong(states) && run.elections.some(isDown);
      }),
  },
  {
    title: 'Two leaders',
    goal: 'Make two nodes believe at the same time that they lead.',
    hint: 'A leader learns of a new term only by a message. Draw a line across its links.',
    takeaway: 'They lead different terms, and the older one can commit nothing. Try it.',
    scenario: withNode(cluster('core', 5, 1), { check_quorum: false }),
    reachedAt: (run) =>
      run.elections.find(
        (event) => nodesAt(run, event).filter(({ status }) => status === 'leader').length > 1,
      ),
  },
  {
    title: 'The shorter log wins',
    goal: 'Elect a node whose log is shorter than that of another node.',
    hint: 'Pause. Cut the leader off, and send it a SET that it cannot replicate. Then play.',
    takeaway: 'A leader needs all committed entries, and no others.',
    scenario: cluster('core', 3, 1),
    reachedAt: (run) =>
      run.elections.find((event) => {
        const before = nodesAt(run, event - 1);
        return before.some(({ last }) => last > before[run.node[event] - 1].last);
      }),
  },
  {
    title: 'Break the real core',
    goal: 'Make a node lose data that it has acknowledged.',
    hint:
      'Let the disk of a follower lie, and write. Then cut the power of that node, and ' +
      'restart it.',
    takeaway: 'Raft relies on fsync. It cannot be durable on a disk that drops synced writes.',
    scenario: cluster('core', 3, 1),
    reachedAt: violationAt,
  },
  {
    title: 'Figure 8',
    goal:
      'This Raft commits entries of old terms by counting replicas. Make it lose one. Timers ' +
      'fire only when you trigger them.',
    hint:
      'Give the leader an entry that only it has. Do the same with a second leader, and ' +
      'leave that one cut off. Elect the first again, so that it commits its entry. Then ' +
      'elect the second.',
    takeaway: 'So a leader counts replicas only for an entry of its own term.',
    scenario: withTimersHeld(cluster('commit', 3, 1)),
    reachedAt: violationAt,
  },
];
