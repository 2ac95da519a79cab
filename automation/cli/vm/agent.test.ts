import { expect, it } from 'vitest'
import { awaitAgent } from './agent.ts'

/** How often an agent is asked that responds the second time. */
async function questionsTo(state: object): Promise<number> {
  let asked = 0
  const get = async (path: string) => (path.endsWith('/guest') ? { agent: ++asked > 1 } : { name: 'web', state })
  await awaitAgent({ get } as never, '/vms/web')
  return asked
}

it('waits for the agent only while a guest may be booting', async () => {
  const booting = { power: 'running', startedAt: new Date().toISOString() }
  expect(await questionsTo(booting)).toBe(2)
  expect(await questionsTo({ ...booting, guest: { agent: 'responding' } })).toBe(0)
  expect(await questionsTo({ ...booting, startedAt: '2020-01-01T00:00:00.000Z' })).toBe(0)
  expect(await questionsTo({ power: 'off', startedAt: null })).toBe(0)
})
