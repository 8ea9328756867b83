// The clusters that the playground offers, as scenarios.

/** The bugs that can be enabled in examples/my_raft.cpp. */
const MISTAKES: Record<string, string> = {
  timer: 'heartbeats reset no timer',
  vote: 'a vote is not stored',
  length: 'the longer log wins',
  truncate: 'followers always truncate',
  commit: 'old terms commit (Figure 8)',
  old_vote: 'old votes count',
  old_reply: 'old replies count',
  match: 'matchIndex is kept',
};

/** The implementations that the nodes can run. */
export const IMPLEMENTATIONS: Record<string, string> = {
  core: 'The real core',
  leases: 'The real core, with leases',
  lies: 'The real core, on disks that lie',
  plain: 'A plain Raft, without a mistake',
  ...Object.fromEntries(Object.entries(MISTAKES).map(([name, is]) => [name, `Mistake: ${is}`])),
};

/** Rules that exist to prevent harm. A mistake may break them, so that the run reaches the harm. */
const PREVENTIVE_RULES = [
  'commit_restriction',
  'committed_is_stored',
  'elected_by_majority',
  'election_restriction',
  'only_conflicts_removed',
  'vote_once',
];

const SPARE_NODES = 2;
// High latency lets messages and timers be followed at the same playback speed.
const NETWORK = { delay_min: '40ms', delay_mean: '10ms' };
const TIMES = {
  election_timeout_min: '500ms',
  election_timeout_max: '900ms',
  heartbeat_interval: '200ms',
};

export type Step = Record<string, unknown>;
export interface Scenario extends Record<string, unknown> {
  node: Record<string, unknown>;
  script: Step[];
}

export const isExample = (code: string) => code === 'plain' || code in MISTAKES;

/** The `program` key of a saved file. */
function programOf(code: string): string {
  return code in MISTAKES ? `MISTAKE=${code} my_raft` : isExample(code) ? 'my_raft' : 'snowflk';
}

/** The command that replays a saved file. */
export function replayCommand(code: string, file: string): string {
  const command = `snowflk sim run ${file}${isExample(code) ? ' --example-raft' : ''}`;
  return code in MISTAKES ? `MISTAKE=${code} ${command}` : command;
}

function headOf(code: string) {
  const program = programOf(code);
  const story = `A run of the playground. To repeat it: ${replayCommand(code, 'FILE')}`;
  return { format: 3, story, ...(isExample(code) ? { program } : {}) };
}

/** Ignores invalid JSON, because the simulator reports it with a better message. */
function fileOf(text: string): Partial<Scenario> {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

/** The example Raft's enabled bug, '' for none, or undefined if the scenario uses the real core. */
export function mistakeIn(text: string): string | undefined {
  const { program } = fileOf(text);
  if (program === undefined) return undefined;
  const code = Object.keys(IMPLEMENTATIONS)
    .filter(isExample)
    .find((each) => programOf(each) === program);
  if (!code) throw new Error('this scenario tests a program that the playground does not have');
  return code === 'plain' ? '' : code;
}

export function implementationIn(text: string): string {
  const mistake = mistakeIn(text);
  if (mistake !== undefined) return mistake || 'plain';
  const { node, script } = fileOf(text);
  // Files and links of release 0.4 call the verb `lie`.
  const lies = script?.some((step) => (step.ignore_syncs ?? step.lie) === 'all');
  return lies ? 'lies' : node?.leases ? 'leases' : 'core';
}

/** A cluster that has just elected its first leader. */
export function cluster(code: string, nodes: number, seed: number): Scenario {
  const whole = {
    segment_bytes: 1 << 18,
    initial_members: nodes,
    leases: code === 'leases',
  };
  const lies =
    code === 'lies'
      ? [{ note: 'All disks lie: a sync makes nothing durable.', ignore_syncs: 'all' }]
      : [];
  return {
    ...headOf(code),
    ...(code in MISTAKES ? { waive: PREVENTIVE_RULES } : {}),
    seed,
    nodes: nodes + (isExample(code) ? 0 : SPARE_NODES),
    network: NETWORK,
    node: { ...TIMES, ...(isExample(code) ? {} : whole) },
    heal: false,
    script: [{ until: 'leader' }, { run: '400ms' }, ...lies],
  };
}

/** A scenario whose faults vary with the seed. */
export function randomWorld(code: string): Record<string, unknown> {
  if (isExample(code)) return { ...headOf(code), swarm: true, nodes_min: 3, nodes_max: 5 };
  return { ...headOf(code), swarm: true };
}
