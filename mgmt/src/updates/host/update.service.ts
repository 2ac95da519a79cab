import type { Readable } from 'node:stream'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import { SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import type { ConfirmedLevel } from '../../core/level/level.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { UpdateKeys } from '../../core/lib/signatures.ts'
import { compareVersions } from '../../core/lib/version.rules.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { ExtensionPort } from '../../host/extensions/extension.port.ts'
import type { HostPort } from '../../host/overview/host.port.ts'
import type { Manifest } from './bundle.format.ts'
import { inspectHead, requireCompatible, requireKeys } from './update.accept.ts'
import type { Staged, StageOptions, UpdateDriver } from './update.driver.ts'
import type { UpdatePort } from './update.port.ts'
import { isOnTrial, outcomeOf, type SlotFacts } from './update.rules.ts'
import type { HostUpdate, InspectedUpdate } from './update.schema.ts'
import { type StoredUpdate, updateStore } from './update.store.ts'
import { updateView } from './update.view.ts'

export interface UpdateService extends Service, UpdatePort {
  /** The version that was rolled back, unless there was another attempt since. */
  rolledBackVersion(hostId: string): string | undefined
  get(hostId: string): Promise<HostUpdate>
  /** Verifies the head of a bundle. Throws if `receive` would refuse the bundle because of it. */
  inspect(hostId: string, head: Buffer): Promise<InspectedUpdate>
  /** The same from a URL, as a task. */
  fetch(hostId: string, url: string, requestor: Requestor): Promise<Task>
  discard(hostId: string): Promise<void>
  /**
   * Installs the staged update into the other slot. Throws `illegal_state` when nothing is staged, the running version
   * is not healthy yet, the update is older and that is not allowed, it is below the confirmed level, or it lacks a system
   * extension that the host uses.
   */
  install(hostId: string, allowOlder: boolean, requestor: Requestor): Promise<Task>
  /** Selects the version in the other slot for the next boot. Throws `illegal_state` below the confirmed level. */
  startOther(hostId: string, requestor: Requestor): Promise<HostUpdate>
}

export interface UpdateOptions {
  keys: UpdateKeys
  /** systemd's name. */
  architecture: string
  confirmed: ConfirmedLevel
  extensions(): Pick<ExtensionPort, 'requireFor'>
  /** Rejects with `unavailable` and a readable reason. */
  download(url: string, signal: AbortSignal): Promise<Readable>
}

export function createUpdateService(
  core: Pick<Core, 'hostStore' | 'level' | 'tasks' | 'events' | 'log' | 'hostId'>,
  driver: UpdateDriver,
  hosts: HostPort,
  { keys, architecture, confirmed, extensions, download }: UpdateOptions,
): UpdateService {
  const records = updateStore(core.hostStore)
  /** A confirmation and a rollback each check that the other has not happened, so they must not overlap. */
  const inTurn = inTurns()
  /** Hosts with an upload or download in progress. */
  const receiving = new Set<string>()
  const changed = (hostId: string) => core.events.resource('hosts', hostId, 'updated')

  const requireHost = (hostId: string) => {
    if (!hosts.hostIds().includes(hostId)) throw notFound('host', hostId)
  }

  /** The last attempt with its outcome, which is stored, because the evidence for it disappears. */
  const lastAttempt = async (hostId: string, facts: SlotFacts): Promise<StoredUpdate | undefined> => {
    const record = await records.get(hostId)
    if (record === undefined || record.outcome !== null) return record
    const result = outcomeOf(record, facts)
    if (result.outcome === 'pending') return record
    const reason = result.outcome === 'failed' ? result.reason : null
    const over: StoredUpdate = { ...record, outcome: result.outcome, reason }
    await records.put(hostId, over)
    core.log[result.outcome === 'failed' ? 'error' : 'info'](
      { host: hosts.hostName(hostId), from: over.from, to: over.to, reason },
      `update ${result.outcome}`,
    )
    return over
  }

  /** Determines and logs the outcome of an update after a reboot, even without a request. */
  const logOutcome = async (hostId: string): Promise<void> => {
    if ((await records.get(hostId))?.outcome === null) await lastAttempt(hostId, await driver.read(hostId))
  }

  const view = async (hostId: string): Promise<HostUpdate> => {
    const facts = await driver.read(hostId)
    const [record, staged] = [await lastAttempt(hostId, facts), await driver.area(hostId).staged()]
    return updateView(facts, staged, record, { current: core.level.current(), confirmed: confirmed.get() })
  }

  const refuse = (obstacle: string | undefined) => {
    if (obstacle !== undefined) throw new ApiError('illegal_state', obstacle)
  }

  /** Uploads and installations exclude each other. */
  const requireFree = (hostId: string) => {
    const task = core.tasks.holder(hostId)
    if (task !== undefined) {
      throw new ApiError('locked', `The host is busy: ${task.title}. Wait for it to finish.`, {
        details: { taskId: task.id },
      })
    }
    if (receiving.has(hostId)) throw new ApiError('locked', 'Another update is being uploaded. Wait for it to finish.')
  }

  const receive = async (
    hostId: string,
    stream: Readable,
    more: Partial<Omit<StageOptions, 'keys'>> = {},
  ): Promise<void> => {
    requireKeys(keys)
    // Before the first await, so that only one of two concurrent requests succeeds.
    receiving.add(hostId)
    try {
      const { running } = await driver.read(hostId)
      const accept = (manifest: Manifest) => {
        more.accept?.(manifest)
        requireCompatible(manifest, { running, architecture })
      }
      await driver.area(hostId).receive(stream, { ...more, keys, accept })
    } finally {
      receiving.delete(hostId)
    }
    changed(hostId)
  }

  const target = (hostId: string) => [{ kind: 'hosts' as const, id: hostId, name: hosts.hostName(hostId) }]

  const attempt = async (
    hostId: string,
    { running, bootId }: SlotFacts,
    to: string,
    requestor: Requestor,
  ): Promise<void> => {
    const at = new Date().toISOString()
    await records.put(hostId, {
      format: 1,
      from: running,
      to,
      at,
      requestor: requestor.name,
      bootId,
      outcome: null,
      reason: null,
    })
  }

  /**
   * Installs the staged update as a task. `record` runs first, because the unit continues when this service is killed,
   * and the new version then boots. It returns the previous record, which is restored on failure.
   */
  const write = async (
    hostId: string,
    staged: Staged,
    requestor: string,
    record: () => Promise<StoredUpdate | undefined>,
  ): Promise<Task> => {
    const spec = {
      kind: 'host.install-update',
      title: `Install version ${staged.manifest.version} on ${hosts.hostName(hostId)}`,
      targets: target(hostId),
      requestor,
      cancellable: true,
    }
    return await core.tasks.start(spec, async context => {
      const total = staged.sizeBytes
      context.progress(0, total, 'bytes')
      const before = await record()
      try {
        await driver.install(hostId, total, {
          progress: done => context.progress(Math.min(done, total), total, 'bytes'),
          signal: context.signal,
        })
      } catch (error) {
        // The update leaves the staging area when it is completely written, and is then selected for the next boot.
        if ((await driver.area(hostId).staged()) !== undefined) {
          await records.restore(hostId, before)
          throw error
        }
      }
      context.progress(total, total, 'bytes')
      changed(hostId)
    })
  }

  const receiveInTask = async (
    hostId: string,
    title: string,
    open: (signal: AbortSignal) => Promise<Readable>,
    requestor: Requestor,
  ): Promise<Task> => {
    const spec = { kind: 'host.fetch-update', title, targets: target(hostId), requestor: requestor.name }
    return await core.tasks.start({ ...spec, cancellable: true }, async context => {
      const stream = await open(context.signal)
      const progress = (done: number, total: number) => context.progress(done, total, 'bytes')
      try {
        await receive(hostId, stream, { progress, signal: context.signal })
      } finally {
        // The rest of a refused update is not downloaded.
        stream.destroy()
      }
    })
  }

  /** Continues an installation as a task after a crash of the service, so that nothing else interferes. */
  const resumeInstallation = async (hostId: string): Promise<void> => {
    const [record, staged] = [await records.get(hostId), await driver.area(hostId).staged()]
    if (record === undefined || staged === undefined || !(await driver.isInstalling(hostId))) return
    await write(hostId, staged, record.requestor, async () => undefined)
  }

  const install: UpdateService['install'] = async (hostId, allowOlder, requestor) => {
    requireHost(hostId)
    requireFree(hostId)
    const staged = await driver.area(hostId).staged()
    if (staged === undefined) {
      throw new ApiError('illegal_state', 'There is no update to install. Upload or download one.')
    }
    const { version } = staged.manifest
    const facts = await driver.read(hostId)
    const { running } = facts
    if (isOnTrial(facts)) {
      throw new ApiError(
        'illegal_state',
        `Version ${running} has not passed its health check, and an update would overwrite the version to roll back to. Wait until ${running} is healthy, or switch to the other version, restart, and install the update there.`,
      )
    }
    refuse((await view(hostId)).staged?.obstacle)
    const isOlder = compareVersions(version, running) < 0
    if (isOlder && !allowOlder) {
      throw new ApiError(
        'illegal_state',
        `Version ${version} is older than ${running}, which is running. Confirm the downgrade (allowOlder).`,
      )
    }
    await extensions().requireFor(version, staged.extensions, hostId)
    return await write(hostId, staged, requestor.name, async () => {
      const before = await records.get(hostId)
      await attempt(hostId, facts, version, requestor)
      return before
    })
  }

  return {
    keys,
    architecture,
    download,
    async start() {
      for (const hostId of hosts.hostIds()) {
        await driver.area(hostId).cleanUp(keys)
        for (const look of [resumeInstallation, logOutcome]) {
          await look(hostId).catch((error: unknown) => {
            const host = hosts.hostName(hostId)
            core.log.warn({ err: error, host }, 'the result of the last update is not known yet')
          })
        }
      }
    },
    async close() {},

    rolledBackVersion(hostId) {
      const last = records.known(hostId)
      return last?.outcome === 'failed' ? last.to : undefined
    },

    async get(hostId) {
      requireHost(hostId)
      return await view(hostId)
    },

    async inspect(hostId, head) {
      requireHost(hostId)
      const { running } = await driver.read(hostId)
      return inspectHead(head, keys, { running, architecture })
    },

    async receive(hostId, stream, options) {
      requireHost(hostId)
      requireFree(hostId)
      await receive(hostId, stream, options)
      return await view(hostId)
    },

    async fetch(hostId, url, requestor) {
      requireHost(hostId)
      requireFree(hostId)
      const title = `Download an update for ${hosts.hostName(hostId)}`
      return await receiveInTask(hostId, title, signal => download(url, signal), requestor)
    },

    async copy(hostId, from, requestor) {
      requireHost(hostId)
      requireFree(hostId)
      return await receiveInTask(hostId, `Copy the update to ${hosts.hostName(hostId)}`, from, requestor)
    },

    async open(hostId) {
      requireHost(hostId)
      return await driver.area(hostId).open()
    },

    whyNoSpace: async (hostId, sizeBytes) => await driver.area(hostId).whyNoSpace(sizeBytes),
    bootId: async hostId => (await driver.read(hostId)).bootId,

    async discard(hostId) {
      requireHost(hostId)
      requireFree(hostId)
      await driver.area(hostId).discard()
      changed(hostId)
    },

    install: (hostId, allowOlder, requestor) => inTurn(() => install(hostId, allowOlder, requestor)),

    startOther: (hostId, requestor) =>
      inTurn(async () => {
        requireHost(hostId)
        requireFree(hostId)
        const { other } = await view(hostId)
        if (other === null) throw new ApiError('illegal_state', 'There is no other version on this host.')
        refuse(other.obstacle)
        await attempt(hostId, await driver.read(hostId), other.version, requestor)
        await driver.startOther(hostId)
        changed(hostId)
        return await view(hostId)
      }),

    confirm: hostId =>
      inTurn(async () => {
        requireHost(hostId)
        if (confirmed.get() < SUPPORTED_LEVEL) {
          // An older version may be on its way into the other slot.
          requireFree(hostId)
          refuse((await view(hostId)).level?.obstacle)
        }
        await confirmed.raise()
        changed(hostId)
        return await view(hostId)
      }),
  }
}
