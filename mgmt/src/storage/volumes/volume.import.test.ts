import { expect, it } from 'vitest'
import { testApp } from '../../testing/app.ts'

it('a logical volume of another product becomes a volume with its name and size, once', async () => {
  const t = await testApp({ host: 'alpha' })
  try {
    const headers = await t.token('administrator')
    const call = async (method: 'GET' | 'POST', path: string, body?: object) =>
      (await t.send(method, `/api/v1/${path}`, headers, body)).json()
    const done = async ({ taskId }: { taskId: string }) =>
      expect((await t.deps.core.tasks.wait(taskId)).error).toBeNull()
    const made = await call('POST', 'pools', {
      name: 'former',
      source: { type: 'lvm-thin', group: 'vmdata', thinPool: 'data' },
    })
    await done(made)
    const pool = `pools/${made.resourceId}`
    const names = async () =>
      (await call('GET', `${pool}/other-volumes`)).items.map(({ name }: { name: string }) => name)
    expect(await names()).toEqual(['backup', 'vm-100-disk-0', 'vm-101-disk-0'])

    const running = await call('POST', `${pool}/actions/import-volumes`, { names: ['vm-100-disk-0', 'vm-101-disk-0'] })
    expect([running.code, running.message]).toEqual(['in_use', expect.stringContaining('is using it')])
    await done(await call('POST', `${pool}/actions/import-volumes`, { names: ['vm-100-disk-0'] }))
    expect(await names()).toEqual(['backup', 'vm-101-disk-0'])
    const { items } = await call('GET', `volumes?poolId=${made.resourceId}`)
    expect(items).toMatchObject([{ name: 'vm-100-disk-0', config: { sizeBytes: 20e9 }, state: { phase: 'ready' } }])

    const [local] = (await call('GET', 'pools')).items.filter(
      ({ config }: { config: { type: string } }) => config.type === 'directory',
    )
    expect((await call('GET', `pools/${local.id}/other-volumes`)).code).toBe('illegal_state')
  } finally {
    await t.close()
  }
})
