import { globSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { importsBelow, wayTo } from '../../repo/import-graph.ts'
import { inRepo } from '../paths.ts'
import { readRuns } from './run-log.ts'
import { schedule } from './schedule.ts'

/** Every `make test` runs this file, so it is never due. */
export const EVERY_TIME = 'appliance'
const CONTAINERS = 'containers/'

/** `x` for tests/system/x.test.ts, and `containers/x` for tests/containers/x.test.ts. */
export const nameOf = (path: string) => (path.includes(CONTAINERS) ? CONTAINERS : '') + basename(path, '.test.ts')

export const sourceOf = (name: string) =>
  name.startsWith(CONTAINERS)
    ? { project: 'containers', path: `tests/${name}.test.ts` }
    : { project: 'system', path: `tests/system/${name}.test.ts` }

const readsFull = (path: string) =>
  path.startsWith('tests/') && readFileSync(inRepo(path), 'utf8').includes('process.env.FULL')

/** The files of which `make test` runs nothing, or leaves out the long variants. */
export function filesInRotation(): string[] {
  const imports = importsBelow('tests/')
  const filesIn = (folder: string) => globSync(`tests/${folder}/*.test.ts`, { cwd: inRepo('.') })
  const hasLongVariants = (path: string) => readsFull(path) || wayTo(path, imports, readsFull) !== undefined
  return [...filesIn('system'), ...filesIn('containers').filter(hasLongVariants)].map(nameOf)
}

export const entriesOf = (files: readonly string[]) => schedule(files, readRuns())
export const due = () => entriesOf(filesInRotation().filter(file => file !== EVERY_TIME))
