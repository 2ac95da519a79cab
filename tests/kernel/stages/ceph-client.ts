import { readFile } from 'node:fs/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { HostExtensions } from '../../../mgmt/src/host/extensions/extension.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { CephServer } from '../../lib/ceph-server.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { hostPath } from '../../system/changes.ts'
import { type StageContext, TASK_MS } from '../../system/context.ts'
import { guestConsole } from '../../system/guest-console.ts'
import { machineDirectory } from '../../system/machine.ts'
import { cephExtension } from '../lab/suite.ts'

const SUM = /\b([0-9a-f]{64})\b/
const FILL = 'sh dd if=/dev/urandom of=/dev/vda bs=1M count=4 conv=fsync; echo filled'
/** Less than the disk of the cluster has. */
const QUOTA_BYTES = 3 * 2 ** 30
const UPLOAD_MS = 600_000
/** A slow host gives a cluster up to 90 seconds to respond, on a clock that may run at a third of the speed. */
const NOTICED_MS = 360_000
/** A call that waits for the cluster takes longer. */
const CALL_MS = 10_000

/** A cluster that somebody else runs: a guest has its disk there, and does not notice more than a pause when it is away. */
export function cephClientStage(context: StageContext): void {
  describe('a pool of an existing Ceph cluster', () => {
    let server: CephServer
    let pool: Pool
    let vm: Vm
    let serial: ConsoleClient
    let written: string | undefined
    let key = ''
    const done = async (accepted: Promise<{ taskId: string }>) => await taskDone(context.api, await accepted, TASK_MS)
    const programs = async () =>
      (await context.api.get<HostExtensions>(`${await hostPath(context)}/extensions`)).items[0]?.state
    const request = (source: object, secret = key) => ({
      name: 'far',
      key: secret,
      source: { type: 'ceph', monitors: [server.address], user: 'limiquantix', pool: 'vms', ...source },
    })
    const isNow = async (status: string) =>
      (await context.api.get<Pool>(`/api/v1/pools/${pool.id}`)).state.status === status
    const sum = async () => {
      const read = 'sh echo 3 >/proc/sys/vm/drop_caches; head -c 4194304 /dev/vda | sha256sum'
      return (await serial.command(read, SUM, TASK_MS))[1]
    }
    /** What the administrator of that cluster sees in the pool. */
    const inPool = () => server.run('rbd', '--pool', 'vms', 'ls')

    beforeAll(async () => {
      const extension = cephExtension()
      if ((await programs()) === 'missing') {
        const options = { body: await readFile(extension), timeoutMs: UPLOAD_MS }
        await context.api.call('POST', `${await hostPath(context)}/extensions`, options)
      }
      server = await CephServer.start(await machineDirectory('ceph-server'), extension)
      key = server.createPool('vms', 'limiquantix')
    }, 900_000)
    afterAll(async () => {
      serial?.close()
      await server?.stop()
    })

    it('is refused with the reason when something is wrong, and nothing is left of it', async () => {
      const wrongKey = `${key.slice(0, -8)}AAAAAA==`
      for (const [body, reason] of [
        [request({}, wrongKey), 'the key is wrong'],
        [request({ user: 'nobody' }), 'Ceph denied access'],
        [request({ pool: 'none' }), 'no pool with this name'],
        [request({ monitors: ['198.51.100.99'] }), 'Ceph is not responding'],
      ] as const) {
        const refused = await context.api.call('POST', '/api/v1/pools', { body, timeoutMs: TASK_MS })
        expect(refused.body).toMatchObject({ message: expect.stringContaining(reason) })
      }
      expect(await context.run('find /var/lib/ceph ! -type d')).toBe('')
      expect(await programs()).toBe('available')
      expect(inPool()).toBe('')
    }, 900_000)

    it('has the disk of a VM', async () => {
      const made = await context.api.call<{ taskId: string }>('POST', '/api/v1/pools', {
        body: request({}),
        timeoutMs: TASK_MS,
      })
      await done(Promise.resolve(made.body))
      const { items } = await context.api.get<{ items: Pool[] }>('/api/v1/pools')
      const found = items.find(({ name }) => name === 'far')
      expect(found?.state).toMatchObject({ status: 'online', content: ['volumes'] })
      if (found !== undefined) pool = found
      server.run('ceph', 'osd', 'pool', 'set-quota', 'vms', 'max_bytes', String(QUOTA_BYTES))
      const capacity = async () => (await context.api.get<Pool>(`/api/v1/pools/${pool.id}`)).state.capacityBytes
      await until('the quota is the capacity', async () => (await capacity()) === QUOTA_BYTES, { deadlineMs: TASK_MS })
      const { id: cdromImageId } = await context.image('guest-iso')
      const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const, poolId: pool.id }]
      vm = await context.createVm({ name: 'far', memoryMiB: 128, cdromImageId, disks, start: true })
      serial = await guestConsole(context, vm)
      await serial.command(FILL, /\nfilled/, TASK_MS)
      written = await sum()
      expect(inPool().split('\n')).toHaveLength(1)
    }, 900_000)

    it('is offline while the cluster does not respond, and keeps nothing else waiting', async () => {
      server.hang()
      const since = performance.now()
      let slowest = { path: '', ms: 0 }
      const isAway = async () => {
        for (const path of ['vms', 'pools', 'volumes', 'hosts']) {
          const asked = performance.now()
          await context.api.get(`/api/v1/${path}`)
          const ms = Math.round(performance.now() - asked)
          if (ms > slowest.ms) slowest = { path, ms }
        }
        return await isNow('offline')
      }
      await until('the pool is offline', isAway, { deadlineMs: NOTICED_MS, everyMs: 1_000 })
      const noticed = Math.round((performance.now() - since) / 1000)
      console.log(`offline after ${noticed} s, slowest call ${slowest.path} ${slowest.ms} ms`)
      expect(slowest.ms).toBeLessThan(CALL_MS)
    }, 600_000)

    it('is online again with the cluster, and the guest goes on', async () => {
      // The guest waits for the disk, and not for us.
      const writing = serial.command(FILL, /\nfilled/, TASK_MS * 2)
      server.resume()
      await writing
      await until('the pool is online', () => isNow('online'), { deadlineMs: TASK_MS, everyMs: 1_000 })
      const now = await sum()
      expect(now).not.toBe(written)
      serial.close()
      // Nothing of it was only in the memory of the host.
      await context.act(vm.id, 'stop')
      await context.act(vm.id, 'start')
      serial = await guestConsole(context, vm)
      expect(await sum()).toBe(now)
    }, 900_000)

    it('is only disconnected when it is removed', async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
      expect(inPool()).toBe('')
      await done(context.api.change<{ taskId: string }>('DELETE', `/api/v1/pools/${pool.id}`))
      // Another installation can use it now.
      expect(server.run('rados', '--pool', 'vms', 'listomapkeys', 'limiquantix.owner')).toBe('')
      expect(await context.run('find /var/lib/ceph ! -type d')).toBe('')
      expect(await programs()).toBe('available')
    }, 900_000)
  })
}
