import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { askPeer, runOnPeer } from '../../core/tasks/run-on-peer.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { VmMovePort } from '../../vms/migration/migration.port.ts'
import type { Recommendation } from './balancing.schema.ts'

/** A host that takes longer does not take part in this plan. */
const RESPONSE_MS = 30_000

/** The part of `VmMoveOptions` that matters here, also from a host with a newer version. */
const Options = z.object({
  problem: z.string().nullable(),
  liveProblem: z.string().nullable(),
  hosts: z.array(z.object({ id: z.string(), liveProblem: z.string().nullable() })),
  copies: z.array(z.unknown()),
})

/** Migrates VMs of any host. The source host validates and runs each migration. */
export function createMover(core: Core, peers: MemberPort, moves: () => VmMovePort) {
  const ownerOf = async (vmId: string) => (await readKind(core.store, vmKind).header(vmId))?.hostId

  const optionsOf = async (vmId: string, hostId: string) =>
    Options.parse(
      core.owns({ hostId })
        ? await moves().options(vmId)
        : await askPeer(peers, hostId, {
            path: `/api/v1/vms/${vmId}/move-options`,
            signal: AbortSignal.timeout(RESPONSE_MS),
          }),
    )

  return {
    ownerOf,

    /**
     * Whether a VM can be live migrated without copying disks; if not, whether that applies to all hosts or only to
     * this one.
     */
    async whyNot({ vmId, fromId, toId }: Pick<Recommendation, 'vmId' | 'fromId' | 'toId'>) {
      const { problem, liveProblem, hosts, copies } = await optionsOf(vmId, fromId)
      if (problem !== null || liveProblem !== null || copies.length > 0) return 'anywhere'
      return hosts.find(({ id }) => id === toId)?.liveProblem === null ? undefined : 'there'
    },

    /** Migrates VMs one at a time. A failure does not stop the others. */
    async run(wanted: readonly Recommendation[], by: Requestor, task: TaskContext): Promise<void> {
      const failures: string[] = []
      for (const [index, { vmId, vmName, fromId, toId, toName, reason }] of wanted.entries()) {
        task.signal.throwIfAborted()
        task.log(`Migrating ${vmName} to ${toName}: ${reason}`)
        try {
          if ((await ownerOf(vmId)) !== fromId)
            throw new ApiError('illegal_state', 'It has been migrated in the meantime.')
          const body = { hostId: toId, live: true, reason }
          if (core.owns({ hostId: fromId })) {
            const { error } = await core.tasks.wait((await moves().migrate(vmId, body, by)).id)
            if (error !== null) throw new ApiError('illegal_state', error.message)
          } else await runOnPeer(peers, fromId, { path: `/api/v1/vms/${vmId}/actions/migrate`, body }, task)
        } catch (error) {
          task.signal.throwIfAborted()
          failures.push(`${vmName}: ${error instanceof Error ? error.message : String(error)}`)
          task.log(failures.at(-1) ?? '')
        }
        task.progress(index + 1, wanted.length)
      }
      if (failures.length > 0) throw new ApiError('illegal_state', failures.join(' '))
    },
  }
}
export type Mover = ReturnType<typeof createMover>
