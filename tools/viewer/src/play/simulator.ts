// The simulator as WebAssembly (tools/wasm/exports.cpp), in a worker or under node.

interface Exports {
  memory: WebAssembly.Memory;
  _initialize(): void;
  begin(isExample: boolean): void;
  inputBuffer(text: number, size: number): number;
  answer(): number;
  answerSize(): number;
  open(): number;
  extend(): number;
  act(event: number, notes: number, microseconds: bigint): number;
  runSeed(seed: number): number;
}

/** The simulator rejected its input but is still usable. Any other error is fatal to it. */
export class RejectedInput extends Error {}

const U32_MAX = 2 ** 32 - 1;
const BAD_DESCRIPTOR = 8; // WASI's EBADF

export class Simulator {
  private readonly wasm: Exports;
  private printed = '';

  /** With a `mistake`, which may be empty, the nodes run the Raft of examples/my_raft.cpp. */
  constructor(
    module: WebAssembly.Module,
    readonly mistake?: string,
  ) {
    const system: WebAssembly.ModuleImports = {};
    for (const { name } of WebAssembly.Module.imports(module)) system[name] = () => BAD_DESCRIPTOR;
    system.environ_sizes_get = (count: number, bytes: number) => {
      for (const at of [count, bytes]) this.view.setUint32(at, 0);
      return 0;
    };
    system.fd_write = (_: number, parts: number, count: number, written: number) => {
      this.view.setUint32(written, this.print(parts, count), true);
      return 0;
    };
    const instance = new WebAssembly.Instance(module, { wasi_snapshot_preview1: system });
    this.wasm = instance.exports as unknown as Exports;
    this.wasm._initialize();
    this.writeInputs([mistake ?? '']);
    this.wasm.begin(mistake !== undefined);
  }

  get bytes(): number {
    return this.wasm.memory.buffer.byteLength;
  }

  open(text: string): ArrayBuffer {
    return this.call([text], () => this.wasm.open());
  }
  extend(text: string): ArrayBuffer {
    return this.call([text], () => this.wasm.extend());
  }
  act(text: string, [event, notes, time]: number[], steps: string): ArrayBuffer {
    const microseconds = BigInt(Math.floor(time));
    return this.call([text, steps], () =>
      this.wasm.act(event, Math.min(notes, U32_MAX), microseconds),
    );
  }
  runSeed(text: string, seed: number): { verdict: string; digest: string } {
    const answer = this.call([text], () => this.wasm.runSeed(seed));
    const [verdict, digest] = new TextDecoder().decode(answer).split(' ');
    return { verdict, digest };
  }

  private get view(): DataView {
    return new DataView(this.wasm.memory.buffer);
  }
  private copy(at: number, size: number): ArrayBuffer {
    return this.wasm.memory.buffer.slice(at, at + size);
  }

  private print(parts: number, count: number): number {
    let written = 0;
    for (let part = parts; part < parts + 8 * count; part += 8) {
      const size = this.view.getUint32(part + 4, true);
      this.printed += new TextDecoder().decode(this.copy(this.view.getUint32(part, true), size));
      written += size;
    }
    return written;
  }

  private writeInputs(texts: string[]): void {
    texts.forEach((text, position) => {
      const bytes = new TextEncoder().encode(text);
      const at = this.wasm.inputBuffer(position, bytes.length);
      new Uint8Array(this.wasm.memory.buffer).set(bytes, at);
    });
  }

  private call(texts: string[], run: () => number): ArrayBuffer {
    this.writeInputs(texts);
    let hasSucceeded: number;
    try {
      hasSucceeded = run();
    } catch (error) {
      throw new Error(`the simulator has stopped: ${this.printed || error}`, { cause: error });
    }
    const answer = this.copy(this.wasm.answer(), this.wasm.answerSize());
    if (!hasSucceeded) throw new RejectedInput(new TextDecoder().decode(answer));
    return answer;
  }
}
