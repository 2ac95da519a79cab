import type { Cluster } from '../cluster/cluster.schema.ts'
import { invalidField } from '../core/api/invalid-field.ts'
import { createResourceService, type ResourceCore } from '../core/kinds/resource.service.ts'
import { checkCaCertificates } from '../core/lib/certificates.ts'
import { channelIssue, divertsSecret, serverOf } from './channel.rules.ts'
import type { NotificationChannel } from './channel.schema.ts'
import { senderOf } from './delivery.rules.ts'
import type { Ledger } from './ledger.schema.ts'
import type { LedgerStore } from './ledger.store.ts'
import { type Channel, channelKind } from './notification.kind.ts'

function statusOf({ config }: Channel, { failure, lastSentAt, senderId }: Ledger) {
  if (!config.enabled) return 'disabled'
  if (failure !== null) return 'failing'
  return (config.type === 'heartbeat' ? senderId : lastSentAt) === null ? 'unused' : 'healthy'
}

function viewOf(channel: Channel, ledger: Ledger, cluster: Cluster): NotificationChannel {
  const { id, name, createdAt, updatedAt } = channel
  const { url: _, secret, ...config } = channel.config
  const shown = ({ configuredAt: _, ...failure }: NonNullable<Ledger['failure']>) => failure
  const state: NotificationChannel['state'] = {
    status: statusOf(channel, ledger),
    server: serverOf(channel.config),
    hasSecret: secret !== '',
    senderHostId: senderOf(cluster, ledger),
    lastSentAt: ledger.lastSentAt,
    failure: config.enabled && ledger.failure !== null ? shown(ledger.failure) : null,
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

export function createChannelService(core: ResourceCore, ledgers: LedgerStore, cluster: () => Promise<Cluster>) {
  const plain = createResourceService(core, channelKind, {
    limit: { max: 32, advice: 'Delete one first.' },
    check,
    async view(channels) {
      const hosts = await cluster()
      return await Promise.all(channels.map(async each => viewOf(each, await ledgers.get(each.id), hosts)))
    },
  })
  const update: typeof plain.update = async (before, body) => {
    const { email = before.config.email, url = before.config.url, secret } = body
    if (secret === undefined && divertsSecret(before.config, { email, url }))
      throw invalidField('secret', 'Enter the password or key again, because the server has changed.')
    return await plain.update(before, body)
  }
  return { ...plain, update }
}
