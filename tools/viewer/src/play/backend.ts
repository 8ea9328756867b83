// Client for the simulator's web worker. It runs one task at a time, which can be cancelled.
import { readRun, type Run } from '../model/run.ts';
import { mistakeIn } from './setups.ts';
import type { Result, Task } from './worker.ts';

export class Backend {
  memory = 0; // of the simulator, in bytes
  private worker: Worker | undefined;
  private fail: (error: Error) => void = () => {};
  private readonly script: string;

  constructor(
    script: string,
    private readonly code: ArrayBuffer,
  ) {
    this.script = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  }

  ask(task: Task): Promise<Result> {
    const mistake = mistakeIn(task.text);
    if (!this.worker) {
      this.worker = new Worker(this.script);
      this.worker.postMessage(this.code);
    }
    const { worker } = this;
    return new Promise((succeed, fail) => {
      this.fail = fail;
      worker.onerror = ({ message }) =>
        this.stop(`this browser cannot run the simulator: ${message}`);
      worker.onmessage = ({ data }: MessageEvent<Result>) => {
        this.memory = data.memory ?? this.memory;
        if (data.error === undefined) succeed(data);
        else fail(new Error(data.error));
      };
      worker.postMessage({ ...task, mistake });
    });
  }

  async run(task: Task): Promise<Run> {
    return readRun((await this.ask(task)).run ?? new ArrayBuffer(0));
  }

  /** Kills the worker and rejects its task with this message. The next task starts a new worker. */
  stop(reason: string): void {
    this.worker?.terminate();
    this.worker = undefined;
    this.fail(new Error(reason));
  }
}
