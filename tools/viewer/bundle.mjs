// Bundles a TypeScript entry point and its imports into one script.
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

export const source = (name) => fileURLToPath(new URL(`src/${name}`, import.meta.url));

export function bundle(entry, format) {
  const { outputFiles } = buildSync({
    entryPoints: [source(entry)],
    bundle: true,
    minify: true,
    format,
    target: 'es2022',
    charset: 'ascii',
    legalComments: 'none',
    write: false,
  });
  return outputFiles[0].text.trim();
}
