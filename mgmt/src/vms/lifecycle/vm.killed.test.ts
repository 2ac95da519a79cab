import { readdir } from 'node:fs/promises'
import { basename } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import type { Task } from '../../core/tasks/task.schema.ts'
import { VmClone } from '../../model/vms/vm.schema.ts'
import { body } from '../../storage/driver/pool.contract.ts'
import { testCore } from '../../testing/core.ts'
import { deathAt, READS_OF_VMS } from '../../testing/death.ts'
import { tar } from '../../testing/files.ts'
import { VMWARE_OVF } from '../../testing/ovf.ts'
import { BY, type TestVmsOptions, testVms, wanted } from '../../testing/vms.ts'
import { VmImport } from '../import/import.schema.ts'
import type { VmService } from '../vm.service.ts'

/**
 * The service is killed while it creates, copies, imports and deletes VMs, at moments that differ from run to run.
 * `SEED=7` repeats a run, and `EVERY_MOMENT=1` tries all, which takes minutes.
 */
const SEED = Number(process.env.SEED ?? Date.now() % 1_000_000)
const STRIDE = process.env.EVERY_MOMENT === undefined ? 4 : 1

type Test = Awaited<ReturnType<typeof testVms>>

const READS_OF_FILES =
  /^(space|volumePath|currentFile|volumeInfo|list|find|imagePath|uploadOffset|diskInfo|diskImage|readUpload|streamUpload|hashUpload|sizeOfUpload|bootFirmwareOf|nextFile|statePath|stateBytes|behind|layers|id|files)/

function killableService() {
  const death = deathAt()
  const core = testCore()
  const store = death.killable(core.store, /^(?!commit$)/)
  const options: TestVmsOptions = {
    core: { ...core, store },
    laterStore: core.store,
    // The walk interrupts deletions into the recycle bin.
    withoutBin: true,
    wrapDriver: driver => death.killable(driver, READS_OF_VMS),
    wrapPool: pool => ({
      ...death.killable(pool, READS_OF_FILES),
      layers: death.killable(pool.layers, READS_OF_FILES),
    }),
  }
  return { ...death, options }
}

const disk = Buffer.alloc(65_536, 'x')
async function upload(t: Test): Promise<string> {
  const content = tar({ 'web.ovf': VMWARE_OVF, 'web 1-disk1.vmdk': disk })
  const { id } = await t.storage.uploads.announce({ name: 'ova', sizeBytes: content.length, description: '' })
  await t.storage.uploads.append(id, 0, content.length, body([content]))
  return id
}

type Started = Task | { task: Task }

/** What is done beside the VM `web-1`, and the VMs that may exist afterwards. */
const OPERATIONS: [string, (service: VmService, id: string, uploadId: string) => Promise<Started>, string[][]][] = [
  [
    'created with two disks, and started',
    service => service.create(wanted({ name: 'db', disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }], start: true }), BY),
    [['web-1'], ['web-1', 'db']],
  ],
  ['copied', (service, id) => service.clone(id, VmClone.parse({ name: 'copy' }), BY), [['web-1'], ['web-1', 'copy']]],
  [
    'cloned twice, linked',
    (service, id) => service.clone(id, VmClone.parse({ name: 'c', count: 2, linked: true }), BY),
    [['web-1'], ['web-1', 'c-1'], ['web-1', 'c-2'], ['web-1', 'c-1', 'c-2']],
  ],
  [
    'imported',
    (service, _, uploadId) => service.import(VmImport.parse({ uploadId, name: 'shop' }), BY),
    [['web-1'], ['web-1', 'shop']],
  ],
  ['deleted', (service, id) => service.remove(id, true, BY), [['web-1'], []]],
]

/** Nothing incomplete, no surplus record, definition or file, and no lock that is still held. */
async function expectWhole(t: Test, service: VmService, names: string[][], context: string) {
  const busy = () => service.list().filter(vm => vm.state.taskId !== null || vm.state.phase !== 'ready')
  await expect.poll(busy, { message: context }).toEqual([])
  const vms = service.list()
  expect(names, context).toContainEqual(vms.map(({ name }) => name))
  expect(vms.map(vm => vm.state.problem).filter(Boolean), context).toEqual([])
  // Snapshots that were taken for clones exist as long as these need them.
  const isLinked = vms.some(({ name }) => name.startsWith('c-'))
  const snapshots = async () =>
    (await Promise.all(vms.map(vm => service.snapshots.list(vm.id)))).flatMap(each => each.snapshots)
  await expect.poll(snapshots, { message: context }).toHaveLength(isLinked ? 1 : 0)
  const ids = (all: readonly { id: string }[]) => all.map(({ id }) => id).toSorted()
  expect(ids(await t.driver.list()), context).toEqual(ids(vms))

  const volumeIds = vms.flatMap(vm => vm.config.disks.map(({ volumeId }) => volumeId)).toSorted()
  expect((await t.pool.listVolumeIds()).toSorted(), context).toEqual(volumeIds)
  const uploadIds = await t.pool.listUploadIds()
  const known = [...volumeIds, ...uploadIds, ...(await snapshots()).map(({ id }) => id)]
  const files = (await readdir(t.root, { recursive: true, withFileTypes: true })).filter(entry => !entry.isDirectory())
  const unknown = files.map(({ name }) => basename(name)).filter(name => !known.some(id => name.includes(id)))
  expect(unknown, context).toEqual([])
}

let kills = 0
afterAll(() => console.info(`killed ${kills} times, SEED=${SEED}`))

test.each(OPERATIONS)('a VM that is %s when the service is killed', { timeout: 120_000 }, async (_, operate, names) => {
  for (let moment = 1 + (SEED % STRIDE); ; moment += STRIDE) {
    const death = killableService()
    await using t = await testVms(death.options)
    const id = await t.make()
    const uploadId = await upload(t)
    death.killAt(moment)
    const ended = operate(t.service, id, uploadId).then(started =>
      t.core.tasks.wait('task' in started ? started.task.id : started.id),
    )
    const isDead = await Promise.race([death.died.then(() => true), ended.then(() => false)])
    ended.catch(() => {})
    death.state.dies = 0
    const next = await t.again({ withStorage: true })
    await expectWhole(t, next, names, `moment ${moment}, SEED=${SEED}`)
    death.releaseCalls()
    if (!isDead) break
    kills += 1
  }
})
