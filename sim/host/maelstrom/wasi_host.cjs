// A launcher (step_protocol.hpp) for WASI programs, on the WebAssembly engine of Node.js.
//
// arguments: [NAME=VALUE...] FILE.wasm [ARGUMENT...]
//
// The module is compiled once. Each node is an instance on a worker thread, and waits by reading
// the pipe of its steps. Workers are reused, because one takes longer to start than an instance.
'use strict';
const fs = require('node:fs');
const { Worker, isMainThread, parentPort, workerData } = require('node:worker_threads');

const Step = { describeThreads: 2, stop: 3 };
const Record = { output: 0, errorOutput: 1, idle: 2, threads: 3, failed: 4, unsupported: 5 };
const Subscription = { clock: 0, read: 1 };
const Errno = { again: 6, badFile: 8, noEntry: 44, notImplemented: 52 };
const STEP_HEADER_BYTES = 32;
const NO_DEADLINE = 2n ** 63n - 1n;
const MILLISECOND = 1_000_000n;
// The origins are those of the preloaded library.
const WALL_CLOCK_ORIGIN = 1_700_000_000_000n * MILLISECOND;
const UPTIME_ORIGIN = 100_000_000n * MILLISECOND;
const NONBLOCK = 4;
/** After so many clock readings or polls without progress, time passes. */
const POLLS_MAX = 2000;
/** A program that leaves its input unread for so many such pauses is spinning. */
const PAUSES_WITH_INPUT_MAX = 100;
/** The directory that the program sees as `/`. It is empty and read-only. */
const ROOT = 3;

/** @typedef {{module: WebAssembly.Module, args: string[], environment: string[]}} Program */

/** Ends a node. Without a record, the simulator has stopped it. */
class NodeEnd {
  /** @param {number} [record] @param {string} [text] */
  constructor(record, text = '') {
    this.record = record;
    this.text = text;
  }
}

/** A node's pipes, clock and standard input. */
class Link {
  now = 0n;
  input = Buffer.alloc(0);
  header = Buffer.alloc(STEP_HEADER_BYTES);
  headerView = new DataView(this.header.buffer);
  unsent = Buffer.alloc(64 << 10);
  unsentSize = 0;
  deadline = new BigInt64Array(1);
  deadlineBytes = new Uint8Array(this.deadline.buffer);

  /** @param {number} stepFile @param {number} recordFile */
  constructor(stepFile, recordFile) {
    this.stepFile = stepFile;
    this.recordFile = recordFile;
  }

  /** Fills and returns `bytes`. @param {Buffer} bytes */
  read(bytes) {
    for (let done = 0; done < bytes.length;) {
      const count = fs.readSync(this.stepFile, bytes, done, bytes.length - done, null);
      if (count === 0) throw new NodeEnd();
      done += count;
    }
    return bytes;
  }

  /** @param {number} kind @param {Uint8Array} payload */
  record(kind, payload) {
    const size = 8 + payload.length;
    if (this.unsentSize + size > this.unsent.length) this.flush();
    if (size > this.unsent.length) this.unsent = Buffer.alloc(size);
    this.unsent.writeUInt32LE(kind, this.unsentSize);
    this.unsent.writeUInt32LE(payload.length, this.unsentSize + 4);
    this.unsent.set(payload, this.unsentSize + 8);
    this.unsentSize += size;
  }

  flush() {
    for (let done = 0; done < this.unsentSize;) {
      done += fs.writeSync(this.recordFile, this.unsent, done, this.unsentSize - done);
    }
    this.unsentSize = 0;
  }

  receiveStep() {
    this.read(this.header);
    if (this.header[0] === Step.stop) throw new NodeEnd();
    const size = this.headerView.getUint32(4, true);
    if (size !== 0) this.input = Buffer.concat([this.input, this.read(Buffer.allocUnsafe(size))]);
    const now = this.headerView.getBigInt64(8, true);
    if (now > this.now) this.now = now;
  }

  get asksForThreads() {
    return this.header[0] === Step.describeThreads;
  }

  get seed() {
    return this.headerView.getBigUint64(16, true);
  }

  get pollingPause() {
    return this.headerView.getBigInt64(24, true);
  }

  /** Ends the step, and waits for the next one. @param {bigint} deadline */
  idle(deadline) {
    if (this.asksForThreads) throw new NodeEnd(Record.threads);
    this.deadline[0] = deadline < NO_DEADLINE ? deadline : NO_DEADLINE;
    this.record(Record.idle, this.deadlineBytes);
    this.flush();
    this.receiveStep();
  }
}

/** Groups goroutines by the line of the program at which they wait. @param {string} stacks */
function summarize(stacks) {
  const ownFrame = /^(?!(?:bufio|internal|os|runtime|sync|time)[./])(\S+)\(.*\n\t.*\/(\S+)/m;
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const [, reason, stack] of stacks.matchAll(/^goroutine .*\[([^,\]]+).*\n((?:.+\n)+)/gm)) {
    const frame = ownFrame.exec(stack);
    if (!frame) continue;
    const place = `${reason} in ${frame[1]} (${frame[2]})`;
    counts.set(place, (counts.get(place) ?? 0) + 1);
  }
  return [...counts].map(([place, n]) => `${n} goroutine${n > 1 ? 's' : ''}: ${place}\n`).join('');
}

/** The functions of wasi_snapshot_preview1. Most parameters are addresses in its memory. */
class Wasi {
  /** @type {WebAssembly.Memory | undefined} */
  memory;
  bytes = Buffer.alloc(0);
  dataView = new DataView(this.bytes.buffer);
  polls = 0;
  pausesWithInput = 0;
  stacks = '';

  /** @param {Program} program @param {Link} link */
  constructor(program, link) {
    this.program = program;
    this.link = link;
    this.randomState = link.seed;
    // The clocks differ between nodes, for programs that seed with the time.
    this.wallClockOrigin = WALL_CLOCK_ORIGIN + (link.seed % MILLISECOND);
    // Go parks only the reading goroutine if standard input does not block.
    const isGo = WebAssembly.Module.customSections(program.module, 'go:buildid').length !== 0;
    this.inputFlags = isGo ? NONBLOCK : 0;
  }

  /** Growing the memory detaches the old buffer, which then has no length. */
  get view() {
    if (this.bytes.length === 0 && this.memory) {
      this.bytes = Buffer.from(this.memory.buffer);
      this.dataView = new DataView(this.memory.buffer);
    }
    return this.bytes;
  }

  /** For 64-bit numbers, which a Buffer handles slowly. */
  get words() {
    return this.view && this.dataView;
  }

  /** @param {number} at @param {number} value */
  store(at, value) {
    this.view.writeUInt32LE(value, at);
    return 0;
  }

  /** @param {number} vectors @param {number} count */
  buffers(vectors, count) {
    const buffers = [];
    for (let vector = vectors; vector < vectors + 8 * count; vector += 8) {
      const at = this.view.readUInt32LE(vector);
      buffers.push(this.view.subarray(at, at + this.view.readUInt32LE(vector + 4)));
    }
    return buffers;
  }

  /** @param {string[]} texts @param {number} count @param {number} size */
  storeSizes(texts, count, size) {
    this.store(count, texts.length);
    return this.store(size, Buffer.byteLength(texts.join('')) + texts.length);
  }

  /** @param {string[]} texts @param {number} list @param {number} at */
  storeTexts(texts, list, at) {
    let next = at;
    texts.forEach((text, index) => {
      this.store(list + 4 * index, next);
      next += this.view.write(`${text}\0`, next);
    });
    return 0;
  }

  /** Lets time pass for a program that polls without blocking. */
  notePolling() {
    if (++this.polls < POLLS_MAX) return;
    this.polls = 0;
    if (this.link.input.length !== 0 && ++this.pausesWithInput > PAUSES_WITH_INPUT_MAX) {
      throw new NodeEnd(
        Record.unsupported,
        'spins without reading its input. WebAssembly has no preemption, so each loop must ' +
          'block or sleep',
      );
    }
    this.link.idle(this.link.now + this.link.pollingPause);
  }

  /** @param {number} at @param {number} subscription */
  storeEvent(at, subscription) {
    const view = this.view;
    // The first eight bytes identify the subscription.
    for (let byte = 0; byte < 32; byte++) {
      view[at + byte] = byte < 8 ? view[subscription + byte] : 0;
    }
    view[at + 10] = view[subscription + 8];
  }

  /** The deadline of the clock subscription at `at`. @param {number} at @param {bigint} start */
  deadlineOf(at, start) {
    const isAbsolute = (this.view[at + 40] & 1) !== 0;
    const origin = this.view.readUInt32LE(at + 16) === 0 ? this.wallClockOrigin : UPTIME_ORIGIN;
    return this.words.getBigUint64(at + 24, true) + (isAbsolute ? -origin : start);
  }

  /** @type {{[name: string]: (...values: number[]) => number}} */
  calls = {
    args_sizes_get: (count, size) => this.storeSizes(this.program.args, count, size),
    args_get: (list, at) => this.storeTexts(this.program.args, list, at),
    environ_sizes_get: (count, size) => this.storeSizes(this.program.environment, count, size),
    environ_get: (list, at) => this.storeTexts(this.program.environment, list, at),
    proc_exit: (code) => {
      if (this.link.asksForThreads) throw new NodeEnd(Record.threads, summarize(this.stacks));
      throw new NodeEnd(Record.failed, `exited with code ${code}`);
    },
    sched_yield: () => {
      this.notePolling();
      return 0;
    },
    clock_res_get: (_clock, at) => this.store(at, 1) + this.store(at + 4, 0),
    clock_time_get: (clock, _precision, at) => {
      this.notePolling();
      this.link.now += 100n;
      const origin = clock ? UPTIME_ORIGIN : this.wallClockOrigin;
      this.words.setBigInt64(at, origin + this.link.now, true);
      return 0;
    },
    random_get: (at, size) => {
      for (let index = 0; index < size; index++) {
        // The high bits of Knuth's MMIX generator.
        this.randomState = BigInt.asUintN(64, this.randomState * 6364136223846793005n + 1n);
        this.view[at + index] = Number(this.randomState >> 56n);
      }
      return 0;
    },

    fd_fdstat_get: (file, at) => {
      if (file > ROOT) return Errno.badFile;
      this.view.fill(0, at, at + 8).fill(0xff, at + 8, at + 24);
      return this.store(at, file === ROOT ? 3 : file === 0 ? this.inputFlags << 16 : 0);
    },
    fd_fdstat_set_flags: (file, flags) => {
      if (file === 0) this.inputFlags = flags;
      return 0;
    },
    fd_close: () => 0,
    fd_read: (file, vectors, count, done) => {
      if (file !== 0) return Errno.badFile;
      while (this.link.input.length === 0) {
        if (this.inputFlags & NONBLOCK) {
          this.notePolling();
          return Errno.again;
        }
        this.link.idle(NO_DEADLINE);
      }
      this.polls = this.pausesWithInput = 0;
      let size = 0;
      for (const buffer of this.buffers(vectors, count))
        size += this.link.input.copy(buffer, 0, size);
      this.link.input = this.link.input.subarray(size);
      return this.store(done, size);
    },
    fd_write: (file, vectors, count, done) => {
      if (file !== 1 && file !== 2) return Errno.badFile;
      let size = 0;
      for (const buffer of this.buffers(vectors, count)) {
        if (this.link.asksForThreads) this.stacks += buffer.toString();
        else this.link.record(file === 1 ? Record.output : Record.errorOutput, buffer);
        size += buffer.length;
      }
      return this.store(done, size);
    },
    poll_oneoff: (subscriptions, events, count, done) => {
      this.notePolling();
      const start = this.link.now;
      for (;;) {
        let readyCount = 0;
        let earliest = NO_DEADLINE;
        for (let at = subscriptions; at < subscriptions + 48 * count; at += 48) {
          const kind = this.view[at + 8];
          if (kind === Subscription.clock) {
            const deadline = this.deadlineOf(at, start);
            if (deadline < earliest) earliest = deadline;
            if (deadline > this.link.now) continue;
          } else if (kind === Subscription.read && this.link.input.length === 0) continue;
          this.storeEvent(events + 32 * readyCount++, at);
        }
        if (readyCount !== 0) return this.store(done, readyCount);
        if (this.link.asksForThreads) return this.store(done, 0); // Go sleeps before it prints.
        this.polls = this.pausesWithInput = 0;
        this.link.idle(earliest);
        // Go treats this error as fatal, and prints the stacks of all goroutines.
        if (this.link.asksForThreads) return Errno.badFile;
      }
    },

    fd_prestat_get: (file, at) =>
      file === ROOT ? this.store(at, 0) + this.store(at + 4, 1) : Errno.badFile,
    fd_prestat_dir_name: (_file, at) => {
      this.view.write('/', at);
      return 0;
    },
    path_filestat_get: () => Errno.noEntry,
    path_open: (_directory, _lookup, path, size, flags) => {
      return flags & 1 ? this.refuseFileChange(path, size) : Errno.noEntry; // 1: O_CREAT
    },
    path_create_directory: (_directory, path, size) => this.refuseFileChange(path, size),
  };

  /** @param {number} path @param {number} size @returns {never} */
  refuseFileChange(path, size) {
    throw new NodeEnd(
      Record.unsupported,
      `changes the file ${this.view.toString('utf8', path, path + size)}; write logs to standard ` +
        'error, and keep durable state in the disk service',
    );
  }

  run() {
    /** @type {WebAssembly.ModuleImports} */
    const imports = {};
    for (const { name } of WebAssembly.Module.imports(this.program.module)) {
      imports[name] = this.calls[name] ?? (() => Errno.notImplemented);
    }
    const { exports } = new WebAssembly.Instance(this.program.module, {
      wasi_snapshot_preview1: imports,
    });
    this.memory = /** @type {WebAssembly.Memory} */ (exports.memory);
    /** @type {() => void} */ (exports._start)();
    this.calls.proc_exit(0);
  }
}

/** Runs one node to its end. @param {Program} program @param {Link} link */
function runNode(program, link) {
  try {
    link.receiveStep();
    new Wasi(program, link).run();
  } catch (error) {
    const end =
      error instanceof NodeEnd ? error : new NodeEnd(Record.failed, `fails with ${error}`);
    if (end.record === undefined) return;
    link.record(end.record, Buffer.from(end.text));
    link.flush();
  }
}

function serveAsWorker() {
  parentPort?.on('message', (/** @type {[number, number]} */ files) => {
    try {
      runNode(workerData, new Link(...files));
    } catch {
      // The simulator has closed the pipe.
    }
    parentPort?.postMessage('ended');
  });
}

/** @param {string[]} words @returns {Program} */
function loadProgram(words) {
  // Optimize only the hottest functions. By default, compiling takes a third of a short search.
  require('node:v8').setFlagsFromString('--wasm-tiering-budget=30000000');
  const first = words.findIndex((word) => !word.includes('='));
  const module = new WebAssembly.Module(fs.readFileSync(words[first]));
  const foreign = WebAssembly.Module.imports(module).find(
    (entry) => entry.module !== 'wasi_snapshot_preview1' || entry.kind !== 'function',
  );
  if (foreign) {
    throw new Error(
      `it imports ${foreign.module}.${foreign.name}, which is not in WASI preview 1. ` +
        'Build Go with GOOS=wasip1, and Rust for wasm32-wasip1',
    );
  }
  // The program's own name is constant, so that moving the file does not change a run.
  return { module, args: ['node', ...words.slice(first + 1)], environment: words.slice(0, first) };
}

/** @param {Program} program */
async function serveAsLauncher(program) {
  /** @type {{worker: Worker, files: number[], ended: Promise<unknown>}[]} */
  const slots = [];
  fs.writeSync(1, 'ready\n');
  for await (const line of require('node:readline').createInterface({ input: process.stdin })) {
    const [command, first, second] = line.split(' ');
    let answer = 0;
    if (command === 'start') {
      answer = slots.findIndex((slot) => slot.files.length === 0);
      if (answer < 0) answer = slots.length;
      const worker =
        slots[answer]?.worker ??
        new Worker(String(process.env.SNOWFLK_WASI_HOST), { eval: true, workerData: program });
      const files = [fs.openSync(first, 'r'), fs.openSync(second, fs.constants.O_WRONLY)];
      slots[answer] = { worker, files, ended: new Promise((done) => worker.once('message', done)) };
      worker.postMessage(files);
    } else {
      const slot = slots[Number(first)];
      await slot.ended;
      for (const file of slot.files.splice(0)) fs.closeSync(file);
    }
    fs.writeSync(1, `${answer}\n`);
  }
  process.exit(0);
}

if (isMainThread) {
  try {
    serveAsLauncher(loadProgram(process.argv.slice(1)));
  } catch (error) {
    fs.writeSync(
      1,
      `refused cannot be loaded: ${error instanceof Error ? error.message : error}\n`,
    );
  }
} else {
  serveAsWorker();
}
