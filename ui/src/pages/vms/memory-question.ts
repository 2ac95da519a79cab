import type { Host, Session, Vm } from '../../../../mgmt/api-types.ts'
import {
  type ChargedVm,
  charged,
  chargeOf,
  judgeChange,
  judgeShortage,
  promisedMiB,
} from '../../../../mgmt/src/host/memory/budget.rules.ts'
import { api } from '../../api/client.ts'
import { queries, seesHosts } from '../../api/queries.ts'
import { queryClient } from '../../api/query-client.ts'
import { confirm } from '../../stores/confirm.ts'

/** A VM that is about to run with `config`. `instead` is the config that it is running with. */
export type Demand = { hostId: string; config: ChargedVm; instead?: ChargedVm }
export type MemoryQuery = { overrideMemoryLimit?: boolean }

/** The service judges each request anyway, so a host that is slow to respond does not hold it up. */
const WAIT_MS = 3_000

export const demandOf = ({ config, state }: Vm): Demand => ({ hostId: state.hostId, config })

function verdictOn({ name, state: { memory, memoryBytes, usage } }: Host, demands: readonly Demand[]) {
  if (memory === undefined) return undefined
  const before = { ...memory, memoryMiB: memoryBytes / 2 ** 20, givenMemoryMiB: memory.promisedMiB }
  const replaced = demands.flatMap(({ instead }) => (instead ? chargeOf(instead) : []))
  const added = demands.map(({ config }) => chargeOf(config))
  const after = charged(charged(before, replaced, -1), added)
  const availableMiB = (memoryBytes - usage.memoryUsedBytes) / 2 ** 20
  const isGrowing = promisedMiB(after) > promisedMiB(before)
  return judgeChange(name, before, after) ?? (isGrowing ? judgeShortage(name, after, availableMiB) : undefined)
}

/**
 * Asks before VMs take a host above its memory budget. Resolves with the query for their requests, or with undefined when
 * the user cancels. With `mayOverride` false, a refusal is left to the service.
 */
export async function askAboutMemory(
  demands: readonly Demand[],
  verb: string,
  { mayOverride = true } = {},
): Promise<MemoryQuery | undefined> {
  if (!seesHosts()) return {}
  const judged = [...Map.groupBy(demands, ({ hostId }) => hostId)].map(async ([id, here]) => {
    const signal = AbortSignal.timeout(WAIT_MS)
    const host = await api('GET', '/hosts/{id}', { params: { id }, signal }).catch(() => undefined)
    return (host && verdictOn(host, here)) ?? []
  })
  const verdicts = (await Promise.all(judged)).flat()
  const isRefused = verdicts.some(verdict => verdict.isRefused)
  const session = queryClient.getQueryData<Session>(queries.session().queryKey)
  if (verdicts.length === 0 || (isRefused && !(mayOverride && session?.permissions.includes('settings:write'))))
    return {}
  const isConfirmed = await confirm({
    title: isRefused ? 'Override the memory limit?' : 'Exceed the memory budget?',
    message: `${verdicts.map(({ fact }) => fact).join(' ')} If the guests use all their memory, the kernel will kill VMs.`,
    action: `${verb} anyway`,
    danger: true,
  })
  if (!isConfirmed) return undefined
  return isRefused ? { overrideMemoryLimit: true } : {}
}
