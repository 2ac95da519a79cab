import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { usableBytesIn } from '../../mgmt/src/storage/storage.rules.ts'
import type { Pool, Upload, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import type { SnapshotList } from '../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { PREVIOUS } from '../lib/releases.ts'
import { taskDone, taskEnd } from '../lib/tasks.ts'
import { sendBytes } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME } from '../system/context.ts'
import { BRAVO, BUSY_MS } from '../system/three-hosts.ts'
import { type Container, SHARED } from './lab/container.ts'
import { KILLED_SERVICE } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'
import { installRelease, often, run, updateFirstHost } from './switchover/pair.ts'

const MIB = 2 ** 20
const DATA_MIB = 48
/** What the guest should read. It boots nothing, so only the test writes to its disk. */
const REFERENCE = '/lab/shared/reference.qcow2'
/** The caches for 256 GiB, without subclusters and with them. A live copy of a larger disk takes minutes, even if empty. */
const [BASE, OVERLAY] = [40 * MIB, 80 * MIB]

interface Side {
  id: string
  poolId: string
  host: Container
}
type Accepted = { taskId: string; resourceId: string }

onContainers('a disk of 256 GiB', { name: 'large-disks', tolerated: [KILLED_SERVICE] }, hosts => {
  let [here, there] = [{}, {}] as [Side, Side]
  let path = ''
  let nasId = ''

  const post = (to: string, body?: object) => hosts.api.post<Accepted>(`/api/v1/${to}`, body)
  const done = async (to: string, body?: object) => await taskDone(hosts.api, await post(to, body), BUSY_MS)
  const create = async (name: string, sizeGiB: number) => {
    await done('vms', { name, hostId: here.id, memoryMiB: 128, disks: [{ sizeGiB }], nics: [] })
    return (await hosts.named<Vm>('vms', name)).id
  }
  const fileOf = async (name = 'big') => {
    const [disk] = (await hosts.named<Vm>('vms', name)).config.disks
    return (await hosts.api.get<Volume>(`/api/v1/volumes/${disk?.volumeId}`)).state.files[0]
  }
  const write = async (command: string) => {
    for (const file of [await fileOf(), REFERENCE]) await run(here.host, `qemu-io -f qcow2 -c '${command}' ${file}`)
  }
  const expectContent = async () => run(here.host, `qemu-img compare -U ${await fileOf()} ${REFERENCE}`)
  const filesOn = ({ host }: Side) => run(host, 'find /srv/local/volumes /srv/local/uploads -mindepth 1')

  const beginMigration = (how: object = {}) =>
    post(`${path}/actions/migrate`, { hostId: there.id, poolId: there.poolId, ...how })
  /** Resolves with the log. */
  const migrate = async (how?: object) => {
    const { log } = await taskDone(hosts.api, await beginMigration(how), BUSY_MS)
    ;[here, there] = [there, here]
    await until('the old files are deleted', async () => (await filesOn(there)) === '', often)
    await expectContent()
    return log.map(({ message }) => message).join('\n')
  }

  /** Fills a built-in pool until this much is usable, or empties it again. */
  const leave = async ({ host }: Side, mib?: number) => {
    await run(host, 'rm -f /srv/local/filler && sync')
    if (mib === undefined) return
    const [capacityBytes = 0, availableBytes = 0] = (await run(host, 'df -B1 --output=size,avail /srv/local | tail -1'))
      .split(/\s+/)
      .map(Number)
    await run(host, `fallocate -l ${usableBytesIn({ capacityBytes, availableBytes }) - mib * MIB} /srv/local/filler`)
  }

  const numbersIn = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, bytes]) => Number(bytes))
  /** Top first. */
  const caches = async (which = '') =>
    numbersIn(await run(here.host, `virsh dumpxml ${which} big`), /<max_size[^>]*>(\d+)/g)
  const cachesAtStart = async () =>
    numbersIn(
      await run(here.host, 'cat /proc/$(cat /run/libvirt/qemu/big.pid)/cmdline'),
      /"cache-size":(\d+)/g,
    ).reverse()

  it('migrates from and to a host of the previous release, and runs during its update', async () => {
    await installRelease(hosts, PREVIOUS)
    await hosts.bootAndJoin(BRAVO)
    await hosts.allOnline()
    const sideOf = async (name: string, host: Container) => {
      const { id } = await hosts.named<Host>('hosts', name)
      return {
        id,
        host,
        poolId: (await hosts.list<Pool>('pools')).find(({ config }) => config.hostId === id)?.id ?? '',
      }
    }
    here = await sideOf(HOST_NAME, hosts.first)
    there = await sideOf(BRAVO.name, hosts.machineOf(BRAVO))
    path = `vms/${await create('big', 256)}`
    await run(here.host, `qemu-img create -f qcow2 ${REFERENCE} 256G && head -c 1M /dev/urandom >/lab/shared/random`)
    await write(`write -s /lab/shared/random 200G ${DATA_MIB}M`)

    await migrate()
    await migrate()
    await done(`${path}/actions/start`)
    await updateFirstHost(hosts)
    await until('it responds', () => hosts.cluster(), often)
    await hosts.allOnline()
    await until('it knows the VM', async () => (await hosts.named<Vm>('vms', 'big')).state.power === 'running', often)
    await migrate({ live: true })
    expect(await cachesAtStart()).toEqual([BASE])
    await done(`${path}/actions/stop`)
  }, 900_000)

  it('stays whole, and leaves nothing behind, when the target service is killed during the copy', async () => {
    // The test talks to the first host, so the other one has to be the target.
    await migrate()
    const { taskId } = await beginMigration({ bandwidthMiBPerSecond: 0.5 })
    const isRelayed = async () => (await run(there.host, 'ss -Htp state established sport = :2383')).includes('socat')
    await until('a relay carries the data', isRelayed, often)
    await run(there.host, 'systemctl kill --signal=KILL --kill-whom=main limiquantixd')
    expect((await taskEnd(hosts.api, taskId, BUSY_MS)).error?.code).toBe('unavailable')
    await until('the copy is deleted', async () => (await filesOn(there)) === '', often)
    await expectContent()
    for (const { host } of [here, there]) expect((await host.sh('pgrep "socat|qemu-(img|nbd)"')).output).toBe('')
  }, 600_000)

  it('migrates from a full pool into one that has no space for a second copy', async () => {
    await leave(here, 0)
    await leave(there, DATA_MIB * 1.5)
    await hosts.allOnline()
    const isOffered = async () => (await hosts.api.get<Pool>(`/api/v1/pools/${there.poolId}`)).state.status === 'online'
    await until('the target is back', isOffered, often)
    expect(await migrate()).not.toMatch(/No direct connection|earlier version/)
  }, 600_000)

  it('is exported with more data than the built-in pools can hold, and imported again', async () => {
    await leave(here)
    // qemu-img would take a minute to read the empty parts of a large VMDK file.
    const small = `vms/${await create('small', 1)}`
    const original = await fileOf('small')
    await run(here.host, `qemu-io -f qcow2 -c 'write -s /lab/shared/random 900M ${DATA_MIB}M' ${original}`)
    for (const side of [here, there]) await leave(side, DATA_MIB / 4)
    const { name } = await hosts.api.get<Pool>(`/api/v1/pools/${here.poolId}`)
    const { error } = await taskEnd(hosts.api, (await post(`${small}/actions/export`)).taskId, BUSY_MS)
    expect(error).toMatchObject({ code: 'no_space', message: expect.stringContaining(`the pool "${name}"`) })

    await done('pools', { name: 'nas', source: (await hosts.startNfs()).source })
    const isShared = ({ state }: Pool) => state.hosts?.filter(({ status }) => status === 'online').length === 2
    nasId = (await until('both use it', async () => (await hosts.list<Pool>('pools')).find(isShared), often)).id
    const accepted = await post(`${small}/actions/export`)
    await taskDone(hosts.api, accepted, BUSY_MS)
    const exported = `/api/v1/exports/${accepted.resourceId}`
    const { bytes } = await hosts.api.call('GET', `${exported}/content`, { timeoutMs: BUSY_MS })
    await hosts.api.call('DELETE', exported)
    expect(bytes.length).toBeLessThan((DATA_MIB + 1) * MIB)
    writeFileSync(join(SHARED, 'small.ova'), bytes)
    const check = `sed -E 's/SHA256.(.*).= (.*)/\\2  \\1/' small.mf | sha256sum -c && qemu-img compare small-disk1.vmdk ${original}`
    await run(here.host, `cd /lab/shared && tar -xf small.ova && ${check}`)

    for (const side of [here, there]) await leave(side)
    const { id } = await hosts.api.post<Upload>('/api/v1/uploads', { name: 'small.ova', sizeBytes: bytes.length })
    await sendBytes(hosts.api, id, bytes)
    await done('vms/actions/import', { uploadId: id, name: 'back', poolId: nasId })
    await run(here.host, `qemu-img compare ${await fileOf('back')} ${original}`)
    await taskDone(hosts.api, await hosts.api.change<Accepted>('DELETE', `/api/v1/${small}`), BUSY_MS)
  }, 600_000)

  it('has subclusters and caches in all layers, through snapshots, migrations, merges and a move', async () => {
    await done(`${path}/snapshots`, { name: 'one' })
    expect(await run(here.host, `qemu-img info ${await fileOf()}`)).toMatch(/extended l2: true/)
    await write('write -P 7 204801M 4k')
    await write('write -z 204802M 8k')
    expect(await migrate()).toContain('layer 2 of 2')

    await done(`${path}/actions/start`)
    expect(await cachesAtStart()).toEqual([OVERLAY, BASE])
    await done(`${path}/snapshots`, { name: 'two', memory: true })
    expect([await caches(), await caches('--inactive')]).toEqual([[OVERLAY, OVERLAY, BASE], []])
    const { items: snapshots } = await hosts.api.get<SnapshotList>(`/api/v1/${path}/snapshots`)
    await done(`${path}/snapshots/${snapshots[1]?.id}/actions/revert`, { discardCurrentState: true })
    expect(await cachesAtStart()).toEqual([OVERLAY, OVERLAY, BASE])
    await migrate({ live: true })
    expect([await cachesAtStart(), await caches('--inactive')]).toEqual([[OVERLAY, OVERLAY, BASE], []])

    for (const { id } of snapshots) {
      const { body } = await hosts.api.ok<Accepted>('DELETE', `/api/v1/${path}/snapshots/${id}`, {})
      await taskDone(hosts.api, body, BUSY_MS)
    }
    await done(`${path}/actions/move-disks`, { poolId: nasId })
    await done(`${path}/disks`, { sizeGiB: 512 })
    expect([await caches(), await caches('--inactive')]).toEqual([[BASE, 2 * BASE], []])
    await done(`${path}/actions/stop`)
    await expectContent()
  }, 900_000)
})
