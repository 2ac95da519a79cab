import { readFile, writeFile } from 'node:fs/promises'
import { gzipSync } from 'node:zlib'
import type { Plugin } from 'esbuild'

/** What the executable and the bundles of tests share, so that the bench measures the memory of what ships. */

/** The script stays in memory, and the OpenAPI document would be an eighth of it. */
export const compressedDocument: Plugin = {
  name: 'compressed-document',
  setup({ onLoad }) {
    onLoad({ filter: /\/openapi\.json$/ }, async ({ path }) => {
      const bytes = `Buffer.from('${gzipSync(await readFile(path)).toString('base64')}', 'base64')`
      return { contents: `import { gunzipSync } from 'node:zlib'; export default JSON.parse(gunzipSync(${bytes}))` }
    })
  },
}

/**
 * Escapes what esbuild leaves as UTF-8: regular expressions and comments. The executable reads its script as Latin-1, and
 * V8 keeps a script with a single wider character in two bytes for each.
 */
export async function escapeToAscii(script: string): Promise<void> {
  const escaped = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
  await writeFile(script, (await readFile(script, 'utf8')).replaceAll(/[\x80-\uffff]/g, escaped))
}
