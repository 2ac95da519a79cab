import { expect, it } from 'vitest'
import type { Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { taskDone, taskEnd } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { type StageContext, TASK_MS } from './context.ts'
import { poolRequests } from './pool-requests.ts'

const MIB = 2 ** 20

type Accepted = { taskId: string; resourceId: string }

export interface PoolUnderTest {
  name: string
  /** Whether it can reserve the space of a volume. */
  hasThick: boolean
  /** Names of what is stored there, as the tools of that storage list it. */
  stored(): Promise<string> | string
}

/** What every type of pool guarantees, through the API of a booted host. It needs `imagesStage`, and deletes its volumes. */
export function poolContract(context: StageContext, { name, hasThick, stored }: PoolUnderTest): void {
  const { pool, send } = poolRequests(context)
  const path = (id: string) => `/api/v1/volumes/${id}`
  const volume = (id: string) => context.api.get<Volume>(path(id))
  const done = async (request: Promise<Accepted>) => {
    const accepted = await request
    await taskDone(context.api, accepted, TASK_MS)
    return accepted.resourceId
  }
  const create = async (body: object) =>
    await done(context.api.post('/api/v1/volumes', { poolId: (await pool(name)).id, ...body }))
  const move = async (id: string, to: string) =>
    await context.api.post<Accepted>(`${path(id)}/actions/move`, { poolId: (await pool(to)).id })
  const remove = (id: string) => done(context.api.change('DELETE', path(id))).then(context.emptyBin)
  let first = ''

  it('has a volume from an image, which keeps its content when it is grown, cloned and moved away', async () => {
    const image = await context.image('guest-disk')
    first = await create({ name: `${name}-first`, sizeBytes: 256 * MIB, imageId: image.id })
    expect(await stored()).toContain(first)
    await context.api.change('PATCH', path(first), { sizeBytes: 320 * MIB })
    expect((await pool(name)).state.provisionedBytes).toBeGreaterThanOrEqual(320 * MIB)
    const clone = await done(context.api.post(`${path(first)}/actions/clone`, { name: `${name}-clone` }))
    expect(await stored()).toContain(clone)
    await done(move(clone, 'local'))
    expect(await stored()).not.toContain(clone)
    const [file] = (await volume(clone)).state.files
    await context.run(`qemu-img compare ${file} /srv/local/images/${image.id}.img`, TASK_MS)
    expect(await context.run(`qemu-img info ${file}`)).toContain('virtual size: 320 MiB')
    await remove(clone)
    expect((await pool(name)).state.growthProblem).toBeUndefined()
  }, 900_000)

  it('keeps nothing of a move that is cancelled', async () => {
    const { id: imageId } = await context.image('guest-disk')
    const body = { name: `${name}-stays`, sizeBytes: 256 * MIB, imageId, poolId: (await pool('local')).id }
    const id = await create(body)
    const { taskId } = await move(id, name)
    await context.api.post(`/api/v1/tasks/${taskId}/actions/cancel`)
    expect((await taskEnd(context.api, taskId)).status).toBe('cancelled')
    expect((await volume(id)).config.poolId).toBe(body.poolId)
    await until('the copy is deleted', async () => !(await stored()).includes(id), { deadlineMs: TASK_MS })
    await remove(id)
  }, 600_000)

  it(hasThick ? 'reserves the space of a thick volume' : 'refuses a thick volume', async () => {
    const body = { name: `${name}-thick`, sizeBytes: 32 * MIB, provisioning: 'thick' }
    if (!hasThick) return await expect(create(body)).rejects.toThrow('supports only thin volumes')
    const id = await create(body)
    // The response does not wait for a slow pool, and reports no space then.
    const allocated = async () => (await volume(id)).state.allocatedBytes
    await expect.poll(allocated, { timeout: TASK_MS, interval: 1_000 }).toBeGreaterThanOrEqual(32 * MIB)
    await remove(id)
  }, 300_000)

  it('takes nothing new during maintenance, and is not removed while it has a volume', async () => {
    const { id: poolId } = await pool(name)
    const change = (maintenance: boolean) => context.api.change('PATCH', `/api/v1/pools/${poolId}`, { maintenance })
    await change(true)
    const refused = await send('/volumes', { name: `${name}-new`, sizeBytes: MIB, poolId })
    await change(false)
    expect(refused.body).toMatchObject({ message: expect.stringContaining('maintenance mode') })
    await expect(context.api.change('DELETE', `/api/v1/pools/${poolId}`)).rejects.toThrow(`${name}-first`)
    await remove(first)
    expect(await stored()).not.toContain(first)
  }, 300_000)
}
