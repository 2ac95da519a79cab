import { globSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import type { Metrics } from '../../mgmt/src/core/api/common.schema.ts'
import { NfsServer } from '../lib/storage-servers.ts'
import { taskEnd } from '../lib/tasks.ts'
import { PASSWORD, type StageContext } from '../system/context.ts'
import { keepsCounting, startCountingGuest } from '../system/counting-guest.ts'
import { freePorts, machineDirectory } from '../system/machine.ts'
import { poolRequests } from '../system/pool-requests.ts'
import { kernelHost } from './lab/kernel-host.ts'
import { MarkingGuest } from './lab/marking-guest.ts'
import { onKernelHost } from './lab/suite.ts'
import { replicaStage, waveStage } from './stages/arrivals.ts'

const GIB = 2 ** 30
const SLOW_MS = 600_000
/** A test that ends sooner has not met the grace period. */
const GRACE_MS = 75_000

function nfsStage(context: StageContext): void {
  context.taskMs = SLOW_MS
  const { send, done, until: untilPool } = poolRequests(context)
  let server: NfsServer
  let directory: string
  let guest: MarkingGuest
  afterAll(() => server?.stop())

  describe('an NFS server', () => {
    it('holds the disks of guests', async () => {
      directory = await machineDirectory('nfs-server')
      server = await NfsServer.start(directory, (await freePorts())[0])
      await done(
        send('/pools', { name: 'nas', source: { type: 'nfs', server: `10.0.2.2:${server.port}`, path: '/vms' } }),
      )
      guest = await MarkingGuest.start(context, 'guest', 'nas')
    })

    it('has long files for thin disks, and keeps their holes', async () => {
      await done(send('/volumes', { name: 'thin', sizeBytes: 100 * GIB, poolId: 'nas' }))
      const files = globSync(join(directory, '**/volumes/*.qcow2')).map(path => statSync(path))
      expect(files.find(({ size }) => size > 100 * GIB)?.blocks).toBeLessThan(2 ** 22 / 512)
      expect(globSync(join(directory, '**/.limiquantix-holes-*'))).toEqual([])
    })

    it('affects no VM of another pool while it is silent, even when one of its own is stopped', async () => {
      const near = await startCountingGuest(context, 'near', { ticks: 9 })
      await startCountingGuest(context, 'stopped', { poolId: 'nas', ticks: 9 })
      server.hang()
      await untilPool('nas', 'is offline', ({ status }) => status === 'offline')
      const stop = await context.api.post<{ taskId: string }>('/api/v1/vms/stopped/actions/stop')
      // libvirt waits 40 s for QEMU to end, and the service 60 s for libvirt.
      const end = Date.now() / 1000 + 120
      const powers = new Set<string>()
      const lastSample = async () => {
        powers.add((await context.vm('near')).state.power)
        const { timestamps, series } = await context.api.get<Metrics>('/api/v1/vms/near/metrics?seconds=300')
        return timestamps.findLast((_, at) => series.diskWriteBytesPerSecond?.[at] != null) ?? 0
      }
      await expect.poll(lastSample, { interval: 3_000 }).toBeGreaterThan(end)
      expect([...powers]).toEqual(['running'])
      for (const action of ['pause', 'resume']) await context.act('near', action)
      await keepsCounting(context, near)
      server.resume()
      await taskEnd(context.api, stop.taskId, SLOW_MS)
      await context.expectPower(await context.vm('stopped'), 'off')
      await context.act('near', 'stop')
      await guest.expectData(context)
    })

    it('keeps its guest running through a restart', async () => {
      await guest.mark(context)
      await server.stop()
      server = await NfsServer.restart(directory, server.port)
      await guest.mark(context)
      await guest.expectData(context)
    })

    it('has the guest started after its grace period, when both have lost power', async () => {
      await context.api.change('PATCH', `/api/v1/vms/${guest.vm.id}`, { autostart: true })
      const host = kernelHost(context.machine)
      await Promise.all([host.off(), server.stop()])
      await host.boot()
      await context.api.login(PASSWORD)
      server = await NfsServer.restart(directory, server.port)
      const restartedAt = performance.now()
      await context.expectPower(guest.vm, 'running', SLOW_MS)
      const waitedMs = performance.now() - restartedAt
      await guest.expectData(context)
      await context.act(guest.vm.id, 'stop')
      expect(waitedMs).toBeGreaterThan(GRACE_MS)
    })
  })

  replicaStage(context, 'local', 'nas')
  waveStage(context, 'nas', { startsAtOnce: true })
}

onKernelHost({ title: 'a host with an NFS pool', name: 'nfs', stages: [nfsStage] })
