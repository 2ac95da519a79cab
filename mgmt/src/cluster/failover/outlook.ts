import type { Core } from '../../core/api/ports.ts'
import type { FailoverPort, TakeOverPreviewPort } from '../../vms/failover/failover.port.ts'
import type { Cluster } from '../cluster.schema.ts'
import type { StoredLease } from './failover.store.ts'
import type { Protections } from './protection.ts'
import { whyNoFailoverOf } from './report.rules.ts'

/** Free memory changes without an event. */
const EVERY_MS = 60_000
const PAUSE_MS = 1_000
/** A plan for many VMs takes long, so the next one waits this many times as long. */
const REST = 20
/** It may have waited for a host that is not responding instead. */
const MAX_REST_MS = 20_000

/**
 * What would keep the eligible VMs of this host from restarting if it failed now. It is the plan of their failover, for
 * all of them together: one VM can take the memory or the host that another needs.
 */
export function createOutlook(options: {
  core: Pick<Core, 'hostId' | 'workers'>
  vms(): Pick<FailoverPort, 'ownVms'> & TakeOverPreviewPort
  protections: Pick<Protections, 'of'>
  cluster(): Promise<Pick<Cluster, 'members'>>
  lease(): StoredLease | undefined
  isEnabled(): boolean
  changed(vmId: string): void
}) {
  const { core, vms, protections, changed } = options
  let ofHost: string | undefined
  let ofVms: ReadonlyMap<string, string> = new Map()
  let restUntil = 0
  const reasonOf = (vmId: string) => ofHost ?? ofVms.get(vmId)

  const update = async () => {
    const eligible = vms()
      .ownVms()
      .filter(({ id }) => protections.of(id) === null)
    const obstacle = whyNoFailoverOf(core.hostId, (await options.cluster()).members, options.lease()?.lease)
    const running = obstacle === undefined ? eligible.flatMap(({ id, isOn }) => (isOn ? id : [])) : []
    const plan = await vms().previewTakeOver(running, [core.hostId])
    const before = eligible.map(({ id }) => reasonOf(id))
    ofHost = obstacle
    ofVms = new Map(plan.flatMap(({ id, reason }) => (reason === null ? [] : [[id, reason]])))
    // Reasons contain free memory. An event for each change of it would start the next plan.
    for (const [index, { id }] of eligible.entries()) if (!before[index] !== !reasonOf(id)) changed(id)
  }

  return {
    reasonOf,
    update,
    /** Returns a function that requests an update. */
    start: (): (() => void) =>
      core.workers.add('ha-outlook', {
        title: 'Planning the failover of this host',
        everyMs: EVERY_MS,
        pauseMs: PAUSE_MS,
        on: ['vms', 'hosts', 'members', 'pools', 'networks', 'placement-rules', 'resource-pools'],
        when: options.isEnabled,
        // Other alerts report a hypervisor or a host that is not responding.
        alert: false,
        mayHang: true,
        async run({ again }) {
          const began = performance.now()
          if (began < restUntil) return again(restUntil - began)
          await update()
          restUntil = began + Math.min((performance.now() - began) * REST, MAX_REST_MS)
        },
      }).wake,
  }
}
