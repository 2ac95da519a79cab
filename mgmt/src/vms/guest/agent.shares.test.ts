import { expect, it } from 'vitest'
import { z } from 'zod'
import { AGENT_COMMANDS, createAgents } from './agent.ts'

it('agents that hang in one project delay only the commands of that project', async () => {
  const recovered = Promise.withResolvers<string>()
  const asked: string[] = []
  const askAgent = async (vmId: string) => {
    asked.push(vmId)
    return vmId.startsWith('acme') ? await recovered.promise : 'pong'
  }
  const projectOf = (vmId: string) => ({ projectId: vmId === 'default' ? undefined : vmId.split('-')[0] })
  const agentOf = createAgents({ askAgent }, undefined, projectOf)
  const ping = (vmId: string) => agentOf(vmId)('guest-ping', z.string())
  const hanging = Array.from({ length: 20 }, (_, index) => ping(`acme-${index}`))
  for (const vmId of ['zenith-1', 'default']) expect(await ping(vmId)).toBe('pong')
  expect(asked.filter(vmId => vmId.startsWith('acme'))).toHaveLength(AGENT_COMMANDS.perProject)
  recovered.resolve('late')
  expect(new Set(await Promise.all(hanging))).toEqual(new Set(['late']))
})
