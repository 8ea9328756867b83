// Builds the viewer as a single HTML file with inline script and styles.
//
// usage: node build.mjs [OUTPUT]            the page of a run [page.html]
//        node build.mjs OUTPUT WASM BUILD   the playground, with this simulator of this build
//
// page.html is checked in and embedded in snowflk, so building snowflk does not need node.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { deflateSync } from 'node:zlib';
import { bundle, source } from './bundle.mjs';

const PLAYGROUND_BYTES_MAX = 3_000_000;

const [output = source('../page.html'), wasm, build] = process.argv.slice(2);
const read = (name) => readFileSync(source(name), 'utf8');
// Escape the sequences that affect where the HTML parser ends a <script>.
const script = (entry) =>
  bundle(entry, 'iife').replaceAll('</script', '<\\/script').replaceAll('<!--', '\\x3c!--');

// page.css has the colours and the basic rules, so it comes first.
const sheets = readdirSync(source('.'), { recursive: true })
  .filter((name) => name.endsWith('.css') && name !== 'page.css' && !name.startsWith('play'))
  .sort();
const style = ['page.css', ...sheets, ...(wasm ? ['play/play.css'] : [])].map(read);
let page = read('page.html');
if (wasm) {
  const simulator = deflateSync(readFileSync(wasm), { level: 9 }).toString('base64');
  const text = (id, content) => `<script type="text/plain" id="${id}">${content}</script>`;
  const parts = [
    `<!--build ${build}-->`,
    text('worker', script('play/worker.ts')),
    text('simulator', simulator),
  ];
  page = page
    .replace("script-src 'unsafe-inline'", "$& 'wasm-unsafe-eval'; worker-src blob:")
    .replace('<script>', (tag) => [...parts, tag].join('\n'));
}
page = page
  .replace('/*style*/', () => style.join('').trim())
  .replace('/*script*/', () => script(wasm ? 'play/main.ts' : 'main.ts'));
const bytes = Buffer.byteLength(page);
if (bytes > PLAYGROUND_BYTES_MAX) throw new Error(`the page has ${bytes} bytes`);
writeFileSync(output, page);
