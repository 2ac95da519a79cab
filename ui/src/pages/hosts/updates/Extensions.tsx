import { useQuery } from '@tanstack/react-query'
import type { Host, HostExtension } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { queries } from '../../../api/queries.ts'
import { Card } from '../../../ui/Card.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { formatBytes } from '../../../util/units.ts'
import { SendFile } from './SendFile.tsx'

const STATES = {
  missing: { tone: 'neutral', label: 'Not installed' },
  available: { tone: 'neutral', label: 'Not in use' },
  active: { tone: 'ok', label: 'In use' },
} as const

/** The Ceph extension, which only hosts with Ceph storage use. */
function Ceph({ host, extension }: { host: Host; extension: HostExtension }) {
  const denied = useDenied('settings:write')
  const { state, version, sizeBytes } = extension
  return (
    <Card title="Ceph extension">
      <div className="flex flex-col gap-4">
        <PropertiesTable
          items={[
            { label: 'Status', value: <StateBadge {...STATES[state]} /> },
            ...(version === null ? [] : [{ label: 'For version', value: <span className="num">{version}</span> }]),
            ...(sizeBytes === null
              ? []
              : [{ label: 'Size', value: <span className="num">{formatBytes(sizeBytes)}</span> }]),
          ]}
        />
        <p className="text-xs text-pretty text-ink-3">
          Required only for Ceph storage. Installation media and updates include it; a host installed over the network
          needs a file that ends in <code>.lqxextension</code>.
        </p>
        {state !== 'active' && (
          <SendFile
            path="/hosts/{id}/extensions"
            hostId={host.id}
            what="extension"
            accept=".lqxextension"
            denied={denied}
            label="Upload the extension"
          />
        )}
      </div>
    </Card>
  )
}

export function Extensions({ host }: { host: Host }) {
  const { data } = useQuery(queries.extensions(host.id))
  return data?.map(extension => <Ceph key={extension.name} host={host} extension={extension} />)
}
