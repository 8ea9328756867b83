// Writes page.html: the page as one file, with its script and style in it. The program contains
// this file (tools/CMakeLists.txt), so a machine without node can build everything.
//
// usage: node build.mjs [OUTPUT]
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const here = dirname(fileURLToPath(import.meta.url));
const { outputFiles } = await build({
  entryPoints: [join(here, 'src/main.ts')],
  bundle: true,
  minify: true,
  format: 'iife',
  target: 'es2022',
  charset: 'ascii',
  legalComments: 'none',
  write: false,
});
const script = outputFiles[0].text.trim().replaceAll('</script', '<\\/script');
// page.css has the colours and the basic rules, so it comes first.
const sheets = readdirSync(join(here, 'src'), { recursive: true })
  .filter((name) => name.endsWith('.css') && name !== 'page.css')
  .sort();
const style = ['page.css', ...sheets].map((name) => readFileSync(join(here, 'src', name), 'utf8'));
const page = readFileSync(join(here, 'src/page.html'), 'utf8')
  .replace('/*style*/', () => style.join('').trim())
  .replace('/*script*/', () => script);
writeFileSync(process.argv[2] ?? join(here, 'page.html'), page);
