import { expect, it } from 'vitest'
import type { VmMoveOptions } from '../../../../../mgmt/api-types.ts'
import { type Candidate, hostsFor, planMove } from './move-plan.ts'

const candidate = (name: string, change: Partial<VmMoveOptions> = {}, state: object = {}): Candidate => ({
  vm: {
    id: name,
    name,
    state: { power: 'off', phase: 'ready', taskId: null, hostId: 'alpha', ...state } as Candidate['vm']['state'],
  },
  options: {
    problem: null,
    liveProblem: null,
    hosts: [
      { id: 'bravo', name: 'bravo', problem: null, liveProblem: null, poolIds: ['nas', 'ceph', 'local'] },
      {
        id: 'charlie',
        name: 'charlie',
        poolIds: ['ceph'],
        problem: 'charlie is in maintenance mode.',
        liveProblem: 'charlie is in maintenance mode.',
      },
    ],
    bestHostId: 'bravo',
    copies: [],
    pools: [],
    ...change,
  },
})
const copied = {
  copies: [{ volumeId: 'v', name: 'disk', sizeBytes: 9, usedBytes: 5 }],
  pools: [
    { id: 'nas', name: 'nas', shared: true, availableBytes: 10 },
    { id: 'ceph', name: 'ceph', shared: true, availableBytes: 20 },
    { id: 'local', name: 'local', shared: false, availableBytes: 99 },
  ],
}
const automatic = { hostId: null, poolId: null }

it('copies disks to the shared pool with the most space, unless another is chosen that the host reaches', () => {
  const all = [candidate('web', copied), candidate('db')]
  expect(planMove(all, automatic)).toMatchObject({ stays: [], poolId: 'ceph', copiedBytes: 5, copiedDisks: 1 })
  expect(planMove(all, { hostId: null, poolId: 'nas' }).poolId).toBe('nas')
  expect(planMove([candidate('db')], automatic)).toMatchObject({ pools: [], poolId: null, copiedDisks: 0 })
})

it('names the reason for each VM that stays', () => {
  const all = [
    candidate('bound', { problem: 'It uses devices of its host.' }),
    candidate('there', {}, { hostId: 'bravo' }),
    candidate('paused', {}, { power: 'paused' }),
    candidate('runs', {}, { power: 'running' }),
  ]
  const { able, stays } = planMove(all, { hostId: 'bravo', poolId: null })
  expect(able.map(({ vm }) => vm.name)).toEqual(['runs'])
  expect(stays.map(({ reason }) => reason)).toEqual([
    'It uses devices of its host.',
    'It is already on this host.',
    'Not possible: it is on; shut it down first',
  ])
})

it('offers a host as soon as one of them can move there', () => {
  expect(hostsFor([candidate('web')])).toEqual([
    { id: 'bravo', name: 'bravo', problem: null },
    { id: 'charlie', name: 'charlie', problem: 'charlie is in maintenance mode.' },
  ])
  expect(planMove([candidate('web', { bestHostId: null })], automatic).stays).toMatchObject([
    { reason: 'charlie is in maintenance mode.' },
  ])
})

it('shuts running VMs down only where they cannot move as they are, and says why', () => {
  const running = { power: 'running' }
  const older = { hosts: [{ ...candidate('x').options.hosts[0], liveProblem: 'bravo has another processor.' }] }
  const all = [
    candidate('off'),
    candidate('runs', {}, running),
    candidate('tied', { liveProblem: 'The state of its NVMe disks cannot be saved.' }, running),
    candidate('bound', older as Partial<VmMoveOptions>, running),
  ]
  const { live, shutDown } = planMove(all, automatic)
  expect(live.map(({ vm }) => vm.name)).toEqual(['runs'])
  const withDisk = [candidate('copied', copied, running)]
  for (const poolId of ['nas', 'local'])
    expect(planMove(withDisk, { hostId: null, poolId })).toMatchObject({ poolId, live: withDisk, shutDown: [] })
  expect(shutDown.map(({ candidate, reason }) => ({ name: candidate.vm.name, reason }))).toEqual([
    { name: 'tied', reason: 'The state of its NVMe disks cannot be saved.' },
    { name: 'bound', reason: 'bravo has another processor.' },
  ])
})
