import type { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { InProject } from '../../core/api/project-id.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { ownerOf } from '../../core/shares/share.rules.ts'
import { createShares } from '../../core/shares/shares.ts'
import type { AgentCommand, VmDriver } from '../vm.driver.ts'

/** Sends one command to the agent of a VM and returns its validated reply. */
export type Ask = <T>(execute: string, reply: z.ZodType<T>, given?: AgentCommand['arguments']) => Promise<T>

/** Seconds for one reply: a working agent needs less than one, even on an emulated CPU. */
const REPLY_SECONDS = 10
/** Commands that write to the guest's disks take as long as these need. */
const SLOW_SECONDS = 60
const SLOW = /^guest-(fsfreeze-freeze|file-(write|flush|close)|set-.*)$/
/** Commands that may wait for the agent of one VM. */
const MAX_WAITING = 16
/** All agents share 16 sessions of libvirt, and a guest can make its agent hang. Further commands wait. */
export const AGENT_COMMANDS = { total: 16, reserve: 4, perProject: 6, perUser: 6 }

/**
 * Sends commands to the agents of VMs, one at a time to each: an agent that hangs delays only the requests to it.
 * `onReply` is called whenever one has responded.
 */
export function createAgents(
  driver: Pick<VmDriver, 'askAgent'>,
  onReply: (vmId: string) => void = () => {},
  vmOf: (vmId: string) => InProject = () => ({}),
): (vmId: string) => Ask {
  const queues = new Map<string, { last: Promise<unknown>; length: number }>()
  const shares = createShares(AGENT_COMMANDS)
  const send = async (vmId: string, command: AgentCommand) => {
    const owner = ownerOf(vmOf(vmId))
    const release = await pollUntil(() => shares.take(owner), { everyMs: 10, maxEveryMs: 200 })
    try {
      return await driver.askAgent(vmId, command, SLOW.test(command.execute) ? SLOW_SECONDS : REPLY_SECONDS)
    } finally {
      release?.()
    }
  }
  const inTurn = async (vmId: string, command: AgentCommand): Promise<unknown> => {
    const queue = queues.get(vmId) ?? { last: Promise.resolve(), length: 0 }
    if (queue.length >= MAX_WAITING)
      throw new ApiError('rate_limited', 'The guest agent of this VM is busy. Try again in a moment.')
    queues.set(vmId, queue)
    queue.length += 1
    const reply = queue.last.then(() => send(vmId, command))
    queue.last = reply.catch(() => {})
    try {
      const result = await reply
      onReply(vmId)
      return result
    } finally {
      queue.length -= 1
      if (queue.length === 0) queues.delete(vmId)
    }
  }
  return vmId => async (execute, schema, given) => {
    const read = schema.safeParse(await inTurn(vmId, { execute, ...(given && { arguments: given }) }))
    if (read.success) return read.data
    throw new ApiError('unavailable', 'The guest agent sent an invalid response.', { cause: read.error })
  }
}
