import { beforeAll, describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { HostStorageAdapters } from '../../../mgmt/src/storage/adapters/adapter.schema.ts'
import type { HostDisk } from '../../../mgmt/src/storage/disks/disk.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import type { StageContext } from '../context.ts'
import { blankDisk } from '../disks.ts'
import { emulated } from '../emulated-machine.ts'
import { machineDirectory } from '../machine.ts'
import { poolRequests } from '../pool-requests.ts'
import { BUSY_MS, soon } from '../three-hosts.ts'

const WWN = '5000c50000000001'
const GIB = 2 ** 30

/** Two SAS adapters with a path each to the same disk, and a disk that only the first has. */
export async function sasDevices(): Promise<string[]> {
  const directory = await machineDirectory('sas')
  const drive = async (name: string) => {
    const file = await blankDisk(directory, 4096, `${name}.raw`)
    return ['-blockdev', `driver=raw,node-name=${name},file.driver=file,file.filename=${file}`]
  }
  const path = (number: number) => [
    ...['-device', `mptsas1068,id=sas${number},sas_address=0x500605b00000000${number}`],
    ...['-device', `scsi-hd,bus=sas${number}.0,drive=dual,share-rw=on,serial=DUAL,wwn=0x${WWN}`],
  ]
  const single = ['-device', 'scsi-hd,bus=sas1.0,drive=single,serial=SINGLE,wwn=0x5000c50000000002']
  return [...(await drive('dual')), ...(await drive('single')), ...path(1), ...path(2), ...single]
}

/** The host has `sasDevices`. */
export function multipathStage(context: StageContext): void {
  describe('a SAS disk with two paths', () => {
    let host: string
    const sh = (command: string) => context.run(command, BUSY_MS)
    const { itemsOf, ...pools } = poolRequests(context)
    const run = async (path: string, body?: object) =>
      await taskDone(context.api, await context.api.post(`/api/v1/${path}`, body), BUSY_MS)
    const read = () => context.api.get<HostStorageAdapters>(`/api/v1/${host}/storage-adapters`)
    const joined = async () => (await read()).disks.find(({ multipath }) => multipath)
    const pool = () => pools.pool('sas')
    const activePaths = async () => (await sh(`dmsetup status 3${WWN}`)).match(/ \d+:\d+ A /g)?.length

    beforeAll(async () => {
      host = `hosts/${(await itemsOf<Host>('/hosts'))[0]?.id}`
      // The driver of the only SAS adapter that QEMU has lacks the attribute by which multipath recognises SAS.
      const admitted = 'blacklist_exceptions {\\n protocol "scsi:unspec"\\n}\\n'
      await sh(
        `mkdir -p /etc/multipath/conf.d && printf '${admitted}' >/etc/multipath/conf.d/test.conf && multipathd reconfigure`,
      )
    }, 600_000)

    it('is one disk, and a disk with one path is left alone', async () => {
      await until('its paths are joined', joined, { ...soon, deadlineMs: 120_000 })
      const { adapters, disks } = await read()
      console.log(JSON.stringify(adapters))
      expect(adapters).toMatchObject([1, 2].map(() => ({ type: 'sas', driver: 'mptsas' })))
      expect(disks.map(({ multipath, paths }) => [multipath, paths.length]).sort()).toEqual([
        [false, 1],
        [true, 2],
      ])
      const listed = (await itemsOf<HostDisk>(`/${host}/disks`)).filter(({ path }) => path.includes(WWN))
      expect(listed).toHaveLength(1)
      await run('pools', { name: 'sas', source: { type: 'shared-disk', disk: listed[0]?.id } })
    }, 900_000)

    it('is written to without either path, which a rescan finds again', async () => {
      const { id: poolId } = await pool()
      for (const { adapter, device } of (await joined())?.paths ?? expect.fail('no paths')) {
        await sh(`echo 1 >${device.replace('/dev', '/sys/block')}/device/delete`)
        expect((await joined())?.paths).toHaveLength(1)
        await run('volumes', { name: `without-${adapter}`, poolId, sizeBytes: 64 * 2 ** 20 })
        await run(`${host}/storage-adapters/actions/rescan`)
        await until('both paths are in use', async () => (await activePaths()) === 2, { ...soon, deadlineMs: 120_000 })
      }
    }, 1_200_000)

    it('grows without a reboot', async () => {
      await pool()
      await emulated(context.machine).appliance.monitor('block_resize', { 'node-name': 'dual', size: 6 * GIB })
      await run(`${host}/storage-adapters/actions/rescan`)
      await until('the pool is larger', async () => ((await pool()).state.capacityBytes ?? 0) > 5 * GIB, {
        ...soon,
        deadlineMs: 180_000,
      })
    }, 900_000)
  })
}
