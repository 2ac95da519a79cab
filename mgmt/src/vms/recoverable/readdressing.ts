import { ApiError } from '../../core/api/errors.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import { type Arrived, arrivedRecord } from '../backup/origin.kind.ts'
import { updateNic } from '../devices/vm.devices.ts'
import { runInGuest } from '../guest/guest.run.ts'
import { AGENT_SECONDS, watchBoot } from '../test-vms/watch.ts'

const COMMAND_SECONDS = 300
const RETRY_MS = 300_000

/**
 * Runs the commands that give a guest its new addresses, whenever its VM runs, and connects its adapters then. A user who
 * connects them first has taken that over.
 */
export function createReaddressing(context: BackupContext) {
  const { core, observer } = context
  const records = openRecords(core.store, arrivedRecord)
  /** By the ids of test VMs, which are isolated anyway and do not outlast the service. */
  const ofTests = new Map<string, readonly string[]>()

  const runCommands = async (id: string, commands: readonly string[], signal: AbortSignal) => {
    const refusal = (reason: string) =>
      new ApiError('illegal_state', `The guest has not got its new address. ${reason}`)
    const { status, message } = await watchBoot(context, id, { hasAgent: true, limit: AGENT_SECONDS }, signal)
    if (status !== 'passed') throw refusal(message)
    for (const command of commands) {
      const given = { command, input: '', timeoutSeconds: COMMAND_SECONDS }
      const { exitCode, stderr } = await runInGuest(context.agentOf(id), given)
      const reason = stderr.trim().split('\n').at(-1)?.slice(0, 200) || `exit code ${exitCode}`
      if (exitCode !== 0) throw refusal(`The command has failed: ${reason}`)
    }
  }

  const disconnectedOf = (id: string) => context.own(id)?.config.nics.filter(nic => nic.connected === false) ?? []
  const isRunning = (id: string) => context.own(id)?.phase === 'ready' && observer.get(id)?.power === 'running'

  const worker = core.workers.addKeyed('readdressing', {
    title: 'Giving guests their new addresses after a failover',
    mayHang: true,
    retryMs: RETRY_MS,
    maxRetryMs: RETRY_MS,
    async run(id, { signal }) {
      const { pending, ...arrived } = (await records.get(id))?.value ?? { groupIds: [] }
      if (pending === undefined || !isRunning(id)) return
      const nics = disconnectedOf(id).filter(nic => pending.nicIds.includes(nic.id))
      if (nics.length > 0) await runCommands(id, pending.commands, signal)
      for (const nic of nics)
        await core.tasks.whenFree(id, signal, () =>
          updateNic(context, context.require(id), nic.id, { connected: true }),
        )
      await records.put(id, arrived)
    },
  })
  const set = async (id: string, arrived: Arrived | undefined) => {
    if (arrived !== undefined) await records.put(id, arrived)
    else if (await records.has(id)) await records.delete(id)
  }
  context.hooks.deletion.push(id => set(id, undefined))
  context.belongings.set('failover', {
    save: async id => (await records.get(id))?.value,
    restoring: async (id, saved) => ({
      steps: [records.putting(id, parseStored(arrivedRecord.schema, saved))],
      notes: [],
    }),
  })

  /** The VMs that have been looked at since they started, so that other events do not repeat a failed command. */
  const seen = new Set<string>()
  context.follow(id => {
    if (!isRunning(id) || disconnectedOf(id).length === 0) return void seen.delete(id)
    if (!seen.has(id)) worker.wake(id)
    seen.add(id)
  })

  return {
    set,
    duringTest(id: string, commands: readonly string[] = []): Disposable {
      ofTests.set(id, commands)
      return { [Symbol.dispose]: () => void ofTests.delete(id) }
    },
    /** For a guest whose agent has responded. */
    async complete(id: string, signal: AbortSignal): Promise<void> {
      const commands = ofTests.get(id)
      if (commands === undefined) await worker.run(id)
      else if (commands.length > 0) await runCommands(id, commands, signal)
    },
  }
}
