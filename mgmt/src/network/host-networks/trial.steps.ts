import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { ChangeExecutor } from '../../host/changes/change.port.ts'
import type { AllHosts } from './all-hosts.ts'
import { Trial } from './host-network.kind.ts'
import type { HostNetworkStore } from './host-network.store.ts'
import type { LocalHosts } from './local-hosts.ts'
import { managementFailures } from './paths/paths.rules.ts'
import { failuresOf } from './state.rules.ts'
import { uplinkInUse } from './validation.rules.ts'

/** For all hosts to apply a change. A new MTU resets the link, and spanning tree may block the port for 30 s. */
export const APPLY_SECONDS = 60
const POLL_MS = 250

/** The `wanted` of a pending change. */
export const WantedTrial = z.strictObject({
  trial: Trial,
  /** Of the record that the administrator has seen. */
  revision: z.number(),
  /** The hosts that responded beforehand. The others follow when they return. */
  participants: z.array(Id),
  /** Faults from before the change, which do not revert it. */
  knownFailures: z.array(z.string()),
})
export type WantedTrial = z.infer<typeof WantedTrial>

/** Reasons continue a sentence, and the page ends it. */
const refused = (reason: string) => new ApiError('unavailable', reason.replace(/\.$/, ''))

/** A pending change of all hosts, coordinated by the one that received the request. */
export function trialExecutor(
  parts: { store: HostNetworkStore; local: LocalHosts; hosts: AllHosts },
  signal: AbortSignal,
): ChangeExecutor {
  const { store, local, hosts } = parts

  const untilApplied = async (hostId: string, { trial, knownFailures }: WantedTrial, waiting: AbortSignal) => {
    const withTrial = async () => {
      const state = await hosts.readState(hostId).catch(() => undefined)
      return state?.trial === trial.id && state
    }
    const polling = pollUntil(withTrial, { everyMs: POLL_MS, forMs: APPLY_SECONDS * 1000, signal: waiting })
    const state = await polling.catch(() => undefined)
    if (state === undefined) throw refused(`the host ${hosts.nameOf(hostId)} has not reported back`)
    const failure = failuresOf(state, hosts.nameOf(hostId)).find(each => !knownFailures.includes(each))
    if (failure !== undefined) throw refused(failure)
  }

  const requireInEffect = async (hostId: string, { id }: Trial, knownFailures: readonly string[]) => {
    const state = await hosts.readStateAfresh(hostId).catch(() => undefined)
    if (state === undefined) throw refused(`the host ${hosts.nameOf(hostId)} is not responding`)
    if (state.trial !== id) throw refused(`the host ${hosts.nameOf(hostId)} has reverted it already`)
    // The response may have come through a cluster network.
    const failure = managementFailures(state.paths, hosts.nameOf(hostId)).find(each => !knownFailures.includes(each))
    if (failure !== undefined) throw refused(failure)
  }

  return {
    async apply(change) {
      const wanted = WantedTrial.parse(change.wanted)
      await store.change((stored, revision) => {
        if (revision !== wanted.revision) throw refused('the host networks were changed in the meantime')
        return { ...stored, trial: wanted.trial }
      })
      const over = new AbortController()
      const waiting = AbortSignal.any([signal, over.signal])
      await Promise.all(wanted.participants.map(id => untilApplied(id, wanted, waiting))).finally(() => over.abort())
    },

    async makePermanent(change) {
      const { trial, participants, knownFailures } = WantedTrial.parse(change.wanted)
      const { id, config, hostIds } = trial
      if ((await store.get()).value.confirmed === id) return
      await Promise.all(participants.map(hostId => requireInEffect(hostId, trial, knownFailures)))
      const inUse = uplinkInUse((await store.get()).value.config, config, await store.guestNetworks())
      if (inUse !== undefined) throw refused(inUse)
      await store.change(stored => {
        if (stored.trial?.id !== id) throw refused('another change has replaced it')
        return { format: 1, config, hostIds, confirmed: id }
      })
    },

    async revert(change) {
      const { id } = WantedTrial.parse(change.wanted).trial
      // First, because the change may have cost this host its quorum.
      await local.endTrial(id)
      await store.change(({ trial, ...stored }) => (trial?.id === id ? stored : undefined))
    },
  }
}
