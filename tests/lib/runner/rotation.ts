import { globSync, readFileSync } from 'node:fs'
import { importsBelow, wayTo } from '../../repo/import-graph.ts'
import { integrationFiles } from '../integration-files.ts'
import { inRepo } from '../paths.ts'
import { readRuns } from './run-log.ts'
import { type Entry, schedule } from './schedule.ts'
import type { Job } from './side-by-side.ts'

/** `x` for tests/system/x.test.ts, `kernel/x` for tests/kernel/x.test.ts, `mgmt/x` for mgmt/x.test.ts. */
export const nameOf = (path: string) => path.replace(/^tests\/(system\/)?|\.test\.ts$/g, '')

export function sourceOf(name: string): { project: string; path: string } {
  const [, project] = /^(containers|kernel)\//.exec(name) ?? []
  if (project !== undefined) return { project, path: `tests/${name}.test.ts` }
  if (name.includes('/')) return { project: 'integration', path: `${name}.test.ts` }
  return { project: 'system', path: `tests/system/${name}.test.ts` }
}

const textOf = (path: string) => readFileSync(inRepo(path), 'utf8')
const readsFull = (path: string) => textOf(path).includes('process.env.FULL')

/** The tests on hosts with their own kernels, and the files with long variants, which neither `make test` nor `make test-more` runs. */
export function filesInRotation(): string[] {
  const imports = importsBelow('tests/')
  const filesIn = (folder: string) => globSync(`tests/${folder}/*.test.ts`, { cwd: inRepo('.') })
  const hasLongStage = (path: string) => wayTo(path, imports, to => to.startsWith('tests/') && readsFull(to))
  const containers = filesIn('containers').filter(path => readsFull(path) || hasLongStage(path))
  return [...filesIn('system'), ...filesIn('kernel'), ...containers, ...integrationFiles().filter(readsFull)].map(
    nameOf,
  )
}

/** Joins a second host, boots one from another, or boots several disks at once. */
const SEVERAL_HOSTS = /\b(bootAndJoin|formCluster|onKernelHosts)\(|'netboot-next'|\bpowercutStage\b/

function jobOf(entry: Entry): Job {
  const { project, path } = sourceOf(entry.file)
  const isEmulated = project === 'system' || project === 'kernel'
  return { ...entry, isEmulated, cores: isEmulated && SEVERAL_HOSTS.test(textOf(path)) ? 2 : 1 }
}

export const entriesOf = (files: readonly string[]): Job[] => schedule(files, readRuns()).map(jobOf)
export const due = () => entriesOf(filesInRotation())
