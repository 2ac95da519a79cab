import { readFile } from 'node:fs/promises'
import { afterAll, describe, expect, it } from 'vitest'
import { ensureExtension } from '../../../image/extensions.ts'
import type { HostExtensions } from '../../../mgmt/src/host/extensions/extension.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { REFRESHED, scraped } from '../../lib/scrape.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { hostPath } from '../changes.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { goBack, updateTo } from '../host-update.ts'
import { plugDisk, unplugDisk } from '../plugged-disk.ts'
import { GOOD, makeBundleWithCeph, smallBundle } from '../update.images.ts'

const DISK = 'ceph-update-disk'
const CREATE_MS = 900_000
const UPLOAD_MS = 600_000

/** A host with a Ceph pool gets another version, which brings its own programs of Ceph, and goes back. */
export function cephUpdateStage(context: StageContext): void {
  describe('a Ceph pool', () => {
    let pool: Pool
    let written = ''
    /** An image in the pool, and how Ceph's own tool reaches it: with the programs that the host has now. */
    const image = () => `limiquantix-${pool.id.slice(-12)}/test`
    const access = () => `--no-progress --conf /var/lib/ceph/clients/${pool.id}.conf --id limiquantix`
    const sum = () => context.run(`rbd export ${image()} - ${access()} | sha256sum`, TASK_MS)
    const expectThere = async () => {
      const isOnline = async () => (await context.api.get<Pool>(`/api/v1/pools/${pool.id}`)).state.status === 'online'
      await until('the pool is online again', isOnline, { deadlineMs: CREATE_MS, everyMs: 3_000 })
      const { items } = await context.api.get<HostExtensions>(`${await hostPath(context)}/extensions`)
      expect(items[0]?.state).toBe('active')
      expect(await sum()).toBe(written)
    }

    afterAll(() => unplugDisk(context, DISK))

    it('is created on a disk, and something is written to it', async () => {
      const options = { body: await readFile(await ensureExtension()), timeoutMs: UPLOAD_MS }
      expect((await context.api.call('POST', `${await hostPath(context)}/extensions`, options)).status).toBe(200)
      const { id } = await plugDisk(context, DISK, 4096)
      const source = { type: 'ceph', disks: [id], copies: 1 }
      const made = await context.api.post<{ taskId: string }>('/api/v1/pools', { name: 'ceph', source })
      await taskDone(context.api, made, CREATE_MS)
      const { items } = await context.api.get<{ items: Pool[] }>('/api/v1/pools')
      const found = items.find(({ name }) => name === 'ceph')
      if (found === undefined) throw new Error('the pool is missing')
      pool = found
      await context.run('head -c 8388608 /dev/urandom >/run/test')
      await context.run(`rbd import /run/test ${image()} ${access()}`, TASK_MS)
      written = await context.run('sha256sum </run/test')
    }, 2_400_000)

    it('has metrics of its health and replication', async () => {
      const metric = (name: string) => expect.poll(() => scraped(context.api, `ceph_${name}`), REFRESHED)
      await metric('replicated_ratio').toBe(1)
      await metric('health').toBe(0)
    }, 600_000)

    it('keeps its host from an update without the programs of Ceph', async () => {
      const path = `${await hostPath(context)}/update`
      const body = await smallBundle({})
      expect((await context.api.call('POST', `${path}/bundle`, { body })).status).toBe(200)
      const refused = await context.api.call('POST', `${path}/actions/install`, { body: {} })
      expect(refused.body).toMatchObject({ message: expect.stringContaining('does not contain the Ceph extension') })
      expect((await context.api.call('DELETE', `${path}/bundle`)).status).toBe(204)
    }, 300_000)

    it('is there again after an update, and after the way back', async () => {
      const shipped = await context.run('. /usr/lib/os-release && echo $IMAGE_VERSION')
      await context.visitor.page.goto('about:blank')
      await updateTo(context, GOOD, await makeBundleWithCeph())
      await expectThere()
      await goBack(context, shipped)
      await expectThere()
    }, 3_600_000)
  })
}
