// The requests that the page makes to `snowflk demo` (tools/cli/demo/live_page.cpp).
import { readRun, Unreadable, type Run } from '../model/run.ts';

/** A node's reply to GET or SET. */
export interface NodeReply {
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
  value?: NodeReply; // this node's value for State.key
}
/** The current state of the cluster and the load generator. */
export interface State {
  banner: string;
  nodes: Member[];
  has_keys: boolean; // whether the nodes support GET and SET
  key: string | null; // the key last used in the form
  load: boolean;
  silence_ms: number;
  bucket_ms: number;
  writes: number[]; // acknowledged in each bucket, the oldest first
  recovered: string;
}

/** Throws Unreadable with the server's error message if the request is rejected. */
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
/** Sends a cluster action. Its result appears later, in the banner. */
export async function sendAction(action: string, node?: number): Promise<void> {
  await request('POST', '/do', node ? { action, node: String(node) } : { action });
}
/** SET, or GET if there is no value. */
export async function getOrSet(node: string, key: string, value?: string): Promise<NodeReply> {
  const asked =
    value === undefined
      ? request('POST', '/get', { node, key })
      : request('POST', '/set', { node, key, value });
  return (await asked).json();
}

export function errorMessage(error: unknown): string {
  return error instanceof Unreadable ? error.message : 'The demo does not answer.';
}
