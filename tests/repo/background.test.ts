import { describe, expect, it } from 'vitest'
import { isTest, isTypeScript, repoFiles, textOf } from './files.ts'

const SRC = 'mgmt/src/'
const MAX_EXCEPTIONS = 15

/** What `core.workers` and the locks of the task engine replace. */
const FORBIDDEN = {
  'an interval timer': /\bsetInterval\b/,
  'a loop on an abort signal': /\b(while \(|for \([^;\n]*;)[^{\n]*![\w.]+\.aborted/,
  'a test for the error "locked"': /[!=]== 'locked'|case 'locked'/,
}

/** Files that keep a timer or a loop of their own, and why. */
const EXCEPTIONS: Record<string, string> = {
  'cluster/failover/guard/guard.main.ts': 'The fencing guard is a process of its own, which outlives the service.',
  'cluster/failover/guard/guard.ts': 'The loop of the fencing guard feeds the hardware watchdog.',
  'host/logs/log.driver.sim.ts': 'It invents the journal for one client.',
  'host/health/supervisor.ts': 'The watchdog must not depend on the runner that it watches.',
}

const isFeature = (path: string) =>
  path.startsWith(SRC) &&
  isTypeScript(path) &&
  !isTest(path) &&
  !path.endsWith('.child.ts') &&
  !/^(core|system|testing)\//.test(path.slice(SRC.length))

const forbiddenIn = (source: string) =>
  Object.entries(FORBIDDEN).flatMap(([what, pattern]) => (pattern.test(source) ? what : []))

describe('background work', () => {
  const found = repoFiles()
    .filter(isFeature)
    .map(path => ({ file: path.slice(SRC.length), forbidden: forbiddenIn(textOf(path)) }))
    .filter(({ forbidden }) => forbidden.length > 0)

  it.each([
    ['timer = setInterval(tick, 1_000)', 'an interval timer'],
    ['while (!closing.signal.aborted) {', 'a loop on an abort signal'],
    ['for (; isOpen && !signal.aborted; ) {', 'a loop on an abort signal'],
    ["if (error.code !== 'locked') throw error", 'a test for the error "locked"'],
  ])('is recognised in %s', (source, what) => {
    expect(forbiddenIn(source)).toEqual([what])
  })

  it('of features goes through the runner, and waits for locks in the engine', () => {
    expect(found.filter(({ file }) => !(file in EXCEPTIONS))).toEqual([])
  })

  it(`has at most ${MAX_EXCEPTIONS} exceptions, all of them needed`, () => {
    expect(Object.keys(EXCEPTIONS).filter(file => !found.some(each => each.file === file))).toEqual([])
    expect(Object.keys(EXCEPTIONS).length).toBeLessThanOrEqual(MAX_EXCEPTIONS)
  })
})
