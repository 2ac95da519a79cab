import { expect, it } from 'vitest'
import { notFound } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { testVms } from '../../testing/vms.ts'

/** A host whose images all have to be copied from another one, which takes until `arrive` is called. */
async function setUp() {
  const here = new Set<string>()
  const copies = new Map<string, PromiseWithResolvers<void>>()
  const copyOf = (id: string) => {
    const copy = copies.get(id) ?? Promise.withResolvers<void>()
    copies.set(id, copy)
    return copy
  }
  const t = await testVms({
    wrapStorage: storage => ({
      ...storage,
      describeImage: async id => ({ name: id, kind: 'iso', virtualSizeBytes: 0 }),
      async bringImage(id) {
        if (!here.has(id)) await copyOf(id).promise
        return id
      },
      async imageForVm(id) {
        if (!here.has(id)) throw notFound('image', id)
        return { name: id, path: `/images/${id}`, kind: 'iso', virtualSizeBytes: 0 }
      },
    }),
  })
  const id = await t.make({ start: true })
  const config = () => t.service.get(id).vm.config
  return {
    t,
    id,
    config,
    update: (change: object) => t.service.update(id, change, t.service.get(id).revision),
    async arrive(imageId: string) {
      here.add(imageId)
      copyOf(imageId).resolve()
    },
    [Symbol.asyncDispose]: () => t[Symbol.asyncDispose](),
  }
}
const taskOf = ({ task }: { task?: { id: string } }) => task?.id ?? expect.fail('no task')

it('an ISO of another host is inserted when it is copied, and the VM can be changed until then', async () => {
  await using s = await setUp()
  const cdromImageId = newId()
  const taskId = taskOf(await s.update({ cdromImageId, description: 'at once' }))
  expect(s.config()).toMatchObject({ cdromImageId: null, description: 'at once' })
  const shutdown = await s.t.ended(s.t.service.power(s.id, 'stop', { name: 'admin' }))
  expect(shutdown.error).toBeNull()
  await s.arrive(cdromImageId)
  expect(await s.t.core.tasks.wait(taskId)).toMatchObject({ error: null })
  expect(s.config().cdromImageId).toBe(cdromImageId)
})

it('the last choice counts, whichever image arrives first', async () => {
  await using s = await setUp()
  const [first, second] = [newId(), newId()]
  const one = taskOf(await s.update({ cdromImageId: first }))
  const two = taskOf(await s.update({ cdromImageId: second }))
  await s.arrive(second)
  await s.t.core.tasks.wait(two)
  await s.arrive(first)
  expect((await s.t.core.tasks.wait(one)).log.at(-1)?.message).toBe('Another medium was chosen in the meantime')
  expect(s.config().cdromImageId).toBe(second)

  const third = newId()
  const late = taskOf(await s.update({ cdromImageId: third }))
  await s.update({ cdromImageId: null })
  await s.arrive(third)
  await s.t.core.tasks.wait(late)
  expect(s.config().cdromImageId).toBeNull()
})

it('nothing changes when the VM is deleted before the image arrives', async () => {
  await using s = await setUp()
  const imageId = newId()
  const taskId = taskOf(await s.update({ driversImageId: imageId }))
  await s.t.ended(s.t.service.power(s.id, 'stop', { name: 'admin' }))
  await s.t.ended(s.t.service.remove(s.id, true, { name: 'admin' }))
  await s.arrive(imageId)
  expect((await s.t.core.tasks.wait(taskId)).error).toMatchObject({ code: 'not_found' })
  expect(s.t.service.list()).toEqual([])
})
