import { describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { VOID_AFTER_MS, WAIT_MS } from '../../mgmt/src/storage/types/shared-disk/shared-disk.lock.ts'
import type { ApiClient } from '../lib/api.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME } from '../system/context.ts'
import { iscsiDisks } from '../system/iscsi-disks.ts'
import { STUCK_LVM_COMMAND } from '../system/pool-requests.ts'
import { ProtectedVms, processOf } from '../system/protected-vms.ts'
import { BRAVO, BUSY_MS } from '../system/three-hosts.ts'
import { onKernelHosts } from './lab/suite.ts'

/** Each request takes time from the hosts. */
const soon = { deadlineMs: BUSY_MS, everyMs: 4_000 }

onKernelHosts(
  'two hosts with a shared disk',
  { name: 'shared-disk-lock', others: [BRAVO], guestCpuPercent: 35 },
  hosts => {
    const vms = new ProtectedVms(hosts)
    const connectDisk = iscsiDisks(hosts)
    let vm: Vm
    /** By the clock of the first host, shortly before bravo takes the lock. */
    let lockedAt: number

    const sh = async (command: string) => {
      const { code, output } = await hosts.first.sh(command, BUSY_MS)
      expect(code, output).toBe(0)
      return output.trim()
    }
    const uptimeMs = async () => Number.parseFloat(await sh('cat /proc/uptime')) * 1000
    const run = async (path: string, body?: object, api = hosts.api) => {
      // A busy host drops requests.
      const send = () => api.post<{ taskId: string }>(`/api/v1/${path}`, body)
      await hosts.longTaskDone(await until(`${path} is accepted`, send, soon), BUSY_MS)
    }
    const pool = () => hosts.named<Pool>('pools', 'san')
    const untilShared = () => {
      const isShared = async () => (await pool()).state.hosts?.filter(({ status }) => status === 'online').length === 2
      return until('both hosts use the pool', isShared, soon)
    }
    const createVolume = async (name: string, api?: ApiClient) =>
      await run('volumes', { name, poolId: (await pool()).id, sizeBytes: 64 * 2 ** 20 }, api)
    const tagsOfDisk = () => sh(`lvm lvs --noheadings -o lv_tags --select lv_name=~${vm.config.disks[0]?.volumeId}`)

    describe('of which one loses power while it holds the lock', { timeout: 3_600_000 }, () => {
      it('have a protected VM', async () => {
        await hosts.joinNew(BRAVO)
        await run('pools', { name: 'san', source: { type: 'shared-disk', disk: await connectDisk('locked', 4096) } })
        await untilShared()

        const [hostId, disks] = [await vms.hostId(BRAVO.name), [{ sizeGiB: 1, poolId: (await pool()).id }]]
        await run('vms', { name: 'survivor', hostId, memoryMiB: 64, firmware: 'bios', disks, nics: [] })
        vm = await hosts.named<Vm>('vms', 'survivor')
        await run(`vms/${vm.id}/actions/start`)
        await hosts.api.change('PATCH', '/api/v1/cluster/high-availability', { enabled: true })
        await vms.untilProtected(vm, BRAVO.name)
      })

      it('restart the VM without waiting for the lock', async () => {
        const [bravo, api] = [hosts.machineOf(BRAVO), await hosts.loggedIn(BRAVO)]
        lockedAt = await uptimeMs()
        expect((await bravo.sh(STUCK_LVM_COMMAND, BUSY_MS)).code).toBe(0)
        await createVolume('before', api)
        await bravo.off()
        const runsOnFirst = async () => {
          const { power, hostName } = await vms.stateOf(vm)
          return power === 'running' && hostName === HOST_NAME
        }
        await until('it runs on the other host', runsOnFirst, { ...soon, deadlineMs: 2 * BUSY_MS })
        expect(await processOf(hosts.first, vm)).not.toBe('')
        expect(await tagsOfDisk()).toContain(await vms.hostId(BRAVO.name))
        // Without a guest, its firmware keeps the only processor busy.
        await run(`vms/${vm.id}/actions/stop`)
      })

      it('refuse changes without waiting for the lock, and say for how long', async () => {
        const askedAt = await uptimeMs()
        await expect(createVolume('meanwhile')).rejects.toThrow('was fenced, so the lock expires within 10 minutes')
        expect((await uptimeMs()) - askedAt).toBeLessThan(WAIT_MS)
      })

      it('accept changes once the lock has expired', async () => {
        const hostId = await vms.hostId(HOST_NAME)
        const wait = { deadlineMs: VOID_AFTER_MS + BUSY_MS, everyMs: 30_000 }
        await until('the disk names its new host', async () => (await tagsOfDisk()).includes(hostId), wait)
        const lockedMs = (await uptimeMs()) - lockedAt
        console.log(`the disk was locked for at most ${Math.round(lockedMs / 1000)} s`)
        expect(lockedMs).toBeGreaterThan(VOID_AFTER_MS)
        await createVolume('afterwards')
      })

      it('share an intact volume group when the host is back', async () => {
        await hosts.boot(BRAVO)
        await hosts.allOnline()
        await untilShared()
        await createVolume('returned', await hosts.loggedIn(BRAVO))
        expect(await tagsOfDisk()).not.toContain(await vms.hostId(BRAVO.name))
        await sh('lvm vgck')
        // The VM's disk and three volumes: the refused one has left nothing behind.
        const names = await sh('lvm lvs --noheadings -o lv_name --select lv_name=~qcow2 2>/dev/null')
        expect(names.split(/\s+/)).toHaveLength(4)
      })
    })
  },
)
