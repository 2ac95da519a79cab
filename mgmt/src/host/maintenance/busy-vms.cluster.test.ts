import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Deps } from '../../deps.ts'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'

let t: Awaited<ReturnType<typeof clusterWithPool>>
let tasks: Deps['core']['tasks']
const ENTER = '/hosts/alpha/actions/enter-maintenance?moveVms=true'

beforeAll(async () => {
  t = await clusterWithPool(['alpha', 'bravo'])
  tasks = t.hosts[0]?.deps.core.tasks ?? expect.fail('there is no host')
}, 120_000)
afterAll(() => t.close())

const running = async (name: string) => ({ kind: 'vms', name, id: await t.vm(name, { hostId: 'alpha', start: true }) })
const logOf = (taskId: string) => tasks.get(taskId).log.map(({ message }) => message)

test('an evacuation waits for tasks, edits and holds, and then live migrates their VMs', async () => {
  const vms = [await running('task'), await running('edit'), await running('hold'), await running('idle')] as const
  const ended = Promise.withResolvers<void>()
  const hold = { operation: 'it is being imported', allows: ['background'] }
  const spec = { kind: 'volume.move', title: 'Move a disk', requestor: 'admin', cancellable: false }
  await tasks.start({ ...spec, targets: [vms[0]] }, () => ended.promise)
  const editing = tasks.edit(vms[1], 'it is being changed', () => ended.promise)
  tasks.setHold(vms[2].id, hold, true)

  const { taskId } = (await t.send('POST', ENTER)).body
  const lines = [
    'Waiting for "task": the task "Move a disk" is running',
    'Waiting for "edit": it is being changed',
    'Waiting for "hold": it is being imported',
    '"idle" is now running on bravo',
  ]
  try {
    await expect.poll(() => logOf(taskId), SOON).toEqual(expect.arrayContaining(lines))
  } finally {
    ended.resolve()
    await editing
    tasks.setHold(vms[2].id, hold, false)
  }
  expect(await tasks.wait(taskId)).toMatchObject({ status: 'succeeded' })
  for (const { name } of vms) expect(logOf(taskId)).toContain(`"${name}" is now running on bravo`)
  await t.done('/hosts/alpha/actions/exit-maintenance?returnVms=false')
})

test('without a limit, a VM that was to be live migrated is not shut down', async () => {
  const { id } = await running('late')
  const hold = { operation: 'it is being imported', allows: ['pause', 'background'] }
  tasks.setHold(id, hold, true)
  const { taskId } = (await t.send('POST', ENTER)).body
  await expect.poll(() => logOf(taskId), SOON).toContain('Waiting for "late": it is being imported')
  await t.send('POST', `/vms/${id}/actions/pause`)
  expect((await tasks.wait(taskId)).error?.message).toContain('were to keep running could not be migrated: late.')
  expect(await t.stateOf(id)).toMatchObject({ hostName: 'alpha', power: 'paused' })
})
