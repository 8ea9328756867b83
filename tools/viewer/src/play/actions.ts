// The actions available on a node, entry, link or message, expressed as scenario steps.
import type { Cursor } from '../model/cursor.ts';
import { mostUpToDate, entriesAt, leaderAmong, nodesAt, type NodeState } from '../model/moment.ts';
import type { Subject } from '../stage/cards.ts';
import { isSameSend, type Flight } from '../stage/flights.ts';
import type { Stage } from '../stage/stage.ts';
import type { Step } from './setups.ts';

export interface Action {
  label: string;
  steps: Step[];
  enabled: boolean;
  group?: string;
}

const action = (label: string, note: string, step: Step, enabled = true): Action => ({
  label,
  steps: [{ note, ...step }],
  enabled,
});

/** Cuts these links, or heals them if all are already cut. */
export function toggleLinks(states: NodeState[], links: [number, number][]): Action {
  const isCut = ([a, b]: number[]) =>
    states[a - 1].unreachable.includes(b) && states[b - 1].unreachable.includes(a);
  const names = links.map(([a, b]) => `${a}<->${b}`);
  const [[a, b]] = links;
  const which = links.length === 1 ? `the link between n${a} and n${b}` : `${links.length} links`;
  return links.every(isCut)
    ? action('Heal', `You heal ${which}.`, { heal: names })
    : action('Cut', `You cut ${which}.`, { cut: names });
}

function onProcess(
  { node, status }: NodeState,
  hasLeases: boolean,
  skipsPreVote: boolean,
): Action[] {
  const isRunning = status !== 'down';
  const timer = status === 'leader' ? 'heartbeat' : 'election';
  const hasTimer = /follower|candidate|leader/.test(status);
  return [
    isRunning
      ? action('Crash', `You crash n${node}.`, { crash: node })
      : action('Restart', `You restart n${node}.`, { restart: node }),
    action('Power off', `You cut the power of n${node}: unsynced writes are lost.`, {
      power_cut: node,
      unsynced: 'lost',
    }),
    status === 'paused'
      ? action('Resume', `You resume n${node}.`, { resume: node })
      : action('Pause', `You pause n${node}.`, { pause: node }, isRunning),
    skipsPreVote && timer === 'election'
      ? action(
          'Fire its timer',
          `You make n${node} campaign without a pre-vote.`,
          { campaign: node, pre_vote: false },
          hasTimer,
        )
      : action(
          hasLeases ? 'Fire its timer (may break a lease)' : 'Fire its timer',
          `You fire the ${timer} timer of n${node}: its clock jumps ahead.`,
          { campaign: node },
          hasTimer,
        ),
  ];
}

function onLinksOf(states: NodeState[], { node, unreachable }: NodeState): Action[] {
  const others = states.map((state) => state.node).filter((other) => other !== node);
  const links = `${node}<->*`;
  const isReached = !states.some((state) => state.unreachable.includes(node));
  return [
    action(
      'Cut it off',
      `You cut n${node} off from the other nodes.`,
      { cut: links },
      others.some((other) => !unreachable.includes(other)),
    ),
    action(
      'Heal all its links',
      `You heal the links of n${node}.`,
      { heal: node },
      unreachable.length > 0 || !isReached,
    ),
    ...others.map((other) => {
      const toggle = toggleLinks(states, [[node, other]]);
      return { ...toggle, label: `${toggle.label} link to n${other}` };
    }),
  ];
}

/** Only command and configuration entries have a payload to corrupt. */
function canCorrupt(
  { run, event }: Cursor,
  { node, first, durable }: NodeState,
  index: number,
): boolean {
  if (first === 0 || index < first || index > durable) return false;
  return !/^(no-op|use )/.test(entriesAt(run, node, event, index, index)[0]?.command ?? '');
}

function flipBit(cursor: Cursor, state: NodeState, entry: number): Action {
  const note = `You flip a bit of entry ${entry} on n${state.node}'s disk. A restart reads it.`;
  return action(
    'Corrupt a byte',
    note,
    { flip_bit: state.node, entry },
    canCorrupt(cursor, state, entry),
  );
}

function onDisk(cursor: Cursor, state: NodeState): Action[] {
  const { node, work, status } = state;
  let entry = state.durable;
  while (entry > state.first && !canCorrupt(cursor, state, entry)) entry -= 1;
  return [
    work.includes('filled')
      ? action('Free its disk', `The disk of n${node} has free space again.`, { free: node })
      : action(
          'Fill its disk',
          `You fill the disk of n${node}. It can still use the files that it has.`,
          { fill: node },
        ),
    work.includes('lies')
      ? action('Make its disk honest', `The disk of n${node} syncs again.`, { resume_syncs: node })
      : action('Let its disk lie', `The disk of n${node} lies: a sync makes nothing durable.`, {
          ignore_syncs: node,
        }),
    flipBit(cursor, state, entry),
    action(
      'Take a snapshot',
      `You tell n${node} to take a snapshot.`,
      { compact: node },
      status !== 'down',
    ),
  ];
}

function onMember(states: NodeState[], { node, status }: NodeState): Action[] {
  const leader = leaderAmong(states);
  const { voters, learners } = mostUpToDate(states);
  const hasLeader = leader !== undefined;
  return [
    learners.includes(node)
      ? action(
          'Make it a voter',
          `You ask to make n${node} a voter.`,
          { change: `promote ${node}` },
          hasLeader,
        )
      : action(
          'Make it leader',
          `You ask the leader to transfer leadership to n${node}.`,
          { transfer: node },
          hasLeader && leader.node !== node && status !== 'down' && voters.includes(node),
        ),
    action(
      'Remove it',
      `You ask to remove n${node}.`,
      { change: `remove ${node}` },
      hasLeader && [...voters, ...learners].includes(node),
    ),
  ];
}

function onLink(states: NodeState[], a: number, b: number): Action[] {
  const oneWay = (from: number, to: number) => {
    const [link, way] = [`${from}->${to}`, `n${from} → n${to}`];
    return states[from - 1].unreachable.includes(to)
      ? action(`Heal ${way}`, `You heal ${way}.`, { heal: link })
      : action(`Cut ${way}`, `You cut ${way}.`, { cut: link });
  };
  const both = toggleLinks(states, [[a, b]]);
  return [{ ...both, label: `${both.label} both ways` }, oneWay(a, b), oneWay(b, a)];
}

function onMessage(flight: Flight, all: Flight[]): Action[] {
  const { from, to, name, sent, kind, text } = flight;
  if (from === 0 || to === 0 || kind === 'lost') return [];
  const waits = kind === 'held';
  const sameSend = all.filter(
    (each) => isSameSend(each, flight) && each.kind !== 'lost' && (each.kind === 'held') === waits,
  );
  const position = sameSend.findIndex((each) => each.text === text);
  const which = {
    link: `${from}->${to}`,
    sent_in: sent,
    ...(position > 0 ? { number: position + 1 } : {}),
  };
  const message = `${name.replaceAll('_', ' ')} from n${from} to n${to}`;
  const then = (label: string, verb: string, more = ''): Action => {
    const note = `You ${verb} ${message}.${more}`;
    if (waits) return action(label, note, { [verb]: name, ...which });
    return {
      label,
      enabled: true,
      steps: [
        { note, intercept: name, ...which },
        { [verb]: name, newest: true },
      ],
    };
  };
  return [
    then('Deliver now', 'deliver'),
    then('Drop', 'drop'),
    action(
      'Delay',
      `You delay ${message}. Click it to deliver it.`,
      { intercept: name, ...which },
      !waits,
    ),
    then('Duplicate', 'duplicate', ' One arrives, and one waits for you.'),
  ];
}

export function actionsOn(
  subject: Subject,
  cursor: Cursor,
  stage: Stage,
  skipsPreVote: boolean,
): Action[] {
  if (subject.kind === 'message') return onMessage(subject.flight, stage.flights);
  const states = nodesAt(cursor.run, cursor.moment).slice(0, stage.nodes);
  const state = states[subject.node - 1];
  const whole = cursor.run.head.play?.whole;
  if (!state) return [];
  if (subject.kind === 'link') return onLink(states, subject.node, subject.other);
  if (subject.kind === 'entry') return whole ? [flipBit(cursor, state, subject.index)] : [];
  const hasLeases = states.some(({ lease }) => lease > 0);
  const groups = {
    Process: onProcess(state, hasLeases, skipsPreVote),
    Network: onLinksOf(states, state),
    Membership: whole ? onMember(states, state) : [],
    Disk: whole ? onDisk(cursor, state) : [],
  };
  return Object.entries(groups).flatMap(([group, all]) => all.map((each) => ({ ...each, group })));
}

/** The leader, or else a running node. */
export function defaultTarget(states: NodeState[]): number {
  return (leaderAmong(states) ?? states.find(({ status }) => status !== 'down'))?.node ?? 1;
}

/** Parses a command line, with quoting, into a step that sends it to node `to`. */
export function command(line: string, to: number): Step[] {
  const words = [...line.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)].map(
    (found) => found[1] ?? found[2] ?? found[3],
  );
  return [{ note: `You send ${line.trim()} to n${to}.`, propose: words, to }];
}
