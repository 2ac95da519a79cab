import { setTimeout as pause } from 'node:timers/promises'
import type { Guest, Vm } from '../../../mgmt/api-types.ts'
import type { Client } from '../../client/client.ts'
import { status } from '../terminal.ts'

const BOOT_MS = 120_000

/** Gives a VM that has just started the time to start its guest agent. The request that follows reports a missing one. */
export async function awaitAgent(client: Pick<Client, 'get'>, vmPath: string): Promise<void> {
  const { name, state } = await client.get<Vm>(vmPath)
  if (state.power !== 'running' || state.startedAt === null || state.guest?.agent === 'responding') return
  // The clock of the host may be ahead.
  const deadline = Math.min(Date.parse(state.startedAt), Date.now()) + BOOT_MS
  while (Date.now() < deadline && !(await client.get<Guest>(`${vmPath}/guest`)).agent) {
    status(`Waiting for the guest agent of ${name}`)
    await pause(1_000)
  }
}
