import { expect, test } from 'vitest'
import { testSpec } from '../../testing/domain-spec.ts'
import type { StoredVm } from '../vm.store.ts'
import { previewOf, previewOfAll } from './preview.ts'

const VM = { id: 'web', name: 'web' }
const host = (name: string, problem: string | null, liveProblem = problem) => ({
  id: `id-${name}`,
  name,
  problem,
  liveProblem,
  poolIds: [],
})
const options = {
  problem: null,
  liveProblem: null,
  bestHostId: 'id-bravo',
  copies: [],
  pools: [],
  hosts: [host('bravo', null)],
}

test('a VM moves while it runs, restarts elsewhere, or stays, and the reason is named', () => {
  const of = (change: object) => {
    const { outcome, hostName, reason } = previewOf(VM, { ...options, ...change }).preview
    return [outcome, hostName, reason]
  }
  expect(of({})).toEqual(['moves', 'bravo', null])
  expect(of({ liveProblem: 'It uses a USB device.' })).toEqual(['restarts', 'bravo', 'It uses a USB device.'])
  expect(of({ hosts: [host('bravo', null, 'bravo is older.')] })).toEqual(['restarts', 'bravo', 'bravo is older.'])
  expect(of({ problem: 'It uses a PCI device.' })).toEqual(['stays', null, 'It uses a PCI device.'])
  expect(of({ copies: [{ name: 'root' }] })).toEqual(['stays', null, 'Its disks are on local storage of this host.'])
  const full = { bestHostId: null, hosts: [host('bravo', 'bravo is full.'), host('charlie', 'charlie is off.')] }
  expect(of(full)).toEqual(['stays', null, 'bravo is full. charlie is off.'])
  expect(of({ bestHostId: null, hosts: [] })).toEqual(['stays', null, 'There is no other host.'])
})

test('VMs that move take room from those after them', async () => {
  const { config } = testSpec({})
  const vms = ['a', 'b'].map(id => ({ id, name: id, config }) as StoredVm)
  const seen: number[] = []
  await previewOfAll(
    vms,
    async (_vm, { planned }) => {
      seen.push(planned.filter(({ hostId }) => hostId === 'id-bravo').length)
      return options
    },
    { copyDisks: false },
  )
  expect(seen).toEqual([0, 1])
})

test('local disks go to a pool of another host while it has space, and stay encrypted', async () => {
  const { config } = testSpec({})
  const vms = ['a', 'b', 'c'].map(id => ({ id, name: id, config }) as StoredVm)
  const local = {
    ...options,
    copies: [{ volumeId: 'root', name: 'root', sizeBytes: 100, usedBytes: 60 }],
    hosts: [
      { ...host('charlie', null), poolIds: ['vault', 'nas'] },
      { ...host('bravo', null), poolIds: ['plain', 'nas'] },
    ],
    pools: [
      { id: 'nas', name: 'nas', shared: true, availableBytes: 1000 },
      { id: 'plain', name: 'plain', shared: false, availableBytes: 100 },
      { id: 'vault', name: 'vault', shared: false, availableBytes: 100, encrypted: true },
    ],
  }
  const targets = async (hasEncryptedCopies: boolean) => {
    const all = await previewOfAll(vms, async () => ({ ...local, hasEncryptedCopies }), { copyDisks: true })
    return all.map(({ poolName, reason }) => poolName ?? reason)
  }
  expect(await targets(false)).toEqual(['plain', 'vault', 'No other host has a local pool with enough free space.'])
  expect((await targets(true)).slice(0, 2)).toEqual(['vault', expect.stringContaining('an encrypted local pool')])
})
