/**
 * The files that `make test` runs in each project that also has others: the main path of each capability. All other
 * files run in rotation (tests/due.ts).
 *
 * usage: main-paths.ts PROJECT…    prints their paths
 */
import { globSync } from 'node:fs'
import { textOf } from '../../repo/files.ts'
import { integrationFiles } from '../integration-files.ts'
import { inRepo } from '../paths.ts'
import { needsMicromamba, uses } from './needs.ts'

/** Before you add a file, move out as much as it takes: `make test` has a budget (tests/README.md). */
const CONTAINERS = [
  'new-host',
  'guests',
  'cloud-init',
  'vmware-folder',
  'command-line',
  'accounts',
  'projects',
  'backup-and-restore',
  'backup-damage',
  'cluster',
  'wave-and-sites',
  'routed-networks',
]
const BROWSER = ['01-setup', '02-vms', 'pages']

/** The API of each feature, the isolation of projects, and the searches for lost data. */
const INTEGRATION =
  /(\.app|\.routes|\/isolation|\/walk|protection\/search|\/s3-errors|terraform\/random-edits)\.test\.ts$|\/core\/http\//

/** Helpers that start etcd, an ACME server or network namespaces, or kill the service at every step. */
const COSTLY_HELPERS = /\/(etcd|death|segment|pebble)\.ts'/
/** A program of the test's own, which runs random operations or is killed. */
const CHILD_PROGRAM = /\.child\.ts'/

const isCostly = (file: string) =>
  needsMicromamba(file) || uses(file, COSTLY_HELPERS) || CHILD_PROGRAM.test(textOf(file))

const filesIn = (folder: string) => globSync(`tests/${folder}/*.test.ts`, { cwd: inRepo('.') })
const named = (folder: string, names: readonly string[]) => names.map(name => `tests/${folder}/${name}.test.ts`)

const MAIN_PATHS = {
  integration: () => [
    ...named('compatibility', ['stored-data']),
    ...integrationFiles().filter(file => INTEGRATION.test(file) && !isCostly(file)),
  ],
  containers: () => named('containers', CONTAINERS),
  e2e: () => named('e2e', BROWSER),
  system: () => named('system', ['appliance']),
}
type Project = keyof typeof MAIN_PATHS
const isProject = (name: string): name is Project => name in MAIN_PATHS

export const mainPaths = (projects: readonly Project[] = ['integration', 'containers', 'e2e', 'system']): string[] =>
  projects.flatMap(project => MAIN_PATHS[project]())

/** The integration, container and browser tests that `make test` leaves out. */
export function otherFiles(): string[] {
  const main = new Set(mainPaths())
  return [...integrationFiles(), ...['compatibility', 'containers', 'e2e'].flatMap(filesIn)]
    .filter(file => !main.has(file))
    .sort()
}

if (import.meta.main) {
  const projects = process.argv.slice(2)
  if (!projects.every(isProject)) throw new Error(`choose from ${Object.keys(MAIN_PATHS).join(', ')}`)
  console.log(mainPaths(projects).join('\n'))
}
