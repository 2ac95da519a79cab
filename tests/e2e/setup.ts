import { execFileSync } from 'node:child_process'
import { inRepo } from '../lib/paths.ts'
import { PACKED_UI } from '../lib/service.ts'

/**
 * Once before the browser tests: the UI as it ships, unless the image contains it already, and the guests as files to
 * upload.
 */
export function setup(): void {
  // With Vitest's own NODE_ENV, Vite would pack React's slow development build.
  const env = { ...process.env, NODE_ENV: 'production' }
  const run = (file: string, args: string[]) =>
    execFileSync(file, args, { cwd: inRepo('.'), env, stdio: ['ignore', 'ignore', 'inherit'] })
  if (PACKED_UI === undefined) run(inRepo('node_modules/.bin/vite'), ['build', 'ui', '--logLevel', 'warn'])
  run(inRepo('tests/fixtures/guests/build.sh'), [])
}
