import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Host, HostSecurity } from '../../../../../mgmt/api-types.ts'
import { whyNotBind, whyNotRenew } from '../../../../../mgmt/src/host/security/security.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { queries } from '../../../api/queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { BindTpm } from './BindTpm.tsx'
import { Machine } from './Machine.tsx'
import { RenewRecoveryKey } from './RenewRecoveryKey.tsx'
import { keyLabels, openingProblem, unlockedByLabel } from './security-labels.ts'

function Volumes({ host, security }: { host: Host; security: HostSecurity }) {
  const denied = useDenied('settings:write')
  const [dialog, setDialog] = useState<'bind' | 'renew' | null>(null)
  const { volumes, tpmBinding } = security
  const close = () => setDialog(null)
  return (
    <Card title="Encryption" padded={false}>
      <SimpleTable
        label="Encryption"
        head={['Volume', 'Status', 'Unlocked by', 'TPM registers']}
        rows={volumes.map(volume => ({
          key: volume.name,
          cells: [
            volume.name,
            <StateBadge key="s" {...unlockedByLabel(volume)} />,
            keyLabels(volume.keys) || '–',
            volume.tpmPcrs.map(pcr => `PCR ${pcr}`).join(', ') || '–',
          ],
        }))}
        empty="No volumes found."
      />
      <div className="flex flex-wrap gap-2 px-4 py-3">
        <Button disabledReason={denied ?? whyNotBind(security)} onClick={() => setDialog('bind')}>
          Re-enroll TPM
        </Button>
        <Button disabledReason={denied ?? whyNotRenew(security)} onClick={() => setDialog('renew')}>
          New recovery key
        </Button>
      </div>
      {dialog === 'bind' && <BindTpm host={host} onClose={close} />}
      {dialog === 'renew' && <RenewRecoveryKey host={host} byTpm={tpmBinding === 'working'} onClose={close} />}
    </Card>
  )
}

function OpeningProblem({ security }: { security: HostSecurity }) {
  const problem = openingProblem(security)
  return (
    problem && (
      <Notice tone="warn" title={problem.title}>
        {problem.text}
      </Notice>
    )
  )
}

/** Protection against attackers with physical access. */
export function SecurityTab({ host }: { host: Host }) {
  const query = useQuery(queries.security(host.id))
  return (
    <QueryState query={query} what="the security status">
      {security => (
        <div className="flex flex-col gap-4 px-5 py-4">
          <OpeningProblem security={security} />
          <div className="grid items-start gap-4 xl:grid-cols-2">
            <Machine host={host} security={security} />
            <Volumes host={host} security={security} />
          </div>
        </div>
      )}
    </QueryState>
  )
}
