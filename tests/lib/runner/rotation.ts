import { existsSync, globSync, readFileSync } from 'node:fs'
import { importsBelow, wayTo } from '../../repo/import-graph.ts'
import { inRepo } from '../paths.ts'
import { mainPaths, otherFiles } from '../suite/main-paths.ts'
import { readRuns } from './run-log.ts'
import { type Entry, schedule } from './schedule.ts'
import type { Job } from './side-by-side.ts'

/** `x` for tests/system/x.test.ts, `kernel/x` for tests/kernel/x.test.ts, `mgmt/x` for mgmt/x.test.ts. */
export const nameOf = (path: string) => path.replace(/^tests\/(system\/)?|\.test\.ts$/g, '')

/** `typicalSeconds` is for a file that has never run: about the median of its project, on two cores without KVM. */
const PROJECTS = {
  system: { isEmulated: true, typicalSeconds: 900, batchWorkers: 0 },
  kernel: { isEmulated: true, typicalSeconds: 900, batchWorkers: 0 },
  containers: { isEmulated: false, typicalSeconds: 240, batchWorkers: 0 },
  e2e: { isEmulated: false, typicalSeconds: 60, batchWorkers: 1 },
  // These wait about as long as they compute.
  integration: { isEmulated: false, typicalSeconds: 20, batchWorkers: 2 },
}
type Project = keyof typeof PROJECTS

export function sourceOf(name: string) {
  const [folder = '', below] = name.split('/')
  const source = (project: Project, base: string) => ({ project, path: `${base}${name}.test.ts`, ...PROJECTS[project] })
  if (below === undefined) return source('system', 'tests/system/')
  if (folder in PROJECTS) return source(folder as Project, 'tests/')
  return source('integration', existsSync(inRepo(`tests/${folder}`)) ? 'tests/' : '')
}

const textOf = (path: string) => readFileSync(inRepo(path), 'utf8')
const readsFull = (path: string) => textOf(path).includes('process.env.FULL')

/** Every file that `make test` leaves out, or runs without its long variants. */
export function filesInRotation(): string[] {
  const imports = importsBelow('tests/')
  const hasLongStage = (path: string) => wayTo(path, imports, to => to.startsWith('tests/') && readsFull(to))
  return [
    ...globSync('tests/{system,kernel}/*.test.ts', { cwd: inRepo('.') }),
    ...otherFiles(),
    ...mainPaths(['containers']).filter(path => readsFull(path) || hasLongStage(path)),
    ...mainPaths(['integration', 'e2e']).filter(readsFull),
  ].map(nameOf)
}

/** Joins a second host, boots one from another, or boots several disks at once. */
const SEVERAL_HOSTS = /\b(bootAndJoin|formCluster|onKernelHosts|SimService\.start)\(|'netboot-next'|\bpowercutStage\b/

function jobOf({ file, last, seconds }: Entry): Job {
  const { project, path, isEmulated, batchWorkers } = sourceOf(file)
  const cores = isEmulated && SEVERAL_HOSTS.test(textOf(path)) ? 2 : 1
  // An error outside of the tests fails a whole batch, so the next runs have to tell whose it was.
  const batch = batchWorkers > 0 && last?.result !== 'failed' ? project : undefined
  return { files: [file], seconds, isEmulated, cores, batch }
}

export const due = (files: readonly string[] = filesInRotation()): Entry[] =>
  schedule(files, readRuns(), file => sourceOf(file).typicalSeconds)

export const jobsOf = (entries: readonly Entry[]): Job[] => entries.map(jobOf)
