import { z } from 'zod'
import { RuleName } from '../../cluster/affinity/affinity.schema.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import { type ChannelType, NotificationChannel } from '../../notifications/channel.schema.ts'
import {
  blocked,
  entriesOf,
  existing,
  missing,
  type PlannedSetting,
  type Present,
  planEach,
  type Report,
  readable,
  SavedName,
  savedWith,
  UNREADABLE,
} from './report.rules.ts'

/** Which system settings and notification channels of a report can be restored, and which secrets they need. */

const SavedSetting = SavedName.extend({ key: z.string(), config: z.unknown() })
const SavedChannel = savedWith(NotificationChannel.shape.config).extend({
  name: RuleName,
  server: z.string(),
  hasSecret: z.boolean(),
})

const SECRET_NAMES: Partial<Record<ChannelType, string>> = {
  email: 'Password',
  webhook: 'Signing secret',
  pagerduty: 'Integration key',
}

export const planSystem = (report: Report, present: Present): PlannedSetting[] =>
  readable(report, 'system', SavedSetting).map(saved => {
    const { setting, value } = present.system.find(each => each.setting.key === saved.key) ?? {}
    const config = setting && tryParseStored(setting.schema, saved.config)
    if (setting === undefined || config === undefined) return blocked('system', saved, UNREADABLE)
    const named = { id: saved.id, name: setting.title }
    // Parsing puts the fields into the same order.
    if (JSON.stringify(tryParseStored(setting.schema, value)) === JSON.stringify(config))
      return existing('system', named)
    if (value !== undefined) return blocked('system', named, 'It has other values here, which are kept.')
    if (setting.scope === 'cluster' && present.hosts.length < 2)
      return blocked('system', named, 'It requires a cluster. Add a host first.')
    const label = setting.secretLabel?.(config)
    const where = setting.scope === 'host' && `Applies to ${present.hostName}.`
    return {
      ...missing({ kind: 'system', ...named, config, setting }, where, setting.caution ?? false),
      secrets: label ? [{ field: 'secret', label }] : [],
    }
  })

export function planChannels(report: Report, present: Present): PlannedSetting[] {
  const kind = 'notification-channels'
  const saved = { entries: entriesOf(report, kind), schema: SavedChannel, present: present.channels }
  return planEach(kind, saved, ({ id, name, config, server, hasSecret }) => {
    const secrets: PlannedSetting['secrets'] = []
    // Most providers put their credential into the URL.
    if (config.type !== 'email') secrets.push({ field: 'url', label: `URL at ${server}` })
    if (hasSecret)
      secrets.push({
        field: 'secret',
        label: `${SECRET_NAMES[config.type] ?? 'Access token'} for ${config.email?.server ?? server}`,
      })
    return { ...missing({ kind, id, name, config }), secrets }
  })
}
