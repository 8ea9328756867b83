// Reads lines of tests/golden/digests.txt, and prints them with the digests under WebAssembly.
//
// usage: node wasm_digests.mjs WASM <LINES      in the top folder; tools/digests --wasm runs it
import { readFileSync } from 'node:fs';
import { bundle } from './bundle.mjs';

const script = encodeURIComponent(
  `${bundle('play/simulator.ts', 'esm')}\n//# sourceURL=simulator.js`,
);
const { Simulator } = await import(`data:text/javascript,${script}`);
const simulator = new Simulator(new WebAssembly.Module(readFileSync(process.argv[2])));
for (const line of readFileSync(0, 'utf8').trim().split('\n')) {
  const [name, seed] = line.split(' ');
  const text = name.endsWith('.json')
    ? readFileSync(name, 'utf8')
    : JSON.stringify({ story: 'A random world.', swarm: true, mode: name });
  console.log(name, seed, simulator.runSeed(text, Number(seed)).digest);
}
