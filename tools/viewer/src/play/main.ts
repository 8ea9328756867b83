// Entry point of the playground. Opens the scenario from the URL or the file, or a new cluster.
import { showError, onFile, takeEmbeddedText } from '../app/start.ts';
import { inflated } from '../base/packing.ts';
import { Backend } from './backend.ts';
import { CHALLENGES } from './challenges.ts';
import { Playground, type OpenRequest } from './playground.ts';

const BYTES_MAX = 4 << 20; // the general limit for scenario files

async function textIn(packed: string): Promise<string> {
  try {
    return new TextDecoder().decode(await inflated(packed, BYTES_MAX));
  } catch {
    throw new Error('this link is cut off or damaged, or its scenario has more than 4 MiB');
  }
}

async function readLink(params: URLSearchParams): Promise<OpenRequest> {
  const numbers = (name: string, form: RegExp) =>
    form
      .exec(params.get(name) ?? '')
      ?.slice(1)
      .map(Number);
  const [challenge] = numbers('challenge', /^(\d)$/) ?? [0];
  return {
    text: await textIn(params.get('run') ?? ''),
    challenge: challenge <= CHALLENGES.length ? challenge : 0,
    time: numbers('t', /^(\d{1,15})$/)?.[0],
    take: numbers('take', /^(\d{1,9}),(\d{1,9}|Infinity),(\d{1,15})$/),
  };
}

async function readFile(file: File): Promise<OpenRequest> {
  if (file.size > BYTES_MAX) throw new Error(`${file.name} exceeds the 4 MiB limit for scenarios`);
  const bytes = await file.arrayBuffer();
  try {
    return { text: new TextDecoder('utf-8', { fatal: true }).decode(bytes) };
  } catch {
    throw new Error(`${file.name} is not valid UTF-8`);
  }
}

async function begin(): Promise<void> {
  const scenario = takeEmbeddedText('run');
  const playground = new Playground(
    new Backend(takeEmbeddedText('worker'), await inflated(takeEmbeddedText('simulator'))),
  );
  Object.assign(window, { playground }); // for tests
  const start = () => {
    const params = new URLSearchParams(location.hash.slice(1));
    if (params.has('run')) playground.open(() => readLink(params));
    else if (scenario) playground.open(async () => ({ text: await textIn(scenario) }));
    else playground.challenge(0);
  };
  addEventListener('hashchange', start);
  onFile((file) => playground.open(() => readFile(file)));
  start();
}

begin().catch(showError);
