import { readFile } from 'node:fs/promises'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { CephServer } from '../lib/ceph-server.ts'
import { type Accepted, BackupRequests } from '../system/backup-requests.ts'
import { hostPath } from '../system/changes.ts'
import type { StageContext } from '../system/context.ts'
import { machineDirectory } from '../system/machine.ts'
import { ModelledVm } from '../system/modelled-vm.ts'
import { backupPoolsStage } from '../system/stages/backup-pools.ts'
import { cephExtension, onKernelHost } from './lab/suite.ts'
import { replicaStage, waveStage } from './stages/arrivals.ts'

const SLOW_MS = 900_000

function cephBackupsStage(context: StageContext): void {
  const backups = new BackupRequests(context)
  context.taskMs = SLOW_MS
  const post = (path: string, body: object) => context.api.call<Accepted>('POST', path, { body, timeoutMs: SLOW_MS })
  let server: CephServer
  let poolId: string

  beforeAll(async () => {
    const extension = cephExtension()
    server = await CephServer.start(await machineDirectory('backups-ceph-server'), extension)
    await post(`${await hostPath(context)}/extensions`, await readFile(extension))
    await backups.addTarget()
  }, 2 * SLOW_MS)
  afterAll(() => server?.stop())

  backupPoolsStage(backups, {
    async create() {
      const key = server.createPool('vms', 'limiquantix')
      const source = { type: 'ceph', monitors: [server.address], user: 'limiquantix', pool: 'vms' }
      poolId = (await backups.done((await post('/api/v1/pools', { name: 'ceph', key, source })).body)).id
      return poolId
    },
    list: async () => server.run('rbd', '--pool', 'vms', 'ls', '--long'),
  })

  it('tracks a linked clone across a start and a stop', { timeout: SLOW_MS }, async () => {
    const source = await ModelledVm.create(backups, [poolId], { name: 'source' })
    await source.writeElsewhere()
    const clone = await source.linkedClone('linked')
    expect((await clone.backUp()).read).toBe('all')
    await clone.power(true)
    await clone.writeElsewhere()
    await clone.power(false)
    expect((await clone.backUp()).read).toBe('the changed')
  })

  replicaStage(context, 'local', 'ceph')
  replicaStage(context, 'ceph', 'local')
  waveStage(context, 'ceph')
}

onKernelHost({
  title: 'a host with a pool of an existing Ceph cluster',
  name: 'backups-ceph',
  stages: [cephBackupsStage],
})
