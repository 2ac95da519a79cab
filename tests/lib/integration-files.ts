import { globSync, readFileSync } from 'node:fs'
import { inRepo } from './paths.ts'

/** Tests that are beside the file that they test. */
export const BESIDE_SOURCES = [
  '{mgmt,ui,automation,kernel-config,image,installer,pxe}/**/*.test.{ts,tsx}',
  'tests/{bench,fuzz,lib,powercut}/**/*.test.ts',
]

/** `x.host.test.ts` runs inside a host, started by the project `containers`. */
export const NOT_HERE = ['**/node_modules/**', '**/*.host.test.ts']

/** Helpers that start etcd, restic, Pebble, whole clusters, or the whole service. */
const SLOW_HELPERS =
  /\/(testing\/(app|recovery|sequences\/sequences|walk\/\w+|sites|waves|etcd|backups\/(local-engine|site)|replication\/kills|tinyproxy|local-hosts|simulated-hosts|cluster-with-pool|protected-vms)|lib\/(pebble|segment|service|service-bundle|vsphere\/peer))\.ts'/
/** Tests that run a program of their own, to kill it or to replace its clock, or the service from its sources. */
const CHILD_PROGRAM = /\.child\.ts'|new URL\('\.\/main\.ts'/
/** Tests that repeat an operation for each moment at which the service can be killed. */
const KILLS = /\/testing\/death\.ts'/

/**
 * Those of `BESIDE_SOURCES` that take seconds, and wait for real servers or kill the service. They belong to the project `integration`,
 * which `make check` does not run.
 */
export function integrationFiles(): string[] {
  return globSync(BESIDE_SOURCES, { cwd: inRepo('.'), exclude: NOT_HERE }).filter(path => {
    const text = readFileSync(inRepo(path), 'utf8')
    return path.startsWith('tests/bench/') || [SLOW_HELPERS, CHILD_PROGRAM, KILLS].some(pattern => pattern.test(text))
  })
}
