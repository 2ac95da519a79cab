import { pino } from 'pino'
import { expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import { VmConfig } from '../../model/vms/vm.schema.ts'
import { snapshotRecords } from './snapshot.store.ts'

const settings = (cpus: number) =>
  VmConfig.parse({
    description: '',
    cpus,
    memoryMiB: 1024,
    firmware: 'uefi',
    hardwareVirtualisation: true,
    autostart: false,
    bootOrder: ['disk'],
    cdromImageId: null,
    disks: [],
    nics: [],
    tags: [],
  })

it('snapshots of a VM share equal settings', async () => {
  const store = openSqliteStore(':memory:')
  const records = { store, log: pino({ level: 'silent' }), owns: () => true }
  const [vmId, hostId] = [newId(), newId()]
  const first = snapshotRecords(records)
  for (const cpus of [1, 1, 2, 2]) {
    const snapshot = { vmId, title: 'Day', description: '', parentId: null, memory: false, scheduled: false, disks: [] }
    const id = newId()
    await first.create({ id, name: id, phase: 'ready', hostId, config: { ...snapshot, vm: settings(cpus) } })
  }

  const ending = new AbortController()
  const read = snapshotRecords(records)
  await read.load(ending.signal)
  const all = read.ofVm(vmId)
  expect(all.map(({ config }) => config.vm)).toEqual([1, 1, 2, 2].map(settings))
  expect(new Set(all.map(({ config }) => config.vm)).size).toBe(2)
  for (const { id } of all) await read.delete(id)
  expect(read.ofVm(vmId)).toEqual([])
  ending.abort()
  await store.close()
})
