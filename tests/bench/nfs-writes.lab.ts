import { writeFileSync } from 'node:fs'
import { it } from 'vitest'
import { newId } from '../../mgmt/src/core/lib/id.ts'
import { onKernelHost } from '../kernel/lab/suite.ts'
import { NfsServer } from '../lib/storage-servers.ts'
import { taskDone } from '../lib/tasks.ts'
import type { StageContext } from '../system/context.ts'
import { freePorts } from '../system/machine.ts'
import { poolRequests } from '../system/pool-requests.ts'
import { delayingXfs } from './delaying-xfs.ts'
import { DISK_BYTES, inPairs, type Load, PROXMOX_OPTIONS, runLoad } from './new-writes.ts'
import { type NfsWrites, RESULT, type Requests } from './nfs-writes.ts'

const SLOW_MS = 600_000

/** By NFS operation, from the client's `mountstats`: how many were sent, and the sum of their round trips. */
function requestsIn(mountstats: string): Requests {
  const lines = mountstats.matchAll(/^\s+([A-Z_]+): (\d+)(?: \d+){5} (\d+) /gm)
  return Object.fromEntries(lines.map(([, name, count, ms]) => [name, { count: Number(count), ms: Number(ms) }]))
}

function writesStage(context: StageContext): void {
  it('is measured beside a file with the options of Proxmox VE', async () => {
    await using resources = new AsyncDisposableStack()
    const { root, writingMs } = await delayingXfs(resources)
    const server = await NfsServer.start(root, (await freePorts())[0])
    resources.defer(() => server.stop())
    const { send, done, pool } = poolRequests(context)
    const source = { type: 'nfs', server: `10.0.2.2:${server.port}`, path: '/vms' }
    await done(send('/pools', { name: 'nas', source }))
    const { id: poolId } = await pool('nas')
    const mount = await context.run('findmnt --noheadings --first-only --types nfs4 --output TARGET')
    const qemuImg = (...args: string[]) => context.run(`qemu-img ${args.join(' ')}`, SLOW_MS)

    const volume = async () => {
      const input = { name: newId(), sizeBytes: DISK_BYTES, poolId }
      const accepted = await context.api.post<{ taskId: string; resourceId: string }>('/api/v1/volumes', input)
      await taskDone(context.api, accepted, SLOW_MS)
      return await context.run(`find ${mount} -name '${accepted.resourceId}*.qcow2' -print -quit`)
    }
    const proxmox = async () => {
      const path = `${mount}/${newId()}`
      await qemuImg('create', '-f', 'qcow2', '-o', PROXMOX_OPTIONS, path, String(DISK_BYTES))
      return path
    }
    const compare = (load: Load) => {
      const on = (file: () => Promise<string>) => async () => runLoad({ qemuImg, writingMs }, await file(), load)
      return inPairs(on(volume), on(proxmox))
    }
    const requests = async () => requestsIn(await context.run('cat /proc/self/mountstats'))
    const profile = async () => {
      const path = await volume()
      const before = await requests()
      const { seconds } = await runLoad({ qemuImg, writingMs }, path, 'random')
      return { before, after: await requests(), seconds }
    }
    const [random, sequential] = [await compare('random'), await compare('sequential')]
    const result: NfsWrites = { random, sequential, profile: await profile() }
    writeFileSync(RESULT, JSON.stringify(result))
  })
}

onKernelHost({ title: 'a thin disk in an NFS pool', name: 'bench-nfs', stages: [writesStage] })
