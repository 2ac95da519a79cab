import { z } from 'zod'
import type { SystemSetting } from '../api/system-setting.ts'
import { newId } from '../lib/id.ts'
import { tryParseStored } from '../lib/parse-stored.ts'
import { blocked, entriesOf, missing, present, readable, SavedName, UNREADABLE } from './report.rules.ts'
import type { PlannedSetting, Restorer, Site } from './restorer.ts'

const SavedSetting = SavedName.extend({ key: z.string(), config: z.unknown() })

async function planSetting(
  saved: z.infer<typeof SavedSetting>,
  setting: SystemSetting | undefined,
  { host, hosts }: Site,
): Promise<PlannedSetting> {
  const config = setting && tryParseStored(setting.schema, saved.config)
  if (setting === undefined || config === undefined) return blocked(saved, UNREADABLE)
  const named = { id: saved.id, name: setting.title }
  const value = await setting.read()
  // Parsing puts the fields into the same order.
  if (JSON.stringify(tryParseStored(setting.schema, value)) === JSON.stringify(config)) return present(named)
  if (value !== undefined) return blocked(named, 'It has other values here, which are kept.')
  if (setting.scope === 'cluster' && hosts.length < 2) return blocked(named, 'It requires a cluster. Add a host first.')
  const label = setting.secretLabel?.(config)
  return missing(named, {
    notes: [setting.scope === 'host' && `Applies to ${host.name}.`, setting.caution ?? false],
    secrets: label ? [{ field: 'secret', label }] : [],
    create: async ({ secrets: { secret = '' }, by }) => void (await setting.write(config, { secret, by })),
  })
}

/** Restores the system settings that still have their defaults. */
export const systemRestorer = (settings: readonly SystemSetting[]): Restorer => ({
  kind: 'system',
  noun: 'setting',
  section: 'System settings',
  topic: 'system',
  group: 'on-request',
  after: [],
  async save() {
    const all = settings.map(async ({ key, title, read }) => ({ id: newId(), key, name: title, config: await read() }))
    return (await Promise.all(all)).filter(({ config }) => config !== undefined)
  },
  async plan(site) {
    const byKey = new Map(settings.map(setting => [setting.key, setting]))
    const saved = readable(entriesOf(site.report, 'system'), SavedSetting)
    return await Promise.all(saved.map(each => planSetting(each, byKey.get(each.key), site)))
  },
})
