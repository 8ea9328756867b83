// The simulator's web worker. The first message is the WebAssembly binary; the rest are tasks.
import { RejectedInput, Simulator } from './simulator.ts';

export type Task = { text: string; mistake?: string } & (
  | { kind: 'open' | 'extend' }
  | { kind: 'act'; moment: number[]; steps: string }
  | { kind: 'find'; seed: number }
);
export interface Result {
  run?: ArrayBuffer;
  /** For a search, the last seed tried. */
  tried?: { seed: number; fails: boolean };
  error?: string;
  memory?: number; // bytes
}

const SEARCH_SLICE_MS = 200; // milliseconds

let module: WebAssembly.Module;
let simulator: Simulator | undefined;

function perform(by: Simulator, task: Task): Result {
  if (task.kind === 'act') return { run: by.act(task.text, task.moment, task.steps) };
  if (task.kind !== 'find') return { run: by[task.kind](task.text) };
  const end = performance.now() + SEARCH_SLICE_MS;
  for (let { seed } = task; ; ++seed) {
    const fails = by.runSeed(task.text, seed).verdict !== 'pass';
    if (fails || performance.now() > end) return { tried: { seed, fails } };
  }
}

self.onmessage = ({ data }: MessageEvent<ArrayBuffer | Task>) => {
  if (data instanceof ArrayBuffer) {
    module = new WebAssembly.Module(data);
    return;
  }
  try {
    if (!simulator || simulator.mistake !== data.mistake)
      simulator = new Simulator(module, data.mistake);
    const result = { ...perform(simulator, data), memory: simulator.bytes };
    postMessage(result, { transfer: result.run ? [result.run] : [] });
  } catch (error) {
    if (!(error instanceof RejectedInput)) simulator = undefined;
    postMessage({ error: (error as Error).message });
  }
};
