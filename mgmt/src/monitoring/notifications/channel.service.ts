import type { Cluster } from '../../cluster/cluster.schema.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import { createResourceService, type ResourceCore } from '../../core/kinds/resource.service.ts'
import { checkCaCertificates } from '../../core/lib/certificates.ts'
import type { DeliveryFailure, NotificationChannel } from '../../model/alerts/channel.schema.ts'
import { type Channel, channelKind } from '../../model/alerts/notification.kind.ts'
import { requireTagProjects } from '../../model/projects/tag-projects.rules.ts'
import { channelIssue, DEFAULT_URLS, divertsSecrets, serverOf } from './channel.rules.ts'
import { senderOf } from './delivery.rules.ts'
import type { SentLog } from './sent-log.schema.ts'
import type { SentLogStore } from './sent-log.store.ts'

function failureOf({ failure, undelivered }: SentLog): DeliveryFailure | null {
  if (failure === null) return undelivered?.[0]?.failure ?? null
  const { configuredAt: _, ...shown } = failure
  return shown
}

function statusOf({ config }: Channel, sentLog: SentLog) {
  if (!config.enabled) return 'disabled'
  if (failureOf(sentLog) !== null) return 'failing'
  return (config.type === 'heartbeat' ? sentLog.senderId : sentLog.lastSentAt) === null ? 'unused' : 'healthy'
}

function viewOf(channel: Channel, sentLog: SentLog, cluster: Cluster): NotificationChannel {
  const { id, name, createdAt, updatedAt } = channel
  const { url: _, secret, headers, ...config } = channel.config
  const state: NotificationChannel['state'] = {
    status: statusOf(channel, sentLog),
    server: serverOf(channel.config),
    hasSecret: secret !== '',
    hasHeaders: Boolean(headers),
    senderHostId: senderOf(cluster, sentLog),
    lastSentAt: sentLog.lastSentAt,
    failure: config.enabled ? failureOf(sentLog) : null,
  }
  return { id, name, config, state, createdAt, updatedAt }
}

async function check({ config }: Channel): Promise<undefined> {
  const issue = channelIssue(config)
  if (issue !== undefined) throw invalidField(issue.path, issue.message)
  try {
    if (config.ca !== null) checkCaCertificates(config.ca)
  } catch (error) {
    throw invalidField('ca', `The CA certificate cannot be used: ${error instanceof Error ? error.message : error}.`)
  }
}

export function createChannelService(core: ResourceCore, sentLogs: SentLogStore, cluster: () => Promise<Cluster>) {
  const plain = createResourceService(core, channelKind, {
    limit: { max: 32, advice: 'Delete one first.' },
    check: async channel => (await check(channel)) ?? requireTagProjects(core.level, channel.config),
    async view(channels) {
      const hosts = await cluster()
      return await Promise.all(channels.map(async each => viewOf(each, await sentLogs.get(each.id), hosts)))
    },
  })
  const create: typeof plain.create = body =>
    plain.create({ ...body, url: body.url ?? DEFAULT_URLS[body.type] ?? null })
  const update: typeof plain.update = async (before, body) => {
    const { email = before.config.email, url = before.config.url, secret, headers } = body
    const isDiverted = divertsSecrets(before.config, { email, url })
    if (isDiverted && before.config.headers && headers === undefined)
      throw invalidField('headers', 'Enter the headers again, because the server has changed.')
    if (isDiverted && before.config.secret && secret === undefined)
      throw invalidField('secret', 'Enter the password or key again, because the server has changed.')
    return await plain.update(before, body)
  }
  return { ...plain, create, update }
}
