import { z } from 'zod'
import type { RestoreGroup } from '../../core/kinds/declarations.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { allKinds, kindsNamed } from '../../core/kinds/registry.ts'
import { idFromName } from '../../core/lib/id.ts'
import { blocked, entriesOf, findIn, readable, SavedName, settingKey } from '../../core/restore/report.rules.ts'
import type { PlannedSetting, Report, Restorer, Site } from '../../core/restore/restorer.ts'
import { type BackupContext, messageOf } from '../backup.context.ts'
import { bringsAlong, type Item, inRestoreOrder, keyOf } from './selection.rules.ts'

/** What a report has in place of a topic that could not be saved. */
const Unsaved = z.strictObject({ error: z.string() })

/** A standalone host is not among the peers that have names. */
export const hostsOf = ({ core, ports: { peers, hosts } }: BackupContext) =>
  peers.hostIds().map(id => ({ id, name: (id === core.hostId ? hosts : peers).hostName(id) }))

/** The id here of each resource that a setting can refer to, by its key in the report. */
async function counterpartsIn(context: BackupContext, report: Report): Promise<Map<string, string>> {
  const ids = new Map<string, string>()
  const targets = allKinds().flatMap(({ references = {} }) => Object.values(references).map(({ to }) => to))
  for (const kind of [...new Set(targets)].flatMap(kindsNamed))
    for (const resource of await readKind(context.core.store, kind).list())
      if (!('phase' in resource) || resource.phase === 'ready') ids.set(settingKey(kind.name, resource.id), resource.id)
  const hosts = hostsOf(context)
  // Earlier versions name a standalone host only under `hosts`.
  const former = readable([...entriesOf(report, 'host-names'), ...entriesOf(report, 'hosts')], SavedName)
  for (const saved of [...hosts, ...former]) {
    const host = findIn(hosts, saved)
    if (host !== undefined) ids.set(settingKey('hosts', saved.id), host.id)
  }
  return ids
}

/** Plans a report kind by kind, and keeps track of where its resources are in this installation. */
export async function openPlanner(context: BackupContext, report: Report) {
  const { core, ports } = context
  const ids = await counterpartsIn(context, report)
  const addedKinds = new Set<string>()
  /** What a preview assumes to be restored. */
  const expected = new Map<string, RestoreGroup>()

  const siteFor = (group: RestoreGroup): Site => ({
    report,
    host: { id: core.hostId, name: ports.hosts.hostName(core.hostId) },
    hosts: hostsOf(context),
    idOf(kind, id) {
      const other = expected.get(settingKey(kind, id))
      return other !== undefined && bringsAlong(group, other) ? id : ids.get(settingKey(kind, id))
    },
    adds: kind => addedKinds.has(kind),
  })

  /** A kind that cannot be planned does not keep the others from being restored. */
  const settingsOf = async ({ kind, section, topic, group, plan }: Restorer): Promise<PlannedSetting[]> => {
    const whole = { id: idFromName(`section ${kind}`), name: section }
    const unsaved = Unsaved.safeParse(report[topic]).data
    if (unsaved !== undefined) return [blocked(whole, `They could not be saved in this report: ${unsaved.error}`)]
    return await plan(siteFor(group)).catch(error => [blocked(whole, messageOf(context, error))])
  }

  const plan = async (restorer: Restorer): Promise<Item[]> => {
    const items = (await settingsOf(restorer)).map(setting => ({ ...setting, restorer }))
    for (const item of items) if (item.presentId !== undefined) ids.set(keyOf(item), item.presentId)
    return items
  }

  const restorers = inRestoreOrder(ports.restorers)
  return {
    restorers,
    siteFor,
    plan,
    restored(item: Item, id = item.id): void {
      ids.set(keyOf(item), id)
      addedKinds.add(item.restorer.kind)
    },
    async preview(): Promise<Item[]> {
      const all: Item[] = []
      for (const restorer of restorers)
        for (const item of await plan(restorer)) {
          all.push(item)
          if (item.status !== 'missing') continue
          expected.set(keyOf(item), restorer.group)
          addedKinds.add(restorer.kind)
        }
      return all
    },
  }
}
