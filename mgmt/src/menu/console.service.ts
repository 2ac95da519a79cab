import type { Readable } from 'node:stream'
import type { Task } from '../core/tasks/task.schema.ts'
import type { Change } from '../host/changes/change.schema.ts'
import type { KeyboardConfig } from '../host/keyboard/keyboard.schema.ts'
import type { ManagementConfig } from '../host/management/management.schema.ts'
import { type SelfTestReport, SelfTestRun } from '../self-test/self-test.schema.ts'
import type { HostUpdate, InspectedUpdate } from '../updates/host/update.schema.ts'
import type { AuditPort, BundleContent, ConsolePorts } from './console.ports.ts'
import type { ConsoleAction, ConsoleStatus } from './console.schema.ts'

/** Seconds to check at the console whether the new network works. */
const CONFIRM_SECONDS = 120
const WHO = { name: 'console' }

/** Actions for a user with physical access to the console. Every change is recorded in the audit log. */
export function createConsoleService(ports: ConsolePorts, audit: AuditPort) {
  /** Records the outcome of `work`, like a request to the API. */
  const recorded = async <T>(action: string, target: string, work: () => Promise<T>): Promise<T> => {
    const entry = { who: WHO.name, from: 'console', action, target, requestId: '' }
    let result: T
    try {
      result = await work()
    } catch (error) {
      audit.record({ ...entry, outcome: 'failed', status: 500 })
      throw error
    }
    audit.record({ ...entry, outcome: 'ok', status: 200 })
    return result
  }
  const host = () => `hosts/${ports.hostId}`

  return {
    async status(): Promise<ConsoleStatus> {
      const parts = [ports.health(), ports.runningVms(), ports.cluster.stuck()] as const
      const [health, runningVms, stuckCluster] = await Promise.all(parts)
      const status = {
        hostName: ports.hostName(),
        text: ports.text(),
        health,
        runningVms,
        poolNames: await ports.poolNames(),
      }
      return stuckCluster === undefined ? status : { ...status, stuckCluster }
    },

    /** Resets the password without the current one, because physical access already gives full control. */
    async resetPassword(password: string, revokeTokens: boolean): Promise<void> {
      await recorded('console.reset-password', 'settings/administrator', async () => {
        await ports.resetPassword(password)
        if (revokeTokens) await ports.revokeTokens()
      })
    },

    note: async (action: ConsoleAction): Promise<void> => recorded(`console.${action}`, host(), async () => {}),

    network: async (): Promise<ManagementConfig> => (await ports.management.get(ports.hostId)).settings.config,

    async changeNetwork(config: ManagementConfig): Promise<Change> {
      return await recorded('console.change-network', host(), () =>
        ports.management.change(ports.hostId, config, CONFIRM_SECONDS, WHO),
      )
    },

    /** Removes the management firewall, for administrators that it has locked out. */
    async openFirewall(): Promise<void> {
      await recorded('console.open-firewall', host(), () => ports.firewall.open(ports.hostId))
    },

    async continueAlone(confirmName: string): Promise<Task> {
      return await recorded('console.continue-alone', 'cluster', () => ports.cluster.continueAlone(confirmName, WHO))
    },

    keyboard: async (): Promise<KeyboardConfig> => (await ports.keyboard.get(ports.hostId)).settings.config,

    async setKeyboard({ layout }: KeyboardConfig): Promise<KeyboardConfig> {
      return await recorded('console.set-keyboard', host(), async () => {
        return (await ports.keyboard.set(ports.hostId, { layout })).config
      })
    },

    change: (id: string): Change => ports.changes.get(id),

    /** No new connection is needed: access to the console proves that the host is not lost. */
    async confirm(id: string, now: number): Promise<Change> {
      return await recorded('console.confirm-change', `changes/${id}`, () => ports.changes.confirm(id, now))
    },

    async revert(id: string): Promise<Change> {
      return await recorded('console.revert-change', `changes/${id}`, () => ports.changes.revert(id, WHO))
    },

    task: (id: string): Task => ports.task(id),

    /** The task of the self-test that is running, or else of a new one. */
    async selfTest(): Promise<Task> {
      const { taskId } = await ports.selfTest.get(ports.hostId)
      if (taskId !== null) return ports.task(taskId)
      return await recorded('console.self-test', host(), () =>
        ports.selfTest.run(ports.hostId, SelfTestRun.parse({}), WHO),
      )
    },

    selfTestReport: (): Promise<SelfTestReport> => ports.selfTest.report(ports.hostId),

    async makeBundle(): Promise<{ taskId: string; bundleId: string }> {
      return await recorded('console.support-bundle', host(), async () => {
        const { task, bundleId } = await ports.support.create(ports.hostId, WHO)
        return { taskId: task.id, bundleId }
      })
    },

    /** Recorded on download, because the service cannot see what the console does with it. */
    openBundle: async (id: string): Promise<BundleContent> =>
      recorded('console.support-bundle-to-usb', host(), () => ports.support.open(ports.hostId, id)),

    /** Called after it was saved on the USB drive. Until then it is also available in the UI. */
    removeBundle: async (id: string): Promise<void> => ports.support.remove(ports.hostId, id),

    update: async (): Promise<HostUpdate> => ports.updates.get(ports.hostId),

    inspectUpdate: async (head: Buffer): Promise<InspectedUpdate> => ports.updates.inspect(ports.hostId, head),

    receiveUpdate: async (stream: Readable): Promise<HostUpdate> =>
      recorded('console.update-from-usb', host(), () => ports.updates.receive(ports.hostId, stream)),

    discardUpdate: async (): Promise<void> =>
      recorded('console.discard-update', host(), () => ports.updates.discard(ports.hostId)),

    async installUpdate(allowOlder: boolean): Promise<Task> {
      return await recorded('console.install-update', host(), () =>
        ports.updates.install(ports.hostId, allowOlder, WHO),
      )
    },
  }
}

export type ConsoleService = ReturnType<typeof createConsoleService>
