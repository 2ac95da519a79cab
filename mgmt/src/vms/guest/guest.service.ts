import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { cachedByKey } from '../../core/lib/cached.ts'
import type { VmContext } from '../vm.context.ts'
import { Time } from './agent.parse.ts'
import type { Ask } from './agent.ts'
import { readGuestFile, writeGuestFile } from './guest.files.ts'
import { createFreezer } from './guest.freeze.ts'
import { readGuest } from './guest.info.ts'
import { runInGuest } from './guest.run.ts'
import type { Guest, GuestCommand, GuestOutput } from './guest.schema.ts'

/** How long results are reused: several users may have one page open. */
const FRESH_MS = 5_000

/** Two clocks count as equal within this time, because a query takes a moment. */
const SAME_TIME_MS = 5_000

/** The system inside a VM, through its guest agent. All throw `illegal_state` while no agent responds. */
export interface GuestService {
  info(vmId: string): Promise<Guest>
  run(vmId: string, command: GuestCommand): Promise<GuestOutput>
  readFile(vmId: string, path: string): Promise<Buffer>
  writeFile(vmId: string, path: string, content: Buffer): Promise<void>
  setPassword(vmId: string, user: string, password: string): Promise<void>
  addSshKeys(vmId: string, user: string, sshKeys: string[]): Promise<void>
  /** Sets the guest's clock to the time of the host. */
  setTime(vmId: string): Promise<void>
  /** Suspends all writes of the guest for some seconds, for example while another tool copies its storage. */
  freeze(vmId: string, seconds: number): Promise<void>
  thaw(vmId: string): Promise<void>
  start(): Promise<void>
}

export function createGuestService(
  context: Pick<VmContext, 'core' | 'require' | 'view'>,
  agentOf: (vmId: string) => Ask,
): GuestService {
  const freezer = createFreezer(context.core, agentOf)
  const stateOf = (vmId: string) => context.view(context.require(vmId)).state
  const agent = (vmId: string) => {
    if (stateOf(vmId).power !== 'running') throw new ApiError('illegal_state', 'Not possible: the VM is not running.')
    return agentOf(vmId)
  }
  const infos = cachedByKey(key => readGuest(agentOf(key.slice(0, key.indexOf(' ')))), FRESH_MS)
  // A script that waits for the agent after a revert must not get the reply of the previous boot.
  const keyOf = (vmId: string) => `${vmId} ${stateOf(vmId).startedAt}`
  const done = z.unknown()
  return {
    info(vmId) {
      agent(vmId)
      return infos(keyOf(vmId))
    },
    run: async (vmId, command) => await runInGuest(agent(vmId), command),
    readFile: async (vmId, path) => await readGuestFile(agent(vmId), path),
    writeFile: async (vmId, path, content) => await writeGuestFile(agent(vmId), path, content),
    async setPassword(vmId, username, password) {
      const given = { username, password: Buffer.from(password).toString('base64'), crypted: false }
      await agent(vmId)('guest-set-user-password', done, given)
    },
    async addSshKeys(vmId, username, keys) {
      await agent(vmId)('guest-ssh-add-authorized-keys', done, { username, keys })
    },
    async freeze(vmId, seconds) {
      agent(vmId)
      await freezer.freeze(vmId, seconds)
      infos.forget(keyOf(vmId))
    },
    async thaw(vmId) {
      agent(vmId)
      await freezer.thaw(vmId)
      infos.forget(keyOf(vmId))
    },
    start: freezer.resume,
    async setTime(vmId) {
      const ask = agent(vmId)
      await ask('guest-set-time', done, { time: Date.now() * 1e6 }).catch(async error => {
        // Without the program hwclock, as in Debian 13, the system's clock is set although the agent reports an error.
        const time = await ask('guest-get-time', Time)
        if (Math.abs(time / 1e6 - Date.now()) > SAME_TIME_MS) throw error
      })
      infos.forget(keyOf(vmId))
    },
  }
}
