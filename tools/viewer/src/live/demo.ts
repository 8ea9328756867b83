// The requests that the page makes to `snowflk demo` (tools/cli/demo/live_page.cpp).
import { readRun, Unreadable, type Run } from '../model/run.ts';

/** What a node has answered. */
export interface Said {
  outcome: 'ok' | 'failed' | 'unknown';
  text: string | null; // the value, "OK" or an error; null: there is no such key
  expires_in_ms?: number;
}
export interface Member {
  id: number;
  port: number;
  redis_cli: string;
  standing: string;
  cut_off: boolean;
  value?: Said; // of State.key
}
/** The cluster and the demo's client, now. */
export interface State {
  banner: string;
  nodes: Member[];
  has_keys: boolean; // The nodes take GET and SET.
  key: string | null; // that the box has used last
  load: boolean;
  silence_ms: number;
  bucket_ms: number;
  writes: number[]; // acknowledged in each bucket, the oldest first
  recovered: string;
}

/** Throws Unreadable with the demo's sentence if that refuses. */
async function request(method: string, path: string, more: Record<string, string> = {}) {
  const token = new URLSearchParams(location.search).get('token') ?? '';
  const answer = await fetch(`${path}?${new URLSearchParams({ token, ...more })}`, { method });
  if (!answer.ok) throw new Unreadable(await answer.text());
  return answer;
}

export async function fetchRun(): Promise<Run> {
  return readRun(await (await request('GET', '/run')).arrayBuffer());
}
export async function fetchState(): Promise<State> {
  return (await request('GET', '/state')).json();
}
/** The outcome comes later, in the banner. */
export async function order(action: string, node?: number): Promise<void> {
  await request('POST', '/do', node ? { action, node: String(node) } : { action });
}
/** SET, or GET if there is no value. */
export async function useKey(node: string, key: string, value?: string): Promise<Said> {
  const asked =
    value === undefined
      ? request('POST', '/get', { node, key })
      : request('POST', '/set', { node, key, value });
  return (await asked).json();
}

export function sentenceOf(error: unknown): string {
  return error instanceof Unreadable ? error.message : 'The demo does not answer.';
}
