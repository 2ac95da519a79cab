import { expect, it } from 'vitest'
import type { PowerState } from '../../model/vms/vm.schema.ts'
import { judgeFailure, type Situation } from './failure.rules.ts'

const member = (id: string, isUp = true) => ({ id, voter: true, status: isUp ? 'online' : 'unreachable' }) as const
const lease = (hostId: string, ...vmIds: string[]) => ({ hostId, vmIds, yields: true, problem: null })
const vm = (id: string, hostId: string, reason: string | null = null, power: PowerState = 'running') => ({
  id,
  name: id,
  state: { hostId, power, highAvailability: { protected: reason === null, reason } },
})
const cluster: Situation = {
  members: [member('a'), member('b'), member('c')],
  leases: [lease('a', 'db', 'web', 'gone'), lease('b', 'mail', 'gone')],
  vms: [
    vm('web', 'a'),
    vm('db', 'a'),
    vm('lab', 'a', 'Its disk is local.'),
    vm('spare', 'a', null, 'off'),
    vm('mail', 'b'),
    vm('gone', 'b'),
    vm('test', 'b', 'Its disk is local.'),
  ],
}
const summary = (situation: Partial<Situation>) => {
  const { others, ...rest } = judgeFailure(['a'], { ...cluster, ...situation })
  return { ...rest, others: others.map(({ id, outcome, reason }) => `${id} ${outcome}: ${reason}`) }
}

it('restarts what the lease lists, in its order, except VMs that have left', () => {
  expect(summary({})).toEqual({
    keepsQuorum: true,
    restarting: ['db', 'web'],
    others: ['lab stops: Its disk is local.'],
  })
})

it('counts a host that is already down: nothing restarts, and the last host pauses its protected VMs', () => {
  const { keepsQuorum, restarting, others } = summary({ members: [member('a'), member('b'), member('c', false)] })
  expect([keepsQuorum, restarting]).toEqual([false, []])
  expect(others.map(line => line.split(':')[0])).toEqual([
    'web stops',
    'db stops',
    'lab stops',
    'mail pauses',
    'gone pauses',
  ])
})

it('says why nothing restarts', () => {
  const suspended = { ...lease('a', 'web'), yields: false, problem: 'Suspended while b reboots.' }
  expect(summary({ leases: [suspended] }).others[0]).toBe('web stops: Suspended while b reboots.')
  expect(summary({ leases: undefined }).others[0]).toBe('web stops: High availability is disabled.')
  expect(summary({ members: undefined })).toMatchObject({ keepsQuorum: null, restarting: [] })
})
