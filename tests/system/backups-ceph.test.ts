import { readFile } from 'node:fs/promises'
import { afterAll, beforeAll, describe } from 'vitest'
import { ensureExtension } from '../../image/extensions.ts'
import { CephServer } from '../lib/ceph-server.ts'
import { type Accepted, BackupRequests } from './backup-requests.ts'
import { hostPath } from './changes.ts'
import type { StageContext } from './context.ts'
import { machineDirectory } from './machine.ts'
import { backupPoolsStage } from './stages/backup-pools.ts'
import { onSavedHost } from './suite.ts'

const SLOW_MS = 900_000

function cephBackupsStage(context: StageContext): void {
  const backups = new BackupRequests(context)
  context.taskMs = SLOW_MS
  const post = (path: string, body: object) => context.api.call<Accepted>('POST', path, { body, timeoutMs: SLOW_MS })
  let server: CephServer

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
      return (await backups.done((await post('/api/v1/pools', { name: 'ceph', key, source })).body)).id
    },
    list: async () => server.run('rbd', '--pool', 'vms', 'ls', '--long'),
  })
}

describe.runIf(process.env.FULL === '1')('with a pool of an existing Ceph cluster', () => {
  onSavedHost({ title: 'a host with backups', name: 'backups-ceph', stages: [cephBackupsStage] })
})
