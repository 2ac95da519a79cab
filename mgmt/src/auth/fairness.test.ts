import { describe, expect, it } from 'vitest'
import { REFUSED_READ } from '../core/api/refused-read.ts'
import { openHostDatabase } from '../core/store/host-database.ts'
import { auditStore } from './audit.ts'
import { expiringMap } from './expiring-map.ts'
import { sessionStore } from './sessions.ts'
import { createThrottle } from './throttle.ts'

describe('sessions', () => {
  const open = (limits: { perUser: number; total: number }) => {
    let now = 1_000_000_000_000
    const sessions = sessionStore(
      openHostDatabase(':memory:'),
      () => now++,
      () => 'same',
      undefined,
      limits,
    )
    const logIn = (name: string, times = 1) =>
      Array.from({ length: times }, () => sessions.create(name, 'viewer').token)
    const live = (tokens: string[]) => tokens.filter(token => sessions.find(token) !== undefined)
    return { logIn, live }
  }

  it('of a user who logs in again and again displace only their own', () => {
    const { logIn, live } = open({ perUser: 5, total: 20 })
    const others = [...logIn('admin'), ...logIn('ada')]
    const own = logIn('mallory', 50)
    expect(live(others)).toEqual(others)
    expect(live(own)).toEqual(own.slice(-5))
  })

  it('of many users on a full host displace those of the user with the most, and none of an administrator', () => {
    const { logIn, live } = open({ perUser: 8, total: 20 })
    const others = [...logIn('admin', 8), ...logIn('ada')]
    const theirs = ['a', 'b', 'c', 'd'].flatMap(name => logIn(name, 8))
    expect(live(others)).toEqual(others)
    expect(live(theirs)).toHaveLength(11)
  })
})

it('the steps of logins are forgotten for the owner who has too many', () => {
  const steps = expiringMap<true>(60_000, { perOwner: 3, max: 6 })
  steps.set('of admin', true, 'admin')
  for (const owner of ['a', 'b', 'c']) for (let step = 0; step < 10; step++) steps.set(`${owner}${step}`, true, owner)
  expect(steps.get('of admin')).toBe(true)
  expect(steps.get('c9')).toBe(true)
  expect(steps.get('c0')).toBeUndefined()
})

describe('the throttle', () => {
  const start = () => {
    const throttle = createThrottle(() => 0)
    return (address: string, name: string, result: boolean | Promise<boolean>) =>
      throttle.attempt(address, async () => await result, false, { name, isAdministrator: name === 'admin' })
  }

  it('does not delay others at the address of a user who has forgotten the password', async () => {
    const attempt = start()
    for (let time = 0; time < 6; time++) await attempt('192.0.2.1', 'ada', false)
    await expect(attempt('192.0.2.1', 'ada', true)).rejects.toThrow('Too many attempts')
    expect(await attempt('192.0.2.1', 'admin', true)).toBe(true)
  })

  it('delays an address that tries many names, but not the users who have logged in from it', async () => {
    const attempt = start()
    await attempt('192.0.2.1', 'admin', true)
    for (let user = 0; user < 6; user++) await attempt('192.0.2.1', `user-${user}`, false)
    await expect(attempt('192.0.2.1', 'ada', false)).rejects.toThrow('Too many attempts')
    expect(await attempt('192.0.2.1', 'admin', true)).toBe(true)
  })

  it('does not let a user delay other addresses, by failing between their own logins', async () => {
    const attempt = start()
    for (let round = 0; round < 100; round++) {
      await attempt('192.0.2.1', 'mallory', true)
      await attempt('192.0.2.1', `guess-${round}`, false)
    }
    expect(await attempt('192.0.2.2', 'admin', true)).toBe(true)
  })

  it('gives each user one slot, and keeps some for administrators', async () => {
    const attempt = start()
    const users = Array.from({ length: 9 }, (_, index) => `user-${index}`)
    for (const name of ['admin', ...users]) await attempt('192.0.2.1', name, true)
    const { promise, resolve } = Promise.withResolvers<boolean>()
    const busy = Array.from({ length: 6 }, () => attempt('192.0.2.1', 'user-0', promise))
    expect(await attempt('192.0.2.1', 'user-8', true)).toBe(true)
    busy.push(...users.slice(1, 8).map(name => attempt('192.0.2.1', name, promise)))
    await expect(attempt('192.0.2.1', 'user-8', true)).rejects.toThrow('Too many attempts')
    expect(await attempt('192.0.2.1', 'admin', true)).toBe(true)
    expect(await attempt('192.0.2.2', 'ada', true)).toBe(true)
    resolve(true)
    await Promise.all(busy)
  })
})

describe('the audit log', () => {
  const entry = { from: '192.0.2.1', target: 'vms/1', status: 404, requestId: 'r', outcome: 'refused' } as const

  it('records a share of the refused reads of each user, with all of their tokens', () => {
    let now = 0
    const audit = auditStore(openHostDatabase(':memory:'), () => now)
    const read = (who: string) => audit.record({ ...entry, who, action: REFUSED_READ })
    for (let time = 0; time < 100; time++) read(time % 2 === 0 ? 'mallory' : `token:mallory/${time}`)
    expect(audit.count()).toBe(30)
    expect(read('ada')).toBe(true)
    expect(audit.record({ ...entry, who: 'mallory', action: 'vm.delete' })).toBe(true)
    now += 60_000
    expect(read('mallory')).toBe(true)
    expect(read('mallory')).toBe(false)
  })

  it('keeps the records of others, however many tokens a user makes changes with', () => {
    const audit = auditStore(openHostDatabase(':memory:'), () => 0, { keepRecords: 1_500 })
    const change = (who: string) => audit.record({ ...entry, who, action: 'vm.start', outcome: 'ok' })
    change('admin')
    for (let time = 0; time < 2_000; time++) change(`token:mallory/${time}`)
    expect(audit.list(2, 1)).toMatchObject([{ who: 'admin' }])
  })
})
