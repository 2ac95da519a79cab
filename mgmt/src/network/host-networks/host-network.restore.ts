import { ApiError } from '../../core/api/errors.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { idFromName } from '../../core/lib/id.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import {
  blocked,
  entriesOf,
  missing,
  present,
  readable,
  SavedName,
  settingKey,
  UNREADABLE,
} from '../../core/restore/report.rules.ts'
import type { PlannedSetting, RestoreRun, Restorer, Site } from '../../core/restore/restorer.ts'
import type { ChangeStatusPort } from '../../host/changes/change.port.ts'
import { named } from './host-network.rules.ts'
import type { HostNetworkConfig, HostNetworkOverview } from './host-network.schema.ts'
import type { HostNetworkService } from './host-network.service.ts'
import { addressesOf, SavedOverview, type Successor, slotsOf, withNetwork, withUplink } from './restore.rules.ts'

const KIND = 'host-networks'
const CONFIRM_MINUTES = 5
const CAUTION = `It is reverted unless you confirm the change within ${CONFIRM_MINUTES} minutes.`

// Uplinks and host networks have only names.
const uplinkId = (name: string) => idFromName(`uplink ${name.toLowerCase()}`)
const networkId = (name: string) => idFromName(`host network ${name.toLowerCase()}`)

/** For the `refersTo` of a setting that needs an uplink. */
export const uplinkKey = (name: string): string => settingKey(KIND, uplinkId(name))

/** Hosts take the place of their namesakes. Without one, the host that serves the request takes that of the report's. */
function successorsIn(saved: SavedOverview, hosts: HostNetworkOverview['hosts'], site: Site): Successor[] {
  const formerIds = new Map(saved.hosts.map(({ hostId }) => [site.idOf('hosts', hostId), hostId]))
  const [author] = readable(entriesOf(site.report, 'hosts'), SavedName)
  if (author !== undefined && !formerIds.has(site.host.id) && site.idOf('hosts', author.id) === undefined)
    formerIds.set(site.host.id, author.id)
  return hosts.flatMap(host => {
    const formerId = formerIds.get(host.hostId)
    return formerId === undefined ? [] : [{ host, formerId }]
  })
}

/** Restores the selected uplinks and host networks as one pending change, and waits until that is confirmed. */
export function hostNetworkRestorer(service: HostNetworkService, changes: () => ChangeStatusPort): Restorer {
  const apply = async (config: HostNetworkConfig, revision: number, { by, log, signal }: RestoreRun) => {
    const requireUnchanged = (current: number) => {
      if (current !== revision) throw changedMeanwhile()
    }
    const { id } = await service.change({ config, confirmWithinSeconds: CONFIRM_MINUTES * 60 }, requireUnchanged, by)
    log('Waiting until the change of host networks is confirmed')
    await pollUntil(() => changes().get(id).endedAt, { everyMs: 200, signal })
    const { status, reason } = changes().get(id)
    if (status !== 'confirmed') throw new ApiError('illegal_state', `The change was reverted: ${reason}.`)
  }

  return {
    kind: KIND,
    noun: 'host network setting',
    section: 'Uplinks and host networks',
    topic: KIND,
    group: 'infrastructure',
    after: [],
    save: async () => (await service.get()).overview,

    async plan(site) {
      if (site.report[KIND] === undefined) return []
      const saved = tryParseStored(SavedOverview, site.report[KIND])
      if (saved === undefined) return [blocked({ id: idFromName(KIND), name: 'Host networks' }, UNREADABLE)]
      if (saved.config.uplinks.length + saved.config.networks.length === 0) return []
      const { overview, revision } = await service.get()
      const here = overview.config
      const successors = successorsIn(saved, overview.hosts, site)
      const others = overview.hosts.filter(host => !successors.some(each => each.host === host))
      const othersNote =
        others.length > 0 && `Add ${others.map(({ hostName }) => hostName).join(', ')} to it afterwards.`

      const additions = new Map<string, (config: HostNetworkConfig, run: RestoreRun) => HostNetworkConfig>()
      let applied: Promise<void> | undefined
      const create = async (run: RestoreRun) => {
        const selected = [...additions].filter(([id]) => run.isSelected(id))
        applied ??= apply(
          selected.reduce((config, [, add]) => add(config, run), here),
          revision,
          run,
        )
        return void (await applied)
      }

      const uplinks = saved.config.uplinks.map((uplink): PlannedSetting => {
        const shown = { id: uplinkId(uplink.name), name: `Uplink ${uplink.name}` }
        const slots = slotsOf(uplink, saved, here, successors)
        if (slots.length === 0 && named(here.uplinks, uplink.name)) return present(shown)
        additions.set(shown.id, (config, run) => withUplink(config, uplink, slots, name => run.chosen(shown.id, name)))
        return missing(shown, { notes: [othersNote, CAUTION], choices: slots.map(({ choice }) => choice), create })
      })
      const networks = saved.config.networks.map((network): PlannedSetting => {
        const shown = { id: networkId(network.name), name: `${network.name} (${network.subnet})` }
        const hosts = addressesOf(network, here, successors)
        if (hosts.length === 0 && named(here.networks, network.name)) return present(shown)
        additions.set(shown.id, config => withNetwork(config, { ...network, hosts }))
        const addresses = hosts.map(({ address }) => address).join(', ')
        return missing(shown, {
          notes: [hosts.length > 0 && `It takes ${addresses}, so the former hosts must be off.`, othersNote, CAUTION],
          refersTo: network.uplink === null ? [] : [uplinkKey(network.uplink)],
          create,
        })
      })
      return [...uplinks, ...networks]
    },
  }
}
