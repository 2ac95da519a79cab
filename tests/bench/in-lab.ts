import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { inRepo } from '../lib/paths.ts'

/** Runs `<name>.lab.ts`, and returns what it has written to the file `result`. */
export function measureInLab<T>(name: string, result: string): T {
  rmSync(result, { force: true })
  const args = ['run', '--config', inRepo('tests/bench/lab.config.ts'), '--reporter=verbose', `${name}.lab.ts`]
  execFileSync(inRepo('node_modules/.bin/vitest'), args, { cwd: inRepo('.'), stdio: ['ignore', 2, 2] })
  return JSON.parse(readFileSync(result, 'utf8'))
}
