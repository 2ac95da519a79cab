import { useQuery } from '@tanstack/react-query'
import type { SecretInfo } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { secrets } from '../../../api/secret-queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { TextLink } from '../../../components/Link.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { Badge } from '../../../ui/Badge.tsx'
import { Card } from '../../../ui/Card.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { KeysCard } from './KeysCard.tsx'
import { SECRET_TYPES } from './secret-types.ts'

const STATUSES = {
  encrypted: <Badge tone="ok">Encrypted</Badge>,
  unencrypted: <Badge tone="warn">Not encrypted yet</Badge>,
  unreadable: <Badge tone="bad">Unreadable</Badge>,
  file: <Badge tone="neutral">File on the host</Badge>,
}

function rowOf(secret: SecretInfo, hostName: string | undefined) {
  const { id, type, usedBy, status, changedAt } = secret
  // A host with a newer version may have other types.
  const { label = type, user, action, page } = SECRET_TYPES[type] ?? {}
  const owner = [user, usedBy, hostName && `on ${hostName}`].filter(Boolean).join(' ')
  const changed = changedAt ? <Ago at={changedAt} /> : 'not recorded'
  const replace = page ? <TextLink href={page(secret)}>{action}</TextLink> : action
  return { key: id, owner, cells: [owner, label, STATUSES[status], changed, replace] }
}

export function SecretsTab() {
  // Secrets belong to many kinds, and some send no events.
  const query = useQuery({ ...secrets(), staleTime: 0, refetchInterval: 15_000 })
  const hosts = useQuery(queries.hosts()).data ?? []
  return (
    <div className="flex max-w-260 flex-col gap-4 px-5 py-4">
      <KeysCard />
      <QueryState query={query} what="the secrets">
        {items => (
          <Card title="Secrets" padded={false}>
            <SimpleTable
              label="Secrets"
              head={['Used by', 'Secret', 'Status', 'Changed', 'To replace it']}
              empty="No secrets yet. Passwords and keys for storage, backups and other services will be listed here."
              rows={items
                .map(secret => rowOf(secret, hosts.find(({ id }) => id === secret.hostId)?.name))
                .sort((a, b) => a.owner.localeCompare(b.owner))}
            />
          </Card>
        )}
      </QueryState>
    </div>
  )
}
