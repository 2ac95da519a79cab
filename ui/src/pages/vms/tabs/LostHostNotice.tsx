import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Vm, VmRecoveryPreview } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { highAvailability, vmRecoveryPreview } from '../../../api/failover-queries.ts'
import { queries } from '../../../api/queries.ts'
import { ButtonLink, TextLink } from '../../../components/Link.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { paths } from '../../../util/paths.ts'
import { RecoverVmsDialog } from '../../cluster/RecoverVmsDialog.tsx'

type Outcome = VmRecoveryPreview['vms'][number]

function whyNotRestarted({ config, state }: Vm, outcome: Outcome | undefined, isEnabled: boolean): string {
  if (outcome?.reason) return `It cannot be restarted on another host. ${outcome.reason}`
  if (config.template) return 'Templates are not taken over automatically.'
  if (!isEnabled) return 'It is not restarted on another host, because high availability is disabled.'
  if (config.restartElsewhere === false) return 'It is not restarted on another host, because its settings exclude it.'
  return `If it was running and protected, high availability restarts it once ${state.hostName} is fenced. Otherwise it stays where it is.`
}

/** Why a VM of a host that is not responding has not been restarted, and what to do. */
export function LostHostNotice({ vm }: { vm: Vm }) {
  const { hostId, hostName } = vm.state
  const denied = useDenied('settings:write')
  const cluster = useQuery(queries.cluster()).data
  const isEnabled = useQuery(highAvailability()).data?.enabled
  const preview = useQuery({ ...vmRecoveryPreview(hostId, {}, false), refetchInterval: 10_000 })
  const [isRecovering, setRecovering] = useState(false)
  const member = cluster?.members.find(({ id }) => id === hostId)
  const outcome = preview.data?.vms.find(({ id }) => id === vm.id)
  const isStuck = Boolean(outcome?.reason)
  const host = <TextLink href={paths.host(hostId)}>{hostName}</TextLink>
  return (
    <Notice tone="warn" title={`Its host ${hostName} is not responding`}>
      {isEnabled !== undefined && !preview.isPending && (
        <>
          <p>{whyNotRestarted(vm, outcome, isEnabled)}</p>
          <p>
            Check the power and network of {host}
            {isStuck ? ', or restore a backup on another host.' : ', or recover the VM on another host.'}
          </p>
          <div className="mt-2">
            {isStuck ? (
              <ButtonLink href={paths.vm(vm.id, 'backups')}>Show backups</ButtonLink>
            ) : (
              <Button disabledReason={denied ?? cluster?.readOnlyReason} onClick={() => setRecovering(true)}>
                Recover VMs
              </Button>
            )}
          </div>
        </>
      )}
      {isRecovering && cluster && member && (
        <RecoverVmsDialog cluster={cluster} member={member} onClose={() => setRecovering(false)} />
      )}
    </Notice>
  )
}
