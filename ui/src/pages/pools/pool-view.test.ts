import { expect, it } from 'vitest'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { canRecover, offlineHosts, poolView, removalEffect, whyNotRecover, whyNotRemove } from './pool-view.ts'

const pool = (config: Partial<Pool['config']> = {}, state: Partial<Pool['state']> = {}): Pool => ({
  id: 'p',
  name: 'data',
  createdAt: '',
  updatedAt: '',
  config: { type: 'disk', hostId: 'h', shared: false, ...config },
  state: {
    status: 'online',
    capacityBytes: 10,
    usedBytes: 1,
    availableBytes: 9,
    problem: null,
    alert: 'none',
    content: ['volumes'],
    default: false,
    ...state,
  },
})

it('shows the most important state of a pool', () => {
  const labels = [
    pool(),
    pool({ maintenance: true }),
    pool({ maintenance: true }, { status: 'offline', alert: 'critical' }),
    pool({}, { alert: 'warning' }),
    pool({}, { phase: 'creating', status: 'offline' }),
  ].map(each => poolView(each).label)
  expect(labels).toEqual(['Online', 'Maintenance', 'Offline', 'Filling up', 'Creating'])
})

it('names the hosts on which a shared pool is offline', () => {
  const on = (hostId: string, problem: string | null) =>
    ({ hostId, problem, status: problem === null ? 'online' : 'offline' }) as const
  const names = new Map([['b', 'bravo']])
  const partly = pool({ shared: true }, { hosts: [on('a', null), on('b', 'It does not respond.')] })
  expect([poolView(partly).label, offlineHosts(partly, names)]).toEqual([
    ...['Partly offline', ['Offline on bravo. It does not respond.']],
  ])
  const whole = pool({ shared: true }, { status: 'offline', hosts: [on('a', 'Gone.'), on('b', 'Gone.')] })
  expect([poolView(whole).label, offlineHosts(whole, names)]).toEqual(['Offline', []])
})

it('removes neither the pool of the system nor one that a task uses', () => {
  expect(whyNotRemove(pool())).toBeNull()
  expect(whyNotRemove(pool({ type: 'directory' }))).toMatch('system disk')
  expect(whyNotRemove(pool({}, { taskId: 't' }))).toMatch('task')
})

it('says whether a removal erases disks', () => {
  const erases = (config: Partial<Pool['config']>) => removalEffect(pool(config)).includes('erased and')
  expect(erases({ source: { type: 'lvm-thin', disks: ['a'] } })).toBe(true)
  expect(erases({ source: { type: 'lvm-thin', group: 'pve', thinPool: 'data' } })).toBe(false)
  expect(erases({ shared: true, source: { type: 'shared-disk', disk: 'a' } })).toBe(true)
  expect(erases({ shared: true, source: { type: 'nfs', server: 'nas', path: '/vms', version: '4' } })).toBe(false)
})

it('recovers volumes on request where another installation could use the pool too', () => {
  const own = pool({ type: 'ceph', shared: true, source: { type: 'ceph', disks: ['a'] } })
  expect([pool({ type: 'nfs', shared: true }), pool(), own].map(canRecover)).toEqual([true, false, false])
  expect(whyNotRecover(pool({ shared: true }, { status: 'offline' }))).toMatch('offline')
})

it('does not report a host that is still connecting as offline', () => {
  const online = { hostId: 'a', status: 'online', problem: null } as const
  const offline = { hostId: 'b', status: 'offline', problem: 'No route.' } as const
  const connecting = pool({}, { hosts: [online, { ...offline, connecting: true }] })
  expect(poolView(connecting)).toMatchObject({ tone: 'info', label: 'Connecting' })
  expect(offlineHosts(connecting, new Map())).toEqual([])
  expect(poolView(pool({}, { hosts: [online, offline] })).label).toBe('Partly offline')
})
