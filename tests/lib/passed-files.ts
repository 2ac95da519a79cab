import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import type { Reporter, TestModule, Vitest } from 'vitest/node'
import { ALWAYS, COVERS } from '../system/covers.ts'
import { inRepo } from './paths.ts'
import { Sources } from './sources.ts'

/** The result of a file of system tests that passed. */
interface Passed {
  /** A hash of the sources that it covers. */
  sources: string
  /** The date. */
  on: string
  tests: number
  seconds: number
}
type Known = Record<string, Passed>

/** Committed, so that a change which does not affect a test need not run it again. */
const EVERYDAY = inRepo('tests/system/passed.json')
/** With all variants. Specific to this machine: they take hours, and continue after an interruption. */
const FULL = inRepo('build/test-passed.json')
const isFull = process.env.FULL === '1'

function read(path: string): Known {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Known
  } catch {
    // The file does not exist yet, or a merge has damaged it: then everything runs.
    return {}
  }
}

/** Sorted by name, so that additions by different people change different lines. */
export function textOf(known: Known): string {
  const sorted = Object.entries(known).sort(([a], [b]) => (a < b ? -1 : 1))
  return `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`
}

function remember(path: string, file: string, passed: Passed): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, textOf({ ...read(path), [file]: passed }))
}

/** Files that passed with the current sources. Never the first path of a new user, unless all variants continue. */
export function passedFiles(): (Passed & { file: string })[] {
  const sources = new Sources()
  return Object.entries(read(isFull ? FULL : EVERYDAY))
    .filter(
      ([file, passed]) =>
        file in COVERS && (isFull || !ALWAYS.includes(file)) && sources.hashOf(file) === passed.sources,
    )
    .map(([file, passed]) => ({ file, ...passed }))
}

const hashes = () => {
  const sources = new Sources()
  return new Map(Object.keys(COVERS).map(file => [file, sources.hashOf(file)]))
}

/** A reporter of vitest that records each file of system tests as soon as it has passed. */
export default class RememberPassed implements Reporter {
  private readonly before = hashes()
  /** With `-t`, the other tests of a file have not run. */
  private isPartial = false

  onInit({ config }: Vitest): void {
    this.isPartial = config.testNamePattern !== undefined
  }

  onTestModuleEnd(module: TestModule): void {
    if (this.isPartial) return
    // Some browser tests have the same names.
    if (dirname(module.relativeModuleId) !== 'tests/system') return
    const file = basename(module.relativeModuleId)
    const tests = [...module.children.allTests('passed')].length
    // Some have nothing to do without FULL.
    if (!(file in COVERS) || !module.ok() || tests === 0) return
    const sources = this.before.get(file)
    // When sources were changed during the test, it is unknown which ones it has tested.
    if (sources === undefined || sources !== new Sources().hashOf(file)) return
    const on = new Date().toISOString().slice(0, 10)
    const passed = { sources, on, tests, seconds: Math.round(module.diagnostic().duration / 1000) }
    if (!ALWAYS.includes(file)) remember(EVERYDAY, file, passed)
    if (isFull) remember(FULL, file, passed)
  }
}
