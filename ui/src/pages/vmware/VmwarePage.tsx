import { useQuery } from '@tanstack/react-query'
import { FileSpreadsheet, Import, Plug } from 'lucide-react'
import { useState } from 'react'
import type { VmwareSource } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { ButtonLink, TextLink } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'
import { SourceDialog } from './source/SourceDialog.tsx'
import { CHECK_STATUS } from './statuses.ts'
import { vmwareQueries } from './vmware-queries.ts'

const HEAD = ['Name', 'Address', 'User', 'Last check']

const rowOf = ({ id, name, config, state: { lastCheck } }: VmwareSource) => ({
  key: id,
  cells: [
    <TextLink key="name" href={paths.vmwareSource(id)}>
      {name}
    </TextLink>,
    config.address,
    config.user,
    lastCheck ? <StateBadge key="check" {...CHECK_STATUS[lastCheck.status]} /> : 'Not checked',
  ],
})

export function VmwarePage() {
  usePage('Import from VMware')
  const query = useQuery(vmwareQueries.sources())
  const [isConnecting, setConnecting] = useState(false)
  const denied = useDenied('settings:write')
  const actions = (
    <>
      <ButtonLink href={paths.rvtools()} icon={<FileSpreadsheet />}>
        Assess RVTools export
      </ButtonLink>
      <Button variant="primary" icon={<Plug />} disabledReason={denied} onClick={() => setConnecting(true)}>
        Connect to VMware
      </Button>
    </>
  )
  const manual = <ButtonLink href={paths.help('coming-from-vmware')}>How it works</ButtonLink>
  return (
    <>
      <PageHeader
        title="Import from VMware"
        description="A preview: it has been tested against a simulator of vSphere, but not against a real ESXi host."
        actions={actions}
      />
      <QueryState query={query} what="the sources">
        {sources =>
          sources.length === 0 ? (
            <EmptyState icon={<Import />} title="No sources yet" actions={manual}>
              Connect to vCenter or ESXi to see what blocks each VM and whether they all fit, then import them in waves.
              An assessment changes nothing in VMware.
            </EmptyState>
          ) : (
            <Card padded={false} className="mx-5 mb-5">
              <SimpleTable label="Sources" head={HEAD} rows={sources.toSorted(byName).map(rowOf)} empty="" />
            </Card>
          )
        }
      </QueryState>
      {isConnecting && <SourceDialog onClose={() => setConnecting(false)} />}
    </>
  )
}
