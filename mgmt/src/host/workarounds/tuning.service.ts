import { invalidField } from '../../core/api/invalid-field.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { Worker } from '../../core/workers/workers.ts'
import type { ChangeExecutor, ChangePort } from '../changes/change.port.ts'
import type { Change } from '../changes/change.schema.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { TuningDriver } from './tuning.driver.ts'
import { differing, showValue, TUNING_LABELS, targetOf, whyNotTune } from './tuning.rules.ts'
import { type InterfaceTuning, TuningConfig, type TuningUpdate, type TuningValues } from './tuning.schema.ts'

const tuningRecord = defineRecord({ key: 'settings/interface-tuning-', schema: TuningConfig, scope: 'host' })

export interface TuningService extends Service {
  /** Throws `not_found`. */
  get(hostId: string): Promise<{ settings: InterfaceTuning; revision: number }>
  /** Applies a config until it is confirmed. Throws `invalid_request`, and `illegal_state` while a change is pending. */
  change(hostId: string, update: TuningUpdate, requestor: Requestor): Promise<Change>
  executor: ChangeExecutor
}

/** Without `wanted`, an interface that was changed since the boot gets its defaults back. */
async function tune(driver: TuningDriver, hostId: string, name: string, wanted: TuningValues | undefined) {
  const defaults = await driver.defaults(hostId, name)
  if (wanted === undefined && defaults === undefined) return
  const target = targetOf(defaults ?? (await driver.read(hostId, name)).current, wanted)
  await driver.set(hostId, name, target)
  const { current } = await driver.read(hostId, name)
  const [key] = differing(target, current)
  if (key === undefined) return
  const [got, asked] = [current, target].map(values => showValue(values[key] ?? false))
  throw new Error(`the driver of ${name} has set ${TUNING_LABELS[key]} to ${got} instead of ${asked}`)
}

/** An interface that fails does not keep the others from their settings. */
async function tuneAll(driver: TuningDriver, hostId: string, { interfaces }: TuningConfig): Promise<void> {
  const names = driver.names(hostId)
  const problems = interfaces.flatMap(({ name }) =>
    names.includes(name) ? [] : `there is no network interface ${name}`,
  )
  for (const name of names) {
    const wanted = interfaces.find(each => each.name === name)
    await tune(driver, hostId, name, wanted).catch((error: Error) => problems.push(error.message))
  }
  if (problems.length > 0) throw new Error(problems.join('; '))
}

/** Offloads, ring sizes and EEE of physical network interfaces. */
export function createTuningService(
  core: Core,
  driver: TuningDriver,
  hosts: HostPort,
  changes: ChangePort,
): TuningService {
  const records = openRecords(core.hostStore, tuningRecord)
  const workers = core.workers.group()
  const inTurn = inTurns()
  const pending = new Map<string, TuningConfig>()
  let worker: Worker<[hostId: string]> | undefined

  const stored = async (hostId: string) => (await records.get(hostId)) ?? { value: { interfaces: [] }, revision: 0 }
  const present = (hostId: string) => Promise.all(driver.names(hostId).map(name => driver.read(hostId, name)))
  const reconcile = (hostId: string) =>
    inTurn(async () => await tuneAll(driver, hostId, pending.get(hostId) ?? (await stored(hostId)).value))
  /** The worker retries after a failure and raises an alert, so that a missing interface blocks no start and no revert. */
  const restore = async (hostId: string) => {
    pending.delete(hostId)
    await worker?.run(hostId).catch(() => {})
  }

  return {
    async start() {
      const title = 'Applying the settings of network interfaces'
      // Each attempt can interrupt a link.
      worker = workers.addKeyed('interface-tuning', { title, retryMs: 10_000, maxRetryMs: 3_600_000, run: reconcile })
      await restore(core.hostId)
    },
    close: () => workers.close(),

    async get(hostId) {
      requireHost(hosts, hostId)
      const { value: config, revision } = await stored(hostId)
      return { settings: { config, state: { interfaces: await present(hostId) } }, revision }
    },

    async change(hostId, { config, confirmWithinSeconds }, requestor) {
      changes.requireNone(hostId)
      const interfaces = await present(hostId)
      for (const [index, wanted] of config.interfaces.entries()) {
        const reason = whyNotTune(wanted, interfaces)
        if (reason !== undefined) throw invalidField(`config.interfaces.${index}`, reason)
      }
      const title = `Tune the network interfaces of ${hosts.hostName(hostId)}`
      const change = { hostId, title, confirmWithinSeconds, addresses: [], wanted: config }
      return await changes.propose({ ...change, kind: 'interface-tuning' }, requestor)
    },

    executor: {
      async apply({ hostId, wanted }) {
        pending.set(hostId, TuningConfig.parse(wanted))
        await reconcile(hostId)
      },
      async makePermanent({ hostId, wanted }) {
        await records.put(hostId, TuningConfig.parse(wanted))
        await restore(hostId)
      },
      revert: ({ hostId }) => restore(hostId),
    },
  }
}
