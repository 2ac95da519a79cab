import { closeSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { openWatchdogs } from './watchdog.ts'

let directory: string
let kept: Map<string, number>
const open = () => {
  const store = { inherited: new Map(kept), keep: kept.set.bind(kept), release() {} }
  return openWatchdogs(store, join(directory, 'sys'), directory)
}
const add = (
  name: string,
  attributes: { identity: string; timeout: number; options?: string; pretimeout?: number },
) => {
  mkdirSync(join(directory, 'sys', name))
  for (const [file, value] of Object.entries({ options: '0x8180', ...attributes }))
    writeFileSync(join(directory, 'sys', name, file), `${value}\n`)
  writeFileSync(join(directory, name), '')
}
const written = (name: string) => readFileSync(join(directory, name), 'utf8')

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'lqx-watchdog-'))
  mkdirSync(join(directory, 'sys'))
  kept = new Map()
})
afterEach(() => {
  for (const descriptor of kept.values()) closeSync(descriptor)
  rmSync(directory, { recursive: true })
})

test('feeds all watchdogs, also after a restart, and reports the longest time until a reset', () => {
  add('watchdog0', { identity: 'iTCO_wdt', timeout: 7 })
  add('watchdog1', { identity: 'Software Watchdog', timeout: 10 })
  open().feed()
  const restarted = open()
  expect(restarted).toMatchObject({ timeoutMs: 14_000, isHardware: true })
  restarted.disarm()
  expect([written('watchdog0'), written('watchdog1')]).toEqual(['.V', '.V'])
})

test('does not rely on a watchdog that only raises an alarm, or is too slow', () => {
  add('watchdog0', { identity: 'iamt_wdt', timeout: 10, options: '0x580' })
  add('watchdog1', { identity: 'slow', timeout: 120 })
  expect(open).toThrow('no usable watchdog')
  add('watchdog2', { identity: 'Software Watchdog', timeout: 10 })
  expect(open()).toMatchObject({ timeoutMs: 10_000, isHardware: false })
})

test('does not arm a watchdog whose pretimeout would stop the host after one second', () => {
  add('watchdog0', { identity: 'HPE iLO2+ HW Watchdog Timer', timeout: 10, pretimeout: 9 })
  expect(open).toThrow('watchdog0 has a pretimeout of 9 s')
  add('watchdog1', { identity: 'Software Watchdog', timeout: 10, pretimeout: 0 })
  open().feed()
  expect([written('watchdog0'), written('watchdog1')]).toEqual(['', '.'])
})
