// For each mistake, a short narrated run that ends in harm. A correct Raft survives each script.
import { cluster, type Scenario, type Step } from './setups.ts';

/** A note and its steps. The wait covers three round trips, and leaves time to read the note. */
function scene(note: string, first: Step, ...rest: Step[]): Step[] {
  return [{ note, ...first }, ...rest, { run: '400ms' }];
}
const write = (to: number, key: string, value: number): Step => ({
  propose: ['SET', key, `${value}`],
  to,
});
const partition = (side: number[], others: number[]): Step => ({
  cut: side.flatMap((a) => others.map((b) => `${a}<->${b}`)),
});
const HEAL = { heal: 'all' };
const FIRST_ELECTION = scene('n1 times out, and is elected for term 1.', { campaign: 1 });

const VOTE = [
  scene('n1 cannot reach n3, but wins term 1 with the vote of n2.', partition([1], [3]), {
    campaign: 1,
  }),
  scene('n2 crashes. Its vote was only in memory.', { crash: 2 }),
  scene('n2 restarts, and does not know that it has voted.', { restart: 2 }),
  scene('n3 also campaigns in term 1, and n2 votes again.', { campaign: 3 }),
];

const OLD_VOTE = [
  scene(
    'n1 and n3 cannot reach each other. n2 votes for n1 in term 1, but the vote is delayed.',
    partition([1], [3]),
    { hold: 'request_vote_reply', link: '2->1' },
    { campaign: 1 },
  ),
  scene('n3 times out twice, and wins term 2.', { campaign: 3 }, { campaign: 3 }),
  scene('n1 also campaigns in term 2. It is about to get the old vote.', { campaign: 1 }),
  scene('n1 counts the vote from term 1.', { deliver: 'request_vote_reply' }),
];

const LENGTH = [
  FIRST_ELECTION,
  scene(
    'n1 is cut off, and appends two writes that it cannot commit.',
    partition([1], [2, 3]),
    write(1, 'a', 1),
    write(1, 'b', 1),
  ),
  scene('n2 is elected for term 2.', { campaign: 2 }),
  scene('n2 commits SET x 1.', write(2, 'x', 1)),
  scene('The links heal. n1 learns of term 2, and steps down.', HEAL, { campaign: 1 }),
  scene('n1 campaigns. Its log lacks SET x 1, but is longer.', { campaign: 1 }),
];

const TRUNCATE = [
  FIRST_ELECTION,
  scene(
    'n1 cannot reach n3, and its heartbeat to n2 is delayed.',
    partition([1], [3]),
    { campaign: 1 },
    { intercept: 'append_entries', link: '1->2' },
  ),
  scene('n1 commits SET x 1 together with n2.', write(1, 'x', 1)),
  scene('The old heartbeat arrives, and n2 truncates its log.', { deliver: 'append_entries' }),
  scene('n3 campaigns without SET x 1. n2 has no reason to refuse.', { campaign: 3 }),
];

const COMMIT = [
  FIRST_ELECTION,
  scene('n1 is cut off, and appends SET x 1.', partition([1], [2, 3]), write(1, 'x', 1)),
  scene('n2 is elected for term 2.', { campaign: 2 }),
  scene('n2 is cut off too, and appends SET x 2.', partition([2], [3]), write(2, 'x', 2)),
  scene('n1 reaches n3 again, and steps down.', { heal: '1<->3' }, { campaign: 1 }),
  scene('n1 wins term 3, and commits SET x 1 of term 1 by counting replicas.', { campaign: 1 }),
  scene('n1 crashes. n2 reaches n3 again, and steps down.', { crash: 1 }, HEAL, { campaign: 2 }),
  scene('n2 campaigns without SET x 1, but its last entry has a later term.', { campaign: 2 }),
];

/** n1 leads twice, and counts an acknowledgement from its first term in its second. */
function staleAcknowledgement(inFirstTerm: Step[], inSecondTerm: Step[]): Step[][] {
  return [
    FIRST_ELECTION,
    inFirstTerm,
    scene(
      'n1 reaches only n2, which acknowledges entries 1 and 2.',
      partition([1, 2], [3, 4, 5]),
      write(1, 'a', 1),
      write(1, 'b', 1),
    ),
    scene('n3 is elected for term 2.', { campaign: 3 }),
    scene('The links heal, and a write of n3 replaces both entries.', HEAL, write(3, 'c', 1)),
    scene('n1 is elected again, for term 3.', { campaign: 1 }),
    inSecondTerm,
    scene(
      'Only n1 and n3 store SET x 1 as entry 2. n1 also counts n2, and commits it.',
      partition([1, 3], [2, 4, 5]),
      write(1, 'x', 1),
    ),
    scene('n4 campaigns in the majority that lacks SET x 1.', { campaign: 4 }),
  ];
}

const OLD_REPLY = staleAcknowledgement(
  scene('Replies from n2 to n1 will be delayed.', { hold: 'append_entries_reply', link: '2->1' }),
  scene('The replies from term 1 arrive, and n1 accepts them.', { release: 'any' }),
);

const SCRIPTS: Record<string, [nodes: number, scenes: Step[][]]> = {
  vote: [3, VOTE],
  old_vote: [3, OLD_VOTE],
  length: [3, LENGTH],
  truncate: [3, TRUNCATE],
  commit: [3, COMMIT],
  old_reply: [5, OLD_REPLY],
  match: [5, staleAcknowledgement([], [])],
};

function lyingDisks(): Scenario {
  const script = [
    { note: 'The cluster elects a leader.', until: 'leader' },
    { run: '400ms' },
    ...scene('All disks start to lie: a sync makes nothing durable.', { ignore_syncs: 'all' }),
    ...scene('The leader commits SET x 1.', { propose: ['SET', 'x', '1'] }),
    ...scene('The power fails everywhere.', { power_cut: 'all', unsynced: 'lost' }),
    ...scene('The nodes restart.', { restart: 'all' }),
  ];
  return { ...cluster('lies', 3, 1), nodes: 3, script };
}

/** Only the final phase of a scenario, which `heal` enables, checks that the leader stays. */
function unstableLeader(): Scenario {
  const script = [
    { note: 'The cluster elects a leader.', until: 'leader' },
    { note: 'Nothing fails, but the election timers run down despite heartbeats.', run: '200ms' },
  ];
  return { ...cluster('timer', 3, 1), heal: true, script };
}

/** Returns undefined for an implementation without a known mistake. */
export function demonstrationOf(code: string): Scenario | undefined {
  if (code === 'lies') return lyingDisks();
  if (code === 'timer') return unstableLeader();
  if (!(code in SCRIPTS)) return undefined;
  const [nodes, scenes] = SCRIPTS[code];
  const start = [{ manual: ['timers'] }, { run: '50ms' }];
  return { ...cluster(code, nodes, 1), script: [...start, ...scenes.flat()] };
}
