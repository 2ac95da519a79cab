import { readFile } from 'node:fs/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ensureExtension } from '../../image/extensions.ts'
import { CephServer } from '../lib/ceph-server.ts'
import { type Accepted, BackupRequests } from './backup-requests.ts'
import { hostPath } from './changes.ts'
import type { StageContext } from './context.ts'
import { machineDirectory } from './machine.ts'
import { ModelledVm } from './modelled-vm.ts'
import { backupPoolsStage } from './stages/backup-pools.ts'
import { onSlowedHost } from './suite.ts'

const SLOW_MS = 900_000

function cephBackupsStage(context: StageContext): void {
  const backups = new BackupRequests(context)
  context.taskMs = SLOW_MS
  const post = (path: string, body: object) => context.api.call<Accepted>('POST', path, { body, timeoutMs: SLOW_MS })
  let server: CephServer
  let poolId: string

  beforeAll(async () => {
    const extension = await ensureExtension()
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
}

describe.runIf(process.env.FULL === '1')('with a pool of an existing Ceph cluster', () => {
  onSlowedHost({ title: 'a host with backups', name: 'backups-ceph', stages: [cephBackupsStage] })
})
