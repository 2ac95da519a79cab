import { describe, expect, it } from 'vitest'
import { nextOf, otherOf, outcomeOf, parseKernel, type SlotFacts } from './update.rules.ts'

const OLD = '0.1.0.1.old'
const NEW = '0.2.0.1.new'
const attempt = { to: NEW, bootId: 'first' }
const facts = (more: Partial<SlotFacts>): SlotFacts => ({
  running: OLD,
  bootId: 'second',
  chosen: [],
  failures: [],
  kernels: [
    { version: OLD, triesLeft: null },
    { version: NEW, triesLeft: 3 },
  ],
  ...more,
})
const withTries = (triesLeft: number | null) => [
  { version: OLD, triesLeft: null },
  { version: NEW, triesLeft },
]

describe('names of kernels', () => {
  it.each([
    ['limiquantix_0.2.0.1.new.efi', { version: NEW, triesLeft: null }],
    ['limiquantix_0.2.0.1.new+3.efi', { version: NEW, triesLeft: 3 }],
    ['limiquantix_0.2.0.1.new+0-3.efi', { version: NEW, triesLeft: 0 }],
    ['other.efi', undefined],
    ['limiquantix_.efi', undefined],
    ['limiquantix_1 2.efi', undefined],
  ])('%s', (name, kernel) => {
    expect(parseKernel(name)).toEqual(kernel)
  })
})

describe('the result of an update', () => {
  it('pending, before the restart', () => {
    expect(outcomeOf(attempt, facts({ bootId: 'first' }))).toEqual({ outcome: 'pending' })
  })

  it('pending, while it waits for its health check', () => {
    expect(outcomeOf(attempt, facts({ running: NEW, kernels: withTries(2) }))).toEqual({ outcome: 'pending' })
  })

  it('success, when the boot loader has stopped counting', () => {
    expect(outcomeOf(attempt, facts({ running: NEW, kernels: withTries(null) }))).toEqual({ outcome: 'succeeded' })
  })

  it('pending, when the old one was booted manually in between', () => {
    expect(outcomeOf(attempt, facts({ kernels: withTries(2) }))).toEqual({ outcome: 'pending' })
  })

  it('failure, with the reason of the last boot', () => {
    const last = 'limiquantixd is inactive; failed units: a.service'
    const failures = [`10:00 ${NEW} failed: first`, `10:05 ${NEW} failed: ${last}`]
    const result = outcomeOf(attempt, facts({ kernels: withTries(0), failures }))
    expect(result).toEqual({ outcome: 'failed', reason: `Version ${NEW} did not become healthy: ${last}.` })
  })

  it('failure without a reason, when it did not get that far', () => {
    const result = outcomeOf(attempt, facts({ kernels: withTries(0) }))
    expect(result).toMatchObject({ outcome: 'failed', reason: expect.stringContaining('reported no reason') })
  })

  it('failure of an older version that was booted once', () => {
    const back = { to: OLD, bootId: 'first' }
    const kernels = (triesLeft: number) => [
      { version: NEW, triesLeft: null },
      { version: OLD, triesLeft },
    ]
    const failures = [`10:00 ${OLD} failed: why`]
    expect(outcomeOf(back, facts({ running: NEW, kernels: kernels(1) }))).toEqual({ outcome: 'pending' })
    expect(outcomeOf(back, facts({ running: NEW, kernels: kernels(0), failures }))).toMatchObject({
      outcome: 'failed',
      reason: expect.stringContaining('why'),
    })
  })

  it('failure, when the version is missing', () => {
    const kernels = [{ version: OLD, triesLeft: null }]
    expect(outcomeOf(attempt, facts({ kernels }))).toMatchObject({ outcome: 'failed' })
  })
})

it.each([
  [null, 'ready'],
  [3, 'on-trial'],
  [0, 'failed'],
] as const)('the other version with %s starts left is %s', (triesLeft, state) => {
  expect(otherOf(facts({ kernels: withTries(triesLeft) }))).toEqual({ version: NEW, triesLeft, state })
})

it.each<[string, string, Partial<SlotFacts>]>([
  ['the newer one, while it has starts left', NEW, { kernels: withTries(1) }],
  ['the older one, when the newer has none left', OLD, { kernels: withTries(0) }],
  ['what was chosen, though the other is newer', OLD, { kernels: withTries(null), chosen: [OLD] }],
  ['what was chosen for once, before what was chosen for long', NEW, { kernels: withTries(1), chosen: [NEW, OLD] }],
  ['not what was chosen, when it is gone', NEW, { kernels: withTries(null), chosen: ['0.0.1'] }],
  ['an older one that was installed, not before it is chosen', NEW, { running: NEW, kernels: withTries(null) }],
])('next starts %s', (_, version, more) => {
  expect(nextOf(facts(more))).toBe(version)
})

it('a newly installed host has no other version', () => {
  expect(otherOf(facts({ kernels: [{ version: OLD, triesLeft: null }] }))).toBeNull()
})
