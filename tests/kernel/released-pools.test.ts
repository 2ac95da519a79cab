import { readFile } from 'node:fs/promises'
import { afterAll, expect, it } from 'vitest'
import { QUICK_LAYERS } from '../../image/containers/root.ts'
import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import { releasedLayer } from '../containers/lab/released-layer.ts'
import { PREVIOUS } from '../lib/releases.ts'
import { IscsiServer } from '../lib/storage-servers.ts'
import { until } from '../lib/wait.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import { PASSWORD, type StageContext } from '../system/context.ts'
import { blankDisk } from '../system/disks.ts'
import { freePorts, machineDirectory } from '../system/machine.ts'
import { expectDisks, ModelledVm } from '../system/modelled-vm.ts'
import { isJoinedIscsiDisk, poolRequests } from '../system/pool-requests.ts'
import { kernelHost } from './lab/kernel-host.ts'
import { cephExtension, onKernelHost } from './lab/suite.ts'

const PASSPHRASE = 'the passphrase of the pool'
const CHAP = { user: 'host', password: 'secret-of-the-host' }
const TARGET = { name: 'iqn.2026-12.example:released', serial: 'RELEASED', ...CHAP }
const SLOW_MS = 600_000

function updateStage(context: StageContext): void {
  context.taskMs = SLOW_MS
  const { pool, send, done, act, disk, itemsOf, until: untilPool } = poolRequests(context)
  const backups = new BackupRequests(context)
  const names = ['files', 'thin', 'san', 'ceph']
  let iscsi: IscsiServer | undefined
  let vm: ModelledVm
  let snapshot: string
  afterAll(() => iscsi?.stop())
  const version = async () => (await context.api.get<{ version: string }>('/api/v1/')).version
  const expectContent = async () => await expectDisks(backups, await backups.vm(vm.id), vm.disks)

  it('are created by the previous release, and get the disks of a VM with a snapshot', async () => {
    expect(await version()).toContain(PREVIOUS.slice(0, 7))
    const host = `/hosts/${(await itemsOf<{ id: string }>('/hosts'))[0]?.id}`
    await send(`${host}/extensions`, await readFile(cephExtension()))
    const [directory, [port]] = [await machineDirectory('released-san'), await freePorts()]
    iscsi = await IscsiServer.start(directory, port, await blankDisk(directory), TARGET)
    await done(send(`${host}/iscsi/targets`, { target: TARGET.name, portals: [`10.0.2.2:${port}`], chap: CHAP }))
    const findLun = async () => (await itemsOf<HostDisk>(`${host}/disks`)).find(isJoinedIscsiDisk)
    const [lun, idOf] = [await until('the LUN is there', findLun), async (serial: string) => (await disk(serial)).id]
    const pools = [
      { source: { type: 'disk', disk: await idOf('FILES') } },
      { source: { type: 'lvm-thin', disks: [await idOf('THIN')], encrypted: true }, passphrase: PASSPHRASE },
      { source: { type: 'shared-disk', disk: lun.id } },
      { source: { type: 'ceph', disks: [await idOf('CEPH')], copies: 1 } },
    ]
    for (const [at, name] of names.entries()) await done(send('/pools', { name, ...pools[at] }))
    const ids = await Promise.all(names.map(async name => (await pool(name)).id))
    vm = await ModelledVm.create(backups, ids, { name: 'kept' })
    await vm.power(true)
    await vm.writeElsewhere()
    snapshot = await vm.snapshot()
    await vm.writeElsewhere()
    await vm.power(false)
  })

  it('open with all their data in this version', async () => {
    const host = kernelHost(context.machine)
    await context.run('sync')
    await host.off()
    host.useLayers(QUICK_LAYERS)
    await host.boot()
    await context.api.login(PASSWORD)
    expect(await version()).not.toContain(PREVIOUS.slice(0, 7))
    await untilPool('thin', 'is locked', ({ locked }) => locked)
    expect((await act('thin', 'unlock', { passphrase: PASSPHRASE })).status).toBe(200)
    for (const name of names) await untilPool(name, 'is online', ({ status }) => status === 'online')
    await vm.power(true)
    await vm.writeElsewhere()
    await expectContent()
    await vm.power(false)
    await vm.revert(snapshot)
    await vm.power(true)
    await expectContent()
  })
}

onKernelHost({ title: 'pools of each type', name: 'released-pools', stages: [updateStage] }, async host => {
  host.useLayers([await releasedLayer(PREVIOUS)])
  for (const serial of ['FILES', 'THIN', 'CEPH']) await host.plugDisk(serial, 4096)
})
