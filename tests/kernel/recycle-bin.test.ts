import { readFile } from 'node:fs/promises'
import { afterAll, expect, it } from 'vitest'
import type { DeletedItem } from '../../mgmt/src/storage/bin/bin.schema.ts'
import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import { IscsiServer } from '../lib/storage-servers.ts'
import { until } from '../lib/wait.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import { PASSWORD, type StageContext } from '../system/context.ts'
import { blankDisk } from '../system/disks.ts'
import { freePorts, machineDirectory } from '../system/machine.ts'
import { isJoinedIscsiDisk, poolRequests } from '../system/pool-requests.ts'
import { undoStage } from '../system/stages/recycle-bin.ts'
import { kernelHost } from './lab/kernel-host.ts'
import { cephExtension, onKernelHost } from './lab/suite.ts'

const CHAP = { user: 'host', password: 'secret-of-the-host' }
const TARGET = { name: 'iqn.2026-12.example:bin', serial: 'BIN', ...CHAP }
const POOLS = ['files', 'thin', 'san', 'ceph']
const SLOW_MS = 600_000
const [MIB, GIB] = [2 ** 20, 2 ** 30]

function poolsStage(context: StageContext): void {
  context.taskMs = SLOW_MS
  const { send, done, disk, itemsOf, until: untilPool } = poolRequests(context)
  let iscsi: IscsiServer | undefined
  afterAll(() => iscsi?.stop())

  it('are created', async () => {
    const host = `/hosts/${(await itemsOf<{ id: string }>('/hosts'))[0]?.id}`
    await send(`${host}/extensions`, await readFile(cephExtension()))
    const [directory, [port]] = [await machineDirectory('bin-san'), await freePorts()]
    iscsi = await IscsiServer.start(directory, port, await blankDisk(directory, 2048), TARGET)
    await done(send(`${host}/iscsi/targets`, { target: TARGET.name, portals: [`10.0.2.2:${port}`], chap: CHAP }))
    const findLun = async () => (await itemsOf<HostDisk>(`${host}/disks`)).find(isJoinedIscsiDisk)
    const [lun, idOf] = [await until('the LUN is there', findLun), async (serial: string) => (await disk(serial)).id]
    const sources = [
      { type: 'disk', disk: await idOf('FILES') },
      { type: 'lvm-thin', disks: [await idOf('THIN')] },
      { type: 'shared-disk', disk: lun.id },
      { type: 'ceph', disks: [await idOf('CEPH')], copies: 1 },
    ]
    for (const [at, name] of POOLS.entries()) await done(send('/pools', { name, source: sources[at] }))
  })

  undoStage(context, {
    pools: POOLS,
    async interrupt() {
      const host = kernelHost(context.machine)
      await host.off()
      await host.boot()
      await context.api.login(PASSWORD)
      for (const name of POOLS) await untilPool(name, 'is online', ({ status }) => status === 'online')
    },
    contents: () =>
      context.run(
        `find /run/limiquantix-pools -type f; lvm lvs -o lv_name 2>/dev/null
        export CEPH_CONF=/var/lib/ceph/ceph.conf
        for pool in $(ceph osd pool ls 2>/dev/null); do rbd ls --pool "$pool" 2>/dev/null; done`,
        SLOW_MS,
      ),
  })
}

function spaceStage(context: StageContext): void {
  const requests = new BackupRequests(context)
  const { pool, itemsOf } = poolRequests(context)
  const remove = (path: string) => requests.done(context.api.change('DELETE', `/api/v1${path}`))

  /** Its QEMU writes through the guest's device, where a lack of space is an error. Returns the path of its volume. */
  const fill = async (name: string, poolId: string, bytes: number, sizeBytes = bytes) => {
    const { id: volumeId } = await requests.done(requests.post('/volumes', { name, poolId, sizeBytes }))
    const vm = await context.createVm({ name, memoryMiB: 64, disks: [{ volumeId, bus: 'virtio' }], start: true })
    const device = `/machine/peripheral/ua-disk-${vm.config.disks[0]?.id}/virtio-backend`
    const io = (what: string) => `virsh -q qemu-monitor-command ${vm.id} --hmp 'qemu-io -d ${device} "${what}"'`
    const writes = `for at in $(seq 0 ${16 * MIB} ${bytes - 1}); do ${io(`write -q -P 7 '$at' 16M`)}; done`
    expect(await context.run(`${writes}; ${io('flush')}`, SLOW_MS)).toBe('')
    await context.expectPower(vm, 'running')
    await context.act(vm.id, 'stop')
    await remove(`/vms/${vm.id}`)
    return `/volumes/${volumeId}`
  }
  const volumesInBin = async () =>
    (await itemsOf<DeletedItem>('/deleted-items')).flatMap(({ name, config }) => (config.type === 'volume' ? name : []))

  it.each(POOLS)('a guest fills the pool %s, half of which is recycle bin', { timeout: 3 * SLOW_MS }, async name => {
    const { id, state } = await pool(name)
    const share = (part: number) => Math.floor(((state.capacityBytes ?? 0) * part) / (16 * MIB)) * 16 * MIB
    await remove(await fill('old', id, share(0.5)))
    expect(await volumesInBin()).toEqual(['old'])
    await remove(await fill('new', id, share(0.7)))
    expect(await volumesInBin()).toEqual(['new'])
    await context.emptyBin()
  })

  it('deletes and restores 1 TiB without touching it', async () => {
    const volume = { name: 'huge', poolId: (await pool('thin')).id, sizeBytes: 1024 * GIB }
    const { id } = await requests.done(requests.post('/volumes', volume))
    const metadata = () => context.run('lvm vgs --noheadings -o vg_name,vg_seqno 2>/dev/null')
    const before = await metadata()
    await remove(`/volumes/${id}`)
    await requests.done(requests.post('/deleted-items/huge/actions/restore', {}))
    expect(await metadata()).toBe(before)
  })
}

onKernelHost({ title: 'pools of each type', name: 'recycle-bin', stages: [poolsStage, spaceStage] }, async host => {
  for (const serial of ['FILES', 'THIN']) await host.plugDisk(serial, 2048)
  await host.plugDisk('CEPH', 4096)
})
