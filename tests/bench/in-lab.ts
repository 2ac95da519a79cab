import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { inRepo } from '../lib/paths.ts'
import { IS_BRIEF } from './scale.ts'

export const readResult = <T>(file: string): T => JSON.parse(readFileSync(file, 'utf8'))

/** Runs `<name>.lab.ts`, and returns what it has written to the file `result`. */
export function measureInLab<T>(name: string, result: string, hosts: 'containers' | 'kernel' = 'containers'): T {
  rmSync(result, { force: true })
  const args = ['run', '--config', inRepo('tests/bench/lab.config.ts'), '--reporter=verbose', `${name}.lab.ts`]
  const env = { ...process.env, BRIEF: IS_BRIEF ? '1' : '0', LAB_HOSTS: hosts }
  execFileSync(inRepo('node_modules/.bin/vitest'), args, { cwd: inRepo('.'), env, stdio: ['ignore', 2, 2] })
  return readResult(result)
}
