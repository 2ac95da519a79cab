import { z } from 'zod'
import { Id, RuleName } from '../../core/api/common.schema.ts'
import type { KindStore } from '../../core/kinds/kind-store.ts'
import { restorerFor } from '../../core/restore/kind-restorer.ts'
import { AWAITING_VMS } from '../../core/restore/references.rules.ts'
import { entriesOf, missing, planEach } from '../../core/restore/report.rules.ts'
import type { RestoreSecret } from '../../core/restore/restore.schema.ts'
import type { Restorer } from '../../core/restore/restorer.ts'
import { type ChannelConfig, type ChannelType, NotificationChannel } from '../../model/alerts/channel.schema.ts'
import { type Channel, channelKind } from '../../model/alerts/notification.kind.ts'
import { restoredTagProjects } from '../../model/projects/tag-projects.rules.ts'
import { serverOf } from './channel.rules.ts'

const SavedChannel = z.strictObject({
  id: Id,
  name: RuleName,
  config: NotificationChannel.shape.config,
  server: z.string(),
  hasSecret: z.boolean(),
  hasHeaders: z.boolean().optional(),
})

const SECRET_NAMES: Partial<Record<ChannelType, string>> = {
  email: 'Password',
  telegram: 'Bot token',
  gotify: 'Application token',
  webhook: 'Signing secret',
  pagerduty: 'Integration key',
}

function secretsOf({ config, server, hasSecret, hasHeaders }: z.infer<typeof SavedChannel>): RestoreSecret[] {
  const secrets: RestoreSecret[] = []
  // Most providers put their credential into the URL.
  if (config.type !== 'email') secrets.push({ field: 'url', label: `URL at ${server}` })
  const name = config.email?.oauth ? 'Client secret' : (SECRET_NAMES[config.type] ?? 'Access token')
  const label = `${name} for ${config.email?.server ?? server}`
  if (hasSecret) secrets.push({ field: 'secret', label })
  if (hasHeaders) secrets.push({ field: 'headers', label: `Headers for ${server}, one "Name: value" on each line` })
  return secrets
}

export const channelRestorer = (store: KindStore<ChannelConfig, Channel>): Restorer =>
  restorerFor(channelKind, {
    save: async () =>
      (await store.list()).map(({ id, name, config: { url, secret, headers, ...config } }) => ({
        id,
        name,
        config,
        server: serverOf({ ...config, url }),
        hasSecret: secret !== '',
        ...(headers && { hasHeaders: true }),
      })),
    async plan(site) {
      const entries = entriesOf(site.report, channelKind.name)
      return planEach({ entries, schema: SavedChannel, existing: await store.list() }, saved =>
        missing(saved, {
          secrets: secretsOf(saved),
          async create({ secrets: { url = null, secret = '', headers } }) {
            const config = {
              ...saved.config,
              ...restoredTagProjects(saved.config, site),
              url,
              secret,
              ...(headers && { headers }),
            }
            await store.create({ id: saved.id, name: saved.name, config }, AWAITING_VMS)
            return undefined
          },
        }),
      )
    },
  })
