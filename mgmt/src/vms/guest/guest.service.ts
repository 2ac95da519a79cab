import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { cachedByKey } from '../../core/lib/cached.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { StoredCloudInit } from '../../model/guest/cloud-init.schema.ts'
import type { GuestHealth } from '../../model/guest/health.schema.ts'
import type { VmContext } from '../vm.context.ts'
import type { Ask } from './agent.ts'
import { setClock } from './guest.clock.ts'
import { extendFileSystem } from './guest.extend.ts'
import { readGuestFile, writeGuestFile } from './guest.files.ts'
import { createFreezer } from './guest.freeze.ts'
import { readGuest } from './guest.info.ts'
import { runInGuest } from './guest.run.ts'
import type { Guest, GuestCommand, GuestOutput } from './guest.schema.ts'
import type { GuestReports } from './reports.ts'
import { startGuestUpkeep, type UpkeepContext } from './upkeep.ts'

/** How long results are reused: several users may have one page open. */
const FRESH_MS = 5_000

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
  /** Starts a task that gives the new space of a disk to the file system on it. */
  extendFileSystem(vmId: string, diskId: string, by: Requestor): Promise<Task>
  /** Has cloud-init apply all its settings again at the next start. It needs no agent. */
  repeatFirstBoot(vmId: string): Promise<void>
  /** As last reported; undefined unless the VM is running. */
  healthOf(vmId: string): GuestHealth | undefined
  start(): Promise<void>
  /** Begins to ask agents by itself. */
  follow(): void
}

export function createGuestService(
  context: UpkeepContext & Pick<VmContext, 'require' | 'view' | 'task'>,
  agentOf: (vmId: string) => Ask,
  reports: GuestReports,
  editCloudInit: (vmId: string, change: Partial<StoredCloudInit>) => Promise<unknown>,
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
      const [ask, { cloudInit }] = [agent(vmId), context.require(vmId).config]
      await ask('guest-set-user-password', done, given)
      // A clone, or a repeated first boot, would bring the retired password back.
      if (cloudInit?.user === username && cloudInit.passwordHash !== null)
        await editCloudInit(vmId, { passwordHash: null })
    },
    async repeatFirstBoot(vmId) {
      if (context.require(vmId).config.cloudInit === undefined)
        throw new ApiError('illegal_state', 'Not possible: the VM does not use cloud-init.')
      context.core.level.require(5, 'Repeating the first boot')
      const now = new Date().toISOString()
      await editCloudInit(vmId, { changedAt: now, repeatedAt: now, keepHostKeys: true })
    },
    extendFileSystem: (vmId, diskId, by) => extendFileSystem(context, agent(vmId), context.require(vmId), diskId, by),
    healthOf: vmId => (context.observer.get(vmId)?.power === 'running' ? reports.of(vmId)?.health : undefined),
    follow() {
      reports.start()
      startGuestUpkeep(context, agentOf, reports)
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
      await setClock(agent(vmId))
      await reports.ask(vmId)
      infos.forget(keyOf(vmId))
    },
  }
}
