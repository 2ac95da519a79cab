import { expect, it } from 'vitest'
import type { PoolFencing } from '../../../mgmt/src/cluster/failover/storage/storage-fencing.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { until } from '../../lib/wait.ts'
import { BackupRequests } from '../../system/backup-requests.ts'
import { HOST_NAME, StageContext } from '../../system/context.ts'
import { ProtectedVms, processOf } from '../../system/protected-vms.ts'
import { BRAVO, BUSY_MS } from '../../system/three-hosts.ts'
import { hasMark, MarkingGuest } from './marking-guest.ts'
import type { KernelHosts } from './suite.ts'

export const patiently = { deadlineMs: BUSY_MS, everyMs: 3_000 }

/** A protected guest in the shared pool `name` of the first host and bravo, and the cases that all encrypted ones pass. */
export function guestInSharedPool(hosts: KernelHosts, name: string) {
  const vms = new ProtectedVms(hosts)
  let guest: MarkingGuest
  const on = (hostName: string) =>
    Object.assign(new StageContext(), { api: hosts.api, machine: vms.machineOf(hostName), taskMs: BUSY_MS })
  const run = async (path: string, body?: object) =>
    await hosts.longTaskDone(await hosts.api.post(`/api/v1/${path}`, body), 2 * BUSY_MS)
  const pool = () => hosts.named<Pool>('pools', name)
  const untilShared = () => {
    const isShared = async () => (await pool()).state.hosts?.filter(({ status }) => status === 'online').length === 2
    return until('both hosts use the pool', isShared, patiently)
  }
  const untilOn = (hostName: string) =>
    until(`it runs on ${hostName}`, async () => (await processOf(vms.machineOf(hostName), guest.vm)) !== '', patiently)
  const moveToBravo = async () => {
    await hosts.allOnline()
    await untilShared()
    await vms.moveTo(guest.vm, BRAVO.name)
    await guest.mark(on(BRAVO.name))
  }

  return {
    on,
    run,
    pool,
    untilShared,
    untilOn,
    moveToBravo,
    guest: () => guest,

    starts: () =>
      it('holds a protected guest, through a snapshot, a backup and a live migration', async () => {
        await untilShared()
        const { id, state } = await pool()
        expect(state.encrypted).toBe(true)
        const context = on(HOST_NAME)
        guest = await MarkingGuest.start(context, 'guest', id)
        await run(`vms/${guest.vm.id}/snapshots`, { name: 'before' })
        await guest.mark(context)
        const backups = new BackupRequests(context)
        await backups.addTarget()
        const backup = await backups.backUp(guest.vm.id)
        const disk = `/disk-${guest.vm.config.disks[0]?.id.slice(-8)}.raw`
        expect(await backups.restic(`dump ${backup.id} ${disk} | tr -cd B | wc -c`)).toMatch(/^655\d\d$/)
        await hosts.api.call('PUT', `/api/v1/pools/${id}/fencing`, { body: { enabled: true } })
        await hosts.api.change('PATCH', '/api/v1/cluster/high-availability', { enabled: true })
        await moveToBravo()
        await guest.expectData(on(BRAVO.name))
      }),

    failsOver: () =>
      it('has the guest restarted when its host loses power', async () => {
        const canFence = async () =>
          (await hosts.list<PoolFencing>('cluster/storage-fencing')).every(each =>
            each.hosts.every(host => !host.problem),
          )
        await until('both hosts can be fenced', canFence, patiently)
        await hosts.machineOf(BRAVO).off()
        await untilOn(HOST_NAME)
        await guest.expectData(on(HOST_NAME))
        await hosts.boot(BRAVO)
        await untilShared()
      }),

    returns: () =>
      it('is unlocked, and runs the guest again, after a power cut of all hosts', async () => {
        await vms.untilProtected(guest.vm, HOST_NAME)
        await guest.mark(on(HOST_NAME))
        await hosts.cutPower()
        await untilShared()
        const runningOn = async () => {
          for (const hostName of [HOST_NAME, BRAVO.name])
            if (await processOf(vms.machineOf(hostName), guest.vm)) return hostName
          return false
        }
        await guest.expectData(on(await until('it runs', runningOn, patiently)))
      }),

    /** `plain` lists the devices of the first host on which the mark has to be found. */
    hidesData: (files: () => string[], plain: string) =>
      it('has the mark of the guest on no raw disk', async () => {
        await on(HOST_NAME).run(`head -q -c 1G ${plain} | grep -q -a -z -F ${'A'.repeat(512)}`, BUSY_MS)
        expect(files().map(hasMark)).toEqual(files().map(() => false))
      }),
  }
}
