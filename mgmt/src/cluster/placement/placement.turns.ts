import type { ServerResponse } from 'node:http'
import { finished } from 'node:stream/promises'
import { z } from 'zod'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { Store } from '../../core/store/store.ts'
import { affinityRuleKind } from '../affinity/affinity.kind.ts'
import { concerns } from '../affinity/affinity.rules.ts'

/** A request that hangs delays the next one by at most this long. */
const TURN_MS = 20_000

const Tagged = z.object({ projectId: z.string().optional(), tags: z.array(z.string()).min(1) })

/**
 * Affinity rules only see VMs that are stored, and Terraform creates several at once. The returned function lets a new VM
 * to which a rule applies wait until those that this host received before it have their responses.
 */
export function placementTurns(store: Store): (body: unknown, response: ServerResponse) => Promise<void> {
  const inTurn = inTurns()
  return async (body, response) => {
    const vm = Tagged.safeParse(body).data
    if (!vm || !(await readKind(store, affinityRuleKind).list()).some(rule => concerns(rule, vm))) return
    const { promise: turn, resolve: begin } = Promise.withResolvers<void>()
    void inTurn(async () => {
      begin()
      await finished(response, { signal: AbortSignal.timeout(TURN_MS) }).catch(() => {})
    })
    await turn
  }
}
